import { expect, it } from 'vitest';
import { fillMissingFieldsWithEmptyLists } from '../../src/earlier-releases/stored-plans.ts';
import { addressFormsOf, emitTarget, type Plan, profileOf } from '../../src/index.ts';
import { planNodes } from '../memory-tree.ts';
import { renderVrrpPair } from '../vrrp-instance.ts';

const { plan } = planNodes(renderVrrpPair(), { agents: 'fast' });

/** The test plan as an earlier kp2pcm stored it: without the `agents` field, and with the old name of the VIP agent. */
const earlierPlan: Plan = JSON.parse(
  JSON.stringify({ ...plan, agents: undefined }).replaceAll('ocf:kp2pcm:vip', 'ocf:kp2pcm:IPaddr2'),
);

it('a stored plan without the agents field has the fast profile', () => {
  expect(profileOf(earlierPlan)).toBe('fast');
});

it('VIPs with the old agent ocf:kp2pcm:IPaddr2 still count as --addresses migrating, and keep migrate_to', () => {
  expect([...addressFormsOf(earlierPlan)]).toEqual([['VI_1', 'migrating']]);
  expect(emitTarget(earlierPlan, 'cib.xml').value).toMatch(
    /provider="kp2pcm" type="IPaddr2"[\s\S]*name="migrate_to"/,
  );
});

it('lists that a stored plan lacks become empty, and its existing lists are kept', () => {
  expect(fillMissingFieldsWithEmptyLists({ orders: ['kept'] })).toEqual({
    secrets: [],
    colocations: [],
    orders: ['kept'],
    fencingLevels: [],
    alerts: [],
  });
});
