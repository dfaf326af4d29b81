import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type NodeName, nodeNames, peerOf, run, runOnBoth, writeFile } from '../data/data-nodes.ts';
import { checkFailureFile, DataPair, holdsVip } from '../data/data-pair.ts';
import { redis } from '../data/databases.ts';
import { checkCommand, waitUntilProtected } from '../data/pacemaker-events.ts';
import { describeCounts } from '../data/write-counts.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';

const yaml = `${redis.yaml}\nservices: { pool: { agent: "systemd:pool", clone: true, needed-by: { VI_REDIS: INFINITY } } }\n`;
const unit = '[Service]\nExecStartPre=/usr/bin/test ! -e /run/pool-fails\nExecStart=/bin/sleep infinity\n';
const addWeight = (text: string): string =>
  text.replace(/ *nopreempt\n/, '').replace('fall 2\n', 'fall 2\n    weight -60\n');

describe.runIf(canRunClusterTests())(
  'Redis with a weighted check and a needed service',
  { timeout: 900_000 },
  () => {
    let pair: DataPair;
    afterAll(() => pair?.destroy());

    async function applyPlan(parameter = '') {
      await pair.installScripts('/root/plan', {
        edit: addWeight,
        yaml: yaml.replace('parameters:', `$&\n      ${parameter}`),
      });
      return pair.runScript('/root/plan', 'migrate.sh --yes --password-file password');
    }

    async function expectMove(event: string, from: NodeName, failure: string, repair: string): Promise<void> {
      await waitUntilProtected(pair, from);
      const { lost } = await pair.measure(event, async () => {
        await run(pair.nodes, from, failure);
        await pair.waitOn(peerOf(from), `${holdsVip} && ${redis.isPrimary}`, 120);
      });
      expect(lost).toBe(0);
      await run(pair.nodes, from, repair);
      await pair.waitOn('db1', checkCommand, 240);
      await waitUntilProtected(pair, peerOf(from));
    }

    beforeAll(async () => {
      pair = new DataPair(redis, await redis.bootNodes(`follow-${process.pid}`));
      pair.onOutcome = (outcome) => process.stdout.write(`${outcome.event}: ${describeCounts(outcome)}\n`);
      await pair.setUp();
      for (const node of nodeNames) {
        const path = '/etc/keepalived/keepalived.conf';
        await writeFile(pair.nodes, node, path, addWeight(await run(pair.nodes, node, `cat ${path}`)), 644);
        await writeFile(pair.nodes, node, '/etc/systemd/system/pool.service', unit, 644);
      }
      await runOnBoth(
        pair.nodes,
        'systemctl daemon-reload; systemctl start pool; systemctl reload keepalived',
      );
      await redis.prepare(pair.nodes);
      const { status, stdout } = await applyPlan();
      expect(status, stdout).toBe(0);
    }, 900_000);

    it('moves the primary with the VIP when the check fails, and does not fail back', () =>
      expectMove('weighted check', 'db1', `touch ${checkFailureFile}`, `rm ${checkFailureFile}`));

    it('moves both when the service cannot start, and does not fail back', () =>
      expectMove(
        'service',
        'db2',
        'touch /run/pool-fails; systemctl kill pool',
        'rm /run/pool-fails; pcs resource cleanup pool',
      ));

    it('refuses a later plan whose restart would empty the servers', async () => {
      await runOnBoth(pair.nodes, "redis-cli config set appendonly no save ''");
      const { status, stdout } = await applyPlan('port: 6379');
      await runOnBoth(pair.nodes, 'redis-cli config set appendonly yes');
      expect(stdout).toContain('Redis would not find its data after a restart');
      expect(status).toBe(1);
    });

    it('announces the restart for a changed parameter, restarts both servers, and loses no write', async () => {
      const identifyServers = () =>
        Promise.all(nodeNames.map((node) => run(pair.nodes, node, redis.identifyServer)));
      const earlierServers = await identifyServers();
      const { lost } = await pair.measure('changed parameter', async () => {
        const { status, stdout } = await applyPlan('port: 6379');
        expect(status, stdout).toBe(0);
        expect(stdout).toMatch(/restarts the primary.*Effect on the VIPs:.*takes no writes/s);
        expect(stdout).not.toContain('without downtime');
      });
      expect(lost).toBe(0);
      await waitUntilProtected(pair, 'db1');
      for (const server of await identifyServers()) expect(earlierServers).not.toContain(server);
    });

    it('starts the servers at the next run if it is killed while they are stopped', async () => {
      const killAtStop = `timeout 120 sh -c 'while pgrep -x redis-server; do sleep 0.1; done'
        pkill -KILL -xf 'bash migrate.sh --yes.*'`;
      const { lost } = await pair.measure('interrupted change', async () => {
        await Promise.all([applyPlan(), run(pair.nodes, 'db1', killAtStop)]);
        expect(await run(pair.nodes, 'db1', 'cibadmin --query')).toContain('kp-cutover-redis-restart');
        const { status, stdout } = await applyPlan();
        expect(status, stdout).toBe(0);
      });
      expect(lost).toBe(0);
      await waitUntilProtected(pair, 'db1');
    });

    it('keeps the primary of an idle database whose replica has a newer append-only file', async () => {
      pair.stopClients();
      // A resync also rewrites that file. The scripts disregard a difference of up to 5 s.
      await pair.waitOn('db1', '! find /var/lib/redis -name "*.aof" -newermt "8 seconds ago" | grep .', 30);
      await run(pair.nodes, 'db2', 'redis-cli bgrewriteaof');
      const keys = await run(pair.nodes, 'db1', 'redis-cli dbsize');
      const { status, stdout } = await applyPlan('port: 6379');
      expect(status, stdout).toBe(0);
      await run(pair.nodes, 'db1', redis.isPrimary);
      expect(await run(pair.nodes, 'db1', 'redis-cli dbsize')).toBe(keys);
      expect(await pair.findHolders()).toEqual(['db1']);
    });
  },
);
