import { describe, expect, it } from 'vitest';
import { LiveCluster } from '../harness/live-cluster.ts';
import { requireCluster } from '../harness/require-cluster.ts';
import { isUserMode } from '../harness/requirements.ts';
import { proveBalancer } from '../prove/balancer.ts';
import { proveNetworks } from '../prove/networks.ts';

describe.skipIf(!isUserMode || !requireCluster())('in the kernel of npm run in-kernel', () => {
  it.each([
    ['a load balancer loses no connection that Keepalived would keep', proveBalancer],
    ['addresses on a VLAN, in a VRF, on an ipvlan and behind a router lose no probe', proveNetworks],
  ])('%s', async (_, prove) => {
    const cluster = await LiveCluster.boot(`test-${process.pid}`, ['lb1', 'lb2']);
    try {
      expect(await prove(cluster)).toEqual([]);
    } finally {
      await cluster.down();
    }
  });
});
