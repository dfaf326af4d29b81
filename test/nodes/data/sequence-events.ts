import assert from 'node:assert/strict';
import { pause } from '../harness/live-cluster.ts';
import { administration } from './administration.ts';
import { waitForReaction } from './cluster-rest.ts';
import {
  blockReplication,
  cutNetwork,
  type DataNodes,
  healNetwork,
  joinNodes,
  type NodeName,
  peerOf,
  run,
  splitNodes,
  unblockReplication,
} from './data-nodes.ts';
import { checkFailureFile, type DataPair, succeedsInTime } from './data-pair.ts';
import { lossLimitS } from './judge.ts';
import { beginOverload } from './overload.ts';
import { checkCommand, updateCluster } from './pacemaker-events.ts';
import { postgresqlFaults } from './postgresql-faults.ts';
import { persistenceChanges } from './redis-persistence.ts';
import { repairPair } from './repair.ts';
import type { EventName } from './sequence.ts';
import { serverFaults } from './server-faults.ts';
import type { Situation } from './situation.ts';
import { switchFaults } from './switch-faults.ts';

/** A replica that has missed the writes of this time cannot be promoted within the limit. */
export const ageingMs = (lossLimitS + 3) * 1000;

/**
 * Causes an event, and may return a remark for the log.
 * @param primary The node that has the primary, or that had it last.
 */
type Cause = (pair: DataPair, primary: NodeName, situation: Situation) => Promise<unknown>;

const onReplica =
  (cause: Cause): Cause =>
  (pair, primary, situation) =>
    cause(pair, peerOf(primary), situation);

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
  await waitForReaction(pair);
  await pair.nodes.powerOn(node);
};

/** A planned move may wait for the replica. The replication therefore returns if the move has not ended after 45 s. */
const withPatience =
  (move: Cause): Cause =>
  (pair, ...rest) => {
    const timer = setTimeout(() => unblockReplication(pair.nodes), 45_000 * pair.product.slowness);
    return move(pair, ...rest).finally(() => clearTimeout(timer));
  };

/** The cut lasts until a node has been fenced, and the other one has reacted. A late second fencing shows too. */
const cutWith =
  (begin: (nodes: DataNodes) => Promise<void>, end: typeof begin): Cause =>
  async (pair, primary) => {
    const { nodes } = pair;
    await begin(nodes);
    await succeedsInTime(
      pair.waitUntil('a node is fenced', 90, async () => {
        await pause(1000);
        return !(await nodes.isOn(primary)) || !(await nodes.isOn(peerOf(primary)));
      }),
    );
    await waitForReaction(pair);
    await end(nodes);
  };

/** An upgrade of the package runs this command. */
const restartUnit: Cause = (pair, node) => administer(pair, node, `systemctl restart ${pair.product.unit}`);

export const causes = {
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
  'short-stall': ({ nodes, product }) => blockReplication(nodes, product.replicationPort),
  /** The replica is old for a moment, and then catches up through the same connection. */
  async 'passing-stall'(pair, primary) {
    await blockReplication(pair.nodes, pair.product.replicationPort);
    await pause(14_000);
    await unblockReplication(pair.nodes);
    await pair.waitForLastWrite(peerOf(primary));
    // A replica is not current before a monitor has seen that.
    await pause(3000);
  },
  /** A pool takes all connections of the primary, and keeps them. A monitor has the time to notice that. */
  'lasting-overload': (pair, primary) => beginOverload(pair, primary, 7),
  async 'replica-off'({ nodes }, primary) {
    await nodes.powerOff(peerOf(primary));
    // The loss of the node and the wait for the cluster's reaction take the rest of the time.
    await pause(ageingMs - 7000);
  },
  'boot-replica': onReplica(({ nodes }, node) => nodes.powerOn(node)),
  /** The check of keepalived.conf fails on the primary's node, while the server works. */
  async 'fail-check'({ nodes }, primary) {
    await run(nodes, primary, `touch ${checkFailureFile}`);
    // The check must fail twice, at an interval of 2 s.
    await pause(4000);
  },
  move: withPatience((pair, primary) => administer(pair, primary, pair.product.moveCommand)),
  /** Does what a move does with pcs 0.10, which does not simulate the result first. */
  ban: withPatience(async (pair, primary) => {
    const { clone } = pair.product;
    const remark = await administer(pair, primary, `crm_resource --ban --promoted -r ${clone} -N ${primary}`);
    await waitForReaction(pair);
    for (const node of [primary, peerOf(primary)])
      await administer(pair, node, `crm_resource --clear -r ${clone}`);
    return remark;
  }),
  'reboot-primary': reboot,
  'reboot-replica': onReplica(reboot),
  'kill-primary': ({ nodes }, primary) => nodes.powerOff(primary),
  /** Each node keeps one client. The quorum device stays on the side of db1. */
  cut: cutWith(cutNetwork, healNetwork),
  /** The nodes lose only each other, so a quorum device must choose between them. */
  split: cutWith(splitNodes, joinNodes),
  'restart-primary': restartUnit,
  'restart-replica': onReplica(restartUnit),
  async 'stop-cluster'(pair, primary) {
    const scope = (await pair.nodes.isOn(peerOf(primary))) ? '--all' : '--force';
    const stopped = await administer(pair, primary, `pcs cluster stop ${scope}`);
    return stopped + (await administer(pair, primary, `pcs cluster start ${scope === '--all' ? scope : ''}`));
  },
  ...administration,
  ...serverFaults,
  ...switchFaults,
  ...postgresqlFaults,
  ...persistenceChanges,
  /** Shows what check.sh says. It must warn of a replay that is behind. */
  async check({ nodes }, primary, { round }) {
    const { stdout } = await nodes.tryRun(primary, `${checkCommand} --brief`);
    if (round.includes('slow-replay')) assert.match(stdout, /^(?:WARNING|CRITICAL).*replay/);
    return stdout.trim();
  },
  update: updateCluster,
  repair: repairPair,
} as const satisfies Record<EventName, Cause>;
