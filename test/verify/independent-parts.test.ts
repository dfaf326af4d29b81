import { expect, it } from 'vitest';
import { getResourceLookupTables } from '../../src/plan/contents.ts';
import type { Plan } from '../../src/plan/plan.ts';
import { splitIntoIndependentParts } from '../../src/verify/independent-parts.ts';
import { buildExampleKeepalivedConf } from '../example-clusters.ts';
import { planNodes } from '../memory-tree.ts';

function planWithPriorities(...priorities: number[]): Plan {
  const texts = priorities.map((priority, index) => [
    `n${index}`,
    buildExampleKeepalivedConf({ priority, instances: 3 }),
  ]);
  return planNodes(Object.fromEntries(texts)).plan;
}

const listIndependentGroupSets = (plan: Plan): string[] =>
  splitIntoIndependentParts(plan).map((part) =>
    getResourceLookupTables(part)
      .groups.map(({ id }) => id)
      .join(' '),
  );

it.each([
  ['a pair', [150, 100], ['VI_0', 'VI_1', 'VI_2']],
  ['a pair with equal priorities', [100, 100], ['VI_0', 'VI_1', 'VI_2']],
  ['three nodes that never tie', [150, 120, 100], ['VI_0', 'VI_1', 'VI_2']],
  ['three nodes with equal priorities', [150, 100, 100], ['VI_0 VI_1 VI_2']],
  ['three nodes that tie when a check fails', [200, 160, 100], ['VI_0 VI_1 VI_2']],
])(
  'verify simulates groups separately unless three nodes can have tied scores: %s',
  (_what, priorities, parts) => {
    expect(listIndependentGroupSets(planWithPriorities(...priorities))).toEqual(parts);
  },
);

it.each([
  [
    'together if one is colocated with the other',
    ['VI_0', 'VI_2'],
    ['VI_1', 'check-chk_1-clone'],
    ['VI_0 VI_2', 'VI_1'],
  ],
  [
    'separately if each is only colocated with a clone',
    ['VI_0', 'check-chk_0-clone'],
    ['VI_1', 'check-chk_0-clone'],
    ['VI_0', 'VI_1', 'VI_2'],
  ],
  [
    'together if a clone links one to the other',
    ['check-chk_0-clone', 'VI_0'],
    ['VI_1', 'check-chk_0-clone'],
    ['VI_0 VI_1', 'VI_2'],
  ],
])('verify simulates colocated groups %s', (_what, first, second, parts) => {
  const plan = planWithPriorities(150, 100);
  const colocations = [first, second].map(([resource = '', other = '']) => ({
    id: `${resource}-${other}`,
    origin: plan.cluster.origins.name,
    resource,
    with: other,
    score: 'INFINITY' as const,
  }));
  expect(listIndependentGroupSets({ ...plan, colocations })).toEqual(parts);
});
