import { type Stats, statSync } from 'node:fs';

/**
 * Returns the status of a path, or undefined if nothing has that name. Throws if a parent is a file, which the option
 * `throwIfNoEntry: false` of Node 26 would hide.
 */
export function statIfExists(path: string): Stats | undefined {
  try {
    return statSync(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
}
