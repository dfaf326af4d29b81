import type { Command, PlanNode } from '../plan/plan.ts';
import { escapeToSingleLine, quoteText } from '../shell/quote-text.ts';
import { formatSourceLines } from './report-outcomes.ts';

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
  /** Literal text that follows the variable in the same argument, such as `=150` in `"$NODE2=150"`. */
  readonly suffix: string;
  /** Literal text that precedes the variable in the same argument. */
  readonly prefix?: string;
}

/**
 * A command whose arguments may still refer to shell variables. plan.json stores it with the variables replaced by
 * their defaults.
 */
export interface ScriptCommand extends Omit<Command, 'argv'> {
  readonly words: readonly CommandWord[];
  /** A comment for a block of related commands. Only the first command of the block has it. */
  readonly heading?: string;
}

/** Returns the arguments of a command, with each shell variable replaced by its default value. */
export function expandVariablesToDefaults(words: readonly CommandWord[]): string[] {
  return words.map((word) =>
    typeof word === 'string' ? word : (word.prefix ?? '') + word.value + word.suffix,
  );
}

/**
 * Builds a command argument from a node name and literal text around it. If kp2pcm had to guess the node name, the
 * argument refers to a shell variable instead, which the user can edit.
 */
export type NodeWord = (name: string, suffix?: string, prefix?: string) => CommandWord;

export function createNodeNameArgumentBuilder(nodes: readonly PlanNode[]): NodeWord {
  const variables = new Map(nodes.map(({ name, variable }) => [name, variable]));
  return (name, suffix = '', prefix = '') => {
    const variable = variables.get(name);
    if (variable === undefined) return prefix + name + suffix;
    return { variable, value: name, suffix, ...(prefix !== '' && { prefix }) };
  };
}

/**
 * Quotes a literal string or a variable reference for sh and bash.
 * @returns The result is one shell word. It expands to exactly the string, or to the variable's value with its literal
 * prefix and suffix.
 * @throws An error is thrown if the text contains a NUL character, which a program argument cannot hold.
 */
export function quoteWord(word: CommandWord): string {
  if (typeof word === 'string') return quoteText(word);
  const { variable, suffix } = word;
  if (!/^[A-Z][A-Z0-9_]*$/.test(variable)) throw new RangeError(`not a variable of the scripts: ${variable}`);
  // The optional field `prefix` is tested with `in` before it is read. The tests of the templates pass in objects that
  // throw if a missing field is read.
  const prefix = 'prefix' in word ? word.prefix : '';
  return `${prefix && quoteText(prefix)}"$${variable}"${suffix && quoteText(suffix)}`;
}

/** True if an argument contains a literal `$`, backtick, backslash or apostrophe, which would make ShellCheck warn. */
export function hasLiteralShellCharacters(words: readonly CommandWord[]): boolean {
  const literalTextOf = (word: CommandWord) =>
    typeof word === 'string' ? word : (word.prefix ?? '') + word.suffix;
  return words.some((word) => /[$`\\']/.test(literalTextOf(word)));
}

/**
 * Formats the reason for a command or resource, and the configuration lines it comes from, as a one-line comment text.
 */
export function formatReasonWithConfigLines({ why, from }: Pick<ScriptCommand, 'why' | 'from'>): string {
  return escapeToSingleLine(from.length > 0 ? `${why} (${formatSourceLines(from)})` : why);
}

/** The maximum length of one line of a generated command. */
const commandWidth = 112;

/** When a long pcs command is wrapped, these keywords start a new line, which makes them easier to find. */
const lineStarters = new Set<CommandWord>(['op', 'meta', 'totem']);

/** Splits the arguments of a command into lines. A command that fits on one line is not split. */
export function wrapCommand(words: readonly CommandWord[]): CommandWord[][] {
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
