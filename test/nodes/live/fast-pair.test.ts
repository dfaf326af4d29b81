import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { LiveCluster } from '../../../src/cli/nodes/live-cluster.ts';
import { copyOutputToNode, generateOutputFiles, runScriptOrThrow } from '../harness/bundle.ts';
import { waitForVipsOnNodes, waitForVipsOnPreferredNodes } from '../harness/keepalived-nodes.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';
import { pingDuring } from '../harness/watched.ts';
import {
  addresses,
  expectKeepalivedToRunAgain,
  expectNoInterruptionDuring,
  nodes,
  setup,
  startWebPair,
  waitForRoutesAndNotifyCalls,
} from './web-pair.ts';

describe.skipIf(!canRunClusterTests())('an active/active pair in the fast profile', () => {
  let cluster: LiveCluster;

  beforeAll(async () => {
    cluster = await LiveCluster.boot(`test-${process.pid}`, nodes);
    await startWebPair(cluster);
    await copyOutputToNode(cluster, 'lb1', generateOutputFiles(setup, nodes, { agents: 'fast' }));
  });
  afterAll(() => cluster?.destroy());

  it('is migrated without a lost probe or request', async () => {
    await expectNoInterruptionDuring(cluster, 'migrate.sh', () =>
      runScriptOrThrow(cluster, 'lb1', 'migrate.sh'),
    );
  });

  it('moves its addresses without a lost probe when a node goes on standby and returns', async () => {
    const results = await pingDuring(cluster, 'standby', addresses, async () => {
      await cluster.run('lb1', 'crm_standby --node lb1 --update on');
      await waitForVipsOnNodes(cluster, new Map(addresses.map((address) => [address, 'lb2'])));
      await cluster.run('lb1', 'crm_standby --node lb1 --delete');
      await waitForVipsOnPreferredNodes(cluster, setup);
      await waitForRoutesAndNotifyCalls(cluster, 'lb1', 'lb2');
    });
    expect(results.map(({ address, lost }) => [address, lost])).toEqual(
      addresses.map((address) => [address, 0]),
    );
  });

  it('is rolled back without a lost probe or request', async () => {
    await expectNoInterruptionDuring(cluster, 'rollback.sh', () =>
      runScriptOrThrow(cluster, 'lb1', 'rollback.sh'),
    );
    await waitForRoutesAndNotifyCalls(cluster, 'lb1', 'lb2');
    await expectKeepalivedToRunAgain(cluster);
  });
});
