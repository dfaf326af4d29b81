import { describe } from 'vitest';
import { canRunClusterTests } from '../harness/require-cluster.ts';
import { testAdvisedPairOn } from '../other-systems/imitated-system.ts';

describe.skipIf(!canRunClusterTests())('the advised pair on nodes that imitate Ubuntu', () => {
  testAdvisedPairOn('networkd', () => ['imitate-ubuntu.sh']);
});
