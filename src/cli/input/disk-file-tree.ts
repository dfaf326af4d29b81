import {
  closeSync,
  existsSync,
  openSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  readSync,
  realpathSync,
  type Stats,
  statSync,
} from 'node:fs';
import { basename, dirname, isAbsolute, join, relative, resolve, sep } from 'node:path';
import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js';
import { findPathsMatchingGlob } from '../../../grammar/reader/glob.ts';
import { mapRemotePathToLocalCopy } from '../../../grammar/reader/paths.ts';
import { compareText } from '../../../grammar/source/diagnostic.ts';
import { decodeText, type FileContent, type FileTree } from '../../../grammar/source/file-tree.ts';
import { tryReadOrUndefined } from '../if-readable.ts';

/** The result of resolving the symbolic links in a path. */
interface ResolvedPath {
  readonly path: string;
  /**
   * The target of a symbolic link that is broken or points outside the user's input files, for use in a message.
   * For example, a user copies /etc/keepalived from a cluster node, and a link in that copy points to /opt/vips.conf,
   * which was not copied. The value is then /opt/vips.conf.
   */
  readonly link?: string;
}

/** The maximum number of symbolic links in one path, as in Linux. */
const maxSymlinks = 40;

/**
 * Returns a function that resolves symbolic links in a local copy of a cluster node's files.
 * An absolute link target is a path on the node, so the function maps it into the copy. For example, a link in
 * lb1/etc/keepalived that points to /etc/keepalived/a.conf resolves to lb1/etc/keepalived/a.conf.
 * @param inputDirectories The directories of all input files, whether or not they are copies of /etc/keepalived.
 * @param trees The copies of /etc/keepalived, such as lb1/etc/keepalived, into which absolute targets are mapped.
 */
export function createSymlinkResolver(
  inputDirectories: readonly string[],
  trees: readonly string[],
): (path: string) => ResolvedPath {
  const nodes = trees.map((directory) => ({ directory, top: findRootOfCopiedNodeFiles(directory) }));
  nodes.sort((one, other) => other.top.length - one.top.length);
  const isCopied = (path: string) => inputDirectories.some((directory) => isInsideDirectory(path, directory));
  return (start) => {
    let links = 0;
    const resolveLinks = (path: string): ResolvedPath => {
      const node = nodes.find(({ top }) => isInsideDirectory(path, top));
      if (!node && !isCopied(path)) return { path };
      const parent = resolveLinks(dirname(path));
      const here = join(parent.path, basename(path));
      // readlinkSync throws if the path is not a symbolic link.
      const target = links < maxSymlinks ? tryReadOrUndefined(() => readlinkSync(here)) : undefined;
      if (target === undefined) return { ...parent, path: here };
      links++;
      if (!isAbsolute(target)) {
        const relativeTarget = resolveLinks(resolve(parent.path, target));
        const isTargetMissing = node?.top !== '/' && links < maxSymlinks && !existsSync(relativeTarget.path);
        return isTargetMissing ? { link: target, ...relativeTarget } : relativeTarget;
      }
      const place = node && mapRemotePathToLocalCopy(`${node.directory}/keepalived.conf`, target);
      const inTree = place && (isInsideDirectory(place, node.top) ? place : join(node.top, target));
      const targetInCopy = inTree === undefined ? undefined : resolveLinks(inTree);
      if (targetInCopy && (inTree === target || existsSync(targetInCopy.path))) return targetInCopy;
      // True if the user's input includes this machine's own /etc/keepalived, for example because the input directory
      // is /etc. A symlink may then point to a local file, although it means a file on a cluster node.
      const includesLocalConfig = inputDirectories.some((directory) =>
        isInsideDirectory('/etc/keepalived', directory),
      );
      // Follow a symlink as it is if it points into one of the input directories, such as /home/me/configs.
      if (isCopied(target) && !includesLocalConfig) return resolveLinks(target);
      return { path: targetInCopy?.path ?? target, link: target };
    };
    return resolveLinks(start);
  };
}

/**
 * Returns the local directory that stands for a node's `/`, given the local copy of the node's /etc/keepalived. For
 * example, /home/me/lb1/etc/keepalived gives /home/me/lb1.
 */
export function findRootOfCopiedNodeFiles(keepalivedDirectory: string): string {
  const [, end = ''] = /((?:\/etc)?\/keepalived)$/.exec(keepalivedDirectory.split(sep).join('/')) ?? [];
  return keepalivedDirectory.slice(0, keepalivedDirectory.length - end.length) || '/';
}

export function isInsideDirectory(path: string, directory: string): boolean {
  const relativePath = relative(directory, path);
  return relativePath !== '' && !isAbsolute(relativePath) && relativePath.split(sep)[0] !== '..';
}

/**
 * The maximum size of an input file. No real keepalived.conf comes close to it, so a larger file is rejected without
 * being read.
 */
export const maxFileBytes = 32 * 1024 * 1024;

/**
 * An input file that is named on the command line.
 * For a file on disk, this type holds the path and an optional hint to show if the file cannot be read. For a pipe, it
 * holds the content, because a pipe can be read only once.
 */
export type CommandLineFile =
  { readonly path: string; readonly remedy?: string | undefined } | { readonly content: FileContent };

interface DiskFileTreeOptions {
  /** The absolute path of the directory against which relative file names are resolved. */
  readonly root: string;
  /** Maps the short names of input directories, as shown in messages, to their absolute paths. */
  readonly directories?: ReadonlyMap<string, string>;
  /** The directories that are copies of a node's /etc/keepalived. */
  readonly trees?: readonly string[];
  /** The files from the command line, keyed by the name under which they appear in messages. */
  readonly given: ReadonlyMap<string, CommandLineFile>;
}

/** Returns a file tree that reads from the disk. Each file is read only once, so that all nodes see the same text. */
export function createDiskFileTree(options: DiskFileTreeOptions): FileTree {
  const { root, directories = new Map<string, string>(), trees = [], given } = options;
  const follow = createSymlinkResolver(directories.size > 0 ? [...directories.values()] : [root], trees);
  const locate = (path: string) => {
    const directory = [...directories].find(([name]) => path === name || path.startsWith(`${name}/`));
    return follow(directory ? join(directory[1], path.slice(directory[0].length)) : resolve(root, path));
  };
  const contents = new Map<string, FileContent>();
  const read = (path: string): FileContent => {
    const commandLineFile = given.get(path);
    if (commandLineFile && 'content' in commandLineFile) return commandLineFile.content;
    const { path: place, link } = commandLineFile ? follow(commandLineFile.path) : locate(path);
    const content = readFileContent(place, commandLineFile ? 'named' : 'included');
    if (link !== undefined) return { ...content, link };
    return content.kind !== 'text' && commandLineFile?.remedy !== undefined
      ? { ...content, remedy: commandLineFile.remedy }
      : content;
  };
  return {
    read: (path) => contents.getOrInsertComputed(path, read),
    match(pattern) {
      const unreadableDirectories: string[] = [];
      const found = findPathsMatchingGlob(pattern, {
        list(directory) {
          const { path, link } = locate(directory);
          try {
            return readdirSync(path);
          } catch (error) {
            const reason = classifyReadError(error, path);
            if (link === undefined && reason.kind !== 'forbidden' && reason.kind !== 'link-loop') return [];
            // Add the unreadable directory itself to the glob matches, so that the user gets an error about it.
            // Otherwise the directory would seem to be empty.
            contents.set(directory, { ...reason, ...(link !== undefined && { link }) });
            unreadableDirectories.push(directory);
            return [];
          }
        },
        exists(path) {
          const { path: place, link } = locate(path);
          // Count a broken symbolic link as an existing file. Its target was not copied, but may exist on the node.
          return link !== undefined || existsSync(place);
        },
        isDirectory: (path) => statIfExists(locate(path).path)?.isDirectory() ?? false,
      });
      return [...found, ...unreadableDirectories];
    },
  };
}

/**
 * Returns the content of a file, or the reason why the file cannot be read.
 * A file named on the command line may be a pipe. An included file must be a regular file, because reading a pipe or
 * device might never end.
 * Unlike Keepalived, this function accepts executable files, because copying may have changed the file mode.
 */
export function readFileContent(path: string, role: 'named' | 'included'): FileContent {
  try {
    const stats = statSync(path);
    if (stats.isDirectory()) return { kind: 'directory' };
    if (stats.isFile() && stats.size > maxFileBytes) return { kind: 'too-large' };
    return role === 'named' || stats.isFile() ? readFile(path) : { kind: 'special' };
  } catch (error) {
    return classifyReadError(error, path);
  }
}

function readFile(path: string): FileContent {
  const descriptor = openSync(path, 'r');
  try {
    const chunks: Uint8Array[] = [];
    let length = 0;
    for (;;) {
      const chunk = new Uint8Array(64 * 1024);
      const count = readSync(descriptor, chunk);
      if (count === 0) return decodeText(Buffer.concat(chunks));
      chunks.push(chunk.subarray(0, count));
      length += count;
      if (length > maxFileBytes) return { kind: 'too-large' };
    }
  } finally {
    closeSync(descriptor);
  }
}

/** Reads standard input, up to the maximum size of an input file. */
export async function readStandardInput(stdin: AsyncIterable<Uint8Array>): Promise<FileContent> {
  const chunks: Uint8Array[] = [];
  let length = 0;
  for await (const chunk of stdin) {
    chunks.push(chunk);
    length += chunk.length;
    if (length > maxFileBytes) return { kind: 'too-large' };
  }
  return decodeText(Buffer.concat(chunks));
}

function classifyReadError(error: unknown, path: string): FileContent {
  const code = error instanceof Error && 'code' in error ? error.code : undefined;
  if (code === 'ENOENT' || code === 'ENOTDIR' || code === 'ENAMETOOLONG') return { kind: 'missing' };
  if (code === 'ELOOP') return { kind: 'link-loop' };
  if (code === 'EISDIR') return { kind: 'directory' };
  const stats = statIfExists(path);
  return { kind: 'forbidden', ...(stats && { mode: (stats.mode & 0o777).toString(8).padStart(3, '0') }) };
}

/**
 * Returns the file status of a path, following symbolic links. Returns undefined if the path is missing or not
 * accessible.
 */
export function statIfExists(path: string): Stats | undefined {
  return tryReadOrUndefined(() => statSync(path));
}

/** Returns the sorted names of the entries in a directory, or undefined if the directory cannot be read. */
export function listDirectory(directory: string): string[] | undefined {
  return tryReadOrUndefined(() => readdirSync(directory).sort(compareText));
}

/** Returns the sorted names of a directory's subdirectories, except hidden ones, node_modules and symbolic links. */
export function listSubdirectories(directory: string): string[] {
  const entries = tryReadOrUndefined(() => readdirSync(directory, { withFileTypes: true })) ?? [];
  return entries
    .filter((entry) => entry.isDirectory() && !entry.name.startsWith('.') && entry.name !== 'node_modules')
    .map(({ name }) => name)
    .sort(compareText);
}

/** Reads a file that kp2pcm wrote, undoing any change of encoding or line endings by an editor or Git. */
export function readNormalizedText(path: string): string {
  return legacyHookDecode(readFileSync(path)).replaceAll('\r\n', '\n');
}

/** Describes obvious damage to a generated file, such as UTF-16 encoding or merge conflict markers. */
export function detectBadEncodingOrMergeConflict(text: string): string | undefined {
  if (text.includes('\0')) return 'it was saved as UTF-16: save it as UTF-8';
  if (/^(?:<{7}|>{7}) /m.test(text))
    return 'it contains an unresolved merge conflict: keep one version, or write the directory again with -o';
  return undefined;
}

/** True if the path is a directory whose entries cannot be listed or opened. */
export function isUnreadableDirectory(path: string): boolean {
  if (!statIfExists(path)?.isDirectory()) return false;
  // A path through the directory needs the execute permission, which a listing does not.
  return listDirectory(path) === undefined || statIfExists(`${path}${sep}.`) === undefined;
}

/** Returns a path without symbolic links, or the same path if it cannot be resolved. */
export function resolveRealPath(path: string): string {
  return tryReadOrUndefined(() => realpathSync(path)) ?? path;
}

/** Returns a path as seen from a directory, with forward slashes. */
export function toRelativePath(cwd: string, path: string): string {
  return relative(cwd, path).split(sep).join('/');
}
