import { bundleOf, deliverBundle, mustRun } from '../harness/bundle.ts';
import { type Setup, startKeepalived } from '../harness/keepalived-nodes.ts';
import type { LiveCluster } from '../harness/live-cluster.ts';
import { type Amount, EventLog, type Report } from './event-row.ts';
import { killHolder } from './failover.ts';
import { withFencing } from './fencing.ts';
import { repeatEvents, standStill } from './pair-events.ts';
import { oneInstance } from './setups.ts';

const address = '192.0.2.50';
const advertsS = [0.5, 1, 3];

const setupWith = (advertS: number): Setup => ({
  instances: oneInstance(`${address}/24`).instances.map((instance) => ({
    ...instance,
    lines: ['version 3', `advert_int ${advertS}`],
  })),
});

/**
 * Measures VIP downtime for several values of advert_int, when the active node freezes for 2.5 advert intervals and
 * when it loses power. Each value is measured with Keepalived, with Pacemaker, and with Pacemaker plus fencing. Only
 * the first run of migrate.sh is a migration. The later runs change the timers of the running cluster.
 */
export async function proveTimers(cluster: LiveCluster, report: Report, amount: Amount): Promise<void> {
  const run = async (side: string, advertS: number) => {
    const log = new EventLog(
      cluster,
      `${side}; ${cluster.nodes.length} nodes, advert_int ${advertS}`,
      report,
    );
    await repeatEvents(cluster, [standStill(advertS * 2500)], amount, [{ probed: [address], log }]);
    await log.add('the node dies', ...(await killHolder(cluster, amount.rounds, advertS * 3000 + 1000)));
  };
  for (const advertS of advertsS) {
    await cluster.runOnAll('systemctl stop keepalived');
    await startKeepalived(cluster, setupWith(advertS));
    await run('Keepalived', advertS);
  }
  for (const side of ['migrated', 'fencing'])
    for (const advertS of advertsS) {
      const options = side === 'fencing' ? await withFencing(cluster) : {};
      await deliverBundle(cluster, 'lb1', bundleOf(setupWith(advertS), cluster.nodes, options));
      await mustRun(cluster, 'lb1', 'migrate.sh');
      await run(side, advertS);
    }
}
