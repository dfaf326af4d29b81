import {
  closeSync,
  copyFileSync,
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
import { dirname, join } from 'node:path';
import { mayBeEditedWithoutChecksum } from '../earlier-releases/directories-without-checksums.ts';
import { gitAttributesName, isOwnGitAttributes } from '../emit/git-attributes.ts';
import { checksumOf, checksumsFile, checksumsName } from '../emit/scripts.ts';
import { planFormat } from '../plan/plan.ts';
import type { Artefact, ArtefactName } from '../translation.ts';
import { ifReadable } from './if-readable.ts';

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
  /** The text of .gitattributes. It is not written if the user has a file of that name there. */
  readonly gitAttributes?: string;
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
  { overwrite, given, gitAttributes, rename = renameSync }: WriteOptions = {},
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
    const files: NewFile[] = [...artefacts, checksums];
    if (gitAttributes !== undefined && mayWriteGitAttributes(directory))
      files.push({ name: gitAttributesName, text: gitAttributes, executable: false });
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

function mayWriteGitAttributes(directory: string): boolean {
  const path = join(directory, gitAttributesName);
  const entry = entryAt(path);
  return entry === undefined || (entry.isFile() && isOwnGitAttributes(ifReadable(() => textOf(path)) ?? ''));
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
  const own = hasOwnPlan(directory);
  return artefacts.find(({ name }) => {
    const stats = entryAt(join(directory, name));
    return stats !== undefined && !(own && (stats.isFile() || stats.isSymbolicLink()));
  })?.name;
}

/** True if the directory has a plan.json of kp2pcm. */
export function hasOwnPlan(directory: string): boolean {
  // Also in one that an editor or an unfinished merge has damaged.
  const plan = ifReadable(() => readFileSync(join(directory, 'plan.json'), 'utf8')) ?? '';
  const [, format] = /"format":\s*"([^"]+\/)/.exec(plan.replaceAll('\0', '')) ?? [];
  return format === planFormat.replace(/\d+$/, '');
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
      const reasons = `${reasonOf(error)}; the previous files could not be restored either (${reasonOf(second)})`;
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
    if (checksum === undefined) return mayBeEditedWithoutChecksum(name) ? [{ name, text }] : [];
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
