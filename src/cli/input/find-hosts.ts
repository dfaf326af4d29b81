import { basename, dirname, join, relative, resolve, sep } from 'node:path';
import { assumedNodeName, nodeNameOfDirectory, nodeNameOfFile } from '../../cluster/node-name.ts';
import { groupByKey } from '../../collections/group-by-key.ts';
import type { HostFile } from '../../pipeline/translation-command.ts';
import {
  isInsideDirectory,
  isUnreadableDirectory,
  listDirectory,
  listSubdirectories,
  readFileContent,
  resolveRealPath,
  statIfExists,
} from './disk-file-tree.ts';
import { findCollectedNodeName, findKeepalivedConf, splitNodeArgument } from './inputs.ts';

export interface FoundHost extends HostFile {
  /** Present if the host is not read, but listed as skipped. */
  readonly reason?: string;
  /** True if the file is in the directory of another host, whose keepalived.conf may include it. */
  readonly mayBeIncluded?: boolean;
}

/**
 * The file extensions that `survey` skips. Documents, scripts and templates can contain a vrrp_instance without being
 * the configuration of a host.
 */
const otherFormats = /\.(?:md|rst|html?|j2|jinja2?|erb|tm?pl|sh|py|ya?ml|json|diff|patch)$/i;

/** The directories in a copy of a host's files that are not searched for further hosts. */
const systemDirectory = /^(?:etc|usr|opt|var|lib|home|root|srv|run|proc|sys|dev)$/;

interface Search {
  readonly cwd: string;
  /** The real path of the directory that the user gave. */
  readonly top: string;
  /** True if the user gave no other path. */
  readonly isOnlyPath: boolean;
  /** The real paths of the directories that lead to the current one. A link to one of them is ignored. */
  readonly ancestors: readonly string[];
}

/** Finds the hosts in the paths given to `survey`. A host that occurs in several paths is listed once. */
export function findHosts(words: readonly string[], cwd: string): FoundHost[] {
  const hosts = words.flatMap((word): FoundHost[] => {
    const { name, file: path } = splitNodeArgument(word);
    if (name !== undefined) return [{ name, path }];
    const absolute = resolve(cwd, path);
    if (!statIfExists(absolute)?.isDirectory()) return [{ name: deriveHostNameFromPath(absolute), path }];
    const search = { cwd, top: resolveRealPath(absolute), isOnlyPath: words.length === 1, ancestors: [] };
    return findHostsInDirectory(path, search);
  });
  const hostsByKey = groupByKey(hosts, ({ name, path }) => `${name}=${resolve(cwd, path)}`);
  return [...hostsByKey.values()].map((same) => same.findLast(({ reason }) => !reason) ?? same[0]);
}

function deriveHostNameFromPath(absolutePath: string): string {
  return (
    nodeNameOfFile(absolutePath) ??
    findCollectedNodeName(absolutePath) ??
    nodeNameOfDirectory(absolutePath) ??
    assumedNodeName
  );
}

function findHostsInDirectory(directory: string, search: Search): FoundHost[] {
  const absolute = resolve(search.cwd, directory);
  const main = findKeepalivedConf(absolute);
  if (main !== undefined)
    return [
      { name: deriveHostNameFromPath(main), path: directory },
      ...findHostsBesideKeepalivedConf(directory, main, search),
    ];
  if (isUnreadableDirectory(absolute)) {
    const name = deriveHostNameFromPath(join(absolute, 'keepalived.conf'));
    return [{ name, path: directory, reason: 'the directory cannot be read: permission is denied' }];
  }
  // Treat a directory that contains etc/keepalived as one host. Its other files are not further hosts.
  if (statIfExists(join(absolute, 'etc/keepalived'))?.isDirectory()) {
    const path = join(directory, 'etc/keepalived/keepalived.conf');
    return [{ name: deriveHostNameFromPath(resolve(search.cwd, path)), path }];
  }
  return findHostsInEntries(directory, listDirectory(absolute) ?? [], search);
}

/**
 * Finds the other configurations in a directory that has a keepalived.conf. If that directory is all that the user
 * gave, its keepalived.conf is a stray file among the hosts. Otherwise the directory is one host, and the others are
 * listed as skipped, because they may be old copies.
 */
function findHostsBesideKeepalivedConf(directory: string, main: string, search: Search): FoundHost[] {
  const absolute = resolve(search.cwd, directory);
  const [entryWithMain] = relative(absolute, main).split(sep);
  const names = (listDirectory(absolute) ?? []).filter(
    (name) => name !== entryWithMain && !systemDirectory.test(name) && nodeNameOfFile(name) !== undefined,
  );
  const isStray = search.isOnlyPath && search.ancestors.length === 0 && basename(absolute) !== 'keepalived';
  const reason = `${directory} counts as one host, whose keepalived.conf does not include this; if it is another host, give it as an argument`;
  return findHostsInEntries(directory, names, search)
    .filter(({ path }) => mayDefineVrrpInstance(resolve(search.cwd, path)))
    .map((host) => ({ ...(!isStray && { reason }), ...host, mayBeIncluded: true }));
}

function findHostsInEntries(directory: string, names: readonly string[], search: Search): FoundHost[] {
  const absolute = resolve(search.cwd, directory);
  const inner = { ...search, ancestors: [...search.ancestors, resolveRealPath(absolute)] };
  const realSubdirectories = new Set(listSubdirectories(absolute));
  const findHostsInEntry = (name: string): FoundHost[] => {
    const path = join(directory, name);
    if (realSubdirectories.has(name)) return findHostsInDirectory(path, inner);
    const isLinkToDirectory =
      !/^\.|^node_modules$/.test(name) && statIfExists(join(absolute, name))?.isDirectory();
    if (!isLinkToDirectory) return [];
    const target = resolveRealPath(join(absolute, name));
    if (inner.ancestors.includes(target)) return [];
    // Follow a symbolic link only if it points to the directory of one host.
    const main = findKeepalivedConf(join(absolute, name));
    if (main !== undefined) return [{ name: deriveHostNameFromPath(main), path }];
    const reason = 'a symbolic link to a directory is not searched; give the directory as an argument';
    return isInsideDirectory(target, search.top) ? [] : [{ name, path, reason }];
  };
  return [
    ...findKeepalivedConfigFiles(absolute, names).map((name) => ({
      name: deriveHostNameFromPath(join(absolute, name)),
      path: join(directory, name),
    })),
    ...names.flatMap(findHostsInEntry),
  ];
}

/**
 * Finds the hosts that are stored like a given one: files in the same directory, or the same file in the neighbouring
 * directories, such as lb3/keepalived.conf for lb1/keepalived.conf. All paths are absolute.
 * @param root The common directory of the files of a cluster.
 */
export function findHostsStoredLike(file: string, root: string): HostFile[] {
  const names = listDirectory(root) ?? [];
  const [, ...pathInHost] = relative(root, file).split(sep);
  const paths =
    dirname(file) === root
      ? findKeepalivedConfigFiles(root, names).map((name) => join(root, name))
      : listSubdirectories(root).map((name) => join(root, name, ...pathInHost));
  return paths
    .filter((path) => statIfExists(path))
    .map((path) => ({ name: deriveHostNameFromPath(path), path }));
}

/**
 * Returns all *.conf files among the entries of a directory, and any other file that may contain a vrrp_instance. Backup
 * copies such as lb1.conf.bak are skipped.
 */
function findKeepalivedConfigFiles(directory: string, names: readonly string[]): string[] {
  const files = names.filter(
    (name) =>
      !name.startsWith('.') &&
      !otherFormats.test(name) &&
      !statIfExists(join(directory, name))?.isDirectory(),
  );
  const isConf = (name: string): boolean => /\.conf$/i.test(name);
  const confNodeNames = new Set(files.filter(isConf).map(nodeNameOfFile));
  return files.filter(
    (name) =>
      isConf(name) ||
      (!confNodeNames.has(nodeNameOfFile(name)) && mayDefineVrrpInstance(join(directory, name))),
  );
}

/** True if the path is a file with a vrrp_instance, a file that must not be read, or a directory. */
function mayDefineVrrpInstance(path: string): boolean {
  const content = readFileContent(path, 'included');
  if (content.kind === 'text') return /^[ \t\ufeff]*vrrp_instance\s/m.test(content.text);
  return ['forbidden', 'link-loop', 'directory'].includes(content.kind);
}
