import { dirname, resolve } from 'node:path';
import { generateChecksumModule, generateRawTextModule, generateTemplateModule } from './precompile.mjs';

/**
 * Returns the esbuild plugin that lets the sources import Handlebars templates. The plugin also supports Vite's syntax
 * `FILE?raw`, which imports the text of any file.
 */
export function createEsbuildTemplatePlugin() {
  return {
    name: 'kp2pcm-templates',
    setup(build) {
      build.onLoad({ filter: /\.hbs$/, namespace: 'file' }, ({ path }) => ({
        contents: generateTemplateModule(path),
        loader: 'js',
        resolveDir: dirname(path),
      }));
      build.onLoad({ filter: /\.checksum$/ }, ({ path }) => ({
        contents: generateChecksumModule(path),
        loader: 'js',
      }));
      build.onResolve({ filter: /\?raw$/ }, ({ path, resolveDir }) => ({
        path: resolve(resolveDir, path.slice(0, -'?raw'.length)),
        namespace: 'raw-text',
      }));
      build.onLoad({ filter: /.*/, namespace: 'raw-text' }, ({ path }) => ({
        contents: generateRawTextModule(path),
        loader: 'js',
      }));
    },
  };
}
