import type { Rewording } from './rewording.ts';

/**
 * The current and the earlier text of warnings about VIPs, placement, networks, cluster settings, kp2pcm.yaml and the
 * output.
 */
export const mappingRewordings: readonly Rewording[] = [
  { code: 'KP115', now: ' has no VIP', earlier: ' has no address' },
  { code: 'KP115', now: ' has a VIP', earlier: ' has an address' },
  { code: 'KP171', now: ' is not a VIP: ', earlier: ' is no VIP: ' },
  { code: 'KP306', now: ' has a different priority from ', earlier: ' has another priority than ' },
  { code: 'KP313', now: 'weights can take the priority of ', earlier: 'weights can take ' },
  { code: 'KP314', now: ' starts, because it has state MASTER', earlier: ' starts: state MASTER' },
  { code: 'KP321', now: 'the VIPs of ', earlier: 'the addresses of ' },
  { code: 'KP322', now: ': the VIPs move to ', earlier: ': the addresses move to ' },
  { code: 'KP347', now: ' has no VIP; ', earlier: ' has no address; ' },
  {
    code: 'KP364',
    now: 'no node holds {vip}, because the kernel rejects it with ',
    earlier: 'no node has {vip}: the kernel refuses it with ',
  },
  { code: 'KP366', now: ' VIPs of ', earlier: ' addresses of ' },
  { code: 'KP391', now: ' the cloud address of ', earlier: ' the cloud’s address of ' },
];
