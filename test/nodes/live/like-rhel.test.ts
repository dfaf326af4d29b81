import { describe } from 'vitest';
import { canRunClusterTests } from '../harness/require-cluster.ts';
import { testAdvisedPairOn } from '../other-systems/imitated-system.ts';

describe.skipIf(!canRunClusterTests())('the advised pair on nodes that imitate RHEL', () => {
  testAdvisedPairOn('NetworkManager', (machine) => [
    'imitate-rhel.sh',
    machine === 'lb3' ? 'nftables' : 'firewalld',
  ]);
});
