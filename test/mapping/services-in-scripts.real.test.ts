import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { renderConfigurationXml } from '../../src/emit/targets/cib.ts';
import { type AgentProfile, agentProfiles, type Plan } from '../../src/plan/plan.ts';
import { setNodeAttributes, setOnlineNodes } from '../../src/verify/simulated-cib.ts';
import { parseCompanion } from '../companion/companion-of.ts';
import { normaliseCib, normalisePlan } from '../emit/targets/cib-content.ts';
import { Machine } from '../emit/targets/machine.ts';
import { planNodes } from '../memory-tree.ts';
import { requireRoot, requireTool } from '../require-tool.ts';
import { renderVrrpPair } from '../vrrp-instance.ts';

/** Returns a plan with a VIP and a squid resource. The resource replaces notify scripts that start and stop squid. */
function planWithManagedSquid(agents: AgentProfile, more = ''): Plan {
  const lines = `notify_master "systemctl start squid"\nnotify_backup "systemctl stop squid"\n${more}`;
  return planNodes(renderVrrpPair({ lines }), { agents, manageServices: true }).plan;
}

/** Returns a plan in which a haproxy resource replaces the track script for haproxy. lb1 has the higher priority. */
function planWithManagedHaproxy(agents: AgentProfile, addresses?: readonly string[]): Plan {
  const check = 'vrrp_script chk {\nscript "/usr/bin/killall -0 haproxy"\n}\n';
  const lines = 'dont_track_primary\ntrack_script {\nchk\n}';
  const text = renderVrrpPair({ lines, before: check, ...(addresses && { addresses }) });
  const companion = parseCompanion(
    'services: { haproxy: { agent: systemd:haproxy, clone: true, needed-by: VI_1 } }',
  );
  return planNodes(text, { agents, companion }).plan;
}

const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-notified-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** Simulates a two-node cluster with crm_simulate. Each step starts from the state that the previous step left. */
class Simulation {
  private readonly file = join(folder, 'cib.xml');

  constructor(plan: Plan) {
    const empty = execFileSync('cibadmin', ['--empty'], { encoding: 'utf8' });
    const cibXml = empty.replace(/<configuration>[\s\S]*<\/configuration>/, () =>
      renderConfigurationXml(plan).join('\n'),
    );
    const up = { kp_interface_eth0: '0', ethmonitor_eth0: '1' };
    writeFileSync(this.file, setOnlineNodes(cibXml, new Map(plan.nodes.map(({ name }) => [name, up]))));
  }

  /**
   * Runs one transition with these crm_simulate options. Returns the resource actions in order, such as `squid stop on
   * lb1`. A live migration appears as migrate_to, migrate_from, and then a stop on the old node.
   */
  runTransition(...options: readonly string[]): string[] {
    const words = ['--xml-file', this.file, '--save-output', this.file, '--simulate', ...options];
    const output = execFileSync('crm_simulate', words, { encoding: 'utf8' });
    return [...output.matchAll(/\* Resource action: (\S+) +((?:start|stop|migrate_\w+) on \w+)/g)]
      .map(([, id, action]) => `${id} ${action}`)
      .filter((line) => !/^(?:interface-|link-wait)/.test(line));
  }

  findActiveNode(id: string): string | undefined {
    const shown = execFileSync('crm_simulate', ['--xml-file', this.file], { encoding: 'utf8' });
    return new RegExp(`\\* ${id}\\t.*:\\t+ *Started (\\w+)`).exec(shown)?.[1];
  }

  /** Marks eth0 of a node as down, so that the resource group must leave that node. */
  markLinkDown(node: string): void {
    const text = readFileSync(this.file, 'utf8');
    writeFileSync(this.file, setNodeAttributes(text, node, { kp_interface_eth0: '1', ethmonitor_eth0: '0' }));
  }
}

describe.skipIf(!['cibadmin', 'crm_simulate'].every(requireTool)).each(agentProfiles)(
  'crm_simulate with a managed service in the %s profile',
  (agents) => {
    const vip = agents === 'fast' ? 'ip-VI_1' : 'vip-192.0.2.1';
    const startSimulatedCluster = () => {
      const simulation = new Simulation(planWithManagedSquid(agents));
      simulation.runTransition();
      return simulation;
    };
    const buildSquidFailureOptions = (times: number) =>
      Array.from({ length: times }, () => ['--op-inject', 'squid_monitor_10000@lb1=7']).flat();

    const listVipMoveActions = (from: string, to: string) =>
      (agents === 'fast'
        ? [`migrate_to on ${from}`, `migrate_from on ${to}`, `stop on ${from}`]
        : [`stop on ${from}`, `start on ${to}`]
      ).map((action) => `${vip} ${action}`);

    it('starts the service after the VIP, and stops it before the VIP moves', () => {
      const simulation = new Simulation(planWithManagedSquid(agents));
      expect(simulation.runTransition()).toEqual([`${vip} start on lb1`, 'squid start on lb1']);
      simulation.markLinkDown('lb1');
      expect(simulation.runTransition()).toEqual([
        'squid stop on lb1',
        ...listVipMoveActions('lb1', 'lb2'),
        'squid start on lb2',
      ]);
    });

    it('stops the service before anything moves, also if the group has a route', () => {
      const simulation = new Simulation(
        planWithManagedSquid(agents, 'virtual_routes {\n10.9.0.0/16 dev eth0\n}'),
      );
      simulation.runTransition();
      expect(simulation.runTransition(...buildSquidFailureOptions(1))).toEqual([
        'squid stop on lb1',
        'squid start on lb1',
      ]);
      simulation.markLinkDown('lb1');
      expect(simulation.runTransition()).toEqual([
        'squid stop on lb1',
        'route-10.9.0.0-16 stop on lb1',
        ...listVipMoveActions('lb1', 'lb2'),
        'route-10.9.0.0-16 start on lb2',
        'squid start on lb2',
      ]);
    });

    it.runIf(agents === 'fast' && requireTool('pcs') && requireRoot('pcs must find the agents'))(
      'has only constraints that pcs accepts, also if the group has a route',
      () => {
        const plan = planWithManagedSquid(agents, 'virtual_routes {\n10.9.0.0/16 dev eth0\n}');
        const machine = new Machine(folder);
        expect(normaliseCib(machine.buildCibWithPcs(plan).cib)).toEqual(normalisePlan(plan));
      },
    );

    it('restarts a failed service on the same node, and does not touch the VIP', () => {
      expect(startSimulatedCluster().runTransition(...buildSquidFailureOptions(1))).toEqual([
        'squid stop on lb1',
        'squid start on lb1',
      ]);
    });

    it('moves the group after three failures', () => {
      expect(startSimulatedCluster().runTransition(...buildSquidFailureOptions(3))).toEqual([
        'squid stop on lb1',
        ...listVipMoveActions('lb1', 'lb2'),
        'squid start on lb2',
      ]);
    });

    it('moves the VIP even if the service fails to stop', () => {
      const simulation = startSimulatedCluster();
      simulation.markLinkDown('lb1');
      simulation.runTransition('--op-fail', 'squid_stop_0@lb1=1');
      expect(simulation.runTransition()).toEqual([...listVipMoveActions('lb1', 'lb2'), 'squid start on lb2']);
      expect(simulation.findActiveNode(vip)).toBe('lb2');
    });

    it('keeps the VIP up if the service fails to start on every node', () => {
      const simulation = new Simulation(planWithManagedSquid(agents));
      const startFailureOptions = ['lb1', 'lb2'].flatMap((node) => ['--op-fail', `squid_start_0@${node}=1`]);
      for (let round = 0; round < 3; round++) simulation.runTransition(...startFailureOptions);
      expect(simulation.findActiveNode(vip)).toBeDefined();
      expect(simulation.findActiveNode('squid')).toBeUndefined();
    });

    it.each([
      ['a VIP', undefined, listVipMoveActions('lb2', 'lb1')],
      [
        'a VIP that cannot live-migrate',
        ['fd00::1/64 -nodad'],
        ['vip-fd00-1 stop on lb2', 'vip-fd00-1 start on lb1'],
      ],
    ])('fails back %s only after the service has started on the recovered node', (_, addresses, move) => {
      const simulation = new Simulation(planWithManagedHaproxy(agents, addresses));
      simulation.runTransition();
      simulation.runTransition('--node-down', 'lb1');
      expect(simulation.runTransition('--node-up', 'lb1', '--op-fail', 'haproxy_start_0@lb1=1')).toEqual([
        'haproxy start on lb1',
      ]);
      simulation.runTransition('--node-down', 'lb1');
      expect(simulation.runTransition('--node-up', 'lb1')).toEqual(['haproxy start on lb1', ...move]);
    });
  },
);
