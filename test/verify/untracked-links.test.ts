import { describe, expect, it } from 'vitest';
import type { Translation } from '../../src/pipeline/input-and-result.ts';
import { PlacementModel } from '../../src/plan/placement-model.ts';
import { Comparison } from '../../src/verify/compare.ts';
import { chooseFailureScenarios } from '../../src/verify/scenarios.ts';
import { planNodes } from '../memory-tree.ts';
import { untrackedLinkCases } from '../untracked-links.ts';
import { renderVrrpPair } from '../vrrp-instance.ts';

/** Whether the plan monitors eth0, and whether the model of Keepalived tracks it. */
function getEth0TrackingStatus({ plan, elections }: Translation): {
  plan: boolean | undefined;
  model: boolean | undefined;
} {
  return {
    plan: plan?.resources.some(
      (resource) => resource.kind === 'primitive' && resource.attributes['interface'] === 'eth0',
    ),
    model: elections?.[0]?.contenders[0]?.members[0]?.tracked.some(({ name }) => name === 'eth0'),
  };
}

// test/daemon/election/untracked-links.real.test.ts confirms these cases with two real Keepalived daemons.
describe.each(untrackedLinkCases)('with $name,', ({ nodes, isTracked }) => {
  it('the plan and the Keepalived model track eth0 only if Keepalived does', () => {
    expect(getEth0TrackingStatus(planNodes(nodes))).toEqual({ plan: isTracked, model: isTracked });
  });

  it('dont_track_primary, if present, is "exact" if it has an effect and "ignored" otherwise', () => {
    const { plan, diagnostics } = planNodes(nodes);
    const outcomes = plan.fates.filter(({ path }) => path.endsWith('/dont_track_primary'));
    const expected = nodes.lb1.includes('dont_track_primary') ? [isTracked ? 'ignored' : 'exact'] : [];
    expect([...new Set(outcomes.map(({ fate }) => fate))]).toEqual(expected);
    expect(diagnostics.some(({ code }) => code === 'KP168')).toBe(expected.includes('ignored'));
  });
});

// The expected values come from the function vrrp_complete_instance in the source code of these Keepalived releases.
it.each([
  ['1.4.5', false],
  ['2.0.19', true],
  ['2.0.20', false],
] as const)(
  'in Keepalived %s, a VIP on the interface makes dont_track_primary ineffective: %s',
  (keepalived, isTracked) => {
    const translation = planNodes(renderVrrpPair({ lines: 'dont_track_primary' }), { keepalived });
    expect(getEth0TrackingStatus(translation)).toEqual({ plan: isTracked, model: isTracked });
  },
);

it('verify notices a plan that monitors a link which Keepalived does not track', async () => {
  const right = planNodes(
    renderVrrpPair({ lines: 'dont_track_primary', addresses: ['192.0.2.1/24 dev eth0'] }),
  );
  const elections = right.elections ?? [];
  const findDifferences = async ({ plan }: typeof right) => {
    const subject = { plan, elections, diagnostics: [] };
    const comparison = new Comparison(subject, new PlacementModel(subject));
    await comparison.runScenarios(chooseFailureScenarios(elections, { count: 0, seed: 1 }).scenarios, 1);
    return comparison.getVerificationResult().differences.map(({ scenario }) => scenario);
  };
  expect(await findDifferences(right)).toEqual([]);
  expect(await findDifferences(planNodes(renderVrrpPair()))).toContainEqual([
    { kind: 'fails', node: 'lb1', object: { kind: 'interface', name: 'eth0' } },
  ]);
});
