import { expect, it } from 'vitest';
import { translateNodes } from '../memory-tree.ts';
import { renderVrrpPair } from '../vrrp-instance.ts';

it.each([
  ['', 'only in the first second', undefined],
  ['garp_master_refresh 60', 'repeat the announcement', '1'],
])('the outcome of garp_master_delay with the extra line %j says "%s"', (more, words, refresh) => {
  const { plan } = translateNodes(renderVrrpPair({ lines: ['garp_master_delay 5', more] }));
  const fate = plan?.fates.find(({ path }) => path.endsWith('garp_master_delay'));
  expect(fate?.reason).toContain(words);
  const address = plan?.resources.find(({ id }) => id === 'vip-192.0.2.1');
  expect(address?.kind === 'primitive' && address.attributes['arp_count_refresh']).toBe(refresh);
});
