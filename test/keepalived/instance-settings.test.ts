import { describe, expect, it } from 'vitest';
import { renderVrrpInstance } from '../vrrp-instance.ts';
import { parseInstanceWithLines, parseKeepalivedConf } from './understand-text.ts';

describe('the interface settings of an instance', () => {
  it('use_vmac is read with its interface name and MAC address', () => {
    const { instance } = parseInstanceWithLines('use_vmac virtual51 02:00:5e:01:02');
    expect(instance.virtualInterface).toMatchObject({
      kind: 'vmac',
      name: 'virtual51',
      mac: [2, 0, 0x5e, 1, 2],
      sendsFromBase: false,
    });
  });

  it.each(['01:00:00:00:00:01', '00:00:5e:00:01:09', '02:00', '02:0:0:0:0:0:0', '02:00:00:00:00:1ff'])(
    'use_vmac drops and reports the invalid MAC address %s',
    (mac) => {
      const { instance, codes } = parseInstanceWithLines(`use_vmac ${mac}`);
      expect(instance.virtualInterface).not.toHaveProperty('mac');
      expect(codes).toContain('KP143');
    },
  );

  it('use_ipvlan is read with its address and mode, and without an address is reported as stuck in FAULT', () => {
    const { instance, codes } = parseInstanceWithLines('use_ipvlan 192.0.2.9/24 private');
    expect(instance.virtualInterface).toMatchObject({
      kind: 'ipvlan',
      address: { text: '192.0.2.9/24'.replace('/24', '') },
      prefixLength: 24,
      mode: 'private',
    });
    expect(codes).not.toContain('KP146');
    expect(parseInstanceWithLines('use_ipvlan').codes).toContain('KP146');
  });

  it.each([
    'vmac_xmit_base',
    'use_vmac\npromote_secondaries',
    'track_src_ip',
    'unicast_ttl 5',
    'vrf red',
    'mcast_dst_ip 224.0.0.19\nunicast_peer {\n192.0.2.2\n}',
    'use_vmac\nunicast_peer {\n192.0.2.2\n}',
  ])('a setting is reported as having no effect in %j', (lines) => {
    expect(parseInstanceWithLines(lines).codes).toContain('KP147');
  });
});

describe('skip_check_adv_addr', () => {
  it('off is reported, because Keepalived reads any value as on', () => {
    expect(parseInstanceWithLines('skip_check_adv_addr off').codes).toContain('KP107');
  });
});

describe('a startup_script or shutdown_script', () => {
  const parseGlobalDefs = (lines: string) => parseKeepalivedConf(`global_defs {\n${lines}\n}`).value.globals;

  it('runs as its own user, or else as the script_user of an earlier line', () => {
    expect(parseGlobalDefs('startup_script /a own').startupScript?.user).toEqual({ user: 'own' });
    expect(parseGlobalDefs('script_user u g\nstartup_script /a').startupScript?.user).toEqual({
      user: 'u',
      group: 'g',
    });
    expect(parseGlobalDefs('startup_script /a\nscript_user u').startupScript).not.toHaveProperty('user');
  });

  it('is unescaped twice up to Keepalived 2.3.1 and once from 2.3.2, like misc_path', () => {
    const command = '"/a b\\\\ c"';
    const check = `real_server 192.0.2.2 80 {\nMISC_CHECK {\nmisc_path ${command}\n}\n}`;
    const text = `global_defs {\nstartup_script ${command}\n}\nvirtual_server 192.0.2.1 80 {\n${check}\n}`;
    for (const [release, argv] of [
      ['2.3.1', ['/a', 'b c']],
      ['2.3.2', ['/a', 'b\\', 'c']],
    ] as const) {
      const { globals: read, virtualServers } = parseKeepalivedConf(text, release).value;
      expect([read.startupScript, ...(virtualServers[0]?.realServers[0]?.checkers ?? [])]).toMatchObject([
        { argv },
        { argv },
      ]);
    }
  });

  it('has a timeout of 10 s, unless a valid timeout is configured', () => {
    expect(parseGlobalDefs('shutdown_script "/a b"').shutdownScript).toMatchObject({
      argv: ['/a', 'b'],
      timeoutSeconds: 10,
    });
    expect(
      parseGlobalDefs('shutdown_script_timeout 30\nshutdown_script /a').shutdownScript?.timeoutSeconds,
    ).toBe(30);
    expect(
      parseGlobalDefs('shutdown_script_timeout 0\nshutdown_script /a').shutdownScript?.timeoutSeconds,
    ).toBe(10);
  });
});

describe('a delay in interface_up_down_delays', () => {
  it('is reported if it is too long for the advert interval of an instance', () => {
    const delays = 'interface_up_down_delays {\neth0 1 5\n}';
    const { codes } = parseKeepalivedConf(`${delays}\n${renderVrrpInstance()}`);
    expect(codes).toContain('KP143');
  });
});
