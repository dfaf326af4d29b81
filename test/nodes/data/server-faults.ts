// The faults of a database server and of its link. They are caused in the same way under Keepalived and Pacemaker.

import { pause } from '../harness/live-cluster.ts';
import { fillDisk, freeDisks, type NodeName, nodeNames, run, succeeds } from './data-nodes.ts';
import type { DataPair } from './data-pair.ts';
import { beginOverload, endOverload } from './overload.ts';

/** This is longer than the guard's max-lag, and than two monitors of any kind. */
const overloadS = 25;

async function crash({ nodes, product }: DataPair, node: NodeName): Promise<void> {
  await nodes.tryRun(node, `pkill -KILL -x ${product.faults?.process}`);
}

export const serverFaults = {
  /** A pool takes all connections for a while. */
  async overload(pair, primary) {
    await beginOverload(pair, primary, overloadS);
    endOverload(pair);
  },
  crash,
  /** The next primary crashes as soon as the clients write to it. */
  async 'crash-twice'(pair, primary) {
    await crash(pair, primary);
    await pair.waitForWrites();
    const [next = primary] = await pair.findHolders();
    await crash(pair, next);
  },
  /** Somebody deletes the pid file of Redis. Two monitors then have the time to miss it. */
  async 'no-pid-file'({ nodes }, primary) {
    await run(nodes, primary, 'rm /run/redis/redis-server.pid');
    await pause(11_000);
  },
  async 'full-disk'({ nodes, product }, primary) {
    await fillDisk(nodes, primary);
    await nodes.tryRun(primary, product.faults?.needDiskSpace ?? 'true');
  },
  /** The primary loses the link of the VIP and of the replication. */
  async 'lost-link'({ nodes }, primary) {
    await nodes.network.setLinkState(primary, 'down');
  },
  /** All processes of the server are suspended. */
  async hang({ nodes, product }, primary) {
    await nodes.tryRun(primary, `pkill -STOP -x ${product.faults?.process}`);
  },
} as const satisfies Record<string, (pair: DataPair, primary: NodeName) => Promise<void>>;

/** Ends the faults that last. */
export async function endServerFaults({ nodes, product }: DataPair): Promise<void> {
  if (!product.faults) return;
  const { needsDiskRepair = 'false', readDiskRepair } = product.faults;
  const damaged: NodeName[] = [];
  for (const node of nodeNames)
    if ((await nodes.isOn(node)) && (await succeeds(nodes, node, needsDiskRepair))) damaged.push(node);
  await freeDisks(nodes);
  if (readDiskRepair) for (const node of damaged) await run(nodes, node, readDiskRepair());
  await Promise.all(
    nodeNames.map(async (node) => (await nodes.isOn(node)) && nodes.network.setLinkState(node, 'up')),
  );
}
