// This file lets Node run kp2pcm without a build. Node reads TypeScript itself, and this hook adds the templates.
// Usage: node --import ./build/register.mjs FILE.ts
import { registerHooks } from 'node:module';
import { extname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { generateRawTextModule, generatorsByExtension } from './precompile.mjs';

registerHooks({
  /** Turns a file that precompile.mjs knows, or a `FILE?raw` import into an ES module, so that Node can import it. */
  load(url, context, nextLoad) {
    const { pathname, search } = new URL(url);
    const generateModule =
      search === '?raw' ? generateRawTextModule : generatorsByExtension[extname(pathname)];
    if (!generateModule) return nextLoad(url, context);
    return { format: 'module', source: generateModule(fileURLToPath(url)), shortCircuit: true };
  },
});
