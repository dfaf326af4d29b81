import assert from 'node:assert/strict';
import { waitForRest } from './cluster-rest.ts';
import {
  type NodeName,
  nodeNames,
  peerOf,
  run,
  runOnBoth,
  succeeds,
  unblockReplication,
} from './data-nodes.ts';
import { checkFailureFile, type DataPair, succeedsInTime } from './data-pair.ts';
import { checkCommand, waitUntilProtected } from './pacemaker-events.ts';
import { endServerFaults } from './server-faults.ts';

/** Brings back a primary, and returns the steps of the manual that were needed. */
async function restorePrimary(pair: DataPair, last: NodeName): Promise<string[]> {
  const { nodes } = pair;
  // A server that could not start is tried again after a minute.
  if ((await pair.findHolders()).length > 0 || (await succeedsInTime(pair.waitForWrites(100)))) return [];
  const { stdout } = await nodes.tryRun(last, checkCommand);
  const [, accept] = /run: (.*--update accepted.*)/.exec(stdout) ?? [];
  assert.ok(accept, `there is no primary, and check.sh has no command for that:\n${stdout}`);
  await run(nodes, last, accept);
  await pair.waitForWrites();
  return [accept];
}

/**
 * Ends all faults, and follows the manual until the pair works and has the same data on both nodes.
 * @returns the steps that were needed.
 */
export async function repairPair(pair: DataPair, lastPrimary: NodeName): Promise<string> {
  const { nodes, product } = pair;
  await unblockReplication(nodes);
  await endServerFaults(pair);
  await Promise.all(nodeNames.map(async (node) => (await nodes.isOn(node)) || nodes.powerOn(node)));
  await runOnBoth(nodes, `rm -f ${checkFailureFile}`);
  await waitForRest(pair);
  const steps = await restorePrimary(pair, lastPrimary);
  const [primary = lastPrimary] = await pair.findHolders();
  const replica = peerOf(primary);
  // TCP repeats a lost packet at growing intervals, so a stalled connection takes some time to recover.
  const isFollowing = async (): Promise<boolean> =>
    (await succeeds(nodes, replica, product.identifyServer)) &&
    succeedsInTime(pair.waitOn(replica, product.isFollowing, 45));
  if (product.rejoinReplica && !(await isFollowing())) {
    await run(nodes, replica, product.rejoinReplica);
    steps.push(`made ${replica} rejoin`);
    await waitForRest(pair);
  }
  // The replica must be back before the cleanup, which would also start a server that the cluster has given up.
  await pair.waitOn(replica, product.isFollowing);
  if (await succeeds(nodes, primary, "crm_mon -1 | grep 'Failed Resource Actions'")) {
    await run(nodes, primary, 'pcs resource cleanup');
    steps.push('pcs resource cleanup');
    await waitForRest(pair);
  }
  await waitUntilProtected(pair, primary);
  return steps.join('; ');
}
