// The guard asks a real primary and a real standby here, so that its SQL is tested. Only the cluster is made of stubs.

import { execFileSync } from 'node:child_process';
import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { findPostgresPrograms } from '../postgresql-programs.ts';
import { requireRoot } from '../require-tool.ts';
import { AgentSandbox } from './agent-sandbox.ts';
import { buildAttrdUpdaterStub } from './attrd-updater-stub.ts';
import { readFileOrEmpty } from './watching-process.ts';

const { bindir } = findPostgresPrograms() ?? {};
const ports = { db1: '5432', db2: '5433' } as const;
type Node = keyof typeof ports;

let sandbox: AgentSandbox;
const pathOf = (name: string) => join(sandbox.folder, name);
const write = (name: string, text: string) => writeFileSync(pathOf(name), `${text}\n`);

function runProgram(name: string, ...words: readonly string[]): string {
  const env = { ...process.env, PGHOST: pathOf('servers') };
  const command = ['-u', 'postgres', '--', `${bindir}/${name}`, ...words];
  return execFileSync('runuser', command, { cwd: pathOf('servers'), env, encoding: 'utf8' }).trim();
}

const control = (node: Node, ...words: readonly string[]) =>
  runProgram('pg_ctl', '-w', '-D', node, '-l', `${node}.log`, ...words);
const query = (node: Node, statement: string) =>
  runProgram('psql', '-qXAt', '-p', ports[node], '-c', statement);
const describeStandby = () => query('db1', 'select application_name, state from pg_stat_replication');

async function startStandby(name: string): Promise<void> {
  control('db2', '-o', `-p ${ports.db2} -c cluster_name=${name}`, 'start');
  await expect.poll(describeStandby).toBe(`${name}|streaming`);
}

/** Runs an action of the guard on a node, and returns the mark of db2 afterwards. */
function runGuard(node: Node, action = 'monitor'): string {
  Object.assign(sandbox.variables, {
    NODE: node,
    PORT: ports[node],
    HA_RSCTMP: pathOf(`state-${node}`),
    KP_RECORD_DIR: pathOf(`disk-${node}`),
  });
  const parameters = { CRM_meta_on_node: node, CRM_meta_interval: action === 'monitor' ? '3000' : '0' };
  expect(sandbox.runAction(action, parameters)).toEqual({ status: 0, log: '' });
  return readFileOrEmpty(pathOf('db-copy/db2')).trim();
}

const waitForMark = (mark: string) => expect.poll(() => runGuard('db1'), { interval: 500 }).toBe(mark);

function writeClusterStubs(): void {
  const parameters = {
    bindir,
    pghost: pathOf('servers'),
    pgport: '$PORT',
    pgdata: `${pathOf('servers')}/$NODE`,
  };
  const entries = Object.entries(parameters);
  const pairs = entries.map(([name]) => `<nvpair name="${name}"/>`).join('');
  const answers = entries.map(([name, value]) => `*' ${name} '*) echo "${value}" ;;`).join(' ');
  const stubs = {
    attrd_updater: buildAttrdUpdaterStub('.', 'db1'),
    cibadmin: `echo '<primitive id="db" type="pgsqlms">${pairs}</primitive>'`,
    crm_resource: `case "$* " in --locate*) cat located ;; ${answers} esac`,
    crm_attribute: 'echo "$*" >>record',
    logger: ':',
    sync: ':',
  };
  for (const [name, text] of Object.entries(stubs))
    sandbox.writeExecutable(`bin/${name}`, `#!/bin/sh\ncd ${sandbox.folder}\n${text}\n`);
  for (const attribute of ['db-copy', 'db-last-promotion']) mkdirSync(pathOf(attribute));
  write('located', 'resource db is running on: db1 Promoted');
  write('db-copy/db1', 'current');
}

// The tests share the servers, and each one starts from the state in which the one before has left them.
describe.skipIf(!bindir || !requireRoot('the user postgres'))('the guard of a real PostgreSQL', () => {
  beforeAll(() => {
    sandbox = new AgentSandbox('replica-guard', { resource: 'db', max_lag: '10' });
    execFileSync('install', ['-d', '-o', 'postgres', pathOf('servers')]);
    runProgram('initdb', '-N', '-A', 'trust', 'db1');
    const settings = [
      "listen_addresses = ''",
      `unix_socket_directories = '${pathOf('servers')}'`,
      'fsync = off',
    ];
    appendFileSync(pathOf('servers/db1/postgresql.conf'), `${settings.join('\n')}\nwal_keep_size = 256\n`);
    control('db1', 'start');
    runProgram('pg_basebackup', '-R', '-N', '-c', 'fast', '-D', 'db2');
    writeClusterStubs();
    for (const node of ['db1', 'db2'] as const) runGuard(node, 'start');
  });

  afterAll(() => {
    for (const node of ['db2', 'db1'] as const)
      if (readFileOrEmpty(pathOf(`servers/${node}/postmaster.pid`))) control(node, '-m', 'immediate', 'stop');
    sandbox.close();
  });

  it('finds a streaming standby current, which the standby cannot say of itself', async () => {
    await startStandby('db2');
    expect(runGuard('db2')).toBe('');
    await waitForMark('current');
  });

  it('marks a standby as old that is connected but receives nothing, until it has caught up', async () => {
    const receiver = Number(query('db2', 'select pid from pg_stat_wal_receiver'));
    process.kill(receiver, 'SIGSTOP');
    try {
      query('db1', 'create table written as select 1 as n');
      await waitForMark('old');
      expect(describeStandby()).toBe('db2|streaming');
    } finally {
      process.kill(receiver, 'SIGCONT');
    }
    await waitForMark('current');
    await expect
      .poll(() => query('db2', "select count(*) from pg_tables where tablename = 'written'"))
      .toBe('1');
  });

  it('marks a disconnected standby as old at once, and begins a new WAL segment', async () => {
    control('db2', '-m', 'fast', 'stop');
    await expect.poll(describeStandby).toBe('');
    const findSegment = () =>
      query('db1', 'insert into written values (2); select pg_walfile_name(pg_current_wal_insert_lsn())');
    const before = findSegment();
    expect(runGuard('db1')).toBe('old');
    expect(findSegment()).not.toBe(before);
  });

  it('does not take a standby with another name for that of the node', async () => {
    await startStandby('db20');
    expect([runGuard('db1'), runGuard('db1')]).toEqual(['old', 'old']);
  });

  it('lets the old standby be promoted after the death of the primary only if the loss is accepted', () => {
    control('db1', '-m', 'immediate', 'stop');
    write('located', '');
    expect(runGuard('db2')).toBe('old');
    write('db-copy/db2', 'accepted');
    expect(runGuard('db2')).toBe('current');
    expect(sandbox.readRecordedLines()).toContain(
      '--node db2 --name master-db --update 1000 --lifetime forever',
    );
  });
});
