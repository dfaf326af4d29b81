import { makeEmptyCluster } from '../harness/empty-cluster.ts';
import {
  getHighestPriorityNode,
  listSetupVips,
  type Setup,
  startKeepalived,
  waitForVipsOnPreferredNodes,
} from '../harness/keepalived-nodes.ts';
import type { LiveCluster } from '../harness/live-cluster.ts';
import { EventLog, type RowReporter } from './event-row.ts';
import { buildOneInstanceSetup } from './setups.ts';
import { type Observation, probeVipsDuring } from './watch.ts';

/**
 * Measures the downtime of manual migrations and a manual rollback without kp2pcm, for comparison. It uses one IPv4
 * VIP, and creates the Pacemaker cluster before the measurement starts.
 */
export async function measureManualMigrations(
  cluster: LiveCluster,
  report: RowReporter,
  { rounds }: { readonly rounds: number },
): Promise<void> {
  const [name, setup] = ['one instance, IPv4 /24', buildOneInstanceSetup('192.0.2.50/24')];
  const addresses = listSetupVips(setup);
  const log = new EventLog(cluster, name, report);
  const stopFirstRuns: Observation[] = [];
  const createFirstRuns: Observation[] = [];
  const rollbackRuns: Observation[] = [];
  for (let round = 1; round <= rounds; round += 1) {
    await makeEmptyCluster(cluster);
    await startKeepalived(cluster, setup);
    stopFirstRuns.push(
      await probeVipsDuring(
        cluster,
        'stop',
        addresses,
        () => stopKeepalivedThenCreateVip(cluster, setup),
        10_000,
      ),
    );
    await deleteVipResource(cluster);
    await startKeepalived(cluster, setup);
    createFirstRuns.push(
      await probeVipsDuring(
        cluster,
        'beside',
        addresses,
        () => createVipThenStopKeepalived(cluster, setup),
        20_000,
      ),
    );
    rollbackRuns.push(
      await probeVipsDuring(cluster, 'back', addresses, () => rollBackManually(cluster, setup), 5000),
    );
    await cluster.runOnAll('systemctl disable --now keepalived.service 2>/dev/null');
  }
  const labelPrefix = 'without kp2pcm';
  await log.addPingResults(
    `${labelPrefix}: Keepalived is stopped everywhere, then the resource created`,
    ...stopFirstRuns,
  );
  await log.addPingResults(
    `${labelPrefix}: the resource is created, then Keepalived stopped`,
    ...createFirstRuns,
  );
  await log.addPingResults(
    `${labelPrefix}: the cluster is destroyed, then Keepalived started`,
    ...rollbackRuns,
  );
}

const buildCreateVipCommand = ([address = '', length = '']: readonly string[]) =>
  `pcs resource create vip ocf:heartbeat:IPaddr2 ip=${address} cidr_netmask=${length} nic=eth0 op monitor interval=10s`;
const splitFirstVipAndPrefix = ({ instances }: Setup) => (instances[0]?.addresses[0] ?? '').split('/');

/** Migrates without kp2pcm: first stops Keepalived on all nodes, then creates the Pacemaker resource for the VIP. */
async function stopKeepalivedThenCreateVip(cluster: LiveCluster, setup: Setup): Promise<void> {
  for (const node of cluster.nodes) await cluster.run(node, 'systemctl disable --now keepalived.service');
  await cluster.run('lb1', `${buildCreateVipCommand(splitFirstVipAndPrefix(setup))}; crm_resource --wait`);
}

/**
 * Migrates without kp2pcm, as a published guide describes it. Creates the VIP resource on the active node while
 * Keepalived still runs and the other nodes are in standby. Then stops Keepalived on all nodes.
 */
async function createVipThenStopKeepalived(cluster: LiveCluster, setup: Setup): Promise<void> {
  const [instance] = setup.instances;
  const holder = instance ? getHighestPriorityNode(instance) : '';
  const others = cluster.nodes.filter((node) => node !== holder);
  await cluster.run(
    holder,
    `pcs node standby ${others.join(' ')}; ${buildCreateVipCommand(splitFirstVipAndPrefix(setup))}; crm_resource --wait; pcs node unstandby ${others.join(' ')}`,
  );
  for (const node of [...others, holder])
    await cluster.run(node, 'systemctl disable --now keepalived.service');
}

/** Rolls back without kp2pcm: destroys the Pacemaker cluster, then starts Keepalived on all nodes. */
async function rollBackManually(cluster: LiveCluster, setup: Setup): Promise<void> {
  await cluster.run('lb1', 'pcs cluster destroy --all');
  await cluster.runOnAll('systemctl enable --now keepalived.service 2>/dev/null');
  await waitForVipsOnPreferredNodes(cluster, setup);
}

async function deleteVipResource(cluster: LiveCluster): Promise<void> {
  await cluster.run('lb1', 'pcs resource delete vip; crm_resource --wait');
}
