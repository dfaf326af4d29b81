import { chmodSync, cpSync, readFileSync } from 'node:fs';
import { beforeEach, expect, it } from 'vitest';
import { hasSamePlan } from '../../src/cli/output-directory/stored-plan.ts';
import type { Plan } from '../../src/plan/plan.ts';
import { buildSampleKeepalivedConf, useTemporaryDirectory } from './cli-run.ts';

const { write, kp2pcm, path } = useTemporaryDirectory();
const run = (line: string, directory = '.') =>
  kp2pcm(line.split(' '), { cwd: path(directory), env: { PATH: path('no-programs') } });

beforeEach(() =>
  write({ 'web/a.conf': buildSampleKeepalivedConf(150), 'web/b.conf': buildSampleKeepalivedConf(100) }),
);

it('diff gives the files the options of the output directory, unless the command line has others', async () => {
  write({ 'web/site.yaml': 'cluster: {name: web}\n' });
  await run('--quorum-device third --companion site.yaml -o out a.conf b.conf', 'web');
  for (const sides of ['web/out web/a.conf web/b.conf', 'web web/out'])
    expect(await run(`diff ${sides}`)).toMatchObject({
      stdout: 'No difference.\n',
      stderr: expect.stringContaining('--quorum-device=third --companion=web/site.yaml'),
    });
  expect((await run('diff --quorum-device other web/out web')).stdout).toContain('other replaces third');
});

it.each(['web/a.conf web/a.conf web/b.conf', '-r web web web'])(
  'diff %s has too many arguments',
  async (words) => {
    expect(await run(`diff ${words}`)).toMatchObject({
      exitCode: 2,
      stderr: expect.stringContaining('too many arguments'),
    });
  },
);

it('verify gets as far as the simulation with an output directory, and warns of an edited script', async () => {
  await run('-o out a.conf b.conf', 'web');
  expect(await run('verify web/out')).toMatchObject({
    exitCode: 4,
    stderr: expect.not.stringContaining('KP670'),
  });
  write({ 'web/out/migrate.sh': 'true\n' });
  expect((await run('verify web/out')).stderr).toMatch(/KP670.*migrate\.sh is edited/);
});

it('a lost execute permission is named as the only difference, and regenerate restores it', async () => {
  await run('-o out a.conf b.conf', 'web');
  cpSync(path('web'), path('old'), { recursive: true });
  chmodSync(path('web/out/check.sh'), 0o644);
  for (const line of ['regenerate --check web', 'diff -r old web']) {
    const { stdout } = await run(line);
    expect(stdout).toContain('execute permission');
    expect(stdout).not.toMatch(/Only comments|configuration or an option/);
  }
  expect((await run('regenerate web')).stdout).toContain('1 regenerated');
  expect((await run('regenerate --check web')).exitCode).toBe(0);
});

it('SARIF shows a message without a place at a file of its own cluster', async () => {
  await run('-o out a.conf b.conf', 'web');
  cpSync(path('web'), path('db'), { recursive: true });
  write({ 'lost/kp2pcm.sha256': '' });
  const { stderr } = await run('regenerate --check --diagnostics sarif');
  expect(stderr.match(/(?<="(?:ruleId|uri)": ")[^"]+/g)?.join(' ')).toMatch(
    /KP303 db\/a.conf .*KP458 lost\/plan.json .*KP303 web\/a.conf/,
  );
});

it('the wording of an earlier release does not make another plan, but a missing resource does', async () => {
  await run('-o out a.conf b.conf', 'web');
  const plan: Plan = JSON.parse(readFileSync(path('web/out/plan.json'), 'utf8'));
  const manualSteps = plan.manualSteps.map((step) => ({ ...step, title: `Earlier: ${step.title}` }));
  const stored = { artefacts: [], plan: { ...plan, manualSteps } };
  expect(manualSteps).not.toEqual([]);
  expect(hasSamePlan(stored, plan)).toBe(true);
  expect(hasSamePlan(stored, { ...plan, resources: plan.resources.slice(1) })).toBe(false);
});
