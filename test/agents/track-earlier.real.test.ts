import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { requireTool } from '../require-tool.ts';
import { statuses } from './agent-stage.ts';
import { TrackingStage } from './tracking-stage.ts';
import { readOrEmpty } from './watching-process.ts';

let stage: TrackingStage;
beforeEach(() => {
  stage = new TrackingStage();
});
afterEach(() => stage.close());

const slowMonitor = { CRM_meta_interval: '30000' };

describe.skipIf(!requireTool('flock'))('ocf:kp2pcm:track in a cluster of an earlier release', () => {
  it('repeats a command at its `interval` between the monitors, until its stop', async () => {
    const parameters = { command: stage.program('check', '#!/bin/sh\nexit 0\n'), interval: '0.1', fall: '3' };
    stage.start('a', parameters);
    stage.of('monitor', 'a', { ...parameters, ...slowMonitor });
    stage.program('check', '#!/bin/sh\nexit 1\n');
    await expect.poll(() => stage.attributes('kp_a')).toEqual(['0', '1']);
    const repeats = (pid: string) =>
      readOrEmpty(`/proc/${pid}/cmdline`).includes(`${stage.folder}/track\0repeat`);
    stage.of('stop', 'a');
    await expect.poll(() => readdirSync('/proc').filter(repeats)).toEqual([]);
  });

  it('reads a file between the monitors', async () => {
    const file = join(stage.folder, 'drain');
    stage.start('a', { file });
    stage.of('monitor', 'a', { file, ...slowMonitor });
    writeFileSync(file, '7');
    await expect.poll(() => stage.attributes('kp_a')).toEqual(['0', '7']);
  });

  it('takes over each resource from the old watcher, which ends after the last one', async () => {
    const folder = join(stage.stateFolder, 'kp2pcm/track');
    mkdirSync(folder, { recursive: true });
    for (const name of ['a', 'b']) writeFileSync(join(folder, name), 'kind\0interface\0');
    const monitor = (name: string) => stage.of('monitor', name, { interface: 'lo', ...slowMonitor });
    expect(monitor('a')).toEqual({ status: statuses.running, log: '' });
    expect(['a', 'b'].map((name) => readOrEmpty(join(folder, name)) !== '')).toEqual([false, true]);
    expect(monitor('b')).toEqual({ status: statuses.running, log: '' });
    expect([existsSync(folder), stage.watcher]).toEqual([false, undefined]);
    await expect.poll(() => stage.attributes('kp_b')).toHaveLength(1);
  });

  it('continues from the state file of 0.2.0', async () => {
    mkdirSync(stage.stateFolder);
    writeFileSync(join(stage.stateFolder, 'track-a.state'), 'good 0\n');
    const monitored = stage.of('monitor', 'a', { command: '/bin/false', CRM_meta_interval: '2000' });
    expect(monitored.status).toBe(statuses.running);
    await expect.poll(() => stage.attributes('kp_a')).toEqual(['1']);
  });
});
