import { bundleOf, deliverBundle, mustRun } from '../harness/bundle.ts';
import { block, type Setup, startKeepalived, waitForHolder } from '../harness/keepalived-nodes.ts';
import { type LiveCluster, pause } from '../harness/live-cluster.ts';
import { type Amount, EventLog, type Report } from './event-row.ts';
import { killHolder } from './failover.ts';
import {
  checkFails,
  checkLines,
  linkFails,
  makeTrackedLink,
  onLb1,
  type PairEvent,
  repeatEvents,
  standby,
  standStill,
  trackingLines,
} from './pair-events.ts';
import { type Observation, observed, watchEach } from './watch.ts';

const address = '192.0.2.50';
const probed = [address, '192.0.2.52', '2001:db8:77::50'];

/**
 * Builds a Keepalived configuration that tracks scripts, an interface, a file and optionally a process. Its instance
 * also has several VIPs, a route, a routing rule and a notify script, so the resource group has several members.
 */
const setupWith = (hasProcess: boolean): Setup => ({
  lines: [
    ...block('global_defs', 'script_user root'),
    ...checkLines,
    // While /run/flap exists, this track script alternates between success and failure.
    ...block('vrrp_script chk_flap', 'script /root/flap', 'interval 1', 'fall 1', 'rise 1', 'weight -5'),
    ...block('track_file ready', 'file /run/ready', 'weight 0'),
    ...(hasProcess ? block('vrrp_track_process cron', 'process cron') : []),
  ],
  instances: [
    {
      name: 'VI_1',
      routerId: 51,
      addresses: [`${address}/24`],
      priorities: { lb1: 150, lb2: 100 },
      lines: [
        ...trackingLines.flatMap((line) => (line.includes('chk_service') ? [line, 'chk_flap'] : line)),
        ...block('track_file', 'ready'),
        ...(hasProcess ? block('track_process', 'cron') : []),
        ...block('virtual_ipaddress_excluded', '192.0.2.52/32 scope link', '2001:db8:77::50/64'),
        ...block('virtual_routes', '203.0.113.0/24 via 192.0.2.200 dev eth0'),
        ...block('virtual_rules', `from ${address} table 7 priority 7`),
        'notify /usr/bin/true',
      ],
    },
  ],
});

const flap = '#!/bin/sh\n[ ! -e /run/flap ] || rmdir /run/flapped || ! mkdir /run/flapped\n';

const ofBoth: readonly PairEvent[] = [
  checkFails,
  { ...linkFails, backUntold: true },
  {
    event: 'a tracked file changes',
    leave: onLb1('echo 1 >/run/ready'),
    comeBack: onLb1('echo 0 >/run/ready'),
    backUntold: true,
  },
  {
    event: 'a tracked link fails while a check of the other node flaps',
    leave: async (cluster) => {
      await cluster.run('lb2', 'touch /run/flap');
      await pause(2000 + Math.random() * 1000);
      return linkFails.leave(cluster);
    },
    comeBack: async (cluster) => {
      await cluster.run('lb2', 'rm /run/flap');
      await linkFails.comeBack?.(cluster);
    },
    backUntold: true,
  },
  { event: 'somebody deletes a VIP', leave: onLb1(`ip address del ${address}/24 dev eth0`) },
  standStill(2500),
  {
    event: 'the cable that carries the VIPs and VRRP is pulled',
    leave: async (cluster) => {
      await cluster.cable('lb1', 'down');
      await pause(3000);
    },
    comeBack: async (cluster) => {
      await cluster.cable('lb1', 'up');
      await pause(3000);
    },
  },
];

/**
 * An event that stops a process watched by vrrp_track_process. It is measured only after the migration, because
 * Keepalived receives no process events inside the namespaces of a test node.
 */
const processEnds: PairEvent = {
  event: 'a tracked process exits',
  leave: onLb1('systemctl stop cron'),
  comeBack: onLb1('systemctl start cron'),
  backUntold: true,
};

/**
 * Measures the reaction to failures such as a failing track script or a pulled cable. It runs first with Keepalived,
 * and then on the same machines after the migration.
 */
export async function proveReactions(cluster: LiveCluster, report: Report, amount: Amount): Promise<void> {
  const run = async (side: string, events: readonly PairEvent[]) => {
    const log = new EventLog(cluster, side, report);
    const [death, start] = ['the node dies', 'both nodes are switched on at once'];
    await repeatEvents(cluster, events, amount, [{ probed, log }]);
    if (amount.only.test(death)) await log.add(death, ...(await killHolder(cluster, amount.rounds)));
    if (amount.only.test(start)) await log.add(start, ...(await startTogether(cluster, amount.rounds)));
  };
  await cluster.runOnAll(makeTrackedLink);
  for (const node of cluster.nodes) await cluster.write(node, '/root/flap', flap, '755');
  await startKeepalived(cluster, setupWith(false));
  await run('Keepalived', ofBoth);
  await deliverBundle(cluster, 'lb1', bundleOf(setupWith(true), cluster.nodes));
  await mustRun(cluster, 'lb1', 'migrate.sh');
  await run('migrated', [...ofBoth, processEnds, standby]);
}

/**
 * Powers all nodes off and then on at the same time, as after a power failure. Returns the ping result of each round.
 * If the VIP first starts on the wrong node and then moves, the result shows time on two nodes.
 */
async function startTogether(cluster: LiveCluster, rounds: number): Promise<Observation[]> {
  const runs: Observation[] = [];
  for (let round = 1; round <= rounds; round += 1) {
    await Promise.all(cluster.nodes.map((node) => cluster.powerOff(node)));
    const start = async () => {
      await Promise.all(cluster.nodes.map((node) => cluster.powerOn(node)));
      await waitForHolder(cluster, address, 'lb1');
    };
    runs.push(observed(await watchEach(cluster, 'both nodes start', [address], start, 5000)));
  }
  return runs;
}
