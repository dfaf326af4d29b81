import { spawn, spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { requireTool } from '../require-tool.ts';
import { ocfStatuses } from './agent-sandbox.ts';
import { TrackAgentSandbox } from './track-agent-sandbox.ts';
import { isSessionLeader, isSleeping, isWatcherProcess } from './watching-process.ts';

let sandbox: TrackAgentSandbox;
beforeEach(() => {
  sandbox = new TrackAgentSandbox();
  sandbox.installWatcher();
});
afterEach(() => sandbox.close());

const trackParameters = { interface: 'lo' };
const runMonitorAction = () =>
  sandbox.runResourceAction('monitor', 'a', { ...trackParameters, CRM_meta_interval: '30000' });

/** Returns the PIDs of all watcher.py processes of this test, including any that the heartbeat file no longer names. */
function listWatcherPids(): number[] {
  return readdirSync('/proc')
    .filter((pid) => isWatcherProcess(pid, sandbox.stateFolder) && isSessionLeader(pid))
    .map(Number);
}

async function killWatcher(): Promise<void> {
  const pid = sandbox.watcherPid;
  if (pid === undefined) throw new Error('no watcher runs');
  process.kill(pid, 'SIGKILL');
  await expect.poll(listWatcherPids).toEqual([]);
}

describe.skipIf(!requireTool('python3'))('the watcher', () => {
  it('is replaced at the next monitor when it has been killed or hangs, and never runs twice', async () => {
    sandbox.startResource('a', trackParameters);
    const first = sandbox.watcherPid ?? 0;
    expect(runMonitorAction()).toEqual({ status: ocfStatuses.running, log: '' });
    expect(sandbox.watcherPid).toBe(first);
    await killWatcher();
    expect(runMonitorAction()).toEqual({ status: ocfStatuses.running, log: '' });
    const second = sandbox.watcherPid ?? Number.NaN;
    expect(second).not.toBe(first);
    process.kill(second, 'SIGSTOP');
    // Write a very old timestamp into the heartbeat file, so that the watcher appears to hang.
    writeFileSync(join(sandbox.stateFolder, 'kp2pcm/heartbeat'), `${second} 0\n`);
    expect(runMonitorAction()).toEqual({ status: ocfStatuses.running, log: '' });
    expect(listWatcherPids()).toEqual([sandbox.watcherPid]);
    expect(sandbox.watcherPid).not.toBe(second);
  });

  it('starts only once if several agents start it at the same time', async () => {
    sandbox.startResource('a', trackParameters);
    await killWatcher();
    const start = `python3 -IS ${sandbox.folder}/watcher.py start ${sandbox.stateFolder} lb1 </dev/null`;
    const calls = `for i in 1 2 3 4 5 6 7 8; do ${start} & done; wait`;
    const { status } = spawnSync('sh', ['-c', calls], {
      env: { ...process.env, HA_RSCTMP: sandbox.stateFolder },
    });
    expect([status, listWatcherPids()]).toEqual([0, [sandbox.watcherPid]]);
  });

  it('is restarted, and an unrelated process that has reused its PID is left alone', async () => {
    sandbox.startResource('a', trackParameters);
    await killWatcher();
    const other = spawn('sleep', ['60']);
    try {
      writeFileSync(join(sandbox.stateFolder, 'kp2pcm/heartbeat'), `${other.pid} 0\n`);
      expect(runMonitorAction().status).toBe(ocfStatuses.running);
      expect(sandbox.watcherPid).toBeGreaterThan(0);
      await expect.poll(() => isSleeping(`${other.pid}`)).toBe(true);
    } finally {
      other.kill('SIGKILL');
    }
  });

  it('exits when the last resource stops, or when its state directory is deleted', async () => {
    sandbox.startResource('a', trackParameters);
    sandbox.runResourceAction('stop', 'a');
    await expect.poll(listWatcherPids).toEqual([]);
    sandbox.startResource('a', trackParameters);
    expect(listWatcherPids()).toHaveLength(1);
    // An agent that the watcher has started may still create a file while the directory is deleted.
    rmSync(sandbox.stateFolder, { recursive: true, maxRetries: 5 });
    await expect.poll(listWatcherPids).toEqual([]);
  });

  it('is not started if watcher.py is not installed, as in the standard profile', () => {
    rmSync(join(sandbox.folder, 'watcher.py'));
    sandbox.startResource('a', trackParameters);
    expect([listWatcherPids(), sandbox.getAttributeHistory('kp_a').length]).toEqual([[], 1]);
  });

  it('exits when its file is removed, and runs the new file after an update', async () => {
    sandbox.startResource('a', trackParameters);
    const program = join(sandbox.folder, 'watcher.py');
    const marking = `    os.chdir("/")\n    open("${sandbox.record}", "w").write("new\\n")\n`;
    sandbox.writeExecutable(
      'watcher.py',
      readFileSync(program, 'utf8').replace('    os.chdir("/")\n', marking),
    );
    expect(sandbox.waitForFirstLines(1)).toEqual(['new']);
    await expect.poll(() => sandbox.watcherPid).toBeDefined();
    rmSync(program);
    await expect.poll(listWatcherPids).toEqual([]);
  });

  it('makes the agent send the state of a link again after pacemaker-attrd has exited', async () => {
    const attrd = spawn(sandbox.writeExecutable('pacemaker-attrd', '#!/bin/sh\nread -r _\n'));
    sandbox.writeExecutable('bin/pidof', `#!/bin/sh\necho ${attrd.pid}\n`);
    sandbox.startResource('a', { interface: 'kp2pcm-none' });
    expect(sandbox.getAttributeHistory('kp_a')).toEqual(['1']);
    sandbox.writeExecutable('bin/pidof', '#!/bin/sh\nexit 1\n');
    attrd.stdin.end();
    await expect.poll(() => sandbox.getAttributeHistory('kp_a')).toEqual(['1', '1']);
  });
});

interface StubClusterStatus {
  readonly isOn?: string;
  readonly isManaged?: boolean;
  readonly maintenance?: 'node' | 'cluster';
  readonly controllerState?: string;
}

/**
 * Installs stubs of the Pacemaker tools that report the given cluster status to the watcher. Returns the crm_resource
 * and attrd_updater commands that the watcher runs in response.
 */
async function recordWatcherCommands(clusterStatus: StubClusterStatus): Promise<string[]> {
  const { isOn = 'lb1', isManaged = true, maintenance, controllerState: leader = 'S_IDLE' } = clusterStatus;
  const file = (name: string) => join(sandbox.folder, name);
  const cluster = `<pacemaker-result><summary><current_dc present="true" name="lb2"/>
<cluster_options maintenance-mode="${maintenance === 'cluster'}"/></summary>
<nodes><node name="lb1" online="true" maintenance="${maintenance === 'node'}"/><node name="lb2" online="true" maintenance="false"/></nodes>
<resources><group id="g"><resource id="vip" resource_agent="ocf:kp2pcm:vip" managed="${isManaged}">
${isOn && `<node name="${isOn}" id="1"/>`}</resource></group></resources></pacemaker-result>`;
  writeFileSync(file('cluster.new'), cluster);
  const record = `echo "$(basename "$0") $*" >>${file('asked')}`;
  sandbox.writeExecutable('bin/crmadmin', `#!/bin/sh\necho "Controller on $2 in state ${leader}: ok"\n`);
  sandbox.writeExecutable('bin/crm_resource', `#!/bin/sh\n${record}\n`);
  sandbox.writeExecutable('bin/attrd_updater', `#!/bin/sh\n${record}\n`);
  sandbox.writeExecutable('bin/crm_mon', `#!/bin/sh\necho >>${file('looks')}\ncat ${file('cluster.new')}\n`);
  // Discard the commands from the watcher's first two crm_mon queries, because a query may have started with the
  // previous cluster status.
  for (const queryCount of [2, 4]) {
    for (const name of ['asked', 'looks']) writeFileSync(file(name), '');
    await expect.poll(() => readFileSync(file('looks'), 'utf8').length).toBeGreaterThanOrEqual(queryCount);
  }
  return [...new Set(readFileSync(file('asked'), 'utf8').split('\n').slice(0, -1))].sort();
}

describe.skipIf(!requireTool('python3'))(
  'if Pacemaker is wrong about whether a VIP runs on the node, the watcher',
  () => {
    const state = () => join(sandbox.stateFolder, 'vip-vip.state');
    const refresh = 'crm_resource --refresh --resource vip --node lb1';

    beforeEach(() => {
      mkdirSync(sandbox.stateFolder);
      writeFileSync(state(), '\nOCF_RESOURCE_INSTANCE=vip\nAGENT=/bin/true\n');
      sandbox.startResource('a', trackParameters);
    });

    it('refreshes the resource, and does nothing while Pacemaker is right', async () => {
      expect(await recordWatcherCommands({})).toEqual([]);
      expect(await recordWatcherCommands({ isOn: 'lb2' })).toEqual([refresh]);
      expect(await recordWatcherCommands({ isOn: '' })).toEqual([refresh]);
      rmSync(state());
      expect(await recordWatcherCommands({ isOn: 'lb2' })).toEqual([]);
      expect(await recordWatcherCommands({})).toEqual([refresh]);
    });

    it('does nothing in maintenance mode, during a transition, or if the VIP is unmanaged', async () => {
      const wrong = { isOn: 'lb2' };
      expect(await recordWatcherCommands({ ...wrong, maintenance: 'cluster' })).toEqual([]);
      expect(await recordWatcherCommands({ ...wrong, maintenance: 'node' })).toEqual([]);
      expect(await recordWatcherCommands({ ...wrong, controllerState: 'S_TRANSITION_ENGINE' })).toEqual([]);
      expect(await recordWatcherCommands({ ...wrong, isManaged: false })).toEqual([]);
      expect(await recordWatcherCommands(wrong)).toEqual([refresh]);
    });
  },
);
