import { type ElectionGroup, listTrackedObjects, type TrackedObject } from '../keepalived/election.ts';
import type { EditedFile } from '../keepalived/scripts/line-edits.ts';

/** What becomes of the commands that stop Keepalived in the user's scripts. */
export interface KeepalivedStops {
  /** The names of the vrrp_script blocks that put their node on standby. */
  readonly checks: readonly string[];
  /** The copies that migrate.sh makes. */
  readonly copies: readonly (EditedFile & { readonly node: string })[];
  /** The files whose stops are replaced or do no harm, so that preflight accepts them. */
  readonly handled: readonly { readonly node: string; readonly path: string }[];
}

/** Lets each check that takes its node out cause a fault in all elections, also in those that do not track it. */
export function applyStandbyChecksToElections(
  elections: ElectionGroup[],
  stops: KeepalivedStops | undefined,
): ElectionGroup[] {
  if (!stops?.checks.length) return elections;
  const takesOut = ({ kind, name }: TrackedObject): boolean =>
    kind === 'script' && stops.checks.includes(name);
  const checksByNode = new Map<string, Map<string, TrackedObject>>();
  for (const contender of elections.flatMap(({ contenders }) => contenders))
    for (const { inPacemaker: _, ...check } of listTrackedObjects(contender).filter(takesOut))
      checksByNode.set(
        contender.node,
        (checksByNode.get(contender.node) ?? new Map()).set(check.name, check),
      );
  return elections.map((election) => ({
    ...election,
    contenders: election.contenders.map((contender) => {
      const { node, members, syncGroup } = contender;
      const own = [...(checksByNode.get(node)?.values() ?? [])];
      const keepOthers = (tracked: readonly TrackedObject[]) => tracked.filter((object) => !takesOut(object));
      return {
        ...contender,
        members: members.map((member) => ({ ...member, tracked: [...keepOthers(member.tracked), ...own] })),
        ...(syncGroup && { syncGroup: { ...syncGroup, tracked: keepOthers(syncGroup.tracked) } }),
      };
    }),
  }));
}
