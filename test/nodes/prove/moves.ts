import { copyOutputToNode, generateOutputFiles, runScriptOrThrow } from '../harness/bundle.ts';
import { type Instance, type Setup, startKeepalived } from '../harness/keepalived-nodes.ts';
import { type LiveCluster, pause } from '../harness/live-cluster.ts';
import { EventLog, type MeasurementOptions, type RowReporter } from './event-row.ts';
import {
  buildTimedActionOnLb1,
  checkLines,
  measureEventsRepeatedly,
  type PairEvent,
  trackedLinkScript,
  trackingLines,
} from './pair-events.ts';

const buildServiceStopEvent = (units: string): PairEvent => ({
  event: 'the service is stopped',
  leave: buildTimedActionOnLb1(`systemctl stop ${units}`),
  comeBack: buildTimedActionOnLb1(`systemctl start ${units}`),
});

const rebootEvent: PairEvent = {
  event: 'the node restarts',
  leave: async (cluster) => {
    await cluster.tryRun('lb1', 'systemctl poweroff');
    await pause(4000);
    await cluster.powerOff('lb1');
  },
  comeBack: (cluster) => cluster.powerOn('lb1'),
};

const buildManualMoveEvent = (event: string, commandAfterEachMove: string): PairEvent => {
  // Run crm_resource for all three resource groups. Return no timestamp for measuring the failover time, because the
  // command for the last group starts much later than the command for the first.
  const buildActionForAllGroups = (words: string) => (cluster: LiveCluster) =>
    cluster.run(
      'lb1',
      `for group in VI_1 VI_20 VI_200; do crm_resource ${words} -r $group; ${commandAfterEachMove} done`,
    );
  return {
    event,
    leave: buildActionForAllGroups('--move --node lb2'),
    comeBack: buildActionForAllGroups('--clear'),
  };
};

/**
 * Builds a VRRP instance with `count` VIPs. If there are several, the last one is an IPv6 address. The extra field
 * `probed` lists the VIPs to ping.
 */
function buildInstanceWithVips(
  count: number,
  routerId: number,
): Instance & { readonly probed: readonly string[] } {
  const first = { 1: 20, 20: 21, 200: 50 }[count] ?? 0;
  // Skip 192.0.2.100 and 192.0.2.101 when choosing VIPs, because the client and monitor machines use them.
  const freeHostNumbers = Array.from({ length: 256 - first }, (_, index) => first + index).filter(
    (number) => number !== 100 && number !== 101,
  );
  const addresses = freeHostNumbers.slice(0, Math.max(1, count - 1)).map((number) => `192.0.2.${number}`);
  const ipv6Vip = `2001:db8:77::${count}:1`;
  const excluded = ['virtual_ipaddress_excluded {', `    ${ipv6Vip}/64 dev eth0`, '}'];
  return {
    name: `VI_${count}`,
    routerId,
    addresses: addresses.map((address) => `${address}/24`),
    priorities: { lb1: 150, lb2: 100 },
    lines: [...trackingLines, ...(count > 1 ? excluded : [])],
    probed: count > 1 ? [addresses[0] ?? '', addresses.at(-1) ?? '', ipv6Vip] : addresses,
  };
}

const instances = [1, 20, 200].map((count, index) => buildInstanceWithVips(count, 51 + index));
const setup: Setup = { lines: checkLines, instances };

/**
 * Measures the downtime when VIPs move between two nodes, first with Keepalived and then after the migration. Each
 * event moves three instances at once, which have 1, 20 and 200 VIPs.
 */
export async function measureVipMoves(
  cluster: LiveCluster,
  report: RowReporter,
  amount: MeasurementOptions,
): Promise<void> {
  const measureEvents = (side: string, events: readonly PairEvent[]) =>
    measureEventsRepeatedly(
      cluster,
      [rebootEvent, ...events],
      amount,
      instances.map(({ name, probed }) => ({
        probed,
        log: new EventLog(cluster, `${side}, ${name.replace('VI_', '')}`, report),
      })),
    );
  await cluster.runOnAll(trackedLinkScript);
  await startKeepalived(cluster, setup);
  await measureEvents('Keepalived', [buildServiceStopEvent('keepalived')]);
  await copyOutputToNode(cluster, 'lb1', generateOutputFiles(setup, cluster.nodes, { agents: 'fast' }));
  await runScriptOrThrow(cluster, 'lb1', 'migrate.sh');
  await measureEvents('migrated', [
    buildServiceStopEvent('pacemaker'),
    buildManualMoveEvent('`crm_resource --move`', 'sleep 1;'),
    buildManualMoveEvent('three moves within a tenth of a second', ''),
  ]);
}
