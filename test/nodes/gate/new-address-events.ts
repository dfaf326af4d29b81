// A node gets another address, as with a new lease from DHCP. Corosync loses contact, but VRRP continues.
import { pause } from '../harness/live-cluster.ts';
import { type GateEvent, run } from './event.ts';
import { getPeer } from './forms.ts';

/** 192.0.2.1 gets 192.0.2.201. */
const lease = '$(echo $own | sed s/2.0.2./2.0.2.20/)';

/** Like a DHCP client, this leaves the VIPs in place. */
const replaceAddress = (from: string, to: string, gapS = 0): string =>
  `sysctl -q net.ipv4.conf.eth0.promote_secondaries=1
  ip address del ${from} dev eth0; sleep ${gapS}; ip address add ${to} brd + dev eth0`;

const newAddress = {
  cause: run(replaceAddress('$own', lease)),
  repair: run(replaceAddress(lease, '$own')),
  forbidsSplitBrain: true,
} as const;

export const newAddressEvents: Readonly<Record<string, GateEvent>> = {
  'new-address': { ...newAddress, only: { forms: ['default'] } },
  // Both nodes are on standby when their leases come, and only one may end it. The wait outlasts the turn of the second.
  'late-new-address': {
    ...newAddress,
    cause: run(`${replaceAddress('$own', lease, 3)}; sleep 15`),
    only: { target: 'both', forms: ['default'] },
  },
  // The node has left the VIP to its peer, and must take it when the peer fails too.
  'new-address-and-cable': {
    cause: async (pair, node) => {
      await newAddress.cause(pair, node);
      await pause(5000);
      await pair.cluster.setLinkState(getPeer(node), 'down');
    },
    repair: async (pair, node) => {
      await newAddress.repair(pair, node);
      await pair.cluster.setLinkState(getPeer(node), 'up');
    },
    // The second node waits for about 20 s without an answer, so that the first can take the VIP if both stand by. A
    // shorter wait could mistake a restart of the VIP for a failure, and cause a lasting split brain. It took up to 23 s.
    ceilingMs: 30_000,
    only: { target: 'other', forms: ['default'] },
  },
};
