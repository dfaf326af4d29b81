import { expect, it } from 'vitest';
import { addSplitBrains, type ConnectedNode } from '../../src/collect/split-brain.ts';
import { factsFormat } from '../../src/keepalived/node-facts.ts';

/** Both nodes also have the address of Docker. */
function connect(name: string, holdsVip: boolean[]): [string, ConnectedNode] {
  const facts = {
    format: factsFormat,
    name,
    keepalived: { configuration: '/etc/keepalived/keepalived.conf' },
    addresses: [{ interface: 'docker0', address: '172.17.0.1', prefixLength: 16 }],
    servers: [],
    programs: [],
    missing: [],
    preflight: { stops: [] },
  } as const;
  const ask = async () => ['172.17.0.1', ...(holdsVip.shift() ? ['192.0.2.50'] : [])];
  return [name, { node: { facts, files: new Map(), directories: [] }, ask }];
}

it.each([
  ['a split brain', [true, true], [true, true], ['192.0.2.50']],
  ['a healthy pair', [true, true], [false, false], []],
  ['a failover between the nodes', [true, false], [true, true], []],
  ['a failover and a failback', [true, true], [true, false], []],
])('collect records these VIPs as split for %s', async (_, first, second, vips) => {
  const nodes = await addSplitBrains(new Map([connect('lb1', first), connect('lb2', second)]));
  const found = [...nodes.values()].map(({ facts }) => facts.preflight?.stops.map(({ subject }) => subject));
  expect(found).toEqual([vips, vips]);
});
