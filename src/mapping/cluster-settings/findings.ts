import { defineMessageTypes } from '../../../grammar/source/diagnostic.ts';

/**
 * The warnings for configurations in which the default resource agents (`--agents standard`) are clearly slower than
 * Keepalived or need much more CPU time.
 */
export const profileFindings = defineMessageTypes({
  manyAddresses: `KP393 warning: many VIPs take longer to move than with Keepalived
    In the standard profile each VIP is one IPaddr2 resource.
    Pacemaker stops the members of a group one after the other, and then starts them one after the other,
    so the last VIP in keepalived.conf is down longest. Keepalived moves all VIPs of an instance at once.
    The fast profile (--agents fast) also moves them at once, with a kp2pcm agent.`,
  slowIpv6: `KP394 warning: IPv6 VIPs move slowly with an old IPaddr2
    Keepalived adds an IPv6 address without duplicate address detection.
    IPaddr2 has the parameter nodad for that since resource-agents 4.12.
    An older IPaddr2 waits for the detection, and fails if an isolated node still has the VIP.
    If your nodes have resource-agents 4.12 or later, you can ignore this warning. Otherwise use --agents fast.`,
  manyLinks: `KP395 warning: many tracked links cost processor time
    In the standard profile Pacemaker runs ocf:heartbeat:ethmonitor every few seconds for each link, on every node.
    The links of the instance and of its VIPs count too.
    With --agents fast the kernel reports all link changes to one process, as it does for Keepalived.`,
});
