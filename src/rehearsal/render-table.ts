import { escapeForPullRequestComment } from '../diff/comment-text.ts';
import { escapeToSingleLine } from '../shell/quote-text.ts';
import { alignColumns } from '../text/table.ts';
import { failsRehearsal } from './judge.ts';
import { stillFailsRequests } from './judge-vip.ts';
import { formatTime, type JudgedEvent, type Observation, type Rehearsal } from './result.ts';

export const tableHead = [
  'Event',
  'With',
  'VIPs',
  'Failed requests',
  'VIP down',
  'Two owners',
  'Notify calls',
  'Verdict',
] as const;

/** Says where the VIPs went, such as `lb1 → lb2`. VIPs that went the same way are named once. */
function describePlacement({ vips }: Observation): string {
  const name = (nodes: readonly string[]) => nodes.join('+') || 'none';
  const ways = vips.map(({ before, after }) => [...new Set([name(before), name(after)])].join(' → '));
  return [...new Set(ways)].join(', ');
}

/** Lists the notify calls in their order, such as `lb1 STOP, lb2 MASTER`. Several instances are told apart by name. */
function describeNotifyCalls({ notifyCalls }: Observation, hasSeveralOwners: boolean): string {
  const calls = notifyCalls.map(({ node, owner, state }) =>
    [node, ...(hasSeveralOwners ? [owner] : []), state].join(' '),
  );
  return calls.join(', ') || '-';
}

/** Returns the rows of one event: one for Keepalived and one for Pacemaker, or a single row for a script. */
export function listRowsOfEvent(event: JudgedEvent, { events }: Rehearsal): string[][] {
  const calls = events.flatMap(({ keepalived, pacemaker }) =>
    [keepalived, pacemaker].flatMap((one) => one?.notifyCalls ?? []),
  );
  const hasSeveralOwners = new Set(calls.map(({ owner }) => owner)).size > 1;
  const describe = (system: string, observation: Observation | undefined): string[][] =>
    observation
      ? [
          [
            system,
            describePlacement(observation),
            observation.vips.some(stillFailsRequests)
              ? 'lasting'
              : formatTime(observation.failedRequestsMs ?? observation.downtimeMs),
            formatTime(observation.downtimeMs),
            observation.vips.some(({ after }) => after.length > 1)
              ? 'lasting'
              : formatTime(observation.twoOwnersMs),
            describeNotifyCalls(observation, hasSeveralOwners),
          ],
        ]
      : [];
  const observed = [
    ...describe('Keepalived', event.keepalived),
    ...describe(event.script ? '' : 'Pacemaker', event.pacemaker),
  ];
  const rows = observed.length > 0 ? observed : [['', '', '', '', '', '']];
  const verdict = failsRehearsal(event) ? event.verdict.toUpperCase() : event.verdict;
  return rows.map((cells, at) => [
    at === 0 ? event.title : '',
    ...cells,
    at === rows.length - 1 ? verdict : '',
  ]);
}

export function describeSetup({ nodes, software, planId, editedFiles }: Rehearsal): string {
  const releases = Object.entries(software).map((entry) => entry.join(' '));
  const edits = editedFiles
    ? ` These files were edited after kp2pcm wrote them: ${editedFiles.join(', ')}.`
    : '';
  return `Rehearsal of plan ${planId} on ${nodes.join(', ')}${releases.length > 0 ? `, with ${releases.join(', ')}` : ''}.${edits}`;
}

export function describeOutcome({ passed, events, isInterrupted }: Rehearsal): string {
  if (isInterrupted) return 'The rehearsal was interrupted, so this result is not complete.';
  if (!passed)
    return `The rehearsal failed: ${events
      .filter(failsRehearsal)
      .map(({ title }) => title)
      .join('; ')}.`;
  const hasScriptLostProbes = events.some(({ script, pacemaker }) => script && pacemaker?.downtimeMs);
  const scripts = hasScriptLostProbes ? 'caused only announced downtime' : 'lost no probe';
  return `The rehearsal passed. The scripts ${scripts}, and in these events Pacemaker is not worse than MIGRATION.md announces.`;
}

/** Returns the explanations below the table, by heading: why events failed or differ, and what the scripts reported. */
export function listExplanations({
  events,
  notRehearsed,
}: Rehearsal): [heading: string, items: readonly string[]][] {
  const explain = (chosen: readonly JudgedEvent[]) =>
    chosen.flatMap(({ title, reasons }) => (reasons.length > 0 ? `${title}: ${reasons.join(' ')}` : []));
  const listMessages = (hasFailed: boolean): string[] =>
    events.flatMap(({ title, script }) =>
      script && (script.exitCode !== 0) === hasFailed
        ? script.messages.map((line) => `${title}: ${line}`)
        : [],
    );
  const sections: [string, readonly string[]][] = [
    [
      'Why the rehearsal failed',
      events.flatMap(({ title, problems = [] }) => problems.map((text) => `${title}: ${text}`)),
    ],
    ['Other differences', explain(events.filter(({ verdict }) => verdict === 'different'))],
    ['Messages of the scripts that failed', listMessages(true)],
    ['Warnings, which did not stop the scripts', listMessages(false)],
    ['Not rehearsed', notRehearsed],
  ];
  return sections.filter(([, items]) => items.length > 0);
}

export function renderRehearsalAsText(rehearsal: Rehearsal): string {
  const rows = rehearsal.events.flatMap((event) => listRowsOfEvent(event, rehearsal));
  const paragraphs = [
    [describeSetup(rehearsal)],
    alignColumns([tableHead, ...rows].map((row) => row.map(escapeToSingleLine))),
    ...listExplanations(rehearsal).map(([heading, items]) => [
      `${heading}:`,
      ...items.map((item) => `- ${item}`),
    ]),
    [describeOutcome(rehearsal)],
  ];
  return paragraphs.map((lines) => `${lines.map(escapeToSingleLine).join('\n')}\n`).join('\n');
}

export function renderRehearsalAsMarkdown(rehearsal: Rehearsal): string {
  const quote = (text: string): string => escapeForPullRequestComment(escapeToSingleLine(text));
  const toRow = (cells: readonly string[]): string => `| ${cells.map(quote).join(' | ')} |`;
  const rows = rehearsal.events.flatMap((event) => listRowsOfEvent(event, rehearsal));
  const paragraphs = [
    [`**${quote(describeOutcome(rehearsal))}**`],
    [quote(describeSetup(rehearsal))],
    [toRow(tableHead), `${'|---'.repeat(tableHead.length)}|`, ...rows.map(toRow)],
    ...listExplanations(rehearsal).flatMap(([heading, items]) => [
      [`**${heading}**`],
      items.map((item) => `- ${quote(item)}`),
    ]),
  ];
  return paragraphs.map((lines) => `${lines.join('\n')}\n`).join('\n');
}
