import { expect, it } from 'vitest';
import type { AddressForm } from '../../src/plan/address-forms.ts';
import { translateNodes } from '../memory-tree.ts';
import { renderVrrpPair } from '../vrrp-instance.ts';

const getLateVipWarnings = (count: number, form: AddressForm = 'single') => {
  const addresses = Array.from({ length: count }, (_, index) => `192.0.2.${index + 10}/24`);
  const { diagnostics } = translateNodes(renderVrrpPair({ addresses }), { agents: 'fast', addresses: form });
  return diagnostics.filter(({ code }) => code === 'KP366');
};

it('with 30 single VIP resources, but not with 5, a warning says how late the last VIP comes up', () => {
  expect(getLateVipWarnings(5)).toEqual([]);
  const [found, ...others] = getLateVipWarnings(30);
  expect(others).toEqual([]);
  expect(found?.summary).toBe(
    'after a node failure the last of the 30 VIPs of VI_1 is up about 4.4 s after the first',
  );
  expect(found?.at).toMatchObject({ file: 'lb1.conf', line: 6 });
  expect(found?.help).toMatch(/--addresses migrating/);
  for (const form of ['migrating', 'list'] as const) expect(getLateVipWarnings(30, form)).toEqual([]);
});
