import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { renderConfigurationXml } from '../../src/emit/targets/cib.ts';
import type { Attributes } from '../../src/plan/pacemaker-state.ts';
import { formatResourceGroupPlacement, parseWhereResourceGroupsRun } from '../../src/verify/compare.ts';
import { bringNodeBackOnline, setNodeAttributes, setOnlineNodes } from '../../src/verify/simulated-cib.ts';
import { requireTool } from '../require-tool.ts';
import { delayOnBothNodes, delayOnPreferredNode } from './delayed-pair.ts';

const waitingAttributes = { ethmonitor_eth0: '1', kp_wait_VI_1: '1' };
const readyAttributes = { ethmonitor_eth0: '1', kp_wait_VI_1: '0' };
/** The node attributes of a node that has just joined the cluster. No resource agent has set an attribute yet. */
const noAttributes = {};

/** A cluster simulated with crm_simulate. The test sets the node attributes that the resource agents would set. */
class Cluster {
  private readonly folder = mkdtempSync(join(tmpdir(), 'kp2pcm-wait-'));
  private readonly file = join(this.folder, 'cib.xml');
  private readonly plan: NonNullable<(typeof delayOnBothNodes)['plan']>;

  constructor({ plan }: typeof delayOnBothNodes, attributes: Readonly<Record<string, Attributes>>) {
    if (!plan) throw new Error('no plan');
    this.plan = plan;
    const empty = execFileSync('cibadmin', ['--empty'], { encoding: 'utf8' });
    const cib = empty.replace(/<configuration>[\s\S]*<\/configuration>/, () =>
      renderConfigurationXml(plan).join('\n'),
    );
    writeFileSync(this.file, setOnlineNodes(cib, new Map(Object.entries(attributes))));
  }

  /**
   * Lets crm_simulate carry out all pending actions, and returns the node on which the resource group VI_1 then runs.
   */
  simulateAndGetActiveNode(...words: readonly string[]): string | undefined {
    const output = execFileSync('crm_simulate', ['-x', this.file, ...words, '-S', '-O', this.file], {
      encoding: 'utf8',
    });
    const placement = parseWhereResourceGroupsRun(output, this.plan).get('VI_1');
    return placement && formatResourceGroupPlacement(placement);
  }

  simulateNodeFailure(name: string) {
    return this.simulateAndGetActiveNode('--node-fail', name);
  }

  simulateNodeReturn(name: string, attributes: Attributes) {
    writeFileSync(this.file, bringNodeBackOnline(this.readCib(), name, attributes));
    return this.simulateAndGetActiveNode();
  }

  simulateAttributeChange(name: string, attributes: Attributes) {
    writeFileSync(this.file, setNodeAttributes(this.readCib(), name, attributes));
    return this.simulateAndGetActiveNode();
  }

  close() {
    rmSync(this.folder, { recursive: true });
  }

  private readCib() {
    return readFileSync(this.file, 'utf8');
  }
}

describe.skipIf(!['crm_simulate', 'cibadmin'].every(requireTool)).each([
  ['on both nodes', delayOnBothNodes],
  ['on the preferred node only', delayOnPreferredNode],
])('with preempt_delay %s, crm_simulate', (_, translation) => {
  let cluster: Cluster;
  beforeEach(() => {
    cluster = new Cluster(translation, { lb1: readyAttributes, lb2: readyAttributes });
    expect(cluster.simulateAndGetActiveNode()).toBe('lb1');
    expect(cluster.simulateNodeFailure('lb1')).toBe('lb2');
  });
  afterEach(() => cluster.close());

  it('fails back only after the preferred node has waited for the delay', () => {
    expect(cluster.simulateNodeReturn('lb1', noAttributes)).toBe('lb2');
    expect(cluster.simulateAttributeChange('lb1', waitingAttributes)).toBe('lb2');
    expect(cluster.simulateAttributeChange('lb1', readyAttributes)).toBe('lb1');
  });

  it('fails over to a node that is still waiting if the active node dies', () => {
    expect(cluster.simulateNodeReturn('lb1', waitingAttributes)).toBe('lb2');
    expect(cluster.simulateNodeFailure('lb2')).toBe('lb1');
    expect(cluster.simulateNodeReturn('lb2', noAttributes)).toBe('lb1');
  });

  it('fails over to a node that is still waiting if the active node loses its link', () => {
    expect(cluster.simulateNodeReturn('lb1', waitingAttributes)).toBe('lb2');
    expect(cluster.simulateAttributeChange('lb2', { ...readyAttributes, ethmonitor_eth0: '0' })).toBe('lb1');
  });
});

describe.skipIf(!['crm_simulate', 'cibadmin'].every(requireTool))(
  'with preempt_delay on all nodes, crm_simulate',
  () => {
    it.each([
      ['no node has set its attributes yet', noAttributes, noAttributes],
      ['all nodes are waiting for the delay', waitingAttributes, waitingAttributes],
      ['only the standby node is still waiting', readyAttributes, waitingAttributes],
      ['only the active node has set its attributes', readyAttributes, noAttributes],
    ])('keeps the group on the preferred node if %s', (_, lb1, lb2) => {
      const cluster = new Cluster(delayOnBothNodes, { lb1: noAttributes, lb2: noAttributes });
      expect(cluster.simulateAndGetActiveNode()).toBe('lb1');
      cluster.simulateAttributeChange('lb1', lb1);
      expect(cluster.simulateAttributeChange('lb2', lb2)).toBe('lb1');
      cluster.close();
    });

    it('keeps the group on the lower-priority node until the delay of the preferred node has passed', () => {
      const cluster = new Cluster(delayOnBothNodes, {
        lb1: { ...noAttributes, ethmonitor_eth0: '0' },
        lb2: readyAttributes,
      });
      expect(cluster.simulateAndGetActiveNode()).toBe('lb2');
      expect(cluster.simulateAttributeChange('lb1', waitingAttributes)).toBe('lb2');
      expect(cluster.simulateAttributeChange('lb1', readyAttributes)).toBe('lb1');
      cluster.close();
    });
  },
);
