import type { Diagnostic } from '../../grammar/source/diagnostic.ts';
import {
  activeNodesIn,
  type ClusterEvent,
  type Conditions,
  conditionsFor,
  type ElectionGroup,
  type Masters,
  type Settled,
  settle,
} from '../keepalived/election.ts';
import { contentsOf, servicesOf } from '../plan/contents.ts';
import type { Plan } from '../plan/plan.ts';
import { announcedDeviations, type Deviation, instanceOf } from './deviations.ts';
import { choicesOf, possibleEvents, type Scenario } from './scenarios.ts';

/** Where Pacemaker runs a group. */
export interface Placement {
  /** Nodes on which any of its members is up, sorted. */
  readonly nodes: readonly string[];
  /** All members are up on the one node, or none anywhere; services of kp2pcm.yaml may be missing. */
  readonly whole: boolean;
  /** Those that follow the addresses are down, and the addresses up without them. */
  readonly lacksService: boolean;
}

/** A state in which Pacemaker has nothing left to do. */
export interface PacemakerState {
  readonly conditions: Conditions;
  /** By the group's id. */
  readonly placements: ReadonlyMap<string, Placement>;
  /** Where they were first, if a node has just started: its agents had not reported yet. */
  readonly early?: ReadonlyMap<string, Placement>;
}

/** Pacemaker's scheduler, which simulates one state after the other. */
export interface Scheduler {
  /** All nodes up and every check passed. */
  start(): PacemakerState | Promise<PacemakerState>;
  next(
    before: PacemakerState,
    event: ClusterEvent,
    options: { quorate: boolean },
  ): PacemakerState | Promise<PacemakerState>;
}

/** Who has the addresses: without quorum Pacemaker also counts a node that died, since it cannot fence it. */
export function holdersOf({ nodes }: Placement, { away }: Conditions): string[] {
  return nodes.filter((node) => !away.has(node));
}

/** One text for equal placements. */
export function placementKey({ nodes, whole, lacksService }: Placement): string {
  return `${nodes.join('+')}${whole && !lacksService ? '' : ' in part'}`;
}

/** Where the groups are after a run of crm_simulate, from its output under the last heading, the same in all versions. */
export function placementsIn(output: string, plan: Plan): Map<string, Placement> {
  const heading = output.search(/^Revised cluster status:/im);
  if (heading < 0) throw new Error(`crm_simulate did not print the result:\n${output}`);
  const places = runningIn(output.slice(heading));
  const names = plan.nodes.map(({ name }) => name);
  const services = new Set(servicesOf(plan).map(({ id }) => id));
  return new Map(
    contentsOf(plan).groups.map(({ id, members }) => {
      const missing = members.filter((member) => services.has(member) && !places.has(member));
      const perMember = members
        .filter((member) => !missing.includes(member))
        .map((member) => places.get(member) ?? []);
      const found = names.filter((name) => perMember.some((on) => on.includes(name)));
      const whole = found.length === 0 || perMember.every((on) => on.length === 1 && on[0] === found[0]);
      const lacksService = found.length > 0 && missing.length > 0;
      return [id, { nodes: found.sort(), whole, lacksService }];
    }),
  );
}

/** `vip-192.0.2.10 (ocf:heartbeat:IPaddr2): Started lb1`, a unit as `squid (systemd:squid)`, with more or less around it; a blocked one in brackets. */
function runningIn(status: string): Map<string, string[]> {
  const found = new Map<string, string[]>();
  for (const line of status.split('\n')) {
    const [, resource, where] =
      /^[\s*|]*(\S+)\s+\((?:ocf|systemd|service|lsb):[^)]*\):\s+Started\s+(.*)$/.exec(line) ?? [];
    if (resource === undefined || where === undefined) continue;
    const nodes = where.replace(/\(.*?\)/g, ' ').split(/[\s[\],]+/);
    found.set(resource, [...(found.get(resource) ?? []), ...nodes.filter((word) => word !== '')]);
  }
  return found;
}

/** A failover group with its counterpart in the plan. */
interface ComparedGroup {
  readonly election: ElectionGroup;
  /** Id of the Pacemaker group. */
  readonly id: string;
  readonly deviations: readonly Deviation[];
}

/** What was seen of a group after an event. */
interface Seen {
  readonly conditions: Conditions;
  readonly placement: Placement;
  /** Where it was before, and where it went while a node that has just started had not reported. */
  readonly start?: { readonly before: readonly string[]; readonly early: Placement };
}

/** A step at which Pacemaker did something that Keepalived does not. */
interface Divergence {
  /** The nodes on which Keepalived might have the addresses then, each a list of nodes. */
  readonly expected: readonly (readonly string[])[];
  readonly found: Placement;
  /** It is over when all checks of the node that has just started have reported. */
  readonly isEarly: boolean;
  /** Where both had the group before. */
  readonly before: readonly string[];
  /** The announcements that explain it, the fewest that do; undefined if none do. */
  readonly announcedBy: readonly Deviation[] | undefined;
}

/** What Keepalived's next step depends on. */
type Standing = Pick<Settled, 'masters' | 'stopped'>;

/** Follows one group from event to event in both worlds. */
export class GroupHistory {
  readonly group: ComparedGroup;
  /** False after a difference that nothing explains, or where Keepalived itself never settles. */
  continues = true;
  private readonly seen: Seen[] = [];
  private explanation: readonly Deviation[] = [];
  private belief: readonly Standing[] = [{ masters: [] }];

  constructor(group: ComparedGroup) {
    this.group = group;
  }

  /** Where the group was seen last. */
  get before(): readonly string[] {
    return this.seen.at(-1)?.placement.nodes ?? [];
  }

  /** The nodes on which Keepalived might have the addresses under these conditions, as far as this history shows. */
  expected(conditions: Conditions): readonly (readonly string[])[] {
    const election = explained(this.group, this.explanation);
    return nodesIn(election, follow(this.belief, election, conditions, this.seen.at(-1)?.conditions));
  }

  /**
   * @param early where Pacemaker had the group until all checks of a node that has just started had reported
   * @returns the divergence, if this step is the first that the explanation so far does not cover
   */
  step(conditions: Conditions, placement: Placement, early?: Placement): Divergence | undefined {
    const { before } = this;
    const index = this.seen.push({ conditions, placement, ...(early && { start: { before, early } }) }) - 1;
    const election = explained(this.group, this.explanation);
    const { possible, agreeing, isEarly } = this.judge(index, this.belief, election, this.explanation);
    if (possible.length === 0) this.continues = false;
    else if (agreeing.length > 0) this.belief = agreeing;
    else {
      const expected = nodesIn(election, possible);
      const announcedBy = this.explain();
      if (!announcedBy) this.continues = false;
      return { expected, found: (isEarly && early) || placement, isEarly, before, announcedBy };
    }
    return undefined;
  }

  /** The possible results of Keepalived at an event, and which of them was seen. */
  private judge(
    index: number,
    belief: readonly Standing[],
    election: ElectionGroup,
    explanation: readonly Deviation[],
  ) {
    const seen = this.seen[index];
    if (!seen) throw new RangeError('nothing was seen then');
    const { conditions, placement, start } = seen;
    const possible = follow(belief, election, conditions, this.seen[index - 1]?.conditions);
    const isEarly = start !== undefined && !waits(election, possible, start, explanation);
    const agreeing = possible.filter(
      ({ masters }) => !isEarly && agrees(election, masters, placement, explanation),
    );
    return { possible, agreeing, isEarly };
  }

  /** Looks for the fewest announcements under which all that was seen is what Keepalived would do. */
  private explain(): readonly Deviation[] | undefined {
    const bySize = choicesOf(this.group.deviations).sort((a, b) => a.length - b.length);
    for (const chosen of bySize) {
      const election = explained(this.group, chosen);
      let belief: readonly Standing[] = [{ masters: [] }];
      for (const index of this.seen.keys()) belief = this.judge(index, belief, election, chosen).agreeing;
      if (belief.length === 0) continue;
      this.belief = belief;
      this.explanation = chosen;
      return chosen;
    }
    return undefined;
  }
}

function explained({ election }: ComparedGroup, deviations: readonly Deviation[]): ElectionGroup {
  return deviations.reduce((group, { applied }) => applied(group), election);
}

function follow(
  belief: readonly Standing[],
  election: ElectionGroup,
  conditions: Conditions,
  last?: Conditions,
): readonly Standing[] {
  const started = [...(last?.away ?? [])].filter((node) => !conditions.away.has(node));
  const next = belief.flatMap(({ masters, stopped }) =>
    settle(election, conditionsFor(election, stopped, conditions, last), masters, { started }),
  );
  return [...new Map(next.map((end) => [`${end.masters} ${[...(end.stopped ?? [])]}`, end])).values()];
}

function agrees(
  election: ElectionGroup,
  masters: Masters,
  { nodes, whole, lacksService }: Placement,
  explanation: readonly Deviation[],
): boolean {
  const holders = activeNodesIn(election, masters);
  if (lacksService) return holders.length === 0 && explanation.some(({ withoutService }) => withoutService);
  return whole && holders.join() === nodes.join();
}

/**
 * When Keepalived starts, it takes nothing from a master during three advert intervals, nor, with weight 0, before the first
 * successful check: until then the group stays where it was, or moves directly to its final node. If no node has it, one must
 * take it without waiting for a check result, which may never come.
 */
function waits(
  election: ElectionGroup,
  possible: readonly Standing[],
  { before, early }: NonNullable<Seen['start']>,
  explanation: readonly Deviation[],
): boolean {
  if (before.length === 0 ? early.nodes.length > 0 : early.nodes.join() === before.join()) return true;
  return possible.some(({ masters }) => agrees(election, masters, early, explanation));
}

/** The nodes that have the addresses, for each different result. */
function nodesIn(election: ElectionGroup, possible: readonly Standing[]): (readonly string[])[] {
  const lists = possible.map(({ masters }) => activeNodesIn(election, masters));
  return [...new Map(lists.map((list) => [list.join(), list])).values()];
}

/** A translation, as far as it can be measured. */
export interface VerificationSubject {
  readonly plan: Plan;
  readonly elections: readonly ElectionGroup[];
  readonly diagnostics: readonly Diagnostic[];
}

/** A kind of difference, with the shortest scenario that shows it. */
export interface Difference extends Divergence {
  /** Id of the Pacemaker group. */
  readonly group: string;
  readonly election: ElectionGroup;
  readonly scenario: Scenario;
  /** Without a majority of nodes Pacemaker stops everything: the plan's quorum policy announces it. */
  readonly isMinority: boolean;
  /** In how many scenarios it was seen. */
  readonly count: number;
}

export interface Verification {
  readonly scenarios: number;
  /** States of a group that were compared. */
  readonly compared: number;
  readonly differences: readonly Difference[];
  /** Instances whose addresses are in other groups, so that there is nothing to compare. */
  readonly leftOut: readonly string[];
  /** Groups that Pacemaker can start on no node, although nothing has failed. */
  readonly neverStarted: readonly string[];
}

/** Simulates scenarios with both, and collects the differences. */
export class Comparison {
  private readonly groups: readonly ComparedGroup[];
  private readonly subject: VerificationSubject;
  private readonly scheduler: Scheduler;
  private readonly found = new Map<string, Difference>();
  private readonly neverStarted = new Set<string>();
  private scenarios = 0;
  private compared = 0;

  constructor(subject: VerificationSubject, scheduler: Scheduler) {
    this.subject = subject;
    this.scheduler = scheduler;
    const { plan, elections } = subject;
    const following = new Set(plan.followed?.map(({ group }) => group));
    this.groups = plan.instances.flatMap((instance) => {
      const election = elections.find((group) => instanceOf(group, plan) === instance);
      if (!election || following.has(instance.group)) return [];
      return { election, id: instance.group, deviations: announcedDeviations(election, instance, subject) };
    });
  }

  /**
   * Simulates scenarios, several at a time, and records new or shorter differences in their order.
   *
   * @param progress told after each of them
   */
  async playAll(
    scenarios: Iterable<Scenario>,
    jobs: number,
    progress: (played: number) => void = () => {},
  ): Promise<void> {
    const shown: Map<string, Difference>[] = [];
    let played = 0;
    const waiting = [...scenarios].entries();
    const work = async () => {
      for (const [place, scenario] of waiting) {
        shown[place] = await this.differencesIn(scenario);
        progress(++played);
      }
    };
    await Promise.all(Array.from({ length: jobs }, work));
    this.scenarios += played;
    for (const [key, difference] of shown.flatMap((differences) => [...differences])) {
      const known = this.found.get(key);
      const isShorter = !known || difference.scenario.length < known.scenario.length;
      const shortest = isShorter ? await this.shortened(key, difference) : known;
      this.found.set(key, { ...shortest, count: (known?.count ?? 0) + 1 });
    }
  }

  result(): Verification {
    const names = new Set(this.groups.map(({ election }) => election.name));
    return {
      scenarios: this.scenarios,
      compared: this.compared,
      differences: [...this.found.values()],
      leftOut: this.subject.elections.map(({ name }) => name).filter((name) => !names.has(name)),
      neverStarted: [...this.neverStarted],
    };
  }

  /** The first difference of each kind in a scenario, with the events up to it. */
  private async differencesIn(scenario: Scenario): Promise<Map<string, Difference>> {
    const differences = new Map<string, Difference>();
    const histories = this.groups.map((group) => new GroupHistory(group));
    const compare = (state: PacemakerState, events: Scenario) => {
      for (const history of histories.filter(({ continues }) => continues)) {
        const divergence = this.step(history, state);
        if (divergence) note(differences, history.group, divergence, events);
      }
    };
    let state = await this.scheduler.start();
    compare(state, []);
    for (const { before, group } of histories) if (before.length === 0) this.neverStarted.add(group.id);
    for (const [index, event] of scenario.entries()) {
      if (histories.every(({ continues }) => !continues)) break;
      state = await this.scheduler.next(state, event, { quorate: true });
      compare(state, scenario.slice(0, index + 1));
    }
    return differences;
  }

  /** Lets nodes fail until no majority is left, if the plan's policy then stops everything. */
  async playMinority(): Promise<void> {
    const { nodes, cluster } = this.subject.plan;
    if (cluster.quorumPolicy === 'ignore' || nodes.length < 3) return;
    const scenario = nodes
      .slice(0, Math.ceil(nodes.length / 2))
      .map(({ name }) => ({ kind: 'dies', node: name }) as const);
    const histories = this.groups.map((group) => new GroupHistory(group));
    let state = await this.scheduler.start();
    for (const [index, event] of scenario.entries()) {
      for (const history of histories) this.step(history, state);
      const quorate = index < scenario.length - 1;
      state = await this.scheduler.next(state, event, { quorate });
    }
    this.scenarios++;
    for (const history of histories) {
      const placement = state.placements.get(history.group.id);
      const expected = history.expected(state.conditions);
      if (!placement) continue;
      const found = { ...placement, nodes: holdersOf(placement, state.conditions) };
      if (expected.some((holders) => holders.join() === found.nodes.join())) continue;
      const divergence = { expected, found, isEarly: false, announcedBy: [] };
      note(this.found, history.group, { ...divergence, before: history.before }, scenario, true);
    }
  }

  private step(
    history: GroupHistory,
    { conditions, placements, early }: PacemakerState,
  ): Divergence | undefined {
    const placement = placements.get(history.group.id);
    if (!placement) throw new Error(`the scheduler reports nothing about ${history.group.id}`);
    this.compared++;
    return history.step(conditions, placement, early?.get(history.group.id));
  }

  /** Omits one event after the other while the difference remains. */
  private async shortened(key: string, difference: Difference): Promise<Difference> {
    let shortest = difference;
    for (let index = 0; index < shortest.scenario.length; ) {
      const fewer = possibleEvents(shortest.scenario.filter((_, place) => place !== index));
      const shown = (await this.differencesIn(fewer)).get(key);
      if (shown && shown.scenario.length < shortest.scenario.length) {
        shortest = shown;
        index = 0;
      } else index++;
    }
    return shortest;
  }
}

function note(
  differences: Map<string, Difference>,
  { id, election }: ComparedGroup,
  divergence: Divergence,
  scenario: Scenario,
  isMinority = false,
): void {
  const { announcedBy, expected, found, isEarly } = divergence;
  const last = scenario.at(-1);
  const kind = isMinority
    ? 'minority'
    : announcedBy
      ? announcedBy.map(({ code }) => code).join()
      : `${last?.kind ?? 'start'}${isEarly ? ' early' : ''} ${expected.map((nodes) => nodes.join('+')).join('/')} ${placementKey(found)}`;
  const key = `${id} ${kind}`;
  if (!differences.has(key)) {
    differences.set(key, { ...divergence, group: id, election, scenario, isMinority, count: 1 });
  }
}
