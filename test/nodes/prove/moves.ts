import { bundleOf, deliverBundle, mustRun } from '../harness/bundle.ts';
import { type Instance, type Setup, startKeepalived } from '../harness/keepalived-nodes.ts';
import { type LiveCluster, pause } from '../harness/live-cluster.ts';
import { type Amount, EventLog, type Report } from './event-row.ts';
import {
  checkFails,
  checkLines,
  linkFails,
  makeTrackedLink,
  onLb1,
  type PairEvent,
  repeatEvents,
  standby,
  trackingLines,
} from './pair-events.ts';

const service = (units: string): PairEvent => ({
  event: 'the service is stopped',
  leave: onLb1(`systemctl stop ${units}`),
  comeBack: onLb1(`systemctl start ${units}`),
});

const restart: PairEvent = {
  event: 'the node restarts',
  leave: async (cluster) => {
    await cluster.attempt('lb1', 'systemctl poweroff');
    await pause(4000);
    await cluster.powerOff('lb1');
  },
  comeBack: (cluster) => cluster.powerOn('lb1'),
};

const movesByHand = (event: string, then: string): PairEvent => {
  // Run crm_resource for all three resource groups. Return no timestamp for measuring the failover time, because the
  // command for the last group starts much later than the command for the first.
  const each = (words: string) => (cluster: LiveCluster) =>
    cluster.run('lb1', `for group in VI_1 VI_20 VI_200; do crm_resource ${words} -r $group; ${then} done`);
  return { event, leave: each('--move --node lb2'), comeBack: each('--clear') };
};

/**
 * Builds a VRRP instance with `count` VIPs. If there are several, the last one is an IPv6 address. The extra field
 * `probed` lists the VIPs to ping.
 */
function instanceWith(count: number, routerId: number): Instance & { readonly probed: readonly string[] } {
  const first = { 1: 20, 20: 21, 200: 50 }[count] ?? 0;
  // Skip 192.0.2.100 and 192.0.2.101 when choosing VIPs, because the client and monitor machines use them.
  const free = Array.from({ length: 256 - first }, (_, index) => first + index).filter(
    (number) => number !== 100 && number !== 101,
  );
  const addresses = free.slice(0, Math.max(1, count - 1)).map((number) => `192.0.2.${number}`);
  const sixth = `2001:db8:77::${count}:1`;
  const excluded = ['virtual_ipaddress_excluded {', `    ${sixth}/64 dev eth0`, '}'];
  return {
    name: `VI_${count}`,
    routerId,
    addresses: addresses.map((address) => `${address}/24`),
    priorities: { lb1: 150, lb2: 100 },
    lines: [...trackingLines, ...(count > 1 ? excluded : [])],
    probed: count > 1 ? [addresses[0] ?? '', addresses.at(-1) ?? '', sixth] : addresses,
  };
}

const instances = [1, 20, 200].map((count, index) => instanceWith(count, 51 + index));
const setup: Setup = { lines: checkLines, instances };

/**
 * Measures the downtime when VIPs move between two nodes, first with Keepalived and then after the migration. Each
 * event moves three instances at once, which have 1, 20 and 200 VIPs.
 */
export async function proveMoves(cluster: LiveCluster, report: Report, amount: Amount): Promise<void> {
  const run = (side: string, events: readonly PairEvent[]) =>
    repeatEvents(
      cluster,
      [checkFails, linkFails, restart, ...events],
      amount,
      instances.map(({ name, probed }) => ({
        probed,
        log: new EventLog(cluster, `${side}, ${name.replace('VI_', '')}`, report),
      })),
    );
  await cluster.runOnAll(makeTrackedLink);
  await startKeepalived(cluster, setup);
  await run('Keepalived', [service('keepalived')]);
  await deliverBundle(cluster, 'lb1', bundleOf(setup, cluster.nodes));
  await mustRun(cluster, 'lb1', 'migrate.sh');
  await run('migrated', [
    service('pacemaker'),
    standby,
    movesByHand('`crm_resource --move`', 'sleep 1;'),
    movesByHand('three moves within a tenth of a second', ''),
  ]);
}
