import assert from 'node:assert/strict';
import { waitForRest } from './cluster-rest.ts';
import {
  blockReplication,
  cutNetwork,
  healNetwork,
  type NodeName,
  peerOf,
  run,
  runOnBoth,
  unblockReplication,
} from './data-nodes.ts';
import { type DataPair, holdsVip, type Outcome } from './data-pair.ts';
import { lossLimitS } from './judge.ts';
import { serverFaults } from './server-faults.ts';

const directory = '/root/migration';
const migrateCommand = 'migrate.sh --yes --password-file password';
export const checkCommand = 'bash /var/lib/kp2pcm/cluster/scripts/check.sh';

const buildMigrateCommand = ({ product }: DataPair): string =>
  product.yaml.includes('quorum-device')
    ? `${migrateCommand} --device-password-file password`
    : migrateCommand;

function expectNoLoss({ event, acknowledged, lost }: Outcome): void {
  assert.ok(acknowledged > 0, `${event}: no write was acknowledged`);
  assert.equal(lost, 0, `${event}: acknowledged writes were lost`);
}

/** Runs a script while the clients write. No write may fail, and no server may restart. */
async function runWithoutInterruption(
  pair: DataPair,
  event: string,
  command: string,
  from = directory,
): Promise<string> {
  const [primary = 'db1'] = await pair.findHolders();
  const servers = await runOnBoth(pair.nodes, pair.product.identifyServer);
  let output = '';
  const outcome = await pair.measure(event, async () => {
    const { status, stdout } = await pair.runScript(from, command);
    assert.equal(status, 0, stdout);
    output = stdout;
  });
  expectNoLoss(outcome);
  assert.equal(outcome.failed, 0, `${event}: writes have failed`);
  assert.deepEqual(await runOnBoth(pair.nodes, pair.product.identifyServer), servers);
  await pair.expectHealthyPair(primary);
  return output;
}

/** Shows that preflight finds what the manual's preparation fixes. */
export async function refuseUnpreparedPair(pair: DataPair): Promise<void> {
  await pair.installScripts(directory);
  const { status, stdout } = await pair.runScript(directory, `${migrateCommand} --step preflight`);
  for (const trap of pair.product.traps) assert.match(stdout, trap);
  assert.equal(status, 1);
}

export async function migrate(pair: DataPair): Promise<void> {
  await pair.installScripts(directory);
  await pair.product.prepare(pair.nodes);
  await pair.expectHealthyPair('db1');
  await runWithoutInterruption(pair, 'Pacemaker: migration', buildMigrateCommand(pair));
  const log = await run(pair.nodes, 'db1', 'cat /var/lib/kp2pcm/cluster/migrate.log');
  assert.match(log, / ok +the replica of \S+ on db2 follows the primary$/m);
}

/** Returns the MIGRATION.md of the plan that was applied last. */
export const readReport = ({ nodes }: DataPair): Promise<string> =>
  run(nodes, 'db1', `cat /root/update/MIGRATION.md 2>/dev/null || cat ${directory}/MIGRATION.md`);

/** Runs migrate.sh of these sources on the cluster, which another release may have made. No server may restart. */
export async function updateCluster(pair: DataPair): Promise<void> {
  const servers = await runOnBoth(pair.nodes, pair.product.identifyServer);
  await pair.installScripts('/root/update', { release: '' });
  const { status, stdout } = await pair.runScript('/root/update', buildMigrateCommand(pair));
  assert.equal(status, 0, stdout);
  // The first monitors of the new agents could still cause a restart.
  await waitForRest(pair, 10_000);
  const after = await runOnBoth(pair.nodes, pair.product.identifyServer);
  assert.deepEqual(after, servers, 'the update has restarted a server');
}

/** Waits until the cluster is idle, and would promote the replica if the primary died. */
export const waitUntilPromotable = (pair: DataPair, primary: NodeName, seconds?: number): Promise<void> =>
  pair.waitOn(
    primary,
    `crm_simulate -SL --node-fail ${primary} | grep '[*] Promote ' && ! crm_simulate -SL | grep ' action: '`,
    seconds,
  );

/** Also waits until the replica has the same data. */
export async function waitUntilProtected(pair: DataPair, primary: NodeName): Promise<void> {
  await pair.expectHealthyPair(primary);
  await waitUntilPromotable(pair, primary);
  assert.deepEqual(await pair.findHolders(), [primary]);
}

const waitForPromotion = (pair: DataPair, node: NodeName): Promise<void> =>
  pair.waitOn(node, `${holdsVip} && ${pair.product.isPrimary}`, 120);

async function movePrimary(pair: DataPair, to: NodeName): Promise<void> {
  await waitUntilProtected(pair, peerOf(to));
  expectNoLoss(
    await pair.measure('Pacemaker: planned move', async () => {
      await run(pair.nodes, 'db1', pair.product.moveCommand);
      await waitForPromotion(pair, to);
    }),
  );
  await waitUntilProtected(pair, to);
}

/**
 * Breaks the replication and bans the primary. A database cancels a ban by hand. After any other ban, the cluster must
 * wait, and promote the same node again afterwards.
 */
async function refuseOldReplica(pair: DataPair, primary: NodeName): Promise<void> {
  const { nodes, product } = pair;
  await waitUntilProtected(pair, primary);
  expectNoLoss(
    await pair.measure('Pacemaker: ban of the primary beside an old replica', async () => {
      await blockReplication(nodes, product.replicationPort);
      await runOnBoth(nodes, product.closeReplication);
      await pair.waitOn(
        primary,
        `! crm_simulate -SL --node-fail ${primary} | grep '[*] Promote '`,
        lossLimitS,
      );
      if (product.faults) {
        const banByHand = `crm_resource --ban --promoted -r ${product.clone} -N ${primary}`;
        await run(nodes, primary, `${banByHand}; crm_resource --wait`);
        assert.deepEqual(await pair.findNodes(product.isPrimary), [primary]);
        assert.doesNotMatch(await run(nodes, primary, 'cibadmin --query'), /cli-ban/);
      }
      const ban = `'<rsc_location id="ban" rsc="${product.clone}" role="Promoted" node="${primary}" score="-INFINITY"/>'`;
      await run(nodes, primary, `cibadmin --create -o constraints -X ${ban}; crm_resource --wait`);
      assert.deepEqual(await pair.findNodes(product.isPrimary), []);
      await run(nodes, primary, `cibadmin --delete -X ${ban}`);
      // The replica must stay old until then. A standby that has caught up may rightly be promoted instead.
      await pair.waitOn(primary, product.isPrimary);
      await unblockReplication(nodes);
      await waitForPromotion(pair, primary);
    }),
  );
}

/** The primary must win the fencing race, and the fenced replica must rejoin by itself. */
async function cutWithPrimaryOn(pair: DataPair, primary: NodeName): Promise<void> {
  const { nodes } = pair;
  const replica = peerOf(primary);
  expectNoLoss(
    await pair.measure(`Pacemaker: cut, primary on ${primary}`, async () => {
      await cutNetwork(nodes);
      await pair.waitUntil(
        'a node is fenced',
        90,
        async () => !(await nodes.isOn('db1')) || !(await nodes.isOn('db2')),
      );
      await healNetwork(nodes);
    }),
  );
  assert.ok(await nodes.isOn(primary), 'the primary has lost the fencing race');
  expectNoLoss(
    await pair.measure('Pacemaker: return of the replica', async () => {
      await nodes.powerOn(replica);
      await waitUntilProtected(pair, primary);
    }),
  );
}

/** @returns the outcome of the death, in which asynchronous replication may lose the last writes. */
async function killAndRejoinPrimary(pair: DataPair, primary: NodeName): Promise<Outcome> {
  const { nodes, product } = pair;
  const death = await pair.measure('Pacemaker: death of the primary', async () => {
    await nodes.powerOff(primary);
    await waitForPromotion(pair, peerOf(primary));
  });
  const back = await pair.measure('Pacemaker: its return', async () => {
    await nodes.powerOn(primary);
    await product.rejoinAfterCrash?.(nodes, primary);
    await waitUntilProtected(pair, peerOf(primary));
  });
  expectNoLoss(back);
  assert.equal(back.failed, 0, 'the return of a node has interrupted the service');
  return death;
}

/** Kills the server process on the primary. The pair must get over that by itself. Returns the node of the primary. */
async function crashServerProcess(pair: DataPair, primary: NodeName): Promise<NodeName> {
  if (!pair.product.faults) return primary;
  await pair.measure('Pacemaker: crash of the server process', async () => {
    await serverFaults.crash(pair, primary);
    await pair.waitForWrites();
    await waitForRest(pair);
  });
  const [next = primary] = await pair.findHolders();
  await waitUntilProtected(pair, next);
  return next;
}

/** With the primary on db2, a Keepalived without nopreempt would move the VIP to the replica. */
async function refuseRollbackToReplica(pair: DataPair): Promise<void> {
  await pair.installScripts('/root/preempt', { edit: (text) => text.replace('nopreempt', '') });
  const { status, stdout } = await pair.runScript('/root/preempt', 'rollback.sh --yes');
  assert.match(
    stdout,
    /Keepalived may move \S+ from db2, which has the primary of \S+, to the replica on db1/,
  );
  assert.equal(status, 1);
}

export async function rollBack(pair: DataPair, from = directory): Promise<void> {
  await runWithoutInterruption(pair, 'Pacemaker: rollback', 'rollback.sh --yes', from);
  await expectKeepalived(pair);
}

async function expectKeepalived(pair: DataPair): Promise<void> {
  const states = await runOnBoth(pair.nodes, 'systemctl is-active keepalived pacemaker || true');
  assert.deepEqual(states, Array(2).fill('active\ninactive\n'));
  await pair.product.afterRollback?.(pair.nodes);
}

/** Plays all events after the migration. The primary is on db2 at the rollback, where Keepalived would not put it. */
export async function playEventsUnderPacemaker(pair: DataPair): Promise<void> {
  await migrate(pair);
  await cutWithPrimaryOn(pair, 'db1');
  // db1 has the higher priority, so its return shows that nothing fails back.
  const death = await killAndRejoinPrimary(pair, 'db1');
  if (pair.product.pace.protocol === 'nfs') expectNoLoss(death);
  await cutWithPrimaryOn(pair, 'db2');
  await movePrimary(pair, 'db1');
  if ((await crashServerProcess(pair, 'db1')) === 'db1') await movePrimary(pair, 'db2');
  if (pair.product.pace.protocol === 'redis') await refuseRollbackToReplica(pair);
  await rollBack(pair);
}

/** Migrates Redis with a clone that is not in kp2pcm.yaml. The cluster outlives the rollback, and must leave it alone. */
export async function followOwnClone(pair: DataPair): Promise<void> {
  const { nodes, product } = pair;
  const yaml = product.yaml
    .replace(/^replicated:\n(?: .*\n)+/m, '')
    .replace('follows: redis', 'follows: redis-clone\n    replaced-scripts: [notify_master, notify_backup]');
  await pair.installScripts(directory, { yaml });
  await product.prepare(nodes);
  const created = await pair.runScript(directory, `${migrateCommand} --step prepare,cluster`);
  assert.equal(created.status, 0, created.stdout);
  await run(
    nodes,
    'db1',
    `pcs resource create redis ocf:heartbeat:redis op monitor interval=5s role=Promoted op monitor interval=6s \\
      promotable notify=true is-managed=false`,
  );
  await runWithoutInterruption(pair, 'Own clone: migration', migrateCommand);
  assert.match(await run(nodes, 'db1', 'crm_attribute --name priority-fencing-delay --query'), /value=4s/);
  await movePrimary(pair, 'db2');
  await runWithoutInterruption(pair, 'Own clone: rollback', 'rollback.sh --yes');
  assert.match(await run(nodes, 'db1', 'crm_mon -1'), /redis-clone .*unmanaged/);
}

/** Migrates with KP2PCM_RELEASE. Then updates the cluster and rolls it back with these sources. */
export async function updateAndRollBack(pair: DataPair): Promise<void> {
  await migrate(pair);
  const update = await pair.measure('Pacemaker: update', () => updateCluster(pair));
  expectNoLoss(update);
  assert.equal(update.failed, 0, 'writes have failed during the update');
  await pair.expectHealthyPair('db1');
  await refuseOldReplica(pair, 'db1');
  await waitUntilProtected(pair, 'db1');
  const output = await runWithoutInterruption(
    pair,
    'Pacemaker: archived rollback.sh',
    'rollback.sh --yes 2>&1; echo "exit $?"',
  );
  if (output.endsWith('exit 0\n')) return expectKeepalived(pair);
  // An archived script with another plan ID must name the current one, and change nothing.
  assert.match(output, /\/scripts\/rollback\.sh[\s\S]*exit 1\n$/);
  await rollBack(pair, '/root/update');
}
