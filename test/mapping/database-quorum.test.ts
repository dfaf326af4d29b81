import assert from 'node:assert/strict';
import { expect, it } from 'vitest';
import { emitArtefacts } from '../../src/emit/artefacts.ts';
import { translate } from '../../src/pipeline/run-stages.ts';
import type { Plan } from '../../src/plan/plan.ts';
import type { TranslateOptions } from '../../src/plan/translate-options.ts';
import { buildTranslateInputForFixture, translatedCases } from '../fixtures.ts';

function planPair(product: string, options: TranslateOptions): Plan {
  const fixture = translatedCases.find(({ name }) => name === `replicated/${product}`);
  assert.ok(fixture);
  const input = buildTranslateInputForFixture(fixture);
  const { plan } = translate({ ...input, options: { ...input.options, ...options } });
  assert.ok(plan);
  return plan;
}

const quorumDevice = 'qnetd';

it.each<[string, TranslateOptions, string]>([
  ['redis', { quorumDevice }, 'demote'],
  ['redis', { quorumDevice, fencing: 'watchdog' }, 'demote'],
  ['redis', { quorumDevice, fencing: 'none' }, 'stop'],
  ['redis', { quorumDevice, quorum: 'stop' }, 'stop'],
  ['redis', {}, 'stop'],
  ['postgresql', { quorumDevice }, 'stop'],
])('a pair of %s with %j gets the quorum policy %s', (product, options, policy) => {
  expect(planPair(product, options).cluster.quorumPolicy).toBe(policy);
});

it.each<[TranslateOptions, string]>([
  [{}, 'stops its VIPs, and demotes redis-clone.'],
  [{ quorum: 'stop' }, 'A restart of the switch can cause a full stop.'],
  [{ fencing: 'watchdog' }, 'A restart of the switch can reset all nodes, which is a full stop.'],
])('with %j, the report says what a loss of quorum does to Redis', (options, sentence) => {
  const [report] = emitArtefacts(planPair('redis', { quorumDevice, ...options }), ['MIGRATION.md']);
  expect(report?.text).toContain(sentence);
});
