import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/**
 * Returns the licence texts of all bundled packages, which must be distributed with their code.
 *
 * @param {import('esbuild').Metafile[]} metafiles
 * @param {string} root
 * @returns {string}
 */
export function collectBundledLicences(metafiles, root) {
  const inputs = metafiles.flatMap(({ outputs }) =>
    Object.values(outputs).flatMap((output) => Object.keys(output.inputs)),
  );
  const directories = new Set(
    inputs.flatMap((path) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path) ?? []),
  );
  /** @type {Record<string, string[]>} Maps each licence text to the names of the packages that use it. */
  const licences = {};
  for (const directory of [...directories].sort()) {
    const name = readdirSync(join(root, directory)).find((file) => /^licen[cs]e/i.test(file));
    if (!name) throw new Error(`${directory} has no licence`);
    const text = readFileSync(join(root, directory, name), 'utf8');
    licences[text] = [...(licences[text] ?? []), directory.replace(/.*node_modules\//, '')];
  }
  return Object.entries(licences)
    .map(([text, names]) => `${names.join(', ')}:\n\n${text}`)
    .join('\n');
}
