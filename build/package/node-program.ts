import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

export type Processor = 'x64' | 'arm64';

const nodeVersion = '26.15.1';
/**
 * The SHA-512 sums of the npm packages that contain Node's executable. These packages are downloaded on demand and
 * checked against the sums, because they are too large for devDependencies.
 */
const nodePackageSums = {
  x64: '82fwYN3CqtVzekJVN9X42nvUc15qwR7kfgT0+njmxH/edUbwyqicOE+8pZ0CMxFqb1lZRi6kUjpoN7JQ5fkmLQ==',
  arm64: 'NK7EaNKQmgpHGI3bk48eZsXdgLUlg5Bj3kFw0xZqdDcNnZqlIZzcmUeR9NmMTIanFSIpVzrcTi9zOzfdFoyxFQ==',
};

/** Returns the directory of an npm package, and downloads the package first if necessary. */
function fetchPackage(folder: string, name: string, version: string, sum: string): string {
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
 * Writes a single Linux executable that contains Node, kp2pcm and the browser page.
 * @param dist the build directory, which contains program.cjs and kp2pcm.html
 * @param folder the directory for downloaded npm packages
 * @returns the licences of Node and of the libraries built into Node
 */
export function writeStandaloneExecutable(
  target: string,
  dist: string,
  processor: Processor,
  folder: string,
): string {
  const fetchNode = (processorType: Processor) =>
    fetchPackage(folder, `node-linux-${processorType}`, nodeVersion, nodePackageSums[processorType]);
  const hostProcessor = process.arch === 'arm64' ? 'arm64' : 'x64';
  const builder = join(fetchNode(hostProcessor), 'bin/node');
  const node = fetchNode(processor);
  // Give the main script a relative file name. Node stores that name in the executable, which must not contain a path
  // of the build machine.
  const main = 'kp2pcm.cjs';
  // program.cjs is a function expression that takes `require`, `module` and `exports`. The main script calls it.
  const program = readFileSync(join(dist, 'program.cjs'), 'utf8');
  const readPage = "() => require('node:sea').getAsset('kp2pcm.html', 'utf8')";
  const mainScript = `const it = { exports: {} };\n${program}(require, it, it.exports);\nit.exports.start(${readPage});\n`;
  writeFileSync(join(folder, main), mainScript);
  const settings = {
    main,
    executable: 'stripped-node',
    output: resolve(target),
    assets: { 'kp2pcm.html': resolve(dist, 'kp2pcm.html') },
    disableExperimentalSEAWarning: true,
    // V8's code cache saves a fifth of the run time, but works only on the processor type on which it was built.
    useCodeCache: processor === hostProcessor,
    // Make the executable ignore the variable NODE_OPTIONS, because a user's value is meant for other Node programs.
    execArgvExtension: 'none',
  };
  writeFileSync(join(folder, 'settings.json'), JSON.stringify(settings));
  const stripped = stripSymbols(readFileSync(join(node, 'bin/node')));
  writeFileSync(join(folder, settings.executable), stripped, { mode: 0o755 });
  // A fixed random seed makes V8's code cache identical in every build.
  execFileSync(builder, ['--random-seed=1', '--build-sea', 'settings.json'], { cwd: folder, stdio: 'pipe' });
  return readFileSync(join(node, 'LICENSE'), 'utf8');
}

/** Removes the symbols and the section table from an ELF file. Unlike `strip`, this works for every processor type. */
function stripSymbols(file: Buffer): Buffer {
  const segments = Array.from({ length: file.readUInt16LE(56) }, (_, index) =>
    file.subarray(Number(file.readBigUInt64LE(32)) + index * 56),
  );
  const ends = segments
    .filter((segment) => segment.readUInt32LE(0) === 1)
    .map((segment) => Number(segment.readBigUInt64LE(8) + segment.readBigUInt64LE(32)));
  file.fill(0, 40, 48).fill(0, 60, 64);
  return file.subarray(0, Math.max(...ends));
}
