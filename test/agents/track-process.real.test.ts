import { type ChildProcess, spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { joinAsShellWords } from '../../src/mapping/script-arguments.ts';
import { hostileTexts } from '../emit/sample-plans.ts';
import { requireTool } from '../require-tool.ts';
import { TrackingStage } from './tracking-stage.ts';

let stage: TrackingStage;
const started: ChildProcess[] = [];
/** A process name that no other process on this machine uses. */
const own = `kp2pcm-${process.pid}`;

beforeEach(() => {
  stage = new TrackingStage();
});

afterEach(() => {
  for (const child of started.splice(0)) child.kill('SIGKILL');
  stage.close();
});

/**
 * Starts an idle bash process for the agent to track. Its command line begins with `argv0` and ends with the given
 * arguments.
 */
async function run(argv0: string, ...words: string[]): Promise<ChildProcess> {
  // Use `bash -c` as the dummy process, because it accepts any extra arguments and keeps them in its command line.
  const script = 'read -r; exit';
  const child = spawn('/bin/bash', ['-c', script, ...words], { argv0, stdio: ['pipe', 'ignore', 'ignore'] });
  started.push(child);
  while (!readFileSync(`/proc/${child.pid}/cmdline`, 'utf8').startsWith(`${argv0}\0`)) await sleep(5);
  return child;
}

async function end(child: ChildProcess | undefined): Promise<void> {
  const ended = new Promise((resolve) => child?.once('exit', resolve));
  child?.kill('SIGKILL');
  await ended;
}

describe.skipIf(!requireTool('flock'))('ocf:kp2pcm:track with a process', () => {
  it.each(['gawk', 'mawk'])('compares the kernel’s name, the command, or the arguments: %s', async (awk) => {
    if (!requireTool(awk)) return;
    stage.program('bin/awk', `#!/bin/sh\nexec ${awk} "$@"\n`);
    const script = ['-c', 'read -r; exit'];
    await run(own, 'one', 'two');
    const compared: readonly (readonly [argv: readonly string[], match: string, isFound: boolean])[] = [
      [[own], 'command', true],
      [[`${own}x`], 'command', false],
      [[own.slice(0, -1)], 'command', false],
      [[own, 'other'], 'command', true],
      [[own], 'exact', false],
      [[own, ...script, 'one', 'two'], 'exact', true],
      [[own, ...script, 'one'], 'exact', false],
      [[own, ...script, 'one'], 'partial', true],
      [[own, ...script, 'on'], 'partial', false],
      [[own, ...script, 'on'], 'initial', true],
      [[own, ...script, 'two'], 'initial', false],
      [[own, ...script, 'one', 'two', 'three'], 'initial', false],
      [[own], 'partial', true],
      // The mode `name` compares the kernel's process name. That is the name of the executable (bash), not argv[0].
      [[own], 'name', false],
      [['bash'], 'name', true],
    ];
    for (const [place, [argv, match]] of compared.entries())
      stage.start(`${place}`, { process: joinAsShellWords(argv), match });
    for (const [place, [, , isFound]] of compared.entries())
      await stage.told(`${place}`, [isFound ? '0' : '1']);
  });

  it.each(['/bin/sh', '/bin/bash'])('finds any words, and notices their end: %s', async (shell) => {
    for (const [place, text] of hostileTexts.entries()) {
      await run(`${text}${own}`, text, '');
      const argv = [`${text}${own}`, '-c', 'read -r; exit', text, ''];
      stage.start(`${place}`, { process: joinAsShellWords(argv), match: 'exact' }, shell);
    }
    for (const place of hostileTexts.keys()) await stage.told(`${place}`, ['0']);
    for (const child of started) await end(child);
    for (const place of hostileTexts.keys()) await stage.told(`${place}`, ['0', '1']);
  });

  it('wants enough to run, and not too many', async () => {
    stage.start('a', { process: own, match: 'command', quorum: '2', quorum_max: '3' });
    stage.start('none', { process: own, match: 'command', quorum: '0', quorum_max: '0' });
    await stage.told('a', ['1']);
    await stage.told('none', ['0']);
    await run(own);
    await stage.told('none', ['0', '1']);
    await run(own);
    await stage.told('a', ['1', '0']);
    await run(own);
    await run(own);
    await stage.told('a', ['1', '0', '1']);
    await end(started[0]);
    await stage.told('a', ['1', '0', '1', '0']);
    await end(started[1]);
    await end(started[2]);
    await stage.told('a', ['1', '0', '1', '0', '1']);
  });

  it('waits after ends and forks as long as it is told, but not for the first process', async () => {
    const parameters = { process: own, match: 'command', terminate_delay: '0.6', fork_delay: '600' };
    stage.start('a', parameters);
    stage.start('two', { ...parameters, quorum: '2' });
    await stage.told('a', ['1']);
    const child = await run(own);
    await stage.told('a', ['1', '0']);
    await run(own);
    stage.check('two');
    const ended = Date.now();
    await end(child);
    await end(started[1]);
    await stage.told('a', ['1', '0', '1']);
    expect(Date.now() - ended).toBeGreaterThan(500);
    expect(stage.attributes('kp_two')).toEqual(['1']);
  });

  it('forgets a change that does not last', async () => {
    const child = await run(own);
    stage.start('a', { process: own, match: 'command', terminate_delay: '4' });
    // Track the same process without a delay in resource `b`. Its attribute shows when the agent has noticed each
    // change.
    stage.start('b', { process: own, match: 'command' });
    for (const name of ['a', 'b']) await stage.told(name, ['0']);
    await end(child);
    stage.check('a');
    await stage.told('b', ['0', '1']);
    const next = await run(own);
    await stage.told('b', ['0', '1', '0']);
    stage.check('a');
    const ended = Date.now();
    await end(next);
    await stage.told('a', ['0', '1']);
    expect(Date.now() - ended).toBeGreaterThan(3900);
  });
});
