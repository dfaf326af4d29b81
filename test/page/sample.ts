import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { runCli } from '../../src/cli/dispatch-command.ts';
import type { PageBrowser } from './browser.ts';

const sample = new URL('../../fixtures/start/haproxy-pair/', import.meta.url);

export const readSampleFile = (name: string): string => readFileSync(new URL(name, sample), 'utf8');

/** Runs the kp2pcm command with the page that the browser shows, and returns its standard output. */
export async function runKp2pcmIn(
  cwd: string,
  { html }: PageBrowser,
  words: readonly string[],
): Promise<string> {
  const output: string[] = [];
  const stdout = { write: (text: string) => void output.push(text), isTTY: false };
  const stderr = { write: () => {}, isTTY: false };
  await runCli(words, { cwd, env: {}, stdin: process.stdin, page: () => html, stdout, stderr });
  return output.join('');
}

/** Returns the text of each file in `migration`, by its path from `folder`. */
export function readOutputDirectory(folder: string): Map<string, string> {
  const paths = readdirSync(join(folder, 'migration')).map((name) => `migration/${name}`);
  return new Map(paths.map((path) => [path, readFileSync(join(folder, path), 'utf8')]));
}
