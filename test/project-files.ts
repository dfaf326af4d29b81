import { readdirSync, readFileSync, statSync } from 'node:fs';
import { posix } from 'node:path';

export const root = new URL('../', import.meta.url);

export interface SourceFile {
  readonly path: string;
  readonly text: string;
}

/** Reads all files below a folder of the project whose names end with the suffix. */
export function readProjectFiles(folder: string, suffix: string): SourceFile[] {
  return readdirSync(new URL(folder, root), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith(suffix))
    .map((name) => posix.join(folder, name))
    .filter((path) => statSync(new URL(path, root)).isFile())
    .sort()
    .map((path) => ({ path, text: readFileSync(new URL(path, root), 'utf8') }));
}
