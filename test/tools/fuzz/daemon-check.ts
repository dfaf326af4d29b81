import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { compareFileWithKeepalived } from '../../daemon/compare-file.ts';
import { findInstalledKeepalived } from '../../daemon/judge.ts';
import { KeepalivedSandbox } from '../../daemon/stage.ts';
import type { FuzzInput, Problem } from './check-input.ts';

const judge = findInstalledKeepalived();
if (!judge) throw new Error('there is no daemon to compare with');
const stage = new KeepalivedSandbox(judge);
const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-fuzz-daemon-'));

/**
 * Lets both kp2pcm and the real Keepalived parse the first node's file. Returns their unexplained differences, if any.
 */
export async function compareWithRealKeepalived(files: FuzzInput): Promise<Problem | undefined> {
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  const [main = ''] = Object.keys(files).filter((name) => name !== 'extra.conf');
  const { verdict, unexplained: all } = await compareFileWithKeepalived(join(folder, main), 'lb1', stage);
  // If the input has a path that ends in a slash, ignore notify scripts that Keepalived has dropped. The test cannot
  // create a stub script at such a path, so Keepalived does not find the script.
  const hasTrailingSlash = Object.values(files).some((text) => /\/(?=["'\s]|$)/.test(text));
  const unexplained = all.filter(
    ({ key, daemon }) => !hasTrailingSlash || daemon !== '(absent)' || !/: notifyScripts /.test(key),
  );
  if (unexplained.length === 0) return undefined;
  const details = unexplained.map(
    ({ key, ours, daemon }) => `${key}\n  ours:   ${ours}\n  daemon: ${daemon}`,
  );
  const [first] = unexplained;
  const kind =
    first?.key === 'verdict'
      ? `verdict: ours ${first.ours}, Keepalived's ${verdict}`
      : `reads differently: ${first?.key.replace(/ .*:/, ' …:')}`;
  return { kind, details: details.join('\n') };
}

export function cleanUpKeepalivedComparison(): void {
  stage.close();
  rmSync(folder, { recursive: true, force: true });
}
