// This file has the files and the manual steps that an NFS server needs beside its resources.

import type { GaneshaService, NfsService, Service } from '../../companion/services.ts';
import type { ManualStep, PlanFile } from '../../plan/plan.ts';
import { defaultWorkDirectory } from '../../plan/work-directory.ts';
import { quoteForSystemd, quoteText } from '../../shell/quote-text.ts';
import { listSourcePositions } from '../contribution.ts';
import { findNfsStateDirectory } from './service-resources.ts';

/** The directory where NFS-Ganesha records its clients, unless RecoveryRoot names another one. */
const defaultGaneshaStatePath = '/var/lib/nfs/ganesha';

/**
 * Returns a systemd drop-in that makes NFS-Ganesha keep its list of clients on the shared disk. After a failover, the
 * new server then knows the clients and lets them reclaim their locks.
 * When Ganesha next starts, the drop-in copies /var/lib/nfs/ganesha to the shared disk. It then replaces the local
 * directory with a symbolic link to that copy.
 */
function buildSystemdDropInForGanesha(service: GaneshaService): PlanFile[] {
  const state = findNfsStateDirectory(service, 'ganesha');
  if (state === undefined) return [];
  const shared = quoteText(state);
  const move =
    `test -d ${shared} || cp -r ${defaultGaneshaStatePath} ${shared} || mkdir ${shared}; ` +
    `mv ${defaultGaneshaStatePath} ${defaultGaneshaStatePath}.before; ` +
    `ln -s ${shared} ${defaultGaneshaStatePath}`;
  // At each start, Ganesha reads and empties v4old, and then moves the clients of v4recov there. So a third start finds
  // no client that has not connected since the first. A client that has connected is in both directories and counts
  // twice, so that the grace period cannot end early. Ganesha empties v4old itself when a grace period ends.
  // Its own directories stay, because it could not create them on a full disk, and would then read neither list.
  const mergeLists =
    `cd ${defaultGaneshaStatePath} && test -d v4old && cp -aT v4old v4recov && ` +
    "find v4old -mindepth 1 ! -regex 'v4old/node[0-9]*' -delete";
  const lines = [
    '# Clients take their locks back from the next server only if it knows them.',
    '[Service]',
    `ExecStartPre=/bin/sh -c ${quoteForSystemd(`test -L ${defaultGaneshaStatePath} || { ${move}; }`)}`,
    '# Without this, several starts in quick succession make the server forget its clients.',
    `ExecStartPre=-/bin/sh -c ${quoteForSystemd(mergeLists)}`,
    ...(service.filesystem ? requireDiskForGanesha(service.filesystem.directory) : []),
  ];
  return [
    createSystemdDropIn(
      'nfs-ganesha.service',
      lines,
      'makes nfs-ganesha keep the state of its clients on the shared disk',
    ),
  ];
}

/**
 * Returns the lines that skip a start on a standby node. Pacemaker would take that server for started at a failover,
 * although it has found no export. The drop-in is there before the cutover and after a rollback too, and the state
 * files of the scripts tell these times apart.
 */
function requireDiskForGanesha(directory: string): string[] {
  const mayStart =
    `mountpoint -q ${quoteText(directory)} || ` +
    `test ! -e ${defaultWorkDirectory}/cutover-begun || test -e ${defaultWorkDirectory}/holding-still`;
  return [
    '# While Pacemaker mounts the disk, the server starts only on the node that has it.',
    `ExecCondition=/bin/sh -c ${quoteForSystemd(mayStart)}`,
  ];
}

/** Returns the restart that moves the list of the clients to the shared disk. */
export function listManualStepsForGanesha(
  { name: { value, at } }: Service,
  ganesha: GaneshaService,
): ManualStep[] {
  if (findNfsStateDirectory(ganesha, 'ganesha') === undefined) return [];
  return [
    {
      title: 'Restart the NFS server once',
      instruction:
        `At a time of your choice, run \`pcs resource restart ${value}\` once. Only a restart moves the list of the ` +
        'clients to the shared disk. Without this step, they lose their locks at the first failover.',
      when: 'after',
      from: listSourcePositions([at]),
    },
  ];
}

/**
 * Describes how long NFS clients wait after a failover. The times were measured with NFS-Ganesha 4.3 and 6.5 and
 * NFSv4.1 clients.
 */
export function describeNfsClientDowntime(service: GaneshaService): string {
  const sharedState =
    findNfsStateDirectory(service, 'ganesha') === undefined
      ? ' Put RecoveryRoot on a disk that all nodes share. Otherwise clients lose their locks at each failover.'
      : '';
  return (
    `${sharedState} With \`Lease_Lifetime = 10;\` in the NFSv4 block of /etc/ganesha/ganesha.conf, clients ` +
    'can write again 8 to 14 s after the server has moved. With the default of 60 they wait longer. If a ' +
    'client has disappeared without unmounting, or uses NFSv4.0, all clients wait for Grace_Period (90 s).'
  );
}

/**
 * A configuration file that stops rpc.statd from telling NFSv3 clients that the server has restarted. The nfsnotify
 * resource sends that notification instead, once the VIP is up.
 * On Debian, rpc.statd would otherwise notify the clients too early, from the node's own IP address. The clients would
 * ignore that message, and would never get a second one.
 */
const statdSettings: PlanFile = {
  path: '/etc/nfs.conf.d/kp2pcm.conf',
  mode: '0644',
  content: '[statd]\nno-notify=1\n',
  why: 'leaves the notification of NFS 3 clients to nfsnotify, which sends it from the VIP',
};

/** Returns the configuration files that the kernel's NFS server needs on every node. */
function buildNfsServerConfigFiles(nfs: NfsService): PlanFile[] {
  return findNfsStateDirectory(nfs) === undefined
    ? [statdSettings]
    : [buildNfsdcldDropIn(), buildFsiddDropIn(), statdSettings];
}

/** Builds the systemd drop-in for nfsdcld, the daemon that records the NFS 4 clients on the shared disk. */
function buildNfsdcldDropIn(): PlanFile {
  // This shell loop waits until the NFS daemon nfsdcld is ready. As the last step of its startup, nfsdcld opens an
  // inotify file descriptor. So the loop waits for that descriptor to appear in /proc.
  const waitUntilReady =
    'while test -d /proc/$MAINPID/fd && ! ls -l /proc/$MAINPID/fd | grep -q inotify; do sleep 0.1; done';
  const lines = [
    '[Unit]',
    // On Debian, the nfsserver agent stops the server with its init script, which leaves nfsdcld running.
    '# nfsdcld must stop with the server, because it keeps a file open on the shared disk.',
    'PartOf=nfs-server.service',
    '[Service]',
    // The daemon nfsdcld reads the list of NFS 4 clients from the shared disk. systemd reports the daemon as started
    // before it has read that list. The kernel's NFS server starts next, and waits only one second for an answer from
    // nfsdcld. So add an ExecStartPost command that waits until nfsdcld is ready.
    '# The server must not start before nfsdcld is ready, or NFS 4 clients lose their locks.',
    `ExecStartPost=-/usr/bin/timeout 20 /bin/sh -c ${quoteForSystemd(waitUntilReady)}`,
  ];
  const why =
    'starts nfsdcld before the NFS server and stops both together, so that clients keep their locks';
  return createSystemdDropIn('nfsdcld.service', lines, why);
}

/** Builds the systemd drop-in for fsidd, which nfs-utils 2.8 starts with the server. It has no effect without that unit. */
function buildFsiddDropIn(): PlanFile {
  const lines = [
    '[Unit]',
    // Up to resource-agents 4.18, the nfsserver agent leaves fsidd running, and then fails to unmount /var/lib/nfs.
    '# fsidd must stop with the server, because it keeps a file open on the shared disk.',
    'PartOf=nfs-server.service',
  ];
  return createSystemdDropIn(
    'fsidd.service',
    lines,
    'stops fsidd with the NFS server, so that the disk can be unmounted',
  );
}

const createSystemdDropIn = (unit: string, lines: readonly string[], why: string): PlanFile => ({
  path: `/etc/systemd/system/${unit}.d/kp2pcm.conf`,
  mode: '0644',
  content: `${lines.join('\n')}\n`,
  why,
});

/**
 * Returns the manual steps for migrating an NFS server. Before the migration, the user must check the exports.
 * If the server's list of clients and locks is to be kept on a shared disk, the user must also restart the server once
 * after the migration.
 */
export function listManualStepsForNfsServer({ name: { value, at } }: Service, nfs: NfsService): ManualStep[] {
  const state = findNfsStateDirectory(nfs);
  const from = listSourcePositions([at]);
  const takeOver: ManualStep = {
    title: 'Check the fsid of each export, and leave the NFS server running',
    instruction:
      'Keep the exports in /etc/exports, and make sure that each one has the same fsid there as in ' +
      'kp2pcm.yaml. migrate.sh checks the disk and the exports, and takes over the server of the ' +
      'active node without a restart. It stops the server on the other nodes, and disables its start ' +
      'at boot on all nodes. It also gives the VIP a name in /etc/hosts if it has none. ' +
      'docs/reference/data.md lists all changes, and which of them rollback.sh undoes.',
    when: 'before',
    from,
  };
  const restart: ManualStep = {
    title: 'Restart the NFS server once',
    instruction:
      `Run \`pcs resource restart ${value}-server\` at a time of your choice. Only a restart moves the ` +
      'state of the clients to the shared disk. The VIPs are down while the server restarts. ' +
      'Clients then wait for at most the `grace-time` in /etc/nfs.conf (90 s by default), ' +
      'and lose the locks that they hold. Without this step, they lose their locks at the first failover.',
    when: 'after',
    from,
  };
  return state === undefined ? [takeOver] : [takeOver, restart];
}

export function buildConfigFilesForNfsService({ what: serviceType }: Service): PlanFile[] {
  if (serviceType.kind === 'nfs') return buildNfsServerConfigFiles(serviceType.nfs);
  return serviceType.kind === 'ganesha' ? buildSystemdDropInForGanesha(serviceType.ganesha) : [];
}
