import type { Command, PlanNode } from '../plan/plan.ts';
import { quoteText, visibleLine } from '../shell/quote-text.ts';
import { placesInWords } from './report-fates.ts';

/**
 * A word of an emitted command. A `VariableWord` is a value that the reader of a script may change:
 * the script holds it in a shell variable whose default is `value`.
 */
export type CommandWord = string | VariableWord;

interface VariableWord {
  /** Name of the shell variable. */
  readonly variable: string;
  /** Its default. */
  readonly value: string;
  /** Literal text after it, in the same word: `=150` in `"$NODE2=150"`. */
  readonly suffix: string;
  /** Literal text before it, in the same word. */
  readonly prefix?: string;
}

/** A command before it is flattened to the plan's argv. */
export interface ScriptCommand extends Omit<Command, 'argv'> {
  readonly words: readonly CommandWord[];
  /** Of the first of those that stand together: what they are for. */
  readonly heading?: string;
}

/** The words as the program receives them while every variable has its default. */
export function argvOf(words: readonly CommandWord[]): string[] {
  return words.map((word) =>
    typeof word === 'string' ? word : (word.prefix ?? '') + word.value + word.suffix,
  );
}

/** A node's name with literal text around it, as a word that may hold an editable variable. */
export type NodeWord = (name: string, suffix?: string, prefix?: string) => CommandWord;

export function nodeWords(nodes: readonly PlanNode[]): NodeWord {
  const variables = new Map(nodes.map(({ name, variable }) => [name, variable]));
  return (name, suffix = '', prefix = '') => {
    const variable = variables.get(name);
    if (variable === undefined) return prefix + name + suffix;
    return { variable, value: name, suffix, ...(prefix !== '' && { prefix }) };
  };
}

/**
 * Quotes a value for sh and bash: a text, or a variable of the script.
 *
 * @returns one shell word that expands to exactly the text, or to the variable's value with the literal text around it
 * @throws on a NUL character, which no argument of a program can hold
 */
export function quoteWord(word: CommandWord): string {
  if (typeof word === 'string') return quoteText(word);
  const { variable, suffix } = word;
  if (!/^[A-Z][A-Z0-9_]*$/.test(variable)) throw new RangeError(`not a variable of the scripts: ${variable}`);
  // Templates are held to ask for no field that is not there.
  const prefix = 'prefix' in word ? word.prefix : '';
  return `${prefix && quoteText(prefix)}"$${variable}"${suffix && quoteText(suffix)}`;
}

/** Whether ShellCheck would ask if an expansion or a quote in the words is meant as it stands. */
export function isLiteral(words: readonly CommandWord[]): boolean {
  const literalPart = (word: CommandWord) =>
    typeof word === 'string' ? word : (word.prefix ?? '') + word.suffix;
  return words.some((word) => /[$`\\']/.test(literalPart(word)));
}

/** The reason with the places that it comes from, as one line of a comment. */
export function whyLine({ why, from }: Pick<ScriptCommand, 'why' | 'from'>): string {
  return visibleLine(from.length > 0 ? `${why} (${placesInWords(from)})` : why);
}

/** How far a line of a command may go. */
const commandWidth = 112;

/** The words of `pcs` commands that are easier to find at the beginning of a line. */
const lineStarters = new Set<CommandWord>(['op', 'meta', 'totem']);

/** A command's words on lines; only one that is too long for a line is broken at all. */
export function breakCommand(words: readonly CommandWord[]): CommandWord[][] {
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
