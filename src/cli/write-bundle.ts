import {
  closeSync,
  copyFileSync,
  existsSync,
  fchmodSync,
  fsyncSync,
  linkSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readFileSync,
  renameSync,
  rmdirSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname, isAbsolute, join, relative, resolve, sep } from 'node:path';
import { type Diagnostic, report } from '../../grammar/source/diagnostic.ts';
import { useFindings } from '../diagnostics/catalogue.ts';
import { comparePlans } from '../diff/compare-plans.ts';
import { checksumOf, checksumsFile, checksumsName } from '../emit/scripts.ts';
import { type Plan, planFormat } from '../plan/plan.ts';
import { quoteText } from '../shell/quote-text.ts';
import type { Artefact, ArtefactName } from '../translation.ts';
import { version } from '../version.ts';
import { damageOf, savedText } from './disk-file-tree.ts';
import { ifReadable } from './if-readable.ts';
import { shellPipe, splitWord } from './inputs.ts';
import { meaningOf, type Options, parseArguments } from './parse-arguments.ts';
import { type CommandResult, type Session, wrongUse } from './session.ts';
import { type TranslationRequest, translateFiles } from './translate-files.ts';

/** Options that say what to do with a translation, not how to translate: a bundle does not remember them. */
export const passing: ReadonlySet<string> = new Set<keyof Options>([
  'output',
  'overwrite',
  'check',
  'emit',
  'strict',
  'failOn',
  'texts',
  'diagnostics',
  'color',
]);

/** The arguments with which the same bundle can be written again; none where the files came through a pipe. */
export function givenArguments({ words, options, io }: Session): string[] | undefined {
  const isPassing = words.map(splitWord).some(({ file }) => file === '-' || shellPipe.test(file));
  return isPassing ? undefined : argumentsOf(words, options, io.cwd);
}

function argumentsOf(words: readonly string[], options: Options, cwd: string): string[] {
  const flags = Object.entries(options).flatMap(([name, value]) => {
    if (passing.has(name) || value === undefined) return [];
    const flag = name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
    if (typeof value === 'boolean') return [value ? `--${flag}` : `--no-${flag}`];
    return [`--${flag}=${name === 'companion' ? fromHere(value, cwd) : value}`];
  });
  const files = words.map(splitWord).map(({ name, file }) => (name ? `${name}=` : '') + fromHere(file, cwd));
  return [...flags, ...(files.some((file) => file.startsWith('-')) ? ['--'] : []), ...files];
}

/** A repository lies elsewhere on another machine. */
function fromHere(file: string, cwd: string): string {
  return isAbsolute(file) ? relative(cwd, file).split(sep).join('/') : file;
}

function checksumsText(directory: string): string {
  return ifReadable(() => savedText(join(directory, checksumsName))) ?? '';
}

/** What the first line of a bundle's kp2pcm.sha256 says; nothing if it has none, as up to 0.1.0. */
function originOf(directory: string) {
  const [, writtenBy, given] = /^# kp2pcm (\d[\w.+-]*)(?: (.+?))?\r?\n/.exec(checksumsText(directory)) ?? [];
  return { writtenBy, given };
}

/** `--check` without files: the session with the files and options that the bundle was written with. */
export function remembered(session: Session, directory: string): Session | CommandResult {
  const { output = '' } = session.options;
  const nameThem = `name the files: kp2pcm --check -o ${quoteText(output)} lb1.conf lb2.conf`;
  const refuse = (summary: string, help = nameThem) => wrongUse(useFindings.notRemembered, { summary, help });
  const { given } = originOf(directory);
  if (given === undefined) {
    const damage = damageOf(checksumsText(directory));
    const why =
      damage === undefined ? 'does not say from which files it was written' : `cannot be used: ${damage}`;
    return refuse(`${checksumsName} in '${output}' ${why}`);
  }
  const found = readArguments(given);
  if ('problem' in found)
    return refuse(`the first line of ${checksumsName} in '${output}' cannot be used: ${found.problem}`);
  const missing = found.words.find((word) => !existsSync(resolve(session.io.cwd, splitWord(word).file)));
  if (missing !== undefined)
    return refuse(
      `${missing} is not in this directory, and '${output}' was written from it`,
      'start kp2pcm in the directory in which it wrote the bundle, or name the files',
    );
  return { ...session, words: found.words, options: { ...found.options, ...session.options } };
}

/** Checked like a command line, since anybody may have written it. */
function readArguments(text: string): Pick<Session, 'words' | 'options'> | { readonly problem: string } {
  const words = ifReadable((): unknown => JSON.parse(text));
  if (!Array.isArray(words) || !words.every((word) => typeof word === 'string'))
    return { problem: 'it has no list of arguments' };
  const parsed = parseArguments(words);
  if (parsed.kind === 'wrong') return { problem: parsed.problem };
  if (parsed.kind === 'show' || parsed.invocation.command !== 'translate')
    return { problem: 'its arguments are not those of a translation' };
  const { invocation } = parsed;
  const other = Object.keys(invocation.options).find((name) => passing.has(name));
  return other === undefined ? invocation : { problem: `'--${other}' does not belong there` };
}

/** Says which options the directory was written with before, if the cluster is another one without them. */
export async function missedOptions(plan: Plan, directory: string, session: TranslationRequest) {
  const found = readArguments(originOf(directory).given ?? '');
  if ('problem' in found) return [];
  const said: Diagnostic[] = [];
  for (const [name, value] of Object.entries(found.options)) {
    if (session.options[name as keyof Options] !== undefined) continue;
    const former = await translateFiles({ ...session, options: { ...session.options, [name]: value } });
    if ('exitCode' in former || comparePlans(former.plan, plan).length === 0) continue;
    const [flag = ''] = argumentsOf([], { [name]: value }, session.io.cwd);
    said.push(
      report(useFindings.optionLeftOut, {
        summary: `'${session.options.output}' was written with ${flag} before, and now without it`,
        detail: `No longer set: ${meaningOf(flag.replace(/=.*/s, ''))}.`,
        help: `to keep it, write the directory again with ${quoteText(flag)}`,
      }),
    );
  }
  return said;
}

/** Why a bundle differs from what would be written now, as far as its checksums and its first line tell. */
export function reasonsOfDifference(directory: string, output: string, hasOtherPlan: boolean): Diagnostic[] {
  const said: Diagnostic[] = [];
  const say = (summary: string, help = 'write the directory again with -o, and review the difference') =>
    said.push(report(useFindings.bundleDiffers, { summary, help }));
  const { writtenBy } = originOf(directory);
  const altered = alteredFiles(directory).join(', ');
  if (altered !== '')
    say(`not as kp2pcm wrote it in '${output}': ${altered}`, 'restore the file, or use --overwrite');
  if (hasOtherPlan || (writtenBy === version && altered === ''))
    say(`the configuration or an option has changed since '${output}' was written`);
  if (writtenBy !== version) {
    const other = writtenBy === undefined ? 'an earlier release of kp2pcm' : `kp2pcm ${writtenBy}`;
    const alone = hasOtherPlan ? '' : ': that alone may be the difference';
    say(`${other} wrote '${output}', and this is ${version}${alone}`);
  }
  return said;
}

/** The result of writing a bundle; if it was not written, the directory is unchanged. */
type BundleResult =
  /** `copies`: new names of former files that may have been edited. */
  | { readonly kind: 'written'; readonly copies: readonly string[] }
  | { readonly kind: 'foreign'; readonly name: string }
  | { readonly kind: 'edited'; readonly files: readonly EditedFile[] }
  | { readonly kind: 'failed'; readonly reason: string };

type NewFile = Pick<Artefact, 'text' | 'executable'> & { readonly name: string };

interface WriteOptions {
  readonly overwrite?: boolean | undefined;
  /** The arguments that kp2pcm.sha256 remembers. */
  readonly given?: readonly string[] | undefined;
  /** A test makes it fail. */
  readonly rename?: typeof renameSync;
}

/**
 * Writes all generated files into a directory, or none: they are written to a temporary directory next to the targets, and
 * then renamed one by one; a rename is atomic, and if one fails the former files are restored. Other files are not changed,
 * and edited ones only with `overwrite`; a copy of them is kept.
 */
export function writeBundle(
  directory: string,
  artefacts: readonly Artefact[],
  { overwrite, given, rename = renameSync }: WriteOptions = {},
): BundleResult {
  let created: string | undefined;
  let staging: string | undefined;
  try {
    created = makeDirectory(directory);
    const foreign = foreignFile(directory, artefacts);
    if (foreign !== undefined) return { kind: 'foreign', name: foreign };
    const edited = editedFiles(directory, artefacts);
    const surely = edited.filter(({ checksum }) => checksum !== undefined);
    if (surely.length > 0 && !overwrite) return { kind: 'edited', files: surely };
    staging = mkdtempSync(join(directory, '.kp2pcm-'));
    const checksums = { name: checksumsName, text: checksumsFile(artefacts, given), executable: false };
    const files = [...artefacts, checksums];
    for (const file of files) stage(staging, file);
    const copies = new Map(edited.map(({ name }) => [freeName(directory, name), name]));
    replaceAll(directory, staging, files, copies, rename);
    created = undefined;
    return { kind: 'written', copies: [...copies.keys()] };
  } catch (error) {
    // Then the staging directory has the only copies of the former files.
    if (error instanceof FormerFilesLeft) staging = undefined;
    return { kind: 'failed', reason: reasonOf(error) };
  } finally {
    if (staging !== undefined) rmSync(staging, { recursive: true, force: true });
    if (created !== undefined) removeEmptyDirectories(directory, created);
  }
}

/** Returns the first one that was missing. The recursive mkdir of Node 20 never ends in /proc, where none can be made. */
function makeDirectory(directory: string): string | undefined {
  if (statSync(directory, { throwIfNoEntry: false })?.isDirectory()) return undefined;
  const first = dirname(directory) === directory ? undefined : makeDirectory(dirname(directory));
  mkdirSync(directory);
  return first ?? directory;
}

/**
 * The first name of a generated file that something else has: not a file, or a file in a directory without kp2pcm's plan.json,
 * since names such as backup.sh and check.sh are common.
 */
function foreignFile(directory: string, artefacts: readonly Artefact[]): string | undefined {
  // Also in one that an editor or an unfinished merge has damaged.
  const plan = ifReadable(() => readFileSync(join(directory, 'plan.json'), 'utf8')) ?? '';
  const [, format] = /"format":\s*"([^"]+\/)/.exec(plan.replaceAll('\0', '')) ?? [];
  const own = format === planFormat.replace(/\d+$/, '');
  return artefacts.find(({ name }) => {
    const stats = entryAt(join(directory, name));
    return stats !== undefined && !(own && (stats.isFile() || stats.isSymbolicLink()));
  })?.name;
}

/** Also a link that leads nowhere. */
const entryAt = (path: string) => lstatSync(path, { throwIfNoEntry: false });

/** `migrate.sh.old`, or with a number if that is taken. */
function freeName(directory: string, name: string): string {
  let candidate = `${name}.old`;
  for (let number = 2; entryAt(join(directory, candidate)); number++) candidate = `${name}.old${number}`;
  return candidate;
}

function stage(staging: string, { name, text, executable }: NewFile): void {
  const descriptor = openSync(join(staging, name), 'wx');
  try {
    writeFileSync(descriptor, text);
    // The mode is set and does not depend on the umask: reviewers and git see the same everywhere.
    fchmodSync(descriptor, executable ? 0o755 : 0o644);
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

class FormerFilesLeft extends Error {}

/** @param copies where a copy of a former file is kept, and the file's name */
function replaceAll(
  directory: string,
  staging: string,
  files: readonly NewFile[],
  copies: ReadonlyMap<string, string>,
  rename: typeof renameSync,
): void {
  const former = new Map<string, boolean>();
  try {
    for (const [copy, name] of copies) {
      former.set(copy, false);
      keepFormer(join(directory, name), join(directory, copy));
    }
    for (const { name } of files) {
      former.set(name, keepFormer(join(directory, name), join(staging, `former-${name}`)));
      rename(join(staging, name), join(directory, name));
    }
  } catch (error) {
    try {
      for (const [name, existed] of former) {
        if (existed) renameSync(join(staging, `former-${name}`), join(directory, name));
        else rmSync(join(directory, name), { force: true });
      }
    } catch (second) {
      const reasons = `${reasonOf(error)}; the former files could not be restored either (${reasonOf(second)})`;
      throw new FormerFilesLeft(`${reasons} and are in ${staging}`);
    }
    throw error;
  }
}

/** The system's error, without the name of the call and the path: `permission denied`. */
function reasonOf(error: unknown): string {
  const message = error instanceof Error ? error.message : String(error);
  return /^[A-Z]+: ([^,]+), /.exec(message)?.[1] ?? message;
}

/** A second name for the former file, so that there is no moment without one. */
function keepFormer(target: string, keep: string): boolean {
  if (!entryAt(target)) return false;
  try {
    linkSync(target, keep);
  } catch {
    // Some file systems have no hard links.
    copyFileSync(target, keep);
  }
  return true;
}

/** Removes the directories that were created for a bundle that was not written, the innermost first. */
function removeEmptyDirectories(directory: string, first: string): void {
  try {
    for (let path = directory; path.length >= first.length; path = join(path, '..')) rmdirSync(path);
  } catch {
    // It is no longer empty.
  }
}

/** A file of a bundle that is not as kp2pcm wrote it. */
export interface EditedFile {
  readonly name: ArtefactName;
  readonly text: string;
  /** Of what kp2pcm wrote; absent in a bundle of 0.1.0, where it is not known whether the file was edited. */
  readonly checksum?: string;
}

/** What kp2pcm wrote into a directory, by the names of the files; nothing for a bundle of 0.1.0. */
function checksumsIn(directory: string): Map<string, string> {
  const written = ifReadable(() => textOf(join(directory, checksumsName))) ?? '';
  const lines = written.matchAll(/^([0-9a-f]{64}) [ *](.+)$/gm);
  return new Map([...lines].map(([, checksum = '', name = '']) => [name, checksum]));
}

/** Names of the files in a bundle that are missing, or not what kp2pcm wrote. */
export function alteredFiles(directory: string): string[] {
  const isAsWritten = ([name, checksum]: [string, string]) =>
    ifReadable(() => checksumOf(textOf(join(directory, name)))) === checksum;
  return [...checksumsIn(directory)].filter((entry) => !isAsWritten(entry)).map(([name]) => name);
}

/** The files that would be lost: neither what kp2pcm wrote, nor what it writes now. */
function editedFiles(directory: string, artefacts: readonly Artefact[]): EditedFile[] {
  const checksums = checksumsIn(directory);
  return artefacts.flatMap(({ name, text: next }): EditedFile[] => {
    if (!entryAt(join(directory, name))) return [];
    const text = textOf(join(directory, name));
    const checksum = checksums.get(name);
    if (text === next || checksumOf(text) === checksum) return [];
    // Without checksums every file may have been edited, except plan.json, which is not written manually.
    if (checksum === undefined) return name === 'plan.json' ? [] : [{ name, text }];
    return [{ name, text, checksum }];
  });
}

/** Git may have given the files the line ends of Windows. */
function textOf(path: string): string {
  return readFileSync(path, 'utf8').replaceAll('\r\n', '\n');
}

/** The lines of an edited file that the original does not have: their numbers, and the variable that each one sets. */
export function changedLines(edited: string, original: string): string {
  const known = new Set(original.split('\n'));
  const changed = edited.split('\n').flatMap((line, index) => {
    if (known.has(line)) return [];
    // The value may be a password.
    const variable = /^\s*(\w+)=/.exec(line)?.[1];
    return [`${index + 1}${variable === undefined ? '' : ` (${variable})`}`];
  });
  if (changed.length === 0) return 'lines were removed or moved';
  const more = changed.length > shownLines ? `, and ${changed.length - shownLines} more` : '';
  return `line${changed.length > 1 ? 's' : ''} ${changed.slice(0, shownLines).join(', ')}${more}`;
}

const shownLines = 10;
