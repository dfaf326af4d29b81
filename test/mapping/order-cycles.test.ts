import { expect, it } from 'vitest';
import { translate } from '../../src/pipeline/run-stages.ts';
import { buildTranslateInputForFixture, translatedCases } from '../fixtures.ts';

// This test guards against a cycle of order constraints. If the VIP and the clone wait for each other, Pacemaker 2.1.5
// reports "An invalid transition was produced" when the VIP moves.
it('a VIP of the fast profile does not wait for a clone that starts after its group', () => {
  const [fixture] = translatedCases.filter(({ name }) => name === 'companion/web-clones');
  if (!fixture) throw new Error('The fixture is missing.');
  const input = buildTranslateInputForFixture(fixture);
  const { plan } = translate({ ...input, options: { ...input.options, agents: 'fast' } });
  const starts = plan?.orders.filter(({ secondAction }) => secondAction !== 'stop');
  expect(starts?.map(({ first, second }) => `${first}, then ${second}`)).toEqual([
    'interface-ens32-clone, then WEB_A',
    'interface-ens32-clone, then WEB_B',
    'WEB_A, then haproxy-clone',
    'WEB_B, then haproxy-clone',
    'httpd-clone, then haproxy-clone',
  ]);
});
