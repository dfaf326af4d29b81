import type { Rewording } from './rewording.ts';

/**
 * The wording of release 0.1.0, where it differs from that of 0.2.0. These rows are applied after those of the other
 * tables, so `now` may also be the wording of 0.2.0.
 */
export const firstReleaseRewordings: readonly Rewording[] = [
  { code: 'KP010', now: 'the included file {directory}/', earlier: 'the included file ' },
  { code: 'KP051', now: ' to Keepalived', earlier: ' to the daemon' },
  { code: 'KP053', now: ' does not start a comment', earlier: ' starts no comment' },
  {
    code: 'KP107',
    now: 'not a scheduler that Keepalived knows',
    earlier: 'no scheduler that the daemon knows',
  },
  { code: 'KP109', now: ' has no effect with ', earlier: ' does not count with ' },
  { code: 'KP110', now: ' is not an option of ', earlier: ' is no option of ' },
  { code: 'KP113', now: ' runs only ', earlier: ' runs just ' },
  { code: 'KP114', now: ' that Keepalived can use', earlier: ' that the daemon can use' },
  { code: 'KP115', now: ' has no VIP', earlier: ' holds no address' },
  { code: 'KP116', now: ' is ignored', earlier: ' does not count' },
  { code: 'KP117', now: ' is ignored: the instance', earlier: ' does not count: the instance' },
  {
    code: 'KP117',
    now: ' is ignored: sync group {group} ignores the weights of its members',
    earlier: ' does not count: in sync group {group} the weights of members do not count',
  },
  { code: 'KP118', now: ' which is not a vrrp_instance', earlier: ' which is no vrrp_instance' },
  { code: 'KP119', now: ' are used on no node', earlier: ' count nowhere' },
  { code: 'KP120', now: 'Keepalived uses', earlier: 'the daemon uses' },
  { code: 'KP130', now: ' is ignored: ', earlier: ' is left out: ' },
  { code: 'KP132', now: 'Keepalived uses', earlier: 'the daemon takes' },
  { code: 'KP137', now: ' next to a peer', earlier: ' beside a peer' },
  {
    code: 'KP147',
    now: ' with unicast settings sends from the base interface',
    earlier: ' beside unicast settings sends from the interface below',
  },
  {
    code: 'KP160',
    now: ' is defined twice, as if for two nodes',
    earlier: ' stands here twice, as two nodes would have it',
  },
  {
    code: 'KP162',
    now: ' needs a shell, but Keepalived runs this command without one',
    earlier: ' means something to a shell only, and none runs this command',
  },
  { code: 'KP162', now: ' works only in bash', earlier: ' is nothing without bash' },
  { code: 'KP167', now: ', next to ', earlier: ', beside ' },
  { code: 'KP167', now: ', which Keepalived does not accept', earlier: ', and the daemon takes none' },
  { code: 'KP302', now: ' is in {one} and in {other}', earlier: ' of {one} belongs to {other} as well' },
  {
    code: 'KP305',
    now: ' does not apply to every failback of ',
    earlier: ' does not hold for every return of ',
  },
  {
    code: 'KP306',
    now: 'on {node}, {one} has a different priority from {other} in the same sync group',
    earlier: '{one} has another priority on {node} than {other}, with which it moves',
  },
  {
    code: 'KP308',
    now: ' is left out: IPaddr2 would change it to ',
    earlier: ' does not fit: IPaddr2 would make it ',
  },
  { code: 'KP309', now: 'a node failure', earlier: 'a silent death' },
  { code: 'KP312', now: ' manually', earlier: ' by hand' },
  { code: 'KP321', now: ' lose their ', earlier: ' leave their ' },
  { code: 'KP322', now: 'the base interface', earlier: 'the interface below' },
  {
    code: 'KP342',
    now: 'uses the fallback server only when no server is left',
    earlier: 'takes the fallback server when no server is left, not before',
  },
  {
    code: 'KP342',
    now: 'in ldirectord a new server is always down until its first check succeeds',
    earlier: 'to ldirectord a new server is down until its first check succeeds, whatever alpha says',
  },
  { code: 'KP342', now: ', here ', earlier: ', and takes ' },
  {
    code: 'KP342',
    now: 'requests only the first page from each server',
    earlier: 'asks each server for one page, the first',
  },
  {
    code: 'KP342',
    now: 'ldirectord treats every exit code above 0 as a failure',
    earlier: 'an exit code above 0 is a failure to ldirectord',
  },
  { code: 'KP342', now: 'supports only ipip tunnels', earlier: 'has tunnels of the kind ipip only' },
  {
    code: 'KP342',
    now: 'from the address that the kernel chooses',
    earlier: 'from whatever address the kernel takes',
  },
  {
    code: 'KP342',
    now: '; in Keepalived this server had no check and was',
    earlier: ': without a check of its own this server was',
  },
  { code: 'KP347', now: ' has no VIP; ', earlier: ' holds no address; ' },
  { code: 'KP366', now: 'a node failure', earlier: 'a silent death' },
  { code: 'KP421', now: ' applies to some members', earlier: ' counts for some members' },
];
