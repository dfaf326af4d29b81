// RUNBOOK.md is a common name, and a stored output directory may have no such file. A user's file of that name is
// therefore neither replaced nor compared, and it does not keep kp2pcm from writing the other files.

import { lstatSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { runbookMark, runbookName } from '../../emit/output-files.ts';
import { tryReadOrUndefined } from '../if-readable.ts';

/** True if a directory has a RUNBOOK.md that kp2pcm has not written. */
export function hasOwnRunbook(directory: string): boolean {
  const path = join(directory, runbookName);
  const entry = tryReadOrUndefined(() => lstatSync(path));
  if (entry === undefined) return false;
  return !(entry.isFile() && tryReadOrUndefined(() => readFileSync(path, 'utf8'))?.startsWith(runbookMark));
}

/** Returns the files without the runbook if the directory has one of the user's own. */
export function omitOwnRunbook<File extends { readonly name: string }>(
  directory: string,
  files: readonly File[],
): File[] {
  return files.filter(({ name }) => name !== runbookName || !hasOwnRunbook(directory));
}

/** Returns the line that tells the user why no runbook was written, or '' if one was. */
export function describeOwnRunbook(directory: string): string {
  return hasOwnRunbook(directory)
    ? `Your own ${runbookName} was kept. --emit runbook prints the runbook to which the report links.\n`
    : '';
}
