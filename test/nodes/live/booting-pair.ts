// A pair that gets its addresses from network managers. Each event expects the same of Keepalived and of Pacemaker.
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'vitest';
import type { TranslateOptions } from '../../../src/plan/translate-options.ts';
import { rebootNodes, selectNetworkManager } from '../harness/boot-network.ts';
import { copyOutputToNode, generateOutputFiles, nodeOutputDirectory } from '../harness/bundle.ts';
import { renderKeepalivedConf, type Setup, waitForVipOnNode } from '../harness/keepalived-nodes.ts';
import { type LiveCluster, pause, waitUntil } from '../harness/live-cluster.ts';
import { printLine } from '../prove/watch.ts';

export const pair = ['lb1', 'lb2'];
export const vip = '192.0.2.50';
export const setup: Setup = {
  instances: [{ name: 'VI_1', routerId: 51, addresses: [`${vip}/24`], priorities: { lb1: 150, lb2: 100 } }],
};

/** The checkout of another built release, whose scripts then migrate the pair. */
export const otherRelease = process.env['KP2PCM_RELEASE'];

/** Copies the scripts to lb1. `words` has the same options as `options`, for the command of another release. */
export async function uploadScripts(cluster: LiveCluster, options: TranslateOptions, words: string[] = []) {
  await copyOutputToNode(cluster, 'lb1', generateOutputFiles(setup, pair, options));
  if (!otherRelease) return;
  const cwd = mkdtempSync(join(tmpdir(), 'kp2pcm-boots-'));
  for (const node of pair) writeFileSync(join(cwd, `${node}.conf`), renderKeepalivedConf(setup, node));
  const files = pair.map((node) => `${node}=${node}.conf`);
  execFileSync('node', [`${otherRelease}/dist/kp2pcm.cjs`, ...words, '-o', 'out', ...files], { cwd });
  for (const name of ['migrate.sh', 'rollback.sh', 'check.sh', 'backup.sh'])
    await cluster.writeFile(
      'lb1',
      `${nodeOutputDirectory}/${name}`,
      readFileSync(join(cwd, 'out', name), 'utf8'),
    );
  rmSync(cwd, { recursive: true });
}

/** Waits until both nodes have their addresses and are ready, and lb1 alone holds the VIP. */
export async function waitUntilPairIsWhole(cluster: LiveCluster): Promise<void> {
  const isReady = `sleep 1; ping -c 1 -W 1 192.0.2.2 && { systemctl is-active keepalived ||
    { crm_mon -1 | grep -F 'Online: [ lb1 lb2 ]' && crm_resource --wait --timeout=30; }; }`;
  await waitUntil(
    'both nodes are ready',
    90,
    async () => (await cluster.tryRun('lb1', isReady)).status === 0,
  );
  await waitForVipOnNode(cluster, vip, 'lb1');
}

/** With a watchdog, sbd delays its start by 30 s, and Pacemaker then waits for missing nodes and fences them. */
export function waitForVipAfterBoot(cluster: LiveCluster): Promise<void> {
  return waitUntil(
    'lb1 has the VIP',
    120,
    async () => (await cluster.findNodesWithAddress(vip)).join() === 'lb1',
  );
}

/** Both nodes finish their boot before the switch does. Their host names are not their node names. */
export async function bootBeforeCarrier(cluster: LiveCluster): Promise<void> {
  for (const node of pair) {
    await selectNetworkManager(cluster, node, 'NetworkManager', { hasCarrier: false });
    await cluster.run(node, `echo host-${node} >/etc/hostname`);
  }
  await rebootNodes(cluster, pair);
  for (const node of pair) {
    await selectNetworkManager(cluster, node, 'NetworkManager');
    const state = `echo ${node} >/etc/hostname; uname -n; systemctl is-active ssh; systemctl list-jobs --no-legend`;
    expect.soft(await cluster.run(node, state)).toBe(`host-${node}\nactive\n`);
  }
  // A Corosync that fails needs this long to reach the start limit of systemd.
  await pause(10_000);
  const start = Date.now();
  await Promise.all(pair.map((node) => cluster.setLinkState(node, 'up')));
  await waitForVipAfterBoot(cluster);
  printLine(`late carrier: the VIP is up after ${Date.now() - start} ms`);
  await waitUntilPairIsWhole(cluster);
  for (const node of pair) await cluster.run(node, `hostname ${node}`);
}

/** After a failed event, prints what the nodes know, and gives the next event a healthy pair. */
export async function recoverPair(cluster: LiveCluster): Promise<void> {
  for (const node of pair) {
    await cluster.powerOn(node);
    const evidence = `ip -o address; ip route; crm_mon -1A; journalctl -b -n 15 -u 'corosync*' -u 'kp2pcm*' -u sbd -u keepalived`;
    printLine((await cluster.tryRun(node, evidence)).stdout);
    await selectNetworkManager(cluster, node, 'NetworkManager');
  }
  await rebootNodes(cluster, pair);
  await waitUntilPairIsWhole(cluster);
}
