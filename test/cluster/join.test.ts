import { describe, expect, it } from 'vitest';
import { parse } from '../../grammar/parse.ts';
import { preprocessNodeConfiguration } from '../../grammar/reader/read-node.ts';
import { mergeNodeConfigurations } from '../../src/cluster/join.ts';
import { interpretKeepalivedConf } from '../../src/keepalived/understand.ts';
import { createMemoryTree } from '../memory-tree.ts';
import { type InstanceOptions, renderVrrpInstance } from '../vrrp-instance.ts';

function parseAndMergeConfigurations(texts: Record<string, string>, named = true) {
  const files = createMemoryTree(texts);
  const inputs = Object.keys(texts).map((name) => ({ name, path: name, named }));
  const configurations = inputs.map(({ name, path }) => {
    const { value } = preprocessNodeConfiguration({ path, configId: name, files });
    return interpretKeepalivedConf(parse(value.logical).value, name, path).value;
  });
  const { value, diagnostics } = mergeNodeConfigurations(inputs, configurations);
  const groups = value.groups.map(({ name, instances }) => ({
    name,
    instances: instances.map(
      (instance) => `${instance.name}: ${instance.members.map(({ node }) => node).join(' ')}`,
    ),
  }));
  return { cluster: value, groups, codes: diagnostics.map(({ code }) => code), diagnostics };
}

/** Returns the text of a vrrp_instance with the defaults for these tests. Its default VIP has no prefix length. */
const buildVrrpInstance = (overrides: InstanceOptions = {}) =>
  renderVrrpInstance({ id: 51, name: 'VI_1', priority: 100, addresses: ['10.0.0.5'], ...overrides });

describe('the instances of two nodes', () => {
  it.each([
    ['if their virtual_router_id, interface and name are equal', {}, {}],
    ['if only their names differ', { name: 'A' }, { name: 'B' }],
    ['if only their interface names differ', { interface: 'eth0' }, { interface: 'ens3' }],
    ['if they share a VIP, although their virtual_router_id differs', { id: 51 }, { id: 52 }],
  ])('are merged into one %s', (_, first, second) => {
    const low = { priority: 90 };
    expect(
      parseAndMergeConfigurations({
        lb1: buildVrrpInstance(first),
        lb2: buildVrrpInstance({ ...second, ...low }),
      }).cluster.groups,
    ).toHaveLength(1);
  });

  it('are not merged if only the virtual_router_id is equal and several instances have it', () => {
    const two =
      buildVrrpInstance({ name: 'A', interface: 'eth0', addresses: ['10.0.0.1'] }) +
      buildVrrpInstance({ name: 'B', interface: 'eth1', addresses: ['10.0.0.2'] });
    const other = buildVrrpInstance({ name: 'C', interface: 'eth9', addresses: ['10.0.0.9'] });
    expect(parseAndMergeConfigurations({ lb1: two, lb2: other }).groups).toHaveLength(3);
  });

  it('are each merged with the right partner if several instances share a virtual_router_id', () => {
    const both =
      buildVrrpInstance({ name: 'A', interface: 'eth0', addresses: ['10.0.0.1'] }) +
      buildVrrpInstance({ name: 'B', interface: 'eth1', addresses: ['10.0.0.2'] });
    const { groups } = parseAndMergeConfigurations({ lb1: both, lb2: both.replaceAll('100', '90') });
    expect(groups).toEqual([
      { name: 'A', instances: ['A: lb1 lb2'] },
      { name: 'B', instances: ['B: lb1 lb2'] },
    ]);
  });
});

describe('sync groups', () => {
  const two =
    buildVrrpInstance({ name: 'A', id: 1, addresses: ['10.0.0.1'] }) +
    buildVrrpInstance({ name: 'B', id: 2, addresses: ['10.0.0.2'] });
  const group = 'vrrp_sync_group G {\ngroup {\nA B\n}\n}\n';
  it('combine their members into one group, whether they are defined before or after them', () => {
    const expected = [{ name: 'G', instances: ['A: lb1 lb2', 'B: lb1 lb2'] }];
    expect(parseAndMergeConfigurations({ lb1: group + two, lb2: two + group }).groups).toEqual(expected);
  });

  it('apply to all nodes, even if only one node defines them', () => {
    expect(parseAndMergeConfigurations({ lb1: two + group, lb2: two }).groups).toHaveLength(1);
  });

  it('are merged and reported (KP211) if their members differ between the nodes', () => {
    const more = two + buildVrrpInstance({ name: 'C', id: 3, addresses: ['10.0.0.3'] });
    const wider = 'vrrp_sync_group G {\ngroup {\nA B C\n}\n}\n';
    const { groups, codes } = parseAndMergeConfigurations({ lb1: more + group, lb2: more + wider });
    expect(groups).toHaveLength(1);
    expect(codes).toContain('KP211');
  });
});

describe('merging the configurations of two nodes', () => {
  const low = { priority: 90 };
  it.each([
    ['KP203', 'different virtual router IDs', buildVrrpInstance(), buildVrrpInstance({ ...low, id: 52 })],
    [
      'KP204',
      'different VIPs',
      buildVrrpInstance(),
      buildVrrpInstance({ ...low, addresses: ['10.0.0.5', '10.0.0.6'] }),
    ],
    ['KP205', 'equal priorities', buildVrrpInstance(), buildVrrpInstance()],
    [
      'KP206',
      'state MASTER on both nodes',
      buildVrrpInstance({ lines: 'state MASTER', priority: 100 }),
      buildVrrpInstance({ lines: 'state MASTER', priority: 90 }),
    ],
    [
      'KP207',
      'state MASTER on the lower-priority node',
      buildVrrpInstance({ lines: 'state MASTER', priority: 80 }),
      buildVrrpInstance(low),
    ],
    [
      'KP208',
      'different advert_int values',
      buildVrrpInstance(),
      buildVrrpInstance({ priority: 90, lines: 'advert_int 2' }),
    ],
    [
      'KP209',
      'an instance that one node lacks',
      buildVrrpInstance() + buildVrrpInstance({ name: 'B', id: 9, addresses: ['10.0.0.9'] }),
      buildVrrpInstance(low),
    ],
    [
      'KP210',
      'a unicast peer whose configuration is not given',
      buildVrrpInstance({ lines: 'unicast_src_ip 10.0.0.11\nunicast_peer {\n10.0.0.12\n10.0.0.13\n}' }),
      buildVrrpInstance({ priority: 90, lines: 'unicast_src_ip 10.0.0.12\nunicast_peer {\n10.0.0.11\n}' }),
    ],
    [
      'KP212',
      'different prefix lengths of a VIP',
      buildVrrpInstance(),
      buildVrrpInstance({ ...low, addresses: ['10.0.0.5/24'] }),
    ],
  ])('reports only %s, with a location, for %s', (code, _mismatch, lb1, lb2) => {
    const { codes, diagnostics } = parseAndMergeConfigurations({ lb1, lb2 });
    expect(codes).toEqual([code]);
    expect(diagnostics[0]?.at).toBeDefined();
  });

  it('reports nothing if they differ only in priority', () => {
    expect(
      parseAndMergeConfigurations({ lb1: buildVrrpInstance(), lb2: buildVrrpInstance(low) }).codes,
    ).toEqual([]);
  });
});

describe('with the configuration of only one node, kp2pcm', () => {
  it('takes the other nodes and their addresses from unicast_peer', () => {
    const lines = 'unicast_src_ip 10.0.0.11\nunicast_peer {\n10.0.0.12\n10.0.0.13\n}';
    const { cluster, codes } = parseAndMergeConfigurations({ node1: buildVrrpInstance({ lines }) }, false);
    expect(cluster.nodes).toEqual([
      { name: 'node1', named: false, addresses: ['10.0.0.11'], file: 'node1' },
      { name: 'node2', named: false, addresses: ['10.0.0.12'] },
      { name: 'node3', named: false, addresses: ['10.0.0.13'] },
    ]);
    expect(codes).toEqual(['KP202']);
  });

  it('assumes one other node if there is no unicast_peer', () => {
    expect(
      parseAndMergeConfigurations({ lb1: buildVrrpInstance() }).cluster.nodes.map(({ name }) => name),
    ).toEqual(['lb1', 'node2']);
  });
});

it('a configuration without a vrrp_instance is an error (KP201)', () => {
  expect(parseAndMergeConfigurations({ lb1: 'global_defs {\n}' }).codes).toEqual(['KP201']);
});
