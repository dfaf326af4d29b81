// A firewall drops all that a node receives or sends. The node still answers ARP, so it can hold on to the clients.
import { type GateEvent, run, type Target } from './event.ts';
import { webOnIpv6 } from './forms.ts';

const rules = {
  input: 'add chain inet deaf in { type filter hook input priority 0; iif != lo drop; }',
  output: 'add chain inet deaf out { type filter hook output priority 0; oif != lo drop; }',
};

const dropTraffic = (target: Target, ...directions: readonly (keyof typeof rules)[]): GateEvent => ({
  cause: run(`nft 'add table inet deaf; ${directions.map((one) => rules[one]).join('; ')}'; sleep 10`),
  repair: run('nft delete table inet deaf'),
  hasLongNeighbourCache: true,
  only: { target, forms: ['default', 'quorum'] },
});

/** The active node needs up to 5 s to see that its peer is gone, and the peer announces the VIPs for 4 s. Keepalived needs at most 1.2 s. */
const ceilingMs = 10_000;

const vip = webOnIpv6.vip;

export const oneWayEvents: Readonly<Record<string, GateEvent>> = {
  'deaf-standby': { ...dropTraffic('other', 'input'), ceilingMs },
  'mute-standby': { ...dropTraffic('other', 'output'), ceilingMs },
  'deaf-active': dropTraffic('active', 'input'),
  'mute-active': dropTraffic('active', 'output'),
  'isolated-active': { ...dropTraffic('active', 'input', 'output'), disablesNode: true },
  // This is how a split brain can end: the standby has announced the VIP last, and Pacemaker finds it stopped there.
  // A router would hide that by passing the packets on, unless its firewall forbids it.
  'router-after-split': {
    cause: async (pair, node) => {
      await pair.runOnAll(`sysctl -q net.ipv6.conf.all.forwarding=1
        nft 'add table ip6 router; add chain ip6 router pass { type filter hook forward priority 0; policy drop; }
          add chain ip6 router out { type filter hook output priority 0; icmpv6 type nd-redirect drop; }'`);
      await run(
        ':',
        `ip address add ${vip}/64 dev eth0 nodad; /usr/libexec/heartbeat/send_ua -c 1 ${vip} 64 eth0
        ip address del ${vip}/64 dev eth0
        crm_resource --refresh --force --node "$(uname -n)" --resource vip-2001-db8-77-50`,
      )(pair, node);
    },
    repair: (pair) => pair.runOnAll('sysctl -q net.ipv6.conf.all.forwarding=0; nft delete table ip6 router'),
    hasLongNeighbourCache: true,
    only: { target: 'other', forms: ['quorum', 'three-nodes', 'two-links'] },
  },
};
