// The build runs this program to create V8's code cache, which makes kp2pcm start faster. The program translates the
// given pair as users do, and then saves the code that V8 compiled while doing so.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { codeCacheName, loadBundledProgram } from './load-program.ts';

const { script, program } = loadBundledProgram(__dirname);
const nullSink = { write: () => undefined, isTTY: false };

/** @param samples The files of each cluster, separated by commas. */
async function writeV8CodeCache(samples: readonly string[]): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-cache-'));
  const io = { stdout: nullSink, stderr: nullSink, stdin: process.stdin, cwd: process.cwd(), env: {} };
  try {
    for (const [index, sample] of samples.entries())
      for (const options of index === 0 ? [[], ['-o', folder]] : [[]]) {
        const exitCode = await program.runCli([...options, ...sample.split(',')], io);
        if (exitCode !== 0) throw new Error(`the translation of ${sample} has failed`);
      }
  } finally {
    rmSync(folder, { recursive: true });
  }
  writeFileSync(join(__dirname, codeCacheName), script.createCachedData());
}

void writeV8CodeCache(process.argv.slice(2));
