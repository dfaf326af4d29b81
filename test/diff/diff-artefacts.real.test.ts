import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { diffArtefacts } from '../../src/diff/compare-plans.ts';
import { requireTool } from '../require-tool.ts';

const generateNumberedLines = (count: number) =>
  Array.from({ length: count }, (_, index) => `line ${index}\n`).join('');

describe.skipIf(!requireTool('git'))(
  'git apply turns the old file into the new one with the generated patch:',
  () => {
    test.each([
      [
        'changed and removed lines',
        generateNumberedLines(30),
        generateNumberedLines(30).replace('line 3\n', 'x\n').replace('line 25\n', ''),
      ],
      ['the final newline is removed', 'a\nb\n', 'a\nb'],
      ['a final newline is added', 'a\nb', 'a\nb\n'],
      ['lines that look like diff headers', '--- x\n+++ y\n', '--- x\n+++ y\n@@ z\n-- \n'],
      ['a new file', undefined, 'a\nb\n'],
      ['a new file without a final newline', undefined, 'a'],
      ['a deleted file', 'a\nb\n', undefined],
    ])('%s', (_what, before, after) => {
      const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-diff-'));
      try {
        const file = join(folder, 'migrate.sh');
        if (before !== undefined) writeFileSync(file, before);
        const toGeneratedFileList = (text: string | undefined) =>
          text === undefined ? [] : [{ name: 'migrate.sh', text }];
        const [diff] = diffArtefacts(toGeneratedFileList(before), toGeneratedFileList(after));
        execFileSync('git', ['apply', '--unsafe-paths', '-'], {
          cwd: folder,
          input: diff?.patch,
          stdio: ['pipe', 'pipe', 'pipe'],
        });
        if (after === undefined) expect(existsSync(file)).toBe(false);
        else expect(readFileSync(file, 'utf8')).toBe(after);
        if (after !== undefined) expect(statSync(file).isFile()).toBe(true);
      } finally {
        rmSync(folder, { recursive: true });
      }
    });
  },
);
