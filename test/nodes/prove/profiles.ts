import { readCompanion } from '../../../src/companion/companion.ts';
import type { FailoverEventName } from '../../../src/plan/failover-events.ts';
import { agentProfiles } from '../../../src/plan/plan.ts';
import type { TranslateOptions } from '../../../src/translation.ts';
import { copyOutputToNode, generateOutputFiles, runScriptOrThrow } from '../harness/bundle.ts';
import { buildConfigBlock, listSetupVips, type Setup, startKeepalived } from '../harness/keepalived-nodes.ts';
import { type LiveCluster, pause } from '../harness/live-cluster.ts';
import { EventLog, type MeasurementOptions, type RowReporter } from './event-row.ts';
import { measureActiveNodePowerCuts } from './failover.ts';
import { measureIdleCpuTime } from './idle.ts';
import {
  buildTimedActionOnLb1,
  checkFails,
  checkLines,
  measureEventsRepeatedly,
  type PairEvent,
  standby,
} from './pair-events.ts';

/** A two-node Keepalived configuration, and the events to measure on it in addition to migration and rollback. */
interface Scenario {
  readonly setup: Setup;
  readonly options?: TranslateOptions;
  readonly prepare?: (cluster: LiveCluster) => Promise<void>;
  readonly events: readonly MeasuredEvent[];
  readonly measuresIdle?: true;
}

const buildTwoNodeSetup = (addresses: readonly string[], lines: readonly string[] = []): Setup => ({
  instances: [{ name: 'VI_1', routerId: 51, addresses, priorities: { lb1: 150, lb2: 100 }, lines }],
});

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
  failedCheck: measureWithFailback(checkFails),
  failedWeightedCheck: 'kp2pcm rehearse',
  failedService: 'kp2pcm rehearse',
  lostLink: measureWithFailback(cablePulled),
  death: async ({ cluster, log, amount }) =>
    log.addPingResults('the active node dies', ...(await measureActiveNodePowerCuts(cluster, amount.rounds))),
  lostContact: 'the part quorum-device',
  splitBrainEnds: 'the part quorum-device',
} satisfies Record<FailoverEventName, EventMeasurement | string>;

type MeasuredEvent = {
  [Name in FailoverEventName]: (typeof measurements)[Name] extends string ? never : Name;
}[FailoverEventName];

const corosyncOnEth1 =
  'nodes:\n  lb1:\n    addresses: [198.51.100.1]\n  lb2:\n    addresses: [198.51.100.2]\n';
const { value: companion } = readCompanion(corosyncOnEth1, 'kp2pcm.yaml');
const links = ['near1', 'near2', 'near3', 'near4'];

export const profileScenarios: Readonly<Record<string, Scenario>> = {
  'one IPv4 VIP': {
    setup: buildTwoNodeSetup(['192.0.2.50/24']),
    events: ['stop', 'lostLink', 'death'],
    measuresIdle: true,
  },
  'a check; Corosync on another cable': {
    setup: {
      ...buildTwoNodeSetup(['192.0.2.50/24'], buildConfigBlock('track_script', 'chk_service')),
      lines: checkLines,
    },
    options: { ...(companion && { companion }) },
    prepare: (cluster) =>
      cluster.runNetworkScript(`ip link add corosync up type bridge
        plug corosync lb1 eth1 198.51.100.1/24; plug corosync lb2 eth1 198.51.100.2/24`),
    events: ['failedCheck', 'lostLink'],
  },
  'ten IPv4 VIPs': {
    // The last of these VIPs must be 192.0.2.50, because the power-cut measurement pings that address.
    setup: buildTwoNodeSetup(Array.from({ length: 10 }, (_, index) => `192.0.2.${41 + index}/24`)),
    events: ['stop', 'death'],
  },
  'one IPv6 VIP, five links': {
    setup: buildTwoNodeSetup(['2001:db8:77::50/64'], buildConfigBlock('track_interface', ...links)),
    prepare: (cluster) =>
      cluster.runOnAll(
        links
          .map((link) => `ip link add ${link} up type veth peer name far-${link}; ip link set far-${link} up`)
          .join('\n'),
      ),
    events: ['stop'],
    measuresIdle: true,
  },
};

/**
 * Measures one two-node scenario three times on the same machines: with Keepalived, with `--agents standard` and with
 * `--agents fast`.
 */
export async function compareAgentProfiles(
  cluster: LiveCluster,
  name: string,
  report: RowReporter,
  amount: MeasurementOptions,
) {
  const { setup, options, prepare, events, measuresIdle } = profileScenarios[name] as Scenario;
  const probed = listSetupVips(setup);
  const createEventLog = (side: string) =>
    new EventLog(cluster, side, (row) => report({ ...row, event: `${name}: ${row.event}` }));
  const measureScenario = async (log: EventLog, isMigrated: boolean, units: string) => {
    if (measuresIdle) await log.addIdleCpuTime('idle', await measureIdleCpuTime(cluster, units));
    for (const event of events) await measurements[event]({ cluster, log, probed, amount, isMigrated });
  };
  await prepare?.(cluster);
  await startKeepalived(cluster, setup);
  await measureScenario(createEventLog('Keepalived'), false, 'keepalived');
  for (const agents of agentProfiles) {
    const log = createEventLog(agents);
    await copyOutputToNode(cluster, 'lb1', generateOutputFiles(setup, cluster.nodes, { ...options, agents }));
    await log.measureEvent('migrate.sh', probed, () => runScriptOrThrow(cluster, 'lb1', 'migrate.sh'));
    await measureScenario(log, true, 'pacemaker corosync pcsd');
    await log.measureEvent('rollback.sh', probed, () =>
      runScriptOrThrow(cluster, 'lb1', 'rollback.sh', '--destroy-cluster'),
    );
  }
}
