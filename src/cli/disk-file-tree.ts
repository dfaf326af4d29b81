import {
  closeSync,
  existsSync,
  openSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  readSync,
  type Stats,
  statSync,
} from 'node:fs';
import { basename, dirname, isAbsolute, join, relative, resolve, sep } from 'node:path';
import { globPaths } from '../../grammar/reader/glob.ts';
import { inOwnTree } from '../../grammar/reader/paths.ts';
import { compareText } from '../../grammar/source/diagnostic.ts';
import { decodeText, type FileContent, type FileTree } from '../../grammar/source/file-tree.ts';
import { ifReadable } from './if-readable.ts';

/** Where a path leads. */
interface Followed {
  readonly path: string;
  /** What a link on the way says, if that is no part of what was copied: a file of this machine, or none. */
  readonly link?: string;
}

/** As many as Linux follows. */
const mostLinks = 40;

/**
 * Follows the symbolic links of copied files. `rsync -a` and `tar` keep absolute ones, which mean a file of the node.
 *
 * @param copied the directories that the given files lie in
 * @param trees the directories among them that are /etc/keepalived on their nodes
 */
export function linkFollower(
  copied: readonly string[],
  trees: readonly string[],
): (path: string) => Followed {
  const nodes = trees.map((directory) => ({ directory, top: topOf(directory) }));
  nodes.sort((one, other) => other.top.length - one.top.length);
  const isCopied = (path: string) => copied.some((directory) => isBelow(path, directory));
  return (start) => {
    let links = 0;
    const follow = (path: string): Followed => {
      const node = nodes.find(({ top }) => isBelow(path, top));
      if (!node && !isCopied(path)) return { path };
      const parent = follow(dirname(path));
      const here = join(parent.path, basename(path));
      // Fails if it is not a link.
      const target = links < mostLinks ? ifReadable(() => readlinkSync(here)) : undefined;
      if (target === undefined) return { ...parent, path: here };
      links++;
      if (!isAbsolute(target)) {
        const near = follow(resolve(parent.path, target));
        const isLost = node?.top !== '/' && links < mostLinks && !existsSync(near.path);
        return isLost ? { link: target, ...near } : near;
      }
      const place = node && inOwnTree(`${node.directory}/keepalived.conf`, target);
      const inTree = place && (isBelow(place, node.top) ? place : join(node.top, target));
      const own = inTree === undefined ? undefined : follow(inTree);
      if (own && (inTree === target || existsSync(own.path))) return own;
      // A link that was made here, among the copies.
      if (isCopied(target) && !copied.some((directory) => isBelow('/etc/keepalived', directory)))
        return follow(target);
      return { path: own?.path ?? target, link: target };
    };
    return follow(start);
  };
}

/** The top directory of a node's copied tree. */
export function topOf(configuration: string): string {
  const [, end = ''] = /((?:\/etc)?\/keepalived)$/.exec(configuration.split(sep).join('/')) ?? [];
  return configuration.slice(0, configuration.length - end.length) || '/';
}

function isBelow(path: string, directory: string): boolean {
  const way = relative(directory, path);
  return way !== '' && !isAbsolute(way) && way.split(sep)[0] !== '..';
}

/** No keepalived.conf comes near this; what is larger is a mistake and is not even read. */
export const maxFileBytes = 32 * 1024 * 1024;

/** A file that the user named: where it lies and what to do if it is no file, or what standard input held. */
export type GivenFile =
  | { readonly path: string; readonly remedy?: string | undefined }
  | { readonly content: FileContent };

interface DiskFileTreeOptions {
  /** Absolute path of the directory that relative paths of the tree start from. */
  readonly root: string;
  /** Directories that lie elsewhere, by their names in the tree. */
  readonly directories?: ReadonlyMap<string, string>;
  /** Directories that are /etc/keepalived on their nodes. */
  readonly trees?: readonly string[];
  /** The files that the user named, by their path in the tree. */
  readonly given: ReadonlyMap<string, GivenFile>;
}

/** The file tree of a real disk. Each file is read once, so that all nodes see the same text. */
export function diskFileTree(options: DiskFileTreeOptions): FileTree {
  const { root, directories = new Map<string, string>(), trees = [], given } = options;
  const follow = linkFollower(directories.size > 0 ? [...directories.values()] : [root], trees);
  const locate = (path: string) => {
    const directory = [...directories].find(([name]) => path === name || path.startsWith(`${name}/`));
    return follow(directory ? join(directory[1], path.slice(directory[0].length)) : resolve(root, path));
  };
  const contents = new Map<string, FileContent>();
  const read = (path: string): FileContent => {
    const named = given.get(path);
    if (named && 'content' in named) return named.content;
    const { path: place, link } = named ? follow(named.path) : locate(path);
    const content = readDisk(place, named ? 'named' : 'included');
    if (link !== undefined) return { ...content, link };
    return content.kind !== 'text' && named?.remedy !== undefined
      ? { ...content, remedy: named.remedy }
      : content;
  };
  return {
    read(path) {
      const content = contents.get(path) ?? read(path);
      contents.set(path, content);
      return content;
    },
    match(pattern) {
      const closed: string[] = [];
      const found = globPaths(pattern, {
        list(directory) {
          const { path, link } = locate(directory);
          try {
            return readdirSync(path);
          } catch (error) {
            const reason = unreadableBecause(error, path);
            if (link === undefined && reason.kind !== 'forbidden') return [];
            // A match that cannot be read, or else it would look as if nothing were in the directory.
            contents.set(directory, { ...reason, ...(link !== undefined && { link }) });
            closed.push(directory);
            return [];
          }
        },
        exists(path) {
          const { path: place, link } = locate(path);
          // A link that leads nowhere in a copy leads to a file on the node.
          return link !== undefined || existsSync(place);
        },
        isDirectory: (path) => statusOf(locate(path).path)?.isDirectory() ?? false,
      });
      return [...found, ...closed];
    },
  };
}

/**
 * The content of a file, or why it has none. Looks before it reads: a huge file is refused in no time. A named file may be a pipe (`<(ssh lb1 cat …)`); an included one
 * is a regular file, as Keepalived wants it: reading from anything else might never end. Keepalived refuses executable ones
 * too, but the mode of a copy says nothing of the file on the node.
 */
export function readDisk(path: string, role: 'named' | 'included'): FileContent {
  try {
    const stats = statSync(path);
    if (stats.isDirectory()) return { kind: 'directory' };
    if (stats.isFile() && stats.size > maxFileBytes) return { kind: 'too-large' };
    return role === 'named' || stats.isFile() ? readFile(path) : { kind: 'special' };
  } catch (error) {
    return unreadableBecause(error, path);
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

/** Reads standard input, but no more of it than a file may have. */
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

function unreadableBecause(error: unknown, path: string): FileContent {
  const code = error instanceof Error && 'code' in error ? error.code : undefined;
  if (code === 'ENOENT' || code === 'ENOTDIR' || code === 'ENAMETOOLONG') return { kind: 'missing' };
  if (code === 'EISDIR') return { kind: 'directory' };
  const stats = statusOf(path);
  return { kind: 'forbidden', ...(stats && { mode: (stats.mode & 0o777).toString(8).padStart(3, '0') }) };
}

/** What lies at a path, links followed; nothing if it is not there or cannot be looked at. */
export function statusOf(path: string): Stats | undefined {
  return ifReadable(() => statSync(path));
}

/** What lies in a directory, sorted; nothing if it is none or may not be read. */
export function namesIn(directory: string): string[] | undefined {
  return ifReadable(() => readdirSync(directory).sort(compareText));
}

/** Returns the sorted names of the directories that a search enters: no hidden ones, no node_modules, and no symbolic links. */
export function listSubdirectories(directory: string): string[] {
  const entries = ifReadable(() => readdirSync(directory, { withFileTypes: true })) ?? [];
  return entries
    .filter((entry) => entry.isDirectory() && !entry.name.startsWith('.') && entry.name !== 'node_modules')
    .map(({ name }) => name)
    .sort(compareText);
}

/** The text of a file that kp2pcm wrote, however an editor or git has saved it. */
export function savedText(path: string): string {
  const bytes = readFileSync(path);
  const content = decodeText(bytes);
  const text = content.kind === 'text' ? content.text.replace(/^\ufeff/, '') : bytes.toString('utf8');
  return text.replaceAll('\r\n', '\n');
}

/** What an editor or git has made of a file that kp2pcm wrote, if that is plain to see. */
export function damageOf(text: string): string | undefined {
  if (text.includes('\0')) return 'it was saved as UTF-16: save it as UTF-8';
  if (/^(?:<{7}|>{7}) /m.test(text))
    return 'it contains an unresolved merge conflict: keep one version, or write the directory again with -o';
  return undefined;
}
