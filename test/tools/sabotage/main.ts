/**
 * Usage: npm run tool -- sabotage [[--alone] [WORD…]]
 * Spoils generated scripts as table.ts says, and rehearses them. Each rehearsal must exit with 1, and must name each
 * sabotage at its event. With WORD arguments, only the rounds and sabotages that mention one of the words run. With
 * --alone, each sabotage gets a rehearsal of its own. It needs root, and some minutes for each rehearsal.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import type { Rehearsal } from '../../../src/rehearsal/result.ts';
import { applySabotage, writeConfigurations } from './sabotaged-directory.ts';
import { type Round, rounds } from './table.ts';

const root = join(import.meta.dirname, '../../..');

/** Rehearses one round, and prints a line for each sabotage. Returns true if all were noticed. */
function rehearseRound(program: string, round: Round): boolean {
  const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-sabotage-'));
  const kp2pcm = (...words: string[]) =>
    spawnSync(process.execPath, [program, ...words], { cwd: folder, encoding: 'utf8', maxBuffer: 2 ** 28 });
  const files = writeConfigurations(round);
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  kp2pcm('-o', 'migration', ...round.options, ...Object.keys(files));
  for (const sabotage of round.sabotages) applySabotage(join(folder, 'migration'), sabotage);
  const options = ['--events', round.events, '--format', 'json', '--results', 'results'];
  const { status, stdout, stderr } = kp2pcm('rehearse', ...options, 'migration');
  const { events }: Pick<Rehearsal, 'events'> = status === 1 ? JSON.parse(stdout) : { events: [] };
  const noticed = round.sabotages.map(({ what, event, reason }) => {
    const found = events.find(({ title }) => title === event)?.problems?.find((text) => reason.test(text));
    process.stdout.write(found ? `noticed  ${what}\n         ${event}: ${found}\n` : `MISSED   ${what}\n`);
    return found !== undefined;
  });
  if (noticed.every(Boolean)) rmSync(folder, { recursive: true });
  else
    process.stdout.write(
      `The rehearsal exited with ${status}. See ${folder}.\n${status === 1 ? '' : stderr}`,
    );
  return noticed.every(Boolean);
}

const { values, positionals: words } = parseArgs({
  allowPositionals: true,
  options: { alone: { type: 'boolean' } },
});
const selected = rounds.flatMap((round): Round[] => {
  const sabotages = round.sabotages.filter(
    ({ what }) =>
      words.length === 0 ||
      words.includes(round.name) ||
      words.some((word) => !rounds.some(({ name }) => name === word) && what.includes(word)),
  );
  if (values.alone) return sabotages.map((sabotage) => ({ ...round, sabotages: [sabotage] }));
  return sabotages.length > 0 ? [{ ...round, sabotages }] : [];
});
const build = mkdtempSync(join(tmpdir(), 'kp2pcm-built-'));
try {
  spawnSync(process.execPath, ['build/build.mjs', build], {
    cwd: root,
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  const results = selected.map((round) => rehearseRound(join(build, 'kp2pcm.cjs'), round));
  if (results.length === 0) process.stdout.write('No sabotage mentions these words.\n');
  process.exitCode = results.length > 0 && results.every(Boolean) ? 0 : 1;
} finally {
  rmSync(build, { recursive: true });
}
