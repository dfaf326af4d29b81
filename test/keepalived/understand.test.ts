import { describe, expect, it } from 'vitest';
import { parseInstanceWithLines, parseKeepalivedConf } from './understand-text.ts';

const oneAddress = 'virtual_ipaddress {\n10.0.0.5/24\n}';

describe('the priority and state of an instance', () => {
  it.each([
    ['', 100],
    ['priority 150', 150],
    ['priority 150\npriority 120', 120],
    ['priority 300', 100],
    ['priority 150\npriority 300', 100],
    ['priority 0x64', 100],
    ['state MASTER', 255],
    ['state MASTER\npriority 90', 90],
    ['state BACKUP', 100],
  ])('the lines %j give the priority %i', (lines, priority) => {
    expect(parseInstanceWithLines(lines).instance.priority.value).toBe(priority);
  });

  it.each([
    ['state MASTER\nstate BACKUP', 'MASTER', 'vrrp_instance VI_1/state'],
    ['state BACKUP\nstate MASTER', 'MASTER', 'vrrp_instance VI_1/state'],
    ['state master', 'BACKUP', 'vrrp_instance VI_1/state'],
  ])('the lines %j give the state %s, and one state line is ignored', (lines, state, path) => {
    const { instance, ignored } = parseInstanceWithLines(lines);
    expect(instance.state.value).toBe(state);
    expect(ignored).toEqual([path]);
  });
});

describe('VRRP adverts', () => {
  it.each([
    ['advert_int 0.3', 1000],
    ['advert_int 1.6', 2000],
    ['version 3\nadvert_int 1.234567', 1230],
    ['version 3\nadvert_int 60', 40_950],
    ['advert_int 1s', 1000],
    ['advert_int 300', 1000],
  ])('the lines %j give an interval of %i ms', (lines, milliseconds) => {
    expect(parseInstanceWithLines(lines).instance.advertIntervalMs.value).toBe(milliseconds);
  });

  it('an IPv6 instance uses version 3 despite vrrp_version 2', () => {
    const globals = 'global_defs {\nvrrp_version 2\n}';
    expect(parseInstanceWithLines('virtual_ipaddress {\nfe80::1\n}', globals).instance.version.value).toBe(3);
  });
});

describe('preemption', () => {
  it.each([
    ['nopreempt', false, []],
    ['nopreempt off', false, ['KP116']],
    ['nopreempt\npreempt', true, []],
    ['state MASTER\npriority 90\nnopreempt', true, ['KP109']],
    ['priority 255\nnopreempt', true, ['KP109']],
  ])('is enabled with the lines %j: %s', (lines, preempts, codes) => {
    const read = parseInstanceWithLines(lines);
    expect(read.instance.preempts.value).toBe(preempts);
    expect(read.codes).toEqual(codes);
  });

  it('preempt_delay has no effect together with nopreempt or state MASTER', () => {
    expect(parseInstanceWithLines('preempt_delay 5').instance.preemptDelayMs.value).toBe(5000);
    expect(parseInstanceWithLines('preempt_delay 5\nnopreempt').instance.preemptDelayMs.value).toBe(0);
    expect(parseInstanceWithLines('preempt_delay 5\nstate MASTER').ignored).toEqual([
      'vrrp_instance VI_1/preempt_delay',
    ]);
  });
});

describe('a vrrp_script', () => {
  const parseVrrpScriptBlock = (lines: string) => parseKeepalivedConf(`vrrp_script chk {\n${lines}\n}`);
  it.each([
    ['script "/usr/bin/killall -0 haproxy"', ['/usr/bin/killall', '-0', 'haproxy']],
    ['script /bin/true', ['/bin/true']],
    ['script "/bin/sh -c \'exit 0\'"', ['/bin/sh', '-c', 'exit 0']],
    ['script "/x a\\\\ b"', ['/x', 'a b']],
    ['script "</run/up"', ['test', '-r', '/run/up']],
    ['script "/x $HOME | cat"', ['/x', '$HOME', '|', 'cat']],
  ])('with %j runs the command %j', (line, argv) => {
    expect(parseVrrpScriptBlock(line).value.scripts[0]?.argv).toEqual(argv);
  });

  it('loses the arguments of an unquoted command, with a message', () => {
    const { value, codes } = parseVrrpScriptBlock('script /usr/bin/killall -0 haproxy');
    expect(value.scripts[0]?.argv).toEqual(['/usr/bin/killall']);
    expect(codes).toContain('KP113');
  });

  it.each([
    ['interval 2', { intervalMs: 2000, timeoutMs: 2000 }],
    ['interval 2\ntimeout 1', { intervalMs: 2000, timeoutMs: 1000 }],
    ['interval 0', { intervalMs: 1000 }],
    ['interval 0.5', { intervalMs: 1000 }],
    ['weight -300', { weight: -300 }],
    ['weight -20 reverse', { weight: -20, reverse: true }],
    ['rise 2\nfall 3', { rise: 2, fall: 3 }],
    ['user nobody nogroup', { user: { user: 'nobody', group: 'nogroup' } }],
    ['user nobody :nogroup', { user: { user: 'nobody', group: 'nogroup' } }],
  ])('with the lines %j has the settings %j', (lines, expected) => {
    expect(parseVrrpScriptBlock(`script /bin/true\n${lines}`).value.scripts[0]).toMatchObject(expected);
  });

  it('without a command is removed, and so is its track_script entry', () => {
    const { value, codes } = parseKeepalivedConf(
      'vrrp_script chk {\ninterval 1\n}\nvrrp_instance VI_1 {\ninterface e\nvirtual_router_id 1\ntrack_script {\nchk\n}\n}',
    );
    expect(value.scripts).toEqual([]);
    expect(value.instances[0]?.trackScripts).toEqual([]);
    expect(codes).toEqual(['KP114', 'KP112']);
  });

  it('must be defined before the instance that tracks it', () => {
    const tracking =
      'vrrp_instance VI_1 {\ninterface e\nvirtual_router_id 1\ntrack_script {\nchk weight 5\n}\n}\n';
    const script = 'vrrp_script chk {\nscript /bin/true\nweight -3\n}\n';
    expect(parseKeepalivedConf(tracking + script).codes).toEqual(['KP165', 'KP163']);
    expect(parseKeepalivedConf(script + tracking).value.instances[0]?.trackScripts).toMatchObject([
      { name: 'chk', weight: 5 },
    ]);
  });
});

describe('a tracking list', () => {
  const script =
    'vrrp_script chk {\nscript /bin/true\nweight -20 reverse\n}\nvrrp_script other {\nscript /bin/true\n}';
  const parseTrackScriptEntries = (entries: string) =>
    parseInstanceWithLines(`track_script {\n${entries}\n}`, script);
  it.each([
    ['chk', [{ name: 'chk', weight: -20, reverse: true }]],
    ['chk weight 10', [{ name: 'chk', weight: 10, reverse: true }]],
    ['chk weight 10 noreverse', [{ name: 'chk', weight: 10, reverse: false }]],
    ['chk weight 254', [{ weight: 253 }]],
    ['chk weight 300', [{ weight: -20 }]],
    ['chk other', []],
    ['chk weight', []],
    ['chk reverse', []],
    ['chk weight 1\nchk weight 2', [{ weight: 1 }]],
    ['other\nchk', [{ name: 'other', weight: 0 }, { name: 'chk' }]],
  ])('track_script { %j } is read as %j', (entries, expected) => {
    const { instance } = parseTrackScriptEntries(entries);
    expect(instance.trackScripts).toHaveLength(expected.length);
    expect(instance.trackScripts).toMatchObject(expected);
  });

  it('track_interface ignores the interface of the instance itself', () => {
    expect(
      parseInstanceWithLines('track_interface {\neth0\neth1 weight -5\n}').instance.trackInterfaces,
    ).toMatchObject([{ name: 'eth1', weight: -5 }]);
  });
});

describe('block nesting follows Keepalived:', () => {
  it('the closing brace of an unknown block ends the vrrp_instance around it', () => {
    const { value, codes } = parseKeepalivedConf(
      `vrrp_instance VI_1 {\ninterface e\nvirtual_router_id 1\nvirtual_ip {\npriority 7\n}\n${oneAddress}\n}`,
    );
    expect(value.instances[0]).toMatchObject({ priority: { value: 7 }, addresses: [] });
    expect(codes).toEqual(['KP102']);
  });

  it('a block inside track_script is reported as misplaced, not as an unknown keyword', () => {
    const { diagnostics } = parseKeepalivedConf(
      'vrrp_instance VI_1 {\ntrack_script {\nvirtual_ipaddress {\n192.0.2.1\n}\n}\n}',
    );
    const found = diagnostics.find(({ code }) => code === 'KP102');
    expect(found?.detail).toContain("reads each line as an entry, also 'virtual_ipaddress'");
    expect(found?.help).toContain("before 'virtual_ipaddress'");
    expect(`${found?.summary} ${found?.detail}`).not.toMatch(/unknown|not know/);
  });

  it('the help for a top-level keyword inside an instance says "at the top level"', () => {
    const { diagnostics } = parseKeepalivedConf('vrrp_instance VI_1 {\nbfd_instance x\n}');
    expect(diagnostics.find(({ code }) => code === 'KP101')?.help).toBe(
      "Keepalived knows 'bfd_instance' at the top level",
    );
  });

  it('an unknown top-level block does not affect the instance after it', () => {
    const { value, codes } = parseKeepalivedConf(
      `nonsense {\na 1\n}\nvrrp_instance VI_1 {\ninterface e\nvirtual_router_id 1\n${oneAddress}\n}`,
    );
    expect(value.instances[0]?.addresses).toHaveLength(1);
    expect(codes).toEqual(['KP101']);
  });

  it('a missing { is reported and the block is read', () => {
    const { value, codes } = parseKeepalivedConf('vrrp_instance VI_1\ninterface e\nvirtual_router_id 1\n}');
    expect(value.instances[0]?.interface.value).toBe('e');
    expect(codes).toEqual(['KP103']);
  });

  it.each(['vrrp_instance {\ninterface e\n}', 'vrrp_instance A B {\ninterface e\n}'])(
    '%j is skipped as a whole',
    (text) => {
      const { value, codes } = parseKeepalivedConf(text);
      expect(value.instances).toEqual([]);
      expect(codes).toEqual(['KP105']);
      expect([...value.ignored.keys()]).toHaveLength(2);
    },
  );

  it('a second instance with the same name is skipped and gets one message', () => {
    const text =
      'vrrp_instance VI_1 {\ninterface e\nvirtual_router_id 1\nvirtual_ipaddress {\n10.0.0.5\n}\n}\n';
    const { value, codes } = parseKeepalivedConf(text + text);
    expect(value.instances).toHaveLength(1);
    expect(codes).toEqual(['KP105']);
  });

  it('a second keyword on the same line is ignored', () => {
    expect(parseInstanceWithLines('state MASTER priority 120').instance.priority.value).toBe(255);
  });
});

describe('an instance that Keepalived refuses', () => {
  it.each([
    ['vrrp_instance V {\ninterface e\n}', 'vrrp_instance V has no valid virtual_router_id'],
    [
      'vrrp_instance V {\ninterface e\nvirtual_router_id 999\n}',
      'vrrp_instance V has no valid virtual_router_id',
    ],
    ['vrrp_instance V {\nvirtual_router_id 9\n}', 'vrrp_instance V has no interface'],
    ['vrrp_instance V {\ninterface e\nvirtual_router_id 9\npriority\n}', 'priority lacks its value'],
    [
      'vrrp_instance V {\ninterface e\nvirtual_router_id 9\n}\nvrrp_instance W {\ninterface e\nvirtual_router_id 9\n}',
      'vrrp_instance W has the same virtual_router_id and interface as V',
    ],
  ])('%j is reported with "%s"', (text, summary) => {
    expect(parseKeepalivedConf(text).summaries).toContain(summary);
  });
});

describe('a misspelt keyword', () => {
  it.each([
    ['vrrp_instance V {\ninterface e\nvirtual_router_id 9\nvirtual_ipadress {\n}\n}', 'virtual_ipaddress'],
    ['vrrp_instance V {\ninterface e\nvirtual_router_id 9\npriorty 7\n}', 'priority'],
    ['vrrp_scipt x {\n}', 'vrrp_script'],
  ])('in %j gets the suggestion %s', (text, intendedKeyword) => {
    const { diagnostics } = parseKeepalivedConf(text);
    expect(diagnostics.map(({ suggestion }) => suggestion?.text)).toEqual([intendedKeyword]);
  });
});
