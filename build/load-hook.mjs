import { extname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { generateChecksumModule, generateRawTextModule, generateTemplateModule } from './precompile.mjs';

const modulesByExtension = { '.hbs': generateTemplateModule, '.checksum': generateChecksumModule };

/**
 * Lets Node import Handlebars templates, .checksum files and the text of a file (`FILE?raw`). Node calls this hook for
 * every import once register.mjs has installed it.
 */
export async function load(url, context, nextLoad) {
  const { pathname, search } = new URL(url);
  const moduleOf = search === '?raw' ? generateRawTextModule : modulesByExtension[extname(pathname)];
  if (!moduleOf) return nextLoad(url, context);
  return { format: 'module', source: moduleOf(fileURLToPath(url)), shortCircuit: true };
}
