import { describe, expect, it } from 'vitest';
import { parseCompanion } from '../companion/companion-of.ts';
import { planNodes } from '../memory-tree.ts';
import { requireTool } from '../require-tool.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';
import { SimulatedCluster } from './crm-transitions.ts';

const check = 'vrrp_script web {\nscript /opt/check\nweight -60\n}\n';
const healthy = { ethmonitor_eth0: '1', kp_check_web: '0' };

/** Starts a group with two IPv4 VIPs, an IPv6 VIP and a service on lb1. lb2 has a priority that is lower by 50. */
function startCluster(...more: readonly string[]): SimulatedCluster {
  const lines = [
    ...more,
    'virtual_ipaddress_excluded {',
    '2001:db8::5/64',
    '}',
    'track_script {',
    'web',
    '}',
  ];
  const addresses = ['192.0.2.5/24', '192.0.2.6/24'];
  const render = (priority: number) => check + renderVrrpInstance({ priority, lines, addresses });
  const companion = parseCompanion('services:\n  app: { follows: VI_1, agent: "systemd:app" }\n');
  return new SimulatedCluster(planNodes({ lb1: render(150), lb2: render(100) }, { companion }).plan, healthy);
}

const findService = (cluster: SimulatedCluster, ...options: readonly string[]) =>
  cluster.runTransition(...options).started.get('app');

describe.skipIf(!requireTool('crm_simulate'))('a group with a member that cannot start', () => {
  // These are the values that the agents set. test/agents/retry-in-place.real.test.ts checks that.
  const marks = { lb1: { kp_incomplete_vi_1: '-51' }, lb2: { kp_incomplete_vi_1: '-1' } };

  it('leaves a marked node, and stays where it is when that node is marked too', () => {
    const cluster = startCluster();
    expect(findService(cluster.setAttributes('lb1', marks.lb1))).toBe('lb2');
    expect(cluster.setAttributes('lb2', marks.lb2).runTransition().summary).toEqual([]);
    expect(findService(cluster, '--node-fail', 'lb2')).toBe('lb1');
  });

  it('prefers a marked node to one whose check fails', () => {
    const cluster = startCluster();
    expect(findService(cluster.setAttributes('lb1', marks.lb1))).toBe('lb2');
    expect(findService(cluster.setAttributes('lb2', { kp_check_web: '1' }))).toBe('lb1');
  });

  it('moves once with nopreempt too', () => {
    const cluster = startCluster('nopreempt');
    const mark = { kp_incomplete_vi_1: '1' };
    expect(findService(cluster.setAttributes('lb1', mark))).toBe('lb2');
    expect(cluster.setAttributes('lb2', mark).runTransition().summary).toEqual([]);
  });

  it('moves after a failed start of an IPv4 VIP, and keeps the VIPs before it if it fails everywhere', () => {
    const cluster = startCluster();
    const failed = { 'last-failure-vip-192.0.2.6#start_0': '1700000000' };
    expect(findService(cluster.setAttributes('lb1', failed))).toBe('lb2');
    expect([...cluster.setAttributes('lb2', failed).runTransition().started.keys()]).toEqual([
      'vip-192.0.2.5',
    ]);
  });
});
