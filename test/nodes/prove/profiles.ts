import type { FailoverEventName } from '../../../src/plan/failover-events.ts';
import { agentProfiles } from '../../../src/plan/plan.ts';
import { copyOutputToNode, generateOutputFiles, runScriptOrThrow } from '../harness/bundle.ts';
import { listSetupVips, startKeepalived } from '../harness/keepalived-nodes.ts';
import { type LiveCluster, pause } from '../harness/live-cluster.ts';
import { EventLog, type MeasurementOptions, type RowReporter } from './event-row.ts';
import { measureActiveNodePowerCuts } from './failover.ts';
import { measureIdleCpuTime } from './idle.ts';
import { buildTimedActionOnLb1, measureEventsRepeatedly, type PairEvent, standby } from './pair-events.ts';
import { buildOneInstanceSetup } from './setups.ts';

const setup = buildOneInstanceSetup('192.0.2.50/24');

const plannedMove: PairEvent = { ...standby, event: 'planned move' };
const plannedMoveOfKeepalived: PairEvent = {
  event: plannedMove.event,
  leave: buildTimedActionOnLb1('systemctl stop keepalived'),
  comeBack: buildTimedActionOnLb1('systemctl start keepalived'),
};

/**
 * An event that disconnects lb1 from the network. It first waits a random time, so that the failure hits different
 * points in the intervals of VRRP adverts and Pacemaker monitors.
 */
const cablePulled: PairEvent = {
  event: 'cable pulled',
  leave: async (cluster) => {
    await pause(Math.random() * 3000);
    await cluster.setLinkState('lb1', 'down');
    await pause(3000);
  },
  comeBack: async (cluster) => {
    await cluster.setLinkState('lb1', 'up');
    await pause(6000);
  },
};

/** Measures one event, under Keepalived or after the migration. */
type EventMeasurement = (run: {
  cluster: LiveCluster;
  log: EventLog;
  probed: readonly string[];
  amount: MeasurementOptions;
  isMigrated: boolean;
}) => Promise<void>;

const measureWithFailback =
  (event: PairEvent, eventOfKeepalived = event): EventMeasurement =>
  ({ cluster, log, probed, amount, isMigrated }) =>
    measureEventsRepeatedly(cluster, [isMigrated ? event : eventOfKeepalived], { ...amount, only: /./ }, [
      { probed, log },
    ]);

/** For each event in the table of events, how this part measures it, or what else does. */
const measurements = {
  stop: measureWithFailback(plannedMove, plannedMoveOfKeepalived),
  failback: 'each of the other events',
  failedCheck: 'kp2pcm rehearse',
  failedWeightedCheck: 'kp2pcm rehearse',
  failedService: 'kp2pcm rehearse',
  lostLink: measureWithFailback(cablePulled),
  death: async ({ cluster, log, amount }) =>
    log.addPingResults('the active node dies', ...(await measureActiveNodePowerCuts(cluster, amount.rounds))),
  lostContact: 'the part quorum-device',
  splitBrainEnds: 'the part quorum-device',
} satisfies Record<FailoverEventName, EventMeasurement | string>;

/**
 * Measures a pair with one VIP three times on the same machines: with Keepalived, with `--agents standard` and with
 * `--agents fast`. Unlike a rehearsal, it repeats each event, and measures the processor time of an idle node.
 */
export async function compareAgentProfiles(
  cluster: LiveCluster,
  report: RowReporter,
  amount: MeasurementOptions,
): Promise<void> {
  const probed = listSetupVips(setup);
  const measureEvents = async (log: EventLog, isMigrated: boolean, units: string) => {
    await log.addIdleCpuTime('idle', await measureIdleCpuTime(cluster, units));
    for (const measure of Object.values(measurements))
      if (typeof measure !== 'string') await measure({ cluster, log, probed, amount, isMigrated });
  };
  await startKeepalived(cluster, setup);
  await measureEvents(new EventLog(cluster, 'Keepalived', report), false, 'keepalived');
  for (const agents of agentProfiles) {
    const log = new EventLog(cluster, agents, report);
    await copyOutputToNode(cluster, 'lb1', generateOutputFiles(setup, cluster.nodes, { agents }));
    await log.measureEvent('migrate.sh', probed, () => runScriptOrThrow(cluster, 'lb1', 'migrate.sh'));
    await measureEvents(log, true, 'pacemaker corosync pcsd');
    await log.measureEvent('rollback.sh', probed, () =>
      runScriptOrThrow(cluster, 'lb1', 'rollback.sh', '--destroy-cluster'),
    );
  }
}
