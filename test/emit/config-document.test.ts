import { SocketAddress } from 'node:net';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { buildConfigDocument, type ConfigDocument } from '../../src/emit/config-document.ts';
import { formatIpAddress, parseIpAddress } from '../../src/keepalived/words/ip-address.ts';
import { parseKeepalivedConf } from '../keepalived/understand-text.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';

function parseToConfigDocumentNode(text: string): ConfigDocument['nodes'][number] {
  const { value, diagnostics } = parseKeepalivedConf(text);
  const [node] = buildConfigDocument([{ configuration: value, diagnostics }]).nodes;
  if (!node) throw new Error('no node');
  return node;
}

const buildInstanceWithoutVips = (name: string, lines: string) =>
  renderVrrpInstance({ name, lines, addresses: [] });

describe('in --emit config, a VIP', () => {
  it('has its device, prefix length and broadcast address filled in, and IPv6 in canonical form', () => {
    const [parsedInstance] = parseToConfigDocumentNode(
      buildInstanceWithoutVips(
        'V',
        'virtual_ipaddress {\n192.0.2.1/24 brd + label eth0:1\n192.0.2.2 dev eth9 scope link\n}\nvirtual_ipaddress_excluded {\n2001:DB8:0:0:0:0:0:0A/64\n}',
      ),
    ).instances;
    expect(parsedInstance?.addresses).toMatchObject([
      {
        address: '192.0.2.1',
        prefixLength: 24,
        device: 'eth0',
        label: 'eth0:1',
        broadcast: '192.0.2.255',
        scope: 'global',
        excluded: false,
      },
      {
        address: '192.0.2.2',
        prefixLength: 32,
        device: 'eth9',
        label: null,
        broadcast: null,
        scope: 'link',
        excluded: false,
      },
      {
        address: '2001:db8::a',
        prefixLength: 64,
        device: 'eth0',
        label: null,
        broadcast: null,
        scope: 'global',
        excluded: true,
      },
    ]);
  });

  it('has no device if its unicast instance has no interface', () => {
    const text =
      'vrrp_instance V {\nvirtual_router_id 5\nunicast_src_ip 192.0.2.8\nunicast_peer {\n192.0.2.9\n}\nvirtual_ipaddress {\n192.0.2.1\n}\n}';
    const [parsedInstance] = parseToConfigDocumentNode(text).instances;
    expect(parsedInstance).toMatchObject({
      interface: null,
      sourceAddress: '192.0.2.8',
      unicastPeers: ['192.0.2.9'],
    });
    expect(parsedInstance?.addresses[0]?.device).toBeNull();
  });

  it('has the same IPv6 notation as the C library prints', async () => {
    const group = fc.oneof(fc.constant(0), fc.integer({ min: 0, max: 0xffff }));
    await fc.assert(
      fc.property(fc.array(group, { minLength: 8, maxLength: 8 }), (groups) => {
        // Skip addresses that begin with 96 zero bits. Node formats addresses with the C library, which prints these in
        // a special form such as `::192.0.2.1`.
        fc.pre(groups.slice(0, 6).some((part) => part !== 0));
        const text = groups.map((part) => part.toString(16)).join(':');
        const address = parseIpAddress(text);
        const expectedText = new SocketAddress({ address: text, family: 'ipv6' }).address;
        expect(address && formatIpAddress(address.family, address.value)).toBe(expectedText);
      }),
    );
    const mapped = parseIpAddress('0:0:0:0:0:FFFF:C000:201');
    expect(mapped && formatIpAddress('ipv6', mapped.value)).toBe('::ffff:192.0.2.1');
  });
});

describe('in --emit config, a VRRP instance', () => {
  it('has the values that Keepalived uses in place of invalid or ignored ones', () => {
    const [parsedInstance] = parseToConfigDocumentNode(
      buildInstanceWithoutVips('V', 'state MASTER\npriority 999\nadvert_int 1.4\nnopreempt\npreempt_delay 9'),
    ).instances;
    expect(parsedInstance).toMatchObject({
      priority: 100,
      advertIntervalMs: 1000,
      preempt: true,
      preemptDelayMs: 0,
    });
  });

  it('lacks the weighted checks that Keepalived ignores at priority 255 or in a sync group', () => {
    const script = 'vrrp_script S {\nscript /bin/true\nweight -9\n}\n';
    const tracks = 'track_script {\nS\n}\ntrack_interface {\neth7 weight 5\n}';
    const owner = parseToConfigDocumentNode(script + buildInstanceWithoutVips('V', `priority 255\n${tracks}`))
      .instances[0];
    expect(owner).toMatchObject({ trackScripts: [], trackInterfaces: [] });
    const group = 'vrrp_sync_group G {\ngroup {\nV\n}\n}\n';
    const member = parseToConfigDocumentNode(group + script + buildInstanceWithoutVips('V', tracks))
      .instances[0];
    // Expect the interface to keep its weight in a sync group. Keepalived logs that it ignores the weight, but still
    // applies it. The tests in test/daemon/election confirm this with the real Keepalived.
    expect(member).toMatchObject({
      syncGroup: 'G',
      trackScripts: [],
      trackInterfaces: [{ name: 'eth7', weight: 5, reverse: false }],
    });
    const file = 'track_file F {\nfile /run/f\nweight -2\n}\n';
    const process = 'vrrp_track_process P {\nprocess p\nweight 3\n}\n';
    const others = 'track_file {\nF\n}\ntrack_process {\nP\n}';
    expect(
      parseToConfigDocumentNode(file + process + group + buildInstanceWithoutVips('V', others)).instances[0],
    ).toMatchObject({
      trackFiles: [],
      trackProcesses: [{ name: 'P', weight: 3, reverse: false }],
    });
    expect(
      parseToConfigDocumentNode(file + buildInstanceWithoutVips('V', others.slice(0, 16))).instances[0],
    ).toMatchObject({
      trackFiles: [{ name: 'F', weight: -2, reverse: false }],
    });
    const alone = parseToConfigDocumentNode(script + buildInstanceWithoutVips('V', tracks)).instances[0];
    expect(alone).toMatchObject({
      syncGroup: null,
      trackScripts: [{ name: 'S', weight: -9, reverse: false }],
      trackInterfaces: [{ name: 'eth7', weight: 5, reverse: false }],
    });
  });
});

it('in --emit config, a vrrp_script has its arguments, interval, timeout and user, with defaults filled in', () => {
  const text =
    'global_defs {\nscript_user nobody\n}\nvrrp_script S {\nscript "/bin/a \'b c\'"\ninterval 3\nfall 2\n}\nvrrp_script T {\nscript /bin/t\ntimeout 9\nuser x y\n}';
  expect(parseToConfigDocumentNode(text).scripts).toMatchObject([
    {
      name: 'S',
      argv: ['/bin/a', 'b c'],
      intervalMs: 3000,
      timeoutMs: 3000,
      rise: 1,
      fall: 2,
      weight: 0,
      user: 'nobody',
      group: null,
    },
    { name: 'T', argv: ['/bin/t'], intervalMs: 1000, timeoutMs: 9000, user: 'x', group: 'y' },
  ]);
});
