import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { renderConfigurationXml } from '../../src/emit/cib.ts';
import { formatPlacementKey, parsePlacements } from '../../src/verify/compare.ts';
import {
  type Attributes,
  bringNodeBackOnline,
  setNodeAttributes,
  setOnlineNodes,
} from '../../src/verify/simulated-cib.ts';
import { requireTool } from '../require-tool.ts';
import { onlyBest, pair } from './delayed-pair.ts';

const waits = { kp_interface_eth0: '0', kp_wait_VI_1: '1' };
const ready = { kp_interface_eth0: '0', kp_wait_VI_1: '0' };
/** The node attributes of a node that has just joined the cluster. No resource agent has set an attribute yet. */
const unheard = {};

/** A cluster simulated with crm_simulate. The test sets the node attributes that the resource agents would set. */
class Cluster {
  private readonly folder = mkdtempSync(join(tmpdir(), 'kp2pcm-wait-'));
  private readonly file = join(this.folder, 'cib.xml');
  private readonly plan: NonNullable<(typeof pair)['plan']>;

  constructor({ plan }: typeof pair, attributes: Readonly<Record<string, Attributes>>) {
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
  holder(...words: readonly string[]): string | undefined {
    const output = execFileSync('crm_simulate', ['-x', this.file, ...words, '-S', '-O', this.file], {
      encoding: 'utf8',
    });
    const placement = parsePlacements(output, this.plan).get('VI_1');
    return placement && formatPlacementKey(placement);
  }

  dies(name: string) {
    return this.holder('--node-fail', name);
  }

  returns(name: string, attributes: Attributes) {
    writeFileSync(this.file, bringNodeBackOnline(this.text(), name, attributes));
    return this.holder();
  }

  says(name: string, attributes: Attributes) {
    writeFileSync(this.file, setNodeAttributes(this.text(), name, attributes));
    return this.holder();
  }

  close() {
    rmSync(this.folder, { recursive: true });
  }

  private text() {
    return readFileSync(this.file, 'utf8');
  }
}

describe.skipIf(!['crm_simulate', 'cibadmin'].every(requireTool)).each([
  ['on both nodes', pair],
  ['on the better node only', onlyBest],
])('preempt_delay %s', (_, translation) => {
  let cluster: Cluster;
  beforeEach(() => {
    cluster = new Cluster(translation, { lb1: ready, lb2: ready });
    expect(cluster.holder()).toBe('lb1');
    expect(cluster.dies('lb1')).toBe('lb2');
  });
  afterEach(() => cluster.close());

  it('leaves the group where it is until the better node has waited, then sends it home', () => {
    expect(cluster.returns('lb1', unheard)).toBe('lb2');
    expect(cluster.says('lb1', waits)).toBe('lb2');
    expect(cluster.says('lb1', ready)).toBe('lb1');
  });

  it('lets a node that waits take over at once where no other can', () => {
    expect(cluster.returns('lb1', waits)).toBe('lb2');
    expect(cluster.dies('lb2')).toBe('lb1');
    expect(cluster.returns('lb2', unheard)).toBe('lb1');
  });

  it('lets a node that waits take over where the link of the other is lost', () => {
    expect(cluster.returns('lb1', waits)).toBe('lb2');
    expect(cluster.says('lb2', { ...ready, kp_interface_eth0: '1' })).toBe('lb1');
  });
});

describe.skipIf(!['crm_simulate', 'cibadmin'].every(requireTool))('where every node waits', () => {
  it.each([
    ['nobody has said anything', unheard, unheard],
    ['all have just started', waits, waits],
    ['the active node has found its address', ready, waits],
    ['the active node has, and nobody else has said anything', ready, unheard],
  ])('the better one keeps the group: %s', (_, lb1, lb2) => {
    const cluster = new Cluster(pair, { lb1: unheard, lb2: unheard });
    expect(cluster.holder()).toBe('lb1');
    cluster.says('lb1', lb1);
    expect(cluster.says('lb2', lb2)).toBe('lb1');
    cluster.close();
  });

  it('and the lesser one, which holds it and says so, keeps it for the time of the delay', () => {
    const cluster = new Cluster(pair, { lb1: { ...unheard, kp_interface_eth0: '1' }, lb2: ready });
    expect(cluster.holder()).toBe('lb2');
    expect(cluster.says('lb1', waits)).toBe('lb2');
    expect(cluster.says('lb1', ready)).toBe('lb1');
    cluster.close();
  });
});
