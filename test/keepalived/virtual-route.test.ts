import { describe, expect, it } from 'vitest';
import { parseRouteTimeMetricAsMs } from '../../src/keepalived/routing/route.ts';
import { parseCStyleUnsignedInteger } from '../../src/keepalived/routing/routing-configuration.ts';
import { parseInstanceWithLines } from './understand-text.ts';

const parseVirtualRouteEntry = (entry: string) => {
  const { instance, ...rest } = parseInstanceWithLines(`virtual_routes {\n${entry}\n}`);
  return { route: instance.virtualRoutes[0], ...rest };
};

describe('a virtual route', () => {
  it('is parsed into destination, gateway, source, device, table and metric', () => {
    const { route } = parseVirtualRouteEntry(
      '198.51.100.0/24 via 192.0.2.1 dev eth1 src 192.0.2.10 table uplink metric 5',
    );
    expect(route).toMatchObject({
      family: 'ipv4',
      type: 'unicast',
      destination: { address: { text: '198.51.100.0' }, prefixLength: 24 },
      gateway: { text: '192.0.2.1' },
      preferredSource: { text: '192.0.2.10' },
      device: 'eth1',
      table: 'uplink',
      metric: 5,
      tracked: true,
    });
  });

  it('to "default" has no destination address and the prefix length 0', () => {
    expect(parseVirtualRouteEntry('default dev eth0').route?.destination).toEqual({
      family: 'ipv4',
      prefixLength: 0,
    });
  });

  it('is reported if only the host can resolve its table name', () => {
    expect(parseVirtualRouteEntry('default dev eth0 table uplink').codes).toContain('KP140');
    expect(parseVirtualRouteEntry('default dev eth0 table main').codes).not.toContain('KP140');
  });

  it('without a device is not tracked, and is reported unless it has no_track', () => {
    const { route, codes } = parseVirtualRouteEntry('198.51.100.0/24 via 192.0.2.1');
    expect(route?.tracked).toBe(false);
    expect(codes).toContain('KP141');
    expect(parseVirtualRouteEntry('198.51.100.0/24 via 192.0.2.1 no_track').codes).not.toContain('KP141');
  });

  it.each([
    'via 192.0.2.1 default',
    '198.51.100.0/24 via 2001:db8::1',
    'nonsense dev eth0',
    '198.51.100.0/24 metric 5x',
    'dev eth0',
  ])('that is invalid is ignored and reported: %s', (entry) => {
    const { route, codes, ignored } = parseVirtualRouteEntry(entry);
    expect(route).toBeUndefined();
    expect(codes).toContain('KP110');
    expect(ignored).toEqual([`vrrp_instance VI_1/virtual_routes/${entry}`]);
  });

  it.each(['198.51.100.0/24 via', '198.51.100.0/24 mtu lock', 'to', '198.51.100.0/24 nexthop via inet'])(
    'whose last option has no value is reported as fatal: %s',
    (entry) => expect(parseVirtualRouteEntry(entry).codes).toContain('KP104'),
  );

  it('loses the word after a leading "inet", with a message', () => {
    const { route, codes } = parseVirtualRouteEntry('inet 198.51.100.0/24 198.51.101.0/24 dev eth0');
    expect(route?.destination.address?.text).toBe('198.51.101.0');
    expect(codes).toContain('KP144');
  });

  it('keeps only the nexthops before the first invalid one, with a message', () => {
    const { route, codes } = parseVirtualRouteEntry(
      'default nexthop via 192.0.2.1 nexthop weight 0 nexthop via 192.0.2.3',
    );
    expect(route?.nexthops).toMatchObject([{ gateway: { text: '192.0.2.1' } }]);
    expect(codes).toContain('KP143');
  });

  it('with an invalid device name is reported as fatal', () => {
    expect(parseVirtualRouteEntry('default dev eth0:1').codes).toContain('KP106');
  });
});

describe('a virtual rule', () => {
  const parseVirtualRuleEntries = (entry: string) => {
    const { instance, ...rest } = parseInstanceWithLines(`virtual_rules {\n${entry}\n}`);
    return { rules: instance.virtualRules, ...rest };
  };

  it('is parsed into selectors, action and preference, with the protocol number of Keepalived', () => {
    expect(parseVirtualRuleEntries('from 192.0.2.10 dev eth1 table 100 preference 50').rules).toMatchObject([
      {
        source: { address: { text: '192.0.2.10' }, prefixLength: 32 },
        incomingInterface: 'eth1',
        action: { kind: 'table', table: 100 },
        preference: 50,
        protocol: 18,
      },
    ]);
  });

  it('without a preference gets one from 16384 downwards, with a message', () => {
    const { rules, codes } = parseVirtualRuleEntries('from 192.0.2.10 table 100\nfrom 192.0.2.11 table 100');
    expect(rules.map(({ preference }) => preference)).toEqual([16_384, 16_383]);
    expect(codes.filter((code) => code === 'KP142')).toHaveLength(2);
  });

  it.each([
    'from 192.0.2.10',
    'from 192.0.2.10 table 5 blackhole',
    'goto 5 preference 5',
    'from 192.0.2.10 x table 5',
  ])('that is invalid is ignored and reported: %s', (entry) => {
    const { rules, codes, ignored } = parseVirtualRuleEntries(entry);
    expect(rules).toEqual([]);
    expect(codes).toContain('KP110');
    expect(ignored).toEqual([`vrrp_instance VI_1/virtual_rules/${entry}`]);
  });

  it('whose last option has no value is reported as fatal', () => {
    expect(parseVirtualRuleEntries('from 192.0.2.10 table').codes).toContain('KP104');
  });

  it('drops and reports an sport value that is not a range', () => {
    const { rules, codes } = parseVirtualRuleEntries('sport 80 table 100 preference 5');
    expect(rules[0]).not.toHaveProperty('sourcePorts');
    expect(codes).toContain('KP143');
  });
});

describe('parseCStyleUnsignedInteger', () => {
  it.each([
    ['100', 100],
    ['0x1F', 31],
    ['010', 8],
    ['-1', 4_294_967_295],
    ['0', 0],
    ['08', undefined],
    ['0x', undefined],
    ['5x', undefined],
    ['', undefined],
  ])('reads %j as %s', (text, value) => expect(parseCStyleUnsignedInteger(text)).toBe(value));
});

describe('the rtt metric of a route', () => {
  it.each([
    ['300ms', 300],
    ['1.5s', 1500],
    ['2secs', 2000],
    ['8000', 1000],
    ['1ms', 200],
    ['119999.9ms', 120_000],
    ['200s', 120_000],
    ['1000s', undefined],
    ['5m', undefined],
    ['1e3', undefined],
    ['-5s', undefined],
  ])('%s is read as %s ms', (text, ms) => expect(parseRouteTimeMetricAsMs(text, 8)).toBe(ms));
});
