import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { translate } from '../../src/translate.ts';
import { cases, translationInput } from '../fixtures.ts';
import { StubWorld } from './stub-world.ts';

const worlds: StubWorld[] = [];

afterEach(() => {
  for (const world of worlds.splice(0)) world.remove();
});

function planOf(fixture: string) {
  const found = cases.find(({ name }) => name === fixture);
  const plan = found && translate(translationInput(found)).plan;
  if (!plan) throw new Error(`no plan of ${fixture}`);
  return plan;
}

function worldOf(fixture: string): StubWorld {
  const world = new StubWorld(planOf(fixture));
  worlds.push(world);
  mkdirSync(join(world.folder, 'work'));
  return world;
}

it('a migration after a rollback adopts the notify states, although the earlier plan had the same resources', () => {
  const world = worldOf('pairs/notify');
  world.layUnit('failed', 'disabled');
  world.lay('maintenance-mode', 'true\n');
  const { resources } = planOf('pairs/notify');
  world.lay('work/new.xml', resources.map(({ id }) => `<primitive id="${id}"/>\n`).join(''));
  for (const marker of ['pushed', 'cutover-begun']) world.lay(`work/${marker}`, '');
  const { output } = world.run('migrate.sh', ['--step', 'configure,cutover', '--yes', '--no-rollback']);
  expect(output).toMatch(
    /That plan is removed first[\s\S]*node_record_current_vrrp_states notify-\S+ MASTER/,
  );
});

describe('a cutover that was interrupted', () => {
  it('with Keepalived gone continues as it began: the agents are notified of scripts that have run', () => {
    const world = worldOf('pairs/notify');
    world.layUnit('failed', 'disabled');
    world.lay('maintenance-mode', 'true\n');
    world.lay('work/cutover-begun', '');
    const { output } = world.run('migrate.sh', ['--step', 'cutover', '--yes', '--no-rollback']);
    expect(output).toContain('node_record_current_vrrp_states');
    expect(output).not.toContain('SIGKILL');
  });

  it('with Keepalived asleep on several nodes wakes none of them in a rollback: the first would take the others for dead', async () => {
    const world = worldOf('pairs/crossed');
    const sleeper = spawn('sleep', ['100']);
    try {
      await once(sleeper, 'spawn');
      sleeper.kill('SIGSTOP');
      world.lay(
        'unit',
        `LoadState=loaded\nActiveState=failed\nUnitFileState=disabled\nRestart=no\nMainPID=${sleeper.pid}\n`,
      );
      const { output } = world.run('rollback.sh', ['--yes']);
      const signals = world.calls('systemctl').filter(({ words }) => words[0] === 'kill');
      expect(output).toContain('node_kill_keepalived keepalived.service');
      expect(signals.slice(0, 2).map(({ words }) => words[1])).toEqual([
        '--signal=SIGKILL',
        '--signal=SIGKILL',
      ]);
    } finally {
      sleeper.kill('SIGKILL');
    }
  });
});
