import { placeKey } from '../../grammar/source/diagnostic.ts';
import { groupedBy } from '../../grammar/source/grouped.ts';
import {
  type Constraint,
  type Fate,
  type FateKind,
  fateKinds,
  lineOf,
  type Origin,
  type Place,
  type Plan,
} from '../plan/plan.ts';

/** How many directives have which fate; fates without any are left out. */
export function countFates({ fates }: Pick<Plan, 'fates'>): ReadonlyMap<FateKind, number> {
  const counts = fateKinds.map((kind) => [kind, fates.filter(({ fate }) => fate === kind).length] as const);
  return new Map(counts.filter(([, count]) => count > 0));
}

/** `41 directives: 30 exact, 2 approximate, 9 not-needed`. */
export function fatesInWords(plan: Pick<Plan, 'fates'>): string {
  const total = plan.fates.length;
  const parts = [...countFates(plan)].map(([kind, count]) => `${count} ${kind}`);
  return `${total} directive${total === 1 ? '' : 's'}${parts.length > 0 ? `: ${parts.join(', ')}` : ''}`;
}

/** How many examples are listed; plan.json has all. */
const listedDirectives = 6;

/** The directives of one fate, those with the same reason and workaround together, in the order of the plan; each path once. */
export function groupFates(fates: readonly Fate[], kind: FateKind) {
  const own = fates.filter(({ fate }) => fate === kind);
  const groups = groupedBy(own, ({ reason, wayOut }) => JSON.stringify([reason, wayOut]));
  return [...groups.values()].map((members) => {
    const [{ reason, wayOut = '' }] = members;
    const directives = [...groupedBy(members, ({ path }) => path)].map(([path, places]) => ({
      path,
      places: filesInWords(places),
    }));
    return {
      reason,
      /** Empty where nothing is lost. */
      wayOut,
      directives: directives.slice(0, listedDirectives),
      /** How many more there are than are listed. */
      moreCount: Math.max(0, directives.length - listedDirectives),
    };
  });
}

/** An include line without a file: Keepalived had one on the nodes, or went on without it. */
export function isMissingInclude({ rule, fate, path }: Fate): boolean {
  return rule === 'reader' && fate === 'ignored' && path.startsWith('include');
}

/** Manual fates that no manual step covers: each directive is listed once. */
export function manualFatesWithoutStep({ fates, manualSteps }: Pick<Plan, 'fates' | 'manualSteps'>): Fate[] {
  const told = new Set(manualSteps.flatMap(({ from }) => from.map(lineOf)));
  return fates.filter((fate) => fate.fate === 'manual' && !told.has(lineOf(fate)));
}

/** `lb1.conf:3, lb2.conf:4`, each place once. */
export function placesInWords(places: readonly Place[]): string {
  const named = [...new Set(places.map(lineOf))];
  const more = named.length - listedDirectives;
  return named.slice(0, listedDirectives).join(', ') + (more > 0 ? ` and ${more} more` : '');
}

/** Everything approximate in the plan, grouped by its reason, without what is already listed with its directives. */
export function reportApproximations(plan: Plan) {
  const told = new Set(plan.fates.flatMap((fate) => (fate.fate === 'approximate' ? [placeKey(fate)] : [])));
  const isTold = ({ from }: Origin) => from.length > 0 && from.every((place) => told.has(placeKey(place)));
  const found = originsOf(plan).filter(([, origin]) => origin.fidelity === 'approximate' && !isTold(origin));
  return [...groupedBy(found, ([, { why }]) => why)].map(([why, all]) => ({
    why,
    elements: all.map(([name, { from }]) => ({ name, places: filesInWords(from) })),
  }));
}

function originsOf({ cluster, properties, resources, constraints }: Plan): [string, Origin][] {
  const { name, token, quorum, fencing } = cluster.origins;
  return [
    ['cluster name', name],
    ['totem token', token],
    ['quorum policy', quorum],
    ['fencing', fencing],
    ...properties.map((property): [string, Origin] => [`property ${property.name}`, property.origin]),
    ...resources.map((resource): [string, Origin] => [`resource ${resource.id}`, resource.origin]),
    ...constraints.map((constraint): [string, Origin] => [nameOf(constraint), constraint.origin]),
  ];
}

function nameOf(constraint: Constraint): string {
  if (constraint.kind === 'avoids') return `${constraint.resource} avoids ${constraint.node}`;
  if (constraint.kind !== 'prefers') return `rule ${constraint.id}`;
  return `${constraint.resource} prefers ${constraint.node} with ${constraint.score}`;
}

/** `lb1.conf, lb2.conf`: a comment more in a file changes nothing in the report; plan.json has the lines. */
export function filesInWords(places: readonly Place[]): string {
  return [...new Set(places.map(({ file }) => file))].join(', ');
}
