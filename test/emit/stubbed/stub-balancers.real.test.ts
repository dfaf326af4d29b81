import { readFileSync } from 'node:fs';
import { afterEach, describe, expect, it } from 'vitest';
import { translate } from '../../../src/pipeline/run-stages.ts';
import type { Plan } from '../../../src/plan/plan.ts';
import { runsEverything } from '../../all-inputs.ts';
import { buildTranslateInputForFixture, cases } from '../../fixtures.ts';
import { planNodes } from '../../memory-tree.ts';
import { StubWorld } from '../worlds/stub-world.ts';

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
      expect.stringContaining(
        `+ on_nodes 'dir1 dir2' node_start_real_server_checker ${checker} keepalived.service `,
      ),
    ]);
    const lastStop = lines.findLastIndex((line) =>
      /disable --now keepalived\.service|then SIGKILL|node_stop_but/.test(line),
    );
    expect(lastStop).toBeGreaterThan(0);
    expect(lines.indexOf(starts[0] ?? '')).toBeGreaterThan(lastStop);
    expect(lines.indexOf(starts[0] ?? '')).toBeLessThan(
      lines.findIndex((line) => line.includes('maintenance-mode --update false')),
    );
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

describe.each([
  ['keepalived', 'node_start_real_server_checker', 'node_remove_real_server_checker'],
  ['ldirectord', 'install /etc/ha.d/ldirectord-kp2pcm.cf', 'node_kill_ldirectord'],
] as const)('from the file of one load balancer, with %s,', (lvs, start, stop) => {
  const text = readFileSync(
    new URL('../../../fixtures/lvs/director-pair/dir1.conf', import.meta.url),
    'utf8',
  );
  const { plan } = planNodes({ dir1: text }, { lvs });
  const peer = ['--peer', 'node2'];

  function simulatePair(change: (text: string) => string = (same) => same): StubWorld {
    const world = new StubWorld(plan);
    worlds.push(world);
    const own = text.replace('priority 150', 'priority 100').replace('router_id dir1', 'router_id node2');
    world.writeFile('etc/dir1/keepalived.conf', text);
    world.writeFile('etc/node2/keepalived.conf', change(own.replaceAll('    ', '\t')));
    return world;
  }

  it('the peer gets the health checker, and the rollback removes it', () => {
    const world = simulatePair();
    const { status, output } = world.runScript('migrate.sh', ['--dry-run', ...peer]);
    expect(status, output).toBe(0);
    expect(output).toMatch(new RegExp(`node2'? ${start}|${start} on node2`));
    expect(world.runScript('rollback.sh', ['--dry-run', ...peer]).output).toContain(`node2 ${stop}`);
    expect(plan.constraints.filter(({ resource }) => resource === 'ldirectord-clone')).toEqual([]);
  });

  // The comparison of the files is the same for both health checkers.
  it.runIf(lvs === 'keepalived' || runsEverything).each([
    ['another weight', 'weight 3', 'weight 4', /node2 \S+keepalived\.conf:26\n/],
    [
      'a random value',
      'global_defs',
      '$N=${_RANDOM}\ndebug $N\nglobal_defs',
      /node2 has a keepalived\.conf that this script cannot read/,
    ],
  ])('preflight stops if the peer has %s', (_, from, to, place) => {
    const world = simulatePair((own) => own.replace(from, to));
    const preflight = ['--step', 'preflight', ...peer];
    const { status, output } = world.runScript('migrate.sh', preflight);
    expect(status, output).toBe(1);
    expect(output).toContain('node2 would get the health checker of dir1, but');
    expect(output).toMatch(place);
    expect(world.runScript('migrate.sh', [...preflight, '--accept-differences']).output).not.toContain(
      'Translate the files of all nodes',
    );
  });

  it.runIf(lvs === 'keepalived')('check.sh fails if the checker does not run on the peer', () => {
    const world = simulatePair();
    world.setKeepalivedUnitState('inactive', 'disabled');
    const code = 'reachable_nodes=("${nodes[@]}")\nverify_real_server_checkers_run';
    expect(world.callScriptFunctions('check.sh', code).output).toContain(`${checker} does not run on node2`);
  });
});
