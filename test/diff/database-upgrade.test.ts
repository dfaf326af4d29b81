import assert from 'node:assert/strict';
import { expect, it } from 'vitest';
import { describeChangedReplication } from '../../src/diff/replication-changes.ts';
import { listCostsOfProtectingData } from '../../src/emit/report/gain-and-cost/costs-of-data.ts';
import { translate } from '../../src/pipeline/run-stages.ts';
import type { Plan } from '../../src/plan/plan.ts';
import { getFixturePlan } from '../docs/fixture-plans.ts';
import { buildTranslateInputForFixture, translatedCases } from '../fixtures.ts';

const plan = getFixturePlan('replicated/redis');

it('an upgrade keeps the longer token of a fenced database', () => {
  const fixture = translatedCases.find(({ name }) => name === 'replicated/redis');
  assert.ok(fixture);
  const input = buildTranslateInputForFixture(fixture);
  const earlierPlan = { ...plan, cluster: { ...plan.cluster, tokenMs: 3000 } };
  const upgraded = translate({ ...input, options: { ...input.options, earlierPlan } }).plan;
  expect([plan.cluster.tokenMs, upgraded?.cluster.tokenMs]).toEqual([1600, 3000]);
});

it('a change to `prefer: data` says that a full stop of Redis now needs a command', () => {
  const earlier: Plan = JSON.parse(
    JSON.stringify(plan).replaceAll('"prefer":"data"', '"prefer":"availability"'),
  );
  expect(describeChangedReplication(earlier, plan)).toEqual([expect.stringMatching(/^After a full stop/)]);
  expect(describeChangedReplication(plan, plan)).toEqual([]);
});

it('the costs of a new cluster name that command, and the pause that gets a node fenced', () => {
  expect(listCostsOfProtectingData(plan).map(({ text }) => text)).toEqual([
    expect.stringMatching(/experimental.* until you run a command.* Sentinel/),
    'A node that pauses for more than 3.2 s is fenced.',
  ]);
});
