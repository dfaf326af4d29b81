import { expect, it } from 'vitest';
import { translateNodes } from '../memory-tree.ts';
import { renderVrrpPair } from '../vrrp-instance.ts';

const getLateVipWarnings = (count: number, option = 'scope link') => {
  const addresses = Array.from({ length: count }, (_, index) => `192.0.2.${index + 10}/24 ${option}`);
  const { diagnostics } = translateNodes(renderVrrpPair({ addresses }), { agents: 'fast' });
  return diagnostics.filter(({ code }) => code === 'KP366');
};

it('with 60 VIPs that have their own resources, but not with 5, a warning says how late the last VIP comes up', () => {
  expect(getLateVipWarnings(5)).toEqual([]);
  const [found, ...others] = getLateVipWarnings(60);
  expect(others).toEqual([]);
  expect(found?.summary).toBe(
    'after a node failure the last of the 60 VIPs of VI_1 is up about 5.9 s after the first',
  );
  expect(found?.at).toMatchObject({ file: 'lb1.conf', line: 6 });
  expect(found?.help).toMatch(/list the most important VIPs first/);
  expect(getLateVipWarnings(60, '')).toEqual([]);
});
