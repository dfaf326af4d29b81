import { bundleOf, deliverBundle, mustRun } from '../harness/bundle.ts';
import { startKeepalived, waitForHolder } from '../harness/keepalived-nodes.ts';
import type { LiveCluster } from '../harness/live-cluster.ts';
import { EventLog, type EventRow, type Report } from './event-row.ts';
import { oneInstance } from './setups.ts';

const address = '192.0.2.50';
const setup = oneInstance(`${address}/24`);

/**
 * Upgrades a migrated cluster from Debian 12 to Debian 13, one node at a time, as docs/migration.md describes. Measures
 * the downtime of the VIP during each upgrade and during a final rollback.
 */
export async function proveUpgrade(cluster: LiveCluster, report?: Report): Promise<readonly EventRow[]> {
  for (const node of cluster.nodes) await install(cluster, node, 'bookworm');
  await startKeepalived(cluster, setup);
  await deliverBundle(cluster, 'lb1', bundleOf(setup, cluster.nodes));
  await mustRun(cluster, 'lb1', 'migrate.sh');
  const log = new EventLog(cluster, 'three nodes, upgraded one after the other', report);
  // Go through the nodes in reverse order, so that the active node (lb1) is upgraded last.
  for (const node of [...cluster.nodes].reverse()) {
    await log.during(`${node} gets Debian 13`, [address], async () => {
      await cluster.run(node, 'pcs node standby "$(uname -n)"; crm_resource --wait; pcs cluster stop');
      await install(cluster, node, 'trixie');
      await cluster.run(node, 'pcs node unstandby "$(uname -n)"');
      await waitForHolder(cluster, address, 'lb1');
    });
  }
  await mustRun(cluster, 'lb1', 'check.sh');
  await log.during('rollback.sh', [address], () =>
    mustRun(cluster, 'lb1', 'rollback.sh', '--destroy-cluster'),
  );
  return log.rows;
}

async function install(cluster: LiveCluster, node: string, suite: string): Promise<void> {
  await cluster.powerOff(node);
  await cluster.install(node, suite);
  await cluster.powerOn(node);
}
