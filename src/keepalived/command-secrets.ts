// This file replaces the secrets of commands before keepalived.conf is parsed, so that no later stage has them.
// templates/scripts/user-scripts/find-secrets.sh finds the same lines on the nodes.

import {
  concatTextsKeepingPositions,
  getSourceSpan,
  giveAllCharactersSameSourcePosition,
  type LogicalText,
  sliceTextKeepingPositions,
  type TextWithPositions,
} from '../../grammar/reader/logical-text.ts';
import type { Span } from '../../grammar/source/diagnostic.ts';
import { isReleaseAtLeast, type Release } from '../../grammar/source/release.ts';
import { computeShortHash } from '../text/short-hash.ts';
import { maskInCopies } from './masking/secrets-in-code.ts';
import { isMessageCommand, isRedirection, type ScriptRun, unknownText } from './scripts/script-run.ts';
import { commandContainsPassword, isDistinctive, maskedSecret, maskPasswordsInArguments } from './secrets.ts';
import { parseScriptLine } from './tracking/vrrp-script.ts';

/** Replaces a secret in a word that Keepalived passes to no program. A placeholder adds eight digits to it. */
const unusedSecret = 'KP2PCM_SECRET';

/** Matches the words that stand for secrets, each of which is also the name of a file on the nodes. */
export const secretPlaceholders = /KP2PCM_SECRET(?:_[0-9a-f]{8})?/g;

export function listSecretPlaceholders(text: string): string[] {
  return text.match(secretPlaceholders)?.filter((name) => name !== unusedSecret) ?? [];
}

/** A command or a URL of keepalived.conf that has placeholders. */
export interface HiddenCommand {
  readonly place: string;
  readonly words: readonly string[];
  readonly at: Span;
}

/** Matches the place of a command, of a tracked process, or of the URL of a health check. */
const placeOfCommand =
  / > (?:script|\w+_script|notify(?!_fifo\b)\w*|misc_path|quorum_(?:up|down)|process|url > path)$/;

/** Keepalived's health checker reads these lines from a file, into which a node copies its own command as a whole. */
const placeOfChecker = /^virtual_server |_fifo_script\b/;

interface CommandLine {
  readonly line: TextWithPositions;
  readonly keyword: string;
  readonly place: string;
  readonly argv: readonly string[];
  /** The words after the command: the user and the group, or arguments that lack their quotes. */
  readonly rest: readonly string[];
}

/**
 * Replaces each secret of a command by a placeholder. The marker of a masked copy and the asterisks of the page count as
 * secrets, so that they give the same plan as the exact file.
 * @param passedOn Words that the user's scripts use as passwords.
 */
export function hideSecretsOfCommands(
  logical: LogicalText,
  release: Release,
  passedOn: readonly string[],
  harmlessWords: readonly string[] = [],
): { readonly logical: LogicalText; readonly hiddenCommands: readonly HiddenCommand[] } {
  const commands = listCommandLines(logical, release);
  const known = [...listKnownSecrets(logical, commands), ...passedOn].filter(
    (word) => !harmlessWords.includes(word),
  );
  const replaced = new Map<TextWithPositions, TextWithPositions>();
  const hiddenCommands: HiddenCommand[] = [];
  for (const command of commands) {
    const { line, keyword, place, argv } = command;
    const [masked, rest] = [maskArguments(argv, known), maskWordsAfterCommand(command, known)];
    const words = nameSecrets(masked, place);
    const isUnchanged = [...words, ...rest].join('\0') === [...argv, ...command.rest].join('\0');
    if (argv.length > 0 ? isUnchanged : !hasSecretInBrokenLine(line.text)) continue;
    const at = getSourceSpan(line);
    if (listSecretPlaceholders(words.join(' ')).length > 0) hiddenCommands.push({ place, words, at });
    const text = ` ${formatArguments(keyword, words, rest, release)}`;
    replaced.set(
      line,
      concatTextsKeepingPositions([
        sliceTextKeepingPositions(line, 0, keyword.length),
        giveAllCharactersSameSourcePosition(text, getSourceSpan(line, keyword.length + 1)),
      ]),
    );
  }
  if (replaced.size === 0) return { logical, hiddenCommands };
  const lines = logical.lines.map((line) => replaced.get(line) ?? line);
  return { logical: { lines, text: lines.map(({ text }) => `${text}\n`).join('') }, hiddenCommands };
}

/** Keepalived ignores a command that it cannot split, but the line would still be copied for the health checker. */
function hasSecretInBrokenLine(text: string): boolean {
  return text.includes(maskInCopies) || commandContainsPassword(text.replace(/["'\\]/g, ''));
}

function listCommandLines({ lines }: LogicalText, release: Release): CommandLine[] {
  const openBlocks: string[] = [];
  const counts = new Map<string, number>();
  return lines.flatMap((line, index): CommandLine | [] => {
    const { text } = line;
    if (text === '}') openBlocks.pop();
    if (text === '{') openBlocks.push(describeBlock(lines[index - 1]?.text ?? ''));
    const [, keyword = '', value = ''] = /^(\w+)(?![^\s"])\s*(.*)/s.exec(text) ?? [];
    // A misplaced brace or a wrong block makes Keepalived ignore the line, but its secret must be hidden all the same.
    const path = `${openBlocks.slice(0, deepestBlock).join(' > ')} > ${keyword}`;
    if (value === '' || !placeOfCommand.test(path) || lines[index + 1]?.text === '{') return [];
    const count = (counts.get(path) ?? 0) + 1;
    counts.set(path, count);
    const place = count > 1 ? `${path} #${count}` : path;
    if (!takesPlainWords(keyword)) return { line, keyword, place, ...parseScriptLine(text, release) };
    const words = (value.match(/"[^"]*"|[^\s"]+|".*/g) ?? []).map((word) => word.replace(/^"(.*)"$/s, '$1'));
    const argv = words.slice(0, keyword === 'path' ? 1 : undefined);
    return { line, keyword, place, argv: argv.some((word) => word.includes('"')) ? [] : argv, rest: [] };
  });
}

/** Keepalived does not split the words of these lines as it splits a command. */
const takesPlainWords = (keyword: string): boolean => keyword === 'path' || keyword === 'process';

/** No keyword is nested deeper. The limit keeps a file with thousands of open braces from taking minutes. */
const deepestBlock = 8;

function describeBlock(head: string): string {
  return head
    .replace(/["{}]/g, '')
    .trim()
    .split(/[ \t]+/)
    .join(' ');
}

/** Lists the passwords that another command may repeat without an option that would reveal them. */
function listKnownSecrets({ lines }: LogicalText, commands: readonly CommandLine[]): string[] {
  const vrrpPasswords = lines.flatMap(({ text }) => /^auth_pass\s+"?([^\s"]+)/.exec(text)?.[1] ?? []);
  const recognised = commands.flatMap(({ argv }) => listSecretsInArguments(argv));
  return [...new Set([...vrrpPasswords, ...recognised])].filter(isDistinctive);
}

function listSecretsInArguments(argv: readonly string[]): string[] {
  return maskArguments(argv, []).flatMap((masked, index) => findMaskedParts(argv[index] ?? '', masked) ?? []);
}

/** Lists the passwords that a script gets as arguments, as in `mysql -p$1`. Its own text does not have them. */
export function listSecretsPassedToScripts(
  runs: readonly ScriptRun[],
  scripts: readonly { readonly text: string }[],
): string[] {
  const secrets = runs
    .flatMap(({ commands }) => commands)
    .flatMap(({ words }) =>
      isMessageCommand(words) || isRedirection(words) ? [] : listSecretsInArguments(words),
    );
  return [...new Set(secrets)].filter(
    (secret) =>
      secret.length >= 4 &&
      ![unusedSecret, unknownText].some((mark) => secret.includes(mark)) &&
      !scripts.some(({ text }) => text.includes(secret)),
  );
}

/** Returns the texts for which the asterisks of `masked` stand, or undefined if it is no mask of this text. */
export function findMaskedParts(text: string, masked: string): string[] | undefined {
  const [first = '', ...others] = masked.split(maskedSecret);
  if (!text.startsWith(first)) return undefined;
  let rest = text.slice(first.length);
  const parts: string[] = [];
  for (const [index, literal] of others.entries()) {
    const end = index === others.length - 1 ? rest.lastIndexOf(literal) : rest.indexOf(literal);
    if (end < 0) return undefined;
    parts.push(rest.slice(0, end));
    rest = rest.slice(end + literal.length);
  }
  return rest === '' ? parts : undefined;
}

/** This space ends a password for the patterns, and no configuration is likely to have it. */
const separator = '\u2005';

/** An operator must not become a part of the secret before it, or the analysis of scripts would miss the next command. */
function separateShellOperators(word: string, index: number, argv: readonly string[]): string {
  if (!/(?:^|\/)(?:ba|da|k|z)?sh -[a-z]*c$/.test(`${argv[index - 2]} ${argv[index - 1]}`) || !/\s/.test(word))
    return word;
  return word.replace(/'[^']*'|"(?:\\.|[^"\\])*"|\\.|([;|&)>]+)/gs, (text, operator) =>
    operator ? separator + text : text,
  );
}

function maskArguments(argv: readonly string[], known: readonly string[]): string[] {
  return maskPasswordsInArguments(argv.map(separateShellOperators)).map((separated, index) => {
    const [word, masked] = [argv[index] ?? '', separated.replaceAll(separator, '')];
    const repeated = index === 0 || /^\/\S*$/.test(word) ? [] : known;
    const result = [maskInCopies, ...repeated].reduce(
      (text, one) => text.replaceAll(one, maskedSecret),
      masked,
    );
    // A node must be able to cut the secrets out of its own word.
    return result === word || findMaskedParts(word, result) ? result : maskedSecret;
  });
}

/** Without quotes around a command, its arguments stand where a notify script has its user and group. */
function maskWordsAfterCommand(
  { keyword, argv, rest }: CommandLine,
  known: readonly string[],
): readonly string[] {
  const isAccount = rest.length <= 2 && rest.every((word) => /^:?[\w.][\w.-]*\$?$/.test(word));
  if (rest.length === 0 || (isAccount && !/^(?:script|misc_path)$/.test(keyword))) return rest;
  return maskArguments([...argv, ...rest], known)
    .slice(argv.length)
    .map((word) => word.replaceAll(maskedSecret, unusedSecret));
}

/**
 * Gives each secret a name that depends only on where it stands. So an update finds the stored secret after a change of
 * other arguments, but not for another program or option.
 */
function nameSecrets(masked: readonly string[], place: string): string[] {
  const command = placeOfChecker.test(place) ? masked : masked[0];
  let count = 0;
  return masked.map((word, index) =>
    word.replaceAll(maskedSecret, (_, offset: number) => {
      const option = word.slice(0, offset) || masked[index - 1];
      return `${unusedSecret}_${computeShortHash(JSON.stringify([place, command, option, count++])).slice(0, 8)}`;
    }),
  );
}

/** Writes the words after a keyword so that this release reads them back. The command has no double quote inside. */
function formatArguments(
  keyword: string,
  argv: readonly string[],
  rest: readonly string[],
  release: Release,
): string {
  if (takesPlainWords(keyword)) return argv.map((word) => `"${word}"`).join(' ') || `"${unusedSecret}`;
  if (!isReleaseAtLeast(release, '2.0.6')) {
    const isRunByShell = !isReleaseAtLeast(release, '2.0.0') && argv[0] === '/bin/sh' && argv[1] === '-c';
    return [`"${argv.slice(isRunByShell ? 2 : 0).join(' ')}"`, ...rest].join(' ');
  }
  // A command that cannot be split keeps an open quote.
  const command = argv.length > 0 ? argv.map(quoteArgument).join(' ') : `'${unusedSecret}`;
  const escaped = isReleaseAtLeast(release, '2.3.2') ? command : command.replaceAll('\\', '\\\\');
  return [`"${escaped}"`, ...rest.map(quoteArgument)].join(' ');
}

function quoteArgument(word: string): string {
  const escaped = word.replace(
    /["'\\]|(?=\p{ASCII})\p{Cc}/gu,
    (character) => `\\${character.charCodeAt(0).toString(8).padStart(3, '0')}`,
  );
  return /^[^ ]+$/.test(escaped) ? escaped : `'${escaped}'`;
}
