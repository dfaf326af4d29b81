import { expect, it } from 'vitest';
import { renderVrrpInstance } from '../vrrp-instance.ts';
import { judgeNodes } from './judged-nodes.ts';

it.each([
  ['debian 12', false],
  ['ubuntu 24.04', false],
  ['rocky 10.0', false],
  ['debian 11', true],
  ['ubuntu 22.04', true],
  ['rocky 9.4', true],
  [undefined, true],
])('an IPv6 VIP on Debian 13 and %s gets KP394: %s', (distribution, isSlow) => {
  const { diagnostics } = judgeNodes({
    before: renderVrrpInstance({ name: 'V6', addresses: ['2001:db8::1/64'] }),
    facts: [{ distribution: 'debian 13' }, { distribution }],
  });
  expect(diagnostics.some(({ code }) => code === 'KP394')).toBe(isSlow);
});
