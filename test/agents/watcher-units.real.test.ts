import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { requireTool } from '../require-tool.ts';

const resolveRelativePath = (relative: string) => fileURLToPath(new URL(relative, import.meta.url));

function runWithPythonPath(command: string, ...words: string[]) {
  const env = { ...process.env, PYTHONPATH: resolveRelativePath('../../templates/agents') };
  const { status, stdout, stderr } = spawnSync(command, words, {
    cwd: resolveRelativePath('.'),
    encoding: 'utf8',
    env,
  });
  return { status, output: stdout + stderr };
}

describe('the program watcher.py', () => {
  it.skipIf(!requireTool('python3'))('passes its unit tests', () => {
    const { output } = runWithPythonPath('python3', '-B', '-m', 'unittest', 'watcher_test');
    expect(output).toMatch(/^Ran [1-9]\d* tests.*\n\nOK\n/m);
  });
});
