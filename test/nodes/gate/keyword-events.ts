// The events that only the form `keywords` has. Each of them fails if its keyword is missing.
import { waitForVipOnNode } from '../harness/keepalived-nodes.ts';
import { pause } from '../harness/live-cluster.ts';
import { brokenService, type GateEvent, run, takeNodeOut } from './event.ts';
import { getPeer, maintenanceFile, shortFailureFile, strictVip, vipByKeyword, web } from './forms.ts';
import type { Pair } from './pair.ts';

const only = { target: 'active', forms: ['keywords'] } as const;

/** The MAC address that VRRP defines for the router ID 56. */
const virtualMac = '00:00:5e:00:01:38';

/** Only this VIP may be on the peer, and all others must be on the node. */
async function judgeSingleMove(pair: Pair, node: string, movedVip: string): Promise<string[]> {
  return (await pair.readState()).vips
    .filter(({ vip, server }) => server !== (vip === movedVip ? getPeer(node) : node))
    .map(({ vip, server }) => `${server || 'no node'} answers on ${vip}`);
}

const fileFailure = { cause: run(`echo 1 >${shortFailureFile}`), repair: run(`echo 0 >${shortFailureFile}`) };

/**
 * Lets the peer recover, which starts its own preempt_delay. The node then fails only until the peer has the VIP.
 * Returns true if the peer keeps the VIP.
 */
async function failWhilePeerWaits(pair: Pair, node: string, failure: typeof fileFailure): Promise<boolean> {
  const [{ cluster }, peer, vip] = [pair, getPeer(node), vipByKeyword.preempt_delay];
  await fileFailure.cause(pair, peer);
  await pause(3500);
  await waitForVipOnNode(cluster, vip, node);
  await fileFailure.repair(pair, peer);
  // A Keepalived that has just left FAULT must hear an advert.
  await pause(2000);
  await failure.cause(pair, node);
  await waitForVipOnNode(cluster, vip, peer);
  await failure.repair(pair, node);
  await waitForVipOnNode(cluster, web.vip, node);
  await pause(3000);
  return (await cluster.findNodesWithAddress(vip)).join() === peer;
}

/** Deletes the first of two addresses in a subnet. Without promote_secondaries, the kernel deletes both. */
const printLostSecondary = `for host in 1 2; do ip address add 203.0.113.$host/24 dev eth0; done
  ip address del 203.0.113.1/24 dev eth0
  ip address del 203.0.113.2/24 dev eth0 2>/dev/null || echo 'a secondary address has gone with its primary one'`;

export const keywordEvents: Readonly<Record<string, GateEvent>> = {
  // Keepalived gets no process events in a namespace, and moves nothing. So only the cluster is judged.
  process: {
    cause: run('systemctl stop haproxy'),
    repair: run('systemctl start haproxy'),
    listFaults: async (pair, node) =>
      pair.isMigrated ? judgeSingleMove(pair, node, vipByKeyword.track_process) : [],
    only,
  },
  file: {
    cause: run(`echo 1 >${maintenanceFile}`),
    repair: run(`echo 0 >${maintenanceFile}`),
    listFaults: (pair, node) => judgeSingleMove(pair, node, vipByKeyword.track_file),
    only,
  },
  // The node is healthy again when the cause ends. It has then taken back all VIPs but one.
  delay: {
    cause: async (pair, node) => {
      // Whether a monitor sees a short failure is a matter of chance, so there are several.
      for (const failure of [brokenService, fileFailure, fileFailure])
        if (!(await failWhilePeerWaits(pair, node, failure))) return;
    },
    listFaults: (pair, node) => judgeSingleMove(pair, node, vipByKeyword.preempt_delay),
    only,
  },
  rule: {
    cause: takeNodeOut,
    disablesNode: true,
    listFaults: async ({ cluster, nodes }, node) => {
      const rules = await Promise.all(nodes.map((one) => cluster.run(one, 'ip rule show priority 500')));
      const owners = nodes.filter((_, index) => rules[index]);
      return owners.join() === getPeer(node) ? [] : [`the rule is on ${owners.join(' and ') || 'no node'}`];
    },
    only,
  },
  secondaries: {
    cause: (pair, node) => pair.shutDown(node),
    repair: ({ cluster }, node) => cluster.powerOn(node),
    disablesNode: true,
    inspection: printLostSecondary,
    only,
  },
  // The client ignores all announcements.
  mac: {
    cause: async (pair, node) => {
      const entry = `${vipByKeyword.use_vmac} dev eth0 lladdr ${virtualMac} nud permanent`;
      await pair.cluster.run('client', `ip neigh replace ${entry}`);
      await takeNodeOut(pair, node);
    },
    repair: ({ cluster }) => cluster.run('client', `ip neigh del ${vipByKeyword.use_vmac} dev eth0`),
    disablesNode: true,
    only,
  },
  strict: {
    cause: takeNodeOut,
    disablesNode: true,
    listFaults: async ({ cluster }, node) => {
      const holders = await cluster.findNodesWithAddress(strictVip);
      const { status } = await cluster.tryRun('client', `timeout 1 bash -c ': >/dev/tcp/${strictVip}/80'`);
      return [
        ...(holders.join() === getPeer(node)
          ? []
          : [`${strictVip} is on ${holders.join(' and ') || 'no node'}`]),
        ...(status === 0 ? [`${strictVip} accepts connections`] : []),
      ];
    },
    only,
  },
};
