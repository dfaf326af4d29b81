import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isReleaseAtLeast } from '../../grammar/source/release.ts';
import { buildLvsOnlyKeepalivedConf } from '../../src/keepalived/lvs/checker-file.ts';
import { hasCheckerDumpEnded } from './ask-daemon.ts';
import { parseFileWithKp2pcm } from './compare-file.ts';
import { endOfCheckerDump } from './daemon-servers.ts';
import { collectHostRequirements } from './named-things.ts';
import { splitLogIntoEntries } from './old-dumps.ts';
import type { KeepalivedSandbox } from './stage.ts';

/**
 * The result of comparing two configuration dumps of Keepalived. One dump is of the original keepalived.conf. The other
 * is of the LVS-only file that kp2pcm generates from it.
 */
export interface CheckerFileComparison {
  readonly file: string;
  readonly configId: string;
  /** The number of lines that Keepalived's checker process dumped for the original file. */
  readonly lines: number;
  /** The lines that appear in only one of the two dumps, prefixed with `-` (original file) or `+` (LVS-only file). */
  readonly differences: readonly string[];
  /** True if a dump is missing, because Keepalived crashed or did not finish in time. */
  readonly unknown: boolean;
}

/**
 * Checks that Keepalived reads the same LVS configuration from `file` and from the LVS-only file that kp2pcm generates.
 * Returns undefined if `file` has errors or no virtual servers.
 */
export async function compareLvsOnlyFileWithOriginal(
  file: string,
  configId: string,
  stage: KeepalivedSandbox,
): Promise<CheckerFileComparison | undefined> {
  const dumps = await dumpOriginalAndLvsOnlyFile(file, configId, stage);
  if (!dumps) return undefined;
  const [original, lvsOnly] = dumps;
  const unknown = !original || !lvsOnly;
  const differences = unknown ? [] : diffDumps(original, lvsOnly);
  return { file, configId, lines: original?.length ?? 0, differences, unknown };
}

/**
 * Returns Keepalived's dumps of the original file and of the generated LVS-only file. A dump is undefined if Keepalived
 * did not complete it.
 */
async function dumpOriginalAndLvsOnlyFile(file: string, configId: string, stage: KeepalivedSandbox) {
  const { release } = stage.judge;
  const parsed = parseFileWithKp2pcm(file, configId, release);
  const reduced = buildLvsOnlyKeepalivedConf(parsed.configuration);
  if (!reduced || parsed.errors.length > 0) return undefined;
  const named = collectHostRequirements(parsed.text, parsed.configuration);
  stage.installConfiguration(file, named, parsed.included);
  const original = await dumpLvsConfiguration(file, configId, stage);
  const folder = mkdtempSync(join(tmpdir(), 'checker-file-'));
  try {
    const lvsOnlyPath = join(folder, 'checker.conf');
    writeFileSync(lvsOnlyPath, reduced.text);
    stage.installConfiguration(lvsOnlyPath, named, []);
    return [original, await dumpLvsConfiguration(lvsOnlyPath, configId, stage)] as const;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

const dumpTimeoutMs = 15_000;

async function dumpLvsConfiguration(
  file: string,
  configId: string,
  stage: KeepalivedSandbox,
): Promise<string[] | undefined> {
  const noBfd = isReleaseAtLeast(stage.judge.release, '2.0.0') ? ['--no_bfd'] : [];
  const words = ['--check', ...noBfd, '--dont-fork', '--log-console', '--log-detail', '--dump-conf'];
  const id = ['--config-id', configId];
  const { output } = await stage.runKeepalived(file, [...words, ...id], hasCheckerDumpEnded, dumpTimeoutMs);
  const entries = splitLogIntoEntries(output);
  const [start, end] = [
    entries.findIndex((entry) => entry.includes('------< Global definitions >------')),
    entries.findIndex((entry) => entry.includes(endOfCheckerDump)),
  ];
  return start < 0 || end < start ? undefined : entries.slice(start, end);
}

/**
 * Returns the lines that only the original dump has (prefixed with `-`) and those that only the other dump has (`+`).
 * If both dumps have the same lines in a different order, returns one message that says so.
 */
function diffDumps(original: readonly string[], lvsOnly: readonly string[]): string[] {
  const [before, after] = [original, lvsOnly].map((lines) =>
    lines.filter((line) => dumpLinePattern.test(line) && !ignoredLinePattern.test(line)),
  );
  const listUnmatchedLines = (lines: readonly string[], others: readonly string[], sign: string) => {
    const rest = new Map<string, number>();
    for (const line of others) rest.set(line, (rest.get(line) ?? 0) + 1);
    return lines.flatMap((line) => {
      const count = rest.get(line) ?? 0;
      rest.set(line, count - 1);
      return count > 0 ? [] : [`${sign} ${line}`];
    });
  };
  const differences = [
    ...listUnmatchedLines(before ?? [], after ?? [], '-'),
    ...listUnmatchedLines(after ?? [], before ?? [], '+'),
  ];
  if (differences.length > 0 || before?.join('\n') === after?.join('\n')) return differences;
  return ['the same lines in another order'];
}

/**
 * Matches a line of Keepalived's configuration dump: a heading or an indented line. Other log messages are not
 * indented.
 */
const dumpLinePattern = /^(?: |------<)/;

/**
 * Matches dump lines that the comparison ignores. They show VRRP settings, or other settings that kp2pcm deliberately
 * leaves out of the LVS-only file.
 */
const ignoredLinePattern = new RegExp(
  [
    'VRRP|vrrp| Gratuitous | LVS syncd syncid = ',
    ' Send emails for fault transitions = ',
    ' Dynamic interfaces = | Allow interface changes = | Send advert after receive ',
    ' SNMP RFC| nftables (?:table name|base chain priority|(?:don.t )?force use ifindex)',
    ' Password : ',
    ' (?:Startup|Shutdown) script',
  ].join('|'),
);
