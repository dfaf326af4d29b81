import type { ClusterEvent } from '../keepalived/election/conditions.ts';
import type { FailoverFault } from '../plan/plan.ts';
import type { VerificationSubject } from './compare.ts';
import { trackedBy } from './node-attributes.ts';

/** What is known to be wrong with the check or link that fails: why its failure moves nothing. */
export function faultsBehind(
  event: ClusterEvent | undefined,
  { plan, elections }: VerificationSubject,
): readonly FailoverFault[] {
  if (event?.kind !== 'fails') return [];
  const { node, object } = event;
  const contenders = elections.flatMap((election) => election.contenders.filter((one) => one.node === node));
  const lines = contenders
    .flatMap(trackedBy)
    .filter(({ kind, name }) => kind === object.kind && name === object.name)
    .flatMap(({ from }) => from);
  return (plan.faults ?? []).filter((fault) =>
    fault.from.some((place) => lines.some(({ file, line }) => file === place.file && line === place.line)),
  );
}
