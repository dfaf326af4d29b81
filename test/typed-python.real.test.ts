import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { requireTool } from './require-tool.ts';

const root = join(import.meta.dirname, '..');

/** The Python files that have type annotations. Older files have none, and are not checked. */
const typedFiles = ['src', 'templates', 'test']
  .flatMap((folder) =>
    readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' }).map((name) => `${folder}/${name}`),
  )
  .filter((path) => path.endsWith('.py') && /^\s*def .* -> /m.test(readFileSync(join(root, path), 'utf8')));

function runInRepository(command: string, ...words: string[]) {
  const { status, stdout, stderr } = spawnSync(command, words, { cwd: root, encoding: 'utf8' });
  return { status, output: stdout + stderr };
}

describe('the Python files with type annotations', () => {
  it('include the watcher', () => expect(typedFiles).toContain('templates/agents/watcher.py'));

  it.skipIf(!requireTool('python3'))('have the syntax of Python 3.6, which RHEL 8 has', () => {
    const parse =
      'import ast, sys\nfor path in sys.argv[1:]: ast.parse(open(path).read(), path, feature_version=(3, 6))';
    expect(runInRepository('python3', '-c', parse, ...typedFiles)).toEqual({ status: 0, output: '' });
  });

  it.skipIf(!requireTool('mypy'))('pass mypy --strict', () => {
    const options = ['--strict', '--cache-dir=/dev/null', '--no-error-summary'];
    expect(runInRepository('mypy', ...options, ...typedFiles)).toEqual({ status: 0, output: '' });
  });
});
