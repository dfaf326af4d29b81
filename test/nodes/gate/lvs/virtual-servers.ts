// The virtual servers of the form `lvs`: NAT with a sorry server, persistence, direct routing and a firewall mark.
import { buildConfigBlock } from '../../harness/keepalived-nodes.ts';

export const [nat, direct, marked] = ['192.0.2.50', '192.0.2.51', '192.0.2.52'];
/** This VIP is the default gateway of the real servers behind NAT. */
export const gateway = '203.0.113.254';
export const persistentPort = 81;

export const natServers = {
  first: '203.0.113.11',
  second: '203.0.113.12',
  added: '203.0.113.13',
  retired: '203.0.113.14',
  sorry: '203.0.113.15',
};
export const directServers = ['192.0.2.111', '192.0.2.112'];

export type Weights = Readonly<Record<string, number>>;
const { first, second, added, retired, sorry } = natServers;
export const firstWeights: Weights = { [first]: 1, [second]: 1, [retired]: 0 };
/** One change adds, drains and removes a real server. */
export const changedWeights: Weights = { [first]: 1, [second]: 0, [added]: 1 };

const buildVirtualServer = (name: string, method: string, weights: Weights, ...more: string[]): string[] =>
  buildConfigBlock(
    `virtual_server ${name}`,
    ...['delay_loop 2', 'lvs_sched rr', `lvs_method ${method}`, 'protocol TCP', ...more],
    ...Object.entries(weights).flatMap(([server, weight]) =>
      buildConfigBlock(
        `real_server ${server} 80`,
        `weight ${weight}`,
        ...buildConfigBlock('TCP_CHECK', 'connect_timeout 1', 'retry 1'),
      ),
    ),
  );

/** A running Keepalived refuses each reload that adds this line to global_defs. */
export const lineThatNeedsRestart = 'nftables_ipvs';

/** Keepalived's unit adds this service, which keepalived.conf does not have. */
export const serviceOfUnit = `-u ${nat}:53`;
export const dropInWithService = {
  'keepalived.service.d/udp.conf': `[Service]\nExecStartPre=-/sbin/ipvsadm -A ${serviceOfUnit} -s rr\n`,
};

export function listBalancerLines(natWeights: Weights, ...globalLines: readonly string[]): string[] {
  const directWeights = Object.fromEntries(directServers.map((server) => [server, 1]));
  return [
    ...buildConfigBlock('global_defs', 'lvs_sync_daemon eth1 inst VI_1', ...globalLines),
    ...buildVirtualServer(`${nat} 80`, 'NAT', natWeights, `sorry_server ${sorry} 80`),
    ...buildVirtualServer(`${nat} ${persistentPort}`, 'NAT', natWeights, 'persistence_timeout 600'),
    ...buildVirtualServer(`${direct} 80`, 'DR', directWeights),
    ...buildVirtualServer('fwmark 7', 'DR', directWeights),
  ];
}

export const furtherVips = buildConfigBlock(
  'virtual_ipaddress_excluded',
  `${direct}/24 dev eth0`,
  `${marked}/24 dev eth0`,
  `${gateway}/24 dev eth1`,
);
