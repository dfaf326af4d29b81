// Measures what a missing interface costs, first with Keepalived and then with Pacemaker on the same nodes.

import type { AgentProfile } from '../../../src/plan/plan.ts';
import { copyOutputToNode, generateOutputFiles, runScriptOrThrow } from '../harness/bundle.ts';
import {
  buildConfigBlock,
  type Setup,
  startKeepalived,
  waitForVipOnNode,
} from '../harness/keepalived-nodes.ts';
import { type LiveCluster, pause, waitUntil } from '../harness/live-cluster.ts';
import { EventLog, type RowReporter } from './event-row.ts';
import { probeEachVipDuring } from './watch.ts';

/** The VIP on eth0. It starts after the VIP on eth1, so it answers only on a node that has both. */
const probed = '192.0.2.50';
const allowedCostMs = 5000;

const setup: Setup = {
  // Without dynamic_interfaces, Keepalived exits at its start if an interface is missing, and never notices a late one.
  lines: buildConfigBlock('global_defs', 'script_user root', 'dynamic_interfaces'),
  instances: [
    {
      name: 'VI_1',
      routerId: 51,
      addresses: [],
      priorities: { lb1: 150, lb2: 100 },
      lines: [
        ...buildConfigBlock('virtual_ipaddress', '203.0.113.50/24 dev eth1', `${probed}/24`),
        'notify /root/notify',
      ],
    },
  ],
};

const addInterface = 'ip link add eth1 up type veth peer name far1 && ip link set far1 up';
const bootUnit = `[Unit]
ConditionPathExists=!/root/no-eth1
Before=keepalived.service corosync.service
[Service]
Type=oneshot
ExecStart=/bin/sh -c '${addInterface}'
[Install]
WantedBy=multi-user.target
`;

/** Waits until IPaddr2 monitors the VIP on eth1, and then until just before its next monitor, 10 s later. */
const waitForNextMonitor = `until pid=$(pgrep -f 'IPaddr2 monito[r]') &&
  grep -qsz nic=eth1 $(printf '/proc/%s/environ ' $pid); do sleep 0.02; done; sleep 9.7`;

/** Returns a message for each event in which the missing interface costs Pacemaker more than 5 s. */
export async function measureMissingInterface(
  cluster: LiveCluster,
  profile: AgentProfile,
  report: RowReporter,
): Promise<string[]> {
  const reportWithProfile: RowReporter = (row) => report({ ...row, event: `${profile}: ${row.event}` });
  for (const node of cluster.nodes) {
    await cluster.writeFile(node, '/etc/systemd/system/eth1.service', bootUnit);
    await cluster.writeFile(node, '/root/notify', '#!/bin/sh\necho "$3" >>/run/states\n', '755');
  }
  await cluster.runOnAll('systemctl enable --quiet --now eth1.service');
  await startKeepalived(cluster, setup);
  await waitForVipOnNode(cluster, probed, 'lb1');
  await measureEvents(cluster, new EventLog(cluster, 'Keepalived', reportWithProfile), 'true');
  await copyOutputToNode(cluster, 'lb1', generateOutputFiles(setup, cluster.nodes, { agents: profile }));
  await runScriptOrThrow(cluster, 'lb1', 'migrate.sh');
  const log = new EventLog(cluster, 'Pacemaker', reportWithProfile);
  const costs = await measureEvents(cluster, log, profile === 'standard' ? waitForNextMonitor : 'true');
  return Object.entries(costs)
    .filter(([, costMs]) => costMs > allowedCostMs)
    .map(([event, costMs]) => `${event}: this cost ${costMs} ms`);
}

/** Runs all events, and returns the time that each has cost. Afterwards, lb1 holds the VIPs again. */
async function measureEvents(cluster: LiveCluster, log: EventLog, waitForWorstMoment: string) {
  /** Returns the time from the moment that `cause` returns until the VIP answers from another node. */
  const measure = async (event: string, cause: () => Promise<number>): Promise<number> => {
    let causeAtMs = 0;
    const run = async (beganAtMs: number) => {
      causeAtMs = (await cause()) - beganAtMs;
      await waitUntil('a node with eth1 holds both VIPs', 120, async () => {
        const holders = await cluster.mapAddressesToNodes();
        return (
          holders.has('203.0.113.50') && holders.get('203.0.113.50')?.join() === holders.get(probed)?.join()
        );
      });
    };
    const [result] = await probeEachVipDuring(cluster, event, [probed], run);
    if (!result?.changes.length) throw new Error(`${event}: no node has taken the VIP`);
    // The client's kernel queues pings until ARP is answered, so only the end of the gap shows when the VIP came up.
    const afterMs = Math.round(result.gapAtMs + result.longestGapMs - causeAtMs);
    const { stdout } = await cluster.tryRun('lb1', 'xargs </run/states');
    await log.addTextResult(
      event,
      `${(afterMs / 1000).toFixed(1)} s; states of lb1: ${stdout.trim() || 'none'}`,
    );
    return afterMs;
  };
  const powerOff = async (nodesWithoutInterface: readonly string[]) => {
    await cluster.runOnAll('rm -f /root/no-eth1');
    for (const node of nodesWithoutInterface) await cluster.run(node, 'touch /root/no-eth1');
    await Promise.all(cluster.nodes.map((node) => cluster.powerOff(node)));
  };
  const boot = async () => {
    const atMs = Date.now();
    await Promise.all(cluster.nodes.map((node) => cluster.powerOn(node)));
    return atMs;
  };
  const runAndGetTime = async (node: string, script: string) =>
    Number(await cluster.run(node, `${script}; date +%s%3N`));

  const deletedMs = await measure('eth1 is deleted on the active node', () =>
    runAndGetTime('lb1', `${waitForWorstMoment}; : >/run/states; ip link del eth1`),
  );
  await powerOff(['lb1']);
  const oneNodeMs = await measure('both nodes boot, and only lb2 has eth1', boot);
  await powerOff(cluster.nodes);
  await boot();
  await pause(15_000);
  const lateMs = await measure('eth1 appears 15 s after the boot of both nodes', async () =>
    Math.min(...(await Promise.all(cluster.nodes.map((node) => runAndGetTime(node, addInterface))))),
  );
  await powerOff([]);
  const usualBootMs = await measure('for comparison: both nodes boot with eth1', boot);
  await waitForVipOnNode(cluster, probed, 'lb1');
  return {
    'deleted eth1': deletedMs,
    'boot without eth1 on lb1': oneNodeMs - usualBootMs,
    'late eth1': lateMs,
  };
}
