import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { appendFileSync, chmodSync, existsSync, readFileSync, rmSync } from 'node:fs';
import { type AddressInfo, connect, createServer } from 'node:net';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { requireRoot, requireTool } from '../require-tool.ts';
import { DatabaseSandbox, roleStatuses } from './database-sandbox.ts';

let sandbox: DatabaseSandbox;
const ask = (...words: string[]) =>
  spawnSync('redis-cli', ['-s', sandbox.pathOf('run/redis.sock'), ...words], {
    encoding: 'utf8',
  }).stdout.trim();
const signal = (name: string) =>
  process.kill(Number(readFileSync(sandbox.pathOf('run/redis-server.pid'))), name);

async function findFreePort(): Promise<number> {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  await new Promise((resolve) => server.close(resolve));
  return port;
}

/** Takes the only connection that the server allows. */
async function fillServer() {
  const socket = connect(sandbox.pathOf('run/redis.sock')).on('error', () => undefined);
  socket.write('config set maxclients 1\r\n');
  await new Promise((resolve) => socket.once('data', resolve));
  return socket;
}

/** A server starts with an old copy. The guard or the administrator then accepts it. */
function startAsPrimary(): void {
  expect(sandbox.run('start')).toBe(0);
  sandbox.setAttribute('db-copy', 'current');
  expect(sandbox.run('promote')).toBe(0);
}

const configure = (lines: string): void => appendFileSync(sandbox.pathOf('redis.conf'), `${lines}\n`);

const announcePromotion = (type: 'pre' | 'post', node = 'db2') =>
  sandbox.run('notify', {
    CRM_meta_notify_type: type,
    CRM_meta_notify_operation: 'promote',
    CRM_meta_notify_promote_uname: node,
  });

function promoteOtherNode(): void {
  sandbox.write('located', 'resource db is running on: db2 Promoted\n');
  sandbox.write('status', '<resource id="db" role="Promoted" active="true" orphaned="false" failed="false">');
  announcePromotion('post');
}

async function crash(): Promise<void> {
  signal('SIGKILL');
  await expect.poll(() => sandbox.run('monitor')).toBe(roleStatuses.failedPrimary);
}

describe.skipIf(!requireTool('redis-server') || !requireRoot('the user redis'))(
  'the wrapper of Redis',
  () => {
    beforeEach(async () => {
      sandbox = new DatabaseSandbox('redis');
      const port = await findFreePort();
      execFileSync('install', ['-d', '-o', 'redis', sandbox.pathOf('data')]);
      sandbox.write(
        'redis.conf',
        `bind 127.0.0.1\nport ${port}\ndir ${sandbox.pathOf('data')}\nsave 3600 1\n`,
      );
      sandbox.setParameters({
        config: sandbox.pathOf('redis.conf'),
        rundir: sandbox.pathOf('run'),
        port: `${port}`,
      });
      expect(sandbox.run('probe')).toBe(roleStatuses.stopped);
      startAsPrimary();
    });

    afterEach(() => {
      spawnSync('pkill', ['-KILL', '-F', sandbox.pathOf('run/redis-server.pid')]);
      sandbox.close();
    });

    it('keeps a primary that has no free connection, names the cause, and can still demote it', async () => {
      const socket = await fillServer();
      expect([sandbox.run('monitor'), sandbox.run('probe')]).toEqual([
        roleStatuses.primary,
        roleStatuses.primary,
      ]);
      expect(sandbox.readAttribute('db-trouble')).toMatch(/^refuses new connections/);
      socket.write('set kept 1\r\n');
      expect(String(await new Promise((resolve) => socket.once('data', resolve)))).toBe('+OK\r\n');
      expect([sandbox.run('demote'), sandbox.run('probe'), sandbox.run('start')]).toEqual([
        0,
        roleStatuses.stopped,
        0,
      ]);
      await expect.poll(() => ask('get', 'kept')).toBe('1');
    });

    it('waits with the promotion of a replica until it has a free connection', async () => {
      expect(sandbox.run('demote')).toBe(0);
      const commands = "{ echo 'config set maxclients 1'; sleep 3; } | redis-cli -s run/redis.sock";
      const holder = spawn('sh', ['-c', commands], {
        cwd: sandbox.folder,
        stdio: ['ignore', 'pipe', 'ignore'],
      });
      await new Promise((resolve) => holder.stdout.once('data', resolve));
      expect(sandbox.run('promote')).toBe(0);
      await expect.poll(() => ask('role')).toMatch(/^master/);
    });

    it('keeps a primary that does not answer, until the timeout of the monitor has passed', () => {
      signal('SIGSTOP');
      const monitor = () => sandbox.run('monitor', { CRM_meta_timeout: '2000' });
      expect(monitor()).toBe(roleStatuses.primary);
      signal('SIGCONT');
      expect([monitor(), sandbox.readAttribute('db-trouble')]).toEqual([roleStatuses.primary, '']);
      signal('SIGSTOP');
      expect([monitor(), monitor()]).toEqual([roleStatuses.primary, roleStatuses.failedPrimary]);
    });

    it('keeps a primary that always answers late', () => {
      const client = '#!/bin/sh\ncase $* in *ping) sleep 3.2 ;; esac\nexec redis-cli "$@"\n';
      sandbox.setParameters({ client_bin: sandbox.writeExecutable('slow-client', client) });
      expect(sandbox.run('monitor')).toBe(roleStatuses.primary);
      const path = 'state/db.server.progress';
      sandbox.write(
        path,
        readFileSync(sandbox.pathOf(path), 'utf8').replace(/^\d+/, (time) => `${Number(time) - 120}`),
      );
      expect(sandbox.run('monitor')).toBe(roleStatuses.primary);
      expect(existsSync(sandbox.pathOf(path))).toBe(false);
    });

    it('promotes no server that it has restarted, and says what that server has', () => {
      ask('set', 'key', '1');
      expect([sandbox.run('demote'), sandbox.run('stop')]).toEqual([0, 0]);
      sandbox.setAttribute('db-copy', 'current');
      expect([sandbox.run('start'), sandbox.run('promote'), sandbox.run('monitor')]).toEqual([0, 1, 0]);
      expect(ask('info', 'commandstats')).not.toMatch(/slaveof|replicaof/);
      expect(sandbox.readAttribute('db-contents')).toMatch(/^1 \d+ 0$/);
    });

    it('marks a crashed primary as old at once, and promotes no replica that was restarted by hand', async () => {
      await crash();
      expect(sandbox.readAttribute('db-copy')).toBe('old');
      sandbox.setAttribute('db-copy', 'current');
      configure(`daemonize yes\nreplicaof no-such-master 1\nunixsocket ${sandbox.pathOf('run/redis.sock')}`);
      execFileSync('redis-server', [sandbox.pathOf('redis.conf')]);
      await expect.poll(() => ask('role')).toMatch(/^slave/);
      expect([sandbox.run('promote'), sandbox.readAttribute('db-copy')]).toEqual([1, 'old']);
    });

    it('gives the primary the best score, unless the scores are those of replica-priority', () => {
      const scoresAfter = (action: string, waits = 'true') => {
        sandbox.setAttribute('master-db', '1');
        sandbox.setAttribute('master-db', '1000', 'db2');
        sandbox.run(action, { wait_last_known_master: waits });
        return ['db1', 'db2'].map((node) => sandbox.readAttribute('master-db', node)).join();
      };
      expect([scoresAfter('monitor'), scoresAfter('monitor', 'false')]).toEqual(['1000,1', '1,1000']);
      expect(sandbox.run('demote')).toBe(0);
      expect([scoresAfter('monitor'), scoresAfter('promote')]).toEqual(['1,1000', '1000,1']);
    });

    it('tells the guard whether the last announced promotion was that of another copy', () => {
      const answers = ['db2', 'db1'].map((node) => {
        announcePromotion('pre', node);
        return existsSync(sandbox.pathOf('state/db.server.replaced'));
      });
      expect(answers).toEqual([true, false]);
    });

    it('reports a crash again before the failure can expire', async () => {
      await crash();
      await expect.poll(() => sandbox.run('monitor'), { interval: 1000, timeout: 15_000 }).toBe(99);
      expect(sandbox.run('probe')).toBe(roleStatuses.stopped);
    });

    it('keeps what an old replica has in memory before it follows a new primary', () => {
      ask('set', 'only-here', '1');
      sandbox.run('monitor');
      ask('replicaof', 'db2', '1');
      sandbox.setAttribute('db-copy', 'old');
      announcePromotion('pre');
      expect(ask('role')).toContain('no-such-master');
      promoteOtherNode();
      chmodSync(sandbox.pathOf('data'), 0o555);
      expect([sandbox.run('monitor'), ask('role')]).toEqual([0, expect.stringContaining('no-such-master')]);
      expect(sandbox.readAttribute('db-trouble')).toContain('cannot keep its files');
      chmodSync(sandbox.pathOf('data'), 0o755);
      expect([sandbox.run('monitor'), ask('role')]).toEqual([0, expect.stringContaining('db2')]);
      ask('replicaof', 'no', 'one');
      expect(ask('flushall')).toBe('OK');
      expect(readFileSync(sandbox.pathOf('data/db.before-resync/dump.rdb'), 'latin1')).toContain('only-here');
    });

    it('names a refused password, and reads the right one from an included file and after CONFIG REWRITE', () => {
      const password = `ä "b' \\n%`;
      ask('config', 'set', 'requirepass', password);
      expect(sandbox.run('monitor')).toBe(roleStatuses.primary);
      expect(sandbox.readAttribute('db-trouble')).toMatch(/^refuses the agent's login, so a failover/);
      sandbox.write('my secret.conf', ` RequirePass '${password.replace("'", "\\'")}'\r\n`);
      configure(`requirepass earlier\ninclude "${sandbox.pathOf('my s*.conf')}"`);
      expect([sandbox.run('monitor'), sandbox.readAttribute('db-trouble')]).toEqual([
        roleStatuses.primary,
        '',
      ]);
      sandbox.write('my secret.conf', '');
      execFileSync('chown', ['redis', sandbox.folder, sandbox.pathOf('redis.conf')]);
      expect(ask('-a', password, 'config', 'rewrite')).toBe('OK');
      expect([sandbox.run('demote'), sandbox.run('promote')]).toEqual([0, 0]);
    });

    it('keeps a server whose configuration file is gone, and fails its start on this node only', () => {
      rmSync(sandbox.pathOf('redis.conf'));
      const statuses = ['monitor', 'stop', 'start'].map((action) => sandbox.run(action));
      expect(statuses).toEqual([roleStatuses.primary, 0, roleStatuses.givenUp]);
    });

    it('cancels a move by hand while the primary does not answer', () => {
      sandbox.writeCib({ constraints: '<rsc_location id="cli-ban-db" rsc="db-clone" node="db1"/>' });
      sandbox.write('transition', ' * Promote db:1 ( Unpromoted -> Promoted db2 )\n');
      // The server has already had its time, which keeps the test short.
      sandbox.write('state/db.server.waited', '');
      signal('SIGSTOP');
      expect(sandbox.announceMove('db1', 'db2')).toBe(0);
      expect(readFileSync(sandbox.pathOf('cib.xml'), 'utf8')).not.toContain('cli-ban');
    });

    it('finds a primary whose pid file is gone, and stops it', () => {
      rmSync(sandbox.pathOf('run/redis-server.pid'));
      expect(sandbox.run('monitor')).toBe(roleStatuses.primary);
      rmSync(sandbox.pathOf('run/redis-server.pid'));
      expect([sandbox.run('stop'), ask('ping')]).toEqual([0, '']);
    });

    it('cancels a move by hand that no replica can take, but no move after a failure', () => {
      const announce = (constraints: string) => {
        sandbox.writeCib({ constraints });
        expect(sandbox.announceMove('db1', 'db2')).toBe(0);
        return readFileSync(sandbox.pathOf('cib.xml'), 'utf8').includes('cli-');
      };
      const location = (id: string, rsc: string, node: string) =>
        `<rsc_location id="cli-${id}" rsc="${rsc}" node="${node}"/>`;
      const lifetime = '<rule id="rule"><expression id="node" attribute="#uname" value="db1"/></rule>';
      const moves = [
        location('ban-db-clone-on-db1', 'db-clone', 'db1'),
        location('prefer-VI_DB', 'VI_DB', 'db2'),
        `<rsc_location id="cli-ban-db-clone-on-db1" rsc="db-clone">${lifetime}</rsc_location>`,
      ];
      const others = [
        location('prefer-db-clone', 'db-clone', 'db1'),
        location('ban-web-on-db1', 'web', 'db1'),
      ];
      expect([...moves, ...others].map(announce)).toEqual([false, false, false, true, true]);
      expect(ask('role')).toMatch(/^master/);
    });

    it('marks a replica as old that has not confirmed the last write before a standby', () => {
      sandbox.setAttribute('db-copy', 'current', 'db2');
      const parameters = [
        'redis',
        'redis-cli',
        sandbox.pathOf('run'),
        'redis.sock',
        sandbox.pathOf('redis.conf'),
      ];
      sandbox.write('state/replica-guard-db-guard.state.parameters', `${parameters.join('\n')}\n`);
      expect([sandbox.announceMove('db1', 'db2'), sandbox.readAttribute('db-copy', 'db2')]).toEqual([
        0,
        'current',
      ]);
      sandbox.writeCib({ attributeOfNode: '<nvpair id="standby" name="standby" value="on"/>' });
      expect([sandbox.run('demote'), sandbox.readAttribute('db-copy', 'db2')]).toEqual([0, 'old']);
    });

    it('follows a new primary without a pause, and without waiting for the synchronisation', () => {
      expect(sandbox.run('demote')).toBe(0);
      promoteOtherNode();
      expect(sandbox.run('monitor')).toBe(roleStatuses.replica);
      expect(ask('info', 'replication')).toMatch(/master_host:db2\r.*master_link_status:down/s);
      expect(ask('info', 'commandstats')).not.toContain('pause');
    });

    it('replaces a primary that cannot save only if another copy is current', async () => {
      chmodSync(sandbox.pathOf('data'), 0o555);
      ask('bgsave');
      await expect.poll(() => ask('set', 'key', '1')).toContain('MISCONF');
      expect([sandbox.run('monitor'), sandbox.run('monitor')]).toEqual([
        roleStatuses.primary,
        roleStatuses.primary,
      ]);
      sandbox.setAttribute('db-copy', 'current', 'db2');
      const statuses = ['monitor', 'demote', 'stop', 'probe'].map((action) => sandbox.run(action));
      expect(statuses).toEqual([roleStatuses.failedPrimary, 0, 0, roleStatuses.stopped]);
    });

    it('advises a command after which a primary that had a full disk can load all its writes', async () => {
      const data = sandbox.pathOf('data');
      expect(sandbox.run('stop')).toBe(0);
      configure('appendonly yes');
      execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=64k', 'tmpfs', data]);
      const rewrite = async (command: string) => {
        expect(ask(command)).toContain('rewriting started');
        await expect.poll(() => ask('info', 'persistence')).toContain('aof_rewrite_in_progress:0');
      };
      try {
        startAsPrimary();
        // Only a file that a rewrite has opened gets the gap.
        await rewrite('bgrewriteaof');
        ask('set', 'large', 'x'.repeat(100_000));
        await expect.poll(() => ask('ping')).toContain('MISCONF');
        expect(sandbox.run('monitor')).toBe(roleStatuses.primary);
        const [, advised = ''] =
          /with: redis-cli (\w+)$/.exec(sandbox.readAttribute('db-trouble') ?? '') ?? [];
        execFileSync('mount', ['-o', 'remount,size=1m', data]);
        await expect.poll(() => ask('set', 'later', '1')).toBe('OK');
        await rewrite(advised);
        expect([sandbox.run('stop'), sandbox.run('start')]).toEqual([0, 0]);
        await expect.poll(() => ask('get', 'later')).toBe('1');
      } finally {
        execFileSync('umount', ['--lazy', data]);
      }
    });
  },
);
