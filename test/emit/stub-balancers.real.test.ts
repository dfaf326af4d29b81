import { readFileSync } from 'node:fs';
import { afterEach, describe, expect, it } from 'vitest';
import { translate } from '../../src/pipeline/run-stages.ts';
import type { Plan } from '../../src/plan/plan.ts';
import { buildTranslateInputForFixture, cases } from '../fixtures.ts';
import { StubWorld } from './stub-world.ts';

const worlds: StubWorld[] = [];

afterEach(() => {
  for (const world of worlds.splice(0)) world.remove();
});

function simulateNodesOfFixture(fixture: string): { readonly world: StubWorld; readonly plan: Plan } {
  const found = cases.find(({ name }) => name === fixture);
  const plan = found && translate(buildTranslateInputForFixture(found)).plan;
  if (!plan) throw new Error(`no plan of ${fixture}`);
  const world = new StubWorld(plan);
  worlds.push(world);
  return { world, plan };
}

/** Lists the systemctl calls on a node in order, except the read-only calls `show` and `is-active`. */
const listSystemctlChanges = (world: StubWorld, node: string) =>
  world
    .listCalls('systemctl')
    .filter((call) => call.node === node && !['show', 'is-active'].includes(call.words[0] ?? ''))
    .map(({ words }) => words.join(' '));

const checker = 'keepalived-checker.service';

describe('in a cluster with virtual servers,', () => {
  it('migrate.sh --dry-run starts keepalived-checker.service after Keepalived has stopped, and only on the LVS directors', () => {
    const { world } = simulateNodesOfFixture('lvs/kept-checker');
    const { output } = world.runScript('migrate.sh', ['--dry-run']);
    const lines = output.split('\n').filter((line) => line.startsWith('+'));
    const starts = lines.filter((line) => line.includes('node_start_real_server_checker'));
    expect(starts).toEqual([
      `+ on_node dir1 node_start_real_server_checker ${checker}`,
      `+ on_node dir2 node_start_real_server_checker ${checker}`,
    ]);
    const lastStop = lines.findLastIndex((line) =>
      /disable --now keepalived\.service|then SIGKILL|node_stop_but/.test(line),
    );
    expect(lastStop).toBeGreaterThan(0);
    expect(lines.indexOf(starts[0] ?? '')).toBeGreaterThan(lastStop);
  });

  it('migrate.sh installs keepalived-checker.conf and its systemd unit only on the LVS directors', () => {
    const { world, plan } = simulateNodesOfFixture('lvs/kept-checker');
    const { output } = world.runScript('migrate.sh', ['--dry-run', '--step', 'prepare']);
    const installed = output
      .match(/install \S+ on \S+/g)
      ?.filter((line) => line.includes('keepalived-checker'));
    expect(installed).toEqual([
      'install /etc/keepalived/keepalived-checker.conf on dir1',
      'install /etc/keepalived/keepalived-checker.conf on dir2',
      `install /etc/systemd/system/${checker} on dir1`,
      `install /etc/systemd/system/${checker} on dir2`,
    ]);
    // Check that migrate.sh contains the checker's configuration unchanged, even with special shell characters in it.
    const first = plan.files.find(({ path }) => path.endsWith('keepalived-checker.conf'));
    const script = readFileSync(`${world.folder}/scripts/migrate.sh`, 'utf8');
    expect(first?.content).toContain('$(reboot)/`reboot`?a=b&c=#!{}');
    expect(script).toContain(first?.content);
  });

  it.each([
    ['active', 'enabled', /^ok {6}Keepalived checks the real servers on (\S+)$/gm],
    [
      'active',
      'disabled',
      /^NOT OK {2}keepalived-checker\.service would not start at the next boot of (\S+)$/gm,
    ],
    ['inactive', 'disabled', /^NOT OK {2}keepalived-checker\.service does not run on (\S+), /gm],
  ])(
    'check.sh reports the state of keepalived-checker.service on each LVS director: %s and %s',
    (active, enabled, message) => {
      const { world } = simulateNodesOfFixture('lvs/kept-checker');
      world.setKeepalivedUnitState(active, enabled);
      const { output } = world.callScriptFunctions(
        'check.sh',
        'reachable_nodes=("${nodes[@]}")\nverify_real_server_checkers_run',
      );
      expect([...output.matchAll(message)].map(([, node]) => node)).toEqual(['dir1', 'dir2']);
    },
  );

  it('rollback.sh kills keepalived-checker.service before it starts Keepalived, so that the IPVS services stay', () => {
    const { world } = simulateNodesOfFixture('lvs/kept-checker');
    world.runScript('rollback.sh', ['--yes']);
    const calls = listSystemctlChanges(world, 'dir1');
    const stopIndex = calls.indexOf(`stop ${checker}`);
    expect(calls.indexOf(`kill --signal=SIGSTOP ${checker}`)).toBeLessThan(
      calls.indexOf(`kill --signal=SIGKILL ${checker}`),
    );
    expect(calls.indexOf(`kill --signal=SIGKILL ${checker}`)).toBeLessThan(stopIndex);
    expect(stopIndex).toBeGreaterThan(0);
    expect(calls.indexOf('start keepalived.service'), calls.join('\n')).toBeGreaterThan(stopIndex);
    expect(listSystemctlChanges(world, 'web3').join()).not.toContain(checker);
  });

  it('rollback.sh kills ldirectord before it starts Keepalived, and a plan with ldirectord has no keepalived-checker.service', () => {
    const { world } = simulateNodesOfFixture('lvs/ldirectord');
    const { output } = world.runScript('rollback.sh', ['--dry-run']);
    expect(output).toMatch(/node_kill_ldirectord[\s\S]*start keepalived\.service/);
    expect(world.runScript('migrate.sh', ['--dry-run']).output).not.toContain(checker);
  });
});
