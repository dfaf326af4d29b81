import { describe, expect, it } from 'vitest';
import { renderVrrpInstance } from '../vrrp-instance.ts';
import { parseInstanceWithLines, parseKeepalivedConf } from './understand-text.ts';

const buildInstanceBlock = (name: string, id: number) => renderVrrpInstance({ name, id });
const parseInstanceNames = (text: string) =>
  parseKeepalivedConf(text).value.instances.map(({ name }) => name);

describe('a block that the VRRP process skips (global_defs, virtual_server)', () => {
  it('extends to its own closing brace, even if it contains an unknown block', () => {
    const text = `global_defs {\nunheard_of {\n${buildInstanceBlock('INSIDE', 1)}\n}\nvrrp_version 3\n}\n${buildInstanceBlock('AFTER', 2)}`;
    expect(parseInstanceNames(text)).toEqual(['AFTER']);
    expect(parseKeepalivedConf(text).value.globals.vrrpVersion.value).toBe(2);
  });

  it('does not hide the instances after it if its opening brace is missing', () => {
    expect(
      parseInstanceNames(`global_defs\n${buildInstanceBlock('A', 1)}\n${buildInstanceBlock('B', 2)}`),
    ).toEqual(['A', 'B']);
    expect(parseInstanceNames(`global_defs\nrouter_id x\n}\n${buildInstanceBlock('A', 1)}`)).toEqual(['A']);
  });

  it('does not hide the instance after it if a nested block has no opening brace', () => {
    const server = 'virtual_server 192.0.2.9 80 {\nreal_server 192.0.2.8 80\nweight 3\n}\n';
    expect(parseInstanceNames(`${server}${buildInstanceBlock('A', 1)}`)).toEqual(['A']);
    expect(parseInstanceNames(`${server}quorum 1\n}\n${buildInstanceBlock('A', 1)}`)).toEqual(['A']);
  });
});

describe('a duplicate or unnamed vrrp_instance without an opening brace', () => {
  it('applies its lines to the previous instance', () => {
    const { instances } = parseKeepalivedConf(
      `${buildInstanceBlock('A', 1)}\n${buildInstanceBlock('B', 2)}\nvrrp_instance A\npriority 77\n}\n${buildInstanceBlock('C', 3)}`,
    ).value;
    expect(instances.map(({ name, priority }) => [name, priority.value])).toEqual([
      ['A', 100],
      ['B', 77],
      ['C', 100],
    ]);
  });

  it('does not hide the later instances if it is the first one', () => {
    const text = `vrrp_instance\nvrrp_instance X {\nunheard_of { } }\n${buildInstanceBlock('A', 1)}`;
    expect(parseInstanceNames(text)).toEqual(['A']);
  });
});

describe('a word between a keyword and its opening brace', () => {
  it.each(['track_script chk', 'virtual_ipaddress 192.0.2.10', 'authentication PASS'])(
    'is reported and is not read as an entry: %s',
    (head) => {
      const { instance: read, codes } = parseInstanceWithLines(`${head} {\n}`);
      expect(codes).toContain('KP116');
      expect([...read.trackScripts, ...read.addresses]).toEqual([]);
    },
  );

  it('is not reported if it is the name of a vrrp_instance', () => {
    expect(parseKeepalivedConf(buildInstanceBlock('A', 1)).diagnostics.map(({ code }) => code)).not.toContain(
      'KP116',
    );
  });
});

describe('a malformed line in a vrrp_instance', () => {
  it.each([
    [
      'a route whose last option has no value',
      'virtual_routes {\n198.51.100.0/24 via 192.0.2.1 dev\n}',
      'KP104',
    ],
    ['a rule whose last option has no value', 'virtual_rules {\nfrom 192.0.2.1 table\n}', 'KP104'],
    ['a block in track_interface', 'track_interface {\neth1 {\nweight 5\n}\n}', 'KP106'],
    ['an invalid interface name', 'track_interface {\neth1,eth2,eth3,eth4\n}', 'KP106'],
    ['notify_master without a value', 'notify_master', 'KP104'],
  ])('is reported as fatal for Keepalived: %s', (_, lines, code) => {
    expect(parseInstanceWithLines(`virtual_ipaddress {\n192.0.2.10\n}\n${lines}`).codes).toContain(code);
  });

  it.each([
    ['an address whose last option has no value', 'virtual_ipaddress_excluded {\n192.0.2.11 dev\n}'],
    ['a route that ends in a value', 'virtual_routes {\n198.51.100.0/24 via 192.0.2.1 dev dev\n}'],
    ['a notify script whose quote is not closed', 'notify_master "/bin/master'],
  ])('is not reported as fatal if Keepalived tolerates it: %s', (_, lines) => {
    const { codes } = parseInstanceWithLines(`virtual_ipaddress {\n192.0.2.10\n}\n${lines}`);
    expect(codes).not.toContain('KP104');
    expect(codes).not.toContain('KP106');
  });
});
