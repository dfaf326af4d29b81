// One network fails while the nodes keep their carrier, and Corosync keeps contact on its second link.
import { pause } from '../harness/live-cluster.ts';
import type { GateEvent, Step } from './event.ts';
import { getPeer, roleFile } from './forms.ts';

const forms = ['two-links'];

const setPort =
  (setting: string): Step =>
  ({ cluster }, node) =>
    cluster.runNetworkScript(`ip link set port-${node} ${setting}`);
const [cut, rejoin] = [setPort('nomaster'), setPort('master segment')];

const cutNetwork = { cause: cut, repair: rejoin, disablesNode: true, forbidsSplitBrain: true } as const;

/** This outlasts the time that a cut-off node needs to lose its VIPs. */
const quietMs = 9000;
const rolesBefore = '/run/roles-before';
const otherHosts = 'ether type arp arp saddr ip != { 0.0.0.0, 192.0.2.1, 192.0.2.2 }';

export const cutNetworkEvents: Readonly<Record<string, GateEvent>> = {
  // The standby has never talked to the client, and the client asks for no address again.
  'cut-network': {
    ...cutNetwork,
    cause: async (pair, node) => {
      await pair.cluster.run(getPeer(node), 'ip neighbour flush dev eth0');
      await cut(pair, node);
    },
    hasLongNeighbourCache: true,
    only: { target: 'active', forms },
  },
  'cut-standby-network': { ...cutNetwork, only: { target: 'other', forms } },
  // The nodes hear only each other. The standby is then cut off and returns, and no node may change its role.
  'idle-network': {
    cause: async (pair, node) => {
      if (!pair.isMigrated) return;
      await pair.runOnAll(`cp ${roleFile} ${rolesBefore} 2>/dev/null || : >${rolesBefore}
        nft "add table netdev idle; add chain netdev idle in { type filter hook ingress device eth0 priority 0; }
          add rule netdev idle in ${otherHosts} drop
          add rule netdev idle in icmpv6 type echo-reply drop"`);
      for (const step of [cut, rejoin]) {
        await step(pair, node);
        await pause(quietMs);
      }
    },
    repair: (pair) => pair.runOnAll(pair.isMigrated ? 'nft delete table netdev idle' : ':'),
    listFaults: async ({ cluster, nodes, isMigrated }) => {
      const compare = `touch ${roleFile}; cmp -s ${roleFile} ${rolesBefore} || echo "$(hostname) has changed its role"`;
      const texts = await Promise.all(nodes.map((node) => cluster.run(node, isMigrated ? compare : ':')));
      return texts.filter(Boolean);
    },
    hasLongNeighbourCache: true,
    only: { target: 'other', forms },
  },
};
