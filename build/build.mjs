// Builds the files that kp2pcm publishes: the command line program, the library and the browser page.
// The files go to dist/, or to another folder with `node build/build.mjs FOLDER`.
import { execFileSync } from 'node:child_process';
import { chmodSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { buildPage } from './build-page.mjs';
import { createEsbuildTemplatePlugin } from './esbuild-plugin.mjs';
import { collectBundledLicences } from './package/licences.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));
const folder = resolve(root, process.argv[2] ?? 'dist');

/** @type {import('esbuild').BuildOptions} */
const commonBuildOptions = {
  absWorkingDir: root,
  bundle: true,
  minify: true,
  target: 'node26',
  plugins: [createEsbuildTemplatePlugin()],
  legalComments: 'none',
  metafile: true,
  logLevel: 'warning',
};

rmSync(folder, { recursive: true, force: true });

// The command is bundled as CommonJS, which starts 4 ms faster than an ES module and has `require` built in.
const commonJsBuildOptions = { ...commonBuildOptions, platform: 'node', format: 'cjs' };
const program = await build({
  ...commonJsBuildOptions,
  entryPoints: ['src/cli/bundle/program.ts'],
  outfile: join(folder, 'program.cjs'),
  // The bundled code is wrapped in a function, so that src/cli/bundle/load-program.ts can pass `require` and `module`
  // to it.
  banner: { js: '(function (require, module, exports) {' },
  footer: { js: '})' },
  // Turn each import() into a call of require(). The program runs from V8's code cache, where import() does not work.
  supported: { 'dynamic-import': false },
  alias: { '@noble/hashes/sha2.js': './src/cli/bundle/node-sha256.ts' },
});
escapeNonAsciiCharacters(join(folder, 'program.cjs'));
await build({
  ...commonJsBuildOptions,
  entryPoints: ['src/cli/bundle/kp2pcm.ts'],
  outfile: join(folder, 'kp2pcm.cjs'),
  // An old Node must be able to parse this file, which tells its user to update.
  target: 'node10',
  // npm installs kp2pcm.cjs as the `kp2pcm` command, so the file needs a shebang line.
  banner: { js: '#!/usr/bin/env node' },
});
chmodSync(join(folder, 'kp2pcm.cjs'), 0o755);
await writeV8CodeCache();

/**
 * Escapes the non-ASCII characters that esbuild leaves in the regular expressions of a bundle. The bundle must be pure
 * ASCII, because src/cli/bundle/load-program.ts reads it as Latin-1.
 */
function escapeNonAsciiCharacters(path) {
  const text = readFileSync(path, 'utf8');
  const escaped = text.replace(
    /[^\0-\x7f]/g,
    (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
  writeFileSync(path, escaped);
}

/**
 * Writes V8's code cache, a file of compiled code that makes kp2pcm start faster. V8 caches only the functions that
 * have run, so a few sample configurations are translated first.
 */
async function writeV8CodeCache() {
  const outfile = join(folder, 'write-code-cache.cjs');
  await build({ ...commonJsBuildOptions, entryPoints: ['src/cli/bundle/write-code-cache.ts'], outfile });
  const samples = [
    'start/haproxy-pair/lb1.conf,start/haproxy-pair/lb2.conf',
    'single/backup-unicast/keepalived.conf',
    'tracking/scripts/s1.conf',
  ];
  execFileSync(process.execPath, [outfile, ...samples], { cwd: join(root, 'fixtures') });
  rmSync(outfile);
}

// The platform `neutral` rejects imports of Node's modules, because the library must also run in a browser.
const library = await build({
  ...commonBuildOptions,
  entryPoints: ['src/index.ts'],
  outfile: join(folder, 'index.js'),
  platform: 'neutral',
  mainFields: ['module', 'main'],
  format: 'esm',
});

for (const { metafile } of [program, library]) {
  const compiler = Object.keys(metafile.inputs).find((path) => /handlebars\/.*compiler/.test(path));
  if (compiler) throw new Error(`the bundle holds Handlebars' compiler: ${compiler}`);
}

const page = await buildPage(folder);
const metafiles = [program.metafile, library.metafile, page];
writeFileSync(join(folder, 'LICENSES.txt'), collectBundledLicences(metafiles, root));
