import { type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import { reportChecksThatNeverCauseFailover } from '../../cluster/election-groups.ts';
import type { FailoverCluster } from '../../cluster/failover-cluster.ts';
import { clusterFindings } from '../../cluster/findings.ts';
import type { ElectionGroup, TrackedObject } from '../../keepalived/election.ts';
import { findResourceGroupForElection } from '../../plan/placement-model.ts';
import { formatFileAndLine, type Plan } from '../../plan/plan.ts';
import {
  listFailuresOfServices,
  listStandings,
  movesGroup,
  type SingleFailure,
  type Standing,
} from '../../plan/single-failures.ts';
import { convertLineAndColumnToRange } from '../contribution.ts';

/** Warns of the checks and the cloned services whose failure leaves the VIPs where they are. */
export function warnOfWeakWeights(
  plan: Plan,
  cluster: FailoverCluster,
  elections: readonly ElectionGroup[],
  toPacemakerModel: (group: ElectionGroup) => ElectionGroup,
): Diagnostic[] {
  const reported = new Set<string>();
  const ofChecks = reportChecksThatNeverCauseFailover(
    cluster,
    elections,
    toPacemakerModel,
    (election, check) => {
      const name = nameServiceOfWeakCheck(plan, election, check);
      if (name === undefined) return undefined;
      reported.add(name);
      return 'They stay after the migration too.';
    },
  );
  return [...ofChecks, ...warnOfServicesThatMoveNothing(plan, reported)];
}

const maxWeight = 253;

const wasFollowedByVips = ({ kind, resource }: SingleFailure): boolean =>
  kind === 'needed service' || resource.origin.rule === 'managed-service';

const nameServiceOfGroup = (group: string, service: string): string => `${group} ${service}`;

/** Names the service of a check without an effect (KP390), if the cluster runs that service. */
function nameServiceOfWeakCheck(
  plan: Plan,
  election: ElectionGroup,
  check: TrackedObject,
): string | undefined {
  const instance = findResourceGroupForElection(election, plan);
  if (!instance) return undefined;
  const lines = new Set(check.from.map(formatFileAndLine));
  const failure = listFailuresOfServices(plan, instance).find(
    (one) =>
      wasFollowedByVips(one) &&
      one.resource.origin.from.some((place) => lines.has(formatFileAndLine(place))) &&
      listStandings(plan, instance).some((standing) => !movesGroup(one, standing)),
  );
  return failure && nameServiceOfGroup(instance.group, failure.resource.id);
}

/** @param reported The services whose check has a warning. Its remedy suits all services without `needed-by`. */
function warnOfServicesThatMoveNothing(plan: Plan, reported: ReadonlySet<string>): Diagnostic[] {
  return plan.instances.flatMap((instance) =>
    listFailuresOfServices(plan, instance)
      .filter(wasFollowedByVips)
      .flatMap((failure) => {
        const stuck = listStandings(plan, instance).filter((standing) => !movesGroup(failure, standing));
        const [first] = stuck;
        const { id, origin } = failure.resource;
        const isReported =
          failure.kind === 'checked service' && reported.has(nameServiceOfGroup(instance.group, id));
        if (!first || isReported) return [];
        const { active, next, lead, isLastPair } = first;
        const why = instance.preempts
          ? `The weight ${failure.computeLoss(active)} does not exceed the ${lead} points by which ${active} is ahead of ${next}.`
          : 'Because of nopreempt, no weight moves the VIPs.';
        return report(clusterFindings.serviceMovesNothing, {
          summary: `${instance.group} stays on ${active} when ${id} cannot run there${isLastPair ? ` and only ${next} is left` : ''}`,
          detail: why,
          at: convertLineAndColumnToRange(origin.from[0]),
          help: describeRemedy(failure, instance.group, stuck),
        });
      }),
  );
}

function describeRemedy(
  { kind, resource: { id } }: SingleFailure,
  group: string,
  stuck: readonly Standing[],
): string {
  const weight = Math.max(...stuck.map(({ lead }) => lead)) + 1;
  const isEnough = weight <= maxWeight;
  const step =
    kind === 'needed service'
      ? `give ${group} the weight ${isEnough ? weight : 'INFINITY'} under needed-by of ${id}`
      : `give the check of ${id} the weight ${isEnough ? -weight : 0}`;
  return `to cause a failover, ${step}${isEnough ? '' : `. The VIPs are then down while no node runs ${id}`}`;
}
