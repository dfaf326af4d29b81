import { defineMessageTypes } from '../../grammar/source/diagnostic.ts';

/** The errors that prevent or end `kp2pcm rehearse`. */
export const rehearsalFindings = defineMessageTypes({
  requirementMissing: `KP590 error: this machine cannot run a rehearsal
    kp2pcm rehearse builds its nodes from Linux namespaces.
    It needs root, a few programs, and a kernel with cgroups version 2, overlayfs, veth, bridges and nftables.
    A container needs --privileged. The message names what is missing. Nothing was started.`,
  cannotBeRehearsed: `KP591 error: the cluster cannot be rehearsed
    The cluster needs something that the rehearsal nodes do not have, such as a disk or a database,
    or the configuration of a node is missing. The message names it. Rehearse such a cluster on virtual machines.
    Nothing was started.`,
  rehearsalBroken: `KP592 error: the rehearsal could not be completed
    The node image could not be built, a node did not boot, Keepalived did not bring up the VIPs,
    or a failure that the rehearsal caused had no effect.
    This says nothing about the migration. The nodes have been removed.
    With --results, the directory contains the logs of the nodes.`,
  nothingKept: `KP593 error: there is no such rehearsal node
    kp2pcm rehearse --enter needs the nodes that an earlier kp2pcm rehearse --keep has left running.
    They do not survive a reboot of this machine.`,
});
