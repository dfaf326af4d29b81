import assert from 'node:assert/strict';
import { waitForReaction, waitForRest } from './cluster-rest.ts';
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
import { endOverload } from './overload.ts';
import { checkCommand, waitUntilProtected } from './pacemaker-events.ts';
import { endPostgresqlFaults } from './postgresql-faults.ts';
import { isReplicaFault } from './sequence.ts';
import { endServerFaults } from './server-faults.ts';
import { mayNeedAdministrator, type Situation } from './situation.ts';

/** Tells whether the steps of a repair include the command that promotes a copy which is not known to be current. */
export const acceptsLoss = (steps: string): boolean => steps.includes('--update accepted');

export async function endLoads(pair: DataPair): Promise<void> {
  endOverload(pair);
  if (pair.product.pace.protocol === 'postgresql') await endPostgresqlFaults(pair);
}

/** Brings back a primary, and returns the steps of the manual that were needed. */
async function restorePrimary(pair: DataPair, last: NodeName, situation: Situation): Promise<string[]> {
  const { nodes } = pair;
  if ((await pair.findHolders()).length > 0) return [];
  // A server that could not start is tried again after a minute. Once both run, the cluster decides within seconds.
  const mayWait = mayNeedAdministrator(situation);
  if (mayWait) for (const node of nodeNames) await pair.waitOn(node, 'redis-cli info | grep ^loading:0');
  if (await succeedsInTime(pair.waitForWrites(mayWait ? 12 : 100))) return [];
  const { stdout } = await nodes.tryRun(last, checkCommand);
  const [, command] = /run: (.*--update accepted.*)/.exec(stdout) ?? [];
  assert.ok(command, `there is no primary, and check.sh has no command for that:\n${stdout}`);
  await run(nodes, last, command);
  await pair.waitForWrites();
  return [command];
}

/**
 * Ends all faults, and follows the manual until the pair works and has the same data on both nodes.
 * @returns the steps that were needed.
 */
export async function repairPair(
  pair: DataPair,
  lastPrimary: NodeName,
  situation: Situation,
): Promise<string> {
  const { nodes, product } = pair;
  await unblockReplication(nodes);
  await endLoads(pair);
  // TCP repeats a lost packet at growing intervals, so a new connection is faster than the stalled one.
  if (product.faults && situation.round.some(isReplicaFault))
    await nodes.tryRun(peerOf(lastPrimary), product.closeReplication);
  await endServerFaults(pair);
  await Promise.all(nodeNames.map(async (node) => (await nodes.isOn(node)) || nodes.powerOn(node)));
  await runOnBoth(nodes, `rm -f ${checkFailureFile}`);
  await waitForRest(pair, situation.round.includes('fail-check') ? undefined : 2500);
  const steps = await restorePrimary(pair, lastPrimary, situation);
  const [primary = lastPrimary] = await pair.findHolders();
  const replica = peerOf(primary);
  const isFollowing = async (): Promise<boolean> =>
    (await succeeds(nodes, replica, product.identifyServer)) &&
    succeedsInTime(pair.waitOn(replica, product.isFollowing, 20));
  if (product.rejoinReplica && !(await isFollowing())) {
    await run(nodes, replica, `${product.rejoinReplica}\nrm -r main.crashed-*`);
    steps.push(`made ${replica} rejoin`);
  }
  // The replica must be back before the cleanup, which would also start a server that the cluster has given up.
  await pair.waitOn(replica, product.isFollowing);
  if (await succeeds(nodes, primary, "crm_mon -1 | grep 'Failed Resource Actions'")) {
    await run(nodes, primary, 'pcs resource cleanup');
    steps.push('pcs resource cleanup');
    await waitForReaction(pair);
  }
  await waitUntilProtected(pair, primary);
  return steps.join('; ');
}
