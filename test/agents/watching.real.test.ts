import { spawn, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { requireTool } from '../require-tool.ts';
import { statuses } from './agent-stage.ts';
import { TrackingStage } from './tracking-stage.ts';

let stage: TrackingStage;
beforeEach(() => {
  stage = new TrackingStage();
});
afterEach(() => stage.close());

const check = { command: '/bin/true', interval: '100' };
const monitor = () => stage.of('monitor', 'a', { ...check, CRM_meta_interval: '30000' });

/** All processes that run the program, also one that nobody knows any more. */
function running(): number[] {
  const isOurs = (pid: string) => {
    try {
      return readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes(`${stage.stateFolder}/kp2pcm/watch.py`);
    } catch {
      return false;
    }
  };
  return readdirSync('/proc').filter(isOurs).map(Number);
}

describe.skipIf(!requireTool('python3'))('the process that looks after all that is tracked', () => {
  it('is replaced at the next monitor when it has been killed or hangs, and never runs twice', async () => {
    stage.start('a', check);
    await stage.told('a', ['0']);
    const first = stage.watching ?? 0;
    expect(monitor()).toEqual({ status: statuses.running, log: '' });
    expect(stage.watching).toBe(first);
    process.kill(first, 'SIGKILL');
    expect(monitor()).toEqual({ status: statuses.running, log: '' });
    const second = stage.watching ?? 0;
    expect(second).not.toBe(first);
    await stage.told('a', ['0', '0']);
    process.kill(second, 'SIGSTOP');
    // As if it had said nothing for long.
    writeFileSync(join(stage.stateFolder, 'kp2pcm/alive'), `${second} 0\n`);
    expect(monitor()).toEqual({ status: statuses.running, log: '' });
    expect(running()).toEqual([stage.watching]);
    expect(stage.watching).not.toBe(second);
    await stage.told('a', ['0', '0', '0']);
  });

  it('is one, whoever calls for it at the same time', async () => {
    stage.start('a', check);
    process.kill(stage.watching ?? 0, 'SIGKILL');
    const calls = `for i in 1 2 3 4 5 6 7 8; do /bin/sh ${stage.folder}/track watch & done; wait`;
    const { status } = spawnSync('sh', ['-c', calls], {
      env: { ...process.env, HA_RSCTMP: stage.stateFolder },
    });
    expect([status, running()]).toEqual([0, [stage.watching]]);
  });

  it('is not taken for another process that has its number by now', async () => {
    stage.start('a', check);
    process.kill(stage.watching ?? 0, 'SIGKILL');
    const other = spawn('sleep', ['60']);
    try {
      writeFileSync(join(stage.stateFolder, 'kp2pcm/alive'), `${other.pid} 0\n`);
      expect(monitor().status).toBe(statuses.running);
      expect(stage.watching).toBeGreaterThan(0);
      expect(readFileSync(`/proc/${other.pid}/stat`, 'utf8')).toMatch(/\) S /);
    } finally {
      other.kill('SIGKILL');
    }
  });

  it('ends when nothing needs it any more, or its folder is taken away', async () => {
    stage.start('a', check);
    await stage.told('a', ['0']);
    stage.of('stop', 'a');
    await stage.told('a', ['0', 'gone']);
    await expect.poll(running).toEqual([]);
    stage.start('a', check);
    expect(running()).toHaveLength(1);
    rmSync(stage.stateFolder, { recursive: true });
    await expect.poll(running).toEqual([]);
  });

  it('tells what it could not tell, without asking all the time', async () => {
    const tries = join(stage.folder, 'tries');
    const updater = readFileSync(join(stage.folder, 'bin/attrd_updater'), 'utf8');
    stage.program('bin/attrd_updater', `#!/bin/sh\necho >>${tries}\nexit 1\n`);
    for (const name of ['a', 'b', 'c']) stage.start(name, check);
    await expect.poll(() => existsSync(tries) && readFileSync(tries, 'utf8').length).toBeGreaterThan(1);
    const begun = Date.now();
    const { length } = readFileSync(tries, 'utf8');
    await new Promise((resolve) => setTimeout(resolve, 500));
    expect(readFileSync(tries, 'utf8').length - length).toBeLessThan(1 + (Date.now() - begun) / 1000);
    stage.program('bin/attrd_updater', updater);
    for (const name of ['a', 'b', 'c']) await stage.told(name, ['0']);
  });
});

interface Beliefs {
  readonly attribute?: string;
  readonly isOn?: string;
  readonly isManaged?: boolean;
  readonly maintenance?: 'node' | 'cluster';
  readonly leader?: string;
}

/** Lets Pacemaker believe something of lb1, whose only address is `vip`, and returns what it is asked for then. */
async function askedFor(beliefs: Beliefs): Promise<string[]> {
  const { attribute = '0', isOn = 'lb1', isManaged = true, maintenance, leader = 'S_IDLE' } = beliefs;
  const file = (name: string) => join(stage.folder, name);
  const cluster = `<pacemaker-result><summary><current_dc present="true" name="lb2"/>
<cluster_options maintenance-mode="${maintenance === 'cluster'}"/></summary>
<nodes><node name="lb1" online="true" maintenance="${maintenance === 'node'}"/><node name="lb2" online="true" maintenance="false"/></nodes>
<resources><group id="g"><resource id="vip" resource_agent="ocf:kp2pcm:vip" managed="${isManaged}">
${isOn && `<node name="${isOn}" id="1"/>`}</resource></group></resources>
<node_attributes><node name="lb1">${attribute && `<attribute name="kp_a" value="${attribute}"/>`}</node></node_attributes></pacemaker-result>`;
  writeFileSync(file('cluster.new'), cluster);
  const record = `echo "$(basename "$0") $*" >>${file('asked')}`;
  stage.program('bin/crmadmin', `#!/bin/sh\necho "Controller on $2 in state ${leader}: ok"\n`);
  stage.program('bin/crm_resource', `#!/bin/sh\n${record}\n`);
  stage.program('bin/attrd_updater', `#!/bin/sh\n${record}\n`);
  stage.program('bin/crm_mon', `#!/bin/sh\necho >>${file('looks')}\ncat ${file('cluster.new')}\n`);
  // A look may have begun with what was there before.
  for (const looks of [2, 4]) {
    for (const name of ['asked', 'looks']) writeFileSync(file(name), '');
    await expect.poll(() => readFileSync(file('looks'), 'utf8').length).toBeGreaterThanOrEqual(looks);
  }
  return [...new Set(readFileSync(file('asked'), 'utf8').split('\n').slice(0, -1))].sort();
}

describe.skipIf(!requireTool('python3'))('what Pacemaker believes of a node', () => {
  const state = () => join(stage.stateFolder, 'vip-vip.state');
  const refresh = 'crm_resource --refresh --resource vip --node lb1';

  beforeEach(async () => {
    mkdirSync(stage.stateFolder);
    writeFileSync(state(), '\nOCF_RESOURCE_INSTANCE=vip\nAGENT=/bin/true\n');
    stage.start('a', check);
    await stage.told('a', ['0']);
  });

  it('is put right when it stays wrong: a lost attribute, an address that runs or does not', async () => {
    expect(await askedFor({})).toEqual([]);
    expect(await askedFor({ attribute: '' })).toEqual([
      'attrd_updater --refresh',
      'attrd_updater -n kp_a -U 0 -d 0',
    ]);
    expect(await askedFor({ isOn: 'lb2' })).toEqual([refresh]);
    expect(await askedFor({ isOn: '' })).toEqual([refresh]);
    rmSync(state());
    expect(await askedFor({ isOn: 'lb2' })).toEqual([]);
    expect(await askedFor({})).toEqual([refresh]);
  });

  it('keeps the attribute of a resource that has been stopped as long as a transition runs', async () => {
    await askedFor({ leader: 'S_TRANSITION_ENGINE' });
    stage.of('stop', 'a');
    const asked = () => readFileSync(join(stage.folder, 'asked'), 'utf8');
    await new Promise((resolve) => setTimeout(resolve, 2000));
    expect(asked()).toBe('');
    stage.program('bin/crmadmin', '#!/bin/sh\necho S_IDLE\n');
    await expect.poll(asked).toContain('attrd_updater -n kp_a -D');
  });

  it('is left alone in maintenance, while a transition runs, and where the address is not managed', async () => {
    const wrong = { isOn: 'lb2' };
    expect(await askedFor({ ...wrong, maintenance: 'cluster' })).toEqual([]);
    expect(await askedFor({ ...wrong, maintenance: 'node' })).toEqual([]);
    expect(await askedFor({ ...wrong, leader: 'S_TRANSITION_ENGINE' })).toEqual([]);
    expect(await askedFor({ ...wrong, isManaged: false })).toEqual([]);
    expect(await askedFor(wrong)).toEqual([refresh]);
  });
});
