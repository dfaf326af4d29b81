import { checksumModule, templateModule } from './precompile.mjs';

/** Lets tests import templates. Vite itself knows `?raw`. */
export function templatesForVite() {
  return {
    name: 'kp2pcm-templates',
    enforce: 'pre',
    load(id) {
      if (id.endsWith('.checksum')) return checksumModule(id);
      return id.endsWith('.hbs') ? templateModule(id) : undefined;
    },
  };
}
