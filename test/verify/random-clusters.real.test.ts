import { describe, it } from 'vitest';
import { runsEverything } from '../all-inputs.ts';
import { moderateClusters, smallClusters } from '../laws/random-cluster.ts';
import { requireTool } from '../require-tool.ts';
import { expectNoUnannouncedDifferences } from './random-clusters.ts';

const ready = ['crm_simulate', 'cibadmin'].every(requireTool);

describe.skipIf(!ready)('crm_simulate differs from Keepalived only as a message announces', () => {
  // The seed is fixed. Run `npm run tool -- fuzz --clusters` to test other random clusters.
  it.each([
    ['with moderate weights', moderateClusters],
    ['with any weights', smallClusters],
  ])('in random clusters %s', (_name, clusters) =>
    expectNoUnannouncedDifferences(clusters, { numRuns: runsEverything ? 6 : 2, seed: 5 }),
  );
});
