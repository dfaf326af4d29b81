import { defineMessageTypes } from '../../../grammar/source/diagnostic.ts';

/** The reasons for which kp2pcm refuses a quorum device, or warns about it. */
export const quorumDeviceFindings = defineMessageTypes({
  badHost: `KP530 error: the quorum device has no usable host name or address
    --quorum-device, or quorum-device under cluster in kp2pcm.yaml, takes the host name or the IP address of
    the machine that runs corosync-qnetd. Write it without a port and without brackets.
    Every node must be able to reach that machine.`,
  placeholderHost: `KP722 warning: the quorum device has the name of the placeholder
    In the command that the verdict advises, HOST stands for a third machine that runs corosync-qnetd.
    Replace it with the name or the address of that machine. If that is its real name, write it in lower case.`,
  insideCluster: `KP531 error: the quorum device is part of the cluster
    The quorum device decides which node continues when the nodes lose contact.
    On a node of the cluster, or behind one of its VIPs, the device would fail together with that node.
    The other node would then have no quorum, and would not take over. Run corosync-qnetd on a third machine.`,
  oddNodeCount: `KP532 error: a quorum device needs an even number of nodes
    The device decides between two halves of equal size. A cluster with an odd number of nodes cannot split
    that way, and its majority already decides. A further vote would make such a cluster less available:
    with three nodes, two of them would no longer have quorum while the device is down.`,
  policyDefeatsDevice: `KP533 error: the quorum policy makes the quorum device useless
    A quorum device prevents split brain because the node without quorum stops its VIPs.
    With no-quorum-policy=ignore that node keeps them. With freeze it also keeps them, unless it is fenced.
    Leave out --quorum, and quorum in kp2pcm.yaml: with a quorum device, the policy defaults to stop, or to demote for Redis.`,
});
