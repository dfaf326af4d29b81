import { type ChildProcess, spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { joinAsShellWords } from '../../src/mapping/script-arguments.ts';
import { hostileTexts } from '../emit/sample-plans.ts';
import { requireTool } from '../require-tool.ts';
import { TrackAgentSandbox } from './track-agent-sandbox.ts';

let sandbox: TrackAgentSandbox;
const started: ChildProcess[] = [];
/** A process name that no other process on this machine uses. */
const uniqueProcessName = `kp2pcm-${process.pid}`;

beforeEach(() => {
  sandbox = new TrackAgentSandbox();
});

afterEach(async () => {
  // Wait until the processes are gone. The next test tracks the same name, and would count a process that is still dying.
  const running = started.splice(0).filter((child) => child.exitCode === null && child.signalCode === null);
  await Promise.all(running.map(killProcessAndWait));
  sandbox.close();
});

/**
 * Starts an idle bash process for the agent to track. Its command line begins with `argv0` and ends with the given
 * arguments.
 */
async function startDummyProcess(argv0: string, ...words: string[]): Promise<ChildProcess> {
  // Use `bash -c` as the dummy process, because it accepts any extra arguments and keeps them in its command line.
  const script = 'read -r; exit';
  const child = spawn('/bin/bash', ['-c', script, ...words], { argv0, stdio: ['pipe', 'ignore', 'ignore'] });
  started.push(child);
  while (!readFileSync(`/proc/${child.pid}/cmdline`, 'utf8').startsWith(`${argv0}\0`)) await sleep(5);
  return child;
}

async function killProcessAndWait(child: ChildProcess | undefined): Promise<void> {
  const ended = new Promise((resolve) => child?.once('exit', resolve));
  child?.kill('SIGKILL');
  await ended;
}

describe.skipIf(!requireTool('flock'))('ocf:kp2pcm:track with a process', () => {
  it.each(['gawk', 'mawk'])('matches a process by its name, command or arguments with %s', async (awk) => {
    if (!requireTool(awk)) return;
    sandbox.writeExecutable('bin/awk', `#!/bin/sh\nexec ${awk} "$@"\n`);
    const script = ['-c', 'read -r; exit'];
    await startDummyProcess(uniqueProcessName, 'one', 'two');
    const matchCases: readonly (readonly [argv: readonly string[], match: string, isFound: boolean])[] = [
      [[uniqueProcessName], 'command', true],
      [[`${uniqueProcessName}x`], 'command', false],
      [[uniqueProcessName.slice(0, -1)], 'command', false],
      [[uniqueProcessName, 'other'], 'command', true],
      [[uniqueProcessName], 'exact', false],
      [[uniqueProcessName, ...script, 'one', 'two'], 'exact', true],
      [[uniqueProcessName, ...script, 'one'], 'exact', false],
      [[uniqueProcessName, ...script, 'one'], 'partial', true],
      [[uniqueProcessName, ...script, 'on'], 'partial', false],
      [[uniqueProcessName, ...script, 'on'], 'initial', true],
      [[uniqueProcessName, ...script, 'two'], 'initial', false],
      [[uniqueProcessName, ...script, 'one', 'two', 'three'], 'initial', false],
      [[uniqueProcessName], 'partial', true],
      // The mode `name` compares the kernel's process name. That is the name of the executable (bash), not argv[0].
      [[uniqueProcessName], 'name', false],
      [['bash'], 'name', true],
    ];
    for (const [index, [argv, match]] of matchCases.entries())
      sandbox.startResource(`${index}`, { process: joinAsShellWords(argv), match });
    for (const [index, [, , isFound]] of matchCases.entries())
      await sandbox.waitForAttributeHistory(`${index}`, [isFound ? '0' : '1']);
  });

  it.each(['/bin/sh', '/bin/bash'])(
    'finds a process with hostile arguments, and notices its exit, when it runs in %s',
    async (shell) => {
      for (const [index, text] of hostileTexts.entries()) {
        await startDummyProcess(`${text}${uniqueProcessName}`, text, '');
        const argv = [`${text}${uniqueProcessName}`, '-c', 'read -r; exit', text, ''];
        sandbox.startResource(`${index}`, { process: joinAsShellWords(argv), match: 'exact' }, shell);
      }
      for (const index of hostileTexts.keys()) await sandbox.waitForAttributeHistory(`${index}`, ['0']);
      for (const child of started) await killProcessAndWait(child);
      for (const index of hostileTexts.keys()) await sandbox.waitForAttributeHistory(`${index}`, ['0', '1']);
    },
  );

  it('fails the check if the number of processes is below quorum or above quorum_max', async () => {
    sandbox.startResource('a', {
      process: uniqueProcessName,
      match: 'command',
      quorum: '2',
      quorum_max: '3',
    });
    sandbox.startResource('none', {
      process: uniqueProcessName,
      match: 'command',
      quorum: '0',
      quorum_max: '0',
    });
    await sandbox.waitForAttributeHistory('a', ['1']);
    await sandbox.waitForAttributeHistory('none', ['0']);
    await startDummyProcess(uniqueProcessName);
    await sandbox.waitForAttributeHistory('none', ['0', '1']);
    await startDummyProcess(uniqueProcessName);
    await sandbox.waitForAttributeHistory('a', ['1', '0']);
    await startDummyProcess(uniqueProcessName);
    await startDummyProcess(uniqueProcessName);
    await sandbox.waitForAttributeHistory('a', ['1', '0', '1']);
    await killProcessAndWait(started[0]);
    await sandbox.waitForAttributeHistory('a', ['1', '0', '1', '0']);
    await killProcessAndWait(started[1]);
    await killProcessAndWait(started[2]);
    await sandbox.waitForAttributeHistory('a', ['1', '0', '1', '0', '1']);
  });

  it('applies terminate_delay and fork_delay, but reports the first process at once', async () => {
    const parameters = {
      process: uniqueProcessName,
      match: 'command',
      terminate_delay: '0.6',
      fork_delay: '600',
    };
    sandbox.startResource('a', parameters);
    sandbox.startResource('two', { ...parameters, quorum: '2' });
    await sandbox.waitForAttributeHistory('a', ['1']);
    const child = await startDummyProcess(uniqueProcessName);
    await sandbox.waitForAttributeHistory('a', ['1', '0']);
    await startDummyProcess(uniqueProcessName);
    sandbox.monitorAndWaitForCheck('two');
    const ended = Date.now();
    await killProcessAndWait(child);
    await killProcessAndWait(started[1]);
    await sandbox.waitForAttributeHistory('a', ['1', '0', '1']);
    expect(Date.now() - ended).toBeGreaterThan(500);
    expect(sandbox.getAttributeHistory('kp_two')).toEqual(['1']);
  });

  it('ignores an exit if the process is back before terminate_delay has passed', async () => {
    const child = await startDummyProcess(uniqueProcessName);
    sandbox.startResource('a', { process: uniqueProcessName, match: 'command', terminate_delay: '4' });
    // Track the same process without a delay in resource `b`. Its attribute shows when the agent has noticed each
    // change.
    sandbox.startResource('b', { process: uniqueProcessName, match: 'command' });
    for (const name of ['a', 'b']) await sandbox.waitForAttributeHistory(name, ['0']);
    await killProcessAndWait(child);
    sandbox.monitorAndWaitForCheck('a');
    await sandbox.waitForAttributeHistory('b', ['0', '1']);
    const next = await startDummyProcess(uniqueProcessName);
    await sandbox.waitForAttributeHistory('b', ['0', '1', '0']);
    sandbox.monitorAndWaitForCheck('a');
    const ended = Date.now();
    await killProcessAndWait(next);
    await sandbox.waitForAttributeHistory('a', ['0', '1']);
    expect(Date.now() - ended).toBeGreaterThan(3900);
  });
});
