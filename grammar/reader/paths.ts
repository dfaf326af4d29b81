// These functions for POSIX paths replace Node's path module, so that keepalived.conf can also be read in a browser.

export function getParentDirectory(path: string): string {
  const slash = path.lastIndexOf('/');
  if (slash < 0) return '';
  return slash === 0 ? '/' : path.slice(0, slash);
}

export const getFileName = (path: string): string => path.slice(path.lastIndexOf('/') + 1);

/** Resolves `path` relative to `directory`, and normalises the result. An absolute path ignores `directory`. */
export function resolvePath(directory: string, path: string): string {
  const joined = path.startsWith('/') || directory === '' ? path : `${directory}/${path}`;
  const absolute = joined.startsWith('/');
  const parts: string[] = [];
  for (const part of joined.split('/')) {
    if (part === '' || part === '.') continue;
    if (part === '..' && parts.length > 0 && parts.at(-1) !== '..') parts.pop();
    else if (part !== '..' || !absolute) parts.push(part);
  }
  return (absolute ? '/' : '') + parts.join('/');
}

/**
 * Returns the directory in which a configuration file is stored on the node, for use as the value of `${_PWD}`.
 * kp2pcm reads only a copy of the files, so it assumes that the node's keepalived.conf is in /etc/keepalived.
 */
export function getDirectoryOnClusterNode(keepalivedConfPath: string, localFilePath: string): string {
  const directory = getParentDirectory(localFilePath);
  if (directory.startsWith('/')) return directory;
  const base = splitPath(getParentDirectory(keepalivedConfPath));
  const parts = splitPath(directory);
  const differs = base.findIndex((part, index) => part !== parts[index]);
  const shared = differs < 0 ? base.length : differs;
  const upwards = base.slice(shared).map(() => '..');
  return resolvePath('/etc/keepalived', [...upwards, ...parts.slice(shared)].join('/'));
}

/**
 * Converts an absolute path on a node to the matching path in the files copied from that node. For example, if the main
 * file is lb1/keepalived.conf, then /etc/keepalived/vips.conf becomes lb1/vips.conf.
 */
export function mapRemotePathToLocalCopy(keepalivedConfPath: string, remotePath: string): string {
  const parts = splitPath(resolvePath('/', remotePath).slice(1));
  const shared = parts[0] !== 'etc' ? 0 : parts[1] !== 'keepalived' ? 1 : 2;
  return resolvePath(
    getParentDirectory(keepalivedConfPath),
    [...Array(2 - shared).fill('..'), ...parts.slice(shared)].join('/'),
  );
}

function splitPath(directory: string): string[] {
  return directory === '' ? [] : directory.split('/');
}
