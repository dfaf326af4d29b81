import { makeEmptyCluster } from '../harness/empty-cluster.ts';
import { waitForVipOnNode } from '../harness/keepalived-nodes.ts';
import { type LiveCluster, pause } from '../harness/live-cluster.ts';
import { EventLog, type MeasurementOptions, type RowReporter } from './event-row.ts';
import { type Observation, probeVipsDuring } from './watch.ts';

const address = '192.0.2.50';

/**
 * Measures the failover time of a Pacemaker cluster with default settings that was set up without kp2pcm, for
 * comparison.
 */
export async function measureDefaultPacemakerFailover(
  cluster: LiveCluster,
  report: RowReporter,
  { rounds }: MeasurementOptions,
): Promise<void> {
  await makeEmptyCluster(cluster);
  await cluster.run(
    'lb1',
    `pcs resource create vip ocf:heartbeat:IPaddr2 ip=${address} cidr_netmask=24 nic=eth0 op monitor interval=10s
     pcs constraint location vip prefers lb1=150 lb2=100 lb3=50
     crm_resource --wait`,
  );
  const log = new EventLog(cluster, 'three nodes, Pacemaker with the defaults of Corosync and pcs', report);
  await log.addPingResults('the active node dies', ...(await measureActiveNodePowerCuts(cluster, rounds)));
}

/**
 * Powers off the active node lb1 `rounds` times, and returns the ping result of each failover.
 *
 * @param quietMs how long to wait after the power cut before polling the nodes. Polling would slow down the failover,
 * because all nodes share the CPUs of the host.
 */
export async function measureActiveNodePowerCuts(
  cluster: LiveCluster,
  rounds: number,
  quietMs = 3000,
): Promise<Observation[]> {
  const runs: Observation[] = [];
  for (let round = 1; round <= rounds; round += 1) {
    await waitForVipOnNode(cluster, address, 'lb1');
    // Wait a different time in each round, so that the power cut hits different points between two VRRP adverts.
    await pause(4000 + (quietMs * round) / rounds / 3);
    const powerOffAndAwaitFailover = async () => {
      await cluster.powerOff('lb1');
      await pause(quietMs);
      await waitForVipOnNode(cluster, address, 'lb2');
    };
    runs.push(
      await probeVipsDuring(cluster, 'the active node dies', [address], powerOffAndAwaitFailover, 1000),
    );
    await cluster.powerOn('lb1');
  }
  await waitForVipOnNode(cluster, address, 'lb1');
  return runs;
}
