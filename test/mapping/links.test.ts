import { describe, expect, it } from 'vitest';
import { emitTarget } from '../../src/emit/targets/target.ts';
import type { TranslateOptions } from '../../src/plan/translate-options.ts';
import { parseCompanion } from '../companion/companion-of.ts';
import { planNodes, translateNodes, translateSingleFile } from '../memory-tree.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';

interface UnicastSettings {
  readonly source?: string;
  readonly peers?: readonly string[];
}

/** Builds a vrrp_instance on the interface `eth<id>`. Its VIP is IPv6 if the source or a peer address is IPv6. */
function buildUnicastInstance(id: number, { source, peers = [] }: UnicastSettings): string {
  const from = source === undefined ? [] : [`unicast_src_ip ${source}`];
  const to = peers.length === 0 ? [] : ['unicast_peer {', ...peers, '}'];
  const address = [source, ...peers].some((text) => text?.includes(':'))
    ? `2001:db8:${id}::99/64`
    : `203.0.113.${id}/24`;
  const lines = ['priority 100', ...from, ...to];
  return renderVrrpInstance({ id, interface: `eth${id}`, lines, addresses: [address] });
}

const first = { source: '10.0.0.1', peers: ['10.0.0.2'] };
const second = { source: '192.168.0.1', peers: ['192.168.0.2'] };
const firstOfOther = { source: '10.0.0.2', peers: ['10.0.0.1'] };
const secondOfOther = { source: '192.168.0.2', peers: ['192.168.0.1'] };
const oneToTen = Array.from({ length: 10 }, (_, index) => index + 1);

const pairs: Readonly<Record<string, readonly [string, string, readonly (readonly string[])[], number]>> = {
  'the nodes list their instances in a different order': [
    buildUnicastInstance(1, first) + buildUnicastInstance(2, second),
    buildUnicastInstance(2, secondOfOther) + buildUnicastInstance(1, firstOfOther),
    [
      ['10.0.0.1', '192.168.0.1'],
      ['10.0.0.2', '192.168.0.2'],
    ],
    0,
  ],
  'one source address is known only as a peer of the other node': [
    buildUnicastInstance(1, first) + buildUnicastInstance(2, second),
    buildUnicastInstance(2, secondOfOther) + buildUnicastInstance(1, { peers: ['10.0.0.1'] }),
    [
      ['10.0.0.1', '192.168.0.1'],
      ['10.0.0.2', '192.168.0.2'],
    ],
    0,
  ],
  'one network is IPv4 and the other IPv6': [
    buildUnicastInstance(1, first) + buildUnicastInstance(2, { source: 'fd00::1', peers: ['fd00::2'] }),
    buildUnicastInstance(2, { source: 'fd00::2', peers: ['fd00::1'] }) +
      buildUnicastInstance(1, firstOfOther),
    [
      ['10.0.0.1', 'fd00::1'],
      ['10.0.0.2', 'fd00::2'],
    ],
    0,
  ],
  'only one of two networks has addresses for both nodes': [
    buildUnicastInstance(1, first) + buildUnicastInstance(2, { source: '192.168.0.1' }),
    buildUnicastInstance(1, firstOfOther) + buildUnicastInstance(2, {}),
    [['10.0.0.1'], ['10.0.0.2']],
    1,
  ],
  'the nodes have unicast_peer but no unicast_src_ip': [
    buildUnicastInstance(1, { peers: ['10.0.0.2'] }),
    buildUnicastInstance(1, { peers: ['10.0.0.1'] }),
    [['10.0.0.1'], ['10.0.0.2']],
    0,
  ],
  'both nodes have the same source address (no link)': [
    buildUnicastInstance(1, { source: '10.0.0.1' }),
    buildUnicastInstance(1, { source: '10.0.0.1' }).replace('100', '90'),
    [[], []],
    // Expect no KP365 warning, because a different diagnostic reports that both nodes have the same address.
    0,
  ],
  'one source address is a VIP (no link)': [
    buildUnicastInstance(1, { source: '10.0.0.1' }),
    buildUnicastInstance(1, { source: '203.0.113.1' }),
    [[], []],
    1,
  ],
  'there are ten networks (eight links)': [
    oneToTen.map((id) => buildUnicastInstance(id, { source: `10.0.${id}.1` })).join(''),
    oneToTen.map((id) => buildUnicastInstance(id, { source: `10.0.${id}.2` })).join(''),
    [1, 2].map((node) => oneToTen.slice(0, 8).map((id) => `10.0.${id}.${node}`)),
    2,
  ],
};

function translateCorosyncLinks(lb1: string, lb2: string, options: TranslateOptions = {}) {
  const { plan, diagnostics } = translateNodes({ lb1, lb2 }, options);
  return { nodes: plan?.nodes.map(({ addresses }) => addresses), diagnostics };
}

function getCorosyncAddresses(texts: Readonly<Record<string, string>>) {
  return translateNodes(texts).plan?.nodes.map(({ addresses }) => addresses);
}

describe('Corosync link addresses', () => {
  it.each(Object.entries(pairs))(
    'are derived from the unicast settings, one link per network, if %s',
    (_, [lb1, lb2, expectedAddresses, warningCount]) => {
      const { nodes, diagnostics } = translateCorosyncLinks(lb1, lb2);
      expect(nodes).toEqual(expectedAddresses);
      expect(diagnostics.filter(({ code }) => code === 'KP365')).toHaveLength(warningCount);
    },
  );

  it('never include a unicast peer that is not one of the nodes', () => {
    const buildInstanceForNode = (id: number, node: number, others: readonly number[]) =>
      buildUnicastInstance(id, {
        source: `10.${id}.0.${node}`,
        peers: others.map((other) => `10.${id}.0.${other}`),
      });
    const n1 = buildInstanceForNode(1, 1, [2, 3]);
    const n2 = buildInstanceForNode(1, 2, [1, 3]) + buildInstanceForNode(2, 2, [3, 9]);
    const n3 = buildInstanceForNode(1, 3, [1, 2]) + buildInstanceForNode(2, 3, [2, 9]);
    expect(getCorosyncAddresses({ n1, n2, n3 })).toEqual([['10.1.0.1'], ['10.1.0.2'], ['10.1.0.3']]);
    expect(getCorosyncAddresses({ n1, n3 })).toEqual([['10.1.0.1'], ['10.1.0.3']]);
  });

  it('are not used at all, with warnings, if no network includes every node', () => {
    const buildIpv6Instance = (own: number, other: number) =>
      buildUnicastInstance(1, { source: `fd00::${own}`, peers: [`fd00::${other}`] });
    const buildIpv4Instance = (own: number, other: number) =>
      buildUnicastInstance(2, { source: `10.0.0.${own}`, peers: [`10.0.0.${other}`] });
    const texts = {
      n1: buildIpv6Instance(1, 3),
      n2: buildIpv4Instance(2, 3),
      n3: buildIpv6Instance(3, 1) + buildIpv4Instance(3, 2),
    };
    expect(getCorosyncAddresses(texts)).toEqual([[], [], []]);
    const { plan, diagnostics } = translateNodes(texts);
    expect(diagnostics.filter(({ code }) => code === 'KP365')).toHaveLength(2);
    expect(plan?.commands.flatMap(({ argv }) => argv).filter((word) => word.startsWith('addr='))).toEqual([]);
  });

  it('are left out of the pcs commands and ha_cluster.yml if kp2pcm.yaml gives them for only one node', () => {
    const companion = parseCompanion('nodes:\n  lb1:\n    addresses: [10.0.0.1]\n');
    const { plan, diagnostics } = planNodes(
      { lb1: buildUnicastInstance(1, {}), lb2: buildUnicastInstance(1, {}) },
      { companion },
    );
    expect(plan.commands.flatMap(({ argv }) => argv)).not.toContain('addr=10.0.0.1');
    expect(emitTarget(plan, 'ha_cluster.yml').value).not.toContain('10.0.0.1');
    expect(diagnostics.map(({ summary }) => summary)).toContain(
      '10.0.0.1 of lb1 is not used as a link: lb2 has no known address',
    );
  });

  it('are derived for both nodes from a single file, one link per unicast network', () => {
    const { plan } = translateSingleFile(buildUnicastInstance(1, first) + buildUnicastInstance(2, second));
    expect(plan?.nodes.map(({ addresses }) => addresses)).toEqual([
      ['10.0.0.1', '192.168.0.1'],
      ['10.0.0.2', '192.168.0.2'],
    ]);
  });

  it.each([
    ['KP446', '10.0.0.1', '10.0.0.1', '10.0.0.1 is already an address of lb1'],
    ['KP446', 'fd00::1', 'FD00:0::1', 'FD00:0::1 is already an address of lb1'],
    ['KP446', '10.0.0.1', 'fd00::2', 'are not both IPv4 or both IPv6'],
    [
      'KP446',
      oneToTen.map((id) => `10.0.${id}.1`).join(', '),
      oneToTen.map((id) => `10.0.${id}.2`).join(', '),
      'more than 8',
    ],
    [
      'KP447',
      '10.0.0.1, 10.1.0.1',
      '10.0.0.2',
      '10.1.0.1 of lb1 is not used as a link: lb2 has one address at most',
    ],
    ['KP462', '10.0.0.010', '10.0.0.2', '10.0.0.010 is not an IPv4 address'],
    ['KP462', '10.0.0.256', '10.0.0.2', '10.0.0.256 is not an IPv4 address'],
    ['KP462', '10.0.1', '10.0.0.2', '10.0.1 is not an IPv4 address'],
    ['KP462', 'fd00::1::2', 'fd00::2', 'fd00::1::2 is not an IPv6 address'],
    ['KP462', '::1', 'fd00::2', '::1 is a loopback address'],
    ['KP462', '224.0.0.18', '10.0.0.2', '224.0.0.18 is a multicast'],
    ['KP462', 'localhost', '10.0.0.2', 'localhost refers to the local host on every node'],
    ['KP463', '203.0.113.1', '10.0.0.2', '203.0.113.1 is a VIP'],
    ['KP464', '10.7.0.2', '10.0.0.2', '10.7.0.2 is given for lb1, but lb2 sends its adverts from it'],
  ])('in kp2pcm.yaml cause %s if lb1 has [%s] and lb2 has [%s]', (code, lb1, lb2, summary) => {
    const companion = parseCompanion(
      `nodes:\n  lb1:\n    addresses: [${lb1}]\n  lb2:\n    addresses: [${lb2}]\n`,
    );
    const { diagnostics } = translateCorosyncLinks(
      buildUnicastInstance(1, {}),
      buildUnicastInstance(1, { source: '10.7.0.2' }),
      {
        companion,
      },
    );
    const found = diagnostics.filter((diagnostic) => diagnostic.code === code);
    expect(found[0]?.summary).toContain(summary);
    expect(found[0]?.at).toBeDefined();
    expect(
      diagnostics.filter((diagnostic) => /KP36|KP4[46]/.test(diagnostic.code) && diagnostic.code !== code),
    ).toEqual([]);
  });
});
