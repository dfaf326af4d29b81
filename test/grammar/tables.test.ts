import { describe, expect, it } from 'vitest';
import { entryShapes, findOptionBySpelling, trackWeights } from '../../grammar/directives/entries.ts';
import { lookUpKeyword, rootTable } from '../../grammar/directives/index.ts';
import { argumentTypes } from '../../grammar/directives/spec.ts';
import { knownPaths, placedKeywords, removedKeywords } from './keyword-paths.ts';

const paths = placedKeywords.map(({ path }) => path.join('/'));

describe('the tables of the language', () => {
  it('reach every keyword that Keepalived installs, and no other', () => {
    expect([...paths].sort()).toEqual(knownPaths);
  });

  it('name each keyword once in its block', () => {
    expect(new Set(paths).size).toBe(paths.length);
  });

  it('find every keyword again by looking it up from the top', () => {
    for (const { path, spec } of placedKeywords) {
      const table = path
        .slice(0, -1)
        .reduce((block, word) => lookUpKeyword(block, word)?.children ?? [], rootTable);
      expect(lookUpKeyword(table, spec.keyword), path.join('/')).toBe(spec);
    }
  });

  it('give keywords to blocks alone, and entries to lists alone', () => {
    for (const { path, spec } of placedKeywords) {
      expect(spec.children !== undefined, path.join('/')).toBe(spec.body === 'block');
      expect(spec.entry !== undefined, path.join('/')).toBe(spec.body === 'entries');
    }
  });

  it('have no cell that a row cannot have, and no word in it that means nothing', () => {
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

  it('lead from every other spelling to a keyword of the same block that is none', () => {
    const aliases = placedKeywords.filter(({ spec }) => spec.aliasOf !== undefined);
    expect(aliases).toHaveLength(17);
    for (const { path, spec } of aliases) {
      const original = [...path.slice(0, -1), spec.aliasOf].join('/');
      const target = placedKeywords.find((candidate) => candidate.path.join('/') === original);
      expect(target, original).toBeDefined();
      expect(target?.spec.aliasOf, original).toBeUndefined();
    }
  });

  it('say what each keyword means, in one line that ends like a sentence', () => {
    for (const { path, spec } of placedKeywords) expect(spec.meaning, path.join('/')).toMatch(/^.{8,120}\.$/);
  });

  it('know the release of each keyword in a form that can be compared', () => {
    for (const { path, spec } of placedKeywords)
      expect(spec.since, path.join('/')).toMatch(/^(?:<=|>)?\d+\.\d+\.\d+$/);
  });

  it('do not find what is inherited by every object', () => {
    expect(lookUpKeyword(rootTable, 'constructor')).toBeUndefined();
    expect(lookUpKeyword(rootTable, '')).toBeUndefined();
  });

  it('know the keywords that were removed, for the releases that knew them', () => {
    const globals = lookUpKeyword(rootTable, 'global_defs')?.children ?? [];
    expect(removedKeywords.map(({ path }) => path.join('/'))).toEqual([
      'global_defs/plugin_dir',
      'virtual_server/nat_mask',
    ]);
    expect(lookUpKeyword(globals, 'plugin_dir', '1.2.19')).toBeDefined();
    expect(lookUpKeyword(globals, 'plugin_dir', '1.2.20')).toBeUndefined();
  });

  it('know a keyword from its first release on', () => {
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

describe('the shapes of entries', () => {
  it('give each token one meaning', () => {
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
  ] as const)('of an %s know %s as %s', (kind, word, shape) => {
    expect(findOptionBySpelling(entryShapes[kind], word)?.shape).toBe(shape);
  });

  it('do not take a value for a token', () => {
    expect(findOptionBySpelling(entryShapes.address, '10.0.0.1')).toBeUndefined();
  });

  it('bound the weight of every kind of track entry', () => {
    const tracking = paths.flatMap((path) => path.match(/^vrrp_instance\/(track_(?!src_ip).*)$/)?.[1] ?? []);
    expect(Object.keys(trackWeights).sort()).toEqual([...tracking].sort());
  });
});
