// Lists what migrate.sh changes on the nodes. test/emit/stubbed/listed-changes.real.test.ts compares it with real runs.

import { groupByKey } from '../../collections/group-by-key.ts';
import type { Plan } from '../../plan/plan.ts';
import type { ChangesByStep, NodeChange } from './change-table.ts';

// biome-ignore format: one row on each line
const clusterStep: readonly NodeChange[] = [
  ['quorum-device-machine', 'With --install, and after a question of its own, sets up what the quorum device lacks. A new Corosync is masked there meanwhile.', 'systemctl mask; apt-get install pcs corosync-qnetd (or dnf install); systemctl unmask; pcs qdevice setup; systemctl enable --now pcsd corosync-qnetd; chpasswd (for hacluster)'],
  ['cluster', 'If hacluster has no password, sets the one you enter.', 'chpasswd'],
  ['cluster', "Removes only an EMPTY cluster, left by Debian's packages or an interrupted run.", 'pcs cluster kill; pcs cluster destroy'],
  ['cluster', 'Creates and starts cluster() below, with knet_mtu: 1200. An update corrects these settings.', 'pcs host auth; pcs cluster setup; crm_attribute --name dc-deadtime; pcs cluster start; pcs cluster enable; pcs cluster config update; pcs cluster reload', '/etc/corosync/ /etc/pacemaker/ /var/lib/pacemaker/ /var/lib/pcsd/'],
  ['quorum-device-setup', 'Makes quorum_device() below vote. A device that you have added stays.', 'pcs host auth; pcs quorum device; pcs cluster sync; systemctl enable corosync-qdevice; systemctl restart corosync-qdevice'],
  ['quorum-device-pin', 'Records the address of the quorum device, if only DNS knows its name.', '', '/etc/hosts'],
  ['own-address-setup', 'Sets promote_secondaries=1, so stopping a VIP removes no other address.', '', '/etc/sysctl.d/60-kp2pcm.conf'],
  ['own-address-setup', 'Starts a daemon with Corosync. While a node lacks its non-virtual address, it delays the cluster or puts the node on standby. It also announces and repairs VIPs, saves the CIB, and enlarges a full /dev/shm.', 'systemctl restart kp2pcm-own-address', '/usr/local/sbin/kp2pcm-own-address /etc/systemd/system/kp2pcm-own-address.service /etc/kp2pcm-own-address.conf /etc/systemd/system/corosync.service.d/kp2pcm.conf'],
  ['own-address-setup', 'Limits the stop of pcsd to 3 s. Links the ring ID of Corosync to /run, in case the disk fails.', '', '/etc/systemd/system/pcsd.service.d/kp2pcm.conf /etc/systemd/system/pcsd-ruby.service.d/kp2pcm.conf /var/lib/corosync/'],
  ['watchdog-setup', 'Unless sbd is set up, restarts the cluster with watchdog() below.', 'systemctl disable sbd; systemctl stop pacemaker; systemctl stop corosync; pcs stonith sbd enable; pcs cluster start'],
  ['watchdog-setup', 'Unless you have set up sbd yourself, keeps its settings as sbd.before-kp2pcm, and adds drop-ins.', '', '/etc/systemd/system/sbd.service.d/kp2pcm.conf /etc/systemd/system/corosync-qdevice.service.d/kp2pcm.conf'],
];

// biome-ignore format: one row on each line
const configureStep: readonly NodeChange[] = [
  ['watchdog-setup', 'Keeps a failed stop from fencing a node until step 7.', 'pcs resource op defaults; crm_attribute --name stonith-watchdog-timeout'],
  ['configure', 'Loads plan() below in maintenance mode.', 'cibadmin --replace'],
];

// biome-ignore format: one row on each line
const cutoverStep: readonly NodeChange[] = [
  ['cutover', 'Pins the VIPs with temporary constraints.', 'attrd_updater; cibadmin --modify; crm_resource --refresh'],
  ['current-copy-adoption', 'Resets the records of the database, to mark the primary as the current copy.', '', '/var/lib/kp2pcm/'],
  ['static-network', 'Starts the unit that keeps the static addresses, routes and rules. An update restarts it.', 'systemctl enable kp2pcm-static-network; systemctl restart kp2pcm-static-network'],
  ['cutover', 'Kills Keepalived, which leaves the VIPs up.', 'systemctl disable keepalived; systemctl kill keepalived', '/run/systemd/system/ (a temporary Restart=no)'],
  ['adopt-states', 'Records the VRRP states, so no notify script runs.', '', '/run/resource-agents/'],
  ['virtual-interfaces', "Takes the VIPs off Keepalived's virtual interfaces, with the sysctl arp_ignore for a second.", 'crm_resource --force-start; ip addr del; ip link delete'],
  ['nfs-cutover', 'Takes the NFS server from systemd, and stops it only on a standby node.', 'systemctl disable nfs-server; systemctl stop nfs-server rpc-statd'],
  ['cutover', 'Lets Pacemaker take over, and deletes only those constraints.', 'crm_attribute --name maintenance-mode; cibadmin --delete-all --xpath'],
  ['unit-handover', 'Hands the UNIT of each managed service to Pacemaker. It keeps running.', 'systemctl disable UNIT', '/etc/systemd/system/UNIT.d/51-kp2pcm.conf (keeps its Restart=) /run/systemd/system/ (a drop-in) /usr/local/lib/systemd/system/ (links for its aliases)'],
  ['nfs-cutover', 'Sets the scope of the NFS server, if the agent lacks nfs_server_scope.', '', '/etc/systemd/system/nfs-server.service.d/kp2pcm.conf'],
  ['nfs-cutover', 'For the locks of NFS 3, gives nameless VIPs a name, and links statd.', '', '/etc/hosts /var/lib/nfs/ (or the shared disk)'],
  ['ganesha-cutover', 'Records the host name of the running nfs-ganesha, and links its list of clients to any shared disk.', '', '/var/lib/nfs/ganesha'],
  ['replication-cutover', 'Makes systemd leave the UNIT of a database alone.', '', '/etc/systemd/system/UNIT.d/kp2pcm-server.conf /run/systemd/system/ (a drop-in)'],
  ['balancers', 'Starts the health checker, if it is Keepalived. Failed real servers keep weight 0.', 'systemctl enable keepalived-checker; systemctl start keepalived-checker; ipvsadm --restore; systemd-run'],
  ['balancer-table', "Gives it the start commands of Keepalived's unit, if there are any.", '', '/etc/systemd/system/keepalived-checker.service.d/kp2pcm.conf'],
  ['cutover', 'Keeps Keepalived from starting.', 'systemctl mask keepalived'],
  ['disk-guard', 'Also does so without the mask, because its scripts would mount the disk again.', '', '/etc/systemd/system/keepalived.service.d/kp2pcm-disk.conf'],
  ['disk-guard', 'Keeps the UNIT of a service from starting without its disk.', '', '/etc/systemd/system/UNIT.d/kp2pcm-disk.conf'],
];

/** The changes of updates and rare cases, which stand after the plan. */
// biome-ignore format: one row on each line
export const otherMigrationChanges: ChangesByStep = {
  '4. cluster': [
    ['cluster', 'Uses your cluster if you have one, with your resources and without kp2pcm-own-address.'],
    ['cluster', 'Adds a missing node.', 'pcs cluster node add'],
  ],
  '5. configure': [
    ['change', 'An update applies only the differences, if necessary in maintenance mode.', 'cibadmin --patch; crm_resource --set-parameter or --delete-parameter'],
    ['change', "It removes what has left the plan, also our drop-ins for a service's UNIT.", 'pcs cluster node remove; pcs quorum device remove; ip addr del; attrd_updater --delete; systemctl enable UNIT'],
    ['earlier-checkers', 'It removes the health checker of a node that has no virtual servers left.', 'systemctl disable keepalived-checker'],
    ['static-network-update', 'It deletes former static entries, which kp2pcm-static-network.before lists, and their unit if unused.', 'systemctl stop kp2pcm-static-network; systemctl disable kp2pcm-static-network; ip address del; ip route del; ip rule del'],
    ['balancers', 'It reloads the health checker. If ldirectord replaces Keepalived, it kills the latter.', 'systemctl reload-or-restart keepalived-checker; pkill; systemctl kill keepalived-checker; systemctl stop keepalived-checker'],
    ['reload-ldirectord', 'Before that, it adds the real servers that replace the last working one.', 'ipvsadm -a; ipvsadm -e'],
    ['current-copy-adoption', 'If the parameters of Redis change, it stops all servers first, with a temporary constraint.', 'cibadmin --modify'],
    ['earlier-secrets', 'It deletes the stored scripts of kp2pcm 1 and shortens its log, because they have passwords.'],
    ['routes', "If it changes the agent of a route, it sets Keepalived's protocol number.", 'ip route change'],
  ],
  '6. cutover': [
    ['daemons', 'Lets daemons of your scripts outlive Keepalived, in kp2pcm-daemons-*.scope.', 'busctl call'],
    ['cutover', 'After a rollback, deletes old agent states and a standby.', 'crm_attribute --name standby', '/run/resource-agents/'],
    ['start-at-boot', 'Enables Keepalived after an aborted handover.', 'systemctl enable keepalived'],
    ['compare-drop-rules', "Deletes Keepalived's leftover rules and stray VIPs.", 'nft delete element; ipset del; ip addr del'],
    ['unit-handover', 'Deletes the drop-in that only an earlier plan had for a service.'],
    ['cutover', 'Deletes unused agents in /usr/lib/ocf/resource.d/kp2pcm/.'],
  ],
  'Any step': [['run', 'Tells systemd about changed or stopped units.', 'systemctl daemon-reload; systemctl reset-failed']],
};

function listInstalledFiles({ files, nodes }: Plan): NodeChange[] {
  const placed = [...groupByKey(files, ({ path }) => path)].map(([path, copies]) => {
    const names = copies.flatMap(({ node }) => node ?? []);
    const isEverywhere = names.length === 0 || names.length === nodes.length;
    return { path, where: isEverywhere ? '' : ` only on ${names.join(', ')}` };
  });
  return [...groupByKey(placed, ({ where }) => where)].map(([where, same]) => [
    'install-files',
    `Installs the plan's files${where}.`,
    '',
    same.map(({ path }) => path).join(' '),
  ]);
}

export function listMigrationChanges(plan: Plan): ChangesByStep {
  const packages = [
    ...['pacemaker', 'corosync', 'pcs', 'resource-agents'],
    ...(plan.cluster.quorumDevice ? ['corosync-qdevice'] : []),
    ...(plan.cluster.watchdog ? ['sbd'] : []),
  ];
  // biome-ignore format: one row on each line
  return {
    '1. preflight': [['preflight', 'Tests the nodes, ports and your checks. Then it asks.', '', '/var/lib/kp2pcm/cluster/migrate.log']],
    '2. backup': [
      ['create-backup', 'Saves the Keepalived, network and cluster configuration, these scripts and their state.', '', '/var/lib/kp2pcm/'],
      ['write-scripts', 'Writes rollback.sh beside this script, and renames any other.'],
    ],
    '3. prepare': [
      ['packages', 'With --install, adds these packages and those of declare_needs(), but upgrades none.', `apt-get install ${packages.join(' ')} (or dnf install)`],
      ['migrate', 'Starts pcsd on TCP port 2224.', 'systemctl enable --now pcsd'],
      ['store-secrets', "Copies the passwords of commands from each node's keepalived.conf, for root only.", '', '/var/lib/kp2pcm/secrets/'],
      ...listInstalledFiles(plan),
      ['standby-install', 'Copies the FILE of each copy_script below, with its owner and mode.', '', 'FILE.kp2pcm /var/lib/kp2pcm/spare-copies/'],
    ],
    '4. cluster': clusterStep,
    '5. configure': configureStep,
    '6. cutover': cutoverStep,
    '7. check': [['migrate', 'Changes nothing.']],
  };
}
