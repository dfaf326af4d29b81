import { copyOutputToNode, generateOutputFiles, runScriptOrThrow } from '../harness/bundle.ts';
import { type Setup, startKeepalived } from '../harness/keepalived-nodes.ts';
import type { LiveCluster } from '../harness/live-cluster.ts';
import { EventLog, type MeasurementOptions, type RowReporter } from './event-row.ts';
import { installFenceAgent } from './fencing.ts';
import { buildFreezeEvent, measureEventsRepeatedly } from './pair-events.ts';
import { buildOneInstanceSetup } from './setups.ts';

const address = '192.0.2.50';
const advertIntervalsS = [0.5, 1, 3];

const createSetupWithAdvertInterval = (advertS: number): Setup => ({
  instances: buildOneInstanceSetup(`${address}/24`).instances.map((instance) => ({
    ...instance,
    lines: ['version 3', `advert_int ${advertS}`],
  })),
});

/**
 * Measures VIP downtime for several values of advert_int, when the active node freezes for 2.5 advert intervals.
 * Each value is measured with Keepalived, with Pacemaker, and with Pacemaker plus fencing. Only
 * the first run of migrate.sh is a migration. The later runs change the timers of the running cluster.
 */
export async function measureDowntimeByAdvertInterval(
  cluster: LiveCluster,
  report: RowReporter,
  amount: MeasurementOptions,
): Promise<void> {
  const measureFreeze = async (side: string, advertS: number) => {
    const log = new EventLog(
      cluster,
      `${side}; ${cluster.nodes.length} nodes, advert_int ${advertS}`,
      report,
    );
    await measureEventsRepeatedly(cluster, [buildFreezeEvent(advertS * 2500)], amount, [
      { probed: [address], log },
    ]);
  };
  for (const advertS of advertIntervalsS) {
    await cluster.runOnAll('systemctl stop keepalived');
    await startKeepalived(cluster, createSetupWithAdvertInterval(advertS));
    await measureFreeze('Keepalived', advertS);
  }
  for (const side of ['migrated', 'fencing'])
    for (const advertS of advertIntervalsS) {
      const options = side === 'fencing' ? await installFenceAgent(cluster) : {};
      await copyOutputToNode(
        cluster,
        'lb1',
        generateOutputFiles(createSetupWithAdvertInterval(advertS), cluster.nodes, options),
      );
      await runScriptOrThrow(cluster, 'lb1', 'migrate.sh');
      await measureFreeze(side, advertS);
    }
}
