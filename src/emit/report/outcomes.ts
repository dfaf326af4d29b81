import { formatFileLineAndColumn } from '../../../grammar/source/diagnostic.ts';
import { groupByKey } from '../../collections/group-by-key.ts';
import {
  type Constraint,
  type Fate,
  type FateKind,
  fateKinds,
  formatFileAndLine,
  type Origin,
  type Place,
  type Plan,
} from '../../plan/plan.ts';
import { formatCount } from '../../text/phrases.ts';

/** Summarises the outcomes in one line, such as `41 directives: 30 exact, 2 approximate, 9 not-needed`. */
export function formatDirectiveCounts({ fates }: Pick<Plan, 'fates'>): string {
  // Outcomes that do not occur are omitted.
  const parts = fateKinds.flatMap((kind) => {
    const count = fates.filter(({ fate }) => fate === kind).length;
    return count > 0 ? `${count} ${kind}` : [];
  });
  return `${formatCount(fates.length, 'directive')}${parts.length > 0 ? `: ${parts.join(', ')}` : ''}`;
}

/** The maximum number of directives or source lines that one list in MIGRATION.md shows. plan.json has all of them. */
const maxListedDirectives = 6;

/**
 * Prepares a list for MIGRATION.md of all keepalived.conf directives with the given translation outcome, such as
 * `approximate`. Directives are grouped together if they have the same reason for that outcome and the same workaround.
 * A directive that occurs several times is listed once.
 */
export function groupDirectivesByReason(
  directiveOutcomes: readonly Fate[],
  outcomeKind: FateKind,
  allFiles: readonly string[] = [],
) {
  const matchingDirectives = directiveOutcomes.filter(({ fate }) => fate === outcomeKind);
  const groups = groupByKey(matchingDirectives, ({ reason, wayOut }) => JSON.stringify([reason, wayOut]));
  return [...groups.values()].map((members) => {
    const [{ reason, wayOut = '', isOptional = false }] = members;
    const directives = [...groupByKey(members, ({ path }) => path)].map(([path, places]) => ({
      path,
      places: formatSourceFileNames(places, allFiles),
    }));
    return {
      reason,
      /** The workaround that MIGRATION.md suggests for these directives, or an empty string if none is needed. */
      wayOut,
      isOptional,
      directives: directives.slice(0, maxListedDirectives),
      /** The number of further directives that were left out of the list. */
      moreCount: Math.max(0, directives.length - maxListedDirectives),
    };
  });
}

/**
 * True if the directive is an `include` line whose file kp2pcm could not read. The file may still exist on the nodes.
 */
export function isMissingInclude({ rule, fate, path }: Fate): boolean {
  return rule === 'reader' && fate === 'ignored' && path.startsWith('include');
}

/**
 * Returns the directives that the user must migrate by hand, but for which the plan has no step with instructions.
 * MIGRATION.md lists these directives separately.
 */
export function findManualWorkWithoutInstructions({
  fates,
  manualSteps,
}: Pick<Plan, 'fates' | 'manualSteps'>): Fate[] {
  const linesWithStep = new Set(manualSteps.flatMap(({ from }) => from.map(formatFileAndLine)));
  return fates.filter(
    (directive) => directive.fate === 'manual' && !linesWithStep.has(formatFileAndLine(directive)),
  );
}

/** Leaves out the lines that the report already lists with the warning about an unknown keyword. */
export function omitUnknownLinesWithWarning(directives: readonly Fate[], { warnings = [] }: Plan): Fate[] {
  const warned = new Set(
    warnings.flatMap(({ code, from, accepted }) =>
      code === 'KP101' && accepted === undefined ? from.map(formatFileAndLine) : [],
    ),
  );
  return directives.filter((directive) => !warned.has(formatFileAndLine(directive)));
}

/** Formats source locations without duplicates, such as `lb1.conf:3, lb2.conf:4`. */
export function formatFileNamesAndLineNumbers(places: readonly Place[]): string {
  const locations = [...new Set(places.map(formatFileAndLine))];
  const more = locations.length - maxListedDirectives;
  return locations.slice(0, maxListedDirectives).join(', ') + (more > 0 ? ` and ${more} more` : '');
}

/**
 * Returns the Pacemaker resources, constraints and cluster settings that do not behave exactly like Keepalived, grouped
 * by the reason for the difference.
 */
export function listInexactTranslations(plan: Plan) {
  // MIGRATION.md has two lists of differences between Keepalived and Pacemaker. The first lists keepalived.conf lines,
  // and the second, built here, lists Pacemaker resources and settings. A difference should appear only once. So leave
  // out a resource or setting if all the keepalived.conf lines that it comes from are in the first list.
  const listedPositions = new Set(
    plan.fates.flatMap((directive) =>
      directive.fate === 'approximate' ? [formatFileLineAndColumn(directive)] : [],
    ),
  );
  const isAlreadyListed = ({ from }: Origin) =>
    from.length > 0 && from.every((place) => listedPositions.has(formatFileLineAndColumn(place)));
  const approximatedElements = listPlanElementsWithSourceLines(plan).filter(
    // The section on quorum describes that property.
    ([name, origin]) =>
      origin.fidelity === 'approximate' && !isAlreadyListed(origin) && name !== 'property no-quorum-policy',
  );
  return [...groupByKey(approximatedElements, ([, { why }]) => why)].map(([why, all]) => ({
    why,
    names: all.map(([name]) => name).join(', the '),
    places: formatSourceFileNames(
      all.flatMap(([, { from }]) => from),
      plan.sources,
    ),
  }));
}

function listPlanElementsWithSourceLines({
  cluster,
  properties,
  resources,
  constraints,
}: Plan): [string, Origin][] {
  const { name, token, fencing } = cluster.origins;
  return [
    ['cluster name', name],
    ['totem token', token],
    ['fencing', fencing],
    ...properties.map((property): [string, Origin] => [`property ${property.name}`, property.origin]),
    // A clone has the origin of its primitive.
    ...resources
      .filter(({ kind }) => kind !== 'clone')
      .map((resource): [string, Origin] => [`resource ${resource.id}`, resource.origin]),
    ...constraints.map((constraint): [string, Origin] => [describeConstraint(constraint), constraint.origin]),
  ];
}

function describeConstraint(constraint: Constraint): string {
  if (constraint.kind === 'avoids') return `ban of ${constraint.resource} from ${constraint.node}`;
  if (constraint.kind !== 'prefers') return `rule ${constraint.id}`;
  return `score ${constraint.score} of ${constraint.resource} on ${constraint.node}`;
}

/**
 * Formats the file names of source locations, such as `lb1.conf, lb2.conf`. Line numbers are omitted, so that adding a
 * comment to keepalived.conf does not change the report. A list of `allFiles` is shortened, because the report ends with it.
 */
export function formatSourceFileNames(places: readonly Place[], allFiles: readonly string[] = []): string {
  const files = [...new Set(places.map(({ file }) => file))];
  const areAll =
    files.length > 1 && files.length === allFiles.length && allFiles.every((file) => files.includes(file));
  return areAll ? 'all files' : files.join(', ');
}
