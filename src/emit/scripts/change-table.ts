import type { PartName } from '../../../templates/scripts/index.ts';
import { escapeToSingleLine } from '../../shell/quote-text.ts';
import { wrapText } from '../../text/wrap-text.ts';

/**
 * One change on the first page of a script. A script lists it if it has the part. `commands` are real commands, with
 * semicolons between them and capitals for values. `files` are the paths that are written.
 */
export type NodeChange = readonly [part: PartName, purpose: string, commands?: string, files?: string];

/** Maps the heading of each step to its changes. */
export type ChangesByStep = Readonly<Record<string, readonly NodeChange[]>>;

const commentWidth = 118;
const headingWidth = 14;

/** Wraps a text for a comment, and indents all further lines by the length of `label`. */
export function wrapAfterLabel(label: string, text: string): string[] {
  return wrapText(escapeToSingleLine(text), commentWidth - label.length).map(
    (line, index) => (index === 0 ? label : ' '.repeat(label.length)) + line,
  );
}

/** Splits a list of commands into lines, so that no line ends within a command. */
function packCommands(commands = ''): string[] {
  const lines: string[] = [];
  for (const command of commands.split('; ')) {
    const joined = `${lines.at(-1)}; ${command}`;
    const fits = lines.length > 0 && joined.length <= commentWidth - headingWidth - '  $ '.length;
    if (fits) lines[lines.length - 1] = joined;
    else lines.push(command);
  }
  return lines;
}

/** Returns the lines of the changes that a script with these parts makes. */
export function formatChangeTable(steps: ChangesByStep, parts: readonly PartName[]): string[] {
  const formatMarked = (mark: string, text?: string): string[] =>
    text ? wrapAfterLabel(`${' '.repeat(headingWidth)}  ${mark} `, text) : [];
  return Object.entries(steps).flatMap(([heading, changes]) =>
    changes
      .filter(([part]) => parts.includes(part))
      .flatMap(([, purpose, commands, files], index) => [
        ...wrapAfterLabel((index === 0 ? heading : '').padEnd(headingWidth), purpose),
        ...packCommands(commands).flatMap((line) => formatMarked('$', line)),
        ...formatMarked('>', files),
      ]),
  );
}
