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

/** Cuts a line between two words, so that it has at most about this length. */
export function shortenLine(line: string, length: number): string {
  return line.length <= length ? line : `${line.slice(0, length + 1).replace(/\s+\S*$/, '')} …`;
}
