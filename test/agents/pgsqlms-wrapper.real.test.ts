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
const hold = () => spawn('runuser', buildQuery('select pg_sleep(120)'), { cwd: '/', stdio: 'ignore' });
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

const announcePromotion = (node: string) =>
  sandbox.run('notify', {
    CRM_meta_notify_type: 'pre',
    CRM_meta_notify_operation: 'promote',
    CRM_meta_notify_promote_resource: 'db:0',
    CRM_meta_notify_promote_uname: node,
  });

/** Lets the agent compare this copy with one on db2 at `TIMELINE#POSITION`, and returns the result of the promotion. */
function promoteBeside(location: string): number | null {
  sandbox.setAttribute('lsn_location-db', location, 'db2');
  announcePromotion('db1');
  sandbox.setAttribute('nodes-db', 'db1 db2');
  return sandbox.run('promote');
}

const moveByHand = (): void =>
  sandbox.writeCib({ constraints: '<rsc_location id="cli-ban-db" rsc="db-clone" node="db1"/>' });
const isMoveCancelled = (): boolean => !readFileSync(sandbox.pathOf('cib.xml'), 'utf8').includes('cli-ban');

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
      wal_level = logical
      archive_mode = on\narchive_command = 'test ! -e ../slow-archive || sleep 9; test ! -e ../full-archive'\ninclude_if_exists = '../tuning.conf'\nmax_standby_streaming_delay = -1
      primary_conninfo = 'host=/nonexistent application_name=db1'\n`,
    );
    // A standby refuses to start with fewer connections than its control file has.
    control('-l', '/dev/null', 'start');
    control('stop');
    sandbox.setParameters({ bindir: bindir ?? '', pgdata: data, pghost: sandbox.pathOf('server') });
  });

  beforeEach(() => {
    for (const name of ['located', 'server/tuning.conf']) sandbox.write(name, '');
    for (const node of ['db1', 'db2', 'db3']) sandbox.setAttribute('db-copy', '', node);
    sandbox.setAttribute('db-trouble', '', 'db2');
    sandbox.writeCib();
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

  it('keeps and promotes a running server whose configuration has a typing error, and names that error', () => {
    expect(sandbox.run('demote')).toBe(0);
    sandbox.write('server/tuning.conf', 'work_mem = 64mb\n');
    expect([sandbox.run('monitor'), promoteBeside('1#1')]).toEqual([roleStatuses.replica, 0]);
    expect(sandbox.readAttribute('db-trouble')).toMatch(
      /has an error \(parameter work_mem file \S+tuning.conf\)/,
    );
    expect(query('select pg_is_in_recovery()')).toBe('f');
  });

  it('keeps a server that refuses the login, and cancels a move by hand to such a server', async () => {
    const rules = readFileSync(sandbox.pathOf('server/data/pg_hba.conf'), 'utf8');
    sandbox.write('server/data/pg_hba.conf', 'local all all reject\n');
    control('reload');
    await expect.poll(() => query('select 1')).toBe('');
    const status = sandbox.run('monitor');
    sandbox.write('server/data/pg_hba.conf', rules);
    control('reload');
    const trouble = sandbox.readAttribute('db-trouble');
    expect([status, trouble]).toEqual([roleStatuses.primary, expect.stringContaining('pg_hba.conf')]);
    sandbox.setAttribute('db-trouble', trouble, 'db2');
    sandbox.setAttribute('db-copy', 'current', 'db2');
    moveByHand();
    expect([sandbox.announceMove('db1', 'db2'), isMoveCancelled()]).toEqual([0, true]);
  });

  it('promotes the last primary beside a standby that has the same WAL, but not beside a newer copy', () => {
    expect(sandbox.run('demote')).toBe(0);
    const timeline = Number(query('select timeline_id from pg_control_checkpoint()'));
    const end = Number(query("select pg_last_wal_replay_lsn() - '0/0'"));
    const locations = [`${timeline + 1}#1`, `${timeline}#${end + 1}`, `${timeline}#${end}`];
    expect(locations.map(promoteBeside)).toEqual([1, 1, 0]);
  });

  it('lets no promotion wait for a standby that was stopped by hand, and marks its copy as old', () => {
    expect(sandbox.run('demote')).toBe(0);
    control('stop');
    announcePromotion('db2');
    expect(['lsn_location-db', 'db-copy'].map((name) => sandbox.readAttribute(name))).toEqual(['0#0', 'old']);
  });

  it('cancels a planned move if no standby has received the shutdown', () => {
    sandbox.setAttribute('db-copy', 'current', 'db2');
    moveByHand();
    expect([sandbox.run('demote'), sandbox.readAttribute('db-copy', 'db2'), isMoveCancelled()]).toEqual([
      0,
      'old',
      true,
    ]);
  });

  it('goes on with a planned move if only another WAL client is lost', async () => {
    const [, client] = ['db3', 'backup'].map((name) => {
      const folder = sandbox.pathOf(`server/${name}`);
      mkdirSync(folder);
      const source = `host=${sandbox.pathOf('server')} user=postgres application_name=${name}`;
      return spawn(`${bindir}/pg_receivewal`, ['-n', '--synchronous', '-D', folder, '-d', source], {
        stdio: 'ignore',
      });
    });
    await expect
      .poll(() => query("select count(*) from pg_stat_replication where state = 'streaming'"))
      .toBe('2');
    const sender = query("select pid from pg_stat_replication where application_name = 'backup'");
    client?.kill('SIGSTOP');
    const ss = sandbox.writeExecutable('bin/ss', `#!/bin/sh\necho 'pid=${sender}, timer:(on,1sec,4)'\n`);
    sandbox.setAttribute('db-copy', 'current', 'db3');
    moveByHand();
    const status = sandbox.run('demote');
    client?.kill('SIGKILL');
    rmSync(ss);
    expect([status, sandbox.readAttribute('db-copy', 'db3'), isMoveCancelled()]).toEqual([
      0,
      'current',
      false,
    ]);
  });

  it('disconnects a stuck logical reader in a move, and lets a healthy one receive the last change', async () => {
    const [stuck] = ['stuck', 'healthy'].map((name) => {
      query(`select pg_create_logical_replication_slot('${name}', 'test_decoding')`);
      const source = `host=${sandbox.pathOf('server')} user=postgres dbname=postgres`;
      const words = ['--start', '-n', '-S', name, '-d', source, '-f', sandbox.pathOf(name)];
      return spawn(`${bindir}/pg_recvlogical`, words, { stdio: 'ignore' });
    });
    await expect
      .poll(() => query("select count(*) from pg_stat_replication where state = 'streaming'"))
      .toBe('2');
    stuck?.kill('SIGSTOP');
    // This fills the socket of the stuck reader.
    query('insert into records select generate_series(1, 50000)');
    query('insert into records select generate_series(50001, 99999)');
    moveByHand();
    const statuses = [sandbox.announceMove('db1', 'db2'), sandbox.run('demote')];
    stuck?.kill('SIGKILL');
    query('select pg_drop_replication_slot(slot_name) from pg_replication_slots');
    expect(statuses).toEqual([0, 0]);
    expect(sandbox.readSyslog()).toMatch(/waits for the readers.*disconnects the reader/s);
    expect(readFileSync(sandbox.pathOf('healthy'), 'utf8').slice(-99)).toMatch(/:99999\nCOMMIT/);
  });

  it('disconnects a stuck logical reader without a free connection, and no physical one', async () => {
    query("select pg_create_logical_replication_slot('stuck', 'test_decoding')");
    const source = `host=${sandbox.pathOf('server')} user=postgres dbname=postgres`;
    const receive = (program: string, ...words: string[]) =>
      spawn(`${bindir}/${program}`, ['-n', '-d', source, ...words], { stdio: 'ignore' });
    mkdirSync(sandbox.pathOf('wal'));
    receive('pg_receivewal', '--synchronous', '-D', sandbox.pathOf('wal'));
    const stuck = receive('pg_recvlogical', '--start', '-S', 'stuck', '-f', '-');
    await expect
      .poll(() => query("select count(*) from pg_stat_replication where state = 'streaming'"))
      .toBe('2');
    stuck.kill('SIGSTOP');
    query('insert into records values (1)');
    const senders = query('select pid from pg_stat_replication order by application_name').split('\n');
    await expect.poll(() => hold() && query('select 1'), { interval: 200 }).toBe('');
    hold();
    const status = sandbox.run('demote');
    stuck.kill('SIGKILL');
    query("select pg_drop_replication_slot('stuck')");
    const log = readFileSync(sandbox.pathOf('server/log'), 'utf8');
    expect([status, ...senders.map((pid) => log.includes(`[${pid}] FATAL`))]).toEqual([0, false, true]);
  });

  it('does not let a planned move wait for an archive that fails', () => {
    sandbox.write('server/full-archive', '');
    query('insert into records values (1); select pg_switch_wal()');
    moveByHand();
    expect(sandbox.announceMove('db1', 'db2')).toBe(0);
    rmSync(sandbox.pathOf('server/full-archive'));
    expect(sandbox.readSyslog()).toContain('the WAL archive of db fails');
  });

  it('does not let a demotion wait for an archive that is behind, and says what the archive lacks', () => {
    sandbox.write('server/slow-archive', '');
    for (let n = 0; n < 5; n++) query('insert into records values (1); select pg_switch_wal()');
    const status = sandbox.run('demote');
    rmSync(sandbox.pathOf('server/slow-archive'));
    expect([status, query('select pg_is_in_recovery()')]).toEqual([0, 't']);
    expect(sandbox.readSyslog()).toMatch(/the WAL archive of db lacks [4-7] segments/);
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
