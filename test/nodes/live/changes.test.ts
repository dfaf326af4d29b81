import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { TranslateOptions } from '../../../src/plan/translate-options.ts';
import { copyOutputToNode, generateOutputFiles, nodeOutputDirectory } from '../harness/bundle.ts';
import {
  getHighestPriorityNode,
  type Instance,
  listSetupVips,
  renderKeepalivedConf,
  type Setup,
  startKeepalived,
  waitForVipsOnPreferredNodes,
} from '../harness/keepalived-nodes.ts';
import { LiveCluster } from '../harness/live-cluster.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';
import { buildNoLossSummary, pingDuring, summarizePings } from '../harness/watched.ts';

/** Returns the VRRP priority of each node. Nodes other than lb1 and lb2 get low values, so they hold no VIP. */
const buildPriorities = (lb1: number, lb2: number, others: readonly string[]) => ({
  lb1,
  lb2,
  ...Object.fromEntries(others.map((node, index) => [node, 50 - index])),
});
const buildWebInstance = (
  others: readonly string[],
  addresses: readonly string[] = ['192.0.2.50/24'],
): Instance => ({
  name: 'VI_WEB',
  routerId: 51,
  addresses,
  priorities: buildPriorities(150, 100, others),
});
const buildApiInstance = (others: readonly string[], lb1Priority = 100): Instance => ({
  name: 'VI_API',
  routerId: 52,
  addresses: ['192.0.2.60/24'],
  priorities: buildPriorities(lb1Priority, 150, others),
});
const twoWebVips = ['192.0.2.50/24', '192.0.2.51/24'];
const lines = ['vrrp_script chk_web {', '    script "/usr/bin/test ! -e /root/bad"', '    user root', '}'];
const addTrackScript = (instance: Instance): Instance => ({
  ...instance,
  lines: ['track_script {', '    chk_web', '}'],
});

/**
 * The configuration changes that the test applies one after another. Each has a title, a function that builds the new
 * Keepalived configuration, and a pattern that the output of migrate.sh must match.
 */
const changes: readonly (readonly [string, (others: readonly string[], joining: string) => Setup, RegExp])[] =
  [
    [
      'a VIP is added',
      (others) => ({ instances: [buildWebInstance(others, twoWebVips), buildApiInstance(others)] }),
      /192\.0\.2\.51 is added on lb1/,
    ],
    [
      'a priority is changed',
      (others) => ({ instances: [buildWebInstance(others, twoWebVips), buildApiInstance(others, 200)] }),
      /192\.0\.2\.60 moves from lb2 to lb1/,
    ],
    [
      'a check is added',
      (others) => ({
        lines,
        instances: [addTrackScript(buildWebInstance(others, twoWebVips)), buildApiInstance(others, 200)],
      }),
      /stay where they are, without downtime: 192\.0\.2\.50 192\.0\.2\.51 192\.0\.2\.60/,
    ],
    [
      'a VIP is removed',
      (others) => ({
        lines,
        instances: [addTrackScript(buildWebInstance(others)), buildApiInstance(others, 200)],
      }),
      /192\.0\.2\.51 is removed from lb1/,
    ],
    [
      'a node is added',
      (others, joining) => ({
        lines,
        instances: [
          addTrackScript(buildWebInstance([...others, joining])),
          buildApiInstance([...others, joining], 200),
        ],
      }),
      /lb\d joins the cluster/,
    ],
  ];

describe.skipIf(!canRunClusterTests()).each([
  ['two nodes', [], 'lb3'],
  ['three nodes', ['lb3'], 'lb4'],
])('a migrated cluster of %s', (_, others, joining) => {
  let cluster: LiveCluster;
  let setup: Setup = { instances: [buildWebInstance(others), buildApiInstance(others)] };

  /** Runs a generated script on lb1 with its default work directory. Expects success, and returns the output. */
  async function runGeneratedScript(script: string): Promise<string> {
    const password = script === 'migrate.sh' ? '--password-file password' : '';
    const command = `cd ${nodeOutputDirectory} && bash ${script} --yes ${password} 2>&1`;
    const { status, stdout } = await cluster.tryRun('lb1', command);
    expect(status, stdout).toBe(0);
    return stdout;
  }

  const generateAndUploadScripts = (next: Setup, options: TranslateOptions = {}) => {
    const nodes = cluster.nodes.filter((node) => next.instances.some(({ priorities }) => node in priorities));
    return copyOutputToNode(cluster, 'lb1', generateOutputFiles(next, nodes, { agents: 'fast', ...options }));
  };
  const mapVipsToPreferredNodes = ({ instances }: Setup) =>
    new Map(
      instances.flatMap((instance) =>
        instance.addresses.map(
          (address) => [address.replace(/\/.*/, ''), getHighestPriorityNode(instance)] as const,
        ),
      ),
    );

  beforeAll(async () => {
    cluster = await LiveCluster.boot(`test-${process.pid}`, ['lb1', 'lb2', ...others, joining]);
    await startKeepalived(cluster, setup, ['lb1', 'lb2', ...others]);
    await cluster.run(joining, 'systemctl disable keepalived.service 2>/dev/null');
    // Start with one resource for each VIP. The first configuration change then also
    // tests the conversion to resources that support live migration.
    await generateAndUploadScripts(setup, { agents: 'standard' });
    await runGeneratedScript('migrate.sh');
  });
  afterAll(() => cluster?.destroy());

  it.each(changes)('is updated without a lost ping when %s', async (title, change, expectedMessage) => {
    const next = change(others, joining);
    const [before, after] = [mapVipsToPreferredNodes(setup), mapVipsToPreferredNodes(next)];
    const keptVips = [...before.keys()].filter((address) => after.has(address));
    let output = '';
    const pingResults = await pingDuring(cluster, title, keptVips, async () => {
      await generateAndUploadScripts(next);
      output = await runGeneratedScript('migrate.sh');
    });
    setup = next;
    expect(output).toMatch(expectedMessage);
    for (const probed of pingResults) {
      const [from = '', to = ''] = [before.get(probed.address), after.get(probed.address)];
      if (from === to) expect(summarizePings(probed)).toEqual(buildNoLossSummary(probed.address, from));
      else expect(probed.lost).toBe(0);
    }
    await waitForVipsOnPreferredNodes(cluster, next);
  });

  it('is rolled back and migrated again with another plan, without a lost ping', async () => {
    const writeConfigurations = async () => {
      for (const node of cluster.nodes)
        await cluster.writeFile(node, '/etc/keepalived/keepalived.conf', renderKeepalivedConf(setup, node));
    };
    const expectNoPingLossDuring = async (script: string) => {
      const pingResults = await pingDuring(cluster, script, listSetupVips(setup), () =>
        runGeneratedScript(script),
      );
      expect(pingResults.map(summarizePings)).toEqual(
        [...mapVipsToPreferredNodes(setup)].map(([address, node]) => buildNoLossSummary(address, node)),
      );
    };
    await writeConfigurations();
    await expectNoPingLossDuring('rollback.sh');
    const all = [...others, joining];
    setup = { instances: [buildWebInstance(all, twoWebVips), buildApiInstance(all, 200)] };
    await writeConfigurations();
    await cluster.runOnAll('systemctl reload keepalived.service');
    await waitForVipsOnPreferredNodes(cluster, setup);
    await generateAndUploadScripts(setup);
    await expectNoPingLossDuring('migrate.sh');
  });
});
