import { basename, join, resolve } from 'node:path';
import { assumedNodeName, nodeNameOfDirectory, nodeNameOfFile } from '../node-name.ts';
import type { HostFile } from '../survey/translation-command.ts';
import { listDirectory, listSubdirectories, readFileContent, statIfExists } from './disk-file-tree.ts';
import { findKeepalivedConf, splitNodeArgument } from './inputs.ts';

/**
 * The file extensions that `survey` skips. Documents, scripts and templates can contain a vrrp_instance without being
 * the configuration of a host.
 */
const otherFormats = /\.(?:md|rst|html?|j2|jinja2?|erb|tm?pl|sh|py|ya?ml|json|diff|patch)$/i;

/** Finds the hosts in the paths given to `survey`. A host that occurs in several paths is listed once. */
export function findHosts(words: readonly string[], cwd: string): HostFile[] {
  const hosts = words.flatMap((word): HostFile[] => {
    const { name, file: path } = splitNodeArgument(word);
    if (name !== undefined) return [{ name, path }];
    if (statIfExists(resolve(cwd, path))?.isDirectory()) return findHostsInDirectory(path, cwd);
    return [{ name: deriveHostNameFromPath(resolve(cwd, path)), path }];
  });
  return [...new Map(hosts.map((host) => [`${host.name}=${resolve(cwd, host.path)}`, host])).values()];
}

function deriveHostNameFromPath(absolutePath: string): string {
  return nodeNameOfFile(absolutePath) ?? nodeNameOfDirectory(absolutePath) ?? assumedNodeName;
}

function findHostsInDirectory(directory: string, cwd: string): HostFile[] {
  const absolute = resolve(cwd, directory);
  const main = findKeepalivedConf(absolute);
  if (main !== undefined) return [{ name: deriveHostNameFromPath(main), path: directory }];
  // Treat a directory that contains etc/keepalived as one host. Its other files are not further hosts.
  if (statIfExists(join(absolute, 'etc/keepalived'))?.isDirectory())
    return [{ name: basename(absolute), path: join(directory, 'etc/keepalived/keepalived.conf') }];
  // Search the subdirectories for more hosts. Follow a symbolic link only if it points to a directory with a
  // keepalived.conf. The search never goes below such a directory, so a cycle of links cannot make it endless.
  const realSubdirectories = new Set(listSubdirectories(absolute));
  const subdirectories = (listDirectory(absolute) ?? []).filter(
    (name) =>
      realSubdirectories.has(name) ||
      (!name.startsWith('.') && findKeepalivedConf(join(absolute, name)) !== undefined),
  );
  return [
    ...findKeepalivedConfigFiles(absolute).map((name) => ({
      name: deriveHostNameFromPath(join(absolute, name)),
      path: join(directory, name),
    })),
    ...subdirectories.flatMap((name) => findHostsInDirectory(join(directory, name), cwd)),
  ];
}

/**
 * Returns all *.conf files of a directory, and any other file that contains a vrrp_instance. Backup copies such as
 * lb1.conf.bak are skipped.
 */
function findKeepalivedConfigFiles(directory: string): string[] {
  const files = (listDirectory(directory) ?? []).filter(
    (name) =>
      !name.startsWith('.') &&
      !otherFormats.test(name) &&
      !statIfExists(join(directory, name))?.isDirectory(),
  );
  const isConf = (name: string): boolean => /\.conf$/i.test(name);
  const confNodeNames = new Set(files.filter(isConf).map(nodeNameOfFile));
  return files.filter((name) => {
    if (isConf(name)) return true;
    if (confNodeNames.has(nodeNameOfFile(name))) return false;
    const content = readFileContent(join(directory, name), 'included');
    return content.kind === 'text' && /^[ \t\ufeff]*vrrp_instance\s/m.test(content.text);
  });
}
