import { describe, expect, it } from 'vitest';
import { renderHuman } from '../../src/diagnostics/render-human.ts';
import { translateNodes } from '../memory-tree.ts';

const formatInstance = (lines: string, name = 'VI_1') =>
  `vrrp_instance ${name} {\ninterface eth0\n${lines}\n}\n`;
const vip = 'virtual_ipaddress {\n192.0.2.10/24\n}';
const buildPriority100Settings = (rest = '') => `virtual_router_id 51\npriority 100\n${rest}\n${vip}`;
const buildPriority90Settings = (rest = '') => buildPriority100Settings(rest).replace('100', '90');
const formatAuthentication = (password: string, type = 'PASS') =>
  `authentication {\nauth_type ${type}\nauth_pass ${password}\n}`;
const formatUnicastSettings = (own: string, peer: string) =>
  `unicast_src_ip ${own}\nunicast_peer {\n${peer}\n}`;
const formatVrrpScript = (command = '/bin/true') => `vrrp_script chk {\nscript "${command}"\n}\n`;
const weightedScript = formatVrrpScript().replace('}', 'weight -60\n}');
const trackScriptBlock = 'track_script {\nchk\n}';

/**
 * Test cases in which the configurations of two nodes disagree. Each row has a title, the two configurations, the
 * expected diagnostic code, and the two pieces of text that the diagnostic and its first note must point to.
 */
const mismatchCases: readonly (readonly [string, string, string, string, string, string])[] = [
  [
    'different virtual router IDs',
    formatInstance(buildPriority100Settings()),
    formatInstance(buildPriority90Settings().replace('51', '52')),
    'KP203',
    'virtual_router_id 51',
    'virtual_router_id 52',
  ],
  [
    'different VIPs',
    formatInstance(buildPriority100Settings()),
    formatInstance(buildPriority90Settings().replace('{\n', '{\n192.0.2.11/24\n')),
    'KP204',
    '192.0.2.11/24',
    '192.0.2.10/24',
  ],
  [
    'equal priorities',
    formatInstance(buildPriority100Settings()),
    formatInstance(buildPriority100Settings()),
    'KP205',
    'priority 100',
    'priority 100',
  ],
  [
    'state MASTER on both nodes',
    formatInstance(buildPriority100Settings('state MASTER')),
    formatInstance(buildPriority90Settings('state MASTER')),
    'KP206',
    'state MASTER',
    'state MASTER',
  ],
  [
    'state MASTER on the lower-priority node',
    formatInstance(buildPriority100Settings('state BACKUP')),
    formatInstance(buildPriority90Settings('state MASTER')),
    'KP207',
    'priority 90',
    'priority 100',
  ],
  [
    'different advert_int values',
    formatInstance(buildPriority100Settings('advert_int 1')),
    formatInstance(buildPriority90Settings('advert_int 2')),
    'KP208',
    'advert_int 1',
    'advert_int 2',
  ],
  [
    'different passwords',
    formatInstance(buildPriority100Settings(formatAuthentication('one'))),
    formatInstance(buildPriority90Settings(formatAuthentication('two'))),
    'KP213',
    'auth_pass one',
    'auth_pass two',
  ],
  [
    'authentication on one node',
    formatInstance(buildPriority100Settings()),
    formatInstance(buildPriority90Settings(formatAuthentication('two'))),
    'KP213',
    'vrrp_instance VI_1',
    'auth_pass two',
  ],
  [
    'different auth_type values',
    formatInstance(buildPriority100Settings(formatAuthentication('one'))),
    formatInstance(buildPriority90Settings(formatAuthentication('one', 'AH'))),
    'KP213',
    'auth_pass one',
    'auth_pass one',
  ],
  [
    'different VRRP versions',
    formatInstance(buildPriority100Settings()),
    formatInstance(buildPriority90Settings('version 3')),
    'KP214',
    'vrrp_instance VI_1',
    'version 3',
  ],
  [
    'unicast on one node',
    formatInstance(buildPriority100Settings()),
    formatInstance(buildPriority90Settings(formatUnicastSettings('192.0.2.2', '192.0.2.1'))),
    'KP215',
    'vrrp_instance VI_1',
    '192.0.2.1',
  ],
  [
    'a unicast_peer list that lacks the other node',
    formatInstance(buildPriority100Settings(formatUnicastSettings('192.0.2.1', '192.0.2.9'))),
    formatInstance(buildPriority90Settings(formatUnicastSettings('192.0.2.2', '192.0.2.1'))),
    'KP215',
    '192.0.2.9',
    'unicast_src_ip 192.0.2.2',
  ],
  [
    'a track script on only one node',
    formatVrrpScript() + formatInstance(buildPriority100Settings(trackScriptBlock)),
    formatVrrpScript() + formatInstance(buildPriority90Settings()),
    'KP216',
    'chk',
    'vrrp_instance VI_1',
  ],
  [
    'different instance names',
    formatInstance(buildPriority100Settings(), 'A'),
    formatInstance(buildPriority90Settings(), 'B'),
    'KP217',
    'A',
    'B',
  ],
  [
    'nopreempt only on the lower-priority node',
    formatInstance(buildPriority100Settings()),
    formatInstance(buildPriority90Settings('nopreempt')),
    'KP218',
    'nopreempt',
    'priority 100',
  ],
  [
    'nopreempt only on the higher-priority node',
    formatInstance(buildPriority100Settings('nopreempt')),
    formatInstance(buildPriority90Settings()),
    'KP219',
    'nopreempt',
    'vrrp_instance VI_1',
  ],
  [
    'nopreempt on only one node with a weighted track script',
    weightedScript + formatInstance(buildPriority100Settings(`nopreempt\n${trackScriptBlock}`)),
    weightedScript + formatInstance(buildPriority90Settings(trackScriptBlock)),
    'KP304',
    'nopreempt',
    'vrrp_instance VI_1',
  ],
  [
    'different commands of a vrrp_script',
    formatVrrpScript() + formatInstance(buildPriority100Settings(trackScriptBlock)),
    formatVrrpScript('/bin/false') + formatInstance(buildPriority90Settings(trackScriptBlock)),
    'KP311',
    'vrrp_script chk',
    'vrrp_script chk',
  ],
];

/**
 * The expected messages describe what two real Keepalived 2.2.7 daemons on one network did. The cases have either equal
 * priorities, or `state MASTER` on the node with the lower priority.
 */
it.each([
  [
    'KP205',
    buildPriority100Settings(),
    buildPriority100Settings(),
    'Keepalived elects the one with the higher source address, but Pacemaker may choose another',
  ],
  [
    'KP205',
    buildPriority100Settings(trackScriptBlock),
    buildPriority100Settings(trackScriptBlock),
    'the VIPs stay on the active node until a weight changes a priority',
  ],
  [
    'KP205',
    buildPriority100Settings('state MASTER').replace('100', '255'),
    buildPriority100Settings('state MASTER').replace('100', '255'),
    'a node on which Keepalived starts takes over the VIPs from the other',
  ],
  [
    'KP205',
    buildPriority100Settings('state BACKUP').replace('100', '255'),
    buildPriority100Settings('state BACKUP').replace('100', '255'),
    'the VIPs stay on the active node.',
  ],
  [
    'KP207',
    buildPriority100Settings('state BACKUP'),
    buildPriority90Settings('state MASTER'),
    'the highest priority takes over the VIPs',
  ],
  [
    'KP207',
    buildPriority100Settings('state BACKUP\nnopreempt'),
    buildPriority90Settings('state MASTER'),
    'Because of nopreempt, lb1 does not take the VIPs back',
  ],
])('%s explains which node Keepalived makes MASTER (case %#)', (code, lb1, lb2, words) => {
  const { diagnostics } = translateNodes({
    lb1: weightedScript + formatInstance(lb1),
    lb2: weightedScript + formatInstance(lb2),
  });
  expect(diagnostics.find((diagnostic) => diagnostic.code === code)?.detail).toContain(words);
});

it.each([
  [
    '1.4.5',
    buildPriority100Settings('state MASTER'),
    'With state MASTER, a node on which Keepalived starts takes over the VIPs from a node with a lower',
  ],
  ['2.0.0', buildPriority100Settings('state MASTER'), 'the VIPs stay on the active node'],
  [
    '2.3.3',
    buildPriority100Settings('state MASTER').replace('100', '255'),
    'takes over the VIPs from a node with a lower source address',
  ],
] as const)(
  'KP205 explains what Keepalived %s does with equal priorities (case %#)',
  (keepalived, lines, words) => {
    const { diagnostics } = translateNodes(
      { lb1: formatInstance(lines), lb2: formatInstance(lines) },
      { keepalived },
    );
    expect(diagnostics.find(({ code }) => code === 'KP205')?.detail).toContain(words);
  },
);

it('KP219 does not report nopreempt as missing if state MASTER cancels it on the lower-priority node', () => {
  const { diagnostics } = translateNodes({
    lb1: formatInstance(buildPriority100Settings('nopreempt')),
    lb2: formatInstance(buildPriority90Settings('state MASTER\nnopreempt')),
  });
  expect(diagnostics.map(({ code }) => code)).not.toContain('KP219');
});

it('KP217 says which node uses which name for the same instance', () => {
  const { diagnostics } = translateNodes({
    lb1: formatInstance(buildPriority100Settings(), 'WAN'),
    lb2: formatInstance(buildPriority90Settings(), 'EXT'),
  });
  expect(diagnostics.find(({ code }) => code === 'KP217')?.summary).toBe('EXT of lb2 is called WAN on lb1');
});

describe('a comparison of the configurations of the nodes', () => {
  it.each(mismatchCases)(
    'reports %s in one message that points to both files',
    (_, lb1, lb2, code, here, there) => {
      const { diagnostics, sources } = translateNodes({ lb1, lb2 });
      const found = diagnostics.filter((candidate) => candidate.code === code);
      expect(found).toHaveLength(1);
      const [diagnostic] = found;
      const texts: Record<string, string> = { 'lb1.conf': lb1, 'lb2.conf': lb2 };
      const marked = [diagnostic?.at, diagnostic?.notes[0]?.at].map((at) =>
        at ? texts[at.file]?.split('\n')[at.line - 1]?.slice(at.column - 1, at.endColumn - 1) : undefined,
      );
      expect(marked).toEqual([here, there]);
      expect(diagnostic?.at?.file).not.toBe(diagnostic?.notes[0]?.at?.file);
      expect(diagnostic?.detail).toBeDefined();
      expect(diagnostic?.help ?? diagnostic?.notes.length).toBeTruthy();
      expect(renderHuman(diagnostics, { sources })).not.toMatch(/auth_pass (?:one|two)/);
    },
  );

  it('reports that nopreempt has no effect on the lowest-priority node of three', () => {
    const { diagnostics } = translateNodes({
      lb1: formatInstance(buildPriority100Settings()),
      lb2: formatInstance(buildPriority100Settings()),
      lb3: formatInstance(buildPriority90Settings('nopreempt')),
    });
    const found = diagnostics.filter(({ code }) => code === 'KP218');
    expect(found.map(({ at }) => at?.file)).toEqual(['lb3.conf']);
  });

  it.each([
    [
      'passwords that differ only after the eighth character',
      buildPriority100Settings(formatAuthentication('12345678a')),
      buildPriority90Settings(formatAuthentication('12345678b')),
    ],
    [
      'different advert_int values in VRRPv3, where a BACKUP learns the interval',
      buildPriority100Settings('version 3\nadvert_int 1'),
      buildPriority90Settings('version 3\nadvert_int 2'),
    ],
    [
      'different passwords in VRRPv3, which has no authentication',
      buildPriority100Settings(`version 3\n${formatAuthentication('one')}`),
      buildPriority90Settings(`version 3\n${formatAuthentication('two')}`),
    ],
    ['nodes that differ only in priority', buildPriority100Settings(), buildPriority90Settings()],
  ])('reports nothing for %s', (_, lb1, lb2) => {
    const codes = translateNodes({ lb1: formatInstance(lb1), lb2: formatInstance(lb2) }).diagnostics.map(
      ({ code }) => code,
    );
    expect(codes.filter((code) => code.startsWith('KP2'))).toEqual([]);
  });

  it('lists all addresses that a node lacks in one message', () => {
    const many = buildPriority90Settings().replace('{\n', '{\n192.0.2.11/24\n192.0.2.12/24\n');
    const { diagnostics } = translateNodes({
      lb1: formatInstance(buildPriority100Settings()),
      lb2: formatInstance(many),
    });
    const summaries = diagnostics.flatMap(({ code, summary }) => (code === 'KP204' ? [summary] : []));
    expect(summaries).toEqual([expect.stringContaining('lb1 lacks 192.0.2.11, 192.0.2.12')]);
  });

  it('reports that both nodes become MASTER if only one has a VIP in virtual_ipaddress_excluded', () => {
    const excluding = buildPriority90Settings().replace(
      vip,
      `${vip}\nvirtual_ipaddress_excluded {\n192.0.2.11/24\n}`,
    );
    const listing = buildPriority100Settings().replace('{\n', '{\n192.0.2.11/24\n');
    const { diagnostics } = translateNodes({ lb1: formatInstance(listing), lb2: formatInstance(excluding) });
    const found = diagnostics.filter(({ code }) => code === 'KP204');
    expect(found.map(({ detail }) => detail)).toEqual([expect.stringContaining('both nodes become master')]);
  });
});
