import type { ChangesByStep } from './change-table.ts';

/**
 * Lists what rollback.sh changes on the nodes. The rows have no value of the plan, because they are also among the
 * fixed code of migrate.sh.
 */
// biome-ignore format: one row on each line
export const rollbackChanges: ChangesByStep = {
  '1. maintenance mode': [
    ['state-files', 'all', 'write /var/lib/kp2pcm/cluster/rollback.log, and the state to /var/lib/kp2pcm/'],
    ['watchdog-rollback', 'all', 'pcs resource op defaults', 'meanwhile, a failed stop fences no node'],
    ['leave-cluster', 'all', 'crm_attribute --name maintenance-mode', 'the VIPs stay up'],
    ['leave-cluster', 'all', 'systemctl stop pacemaker corosync; edit /var/lib/pacemaker/', 'only outside of the running cluster'],
    ['leave-cluster', 'all', 'systemctl kill keepalived', 'if it is frozen or runs beside Pacemaker'],
  ],
  '2. start Keepalived': [
    ['standby-rollback', 'all', 'crm_attribute --name standby', 'if a script has taken a node out; Keepalived stays stopped there'],
    ['quiet-start', 'active', 'mount --bind over the files of Keepalived; systemd-run', 'for the start: no notify lines, and a longer advert_int where BACKUP'],
    ['nfs-rollback', 'active', 'umount /var/lib/nfs, and copy its files to the local disk, between systemctl stop and systemctl start of the NFS helpers', 'if it is on the shared disk'],
    ['nfs-rollback', 'all', 'systemctl enable nfs-server; systemctl start nfs-server; edit /etc/hosts', 'as before the migration'],
    ['replication-rollback', 'all', 'crm_resource --set-parameter is-managed', 'for a promotable clone of your own'],
    ['replication-rollback', 'all', 'delete /etc/systemd/system/UNIT.d/kp2pcm-server.conf', 'a database keeps running'],
    ['replication-drbd', 'all', 'drbdadm --fencing=dont-care', "if DRBD's fencing needs Pacemaker"],
    ['balancers', 'all', 'systemctl disable keepalived-checker; systemctl kill keepalived-checker; systemctl stop keepalived-checker, and delete its files', 'or pkill for ldirectord'],
    ['balancers', 'all', 'ipvsadm --restore; systemd-run', 'keeps failed real servers at weight 0'],
    ['give-back-network', 'all', 'ip route change; ip link set alias; stop the agents fifo and no-accept', 'for such resources in plan() below'],
    ['placeholders', 'active', 'ip addr add, on lo; ip addr del; ip addr replace; ip route replace; ip route del; the sysctls arp_ignore and promote_secondaries', 'serves each VIP from lo until Keepalived has it, and is then undone'],
    ['neighbour-proxy', 'active', 'ip neigh proxy; the sysctls proxy_ndp, proxy_delay, forwarding and accept_ra', 'the same for IPv6'],
    ['placeholder-guard', 'active', 'systemd-run', 'takes a VIP off lo if it moves'],
    ['rollback', 'all', 'systemctl unmask keepalived; systemctl start keepalived; systemctl enable keepalived; attrd_updater', 'as before the migration'],
    ['quiet-start', 'active', 'umount; systemctl stop kp2pcm-quiet-start; systemctl reload keepalived', 'a restart if a VIP has moved'],
  ],
  '3. leave the cluster': [
    ['leave-cluster', 'all', 'cibadmin --delete-all; crm_resource --refresh', 'deletes the constraints of manual moves, and the resources of plan() if the cluster is kept'],
    ['leave-cluster', 'all', 'pcs cluster stop; pcs cluster disable', 'unless the cluster is kept'],
    ['leave-cluster', 'all', 'pcs cluster destroy', 'with --destroy-cluster'],
    ['watchdog-rollback', 'all', 'systemctl stop pacemaker; systemctl stop corosync; systemctl disable sbd, and restore its settings and unit; pcs quorum update', 'unless the cluster is kept'],
    ['own-address-removal', 'all', 'systemctl stop kp2pcm-own-address; delete /etc/systemd/system/corosync.service.d/kp2pcm.conf, /etc/systemd/system/kp2pcm-own-address.service, /usr/local/sbin/kp2pcm-own-address, /etc/kp2pcm-own-address.conf and /etc/sysctl.d/60-kp2pcm.conf'],
    ['quorum-device-unpin', 'all', 'delete the quorum device from /etc/hosts', 'if migrate.sh has added it'],
    ['services', 'all', 'systemctl enable --now UNIT, and delete its drop-ins and links', 'for each service that was enabled'],
    ['standby-rollback', 'all', 'delete each FILE.kp2pcm, /usr/local/sbin/kp2pcm-standby, and the unit and drop-in kp2pcm-unstandby in /etc/systemd/system/'],
    ['remove-plan', 'all', 'delete agents in /usr/lib/ocf/resource.d/kp2pcm/, and their state in /run/resource-agents/', 'if no resource uses them'],
  ],
};
