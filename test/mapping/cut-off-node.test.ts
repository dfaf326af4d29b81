import { expect, it } from 'vitest';
import { isPartOfCutOffRule } from '../../src/plan/cut-off-node.ts';
import type { TranslateOptions } from '../../src/plan/translate-options.ts';
import { parseCompanion } from '../companion/companion-of.ts';
import { planNodes } from '../memory-tree.ts';
import { renderVrrpInstance, renderVrrpPair } from '../vrrp-instance.ts';

const withLinks = (...networks: string[]): TranslateOptions => ({
  companion: parseCompanion(
    `nodes:\n${[1, 2].map((at) => `  lb${at}: { addresses: [${networks.map((network) => `${network}.1${at}`)}] }\n`).join('')}`,
  ),
});
const twoLinks = withLinks('192.0.2', '198.51.100');
const pair = renderVrrpPair({ addresses: ['192.0.2.50/24'] });

const renderInstances = (...links: string[]): string =>
  links
    .map((link, at) =>
      renderVrrpInstance({ id: at + 1, name: `VI_${at}`, interface: link, addresses: [`10.0.${at}.1/24`] }),
    )
    .join('\n');
const onTwoNetworks = renderInstances('eth0', 'eth1', 'eth0');

it.each([
  ['one link', pair, {}, []],
  ['one link on the network of VRRP', pair, withLinks('192.0.2'), []],
  ['two links', pair, twoLinks, ['VI_1-neighbours-eth0']],
  ['two links and the fast profile', pair, { ...twoLinks, agents: 'fast' }, ['VI_1-neighbours-eth0']],
  ['its only link on another network', pair, withLinks('198.51.100'), ['VI_1-neighbours-eth0']],
  [
    'two links and no VIP on the network of VRRP',
    renderVrrpPair({ addresses: ['10.0.0.1/24 dev eth1'] }),
    twoLinks,
    [],
  ],
  [
    'VRRP on two networks',
    { lb1: onTwoNetworks, lb2: onTwoNetworks },
    {},
    ['VI_0-neighbours-eth0', 'VI_2-neighbours-eth0', 'VI_1-neighbours-eth1'],
  ],
] as const)('a pair with %s gets the rules for a cut-off node that it needs', (_, texts, options, ids) => {
  const { constraints } = planNodes(texts, options).plan;
  expect(constraints.filter(isPartOfCutOffRule).map(({ id }) => id)).toEqual(ids);
});

it('nodes that name a network differently share one clone, so that they can compare their results', () => {
  const { resources } = planNodes({ ...pair, lb2: pair.lb2.replace('eth0', 'ens3') }, twoLinks).plan;
  expect(resources.filter(isPartOfCutOffRule)).toMatchObject([
    { attributesOnNodes: [{ attributes: { interface: 'eth0' } }, { attributes: { interface: 'ens3' } }] },
    { kind: 'clone' },
  ]);
});

it('the clone does not change the plan id, on which archived rollback scripts depend', () => {
  expect(planNodes(pair, twoLinks).plan.planId).toBe(planNodes(pair).plan.planId);
});
