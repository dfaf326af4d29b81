import { pause } from '../harness/live-cluster.ts';
import {
  blockReplication,
  cutNetwork,
  healNetwork,
  type NodeName,
  peerOf,
  run,
  unblockReplication,
} from './data-nodes.ts';
import { type DataPair, holdsVip, succeedsInTime } from './data-pair.ts';
import { ageingMs } from './sequence-events.ts';
import { endServerFaults, serverFaults } from './server-faults.ts';

/** How long the network stays cut under Keepalived. Under Pacemaker, the cut ends when a node has been fenced. */
const cutMs = 20_000;

/** If Keepalived has not brought the writes back after this time, the fault is ended by hand. */
const patienceS = 60;

async function resetPair(pair: DataPair, primary: NodeName): Promise<void> {
  const { nodes, product } = pair;
  for (const node of [peerOf(primary), primary]) await run(nodes, node, 'systemctl stop keepalived');
  await product.resetReplication(nodes, primary);
  await pair.startKeepalived(primary);
  await pair.forgetLostWrites(primary);
}

const waitForPromotion = (pair: DataPair, node: NodeName): Promise<void> =>
  pair.waitOn(node, `${holdsVip} && ${pair.product.isPrimary}`);

/** Moves the primary from db1 to db2. */
async function movePrimary(pair: DataPair): Promise<void> {
  await pair.measure('Keepalived: planned move', async () => {
    await run(pair.nodes, 'db1', pair.product.keepalivedMove);
    await waitForPromotion(pair, 'db2');
  });
}

/** Powers db1 off and on. In the end, it is the primary again. */
async function killPrimary(pair: DataPair): Promise<void> {
  await pair.measure('Keepalived: death of the primary', async () => {
    await pair.nodes.powerOff('db1');
    await waitForPromotion(pair, 'db2');
  });
  await pair.measure('Keepalived: its return', async () => {
    await pair.nodes.powerOn('db1');
    await pair.waitOn('db1', 'journalctl -b -u keepalived | grep "Entering BACKUP"');
  });
  await resetPair(pair, 'db1');
}

/** Measures faults of the server on db1, a planned move and a death. In the end, db1 is the primary again. */
export async function playServerFaultsUnderKeepalived(
  pair: DataPair,
  faults: readonly (keyof typeof serverFaults)[],
): Promise<void> {
  for (const fault of faults) {
    await pair.measure(`Keepalived: ${fault}`, async () => {
      await serverFaults[fault](pair, 'db1');
      await pause(2000);
      await succeedsInTime(pair.waitForWrites(patienceS));
      await endServerFaults(pair);
    });
    await resetPair(pair, 'db1');
  }
  await movePrimary(pair);
  await resetPair(pair, 'db1');
  await killPrimary(pair);
}

/**
 * Measures the events under Keepalived and its notify scripts. It expects nothing of them. Several events leave two
 * primaries, so the replication is set up again in between. In the end, db1 is the primary.
 */
export async function playEventsUnderKeepalived(pair: DataPair): Promise<void> {
  const { nodes, product } = pair;
  const reset = (primary: NodeName) => resetPair(pair, primary);
  const cut = (primary: NodeName) =>
    pair.measure(`Keepalived: cut, primary on ${primary}`, async () => {
      await cutNetwork(nodes);
      await Promise.all([waitForPromotion(pair, peerOf(primary)), pause(cutMs)]);
      await healNetwork(nodes);
    });

  await movePrimary(pair);
  await reset('db2');
  await cut('db2');
  await reset('db1');
  await cut('db1');
  await reset('db1');
  await killPrimary(pair);
  await pair.measure('Keepalived: stalled replication, and a reboot of the primary', async () => {
    await blockReplication(nodes, product.replicationPort);
    await pause(ageingMs);
    await nodes.shutDown('db1');
    await waitForPromotion(pair, 'db2');
  });
  await unblockReplication(nodes);
  await nodes.powerOn('db1');
  await reset('db1');
}
