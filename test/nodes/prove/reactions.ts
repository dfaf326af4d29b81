import { copyOutputToNode, generateOutputFiles, runScriptOrThrow } from '../harness/bundle.ts';
import {
  buildConfigBlock,
  type Setup,
  startKeepalived,
  waitForVipOnNode,
} from '../harness/keepalived-nodes.ts';
import { type LiveCluster, pause } from '../harness/live-cluster.ts';
import { EventLog, type MeasurementOptions, type RowReporter } from './event-row.ts';
import {
  buildFreezeEvent,
  buildTimedActionOnLb1,
  checkLines,
  linkFails,
  measureEventsRepeatedly,
  type PairEvent,
  trackedLinkScript,
  trackingLines,
} from './pair-events.ts';
import { combineProbeResults, type Observation, probeEachVipDuring } from './watch.ts';

const address = '192.0.2.50';
const probed = [address, '192.0.2.52', '2001:db8:77::50'];

/**
 * Builds a Keepalived configuration that tracks scripts, an interface, a file and optionally a process. Its instance
 * also has several VIPs, a route, a routing rule and a notify script, so the resource group has several members.
 */
const buildTrackingSetup = (hasProcess: boolean): Setup => ({
  lines: [
    ...buildConfigBlock('global_defs', 'script_user root'),
    ...checkLines,
    // While /run/flap exists, this track script alternates between success and failure.
    ...buildConfigBlock(
      'vrrp_script chk_flap',
      'script /root/flap',
      'interval 1',
      'fall 1',
      'rise 1',
      'weight -5',
    ),
    ...buildConfigBlock('track_file ready', 'file /run/ready', 'weight 0'),
    ...(hasProcess ? buildConfigBlock('vrrp_track_process cron', 'process cron') : []),
  ],
  instances: [
    {
      name: 'VI_1',
      routerId: 51,
      addresses: [`${address}/24`],
      priorities: { lb1: 150, lb2: 100 },
      lines: [
        ...trackingLines.flatMap((line) => (line.includes('chk_service') ? [line, 'chk_flap'] : line)),
        ...buildConfigBlock('track_file', 'ready'),
        ...(hasProcess ? buildConfigBlock('track_process', 'cron') : []),
        ...buildConfigBlock('virtual_ipaddress_excluded', '192.0.2.52/32 scope link', '2001:db8:77::50/64'),
        ...buildConfigBlock('virtual_routes', '203.0.113.0/24 via 192.0.2.200 dev eth0'),
        ...buildConfigBlock('virtual_rules', `from ${address} table 7 priority 7`),
        'notify /usr/bin/true',
      ],
    },
  ],
});

const flappingScript = '#!/bin/sh\n[ ! -e /run/flap ] || rmdir /run/flapped || ! mkdir /run/flapped\n';

const commonEvents: readonly PairEvent[] = [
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
    omitsFailbackRow: true,
  },
  { event: 'somebody deletes a VIP', leave: buildTimedActionOnLb1(`ip address del ${address}/24 dev eth0`) },
  buildFreezeEvent(2500),
];

/**
 * An event that stops a process watched by vrrp_track_process. It is measured only after the migration, because
 * Keepalived receives no process events inside the namespaces of a test node.
 */
const processEnds: PairEvent = {
  event: 'a tracked process exits',
  leave: buildTimedActionOnLb1('systemctl stop cron'),
  comeBack: buildTimedActionOnLb1('systemctl start cron'),
  omitsFailbackRow: true,
};

/**
 * Measures the reaction to failures that a rehearsal does not cause, such as a deleted VIP. It runs first with Keepalived,
 * and then on the same machines after the migration.
 */
export async function measureFailureReactions(
  cluster: LiveCluster,
  report: RowReporter,
  amount: MeasurementOptions,
): Promise<void> {
  const measureEvents = async (side: string, events: readonly PairEvent[]) => {
    const log = new EventLog(cluster, side, report);
    const start = 'both nodes are switched on at once';
    await measureEventsRepeatedly(cluster, events, amount, [{ probed, log }]);
    if (amount.only.test(start))
      await log.addPingResults(start, ...(await measureSimultaneousBoot(cluster, amount.rounds)));
  };
  await cluster.runOnAll(trackedLinkScript);
  for (const node of cluster.nodes) await cluster.writeFile(node, '/root/flap', flappingScript, '755');
  await startKeepalived(cluster, buildTrackingSetup(false));
  await measureEvents('Keepalived', commonEvents);
  await copyOutputToNode(
    cluster,
    'lb1',
    generateOutputFiles(buildTrackingSetup(true), cluster.nodes, { agents: 'fast' }),
  );
  await runScriptOrThrow(cluster, 'lb1', 'migrate.sh');
  await measureEvents('migrated', [...commonEvents, processEnds]);
}

/**
 * Powers all nodes off and then on at the same time, as after a power failure. Returns the ping result of each round.
 * If the VIP first starts on the wrong node and then moves, the result shows time on two nodes.
 */
async function measureSimultaneousBoot(cluster: LiveCluster, rounds: number): Promise<Observation[]> {
  const runs: Observation[] = [];
  for (let round = 1; round <= rounds; round += 1) {
    await Promise.all(cluster.nodes.map((node) => cluster.powerOff(node)));
    const powerOnAndWaitForVip = async () => {
      await Promise.all(cluster.nodes.map((node) => cluster.powerOn(node)));
      await waitForVipOnNode(cluster, address, 'lb1');
    };
    runs.push(
      combineProbeResults(
        await probeEachVipDuring(cluster, 'both nodes start', [address], powerOnAndWaitForVip, 5000),
      ),
    );
  }
  return runs;
}
