import { extname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { generateRawTextModule, generatorsByExtension } from './precompile.mjs';

/**
 * Turns a file that precompile.mjs knows, or a `FILE?raw` import into an ES module, so that Node can import it.
 * This function is a module hook of Node. register.mjs installs it, and Node then calls it for every import.
 */
export async function load(url, context, nextLoad) {
  const { pathname, search } = new URL(url);
  const generateModule = search === '?raw' ? generateRawTextModule : generatorsByExtension[extname(pathname)];
  if (!generateModule) return nextLoad(url, context);
  return { format: 'module', source: generateModule(fileURLToPath(url)), shortCircuit: true };
}
