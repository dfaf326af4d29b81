import { defineMessageTypes } from '../../grammar/source/diagnostic.ts';

const onlyWithOption = 'The report lists this risk. It is a warning only with --fail-on-risk.';

/** The messages of `--fail-on-risk`. Each risk to data has a code of its own, so that accepting one accepts no other. */
export const riskFindings = defineMessageTypes({
  riskNotAccepted: `KP655 error: a risk of the migration has not been accepted
    With --fail-on-risk, kp2pcm exits with 1 if the verdict is "stay with Keepalived" or "do not migrate yet", if data is
    or may be at risk, or if a script was not read.
    The output is written anyway. Remove the cause, or list each code that the message names under \`accepted\` in
    kp2pcm.yaml, with your reason.`,
  unfencedData: `KP656 warning: the cluster moves data without fencing
    In a split brain, two nodes mount the disk or promote their copies. --fencing none also turns off the devices of
    kp2pcm.yaml. See docs/guide/fencing.md. ${onlyWithOption}`,
  scriptsMoveData: `KP657 warning: scripts move data, and the cluster does not wait for them
    Two nodes can write at once, even with fencing. Let the cluster mount the disk (docs/guide/nfs.md) or promote the
    database (docs/guide/database.md). ${onlyWithOption}`,
  unmanagedNfsServer: `KP658 warning: the cluster does not move the storage of an NFS server
    The VIPs move without the disk and without the locks of the clients. See docs/guide/nfs.md. ${onlyWithOption}`,
  scriptsAgainstCluster: `KP659 warning: scripts move data that the cluster moves too
    The scripts and the cluster undo each other’s work. Remove the commands from the scripts, or list the scripts under
    \`replaced-scripts\` in kp2pcm.yaml. ${onlyWithOption}`,
  otherStorage: `KP660 warning: scripts work with storage that two nodes can write to
    The scripts name LVM, an iSCSI target or a program that copies files. Make sure that only one node at a time can
    write to that data. ${onlyWithOption}`,
  unmanagedDatabase: `KP661 warning: the VIPs seem to lead to a database that can have two primaries
    kp2pcm found neither a resource nor a manager that chooses the primary. See docs/guide/database.md.
    ${onlyWithOption}`,
  galera: `KP662 warning: the VIPs can lead to the wrong server of a Galera cluster
    A check without a weight must keep the VIPs off a server that is not in sync, and no notify script may bootstrap
    Galera. Without fencing, clients can write to two servers. ${onlyWithOption}`,
  unreadScript: `KP663 warning: the verdict does not cover a script that was not read
    The script may stop Keepalived or move data, which would change the verdict. Fetch it with kp2pcm collect, or review
    it yourself and accept this message. ${onlyWithOption}`,
});
