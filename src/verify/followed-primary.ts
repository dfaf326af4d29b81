// This file has what `verify` expects of a group that follows a primary, and the scenarios with an old replica.

import { findDecidingWeights, getWorstState } from '../keepalived/deciding-weights.ts';
import {
  type Conditions,
  type Contender,
  type ElectionGroup,
  getTrackedObjectState,
  isInFaultState,
  listChecksWithEffectiveWeights,
  type ObjectName,
} from '../keepalived/election.ts';
import type { VerificationSubject } from '../plan/pacemaker-state.ts';
import { findResourceGroupForElection } from '../plan/placement-model.ts';
import { formatFileAndLine, type Plan, type Resource } from '../plan/plan.ts';
import { findAgentOfFollowedClone } from '../plan/replication.ts';
import { listSimulatedCopies } from '../plan/simulated-copies.ts';
import {
  adjustVrrpSimulationToMatchPacemaker,
  type Deviation,
  listDistinctSourceLines,
} from './deviations.ts';
import { listChecksOfClonedServices } from './replaced-checks.ts';
import { changesOf, type Scenario } from './scenarios.ts';

/** Adds a stand-in for each followed clone that the user creates, so that the scheduler can promote it. */
export function addStandInsForClonesOfUser(plan: Plan): Plan {
  const missing = (plan.followed ?? []).filter((followed) => !findAgentOfFollowedClone(plan, followed));
  const standIns = [...new Map(missing.map(({ resource, origin }) => [resource, origin]))].flatMap(
    ([id, origin]): Resource[] => {
      const of = `${id}-stand-in`;
      return [
        {
          kind: 'primitive',
          id: of,
          agent: 'ocf:pacemaker:Stateful',
          attributes: {},
          operations: [],
          meta: {},
          origin,
        },
        { kind: 'clone', id, of, meta: { promotable: 'true' }, origin },
      ];
    },
  );
  return standIns.length > 0 ? { ...plan, resources: [...plan.resources, ...standIns] } : plan;
}

/** Returns each single failure while one replica, or every replica, is not current. The replicas then catch up. */
export function listScenariosWithOldReplicas({ plan, elections }: VerificationSubject): Scenario[] {
  return listSimulatedCopies(plan).flatMap(({ replicas, replication: object, groups }) => {
    const changes = changesOf(listElectionsOfGroups(groups, { plan, elections }));
    const choices = [replicas, ...(replicas.length > 1 ? replicas.map((node) => [node]) : [])];
    return choices.flatMap((old) =>
      changes.map(({ breaks, heals }): Scenario => {
        const lag = old.map((node) => ({ kind: 'fails', node, object }) as const);
        const catchUp = old.map((node) => ({ kind: 'recovers', node, object }) as const);
        // A replica can catch up only while both nodes are up.
        return breaks.kind === 'dies'
          ? [...lag, breaks, heals, ...catchUp]
          : [...lag, breaks, ...catchUp, heals];
      }),
    );
  });
}

function listElectionsOfGroups(
  groups: readonly string[],
  { plan, elections }: Pick<VerificationSubject, 'plan' | 'elections'>,
): ElectionGroup[] {
  return elections.filter((one) => groups.includes(findResourceGroupForElection(one, plan)?.group ?? ''));
}

/**
 * Returns what KP387 announces for a group that follows a primary. Only a current copy is promoted. The primary moves
 * to a node that lacks fewer services, or on which fewer deciding checks fail, and it moves for no other reason.
 * The expectation comes from keepalived.conf and the messages, and not from the rules that are being verified.
 */
export function listDeviationsOfFollower(group: string, subject: VerificationSubject): Deviation[] {
  const copies = listSimulatedCopies(subject.plan).find(({ groups }) => groups.includes(group));
  if (!copies) return [];
  const followers = listElectionsOfGroups(copies.groups, subject).map((one) => modelFollower(one, subject));
  const isCurrent = (node: string, now: Conditions): boolean =>
    getTrackedObjectState(now, node, copies.replication) === 1;
  const suitsAll = (node: string, now: Conditions): boolean =>
    followers.every(({ canRun }) => canRun(node, now));
  const selectEligible = (able: readonly Contender[], now: Conditions): Contender[] => {
    const suitable = able.filter(({ node }) => isCurrent(node, now) && suitsAll(node, now));
    const rate = ({ node }: Contender): number =>
      followers.reduce((sum, { rateFailures }) => sum + rateFailures(node, now), 0);
    return suitable.filter((one) => suitable.every((other) => rate(one) <= rate(other)));
  };
  const lines = (subject.plan.followed ?? []).flatMap((one) => (one.group === group ? one.origin.from : []));
  return [
    {
      code: 'KP387',
      isPromise: true,
      applyToElection: (election) => ({ ...removePriorities(election), selectEligible }),
      // If no node suits all groups that follow one primary, nothing says which of them keeps its VIPs.
      isUndecided: (now) =>
        followers.length > 1 &&
        !subject.plan.nodes.some(
          ({ name }) => !now.away.has(name) && isCurrent(name, now) && suitsAll(name, now),
        ),
      allowsVipsWithoutService: false,
      lines: listDistinctSourceLines(lines),
      reportEntries: [],
    },
  ];
}

/** A missing service counts for more than any number of failed checks. */
const serviceRating = 1000;

function modelFollower(original: ElectionGroup, subject: VerificationSubject) {
  const election = adjustVrrpSimulationToMatchPacemaker(original, subject);
  const lost = subject.diagnostics.flatMap(({ code, at }) =>
    code === 'KP615' && at ? formatFileAndLine(at) : [],
  );
  const services = listChecksOfClonedServices(
    election,
    findResourceGroupForElection(election, subject.plan)?.group ?? '',
    subject.plan,
  );
  const deciding = findDecidingWeights(original).alone.filter(
    (check) =>
      check.kind !== 'file' &&
      !check.from.some((span) => lost.includes(formatFileAndLine(span))) &&
      !services.some((service) => isSameCheck(service, check)),
  );
  const listContenders = (node: string): Contender[] =>
    election.contenders.filter((one) => one.node === node);
  return {
    canRun: (node: string, now: Conditions): boolean =>
      listContenders(node).some((one) => !isInFaultState(one, now)),
    rateFailures(node: string, now: Conditions): number {
      const failing = listContenders(node)
        .flatMap((one) => one.members.flatMap((member) => listChecksWithEffectiveWeights(one, member)))
        .filter((check) => getTrackedObjectState(now, node, check) === getWorstState(check));
      const count = (checks: readonly ObjectName[]): number =>
        checks.filter((check) => failing.some((other) => isSameCheck(other, check))).length;
      return count(services) * serviceRating + count(deciding);
    },
  };
}

const isSameCheck = (one: ObjectName, other: ObjectName): boolean =>
  one.kind === other.kind && one.name === other.name;

/** Gives all nodes the same rank, because the agent chooses among the replicas that are equally healthy. */
function removePriorities(election: ElectionGroup): ElectionGroup {
  const contenders = election.contenders.map((contender) => ({
    node: contender.node,
    members: contender.members.map((member) => ({
      ...member,
      priority: 100,
      preempts: false,
      takesAtStart: false,
      tracked: [],
    })),
  }));
  return { ...election, contenders };
}
