// `npm run build:page` writes dist/kp2pcm.html, a single file that contains the browser page with its script and
// styles.
import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build, transform } from 'esbuild';
import { createEsbuildTemplatePlugin } from './esbuild-plugin.mjs';
import { collectBundledLicences } from './package/licences.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));

/** Builds the browser page and writes it to kp2pcm.html in the given directory. */
export async function buildPage(folder) {
  const { outputFiles, metafile } = await build({
    absWorkingDir: root,
    entryPoints: ['src/page/main.tsx'],
    bundle: true,
    write: false,
    minify: true,
    format: 'iife',
    target: 'es2025',
    charset: 'utf8',
    jsx: 'automatic',
    jsxImportSource: 'preact',
    plugins: [createEsbuildTemplatePlugin()],
    legalComments: 'none',
    metafile: true,
    logLevel: 'warning',
  });
  const readPageSource = (name) => readFileSync(join(root, 'src/page', name), 'utf8');
  // The bundled script is embedded in an HTML page, where `<!--` would begin a comment. So that string is escaped.
  const script = outputFiles[0].text.replaceAll('<!--', '\\x3c!--');
  const { code: style } = await transform(readPageSource('page.css'), { loader: 'css', minify: true });
  const licences = collectBundledLicences([metafile], root);
  // `</script` in the script, or `-->` in a licence, would end the surrounding HTML element or comment too early.
  if (/<\/script/i.test(script) || licences.includes('-->')) throw new Error('the page would end too early');
  const hashAsBase64 = (text) => createHash('sha256').update(text).digest('base64');
  const parts = {
    'SCRIPT-SUM': hashAsBase64(script),
    'STYLE-SUM': hashAsBase64(style),
    LICENCES: licences,
    SCRIPT: script,
    STYLE: style,
  };
  const page = readPageSource('page.html').replace(
    /SCRIPT-SUM|STYLE-SUM|LICENCES|SCRIPT|STYLE/g,
    (name) => parts[name],
  );
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'kp2pcm.html'), page);
  return metafile;
}

if (import.meta.main) await buildPage(resolve(root, 'dist'));
