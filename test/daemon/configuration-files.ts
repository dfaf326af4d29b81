import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';

/** Returns the sorted paths of all `*.conf` files in a directory tree. If `path` is a file, returns only that file. */
export function findConfigurationFiles(path: string): string[] {
  if (!statSync(path).isDirectory()) return [path];
  const names = readdirSync(path, { recursive: true, encoding: 'utf8' });
  return names
    .filter((name) => name.endsWith('.conf') && statSync(join(path, name)).isFile())
    .sort()
    .map((name) => join(path, name));
}

/**
 * Returns the values of Keepalived's `--config-id` with which to test a file. These are `node1` and up to three IDs
 * from the file's `@id` lines.
 */
export function listConfigIdsToTest(file: string): string[] {
  const text = readFileSync(file, 'latin1');
  const ids = [...text.matchAll(/^\s*@\^?([\w.-]+)[ \t]/gm)].map(([, id = '']) => id);
  return ['node1', ...[...new Set(ids)].filter((id) => id !== 'node1').slice(0, 3)];
}
