// In these events, all nodes lose quorum, because they reach neither each other nor the quorum device.

import assert from 'node:assert/strict';
import { pause } from '../harness/live-cluster.ts';
import { nodeNames, runInNetwork } from './data-nodes.ts';
import type { DataPair } from './data-pair.ts';

export const switchRestartS = 15;

/** The clients stay connected. That is the harder case, because the primary acknowledges writes that no replica gets. */
async function withoutSwitch({ nodes: { network } }: DataPair, wait: () => Promise<void>): Promise<void> {
  const clients = '{ "port-client", "port-monitor" }';
  await runInNetwork(
    network,
    `nft 'add table bridge away; add chain bridge away forward { type filter hook forward priority 0; }
      add rule bridge away forward iifname != ${clients} oifname != ${clients} drop'`,
  );
  await wait().finally(() => runInNetwork(network, "nft 'delete table bridge away'"));
}

export const switchFaults = {
  'switch-restart': (pair) =>
    withoutSwitch(pair, async () => {
      await pause(switchRestartS * 1000);
      assert.deepEqual(await pair.findNodes(pair.product.isPrimary), [], 'a primary runs without quorum');
    }),
  /** The switch stays away until the watchdogs have reset both nodes. They then boot. */
  async 'switch-reset'(pair) {
    await withoutSwitch(pair, () =>
      pair.waitUntil('both nodes are reset', 40, async () => {
        await pause(1000);
        return (await pair.findNodes('true')).length === 0;
      }),
    );
    await Promise.all(nodeNames.map((node) => pair.nodes.powerOn(node)));
  },
} as const satisfies Record<string, (pair: DataPair) => Promise<void>>;
