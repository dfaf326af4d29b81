import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { emitArtefacts } from '../../../src/emit/artefacts.ts';
import { runsEverything } from '../../all-inputs.ts';
import { planNodes } from '../../memory-tree.ts';
import { renderVrrpPair } from '../../vrrp-instance.ts';

const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-cut-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const pair = renderVrrpPair({
  before: 'vrrp_script chk {\nscript /bin/chk\n}\n',
  lines: 'track_script {\nchk\n}',
});
const { plan } = planNodes(pair, { plain: true });

/** Runs the first N bytes of the file `whole` for each N on standard input, and prints how each run ended. */
const runPrefixes = `IFS= read -rd '' text <whole
while read -r length; do
  printf %s "\${text:0:length}" >cut
  BASH_ENV=./tripwire /bin/bash ./cut </dev/null 2>errors
  status=$?
  if [[ -s errors ]]; then echo $status error; else echo $status silent; fi
done`;

/** The script exits with this status just before its first command, so no command ever runs on this machine. */
const wouldRun = 42;
writeFileSync(join(folder, 'tripwire'), `trap 'exit ${wouldRun}' DEBUG\n`);

/** Selects places at regular distances, after closing braces, and in the last lines. KP2PCM_ALL adds the end of every line. */
function listCuts(bytes: string): number[] {
  const [distance, ending] = runsEverything ? [53, /\n/] : [1999, /\n\}/];
  return [...Array(bytes.length).keys()].filter(
    (at) => at % distance === 0 || ending.test(bytes.slice(at - 2, at)) || at > bytes.length - 25,
  );
}

// Written alone, migrate.sh has all appendices, and rollback.sh with its own last line is one of them.
it.each(['migrate.sh', 'check.sh', 'rollback.sh', 'backup.sh'] as const)(
  'a plain %s that is cut off runs no command',
  (name) => {
    const text = emitArtefacts(plan, [name])[0]?.text ?? '';
    writeFileSync(join(folder, 'whole'), text);
    const bytes = Buffer.from(text.trimEnd()).toString('latin1');
    const cuts = listCuts(bytes);
    const { stdout } = spawnSync('/bin/bash', ['--norc', '-c', runPrefixes], {
      cwd: folder,
      env: { PATH: folder },
      input: `${[...cuts, bytes.length].join('\n')}\n`,
      encoding: 'utf8',
    });
    const outcomes = stdout.trimEnd().split('\n');
    const endOfOpeningComment = bytes.search(/^[^#]/m);
    // After a syntax error, bash 5.2 exits with 2, but with 1 inside an array, and with 0 at some places inside [[ ]].
    const getExpectedOutcome = (at: number) => (at <= endOfOpeningComment ? /^0 silent$/ : /^[012] error$/);
    expect(cuts.filter((at, index) => !getExpectedOutcome(at).test(outcomes[index] ?? ''))).toEqual([]);
    expect(outcomes.at(-1)).toBe(`${wouldRun} silent`);
  },
);
