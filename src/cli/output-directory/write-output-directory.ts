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
  readdirSync,
  readFileSync,
  renameSync,
  rmdirSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { mayHaveBeenEditedByHand } from '../../earlier-releases/directories-without-checksums.ts';
import { earlierGitAttributes } from '../../earlier-releases/stored-git-attributes.ts';
import { gitAttributesName, isUnmodifiedGitAttributes } from '../../emit/git-attributes.ts';
import {
  type Artefact,
  type ArtefactName,
  formerPageName,
  generatedFileNames,
} from '../../emit/output-files.ts';
import { checksumsFile, checksumsName, computeSha256 } from '../../emit/scripts/scripts.ts';
import { planFormat } from '../../plan/plan.ts';
import { tryReadOrUndefined } from '../if-readable.ts';

/**
 * The result of writing an output directory. If the kind is not `written`, the directory is unchanged, unless restoring
 * the previous files has failed too.
 */
type WriteResult =
  /**
   * The output directory was written successfully. kp2pcm backs up a file before replacing it if the user may have
   * edited it. `copies` lists those backups, such as migrate.sh.old.
   */
  | { readonly kind: 'written'; readonly copies: readonly string[] }
  | { readonly kind: 'foreign'; readonly name: string }
  | { readonly kind: 'edited'; readonly files: readonly EditedFile[] }
  | { readonly kind: 'failed'; readonly reason: string };

type NewFile = Pick<Artefact, 'text' | 'executable'> & { readonly name: string };

interface WriteOptions {
  /** True if generated files that the user has edited may be replaced. A backup of each edited file is kept. */
  readonly overwrite?: boolean | undefined;
  /**
   * The command line arguments of this run. They are saved in the checksum file kp2pcm.sha256.
   * `kp2pcm regenerate` uses them to repeat the run.
   */
  readonly given?: readonly string[] | undefined;
  /** The text to write to .gitattributes. An existing .gitattributes that the user wrote is never replaced. */
  readonly gitAttributes?: string;
  /** The function that renames files. Tests pass one that fails. */
  readonly rename?: typeof renameSync;
}

/**
 * Writes all generated files into a directory, or none of them. The files are first written to a temporary subdirectory
 * and then renamed into place. If an earlier run was killed between two renames, this run replaces its files and removes
 * its temporary subdirectory.
 */
export function writeOutputDirectory(
  directory: string,
  artefacts: readonly Artefact[],
  { overwrite, given, gitAttributes, rename = renameSync }: WriteOptions = {},
): WriteResult {
  let firstCreatedDirectory: string | undefined;
  let staging: string | undefined;
  try {
    firstCreatedDirectory = mkdirSync(directory, { recursive: true });
    const abandoned = findAbandonedStagingDirectories(directory);
    const obsolete = findObsoleteFiles(directory);
    const otherFiles = [...artefacts, ...obsolete].filter(
      ({ name }) => !isFromKilledRun(directory, name, abandoned),
    );
    const foreignFileName = findFileNotWrittenByKp2pcm(directory, otherFiles);
    if (foreignFileName !== undefined) return { kind: 'foreign', name: foreignFileName };
    const edited = findEditedFiles(directory, otherFiles);
    // A file without a recorded checksum is replaced even without `overwrite`, because an edit cannot be proved.
    const filesWithChecksumMismatch = edited.filter(({ checksum }) => checksum !== undefined);
    if (filesWithChecksumMismatch.length > 0 && !overwrite)
      return { kind: 'edited', files: filesWithChecksumMismatch };
    staging = mkdtempSync(join(directory, stagingPrefix));
    const checksums = { name: checksumsName, text: checksumsFile(artefacts, given), executable: false };
    const files: NewFile[] = [...artefacts, checksums];
    if (gitAttributes !== undefined && isSafeToWriteGitAttributes(directory))
      files.push({ name: gitAttributesName, text: gitAttributes, executable: false });
    for (const file of files) writeFileToTemporaryDirectory(staging, file);
    const copies = new Map(edited.map(({ name }) => [findUnusedBackupName(directory, name), name]));
    moveStagedFilesIntoPlace(directory, staging, files, obsolete, copies, rename);
    firstCreatedDirectory = undefined;
    for (const path of abandoned) tryReadOrUndefined(() => rmSync(path, { recursive: true }));
    return { kind: 'written', copies: [...copies.keys()] };
  } catch (error) {
    // If restoring the previous output files has failed, keep the temporary directory, which holds their only copies.
    if (error instanceof RestoreFailedError) staging = undefined;
    return { kind: 'failed', reason: describeSystemError(error) };
  } finally {
    if (staging !== undefined) rmSync(staging, { recursive: true, force: true });
    if (firstCreatedDirectory !== undefined) removeEmptyDirectories(directory, firstCreatedDirectory);
  }
}

/** The first page of a former migrate.sh would mislead a reviewer. */
function findObsoleteFiles(directory: string): Artefact[] {
  const name = formerPageName;
  return lstatIfExists(join(directory, name)) ? [{ name, text: '', executable: false }] : [];
}

const stagingPrefix = '.kp2pcm-';

/** Returns the temporary subdirectories that killed runs have left in an output directory. */
function findAbandonedStagingDirectories(directory: string): string[] {
  const stagedNames: readonly string[] = [
    ...generatedFileNames,
    formerPageName,
    checksumsName,
    gitAttributesName,
  ];
  const hasOnlyStagedFiles = (path: string) =>
    tryReadOrUndefined(() => readdirSync(path))?.every((name) =>
      stagedNames.includes(name.replace(/^former-/, '')),
    );
  return readdirSync(directory, { withFileTypes: true })
    .filter(({ name }) => name.startsWith(stagingPrefix) && name.length === `${stagingPrefix}XXXXXX`.length)
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => join(directory, name))
    .filter(hasOnlyStagedFiles);
}

/**
 * True if a killed run has moved this file into place, and nobody has edited it since. The checksum file is moved after
 * the other files, so it is still in the temporary subdirectory of that run.
 */
function isFromKilledRun(directory: string, name: string, abandoned: readonly string[]): boolean {
  return abandoned.some((staging) => {
    const checksum = tryReadOrUndefined(() => computeSha256(readTextFile(join(directory, name))));
    return checksum !== undefined && checksum === readChecksums(staging).get(name);
  });
}

function isSafeToWriteGitAttributes(directory: string): boolean {
  const path = join(directory, gitAttributesName);
  const entry = lstatIfExists(path);
  return (
    entry === undefined ||
    (entry.isFile() && isOwnGitAttributes(tryReadOrUndefined(() => readTextFile(path)) ?? ''))
  );
}

/**
 * Returns the name of a user's file that kp2pcm would overwrite, such as a backup.sh that the user wrote.
 * If the directory has a plan.json from kp2pcm, its regular files and symbolic links are assumed to come from kp2pcm.
 */
function findFileNotWrittenByKp2pcm(directory: string, artefacts: readonly Artefact[]): string | undefined {
  const isOutputDirectory = hasKp2pcmPlanFile(directory);
  return artefacts.find(({ name }) => {
    const stats = lstatIfExists(join(directory, name));
    return stats !== undefined && !(isOutputDirectory && (stats.isFile() || stats.isSymbolicLink()));
  })?.name;
}

/** True if the directory has a plan.json that kp2pcm wrote. */
export function hasKp2pcmPlanFile(directory: string): boolean {
  // Search plan.json for its "format" field instead of parsing it, because an editor or a merge conflict may have
  // damaged the JSON.
  const plan = tryReadOrUndefined(() => readFileSync(join(directory, 'plan.json'), 'utf8')) ?? '';
  const [, format] = /"format":\s*"([^"]+\/)/.exec(plan.replaceAll('\0', '')) ?? [];
  return format === planFormat.replace(/\d+$/, '');
}

/** Returns the status of a directory entry without following links, so that a dangling link counts as existing. */
const lstatIfExists = (path: string) => lstatSync(path, { throwIfNoEntry: false });

/** Returns an unused name for a backup copy, such as `migrate.sh.old` or `migrate.sh.old2`. */
function findUnusedBackupName(directory: string, name: string): string {
  let candidate = `${name}.old`;
  for (let number = 2; lstatIfExists(join(directory, candidate)); number++)
    candidate = `${name}.old${number}`;
  return candidate;
}

function writeFileToTemporaryDirectory(staging: string, { name, text, executable }: NewFile): void {
  const descriptor = openSync(join(staging, name), 'wx');
  try {
    writeFileSync(descriptor, text);
    // Set the mode explicitly, so that it does not depend on the umask and is the same on every machine.
    fchmodSync(descriptor, executable ? 0o755 : 0o644);
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

class RestoreFailedError extends Error {}

/**
 * Moves the generated files from the temporary directory into the output directory. If that fails, the previous files
 * are restored.
 * @param backups The backups to create first. For example, the key `migrate.sh.old` with the value `migrate.sh` saves
 * the existing migrate.sh as migrate.sh.old.
 */
function moveStagedFilesIntoPlace(
  directory: string,
  staging: string,
  files: readonly NewFile[],
  obsolete: readonly NewFile[],
  backups: ReadonlyMap<string, string>,
  rename: typeof renameSync,
): void {
  const existedBefore = new Map<string, boolean>();
  try {
    for (const [copy, name] of backups) {
      existedBefore.set(copy, false);
      backUpFileByHardLinkOrCopy(join(directory, name), join(directory, copy));
    }
    for (const { name } of obsolete) {
      rename(join(directory, name), join(staging, `former-${name}`));
      existedBefore.set(name, true);
    }
    for (const { name } of files) {
      existedBefore.set(
        name,
        backUpFileByHardLinkOrCopy(join(directory, name), join(staging, `former-${name}`)),
      );
      rename(join(staging, name), join(directory, name));
    }
  } catch (error) {
    try {
      // The backups of edited files are removed last, so that they still exist if the restoring fails.
      for (const [name, existed] of [...existedBefore].reverse()) {
        if (existed) renameSync(join(staging, `former-${name}`), join(directory, name));
        else rmSync(join(directory, name), { force: true });
      }
    } catch (restoreError) {
      const reasons = `${describeSystemError(error)}; the previous files could not be restored either (${describeSystemError(restoreError)})`;
      throw new RestoreFailedError(`${reasons} and are in ${staging}`);
    }
    throw error;
  }
}

/**
 * Returns only the description in a system error message. For example, `EACCES: permission denied, open '/x'` becomes
 * `permission denied`.
 */
export function describeSystemError(error: unknown): string {
  const message = error instanceof Error ? error.message : String(error);
  return /^[A-Z]+: ([^,]+), /.exec(message)?.[1] ?? message;
}

/**
 * Keeps a hard link to a file, or a copy of it, so that the file can be replaced atomically and restored later. Returns
 * false if the file does not exist.
 */
function backUpFileByHardLinkOrCopy(target: string, backupPath: string): boolean {
  if (!lstatIfExists(target)) return false;
  try {
    linkSync(target, backupPath);
  } catch {
    // Fall back to a copy, because some file systems have no hard links.
    copyFileSync(target, backupPath);
  }
  return true;
}

/** Removes the directories that were created for a failed write, innermost first. */
function removeEmptyDirectories(directory: string, first: string): void {
  try {
    for (let path = directory; path.length >= first.length; path = join(path, '..')) rmdirSync(path);
  } catch {
    // A directory that is not empty stays.
  }
}

/** A file in an output directory that differs from what kp2pcm wrote. */
export interface EditedFile {
  readonly name: ArtefactName;
  readonly text: string;
  /** The checksum of the file as kp2pcm wrote it. Absent if kp2pcm 0.1.0 wrote it, which recorded no checksums. */
  readonly checksum?: string;
}

/** Returns the checksum of each generated file from kp2pcm.sha256. The map is empty if kp2pcm 0.1.0 wrote the files. */
function readChecksums(directory: string): Map<string, string> {
  const checksumsText = tryReadOrUndefined(() => readTextFile(join(directory, checksumsName))) ?? '';
  const lines = checksumsText.matchAll(/^([0-9a-f]{64}) [ *](.+)$/gm);
  return new Map([...lines].map(([, checksum = '', name = '']) => [name, checksum]));
}

/** Returns the names of the generated files that are missing or no longer match their checksums. */
export function findFilesFailingChecksum(directory: string): string[] {
  const isAsWritten = ([name, checksum]: [string, string]) =>
    tryReadOrUndefined(() => computeSha256(readTextFile(join(directory, name)))) === checksum;
  return [...readChecksums(directory)].filter((entry) => !isAsWritten(entry)).map(([name]) => name);
}

/**
 * Returns the generated files that the user has edited. Such a file matches neither its recorded checksum nor the text
 * that is about to be written.
 */
function findEditedFiles(directory: string, artefacts: readonly Artefact[]): EditedFile[] {
  const checksums = readChecksums(directory);
  return artefacts.flatMap(({ name, text: next }): EditedFile[] => {
    if (!lstatIfExists(join(directory, name))) return [];
    const text = readTextFile(join(directory, name));
    const checksum = checksums.get(name);
    if (text === next || computeSha256(text) === checksum) return [];
    if (checksum === undefined) return mayHaveBeenEditedByHand(name) ? [{ name, text }] : [];
    return [{ name, text, checksum }];
  });
}

/** Reads a text file and converts Windows line endings, which Git may have introduced. */
function readTextFile(path: string): string {
  return readFileSync(path, 'utf8').replaceAll('\r\n', '\n');
}

/**
 * Describes which lines of a file were added or changed, such as `lines 3, 12 (PEER)`. If a line assigns a shell
 * variable, the name of the variable follows in parentheses.
 */
export function describeChangedLines(edited: string, original: string): string {
  const originalLines = new Set(original.split('\n'));
  const changed = edited.split('\n').flatMap((line, index) => {
    if (originalLines.has(line)) return [];
    // Show only the variable name, because the value may be a password.
    const variable = /^\s*(\w+)=/.exec(line)?.[1];
    return [`${index + 1}${variable === undefined ? '' : ` (${variable})`}`];
  });
  if (changed.length === 0) return 'lines were removed or moved';
  const more = changed.length > maxListedLines ? `, and ${changed.length - maxListedLines} more` : '';
  return `line${changed.length > 1 ? 's' : ''} ${changed.slice(0, maxListedLines).join(', ')}${more}`;
}

const maxListedLines = 10;

function isOwnGitAttributes(text: string): boolean {
  return isUnmodifiedGitAttributes(text) || earlierGitAttributes.includes(text);
}
