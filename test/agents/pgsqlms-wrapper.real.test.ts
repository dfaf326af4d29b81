import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { appendFileSync, chmodSync, existsSync, mkdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { findPostgresPrograms } from '../postgresql-programs.ts';
import { requireRoot } from '../require-tool.ts';
import { DatabaseSandbox, roleStatuses } from './database-sandbox.ts';

const { bindir } = findPostgresPrograms() ?? {};
let sandbox: DatabaseSandbox;
const asPostgres = (name: string, ...words: string[]) => [
  '-u',
  'postgres',
  '--',
  `${bindir}/${name}`,
  ...words,
];
const buildQuery = (statement: string) =>
  asPostgres('psql', '-qXAt', '-h', sandbox.pathOf('server'), '-c', statement);
const run = (words: string[]) => spawnSync('runuser', words, { cwd: '/', encoding: 'utf8' }).stdout.trim();
const query = (statement: string) => run(buildQuery(statement));
const control = (...words: string[]) =>
  run(asPostgres('pg_ctl', '-D', sandbox.pathOf('server/data'), ...words));

/** Commits a row that only the WAL has, and kills the server. */
async function crash(): Promise<string> {
  const count = query('insert into records values (1); select count(*) from records');
  const pid = Number.parseInt(readFileSync(sandbox.pathOf('server/data/postmaster.pid'), 'utf8'), 10);
  process.kill(pid, 'SIGKILL');
  // PostgreSQL does not start beside a zombie, which the first process of a container may collect late.
  await expect.poll(() => existsSync(`/proc/${pid}`)).toBe(false);
  expect(sandbox.run('monitor')).toBe(roleStatuses.failedPrimary);
  return count;
}

describe.skipIf(!bindir || !requireRoot('the user postgres'))('the wrapper of PostgreSQL', () => {
  beforeAll(() => {
    sandbox = new DatabaseSandbox('pgsqlms');
    const data = sandbox.pathOf('server/data');
    execFileSync('install', ['-d', '-o', 'postgres', sandbox.pathOf('server')]);
    execFileSync('install', ['-o', 'postgres', '/dev/null', sandbox.pathOf('server/log')]);
    run(asPostgres('initdb', '-N', '-A', 'trust', data));
    symlinkSync(sandbox.pathOf('server/log'), `${data}/log`);
    mkdirSync(sandbox.pathOf('state'));
    appendFileSync(
      `${data}/postgresql.conf`,
      `listen_addresses = ''\nunix_socket_directories = '${sandbox.pathOf('server')}'\nfsync = off\nmax_connections = 4
      archive_mode = on\narchive_command = 'test ! -e ../slow-archive || sleep 9'\nmax_standby_streaming_delay = -1
      primary_conninfo = 'host=/nonexistent application_name=db1'\n`,
    );
    // A standby refuses to start with fewer connections than its control file has.
    control('-l', '/dev/null', 'start');
    control('stop');
    sandbox.setParameters({ bindir: bindir ?? '', pgdata: data, pghost: sandbox.pathOf('server') });
  });

  beforeEach(() => {
    sandbox.write('located', '');
    if (query('select pg_is_in_recovery()') === 'f') return;
    expect(sandbox.run('start')).toBe(0);
    control('promote');
    expect(sandbox.run('monitor')).toBe(roleStatuses.primary);
    query('create table if not exists records (n int)');
  });

  afterAll(() => {
    control('-m', 'immediate', 'stop');
    sandbox.close();
  });

  it('keeps a primary that has no free connection, can still demote it, and keeps its log', async () => {
    const hold = () => spawn('runuser', buildQuery('select pg_sleep(120)'), { cwd: '/', stdio: 'ignore' });
    await expect.poll(() => hold() && query('select 1'), { interval: 200 }).toBe('');
    await expect
      .poll(() => hold() && sandbox.run('monitor') && sandbox.readAttribute('db-trouble'))
      .toMatch(/^refuses/);
    expect([sandbox.run('monitor'), sandbox.run('demote')]).toEqual([roleStatuses.primary, 0]);
    expect(query('select pg_is_in_recovery()')).toBe('t');
    expect(readFileSync(sandbox.pathOf('server/log'), 'utf8')).toMatch(
      /too many clients.*entering standby mode/s,
    );
  });

  it('does not let a demotion wait for an archive that is behind, and says what the archive lacks', () => {
    sandbox.write('server/slow-archive', '');
    for (let n = 0; n < 5; n++) query('insert into records values (1); select pg_switch_wal()');
    const status = sandbox.run('demote');
    rmSync(sandbox.pathOf('server/slow-archive'));
    expect([status, query('select pg_is_in_recovery()')]).toEqual([0, 't']);
    expect(sandbox.readAttribute('log')).toMatch(/the WAL archive of db lacks [4-6] segments/);
  });

  it('writes a checkpoint before a move, while it still serves', () => {
    const findCheckpoint = () => query('select checkpoint_lsn from pg_control_checkpoint()');
    query('checkpoint');
    const before = findCheckpoint();
    expect([sandbox.announceMove('db1', 'db2'), query('select pg_is_in_recovery()')]).toEqual([0, 'f']);
    expect(findCheckpoint()).not.toBe(before);
  });

  it('asks a server that hangs for no checkpoint before a failover', () => {
    const pid = Number.parseInt(readFileSync(sandbox.pathOf('server/data/postmaster.pid'), 'utf8'), 10);
    process.kill(pid, 'SIGSTOP');
    const status = sandbox.announceMove('db1', 'db2');
    const socket = execFileSync('ss', ['-Hxl', 'src', sandbox.pathOf('server/.s.PGSQL.5432')]).toString();
    process.kill(pid, 'SIGCONT');
    // The third column counts the connections that wait for the server. The one is that of pg_isready.
    expect([status, socket.split(/\s+/)[2]]).toEqual([0, '1']);
  });

  it('waits for the checks of a server that has recovered from the crash of a session', async () => {
    await expect
      .poll(() => query("select now() - pg_postmaster_start_time() > '4s'"), { interval: 500 })
      .toBe('t');
    query("copy (select 1) to program 'kill -9 $PPID'");
    // The scheduler wants the demotion until it has been asked twice.
    const simulator =
      '#!/bin/sh\necho asked >>"$0.calls"\n[ "$(wc -l <"$0.calls")" -gt 2 ] || echo " * Demote db:0"\n';
    const calls = `${sandbox.writeExecutable('bin/crm_simulate', simulator)}.calls`;
    expect([sandbox.announceMove('db1', 'db2'), query('select pg_is_in_recovery()')]).toEqual([0, 'f']);
    expect(readFileSync(calls, 'utf8')).toBe('asked\n'.repeat(3));
  });

  it('ends a query that blocks the replay on the standby that will take over', async () => {
    const other = sandbox.pathOf('server/other');
    const askOther = (statement: string) => run([...buildQuery(statement), '-p', '5433']);
    expect(sandbox.run('demote')).toBe(0);
    run(asPostgres('pg_basebackup', '-h', sandbox.pathOf('server'), '-N', '-c', 'fast', '-D', other));
    rmSync(`${other}/standby.signal`, { force: true });
    run(asPostgres('pg_ctl', '-D', other, '-l', '/dev/null', '-o', '-p 5433', 'start'));
    try {
      query(
        `alter system set primary_conninfo = 'host=${sandbox.pathOf('server')} port=5433 application_name=db1'`,
      );
      control('reload');
      askOther('create table report (n int)');
      await expect.poll(() => query('select count(*) from report'), { interval: 500 }).toBe('0');
      spawn('runuser', buildQuery('select pg_sleep(99), count(*) from report'), {
        cwd: '/',
        stdio: 'ignore',
      });
      await expect
        .poll(() => query("select count(*) from pg_stat_activity where wait_event = 'PgSleep'"))
        .toBe('1');
      askOther('drop table report');
      await expect.poll(() => query('select count(*) from pg_locks where not granted')).toBe('1');
      expect(sandbox.announceMove('db2', 'db1')).toBe(0);
      await expect.poll(() => query("select count(*) from pg_tables where tablename = 'report'")).toBe('0');
    } finally {
      run(asPostgres('pg_ctl', '-D', other, '-m', 'immediate', 'stop'));
    }
  });

  it('recovers a crashed primary before it demotes it', async () => {
    const count = await crash();
    expect(sandbox.run('demote')).toBe(0);
    expect(query('select pg_is_in_recovery(), count(*) from records')).toBe(`t|${count}`);
  });

  it('gives up a primary whose recovery fails, and stops it without an error, so that no node is fenced', async () => {
    await crash();
    chmodSync(sandbox.pathOf('server/data/pg_wal'), 0);
    const statuses = [sandbox.run('demote'), sandbox.run('stop')];
    chmodSync(sandbox.pathOf('server/data/pg_wal'), 0o700);
    expect(statuses).toEqual([roleStatuses.givenUp, 0]);
    expect(sandbox.readAttribute('db-trouble')).toContain('its recovery has failed');
  });

  it('starts a crashed primary after a boot only if no other node has taken over', async () => {
    const count = await crash();
    sandbox.write('located', 'resource db is running on: db2 Promoted\n');
    expect([sandbox.run('probe'), sandbox.run('start')]).toEqual([
      roleStatuses.stopped,
      roleStatuses.givenUp,
    ]);
    expect(sandbox.readAttribute('db-trouble')).toContain('Rebuild this copy');
    sandbox.write('located', '');
    expect(sandbox.run('start')).toBe(0);
    expect(query('select pg_is_in_recovery(), count(*) from records')).toBe(`t|${count}`);
  });
});
