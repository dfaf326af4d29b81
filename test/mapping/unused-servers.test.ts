import { expect, it } from 'vitest';
import { listDiagnosticCodes, planNodes } from '../memory-tree.ts';
import { renderVrrpPair } from '../vrrp-instance.ts';

const renderServer = (name) =>
  `virtual_server ${name} {\nlb_algo rr\nlb_kind NAT\nprotocol TCP\nreal_server 10.0.0.11 80 {\n}\n}\n`;

it.each([
  [['198.51.100.1 80'], 1],
  [['198.51.100.1 80', '198.51.100.2 80'], 1],
  [['198.51.100.1 80', '192.0.2.10 80'], 0],
  [['fwmark 7'], 0],
  [[], 0],
])('a pair with the VIP 192.0.2.10 and the virtual servers %j gets KP737 %i times', (names, count) => {
  for (const lvs of ['keepalived', 'ldirectord']) {
    const translation = planNodes(
      renderVrrpPair({ addresses: ['192.0.2.10/24'], before: names.map(renderServer).join('') }),
      { lvs },
    );
    expect(listDiagnosticCodes(translation).filter((code) => code === 'KP737')).toHaveLength(count);
  }
});
