import { readCompanion } from '../../../src/companion/companion.ts';
import { agentProfiles } from '../../../src/plan/plan.ts';
import type { TranslateOptions } from '../../../src/translation.ts';
import { bundleOf, deliverBundle, mustRun } from '../harness/bundle.ts';
import { addressesOf, block, type Setup, startKeepalived } from '../harness/keepalived-nodes.ts';
import { type LiveCluster, pause } from '../harness/live-cluster.ts';
import { type Amount, EventLog, type Report } from './event-row.ts';
import { killHolder } from './failover.ts';
import { idleCost } from './idle.ts';
import { checkFails, checkLines, onLb1, type PairEvent, repeatEvents, standby } from './pair-events.ts';

/** A two-node Keepalived configuration, and the events to measure on it in addition to migration and rollback. */
interface Pair {
  readonly setup: Setup;
  readonly options?: TranslateOptions;
  readonly prepare?: (cluster: LiveCluster) => Promise<void>;
  readonly events: readonly PairEvent[];
  readonly measuresDeath?: true;
  readonly measuresIdle?: true;
}

const pairWith = (addresses: readonly string[], lines: readonly string[] = []): Setup => ({
  instances: [{ name: 'VI_1', routerId: 51, addresses, priorities: { lb1: 150, lb2: 100 }, lines }],
});

const plannedMove: PairEvent = { ...standby, event: 'planned move' };
const plannedMoveOfKeepalived: PairEvent = {
  event: plannedMove.event,
  leave: onLb1('systemctl stop keepalived'),
  comeBack: onLb1('systemctl start keepalived'),
};

/**
 * An event that disconnects lb1 from the network. It first waits a random time, so that the failure hits different
 * points in the intervals of VRRP adverts and Pacemaker monitors.
 */
const cablePulled: PairEvent = {
  event: 'cable pulled',
  leave: async (cluster) => {
    await pause(Math.random() * 3000);
    await cluster.cable('lb1', 'down');
    await pause(3000);
  },
  comeBack: async (cluster) => {
    await cluster.cable('lb1', 'up');
    await pause(6000);
  },
};

const corosyncOnEth1 =
  'nodes:\n  lb1:\n    addresses: [198.51.100.1]\n  lb2:\n    addresses: [198.51.100.2]\n';
const { value: companion } = readCompanion(corosyncOnEth1, 'kp2pcm.yaml');
const links = ['near1', 'near2', 'near3', 'near4'];

export const pairs: Readonly<Record<string, Pair>> = {
  'one IPv4 VIP': {
    setup: pairWith(['192.0.2.50/24']),
    events: [plannedMove, cablePulled],
    measuresDeath: true,
    measuresIdle: true,
  },
  'a check; Corosync on another cable': {
    setup: { ...pairWith(['192.0.2.50/24'], block('track_script', 'chk_service')), lines: checkLines },
    options: { ...(companion && { companion }) },
    prepare: (cluster) =>
      cluster.network(`ip link add corosync up type bridge
        plug corosync lb1 eth1 198.51.100.1/24; plug corosync lb2 eth1 198.51.100.2/24`),
    events: [checkFails, cablePulled],
  },
  'ten IPv4 VIPs': {
    // The last of these VIPs must be 192.0.2.50, because the power-cut measurement pings that address.
    setup: pairWith(Array.from({ length: 10 }, (_, index) => `192.0.2.${41 + index}/24`)),
    events: [plannedMove],
    measuresDeath: true,
  },
  'one IPv6 VIP, five links': {
    setup: pairWith(['2001:db8:77::50/64'], block('track_interface', ...links)),
    prepare: (cluster) =>
      cluster.runOnAll(
        links
          .map((link) => `ip link add ${link} up type veth peer name far-${link}; ip link set far-${link} up`)
          .join('\n'),
      ),
    events: [plannedMove],
    measuresIdle: true,
  },
};

/**
 * Measures one two-node scenario three times on the same machines: with Keepalived, with `--agents standard` and with
 * `--agents fast`.
 */
export async function proveProfiles(cluster: LiveCluster, name: string, report: Report, amount: Amount) {
  const { setup, options, prepare, events, measuresDeath, measuresIdle } = pairs[name] as Pair;
  const probed = addressesOf(setup);
  const logOf = (side: string) =>
    new EventLog(cluster, side, (row) => report({ ...row, event: `${name}: ${row.event}` }));
  const measure = async (log: EventLog, played: readonly PairEvent[], units: string) => {
    await repeatEvents(cluster, played, { ...amount, only: /./ }, [{ probed, log }]);
    if (measuresIdle) await log.addIdle('idle', await idleCost(cluster, units));
    if (measuresDeath) await log.add('the active node dies', ...(await killHolder(cluster, amount.rounds)));
  };
  await prepare?.(cluster);
  await startKeepalived(cluster, setup);
  const withKeepalived = events.map((event) => (event === plannedMove ? plannedMoveOfKeepalived : event));
  await measure(logOf('Keepalived'), withKeepalived, 'keepalived');
  for (const agents of agentProfiles) {
    const log = logOf(agents);
    await deliverBundle(cluster, 'lb1', bundleOf(setup, cluster.nodes, { ...options, agents }));
    await log.during('migrate.sh', probed, () => mustRun(cluster, 'lb1', 'migrate.sh'));
    await measure(log, events, 'pacemaker corosync pcsd');
    await log.during('rollback.sh', probed, () =>
      mustRun(cluster, 'lb1', 'rollback.sh', '--destroy-cluster'),
    );
  }
}
