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
import { listParts, selectShard } from './parts.ts';
import { Results } from './results.ts';

const parts = listParts(1);
const openResults = (directory, sources, all) =>
  new Results({
    page: join(directory, 'page.md'),
    logDirectory: directory,
    parts: all,
    commit: 'abc',
    sources,
  });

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

it('a later run skips only the parts that have passed with its sources', () => {
  const directory = mkdtempSync(join(tmpdir(), 'kp2pcm-results-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const good = { name: 'a/good', command: ['sh', '-c', 'echo $KP2PCM_ALL'] };
  const tried = [good, { name: 'a/bad', command: ['false'] }, { name: 'a/missing', command: ['/missing'] }];
  for (const part of tried) openResults(directory, 'one', tried).run(part);
  const listPassed = (sources, acceptsOthers) =>
    tried.filter((part) => openResults(directory, sources, tried).hasPassed(part, acceptsOthers));
  expect([listPassed('one'), listPassed('two'), listPassed('two', true)]).toEqual([[good], [], [good]]);
  expect(readFileSync(join(directory, 'a/good.log'), 'utf8')).toBe('1\n');
  rmSync(join(directory, 'a'), { recursive: true });
  expect(listPassed('one'), 'the page alone is enough').toEqual([good]);
  expect(readFileSync(join(directory, 'page.md'), 'utf8')).toMatch(
    /1 of 3 parts.*\| a\/bad \| FAILED \| \d+ s \| abc \|/s,
  );
});

it('a result of the gate outlasts a commit, but not a change of its scripts', () => {
  const directory = mkdtempSync(join(tmpdir(), 'kp2pcm-results-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const withScripts = (scripts) => ({ name: 'gate/a', command: ['true'], identifySources: () => scripts });
  openResults(directory, 'one', [withScripts('old')]).run(withScripts('old'));
  const later = openResults(directory, 'two', []);
  expect(['old', 'new'].map((scripts) => later.hasPassed(withScripts(scripts)))).toEqual([true, false]);
});

it('the checksum of a form disregards the comments that identify the build, and no code', () => {
  const listCode = (text) => text.split('\n').filter((line) => !line.startsWith('#'));
  for (const { text } of [forms.default, forms.plain].flatMap((form) => translateForm(form))) {
    const rest = omitBuildIdentity(text);
    expect(text).toContain(thisBuild.scriptCode);
    expect(rest).not.toContain(thisBuild.scriptCode);
    expect(rest).not.toContain('The code is unedited');
    expect(listCode(rest)).toEqual(listCode(text));
  }
});

it('the page marks a part that has failed and passed with the same sources, until these change', () => {
  const directory = mkdtempSync(join(tmpdir(), 'kp2pcm-results-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const other = { name: 'a/other', command: ['true'] };
  const runAndReadOutcome = (sources, program) => {
    const part = { name: 'a/race', command: [program] };
    for (const one of [part, other]) openResults(directory, sources, [part, other]).run(one);
    return /a\/race \| (.*?) \|/.exec(readFileSync(join(directory, 'page.md'), 'utf8'))?.[1];
  };
  expect([
    runAndReadOutcome('one', 'false'),
    runAndReadOutcome('one', 'true'),
    runAndReadOutcome('two', 'false'),
    runAndReadOutcome('three', 'true'),
  ]).toEqual(['FAILED', 'passed, but also FAILED', 'FAILED', 'passed']);
});
