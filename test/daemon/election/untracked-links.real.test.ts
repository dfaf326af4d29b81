import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, it } from 'vitest';
import { requireRoot, requireTool } from '../../require-tool.ts';
import { untrackedLinkCases } from '../../untracked-links.ts';
import { NamespaceCluster } from './namespace-cluster.ts';
import { down, returns } from './story-words.ts';

const ready =
  ['keepalived', 'ip', 'nsenter', 'unshare'].every(requireTool) &&
  requireRoot('only root makes network namespaces');

const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-links-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

describe.skipIf(!ready)('a real master gives up its VIP only if it tracks the link that fails', () => {
  it.concurrent.for(untrackedLinkCases)('$name', async ({ name, nodes, isTracked }, { expect }) => {
    const cluster = await NamespaceCluster.open(join(folder, name.replaceAll(' ', '-')), nodes);
    const holders = () => expect.poll(() => cluster.holdersOf('203.0.113.1'), { timeout: 30_000 });
    try {
      await cluster.reset([]);
      await cluster.happen(returns('lb1'));
      await cluster.happen(returns('lb2'));
      await holders().toEqual(['lb1']);
      await cluster.happen(down('lb1'));
      // Expect lb2 to take over in both cases, after three missed adverts. If lb1 tracks the failed link, it enters
      // FAULT and releases the VIP. Otherwise both nodes hold the VIP.
      await holders().toEqual(isTracked ? ['lb2'] : ['lb1', 'lb2']);
    } finally {
      cluster.close();
    }
  });
});
