import { createTwoFilesPatch, diffArrays, FILE_HEADERS_ONLY } from 'diff';
import { listQuorumDeviceOptions } from '../emit/commands/quorum-device.ts';
import { listStoredCommandsAsInScript } from '../emit/commands/release-parameters.ts';
import { createPcsArgumentMasker } from '../emit/masked-commands.ts';
import { estimateFailoverWithFencingDelayMs } from '../plan/downtime-by-event.ts';
import type { Constraint, Plan, Resource } from '../plan/plan.ts';
import { primaryMoveRule } from '../plan/replication.ts';
import { listSbdOptions } from '../plan/watchdog.ts';
import { escapeToSingleLine, quoteText } from '../shell/quote-text.ts';
import { needsNewMigration } from './protection-changes.ts';
import { listCommandsThatUpdateCorosync } from './update-commands.ts';

/** The categories in which two plans are compared, such as `node`, `resource` and `constraint`. */
export type PlanArea = keyof ReturnType<typeof listComparableElementsOfPlan>;

export interface FieldChange {
  readonly field: string;
  /** The old value. Absent if the field was added. */
  readonly before?: string;
  /** The new value. Absent if the field was removed. */
  readonly after?: string;
}

/** One difference between two plans that affects the cluster. */
export interface PlanChange {
  readonly kind: 'added' | 'removed' | 'changed';
  readonly area: PlanArea;
  /** The display name of the changed resource, constraint or other plan element, such as `VI_1 prefers lb1`. */
  readonly name: string;
  /** The fields that differ, with their old and new values. For an added or removed plan element, all its fields. */
  readonly fields: readonly FieldChange[];
}

/** A resource, constraint or other element of a plan, reduced to a name and string fields for comparison. */
interface ComparedElement {
  /** The key by which a resource, constraint or other element of the old plan is matched with the new plan. */
  readonly key: string;
  readonly name: string;
  readonly fields: Readonly<Record<string, string>>;
}

/**
 * Lists the differences between two plans that affect the cluster. Source positions, reasons and comments are ignored.
 */
export function comparePlans(before: Plan, after: Plan): PlanChange[] {
  const oldItems = listComparableElementsOfPlan(before);
  const newItems = listComparableElementsOfPlan(after);
  return (Object.keys(oldItems) as PlanArea[]).flatMap((area) =>
    comparePlanElements(area, oldItems[area], newItems[area]),
  );
}

function comparePlanElements(
  area: PlanArea,
  before: readonly ComparedElement[],
  after: readonly ComparedElement[],
): PlanChange[] {
  const indexByKey = (items: readonly ComparedElement[]) => new Map(items.map((entry) => [entry.key, entry]));
  const [oldElements, newElements] = [indexByKey(before), indexByKey(after)];
  return [...new Map([...oldElements, ...newElements])].flatMap(([key, { name }]): PlanChange[] => {
    const fields = listChangedFields(oldElements.get(key)?.fields ?? {}, newElements.get(key)?.fields ?? {});
    const kind = !oldElements.has(key) ? 'added' : newElements.has(key) ? 'changed' : 'removed';
    return kind === 'changed' && fields.length === 0 ? [] : [{ kind, area, name, fields }];
  });
}

function listChangedFields(
  before: ComparedElement['fields'],
  after: ComparedElement['fields'],
): FieldChange[] {
  return Object.keys({ ...before, ...after }).flatMap((field) => {
    const [oldValue, newValue] = [before[field], after[field]];
    if (oldValue === newValue) return [];
    return {
      field,
      ...(oldValue !== undefined && { before: oldValue }),
      ...(newValue !== undefined && { after: newValue }),
    };
  });
}

/** Lists the quorum device and the watchdog, with the settings that Corosync and sbd get. */
function listProtectionElements({ cluster: { quorumDevice, watchdog }, nodes }: Plan) {
  const elements: ComparedElement[] = [];
  if (quorumDevice) {
    const { model, generic, heuristics } = listQuorumDeviceOptions(quorumDevice, nodes);
    const fields = { ...model, ...generic, ...prefixKeys('heuristics ', heuristics) };
    elements.push(createPlanElementForDiff('quorum device', fields));
  }
  if (watchdog) {
    const fields = { device: watchdog.device, ...listSbdOptions(watchdog) };
    elements.push(createPlanElementForDiff('watchdog', fields));
  }
  return elements;
}

/**
 * Converts each element of a plan (node, resource, constraint and so on) to a name and a set of string fields, which
 * are easy to compare. The result is grouped by category, in the order in which `kp2pcm diff` prints the categories.
 */
function listComparableElementsOfPlan(plan: Plan) {
  const { name, tokenMs, quorumPolicy, fencing } = plan.cluster;
  const failoverMs = estimateFailoverWithFencingDelayMs(plan);
  const times = { 'totem token': `${tokenMs} ms`, 'expected failover': `${failoverMs} ms` };
  return {
    node: plan.nodes.map(({ name: node, addresses, variable = '' }) =>
      createPlanElementForDiff(node, dropEmptyValues({ addresses: addresses.join(' '), variable })),
    ),
    cluster: [
      createPlanElementForDiff('settings', { name, ...times, 'quorum policy': quorumPolicy, fencing }),
      ...listProtectionElements(plan),
    ],
    property: plan.properties.map(({ name: property, value }) =>
      createPlanElementForDiff(property, { value }),
    ),
    resource: plan.resources.map((resource) =>
      createPlanElementForDiff(resource.id, listResourceFieldsToCompare(resource)),
    ),
    constraint: makeKeysUnique([
      ...plan.constraints.map(convertConstraintToDiffFields),
      ...plan.colocations.map(({ resource, with: other, score }) =>
        createPlanElementForDiff(`${resource} with ${other}`, { score: `${score}` }),
      ),
      ...(plan.followed ?? []).map(({ group, resource }) =>
        createPlanElementForDiff(`${group} where ${resource} is promoted`, {}),
      ),
      ...(plan.roleChecks ?? []).map(({ name: check, succeedsOn }) =>
        createPlanElementForDiff(`role check ${check}`, { 'succeeds on': succeedsOn }),
      ),
      ...plan.orders.map(({ first, second, action, secondAction, strength, symmetrical }) => {
        const then = secondAction === undefined ? second : `${secondAction} ${second}`;
        return createPlanElementForDiff(`${action} ${first} then ${then}`, {
          strength,
          symmetrical: `${symmetrical}`,
        });
      }),
    ]),
    'fencing level': plan.fencingLevels.map(({ id, node, level, devices }) =>
      createPlanElementForDiff(`${node}, level ${level}`, { devices: devices.join(' ') }, id),
    ),
    alert: plan.alerts.map(({ id, path, options, recipients }) => {
      const fields = { path, recipients: recipients.map(({ value }) => value).join(' ') };
      return createPlanElementForDiff(id, dropEmptyValues({ ...fields, ...prefixKeys('option ', options) }));
    }),
    file: plan.files.map(({ path, mode, content, node }) =>
      createPlanElementForDiff(node === undefined ? path : `${path} on ${node}`, { mode, content }),
    ),
    'manual step': makeKeysUnique(
      plan.manualSteps.map(({ title, instruction, when }) =>
        createPlanElementForDiff(title, { when, instruction }),
      ),
    ),
  };
}

function createPlanElementForDiff(
  name: string,
  fields: ComparedElement['fields'],
  key = name,
): ComparedElement {
  return { key, name, fields };
}

/**
 * Appends a number to each repeated key, so that the comparison of two plans does not lose an element. The key is the
 * text by which an old element is matched with a new one. For example, two location rules on the same node attribute
 * have the same key.
 */
function makeKeysUnique(items: readonly ComparedElement[]): ComparedElement[] {
  const seen = new Map<string, number>();
  return items.map((element) => {
    const count = (seen.get(element.key) ?? 0) + 1;
    seen.set(element.key, count);
    return count === 1 ? element : { ...element, key: `${element.key}\0${count}` };
  });
}

function listResourceFieldsToCompare(resource: Resource): ComparedElement['fields'] {
  const { kind } = resource;
  const meta = prefixKeys('meta ', resource.meta);
  if (kind === 'group') return { kind, members: resource.members.join(' '), ...meta };
  if (kind === 'clone') return { kind, of: resource.of, ...meta };
  const onNodes = (resource.attributesOnNodes ?? []).flatMap(({ node, attributes }) =>
    Object.entries(attributes).map(([name, value]) => [`${name} on ${node}`, value]),
  );
  const operations = resource.operations.map(({ name, options }) => prefixKeys(`op ${name} `, options));
  const { agent, attributes } = resource;
  return Object.assign({ agent, ...attributes }, Object.fromEntries(onNodes), ...operations, meta);
}

/**
 * Converts a location constraint to string fields for comparison. Constraints are matched by resource and node instead
 * of by ID, because the ID that pcs generates changes with the score.
 */
function convertConstraintToDiffFields(constraint: Constraint): ComparedElement {
  const { kind, resource, node } = constraint;
  if (kind === 'avoids') return createPlanElementForDiff(`${resource} avoids ${node}`, {});
  const score = kind === 'score-attribute' ? `the value of ${constraint.attribute}` : `${constraint.score}`;
  if (kind === 'prefers') return createPlanElementForDiff(`${resource} prefers ${node}`, { score });
  const there = node === undefined ? '' : ` on ${node}`;
  if (kind === 'unreported')
    return createPlanElementForDiff(`${resource} while a check has not reported${there}`, {
      score,
      checks: constraint.attributes.join(', '),
    });
  const subject =
    kind === 'rule' && constraint.role
      ? `the promotion of ${resource}`
      : constraint.origin.rule === primaryMoveRule
        ? `the primary of ${resource}`
        : resource;
  const name = `${subject} scored by ${constraint.attribute}${there}`;
  if (kind === 'score-attribute') return createPlanElementForDiff(name, { score });
  return createPlanElementForDiff(name, { score, when: `${constraint.operation} ${constraint.value}` });
}

function prefixKeys(prefix: string, record: Readonly<Record<string, string>>): Record<string, string> {
  return Object.fromEntries(Object.entries(record).map(([name, value]) => [prefix + name, value]));
}

function dropEmptyValues(record: Readonly<Record<string, string>>): Record<string, string> {
  return Object.fromEntries(Object.entries(record).filter(([, value]) => value !== ''));
}

/**
 * The maximum number of differing commands between two plans. With more, an exact diff would be slow, so all old
 * commands are listed as removed and all new ones as added.
 */
const maxCommandDifferences = 2000;

/**
 * Returns the shell commands that only one of two plans has, prefixed with `- ` or `+ `, and the purpose of each.
 * Passwords are masked. If migrate.sh can update the cluster, the commands of that update replace those that create it.
 * @param before Undefined for a new cluster.
 */
export function describeChangedCommands(
  before: Plan | undefined,
  after: Plan,
): { commands: string[]; commandReasons: string[] } {
  const update =
    before && !needsNewMigration(before, after) ? listCommandsThatUpdateCorosync(before, after) : undefined;
  const listCommands = (plan: Plan) =>
    listStoredCommandsAsInScript(plan).flatMap((argv, index) => {
      const { step, why = '' } = plan.commands[index] ?? {};
      return update && step === 'cluster' ? [] : { argv, key: JSON.stringify(argv), why };
    });
  const [oldCommands, newCommands] = [before ? listCommands(before) : [], listCommands(after)];
  const differences = diffArrays(oldCommands, newCommands, {
    comparator: (one, other) => one.key === other.key,
    maxEditLength: maxCommandDifferences,
  }) ?? [
    { value: oldCommands, removed: true, added: false },
    { value: newCommands, removed: false, added: true },
  ];
  const parts = [
    { value: update?.first ?? [], removed: false, added: true },
    ...differences,
    { value: update?.last ?? [], removed: false, added: true },
  ];
  const [maskOld, maskNew] = [createPcsArgumentMasker(before ?? after), createPcsArgumentMasker(after)];
  const changed = parts.flatMap(({ value, removed, added }) =>
    (removed || added ? value : []).map(({ argv, why }) => ({
      line: `${removed ? '-' : '+'} ${argv
        .map(removed ? maskOld : maskNew)
        .map(quoteText)
        .join(' ')}`,
      why,
    })),
  );
  return {
    commands: changed.map(({ line }) => escapeToSingleLine(line)),
    commandReasons: changed.map(({ why }) => escapeToSingleLine(`${why}`)),
  };
}

/** The fields of a generated file that a comparison needs. */
export interface ComparedArtefact {
  readonly name: string;
  readonly text: string;
  /** Whether the file is executable. If this is absent, the mode is not compared. */
  readonly executable?: boolean;
}

export interface ArtefactDiff {
  readonly name: string;
  readonly kind: 'added' | 'removed' | 'changed';
  /** The unified diff with its file headers, ending in a line feed. */
  readonly patch: string;
  readonly addedLines: number;
  readonly removedLines: number;
  /** True if the text is the same, and only the execute permission differs. */
  readonly isOnlyMode?: true;
}

/** The number of context lines around a change, as in `diff -u`. */
const contextLines = 3;
/**
 * The maximum number of differing lines for a line-by-line diff. The work grows with the square of this number, so
 * larger diffs would take seconds.
 */
const maxLineDifferences = 4000;

/**
 * Compares the old and the new generated files, and returns a diff for each file that differs. Removed files come last.
 */
export function diffArtefacts(
  before: readonly ComparedArtefact[],
  after: readonly ComparedArtefact[],
): ArtefactDiff[] {
  const names = new Set([...after, ...before].map(({ name }) => name));
  return [...names].flatMap((name) => {
    const [oldFile, newFile] = [before, after].map((files) =>
      files.find((artefact) => artefact.name === name),
    );
    return diffFile(name, oldFile, newFile) ?? [];
  });
}

/** True if files differ, but only in whether they are executable. */
export function differOnlyInMode(diffs: readonly ArtefactDiff[]): boolean {
  return diffs.length > 0 && diffs.every(({ isOnlyMode }) => isOnlyMode);
}

function diffFile(
  name: string,
  before: ComparedArtefact | undefined,
  after: ComparedArtefact | undefined,
): ArtefactDiff | undefined {
  const [oldText, newText] = [before?.text ?? '', after?.text ?? ''];
  const mode = describeFileModeChange(before, after);
  const kind = !before ? 'added' : !after ? 'removed' : 'changed';
  if (kind === 'changed' && oldText === newText)
    return mode === ''
      ? undefined
      : { name, kind, patch: mode, addedLines: 0, removedLines: 0, isOnlyMode: true };
  const header = `${mode}--- ${before ? `a/${name}` : '/dev/null'}\n+++ ${after ? `b/${name}` : '/dev/null'}\n`;
  // The diff of a file is computed only when it is needed, because most output formats show only the file name.
  // Computing it can take a second if an upgrade of kp2pcm has changed many lines.
  let cachedChanges: LineChanges | undefined;
  const compare = (): LineChanges => {
    cachedChanges ??= diffFileLineByLine(header, oldText, newText);
    return cachedChanges;
  };
  return {
    name,
    kind,
    get patch() {
      return compare().patch;
    },
    get addedLines() {
      return compare().addedLines;
    },
    get removedLines() {
      return compare().removedLines;
    },
  };
}

type LineChanges = Pick<ArtefactDiff, 'patch' | 'addedLines' | 'removedLines'>;

function diffFileLineByLine(header: string, oldText: string, newText: string): LineChanges {
  const hunks = computeUnifiedDiffHunks(oldText, newText);
  if (hunks === undefined) {
    const [removedLines, addedLines] = [countLines(oldText), countLines(newText)];
    const sizes = `${removedLines} lines before, ${addedLines} after`;
    const patch = `${header}@@ more than ${maxLineDifferences} lines differ: ${sizes} @@\n`;
    return { patch, addedLines, removedLines };
  }
  const countLinesWith = (sign: string) => hunks.split('\n').filter((line) => line.startsWith(sign)).length;
  return { patch: header + hunks, addedLines: countLinesWith('+'), removedLines: countLinesWith('-') };
}

/** Describes a change of the executable bit in Git's format, or returns an empty string if there is none. */
function describeFileModeChange(
  before: ComparedArtefact | undefined,
  after: ComparedArtefact | undefined,
): string {
  const [wasExecutable, isExecutable] = [before?.executable, after?.executable];
  if (wasExecutable === undefined || isExecutable === undefined || wasExecutable === isExecutable) return '';
  return isExecutable ? 'old mode 100644\nnew mode 100755\n' : 'old mode 100755\nnew mode 100644\n';
}

function computeUnifiedDiffHunks(before: string, after: string): string | undefined {
  if (before === '' || after === '') return diffAddedOrRemovedFile(before, after);
  // The library needs seconds to reach its limit, which the new lines alone may exceed.
  const earlierLines = new Set(before.split('\n'));
  if (after.split('\n').filter((line) => !earlierLines.has(line)).length > maxLineDifferences)
    return undefined;
  const options = {
    context: contextLines,
    headerOptions: FILE_HEADERS_ONLY,
    maxEditLength: maxLineDifferences,
  };
  const patch = createTwoFilesPatch('a', 'b', before, after, undefined, undefined, options);
  // Remove the `---` and `+++` header lines that the diff library writes. The caller writes these lines itself, because
  // the library cannot name /dev/null for an added or removed file.
  return patch?.split('\n').slice(2).join('\n');
}

/** Returns the diff of an added or removed file, which needs no line-by-line comparison. */
function diffAddedOrRemovedFile(before: string, after: string): string {
  const [sign, text] = before === '' ? ['+', after] : ['-', before];
  const lines = text.split('\n');
  const complete = lines.at(-1) === '';
  if (complete) lines.pop();
  const range = before === '' ? `-0,0 +1,${lines.length}` : `-1,${lines.length} +0,0`;
  const body = lines.map((line) => `${sign}${line}\n`).join('');
  return `@@ ${range} @@\n${body}${complete ? '' : '\\ No newline at end of file\n'}`;
}

function countLines(text: string): number {
  return text.split('\n').length - (text.endsWith('\n') || text === '' ? 1 : 0);
}
