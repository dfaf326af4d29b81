/**
 * Usage: npm run mistakes [-- WORD…]
 * Runs mutation tests. Applies each deliberate bug from mistakes.txt to a copy of the sources, and prints the tests
 * that detect it. With WORD arguments, only the bugs that mention one of the words are applied.
 * It needs root and all the programs that programs.txt lists.
 */
import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const root = join(import.meta.dirname, '../..');

/**
 * Matches one entry of mistakes.txt. An entry has four lines:
 * 1. A description of the bug.
 * 2. The source file, the test file that must detect the bug, and optionally part of a test title.
 * 3. `-` followed by the original text.
 * 4. `+` followed by the replacement.
 */
const entryPattern =
  /^(?<what>[^#].*)\n(?<file>\S+) (?<test>\S+)(?: (?<name>.*))?\n- (?<from>.*)\n\+ ?(?<to>.*)$/gm;

/**
 * Runs a test file in a copy of the project and returns the names of the failed tests, or undefined if vitest did not
 * run.
 */
function runTestsAndListFailures(folder: string, test: string, name?: string): string[] | undefined {
  const results = join(folder, 'results.json');
  rmSync(results, { force: true });
  const words = ['vitest', 'run', '--project', test.includes('.real.') ? 'real' : 'logic', test];
  const options = ['--reporter=json', `--outputFile=${results}`, ...(name ? ['-t', name] : [])];
  spawnSync('npx', [...words, ...options], { cwd: folder, stdio: 'ignore' });
  if (!existsSync(results)) return undefined;
  const { testResults } = JSON.parse(readFileSync(results, 'utf8')) as {
    testResults: { status: string; name: string; assertionResults: { status: string; fullName: string }[] }[];
  };
  return testResults.flatMap(({ status, assertionResults }) =>
    status === 'failed' && assertionResults.length === 0
      ? ['the whole file']
      : assertionResults.flatMap((result) => (result.status === 'failed' ? [result.fullName] : [])),
  );
}

function reportProblem(mistake: string, problem: string): void {
  process.stdout.write(`${mistake}: ${problem}\n`);
  process.exitCode = 1;
}

const filterWords = process.argv.slice(2);
const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-mistake-'));
try {
  cpSync(root, folder, { recursive: true, filter: (path) => !/\/(?:node_modules|\.git)$/.test(path) });
  symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'));
  for (const { groups } of readFileSync(join(import.meta.dirname, 'mistakes.txt'), 'utf8').matchAll(
    entryPattern,
  )) {
    const { what = '', file = '', test = '', name, from = '', to = '' } = groups ?? {};
    if (filterWords.length > 0 && !filterWords.some((word) => `${what} ${file} ${test}`.includes(word)))
      continue;
    const text = readFileSync(join(folder, file), 'utf8');
    const [before = '', after, ...more] = text.split(from);
    if (after === undefined || more.length > 0) {
      reportProblem(what, `NOT ONCE IN ${file}: ${from}`);
      continue;
    }
    writeFileSync(join(folder, file), before + to + after);
    const failures = runTestsAndListFailures(folder, test, name);
    writeFileSync(join(folder, file), text);
    if (failures === undefined) reportProblem(what, 'NOTHING HAS RUN');
    else if (failures.length === 0) reportProblem(what, 'NOT NOTICED');
    else process.stdout.write(`${what}:${failures.map((failure) => `\n  ${failure}`).join('')}\n`);
  }
} finally {
  rmSync(folder, { recursive: true, force: true });
}
