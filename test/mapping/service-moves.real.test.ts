// Asks Pacemaker's scheduler in which order it moves a VIP and stops or starts a cloned service.
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { renderCibXml } from '../../src/emit/targets/cib.ts';
import type { Plan } from '../../src/plan/plan.ts';
import type { TranslateOptions } from '../../src/plan/translate-options.ts';
import { bringNodeBackOnline, setNodeAttributes, setOnlineNodes } from '../../src/verify/simulated-cib.ts';
import { listVariants } from '../all-inputs.ts';
import { parseCompanion } from '../companion/companion-of.ts';
import { planNodes } from '../memory-tree.ts';
import { requireTool } from '../require-tool.ts';
import { renderVrrpPair } from '../vrrp-instance.ts';

const directory = mkdtempSync(join(tmpdir(), 'kp2pcm-moves-'));
afterAll(() => rmSync(directory, { recursive: true }));

function planPair(options: TranslateOptions, weight: number, notify = ''): Plan {
  const before = `vrrp_script chk {\nscript "systemctl is-active nginx"\ninterval 2\nweight ${weight}\n}\n`;
  const files = renderVrrpPair({ before, lines: `${notify}\ntrack_script {\nchk\n}` });
  return planNodes(files, { manageServices: true, ...options }).plan;
}

/** Returns the actions of one transition in their order, such as `nginx stop lb1`, and the resulting CIB. */
function simulate(cib: string, options: readonly string[] = []) {
  const file = join(directory, 'cib.xml');
  writeFileSync(file, cib);
  const { status, stdout } = spawnSync('crm_simulate', ['-x', file, ...options, '-S', '-O', file], {
    encoding: 'utf8',
  });
  const actions = [...stdout.matchAll(/Resource action: +([^\s:]+)\S* +(\w+) on (\S+)/g)];
  return {
    isValid: status === 0,
    actions: actions.map((match) => match.slice(1).join(' ')),
    cib: readFileSync(file, 'utf8'),
  };
}

const linkIsUp = { ethmonitor_eth0: '1', kp_interface_eth0: '0' };
const ready = { ...linkIsUp, kp_check_chk: '0' };
const givenUp = { 'fail-count-nginx#start_0': 'INFINITY', 'last-failure-nginx#start_0': '4102444800' };

type Change = (cib: string, node: string) => readonly [cib: string, ...options: string[]];
const changes = {
  healthy: (cib, node) => [setNodeAttributes(cib, node, ready)],
  standby: (cib, node) => [setNodeAttributes(cib, node, { ...ready, standby: 'on' })],
  crash: (cib, node) => [setNodeAttributes(cib, node, ready), '-i', `nginx_monitor_10000@${node}=7`],
  'given up': (cib, node) => [setNodeAttributes(cib, node, { ...ready, ...givenUp, kp_check_chk: '1' })],
  returning: (cib, node) => [bringNodeBackOnline(cib, node, linkIsUp)],
  dead: (cib, node) => [cib, '--node-fail', node],
} satisfies Record<string, Change>;
type State = keyof typeof changes;
const states = Object.keys(changes) as State[];

/** Starts with the VIP on lb2, which is not preferred, so that a failback is due whenever lb1 can take it. */
function prepareSimulation(plan: Plan): (lb1: State, lb2: State) => ReturnType<typeof simulate> {
  const attributes = new Map([
    ['lb1', linkIsUp],
    ['lb2', ready],
  ]);
  const start = simulate(setOnlineNodes(renderCibXml(plan).replace(/<!--[\s\S]*?-->/g, ''), attributes));
  expect(start.actions).toContainEqual(expect.stringMatching(/^v?ip\S* start lb2$/));
  return (lb1, lb2) => {
    const [first, ...firstOptions] = changes[lb1](start.cib, 'lb1');
    const [second, ...secondOptions] = changes[lb2](first, 'lb2');
    return simulate(second, [...firstOptions, ...secondOptions]);
  };
}

const findArrival = (actions: readonly string[]): number =>
  actions.findIndex((action) => /^v?ip\S* (?:start|migrate_from) /.test(action));

const twoServices = parseCompanion(`services:
  cache: { clone: true, agent: systemd:varnish, needed-by: [VI_1] }
  proxy: { clone: true, agent: systemd:haproxy, after: [cache] }
`);

describe.skipIf(!requireTool('crm_simulate'))('a pair with a cloned service', () => {
  describe.each<[string, () => Plan]>([
    ['a weight', () => planPair({}, -60)],
    ['a notify script and a quorum device', () => planPair({ quorumDevice: 'q' }, 0, 'notify /bin/true')],
    ...listVariants<[string, () => Plan]>(
      ['the fast profile', () => planPair({ agents: 'fast' }, -60)],
      ['a watchdog', () => planPair({ fencing: 'watchdog', quorumDevice: 'q' }, -60)],
      ['further services with an order', () => planPair({ companion: twoServices }, -60)],
    ),
  ])('and %s', (_, createPlan) => {
    it('has no cycle in any state of the nodes, and stops the service only after the VIP has moved', () => {
      const play = prepareSimulation(createPlan());
      let orderedStops = 0;
      for (const [lb1, lb2] of states.flatMap((one) => states.map((other) => [one, other] as const))) {
        if (lb1 === 'dead' && lb2 === 'dead') continue;
        const { isValid, actions } = play(lb1, lb2);
        expect(isValid, `${lb1}, ${lb2}`).toBe(true);
        const stop = actions.findIndex((action) => action.startsWith('nginx stop'));
        if (stop < 0 || findArrival(actions) < 0) continue;
        expect(findArrival(actions), `${lb1}, ${lb2}`).toBeLessThan(stop);
        orderedStops++;
      }
      expect(orderedStops).toBeGreaterThan(3);
    });

    it('fails back only after the check has succeeded on the returning node', () => {
      const play = prepareSimulation(createPlan());
      const { actions } = play('returning', 'healthy');
      expect(findArrival(actions)).toBe(-1);
      expect(actions).toContain('nginx start lb1');
      expect(findArrival(play('healthy', 'healthy').actions)).not.toBe(-1);
    });
  });

  it('stops the clones that change a node attribute after the VIP, so that they cannot interrupt its move', () => {
    const { actions } = prepareSimulation(planPair({ quorumDevice: 'q' }, -60))('healthy', 'standby');
    const stops = actions.filter((action) => / stop lb2$/.test(action)).map((action) => action.split(' ')[0]);
    expect(stops.filter((id) => id !== 'check-chk').slice(0, 2)).toEqual(['vip-192.0.2.1', 'interface-eth0']);
  });

  it('stops a service that needs quorum after all members of a group that can start nowhere', () => {
    const companion = parseCompanion(
      'services: { nginx: { clone: true, agent: systemd:nginx, meta: { requires: quorum } } }',
    );
    const plan = planPair({ companion, quorumDevice: 'q' }, -60, 'notify /bin/true');
    const { actions } = prepareSimulation(plan)('standby', 'standby');
    expect(actions.filter((action) => /^(?:vip\S*|nginx) stop lb2/.test(action))).toEqual([
      'vip-192.0.2.1 stop lb2',
      'nginx stop lb2',
    ]);
  });

  it('stops the VIP on a node without quorum, but not the service, whose stop could outlast the cut', () => {
    const { cib } = prepareSimulation(planPair({ quorumDevice: 'q' }, 0))('healthy', 'healthy');
    const { actions } = simulate(cib, ['--node-fail', 'lb2', '--quorum', '0']);
    expect(actions.filter((action) => /^(?:vip\S*|nginx) /.test(action))).toEqual(['vip-192.0.2.1 stop lb1']);
  });

  it('would have a cycle if an order delayed the failback instead of the check', () => {
    const plan = planPair({}, -60);
    const delays = plan.orders
      .filter(({ id }) => id === 'nginx-stops-after-move-of-VI_1')
      .map((order) => ({ ...order, id: 'delay', first: 'nginx-clone', second: 'VI_1' }));
    const play = prepareSimulation({ ...plan, orders: [...plan.orders, ...delays] });
    expect(play('returning', 'standby').isValid).toBe(false);
  });
});
