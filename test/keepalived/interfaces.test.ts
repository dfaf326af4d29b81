import { expect, test } from 'vitest';
import { parseKeepalivedConf } from './understand-text.ts';

const buildInstanceBlock = (lines: string) => `vrrp_instance VI_1 {\nvirtual_router_id 51\n${lines}\n}`;
const address = 'virtual_ipaddress {\n192.0.2.10/24\n}';

test.each([
  ['eth0@if5', 'eth0'],
  ['eth0.100@eth0', 'eth0.100'],
  // The first letter of this interface name is a Cyrillic letter that looks like the Latin e.
  ['еth0', 'eth0'],
])('the mistyped interface name %s gets the suggestion %s', (name, intendedName) => {
  for (const lines of [
    `interface ${name}\n${address}`,
    `interface eth1\ntrack_interface {\n${name} weight 10\n}\n${address}`,
    `interface eth1\n${address.replace('/24', `/24 dev ${name}`)}`,
  ]) {
    const found = parseKeepalivedConf(buildInstanceBlock(lines)).diagnostics.filter(({ code }) =>
      /^KP05/.test(code),
    );
    expect(found.map(({ suggestion }) => suggestion?.text)).toEqual([intendedName]);
  }
});

test.each(['eth0', 'br-lan', 'сеть0', 'сос'])('the valid interface name %s causes no message', (name) => {
  expect(parseKeepalivedConf(buildInstanceBlock(`interface ${name}\n${address}`)).codes).toEqual([]);
});
