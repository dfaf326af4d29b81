import { describe, expect, it } from 'vitest';
import { parseCompanion } from '../companion/companion-of.ts';
import { planNodes } from '../memory-tree.ts';
import { requireTool } from '../require-tool.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';
import { SimulatedCluster } from './crm-transitions.ts';

const nodes = ['lb1', 'lb2', 'lb3'];
const links = nodes.map((node, at) => `${node}: { addresses: [192.0.2.1${at}, 198.51.100.1${at}] }`);
const companion = parseCompanion(`nodes: { ${links.join(', ')} }\n`);
const cutOff = { kp_cut_off_eth0: '1' };

function startCluster(lines: readonly string[]): SimulatedCluster {
  const texts = nodes.map((node, at) => [
    node,
    renderVrrpInstance({
      before: 'vrrp_script web {\nscript /opt/check\nweight -60\n}\n',
      priority: 150 - 10 * at,
      addresses: ['192.0.2.5/24'],
      lines: [...lines, 'track_script {\nweb\n}'],
    }),
  ]);
  const { plan } = planNodes(Object.fromEntries(texts), { companion });
  return new SimulatedCluster(plan, { ethmonitor_eth0: '1', kp_check_web: '0' });
}

const findVip = (cluster: SimulatedCluster) => cluster.runTransition().started.get('vip-192.0.2.5');

describe.skipIf(!requireTool('crm_simulate'))('a node that is cut off', () => {
  it.each([
    ['preemption', [], 'lb1'],
    ['nopreempt', ['nopreempt'], 'lb3'],
  ])('loses the VIP even to a node with a failed check, with %s', (_, lines, lastNode) => {
    const cluster = startCluster(lines);
    expect(cluster.setAttributes('lb2', cutOff).runTransition().summary).toEqual([]);
    expect(findVip(cluster.setAttributes('lb3', { kp_check_web: '1' }).setAttributes('lb1', cutOff))).toBe(
      'lb3',
    );
    expect(findVip(cluster.setAttributes('lb1', { kp_cut_off_eth0: '0' }))).toBe(lastNode);
  });
});
