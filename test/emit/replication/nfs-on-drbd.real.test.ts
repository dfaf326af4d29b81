import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { emitTarget } from '../../../src/emit/targets/target.ts';
import { parseCompanion } from '../../companion/companion-of.ts';
import { planNodes } from '../../memory-tree.ts';
import { requireTool } from '../../require-tool.ts';
import { renderVrrpPair } from '../../vrrp-instance.ts';
import { StubWorld } from '../worlds/stub-world.ts';

const companion = parseCompanion(`fencing: none
instances: { VI_1: { follows: drbd-clone } }
services:
  nfs:
    follows: VI_1
    nfs:
      filesystem: { device: /dev/drbd0, directory: /data, type: ext4 }
      exports: [{ directory: /data/share, clients: "*" }]
`);

describe.skipIf(!['pcs', 'crm_simulate'].every(requireTool))('an NFS server on DRBD', () => {
  const { plan } = planNodes(renderVrrpPair({}), { agents: 'standard', companion });
  const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-drbd-'));
  const [configured, file] = [join(folder, 'configured.xml'), join(folder, 'cib.xml')];
  const runWithCibFile = (program: string, ...words: string[]) =>
    execFileSync(program, words, {
      encoding: 'utf8',
      stdio: 'pipe',
      env: { ...process.env, CIB_file: file },
    });
  const setAttribute = (node: string, name: string, value: string) =>
    runWithCibFile('crm_attribute', '--node', node, '--name', name, `--update=${value}`);
  const runCrmSimulate = (...options: string[]) =>
    runWithCibFile('crm_simulate', '-S', '-x', file, '-O', file, '--quorum=1', ...options);
  /** Lists the actions in crm_simulate's output in execution order, in the form `nfs-fs start lb1`. */
  const listActions = (output: string) =>
    [
      ...output.matchAll(
        /Resource action: (drbd|nfs-\S+|vip-\S+)(?::\d)? +(start|stop|promote|demote) on (\w+)/g,
      ),
    ]
      .map(([, id, action, node]) => `${id} ${action} ${node}`)
      .filter((action) => !action.startsWith('drbd start'));
  const members = ['nfs-fs', 'nfs-server', 'nfs-export-1', 'vip-192.0.2.1', 'nfs-notify'];
  const listExpectedStartActions = (node: string) => [
    `drbd promote ${node}`,
    ...members.map((id) => `${id} start ${node}`),
  ];

  /**
   * Restores the initial CIB and sets the promotion scores of lb1 and lb2. In a real cluster, the DRBD agent sets these
   * scores from the state of the disk.
   */
  function resetCibWithPromotionScores(...scores: readonly string[]): void {
    copyFileSync(configured, file);
    for (const [index, score] of scores.entries()) setAttribute(`lb${index + 1}`, 'master-drbd', score);
  }

  beforeAll(() => {
    writeFileSync(file, emitTarget(plan, 'cib.xml').value ?? '');
    runWithCibFile('crm_simulate', '-x', file, '-O', file, '--node-up', 'lb1', '--node-up', 'lb2');
    // Use the Stateful agent in place of DRBD, because Pacemaker's scheduler treats all promotable agents alike.
    runWithCibFile('pcs', '-f', file, 'resource', 'create', 'drbd', 'ocf:pacemaker:Stateful', 'promotable');
    for (const { argv } of plan.commands)
      if (argv.includes('drbd-clone')) runWithCibFile('pcs', '-f', file, ...argv.slice(1));
    for (const node of ['lb1', 'lb2']) setAttribute(node, 'ethmonitor_eth0', '1');
    copyFileSync(file, configured);
  }, 180_000);
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  it('mounts the disk only after the promotion, on the node that is promoted', () => {
    resetCibWithPromotionScores('5', '10000');
    expect(listActions(runCrmSimulate())).toEqual(listExpectedStartActions('lb2'));
  });

  it('starts nothing while no node can be promoted', () => {
    resetCibWithPromotionScores('-INFINITY', '-INFINITY');
    expect(listActions(runCrmSimulate())).toEqual([]);
  });

  it('unmounts the disk before the demotion at a planned move', () => {
    resetCibWithPromotionScores('10000', '10000');
    expect(listActions(runCrmSimulate())).toEqual(listExpectedStartActions('lb1'));
    setAttribute('lb1', 'master-drbd', '-INFINITY');
    const stops = members.map((id) => `${id} stop lb1`).reverse();
    expect(listActions(runCrmSimulate())).toEqual([
      ...stops,
      'drbd demote lb1',
      ...listExpectedStartActions('lb2'),
    ]);
  });

  it('follows the promotion after the death of the active node', () => {
    resetCibWithPromotionScores('10000', '10000');
    runCrmSimulate();
    expect(listActions(runCrmSimulate('--node-down', 'lb1'))).toEqual(listExpectedStartActions('lb2'));
  });

  it('is predicted by migrate.sh to keep running at the cutover, although nfs-server now runs on the standby node too', () => {
    resetCibWithPromotionScores('10000', '10000');
    runCrmSimulate();
    runWithCibFile('crm_simulate', '-x', file, '-O', file, '--op-inject', 'nfs-server_monitor_0@lb2=0');
    const world = new StubWorld(plan);
    const { output } = world.callScriptFunctions(
      'migrate.sh',
      'changing=no; set_active_node VI_1 lb1; print_options_to_simulate_stopped_nfs',
    );
    world.remove();
    const predictResourceActions = (...options: string[]) =>
      listActions(runWithCibFile('crm_simulate', '-S', '-x', file, '--quorum=1', ...options));
    expect(predictResourceActions()).toContain('nfs-server stop lb1');
    expect(predictResourceActions(...output.trim().split('\n'))).toEqual([]);
  });
});
