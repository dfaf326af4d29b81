import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { getStateDirectoryPath } from '../../../src/emit/plain/scripts.ts';
import { planNodes } from '../../memory-tree.ts';
import {
  buildConfigBlock,
  renderKeepalivedConf,
  type Setup,
  startKeepalived,
} from '../harness/keepalived-nodes.ts';
import { LiveCluster } from '../harness/live-cluster.ts';
import {
  requireExitStatus,
  runPlainMigration,
  runPlainScript,
  uploadPlainScripts,
} from '../harness/plain-scripts.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';
import { buildNoLossSummary } from '../harness/watched.ts';
import { installWebServer } from '../harness/web-servers.ts';
import { expectKeepalivedToRunAgain, expectNoInterruptionDuring, nodes, webVip } from './web-pair.ts';

const setup: Setup = {
  lines: buildConfigBlock('vrrp_script chk_web', 'script "/usr/bin/pgrep -x nginx"', 'interval 2'),
  instances: [
    {
      name: 'VI_1',
      routerId: 51,
      addresses: [`${webVip}/24`],
      priorities: { lb1: 150, lb2: 100 },
      lines: buildConfigBlock('track_script', 'chk_web'),
    },
  ],
};
const configurations = Object.fromEntries(nodes.map((node) => [node, renderKeepalivedConf(setup, node)]));
const { plan } = planNodes(configurations, { plain: true });
const expectedPings = [buildNoLossSummary(webVip, 'lb1')];

describe.skipIf(!canRunClusterTests())('a pair with the scripts of --plain', () => {
  let cluster: LiveCluster;

  beforeAll(async () => {
    cluster = await LiveCluster.boot(`test-${process.pid}`, nodes);
    const { start } = await installWebServer(cluster, 80);
    await cluster.runOnAll(`${start} >/dev/null 2>&1`);
    await startKeepalived(cluster, setup);
    await uploadPlainScripts(cluster, plan, 'directory');
  });
  afterAll(() => cluster?.destroy());

  const runStoredScript = (node: string, name: string) =>
    runPlainScript(cluster, node, `${getStateDirectoryPath(plan)}/${name}`);

  it('is migrated without a lost ping or a failed request', async () => {
    await expectNoInterruptionDuring(
      cluster,
      'plain migrate.sh',
      async () => requireExitStatus(0, await runPlainMigration(cluster)),
      expectedPings,
    );
    requireExitStatus(0, await runStoredScript('lb2', 'check.sh'));
    expect(await cluster.run('lb1', 'pgrep -cx keepalived || true')).toBe('0\n');
  });

  it('is rolled back from the other node without a lost ping or a failed request', async () => {
    await expectNoInterruptionDuring(
      cluster,
      'plain rollback.sh',
      async () => requireExitStatus(0, await runStoredScript('lb2', 'rollback.sh')),
      expectedPings,
    );
    await expectKeepalivedToRunAgain(cluster);
  });
});
