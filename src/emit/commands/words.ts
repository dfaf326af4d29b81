import { readShellWord, shellWord } from '../../mapping/script-arguments.ts';
import type { Command, PlanNode } from '../../plan/plan.ts';
import { escapeToSingleLine, quoteText } from '../../shell/quote-text.ts';
import { formatFileNamesAndLineNumbers } from '../report/outcomes.ts';

/**
 * One argument of a generated command. It is either a literal string or a reference to a shell variable that the user
 * may edit.
 */
export type CommandWord = string | VariableWord;

interface VariableWord {
  /** The name of the shell variable. */
  readonly variable: string;
  /** The default value of the shell variable. */
  readonly value: string;
  /** Literal text that follows the variable in the same argument, such as `=150` in `"$NODE2"=150`. */
  readonly suffix: string;
  /** Literal text before the shell variable in the same command argument, such as `token=` in `token="$TOKEN"`. */
  readonly prefix?: string;
}

/**
 * A command for a generated script. Its arguments may refer to shell variables, such as $CLUSTER_NAME. In plan.json,
 * the same command is stored with each variable replaced by its default value.
 */
export interface ScriptCommand extends Omit<Command, 'argv'> {
  readonly words: readonly CommandWord[];
  /** A comment for a block of related commands. Only the first command of the block has it. */
  readonly heading?: string;
  /** Set for a command of the step `cluster` that the scripts run apart from the creation of the cluster. */
  readonly subject?: 'quorum-device' | 'watchdog';
}

/** Returns the arguments of a command, with each shell variable replaced by its default value. */
export function replaceVariablesWithDefaults(words: readonly CommandWord[]): string[] {
  return words.map((word) =>
    typeof word === 'string' ? word : (word.prefix ?? '') + word.value + word.suffix,
  );
}

/**
 * A function that returns a command argument containing a node name, such as `lb1=150`. If kp2pcm had to guess the node
 * name, the argument uses a shell variable instead, such as `"$NODE1"=150`, so that the user can correct the name.
 */
export type NodeNameFormatter = (name: string, suffix?: string, prefix?: string) => CommandWord;

export function createNodeNameFormatter(nodes: readonly PlanNode[]): NodeNameFormatter {
  const variables = new Map(nodes.map(({ name, variable }) => [name, variable]));
  return (name, suffix = '', prefix = '') => {
    const variable = variables.get(name);
    if (variable === undefined) return prefix + name + suffix;
    return { variable, value: name, suffix, ...(prefix !== '' && { prefix }) };
  };
}

/**
 * Quotes one command argument for sh and bash. The argument is a literal string, or a shell variable with literal text
 * before and after it. The shell expands only that variable, and never splits the result into several words.
 * @throws If the text contains a NUL character, which a program argument cannot hold.
 */
export function quoteWord(word: CommandWord): string {
  if (typeof word === 'string') return quoteText(word);
  const { variable, suffix } = word;
  if (!/^[A-Z][A-Z0-9_]*$/.test(variable)) throw new RangeError(`not a variable of the scripts: ${variable}`);
  // Check that the optional field `prefix` exists before reading it. The template tests pass in objects that throw an
  // error when a missing field is read.
  const prefix = 'prefix' in word ? word.prefix : '';
  return `${prefix && quoteText(prefix)}"$${variable}"${suffix && quoteText(suffix)}`;
}

/** True if an argument contains a literal `$`, backtick, backslash or apostrophe, which would make ShellCheck warn. */
export function triggersShellCheckWarning(words: readonly CommandWord[]): boolean {
  const literalTextOf = (word: CommandWord) =>
    typeof word === 'string' ? word : (word.prefix ?? '') + word.suffix;
  return words.some((word) => /[$`\\']/.test(literalTextOf(word)));
}

/**
 * Returns the text of a one-line comment for a generated command or resource. The text says why it exists and which
 * lines of keepalived.conf it comes from, in the form `REASON (lb1.conf:3, lb2.conf:4)`.
 */
export function formatReasonWithConfigLines({ why, from }: Pick<ScriptCommand, 'why' | 'from'>): string {
  return escapeToSingleLine(from.length > 0 ? `${why} (${formatFileNamesAndLineNumbers(from)})` : why);
}

/** The maximum length of one line of a generated command. */
const commandWidth = 112;

/** When a long pcs command is wrapped, these keywords start a new line, which makes them easier to find. */
const lineStarters = new Set<CommandWord>(['op', 'meta', 'totem']);

/** Splits the arguments of a command into lines. A command that fits on one line is not split. */
export function splitCommandIntoLines(words: readonly CommandWord[]): CommandWord[][] {
  const widths = words.map((word) => quoteWord(word).length + 1);
  const isLong = widths.reduce((sum, width) => sum + width, 0) > commandWidth;
  const lines: CommandWord[][] = [[]];
  let room = commandWidth;
  for (const [index, word] of words.entries()) {
    const width = widths[index] ?? 0;
    const starts = isLong && lineStarters.has(word) && words[index - 1] !== 'resource';
    if (index > 0 && (starts || width > room)) {
      lines.push([]);
      room = commandWidth;
    }
    lines.at(-1)?.push(word);
    room -= width;
  }
  return lines;
}

export type Values = Readonly<Record<string, string>>;

export function hasNameValuePairs(values: Values): boolean {
  return Object.keys(values).length > 0;
}

export function formatNameValueArguments(values: Values): string[] {
  return Object.entries(values).map(([name, value]) => `${name}=${value}`);
}

export function formatOptionalClause(keyword: string, values: Values): string[] {
  return hasNameValuePairs(values) ? [keyword, ...formatNameValueArguments(values)] : [];
}

/** Returns the words of a command that is the parameter of an agent. */
export const splitCommandOfPlan = (command: string): string[] =>
  (command.match(shellWord) ?? []).map(readShellWord);
