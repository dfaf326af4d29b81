import { describe, expect, it } from 'vitest';
import { listDiagnosticCodes as allCodesOf, translateSingleFile } from '../memory-tree.ts';
import { parseKeepalivedConf } from './understand-text.ts';

const address = 'virtual_ipaddress {\n192.0.2.10\n}';
const source = 'unicast_src_ip 192.0.2.1';
const buildUnicastSettings = (peer: string) => `${source}\nunicast_peer {\n${peer}\n}\n${address}`;

function collectFatalErrorCodes(...blocks: string[]): string[] {
  const named = blocks.map(
    (lines, index) => `vrrp_instance VI_${index} {\nvirtual_router_id 51\n${lines}\n}`,
  );
  return parseKeepalivedConf(named.join('\n')).codes.filter((code) => code === 'KP106');
}

describe('the fatal error KP106', () => {
  it.each([
    ['the loopback interface', `interface lo\n${address}`],
    ['an alias as its interface', `interface eth0:1\n${address}`],
    ['an interface name that is too long', `interface a-name-that-is-too-long\n${address}`],
    ['unicast peers, but no interface and no source address', `unicast_peer {\n192.0.2.2\n}\n${address}`],
    [
      'version 3 and only excluded VIPs',
      'interface eth0\nversion 3\nvirtual_ipaddress_excluded {\n192.0.2.10\n}',
    ],
    ['strict mode and no VIP', 'interface eth0\nstrict_mode'],
  ])('is reported for an instance with %s', (_, lines) => {
    expect(collectFatalErrorCodes(lines)).toEqual(['KP106']);
  });

  it('is not reported if a valid interface line precedes one whose name is too long', () => {
    expect(collectFatalErrorCodes(`interface eth0\ninterface a-name-that-is-too-long\n${address}`)).toEqual(
      [],
    );
  });

  it('is not reported for an IPv4 instance of VRRP version 2 without a VIP', () => {
    expect(collectFatalErrorCodes('interface eth0')).toEqual([]);
  });
});

describe('an instance with only virtual_ipaddress_excluded', () => {
  const excluded = 'interface eth0\nvirtual_ipaddress_excluded {\n192.0.2.10\n}';
  it.each([
    ['2.2.7', 'version 3\nno_virtual_ipaddress', 1],
    ['2.2.8', 'version 3\nno_virtual_ipaddress', 0],
    ['2.4.3', 'version 3\nno_virtual_ipaddress', 0],
    ['2.4.3', 'no_virtual_ipaddress\nstrict_mode', 1],
    ['2.4.3', 'version 3', 1],
    ['2.2.7', 'version 2\nunicast_src_ip fe80::1', 1],
    ['2.4.3', 'version 2\nunicast_src_ip fe80::1', 0],
  ] as const)('in Keepalived %s with the lines %j causes %i fatal errors', (keepalived, lines, errors) => {
    const text = `vrrp_instance VI_1 {\nvirtual_router_id 51\n${excluded}\n${lines}\n}`;
    const codes = allCodesOf(translateSingleFile(text, { keepalived })).filter((code) => code === 'KP106');
    expect(codes).toHaveLength(errors);
  });
});

it('unicast in strict mode is a fatal error only if the instance has an interface line', () => {
  const lines = `virtual_router_id 51\nstrict_mode\n${buildUnicastSettings('192.0.2.2')}`.replace(
    '2.10',
    '2.10 dev eth0',
  );
  const errors = ['', 'interface eth0\n'].map((interfaceLine) =>
    allCodesOf(
      translateSingleFile(`vrrp_instance VI_1 {\n${interfaceLine}${lines}\n}`, { keepalived: '2.4.3' }),
    ).includes('KP106'),
  );
  expect(errors).toEqual([false, true]);
});

describe('two instances with the same virtual_router_id', () => {
  const body = `interface eth0\n${address}`;
  it.each([
    ['on one interface', body, body, 1],
    ['on two interfaces', body, `interface eth1\n${address}`, 0],
    ['of different address families', body, 'interface eth0\nvirtual_ipaddress {\nfe80::1\n}', 0],
    ['in two multicast groups', body, `${body}\nmcast_dst_ip 224.0.1.18`, 0],
    [
      'in the default multicast group, which only one of them names,',
      body,
      `${body}\nmcast_dst_ip 224.0.0.18`,
      1,
    ],
    ['of which only one uses unicast', body, `interface eth0\n${buildUnicastSettings('192.0.2.2')}`, 0],
    [
      'with a peer in common',
      buildUnicastSettings('192.0.2.2\n192.0.2.3'),
      buildUnicastSettings('192.0.2.3'),
      1,
    ],
    ['with different peers', buildUnicastSettings('192.0.2.2'), buildUnicastSettings('192.0.2.3'), 0],
    [
      'with different source addresses',
      buildUnicastSettings('192.0.2.2'),
      buildUnicastSettings('192.0.2.2').replace('2.1', '2.11'),
      0,
    ],
  ])('%s cause $3 fatal errors', (_, first, second, conflicts) => {
    expect(collectFatalErrorCodes(first, second)).toHaveLength(conflicts);
  });

  it('conflict if one uses vrrp_mcast_group4 and the other names the same multicast group', () => {
    const group = 'global_defs {\nvrrp_mcast_group4 224.0.0.19\n}\n';
    const texts = ['', 'mcast_dst_ip 224.0.0.18', 'mcast_dst_ip 224.0.0.19'].map(
      (line, index) => `vrrp_instance VI_${index} {\nvirtual_router_id 51\n${body}\n${line}\n}`,
    );
    const conflicts = parseKeepalivedConf(group + texts.join('\n')).diagnostics.filter(
      ({ code }) => code === 'KP106',
    );
    expect(conflicts.map(({ summary }) => summary)).toEqual([
      'vrrp_instance VI_2 has the same virtual_router_id and interface as VI_0',
    ]);
  });

  it.each([
    ['in neither state nor priority', '', '', false],
    ['in state', 'state MASTER\npriority 100', 'state BACKUP\npriority 100', true],
    ['in priority', 'priority 110', 'priority 90', true],
  ])('that differ %s get the advice to use one file per node: $3', (_, first, second, isPasted) => {
    const text = [first, second].map(
      (lines, index) => `vrrp_instance VI_${index} {\nvirtual_router_id 51\n${lines}\n${body}\n}`,
    );
    const { diagnostics } = parseKeepalivedConf(text.join('\n'));
    const help = diagnostics.find(({ code }) => code === 'KP106')?.help ?? '';
    expect(help).toContain('its own virtual_router_id');
    expect(help.includes('give each node its own file')).toBe(isPasted);
  });
});
