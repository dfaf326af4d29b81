import { mkdirSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { TranslateOptions } from '../../../src/plan/translate-options.ts';
import { planNodes } from '../../memory-tree.ts';
import { renderVrrpInstance } from '../../vrrp-instance.ts';
import type { ReactingWorld } from '../worlds/reacting-world.ts';
import { simulateNodesWithWatchdog } from '../worlds/watchdog-world.ts';

const nodes = ['lb1', 'lb2', 'lb3'];
const buildPlan = (options: TranslateOptions = { fencing: 'watchdog' }, names = nodes, first = 150) =>
  planNodes(
    Object.fromEntries(
      names.map((name, index) => [name, renderVrrpInstance({ priority: first - 10 * index })]),
    ),
    { agents: 'standard', ...options },
  ).plan;
const dropIn = 'etc/systemd/system/sbd.service.d/kp2pcm.conf';

let fresh: ReactingWorld;
let migrated: ReactingWorld;

function copy(original: ReactingWorld): ReactingWorld {
  const world = original.copy();
  onTestFinished(() => world.remove());
  return world;
}

function expectSuccess(world: ReactingWorld, script: string, ...words: readonly string[]): string {
  const { status, output } = world.runScript(script, ['--yes', ...words]);
  expect(status, output).toBe(0);
  expect(world.readFile('resets')).toBeUndefined();
  return output;
}

/** Returns, for each node, whether sbd runs, whether it is enabled, and whether the drop-in exists. */
const describeSbd = (world: ReactingWorld) =>
  nodes.map((node) =>
    [`on/${node}-sbd`, `boot/${node}-sbd`, `files/${node}/${dropIn}`].map((file) => !!world.readFile(file)),
  );
const onAllNodes = (isOn: boolean) => nodes.map(() => [isOn, isOn, isOn]);

beforeAll(() => {
  fresh = simulateNodesWithWatchdog(buildPlan());
  migrated = fresh.copy();
  expectSuccess(migrated, 'migrate.sh');
  migrated.removeInjectedFault();
});
afterAll(() => {
  for (const world of [fresh, migrated]) world.remove();
});

describe('migrate.sh with a watchdog', () => {
  it('leaves sbd running on every node, and lets Pacemaker fence after a failed stop', () => {
    expect(describeSbd(migrated)).toEqual(onAllNodes(true));
    expect(migrated.readFile('op-defaults')).toBe('');
    expect(migrated.listCalls('sbd')).toEqual([]);
  });

  it('does not load the plan while sbd is missing on a node', () => {
    const world = copy(fresh);
    expectSuccess(world, 'migrate.sh', '--step', 'backup,cluster');
    world.writeFile('on/lb2-sbd', '');
    const { output } = world.runScript('migrate.sh', ['--yes', '--step', 'configure']);
    expect(output).toContain('sbd does not run on lb2');
    expect(world.readFile('resets')).toBeUndefined();
  });

  it('can be rolled back after it was killed while it enabled sbd', () => {
    const world = copy(fresh);
    world.writeFile(
      'fault',
      'if [[ "$name $*" == "pcs stonith sbd "* ]]; then kill -KILL "$(<"$STUB_WORLD/main")"; fi\n',
    );
    expect(world.runScript('migrate.sh', ['--yes']).status).toBeNull();
    world.removeInjectedFault();
    expectSuccess(world, 'rollback.sh');
    expect(describeSbd(world)).toEqual(onAllNodes(false));
  });

  it('does not set up sbd in a cluster that it has not created', () => {
    const world = copy(fresh);
    world.writeCorosyncFiles({ name: 'theirs' });
    for (const node of nodes)
      for (const state of ['on', 'boot']) world.writeFile(`${state}/${node}-pacemaker`, 'yes\n');
    const { status, output } = world.runScript('migrate.sh', ['--yes']);
    expect([status, output]).toEqual([
      1,
      expect.stringContaining('does not restart a cluster that it has not'),
    ]);
    expect(world.listChangingCommands()).toEqual([]);
  });

  it('keeps the timeouts of an sbd that the administrator has set up', () => {
    const script = `cluster[inside]='lb1 '; set_cluster_properties stonith-watchdog-timeout=16 stonith-timeout=67s dc-deadtime=20s`;
    expect(copy(fresh).callScriptFunctions('migrate.sh', script).output).toMatch(
      /property set dc-deadtime=20s\n$/,
    );
  });
});

describe('the preflight step, with watchdog fencing,', () => {
  const sysfs = 'sys/lb2/class/watchdog/watchdog0';
  const holdWatchdog = (world: ReactingWorld, program: string) => {
    world.writeFile('proc/7/comm', `${program}\n`);
    mkdirSync(join(world.folder, 'proc/7/fd'));
    symlinkSync('/dev/watchdog0', join(world.folder, 'proc/7/fd/3'));
  };

  it.each<[string, (world: ReactingWorld) => void, number]>([
    ['lb2: there is no watchdog', (world) => rmSync(join(world.folder, 'dev/lb2/watchdog')), 1],
    ['lb2: the watchdog cannot be stopped', (world) => world.writeFile(`${sysfs}/nowayout`, '1\n'), 1],
    [
      'lb2: the watchdog needs a timeout of 30 s',
      (world) => world.writeFile(`${sysfs}/min_timeout`, '30\n'),
      1,
    ],
    ['systemd uses the watchdog', (world) => holdWatchdog(world, 'systemd'), 1],
    [
      'lb2: softdog is only a timer',
      (world) => world.writeFile(`${sysfs}/identity`, 'Software Watchdog\n'),
      0,
    ],
  ])('reports "%s"', (text, prepare, status) => {
    const world = copy(fresh);
    prepare(world);
    expect(world.runScript('migrate.sh', ['--step', 'preflight'])).toEqual({
      status,
      output: expect.stringContaining(text),
    });
  });
});

describe('an update of a cluster with watchdog fencing', () => {
  it('is applied without a restart if the watchdog stays the same', () => {
    const world = copy(migrated);
    world.replaceScriptsWithNextPlan(buildPlan({ fencing: 'watchdog' }, nodes, 160));
    expect(expectSuccess(world, 'migrate.sh')).not.toContain('systemctl stop');
    expect(world.readFile('op-defaults')).toBe('');
  });

  it('makes sbd load the driver of each node, because Ubuntu does not do that at boot', () => {
    const world = copy(migrated);
    mkdirSync(join(world.folder, 'sys/lb1/module/softdog'), { recursive: true });
    const driver = join(world.folder, 'sys/lb2/class/watchdog/watchdog0/device/driver');
    for (const path of [driver, join(world.folder, 'i6300esb')]) mkdirSync(path, { recursive: true });
    symlinkSync(join(world.folder, 'i6300esb'), join(driver, 'module'));
    expect(expectSuccess(world, 'migrate.sh', '--step', 'cluster')).not.toContain('systemctl stop');
    expect(nodes.map((node) => world.readFile(`files/${node}/${dropIn}`)?.match(/^Exec.*/gm))).toEqual([
      ['ExecStartPre=-/sbin/modprobe softdog'],
      ['ExecStartPre=-/sbin/modprobe i6300esb'],
      null,
    ]);
  });

  it('makes Pacemaker stop before corosync-qdevice, until the rollback', () => {
    const world = copy(migrated);
    const read = () => world.readFile('files/lb2/etc/systemd/system/corosync-qdevice.service.d/kp2pcm.conf');
    expect(read()).toBeUndefined();
    const update = 'parse_options; find_this_node; find_reachable_nodes; changing=yes device_host=lb9';
    world.callScriptFunctions('migrate.sh', `${update}; restart_cluster_with_sbd`);
    expect(read()).toContain('[Unit]\nBefore=pacemaker.service\n');
    expectSuccess(world, 'rollback.sh');
    expect(read()).toBeUndefined();
  });

  it.each([
    ['drops the watchdog', buildPlan({}), []],
    ['drops the watchdog and skips the preflight step', buildPlan({}), ['--step', 'configure']],
    ['has other nodes', buildPlan({ fencing: 'watchdog', quorumDevice: 'lb9' }, ['lb1', 'lb2']), []],
  ])('is refused if the plan %s', (_, plan, words) => {
    const world = copy(migrated);
    world.replaceScriptsWithNextPlan(plan);
    world.writeFile('calls', '');
    const { status, output } = world.runScript('migrate.sh', ['--yes', ...words]);
    expect([status, output]).toEqual([1, expect.stringContaining('First roll back')]);
    expect(world.listChangingCommands()).toEqual([]);
  });

  it('is refused if the plan adds the watchdog', () => {
    const world = copy(migrated);
    for (const node of nodes) rmSync(join(world.folder, 'files', node, dropIn));
    expect(world.runScript('migrate.sh', ['--yes']).output).toContain(
      'is fenced by watchdog, and lb1 is not',
    );
  });

  it('stops and leaves a resource blocked after a failed stop, because its node would otherwise be reset', () => {
    const world = copy(migrated);
    world.writeFile('op-defaults', '<meta_attributes id="kp-block-failed-stop">\n');
    world.writeFile('simulation', "  * Fence (reboot) lb1 'vip failed there'\n");
    const { status, output } = world.callScriptFunctions(
      'migrate.sh',
      'find_this_node; unblock_failed_stops_or_exit',
    );
    expect([status, output]).toEqual([1, expect.stringContaining('The resource stays blocked')]);
    expect(world.readFile('op-defaults')).not.toBe('');
  });
});

describe('rollback.sh with a watchdog', () => {
  it.each([[[]], [['--destroy-cluster']]])(
    'switches sbd off without a reset, with the options %j',
    (words) => {
      const world = copy(migrated);
      expectSuccess(world, 'rollback.sh', ...words);
      expect(describeSbd(world)).toEqual(onAllNodes(false));
      expect(world.readFile('etc/lb2/default/sbd')).toBe('as installed\n');
    },
  );

  it('leaves sbd running in a cluster that is kept, and says so', () => {
    const world = copy(migrated);
    expect(expectSuccess(world, 'rollback.sh', '--keep-cluster')).toContain('sbd keeps running');
    expect(describeSbd(world)).toEqual(onAllNodes(true));
  });

  it('keeps Corosync running on all nodes if Pacemaker fails to stop on one', () => {
    const world = copy(migrated);
    world.writeFile('hanging', 'lb3\n');
    expect(world.runScript('rollback.sh', ['--yes']).output).toContain('Corosync keeps running');
    expect(world.readFile('resets')).toBeUndefined();
    expect(describeSbd(world)).toEqual(onAllNodes(true));
  });

  it('changes nothing if sbd could take the stop of Pacemaker for a crash', () => {
    const world = copy(migrated);
    world.writeFile('etc/lb2/default/sbd', 'SBD_WATCHDOG_TIMEOUT=7\n');
    world.writeFile('calls', '');
    expect(world.runScript('rollback.sh', ['--yes']).output).toContain('without SBD_SYNC_RESOURCE_STARTUP');
    expect(world.listChangingCommands()).toEqual([]);
  });

  it('changes nothing if the cluster has a member that it cannot stop, which sbd would reset', () => {
    const world = copy(migrated);
    world.writeFile(
      'hook',
      `if [[ $name == crm_mon ]]; then echo '<node name="lb4" online="true"/>'; fi\n${world.readFile('hook')}`,
    );
    world.writeFile('calls', '');
    expect(world.runScript('rollback.sh', ['--yes'])).toEqual({
      status: 1,
      output: expect.stringContaining(
        'lb4 is in the cluster, but not in this plan, and sbd would reset it when the other nodes stop. Stop it first: pcs cluster stop lb4',
      ),
    });
    expect(world.listChangingCommands()).toEqual([]);
  });

  it('changes nothing while the nodes have lost contact', () => {
    const world = copy(migrated);
    world.writeFile('split', '');
    world.writeFile('calls', '');
    expect(world.runScript('rollback.sh', ['--yes']).output).toContain('they are not in contact');
    expect(world.readFile('work/rollback-begun')).toBeUndefined();
    expect(world.listChangingCommands()).toEqual([]);
  });
});

it.each([
  ['sbd is stopped on a node', 'on/lb2-sbd', '', 'sbd does not run on lb2'],
  ['sbd is disabled on a node', 'boot/lb3-sbd', '', 'sbd is disabled on lb3'],
  ['stonith-watchdog-timeout is 0', 'stonith-watchdog-timeout', '0\n', 'stonith-watchdog-timeout is not set'],
  [
    'a failed stop would not be fenced',
    'op-defaults',
    '<meta_attributes id="kp-block-failed-stop">\n',
    'a failed stop is not fenced',
  ],
])('check.sh, with watchdog fencing, warns if %s', (_, file, content, text) => {
  const world = copy(migrated);
  world.writeFile(file, content);
  expect(world.runScript('check.sh', ['--brief'])).toEqual({
    status: 1,
    output: expect.stringMatching(new RegExp(`^WARNING - ${text}`)),
  });
});
