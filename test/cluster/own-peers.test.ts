import { expect, it } from 'vitest';
import { translateNodes, translateSingleFile } from '../memory-tree.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';

const buildUnicastInstance = (id: number, source: string | undefined, peers: string, more = {}) =>
  renderVrrpInstance({
    id,
    lines: [source ? `unicast_src_ip ${source}` : '', `unicast_peer {\n${peers.replaceAll(' ', '\n')}\n}`],
    ...more,
  });
const [own, peer, third] = ['192.0.2.101', '192.0.2.102', '192.0.2.103'];
const first = buildUnicastInstance(1, own, peer);

const listWrongPeerWarnings = ({ diagnostics }: ReturnType<typeof translateSingleFile>) =>
  diagnostics.filter(({ code }) => code === 'KP223').map(({ summary }) => summary);

it.each([
  ['source and peer are swapped', buildUnicastInstance(2, peer, own)],
  ['only the peer is wrong', buildUnicastInstance(2, third, own)],
  ['the instance has no unicast_src_ip', buildUnicastInstance(2, undefined, own)],
])(
  'a unicast peer that is the source address of another instance in the same file is reported once if %s',
  (_, second) => {
    const translation = translateSingleFile(first + second);
    const summary = `${own} is a unicast peer of VI_2 and the source address of VI_1 in the same file`;
    expect(listWrongPeerWarnings(translation)).toEqual([summary]);
    expect(translation.plan?.faults).toMatchObject([{ summary }]);
  },
);

it('a VIP in unicast_peer is reported, unless the other node is the address owner', () => {
  const lb2 = buildUnicastInstance(1, peer, '192.0.2.1');
  expect(listWrongPeerWarnings(translateSingleFile(lb2))).toEqual([
    '192.0.2.1 is a unicast peer of VI_1 and a VIP of VI_1 in the same file',
  ]);
  const lb1 = buildUnicastInstance(1, '192.0.2.1', peer, { priority: 255 });
  expect(listWrongPeerWarnings(translateNodes({ lb1, lb2 }))).toEqual([]);
});

it.each([
  ['both instances have the same source and peer', first + buildUnicastInstance(2, own, peer)],
  [
    'each instance lists all nodes',
    buildUnicastInstance(1, own, `${own} ${peer}`) + buildUnicastInstance(2, undefined, `${own} ${peer}`),
  ],
  [
    'link-local addresses are on different interfaces',
    buildUnicastInstance(1, 'fe80::1', 'fe80::2', { addresses: ['2001:db8:1::9/64'] }) +
      buildUnicastInstance(2, 'fe80::2', 'fe80::1', { addresses: ['2001:db8:2::9/64'], interface: 'eth1' }),
  ],
])('no unicast peer is reported as wrong if %s', (_, text) => {
  expect(listWrongPeerWarnings(translateSingleFile(text))).toEqual([]);
});
