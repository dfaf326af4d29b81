import assert from 'node:assert/strict';
import { pause } from '../harness/live-cluster.ts';
import { waitForRest } from './cluster-rest.ts';
import { blockReplication, cutNetwork, healNetwork, type NodeName, peerOf, run } from './data-nodes.ts';
import { checkFailureFile, type DataPair } from './data-pair.ts';
import { lossLimitS } from './judge.ts';
import { updateCluster } from './pacemaker-events.ts';
import { repairPair } from './repair.ts';
import type { EventName } from './sequence.ts';
import { serverFaults } from './server-faults.ts';

/** A replica that has missed the writes of this time cannot be promoted within the limit. */
export const ageingMs = (lossLimitS + 3) * 1000;

/**
 * Causes an event, and may return a remark for the log.
 * @param primary The node that has the primary, or that had it last.
 */
type Cause = (pair: DataPair, primary: NodeName) => Promise<unknown>;

const onReplica =
  (cause: Cause): Cause =>
  (pair, primary) =>
    cause(pair, peerOf(primary));

/** Runs a command of an administrator. It may be refused, but it must not hang. */
async function administer({ nodes, product }: DataPair, node: NodeName, script: string): Promise<string> {
  const { status, stdout } = await nodes.tryRun(
    node,
    `timeout ${240 * product.slowness} bash -e 2>&1`,
    script,
  );
  assert.notEqual(status, 124, `${node}: this command hangs: ${script}`);
  return status === 0 ? '' : `refused: ${stdout.trim().split('\n').at(-1)}`;
}

/** The node stays away until the other one has reacted, as a real machine would. */
const reboot: Cause = async (pair, node) => {
  if (await pair.nodes.isOn(node)) await pair.nodes.shutDown(node);
  await waitForRest(pair);
  await pair.nodes.powerOn(node);
};

/** An upgrade of the package runs this command. */
const restartUnit: Cause = (pair, node) => administer(pair, node, `systemctl restart ${pair.product.unit}`);

export const causes: Readonly<Record<EventName, Cause>> = {
  /** Both servers know that their connection is gone, and cannot open another one. */
  async break({ nodes, product }, primary) {
    await blockReplication(nodes, product.replicationPort);
    for (const node of [primary, peerOf(primary)]) await nodes.tryRun(node, product.closeReplication);
    await pause(ageingMs);
  },
  /** The connection stays open, but carries nothing. */
  async stall({ nodes, product }) {
    await blockReplication(nodes, product.replicationPort);
    await pause(ageingMs);
  },
  /** The next event comes before the cluster must have noticed the stall. */
  async 'short-stall'({ nodes, product }) {
    await blockReplication(nodes, product.replicationPort);
    await pause(3000);
  },
  async 'replica-off'({ nodes }, primary) {
    await nodes.powerOff(peerOf(primary));
    await pause(ageingMs);
  },
  'boot-replica': onReplica(({ nodes }, node) => nodes.powerOn(node)),
  /** The check of keepalived.conf fails on the primary's node, while the server works. */
  async 'fail-check'({ nodes }, primary) {
    await run(nodes, primary, `touch ${checkFailureFile}`);
    // The check must fail twice, at an interval of 2 s.
    await pause(4000);
  },
  move: (pair, primary) => administer(pair, primary, pair.product.moveCommand),
  /** Does what a move does with pcs 0.10, which does not simulate the result first. */
  async ban(pair, primary) {
    const { clone } = pair.product;
    const remark = await administer(pair, primary, `crm_resource --ban --promoted -r ${clone} -N ${primary}`);
    await waitForRest(pair);
    for (const node of [primary, peerOf(primary)])
      await administer(pair, node, `crm_resource --clear -r ${clone}`);
    return remark;
  },
  'reboot-primary': reboot,
  'reboot-replica': onReplica(reboot),
  'kill-primary': ({ nodes }, primary) => nodes.powerOff(primary),
  /** Lasts until a node has been fenced, if both are in the cluster. The quorum device stays on the side of db1. */
  async cut(pair) {
    await cutNetwork(pair.nodes);
    await waitForRest(pair);
    await healNetwork(pair.nodes);
  },
  'restart-primary': restartUnit,
  'restart-replica': onReplica(restartUnit),
  async 'stop-cluster'(pair, primary) {
    const scope = (await pair.nodes.isOn(peerOf(primary))) ? '--all' : '--force';
    const stopped = await administer(pair, primary, `pcs cluster stop ${scope}`);
    return stopped + (await administer(pair, primary, `pcs cluster start ${scope === '--all' ? scope : ''}`));
  },
  ...serverFaults,
  update: updateCluster,
  repair: repairPair,
};
