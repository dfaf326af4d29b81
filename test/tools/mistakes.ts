/**
 * Usage: npm run tool -- mistakes [--project logic|real] [WORD…]
 * Runs mutation tests. Applies each deliberate bug from mistakes.txt to a copy of the sources, and prints the first test
 * that detects it. The tests must pass without the bug first. With WORD arguments, only the bugs that mention one of the words are applied.
 * It needs root and all the programs that programs.txt lists.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';

const root = join(import.meta.dirname, '../..');

/**
 * Matches one entry of mistakes.txt. An entry has four lines:
 * 1. A description of the bug.
 * 2. The source file, the test file that must detect the bug, and optionally a pattern for the titles of its tests.
 * 3. `-` followed by the original text.
 * 4. `+` followed by the replacement.
 */
const entryPattern =
  /^(?<what>[^#\n].*)\n(?<file>\S+) (?<test>\S+)(?: (?<name>.*))?\n- (?<from>.*)\n\+ ?(?<to>.*)$/gm;

const mistakes = [
  ...readFileSync(join(import.meta.dirname, 'mistakes.txt'), 'utf8').matchAll(entryPattern),
].map(({ groups }) => {
  const { what = '', file = '', test = '', name = '', from = '', to = '' } = groups ?? {};
  return { what, file, test, name, from, to, project: test.includes('.real.') ? 'real' : 'logic' };
});
type Mistake = (typeof mistakes)[number];

interface TestResult {
  readonly status: string;
  readonly fullName: string;
}

/** Runs the tests of a mistake in a copy of the project, until one fails. Returns undefined if vitest did not run. */
async function runTests(folder: string, { project, test, name }: Mistake): Promise<TestResult[] | undefined> {
  const results = join(folder, 'results.json');
  rmSync(results, { force: true });
  const projects = (project === 'real' ? ['real', 'real-timed'] : ['logic', 'sweeps']).map(
    (one) => `--project=${one}`,
  );
  const words = ['node_modules/vitest/vitest.mjs', 'run', ...projects, test, '--bail=1'];
  const output = ['--reporter=json', `--outputFile=${results}`];
  // Most of a short run is the transformation of the sources. The cache is keyed by their content.
  const cache = `--fsModuleCachePath=${join(folder, '.cache')}`;
  const options = [...output, cache, ...(name ? [`--testNamePattern=${name}`] : [])];
  // The tests that run with every change must notice the bug.
  const env = { ...process.env, KP2PCM_ALL: '' };
  await once(spawn(process.execPath, [...words, ...options], { cwd: folder, env, stdio: 'ignore' }), 'close');
  if (!existsSync(results)) return undefined;
  const { testResults } = JSON.parse(readFileSync(results, 'utf8')) as {
    testResults: { status: string; message: string; assertionResults: TestResult[] }[];
  };
  return testResults.flatMap(({ status, message, assertionResults }) =>
    status === 'failed' && assertionResults.length === 0
      ? [{ status, fullName: `the whole file: ${message.split('\n')[0]}` }]
      : assertionResults,
  );
}

function reportProblem({ what }: Mistake, problem: string): void {
  process.stdout.write(`${what}: ${problem}\n`);
  process.exitCode = 1;
}

/** Why tests are of no use on the unchanged sources, by their file and pattern. Several mistakes can share a result. */
const faultsOfTests = new Map<string, string | undefined>();

/** A test that fails anyway would seem to notice every mistake. */
async function findFaultOfTests(folder: string, mistake: Mistake): Promise<string | undefined> {
  const tests = `${mistake.test} ${mistake.name}`;
  if (!faultsOfTests.has(tests)) {
    const results = (await runTests(folder, mistake)) ?? [];
    const failure = results.find(({ status }) => status === 'failed');
    if (failure) faultsOfTests.set(tests, `FAILS WITHOUT THE MISTAKE: ${failure.fullName}`);
    else if (results.some(({ status }) => status === 'passed')) faultsOfTests.set(tests, undefined);
    else faultsOfTests.set(tests, `NO TEST HAS RUN IN ${tests}`);
  }
  return faultsOfTests.get(tests);
}

async function tryMistake(folder: string, mistake: Mistake): Promise<void> {
  const { what, file, test, name, from, to } = mistake;
  const path = join(folder, file);
  const text = existsSync(path) ? readFileSync(path, 'utf8') : '';
  const [before = '', after, ...more] = text.split(from);
  if (after === undefined || more.length > 0) return reportProblem(mistake, `NOT ONCE IN ${file}: ${from}`);
  const fault = await findFaultOfTests(folder, mistake);
  if (fault) return reportProblem(mistake, fault);
  writeFileSync(path, before + to + after);
  const results = await runTests(folder, mistake);
  writeFileSync(path, text);
  const failure = results?.find(({ status }) => status === 'failed');
  if (results === undefined) reportProblem(mistake, 'NOTHING HAS RUN');
  else if (failure) process.stdout.write(`${what}:\n  ${failure.fullName}\n`);
  else if (results.some(({ status }) => status === 'passed')) reportProblem(mistake, 'NOT NOTICED');
  else reportProblem(mistake, `NO TEST HAS RUN IN ${test} ${name}`);
}

/** Tries the mistakes one after another, in a copy of the project. */
async function tryMistakes(chosen: readonly Mistake[]): Promise<void> {
  if (chosen.length === 0) return;
  const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-mistake-'));
  try {
    cpSync(root, folder, { recursive: true, filter: (path) => !/\/(?:node_modules|\.git)$/.test(path) });
    symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'));
    for (const mistake of chosen) await tryMistake(folder, mistake);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

const { values, positionals: filterWords } = parseArgs({
  allowPositionals: true,
  options: { project: { type: 'string' } },
});
const selected = mistakes
  .filter(({ project }) => project === (values.project ?? project))
  .filter(
    ({ what, file, test }) =>
      filterWords.length === 0 || filterWords.some((word) => `${what} ${file} ${test}`.includes(word)),
  );
if (selected.length === 0) {
  process.stderr.write(`No entry of mistakes.txt mentions ${filterWords.join(' or ')}.\n`);
  process.exitCode = 1;
}
// The two projects run side by side. Two runs of `real` cannot, because each installs its agents on this machine.
await Promise.all(
  ['logic', 'real'].map((wanted) => tryMistakes(selected.filter(({ project }) => project === wanted))),
);
