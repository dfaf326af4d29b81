import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { selectCode } from '../../../src/emit/scripts/conditional-code.ts';
import { renderMigrationScripts } from '../../../src/emit/scripts/scripts.ts';
import { runsEverything } from '../../all-inputs.ts';
import { selectInputsCoveringAllFeatures } from '../../cover.ts';
import { getFixturePlan } from '../../docs/fixture-plans.ts';
import { requireTool } from '../../require-tool.ts';
import { allPlans } from '../targets/written-plans.ts';

const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-scripts-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const templates = new URL('../../../templates/', import.meta.url);
const templateLines = new Set(
  readdirSync(templates, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.hbs'))
    .flatMap((name) => readFileSync(new URL(name, templates), 'utf8').split('\n')),
);

/** A small selection of generated scripts. Together they contain every template line that any test plan uses. */
const scripts = selectInputsCoveringAllFeatures(
  allPlans.flatMap(([plan, content]) =>
    renderMigrationScripts(content).map(({ name, text }) => ({
      name: `${plan.replaceAll(/\W/g, '-')}-${name}`,
      text,
      kinds: new Set(text.split('\n').filter((line) => templateLines.has(line))),
      length: text.length,
    })),
  ),
);
for (const { name, text } of scripts) writeFileSync(join(folder, name), text);
const names = scripts.map(({ name }) => name);

/** Runs a linter on scripts and returns its output. Each message names the file that it is about. */
function runLinterOnScripts(
  files: readonly string[],
  program: string,
  ...options: readonly string[]
): string {
  const { stdout, stderr } = spawnSync(program, [...options, ...files], { cwd: folder, encoding: 'utf8' });
  return stdout + stderr;
}

describe('the generated scripts', () => {
  it.skipIf(!requireTool('shellcheck'))('pass ShellCheck', () => {
    // ShellCheck needs half a minute for one migrate.sh. Without KP2PCM_ALL, it reads only that of the next test.
    const files = names.filter((name) => runsEverything || !name.endsWith('migrate.sh'));
    expect(runLinterOnScripts(files, 'shellcheck', '--format=gcc')).toBe('');
  });

  // Some warnings need two parts in one file, such as an array and a string of the same name.
  it.skipIf(!requireTool('shellcheck'))('pass ShellCheck for a pair with a check', () => {
    const input = renderMigrationScripts(getFixturePlan('start/haproxy-pair'), ['migrate.sh'])[0]?.text;
    const { status, stdout } = spawnSync('shellcheck', ['--format=gcc', '-'], { input, encoding: 'utf8' });
    expect([stdout, status]).toEqual(['', 0]);
  });

  it.skipIf(!requireTool('shfmt'))('are formatted as "shfmt -i 2 -ci" formats them', () => {
    expect(runLinterOnScripts(names, 'shfmt', '-i', '2', '-ci', '-d')).toBe('');
  });

  // shfmt aligns the comments of neighbouring lines, and the features decide which lines are neighbours.
  it.skipIf(!requireTool('shfmt')).each(['migrate.sh', 'rollback.sh'])(
    'have that format in the steps of %s with each feature',
    (name) => {
      const steps = readFileSync(new URL(`steps/${name}`, templates), 'utf8');
      const features = [...new Set(steps.match(/(?<=^#if ).*/gm))];
      const input = [[], features, ...features.map((one) => [one])]
        .map((some) => selectCode(steps, some))
        .join('\n');
      expect(features.length).toBeGreaterThan(9);
      expect(spawnSync('shfmt', ['-i', '2', '-ci', '-d'], { input, encoding: 'utf8' })).toMatchObject({
        status: 0,
        stdout: '',
      });
    },
  );

  it.skipIf(!requireTool('pyflakes3'))('contain Python programs that pass pyflakes', () => {
    const files = ['scripts', 'agents/parts'].flatMap((folder) =>
      readdirSync(new URL(folder, templates), { recursive: true }).map((name) => `${folder}/${name}`),
    );
    // announce.py continues announcement-frames.py, so pyflakes gets the two as one program.
    const announcer = ['agents/parts/announcement-frames.py', 'agents/parts/announce.py'];
    const programs = files.filter((name) => name.endsWith('.py') && !announcer.includes(name));
    const input = announcer.map((name) => readFileSync(new URL(name, templates), 'utf8')).join('');
    expect(spawnSync('pyflakes3', { input, encoding: 'utf8' }).stdout).toBe('');
    expect(programs.length).toBeGreaterThan(2);
    expect(spawnSync('pyflakes3', programs, { cwd: templates, encoding: 'utf8' }).stdout).toBe('');
  });
});
