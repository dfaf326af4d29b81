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

const onlyInPreflight = 'Only the preflight of migrate.sh finds this risk, and stops until you accept it.';

/** templates/scripts/migrate/risks.sh lists these codes too. */
export const nodeRiskFindings = defineMessageTypes({
  leasedAddress: `KP771 warning: Corosync uses a dynamic address
    A node leaves the cluster if its DHCP lease gives it another address. Make the address static. If the DHCP server or
    your cloud reserves it, accept this risk. ${onlyInPreflight}`,
  unsavedFirewall: `KP772 warning: firewalld allows cluster traffic only until the next boot
    A node that boots would then cause a split brain. Add the same rules with --permanent. ${onlyInPreflight}`,
  unitWithoutStarter: `KP773 warning: only Keepalived starts a unit at boot
    The unit of Keepalived has Wants=, Requires= or BindsTo= for a unit that is not enabled, and that the cluster does
    not run. Enable that unit. ${onlyInPreflight}`,
  lostVariable: `KP774 warning: scripts lose a variable of Keepalived’s unit
    Under Pacemaker, check scripts and notify scripts get only the variables in /etc/kp2pcm/environment. Add the
    variable there on each node. ${onlyInPreflight}`,
  lostStartCommand: `KP775 warning: a command of Keepalived’s unit no longer runs at boot
    Whatever ExecStartPre= or ExecStartPost= sets up would be missing after the next boot. Move the command to a unit
    of its own. ${onlyInPreflight}`,
  unreadScriptFences: `KP776 warning: a script that was not read powers off another machine
    The cause and the remedy are those of KP636. ${onlyInPreflight}`,
  clusterNotEnabled: `KP777 warning: the existing cluster does not start at boot
    Keepalived does. After a power loss of all nodes, the VIPs would stay down. Run pcs cluster enable --all.
    ${onlyInPreflight}`,
  otherNetwork: `KP778 warning: Corosync depends on another network than VRRP
    A failure of that network would cause a split brain or stop the VIPs. Give Corosync a link on the network of VRRP.
    ${onlyInPreflight}`,
  missingCheckerPassword: `KP779 warning: the health checker lacks the password of its key
    It would remove all real servers that have an SSL_GET check. Write the line that KP340 names into
    /etc/keepalived/keepalived-checker.secret. ${onlyInPreflight}`,
  nfsCannotMove: `KP780 warning: a node cannot run the NFS server
    The node lacks the shared disk, or cannot resolve the name of a client. A failover to it would fail.
    ${onlyInPreflight}`,
});
