import type { Rewording } from './rewording.ts';

/**
 * Lists reworded warnings about the cluster, each with its current and its old text. The old text is still needed,
 * because a user may have quoted it in kp2pcm.yaml to accept the warning.
 */
export const clusterRewordings: readonly Rewording[] = [
  {
    code: 'KP204',
    now: 'has different VIPs on its nodes:',
    earlier: 'has other addresses on different nodes:',
  },
  {
    code: 'KP204',
    now: 'has different excluded VIPs on its nodes:',
    earlier: 'has excluded addresses that differ on different nodes:',
  },
  { code: 'KP209', now: 'never holds a VIP', earlier: 'never gets an address' },
  { code: 'KP210', now: 'is not among the given nodes', earlier: 'has no configuration here' },
  {
    code: 'KP211',
    now: 'has different members than the sync group of',
    earlier: 'has other members than that of',
  },
  { code: 'KP213', now: 'has a different password on', earlier: 'has another password on' },
  {
    code: 'KP215',
    now: 'one node lists itself, and another node is in no list',
    earlier: 'a node lists itself, and none the other',
  },
  {
    code: 'KP221',
    now: 'are identical, including the node’s own address',
    earlier: 'do not differ, not even in the address of the node',
  },
];
