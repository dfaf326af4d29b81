import { execFileSync, spawnSync } from 'node:child_process';
import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { getDefaultTranslationOfKeyword } from '../../src/mapping/default-outcomes/index.ts';
import { placedKeywords } from '../grammar/keyword-paths.ts';
import { usePreloadedPcs } from '../preloaded-pcs.ts';
import { requireTool } from '../require-tool.ts';

const ready = ['pcs', 'cibadmin', 'crm_verify', 'bash'].every(requireTool);
const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-workarounds-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const texts = [
  ...new Set(
    placedKeywords.flatMap(({ path }) => {
      const { reason, wayOut } = getDefaultTranslationOfKeyword(path);
      return `${reason} ${wayOut ?? ''}`;
    }),
  ),
];

function extractBacktickCommands(text: string): string[] {
  return [...text.matchAll(/`([^`]+)`/g)].map((match) => match[1] ?? '');
}

/** Matches the pcs commands that cannot be tested on a CIB file, because they need a running cluster or use no CIB. */
const untestableCommandPattern = /^pcs (?:status|resource cleanup|resource describe)/;

/** The pcs commands of each reason and workaround text, joined into one string per text. Duplicates are removed. */
const pcsCommandLists = [
  ...new Set(texts.map((text) => extractBacktickCommands(text).filter(canRunOnCibFile).join('\n'))),
].filter((commands) => commands !== '');

function canRunOnCibFile(command: string): boolean {
  return command.startsWith('pcs ') && !untestableCommandPattern.test(command);
}

/**
 * Runs a pcs command line through bash on a CIB file, and expects it to succeed. Commands for `systemd:` resources get
 * `--force`, because their units are not installed on the test machine.
 */
function runPcsOnCibFile(file: string, command: string): void {
  const force = command.includes('systemd:') ? ' --force' : '';
  const line = `${command.replace(/^pcs /, `pcs -f '${file}' `)}${force}`;
  const { status, stderr } = spawnSync('bash', ['-c', line], { encoding: 'utf8' });
  expect(status, `${command}\n${stderr}`).toBe(0);
}

describe.skipIf(!ready)('the example commands in the default outcomes of keywords', () => {
  usePreloadedPcs();

  const prepared = join(folder, 'prepared.xml');
  beforeAll(() => {
    writeFileSync(prepared, execFileSync('cibadmin', ['--empty'], { encoding: 'utf8' }));
    runPcsOnCibFile(
      prepared,
      'pcs resource create vip-192.0.2.10 ocf:heartbeat:IPaddr2 ip=192.0.2.10 cidr_netmask=24 --group VI_1',
    );
    runPcsOnCibFile(prepared, 'pcs property set stonith-enabled=false');
  });

  it('are valid bash syntax', () => {
    const commands = texts.flatMap(extractBacktickCommands);
    expect(commands.length).toBeGreaterThan(20);
    execFileSync('bash', ['-n', '-c', commands.join('\n')], { stdio: 'pipe' });
  });

  it.each(pcsCommandLists)('run with pcs, change the CIB and pass crm_verify: %s', (commands) => {
    const file = join(folder, 'cib.xml');
    copyFileSync(prepared, file);
    for (const command of commands.split('\n')) {
      const before = readFileSync(file, 'utf8');
      runPcsOnCibFile(file, command);
      expect(readFileSync(file, 'utf8'), command).not.toBe(before);
    }
    execFileSync('crm_verify', ['--xml-file', file]);
  });
});
