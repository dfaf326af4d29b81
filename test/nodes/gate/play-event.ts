// Plays one event on the witness and on the migrated pair at the same time.
import { pause } from '../harness/live-cluster.ts';
import { measureOverlapMs, readOutages } from '../harness/request-log.ts';
import { printLine } from '../prove/watch.ts';
import type { GateEvent, Target } from './event.ts';
import { getPeer } from './forms.ts';
import {
  describeTimes,
  getActiveNode,
  judgeRecovery,
  judgeRole,
  judgeRoute,
  judgeServer,
  judgeTimes,
  type PairState,
  patienceMs,
} from './judge.ts';
import type { Pair } from './pair.ts';

/** A cause lasts at least this long, so that both systems notice it. */
export const shortestCauseMs = 7000;
/** With a cloned service, a script takes an idle node out only after this time. The downtime keeps its own limit. */
const graceOfClonesMs = 60_000;
/** Pacemaker remembers a failed action for up to five minutes, and check.sh reports it for that long. */
const longestFailureMs = 330_000;

/** Returns how long a pair may take to react to the cause of an event. */
const getReactionLimitMs = ({ form }: Pair): number =>
  patienceMs + (form.options.includes('--manage-services') ? graceOfClonesMs : 0);

/** Waits until two looks in a row find no fault. Returns the faults that are left when the time is up. */
export async function waitUntilFaultless(
  limitMs: number,
  listFaults: () => Promise<string[]>,
): Promise<string[]> {
  const endMs = Date.now() + limitMs;
  for (let wasFaultless = false; ; await pause(1000)) {
    const faults = await listFaults();
    if (faults.length === 0 ? wasFaultless : Date.now() > endMs) return faults;
    wasFaultless = faults.length === 0;
  }
}

const judgeRecoveryOfPair = ({ form }: Pair, state: PairState): string[] =>
  judgeRecovery(state, !form.listInstanceLines('lb1').flat().includes('nopreempt'));

export const waitForRecovery = (pair: Pair): Promise<string[]> =>
  waitUntilFaultless(3 * patienceMs, async () => {
    const state = await pair.readState();
    return [...judgeRecoveryOfPair(pair, state), ...judgeRoute(state)];
  });

/** The route of the witness is not judged, because a killed Keepalived leaves it on the node that was MASTER. */
const waitForWitness = (witness: Pair, event: GateEvent): Promise<string[]> =>
  waitUntilFaultless(3 * patienceMs, async () => {
    const faults = judgeRecoveryOfPair(witness, await witness.readState());
    // After a partition, the MASTER announces nothing if its peer yields before it has sent an advert. The client
    // would then keep the wrong node for 20 minutes.
    if (faults.length > 0 && event.hasLongNeighbourCache)
      await witness.cluster.run('client', 'ip neigh flush dev eth0');
    return faults;
  });

/** True if resources have failed, and none of these failures should have expired by now. */
async function hasOnlyRecentFailures({ cluster }: Pair, node: string): Promise<boolean> {
  const dates = `crm_mon -1f | sed -n "s/.*last-failure='\\([^']*\\)'.*/\\1/p" | date -f - +%s`;
  const timesS = (await cluster.run(node, dates)).match(/\d+/g);
  return timesS?.every((timeS) => Date.now() - Number(timeS) * 1000 < longestFailureMs) ?? false;
}

export async function waitForCheckScript(pair: Pair, node: string): Promise<string[]> {
  for (const beganMs = Date.now(); ; await pause(5000)) {
    const { status, stdout } = await pair.runStoredScript(node, 'check.sh');
    if (status === 0) return [];
    // For ten minutes, check.sh rightly reports a unit that the events have made crash three times.
    const findings = stdout
      .match(/^NOT OK.*/gm)
      ?.filter((line) => !line.endsWith(' keeps crashing.'))
      .join();
    const hasOnlyFailedActions = findings === 'NOT OK  actions have failed.';
    if (findings === '' || (hasOnlyFailedActions && (await hasOnlyRecentFailures(pair, node)))) return [];
    const limitMs = hasOnlyFailedActions || /Failed Resource/.test(stdout) ? longestFailureMs : patienceMs;
    if (Date.now() - beganMs > limitMs) return [`check.sh says on ${node}:\n${stdout}`];
  }
}

/** A pair, and its nodes that an event hits. With nopreempt, these can differ between the pairs. */
interface Side {
  readonly pair: Pair;
  readonly hit: readonly string[];
  /** This node must serve if an event disables one node. */
  readonly server: string;
}

async function chooseNodes(pair: Pair, target: Target): Promise<Side> {
  const active = getActiveNode(await pair.readState());
  const hit = { active: [active], other: [getPeer(active)], both: pair.nodes }[target];
  return { pair, hit, server: target === 'active' ? getPeer(active) : active };
}

async function judgeDuringCause(event: GateEvent, witness: Side, tested: Side): Promise<string[]> {
  const [expected, state] = await Promise.all([witness.pair.readState(), tested.pair.readState()]);
  const faults = state.vips
    .filter(({ server }, index) => !server && expected.vips[index]?.server)
    .map(({ vip }) => `${vip} answers only with Keepalived`);
  if (event.forbidsSplitBrain)
    for (const { vip, holders } of state.vips)
      if (holders.length > 1) faults.push(`${vip} is on ${holders.join(' and ')}`);
  if (event.disablesNode && tested.hit.length === 1)
    faults.push(
      ...judgeServer(expected, witness.server).map((fault) => `with Keepalived, ${fault}`),
      ...judgeServer(state, tested.server),
    );
  faults.push(
    ...judgeServer({ ...state, vips: state.vips.filter(({ vip }) => vip === event.movedVip) }, tested.server),
  );
  for (const { pair, hit } of [witness, tested])
    for (const fault of (await event.listFaults?.(pair, hit[0] ?? '')) ?? [])
      faults.push(pair.isMigrated ? fault : `with Keepalived, ${fault}`);
  // When Keepalived stops, it can kill its own STOP script before that has written the role.
  const roles = witness.hit.map((one) => (expected.nodesOut.includes(one) ? 'STOP' : expected.roles[one]));
  for (const [at, one] of tested.hit.entries())
    if (event.comparesRole) faults.push(...judgeRole(state, one, roles[at]));
  return faults;
}

async function judgeFinding({ finding }: GateEvent, { pair, hit: [node = ''] }: Side): Promise<string[]> {
  if (!finding) return [];
  const { stdout } = await pair.runStoredScript(node, 'check.sh');
  const namesCause = finding.test(/^NOT OK.*/m.exec(stdout)?.[0] ?? '');
  return namesCause && !/unstandby|systemctl start/.test(stdout) ? [] : [`check.sh misleads:\n${stdout}`];
}

/** Starts Keepalived where it has stopped. Only then does the cluster get a command too, which check.sh must print. */
async function letNodesIn(witness: Side, { pair, hit }: Side): Promise<void> {
  const { nodesOut } = await witness.pair.readState();
  const allowed = hit.filter((_, index) => nodesOut.includes(witness.hit[index] ?? ''));
  if (allowed.length === 0) return;
  const { stdout } = await pair.runStoredScript('lb1', 'check.sh');
  const advised = allowed.map((node) => `pcs node unstandby ${node}`).filter((line) => stdout.includes(line));
  await Promise.all([
    ...nodesOut.map((node) => witness.pair.cluster.run(node, 'systemctl start keepalived')),
    pair.cluster.run('lb1', advised.join('\n')),
  ]);
}

async function measureDowntimeMs({ cluster, form }: Pair, sinceMs: number): Promise<number[]> {
  const listOutages = await readOutages(cluster);
  return form.services.map(({ vip }) => measureOverlapMs(sinceMs, listOutages(vip)));
}

async function compareTimes(
  event: GateEvent,
  witness: Pair,
  tested: Pair,
  sinceMs: number,
): Promise<string[]> {
  const [before, after] = [
    await measureDowntimeMs(witness, sinceMs),
    await measureDowntimeMs(tested, sinceMs),
  ];
  const rows = tested.form.services.map(({ vip }, index): [string, number, number] => [
    `downtime of ${vip}`,
    before[index] ?? 0,
    after[index] ?? 0,
  ]);
  const shutdowns: typeof rows =
    tested.shutdownMs > 0 ? [['shutdown', witness.shutdownMs, tested.shutdownMs]] : [];
  printLine(`        ${[...rows, ...shutdowns].map((row) => describeTimes(...row)).join(', ')}`);
  return [
    ...rows.flatMap((row) => judgeTimes(...row, event.ceilingMs)),
    ...shutdowns.flatMap((row) => judgeTimes(...row, tested.form.ceilingsMs?.['shutdown'])),
  ];
}

async function setNeighbourLifetime(pairs: readonly Pair[], seconds: number): Promise<void> {
  const script = `for table in arp ndisc; do ip ntable change name \${table}_cache dev eth0 base_reachable ${seconds * 1000}; done
    ip neigh flush dev eth0; sleep 1`;
  await Promise.all(pairs.map(({ cluster }) => cluster.run('client', script)));
}

/** Returns the faults of the migrated pair. Throws if Keepalived itself does not recover. */
export async function playEvent(
  event: GateEvent,
  target: Target,
  witness: Pair,
  tested: Pair,
): Promise<string[]> {
  const sides = await Promise.all([chooseNodes(witness, target), chooseNodes(tested, target)]);
  const applyStep = (step: GateEvent['repair']): Promise<unknown> =>
    Promise.all(sides.flatMap(({ pair, hit }) => hit.map((node) => step?.(pair, node))));
  for (const { pair } of sides) pair.shutdownMs = 0;
  if (event.hasLongNeighbourCache) await setNeighbourLifetime([witness, tested], 1200);
  const sinceMs = Date.now();

  await applyStep(event.cause);
  await pause(shortestCauseMs);
  const during = await waitUntilFaultless(getReactionLimitMs(tested), () =>
    judgeDuringCause(event, ...sides),
  );
  during.push(...(await judgeFinding(event, sides[1])));

  await applyStep(event.repair);
  await letNodesIn(...sides);
  const [ofWitness, after] = await Promise.all([waitForWitness(witness, event), waitForRecovery(tested)]);
  if (ofWitness.length > 0) throw new Error(`Keepalived does not recover: ${ofWitness.join('; ')}`);
  const [node = ''] = sides[1].hit;
  if (after.length === 0) after.push(...(await waitForCheckScript(tested, node)));
  if (event.inspection)
    after.push(...((await tested.cluster.run(node, event.inspection)).match(/.+/g) ?? []));
  if (event.hasLongNeighbourCache) await setNeighbourLifetime([witness, tested], 30);
  return [
    ...during.map((fault) => `before the repair, ${fault}`),
    ...after.map((fault) => `after the repair, ${fault}`),
    ...(await compareTimes(event, witness, tested, sinceMs)),
  ];
}
