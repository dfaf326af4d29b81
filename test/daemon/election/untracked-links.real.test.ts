import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, it } from 'vitest';
import { requireRoot, requireTool } from '../../require-tool.ts';
import { untrackedLinkCases } from '../../untracked-links.ts';
import { NamespaceCluster } from './namespace-cluster.ts';
import { createLinkDownEvent, createNodeStartEvent } from './story-words.ts';

const ready =
  ['keepalived', 'ip', 'nsenter', 'unshare'].every(requireTool) &&
  requireRoot('only root makes network namespaces');

const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-links-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

describe.skipIf(!ready)('a real master gives up its VIP only if it tracks the link that fails', () => {
  it.concurrent.for(untrackedLinkCases)('$name', async ({ name, nodes, isTracked }, { expect }) => {
    const cluster = await NamespaceCluster.open(join(folder, name.replaceAll(' ', '-')), nodes);
    const expectNodesWithVip = () => expect.poll(() => cluster.listNodesWithAddress('203.0.113.1'));
    try {
      await cluster.reset([]);
      await cluster.applyEvent(createNodeStartEvent('lb1'));
      await cluster.applyEvent(createNodeStartEvent('lb2'));
      await expectNodesWithVip().toEqual(['lb1']);
      await cluster.applyEvent(createLinkDownEvent('lb1'));
      // Expect lb2 to take over in both cases, after three missed adverts. If lb1 tracks the failed link, it enters
      // FAULT and releases the VIP. Otherwise both nodes hold the VIP.
      await expectNodesWithVip().toEqual(isTracked ? ['lb2'] : ['lb1', 'lb2']);
    } finally {
      cluster.close();
    }
  });
});
