import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { findInstalledKeepalived } from '../daemon/judge.ts';
import { mismatchedPairs } from './mismatched-pairs.ts';

const script = fileURLToPath(new URL('two-daemons.sh', import.meta.url));
/**
 * How long the two daemons run before the test looks at the VIP. The slowest election needs three advert intervals of 2
 * seconds plus the VRRP skew time.
 */
const waitSeconds = '8';

const activeNodeCounts = { 'one holds': 1, 'both hold': 2 } as const;

describe.skipIf(!findInstalledKeepalived())('two real Keepalived daemons', () => {
  const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-daemons-'));
  const outputs = new Map<string, string>();
  afterAll(() => rmSync(folder, { recursive: true }));

  beforeAll(async () => {
    const runs = mismatchedPairs.map(async ([name, one, two, expected, line], index) => {
      const files = [one, two].map((text, node) => {
        const file = join(folder, `${index}-${node}.conf`);
        writeFileSync(file, text);
        return file;
      });
      outputs.set(name, await runTwoDaemons(files, activeNodeCounts[expected], line));
    });
    await Promise.all(runs);
  }, 300_000);

  it.each(mismatchedPairs)('%s', (name, _one, _two, expected, line) => {
    const output = outputs.get(name) ?? '';
    expect(output.match(/^(?:one|two) holds it$/gm)).toHaveLength(activeNodeCounts[expected]);
    expect(output).toMatch(line);
  });
});

function runTwoDaemons(files: readonly string[], count: number, line: RegExp): Promise<string> {
  const namespaceOptions = ['--net', '--mount', '--pid', '--fork', '--mount-proc', '--kill-child'];
  return new Promise((resolve) => {
    execFile(
      'unshare',
      [...namespaceOptions, 'sh', script, ...files, waitSeconds, String(count), line.source],
      (_error, stdout, stderr) => resolve(stdout + stderr),
    );
  });
}
