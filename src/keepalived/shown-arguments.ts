// No pattern finds every secret, for example a password that is the second argument of the user's own script. So
// whatever shows a command to a reader shows its programs, and only the arguments that are known to be harmless.

import { getFileName } from '../../grammar/reader/paths.ts';
import { groupByKey } from '../collections/group-by-key.ts';
import { quoteText } from '../shell/quote-text.ts';
import {
  commandWithSecret,
  commandWrapper,
  isHarmlessArgument,
  isHarmlessValue,
  programWithoutSecrets,
  shellWrapper,
} from './harmless-arguments.ts';
import { maskCommandPasswords, maskedSecret } from './secrets.ts';

const quotedPattern = String.raw`\\"[^"]*\\"|'[^']*'|"(?:\\.|[^"\\])*"|\\.`;
const commandWord = new RegExp(String.raw`(?:${quotedPattern}|\S){1,9999}`, 'gs');

/** In shell code, an operator also ends a word. */
const codeWord = new RegExp(
  String.raw`\d?[<>]+&?|\$\(|[|&;]+|[()\x60]|(?:${quotedPattern}|\$(?!\()|[^\s|&;()<>\x60$]){1,9999}`,
  'gs',
);

const beforeProgram = /^(?:[|&;]+|\$?\(|`)$/;
const shellKeyword = /^(?:if|then|else|elif|while|until|do|[!{]|env)$/;

/** Matches a redirection, a continued line, a variable, and the words that notify scripts and checks commonly get. */
const commonArgument =
  /^(?:[\d&]?[<>]+&?(?:\d|\/dev\/null)?|[)\\]|\$(?:\{\w+\}|[A-Z_]+|[\d?@*$])|haproxy|nginx|httpd|apache2|keepalived|up|down|primary|active|standby|INSTANCE|GROUP|VI_\d+)$/;

/** Matches the start of an argument that says what kind of value is hidden: an option, a variable or a server. */
const shownStart = /^(?:--[a-z-]+=|-[a-zA-Z](?=.)|[A-Z_]+=(?=[^=])|https?:\/\/[\w.-]+(?::\d+)?\/)/s;

const removeQuotes = (word: string): string =>
  word.replace(
    /\\"([^"]*)\\"|'([^']*)'|"((?:\\.|[^"\\])*)"|\\(.)/gs,
    (_, ...parts) => parts.slice(0, 4).find((part) => part !== undefined) ?? '',
  );

/**
 * Replaces each argument of a command line that may be a secret with asterisks.
 * @param isCode True if a shell runs the text.
 */
export function hideArguments(command: string, isCode = false): string {
  /** The words of the current command, from its program on. */
  let words: string[] = [];
  return maskCommandPasswords(command).replace(isCode ? codeWord : commandWord, (quoted) => {
    const word = removeQuotes(quoted);
    if (beforeProgram.test(isCode ? quoted : word)) {
      // A backtick may also close a substitution, after which the arguments of the outer program go on.
      words = word === '`' && words.length > 1 ? [''] : [];
      return quoted;
    }
    const start = words.length < 12 ? words.join(' ') : '';
    if (!word.startsWith('-') && commandWrapper.exec(`${start} x`)?.[0] === `${start} `) words = [];
    if (words.length === 0 && !/^\w+=/.test(word)) {
      if (!shellKeyword.test(getFileName(word))) words.push(getFileName(word));
      return quoted;
    }
    const hasCode = shellWrapper.test(start.replace(/^(?:da|z|k)sh /, 'sh ').replace(/ -[a-z]+c$/, ' -c'));
    const shown =
      (hasCode || /\$\(|`/.test(word)) && word.length < quoted.length && (hasCode || isCode)
        ? hideArguments(word, true)
        : hideArgument(words, word);
    if (words.length > 0) words.push(word);
    // After these, the words may be meant for another program.
    if (/[;|&`()]|<<|^$/.test(word.replace(/^\d?>&\d?$/, '>')) || commandWithSecret.test(`${start} ${word}`))
      words = ['', word];
    if (shown === word) return quoted;
    if (!/\s/.test(shown)) return shown;
    return quoted === `"${word}"` ? `"${shown}"` : quoteText(shown);
  });
}

/** @param words The program and the earlier arguments. */
function hideArgument(words: readonly string[], word: string): string {
  const [program = '', before = ''] = [words[0], words.at(-1)];
  const isHarmless =
    commonArgument.test(word) ||
    // What echo and printf print may be the input of a program that logs in.
    (programWithoutSecrets.test(program) && !/^(?:echo|printf)$/.test(program) && !/\$\(|`/.test(word)) ||
    (/^(?:sudo|runuser|su)$/.test(program) && /^(?:-i?u|su|-l?)$/.test(before)) ||
    // A token in Base64 looks like the assignment of an empty value.
    (!/^\w+=+$/.test(word) && isHarmlessArgument(program, before, word.replace(/[;>]$/, '')));
  if (isHarmless) return word;
  const start = words.length === 0 ? /^\w+=/.exec(word) : shownStart.exec(word);
  return (start?.[0] ?? '') + maskedSecret;
}

export function hasHiddenArgument(command: string): boolean {
  return hideArguments(command) !== command;
}

/** Hides words that stand apart from their program. */
export function hideWords(text: string): string {
  return hideArguments(`_ ${text}`).slice(2);
}

export const userNamePattern = /^[a-z_][a-z0-9_-]*\$?$/;

/** If a notify command has no quotes, Keepalived takes its first two arguments for a user and a group. */
export function hideFalseUser(user: string): string {
  return user.replace(/[^\s']+/g, (word) =>
    userNamePattern.test(word) || /^@|^\d+$/.test(word) || isHarmlessValue(word) ? word : maskedSecret,
  );
}

export const commandKeyword = String.raw`(?:script|\w{0,20}(?:startup|shutdown|fifo)_script|notify\w{0,40}|misc_path|quorum_(?:up|down))`;

/** Matches what precedes a command. In a comment or after a misspelt keyword, only a quote or a path shows one. */
const beforeCommand = new RegExp(
  String.raw`(?:^|[{=])[ \t]*(?:@\S{1,255}[ \t]+)?(?:${commandKeyword}|process)[ \t]+|\b${commandKeyword}[ \t]+(?=["'/])|^[ \t]*\w+[ \t]+(?="/)`,
);

function hideArgumentsInLine(line: string): string {
  const found = beforeCommand.exec(line);
  if (!found) return line;
  const start = found.index + found[0].length;
  const [, quote, command = '', after = ''] =
    /^(["'])((?:\\.|(?!\1)[^\\])*)(.*)$/s.exec(line.slice(start)) ?? [];
  // These may follow a command: a user, a group, a brace and a comment.
  const isUsualEnd = /^["']?(?:[ \t]+[a-z_][\w-]*){0,2}[\s}]*(?:[#!].*)?$/s.test(after);
  if (quote && isUsualEnd) return line.slice(0, start) + quote + hideArguments(command) + after;
  const [, code = '', end = ''] = /^(.*?)((?:[ \t]\}|[ \t][#!].*)?\s*)$/s.exec(line.slice(start)) ?? [];
  const shown = quote
    ? quote + hideArguments(command) + quote + hideWords(code.slice(command.length + 2))
    : hideArguments(code);
  return line.slice(0, start) + shown + end;
}

const definition = /^(\s*(?:@\S+\s+)?\$(\w+)\s*=\s*)(.*)$/s;

/**
 * Returns a function that hides the arguments in a line of keepalived.conf. It also hides the value of a variable that
 * only commands use in the given lines.
 */
export function createArgumentHider(lines: readonly string[]): (line: string) => string {
  const byUse = groupByKey(
    lines.filter((line) => line.includes('$')),
    (line) => (beforeCommand.test(line) ? 'in a command' : (definition.exec(line)?.[2] ?? 'in a setting')),
  );
  const listVariables = (use: string): string[] =>
    (byUse.get(use) ?? []).flatMap((line) =>
      [...line.replace(definition, '$3').matchAll(/\$\{?(\w+)/g)].map(([, name = '']) => name),
    );
  const followDefinitions = (use: string): Set<string> => {
    const found = new Set(listVariables(use));
    // This loop also visits the variables that it adds.
    for (const name of found) for (const other of listVariables(name)) found.add(other);
    return found;
  };
  const variables = followDefinitions('in a command').difference(followDefinitions('in a setting'));
  return (line) => {
    const [, start, name = '', value = ''] = definition.exec(line) ?? [];
    if (!start || !variables.has(name) || beforeCommand.test(line)) return hideArgumentsInLine(line);
    return isHarmlessValue(`${name}=${value.trim()}`) ? line : start + hideWords(value);
  };
}
