import { bundleOf, deliverBundle, mustRun } from '../harness/bundle.ts';
import { makeEmptyCluster } from '../harness/empty-cluster.ts';
import {
  addressesOf,
  bestNode,
  type Setup,
  startKeepalived,
  waitForBestNodes,
} from '../harness/keepalived-nodes.ts';
import type { LiveCluster } from '../harness/live-cluster.ts';
import { EventLog, type Report } from './event-row.ts';
import { migrated, threeNodes } from './setups.ts';
import { type Observation, say, watch } from './watch.ts';

/** Measures the downtime of migrate.sh and rollback.sh for several Keepalived configurations, `rounds` times each. */
export async function proveCutover(
  cluster: LiveCluster,
  report: Report,
  { rounds, every }: { readonly rounds: number; readonly every: number },
): Promise<void> {
  for (const [name, setup] of migrated.filter((_, index) => index % every === 0)) {
    say(`== ${name}`);
    await startKeepalived(cluster, setup);
    await deliverBundle(cluster, 'lb1', bundleOf(setup, threeNodes));
    const there: Observation[] = [];
    const back: Observation[] = [];
    const addresses = addressesOf(setup);
    for (let round = 1; round <= rounds; round += 1) {
      there.push(await watch(cluster, 'migrate.sh', addresses, () => mustRun(cluster, 'lb1', 'migrate.sh')));
      await mustRun(cluster, 'lb1', 'check.sh');
      const fate = round < rounds ? '--keep-cluster' : '--destroy-cluster';
      back.push(
        await watch(cluster, 'rollback.sh', addresses, () => mustRun(cluster, 'lb1', 'rollback.sh', fate)),
      );
      await waitForBestNodes(cluster, setup);
    }
    const log = new EventLog(cluster, name, report);
    await log.add('migrate.sh', ...there);
    await log.add('rollback.sh', ...back);
    await cluster.runOnAll('systemctl disable --now keepalived.service 2>/dev/null; rm -rf /var/lib/kp2pcm');
  }
}

/**
 * Measures the downtime of manual migrations and a manual rollback without kp2pcm, for comparison. It uses one IPv4
 * VIP, and creates the Pacemaker cluster before the measurement starts.
 */
export async function measureOtherWays(
  cluster: LiveCluster,
  report: Report,
  { rounds }: { readonly rounds: number },
): Promise<void> {
  const [[name, setup] = ['', { instances: [] }]] = migrated;
  const addresses = addressesOf(setup);
  const log = new EventLog(cluster, name, report);
  const stopped: Observation[] = [];
  const beside: Observation[] = [];
  const back: Observation[] = [];
  for (let round = 1; round <= rounds; round += 1) {
    await makeEmptyCluster(cluster);
    await startKeepalived(cluster, setup);
    stopped.push(await watch(cluster, 'stop', addresses, () => stopThenCreate(cluster, setup), 10_000));
    await letGo(cluster);
    await startKeepalived(cluster, setup);
    beside.push(await watch(cluster, 'beside', addresses, () => createBeside(cluster, setup), 20_000));
    back.push(await watch(cluster, 'back', addresses, () => destroyThenStart(cluster, setup), 5000));
    await cluster.runOnAll('systemctl disable --now keepalived.service 2>/dev/null');
  }
  const byHand = 'without kp2pcm';
  await log.add(`${byHand}: Keepalived is stopped everywhere, then the resource created`, ...stopped);
  await log.add(`${byHand}: the resource is created, then Keepalived stopped`, ...beside);
  await log.add(`${byHand}: the cluster is destroyed, then Keepalived started`, ...back);
}

const create = ([address = '', length = '']: readonly string[]) =>
  `pcs resource create vip ocf:heartbeat:IPaddr2 ip=${address} cidr_netmask=${length} nic=eth0 op monitor interval=10s`;
const firstAddress = ({ instances }: Setup) => (instances[0]?.addresses[0] ?? '').split('/');

/** Migrates without kp2pcm: first stops Keepalived on all nodes, then creates the Pacemaker resource for the VIP. */
async function stopThenCreate(cluster: LiveCluster, setup: Setup): Promise<void> {
  for (const node of cluster.nodes) await cluster.run(node, 'systemctl disable --now keepalived.service');
  await cluster.run('lb1', `${create(firstAddress(setup))}; crm_resource --wait`);
}

/**
 * Migrates without kp2pcm, as a published guide describes it. Creates the VIP resource on the active node while
 * Keepalived still runs and the other nodes are in standby. Then stops Keepalived on all nodes.
 */
async function createBeside(cluster: LiveCluster, setup: Setup): Promise<void> {
  const [instance] = setup.instances;
  const holder = instance ? bestNode(instance) : '';
  const others = cluster.nodes.filter((node) => node !== holder);
  await cluster.run(
    holder,
    `pcs node standby ${others.join(' ')}; ${create(firstAddress(setup))}; crm_resource --wait; pcs node unstandby ${others.join(' ')}`,
  );
  for (const node of [...others, holder])
    await cluster.run(node, 'systemctl disable --now keepalived.service');
}

/** Rolls back without kp2pcm: destroys the Pacemaker cluster, then starts Keepalived on all nodes. */
async function destroyThenStart(cluster: LiveCluster, setup: Setup): Promise<void> {
  await cluster.run('lb1', 'pcs cluster destroy --all');
  await cluster.runOnAll('systemctl enable --now keepalived.service 2>/dev/null');
  await waitForBestNodes(cluster, setup);
}

async function letGo(cluster: LiveCluster): Promise<void> {
  await cluster.run('lb1', 'pcs resource delete vip; crm_resource --wait');
}
