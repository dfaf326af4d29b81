// Up to 0.5.0, the agent `track` ran the track scripts. An update gives them the agent `track-script`.
import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { copyOutputToNode, generateOutputFiles, runScriptInDirectory } from '../harness/bundle.ts';
import { listSetupVips, startKeepalived, waitForVipsOnNodes } from '../harness/keepalived-nodes.ts';
import { LiveCluster, waitUntil } from '../harness/live-cluster.ts';
import { requireExitStatus } from '../harness/plain-scripts.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';
import { buildNoLossSummary, pingDuring, summarizePings } from '../harness/watched.ts';
import { setup, weightsByCheck } from './archived/setup-with-checks.ts';

const nodes = ['lb1', 'lb2'];
const vips = listSetupVips(setup);
const checks = Object.keys(weightsByCheck);

/**
 * The check fails while /run/bad-NAME exists. Its first run under another agent gives the opposite result. That run
 * would move a VIP, unless the agent continues from the earlier result with `rise` and `fall`.
 */
const checkScript = `#!/bin/sh
agent=$(ls /run/resource-agents/track-check-$1.*state) before=$(cat /run/agent-$1)
[ -z "$agent" ] || echo "$agent" >/run/agent-$1
echo >>/run/runs-$1
if [ -n "$agent" ] && [ -n "$before" ] && [ "$agent" != "$before" ]; then
  echo "$1" >>/run/opposite-runs
  test -e /run/bad-$1
else
  test ! -e /run/bad-$1
fi
`;

let cluster: LiveCluster;
let holders: string[];

async function migrateWithRelease(release: string): Promise<void> {
  cluster = await LiveCluster.boot(`checks-${process.pid}`, nodes);
  for (const node of nodes) {
    await cluster.writeFile(node, '/root/check', checkScript, '755');
    await cluster.writeFile(node, '/root/notify', '#!/bin/sh\necho "$2 $3" >>/run/notified\n', '755');
  }
  await startKeepalived(cluster, setup);
  const archive = readFileSync(new URL(`archived/${release}-checks.tar.gz`, import.meta.url), 'base64');
  const unpack = 'mkdir -p /root/old; base64 -d | tar -C /root/old -xz; echo password >/root/old/password';
  await cluster.run('lb1', unpack, archive);
  requireExitStatus(0, await runScriptInDirectory(cluster, 'lb1', '/root/old', 'migrate.sh'));
  await copyOutputToNode(cluster, 'lb1', generateOutputFiles(setup, nodes), '/root/new');
}

async function waitForRunsOfChecks(count: number): Promise<void> {
  await cluster.runOnAll(': >/run/runs-app');
  await waitUntil(
    `the checks have run ${count} times`,
    120,
    async () => Number(await cluster.run('lb1', 'wc -l </run/runs-app')) >= count,
  );
}

/** Lets exactly these checks fail on lb1, and waits until the VIPs have followed. */
async function failChecksOnLb1(...failing: readonly string[]): Promise<void> {
  await cluster.run(
    'lb1',
    ['rm -f /run/bad-*', ...failing.map((name) => `touch /run/bad-${name}`)].join('\n'),
  );
  holders = checks.map((name) => (failing.includes(name) ? 'lb2' : 'lb1'));
  await waitForVipsOnNodes(cluster, new Map(vips.map((vip, index) => [vip, holders[index] ?? ''])));
  await cluster.run('lb1', 'crm_resource --wait');
  await waitForRunsOfChecks(3);
}

async function expectVipsToStay(label: string, run: () => Promise<unknown>): Promise<void> {
  const pings = await pingDuring(cluster, label, vips, run);
  expect(pings.map(summarizePings)).toEqual(
    vips.map((vip, index) => buildNoLossSummary(vip, holders[index] ?? '')),
  );
}

/** Runs a migrate.sh that gives the checks this agent, and returns its output. */
async function changeAgent(agent: string, command = 'bash /root/new/migrate.sh'): Promise<string> {
  let output = '';
  await cluster.runOnAll(': >/run/notified; : >/run/opposite-runs');
  await expectVipsToStay(`to ${agent}`, async () => {
    const { status, stdout } = await cluster.tryRun('lb1', `${command} --yes 2>&1`);
    output = stdout;
    // The last step of the script reports the failing checks.
    expect.soft(status, output).toBe(holders.includes('lb2') ? 1 : 0);
    // The stopped agent would delete its attribute after ten seconds.
    await waitForRunsOfChecks(7);
  });
  for (const node of nodes) {
    const read = (command: string) => cluster.run(node, `${command} | xargs`);
    expect.soft(await read('ls /usr/lib/ocf/resource.d/kp2pcm | grep track'), output).toBe(`${agent}\n`);
    expect.soft(await read('sort /run/opposite-runs')).toBe('app cache db\n');
    expect.soft(await read('cat /run/notified')).toBe('\n');
    expect.soft(await read('cd /run/resource-agents; ls track-check-app.*state | wc -l')).toBe('1\n');
  }
  expect(await cluster.run('lb1', 'crm_mon -1')).not.toContain('Failed');
  return output;
}

const rollBack = (folder: string) =>
  expectVipsToStay('rollback.sh', async () =>
    requireExitStatus(0, await runScriptInDirectory(cluster, 'lb1', folder, 'rollback.sh')),
  );

describe.skipIf(!canRunClusterTests())('a cluster with track scripts that kp2pcm 0.5.0 has migrated', () => {
  beforeAll(() => migrateWithRelease('0.5.0'));
  afterAll(() => cluster?.destroy());

  it('keeps its VIPs in place during the update and its undo, while two checks are failing', async () => {
    await failChecksOnLb1('db', 'cache');
    const [, undo = 'false'] = /To undo the change: (.*)/.exec(await changeAgent('track-script')) ?? [];
    await changeAgent('track', undo);
  });

  it('keeps its VIPs in place during the update while all checks succeed, and then follows them', async () => {
    await failChecksOnLb1();
    await changeAgent('track-script');
    await failChecksOnLb1('app', 'cache');
    await failChecksOnLb1();
  });

  it('is rolled back by the rollback.sh of 0.5.0 after the update', () => rollBack('/root/old'));
});

describe.skipIf(!canRunClusterTests())('a cluster with track scripts that kp2pcm 0.2.0 has migrated', () => {
  beforeAll(() => migrateWithRelease('0.2.0'));
  afterAll(() => cluster?.destroy());

  it('keeps its VIPs in place during the update while two checks are failing, and then follows them', async () => {
    await failChecksOnLb1('db', 'cache');
    await changeAgent('track-script');
    await failChecksOnLb1();
  });
});
