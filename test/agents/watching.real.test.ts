import { spawn, spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { requireTool } from '../require-tool.ts';
import { statuses } from './agent-stage.ts';
import { TrackingStage } from './tracking-stage.ts';
import { isWatcher } from './watching-process.ts';

let stage: TrackingStage;
beforeEach(() => {
  stage = new TrackingStage();
  stage.installWatcher();
});
afterEach(() => stage.close());

const check = { interface: 'lo' };
const monitor = () => stage.of('monitor', 'a', { ...check, CRM_meta_interval: '30000' });

/** Returns the PIDs of all watcher.py processes of this test, including any that the heartbeat file no longer names. */
function running(): number[] {
  return readdirSync('/proc')
    .filter((pid) => isWatcher(pid, stage.stateFolder))
    .map(Number);
}

async function killWatcher(): Promise<void> {
  const pid = stage.watcher;
  if (pid === undefined) throw new Error('no watcher runs');
  process.kill(pid, 'SIGKILL');
  await expect.poll(running).toEqual([]);
}

describe.skipIf(!requireTool('python3'))('the watcher', () => {
  it('is replaced at the next monitor when it has been killed or hangs, and never runs twice', async () => {
    stage.start('a', check);
    const first = stage.watcher ?? 0;
    expect(monitor()).toEqual({ status: statuses.running, log: '' });
    expect(stage.watcher).toBe(first);
    await killWatcher();
    expect(monitor()).toEqual({ status: statuses.running, log: '' });
    const second = stage.watcher ?? Number.NaN;
    expect(second).not.toBe(first);
    process.kill(second, 'SIGSTOP');
    // Write a very old timestamp into the heartbeat file, so that the watcher appears to hang.
    writeFileSync(join(stage.stateFolder, 'kp2pcm/heartbeat'), `${second} 0\n`);
    expect(monitor()).toEqual({ status: statuses.running, log: '' });
    expect(running()).toEqual([stage.watcher]);
    expect(stage.watcher).not.toBe(second);
  });

  it('is one, whoever calls for it at the same time', async () => {
    stage.start('a', check);
    await killWatcher();
    const calls = `for i in 1 2 3 4 5 6 7 8; do /bin/sh ${stage.folder}/track watch & done; wait`;
    const { status } = spawnSync('sh', ['-c', calls], {
      env: { ...process.env, HA_RSCTMP: stage.stateFolder },
    });
    expect([status, running()]).toEqual([0, [stage.watcher]]);
  });

  it('is not taken for another process that has its number by now', async () => {
    stage.start('a', check);
    await killWatcher();
    const other = spawn('sleep', ['60']);
    try {
      writeFileSync(join(stage.stateFolder, 'kp2pcm/heartbeat'), `${other.pid} 0\n`);
      expect(monitor().status).toBe(statuses.running);
      expect(stage.watcher).toBeGreaterThan(0);
      expect(readFileSync(`/proc/${other.pid}/stat`, 'utf8')).toMatch(/\) S /);
    } finally {
      other.kill('SIGKILL');
    }
  });

  it('ends when nothing needs it any more, or its folder is taken away', async () => {
    stage.start('a', check);
    stage.of('stop', 'a');
    await expect.poll(running).toEqual([]);
    stage.start('a', check);
    expect(running()).toHaveLength(1);
    rmSync(stage.stateFolder, { recursive: true });
    await expect.poll(running).toEqual([]);
  });

  it('is not started where it is not installed, as in the standard profile', () => {
    rmSync(join(stage.folder, 'watcher.py'));
    stage.start('a', check);
    expect([running(), stage.attributes('kp_a').length]).toEqual([[], 1]);
  });

  it('ends when its file is removed, and runs the new file after an update', async () => {
    stage.start('a', check);
    const program = join(stage.folder, 'watcher.py');
    const marking = `    os.chdir("/")\n    open("${stage.record}", "w").write("new\\n")\n`;
    stage.program('watcher.py', readFileSync(program, 'utf8').replace('    os.chdir("/")\n', marking));
    expect(stage.recorded(1)).toEqual(['new']);
    await expect.poll(() => stage.watcher).toBeDefined();
    rmSync(program);
    await expect.poll(running).toEqual([]);
  });

  it('lets the agent send the state of a link again when the attribute daemon has ended', async () => {
    const attrd = spawn(stage.program('pacemaker-attrd', '#!/bin/sh\nread -r _\n'));
    stage.program('bin/pidof', `#!/bin/sh\necho ${attrd.pid}\n`);
    stage.start('a', { interface: 'kp2pcm-none' });
    expect(stage.attributes('kp_a')).toEqual(['1']);
    stage.program('bin/pidof', '#!/bin/sh\nexit 1\n');
    attrd.stdin.end();
    await expect.poll(() => stage.attributes('kp_a')).toEqual(['1', '1']);
  });
});

interface Beliefs {
  readonly isOn?: string;
  readonly isManaged?: boolean;
  readonly maintenance?: 'node' | 'cluster';
  readonly leader?: string;
}

/**
 * Installs stubs of the Pacemaker tools that report the given cluster status to the watcher. Returns the crm_resource
 * and attrd_updater commands that the watcher runs in response.
 */
async function askedFor(beliefs: Beliefs): Promise<string[]> {
  const { isOn = 'lb1', isManaged = true, maintenance, leader = 'S_IDLE' } = beliefs;
  const file = (name: string) => join(stage.folder, name);
  const cluster = `<pacemaker-result><summary><current_dc present="true" name="lb2"/>
<cluster_options maintenance-mode="${maintenance === 'cluster'}"/></summary>
<nodes><node name="lb1" online="true" maintenance="${maintenance === 'node'}"/><node name="lb2" online="true" maintenance="false"/></nodes>
<resources><group id="g"><resource id="vip" resource_agent="ocf:kp2pcm:vip" managed="${isManaged}">
${isOn && `<node name="${isOn}" id="1"/>`}</resource></group></resources></pacemaker-result>`;
  writeFileSync(file('cluster.new'), cluster);
  const record = `echo "$(basename "$0") $*" >>${file('asked')}`;
  stage.program('bin/crmadmin', `#!/bin/sh\necho "Controller on $2 in state ${leader}: ok"\n`);
  stage.program('bin/crm_resource', `#!/bin/sh\n${record}\n`);
  stage.program('bin/attrd_updater', `#!/bin/sh\n${record}\n`);
  stage.program('bin/crm_mon', `#!/bin/sh\necho >>${file('looks')}\ncat ${file('cluster.new')}\n`);
  // Discard the commands from the watcher's first two crm_mon queries, because a query may have started with the
  // previous cluster status.
  for (const looks of [2, 4]) {
    for (const name of ['asked', 'looks']) writeFileSync(file(name), '');
    await expect.poll(() => readFileSync(file('looks'), 'utf8').length).toBeGreaterThanOrEqual(looks);
  }
  return [...new Set(readFileSync(file('asked'), 'utf8').split('\n').slice(0, -1))].sort();
}

describe.skipIf(!requireTool('python3'))('what Pacemaker believes of a node', () => {
  const state = () => join(stage.stateFolder, 'vip-vip.state');
  const refresh = 'crm_resource --refresh --resource vip --node lb1';

  beforeEach(() => {
    mkdirSync(stage.stateFolder);
    writeFileSync(state(), '\nOCF_RESOURCE_INSTANCE=vip\nAGENT=/bin/true\n');
    stage.start('a', check);
  });

  it('is put right when it stays wrong: an address that runs or does not', async () => {
    expect(await askedFor({})).toEqual([]);
    expect(await askedFor({ isOn: 'lb2' })).toEqual([refresh]);
    expect(await askedFor({ isOn: '' })).toEqual([refresh]);
    rmSync(state());
    expect(await askedFor({ isOn: 'lb2' })).toEqual([]);
    expect(await askedFor({})).toEqual([refresh]);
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
