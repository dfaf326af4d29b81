import { strToU8, zipSync } from 'fflate';
import {
  checksumsFile,
  checksumsName,
  emitArtefacts,
  gitAttributesName,
  type Plan,
  renderGitAttributes,
} from '../index.ts';
import type { TranslatedFiles } from './translated.ts';

/** The earliest date that the ZIP format supports. A fixed date makes the archive reproducible. */
const firstDate = new Date(1980, 0, 1);
const zipOsUnix = 3;

/**
 * Lets the browser download the migration as a ZIP archive. The archive has the same files that `kp2pcm -o migration`
 * would write, and its scripts are executable. It never has the input files, because they have passwords.
 */
export function downloadArchive(plan: Plan, { words: commandArguments, options }: TranslatedFiles): void {
  const artefacts = emitArtefacts(plan, undefined, options.pcs);
  const checksums = {
    name: checksumsName,
    text: checksumsFile(artefacts, commandArguments),
    executable: false,
  };
  const attributes = {
    name: gitAttributesName,
    text: renderGitAttributes(),
    executable: false,
  };
  const entries = [...artefacts, checksums, attributes].map(({ name, text, executable }) => [
    `migration/${name}`,
    [strToU8(text), { os: zipOsUnix, attrs: (executable ? 0o100755 : 0o100644) * 2 ** 16, mtime: firstDate }],
  ]);
  const archive = zipSync(Object.fromEntries(entries)) as Uint8Array<ArrayBuffer>;
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob([archive], { type: 'application/zip' }));
  link.download = 'migration.zip';
  link.click();
  URL.revokeObjectURL(link.href);
}
