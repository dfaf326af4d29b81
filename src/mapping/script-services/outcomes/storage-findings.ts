import { defineMessageTypes } from '../../../../grammar/source/diagnostic.ts';

/** The warnings and notes about Keepalived scripts that mount disks or control an NFS server. */
export const storageFindings = defineMessageTypes({
  nfsServerFound: `KP500 note: the scripts check or control an NFS server
    The VIPs of this instance belong to an NFS server.
    A service with \`nfs\` or \`ganesha\` in kp2pcm.yaml lets Pacemaker move the disk, the server,
    the exports and the locks of the clients with the VIPs. docs/guide/nfs.md describes the migration.`,
  mountWithoutFencing: `KP501 warning: a notify script mounts a disk, and the cluster has no fencing
    If two nodes mount a shared disk with an ordinary file system, the data is destroyed.
    Without fencing, this happens whenever the nodes lose contact. With DRBD, both copies are written and diverge.
    Add fencing devices to kp2pcm.yaml, and let the cluster mount the disk with \`nfs\` or \`filesystem\`.
    If each node mounts a disk of its own, accept this warning.`,
  mountInScript: `KP502 warning: a notify script mounts a disk
    The cluster does not wait for a notify script and does not check its result.
    If the unmount is slow or fails, the next node mounts the disk too, and fencing does not prevent that.
    Let the cluster mount the disk with \`nfs\` or \`filesystem\` in kp2pcm.yaml.`,
  storageScriptsReplaced: `KP503 note: a service replaces notify scripts that manage its storage
    The scripts only mount or unmount the disk of a service in kp2pcm.yaml, control its NFS server and exports,
    or change the role of the DRBD resource that the instance follows. Pacemaker does that itself.
    Commands that only append to a log are dropped with the script. A script with any other command is still run,
    and so is a script file that is not among the given files or that kp2pcm does not understand.
    A script that must still run on one node runs on all nodes.`,
});
