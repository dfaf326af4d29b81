import { visibleJson } from '../shell/visible-text.ts';
import type { ReportedDifference, VerificationReport } from './report.ts';

export const verifyFormats = ['text', 'json', 'junit'] as const;

/** The report of a verification in the wanted format, by default as text. */
export function renderVerification(report: VerificationReport, format?: string): string {
  // kp2pcm.verify/1 requires the key pcs.
  const tools = { pcs: 'not used', ...report.tools };
  if (format === 'json') return visibleJson({ ...report, tools, notCompared: undefined });
  return format === 'junit' ? renderJunit(report) : renderText(report);
}

function renderText(report: VerificationReport): string {
  const { scenarios, pairsLeftOut, compared, tools, differences, agrees, leftOut, neverStarted } = report;
  const unannounced = differences.filter(({ announced }) => !announced);
  const announced = differences.filter((difference) => difference.announced);
  const agreement =
    announced.length > 0
      ? 'they differ only where the translation announces it'
      : 'Keepalived and Pacemaker run the addresses on the same nodes';
  const verdict = agrees
    ? agreement
    : `${inNumbers(unannounced.length, 'difference')} that no message announces`;
  const lines = [
    `${inNumbers(scenarios, 'scenario')}, ${inNumbers(compared, 'state')} compared: ${verdict} (Pacemaker ${tools.Pacemaker})`,
    pairsLeftOut > 0 &&
      `not simulated: ${inNumbers(pairsLeftOut, 'sequence')} of two events; --scenarios ${scenarios + pairsLeftOut} simulates all`,
    leftOut.length > 0 && `not compared, since their addresses are in other groups: ${leftOut.join(', ')}`,
    report.notCompared &&
      `not compared: what Keepalived leaves out today, and adverts that do not arrive (${report.notCompared.join(', ')}): see the warnings of kp2pcm check`,
    neverStarted &&
      `no node can have the addresses of ${neverStarted.join(', ')}, even if nothing has failed: see the warnings of kp2pcm check`,
    ...unannounced.map(inLines),
    announced.length > 0 && `\nannounced by the translation: ${inNumbers(announced.length, 'difference')}`,
    ...announced.map(inLines),
  ];
  return `${lines.filter((line) => line !== false && line !== undefined).join('\n')}\n`;
}

/** Lines of the source that are shown at most; a group's elections may depend on many. */
const mostLines = 12;

function inLines({ sentence, announced, codes, lines, fates, scenarios }: ReportedDifference): string {
  const title = announced ? `announced (${codes.join(', ')})` : 'UNANNOUNCED';
  const places = lines.slice(0, mostLines).map(({ file, line }) => `${file}:${line}`);
  const more = lines.length > mostLines ? ` and ${lines.length - mostLines} more` : '';
  const where = `${announced ? 'announced at' : 'decided by'} ${places.join(', ')}${more}`;
  const said = [
    scenarios === 0 ? 'not simulated' : `seen in ${inNumbers(scenarios, 'scenario')}; this is the shortest`,
    ...(places.length > 0 ? [where] : []),
    ...fates.slice(0, 3).map(({ path, fate, reason }) => `${fate}: ${path}: ${reason}`),
  ];
  return `\n${[`${title}: ${sentence}`, ...said].join('\n   ')}`;
}

function inNumbers(count: number, what: string): string {
  return `${count} ${what}${count === 1 ? '' : 's'}`;
}

/** One test case for each difference, or a single one that passed. Announced differences pass, with a note. */
function renderJunit({ differences, scenarios, compared, tools }: VerificationReport): string {
  const failures = differences.filter(({ announced }) => !announced).length;
  const summary = `${inNumbers(scenarios, 'scenario')}, ${inNumbers(compared, 'state')} compared, Pacemaker ${tools.Pacemaker}`;
  const testCase = (name: string, body: string) =>
    `    <testcase classname="kp2pcm verify" name="${escaped(name)}">${body}</testcase>`;
  const cases = differences.map(({ sentence, announced, codes, lines }) => {
    const places = lines.map(({ file, line }) => `${file}:${line}`).join(' ');
    const body = announced
      ? `<system-out>announced by ${escaped(codes.join(', '))}</system-out>`
      : `<failure message="${escaped(sentence)}">${escaped(places)}</failure>`;
    return testCase(sentence, body);
  });
  const shown = failures === 0 ? [testCase(summary, ''), ...cases] : cases;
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

function escaped(text: string): string {
  // XML allows no control characters, not even escaped.
  const allowed = text.replace(/[^\t\n\r\u0020-\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]/gu, '\ufffd');
  return allowed.replace(/[&<>"']/g, (sign) => `&#${sign.charCodeAt(0)};`);
}
