import { describe, expect, it } from 'vitest';
import { translateNodes, translateSingleFile } from '../memory-tree.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';

interface InstanceOptions {
  readonly id?: number;
  readonly priority?: number;
  readonly keyword?: string;
}

/**
 * Returns a vrrp_instance that sends adverts from `source` to the unicast `peers`. If there are no peers, the instance
 * uses multicast.
 */
function buildInstanceWithPeers(
  source: string,
  peers: readonly string[],
  { id = 1, priority, keyword }: InstanceOptions = {},
) {
  const from = source === '' ? [] : [`${keyword ?? 'unicast_src_ip'} ${source}`];
  const to = peers.length > 0 ? ['unicast_peer {', ...peers, '}'] : [];
  const addresses = source.includes(':') ? [`2001:db8::${id}/64`] : [`192.0.2.${id}/24`];
  return renderVrrpInstance({ id, priority: priority ?? 100, lines: [...from, ...to], addresses });
}

const [one, two, three] = ['10.0.0.1', '10.0.0.2', '10.0.0.3'];
const low = { priority: 90 };
const mcast = { keyword: 'mcast_src_ip' };

/**
 * Translates the configurations and returns only the diagnostics about source addresses and unicast peers. These
 * include KP210 and KP365, which a wrong address could cause as a side effect.
 */
function listAddressDiagnostics(texts: Readonly<Record<string, string>>, keepalived?: '2.0.20') {
  const { diagnostics } = translateNodes(texts, keepalived ? { keepalived } : {});
  return diagnostics.filter(({ code }) => /^KP(?:210|215|22\d|365)$/.test(code));
}

/** Test cases by title. Each has the configurations of the nodes and the summaries of the expected diagnostics. */
const rows: Readonly<Record<string, readonly [Readonly<Record<string, string>>, readonly string[]]>> = {
  'the same source address on both nodes': [
    { lb1: buildInstanceWithPeers(one, [two]), lb2: buildInstanceWithPeers(one, [two], low) },
    ['10.0.0.1 is the source address of VI_1 on lb1 and lb2'],
  ],
  'the same IPv6 source address in two spellings': [
    {
      lb1: buildInstanceWithPeers('fd00::1', ['fd00::2']),
      lb2: buildInstanceWithPeers('FD00:0::1', ['fd00::1'], low),
    },
    ['fd00::1 is the source address of VI_1 on lb1 and lb2'],
  ],
  'the same source address on two of three nodes': [
    {
      lb1: buildInstanceWithPeers(one, [two, three]),
      lb2: buildInstanceWithPeers(one, [one, three], low),
      lb3: buildInstanceWithPeers(three, [one, two], low),
    },
    ['10.0.0.1 is the source address of VI_1 on lb1 and lb2'],
  ],
  'a source address that the other node uses in another instance': [
    {
      lb1: buildInstanceWithPeers(one, [two]) + buildInstanceWithPeers(two, [one], { id: 2 }),
      lb2:
        buildInstanceWithPeers(two, [one], low) + buildInstanceWithPeers(one, [two], { id: 2, priority: 90 }),
    },
    ['10.0.0.2 is the source address of VI_2 on lb1 and VI_1 on lb2'],
  ],
  'a VIP that is used as the source address': [
    { lb1: buildInstanceWithPeers('192.0.2.1', [two]), lb2: buildInstanceWithPeers(two, [one], low) },
    ['192.0.2.1 is a virtual address, and the source address of VI_1 on lb1'],
  ],
  'the same mcast_src_ip on both nodes': [
    {
      lb1: buildInstanceWithPeers(one, [], mcast),
      lb2: buildInstanceWithPeers(one, [], { ...mcast, ...low }),
    },
    ['10.0.0.1 is the source address of VI_1 on lb1 and lb2'],
  ],
  'nodes that list only themselves as peers': [
    { lb1: buildInstanceWithPeers(one, [one]), lb2: buildInstanceWithPeers(two, [two], low) },
    [
      'unicast_peer of VI_1 is not complete: lb1 lists itself and lacks 10.0.0.2 of lb2; lb2 lists itself and lacks 10.0.0.1 of lb1',
    ],
  ],
  'the same single peer on both nodes, without unicast_src_ip': [
    { lb1: buildInstanceWithPeers('', [two]), lb2: buildInstanceWithPeers('', [two], low) },
    [
      'unicast_peer of VI_1 has only 10.0.0.2 on lb1 and lb2: one node lists itself, and another node is in no list',
    ],
  ],
  'nothing if each node lists all nodes, including itself': [
    { lb1: buildInstanceWithPeers(one, [one, two]), lb2: buildInstanceWithPeers(two, [one, two], low) },
    [],
  ],
  'nothing if two instances use the same link-local addresses': [
    {
      lb1:
        buildInstanceWithPeers('fe80::1', ['fe80::2']) +
        buildInstanceWithPeers('fe80::2', ['fe80::1'], { id: 2 }),
      lb2:
        buildInstanceWithPeers('fe80::2', ['fe80::1'], low) +
        buildInstanceWithPeers('fe80::1', ['fe80::2'], { id: 2, priority: 90 }),
    },
    [],
  ],
};

describe('the check of source addresses and unicast peers', () => {
  it.each(Object.entries(rows))('reports %s', (_, [texts, summaries]) => {
    // Ignore KP365, because this test is about the addresses of adverts and not about the choice of Corosync links.
    const found = listAddressDiagnostics(texts).filter(({ code }) => code !== 'KP365');
    expect(found.map(({ summary }) => summary)).toEqual(summaries);
  });

  it('explains in KP222 what Keepalived does, what Pacemaker will do, and how to fix it', () => {
    const texts = { lb1: buildInstanceWithPeers(one, [two]), lb2: buildInstanceWithPeers(one, [two], low) };
    expect(listAddressDiagnostics(texts)).toEqual([
      expect.objectContaining({
        code: 'KP222',
        detail: expect.stringMatching(/stays in FAULT today .* After the migration, each of the nodes can/),
        help: expect.stringMatching(/own address; .* remove VI_1 from its file/),
      }),
    ]);
    // Expect a different warning for Keepalived 2.0 and older. These releases do not bind their socket to the source
    // address, so a node that lacks the address can still become MASTER.
    expect(listAddressDiagnostics(texts, '2.0.20')[0]?.detail).toContain('several nodes can be master');
  });

  it('reports identical files with unicast_src_ip once, and says that a node stays in FAULT', () => {
    const text = buildInstanceWithPeers(one, [two]);
    const found = listAddressDiagnostics({ lb1: text, lb2: text });
    expect(found.map(({ code }) => code)).toEqual(['KP221']);
    expect(found[0]?.detail).toContain('stays in FAULT');
  });

  it('does not count the own address in unicast_peer as another node', () => {
    const { plan } = translateSingleFile(buildInstanceWithPeers(one, [one, two]));
    expect(plan?.nodes.map(({ addresses }) => addresses)).toEqual([[one], [two]]);
    const own = plan?.fates.filter(({ fate, reason }) => fate === 'not-needed' && /own address/.test(reason));
    expect(own).toHaveLength(1);
  });
});
