import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { translate } from '../../../src/pipeline/run-stages.ts';
import { buildTranslateInputForFixture, cases } from '../../fixtures.ts';
import { StubWorld } from '../worlds/stub-world.ts';

const worlds: StubWorld[] = [];

afterEach(() => {
  for (const world of worlds.splice(0)) world.remove();
});

function translateFixture(fixture: string) {
  const found = cases.find(({ name }) => name === fixture);
  const plan = found && translate(buildTranslateInputForFixture(found)).plan;
  if (!plan) throw new Error(`no plan of ${fixture}`);
  return plan;
}

function simulateNodesOfFixture(fixture: string): StubWorld {
  const world = new StubWorld(translateFixture(fixture));
  worlds.push(world);
  mkdirSync(join(world.folder, 'work'));
  return world;
}

it('a migration after a rollback removes the old resources, and records the VRRP states for the notify agent again', () => {
  const world = simulateNodesOfFixture('pairs/notify');
  world.setKeepalivedUnitState('failed', 'disabled');
  world.writeFile('maintenance-mode', 'true\n');
  const { resources } = translateFixture('pairs/notify');
  world.writeFile('work/new.xml', resources.map(({ id }) => `<primitive id="${id}"/>\n`).join(''));
  for (const marker of ['pushed', 'cutover-begun']) world.writeFile(`work/${marker}`, '');
  world.runScript('migrate.sh', ['--step', 'configure,cutover', '--yes', '--no-rollback']);
  expect(world.readFile('work/migrate.log')).toMatch(
    /That plan is removed first[\s\S]*node_record_current_vrrp_states notify-\S+ MASTER/,
  );
});

describe('after an interrupted cutover,', () => {
  it('migrate.sh records the VRRP states for the notify agent, and does not kill a Keepalived that is already dead', () => {
    const world = simulateNodesOfFixture('pairs/notify');
    world.setKeepalivedUnitState('failed', 'disabled');
    world.writeFile('maintenance-mode', 'true\n');
    world.writeFile('work/cutover-begun', '');
    world.runScript('migrate.sh', ['--step', 'cutover', '--yes', '--no-rollback']);
    const log = world.readFile('work/migrate.log');
    expect(log).toContain('node_record_current_vrrp_states');
    expect(log).not.toContain('SIGKILL');
  });

  it('rollback.sh kills a Keepalived that is suspended on several nodes, because the first to resume would become MASTER', async () => {
    const world = simulateNodesOfFixture('pairs/crossed');
    const sleeper = spawn('sleep', ['100']);
    try {
      await once(sleeper, 'spawn');
      sleeper.kill('SIGSTOP');
      world.writeFile(
        'unit',
        `LoadState=loaded\nActiveState=failed\nUnitFileState=disabled\nRestart=no\nMainPID=${sleeper.pid}\n`,
      );
      world.runScript('rollback.sh', ['--yes']);
      const signals = world.listCalls('systemctl').filter(({ words }) => words[0] === 'kill');
      expect(world.readFile('work/rollback.log')).toContain('node_kill_keepalived keepalived.service');
      expect(signals.slice(0, 2).map(({ words }) => words[1])).toEqual([
        '--signal=SIGKILL',
        '--signal=SIGKILL',
      ]);
    } finally {
      sleeper.kill('SIGKILL');
    }
  });
});

describe('an interrupted rollback', () => {
  it('starts Keepalived on a node whose order arrives only through the cluster', () => {
    const world = simulateNodesOfFixture('pairs/notify');
    world.writeFile(
      'hook',
      `if [[ "$name $1" == 'attrd_updater --query' ]]; then echo 'name="kp-rollback" host="lb2" value="7"'; fi\n`,
    );
    const silentInput = 'timeout() { "${@:2}"; }; exec 0<> <(:)';
    world.callScriptFunctions('rollback.sh', `${silentInput}; node_start_keepalived_when_all_ready unit 7`);
    expect(world.listChangingCommands()).toEqual([expect.stringMatching(/: systemctl start unit$/)]);
  });

  it('is continued by a run that says what remains', () => {
    const world = simulateNodesOfFixture('pairs/notify');
    world.setKeepalivedUnitState('inactive', 'disabled');
    world.writeFile('work/rollback-begun', '\n');
    expect(world.runScript('rollback.sh', []).output).toMatch(/continues a rollback.* start Keepalived on /);
  });
});
