import { spawn } from 'node:child_process';
import { existsSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { joinAsShellWords } from '../../src/mapping/script-arguments.ts';
import { hostileTexts } from '../emit/sample-plans.ts';
import { requireRoot, requireTool } from '../require-tool.ts';
import { ocfStatuses } from './agent-sandbox.ts';
import { TrackAgentSandbox } from './track-agent-sandbox.ts';
import { isAlive } from './watching-process.ts';

let sandbox: TrackAgentSandbox;
beforeEach(() => {
  sandbox = new TrackAgentSandbox('track-script');
});
afterEach(() => sandbox.close());

const getSandboxPath = (name: string) => join(sandbox.folder, name);
const getReportedValues = (resource: string) => sandbox.getAttributeHistory(`kp_${resource}`);

/**
 * Runs the track script of resource `a` once for each character of `results`. A digit is the script's exit status, and
 * `-` means that the script is missing. The first run is the start action, and the others are monitors.
 */
function runChecksWithExitCodes(results: string, parameters: Readonly<Record<string, string>> = {}): void {
  for (const [run, result] of [...results].entries()) {
    if (result === '-') rmSync(getSandboxPath('check'), { force: true });
    else sandbox.writeExecutable('check', `#!/bin/sh\nexit ${result}\n`);
    if (run === 0) sandbox.startResource('a', { command: getSandboxPath('check'), ...parameters });
    else sandbox.monitorAndWaitForCheck('a');
  }
}

describe.skipIf(!requireTool('flock'))('ocf:kp2pcm:track-script', () => {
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
  ])('with rise 2 and fall 3 turns the exit codes %s into the attribute values %j', (results, values) => {
    runChecksWithExitCodes(results, { rise: '2', fall: '3' });
    expect(getReportedValues('a')).toEqual(values);
  });

  it('repeats a failed script by itself with `interval`, counted from the start of the last run', () => {
    const command = sandbox.writeExecutable('check', '#!/bin/sh\n');
    sandbox.startResource('a', { command, fall: '3', interval: '1.5' });
    sandbox.writeExecutable('check', `#!/bin/sh\ndate +%s.%N >>${sandbox.record}\nsleep 1\nexit 1\n`);
    sandbox.monitorAndWaitForCheck('a');
    const [first, ...later] = sandbox.readRecordedLines().map(Number);
    expect(getReportedValues('a')).toEqual(['0', '1']);
    expect(later).toHaveLength(2);
    // Counted from the end of a run, the two intervals would take 5 s.
    expect(later[1] - first).toBeGreaterThan(2.4);
    expect(later[1] - first).toBeLessThan(5);
  });

  it.skipIf(!requireRoot('setpriv'))(
    'keeps the last line of a failing check for root, and does not log it',
    () => {
      sandbox.writeExecutable('bin/logger', `#!/bin/sh\necho "$4" >>${sandbox.record}\n`);
      const command = sandbox.writeExecutable(
        'check',
        '#!/bin/sh\necho one; echo two >/dev/stderr; exit 3\n',
      );
      sandbox.startResource('a', { command, user: 'nobody' });
      sandbox.monitorAndWaitForCheck('a');
      const file = join(sandbox.stateFolder, 'track-a.state.failure');
      expect(sandbox.readRecordedLines()).toEqual([
        `track-script(a): kp_a is 1: the script exited with status 3; the output of its last failure is in ${file}`,
      ]);
      expect([readFileSync(file, 'utf8'), statSync(file).mode & 0o777]).toEqual(['two\n', 0o600]);
    },
  );

  it('runs the check once for each monitor, without Python, and leaves no process behind', () => {
    sandbox.writeExecutable('bin/python3', `#!/bin/sh\necho python >>${sandbox.record}\nexit 1\n`);
    const parameters = {
      command: sandbox.writeExecutable('check', `#!/bin/sh\necho check >>${sandbox.record}\n`),
    };
    expect(sandbox.runResourceAction('monitor', 'a', parameters).status).toBe(ocfStatuses.notRunning);
    sandbox.startResource('a', parameters);
    sandbox.monitorAndWaitForCheck('a');
    expect(sandbox.waitForRecordedLines(2)).toEqual(['check', 'check']);
    expect(sandbox.listRunningCommands()).toEqual([]);
  });

  it.each(['/bin/sh', '/bin/bash'])(
    'passes every argument to the script unchanged when it runs in %s',
    async (shell) => {
      const check = sandbox.writeExecutable(
        'check',
        `#!/bin/sh\nprintf '%s\\0' "$PWD" "$@" >${sandbox.record}\n`,
      );
      const words = [...hostileTexts, '', '\u0001\u001b[0m', 'ends with a line feed\n'];
      sandbox.startResource('a', { command: joinAsShellWords([check, ...words]) }, shell);
      await sandbox.waitForAttributeHistory('a', ['0']);
      expect(readFileSync(sandbox.record, 'utf8').split('\0').slice(0, -1)).toEqual(['/', ...words]);
      expect(existsSync('/tmp/kp2pcm-injected')).toBe(false);
    },
  );

  it('kills a script and its children after the timeout, even if they ignore SIGTERM', async () => {
    const ignoring = `trap '' TERM; echo $BASHPID >>${sandbox.record}; while :; do sleep 0.1; done`;
    const checks = {
      child: `(${ignoring}) &\necho $$ >>${sandbox.record}\nwait`,
      itself: ignoring,
    };
    const startTime = Date.now();
    for (const [name, text] of Object.entries(checks)) {
      const command = sandbox.writeExecutable(name, `#!/bin/bash\n${text}\n`);
      sandbox.startResource(name, { command, timeout: '1' });
    }
    expect([getReportedValues('child'), getReportedValues('itself')]).toEqual([['1'], ['1']]);
    expect(Date.now() - startTime).toBeGreaterThan(2900);
    const pids = readFileSync(sandbox.record, 'utf8').trim().split('\n');
    expect(pids).toHaveLength(3);
    await expect.poll(() => pids.filter(isAlive)).toEqual([]);
  });

  it('returns from its monitor while a check hangs, starts no second run, and does not delay other checks', async () => {
    const hanging = `#!/bin/sh\necho run >>${sandbox.record}\nwhile [ -e ${getSandboxPath('hang')} ]; do sleep 0.1; done\nexit 1\n`;
    const parameters = { command: sandbox.writeExecutable('hanging', hanging), timeout: '100' };
    writeFileSync(getSandboxPath('hang'), '');
    expect(sandbox.runResourceAction('start', 'slow', parameters).status).toBe(0);
    expect(
      sandbox.runResourceAction('monitor', 'slow', { ...parameters, CRM_meta_interval: '1000' }).status,
    ).toBe(0);
    runChecksWithExitCodes('01');
    expect([getReportedValues('slow'), getReportedValues('a'), sandbox.waitForFirstLines(1)]).toEqual([
      [],
      ['0', '1'],
      ['run'],
    ]);
    rmSync(getSandboxPath('hang'));
    await expect.poll(() => getReportedValues('slow')).toEqual(['1']);
    expect(sandbox.waitForRecordedLines(1)).toEqual(['run']);
  });

  it.each([
    ['has no #! line', 'exit 1\n', '0'],
    ['has CRLF line ends', '#!/bin/sh\r\nexit 1\r\n', '0'],
    ['names a missing interpreter', '#!/no/such/shell\nexit 1\n', '0'],
    ['has blanks and an option in its #! line', '#! /bin/sh -e\nexit 1\n', '1'],
    ['calls a missing command', '#!/bin/sh\nno-such-command\n', '1'],
  ])('gives the same result as Keepalived for a script that %s', (_, text, value) => {
    sandbox.startResource('a', { command: sandbox.writeExecutable('check', text) });
    expect(getReportedValues('a')).toEqual([value]);
  });

  it('gives the script the configured umask, a clean environment and no ignored signals', () => {
    Object.assign(sandbox.variables, {
      http_proxy: 'http://proxy.invalid',
      LANG: 'C.UTF-8',
      PCMK_debug: 'no',
    });
    const text = `#!/bin/sh\n{ umask; env | cut -d= -f1 | sort | xargs; grep SigIgn /proc/$$/status; } >>${sandbox.record}\n`;
    sandbox.startResource('a', { command: sandbox.writeExecutable('check', text) });
    sandbox.startResource('b', { command: getSandboxPath('check'), umask: '0022' });
    const rest = ['LANG PATH PWD', 'SigIgn:\t0000000000000000'];
    expect(sandbox.waitForRecordedLines(6)).toEqual(['0177', ...rest, '0022', ...rest]);
  });

  it('does not kill a daemon that the script has started, even at its stop', () => {
    const text = `#!/bin/sh\n[ -s ${sandbox.record} ] && exit 1\nsleep 60 &\necho $! >${sandbox.record}\n`;
    sandbox.startResource('a', { command: sandbox.writeExecutable('check', text), timeout: '5' });
    sandbox.monitorAndWaitForCheck('a');
    sandbox.runResourceAction('stop', 'a');
    const [pid = ''] = sandbox.waitForFirstLines(1);
    expect([getReportedValues('a').slice(0, 2), isAlive(pid)]).toEqual([['0', '1'], true]);
    process.kill(Number(pid));
  });

  it('looks up a command without a slash in PATH, and not among shell builtins or its own functions', async () => {
    sandbox.startResource('a', { command: 'test -e /' });
    sandbox.startResource('b', { command: 'no-such-command-anywhere' });
    sandbox.startResource('c', { command: 'validate' });
    await sandbox.waitForAttributeHistory('a', ['0']);
    await sandbox.waitForAttributeHistory('b', ['absent']);
    await sandbox.waitForAttributeHistory('c', ['absent']);
  });

  it.skipIf(!requireRoot('the check changes its user'))(
    'runs the check as the configured user and group, without supplementary groups',
    async () => {
      const { record } = sandbox;
      const check = sandbox.writeExecutable(
        'check',
        `#!/bin/sh\necho "$1 $(id -un) $(id -gn) $(id -Gn)" >>${record}\n`,
      );
      const parameters = (id: string) => ({ command: `${check} ${id}` });
      sandbox.startResource('a', { ...parameters('a'), user: 'nobody' });
      sandbox.startResource('b', { ...parameters('b'), user: 'nobody', group: 'daemon' });
      sandbox.startResource('c', parameters('c'));
      for (const name of ['a', 'b', 'c']) expect(getReportedValues(name)).toEqual(['0']);
      expect(readFileSync(record, 'utf8').trim().split('\n').sort()).toEqual([
        'a nobody nogroup nogroup',
        'b nobody daemon daemon',
        'c root root root',
      ]);
    },
  );
});

describe.skipIf(!requireTool('flock'))('the attribute of ocf:kp2pcm:track-script', () => {
  // Simulate a busy cluster: the crm_resource stub blocks until the test deletes the file `transition`.
  beforeEach(() => {
    writeFileSync(getSandboxPath('transition'), '');
    sandbox.writeExecutable(
      'bin/crm_resource',
      `#!/bin/sh\nwhile [ -e ${getSandboxPath('transition')} ]; do sleep 0.05; done\n`,
    );
  });

  it('survives a restart of the resource, and is deleted after its stop once the cluster is idle', async () => {
    const parameters = { command: '/bin/true' };
    for (const name of ['a', 'b']) sandbox.startResource(name, parameters);
    sandbox.runResourceAction('stop', 'a');
    sandbox.startResource('a', parameters);
    expect(sandbox.runResourceAction('stop', 'b', { command: "'" }).status).toBe(0);
    expect(sandbox.runResourceAction('monitor', 'b', parameters).status).toBe(ocfStatuses.notRunning);
    expect(getReportedValues('b')).toEqual(['0']);
    rmSync(getSandboxPath('transition'));
    await expect.poll(() => getReportedValues('b')).toEqual(['0', 'gone']);
    expect(getReportedValues('a')).toEqual(['0', '0']);
  });

  it('stays `absent` on a node that can no longer run the check', async () => {
    for (const name of ['a', 'b']) sandbox.startResource(name, { command: '/bin/false' });
    const impossible = { command: '/bin/false', user: 'no-such-user' };
    sandbox.runResourceAction('stop', 'a');
    expect(sandbox.runResourceAction('start', 'a', impossible).status).toBe(ocfStatuses.notInstalled);
    for (const name of ['a', 'b']) sandbox.runResourceAction('stop', name, impossible);
    rmSync(getSandboxPath('transition'));
    await expect.poll(() => getReportedValues('b')).toEqual(['1', 'gone']);
    expect(getReportedValues('a')).toEqual(['1', 'absent']);
  });

  it('is sent again by the probe after a restart of Pacemaker', async () => {
    runChecksWithExitCodes('11');
    expect(sandbox.runResourceAction('monitor', 'a', { command: getSandboxPath('check') }).status).toBe(
      ocfStatuses.running,
    );
    await expect.poll(() => getReportedValues('a')).toEqual(['1', '1']);
  });

  it('is sent again by the first monitor after the attribute daemon has ended', async () => {
    const attrd = spawn(sandbox.writeExecutable('pacemaker-attrd', '#!/bin/sh\nread -r _\n'));
    sandbox.writeExecutable('bin/pidof', `#!/bin/sh\necho ${attrd.pid}\n`);
    runChecksWithExitCodes('111');
    expect(getReportedValues('a')).toEqual(['1']);
    await new Promise((resolve) => attrd.once('exit', resolve).stdin.end());
    sandbox.monitorAndWaitForCheck('a');
    expect(getReportedValues('a')).toEqual(['1', '1']);
  });

  it('is sent again after attrd_updater has failed', () => {
    const updater = readFileSync(getSandboxPath('bin/attrd_updater'), 'utf8');
    sandbox.writeExecutable('bin/attrd_updater', '#!/bin/sh\nexit 102\n');
    runChecksWithExitCodes('1');
    sandbox.writeExecutable('bin/attrd_updater', updater);
    sandbox.monitorAndWaitForCheck('a');
    expect(getReportedValues('a')).toEqual(['1']);
  });

  it.each([
    ['1', ['1']],
    ['none', ['1', '1']],
  ])(
    'is compared with the CIB periodically, and sent again only if it differs: the CIB has %s',
    (stored, values) => {
      const status = Object.entries({ lb1: stored, lb2: '1' }).map(
        ([node, value]) => `<node_state id="1" uname="${node}">\n<nvpair name="kp_a" value="${value}"/>`,
      );
      sandbox.writeExecutable('bin/cibadmin', `#!/bin/sh\necho '${status.join('\n')}'\n`);
      runChecksWithExitCodes('1');
      const result = `${sandbox.getStateFile('a')}.result`;
      writeFileSync(result, readFileSync(result, 'utf8').replace(/\d+ *\n$/, '0\n'));
      sandbox.monitorAndWaitForCheck('a');
      expect(getReportedValues('a')).toEqual(values);
      expect(readFileSync(getSandboxPath('attributes'), 'utf8').includes('--refresh')).toBe(
        stored === 'none',
      );
    },
  );
});
