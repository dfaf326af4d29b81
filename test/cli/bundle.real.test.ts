import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { runsEverything } from '../all-inputs.ts';
import { cases, runCliOnFixture } from '../fixtures.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';

const root = fileURLToPath(new URL('../../', import.meta.url));
const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-bundle-'));
const dist = join(folder, 'dist');
const readTextFile = (path: string) => readFileSync(path, 'utf8');
const sample = ['fixtures/start/haproxy-pair/lb1.conf', 'fixtures/start/haproxy-pair/lb2.conf'];

beforeAll(() => {
  execFileSync(process.execPath, ['build/build.mjs', dist], { cwd: root, stdio: 'pipe' });
  // The timeout is long because the build, which takes two seconds on an idle machine, is much slower under load.
}, 120_000);
afterAll(() => rmSync(folder, { recursive: true }));

const { NODE_OPTIONS: _options, ...env } = process.env;

/** Executes a file directly, so that its #! line selects the interpreter. Returns the exit status and the output. */
function runExecutable(program: string, words: readonly string[]) {
  const { status, stdout, stderr } = spawnSync(program, words, { cwd: root, encoding: 'utf8', env });
  return { status, stdout, stderr };
}

const runBuiltKp2pcm = (...words: string[]) => runExecutable(join(dist, 'kp2pcm.cjs'), words);

function runBashScript(script: string, variables: Readonly<Record<string, string>> = {}) {
  const { status, stdout, stderr } = spawnSync('bash', ['-c', script], {
    cwd: root,
    encoding: 'utf8',
    env: { ...env, KP2PCM: join(dist, 'kp2pcm.cjs'), ...variables },
    maxBuffer: 2 ** 26,
  });
  return { status, stdout, stderr };
}

describe('the build output', () => {
  it.each(['program.cjs', 'index.js'])('does not include the Handlebars compiler in %s', (name) => {
    const message = 'Parse error on line ';
    expect(
      readTextFile(join(root, 'node_modules/handlebars/dist/cjs/handlebars/compiler/parser.js')),
    ).toContain(message);
    expect(readTextFile(join(dist, name))).not.toContain(message);
  });

  it('imports no Node.js module in the library index.js', () => {
    const modules = /(?:\bfrom|\bimport|\brequire\s*\(|\bimport\s*\()\s*["'](?:node:|fs|path|process)/g;
    expect(readTextFile(join(dist, 'index.js')).match(modules) ?? []).toEqual([]);
    // Check that the regular expression works: it must match program.cjs, which does import Node.js modules.
    expect(readTextFile(join(dist, 'program.cjs'))).toMatch(modules);
  });

  it('has only ASCII in program.cjs, because the loader reads each byte as one character', () => {
    expect(readFileSync(join(dist, 'program.cjs')).findIndex((byte) => byte > 0x7f)).toBe(-1);
  });

  it('contains no path of the build machine', () => {
    for (const name of ['kp2pcm.cjs', 'program.cjs', 'index.js']) {
      expect(readTextFile(join(dist, name))).not.toContain(root);
    }
  });
});

describe('the built kp2pcm command', () => {
  it('prints the version of package.json for --version', () => {
    const { version } = JSON.parse(readTextFile(join(root, 'package.json')));
    expect(runBuiltKp2pcm('--version')).toEqual({ status: 0, stdout: `${version}\n`, stderr: '' });
  });

  it('prints non-ASCII characters correctly, as in the warning about typographic quotes', () => {
    const file = join(folder, 'quotes.conf');
    writeFileSync(file, 'vrrp_script check {\n  script “/bin/true”\n}\n');
    expect(runBuiltKp2pcm('check', file).stderr).toContain(
      'warning[KP051]: Keepalived does not treat “ as a quote',
    );
  });

  it('reads words that begin with any character, although the build has changed the lexer', () => {
    const words = ['ÿ', 'Ā', 'Ж', '网络', '😀', 'ｚ'].map((start) => `${start}x`);
    const file = join(folder, 'words.conf');
    writeFileSync(file, words.map((word) => `vrrp_script ${word} {\n  script /bin/true\n}\n`).join(''));
    const { status, stdout } = runBuiltKp2pcm('--emit', 'config', file);
    expect(status).toBe(0);
    expect(words.filter((word) => !stdout.includes(word))).toEqual([]);
  });

  it('prints the same plan and messages as the source code', async () => {
    const source = cases.find(({ name }) => name === 'start/haproxy-pair');
    if (!source) throw new Error('the sample is gone');
    const { stdout, stderr } = await runCliOnFixture(source, '--emit', 'plan');
    const built = runBuiltKp2pcm('--emit', 'plan', ...sample);
    // The advised command names the files as they were given.
    const messages = built.stderr.replaceAll('fixtures/start/haproxy-pair/', '');
    expect({ ...built, stderr: messages }).toEqual({ status: 0, stdout, stderr });
  });

  it('exits with 1 if diff finds a difference, and with 3 and no output for a missing file', () => {
    expect(runBuiltKp2pcm('diff', ...sample).status).toBe(1);
    expect(runBuiltKp2pcm('no-such-file.conf')).toMatchObject({ status: 3, stdout: '' });
  });

  it('writes a long output completely into a pipe, and prints no error if the reader closes the pipe early', () => {
    // Use 250 VRRP instances, so that the output is larger than the buffer of a pipe.
    const instances = Array.from({ length: 250 }, (_, index) => renderVrrpInstance({ id: index + 1 }));
    const [FILE, LOG] = [join(folder, 'long.conf'), join(folder, 'errors')];
    writeFileSync(FILE, instances.join(''));
    const whole = runBashScript('"$KP2PCM" --emit plan "$FILE" 2>/dev/null | cat', { FILE });
    expect(JSON.parse(whole.stdout).instances).toHaveLength(250);
    const script = '"$KP2PCM" --emit plan "$FILE" 2>"$LOG" | head -1; echo "${PIPESTATUS[0]}"';
    expect(runBashScript(script, { FILE, LOG }).stdout).toBe('{\n0\n');
    expect(readTextFile(LOG)).not.toMatch(/EPIPE|Error:/);
  });

  it('reads a file from a process substitution', () => {
    const { status, stdout } = runBashScript(
      `"$KP2PCM" --emit plan lb1=<(cat ${sample[0]}) lb2=${sample[1]}`,
    );
    expect(status).toBe(0);
    expect(JSON.parse(stdout).nodes).toHaveLength(2);
  });

  it('exits with 2 and an error message if stdout cannot be written', () => {
    const { status, stderr } = runBashScript(`"$KP2PCM" ${sample.join(' ')} >/dev/full`);
    expect(stderr).toContain('kp2pcm: cannot write the output: ');
    expect(status).toBe(2);
  });

  it('leaves an empty file instead of a partial script if the disk fills up', () => {
    const script = join(folder, 'half.sh');
    const words = `trap '' XFSZ; ulimit -f 20; "$KP2PCM" ${sample.join(' ')} >"$SCRIPT"`;
    const { status, stderr } = runBashScript(words, { SCRIPT: script });
    expect(stderr).toContain('kp2pcm: cannot write the output: ');
    expect(status).toBe(2);
    expect(statSync(script).size).toBe(0);
    expect(stderr).not.toContain('is complete');
  });

  it('runs through a symbolic link, which is how npm installs it', () => {
    const link = join(folder, 'kp2pcm');
    symlinkSync(join(dist, 'kp2pcm.cjs'), link);
    expect(runExecutable(link, ['--version']).status).toBe(0);
  });

  it('gives the same output if the V8 code cache is corrupt or missing', () => {
    const expected = runBuiltKp2pcm(...sample);
    const cache = join(dist, 'program.cache');
    writeFileSync(cache, 'no code at all');
    expect(runBuiltKp2pcm(...sample)).toEqual(expected);
    rmSync(cache);
    expect(runBuiltKp2pcm(...sample)).toEqual(expected);
  });
});

describe.skipIf(process.platform !== 'linux')('the built kp2pcm command on other Node.js releases', () => {
  const installNode = (release: string) => {
    const program = `node-linux-${process.arch}`;
    const place = join(folder, release);
    execFileSync('npm', ['install', '--prefix', place, '--no-save', `${program}@${release}`], {
      stdio: 'pipe',
    });
    return join(place, 'node_modules', program, 'bin/node');
  };

  // Debian 11 and Ubuntu 22.04 have Node 12.
  it.each(['12', '24'])('names the cause and the remedy on Node.js %s', (release) => {
    const words = [join(dist, 'kp2pcm.cjs'), ...sample];
    const { status, stdout, stderr } = spawnSync(installNode(release), words, { encoding: 'utf8', env });
    expect([status, stdout]).toEqual([4, '']);
    expect(stderr).toMatch(/^kp2pcm: Node 26 or later is required, but \S+ is Node [\d.]+ Update Node/);
  });

  // These are the oldest and the latest release that package.json allows.
  it.each(runsEverything ? ['26.0.0', 'latest'] : ['26.0.0'])(
    'prints the same plans on Node.js %s',
    async (release) => {
      const node = installNode(release);
      const topics = new Map(
        cases
          .filter(({ exitCode }) => exitCode === 0)
          .map((fixture) => [fixture.name.split('/')[0], fixture]),
      );
      expect(topics.size).toBeGreaterThan(9);
      for (const topic of topics.values()) {
        // Standard error would also show a V8 flag that this release does not know.
        const { stdout, stderr } = await runCliOnFixture(topic, '--emit', 'plan');
        const words = [join(dist, 'kp2pcm.cjs'), '--emit', 'plan', ...topic.arguments];
        const run = spawnSync(node, words, { cwd: topic.folder, encoding: 'utf8', env, maxBuffer: 2 ** 26 });
        expect([topic.name, run.stdout, run.stderr]).toEqual([topic.name, stdout, stderr]);
      }
    },
    120_000,
  );
});

describe('the README', () => {
  const commands = [...readTextFile(join(root, 'README.md')).matchAll(/^npm ci && (.+)$/gm)].map(
    (match) => match[1],
  );

  it('has two commands for a fresh clone, and the second is npm test', () => {
    expect(commands).toHaveLength(2);
    expect(commands[1]).toBe('npm test');
  });

  it('has a first command that writes a migrate.sh with valid bash syntax', () => {
    const target = join(folder, 'migrate.sh');
    const command = (commands[0] ?? '').replace('dist/', `${dist}/`).replace('migrate.sh', target);
    expect(runBashScript(command).status).toBe(0);
    expect(runBashScript(`bash -n ${target}`)).toMatchObject({ status: 0, stderr: '' });
    expect(readTextFile(target)).toContain('\nplan() {\n');
  });
});
