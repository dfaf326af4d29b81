import { copyOutputToNode, generateOutputFiles, runScriptOrThrow } from '../harness/bundle.ts';
import { startKeepalived, waitForVipOnNode } from '../harness/keepalived-nodes.ts';
import type { LiveCluster } from '../harness/live-cluster.ts';
import { EventLog, type EventRow, type RowReporter } from './event-row.ts';
import { buildOneInstanceSetup } from './setups.ts';

const address = '192.0.2.50';
const setup = buildOneInstanceSetup(`${address}/24`);

/**
 * Upgrades a migrated cluster from Debian 12 to Debian 13, one node at a time, as docs/guide/migration.md describes. Measures
 * the downtime of the VIP during each upgrade and during a final rollback.
 */
export async function measureRollingUpgrade(
  cluster: LiveCluster,
  report?: RowReporter,
): Promise<readonly EventRow[]> {
  for (const node of cluster.nodes) await rebootIntoDebianRelease(cluster, node, 'bookworm');
  await startKeepalived(cluster, setup);
  await copyOutputToNode(cluster, 'lb1', generateOutputFiles(setup, cluster.nodes));
  await runScriptOrThrow(cluster, 'lb1', 'migrate.sh');
  const log = new EventLog(cluster, 'three nodes, upgraded one after the other', report);
  // Go through the nodes in reverse order, so that the active node (lb1) is upgraded last.
  for (const node of [...cluster.nodes].reverse()) {
    await log.measureEvent(`${node} gets Debian 13`, [address], async () => {
      await cluster.run(node, 'pcs node standby "$(uname -n)"; crm_resource --wait; pcs cluster stop');
      await rebootIntoDebianRelease(cluster, node, 'trixie');
      await cluster.run(node, 'pcs node unstandby "$(uname -n)"');
      await waitForVipOnNode(cluster, address, 'lb1');
    });
  }
  await runScriptOrThrow(cluster, 'lb1', 'check.sh');
  await log.measureEvent('rollback.sh', [address], () =>
    runScriptOrThrow(cluster, 'lb1', 'rollback.sh', '--destroy-cluster'),
  );
  return log.rows;
}

async function rebootIntoDebianRelease(cluster: LiveCluster, node: string, suite: string): Promise<void> {
  await cluster.powerOff(node);
  await cluster.installDebianRelease(node, suite);
  await cluster.powerOn(node);
}
