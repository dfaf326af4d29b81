import { execFileSync, spawnSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, expect, it } from 'vitest';
import { runsEverything } from '../all-inputs.ts';
import { createCheckScripts, createMountScripts } from './generated-scripts.ts';
import { translateMountScript, translateNginxCheck } from './script-pair.ts';

const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-replaced-'));
afterAll(() => rmSync(folder, { recursive: true }));
const [bin, site, log, stubs, script] = ['bin', 'site', 'log', 'stubs.sh', 'main.sh'].map((name) =>
  join(folder, name),
) as [string, string, string, string, string];
const findProgram = (name: string) =>
  execFileSync('sh', ['-c', `command -v ${name}`], { encoding: 'utf8' }).trim();
const [bash, grep] = [findProgram('bash'), findProgram('grep')];

// PATH has only programs that change nothing. All others are functions, and those with an effect write it to the log.
mkdirSync(bin);
for (const name of ['cat', 'basename', 'dirname']) symlinkSync(findProgram(name), join(bin, name));
writeFileSync(
  stubs,
  `effect() { echo "$*" >>${log}; }
hostname() { [[ \${1:-} != -f || $HOSTNAME == n1 ]] && echo "$HOSTNAME"; }
date() { echo "$HOUR"; }
pids=({701..709})
pidof() { if [[ $1 == nginx ]]; then ((PROCESSES > 0)) && echo "\${pids[@]:0:PROCESSES}"; else [[ $HOSTNAME == n2 ]]; fi; }
pgrep() { echo "$PROCESSES"; ((PROCESSES > 0)); }
killall() { ((PROCESSES > 0)); }
systemctl() { if [[ $1 == is-active ]]; then ((PROCESSES > 0)) || return 3; else effect systemctl "$@"; fi; }
logger() { if [[ \${1:-} == -n ]]; then effect logger "$@"; fi; }
sleep() { if (($1 > 5)); then effect sleep "$@"; fi; }
sync() { :; }
mount() { if (($# > 0)); then effect mount "$@"; else echo "$MOUNTS"; fi; }
umount() { effect umount "$@"; }
mountpoint() { [[ $MOUNTS == *" $2 "* ]]; }
grep() { if [[ \${*: -1} == /proc/mounts ]]; then ${grep} "\${@:1:$#-1}" <<<"$MOUNTS"; else ${grep} "$@"; fi; }
`,
);

const buildSettings = (isOn: boolean) => `SWITCH=${isOn ? 'on' : 'off'}\nis_on() { ${isOn}; }\n`;

/** Everything that differs between nodes or over time, and that no resource of the plan looks at. */
const surroundings = [
  { host: 'n1', hour: '2', processes: 1, priority: '150', drain: undefined, flags: 0, otherMounts: '' },
  {
    host: 'n2',
    hour: '0',
    processes: 2,
    priority: '0',
    drain: '1',
    flags: 2,
    otherMounts: 'a:/ /other nfs4 rw',
  },
  { host: '1', hour: '1', processes: 9, priority: '1', drain: '0', flags: 1, otherMounts: '' },
  { host: 'n1', hour: '23', processes: 3, priority: '2', drain: '9', flags: 0, otherMounts: '' },
];

/** Runs a script in each of the surroundings. `isActive` says whether nginx runs and the disk is mounted. */
function runEverywhere(text: string, state: string, isActive: boolean) {
  writeFileSync(script, text);
  return surroundings.map(({ host, hour, processes, priority, drain, flags, otherMounts }) => {
    rmSync(site, { recursive: true, force: true });
    mkdirSync(flags > 0 ? join(site, 'www') : site, { recursive: true });
    for (let flag = 1; flag <= flags; flag++) writeFileSync(join(site, `flag${flag}`), '');
    if (drain !== undefined) writeFileSync(join(site, 'drain'), `${drain}\n`);
    writeFileSync(join(site, 'settings'), buildSettings(flags === 0));
    writeFileSync(log, '');
    const env = {
      ...{ PATH: bin, BASH_ENV: stubs, HOSTNAME: host, HOUR: hour, PROCESSES: `${isActive ? processes : 0}` },
      MOUNTS: `${otherMounts}\n${isActive ? '/dev/sdb1 /data ext4 rw' : ''}`,
      ...(drain !== undefined && { DRAIN: drain }),
    };
    const args = state === 'check' ? [] : ['INSTANCE', 'VI_1', state, priority];
    // The pipes stay open until the background jobs of the script have ended too.
    const { status, error } = spawnSync(bash, [script, ...args], {
      cwd: folder,
      env,
      input: '',
      timeout: 20_000,
    });
    if (error) throw error;
    const effects = readFileSync(log, 'utf8') + (existsSync(join(site, 'state')) ? 'write\n' : '');
    return { succeeds: status === 0, effects };
  });
}

const seed = Number(process.env['KP2PCM_SEED'] ?? 1);
const numRuns = runsEverything ? 2000 : 50;
const options = { seed, numRuns, endOnFailure: true };
const listFiles = (text: string) => ({ 'main.sh': text, [join(site, 'settings')]: buildSettings(true) });

it('a check that is replaced succeeds exactly while its service runs, on every node and at any time', {
  timeout: 1_800_000,
}, async () => {
  let replaced = 0;
  const property = fc.property(createCheckScripts(site), (text) => {
    if (!translateNginxCheck(listFiles(text)).isReplaced) return;
    replaced++;
    for (const isRunning of [true, false])
      expect(runEverywhere(text, 'check', isRunning)).toEqual(
        surroundings.map(() => ({ succeeds: isRunning, effects: '' })),
      );
  });
  await fc.assert(property, options);
  // The property would also hold if every script were kept.
  expect(replaced).toBeGreaterThan(numRuns / 10);
});

it('a notify script that is replaced only does what the resource does, and does the same on every node', {
  timeout: 1_800_000,
}, async () => {
  let replaced = 0;
  const property = fc.property(createMountScripts(site), (text) => {
    if (!translateMountScript(listFiles(text)).isReplaced) return;
    replaced++;
    for (const [state, action] of [
      ['MASTER', 'mount /dev/sdb1 /data\n'] as const,
      ['BACKUP', 'umount /data\n'] as const,
    ])
      for (const isMounted of [true, false]) {
        const effects = new Set(runEverywhere(text, state, isMounted).map((run) => run.effects));
        // A script may skip its step only if there is nothing to do.
        const isDone = isMounted === (state === 'MASTER');
        expect([[action], ...(isDone ? [['']] : [])]).toContainEqual([...effects]);
      }
  });
  await fc.assert(property, options);
  expect(replaced).toBeGreaterThan(numRuns / 10);
});
