import { generateChecksumModule, generateTemplateModule } from './precompile.mjs';

/** Returns the Vite plugin that lets tests import Handlebars templates. Vite supports `FILE?raw` without a plugin. */
export function createViteTemplatePlugin() {
  return {
    name: 'kp2pcm-templates',
    enforce: 'pre',
    // Vitest must not cache a .checksum module on disk, because its value changes with the files in templates/.
    configureVitest({ experimental_defineCacheKeyGenerator: defineCacheKey }) {
      defineCacheKey(({ id }) => (id.endsWith('.checksum') ? false : undefined));
    },
    load(id) {
      if (id.endsWith('.checksum')) return generateChecksumModule(id);
      return id.endsWith('.hbs') ? generateTemplateModule(id) : undefined;
    },
  };
}
