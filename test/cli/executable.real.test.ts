import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, it } from 'vitest';
import { writeStandaloneExecutable } from '../../build/package/node-program.ts';
import { runsEverything } from '../all-inputs.ts';
import { requireRoot, requireTool } from '../require-tool.ts';

const project = fileURLToPath(new URL('../../', import.meta.url));
const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-executable-'));
afterAll(() => rmSync(folder, { recursive: true }));

const canRunInChroot =
  ['chroot', 'ldd'].every(requireTool) && requireRoot('the program runs in a root of its own');

describe.runIf(runsEverything && canRunInChroot)('the standalone executable', () => {
  it('gives the same script and web page as the npm package, in a chroot without Node.js', () => {
    const [dist, root] = [join(folder, 'dist'), join(folder, 'root')];
    execFileSync(process.execPath, ['build/build.mjs', dist], { cwd: project, stdio: 'pipe' });
    mkdirSync(root);
    const processor = process.arch === 'arm64' ? 'arm64' : 'x64';
    writeStandaloneExecutable(join(root, 'kp2pcm'), dist, processor, folder);
    const libraries =
      execFileSync('ldd', [join(root, 'kp2pcm')], { encoding: 'utf8' }).match(/\/lib\S+/g) ?? [];
    for (const path of libraries) {
      mkdirSync(join(root, dirname(path)), { recursive: true });
      cpSync(path, join(root, path), { dereference: true });
    }
    const sample = join(project, 'fixtures/start/haproxy-pair');
    cpSync(sample, join(root, 'sample'), { recursive: true });
    const runProgram = (program: string, ...words: string[]) => {
      const { status, stdout, stderr } = spawnSync(program, words, {
        cwd: sample,
        encoding: 'utf8',
        maxBuffer: 2 ** 24,
      });
      return { status, stdout, stderr };
    };
    const expected = runProgram(join(dist, 'kp2pcm.cjs'), 'lb1.conf', 'lb2.conf');
    expect(expected.status).toBe(0);
    // The advised command names the files as they were given.
    const stderr = expected.stderr.replace(' lb1.conf lb2.conf\n', ' sample/lb1.conf sample/lb2.conf\n');
    expect(runProgram('chroot', root, '/kp2pcm', 'sample/lb1.conf', 'sample/lb2.conf')).toEqual({
      ...expected,
      stderr,
    });
    const page = runProgram('chroot', root, '/kp2pcm', 'page');
    expect([page.stderr, page.stdout === readFileSync(join(dist, 'kp2pcm.html'), 'utf8')]).toEqual([
      '',
      true,
    ]);
  });
});
