import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

export type Processor = 'x64' | 'arm64';

/** The newest Node with long-term support that needs no library which a bare Debian 11 lacks (26 asks for libatomic). */
const nodeVersion = '24.23.0';
/** Packages of npm with their SHA-512. Too large for every clone's devDependencies. */
const nodes = {
  x64: 'BNunewhA+DHFQc/rmP+ZPwut5kK7Pqq+z7j/TOA9jaWQSC6IKsI0UTlHQ7IQd6pPPaV0yM7GktjlU+SQ2R3dLg==',
  arm64: 'euCt+PpVaiZapyRTTZ7ehk/ZXW87OXFwa+Of9vUYGZd2gln5Pk2mm71ZSAi3kSEvXcHS2LA7GlwVhe4Z8k4VPA==',
};
const postjectVersion = '1.0.0-alpha.6';
const postjectSum =
  'b9Eb8h2eVqNE8edvKdwqkrY6O7kAwmI8kcnBv1NScolYJbo59XUF0noFq+lxbC1yN20bmC0WBEbDC5H/7ASb0A==';

/** Gives the directory of a package of npm, which is fetched if it is not there yet. */
function fetched(folder: string, name: string, version: string, sum: string): string {
  const directory = join(folder, name);
  if (existsSync(directory)) return directory;
  execFileSync('npm', ['pack', `${name}@${version}`, '--silent'], {
    cwd: folder,
    stdio: ['ignore', 'ignore', 2],
  });
  const archive = join(folder, `${name}-${version}.tgz`);
  if (createHash('sha512').update(readFileSync(archive)).digest('base64') !== sum)
    throw new Error(`${name} ${version} is not the package that was chosen`);
  mkdirSync(directory);
  execFileSync('tar', ['-xzf', archive, '-C', directory, '--strip-components=1']);
  rmSync(archive);
  return directory;
}

/**
 * Writes one executable of Node, the program and the page, for Linux.
 *
 * @param dist the directory of the build, with program.cjs and the page
 * @param folder where the packages of npm are kept
 * @returns the licences of Node and of all that it holds
 */
export function writeExecutable(target: string, dist: string, processor: Processor, folder: string): string {
  const fetchNode = (of: Processor) => fetched(folder, `node-linux-${of}`, nodeVersion, nodes[of]);
  const own = process.arch === 'arm64' ? 'arm64' : 'x64';
  const builder = join(fetchNode(own), 'bin/node');
  const node = fetchNode(processor);
  const run = (...words: string[]) => execFileSync(builder, words, { cwd: folder, stdio: 'pipe' });
  // The executable holds this name.
  const main = 'kp2pcm.cjs';
  // The build has wrapped the program into a function.
  const program = readFileSync(join(dist, 'program.cjs'), 'utf8');
  const readPage = "() => require('node:sea').getAsset('kp2pcm.html', 'utf8')";
  const started = `const it = { exports: {} };\n${program}(require, it, it.exports);\nit.exports.start(${readPage});\n`;
  writeFileSync(join(folder, main), started);
  const settings = {
    main,
    output: 'blob',
    assets: { 'kp2pcm.html': resolve(dist, 'kp2pcm.html') },
    disableExperimentalSEAWarning: true,
    // Compiled code saves a fifth of a run, and is only for the processor that made it.
    useCodeCache: processor === own,
    // NODE_OPTIONS are for other programs.
    execArgvExtension: 'none',
  };
  writeFileSync(join(folder, 'settings.json'), JSON.stringify(settings));
  // The seed makes the compiled code the same every time.
  run('--random-seed=1', '--experimental-sea-config', 'settings.json');
  writeFileSync(target, withoutSymbols(readFileSync(join(node, 'bin/node'))), { mode: 0o755 });
  const inject = `require(process.argv[1]).inject(process.argv[2], 'NODE_SEA_BLOB', fs.readFileSync('blob'), {
    sentinelFuse: 'NODE_SEA_FUSE_fce680ab2cc467b6e072b8b5df1996b2' })`;
  run('-e', inject, fetched(folder, 'postject', postjectVersion, postjectSum), resolve(target));
  return readFileSync(join(node, 'LICENSE'), 'utf8');
}

/** What `strip` does, for every processor: an ELF file up to the end of what is loaded, without its table of sections. */
function withoutSymbols(file: Buffer): Buffer {
  const segments = Array.from({ length: file.readUInt16LE(56) }, (_, index) =>
    file.subarray(Number(file.readBigUInt64LE(32)) + index * 56),
  );
  const ends = segments
    .filter((segment) => segment.readUInt32LE(0) === 1)
    .map((segment) => Number(segment.readBigUInt64LE(8) + segment.readBigUInt64LE(32)));
  file.fill(0, 40, 48).fill(0, 60, 64);
  return file.subarray(0, Math.max(...ends));
}
