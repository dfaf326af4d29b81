import type { ChangesByStep } from './change-table.ts';

/**
 * Lists what rollback.sh changes on the nodes. The rows have no value of the plan, because they are also among the
 * fixed code of migrate.sh.
 */
// biome-ignore format: one row on each line
export const rollbackChanges: ChangesByStep = {
  '1. pause': [
    ['state-files', 'Records its log and its state.', '', '/var/lib/kp2pcm/cluster/rollback.log /var/lib/kp2pcm/'],
    ['watchdog-rollback', 'Keeps a failed stop from fencing a node meanwhile.', 'pcs resource op defaults'],
    ['leave-cluster', 'Starts maintenance mode, in which the VIPs stay up.', 'crm_attribute --name maintenance-mode'],
    ['leave-cluster', 'Only on a node outside of the running cluster, stops it and edits its configuration.', 'systemctl stop pacemaker corosync', '/var/lib/pacemaker/'],
    ['leave-cluster', 'Kills a Keepalived that is frozen or runs beside Pacemaker.', 'systemctl kill keepalived'],
  ],
  '2. hand back': [
    ['standby-rollback', 'Ends the standby of a node that a script has taken out. Keepalived stays stopped there.', 'crm_attribute --name standby'],
    ['quiet-start', "On active nodes, covers Keepalived's files for its start. The copies lack notify lines and the startup delay, and have a longer advert_int where the node is BACKUP.", 'mount --bind; systemd-run'],
    ['nfs-rollback', 'On the active node, copies /var/lib/nfs to the local disk if it is on the shared one.', 'systemctl stop NFS-HELPERS; umount /var/lib/nfs; systemctl start NFS-HELPERS'],
    ['nfs-rollback', 'Restores the NFS server as it was before the migration.', 'systemctl enable nfs-server; systemctl start nfs-server', '/etc/hosts'],
    ['replication-rollback', 'Sets whether Pacemaker manages a promotable clone of your own.', 'crm_resource --set-parameter is-managed'],
    ['replication-rollback', 'Deletes /etc/systemd/system/UNIT.d/kp2pcm-server.conf of a database, which keeps running.'],
    ['replication-drbd', "Turns DRBD's fencing off if it needs Pacemaker.", 'drbdadm --fencing=dont-care'],
    ['balancers', 'Stops the health checker. If it is Keepalived, deletes its unit and, unless edited, its file.', 'systemctl disable keepalived-checker; systemctl kill keepalived-checker; systemctl stop keepalived-checker; pkill (for ldirectord)'],
    ['balancers', 'Keeps failed real servers at weight 0.', 'ipvsadm --restore; systemd-run'],
    ['give-back-network', 'Returns any routes and interfaces of plan() below, and stops its agents fifo and no-accept.', 'ip route change; ip link set alias'],
    ['placeholders', 'On active nodes, serves each VIP from lo until Keepalived has it. Sets the sysctls arp_ignore and promote_secondaries for that time.', 'ip addr add; ip addr del; ip addr replace; ip route replace; ip route del'],
    ['neighbour-proxy', 'Does the same for IPv6, with proxy_ndp, proxy_delay, forwarding and accept_ra.', 'ip neigh proxy'],
    ['placeholder-guard', 'Takes a VIP off lo if it moves.', 'systemd-run'],
    ['services', 'With a shared disk, deletes /etc/systemd/system/UNIT.d/kp2pcm-disk.conf of Keepalived and the services.'],
    ['rollback', 'Starts Keepalived as it was before the migration.', 'systemctl unmask keepalived; systemctl start keepalived; systemctl enable keepalived; attrd_updater'],
    ['quiet-start', 'On active nodes, uncovers its files and reloads it. It is restarted if a VIP has moved.', 'umount; systemctl stop kp2pcm-quiet-start; systemctl reload keepalived'],
  ],
  '3. clean up': [
    ['leave-cluster', 'Deletes the constraints of manual moves, and the resources of plan() if the cluster is kept.', 'cibadmin --delete-all --xpath; crm_resource --refresh'],
    ['leave-cluster', 'Stops the cluster, unless it is kept.', 'pcs cluster stop; pcs cluster disable'],
    ['leave-cluster', 'With --destroy-cluster, removes it.', 'pcs cluster destroy'],
    ['watchdog-rollback', 'Unless the cluster is kept, turns sbd off, and restores its settings and unit.', 'systemctl stop pacemaker; systemctl stop corosync; systemctl disable sbd; pcs quorum update'],
    ['own-address-removal', 'Stops our daemon. Deletes the links in /var/lib/corosync/, /etc/systemd/system/corosync.service.d/kp2pcm.conf, /etc/systemd/system/pcsd.service.d/kp2pcm.conf, /etc/systemd/system/pcsd-ruby.service.d/kp2pcm.conf, /etc/systemd/system/kp2pcm-own-address.service, /usr/local/sbin/kp2pcm-own-address, /etc/kp2pcm-own-address.conf and /etc/sysctl.d/60-kp2pcm.conf.', 'systemctl stop kp2pcm-own-address'],
    ['static-network-rollback', 'Deletes the unit and the script kp2pcm-static-network, if they exist. The static entries stay.', 'systemctl disable --now kp2pcm-static-network'],
    ['quorum-device-unpin', 'Deletes the quorum device from /etc/hosts, if migrate.sh has added it.'],
    ['services', 'Gives systemd the UNIT of each service that was enabled, and deletes its drop-ins, its links and its unit kp2pcm-wait.', 'systemctl enable --now UNIT'],
    ['standby-rollback', 'Deletes each FILE.kp2pcm, /var/lib/kp2pcm/spare-copies/, /usr/local/sbin/kp2pcm-standby, and the unit and drop-in kp2pcm-unstandby in /etc/systemd/system/.'],
    ['remove-secrets', 'Deletes the stored passwords of commands in /var/lib/kp2pcm/secrets/, if there are any.'],
    ['remove-plan', 'Deletes unused agents in /usr/lib/ocf/resource.d/kp2pcm/, and their state in /run/resource-agents/.'],
  ],
  'Any step': [['run', 'Tells systemd about changed or stopped units.', 'systemctl daemon-reload; systemctl reset-failed']],
};
