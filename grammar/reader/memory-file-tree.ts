import type { FileContent, FileTree } from '../source/file-tree.ts';
import { findPathsMatchingGlob } from './glob.ts';

/** Creates a file tree from file contents that are already in memory, keyed by path. */
export function memoryFileTree(files: ReadonlyMap<string, FileContent>): FileTree {
  /** Maps each directory to the names of its files and subdirectories. The key `''` is the current directory. */
  const directories = new Map<string, Set<string>>();
  for (const path of files.keys()) {
    const names = path.split('/');
    for (let depth = names.length - 1; depth >= 0; depth--) {
      const directory = names.slice(0, depth).join('/') || (depth > 0 ? '/' : '');
      directories.getOrInsert(directory, new Set()).add(names[depth] ?? '');
    }
  }
  const isDirectory = (path: string) => directories.has(path);
  return {
    read: (path) => files.get(path) ?? { kind: isDirectory(path) ? 'directory' : 'missing' },
    match: (pattern) =>
      findPathsMatchingGlob(pattern, {
        list: (directory) => [...(directories.get(directory) ?? [])],
        exists: (path) => files.has(path) || isDirectory(path),
        isDirectory,
      }),
  };
}
