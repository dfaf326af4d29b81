import { describe, expect, it } from 'vitest';
import { LiveCluster } from '../harness/live-cluster.ts';
import { canRunClusterTests } from '../harness/require-cluster.ts';
import { isUserModeLinux } from '../harness/test-programs.ts';
import { measureNetworkTypes } from '../prove/networks.ts';

describe.skipIf(!isUserModeLinux || !canRunClusterTests())(
  'in a User Mode Linux kernel (npm run tool -- in-kernel),',
  () => {
    it('VIPs on a VLAN, in a VRF, on an ipvlan and behind a router fail over, and lose no ping while the scripts run', async () => {
      const cluster = await LiveCluster.boot(`test-${process.pid}`, ['lb1', 'lb2']);
      try {
        expect(await measureNetworkTypes(cluster)).toEqual([]);
      } finally {
        await cluster.destroy();
      }
    });
  },
);
