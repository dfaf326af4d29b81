import type { Diagnostic } from '../../grammar/source/diagnostic.ts';
import type { ClusterEvent } from '../keepalived/election/conditions.ts';
import type { Fate, Place } from '../plan/plan.ts';
import type { Difference, Verification } from './compare.ts';
import { linesOf, placesOf } from './deviations.ts';
import type { Scenario } from './scenarios.ts';

/** A kind of difference as reports show it. */
export interface ReportedDifference {
  readonly group: string;
  readonly announced: boolean;
  /** Codes of the messages that announce it. */
  readonly codes: readonly string[];
  readonly sentence: string;
  readonly events: readonly string[];
  readonly keepalived: readonly (readonly string[])[];
  readonly pacemaker: readonly string[];
  /** 0: it cannot be simulated. */
  readonly scenarios: number;
  readonly lines: readonly Place[];
  readonly fates: readonly Fate[];
}

/** The result of a verification, as data. */
export interface VerificationReport {
  readonly format: 'kp2pcm.verify/1';
  readonly agrees: boolean;
  readonly scenarios: number;
  /** Sequences of two changes that were not simulated, since there are too many. */
  readonly pairsLeftOut: number;
  readonly compared: number;
  readonly seed: number;
  /** The version, as crm_simulate prints it. */
  readonly tools: { readonly Pacemaker: string };
  readonly leftOut: readonly string[];
  /** Absent if there are none. */
  readonly neverStarted?: readonly string[];
  /** Codes of messages by which Keepalived does otherwise today than its model, if any; only the text has them. */
  readonly notCompared?: readonly string[];
  readonly differences: readonly ReportedDifference[];
}

/** Unannounced differences first, then the announced ones; the simplest first. */
export function reportOf(
  { scenarios, compared, differences, leftOut, neverStarted }: Verification,
  {
    pairsLeftOut,
    seed,
    tools,
    diagnostics = [],
  }: Pick<VerificationReport, 'seed' | 'tools' | 'pairsLeftOut'> & {
    readonly diagnostics?: readonly Diagnostic[];
  },
): VerificationReport {
  const seen = differences.map(reportDifference);
  const reported = [...seen, ...notSimulated(diagnostics, seen)].sort(
    (a, b) => Number(a.announced) - Number(b.announced),
  );
  const agrees = reported.every(({ announced }) => announced);
  const notCompared = ['KP158', 'KP213', 'KP215', 'KP222'].filter((code) =>
    diagnostics.some((said) => said.code === code),
  );
  const counts = {
    scenarios,
    pairsLeftOut,
    compared,
    seed,
    tools,
    leftOut,
    ...(neverStarted.length > 0 && { neverStarted }),
    ...(notCompared.length > 0 && { notCompared }),
  };
  return { format: 'kp2pcm.verify/1', agrees, ...counts, differences: reported };
}

function reportDifference(difference: Difference): ReportedDifference {
  const { group, scenario, expected, found, announcedBy, count, election, isMinority } = difference;
  const lines = announcedBy ? announcedBy.flatMap((deviation) => deviation.lines) : linesOf(election);
  return {
    group,
    announced: announcedBy !== undefined,
    codes: isMinority ? ['quorum policy'] : [...new Set((announcedBy ?? []).map(({ code }) => code))],
    sentence: differenceInWords(difference),
    events: scenario.map((event) => scenarioInWords([event])),
    keepalived: expected,
    pacemaker: found.nodes,
    scenarios: count,
    lines: isMinority ? [] : placesOf(lines),
    fates: (announcedBy ?? []).flatMap(({ fates }) => fates),
  };
}

/** What no event of a scenario shows: scripts that give up the addresses by stopping Keepalived, and resources that are followed. */
function notSimulated(
  diagnostics: readonly Diagnostic[],
  seen: readonly ReportedDifference[],
): ReportedDifference[] {
  const known = new Set(seen.flatMap(({ lines }) => lines.map(({ file, line }) => `${file}:${line}`)));
  return diagnostics.flatMap(({ code, summary, at }): ReportedDifference[] => {
    if (!['KP382', 'KP384', 'KP387'].includes(code) || !at || known.has(`${at.file}:${at.line}`)) return [];
    const sentence = code === 'KP387' ? summary : `${summary}: with Pacemaker they stay where they are`;
    const nothing = { group: '', events: [], keepalived: [], pacemaker: [], scenarios: 0, fates: [] };
    return [{ ...nothing, announced: true, codes: [code], sentence, lines: placesOf([at]) }];
  });
}

/** `lb1 fails, then chk_web fails on lb2` */
export function scenarioInWords(scenario: Scenario): string {
  return scenario.map(eventInWords).join(', then ');
}

/** `chk_web fails on lb2` */
export function eventInWords(event: ClusterEvent): string {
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

/** What each of the two does: `Keepalived keeps the addresses on lb2, Pacemaker moves them to lb1`. */
function differenceInWords(difference: Difference): string {
  const { scenario, before, expected, found, group, isEarly, isMinority } = difference;
  const event = scenario.length === 0 ? 'At the start' : `After ${scenarioInWords(scenario)}`;
  const when = isEarly ? `${event}, until its checks have reported` : event;
  const keepalived = [...new Set(expected.map((nodes) => movedInWords(before, nodes)))].join(' or ');
  const partly = !found.whole ? ', but not all of them' : found.lacksService ? ', without their service' : '';
  // The node that had them may be among those that failed: then nobody stops them.
  const formerly = isMinority && found.nodes.length === 0 ? [] : before;
  return `${when}: Keepalived ${keepalived}, Pacemaker ${movedInWords(formerly, found.nodes)}${partly} (${group})`;
}

/** `moves the addresses to lb2` */
export function movedInWords(before: readonly string[], nodes: readonly string[]): string {
  const [first, ...others] = nodes;
  if (first === undefined) return before.length > 0 ? 'stops the addresses' : 'runs the addresses nowhere';
  if (others.length > 0) return `runs the addresses on ${nodes.join(' and ')} at the same time`;
  if (before.length === 0) return `starts the addresses on ${first}`;
  return before.join() === first ? `keeps the addresses on ${first}` : `moves the addresses to ${first}`;
}
