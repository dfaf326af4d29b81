import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { customPostgresql, customRedis, databasePassword } from '../data/custom-databases.ts';
import { type NodeName, nodeNames, peerOf, run, runOnBoth, saveLogs } from '../data/data-nodes.ts';
import { DataPair } from '../data/data-pair.ts';
import { checkCommand, rollBack, waitUntilProtected } from '../data/pacemaker-events.ts';
import type { Product } from '../data/product.ts';
import { nodeOutputDirectory } from '../harness/bundle.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';
import { Workstation } from '../harness/workstation.ts';

const migrateCommand = 'migrate.sh --yes --password-file password';

/** Takes the resource and the instance of the draft as they are, and adds only the fencing device. */
async function collectAndTranslate({ nodes }: DataPair): Promise<void> {
  const workstation = new Workstation(nodes.network);
  try {
    await workstation.kp2pcm('collect', ...nodeNames);
    const { stdout: draft } = await workstation.kp2pcm('init', ...nodeNames);
    const accepted = draft.replace(/^# replicated:[\s\S]*/m, (text) => text.replace(/^# /gm, ''));
    const fencing = 'fencing: { devices: { hypervisor: { kind: xvm, nodes: [db1, db2] } } }';
    expect(accepted).not.toMatch(/# guessed/);
    workstation.write('kp2pcm.yaml', `${accepted}${fencing}\n`);
    // A script that promotes as another user than postgres is not replaced unasked. The draft has the line for that.
    if ((await workstation.kp2pcm(...nodeNames)).stderr.includes('KP600')) {
      const [line] = /replaced-scripts: \[.*?\]/.exec(draft.replaceAll('\n##', '')) ?? [];
      workstation.write('kp2pcm.yaml', `${accepted}    ${line}\n${fencing}\n`);
    }
    await workstation.translateAndCopyTo('db1');
  } finally {
    workstation.remove();
  }
}

/** Runs the commands that preflight prints until it prints none. Returns all its output. */
async function followAdviceOfPreflight(pair: DataPair, roundsLeft = 3): Promise<string> {
  const { nodes, product } = pair;
  const { status, stdout } = await pair.runScript(nodeOutputDirectory, `${migrateCommand} --step preflight`);
  const remedies = [...stdout.matchAll(/^!! (db\d): .* Run: (.*)$/gm)];
  if (remedies.length === 0 || roundsLeft === 0) {
    expect([status, remedies.length], stdout).toEqual([0, 0]);
    return stdout;
  }
  for (const [, node, command = ''] of remedies) await run(nodes, node as NodeName, command);
  if (stdout.includes('Redis then needs one restart')) {
    await run(nodes, 'db2', `systemctl stop keepalived; systemctl restart ${product.unit}`);
    await run(nodes, 'db1', `systemctl restart ${product.unit}`);
    await pair.startKeepalived('db1');
  }
  await pair.expectHealthyPair('db1');
  return stdout + (await followAdviceOfPreflight(pair, roundsLeft - 1));
}

/** An upgrade of a package runs these commands. */
async function expectSystemdToLeaveServersAlone({ nodes, product }: DataPair): Promise<void> {
  const servers = await runOnBoth(nodes, product.identifyServer);
  await runOnBoth(nodes, `systemctl stop ${product.unit}; ! systemctl restart ${product.unit}`);
  expect(await runOnBoth(nodes, product.identifyServer)).toEqual(servers);
}

async function migrateDrillAndReboot(pair: DataPair): Promise<void> {
  const { nodes, product } = pair;
  await collectAndTranslate(pair);
  await pair.measure('preparation', async () => {
    const output = await followAdviceOfPreflight(pair);
    for (const trap of product.traps) expect(output).toMatch(trap);
    expect(output).not.toContain(databasePassword);
  });
  await pair.measure('migration', async () => {
    const output = await run(nodes, 'db1', `cd ${nodeOutputDirectory}; bash ${migrateCommand}`);
    expect(output).toContain('no drill has shown yet');
    await expectSystemdToLeaveServersAlone(pair);
  });
  await pair.measure('drill', async () => {
    const output = await run(nodes, 'db1', `${checkCommand} --drill --yes`);
    expect(output).toMatch(/has restarted the replica of \S+ on db2[\s\S]*== standby of db1/);
  });
  for (const node of nodeNames)
    await pair.measure(`reboot of ${node}`, async () => {
      await nodes.shutDown(node);
      await nodes.powerOn(node);
      await waitUntilProtected(pair, peerOf(node));
    });
  await expectSystemdToLeaveServersAlone(pair);
  expect(await run(nodes, 'db2', checkCommand)).not.toContain('no drill');
}

async function rollBackWithoutLoss(pair: DataPair): Promise<void> {
  await rollBack(pair);
  expect((await runOnBoth(pair.nodes, `systemctl cat ${pair.product.unit}`)).join()).not.toContain('kp2pcm');
  expect(pair.outcomes.filter(({ lost }) => lost > 0)).toEqual([]);
}

describe.runIf(canRunClusterTests())(
  'with nothing but collect, init and the commands that preflight prints',
  { timeout: 2_400_000 },
  () => {
    let started: DataPair | undefined;
    afterEach(async ({ task }) => {
      if (started && task.result?.state === 'fail')
        await saveLogs(started.nodes, mkdtempSync(`${tmpdir()}/kp2pcm-logs-of-${started.product.unit}-`));
      await started?.destroy();
      vi.unstubAllEnvs();
    });

    async function setUp(product: Product): Promise<DataPair> {
      started = new DataPair(product, await product.bootNodes(`custom-${process.pid}`));
      started.onOutcome = (outcome) => process.stdout.write(`${JSON.stringify(outcome)}\n`);
      await started.setUp();
      return started;
    }

    it('a PostgreSQL with its own layout and a slot loses no write on Debian 13', async () => {
      vi.stubEnv('KP2PCM_SUITE', 'trixie');
      const pair = await setUp(customPostgresql);
      await migrateDrillAndReboot(pair);
      await pair.measure('rebuild of the running standby', async () => {
        await run(pair.nodes, 'db2', pair.product.rejoinReplica ?? 'false');
        await waitUntilProtected(pair, 'db1');
      });
      await rollBackWithoutLoss(pair);
    });

    it('a Redis in /usr/local loses no write, and a second server stays with systemd', async () => {
      const pair = await setUp(customRedis);
      await migrateDrillAndReboot(pair);
      await runOnBoth(pair.nodes, 'systemctl is-active redis-server; systemctl restart redis-server');
      await rollBackWithoutLoss(pair);
    });
  },
);
