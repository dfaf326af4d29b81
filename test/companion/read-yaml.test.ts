import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { readCompanion } from '../../src/companion/companion.ts';
import { maxCharacters, readYaml } from '../../src/companion/read-yaml.ts';
import type { YamlValue } from '../../src/companion/shape.ts';

const parseYamlText = (text: string) => readYaml(text, 'kp2pcm.yaml');
const listErrorCodesAndPositions = (text: string) =>
  parseYamlText(text).diagnostics.map(({ code, at }) => (at ? `${code} ${at.line}:${at.column}` : code));

function toPlainValue(value: YamlValue | undefined): unknown {
  if (!value) return undefined;
  if (value.kind === 'scalar') return value.text;
  if (value.kind === 'list') return value.items.map(toPlainValue);
  return Object.fromEntries(value.entries.map(({ key, value: inner }) => [key, toPlainValue(inner)]));
}

describe('a YAML document', () => {
  it('keeps every scalar as its literal text, without type conversion', () => {
    const text = 'a: 4.10\nb: yes\nc: 0x1F\nd: ~\ne:\nf: "5"\ng: 12:30\nh: 010\n';
    expect(toPlainValue(parseYamlText(text).value)).toEqual({
      ...{ a: '4.10', b: 'yes', c: '0x1F', d: '~', e: '', f: '5', g: '12:30', h: '010' },
    });
  });

  it.each([
    ['Windows line endings', 'a: 1\r\nb: [x,\r\n  y]\r\n', { a: '1', b: ['x', 'y'] }],
    ['carriage returns as line ends', '# b\ra: 1\r', { a: '1' }],
    ['a byte order mark', '\uFEFFa: 1\n', { a: '1' }],
    ['JSON', '{"a": {"b": [1, true]}}', { a: { b: ['1', 'true'] } }],
    [
      'anchors and aliases',
      'a: &x {b: 1}\nc: *x\nd: [*x]\n',
      { a: { b: '1' }, c: { b: '1' }, d: [{ b: '1' }] },
    ],
    ['a redefined anchor', 'a: &x 1\nb: *x\nc: &x 2\nd: *x\n', { a: '1', b: '1', c: '2', d: '2' }],
    ['a text over several lines', 'a: |\n  one\n  two\n', { a: 'one\ntwo\n' }],
    ['a !!str tag', 'a: !!str 5\n', { a: '5' }],
    [
      'the keys __proto__ and constructor',
      '__proto__: 1\nconstructor: 2\n',
      Object.fromEntries([
        ['__proto__', '1'],
        ['constructor', '2'],
      ]),
    ],
  ])('with %s is read', (_what, text, value) => {
    expect(listErrorCodesAndPositions(text)).toEqual([]);
    expect(toPlainValue(parseYamlText(text).value)).toEqual(value);
  });

  it.each(['', '\n', '# nothing\n', '---\n'])(
    'without content (%j) gives empty settings and no error',
    (text) => {
      expect(listErrorCodesAndPositions(text)).toEqual([]);
      expect(readCompanion(text, 'kp2pcm.yaml').value).toEqual({
        ...{ file: 'kp2pcm.yaml', cluster: {}, nodes: [], services: [] },
      });
    },
  );

  it.each([
    ['a tab at the start of a line', 'a:\n\tb: c\n', ['KP431 2:1']],
    ['an open bracket', 'a: [1, 2\nb: c\n', ['KP431 1:4']],
    ['an open quote', 'a: "x\n', ['KP431 1:4']],
    ['a colon in a value', 'a: b: c\n', ['KP431 1:4']],
    ['a value that begins with a reserved character', 'a: @x\n', ['KP431 1:4']],
    ['two mistakes on two lines', 'a: @x\nb: `y`\n', ['KP431 1:4', 'KP431 2:4']],
    ['a duplicate key', 'a: 1\nb: 2\na: 3\n', ['KP435 3:1']],
    ['a duplicate key in braces', 'a: {b: 1, b: 2}\n', ['KP435 1:11']],
    ['a second document', 'a: 1\n---\nb: 2\n', ['KP436 2:1']],
    ['a custom tag', 'a: !secret x\n', ['KP436 1:12']],
    ['a merge key', 'a: &x {b: 1}\nc:\n  <<: *x\n', ['KP436 3:3']],
    ['a key that is a list', '? [a]\n: b\n', ['KP436 1:3']],
    ['an undefined alias', 'a: *x\n', ['KP436 1:4']],
    ['a recursive alias', 'a: &x [1, *x]\n', ['KP436 1:11']],
    ['50,000 nested brackets', '['.repeat(50_000), ['KP436']],
    ['50,000 nested list items', '- '.repeat(50_000), ['KP436']],
    [
      '300 levels of indentation',
      Array.from({ length: 300 }, (_, depth) => `${' '.repeat(depth)}k:`).join('\n'),
      ['KP436'],
    ],
    ['more characters than the size limit', `a: ${'x'.repeat(maxCharacters)}`, ['KP430']],
  ])('with %s is refused with $2', (_what, text, codes) => {
    expect(listErrorCodesAndPositions(text)).toEqual(codes);
  });

  it('with exponentially nested aliases is refused', () => {
    const levels = Array.from({ length: 20 }, (_, level) =>
      level === 0 ? 'l0: &l0 [x, x]' : `l${level}: &l${level} [*l${level - 1}, *l${level - 1}]`,
    );
    expect(listErrorCodesAndPositions(`${levels.join('\n')}\n`).map((entry) => entry.slice(0, 5))).toEqual([
      'KP436',
    ]);
  });

  it('with random content gives either settings or an error, and never an exception', async () => {
    const signs = fc.constantFrom(...'ab:-[]{}"\'|>&*!%@#,?\n\n  \t\r\0\\~<');
    const piece = fc.oneof(
      signs,
      fc.constantFrom('a: ', '- ', '\n  ', '&x ', '*x', '<<: ', '---\n', '!!str '),
    );
    const text = fc.array(piece, { maxLength: 60 }).map((pieces) => pieces.join(''));
    await fc.assert(
      fc.property(fc.oneof(text, fc.string({ unit: 'binary' })), (given) => {
        const { value, diagnostics } = readCompanion(given, 'kp2pcm.yaml');
        expect(value === undefined).toBe(diagnostics.length > 0);
        for (const { at } of diagnostics) if (at) expect(at.line).toBeGreaterThan(0);
      }),
      { numRuns: 2000 },
    );
  });
});
