// This file has the files and the manual steps that an NFS server needs beside its resources.

import type { GaneshaService, NfsService, Service } from '../../companion/services.ts';
import { ganeshaHostNamePath } from '../../plan/ganesha-files.ts';
import type { ManualStep, PlanFile } from '../../plan/plan.ts';
import { quoteForSystemd, quoteText } from '../../shell/quote-text.ts';
import { listSourcePositions } from '../contribution.ts';
import { findNfsStateDirectory } from './service-resources.ts';

/** The directory where NFS-Ganesha records its clients, unless RecoveryRoot names another one. */
const defaultGaneshaStatePath = '/var/lib/nfs/ganesha';

/**
 * Ganesha derives Server_Owner and Server_Scope from the host name, unless ganesha.conf sets them. Linux reclaims no lock
 * from a server with another scope (nfs4_reclaim_lease in fs/nfs/nfs4state.c).
 *
 * A further file cannot set them, because Ganesha accepts only one NFSv4 block. The name is that of a real node, because
 * the clients already know it, and because libnfsidmap derives its domain from it. BASH_ENV leaves the unit's ExecStart
 * as it is, which differs between the releases, and begins with `/bin/bash -c` in all from 2.8 to 16.0.
 */
const ganeshaHostNameScript: PlanFile = {
  path: ganeshaHostNamePath,
  mode: '0644',
  content: `# Written by kp2pcm. bash reads this file before it runs the command of ExecStart in nfs-ganesha.service.
# The command then sees the same host name on every node. Without a private host name, it runs as usual.
unset BASH_ENV
file=${defaultGaneshaStatePath}/host-name
test -s $file || { uname -n >$file && sync $file; }
if test -s $file && unshare --uts true; then
  exec unshare --uts /bin/bash -c "hostname --file $file; $BASH_EXECUTION_STRING"
fi
`,
  why: 'gives nfs-ganesha the same server scope on all nodes, so that clients keep their locks',
};

/** Ganesha opens its list by name for each change, so migrate.sh can run this script beside the running server. */
const buildScriptThatSharesClients = (sharedDirectory: string): PlanFile => ({
  path: '/usr/local/lib/kp2pcm/ganesha-clients.sh',
  mode: '0644',
  content: `# Written by kp2pcm. Replaces the directory in which nfs-ganesha lists its clients with a link to the shared disk.
set -e
own=${defaultGaneshaStatePath} shared=${quoteText(sharedDirectory)}
mkdir -p "$shared"
if test -L $own; then exit 0; fi
mkdir -p $own
test -d "$shared/v4recov" || cp -rT $own "$shared"
mv -T --backup=numbered $own $own.before
ln -sT "$shared" $own
sync "$shared" "$(dirname $own)"
`,
  why: 'moves the list of the clients of nfs-ganesha to the shared disk',
});

/** Returns the lines of the drop-in that let each server find the clients of the previous one. */
function listLinesThatShareClients({ path }: PlanFile): string[] {
  // At each start, Ganesha reads and empties v4old, and then moves the clients of v4recov there. So a third start finds
  // no client that has not connected since the first. A client that has connected is in both directories and counts
  // twice, so that the grace period cannot end early. Ganesha empties v4old itself when a grace period ends.
  // Its own directories stay, because it could not create them on a full disk, and would then read neither list.
  const mergeLists =
    `cd ${defaultGaneshaStatePath} && test -d v4old && cp -aT v4old v4recov && ` +
    "find v4old -mindepth 1 ! -regex 'v4old/node[0-9]*' -delete";
  return [
    '# Clients take their locks back from the next server only if it knows them.',
    `ExecStartPre=-/bin/sh ${path}`,
    "# The RPM's unit names that directory here, and systemd before 254 refuses a link.",
    'StateDirectory=',
    '# Without this, several starts in quick succession make the server forget its clients.',
    `ExecStartPre=-/bin/sh -c ${quoteForSystemd(mergeLists)}`,
  ];
}

/** Returns the files with which clients of NFS-Ganesha can reclaim their locks after a failover. A rollback leaves them. */
function buildFilesForGanesha(service: GaneshaService): PlanFile[] {
  const state = findNfsStateDirectory(service, 'ganesha');
  const sharing = state === undefined ? [] : [buildScriptThatSharesClients(state)];
  const lines = [
    '[Service]',
    '# Linux gives up its locks if the server has another host name than before.',
    `Environment=BASH_ENV=${ganeshaHostNameScript.path}`,
    ...sharing.flatMap(listLinesThatShareClients),
  ];
  const why = 'lets the clients of nfs-ganesha reclaim their locks on the next node';
  return [ganeshaHostNameScript, ...sharing, createSystemdDropIn('nfs-ganesha.service', lines, why)];
}

/**
 * Describes how long NFS clients wait after a failover. The times were measured with NFS-Ganesha 4.3 and 6.5 and
 * NFSv4.1 clients.
 */
export function describeNfsClientDowntime(service: GaneshaService): string {
  const sharedState =
    findNfsStateDirectory(service, 'ganesha') === undefined
      ? ' All nodes need the same list of clients, through a shared RecoveryRoot or a RecoveryBackend in RADOS. Otherwise clients lose their locks at each failover.'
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
  return serviceType.kind === 'ganesha' ? buildFilesForGanesha(serviceType.ganesha) : [];
}
