import { describe, expect, it } from 'vitest';
import { parseInstanceWithLines } from './understand-text.ts';

describe('virtual_ipaddress:', () => {
  const parseVipEntry = (entry: string) => parseInstanceWithLines(`virtual_ipaddress {\n${entry}\n}`);
  it.each([
    ['10.0.0.5', { prefixLength: 32 }],
    ['10.0.0.5/24', { prefixLength: 24 }],
    ['10.0.0.5/255.255.255.0', { prefixLength: 32 }],
    ['10.0.0.5/33', { prefixLength: 32 }],
    ['fe80::1', { prefixLength: 128 }],
    ['fe80::1/64 preferred_lft 10', { prefixLength: 64, preferredLft: '10' }],
    ['10.0.0.5/24 dev eth1 label eth1:1 brd +', { device: 'eth1', label: 'eth1:1', broadcast: '10.0.0.255' }],
    ['10.0.0.5/24 brd -', { broadcast: '10.0.0.0' }],
    ['10.0.0.5/24 broadcast 10.0.0.250 scope link', { broadcast: '10.0.0.250', scope: 'link' }],
    ['10.0.0.5/24 scope global', { prefixLength: 24 }],
    [
      '10.0.0.5/24 peer 10.0.0.9 no_track noprefixroute',
      { prefixLength: 32, noTrack: true, noPrefixRoute: true, unusual: ['peer 10.0.0.9'] },
    ],
  ])('the entry %j is read as %j', (entry, expected) => {
    const { instance } = parseVipEntry(entry);
    expect(instance.addresses).toHaveLength(1);
    expect(instance.addresses[0]).toMatchObject(expected);
  });

  it.each([
    ['10.0.0.300', 'KP110'],
    ['eth0', 'KP110'],
    ['10.0.0.5 label a-label-of-16-chr', 'KP110'],
    ['fe80::1 brd +', 'KP110'],
  ])('the invalid entry %j is dropped and reported', (entry, code) => {
    const { instance, codes, ignored } = parseVipEntry(entry);
    expect(instance.addresses).toEqual([]);
    expect(codes).toContain(code);
    expect(ignored).toHaveLength(1);
  });

  it('a second address on the same line is ignored and reported', () => {
    const { instance, codes } = parseVipEntry('10.0.0.5 10.0.0.6');
    expect(instance.addresses.map(({ address }) => address.text)).toEqual(['10.0.0.5']);
    expect(codes).toEqual(['KP116']);
  });

  it('the first VIP sets the address family, but virtual_ipaddress_excluded accepts both families', () => {
    const lines = 'virtual_ipaddress {\n10.0.0.5\nfe80::1\n}\nvirtual_ipaddress_excluded {\nfe80::2\n}';
    const { instance, codes } = parseInstanceWithLines(lines);
    expect(instance.addresses.map(({ address }) => address.text)).toEqual(['10.0.0.5', 'fe80::2']);
    expect(codes).toEqual(['KP111']);
  });

  it('the VIPs of repeated blocks are all kept', () => {
    const { instance } = parseInstanceWithLines(
      'virtual_ipaddress {\n10.0.0.5\n}\nvirtual_ipaddress {\n10.0.0.6\n}',
    );
    expect(instance.addresses).toHaveLength(2);
  });
});

describe('an unusual virtual_ipaddress entry', () => {
  it.each([
    ['192.0.2.1/24 peer 192.0.2.2', 1],
    ['192.0.2.1/24 brd + peer 192.0.2.2', 2],
    ['192.0.2.1 peer 192.0.2.2 brd 192.0.2.255', 1],
    ['192.0.2.1/32 peer 192.0.2.2', 0],
    ['192.0.2.1 peer 192.0.2.2', 0],
    // The peer address is invalid here, so Keepalived ignores it and keeps the prefix length and broadcast address.
    ['192.0.2.1/24 brd + peer 192.0.2.300', 0],
  ])(
    '%s gets %i messages about a prefix length or broadcast address that the peer overrides',
    (entry, messages) => {
      const { codes } = parseInstanceWithLines(`virtual_ipaddress {\n${entry}\n}`);
      expect(codes.filter((code) => code === 'KP137')).toHaveLength(messages);
    },
  );

  const parseVipEntry = (entry: string) =>
    parseInstanceWithLines(`virtual_ipaddress {\n${entry}\n}`).instance.addresses[0];

  it.each([
    ['192.0.2.9/24x', { prefixLength: 24 }],
    ['192.0.2.9/24.5', { prefixLength: 24 }],
    ['192.0.2.9/8.0.0.0', { prefixLength: 8 }],
    ['192.0.2.9/-1', { prefixLength: 32 }],
    ['192.0.2.9 scope 253', { scope: 'link' }],
    ['192.0.2.9 scope 0xfe', { scope: 'host' }],
    ['192.0.2.9/24 peer 192.0.2.1', { prefixLength: 32, unusual: ['peer 192.0.2.1'] }],
    ['192.0.2.9/24 peer 192.0.2.1/24', { prefixLength: 24, unusual: [] }],
    ['192.0.2.9/24 peer fe80::1', { prefixLength: 24, unusual: [] }],
    ['192.0.2.9 peer 192.0.2.1 peer 192.0.2.2', { unusual: ['peer 192.0.2.1'] }],
    ['192.0.2.9/24 brd + brd 192.0.2.99', { broadcast: '192.0.2.255' }],
    ['192.0.2.9 track_group eth1', { prefixLength: 32 }],
    ['fe80::9/64 preferred_lft soon', { preferredLft: '0' }],
    ['fe80::9/64 preferred_lft 10x', { preferredLft: '10' }],
  ])('%s is read as %j', (entry, expected) => {
    expect(parseVipEntry(entry)).toMatchObject(expected);
  });

  it.each([
    ['192.0.2.9 peer 192.0.2.1 brd +', 'broadcast'],
    ['192.0.2.9 scope nothing', 'scope'],
    ['192.0.2.9 scope 300', 'scope'],
  ])('%s is kept without its %s', (entry, field) => {
    expect(parseVipEntry(entry)).toBeDefined();
    expect(parseVipEntry(entry)).toHaveProperty(field, undefined);
  });

  it.each([
    ['192.0.2.9 dev'],
    ['192.0.2.9 dev eth0 dev eth1'],
    ['192.0.2.9 brd nowhere'],
    ['192.0.2.9 scope'],
    ['192.0.2.023'],
  ])('%s is dropped', (entry) => {
    expect(parseVipEntry(entry)).toBeUndefined();
  });
});
