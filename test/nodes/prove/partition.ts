import type { LiveCluster } from '../../../src/cli/nodes/live-cluster.ts';
import { copyOutputToNode, generateOutputFiles, runScriptOrThrow } from '../harness/bundle.ts';
import { type Setup, startKeepalived, waitForVipOnNode } from '../harness/keepalived-nodes.ts';
import { EventLog, type EventRow, type RowReporter } from './event-row.ts';
import { installFenceAgent } from './fencing.ts';
import { probeVipsDuring } from './watch.ts';

const address = '192.0.2.50';
const priorities: Readonly<Record<string, number>> = { lb1: 150, lb2: 100, lb3: 50 };

/** Measures a network partition that isolates the active node, first without and then with a fencing device. */
export async function measureNetworkPartition(
  cluster: LiveCluster,
  report?: RowReporter,
): Promise<readonly EventRow[]> {
  const setup: Setup = {
    instances: [
      {
        name: 'VI_1',
        routerId: 51,
        addresses: [`${address}/24`],
        priorities: Object.fromEntries(cluster.nodes.map((node) => [node, priorities[node] ?? 0])),
      },
    ],
  };
  const rows: EventRow[] = [];
  for (const isFenced of [false, true]) {
    const options = isFenced ? await installFenceAgent(cluster) : {};
    await startKeepalived(cluster, setup);
    await copyOutputToNode(cluster, 'lb1', generateOutputFiles(setup, cluster.nodes, options));
    await runScriptOrThrow(cluster, 'lb1', 'migrate.sh');
    const name = `${cluster.nodes.length} nodes, ${isFenced ? 'a fencing device' : 'no fencing'}`;
    const log = new EventLog(cluster, name, report);
    await isolateNodeTemporarily(cluster, 'lb1', log);
    rows.push(...log.rows);
    for (const node of cluster.nodes) await cluster.powerOn(node);
    await waitForVipOnNode(cluster, address, 'lb1');
    await runScriptOrThrow(cluster, 'lb1', 'rollback.sh', '--destroy-cluster');
  }
  return rows;
}

/**
 * Blocks the traffic between one node and the other nodes for 20 s, and logs the effect on the VIP. Clients can still
 * reach all nodes.
 */
async function isolateNodeTemporarily(cluster: LiveCluster, node: string, log: EventLog): Promise<void> {
  const others = cluster.nodes
    .flatMap((name, index) => (name === node ? [] : `192.0.2.${index + 1}`))
    .join(', ');
  const chains = [
    ['input', 'saddr'],
    ['output', 'daddr'],
  ].map(
    ([hook, end]) =>
      `chain ${hook} { type filter hook ${hook} priority -300; ip ${end} { ${others} } drop; }`,
  );
  const pingResult = await probeVipsDuring(cluster, 'apart', [address], async () => {
    await cluster.run(node, 'nft -f -', `table inet cut {\n${chains.join('\n')}\n}`);
    await new Promise((resolve) => setTimeout(resolve, 20_000));
  });
  const holders = (await cluster.findNodesWithAddress(address)).join(' and ');
  await log.addPingResults(
    `${node} loses contact with the others; 20 s later the VIP is on ${holders}`,
    pingResult,
  );
  await log.measureEvent(
    'contact is back',
    [address],
    () => cluster.tryRun(node, 'nft delete table inet cut'),
    15_000,
  );
}
