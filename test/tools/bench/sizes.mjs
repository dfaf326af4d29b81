// Prints the sizes of the bundles, and the lengths of the scripts for the sample pair.
// Run it after `npm run build`: node test/tools/bench/sizes.mjs
import { execFileSync } from 'node:child_process';
import { statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { program } from './measured-run.mjs';

const sample = ['lb1.conf', 'lb2.conf'].map((name) =>
  fileURLToPath(new URL(`../../../fixtures/start/haproxy-pair/${name}`, import.meta.url)),
);

for (const name of ['program.cjs', 'index.js', 'kp2pcm.html'])
  console.log(`${name.padEnd(32)}${Math.round(statSync(join(dirname(program), name)).size / 1000)} kB`);

for (const options of [[], ['--agents=fast']]) {
  for (const script of ['migrate', 'rollback', 'check']) {
    const words = [program, ...options, '--emit', script, ...sample];
    const text = execFileSync(process.execPath, words, { encoding: 'utf8', stdio: 'pipe' });
    console.log(`${[`${script}.sh`, ...options].join(' ').padEnd(32)}${text.split('\n').length - 1} lines`);
  }
}
