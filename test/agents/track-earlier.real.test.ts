import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { requireTool } from '../require-tool.ts';
import { ocfStatuses } from './agent-sandbox.ts';
import { TrackAgentSandbox } from './track-agent-sandbox.ts';
import { readFileOrEmpty } from './watching-process.ts';

let sandbox: TrackAgentSandbox;
beforeEach(() => {
  sandbox = new TrackAgentSandbox();
});
afterEach(() => sandbox.close());

const slowMonitor = { CRM_meta_interval: '30000' };

describe.skipIf(!requireTool('flock'))('ocf:kp2pcm:track in a cluster of an earlier release', () => {
  it('repeats a command at its `interval` between the monitors, until its stop', async () => {
    const parameters = {
      command: sandbox.writeExecutable('check', '#!/bin/sh\nexit 0\n'),
      interval: '0.1',
      fall: '3',
    };
    sandbox.startResource('a', parameters);
    sandbox.runResourceAction('monitor', 'a', { ...parameters, ...slowMonitor });
    sandbox.writeExecutable('check', '#!/bin/sh\nexit 1\n');
    await expect.poll(() => sandbox.getAttributeHistory('kp_a')).toEqual(['0', '1']);
    const isRepeatProcess = (pid: string) =>
      readFileOrEmpty(`/proc/${pid}/cmdline`).includes(`${sandbox.folder}/track\0repeat`);
    sandbox.runResourceAction('stop', 'a');
    await expect.poll(() => readdirSync('/proc').filter(isRepeatProcess)).toEqual([]);
  });

  it('notices a change of a tracked file between two monitors', async () => {
    const file = join(sandbox.folder, 'drain');
    sandbox.startResource('a', { file });
    sandbox.runResourceAction('monitor', 'a', { file, ...slowMonitor });
    writeFileSync(file, '7');
    await expect.poll(() => sandbox.getAttributeHistory('kp_a')).toEqual(['0', '7']);
  });

  it('takes over each resource from the old watcher, which ends after the last one', async () => {
    const folder = join(sandbox.stateFolder, 'kp2pcm/track');
    mkdirSync(folder, { recursive: true });
    for (const name of ['a', 'b']) writeFileSync(join(folder, name), 'kind\0interface\0');
    const monitor = (name: string) =>
      sandbox.runResourceAction('monitor', name, { interface: 'lo', ...slowMonitor });
    expect(monitor('a')).toEqual({ status: ocfStatuses.running, log: '' });
    expect(['a', 'b'].map((name) => readFileOrEmpty(join(folder, name)) !== '')).toEqual([false, true]);
    expect(monitor('b')).toEqual({ status: ocfStatuses.running, log: '' });
    expect([existsSync(folder), sandbox.watcherPid]).toEqual([false, undefined]);
    await expect.poll(() => sandbox.getAttributeHistory('kp_b')).toHaveLength(1);
  });

  it('continues from the state file of 0.2.0', async () => {
    mkdirSync(sandbox.stateFolder);
    writeFileSync(join(sandbox.stateFolder, 'track-a.state'), 'good 0\n');
    const monitored = sandbox.runResourceAction('monitor', 'a', {
      command: '/bin/false',
      CRM_meta_interval: '2000',
    });
    expect(monitored.status).toBe(ocfStatuses.running);
    await expect.poll(() => sandbox.getAttributeHistory('kp_a')).toEqual(['1']);
  });
});
