import { checksumModule, templateModule } from './precompile.mjs';

/** Lets tests import templates. Vite itself knows `?raw`. */
export function templatesForVite() {
  return {
    name: 'kp2pcm-templates',
    enforce: 'pre',
    // The checksum depends on other files than its own, so Vitest's cache on disk must not keep it.
    configureVitest({ experimental_defineCacheKeyGenerator: defineCacheKey }) {
      defineCacheKey(({ id }) => (id.endsWith('.checksum') ? false : undefined));
    },
    load(id) {
      if (id.endsWith('.checksum')) return checksumModule(id);
      return id.endsWith('.hbs') ? templateModule(id) : undefined;
    },
  };
}
