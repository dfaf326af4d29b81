import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { renderCibXml } from '../../src/emit/targets/cib.ts';
import { planNodes, translateNodes } from '../memory-tree.ts';
import { requireTool } from '../require-tool.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';
import { findElementsByName, parseXml } from '../xml.ts';

const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-nic-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const buildConfigWithLabeledVip = (nic: string, priority: number, label: string) =>
  renderVrrpInstance({
    ...{ interface: nic, priority, lines: 'dont_track_primary' },
    addresses: [`192.0.2.50/24 label ${nic}:${label}`],
  });

/**
 * Simulates a cluster in which only the node `online` is up. Returns the parameters with which Pacemaker would start
 * the IPaddr2 resource on that node.
 */
function simulateStartParameters(cib: string, online: string): Record<string, string | undefined> {
  const [file, graph] = [join(folder, 'cib.xml'), join(folder, 'graph.xml')];
  writeFileSync(file, cib);
  execFileSync('crm_simulate', ['-x', file, '-S', '-u', online, '-G', graph]);
  // Search only the `action_set` elements. The other parts of the transition graph mention operations only as
  // dependencies, without their parameters.
  const [start] = findElementsByName(parseXml(readFileSync(graph, 'utf8')), 'action_set')
    .flatMap((set) => findElementsByName(set, 'rsc_op'))
    .filter((operation) => operation.attributes['operation'] === 'start')
    .flatMap((operation) => findElementsByName(operation, 'attributes'));
  expect(start?.attributes['CRM_meta_on_node']).toBe(online);
  return start?.attributes ?? {};
}

describe.skipIf(!requireTool('crm_simulate'))('an interface with a different name on each node', () => {
  it('is passed to IPaddr2 under the name of that node, with the outcome exact', () => {
    const { plan } = planNodes({
      lb1: buildConfigWithLabeledVip('eth0', 150, '7'),
      lb2: buildConfigWithLabeledVip('enp1s0f0', 100, '7'),
    });
    const cib = renderCibXml(plan);
    expect(simulateStartParameters(cib, 'lb1')).toMatchObject({
      ip: '192.0.2.50',
      nic: 'eth0',
      iflabel: '7',
    });
    expect(simulateStartParameters(cib, 'lb2')).toMatchObject({
      ip: '192.0.2.50',
      nic: 'enp1s0f0',
      iflabel: '7',
    });
    expect(plan.fates.filter(({ path }) => path.includes('192.0.2.50')).map(({ fate }) => fate)).toEqual([
      'exact',
      'exact',
    ]);
  });

  it('loses the VIP label if the label is too long for one of the names', () => {
    const { plan } = translateNodes({
      lb1: buildConfigWithLabeledVip('eth0', 150, 'service'),
      lb2: buildConfigWithLabeledVip('enp1s0f0', 100, 'service'),
    });
    const [address] = plan?.resources ?? [];
    expect(address?.kind === 'primitive' && address.attributes['iflabel']).toBeUndefined();
    expect(plan?.fates.find(({ path }) => path.includes('192.0.2.50'))?.fate).toBe('approximate');
  });
});
