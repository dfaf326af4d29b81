import { strToU8, zipSync } from 'fflate';
import {
  checksumsFile,
  checksumsName,
  emitArtefacts,
  gitAttributesName,
  type Plan,
  renderGitAttributes,
} from '../index.ts';
import { hasEdits, type PageFile } from './file-set.ts';
import type { TranslatedFiles } from './translated.ts';

/** The earliest date that the ZIP format supports. A fixed date makes the archive reproducible. */
const firstDate = new Date(1980, 0, 1);
const zipOsUnix = 3;

/** The top directory of an archive with input files. Without it, unpacking could overwrite the user's originals. */
export const editedDirectory = 'edited';

/**
 * Lets the browser download the migration as a ZIP archive. The archive has the same files that `kp2pcm -o migration`
 * would write, and its scripts are executable. After an edit, it also has the input files, which exist nowhere else.
 */
export function downloadArchive(
  plan: Plan,
  { files, words: commandArguments, options }: TranslatedFiles,
): void {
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
  const outputs = [...artefacts, checksums, attributes].map(({ name, text, executable }) => ({
    path: `migration/${name}`,
    text,
    mode: executable ? 0o100755 : 0o100644,
  }));
  const isEdited = hasEdits(files);
  const entries = [...(isEdited ? files.flatMap(toInputEntry) : []), ...outputs].map(
    ({ path, text, mode }) => [
      isEdited ? `${editedDirectory}/${path}` : path,
      [strToU8(text), { os: zipOsUnix, attrs: mode * 2 ** 16, mtime: firstDate }],
    ],
  );
  const archive = zipSync(Object.fromEntries(entries)) as Uint8Array<ArrayBuffer>;
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob([archive], { type: 'application/zip' }));
  link.download = 'migration.zip';
  link.click();
  URL.revokeObjectURL(link.href);
}

function toInputEntry(file: PageFile): { path: string; text: string; mode: number }[] {
  // No name may lead out of the archive's directory.
  const path = file.path
    .split(/[/\\]/)
    .filter((part) => !/^\.{0,2}$/.test(part))
    .join('/');
  // The file may have passwords, so only its owner can read it.
  return file.content.kind === 'text' && path !== ''
    ? [{ path, text: file.content.text, mode: 0o100600 }]
    : [];
}
