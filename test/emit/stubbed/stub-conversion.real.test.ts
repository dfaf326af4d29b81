import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import type { AgentProfile, Plan } from '../../../src/plan/plan.ts';
import { planNodes } from '../../memory-tree.ts';
import { renderVrrpPair } from '../../vrrp-instance.ts';
import { ReactingWorld } from '../worlds/reacting-world.ts';
import { StubWorld } from '../worlds/stub-world.ts';

const worlds: StubWorld[] = [];
afterEach(() => {
  for (const world of worlds.splice(0)) world.remove();
});

const buildPlanForProfile = (agents: AgentProfile, addresses = ['192.0.2.50/24']): Plan =>
  planNodes(renderVrrpPair({ addresses }), { agents }).plan;

const agentDirectory = 'files/lb1/usr/lib/ocf/resource.d/kp2pcm';

function listInstalledAgents(world: StubWorld): string[] {
  const path = join(world.folder, agentDirectory);
  return existsSync(path) ? readdirSync(path).sort() : [];
}

describe('migrate.sh, on a cluster that runs another plan,', () => {
  let migrated: ReactingWorld;

  beforeAll(() => {
    migrated = new ReactingWorld(buildPlanForProfile('standard'));
    const { status, output } = migrated.runScript('migrate.sh', ['--yes']);
    expect(status, output).toBe(0);
    migrated.removeInjectedFault();
    migrated.writeFile('earlier-check.sh', migrated.readFile('scripts/check.sh') ?? '');
  }, 600_000);
  afterAll(() => migrated.remove());

  function copyClusterWithNewScripts(plan: Plan): ReactingWorld {
    const world = migrated.copy();
    worlds.push(world);
    world.replaceScriptsWithNextPlan(plan);
    return world;
  }

  it('reports a different profile, cluster name and token before it asks, and installs no agent without confirmation', () => {
    const fast = buildPlanForProfile('fast');
    const world = copyClusterWithNewScripts({
      ...fast,
      cluster: { ...fast.cluster, name: 'other', tokenMs: 3000 },
    });
    const { status, output } = world.runScript('migrate.sh', []);
    expect(status).toBe(1);
    const [before = '', after] = output.split('There is no terminal to read the answer from');
    expect(after).toBeDefined();
    expect(before).toMatch(
      /has the standard profile, and this script converts it to the fast .* --agents standard$/m,
    );
    expect(before).toContain('The cluster keeps its name, lb1-lb2,');
    expect(before).toMatch(/token changes from (\d+) ms to 3000 ms.* token: \1ms /);
    expect(world.readFile('work/migrate.log')).not.toContain('install /usr/lib/ocf/');
    expect(listInstalledAgents(world)).toEqual([]);
  });

  it('reports no conversion within one profile, and the old check.sh then refers to the new one', () => {
    const world = copyClusterWithNewScripts(
      buildPlanForProfile('standard', ['192.0.2.50/24', '192.0.2.73/24']),
    );
    const changed = world.runScript('migrate.sh', ['--yes', '--step', 'configure']);
    expect(changed.status, changed.output).toBe(0);
    expect(changed.output).not.toMatch(/profile|keeps its name|token changes/);
    expect(
      world
        .listCalls('pcs')
        .filter(({ words }) => words.includes('--force') && !words.includes('transition-delay=100ms')),
    ).toEqual([]);
    const current = /Run on lb1: KP_WORK_DIR=(\S+) bash \1\/scripts\/check\.sh\n$/;
    const full = world.runScript('../earlier-check.sh', []);
    const brief = world.runScript('../earlier-check.sh', ['--brief']);
    expect([full.status, brief.status]).toEqual([1, 3]);
    expect(full.output).toMatch(current);
    expect(brief.output).toMatch(/^UNKNOWN - The cluster runs the plan .*\n$/);
    expect(brief.output).toContain('(more: check.sh)');
    // The check.sh of earlier releases advises deleting each VIP of this file that it does not know.
    expect(world.readFile('work/places')).toBe('');
    expect(world.readFile('work/all-places')).toContain('lb1 192.0.2.73 eth0/24\n');
  });
});

describe('the removal of unused agents', () => {
  const installed = {
    IPaddr2: '# kp2pcm\n"${0%/*}/track" watch\n',
    address: '# kp2pcm\n. "${0%/*}/vip"\n',
    route: '# kp2pcm\n',
    track: '# kp2pcm\nprogram=${0%/*}/watcher.py\n',
    vip: '# kp2pcm\n"${0%/*}/track" watch\n',
    'watcher.py': '# kp2pcm\n',
    foreign: '#!/bin/sh\n',
  };

  it.each([
    ['fast', 'kp2pcm:address', ['address', 'foreign', 'track', 'vip', 'watcher.py']],
    ['fast', 'kp2pcm:IPaddr2', ['IPaddr2', 'foreign', 'track', 'watcher.py']],
    ['standard', 'kp2pcm:track', ['foreign', 'track']],
    ['standard', 'heartbeat:IPaddr2', ['foreign']],
  ])(
    'in the %s profile keeps the files that a stopped cluster with a %s resource needs',
    (profile, agent, kept) => {
      const world = new StubWorld(buildPlanForProfile('standard'));
      worlds.push(world);
      for (const [name, text] of Object.entries(installed))
        world.writeFile(`${agentDirectory}/${name}`, text);
      const [provider, type] = agent.split(':');
      world.writeFile(
        'stored/cib.xml',
        `<primitive type="${type}" id="a" provider="${provider}"/><primitive type="route"/>`,
      );
      world.writeFile('states/kp2pcm/alive', '');
      const { status, output } = world.callScriptFunctions(
        'rollback.sh',
        `cibadmin() { return 102; }\nnode_remove_unused_agents ${profile}`,
      );
      expect(status, output).toBe(0);
      expect(listInstalledAgents(world)).toEqual(kept);
      expect(world.readFile('states/kp2pcm/alive') !== undefined).toBe(kept.includes('track'));
    },
  );
});
