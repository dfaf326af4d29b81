// Lists what migrate.sh changes on the nodes. test/emit/stubbed/listed-changes.real.test.ts compares it with real runs.

import { groupByKey } from '../../collections/group-by-key.ts';
import type { Plan } from '../../plan/plan.ts';
import type { ChangesByStep, NodeChange } from './change-table.ts';

// biome-ignore format: one row on each line
const clusterStep: readonly NodeChange[] = [
  ['quorum-device-machine', 'device', 'apt-get install or dnf install pcs and corosync-qnetd, between systemctl mask and systemctl unmask of a new Corosync; pcs qdevice setup; systemctl enable --now pcsd corosync-qnetd; chpasswd for hacluster', 'only what is missing, with --install and after a question of its own'],
  ['cluster', 'all', 'chpasswd for hacluster, with the password that you enter', 'if it has none'],
  ['cluster', 'all', 'pcs cluster kill; pcs cluster destroy', "only an empty cluster that Debian's packages or an interrupted run left"],
  ['cluster', 'all', 'pcs host auth; pcs cluster setup, as in cluster() below; crm_attribute --name dc-deadtime; pcs cluster start; write /etc/corosync/, /etc/pacemaker/, /var/lib/pacemaker/ and /var/lib/pcsd/; pcs cluster enable', 'creates or starts our cluster; one of yours is used instead'],
  ['cluster', 'all', 'pcs cluster node add; pcs cluster config update; pcs cluster reload', 'if a cluster lacks a node, or ours has other timers'],
  ['quorum-device-setup', 'all', 'pcs host auth; pcs quorum device, as in quorum_device() below; pcs cluster sync; systemctl enable corosync-qdevice; systemctl restart corosync-qdevice', 'makes the device vote; keeps a device that you have added'],
  ['quorum-device-pin', 'all', 'write the address of the quorum device to /etc/hosts', 'if only DNS knows its name'],
  ['own-address-setup', 'all', 'write /etc/sysctl.d/60-kp2pcm.conf; set the sysctl promote_secondaries to 1', 'so stopping a VIP removes no other address'],
  ['own-address-setup', 'all', 'write /etc/systemd/system/corosync.service.d/kp2pcm.conf, /etc/systemd/system/kp2pcm-own-address.service, /usr/local/sbin/kp2pcm-own-address and /etc/kp2pcm-own-address.conf; systemctl restart kp2pcm-own-address', 'in our cluster; this daemon starts with Corosync. While the node lacks its non-virtual IP address, it delays the cluster or puts the node on standby'],
  ['watchdog-setup', 'all', 'systemctl disable sbd; systemctl stop pacemaker; systemctl stop corosync; pcs stonith sbd enable, as in watchdog() below; pcs cluster start', 'unless sbd is set up'],
  ['watchdog-setup', 'all', 'write /etc/systemd/system/sbd.service.d/kp2pcm.conf, the same for corosync-qdevice, and sbd.before-kp2pcm beside the settings of sbd', 'unless you have set up sbd yourself'],
];

// biome-ignore format: one row on each line
const configureStep: readonly NodeChange[] = [
  ['watchdog-setup', 'all', 'pcs resource op defaults; crm_attribute --name stonith-watchdog-timeout', 'a failed stop fences no node until step 7'],
  ['configure', 'all', 'cibadmin --replace, with plan() below and maintenance mode', 'first migration; your resources stay'],
  ['change', 'all', 'cibadmin --patch; crm_resource --set-parameter or --delete-parameter, if necessary in maintenance mode', 'in an update, for the differences'],
  ['change', 'all', 'pcs cluster node remove; pcs quorum device remove; ip addr del; attrd_updater --delete; systemctl enable UNIT, and delete our drop-ins for it', 'for what an update takes out of the plan'],
  ['earlier-database-agents', 'all', 'delete the records and drop-ins that earlier releases kept for a database', 'in an update'],
  ['routes', 'all', 'ip route change, to the protocol number of Keepalived', 'if an update changes the agent of a route'],
];

// biome-ignore format: one row on each line
const cutoverStep: readonly NodeChange[] = [
  ['cutover', 'all', 'attrd_updater; cibadmin --modify; crm_resource --refresh', 'adds constraints that pin the VIPs'],
  ['current-copy-adoption', 'all', 'reset the records of the database in /var/lib/kp2pcm/', 'marks the primary as the current copy'],
  ['daemons', 'all', 'busctl call, which creates kp2pcm-daemons-*.scope', 'if your scripts have started daemons, which must outlive Keepalived'],
  ['cutover', 'all', 'systemctl disable keepalived; systemctl kill keepalived, with a temporary Restart=no in /run/systemd/system/', 'the VIPs stay up'],
  ['start-at-boot', 'all', 'systemctl enable keepalived', 'only if the handover is aborted'],
  ['adopt-states', 'all', 'write the VRRP states to /run/resource-agents/', 'so no notify script runs'],
  ['virtual-interfaces', 'all', 'crm_resource --force-start; ip addr del; ip link delete, with the sysctl arp_ignore for a second', "for Keepalived's virtual interfaces"],
  ['nfs-cutover', 'all', 'systemctl disable nfs-server; systemctl stop nfs-server rpc-statd', 'the stop only on a standby node'],
  ['cutover', 'all', 'crm_attribute --name maintenance-mode; cibadmin --delete-all', 'ends maintenance mode, and deletes those constraints'],
  ['compare-drop-rules', 'all', 'nft delete element; ipset del; ip addr del', 'if Keepalived leaves a rule or stray VIP'],
  ['unit-handover', 'all', 'systemctl disable UNIT; write a drop-in to /run/systemd/system/; link its aliases in /usr/local/lib/systemd/system/; delete our drop-ins of earlier releases', 'the service keeps running'],
  ['nfs-cutover', 'all', 'write /etc/systemd/system/nfs-server.service.d/kp2pcm.conf', 'if the agent lacks nfs_server_scope'],
  ['nfs-cutover', 'all', 'add nameless VIPs to /etc/hosts; link statd in /var/lib/nfs/ or on the shared disk', 'for the locks of NFS 3'],
  ['replication-cutover', 'all', 'write /etc/systemd/system/UNIT.d/kp2pcm-server.conf, and a drop-in to /run/systemd/system/', 'so systemd leaves a database alone'],
  ['balancers', 'all', 'systemctl enable keepalived-checker; systemctl start keepalived-checker', 'if Keepalived checks the real servers'],
  ['balancers', 'all', 'ipvsadm --restore; systemd-run', 'keeps failed real servers at weight 0'],
  ['cutover', 'all', 'systemctl mask keepalived; delete unused agents in /usr/lib/ocf/resource.d/kp2pcm/'],
];

function listInstalledFiles({ files, nodes }: Plan): NodeChange[] {
  const placed = [...groupByKey(files, ({ path }) => path)].map(([path, copies]) => {
    const names = copies.flatMap(({ node }) => node ?? []);
    const isEverywhere = names.length === 0 || names.length === nodes.length;
    return { path, where: isEverywhere ? 'all' : names.join(' ') };
  });
  return [...groupByKey(placed, ({ where }) => where)].map(([where, same]) => [
    'install-files',
    where,
    `write ${same.map(({ path }) => path).join(', ')}`,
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
    '1. preflight tests the nodes, ports and your checks, and begins /var/lib/kp2pcm/cluster/migrate.log. Then it asks.': [],
    '2. backup': [
      ['create-backup', 'all', 'copy the Keepalived, network and cluster configuration, these scripts and their state to /var/lib/kp2pcm/'],
      ['write-scripts', 'here', 'write rollback.sh beside this script', 'renames another file of that name'],
    ],
    '3. prepare': [
      ['packages', 'all', `apt-get install or dnf install ${packages.join(', ')} and the packages of declare_needs() below`, 'with --install; upgrades none of them'],
      ['migrate', 'all', 'systemctl enable --now pcsd', 'it listens on TCP port 2224'],
      ...listInstalledFiles(plan),
      ['standby-install', 'all', 'write FILE.kp2pcm, with the owner and mode of FILE', 'for each copy_script below'],
    ],
    '4. cluster ("our cluster" is one that this script has created)': clusterStep,
    '5. configure': configureStep,
    '6. cutover': cutoverStep,
    '7. check changes nothing.': [],
  };
}
