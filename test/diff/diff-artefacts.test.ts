import { expect, test } from 'vitest';
import { type ComparedArtefact, diffArtefacts } from '../../src/diff/compare-plans.ts';

const createMigrateScriptFile = (text: string, executable = true): ComparedArtefact => ({
  name: 'migrate.sh',
  text,
  executable,
});
const generateNumberedLines = (count: number) =>
  Array.from({ length: count }, (_, index) => `line ${index}\n`).join('');

test('equal generated files have no diff', () => {
  expect(diffArtefacts([createMigrateScriptFile('a\n')], [createMigrateScriptFile('a\n')])).toEqual([]);
});

test('a changed line is shown with three lines of context', () => {
  const [diff] = diffArtefacts(
    [createMigrateScriptFile(generateNumberedLines(20))],
    [createMigrateScriptFile(generateNumberedLines(20).replace('line 10\n', 'other\n'))],
  );
  expect(diff).toMatchObject({ name: 'migrate.sh', kind: 'changed', addedLines: 1, removedLines: 1 });
  expect(diff?.patch).toBe(`--- a/migrate.sh
+++ b/migrate.sh
@@ -8,7 +8,7 @@
 line 7
 line 8
 line 9
-line 10
+other
 line 11
 line 12
 line 13
`);
});

test('a changed executable bit is shown as a mode change', () => {
  const [diff] = diffArtefacts([createMigrateScriptFile('a\n', false)], [createMigrateScriptFile('a\n')]);
  expect(diff?.patch).toBe('old mode 100644\nnew mode 100755\n');
});

test('no mode change is shown if the old file mode is unknown', () => {
  expect(diffArtefacts([{ name: 'migrate.sh', text: 'a\n' }], [createMigrateScriptFile('a\n')])).toEqual([]);
});

test('new and removed generated files are shown whole', () => {
  const diffs = diffArtefacts([{ name: 'old', text: 'x\n' }], [{ name: 'new', text: 'y\nz\n' }]);
  expect(diffs.map(({ name, kind, patch }) => ({ name, kind, patch }))).toEqual([
    { name: 'new', kind: 'added', patch: '--- /dev/null\n+++ b/new\n@@ -0,0 +1,2 @@\n+y\n+z\n' },
    { name: 'old', kind: 'removed', patch: '--- a/old\n+++ /dev/null\n@@ -1,1 +0,0 @@\n-x\n' },
  ]);
});

test('files that differ in more than 4000 lines get a summary instead of a line diff', () => {
  const [diff] = diffArtefacts(
    [createMigrateScriptFile(generateNumberedLines(5_000))],
    [createMigrateScriptFile(generateNumberedLines(5_000).replaceAll('line', 'word'))],
  );
  expect(diff?.patch).toContain('@@ more than 4000 lines differ: 5000 lines before, 5000 after @@\n');
});
