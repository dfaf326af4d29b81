import {
  type Conditions,
  type ElectionGroup,
  markChecksFailedIfServiceIsStopped,
} from '../keepalived/election.ts';
import { listMasterNodes, type Masters, type Settled, settle } from '../keepalived/run-election.ts';
import { getResourceLookupTables, servicesOf } from '../plan/contents.ts';
import type { PacemakerState, Placement, Scheduler, VerificationSubject } from '../plan/pacemaker-state.ts';
import { findResourceGroupForElection } from '../plan/placement-model.ts';
import type { Plan } from '../plan/plan.ts';
import { type Deviation, listReportedBehaviourDifferences } from './deviations.ts';
import { listDeviationsOfFollower } from './followed-primary.ts';
import { dropEventsThatCannotHappen, listSubsets, type Scenario } from './scenarios.ts';

/**
 * Returns the nodes on which Pacemaker runs the VIPs, leaving out nodes that are down. Pacemaker still lists a dead
 * node's resources as active if it has no quorum and therefore cannot fence that node.
 */
export function listOnlineNodesThatHoldVips({ nodes }: Placement, { away }: Conditions): string[] {
  return nodes.filter((node) => !away.has(node));
}

/**
 * Formats where a resource group runs as a short string that can serve as a map key, such as `lb1`. If the group does
 * not run completely on one node, ` in part` is appended.
 */
export function formatResourceGroupPlacement({ nodes, whole, lacksService }: Placement): string {
  return `${nodes.join('+')}${whole && !lacksService ? '' : ' in part'}`;
}

/** Parses the placement of each group from the final cluster status in the output of crm_simulate. */
export function parseWhereResourceGroupsRun(output: string, plan: Plan): Map<string, Placement> {
  const heading = output.search(/^Revised cluster status:/im);
  if (heading < 0) throw new Error(`crm_simulate did not print the result:\n${output}`);
  const nodesByResource = parseStartedResources(output.slice(heading));
  const names = plan.nodes.map(({ name }) => name);
  const services = new Set(servicesOf(plan).map(({ id }) => id));
  return new Map(
    getResourceLookupTables(plan).groups.map(({ id, members }) => {
      const missing = members.filter((member) => services.has(member) && !nodesByResource.has(member));
      const perMember = members
        .filter((member) => !missing.includes(member))
        .map((member) => nodesByResource.get(member) ?? []);
      const found = names.filter((name) => perMember.some((on) => on.includes(name)));
      const whole = found.length === 0 || perMember.every((on) => on.length === 1 && on[0] === found[0]);
      const lacksService = found.length > 0 && missing.length > 0;
      return [id, { nodes: found.sort(), whole, lacksService }];
    }),
  );
}

/**
 * Parses Pacemaker's status output, and returns the nodes on which each resource is started.
 * A typical line is `vip-192.0.2.10 (ocf:heartbeat:IPaddr2): Started lb1`. For a blocked resource, the line lists the
 * nodes in brackets.
 */
function parseStartedResources(status: string): Map<string, string[]> {
  const found = new Map<string, string[]>();
  for (const line of status.split('\n')) {
    const [, resource, where] =
      /^[\s*|]*(\S+)\s+\((?:ocf|systemd|service|lsb):[^)]*\):\s+Started\s+(.*)$/.exec(line) ?? [];
    if (resource === undefined || where === undefined) continue;
    const nodes = where.replace(/\(.*?\)/g, ' ').split(/[\s[\],]+/);
    found.getOrInsert(resource, []).push(...nodes.filter((word) => word !== ''));
  }
  return found;
}

/** A VRRP instance or sync group, together with the Pacemaker resource group that replaces it. */
interface ComparedGroup {
  readonly election: ElectionGroup;
  /** The ID of the resource group. */
  readonly id: string;
  readonly deviations: readonly Deviation[];
}

/** Where Pacemaker runs a resource group after a simulated event, and which nodes and checks have failed by then. */
interface Observation {
  readonly conditions: Conditions;
  readonly placement: Placement;
  /**
   * Present only if the simulated event was the start of a node.
   * - `before`: where the resource group ran before the node started.
   * - `early`: where the resource group ran just after the node started, before the first check results.
   */
  readonly start?: { readonly before: readonly string[]; readonly early: Placement };
}

/** A step of a scenario in which Pacemaker behaves differently from Keepalived. */
interface Divergence {
  /** The possible results under Keepalived. Each one lists the nodes that hold the VIPs. */
  readonly expected: readonly (readonly string[])[];
  readonly found: Placement;
  /** True if the difference occurs right after a node has started, before that node's checks have a first result. */
  readonly isEarly: boolean;
  /** The nodes that held the VIPs before the event that revealed the difference. */
  readonly before: readonly string[];
  /**
   * The differences from Keepalived that explain this mismatch, and that kp2pcm announced to the user during the
   * translation. Undefined if the mismatch is unexpected.
   */
  readonly announcedBy: readonly Deviation[] | undefined;
}

/**
 * The state that Keepalived carries from one VRRP election to the next: which nodes are master, and which checks fail
 * because their service is stopped.
 */
type ElectionState = Pick<Settled, 'masters' | 'stopped'>;

/**
 * Follows one group of VIPs through a sequence of simulated failures, and compares where Keepalived and Pacemaker run
 * it.
 */
export class GroupHistory {
  readonly group: ComparedGroup;
  /**
   * True while this resource group is still being compared. The comparison ends after an unexplained difference between
   * Keepalived and Pacemaker, or if Keepalived never reaches a stable state.
   */
  isComparable = true;
  private readonly seen: Observation[] = [];
  private explanation: readonly Deviation[] = [];
  private possibleStates: readonly ElectionState[] = [{ masters: [] }];
  private promisedStates: readonly ElectionState[] = [{ masters: [] }];

  constructor(group: ComparedGroup) {
    this.group = group;
  }

  /** The nodes on which Pacemaker ran the resource group after the most recent simulated event. */
  get before(): readonly string[] {
    return this.seen.at(-1)?.placement.nodes ?? [];
  }

  /** Returns the nodes on which Keepalived could hold the VIPs, given the current failures and the events so far. */
  predictKeepalivedMasters(conditions: Conditions): readonly (readonly string[])[] {
    const election = adjustElectionToMatchPacemaker(this.group, this.explanation);
    return listPossibleMasterNodes(
      election,
      simulateNextVrrpElection(this.possibleStates, election, conditions, this.seen.at(-1)?.conditions),
    );
  }

  /**
   * Checks whether Pacemaker and Keepalived run the VIPs on the same node after a simulated event.
   * @param early Pass this only if the event is the start of a node. The track scripts of a starting node need some
   * time to report their first results. This argument says where Pacemaker ran the VIPs during that time.
   * @returns A description of the mismatch, or undefined if there is no new mismatch. A known difference, such as
   * KP304, is reported only for the first event that shows it.
   */
  comparePlacementAfterEvent(
    conditions: Conditions,
    placement: Placement,
    early?: Placement,
  ): Divergence | undefined {
    if (this.group.deviations.some(({ isUndecided }) => isUndecided?.(conditions))) {
      this.isComparable = false;
      return undefined;
    }
    const { before } = this;
    // No copy is promoted before its agents have reported, so the VIPs of a primary stay down until then.
    const awaitsPromotion = this.hasPromises && before.length === 0 && early?.nodes.length === 0;
    const index =
      this.seen.push({
        conditions,
        placement,
        ...(early && !awaitsPromotion && { start: { before, early } }),
      }) - 1;
    const election = adjustElectionToMatchPacemaker(this.group, this.explanation);
    const { possible, agreeing, isEarly } = this.comparePlacementWithVrrpElection(
      index,
      this.possibleStates,
      election,
      this.explanation,
    );
    if (!this.keepsPromises(index)) {
      this.isComparable = false;
      const expected = listPossibleMasterNodes(election, possible);
      return { expected, found: placement, isEarly, before, announcedBy: undefined };
    }
    if (possible.length === 0) this.isComparable = false;
    else if (agreeing.length > 0) this.possibleStates = agreeing;
    else {
      const expected = listPossibleMasterNodes(election, possible);
      const announcedBy = this.findCausesOfPlacementMismatch();
      if (!announcedBy) this.isComparable = false;
      return { expected, found: (isEarly && early) || placement, isEarly, before, announcedBy };
    }
    return undefined;
  }

  private get hasPromises(): boolean {
    return this.group.deviations.some(({ isPromise }) => isPromise);
  }

  /** False if Pacemaker breaks a promise of the translation, even by doing the same as Keepalived. */
  private keepsPromises(index: number): boolean {
    const { deviations } = this.group;
    if (!this.hasPromises) return true;
    const election = adjustElectionToMatchPacemaker(this.group, deviations);
    this.promisedStates = this.comparePlacementWithVrrpElection(
      index,
      this.promisedStates,
      election,
      deviations,
    ).agreeing;
    return this.promisedStates.length > 0;
  }

  /**
   * Compares the node that Pacemaker chose after one event with the result of Keepalived's election. The election can
   * have several valid results, so two lists are returned:
   * - `possible`: all valid results.
   * - `agreeing`: the results in which Keepalived chooses the same node as Pacemaker.
   */
  private comparePlacementWithVrrpElection(
    index: number,
    possibleStates: readonly ElectionState[],
    election: ElectionGroup,
    explanation: readonly Deviation[],
  ) {
    const seen = this.seen[index];
    if (!seen) throw new RangeError('nothing was seen then');
    const { conditions, placement, start } = seen;
    const possible = simulateNextVrrpElection(
      possibleStates,
      election,
      conditions,
      this.seen[index - 1]?.conditions,
    );
    const isEarly =
      start !== undefined && !areVipsOnExpectedNodeAfterBoot(election, possible, start, explanation);
    const agreeing = possible.filter(
      ({ masters }) => !isEarly && isPlacementSameAsInKeepalived(election, masters, placement, explanation),
    );
    return { possible, agreeing, isEarly };
  }

  /**
   * Finds out why Pacemaker chose a different node than Keepalived. The candidate causes are the differences that
   * kp2pcm reported during the translation, such as KP304.
   * Each combination of these differences is applied to the model of Keepalived, and the scenario is replayed. Returns
   * the smallest combination that makes the model match Pacemaker, or undefined if there is none.
   */
  private findCausesOfPlacementMismatch(): readonly Deviation[] | undefined {
    const bySize = listSubsets(this.group.deviations).sort((a, b) => a.length - b.length);
    for (const chosen of bySize) {
      const election = adjustElectionToMatchPacemaker(this.group, chosen);
      let possibleStates: readonly ElectionState[] = [{ masters: [] }];
      for (const index of this.seen.keys())
        possibleStates = this.comparePlacementWithVrrpElection(
          index,
          possibleStates,
          election,
          chosen,
        ).agreeing;
      if (possibleStates.length === 0) continue;
      this.possibleStates = possibleStates;
      this.explanation = chosen;
      return chosen;
    }
    return undefined;
  }
}

function adjustElectionToMatchPacemaker(
  { election }: ComparedGroup,
  deviations: readonly Deviation[],
): ElectionGroup {
  return deviations.reduce((group, { applyToElection }) => applyToElection(group), election);
}

function simulateNextVrrpElection(
  possibleStates: readonly ElectionState[],
  election: ElectionGroup,
  conditions: Conditions,
  last?: Conditions,
): readonly ElectionState[] {
  const started = [...(last?.away ?? [])].filter((node) => !conditions.away.has(node));
  const next = possibleStates.flatMap(({ masters, stopped }) =>
    settle(election, markChecksFailedIfServiceIsStopped(election, stopped, conditions, last), masters, {
      started,
    }),
  );
  return [...new Map(next.map((end) => [`${end.masters} ${[...(end.stopped ?? [])]}`, end])).values()];
}

function isPlacementSameAsInKeepalived(
  election: ElectionGroup,
  masters: Masters,
  { nodes, whole, lacksService }: Placement,
  explanation: readonly Deviation[],
): boolean {
  const masterNodes = listMasterNodes(election, masters);
  if (lacksService)
    return (
      masterNodes.length === 0 && explanation.some(({ allowsVipsWithoutService }) => allowsVipsWithoutService)
    );
  return whole && masterNodes.join() === nodes.join();
}

/**
 * True if Pacemaker runs the VIPs on an acceptable node in the moment after a node has started. At that moment, the
 * checks on the started node have no results yet.
 */
function areVipsOnExpectedNodeAfterBoot(
  election: ElectionGroup,
  electionResults: readonly ElectionState[],
  { before: previousNodes, early: startupPlacement }: NonNullable<Observation['start']>,
  knownDifferences: readonly Deviation[],
): boolean {
  // A node may boot while no other node holds the VIPs. Pacemaker may then start the VIPs before the node's track
  // scripts have a result. Accept this as correct, because waiting for a script that hangs would keep the VIPs down.
  if (previousNodes.length === 0 && startupPlacement.nodes.length > 0) return true;
  // A node may boot while another node holds the VIPs. Keepalived would preempt only after a delay. So Pacemaker is
  // right to leave the VIPs where they are for the moment.
  if (previousNodes.length > 0 && startupPlacement.nodes.join() === previousNodes.join()) return true;
  // Also accept any node that Keepalived could elect as master.
  return electionResults.some(({ masters }) =>
    isPlacementSameAsInKeepalived(election, masters, startupPlacement, knownDifferences),
  );
}

/** Returns one list of master nodes for each possible result of a VRRP election. Duplicate lists are removed. */
function listPossibleMasterNodes(
  election: ElectionGroup,
  electionResults: readonly ElectionState[],
): (readonly string[])[] {
  const lists = electionResults.map(({ masters }) => listMasterNodes(election, masters));
  return [...new Map(lists.map((list) => [list.join(), list])).values()];
}

/**
 * One way in which Pacemaker behaves differently from Keepalived, with the shortest sequence of events that shows it.
 */
export interface Difference extends Divergence {
  /** The ID of the resource group. */
  readonly group: string;
  readonly election: ElectionGroup;
  readonly scenario: Scenario;
  /**
   * True if the difference arises because the Pacemaker cluster has lost quorum. Such a difference is expected, because
   * Keepalived has no quorum.
   */
  readonly isQuorumLoss: boolean;
  /** The number of scenarios in which the difference occurred. */
  readonly count: number;
}

export interface Verification {
  readonly scenarios: number;
  /**
   * The total number of comparisons between Keepalived and Pacemaker. Each resource group is compared once in each
   * simulated cluster state.
   */
  readonly compared: number;
  readonly differences: readonly Difference[];
  /**
   * The names of the VRRP instances that `verify` did not compare with Pacemaker. There are two possible reasons:
   * - The VIPs of the instance are already in the resource group of another instance.
   * - The instance follows a promotable clone, and the scheduler is the model, which promotes nothing.
   */
  readonly leftOut: readonly string[];
  /** Groups that Pacemaker cannot start on any node, even if nothing has failed. */
  readonly neverStarted: readonly string[];
}

/** Runs scenarios against Keepalived's election and Pacemaker's scheduler, and collects the differences. */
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
    const unplaced = new Set(plan.followed?.flatMap((one) => (scheduler.canPromote ? [] : one.group)));
    this.groups = plan.instances.flatMap((instance) => {
      const election = elections.find((group) => findResourceGroupForElection(group, plan) === instance);
      if (!election || unplaced.has(instance.group)) return [];
      return {
        election,
        id: instance.group,
        deviations: [
          ...listReportedBehaviourDifferences(election, instance, subject),
          ...listDeviationsOfFollower(instance.group, subject),
        ],
      };
    });
  }

  /**
   * Simulates the failure scenarios in parallel, and records how Pacemaker differs from Keepalived. For each
   * difference, the shortest scenario that shows it is kept.
   * @param progress This function is called after each scenario.
   */
  async runScenarios(
    scenarios: Iterable<Scenario>,
    jobs: number,
    progress: (finishedCount: number) => void = () => {},
  ): Promise<void> {
    const shown: Map<string, Difference>[] = [];
    let finishedCount = 0;
    const queue = [...scenarios].entries();
    const runWorker = async () => {
      for (const [place, scenario] of queue) {
        shown[place] = await this.findDifferences(scenario);
        progress(++finishedCount);
      }
    };
    await Promise.all(Array.from({ length: jobs }, runWorker));
    this.scenarios += finishedCount;
    for (const [key, difference] of shown.flatMap((differences) => [...differences])) {
      const previous = this.found.get(key);
      const isShorter = !previous || difference.scenario.length < previous.scenario.length;
      const shortest = isShorter ? await this.shortenScenario(key, difference) : previous;
      this.found.set(key, { ...shortest, count: (previous?.count ?? 0) + 1 });
    }
  }

  getVerificationResult(): Verification {
    const names = new Set(this.groups.map(({ election }) => election.name));
    return {
      scenarios: this.scenarios,
      compared: this.compared,
      differences: [...this.found.values()],
      leftOut: this.subject.elections.map(({ name }) => name).filter((name) => !names.has(name)),
      neverStarted: [...this.neverStarted],
    };
  }

  /**
   * Simulates one scenario, and returns the first occurrence of each difference between Keepalived and Pacemaker, with
   * the events that led to it.
   */
  private async findDifferences(scenario: Scenario): Promise<Map<string, Difference>> {
    const differences = new Map<string, Difference>();
    const histories = this.groups.map((group) => new GroupHistory(group));
    const compare = (state: PacemakerState, events: Scenario) => {
      for (const history of histories.filter(({ isComparable }) => isComparable)) {
        const divergence = this.comparePlacementAfterEvent(history, state);
        if (divergence) recordDifference(differences, history.group, divergence, events);
      }
    };
    let state = await this.scheduler.start();
    compare(state, []);
    for (const { before, group } of histories) if (before.length === 0) this.neverStarted.add(group.id);
    for (const [index, event] of scenario.entries()) {
      if (histories.every(({ isComparable }) => !isComparable)) break;
      state = await this.scheduler.next(state, event, { quorate: true });
      compare(state, scenario.slice(0, index + 1));
    }
    return differences;
  }

  /**
   * Simulates node failures until the cluster loses quorum. Does nothing for two nodes, or if the quorum policy is
   * `ignore`.
   */
  async runQuorumLossScenario(): Promise<void> {
    const { nodes, cluster } = this.subject.plan;
    if (cluster.quorumPolicy === 'ignore' || nodes.length < 3) return;
    // With the vote of a quorum device, half of the nodes still have quorum.
    const scenario = nodes
      .slice(0, Math.ceil(nodes.length / 2) + (cluster.quorumDevice ? 1 : 0))
      .map(({ name }) => ({ kind: 'dies', node: name }) as const);
    const histories = this.groups.map((group) => new GroupHistory(group));
    let state = await this.scheduler.start();
    for (const [index, event] of scenario.entries()) {
      for (const history of histories) this.comparePlacementAfterEvent(history, state);
      const quorate = index < scenario.length - 1;
      state = await this.scheduler.next(state, event, { quorate });
    }
    this.scenarios++;
    for (const history of histories) {
      const placement = state.placements.get(history.group.id);
      const expected = history.predictKeepalivedMasters(state.conditions);
      if (!placement) continue;
      const found = { ...placement, nodes: listOnlineNodesThatHoldVips(placement, state.conditions) };
      if (expected.some((masterNodes) => masterNodes.join() === found.nodes.join())) continue;
      const divergence = { expected, found, isEarly: false, announcedBy: [] };
      recordDifference(this.found, history.group, { ...divergence, before: history.before }, scenario, true);
    }
  }

  private comparePlacementAfterEvent(
    history: GroupHistory,
    { conditions, placements, early }: PacemakerState,
  ): Divergence | undefined {
    const placement = placements.get(history.group.id);
    if (!placement) throw new Error(`the scheduler reports nothing about ${history.group.id}`);
    this.compared++;
    return history.comparePlacementAfterEvent(conditions, placement, early?.get(history.group.id));
  }

  /**
   * Shortens a scenario by removing one event at a time, as long as Keepalived and Pacemaker still differ in the same
   * way.
   */
  private async shortenScenario(key: string, difference: Difference): Promise<Difference> {
    let shortest = difference;
    for (let index = 0; index < shortest.scenario.length;) {
      const shorterScenario = dropEventsThatCannotHappen(
        shortest.scenario.filter((_, place) => place !== index),
      );
      const shown = (await this.findDifferences(shorterScenario)).get(key);
      if (shown && shown.scenario.length < shortest.scenario.length) {
        shortest = shown;
        index = 0;
      } else index++;
    }
    return shortest;
  }
}

function recordDifference(
  differences: Map<string, Difference>,
  { id, election }: ComparedGroup,
  divergence: Divergence,
  scenario: Scenario,
  isQuorumLoss = false,
): void {
  const { announcedBy, expected, found, isEarly } = divergence;
  const last = scenario.at(-1);
  const kind = isQuorumLoss
    ? 'minority'
    : announcedBy
      ? announcedBy.map(({ code }) => code).join()
      : `${last?.kind ?? 'start'}${isEarly ? ' early' : ''} ${expected.map((nodes) => nodes.join('+')).join('/')} ${formatResourceGroupPlacement(found)}`;
  const key = `${id} ${kind}`;
  if (!differences.has(key)) {
    differences.set(key, { ...divergence, group: id, election, scenario, isQuorumLoss, count: 1 });
  }
}
