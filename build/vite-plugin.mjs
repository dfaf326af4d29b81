import { extname } from 'node:path';
import { generatorsByExtension } from './precompile.mjs';

/** Returns the Vite plugin that lets tests import Handlebars templates. Vite supports `FILE?raw` without a plugin. */
export function createViteTemplatePlugin() {
  return {
    name: 'kp2pcm-templates',
    enforce: 'pre',
    // Turn off Vitest's disk cache for imports of .checksum and .directory files. They stand for other files, so
    // a cached value would be wrong after a template is edited.
    configureVitest({ defineCacheKeyGenerator }) {
      defineCacheKeyGenerator(({ id }) => (/\.(?:checksum|directory)$/.test(id) ? false : undefined));
    },
    load(id) {
      return generatorsByExtension[extname(id)]?.(id);
    },
  };
}
