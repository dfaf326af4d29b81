import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, expect, it } from 'vitest';
import { type ScriptCommand, unknownText } from '../../src/keepalived/scripts/script-run.ts';
import { runsEverything } from '../all-inputs.ts';
import { createRandomScripts, stubNames } from './random-scripts.ts';
import { readScriptText } from './read-script.ts';

const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-bash-'));
afterAll(() => rmSync(folder, { recursive: true }));
const [bin, log, counter, mainPath, otherPath] = ['bin', 'log', 'counter', 'main.sh', 'other.sh'].map(
  (name) => join(folder, name),
) as [string, string, string, string, string];
const [bash, timeout] = ['bash', 'timeout'].map((name) =>
  execFileSync('sh', ['-c', `command -v ${name}`], { encoding: 'utf8' }).trim(),
);

// PATH has only the stubs, and bash itself. Each stub logs its arguments. `maybe` takes its results from the bits of
// ANSWERS, and then alternates, so that most loops end. It kills a script that is still running after 500 calls.
mkdirSync(bin);
symlinkSync(bash, join(bin, 'bash'));
const endings: Readonly<Record<string, string>> = {
  no1: 'exit 1',
  maybe: `read -r n <${counter}; echo $((n + 1)) >${counter}; [ "$n" != 500 ] || kill -KILL 0; exit $((n < 8 ? ANSWERS >> n & 1 : n % 3 > 0))`,
  yes2: 'echo "x y"',
};
for (const name of stubNames) {
  const text = `#!/bin/sh\nline=${name}; for word; do line="$line|$word"; done; printf '%s\\0' "$line" >>${log}\n${endings[name] ?? ''}\n`;
  writeFileSync(join(bin, name), text, { mode: 0o755 });
}
writeFileSync(join(bin, 'dirname'), '#!/bin/sh\necho "${1%/*}"\n', { mode: 0o755 });

/** Runs the script. Each entry of the log ends with NUL, because an argument can contain a newline. */
function runWithBash(args: readonly string[], answers: number) {
  writeFileSync(log, '');
  writeFileSync(counter, '0\n');
  const env = { PATH: bin, ANSWERS: `${answers}` };
  // timeout gives the script its own process group and kills all of it. A subshell would otherwise write to the next log.
  const { status } = spawnSync(timeout, ['--signal=KILL', '20', bash, mainPath, ...args], {
    cwd: folder,
    env,
    stdio: 'ignore',
  });
  return { status, hasEnded: status !== null, ran: readFileSync(log, 'utf8').split('\0').slice(0, -1) };
}

/** True if a logged command fits a predicted one. From the first unknown text on, any words may follow. */
function fits(logged: string, { words }: ScriptCommand): boolean {
  const [known = '', ...rest] = words.join('|').split(unknownText);
  return rest.length === 0 ? logged === known : `${logged}|`.startsWith(known);
}

it('the script reader predicts every command that bash runs, and bash runs each one predicted as certain', {
  timeout: 1_800_000,
}, async () => {
  const seed = Number(process.env['KP2PCM_SEED'] ?? 1);
  const numRuns = runsEverything ? 2000 : 100;
  const counts = { understood: 0, ran: 0, exact: 0, certain: 0 };
  const property = fc.property(
    createRandomScripts(otherPath),
    fc.constantFrom('MASTER', 'BACKUP'),
    fc.nat(255),
    ({ main, other }, state, answers) => {
      const args = ['INSTANCE', 'VI_1', state];
      const { commands, doubts, succeeds } = readScriptText(main, args, { [otherPath]: other });
      if (doubts.length > 0) return;
      writeFileSync(mainPath, main);
      writeFileSync(otherPath, other);
      const { ran, status, hasEnded } = runWithBash(args, answers);
      expect(ran.filter((logged) => !commands.some((command) => fits(logged, command)))).toEqual([]);
      if (!hasEnded) return;
      // A command counts as certain on the assumption that its redirections work.
      const certain = commands.filter(
        ({ words: [name], isCertain }) =>
          isCertain && stubNames.some((stub) => stub === name) && !(main + other).includes('missing/'),
      );
      expect(certain.filter((command) => !ran.some((logged) => fits(logged, command)))).toEqual([]);
      if (succeeds !== undefined) expect(status === 0).toBe(succeeds);
      counts.understood++;
      counts.ran += ran.length;
      counts.exact += ran.filter((logged) => commands.some(({ words }) => words.join('|') === logged)).length;
      counts.certain += certain.length;
    },
  );
  await fc.assert(property, { seed, numRuns, endOnFailure: !process.env['KP2PCM_SEED'] });
  // A reader that gives up on every script, or knows no word, would pass the comparison too.
  expect(counts.understood).toBeGreaterThan(numRuns * 0.8);
  expect(counts.exact).toBeGreaterThan(counts.ran * 0.5);
  expect(counts.certain).toBeGreaterThan(numRuns / 2);
});
