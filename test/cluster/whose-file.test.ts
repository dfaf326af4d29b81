import { describe, expect, it } from 'vitest';
import { translateGiven } from '../../src/translate-given.ts';
import { createMemoryTree } from '../memory-tree.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';

interface NodeText {
  readonly routerId?: string;
  readonly priority?: number;
  readonly rest?: string;
}

const formatGlobalDefs = (routerId: string) => `global_defs {\nrouter_id ${routerId}\n}\n`;

function buildNodeConfiguration({ routerId, priority = 100, rest = '' }: NodeText): string {
  const before = routerId === undefined ? '' : formatGlobalDefs(routerId);
  return renderVrrpInstance({ before, priority, lines: rest });
}

/**
 * Translates the files and returns the code and summary of each diagnostic, except for KP303 (no fencing). `nodes` maps
 * each node name to the path of its configuration file.
 */
function translateAndListDiagnostics(
  nodes: Readonly<Record<string, string>>,
  files: Readonly<Record<string, string>>,
) {
  const inputs = Object.entries(nodes).map(([name, path]) => ({ name, path, named: true }));
  const { diagnostics } = translateGiven({ nodes: inputs, files: createMemoryTree(files), options: {} });
  return diagnostics.filter(({ code }) => code !== 'KP303').map(({ code, summary }) => `${code} ${summary}`);
}

describe('files that belong to other nodes', () => {
  const files = {
    'lb1.conf': buildNodeConfiguration({ priority: 150 }),
    'lb2.conf': buildNodeConfiguration({}),
  };

  it('are told by their names', () => {
    expect(translateAndListDiagnostics({ lb1: 'lb2.conf', lb2: 'lb1.conf' }, files)).toEqual([
      'KP220 lb2.conf is given for lb1, and lb1.conf is given for lb2',
    ]);
    expect(translateAndListDiagnostics({ lb1: 'lb1.conf', lb2: 'lb2.conf' }, files)).toEqual([]);
  });

  it.each([
    ['swapped', 'LB2', 'lb1.example.org', 1],
    ['right', 'lb1', 'lb2', 0],
    ['a copy of the first', 'lb1', 'lb1', 0],
    ['a copy of the second', 'lb2', 'lb2', 0],
    ['of no node', 'LVS_DEVEL', 'LVS_DEVEL', 0],
  ])('are told by a router_id that is %s', (_, first, second, messages) => {
    const texts = {
      'lb1.conf': buildNodeConfiguration({ routerId: first, priority: 150 }),
      'lb2.conf': buildNodeConfiguration({ routerId: second }),
    };
    expect(translateAndListDiagnostics({ lb1: 'lb1.conf', lb2: 'lb2.conf' }, texts)).toHaveLength(messages);
  });
});

describe('one configuration for two nodes', () => {
  const unicast = buildNodeConfiguration({ rest: 'unicast_src_ip 10.0.0.1\nunicast_peer {\n10.0.0.2\n}' });

  it.each([
    [
      'given twice',
      { lb1: 'lb1.conf', lb2: 'lb1.conf' },
      buildNodeConfiguration({}),
      'lb1 and lb2 have the same file: lb1.conf',
    ],
    [
      'fetched twice from one node',
      { lb1: 'lb1.conf', lb2: 'lb2.conf' },
      unicast,
      'lb1.conf and lb2.conf are identical, including the node’s own address',
    ],
    [
      'with an address of its own',
      { lb1: 'lb1.conf', lb2: 'lb1.conf' },
      unicast,
      'lb1 and lb2 have the same file: lb1.conf',
    ],
  ])('%s is said once, and nothing that follows from it', (_, nodes, text, summary) => {
    expect(translateAndListDiagnostics(nodes, { 'lb1.conf': text, 'lb2.conf': text })).toEqual([
      `KP221 ${summary}`,
    ]);
  });

  it('may be intended where no node is preferred', () => {
    const texts = { 'lb1.conf': buildNodeConfiguration({}), 'lb2.conf': buildNodeConfiguration({}) };
    expect(translateAndListDiagnostics({ lb1: 'lb1.conf', lb2: 'lb2.conf' }, texts)).toEqual([
      'KP205 VI_1 has priority 100 on lb1 and lb2',
    ]);
  });
});

describe('a node without a vrrp_instance', () => {
  const nodes = { lb1: 'lb1.conf', lb2: 'lb2.conf', lb3: 'lb3.conf' };
  const pair = {
    'lb1.conf': buildNodeConfiguration({ priority: 150 }),
    'lb2.conf': buildNodeConfiguration({}),
  };
  const acceptedMessage = 'KP209 lb3.conf has no vrrp_instance: lb3 never holds a VIP';
  const refusedMessage = 'KP453 lb3.conf has no vrrp_instance, so lb3 could never hold a VIP';

  it.each([
    ['a whole file', formatGlobalDefs('lb3'), acceptedMessage],
    ['an empty file', '', refusedMessage],
    [
      'a file with an unknown word',
      `${formatGlobalDefs('lb3')}vrrp_instanze VI_1 {\n}\n`,
      "KP453 unknown keyword 'vrrp_instanze'",
    ],
    ['a file that is cut off', 'global_defs {\nrouter_id lb3\n', refusedMessage],
    ['a lost include', `${formatGlobalDefs('lb3')}include conf.d/*.conf\n`, refusedMessage],
  ])('with %s', (_, text, expected) => {
    expect(translateAndListDiagnostics(nodes, { ...pair, 'lb3.conf': text })[0]).toContain(expected);
  });

  it('is refused where no failover would be left', () => {
    const texts = { 'lb1.conf': buildNodeConfiguration({}), 'lb2.conf': formatGlobalDefs('lb2') };
    expect(translateAndListDiagnostics({ lb1: 'lb1.conf', lb2: 'lb2.conf' }, texts)[0]).toMatch(/^KP453/);
  });
});
