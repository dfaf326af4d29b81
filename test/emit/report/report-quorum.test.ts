import { expect, test } from 'vitest';
import { describeMajorityRequirement, explainQuorum } from '../../../src/emit/report/quorum.ts';

test.each([
  ['ignore', 2, /every partition activates all VIPs/, /starts alone activates the VIPs/],
  ['ignore', 3, /every partition activates all VIPs/, /starts alone activates the VIPs/],
  ['stop', 2, /both keep quorum/, /until both nodes are up and in contact/],
  ['stop', 3, /at least 2 of the 3 nodes/, /until 2 of the 3 nodes are up/],
  ['stop', 4, /at least 3 of the 4 .* two equal halves, all VIPs are down/, /until 3 of the 4/],
  ['freeze', 3, /starts nothing new/, /until 2 of the 3/],
  ['suicide', 3, /Fencing is off here/, /until 2 of the 3/],
  ['demote', 5, /at least 3 of the 5/, /until 3 of the 5/],
] as const)(
  'for no-quorum-policy=%s and %i nodes, the report explains a network partition and the start of a single node',
  (policy, count, partition, singleNodeStart) => {
    const explanation = explainQuorum({ quorumPolicy: policy, fencing: 'none' }, count);
    expect(explanation.partition).toMatch(partition);
    expect(explanation.singleNodeStart).toMatch(singleNodeStart);
  },
);

test('with fencing, the report neither recommends --quorum ignore nor promises that a split brain heals', () => {
  const describeMajorityForFencing = (fencing: 'devices' | 'none') =>
    describeMajorityRequirement({ quorumPolicy: 'stop', fencing }, 3);
  expect(describeMajorityForFencing('none')).toContain('--quorum ignore');
  expect(describeMajorityForFencing('devices')).not.toContain('--quorum ignore');
  expect(explainQuorum({ quorumPolicy: 'ignore', fencing: 'devices' }, 3).partition).toContain(
    'fence the others',
  );
});
