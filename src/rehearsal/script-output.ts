import type { ScriptRun } from './result.ts';

/** Picks the lines of a script's output that the result shows. */
export function summariseScriptRun(exitCode: number, output: string): ScriptRun {
  const lines = output.split('\n').filter((line) => line.trim() !== '');
  const clean = (line: string): string => line.replace('!! ', '').trim();
  const notable = lines
    .filter((line) => /^(?:!! |\s*(?:NOT OK|warning|problem|error)\b)/i.test(line))
    .map(clean);
  if (exitCode === 0) return { exitCode, messages: [...new Set(notable)] };
  const problems = notable.filter((line) => !/^warning\b/i.test(line));
  const ending = lines.slice(-2).map(clean);
  const problem = problems[0] ?? ending.at(-1);
  return {
    exitCode,
    messages: [...new Set([...problems, ...ending, ...notable])],
    ...(problem !== undefined && { problem }),
  };
}

/** The warnings that pcs prints for commands which the plan runs with --force, each with the reason. */
const expectedWarnings: readonly (readonly [pattern: RegExp, reason: string])[] = [
  [
    /^Warning: invalid resource options?:? (?:'(?:check_link_status|proto)',? ?)+(?=, allowed)/,
    'This release of IPaddr2 lacks these parameters, and ignores them',
  ],
  [
    /^Warning: '\d+ms' is not a valid [\w-]+ value/,
    'Pacemaker accepts a time in milliseconds, although this release of pcs does not know that',
  ],
];

/** Shortens an expected warning of pcs, and says why it does no harm. Any other line stays as it is. */
export function explainScriptMessage(line: string): string {
  for (const [pattern, reason] of expectedWarnings) {
    const [start] = pattern.exec(line) ?? [];
    if (start !== undefined) return `${start}. That does no harm. ${reason}.`;
  }
  return line;
}

/** Cuts a line between two words, so that it has at most about this length. */
export function shortenLine(line: string, length: number): string {
  return line.length <= length ? line : `${line.slice(0, length + 1).replace(/\s+\S*$/, '')} …`;
}
