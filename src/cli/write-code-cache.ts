// The build runs this program to create V8's code cache, which makes kp2pcm start faster. The program translates the
// given sample files, and then saves the code that V8 compiled while doing so.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { codeCacheName, loadBundledProgram } from './load-program.ts';

const { script, program } = loadBundledProgram(__dirname);
const nullSink = { write: () => undefined, isTTY: false };

async function writeV8CodeCache(files: readonly string[]): Promise<void> {
  for (const file of files) {
    const io = { stdout: nullSink, stderr: nullSink, stdin: process.stdin, cwd: process.cwd(), env: {} };
    await program.runCli([file], io);
  }
  writeFileSync(join(__dirname, codeCacheName), script.createCachedData());
}

void writeV8CodeCache(process.argv.slice(2));
