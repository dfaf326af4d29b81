import { expect, it } from 'vitest';
import { isPartOfLinkWait } from '../../src/plan/returning-link.ts';
import { parseCompanion } from '../companion/companion-of.ts';
import { planNodes } from '../memory-tree.ts';
import { renderVrrpInstance, renderVrrpPair } from '../vrrp-instance.ts';

const pair = renderVrrpPair({});
const three = { ...pair, lb3: renderVrrpInstance({ priority: 50 }) };
const twoLinks = parseCompanion(
  'nodes:\n  lb1:\n    addresses: [192.0.2.11, 10.0.0.1]\n  lb2:\n    addresses: [192.0.2.12, 10.0.0.2]\n',
);

it('a group neither starts nor leaves its node while the clone that stops with the link starts again', () => {
  const { constraints, orders } = planNodes(pair).plan;
  expect(constraints.filter(isPartOfLinkWait)).toMatchObject([
    { resource: 'link-wait-clone', score: '-INFINITY', attribute: 'ethmonitor_eth0', value: '0' },
  ]);
  expect(
    orders
      .filter(isPartOfLinkWait)
      .map(
        ({ first, action, second, secondAction = action, strength }) =>
          `${strength} ${action} ${first} ${secondAction} ${second}`,
      ),
  ).toEqual(['Optional start link-wait-clone start VI_1', 'Optional start link-wait-clone stop VI_1']);
});

it('all groups share one clone, which has one rule for each link', () => {
  const text = ['eth0', 'eth1', 'eth0']
    .map((link, index) =>
      renderVrrpInstance({
        id: index + 1,
        name: `VI_${index}`,
        interface: link,
        addresses: [`10.0.${index}.1/24`],
      }),
    )
    .join('\n');
  const { constraints, orders } = planNodes({ lb1: text, lb2: text }).plan;
  expect(constraints.filter(isPartOfLinkWait).map(({ id }) => id)).toEqual([
    'link-wait-eth0',
    'link-wait-eth1',
  ]);
  expect(orders.filter(isPartOfLinkWait).map(({ first }) => first)).toEqual(Array(6).fill('link-wait-clone'));
});

it.each([
  ['three nodes that ignore quorum', true, three, { quorum: 'ignore' }],
  ['a majority', false, three, {}],
  ['a quorum device', false, pair, { quorumDevice: 'qnetd' }],
  ['a second Corosync link, which the running cluster may lack,', true, pair, { companion: twoLinks }],
  ['the fast profile', false, pair, { agents: 'fast' }],
])('a cluster with %s has the wait: %s', (_, waits, files, options) => {
  expect(planNodes(files, options).plan.resources.some(isPartOfLinkWait)).toBe(waits);
});

it('the wait does not change the plan id, on which archived rollback scripts depend', () => {
  expect(planNodes(pair).plan.planId).toBe(planNodes(pair, { quorumDevice: 'qnetd' }).plan.planId);
});
