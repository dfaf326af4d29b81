import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { thisBuild } from '../../../src/emit/build-identity.ts';
import { forms } from '../../nodes/gate/forms.ts';
import { omitBuildIdentity, translateForm } from '../../nodes/gate/scripts.ts';
import { runsInCi } from '../../nodes/live/in-ci.ts';
import { readProjectFiles } from '../../project-files.ts';
import { listParts, type Part, selectShard } from './parts.ts';
import { Results } from './results.ts';
import { describeOutcome, hasPassed, summarize } from './results-page.ts';

const parts = listParts();

/** Returns a function that opens one page with these parts. All parts have the checksum that `readInputs` gives. */
function prepareResults(all: readonly Part[]) {
  const directory = mkdtempSync(join(tmpdir(), 'kp2pcm-results-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const page = join(directory, 'page.md');
  const open = (inputs: string | (() => string), commit = 'abc') =>
    new Results({
      page,
      logDirectory: directory,
      parts: all,
      readSources: () => {
        const present = typeof inputs === 'string' ? inputs : inputs();
        return { commit, checksums: { identify: () => present, matches: (_, other) => other === present } };
      },
    });
  return { open, read: (name = 'page.md') => readFileSync(join(directory, name), 'utf8') };
}

it('each file of live tests runs either in CI or in a part', () => {
  // The group `inputs` repeats a file of CI with its further tests.
  const named = parts
    .filter(({ name }) => !name.startsWith('inputs/'))
    .flatMap(({ command }) => /live\/([\w-]+)/.exec(command.join(' '))?.[1] ?? []);
  expect([...new Set(named), ...runsInCi].map((name) => `${name}.test.ts`).sort()).toEqual(
    readdirSync('test/nodes/live').filter((name) => name.endsWith('.test.ts')),
  );
});

it('a test with more inputs is a part, because only all-inputs.ts reads KP2PCM_ALL', () => {
  const readers = readProjectFiles('test', '.ts').filter(({ text }) => /env(?:\.|\[')KP2PCM_ALL/.test(text));
  expect(readers.map(({ path }) => path)).toEqual(['test/all-inputs.ts']);
  const names = parts.map(({ name }) => name);
  expect(names).toEqual(
    expect.arrayContaining(['inputs/emit/script-parts/plan-drift', 'inputs/verify/fixtures']),
  );
  expect(names).toEqual([...new Set(names)]);
});

it('a release updates each form of the gate from 1.0.0, and runs the tests that CI skips', () => {
  const forRelease = parts.filter(({ isWeekly }) => !isWeekly);
  const commands = forRelease.map(({ command }) => command.join(' '));
  for (const form of Object.keys(forms)) {
    const rounds = commands.filter((command) => command.includes(` gate ${form} `));
    expect(rounds.join('\n'), form).toMatch(/ regenerate /);
  }
  const names = forRelease.map(({ name }) => name);
  expect(names).toEqual(expect.arrayContaining(['inputs/cli/executable', 'inputs/nodes/checker']));
  expect(names.filter((name) => /^(?:mistakes|sabotage|inputs\/verify\/fixtures)/.test(name))).toEqual([]);
});

it('the scheduled workflow runs each part once', () => {
  const { jobs } = parse(readFileSync('.github/workflows/all-tests.yml', 'utf8'));
  const scheduled = jobs.test.strategy.matrix.parts.flatMap((words: string) => {
    const [group, shard = '1/1'] = words.split(' --shard ');
    return selectShard(
      parts.filter(({ name }) => name.startsWith(`${group}/`)),
      shard,
    )?.map(({ name }) => name);
  });
  expect(scheduled.sort()).toEqual(parts.map(({ name }) => name).sort());
});

it('the page counts only the parts that have passed with the present inputs', () => {
  const good = { name: 'a/good', command: ['sh', '-c', 'echo $KP2PCM_ALL'] };
  const tried = [good, { name: 'a/bad', command: ['false'] }, { name: 'a/missing', command: ['/missing'] }];
  const { open, read } = prepareResults(tried);
  for (const part of tried) open('01').run(part);
  expect(read('a/good.log')).toBe('1\n');
  expect(read()).toMatch(/At commit abc, 1 of 3 parts.*\| a\/bad \| FAILED \| \d+ s \| abc \|/s);
  const rows = open('02', 'def').updatePage();
  expect(read()).toContain(`At commit def, ${summarize(rows)}`);
  expect(read()).toMatch(/ 0 of 3 parts.*\| a\/good \| outdated: passed \|/s);
  expect(open('01').updatePage().map(hasPassed), 'the inputs are restored').toEqual([true, false, false]);
});

it('a commit that outdates no result leaves the page alone, unless the page counts for uncommitted changes', () => {
  const part = { name: 'a/good', command: ['true'] };
  const { open, read } = prepareResults([part]);
  open('01', 'abc+').run(part);
  for (const commit of ['def', 'fed']) open('01', commit).updatePage();
  expect(read()).toContain('At commit def, 1 of 1 parts');
});

it('a result does not count if the inputs were edited during the run', () => {
  const part = { name: 'a/good', command: ['true'] };
  const { open } = prepareResults([part]);
  const states = ['01', '01', '02'];
  open(() => states.shift() ?? '').run(part);
  expect(['01', '02'].map((inputs) => hasPassed(open(inputs).getRow(part)))).toEqual([false, false]);
});

it('a random part repeats its seed until its inputs change', () => {
  const part = { name: 'a/random', command: ['false'], drawCommand: (seed: number) => ['echo', `${seed}`] };
  const { open, read } = prepareResults([part]);
  const seeds = ['0a', '0a', '0b'].map((inputs) => {
    open(inputs).run(part);
    return read('a/random.log');
  });
  expect(seeds).toEqual(['11\n', '11\n', '12\n']);
  expect(parts.find(({ name }) => name === 'data/redis/sequence')?.drawCommand?.(77)).toContain('77');
});

it('the time for a release leaves out the weekly parts', () => {
  const result = { outcome: 'passed', seconds: 3600, commit: 'abc', inputs: '01' } as const;
  const row = { name: 'a/one', isWeekly: false, result, isValid: true };
  const others = [
    { name: 'b/one', isValid: false },
    { isWeekly: true },
    { result: undefined, isValid: false },
  ];
  expect(summarize([row, ...others.map((other) => ({ ...row, ...other }))])).toBe(
    '2 of 4 parts have passed with their present inputs. A release needs 3 of the parts, and 2 of these are open. By the recorded durations, a release takes 2.0 hours (a 1.0, b 1.0). The open parts take 1.0 hours. Parts without a recorded duration: 1.',
  );
});

it('the checksum of a form disregards the lines that identify the build, and no code', () => {
  const listCode = (text) => text.split('\n').filter((line) => !/^#|^\w+_SHA256=/.test(line));
  for (const { text } of [forms.default, forms['two-links']].flatMap((form) => translateForm(form))) {
    const rest = omitBuildIdentity(text);
    expect(text).toContain(thisBuild.scriptCode);
    expect(rest).not.toContain(thisBuild.scriptCode);
    expect(rest).not.toMatch(/^\w+_SHA256=/m);
    expect(listCode(rest)).toEqual(listCode(text));
  }
});

it('a part that has failed does not count as passed until its inputs change', () => {
  const { open } = prepareResults([{ name: 'a/race', command: [] }]);
  const runs = ['01 false', '01 true', '01 true', '02 false', '03 true'].map((words) => {
    const [inputs = '', program = ''] = words.split(' ');
    const part = { name: 'a/race', command: [program] };
    open(inputs).run(part);
    return open(inputs).getRow(part);
  });
  const both = 'passed, but also FAILED';
  expect(runs.map(describeOutcome)).toEqual(['FAILED', both, both, 'FAILED', 'passed']);
  expect(runs.map(hasPassed)).toEqual([false, false, false, false, true]);
});
