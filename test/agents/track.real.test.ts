import { spawn } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { joinAsShellWords } from '../../src/mapping/script-arguments.ts';
import { hostileTexts } from '../emit/sample-plans.ts';
import { requireRoot, requireTool } from '../require-tool.ts';
import { statuses } from './agent-stage.ts';
import { TrackingStage } from './tracking-stage.ts';
import { readOrEmpty } from './watching-process.ts';

let stage: TrackingStage;
beforeEach(() => {
  stage = new TrackingStage();
});
afterEach(() => stage.close());

const file = (name: string) => join(stage.folder, name);
const valuesOf = (resource: string) => stage.attributes(`kp_${resource}`);

/** True if the process exists and is not a zombie. */
function isAlive(pid: string): boolean {
  const stat = `/proc/${pid}/stat`;
  return existsSync(stat) && !/\) [ZX] /.test(readFileSync(stat, 'utf8'));
}

/**
 * Runs the track script of resource `a` once for each character of `results`. A digit is the script's exit status, and
 * `-` means that the script is missing. The first run is the start action, and the others are monitors.
 */
function playResults(results: string, parameters: Readonly<Record<string, string>> = {}): void {
  for (const [run, result] of [...results].entries()) {
    if (result === '-') rmSync(file('check'), { force: true });
    else stage.program('check', `#!/bin/sh\nexit ${result}\n`);
    if (run === 0) stage.start('a', { command: file('check'), ...parameters });
    else stage.check('a');
  }
}

describe.skipIf(!requireTool('flock'))('ocf:kp2pcm:track with a command', () => {
  it.each([
    ['0', ['0']],
    ['1', ['1']],
    ['0110110', ['0']],
    ['0111', ['0', '1']],
    ['01110101', ['0', '1']],
    ['011100', ['0', '1', '0']],
    ['10101', ['1']],
    ['100', ['1', '0']],
    ['-1', ['absent', '1']],
    // In the next two cases the script is missing for one run. That resets the failure count, so two failures
    // afterwards do not reach `fall 3`.
    ['011-011', ['0', 'absent', '0']],
    ['0-11', ['0', 'absent', '0']],
  ])('with rise 2 and fall 3 turns the results %s into %j', (results, values) => {
    playResults(results, { rise: '2', fall: '3' });
    expect(valuesOf('a')).toEqual(values);
  });

  it('runs the check once for each monitor, without Python, and leaves no process behind', async () => {
    stage.program('bin/python3', `#!/bin/sh\necho python >>${stage.record}\nexit 1\n`);
    const parameters = { command: stage.program('check', `#!/bin/sh\necho check >>${stage.record}\n`) };
    expect(stage.of('monitor', 'a', parameters).status).toBe(statuses.notRunning);
    stage.start('a', parameters);
    stage.check('a');
    expect(stage.recorded(2)).toEqual(['check', 'check']);
    const isOurs = (pid: string) => readOrEmpty(`/proc/${pid}/environ`).includes(stage.folder);
    await expect.poll(() => readdirSync('/proc').filter(isOurs)).toEqual([]);
  });

  it.each(['/bin/sh', '/bin/bash'])(
    'hands every argument over unchanged, without a shell between: %s',
    async (shell) => {
      const check = stage.program('check', `#!/bin/sh\nprintf '%s\\0' "$PWD" "$@" >${stage.record}\n`);
      const words = [...hostileTexts, '', '\u0001\u001b[0m', 'ends with a line feed\n'];
      stage.start('a', { command: joinAsShellWords([check, ...words]) }, shell);
      await stage.told('a', ['0']);
      expect(readFileSync(stage.record, 'utf8').split('\0').slice(0, -1)).toEqual(['/', ...words]);
      expect(existsSync('/tmp/kp2pcm-injected')).toBe(false);
    },
  );

  it('ends a run that takes too long, with all its children, also one that ignores SIGTERM', async () => {
    const ignoring = `trap '' TERM; echo $BASHPID >>${stage.record}; while :; do sleep 0.1; done`;
    const checks = {
      child: `(${ignoring}) &\necho $$ >>${stage.record}\nwait`,
      itself: ignoring,
    };
    const begun = Date.now();
    for (const [name, text] of Object.entries(checks)) {
      const command = stage.program(name, `#!/bin/bash\n${text}\n`);
      stage.start(name, { command, timeout: '1' });
    }
    expect([valuesOf('child'), valuesOf('itself')]).toEqual([['1'], ['1']]);
    expect(Date.now() - begun).toBeGreaterThan(2900);
    const pids = readFileSync(stage.record, 'utf8').trim().split('\n');
    expect(pids).toHaveLength(3);
    await expect.poll(() => pids.filter(isAlive)).toEqual([]);
  });

  it('ends its monitor while a check hangs, starts no second run, and does not hold up other checks', async () => {
    const hanging = `#!/bin/sh\necho run >>${stage.record}\nwhile [ -e ${file('hang')} ]; do sleep 0.1; done\nexit 1\n`;
    const parameters = { command: stage.program('hanging', hanging), timeout: '100' };
    writeFileSync(file('hang'), '');
    expect(stage.of('start', 'slow', parameters).status).toBe(0);
    expect(stage.of('monitor', 'slow', { ...parameters, CRM_meta_interval: '1000' }).status).toBe(0);
    playResults('01');
    expect([valuesOf('slow'), valuesOf('a'), stage.recorded(1)]).toEqual([[], ['0', '1'], ['run']]);
    rmSync(file('hang'));
    await expect.poll(() => valuesOf('slow')).toEqual(['1']);
  });

  it.each([
    ['has no #! line', 'exit 1\n', '0'],
    ['has CRLF line ends', '#!/bin/sh\r\nexit 1\r\n', '0'],
    ['names a missing interpreter', '#!/no/such/shell\nexit 1\n', '0'],
    ['has blanks and an option in its #! line', '#! /bin/sh -e\nexit 1\n', '1'],
    ['calls a missing command', '#!/bin/sh\nno-such-command\n', '1'],
  ])('counts a script that %s as Keepalived does', (_, text, value) => {
    stage.start('a', { command: stage.program('check', text) });
    expect(valuesOf('a')).toEqual([value]);
  });

  it('gives the script its umask, no variable of its caller and no ignored signal', () => {
    Object.assign(stage.variables, { http_proxy: 'http://proxy.invalid', LANG: 'C.UTF-8', PCMK_debug: 'no' });
    const text = `#!/bin/sh\n{ umask; env | cut -d= -f1 | sort | xargs; grep SigIgn /proc/$$/status; } >>${stage.record}\n`;
    stage.start('a', { command: stage.program('check', text) });
    stage.start('b', { command: file('check'), umask: '0022' });
    const rest = ['LANG PATH PWD', 'SigIgn:\t0000000000000000'];
    expect(stage.recorded(6)).toEqual(['0177', ...rest, '0022', ...rest]);
  });

  it('leaves a daemon running that the script has started, also after its stop', () => {
    const text = `#!/bin/sh\n[ -s ${stage.record} ] && exit 1\nsleep 60 &\necho $! >${stage.record}\n`;
    stage.start('a', { command: stage.program('check', text), timeout: '5' });
    stage.check('a');
    stage.of('stop', 'a');
    const [pid = ''] = stage.recorded(1);
    expect([valuesOf('a').slice(0, 2), isAlive(pid)]).toEqual([['0', '1'], true]);
    process.kill(Number(pid));
  });

  it('finds a command without a slash in PATH, not among the words that the shell knows itself', async () => {
    stage.start('a', { command: 'test -e /' });
    stage.start('b', { command: 'no-such-command-anywhere' });
    stage.start('c', { command: 'validate' });
    await stage.told('a', ['0']);
    await stage.told('b', ['absent']);
    await stage.told('c', ['absent']);
  });

  it.skipIf(!requireRoot('the check changes its user'))(
    'runs the check as the user, with the group only',
    async () => {
      const { record } = stage;
      const check = stage.program(
        'check',
        `#!/bin/sh\necho "$1 $(id -un) $(id -gn) $(id -Gn)" >>${record}\n`,
      );
      const parameters = (id: string) => ({ command: `${check} ${id}` });
      stage.start('a', { ...parameters('a'), user: 'nobody' });
      stage.start('b', { ...parameters('b'), user: 'nobody', group: 'daemon' });
      stage.start('c', parameters('c'));
      for (const name of ['a', 'b', 'c']) expect(valuesOf(name)).toEqual(['0']);
      expect(readFileSync(record, 'utf8').trim().split('\n').sort()).toEqual([
        'a nobody nogroup nogroup',
        'b nobody daemon daemon',
        'c root root root',
      ]);
    },
  );
});

describe.skipIf(!requireTool('flock'))('the attribute of ocf:kp2pcm:track', () => {
  // Simulate a busy cluster: the crm_resource stub blocks until the test deletes the file `transition`.
  beforeEach(() => {
    writeFileSync(file('transition'), '');
    stage.program('bin/crm_resource', `#!/bin/sh\nwhile [ -e ${file('transition')} ]; do sleep 0.05; done\n`);
  });

  it('stays over a restart of the resource, and is deleted after its stop once the cluster is idle', async () => {
    const parameters = { command: '/bin/true' };
    for (const name of ['a', 'b']) stage.start(name, parameters);
    stage.of('stop', 'a');
    stage.start('a', parameters);
    expect(stage.of('stop', 'b', { command: "'" }).status).toBe(0);
    expect(stage.of('monitor', 'b', parameters).status).toBe(statuses.notRunning);
    expect(valuesOf('b')).toEqual(['0']);
    rmSync(file('transition'));
    await expect.poll(() => valuesOf('b')).toEqual(['0', 'gone']);
    expect(valuesOf('a')).toEqual(['0', '0']);
  });

  it('stays `absent` on a node that can no longer run the check', async () => {
    for (const name of ['a', 'b']) stage.start(name, { command: '/bin/false' });
    const impossible = { command: '/bin/false', user: 'no-such-user' };
    stage.of('stop', 'a');
    expect(stage.of('start', 'a', impossible).status).toBe(statuses.notInstalled);
    for (const name of ['a', 'b']) stage.of('stop', name, impossible);
    rmSync(file('transition'));
    await expect.poll(() => valuesOf('b')).toEqual(['1', 'gone']);
    expect(valuesOf('a')).toEqual(['1', 'absent']);
  });

  it('is sent again by the probe after a restart of Pacemaker', async () => {
    playResults('11');
    expect(stage.of('monitor', 'a', { command: file('check') }).status).toBe(statuses.running);
    await expect.poll(() => valuesOf('a')).toEqual(['1', '1']);
  });

  it('is sent again by the first monitor after the attribute daemon has ended', async () => {
    const attrd = spawn(stage.program('pacemaker-attrd', '#!/bin/sh\nread -r _\n'));
    stage.program('bin/pidof', `#!/bin/sh\necho ${attrd.pid}\n`);
    playResults('111');
    expect(valuesOf('a')).toEqual(['1']);
    await new Promise((resolve) => attrd.once('exit', resolve).stdin.end());
    stage.check('a');
    expect(valuesOf('a')).toEqual(['1', '1']);
  });

  it('is sent again after attrd_updater has failed', () => {
    const updater = readFileSync(file('bin/attrd_updater'), 'utf8');
    stage.program('bin/attrd_updater', '#!/bin/sh\nexit 1\n');
    playResults('1');
    stage.program('bin/attrd_updater', updater);
    stage.check('a');
    expect(valuesOf('a')).toEqual(['1']);
  });

  it.each([
    ['1', ['1']],
    ['none', ['1', '1']],
  ])('is compared with the CIB now and then, which has %s', (stored, values) => {
    stage.program('bin/crm_attribute', `#!/bin/sh\necho ${stored}\n`);
    playResults('1');
    const result = join(stage.stateFolder, 'track-a.state.result');
    writeFileSync(result, readFileSync(result, 'utf8').replace(/\d+\n$/, '0\n'));
    stage.check('a');
    expect(valuesOf('a')).toEqual(values);
    expect(readFileSync(file('attributes'), 'utf8').includes('--refresh')).toBe(stored === 'none');
  });
});
