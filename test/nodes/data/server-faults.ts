// The faults of a database server and of its link. They are caused in the same way under Keepalived and Pacemaker.

import assert from 'node:assert/strict';
import { fileURLToPath } from 'node:url';
import { runCommandOrThrow } from '../../../src/cli/nodes/run-command.ts';
import { fillDisk, freeDisks, type NodeName, nodeNames, run, succeeds, vip } from './data-nodes.ts';
import type { DataPair } from './data-pair.ts';

/** This is longer than the guard's max-lag, and than two monitors of any kind. */
const overloadS = 25;
const pool = fileURLToPath(new URL('hold_connections.py', import.meta.url));

export const serverFaults = {
  /** A pool takes all connections. The two writers keep theirs. */
  async overload({ nodes, product }, primary) {
    await nodes.tryRun(primary, product.faults?.limitConnections ?? 'true');
    const refusals = await runCommandOrThrow(
      nodes.network.buildMachineCommand(
        'client',
        'python3',
        pool,
        product.pace.protocol,
        vip,
        `${overloadS}`,
      ),
    );
    assert.ok(Number(refusals) > 0, 'the server has not refused any connection');
  },
  async crash({ nodes, product }, primary) {
    await nodes.tryRun(primary, `pkill -KILL -x ${product.faults?.process}`);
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
