import { attributePrefixes, toNodeAttributeName } from '../plan/element-ids.ts';
import { findPreferredNode } from '../plan/placement-model.ts';
import { formatFileAndLine, type Plan, type PlanInstance } from '../plan/plan.ts';
import {
  listFailuresOfChecks,
  listFailuresOfServices,
  listStandings,
  movesGroup,
  type SingleFailure,
} from '../plan/single-failures.ts';
import { escapeToSingleLine } from '../shell/quote-text.ts';
import { alignGroupNamesForComparison } from './address-changes.ts';

/** Returns a sentence for each event after which a group moved in the old plan, and stays in the new one. */
export function describeLostFailovers(earlier: Plan, after: Plan): string[] {
  const before = alignGroupNamesForComparison(earlier, after);
  const oldInstances = new Map(before.instances.map((instance) => [instance.group, instance]));
  return after.instances
    .flatMap((instance) => {
      const old = oldInstances.get(instance.group);
      if (!old) return [];
      const preferred = old.preempts && !instance.preempts ? findPreferredNode(before, old) : undefined;
      return [
        ...compareFailures(instance.group, analyseGroup(before, old), analyseGroup(after, instance)),
        ...(preferred === undefined
          ? []
          : [`If ${preferred} recovers, ${instance.group} no longer moves back to it.`]),
      ];
    })
    .map(escapeToSingleLine);
}

function analyseGroup(plan: Plan, instance: PlanInstance) {
  const failures = [...listFailuresOfServices(plan, instance), ...listFailuresOfChecks(plan, instance)];
  return {
    standings: listStandings(plan, instance),
    failures: failures.map((failure) => ({ ...failure, names: listNamesOfFailure(plan, failure) })),
  };
}

type AnalysedGroup = ReturnType<typeof analyseGroup>;

function compareFailures(group: string, before: AnalysedGroup, after: AnalysedGroup): string[] {
  return before.failures.flatMap((old) => {
    const same = after.failures.filter(
      (one) => one.names.some((name) => old.names.includes(name)) || areCheckAndItsService(old, one),
    );
    // The checks of a checked service have their own sentences, and a member that has left the group cannot fail in it.
    if (old.kind === 'checked service' || (old.kind === 'member' && same.length === 0)) return [];
    for (const standing of after.standings) {
      const { active, next, isLastPair } = standing;
      const alike = before.standings.filter((one) => one.isLastPair === isLastPair);
      const earlier = alike.find((one) => one.active === active) ?? alike[0];
      if (!earlier || !movesGroup(old, earlier) || same.some((one) => movesGroup(one, standing))) continue;
      const event = `${old.resource.id} fails on ${active}${isLastPair ? ` and only ${next} is left` : ''}`;
      const move = earlier.active === active ? `moved to ${earlier.next}` : 'left such a node';
      return `If ${event}, ${group} stays there. Before the change, it ${move}.`;
    }
    return [];
  });
}

/** A service has the lines of its checks in its origin. The plan does not name a tracked process that it has replaced. */
function areCheckAndItsService(one: SingleFailure, other: SingleFailure): boolean {
  if ((one.kind === 'check') === (other.kind === 'check')) return false;
  const lines = one.resource.origin.from.map(formatFileAndLine);
  return other.resource.origin.from.some((place) => lines.includes(formatFileAndLine(place)));
}

/** Lists what identifies a failure in another plan, where it may have another name, or a service may replace a check. */
function listNamesOfFailure({ replacedScripts = [] }: Plan, { kind, resource }: SingleFailure): string[] {
  const { id, agent, attributes } = resource;
  const replaced = replacedScripts.flatMap(({ script, by }) => {
    const name = /^vrrp_script (\S+)/.exec(script)?.[1];
    return name !== undefined && by.includes(id) ? toNodeAttributeName(attributePrefixes.script, name) : [];
  });
  const own =
    kind === 'check' ? ['name', 'interface', 'command'].flatMap((key) => attributes[key] ?? []) : [agent];
  return [id, ...own, ...replaced];
}
