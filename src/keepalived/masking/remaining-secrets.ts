// No list of patterns finds every secret. So this file lists what is known to be harmless, and reports all the rest.

import { getFileName } from '../../../grammar/reader/paths.ts';
import { factsFileName } from '../node-facts.ts';
import { commandKeyword } from '../shown-arguments.ts';
import { shownCharacters } from '../shown-source.ts';
import type { Masker, Secret } from './mask-files.ts';
import { findUncertainCode } from './uncertain-code.ts';

/** A masked file that may still hold a secret. Without `lines`, kp2pcm cannot read its language. */
export interface UncertainFile {
  readonly path: string;
  readonly lines: readonly number[] | undefined;
  /** The lines that have a word that looks like a password. */
  readonly passwordLines?: readonly number[];
}

/** Matches text that speaks of a secret. */
const wordAboutSecrets =
  /pass(?!e[ds]|ing|ive)|(?<![-$(`]|&& )pwd?\b|secret|token|credential|key\b|login|kennwort|senha|contrase|парол|密码|口令/i;

/** Matches a word with digits and letters, with many digits, or with capitals inside, unless it names an interface or a file. */
const unusualWord =
  /^(?!(?:eth|en[ops]|wlp|bond|vlan)\d|.*\.(?:sh|py|pl|php|conf|log|pid|jsp|html)$)(?:(?=.*\d)(?=.*[a-zA-Z]).{6}|.*\d{6}|.*[a-z][A-Z].*[a-z][A-Z])/;

/** True if a comment or a message may hold a secret. */
function isSuspicious(line: string): boolean {
  const text = line.replace(
    /auth_type\s+\w+|(?:\w+[\s=]+["']?)?KP2PCM_MASKED|^#!.*|\\(?:033|e)\[[\d;]*m/g,
    '',
  );
  return (
    wordAboutSecrets.test(text) ||
    isUncertainDisabledCommand(text) ||
    text
      .replace(/^\s*\w+=|\$\{?\w+/g, (name) => (/^[\s${]*[A-Za-z_]+\d?=?$/.test(name) ? ' ' : name))
      .split(/[^!-~]|["'`/;|&<>(){}=:,]/)
      .some((word) => unusualWord.test(word.replace(/^[#!]+|^\$[A-Z\d_]+$/, '')))
  );
}

/** A comment with an option, an assignment or a URL may be a command that was disabled. */
function isUncertainDisabledCommand(line: string): boolean {
  const [, comment = ''] = /(?:^!|(?:^|\s)#)#*(.*)/.exec(line) ?? [];
  if (!/\s-\w|\w=|\w:\/\//.test(comment)) return false;
  return /#|^\s*\w+:\/\//.test(comment) || findUncertainCode(comment, true)?.length !== 0;
}

/** True if a line has a word of eight characters that mixes digits, small letters, and capitals or signs. */
function hasWordLikePassword(line: string, harmlessWords: ReadonlySet<string>): boolean {
  return line
    .split(/[^!-~]|["'`/;|&<>(){}=:,\\]|\$\w+|KP2PCM_MASKED|[M']ASK\w+/)
    .some(
      (word) =>
        !harmlessWords.has(word) &&
        /^(?!-|\+?%)(?=.*\d)(?=.*[a-z])(?=.*(?:[A-Z]|\w[!#%*]|[a-z]\d+[a-z]+\d+[a-z]))[^.[\]]{8,64}$/.test(
          word,
        ),
    );
}

const commandInConfiguration = new RegExp(
  String.raw`(?:^|[\s{=])${commandKeyword}\s+(?:"([^"]*)"(?=[\s\w}]*$)|(.*))`,
);

/** Matches a line such as `auth_pas WORD`, whose value has not become a label. */
const misspeltPasswordLine = /^\s*[\w-]*(?:pas|pw|secret)\w*\s+(?!["']?M?ASK|\$)\S/i;

function isUncertainSetting(line: string): boolean {
  const [, code = '', comment = ''] =
    /^((?:"[^"]*"|[^#!])*)(.*)/s.exec(line.replace(/\$\{_PWD\}/g, '/etc')) ?? [];
  const [, quoted, command = quoted] = commandInConfiguration.exec(code) ?? [];
  if (isSuspicious(comment) || misspeltPasswordLine.test(code)) return true;
  if (command !== undefined) return isSuspicious(command) || findUncertainCode(command)?.length !== 0;
  // This is a definition, or the path of an HTTP check, whose query can have a token.
  return /\?.*=/.test(code) || (/=|^\s*path\s/.test(code) && isSuspicious(code));
}

function listUncertainLines(
  text: string,
  isConfiguration: boolean,
  isSourced: boolean,
  libraries: string,
): number[] | undefined {
  const lines = text.split(/\r?\n/);
  const select = (test: (line: string) => boolean): number[] =>
    lines.flatMap((line, index) => (line.length > shownCharacters || test(line) ? index + 1 : []));
  if (isConfiguration) return select(isUncertainSetting);
  const isOtherLanguage = /^\ufeff?#!(?!\s*\S*\/(?:env\s+)?(?:ba|da)?sh\s)|\r(?!\n)/.test(text);
  const code = lines.join('\n');
  const positions = isOtherLanguage
    ? undefined
    : findUncertainCode(code, isSourced || !text.startsWith('#!'));
  if (!positions) return undefined;
  // An unknown command may be a function of a sourced file.
  const isExplained =
    libraries !== '' && !isSourced && findUncertainCode(`${libraries}\n${code}`)?.length === 0;
  return (isExplained ? [] : positions)
    .map((position) => code.slice(0, position).split('\n').length)
    .concat(select(isSuspicious));
}

function listSourcedNames(text: string): string[] {
  return [...text.matchAll(/(?:^|[\s;&|])(?:\.|source)[ \t]+([^\n;&|]*)/g)].flatMap(([, words = '']) =>
    words.split(/[\s/"']/),
  );
}

/** @param kept The words that were taken for a secret, and were not masked because the plan needs them. */
export function listUncertainFiles(
  masked: ReadonlyMap<string, string>,
  { configurationPaths, harmlessWords, locate }: Masker,
  kept: readonly Secret[],
): UncertainFile[] {
  const sourced = new Set([...masked.values()].flatMap(listSourcedNames));
  return [...masked].flatMap(([path, text]) => {
    if (path.endsWith(factsFileName)) return [];
    const keptLines = kept.flatMap((secret) =>
      secret.path === path ? locate(secret).map(({ line }) => line) : [],
    );
    const names = listSourcedNames(text);
    const libraries = [...masked].flatMap(([other, code]) =>
      names.includes(getFileName(other)) ? code : [],
    );
    const found = listUncertainLines(
      text,
      configurationPaths.has(path),
      sourced.has(getFileName(path)),
      libraries.join('\n'),
    );
    const lines = found && [...new Set([...found, ...keptLines])].sort((one, other) => one - other);
    if (lines?.length === 0) return [];
    const listed = lines && new Set(lines);
    const passwordLines = text
      .split('\n')
      .flatMap((line, index) =>
        listed?.has(index + 1) !== false && hasWordLikePassword(line, harmlessWords) ? index + 1 : [],
      );
    return { path, lines, ...(passwordLines.length > 0 && { passwordLines }) };
  });
}
