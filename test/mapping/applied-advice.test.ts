// Each test applies the advice of a message. That message must then be gone, and no other warning may take its place.
import { describe, expect, it } from 'vitest';
import { turnAcceptedWarningsIntoNotes } from '../../src/companion/accepted.ts';
import { reportUnacceptedRisks } from '../../src/emit/report/gain-and-cost/risk-messages.ts';
import { getResourceLookupTables } from '../../src/plan/contents.ts';
import type { TranslateOptions } from '../../src/plan/translate-options.ts';
import { parseCompanion } from '../companion/companion-of.ts';
import { planNodes } from '../memory-tree.ts';
import { type InstanceOptions, renderVrrpInstance } from '../vrrp-instance.ts';

interface Pair {
  readonly a: string;
  readonly b: string;
  readonly options?: TranslateOptions;
}
type Edit = (given: Pair, help: string) => Pair;

const buildPair = (both: InstanceOptions, onA: InstanceOptions = {}, onB: InstanceOptions = {}): Pair => ({
  a: renderVrrpInstance({ priority: 150, ...both, ...onA }),
  b: renderVrrpInstance({ priority: 100, ...both, ...onB }),
});
const replace =
  (old: string | RegExp, onA: string, onB = onA): Edit =>
  ({ a, b }) => ({ a: a.replace(old, onA), b: b.replace(old, onB) });
const addLine = (onA: string, onB = onA): Edit => replace('virtual_router_id', `${onA}\n$&`, `${onB}\n$&`);
const addOptions =
  (options: TranslateOptions): Edit =>
  (given) => ({ ...given, options });
const addYaml = (yaml: string): Edit => addOptions({ companion: parseCompanion(yaml) });
const copyEntries: Edit = (given, help) => addYaml(help.slice(help.indexOf('accepted: [')))(given, help);
const translatePair = ({ options, ...nodes }: Pair) => planNodes(nodes, options);

const check = 'vrrp_script chk {\nscript "/usr/bin/test -e /run/ready"\n}\n';
const track = (entry: string): string => `track_script {\n${entry}\n}`;
const fast = addOptions({ agents: 'fast' });
const owner = buildPair({ lines: ['state BACKUP', 'nopreempt'] }, { priority: 255 });
const strict = buildPair({ before: 'global_defs {\nvrrp_strict\n}\n' });
const withoutPeers = buildPair(
  {},
  { lines: 'unicast_src_ip 192.0.2.101' },
  { lines: 'unicast_src_ip 192.0.2.102' },
);
const addPeers = addLine('unicast_peer {\n192.0.2.102\n}', 'unicast_peer {\n192.0.2.101\n}');
const unicast = addPeers(withoutPeers, '');
const weak = buildPair({ before: check, lines: track('chk weight -5') });
const ownerWithFile = buildPair(
  { before: 'track_file load {\nfile /run/load\n}\n', lines: 'track_file {\nload weight 1\n}' },
  { priority: 255 },
);
const balance = (service: string): Pair =>
  buildPair({
    before: `virtual_server ${service} {\nlb_kind DR\nreal_server 192.0.2.9 8080 {\nTCP_CHECK {\n}\n}\n}\n`,
  });
const withSecondInstance = (second: InstanceOptions): Pair => {
  const { a, b } = buildPair({ id: 2, ...second });
  return buildPair({}, { before: a }, { before: b });
};

const advice: readonly (readonly [code: string, words: string, given: Pair, edit: Edit])[] = [
  ['KP101', "did you mean 'advert_int'", buildPair({ lines: 'advert_itn 1' }), replace('_itn', '_int')],
  ['KP107', 'write MASTER or BACKUP', buildPair({ lines: 'state SPARE' }), replace('SPARE', 'BACKUP')],
  ['KP107', 'delete the line', buildPair({ lines: 'preempt_delay soon' }), replace('preempt_delay soon', '')],
  ['KP109', 'give it a priority below 255', owner, replace('255', '254')],
  [
    'KP109',
    'state BACKUP and a priority below 255',
    replace('BACKUP', 'MASTER', 'BACKUP')(owner, ''),
    replace('255\nstate MASTER', '254\nstate BACKUP'),
  ],
  [
    'KP110',
    'correct the entry',
    buildPair({ addresses: ['192.0.2.1/24', '192.0.2.x/24'] }),
    replace('.x', '.2'),
  ],
  ['KP117', 'write weight 0', ownerWithFile, replace('weight 1', 'weight 0')],
  [
    'KP117',
    'a priority below 255',
    replace('weight 1', 'weight 1', 'weight 0')(ownerWithFile, ''),
    replace('255', '150'),
  ],
  [
    'KP120',
    'give it the priority',
    replace('priority 150', 'state MASTER')(buildPair({}), ''),
    addLine('priority 150', ''),
  ],
  ['KP131', 'the port of the virtual server', balance('192.0.2.1 80'), replace('8080', '80')],
  [
    'KP131',
    'write port 0 here, and give its checks a connect_port',
    balance('fwmark 7'),
    replace('8080 {\nTCP_CHECK {', '0 {\nTCP_CHECK {\nconnect_port 8080'),
  ],
  ['KP131', 'use NAT', balance('192.0.2.1 80'), replace('DR', 'NAT')],
  [
    'KP145',
    'give it garp_interval',
    buildPair({ before: 'garp_group {\ninterface eth0\n}\n' }),
    replace('garp_group {', '$&\ngarp_interval 1'),
  ],
  ['KP147', 'add vmac_xmit_base', addLine('use_vmac')(unicast, ''), addLine('vmac_xmit_base')],
  [
    'KP150',
    'delete the line',
    replace('lb_kind', 'nat_mask 255.0.0.0\n$&')(balance('192.0.2.1 8080'), ''),
    replace(/nat_mask.*/, ''),
  ],
  [
    'KP162',
    'let a shell run it',
    buildPair({ before: check.replace('ready', 'ready && true'), lines: track('chk') }),
    replace(/"(.*)"/, `"/bin/sh -c '$1'"`),
  ],
  ['KP166', 'other nodes in unicast_peer', withoutPeers, addPeers],
  ['KP166', 'delete the line', withoutPeers, replace(/unicast_src_ip.*/, '')],
  ['KP169', 'add track_script { chk }', buildPair({ before: check }), addLine('track_script { chk }')],
  ['KP205', 'a higher priority', buildPair({ priority: 100 }), replace('100', '101', '100')],
  ['KP205', 'lower the priority', buildPair({ priority: 255 }), replace('255', '255', '254')],
  ['KP218', 'write a priority below 255 on a', owner, replace('255', '254')],
  ['KP218', 'write nopreempt on a', buildPair({}, {}, { lines: 'nopreempt' }), addLine('nopreempt', '')],
  [
    'KP222',
    'each node’s own address',
    buildPair({ lines: 'mcast_src_ip 192.0.2.101' }),
    replace('.101', '.101', '.102'),
  ],
  [
    'KP224',
    'under `nodes` in kp2pcm.yaml',
    withSecondInstance({ interface: 'eth1', addresses: ['198.51.100.1/24'] }),
    addYaml(
      'nodes: { a: { addresses: [198.51.100.8, 192.0.2.8] }, b: { addresses: [198.51.100.9, 192.0.2.9] } }',
    ),
  ],
  [
    'KP302',
    'in only one instance',
    withSecondInstance({ addresses: ['192.0.2.1/24', '192.0.2.2/24'] }),
    replace('192.0.2.1/24', ''),
  ],
  ['KP303', 'accept this warning', buildPair({}), copyEntries],
  ['KP321', '--vmac macvlan', buildPair({ lines: 'use_vmac' }), addOptions({ vmac: 'macvlan' })],
  ['KP390', 'a weight below -50', weak, replace('-5', '-51')],
  ['KP390', 'weight 0', weak, replace('-5', '0')],
  [
    'KP393',
    '--agents fast',
    buildPair({ addresses: [1, 2, 3, 4, 5, 6, 7, 8].map((host) => `192.0.2.${host}/24`) }),
    fast,
  ],
  ['KP394', '--agents fast', buildPair({ addresses: ['fe80::1/64', '2001:db8::1/64'] }), fast],
  ['KP395', '--agents fast', buildPair({ lines: 'track_interface {\neth1\neth2\neth3\n}' }), fast],
  ['KP540', 'remove vrrp_strict', strict, replace('vrrp_strict', '')],
  ['KP540', 'add no_accept', strict, addLine('no_accept')],
];

it.each(advice)('the advice of %s helps: %s', (code, words, given, edit) => {
  const before = translatePair(given).diagnostics;
  const help = before.find((message) => message.code === code)?.help ?? '';
  expect(help).toContain(words);
  const { plan, diagnostics } = translatePair(edit(given, help));
  const isAccepted = plan.warnings?.some((warning) => warning.code === code && warning.accepted);
  const left = diagnostics.filter((message) =>
    message.code === code
      ? !isAccepted
      : message.severity !== 'note' && !before.some((old) => old.code === message.code),
  );
  expect(left.map((message) => `${message.code} ${message.summary}`)).toEqual([]);
});

it('the entry that is advised for an unread script accepts no later script', () => {
  const listRisks = (given: Pair) => {
    const { plan, diagnostics } = translatePair(given);
    const accepted = given.options?.companion?.accepted ?? [];
    return reportUnacceptedRisks(plan, turnAcceptedWarningsIntoNotes(diagnostics, accepted));
  };
  const given = buildPair({ lines: 'notify_master /opt/page' });
  const help = listRisks(given).at(-1)?.help ?? '';
  expect(listRisks(copyEntries(given, help))).toEqual([]);
  const later = copyEntries(addLine('notify_backup /opt/pager')(given, ''), help);
  expect(listRisks(later)[0]?.summary).toMatch(/\/opt\/pager$/);
});

it.each([
  ['eth3', 'track_interface {\neth3\n}', ''],
  ['eth0', '', 'dont_track_primary'],
])(
  'the workaround for a delay of %s replaces its link monitor with a check that waits',
  (link, lines, edited) => {
    const before = `interface_up_down_delays {\n${link} 1\n}\n`;
    const { fates } = translatePair(buildPair({ before, lines })).plan;
    const command = /`(.*?)`/.exec(
      fates.find(({ path }) => path === 'interface_up_down_delays')?.wayOut ?? '',
    )?.[1];
    const script = `vrrp_script carrier {\nscript "${command}"\nfall 2\n}\n`;
    const { plan } = translatePair(buildPair({ before: before + script, lines: [edited, track('carrier')] }));
    const monitors = getResourceLookupTables(plan).primitives.filter(
      ({ agent, attributes }) => /ethmonitor|track/.test(agent) && JSON.stringify(attributes).includes(link),
    );
    expect(monitors).toMatchObject([{ agent: 'ocf:kp2pcm:track-script', attributes: { fall: '2' } }]);
  },
);

describe('an instance that follows a primary', () => {
  const follow = addYaml('instances: { VI_1: { follows: db-clone } }');
  const listCodes = (given: Pair): string[] => translatePair(given).diagnostics.map(({ code }) => code);

  it.each([
    ['KP205', buildPair({ priority: 100 })],
    ['KP207', buildPair({}, {}, { lines: 'state MASTER' })],
    ['KP109', owner],
    ['KP218', owner],
  ])('gets no %s, whose advice would not move it', (code, given) => {
    expect(listCodes(given)).toContain(code);
    expect(listCodes(follow(given, ''))).not.toContain(code);
  });

  it('does not hide that advice for another instance', () => {
    expect(listCodes(follow(withSecondInstance({ priority: 100 }), ''))).toContain('KP205');
  });
});
