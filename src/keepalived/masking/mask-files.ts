import { groupByKey } from '../../collections/group-by-key.ts';
import { quoteText } from '../../shell/quote-text.ts';
import { factsFileName } from '../node-facts.ts';
import type { ReadInput } from '../node-input.ts';
import { readNodeConfigurations } from '../read-nodes.ts';
import { isMessageCommand, isRedirection, unknownText } from '../scripts/script-run.ts';
import { isDistinctive, listVariablesUsedAsPasswords } from '../secrets.ts';
import { commandKeyword } from '../shown-arguments.ts';
import { shownCharacters } from '../shown-source.ts';
import { findSecretsInLine, type KnownSecrets, maskInCopies, splitAtSecrets } from './secrets-in-code.ts';
import { createPasswordLabeller, type LinePiece, splitAtPasswords } from './vrrp-passwords.ts';

/** A word that is taken for a secret, with all its occurrences in one file. */
export interface Secret {
  readonly path: string;
  readonly word: string;
  /** A `guess` only looks random, or may be a port. A `vrrp-password` repeats the value of auth_pass. */
  readonly kind: 'guess' | 'vrrp-password' | 'other';
  /** True if a command of keepalived.conf has the word, and no other setting of this file has it. */
  readonly isOnlyInCommands?: boolean;
}

export interface Masker {
  readonly secrets: readonly Secret[];
  readonly configurationPaths: ReadonlySet<string>;
  /** The words that the user has declared harmless. */
  readonly harmlessWords: ReadonlySet<string>;
  /** Returns all files with these secrets masked. The VRRP passwords always become labels. */
  readonly mask: (secrets: readonly Secret[]) => Map<string, string>;
  /** Returns the numbers of the lines that have the secret, each with the word that precedes it there. */
  readonly locate: (secret: Secret) => { readonly line: number; readonly after: string }[];
}

/** A part of a file. If it has a `mask`, its text is a secret. */
interface Piece {
  readonly text: string;
  readonly mask?: string;
  /** Says which kind of line of keepalived.conf has the text. Absent in a comment and in a script. */
  readonly place?: 'command' | 'setting';
}

/**
 * Finds the secrets in the configurations and scripts of all nodes, apart from the `harmlessWords` of their facts.
 * @param texts The files to mask, by their paths in `input.files`.
 * @param maskInCommands Replaces a secret in a command of keepalived.conf.
 */
export function createMasker(
  input: ReadInput,
  texts: ReadonlyMap<string, string>,
  maskInCommands: string = maskInCopies,
): Masker {
  const { configurationPaths, harmlessWords, files, classify } = splitFiles(
    readNodeConfigurations(input).readings,
    texts,
    maskInCommands,
  );
  const secrets = [...files].flatMap(([path, pieces]) =>
    [
      ...groupByKey(
        pieces.filter(({ mask }) => mask),
        ({ text }) => text,
      ),
    ].map(([word, same]): Secret => {
      const places = new Set(same.map(({ place }) => place));
      const isOnlyInCommands = places.has('command') && !places.has('setting');
      return { path, word, kind: classify(word), isOnlyInCommands };
    }),
  );
  const mask: Masker['mask'] = (chosen) => {
    const keys = new Set(chosen.map(({ path, word }) => `${path}\0${word}`));
    const join = (path: string, pieces: readonly Piece[]): string =>
      pieces.map(({ text, mask }) => (mask && keys.has(`${path}\0${text}`) ? mask : text)).join('');
    return new Map([...files].map(([path, pieces]) => [path, join(path, pieces)]));
  };
  const locate: Masker['locate'] = ({ path, word }) => {
    let [line, before] = [1, ''];
    return (files.get(path) ?? []).flatMap(({ text, mask }) => {
      const place = { line, after: /\S*[ \t]*$/.exec(before)?.[0].trim() ?? '' };
      line += text.split('\n').length - 1;
      before = (before + (mask ?? text)).slice(-30);
      return mask && text === word ? place : [];
    });
  };
  return { secrets, configurationPaths, harmlessWords, mask, locate };
}

type Readings = ReturnType<typeof readNodeConfigurations>['readings'];

/** Returns the scripts of nodes that have been read already, with a mask for each word that may be a secret. */
export function maskAllSecrets(
  readings: Readings,
  scripts: ReadonlyMap<string, string>,
): Map<string, string> {
  const texts = new Map([...readings.flatMap(({ text }) => [...text.sources]), ...scripts]);
  const { files } = splitFiles(readings, texts, maskInCopies, scripts);
  return new Map(
    [...files].map(([path, pieces]) => [path, pieces.map(({ text, mask }) => mask ?? text).join('')]),
  );
}

/** Splits the `wanted` files at the secrets that any of the `texts` shows. */
function splitFiles(
  readings: Readings,
  texts: ReadonlyMap<string, string>,
  maskInCommands: string,
  wanted = texts,
) {
  const configurationPaths = new Set(readings.flatMap(({ text }) => [...text.sources.keys()]));
  const configurations = splitAtPasswords(
    new Map([...texts].filter(([path]) => configurationPaths.has(path))),
  );
  const passwords = new Map(
    [...configurations].map(([path, lines]) => [
      path,
      lines.flat().flatMap(({ kind, text }) => (kind === 'password' ? text : [])),
    ]),
  );
  // With its variables and arguments expanded, a command shows secrets that no single line shows.
  const commands = readings
    .flatMap(({ listScriptRuns }) => listScriptRuns?.() ?? [])
    .flatMap((run) => run.commands)
    .filter(({ words }) => !isMessageCommand(words) && !isRedirection(words))
    .map(({ words }) => words.map(quoteText).join(' '));
  const vrrpPasswords = [...passwords.values()].flat();
  const known = findKnownSecrets([...texts.values()], commands, vrrpPasswords);
  const harmlessWords = new Set(
    readings.flatMap(({ configuration }) => configuration?.facts?.harmlessWords ?? []),
  );
  const splitCode = (code: string, mask = maskInCopies): Piece[] =>
    splitAtSecrets(code, known).map((text, index) =>
      index % 2 === 0 || text === maskInCopies || harmlessWords.has(text) ? { text } : { text, mask },
    );
  // An argument may have a secret as a part, as in user/PASSWORD. A path only happens to have it.
  const splitAtRepetitions = (code: string): Piece[] =>
    code.split(/([\s"']+)/).flatMap((word) => {
      const text = [...known.values].find((value) => word.includes(value) && !harmlessWords.has(value));
      if (text === undefined || text === maskInCopies || word.startsWith('/')) return { text: word };
      return word
        .split(text)
        .flatMap((part) => [{ text, mask: maskInCommands }, { text: part }])
        .slice(1);
    });
  const labelPassword = createPasswordLabeller(passwords);
  const splitPiece = ({ kind, text }: LinePiece): Piece[] => {
    if (kind === 'password') return [{ text: labelPassword(text) }];
    if (kind === 'rest') return [{ text: maskInCopies }];
    if (kind === 'comment') return splitCode(text);
    if (kind !== 'code' || !mayHaveSecret.test(text)) return [{ text }];
    const place = commandLine.test(text) ? 'command' : 'setting';
    return splitCode(text, maskInCommands)
      .flatMap((piece) => (place === 'command' && !piece.mask ? splitAtRepetitions(piece.text) : piece))
      .map((piece) => ({ ...piece, place }));
  };
  const splitFile = (path: string, text: string): Piece[] => {
    const lines = configurations.get(path);
    if (lines) return lines.flatMap((pieces) => [{ text: '\n' }, ...pieces.flatMap(splitPiece)]).slice(1);
    return path.endsWith(factsFileName) ? [{ text }] : splitCode(text);
  };
  const classify = (word: string): Secret['kind'] => {
    if (vrrpPasswords.includes(word)) return 'vrrp-password';
    return known.guesses.has(word) || /^\d{1,5}$/.test(word) ? 'guess' : 'other';
  };
  const files = new Map([...wanted].map(([path, text]) => [path, splitFile(path, text)]));
  return { configurationPaths, harmlessWords, files, classify };
}

const commandLine = new RegExp(String.raw`(?:^|[\s{=])${commandKeyword}\s`);

/** Matches commands, definitions and URLs. A name or a digest stays, even if it is equal to a password. */
const mayHaveSecret = /["=:/]|\s--?[a-z]/i;

function findKnownSecrets(
  texts: readonly string[],
  commands: readonly string[],
  vrrpPasswords: readonly string[],
): KnownSecrets & { readonly guesses: ReadonlySet<string> } {
  const lines = texts.join('\n').split('\n');
  const variables = new Set(
    lines.flatMap((line) => listVariablesUsedAsPasswords(line.slice(0, shownCharacters))),
  );
  const known: KnownSecrets = { variables, values: new Set() };
  const listSecrets = (some: readonly string[], byLook = true): string[] =>
    [...new Set(some)].flatMap((line) =>
      findSecretsInLine(line, known, byLook).map((range) => line.slice(...range)),
    );
  const plainLines = new Set(lines);
  const linesWithSecrets = [...plainLines].filter((line) => findSecretsInLine(line, known).length > 0);
  for (const line of linesWithSecrets) plainLines.delete(line);
  const written = new Set([...vrrpPasswords, ...listSecrets(linesWithSecrets)]);
  const passedOn = listSecrets(commands).filter(
    (value) => !written.has(value) && !value.includes(unknownText),
  );
  const introduced = new Set(listSecrets([...linesWithSecrets, ...commands], false));
  return {
    variables,
    plainLines,
    values: new Set([...[...written].filter(isDistinctive), ...passedOn]),
    guesses: new Set([...written, ...passedOn].filter((value) => !introduced.has(value))),
  };
}
