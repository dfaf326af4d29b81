import { extname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { generateChecksumModule, generateRawTextModule, generateTemplateModule } from './precompile.mjs';

const generatorsByExtension = { '.hbs': generateTemplateModule, '.checksum': generateChecksumModule };

/**
 * Lets Node import Handlebars templates, .checksum files and the text of a file (`FILE?raw`). Node calls this hook for
 * every import once register.mjs has installed it.
 */
export async function load(url, context, nextLoad) {
  const { pathname, search } = new URL(url);
  const generateModule = search === '?raw' ? generateRawTextModule : generatorsByExtension[extname(pathname)];
  if (!generateModule) return nextLoad(url, context);
  return { format: 'module', source: generateModule(fileURLToPath(url)), shortCircuit: true };
}
