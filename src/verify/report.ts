import type { Diagnostic, WarningEffect } from '../../grammar/source/diagnostic.ts';
import { groupByKey } from '../collections/group-by-key.ts';
import type { ClusterEvent } from '../keepalived/election.ts';
import { type Fate, formatFileAndLine, type Place } from '../plan/plan.ts';
import { formatTerminalSafeJson } from '../shell/quote-text.ts';
import { formatCount } from '../text/phrases.ts';
import { hasOnlyValidXmlCharacters, quoteXml } from '../text/quote-xml.ts';
import type { Difference, Verification } from './compare.ts';
import { listConfigLinesAffectingElection, listDistinctSourceLines } from './deviations.ts';
import type { Scenario } from './scenarios.ts';

/** One way in which Pacemaker behaves differently from Keepalived, as the output of `verify` shows it. */
interface ReportedDifference {
  readonly group: string;
  readonly announced: boolean;
  /**
   * The codes of the messages, such as `KP304`, that reported this difference between Keepalived and Pacemaker during
   * the translation.
   */
  readonly codes: readonly string[];
  readonly sentence: string;
  readonly events: readonly string[];
  readonly keepalived: readonly (readonly string[])[];
  readonly pacemaker: readonly string[];
  /** The number of scenarios that show the difference. It is 0 for a difference that cannot be simulated. */
  readonly scenarios: number;
  readonly lines: readonly Place[];
  readonly fates: readonly Fate[];
}

/** The nodes that hold the VIPs of a group. Two nodes mean split brain. */
interface Holders {
  readonly keepalived: readonly string[];
  readonly pacemaker: readonly string[];
}

/** Where the VIPs are after a failure of the network. */
export interface NetworkFailure {
  readonly events: readonly string[];
  /** The holders after the last event, and `before` it. */
  readonly groups: readonly (Holders & { readonly group: string; readonly before: Holders })[];
  /** Sentences that explain Pacemaker's result, such as `lb2 has no quorum.` */
  readonly reasons: readonly string[];
}

/** The result of `kp2pcm verify`, before it is rendered as text, JSON or JUnit XML. */
export interface VerificationReport {
  readonly format: 'kp2pcm.verify/1';
  readonly agrees: boolean;
  readonly scenarios: number;
  /** The number of two-failure scenarios that were skipped because of the limit on scenarios. */
  readonly pairsLeftOut: number;
  readonly compared: number;
  readonly seed: number;
  /** The Pacemaker version, as crm_simulate prints it. */
  readonly tools: { readonly Pacemaker: string };
  readonly leftOut: readonly string[];
  /** Groups that Pacemaker cannot start on any node. Absent if there are none. */
  readonly neverStarted?: readonly string[];
  /**
   * The codes of warnings about Keepalived problems that `verify` cannot simulate, such as adverts that do not arrive.
   * These codes appear only in the text output, not in JSON or JUnit XML.
   */
  readonly notCompared?: readonly string[];
  readonly differences: readonly ReportedDifference[];
  /** These results do not affect `agrees`. Absent if no network failure was simulated. */
  readonly networkFailures?: readonly NetworkFailure[];
}

/**
 * Details of one run of `kp2pcm verify` that its report needs, such as the random seed and the warnings from
 * translating.
 */
interface Run extends Pick<VerificationReport, 'seed' | 'tools' | 'pairsLeftOut' | 'networkFailures'> {
  readonly diagnostics?: readonly Diagnostic[];
}

/**
 * Builds the report of `kp2pcm verify`, which lists how Pacemaker differs from Keepalived. Unexpected differences are
 * listed before those that kp2pcm already reported during the translation.
 */
export function buildVerificationReport(
  { scenarios, compared, differences, leftOut, neverStarted }: Verification,
  { pairsLeftOut, seed, tools, diagnostics = [], networkFailures = [] }: Run,
): VerificationReport {
  const seen = differences.map(convertDifferenceToReportEntry);
  const reported = [...seen, ...listUnsimulatedDifferences(diagnostics, seen)].sort(
    (a, b) => Number(a.announced) - Number(b.announced),
  );
  const agrees = reported.every(({ announced }) => announced);
  const notCompared = ['KP158', 'KP213', 'KP215', 'KP222'].filter((code) =>
    diagnostics.some((diagnostic) => diagnostic.code === code),
  );
  return {
    format: 'kp2pcm.verify/1',
    agrees,
    scenarios,
    pairsLeftOut,
    compared,
    seed,
    tools,
    leftOut,
    ...(neverStarted.length > 0 && { neverStarted }),
    ...(notCompared.length > 0 && { notCompared }),
    differences: reported,
    ...(networkFailures.length > 0 && { networkFailures }),
  };
}

function convertDifferenceToReportEntry(difference: Difference): ReportedDifference {
  const { group, scenario, expected, found, announcedBy, count, election, isQuorumLoss } = difference;
  const lines = announcedBy
    ? announcedBy.flatMap((deviation) => deviation.lines)
    : listConfigLinesAffectingElection(election);
  return {
    group,
    announced: announcedBy !== undefined,
    codes: isQuorumLoss ? ['quorum policy'] : [...new Set((announcedBy ?? []).map(({ code }) => code))],
    sentence: describeDifference(difference),
    events: scenario.map(describeEvent),
    keepalived: expected,
    pacemaker: found.nodes,
    scenarios: count,
    lines: isQuorumLoss ? [] : listDistinctSourceLines(lines),
    fates: (announcedBy ?? []).flatMap(({ reportEntries }) => reportEntries),
  };
}

const resultsByEffect: Readonly<Partial<Record<WarningEffect, string>>> = {
  'vips-fail-back': 'the failed check moves the VIPs too, but they fail back when it succeeds again',
  'only-weight-counts': 'the VIPs move only if the weight of the check is large enough',
};

/**
 * Lists behaviour changes that kp2pcm has warned about, but that did not appear in the simulation. For example,
 * stopping Keepalived from a script no longer causes a failover after the migration.
 */
function listUnsimulatedDifferences(
  diagnostics: readonly Diagnostic[],
  simulatedDifferences: readonly ReportedDifference[],
): ReportedDifference[] {
  const reportedLines = new Set(simulatedDifferences.flatMap(({ lines }) => lines.map(formatFileAndLine)));
  return diagnostics.flatMap(({ code, summary, at, effect }): ReportedDifference[] => {
    if (!['KP382', 'KP384', 'KP615'].includes(code) || !at || reportedLines.has(formatFileAndLine(at)))
      return [];
    // KP382 has no effect if a managed service causes the failover in place of the script.
    if (code === 'KP382' && !effect) return [];
    const result = (effect && resultsByEffect[effect]) ?? 'the VIPs stay on the active node';
    const sentence = `${summary}: with Pacemaker, ${result}`;
    const emptyFields = { group: '', events: [], keepalived: [], pacemaker: [], scenarios: 0, fates: [] };
    return [
      { ...emptyFields, announced: true, codes: [code], sentence, lines: listDistinctSourceLines([at]) },
    ];
  });
}

/** Describes a scenario, for example `lb1 fails, then chk_web fails on lb2`. */
export function describeScenario(scenario: Scenario): string {
  return scenario.map(describeEvent).join(', then ');
}

/** Describes an event, for example `chk_web fails on lb2`. */
export function describeEvent(event: ClusterEvent): string {
  const { kind, node } = event;
  if (kind === 'leaves') return `${node} is stopped cleanly`;
  if (!('object' in event)) return `${node} ${kind === 'dies' ? 'fails' : kind}`;
  const { object } = event;
  if (kind === 'writes') return `file ${object.name} on ${node} contains ${event.value}`;
  const goes = kind === 'fails' ? 'goes down' : 'comes up';
  if (object.kind === 'interface') return `${object.name} of ${node} ${goes}`;
  if (object.kind === 'process') return `process ${object.name} on ${node} ${goes}`;
  if (object.kind === 'bfd') return `BFD session ${object.name} on ${node} ${goes}`;
  return `${object.name} ${kind} on ${node}`;
}

/** Describes a difference, for example `Keepalived keeps the VIPs on lb2, Pacemaker moves the VIPs to lb1`. */
function describeDifference(difference: Difference): string {
  const { scenario, before, expected, found, group, isEarly, isQuorumLoss } = difference;
  const event = scenario.length === 0 ? 'At the start' : `After ${describeScenario(scenario)}`;
  const when = isEarly ? `${event}, until its checks have reported` : event;
  const keepalived = [...new Set(expected.map((nodes) => describeVipMove(before, nodes)))].join(' or ');
  const partly = !found.whole ? ', but not all of them' : found.lacksService ? ', without their service' : '';
  // After a loss of quorum, write that Pacemaker "runs the VIPs on no node". The usual wording, "stops the VIPs", would
  // be wrong if the VIPs went down because their node crashed.
  const previousNodes = isQuorumLoss && found.nodes.length === 0 ? [] : before;
  return `${when}: Keepalived ${keepalived}, Pacemaker ${describeVipMove(previousNodes, found.nodes)}${partly} (${group})`;
}

/** Describes what happens to the VIPs, for example `moves the VIPs to lb2`. */
export function describeVipMove(before: readonly string[], nodes: readonly string[]): string {
  const [first, ...others] = nodes;
  if (first === undefined) return before.length > 0 ? 'stops the VIPs' : 'runs the VIPs on no node';
  if (others.length > 0) return `runs the VIPs on ${nodes.join(' and ')} at the same time`;
  if (before.length === 0) return `starts the VIPs on ${first}`;
  return before.join() === first ? `keeps the VIPs on ${first}` : `moves the VIPs to ${first}`;
}

export const verifyFormats = ['text', 'json', 'junit'] as const;

/** Renders the report of a verification in the requested format. The default is text. */
export function renderVerification(report: VerificationReport, format?: string): string {
  // Add a dummy version for pcs, because the JSON format kp2pcm.verify/1 requires that key. `verify` does not run pcs.
  const tools = { pcs: 'not used', ...report.tools };
  if (format === 'json') return formatTerminalSafeJson({ ...report, tools, notCompared: undefined });
  return format === 'junit' ? renderJunit(report) : renderReportAsText(report);
}

function renderReportAsText(report: VerificationReport): string {
  const { scenarios, pairsLeftOut, compared, tools, differences, agrees, leftOut, neverStarted } = report;
  const unannounced = differences.filter(({ announced }) => !announced);
  const announced = differences.filter((difference) => difference.announced);
  const agreement =
    announced.length > 0
      ? 'Keepalived and Pacemaker differ only where a message of the translation announces it'
      : 'Keepalived and Pacemaker run the VIPs on the same nodes';
  const verdict = agrees
    ? agreement
    : `${formatCount(unannounced.length, 'difference')} that no message announces`;
  const lines = [
    `${formatCount(scenarios, 'scenario')}, ${formatCount(compared, 'state')} compared: ${verdict} (Pacemaker ${tools.Pacemaker})`,
    pairsLeftOut > 0 &&
      `not simulated: ${formatCount(pairsLeftOut, 'sequence')} of two events; --scenarios ${scenarios + pairsLeftOut} simulates all`,
    leftOut.length > 0 && `not compared, because they have no VIPs of their own: ${leftOut.join(', ')}`,
    report.notCompared &&
      'not compared: configuration that Keepalived skips today, and adverts that do not arrive ' +
        `(${report.notCompared.join(', ')}): see the warnings of kp2pcm check`,
    neverStarted &&
      `no node can hold the VIPs of ${neverStarted.join(', ')}, even if nothing has failed: see the warnings of kp2pcm check`,
    ...unannounced.map(formatBehaviourDifferenceForReport),
    announced.length > 0 && `\nannounced by the translation: ${formatCount(announced.length, 'difference')}`,
    ...announced.map(formatBehaviourDifferenceForReport),
    report.networkFailures && '\nnetwork failures (these results do not change the exit code):',
    ...(report.networkFailures ?? []).map(formatNetworkFailure),
  ];
  return `${lines.filter((line) => line !== false && line !== undefined).join('\n')}\n`;
}

/** Describes what happens to the VIPs when the network fails, and calls a split brain by its name. */
export function describeVipsAfterNetworkFailure(before: readonly string[], nodes: readonly string[]): string {
  return `${describeVipMove(before, nodes)}${nodes.length > 1 ? ' (split brain)' : ''}`;
}

/** Describes the result of Keepalived and of Pacemaker. Groups with the same result share a line. */
function describeNetworkFailure({ groups, reasons }: NetworkFailure): string[] {
  const describeProduct = (name: string, product: keyof Holders) => {
    const bySentence = groupByKey(groups, (group) =>
      describeVipsAfterNetworkFailure(group.before[product], group[product]),
    );
    return [...bySentence].map(([sentence, alike]) => {
      const prefix = bySentence.size > 1 ? `${alike.map(({ group }) => group).join(', ')}: ` : '';
      return `${prefix}${name} ${sentence}.`;
    });
  };
  return [
    ...describeProduct('Keepalived', 'keepalived'),
    ...describeProduct('Pacemaker', 'pacemaker'),
    ...(reasons.length > 0 ? [reasons.join(' ')] : []),
  ];
}

function formatNetworkFailure(failure: NetworkFailure): string {
  return `\n${[`After ${failure.events.join(', then ')}:`, ...describeNetworkFailure(failure)].join('\n   ')}`;
}

/**
 * The maximum number of configuration lines that `verify` lists for one difference between Keepalived and Pacemaker.
 */
const maxListedLines = 12;

function formatBehaviourDifferenceForReport({
  sentence,
  announced,
  codes,
  lines,
  fates,
  scenarios,
}: ReportedDifference): string {
  const title = announced ? `announced (${codes.join(', ')})` : 'UNANNOUNCED';
  const places = lines.slice(0, maxListedLines).map(formatFileAndLine);
  const more = lines.length > maxListedLines ? ` and ${lines.length - maxListedLines} more` : '';
  const where = `${announced ? 'announced at' : 'decided by'} ${places.join(', ')}${more}`;
  const details = [
    scenarios === 0
      ? 'not simulated'
      : `seen in ${formatCount(scenarios, 'scenario')}; the shortest one is shown`,
    ...(places.length > 0 ? [where] : []),
    ...fates.slice(0, 3).map(({ path, fate, reason }) => `${fate}: ${path}: ${reason}`),
  ];
  return `\n${[`${title}: ${sentence}`, ...details].join('\n   ')}`;
}

/**
 * Renders the result of `verify` as JUnit XML, with one test case per difference between Keepalived and Pacemaker. A
 * test case passes if kp2pcm told the user about the difference when translating, and fails otherwise.
 */
function renderJunit({ differences, scenarios, compared, tools }: VerificationReport): string {
  const failures = differences.filter(({ announced }) => !announced).length;
  const summary = `${formatCount(scenarios, 'scenario')}, ${formatCount(compared, 'state')} compared, Pacemaker ${tools.Pacemaker}`;
  const renderTestCase = (name: string, body: string) =>
    `    <testcase classname="kp2pcm verify" name="${escapeXmlText(name)}">${body}</testcase>`;
  const cases = differences.map(({ sentence, announced, codes, lines }) => {
    const places = lines.map(formatFileAndLine).join(' ');
    const body = announced
      ? `<system-out>announced by ${escapeXmlText(codes.join(', '))}</system-out>`
      : `<failure message="${escapeXmlText(sentence)}">${escapeXmlText(places)}</failure>`;
    return renderTestCase(sentence, body);
  });
  const shown = failures === 0 ? [renderTestCase(summary, ''), ...cases] : cases;
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites tests="${shown.length}" failures="${failures}">`,
    `  <testsuite name="kp2pcm verify" tests="${shown.length}" failures="${failures}">`,
    ...shown,
    '  </testsuite>',
    '</testsuites>',
    '',
  ].join('\n');
}

/** Escapes a text for an XML attribute or element. Control characters, which XML forbids, become U+FFFD. */
function escapeXmlText(text: string): string {
  return quoteXml(
    [...text].map((character) => (hasOnlyValidXmlCharacters(character) ? character : '\ufffd')).join(''),
  ).slice(1, -1);
}
