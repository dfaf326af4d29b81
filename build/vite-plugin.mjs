import { generateChecksumModule, generateTemplateModule } from './precompile.mjs';

/** Returns the Vite plugin that lets tests import Handlebars templates. Vite supports `FILE?raw` without a plugin. */
export function createViteTemplatePlugin() {
  return {
    name: 'kp2pcm-templates',
    enforce: 'pre',
    // Turn off Vitest's disk cache for imports of .checksum files. Such an import gives the checksum of templates/, so
    // a cached value would be wrong after a template is edited.
    configureVitest({ experimental_defineCacheKeyGenerator: defineCacheKey }) {
      defineCacheKey(({ id }) => (id.endsWith('.checksum') ? false : undefined));
    },
    load(id) {
      if (id.endsWith('.checksum')) return generateChecksumModule(id);
      return id.endsWith('.hbs') ? generateTemplateModule(id) : undefined;
    },
  };
}
