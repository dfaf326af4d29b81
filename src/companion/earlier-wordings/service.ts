import type { Rewording } from './rewording.ts';

/**
 * The current and the earlier text of warnings about services, checks, notify scripts and load balancers. If a user
 * accepted a warning in kp2pcm.yaml by quoting its earlier text, this table keeps the warning accepted.
 */
export const serviceRewordings: readonly Rewording[] = [
  {
    code: 'KP342',
    now: 'ldirectord does not run this check',
    earlier: 'ldirectord does not make this check',
  },
  { code: 'KP342', now: 'it runs only one check per server', earlier: 'it makes one check of each server' },
  {
    code: 'KP342',
    now: 'queries all servers for the DNS name of the first check',
    earlier: 'asks all servers for the first name',
  },
  {
    code: 'KP342',
    now: 'retries at its normal check interval, as many times as retry specifies',
    earlier: 'tries again after its interval between checks, as often as retry says',
  },
  {
    code: 'KP342',
    now: 'so the command runs only for services with an address',
    earlier: 'so that it runs for addresses only',
  },
  { code: 'KP342', now: 'a single inhibit_on_failure setting', earlier: 'one such setting' },
  {
    code: 'KP356',
    now: ' seems to test {service} on every node, but that service runs',
    earlier: ' seems to ask on every node for {service}, which runs',
  },
  {
    code: 'KP356',
    now: ' tests {service} on every node, but that service runs',
    earlier: ' asks on every node for {service}, which runs',
  },
  ...Object.entries({
    nfsd: 'nfs-server',
    'rpc.mountd': 'nfs-mountd',
    'rpc.statd': 'rpc-statd',
    'ganesha.nfsd': 'nfs-ganesha',
    dockerd: 'docker',
  }).map(([process, unit]) => ({ code: 'KP352', now: ` service ${unit},`, earlier: ` service ${process},` })),
  { code: 'KP352', now: ' tests the service ', earlier: ' becomes the service ' },
  { code: 'KP358', now: ' may be unable to take ', earlier: ' can never take ' },
  { code: 'KP358', now: ' may never move ', earlier: ' never moves ' },
  { code: 'KP382', now: ' may stop Keepalived', earlier: ' stops Keepalived' },
  { code: 'KP383', now: ' may start Keepalived', earlier: ' starts Keepalived' },
  { code: 'KP386', now: ' may fail on every node', earlier: ' fails on every node' },
  { code: 'KP358', now: 'the VIPs of', earlier: 'the addresses of' },
  { code: 'KP382', now: 'to give up the VIPs', earlier: 'to give up the addresses' },
  { code: 'KP384', now: 'to give up the VIPs', earlier: 'to give up the addresses' },
  {
    code: 'KP388',
    now: 'without fencing, {resource} can be promoted on two nodes, and data can be lost',
    earlier: 'without fencing {resource} can be promoted on two nodes, and data be lost',
  },
];
