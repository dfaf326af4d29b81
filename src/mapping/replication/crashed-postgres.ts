// pgsqlms cannot stop a server that has crashed, and a failed stop fences the node. These drop-ins act before
// Pacemaker finds such a server.

import type { PlanFile } from '../../plan/plan.ts';
import { quoteForSystemd, quoteText } from '../../shell/quote-text.ts';

type Values = Readonly<Record<string, string>>;

const command = (...words: readonly string[]): string => words.map(quoteText).join(' ');

const buildTestThatServerRuns = (datadir: string): string =>
  `test "/proc/$(${command('head', '-n', '1', `${datadir}/postmaster.pid`)} 2>/dev/null)/cwd" -ef ${quoteText(datadir)}`;

export function buildFilesForCrashedPostgres(id: string, parameters: Values): PlanFile[] {
  return [...buildGuardAgainstCrashedPrimary(id, parameters), buildRecoveryOfCrashedStandby(id, parameters)];
}

/**
 * Returns drop-ins that keep a node out of the cluster while its data directory is that of a crashed primary. pgsqlms
 * cannot stop such a server, so Pacemaker would fence the node after every boot. Corosync stays down too: if all nodes
 * have crashed, a pair then waits for the newest data instead of promoting the standby. So do sbd and the client of
 * the quorum device, which would otherwise delay the boot by waiting for Corosync.
 */
function buildGuardAgainstCrashedPrimary(id: string, parameters: Values): PlanFile[] {
  const { bindir = '/usr/bin', pgdata = '/var/lib/pgsql/data', datadir = pgdata } = parameters;
  const mayJoin = [
    // A server that runs has not crashed, even if it does not answer.
    buildTestThatServerRuns(datadir),
    // A copy that pg_basebackup has just made still has the state of the running primary.
    command('test', '-e', `${datadir}/backup_label`),
    `! LC_ALL=C ${command(`${bindir}/pg_controldata`, datadir)} | grep -qE 'state: +(in production|shutting down|in crash recovery)'`,
    `{ ${command('echo', `${id} has crashed as primary. If another node was promoted since, rebuild this one as a standby. See docs/guide/database.md of kp2pcm.`)}; exit 1; }`,
  ].join(' || ');
  // The name of a node is either its host name, or resolves to one of its addresses.
  const hasOwnName = [
    command('test', '!', '-e', `${datadir}/backup_label`),
    `! name=$(${command(`${bindir}/postgres`, '-C', 'primary_conninfo', '-D', pgdata)} | grep -oP '(?<=application_name=)[[:alnum:]_.-]+')`,
    'test "$name" = "$(uname -n)"',
    `ip -o route get "$(getent ahosts "$name" | sed 's/ .*//; q')" | grep -q ^local`,
    `{ ${command('echo', `The new copy of ${id} has the application_name of another node. Correct primary_conninfo, and run pcs cluster start.`)}; exit 1; }`,
  ].join(' || ');
  const lines = [
    '# Pacemaker would fence this node again and again while it has the data of a crashed PostgreSQL primary.',
    '[Service]',
    `ExecCondition=/bin/sh -c ${quoteForSystemd(mayJoin)}`,
    '# With the name of the node from which it was copied, the agent could neither start nor stop a rebuilt standby.',
    `ExecCondition=/bin/sh -c ${quoteForSystemd(hasOwnName)}`,
  ];
  return ['corosync', 'corosync-qdevice', 'pacemaker', 'sbd'].map((unit) => ({
    path: `/etc/systemd/system/${unit}.service.d/kp2pcm-crashed-${id}.conf`,
    mode: '0644',
    content: `${lines.join('\n')}\n`,
    why: `keeps ${unit} from starting on a node where ${id} has crashed as primary`,
  }));
}

/**
 * pgsqlms recovers a crashed standby only if Pacemaker is about to start it again. A node that boots without quorum
 * only stops it, and would fence itself after every boot. So this drop-in starts the standby and stops it cleanly.
 */
function buildRecoveryOfCrashedStandby(id: string, parameters: Values): PlanFile {
  const { bindir = '/usr/bin', pgdata = '/var/lib/pgsql/data', datadir = pgdata } = parameters;
  const { system_user: user = 'postgres', start_opts: options = '' } = parameters;
  const control = command('runuser', '-u', user, '--', `${bindir}/pg_ctl`, '-D', pgdata, '-w', '-t', '600');
  const recover = [
    `! ${buildTestThatServerRuns(datadir)}`,
    // Without one of these files, the server would start as a primary.
    command('test', '-e', `${datadir}/standby.signal`, '-o', '-e', `${datadir}/recovery.conf`),
    `LC_ALL=C ${command(`${bindir}/pg_controldata`, datadir)} | grep -q 'in archive recovery'`,
    `{ ${control} ${command('-o', options)} start; ${control} -m fast stop; }`,
  ].join(' && ');
  const lines = [
    '# Without quorum, Pacemaker could not stop a PostgreSQL standby that has crashed, and would fence this node.',
    '[Service]',
    'TimeoutStartSec=21min',
    `ExecStartPre=-/bin/sh -c ${quoteForSystemd(recover)}`,
  ];
  return {
    path: `/etc/systemd/system/pacemaker.service.d/kp2pcm-standby-${id}.conf`,
    mode: '0644',
    content: `${lines.join('\n')}\n`,
    why: `recovers a crashed standby of ${id} before Pacemaker starts`,
  };
}
