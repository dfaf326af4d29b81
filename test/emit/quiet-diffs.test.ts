import { expect, test } from 'vitest';
import { measureOutputDiffSizes } from '../tools/quiet-diffs.ts';

const diffSizes = measureOutputDiffSizes();

test.each([
  ['a comment', 0],
  // One of these lines is the priority that migrate.sh expects in keepalived.conf on the node.
  ['another priority', 7],
  // Each VIP also has a start operation, and a rule for a failed start. Its time is part of each row of the tables of
  // downtime and of failed requests, and of the costs of the advice.
  ['a further address, on both nodes', 50],
])(
  'after an edit of keepalived.conf (%s), at most %d lines of the scripts and the report differ',
  (change, maxChangedLines) => {
    const lines = [...(diffSizes.get(change)?.values() ?? [Number.NaN])];
    expect(lines.reduce((sum, count) => sum + count, 0)).toBeLessThanOrEqual(maxChangedLines);
  },
);
