import { dirname, resolve } from 'node:path';
import { generateRawTextModule, generatorsByExtension } from './precompile.mjs';

/**
 * Returns the esbuild plugin that lets the sources import Handlebars templates. The plugin also supports Vite's syntax
 * `FILE?raw`, which imports the text of any file.
 */
export function createEsbuildTemplatePlugin() {
  return {
    name: 'kp2pcm-templates',
    setup(build) {
      for (const [extension, generateModule] of Object.entries(generatorsByExtension))
        build.onLoad({ filter: new RegExp(`\\${extension}$`), namespace: 'file' }, ({ path }) => ({
          contents: generateModule(path),
          loader: 'js',
          resolveDir: dirname(path),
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
