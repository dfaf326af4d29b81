// The cluster and the servers are stubs here, so that each decision can be tested. `prove:data` uses the real ones.

import { mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { AgentSandbox } from './agent-sandbox.ts';
import { buildAttrdUpdaterStub } from './attrd-updater-stub.ts';
import { readFileOrEmpty } from './watching-process.ts';

let sandbox: AgentSandbox;
const pathOf = (name: string) => join(sandbox.folder, name);
const write = (name: string, text: string) => writeFileSync(pathOf(name), `${text}\n`);
const markOf = (node: string) => readFileOrEmpty(pathOf(`db-copy/${node}`)).trim();
const monitor = (parameters = {}) =>
  expect(sandbox.runRecurringMonitor(parameters)).toEqual({ status: 0, log: '' });

beforeEach(() => {
  sandbox = new AgentSandbox('replica-guard', { resource: 'db', CRM_meta_on_node: 'db1' });
  sandbox.variables['KP_RECORD_DIR'] = pathOf('disk');
  for (const attribute of ['db-copy', 'db-contents', 'db-last-promotion']) mkdirSync(pathOf(attribute));
  const stubs = {
    attrd_updater: buildAttrdUpdaterStub('.', 'db1'),
    cibadmin: `echo '<primitive id="db" type="redis"><nvpair name="client_bin"/></primitive>'`,
    crm_resource: 'if [ "$1" = --locate ]; then cat located; else echo client; fi',
    crm_attribute: 'echo "$4=$6" >>record',
    client: 'cat info',
    ip: ':',
    ss: 'cat sockets',
    logger: ':',
    sync: ':',
    sleep: '[ ! -e later ] || mv later info',
  };
  for (const [name, text] of Object.entries(stubs))
    sandbox.writeExecutable(`bin/${name}`, `#!/bin/sh\ncd ${sandbox.folder}\n${text}\n`);
  for (const name of ['located', 'sockets']) write(name, '');
  sandbox.runAction('start');
});
afterEach(() => sandbox.close());

function setServer(role: 'master' | 'slave', { position = 100, received = -1 } = {}) {
  const replica = `slave0:ip=192.0.2.2,port=6379,state=online,offset=${received},lag=0`;
  const lines = [`process_id:${process.pid}`, 'run_id:a', 'tcp_port:6379', 'loading:0'];
  lines.push(`role:${role}`, ...(received < 0 ? [] : [replica]), `master_repl_offset:${position}`);
  if (role === 'slave') lines.push('master_port:6379', 'master_link_status:up');
  write('info', lines.join('\r\n'));
}

function becomePrimary() {
  write('db-copy/db1', 'current');
  write('db-last-promotion/db2', '0 - 192.0.2.2 @192.0.2.2:40000');
  write('located', 'resource db is running on: db1 Promoted');
  setServer('master', { received: 100 });
  monitor();
  expect(markOf('db2')).toBe('current');
}

/** Makes the times in a state file of the agent older. */
function letTimePass(seconds: number, file = 'positions') {
  const path = pathOf(`state/replica-guard-agent.state.${file}`);
  const text = readFileSync(path, 'utf8').replace(/^\d+/gm, (time) => `${Number(time) - seconds}`);
  writeFileSync(path, text);
}

/** Ten times the default, so that the time which a busy machine needs for a monitor does not count. */
const slow = { max_lag: '150' };

function monitorAfter(seconds: number, position: number, received: number) {
  letTimePass(seconds);
  setServer('master', { position, received });
  monitor(slow);
  return markOf('db2');
}

function bootAlone() {
  for (const folder of ['state', 'db-copy', 'db-last-promotion']) {
    rmSync(pathOf(folder), { recursive: true });
    mkdirSync(pathOf(folder));
  }
  write('located', '');
  setServer('slave');
  sandbox.runAction('start');
  monitor();
}

/** From now on, the server is a standby of PostgreSQL. */
function usePostgresql(replicas = '') {
  sandbox.writeExecutable('bin/setpriv', `#!/bin/sh\necho 'replica 1 100\n${replicas}'\n`);
  write('state/replica-guard-agent.state.parameters', 'pgsqlms\n/usr/bin\n/tmp\n5432\nroot');
}

describe('the guard on the primary', () => {
  beforeEach(() => becomePrimary());

  it('marks a stalled replica as old within the limit, and as current only when it has caught up', () => {
    expect(monitorAfter(60, 200, 100)).toBe('current');
    expect(monitorAfter(86, 300, 100)).toBe('old');
    expect(monitorAfter(3, 400, 250)).toBe('old');
    expect(monitorAfter(3, 500, 450)).toBe('current');
  });

  it('takes neither an idle nor a busy database for a stalled one', () => {
    expect(monitorAfter(200, 100, 100)).toBe('current');
    for (const step of [1, 2, 3, 4]) expect(monitorAfter(60, step * 1e12, step * 1e12 - 1e9)).toBe('current');
  });

  it('gives a busy replica the time to confirm after a pause of the monitors', () => {
    setServer('master', { position: 300, received: 299 });
    renameSync(pathOf('info'), pathOf('later'));
    expect(monitorAfter(200, 200, 199)).toBe('current');
    expect(monitorAfter(200, 400, 299)).toBe('old');
  });

  it('marks a disconnected replica as old at once, also when it is stopped', () => {
    setServer('master');
    sandbox.runAction('stop');
    expect([markOf('db1'), markOf('db2')]).toEqual(['current', 'old']);
  });

  it.each([
    ['current', 'no other copy was promoted', 'located', ''],
    ['old', 'another copy is promoted', 'located', 'resource db is running on: db2 Promoted'],
    ['old', 'another copy was promoted', 'db-last-promotion/db2', '99999999999 db2'],
    ['old', 'another promotion was announced', 'state/db.server.replaced', ''],
    ['old', 'it has been restarted', 'db-copy/db1', 'old'],
    ['old', 'its loss was only accepted', 'db-copy/db1', 'accepted'],
  ])('leaves a demoted Redis %s at its stop if %s', (mark, _, file, text) => {
    setServer('slave');
    write('located', '');
    write(file, text);
    sandbox.runAction('stop');
    expect(markOf('db1')).toBe(mark);
  });

  it('confirms a planned move only when a replica has the last write', () => {
    setServer('master', { position: 200, received: 200 });
    renameSync(pathOf('info'), pathOf('later'));
    setServer('master', { position: 200, received: 199 });
    expect([sandbox.runAction('confirm-replicas').status, markOf('db2')]).toEqual([0, 'current']);
  });

  const overload = 'ERR max number of clients reached';
  const flowing = 'ESTAB 0 0 lastsnd:4 lastrcv:900';

  it.each([
    ['is stuck', `${flowing} backoff:3`],
    ['is full', `${flowing} notsent:9`],
    ['gets no answer', 'ESTAB 0 0 lastsnd:4 lastrcv:5000'],
    ['is closed', ''],
  ])('finds a replica old while its stream %s under overload, and current again afterwards', (_, socket) => {
    sandbox.writeExecutable('bin/ss', `#!/bin/sh\n[ "$5" != 192.0.2.2:40000 ] || cat ${pathOf('sockets')}\n`);
    write('info', overload);
    const marks = [flowing, socket, flowing].map((text) => {
      writeFileSync(pathOf('sockets'), text);
      monitor();
      return markOf('db2');
    });
    expect(marks).toEqual(['current', 'old', 'current']);
  });

  it('leaves the replica current if its stream ends because the overloaded primary has crashed', () => {
    writeFileSync(pathOf('sockets'), '');
    write('info', overload);
    write('later', 'Could not connect to Redis at redis.sock: Connection refused');
    monitor();
    expect(markOf('db2')).toBe('current');
  });

  it('leaves the replica current while the primary does not answer', () => {
    letTimePass(200);
    write('info', '');
    monitor();
    expect(markOf('db2')).toBe('current');
  });
});

describe('the guard after a boot', () => {
  it('lets the last primary of PostgreSQL be promoted only when the other node has reported', () => {
    becomePrimary();
    bootAlone();
    usePostgresql();
    monitor();
    expect(markOf('db1')).toBe('');
    write('db-last-promotion/db2', '0 -');
    monitor();
    expect(markOf('db1')).toBe('current');
  });

  it('finds a replica current that has received everything from the demoted primary', () => {
    becomePrimary();
    bootAlone();
    write('db-last-promotion/db2', '0 -');
    usePostgresql();
    monitor();
    const marks = [99, 100].map((received) => {
      usePostgresql(`db2 ${received}`);
      monitor();
      return markOf('db2');
    });
    expect(marks).toEqual(['', 'current']);
  });

  it('does not trust a former primary if another node was promoted later, even if it still runs as a primary', () => {
    becomePrimary();
    bootAlone();
    write('db-last-promotion/db2', '99999999999 db2');
    usePostgresql();
    monitor();
    rmSync(pathOf('state/replica-guard-agent.state.parameters'));
    setServer('master');
    sandbox.runAction('monitor');
    expect(markOf('db1')).toBe('');
  });

  it('marks the former primary as old if the clients fill the new one before the guard has asked it', () => {
    for (const node of ['db1', 'db2']) write(`db-copy/${node}`, 'current');
    write('db-last-promotion/db2', '7 db2');
    write('located', 'resource db is running on: db1 Promoted');
    write('info', 'ERR max number of clients reached');
    monitor();
    expect(markOf('db2')).toBe('old');
    expect(readFileSync(pathOf('db-last-promotion/db1'), 'utf8')).toMatch(/^\d{10} db1/);
  });

  it('does not take a Redis that has just started for the primary', () => {
    for (const node of ['db1', 'db2']) write(`db-copy/${node}`, 'current');
    write('located', 'resource db is running on: db2 Promoted');
    setServer('master');
    monitor();
    expect(markOf('db2')).toBe('current');
  });

  it('lets the last primary of Redis return only with prefer=availability', () => {
    becomePrimary();
    bootAlone();
    write('db-last-promotion/db2', '0 -');
    monitor({ prefer: 'availability' });
    letTimePass(5, 'waiting');
    monitor();
    expect(markOf('db1')).toBe('');
    monitor({ prefer: 'availability' });
    expect(markOf('db1')).toBe('current');
  });

  it('reports the stream of a replica, also while that replica refuses the guard', () => {
    write('sockets', `0 0 192.0.2.1:40000 192.0.2.2:6379 users:(("redis-server",pid=${process.pid},fd=9))`);
    bootAlone();
    write('info', 'ERR max number of clients reached');
    monitor();
    expect(readFileSync(pathOf('db-last-promotion/db1'), 'utf8')).toBe('0 - @192.0.2.1:40000\n');
  });

  it('lets an old copy be promoted when the administrator accepts it, unless a primary runs', () => {
    bootAlone();
    write('db-copy/db1', 'accepted');
    write('located', 'resource db is running on: db2 Promoted');
    monitor();
    expect(markOf('db1')).not.toBe('current');
    write('db-copy/db1', 'accepted');
    write('located', '');
    monitor();
    expect([markOf('db1'), ...sandbox.readRecordedLines()]).toEqual(['current', 'master-db=1000']);
  });

  it('drops an acceptance that cannot take effect now', () => {
    write('info', '');
    write('db-copy/db1', 'accepted');
    monitor();
    expect(markOf('db1')).toBe('old');
  });

  it('lets the last primary start first, even with prefer=availability, unless it is empty', () => {
    bootAlone();
    write('db-last-promotion/db2', '7 db2');
    monitor({ prefer: 'availability' });
    letTimePass(40, 'waiting');
    monitor({ prefer: 'availability' });
    expect(markOf('db1')).toBe('');
    write('db-contents/db2', '0 0 0');
    monitor({ prefer: 'availability' });
    expect(markOf('db1')).toBe('current');
  });

  it('lets an empty last primary wait for a copy that may still be loading', () => {
    bootAlone();
    write('db-last-promotion/db2', '7 db1');
    write('db-contents/db1', '0 0 0');
    monitor({ prefer: 'availability' });
    letTimePass(40, 'waiting');
    monitor({ prefer: 'availability' });
    expect(markOf('db1')).toBe('');
    write('db-contents/db2', '0 0 0');
    monitor({ prefer: 'availability' });
    expect(markOf('db1')).toBe('current');
  });

  it('accepts an old copy by itself only with prefer=availability', () => {
    bootAlone();
    monitor({ prefer: 'availability' });
    letTimePass(5, 'waiting');
    monitor();
    expect(markOf('db1')).toBe('');
    monitor({ prefer: 'availability' });
    expect(markOf('db1')).toBe('current');
  });
});
