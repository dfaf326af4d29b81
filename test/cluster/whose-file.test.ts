import { describe, expect, it } from 'vitest';
import { translateGiven } from '../../src/pipeline/check-and-translate.ts';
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

describe('the warning about files that are swapped between two nodes (KP220)', () => {
  const files = {
    'lb1.conf': buildNodeConfiguration({ priority: 150 }),
    'lb2.conf': buildNodeConfiguration({}),
  };

  it('is given only if the file names match the other node', () => {
    expect(translateAndListDiagnostics({ lb1: 'lb2.conf', lb2: 'lb1.conf' }, files)).toEqual([
      'KP220 lb2.conf is given for lb1, and lb1.conf is given for lb2',
    ]);
    expect(translateAndListDiagnostics({ lb1: 'lb1.conf', lb2: 'lb2.conf' }, files)).toEqual([]);
  });

  it.each([
    ['given if each router_id names the other node', 'LB2', 'lb1.example.org', 1],
    ['not given if each router_id names its own node', 'lb1', 'lb2', 0],
    ['not given if both have router_id lb1', 'lb1', 'lb1', 0],
    ['not given if both have router_id lb2', 'lb2', 'lb2', 0],
    ['not given if the router_id names no node', 'LVS_DEVEL', 'LVS_DEVEL', 0],
  ])('is %s', (_, first, second, messages) => {
    const texts = {
      'lb1.conf': buildNodeConfiguration({ routerId: first, priority: 150 }),
      'lb2.conf': buildNodeConfiguration({ routerId: second }),
    };
    expect(translateAndListDiagnostics({ lb1: 'lb1.conf', lb2: 'lb2.conf' }, texts)).toHaveLength(messages);
  });
});

describe('the same configuration for two nodes', () => {
  const unicast = buildNodeConfiguration({ rest: 'unicast_src_ip 10.0.0.1\nunicast_peer {\n10.0.0.2\n}' });

  it.each([
    [
      'one file is given twice',
      { lb1: 'lb1.conf', lb2: 'lb1.conf' },
      buildNodeConfiguration({}),
      'lb1 and lb2 have the same file: lb1.conf',
    ],
    [
      'two identical files contain the same unicast_src_ip',
      { lb1: 'lb1.conf', lb2: 'lb2.conf' },
      unicast,
      'lb1.conf and lb2.conf are identical, including the node’s own address',
    ],
    [
      'one file with unicast_src_ip is given twice',
      { lb1: 'lb1.conf', lb2: 'lb1.conf' },
      unicast,
      'lb1 and lb2 have the same file: lb1.conf',
    ],
  ])('gives only KP221 if %s', (_, nodes, text, summary) => {
    expect(translateAndListDiagnostics(nodes, { 'lb1.conf': text, 'lb2.conf': text })).toEqual([
      `KP221 ${summary}`,
    ]);
  });

  it('is only reported as equal priorities if two identical files contain no node address', () => {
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
    ['accepted if its file is otherwise valid', formatGlobalDefs('lb3'), acceptedMessage],
    ['refused if its file is empty', '', refusedMessage],
    [
      'refused if its file has an unknown keyword',
      `${formatGlobalDefs('lb3')}vrrp_instanze VI_1 {\n}\n`,
      "KP453 unknown keyword 'vrrp_instanze'",
    ],
    ['refused if its file is truncated', 'global_defs {\nrouter_id lb3\n', refusedMessage],
    [
      'refused if an include matches no file',
      `${formatGlobalDefs('lb3')}include conf.d/*.conf\n`,
      refusedMessage,
    ],
  ])('is %s', (_, text, expected) => {
    expect(translateAndListDiagnostics(nodes, { ...pair, 'lb3.conf': text })[0]).toContain(expected);
  });

  it('is refused if only one node could hold the VIP', () => {
    const texts = { 'lb1.conf': buildNodeConfiguration({}), 'lb2.conf': formatGlobalDefs('lb2') };
    expect(translateAndListDiagnostics({ lb1: 'lb1.conf', lb2: 'lb2.conf' }, texts)[0]).toMatch(/^KP453/);
  });
});
