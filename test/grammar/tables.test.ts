import { describe, expect, it } from 'vitest';
import { entryShapes, findOptionBySpelling, trackWeights } from '../../grammar/directives/entries.ts';
import { lookUpKeyword, rootTable } from '../../grammar/directives/index.ts';
import { argumentTypes } from '../../grammar/directives/spec.ts';
import { knownPaths, placedKeywords, removedKeywords } from './keyword-paths.ts';

const paths = placedKeywords.map(({ path }) => path.join('/'));

describe('the keyword tables', () => {
  it('contain exactly the keywords that Keepalived has', () => {
    expect([...paths].sort()).toEqual(knownPaths);
  });

  it('list each keyword only once per block', () => {
    expect(new Set(paths).size).toBe(paths.length);
  });

  it('return every keyword when it is looked up by its block path', () => {
    for (const { path, spec } of placedKeywords) {
      const table = path
        .slice(0, -1)
        .reduce((block, word) => lookUpKeyword(block, word)?.children ?? [], rootTable);
      expect(lookUpKeyword(table, spec.keyword), path.join('/')).toBe(spec);
    }
  });

  it('define child keywords only for blocks, and an entry syntax only for lists', () => {
    for (const { path, spec } of placedKeywords) {
      expect(spec.children !== undefined, path.join('/')).toBe(spec.body === 'block');
      expect(spec.entry !== undefined, path.join('/')).toBe(spec.body === 'entries');
    }
  });

  it('have only known fields with valid values', () => {
    const facts =
      /^(?:keyword|body|type|args|minArgs|default|limits|range|repeat|since|until|deprecated|aliasOf|notes|meaning|children|entry)$/;
    const invalidKeywords = [...placedKeywords, ...removedKeywords].filter(
      ({ spec }) =>
        !Object.keys(spec).every((fact) => facts.test(fact)) ||
        !argumentTypes.includes(spec.type) ||
        !/^(?:last-wins|first-wins|adds-up)$/.test(spec.repeat) ||
        ![0, 1].includes(spec.minArgs) ||
        !(spec.limits ?? []).every(Number.isFinite) ||
        (spec.entry !== undefined && !Object.hasOwn(entryShapes, spec.entry)),
    );
    expect(invalidKeywords.map(({ path }) => path.join('/'))).toEqual([]);
  });

  it('point each alias to a keyword of the same block that is not an alias', () => {
    const aliases = placedKeywords.filter(({ spec }) => spec.aliasOf !== undefined);
    expect(aliases).toHaveLength(17);
    for (const { path, spec } of aliases) {
      const original = [...path.slice(0, -1), spec.aliasOf].join('/');
      const target = placedKeywords.find((candidate) => candidate.path.join('/') === original);
      expect(target, original).toBeDefined();
      expect(target?.spec.aliasOf, original).toBeUndefined();
    }
  });

  it('describe each keyword in one short line that ends with a full stop', () => {
    for (const { path, spec } of placedKeywords) expect(spec.meaning, path.join('/')).toMatch(/^.{8,120}\.$/);
  });

  it('give the first release of each keyword as a valid version number', () => {
    for (const { path, spec } of placedKeywords)
      expect(spec.since, path.join('/')).toMatch(/^(?:<=|>)?\d+\.\d+\.\d+$/);
  });

  it('do not treat "constructor" or an empty word as a keyword', () => {
    expect(lookUpKeyword(rootTable, 'constructor')).toBeUndefined();
    expect(lookUpKeyword(rootTable, '')).toBeUndefined();
  });

  it('accept a removed keyword only for the releases that had it', () => {
    const globals = lookUpKeyword(rootTable, 'global_defs')?.children ?? [];
    expect(removedKeywords.map(({ path }) => path.join('/'))).toEqual([
      'global_defs/plugin_dir',
      'virtual_server/nat_mask',
    ]);
    expect(lookUpKeyword(globals, 'plugin_dir', '1.2.19')).toBeDefined();
    expect(lookUpKeyword(globals, 'plugin_dir', '1.2.20')).toBeUndefined();
  });

  it('accept a keyword only from the release that introduced it', () => {
    const instance = lookUpKeyword(rootTable, 'vrrp_instance')?.children ?? [];
    expect(lookUpKeyword(instance, 'vrf', '2.2.4')).toBeUndefined();
    expect(lookUpKeyword(instance, 'vrf', '2.2.5')).toBeDefined();
    expect(lookUpKeyword(instance, 'vrf', '2.10.0')).toBeDefined();
    expect(lookUpKeyword(instance, 'priority', '1.2.1')).toBeDefined();
    const globals = lookUpKeyword(rootTable, 'global_defs')?.children ?? [];
    expect(lookUpKeyword(globals, 'set_supplementary_groups', '2.4.3')).toBeUndefined();
    expect(lookUpKeyword(globals, 'set_supplementary_groups')).toBeDefined();
  });
});

describe('the syntax tables for list entries', () => {
  it('assign each word to only one option', () => {
    for (const [kind, { tokens }] of Object.entries(entryShapes)) {
      const words = tokens.flatMap((token) => token.words);
      expect(new Set(words).size, kind).toBe(words.length);
    }
  });

  it.each([
    ['address', 'broadcast', 'brd|broadcast <ADDR> | + | -'],
    ['address', '-nodad', '-nodad'],
    ['route', 'gw', 'via|gw [inet|inet6] <ADDR>'],
    ['rule', 'lookup', 'table|lookup <NAME|NUM>'],
    ['track', 'weight', 'weight <INT>'],
    ['unicast-peer', 'min_ttl', 'min_ttl 0..255'],
  ] as const)('for %s entries define the option %s as %s', (kind, word, shape) => {
    expect(findOptionBySpelling(entryShapes[kind], word)?.shape).toBe(shape);
  });

  it('do not mistake an IP address for an option', () => {
    expect(findOptionBySpelling(entryShapes.address, '10.0.0.1')).toBeUndefined();
  });

  it('have a weight range for every track_* list', () => {
    const tracking = paths.flatMap((path) => path.match(/^vrrp_instance\/(track_(?!src_ip).*)$/)?.[1] ?? []);
    expect(Object.keys(trackWeights).sort()).toEqual([...tracking].sort());
  });
});
