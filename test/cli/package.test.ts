import { execFileSync } from 'node:child_process';
import { cpSync, readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import {
  renderBashCompletion,
  renderFishCompletion,
  renderZshCompletion,
} from '../../build/package/completions.ts';
import { renderManPage } from '../../build/package/man-page.ts';
import { commandDefinitions } from '../../src/cli/command-options.ts';
import { useTemporaryDirectory } from './cli-run.ts';

const workplace = useTemporaryDirectory();
const root = fileURLToPath(new URL('../../', import.meta.url));

function listBashCompletions(...words: string[]): string[] {
  const script = `${renderBashCompletion()}COMP_WORDS=("$@"); COMP_CWORD=$(($# - 1))
    _kp2pcm kp2pcm "\${COMP_WORDS[-1]}" "\${COMP_WORDS[-2]}"; printf '%s\\n' "\${COMPREPLY[@]}"`;
  return execFileSync('bash', ['-c', script, 'bash', 'kp2pcm', ...words], { encoding: 'utf8' })
    .trim()
    .split('\n');
}

it('the man page and the completions have all options of all commands', () => {
  const page = renderManPage().replaceAll('\\-', '-');
  for (const { options } of Object.values(commandDefinitions))
    for (const flags of Object.values(options).flatMap((rows) => Object.keys(rows))) {
      const name = /--([\w-]+)/.exec(flags)?.[1];
      expect(page).toContain(`\\fB${flags}\\fR`);
      expect(renderZshCompletion()).toContain(`--${name}[`);
      expect(renderFishCompletion()).toContain(` -l ${name} `);
    }
});

it('the man page lists the exit codes in an EXIT STATUS section after the options', () => {
  expect(renderManPage()).toMatch(/\.SH Cluster\n[\s\S]*\.SH EXIT STATUS\n\.TP\n\\fB0\\fR\nsuccess\n/);
});

it('the bash completion offers commands, options and option values, and leaves file names to bash', () => {
  expect(listBashCompletions('ver')).toEqual(['verify']);
  expect(listBashCompletions('lb1.conf', '--emit', 'r')).toEqual(['rollback', 'report', 'runbook']);
  expect(listBashCompletions('diff', '--format', '')).toEqual(['text', 'markdown', 'json']);
  expect(listBashCompletions('verify', '--sc')).toEqual(['--scenarios']);
  expect(listBashCompletions('check', 'lb1')).toEqual(['']);
});

it('the npm package contains every file that its documents link to', () => {
  // npm 10 builds the whole project in spite of --ignore-scripts, so it gets a copy without the scripts.
  const { scripts: _, ...manifest } = JSON.parse(readFileSync(`${root}package.json`, 'utf8'));
  workplace.write({ 'package.json': JSON.stringify(manifest) });
  for (const name of ['README.md', 'LICENSE', 'CHANGELOG.md', 'CONTRIBUTING.md', 'docs', 'fixtures/start'])
    cpSync(root + name, workplace.path(name), { recursive: true });
  const words = ['pack', '--dry-run', '--json', '--ignore-scripts'];
  const [{ files }] = JSON.parse(
    execFileSync('npm', words, { cwd: workplace.path(), encoding: 'utf8', stdio: 'pipe' }),
  );
  const paths: string[] = files.map(({ path }: { path: string }) => path);
  const missing = paths
    .filter((path) => path.endsWith('.md'))
    .flatMap((path) =>
      [...readFileSync(`${root}${path}`, 'utf8').matchAll(/\]\((?!https?:|#)([^)\s#]+)/g)].map(
        ([, link = '']) => posix.join(posix.dirname(path), link),
      ),
    )
    .filter((link) => !paths.some((path) => path === link || path.startsWith(`${link}/`)));
  expect(missing).toEqual([]);
});
