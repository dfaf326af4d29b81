import { type InstanceOptions, renderVrrpPair } from './vrrp-instance.ts';

const untracked = 'dont_track_primary';
const vip = '203.0.113.1/32';
const renderVirtualRoute = (options: string) => `virtual_routes {\n198.51.100.0/24 dev eth0 ${options}\n}`;

/**
 * Test cases for dont_track_primary. Each has a title, a VRRP instance on eth0, and a flag. The flag is true if
 * Keepalived 2.0.20 or later gives up the VIP when eth0 loses its link.
 */
const instances: readonly (readonly [string, InstanceOptions, boolean])[] = [
  ['no dont_track_primary', { addresses: [`${vip} dev eth0 no_track`] }, true],
  ['an address without dev', { lines: untracked, addresses: [vip] }, false],
  ['an address with dev eth0', { lines: untracked, addresses: [`${vip} dev eth0`] }, false],
  [
    'an excluded address with dev eth0',
    { lines: [untracked, 'virtual_ipaddress_excluded {\n203.0.113.2/32 dev eth0\n}'], addresses: [vip] },
    false,
  ],
  ['a route with dev eth0', { lines: [untracked, renderVirtualRoute('')], addresses: [vip] }, true],
  ['a route with no_track', { lines: [untracked, renderVirtualRoute('no_track')], addresses: [vip] }, false],
];

export const untrackedLinkCases = instances.map(([name, instance, isTracked]) => ({
  name,
  nodes: renderVrrpPair({ ...instance, lines: ['version 3', 'advert_int 0.5', instance.lines ?? []].flat() }),
  isTracked,
}));
