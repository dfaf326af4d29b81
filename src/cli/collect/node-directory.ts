import { createHash } from 'node:crypto';
import {
  cpSync,
  existsSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, posix } from 'node:path';
import type { CollectedNode } from '../../collect/collect-node.ts';
import { factsFileName, parseNodeFacts } from '../../keepalived/node-facts.ts';
import { tryReadOrUndefined } from '../if-readable.ts';
import { readNormalizedText, resolveRealPath } from '../input/disk-file-tree.ts';
import { describeSystemError } from '../output-directory/write-output-directory.ts';

/** This file tells the copies that `kp2pcm collect` wrote from those that the user has edited or added. */
const checksumsName = 'kp2pcm-collected.sha256';

/** Unless the kind is `written`, the directory is as it was. `backup` is the subdirectory with the edited files. */
type WriteResult =
  | { readonly kind: 'written' | 'unchanged'; readonly backup?: string }
  | { readonly kind: 'edited'; readonly paths: readonly string[] }
  | { readonly kind: 'failed'; readonly reason: string };

const computeChecksum = (bytes: Uint8Array): string => createHash('sha256').update(bytes).digest('hex');

const [gitIgnoreName, ignoreAll] = ['.gitignore', Buffer.from('*\n')];

/**
 * Writes the directory of a node completely or not at all. Files that the user has added are kept.
 * @param exact The node before masking. A copy that equals its file has no edit that could be lost.
 */
export function writeNodeDirectory(
  path: string,
  node: CollectedNode,
  exact: CollectedNode,
  overwrite: boolean,
): WriteResult {
  try {
    const directory = resolveRealPath(path);
    const isNew = !existsSync(directory) || readdirSync(directory).length === 0;
    if (!isNew && ![checksumsName, 'etc/keepalived'].some((name) => existsSync(join(directory, name))))
      return { kind: 'failed', reason: 'it has other files, and no etc/keepalived' };
    const copies = node.facts.maskedWith ? node.files : new Map(node.files).set(gitIgnoreName, ignoreAll);
    const checksums = [...copies].map(([name, bytes]) => `${computeChecksum(bytes)}  ${name}\n`);
    const files = new Map([...copies, [checksumsName, Buffer.from(checksums.join(''))]]);
    const { same, outdated, edited, added } = classifyPresentFiles(directory, files, exact.files);
    if (edited.length > 0 && !overwrite) return { kind: 'edited', paths: edited };
    const hasDirectories = node.directories.every((name) => existsSync(join(directory, name)));
    if (same.length === files.size && outdated.length + edited.length === 0 && hasDirectories)
      return { kind: 'unchanged' };
    // A backup next to its file could match the wildcard of an include.
    let backup = '.edited';
    for (let number = 2; existsSync(join(directory, backup)); number++) backup = `.edited-${number}`;
    replaceDirectory(directory, (staged) => {
      // The files of the node are written first, while there is no symbolic link that could lead them outside.
      for (const name of [...node.directories, ...[...files.keys()].map(dirname)])
        mkdirSync(join(staged, name), { recursive: true, mode: 0o700 });
      for (const [name, bytes] of files)
        writeFileSync(join(staged, name), bytes, { flag: 'wx', mode: 0o600 });
      const asItIs = { recursive: true, verbatimSymlinks: true, preserveTimestamps: true };
      for (const name of added) cpSync(join(directory, name), join(staged, name), asItIs);
      for (const name of edited) cpSync(join(directory, name), join(staged, backup, name), asItIs);
      // The edited files of this run and of earlier ones may be exact copies, with their secrets.
      for (const entry of readdirSync(staged, { withFileTypes: true })) {
        const file = join(staged, entry.name, gitIgnoreName);
        if (entry.isDirectory() && /^\.edited(?:-\d+)?$/.test(entry.name) && !existsSync(file))
          writeFileSync(file, ignoreAll, { flag: 'wx' });
      }
    });
    return { kind: 'written', ...(edited.length > 0 && { backup }) };
  } catch (error) {
    return { kind: 'failed', reason: describeSystemError(error) };
  }
}

/** True if the directory has masked copies. This also holds for facts with a merge conflict. */
export function isMaskedDirectory(path: string): boolean {
  return (
    tryReadOrUndefined(() => readNormalizedText(join(path, factsFileName)))?.includes('"maskedWith"') ?? false
  );
}

/** Returns the words that an earlier `--not-secret` has named for the directory. */
export function readHarmlessWords(path: string): readonly string[] {
  const facts = parseNodeFacts(tryReadOrUndefined(() => readNormalizedText(join(path, factsFileName))) ?? '');
  return typeof facts === 'string' ? [] : (facts.harmlessWords ?? []);
}

type FileState = 'same' | 'outdated' | 'edited' | 'added';

function classifyPresentFiles(
  directory: string,
  files: ReadonlyMap<string, Uint8Array>,
  originals: ReadonlyMap<string, Uint8Array>,
): Record<FileState, string[]> {
  const lines = tryReadOrUndefined(() => readNormalizedText(join(directory, checksumsName))) ?? '';
  const recorded = new Map(
    [...lines.matchAll(/^(\w{64}) {2}(.+)$/gm)].map(([, checksum, name]) => [name, checksum]),
  );
  const found: Record<FileState, string[]> = { same: [], outdated: [], edited: [], added: [] };
  const names = [...files.keys(), ...recorded.keys()];
  const classifyFile = (name: string): FileState => {
    const [present, wanted] = [readFileSync(join(directory, name)), files.get(name)];
    if (wanted && present.equals(wanted)) return 'same';
    // Git may have converted the line ends in either direction.
    const converted = ['\n', '\r\n'].map((end) =>
      Buffer.from(present.toString('latin1').replace(/\r?\n/g, end), 'latin1'),
    );
    const isAsCollected = [present, ...converted].some(
      (bytes) =>
        computeChecksum(bytes) === recorded.get(name) ||
        [wanted, originals.get(name)].some((other) => other && bytes.equals(other)),
    );
    return name === checksumsName || isAsCollected ? 'outdated' : 'edited';
  };
  const visit = (parent: string): void => {
    for (const entry of readdirSync(join(directory, parent)).sort()) {
      const name = posix.join(parent, entry);
      const status = lstatSync(join(directory, name));
      if (files.has(name) || recorded.has(name))
        found[status.isFile() ? classifyFile(name) : 'edited'].push(name);
      else if (!names.some((other) => other?.startsWith(`${name}/`))) found.added.push(name);
      else if (status.isDirectory()) visit(name);
      else found.edited.push(name);
    }
  };
  if (existsSync(directory)) visit('');
  return found;
}

/** Fills a hidden directory next to the given one, and then exchanges the two. */
function replaceDirectory(directory: string, fill: (staged: string) => void): void {
  mkdirSync(dirname(directory), { recursive: true });
  const staging = mkdtempSync(join(dirname(directory), '.kp2pcm-collect-'));
  const [staged, former] = [join(staging, 'new'), join(staging, 'former')];
  try {
    fill(staged);
    if (existsSync(directory)) renameSync(directory, former);
    renameSync(staged, directory);
  } finally {
    // If this fails too, the hidden directory stays, because it has the only copy of the former files.
    if (existsSync(former) && existsSync(staged)) renameSync(former, directory);
    rmSync(staging, { recursive: true, force: true });
  }
}
