import { expect, it } from 'vitest';
import { allowAnyDomain, assignHosts } from '../../src/cli/run-script/host-names.ts';

/** Each host is written as `UNAME[/HOST-OF-THE-LOGIN]`. */
const toHosts = (hosts: string) =>
  hosts.split(' ').map((host, index) => {
    const [name = '', address = `alias-${index}`] = host.split('/');
    return { name, address };
  });

it.each([
  ['lb1 lb2', 'lb2.example.com lb1.example.com', [1, 0]],
  ['lb1.example.com lb2.example.com', 'lb1 lb2', [0, 1]],
  ['lb1.cluster lb2.cluster', 'lb1.example.com lb2.example.com', [0, 1]],
  ['lb.dc1 lb.dc2', 'lb.dc2.example.com lb.dc1.example.com', [1, 0]],
  ['lb.dc1 lb.dc2', 'lb.dc1.example.com', [0, undefined]],
  ['lb.dc1 lb.dc2', 'lb/lb.dc2', [undefined, 0]],
  ['lb.dc1 lb.dc2', 'lb', [undefined, undefined]],
  ['lb lb.dc2', 'lb.dc2', [undefined, 0]],
  ['lb1 lb2 192.0.2.9', 'lb1/192.0.2.1 other/192.0.2.3', [0, undefined, undefined]],
])('the names %s of a script lead to these of the hosts %s: %j', (names, hosts, expected) => {
  const assigned = assignHosts(names.split(' '), toHosts(hosts));
  expect(names.split(' ').map((name) => assigned[name])).toEqual(expected);
});

it('a short name that two hosts share leads to neither', () => {
  expect(assignHosts([], toHosts('lb.dc1 lb.dc2'))).toEqual({
    'lb.dc1': 0,
    'alias-0': 0,
    'lb.dc2': 1,
    'alias-1': 1,
  });
});

it('only a host whose name is short and unique answers to that name with any domain', () => {
  expect(allowAnyDomain(toHosts('lb lb.dc2 web db.dc1'))).toEqual({ 'web.*': 2 });
});
