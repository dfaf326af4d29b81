import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { copyOutputToNode, generateOutputFiles, runScriptInDirectory } from '../harness/bundle.ts';
import {
  getHighestPriorityNode,
  listSetupVips,
  renderKeepalivedConf,
  type Setup,
  startKeepalived,
} from '../harness/keepalived-nodes.ts';
import { LiveCluster } from '../harness/live-cluster.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';
import { buildNoLossSummary, pingDuring, summarizePings } from '../harness/watched.ts';

const nodes = ['lb1', 'lb2', 'lb3'];
/**
 * Builds a Keepalived configuration with two instances, where VI_WEB has the given VIPs. The priorities are far apart.
 * With close priorities, the node that starts first on a busy machine could briefly become MASTER of both instances.
 */
const buildSetupWithWebVips = (...webVips: readonly string[]): Setup => ({
  instances: [
    { name: 'VI_WEB', routerId: 51, addresses: webVips, priorities: { lb1: 250, lb2: 100, lb3: 50 } },
    {
      name: 'VI_API',
      routerId: 52,
      addresses: ['192.0.2.60/24'],
      priorities: { lb1: 100, lb2: 250, lb3: 50 },
    },
  ],
});
const archivedSetup = buildSetupWithWebVips('192.0.2.50/24');
const earlier = buildSetupWithWebVips('192.0.2.50/24', '192.0.2.51/24');
const latest = buildSetupWithWebVips('192.0.2.50/24', '192.0.2.52/24');
const never = buildSetupWithWebVips('192.0.2.50/24', '192.0.2.53/24');

const buildExpectedPingSummaries = ({ instances }: Setup) =>
  instances.flatMap((instance) =>
    instance.addresses.map((address) =>
      buildNoLossSummary(address.replace(/\/.*/, ''), getHighestPriorityNode(instance)),
    ),
  );

describe.skipIf(!canRunClusterTests())('after the cluster was updated, an outdated rollback.sh', () => {
  let cluster: LiveCluster;

  beforeAll(async () => {
    cluster = await LiveCluster.boot(`test-${process.pid}`, nodes);
  });
  afterAll(() => cluster?.destroy());

  async function runScriptExpectingSuccess(
    folder: string,
    script: 'migrate.sh' | 'rollback.sh',
  ): Promise<void> {
    const { status, stdout } = await runScriptInDirectory(cluster, 'lb1', folder, script);
    expect(status, stdout).toBe(0);
  }

  /**
   * Returns a text snapshot for before/after comparisons. It has the Pacemaker configuration, each node's IP addresses,
   * and the systemd state of Keepalived and Pacemaker on each node.
   */
  async function snapshotClusterState(): Promise<string> {
    const units = 'systemctl is-active keepalived pacemaker; systemctl is-enabled keepalived pacemaker';
    const answers = await Promise.all(
      nodes.map((node) => cluster.tryRun(node, `${units}; ip -o addr | sed 's/valid_lft.*//'`)),
    );
    const configuration = await cluster.run('lb1', 'cibadmin --query --scope configuration');
    return [configuration, ...answers.map(({ stdout }) => stdout)].join('\n');
  }

  it('changes nothing and names the current one', async () => {
    await startKeepalived(cluster, archivedSetup);
    await copyOutputToNode(cluster, 'lb1', generateOutputFiles(archivedSetup, nodes), '/root/old');
    await runScriptExpectingSuccess('/root/old', 'migrate.sh');
    for (const [folder, setup] of Object.entries({ earlier, latest, never })) {
      await copyOutputToNode(
        cluster,
        'lb1',
        generateOutputFiles(setup, nodes, { agents: 'fast' }),
        `/root/${folder}`,
      );
      if (setup === never) continue;
      const applyChange = () => runScriptExpectingSuccess(`/root/${folder}`, 'migrate.sh');
      const keptVips = listSetupVips(archivedSetup);
      const changeResults = await pingDuring(cluster, folder, keptVips, applyChange);
      expect(changeResults.map(summarizePings)).toEqual(buildExpectedPingSummaries(archivedSetup));
    }
    for (const node of nodes)
      await cluster.writeFile(node, '/etc/keepalived/keepalived.conf', renderKeepalivedConf(latest, node));
    const pingResults = await pingDuring(cluster, 'rollbacks', listSetupVips(latest), async () => {
      const before = await snapshotClusterState();
      let suggestedCommand = '';
      for (const folder of ['old', 'earlier', 'never']) {
        const { status, stdout } = await runScriptInDirectory(
          cluster,
          'lb1',
          `/root/${folder}`,
          'rollback.sh',
        );
        expect.soft(status, `${folder}: ${stdout}`).not.toBe(0);
        expect.soft(await snapshotClusterState(), `${folder}: ${stdout}`).toBe(before);
        suggestedCommand = /KP_WORK_DIR=\S+ bash \S+\/rollback\.sh/.exec(stdout)?.[0] ?? '';
        expect.soft(suggestedCommand, `${folder}: ${stdout}`).not.toBe('');
      }
      const { status, stdout } = await cluster.tryRun('lb1', `${suggestedCommand} --yes 2>&1`);
      expect(status, stdout).toBe(0);
    });
    expect(pingResults.map(summarizePings)).toEqual(buildExpectedPingSummaries(latest));
    for (const node of nodes) {
      const { stdout } = await cluster.tryRun(node, 'systemctl is-active keepalived pacemaker');
      expect(stdout).toBe('active\ninactive\n');
    }
    // The timeout below is long, because the test runs one migration, two configuration changes and four rollbacks.
  }, 1_800_000);
});
