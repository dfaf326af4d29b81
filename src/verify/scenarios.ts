import {
  after,
  type ClusterEvent,
  type Conditions,
  type ElectionGroup,
  happens,
  listChecksWithEffectiveWeights,
  type TrackedObject,
  usualConditions,
} from '../keepalived/election.ts';
import { simulatedCauses } from './simulated-events.ts';

/** A sequence of events. The cluster reaches a stable state after each event. */
export type Scenario = readonly ClusterEvent[];

/** A failure, and the event that recovers from it. */
export interface Change {
  readonly breaks: ClusterEvent;
  readonly heals: ClusterEvent;
}

export interface ScenarioOptions {
  /** The minimum number of scenarios. Random scenarios are added until it is reached. */
  readonly count: number;
  /**
   * The limit on the number of scenarios. Scenarios with two failures are left out at random to meet it. Scenarios with
   * one failure are always simulated, even if they exceed the limit. By default, there is no limit.
   */
  readonly most?: number;
  readonly seed: number;
  /** Limits the simulation to this many randomly chosen failures, such as "lb1 dies". By default, there is no limit. */
  readonly changes?: number;
}

/**
 * Chooses the failure scenarios to simulate. The same options always give the same scenarios, in this order:
 * 1. Every single failure.
 * 2. Every pair of failures, in both orders.
 * 3. Every set of three or more failures, unless there are too many sets.
 * 4. Random sequences of events.
 * @returns The scenarios, and the number of pairs that were left out to stay within `options.most`.
 */
export function chooseFailureScenarios(groups: readonly ElectionGroup[], options: ScenarioOptions) {
  const { count, most = Number.POSITIVE_INFINITY, seed } = options;
  const random = createRandomGenerator(seed);
  const all = removeDuplicateFailures([...changesOf(groups), ...listFailuresOfUntrackedInterfaces(groups)]);
  const changes = options.changes === undefined ? all : shuffleList(all, random).slice(0, options.changes);
  const singleFailures = listSingleFailureScenarios(changes);
  const doubleFailures = listDoubleFailureScenarios(changes);
  const room = Math.max(0, most - singleFailures.length);
  const chosen =
    doubleFailures.length > room ? shuffleList(doubleFailures, random).slice(0, room) : doubleFailures;
  const multipleFailures = listMultipleFailureScenarios(changes, count / 4).slice(0, room - chosen.length);
  const scenarios = [...singleFailures, ...chosen, ...multipleFailures];
  while (scenarios.length < count) scenarios.push(createRandomScenario(changes, random));
  return { scenarios, pairsLeftOut: doubleFailures.length - chosen.length };
}

/**
 * Lists all failures that can affect the given VRRP elections. A failure can hit a whole node, or a tracked script,
 * interface, file, process or BFD session.
 */
export function changesOf(groups: readonly ElectionGroup[]): Change[] {
  const contenders = groups.flatMap((group) => group.contenders);
  const nodes = [...new Set(contenders.map(({ node }) => node))];
  const deaths = nodes.map((node): Change => simulatedCauses.death(node));
  const failures = contenders.flatMap((contender) =>
    contender.members
      .flatMap((member) => listChecksWithEffectiveWeights(contender, member))
      .flatMap((object) => listFailuresOfTrackedObject(contender.node, object)),
  );
  return removeDuplicateFailures([...deaths, ...failures]);
}

/**
 * Lists failures of links that Keepalived does not track, so that `verify` detects a plan that wrongly reacts to them.
 */
function listFailuresOfUntrackedInterfaces(groups: readonly ElectionGroup[]): Change[] {
  return groups
    .flatMap((group) => group.contenders)
    .flatMap(({ node, members }) =>
      members
        .flatMap(({ untrackedLinks = [] }) => untrackedLinks)
        .flatMap((name) => listFailuresOfTrackedObject(node, { kind: 'interface', name, weight: 0 })),
    );
}

/** Removes duplicate failures, which occur when several instances track the same object. */
function removeDuplicateFailures(changes: readonly Change[]): Change[] {
  return [...new Map(changes.map((change) => [JSON.stringify(change), change])).values()];
}

function listFailuresOfTrackedObject(
  node: string,
  { kind, name, weight, isNeverUp }: Pick<TrackedObject, 'kind' | 'name' | 'weight' | 'isNeverUp'>,
): Change[] {
  if (isNeverUp) return [];
  const object = { kind, name };
  if (kind !== 'file') return [simulatedCauses[kind === 'interface' ? 'link' : 'check'](node, { object })];
  // Test a track_file with four values: 1, a typical value (20), a value large enough to cause FAULT, and a negative
  // value (-20).
  const values = [...new Set([1, 20, weight === 0 ? 1 : Math.ceil(254 / Math.abs(weight))])];
  return [...values, -20].map((value) => simulatedCauses.check(node, { object, value }));
}

function listSingleFailureScenarios(changes: readonly Change[]): Scenario[] {
  return changes.flatMap(({ breaks, heals }) => {
    const leaves: Scenario[] =
      breaks.kind === 'dies' ? [[simulatedCauses.leave(breaks.node).breaks, heals]] : [];
    return [[breaks, heals], ...leaves];
  });
}

function listDoubleFailureScenarios(changes: readonly Change[]): Scenario[] {
  return changes.flatMap((first) =>
    changes.flatMap((second) => {
      if (first === second) return [];
      const both = [first.breaks, second.breaks];
      return [
        [...both, first.heals, second.heals],
        [...both, second.heals, first.heals],
      ].filter(isScenarioPossible);
    }),
  );
}

/**
 * Returns a scenario for every combination of three or more failures. Returns an empty list if there would be too many
 * combinations to simulate.
 */
function listMultipleFailureScenarios(changes: readonly Change[], maxSubsets: number): Scenario[] {
  if (2 ** changes.length > maxSubsets) return [];
  return listSubsets(changes)
    .filter((chosen) => chosen.length > 2)
    .map((chosen) => [...chosen.map(({ breaks }) => breaks), ...chosen.map(({ heals }) => heals)])
    .filter(isScenarioPossible);
}

/** Returns all subsets of a list, including the empty one. */
export function listSubsets<T>(list: readonly T[]): T[][] {
  return Array.from({ length: 2 ** list.length }, (_, choice) =>
    list.filter((_item, index) => (choice >> index) & 1),
  );
}

function isScenarioPossible(scenario: Scenario): boolean {
  return dropEventsThatCannotHappen(scenario).length === scenario.length;
}

/** Removes impossible events from a scenario, such as the recovery of a node that has not failed. */
export function dropEventsThatCannotHappen(scenario: Scenario): Scenario {
  let conditions: Conditions = usualConditions;
  return scenario.filter((event) => {
    const possible = happens(conditions, event);
    if (possible) conditions = after(conditions, event);
    return possible;
  });
}

/**
 * Creates a random sequence of 4 to 12 failures and recoveries. Events that cannot happen, such as the recovery of a
 * healthy node, are skipped.
 */
function createRandomScenario(changes: readonly Change[], random: () => number): Scenario {
  const events: ClusterEvent[] = [];
  let conditions: Conditions = usualConditions;
  const length = 4 + Math.floor(random() * 9);
  for (let tries = 0; events.length < length && tries < 100; tries++) {
    const change = changes[Math.floor(random() * changes.length)];
    if (!change) break;
    const event = random() < 0.5 ? change.breaks : change.heals;
    if (!happens(conditions, event)) continue;
    conditions = after(conditions, event);
    events.push(event);
  }
  return events;
}

function shuffleList<T>(list: readonly T[], random: () => number): T[] {
  return list
    .map((item) => ({ item, place: random() }))
    .sort((a, b) => a.place - b.place)
    .map(({ item }) => item);
}

/** Returns a Mulberry32 random number generator, which gives the same sequence on every platform. */
function createRandomGenerator(seed: number): () => number {
  let state = seed >>> 0;
  return () => {
    state = (state + 0x6d2b79f5) >>> 0;
    let mixed = Math.imul(state ^ (state >>> 15), state | 1);
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 4294967296;
  };
}
