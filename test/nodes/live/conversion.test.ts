import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { AgentProfile } from '../../../src/plan/plan.ts';
import { copyOutputToNode, generateOutputFiles, runScriptInDirectory } from '../harness/bundle.ts';
import {
  buildConfigBlock,
  listSetupVips,
  type Setup,
  startKeepalived,
  waitForVipOnNode,
} from '../harness/keepalived-nodes.ts';
import { LiveCluster, waitUntil } from '../harness/live-cluster.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';
import { withLog } from '../harness/script-log.ts';
import { buildNoLossSummary, pingDuring, summarizePings } from '../harness/watched.ts';

const nodes = ['lb1', 'lb2'];
const destination = '198.51.100.0/24';

const setup: Setup = {
  instances: [
    {
      name: 'VI_WEB',
      routerId: 51,
      addresses: ['192.0.2.50/24', '192.0.2.51/24'],
      priorities: { lb1: 250, lb2: 100 },
      lines: buildConfigBlock('virtual_routes', `${destination} via 192.0.2.254 dev eth0`),
    },
    { name: 'VI_SIX', routerId: 52, addresses: ['2001:db8:77::50/64'], priorities: { lb1: 250, lb2: 100 } },
  ],
};

const agentDirectory = '/usr/lib/ocf/resource.d/kp2pcm';

describe.skipIf(!canRunClusterTests())('a cluster of the fast profile', () => {
  let cluster: LiveCluster;

  beforeAll(async () => {
    cluster = await LiveCluster.boot(`test-${process.pid}`, nodes);
    await startKeepalived(cluster, setup);
    for (const agents of ['standard', 'fast'] as const)
      await copyOutputToNode(
        cluster,
        'lb1',
        generateOutputFiles(setup, nodes, { agents }),
        `/root/${agents}`,
      );
  });
  afterAll(() => cluster?.destroy());

  async function runExpectingNoPingLoss(label: string, command: string): Promise<string> {
    let output = '';
    const pingResults = await pingDuring(cluster, label, listSetupVips(setup), async () => {
      const { status, stdout } = await cluster.tryRun('lb1', `${command} 2>&1`);
      expect(status, stdout).toBe(0);
      output = stdout;
    });
    expect(pingResults.map(summarizePings), output).toEqual(
      listSetupVips(setup).map((address) => buildNoLossSummary(address, 'lb1')),
    );
    expect(await countRoutes(), output).toEqual([1, 0]);
    return output;
  }

  const migrateFromFolder = (folder: AgentProfile) =>
    runExpectingNoPingLoss(
      `to ${folder}`,
      withLog(`cd /root/${folder} && bash migrate.sh --yes --password-file password`),
    );

  const runOnEachNode = (command: string) =>
    Promise.all(nodes.map(async (node) => (await cluster.tryRun(node, command)).stdout));

  const countRoutes = async () =>
    (await runOnEachNode(`ip route show exact ${destination} | wc -l`)).map(Number);

  async function expectInstalledAgents(...names: readonly string[]): Promise<void> {
    const expectedListing = names.map((name) => `${name}\n`).join('');
    expect(await runOnEachNode(`ls ${agentDirectory} | grep -vx watcher.py`)).toEqual([
      expectedListing,
      expectedListing,
    ]);
  }

  /**
   * Moves the VIPs and the route to lb2 and back to lb1. This checks that no process left over from the replaced
   * resource agents restores a VIP or route that the new agents have removed.
   */
  async function moveVipsToLb2AndBack(): Promise<void> {
    for (const [command, holder, routes] of [
      ['standby', 'lb2', '0,1'],
      ['unstandby', 'lb1', '1,0'],
    ] as const) {
      await cluster.run('lb1', `pcs node ${command} lb1; crm_resource --wait`);
      await waitUntil(
        `the route is on ${holder} alone`,
        60,
        async () => (await countRoutes()).join() === routes,
      );
      for (const address of listSetupVips(setup)) await waitForVipOnNode(cluster, address, holder);
    }
    await cluster.run('lb1', 'crm_resource --wait');
  }

  it('moves its VIPs and its route, and loses its agents with the cluster', async () => {
    await migrateFromFolder('fast');
    await expectInstalledAgents('ip-route', 'track', 'vip');
    await moveVipsToLb2AndBack();
    const { status, stdout } = await cluster.tryRun(
      'lb1',
      'bash /root/fast/rollback.sh --yes --destroy-cluster 2>&1',
    );
    expect(status, stdout).toBe(0);
    await expectInstalledAgents();
  });

  it('is converted to the standard profile and back, and an outdated rollback.sh names the current one', async () => {
    await migrateFromFolder('fast');
    const toStandard = await migrateFromFolder('standard');
    expect(toStandard).toContain('kp2pcm --agents fast');
    expect(toStandard).not.toMatch(/ \+ .*pcs.* --force(?! transition-delay=100ms$)/m);
    await expectInstalledAgents('retry-IPaddr2', 'retry-Route');
    expect(await runOnEachNode("pgrep -f 'kp2pcm/watc[h]'")).toEqual(['', '']);
    await moveVipsToLb2AndBack();

    expect(await migrateFromFolder('fast')).toContain('kp2pcm --agents standard');
    await expectInstalledAgents('ip-route', 'track', 'vip');
    await moveVipsToLb2AndBack();

    const refusedRun = await runScriptInDirectory(cluster, 'lb1', '/root/standard', 'rollback.sh');
    expect(refusedRun.status, refusedRun.stdout).toBe(1);
    expect(await runOnEachNode('systemctl is-active keepalived pacemaker')).toEqual(
      nodes.map(() => 'inactive\nactive\n'),
    );
    const [suggestedCommand = 'false'] =
      /KP_WORK_DIR=\S+ bash \S+\/rollback\.sh/.exec(refusedRun.stdout) ?? [];
    await runExpectingNoPingLoss('rollback', `${suggestedCommand} --yes`);
    expect(await runOnEachNode('systemctl is-active keepalived pacemaker')).toEqual(
      nodes.map(() => 'active\ninactive\n'),
    );
    // The stopped cluster still has its resources.
    await expectInstalledAgents('ip-route', 'track', 'vip');
  }, 1_800_000);
});
