import { extname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { generateChecksumModule, generateRawTextModule, generateTemplateModule } from './precompile.mjs';

const modulesByExtension = { '.hbs': generateTemplateModule, '.checksum': generateChecksumModule };

/** The module hook with which Node can import templates, .checksum files and `FILE?raw`. register.mjs installs it. */
export async function load(url, context, nextLoad) {
  const { pathname, search } = new URL(url);
  const moduleOf = search === '?raw' ? generateRawTextModule : modulesByExtension[extname(pathname)];
  if (!moduleOf) return nextLoad(url, context);
  return { format: 'module', source: moduleOf(fileURLToPath(url)), shortCircuit: true };
}
