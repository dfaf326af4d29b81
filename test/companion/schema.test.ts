import { Ajv2020 } from 'ajv/dist/2020.js';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { stringify } from 'yaml';
import { companionSchema, readCompanion } from '../../src/companion/companion.ts';
import { collectUsedFieldPaths, listSchemaFieldPaths } from '../docs/schema-fields.ts';
import { settingsWithEveryKey } from './full-companion.ts';

const schema = companionSchema();
// Turn off Ajv's strictTypes and strictRequired checks. They would reject valid parts of the schema, such as a rule
// that forbids a key with `false` and declares no type.
const validate = new Ajv2020({
  allErrors: true,
  strict: true,
  strictTypes: false,
  strictRequired: false,
}).compile(schema);

const isAcceptedByKp2pcm = (text: string) => readCompanion(text, 'kp2pcm.yaml').value !== undefined;

type Json = string | number | boolean | null | readonly Json[] | { readonly [key: string]: Json };

/**
 * Values to insert at random positions in kp2pcm.yaml. They are a mix, so that some changed files are valid and most
 * are not.
 */
const sampleValues: readonly Json[] = [
  ...[
    '',
    'x',
    '10s',
    '500ms',
    'lb1',
    'VI_1',
    'INFINITY',
    'none',
    'ipmi',
    '/a/b',
    'a b',
    'a\nb',
    '10',
    'true',
    '~',
  ],
  ...[0, 1, 60, 254, 5.5, -1, true, false, null],
  ...[
    [],
    {},
    ['lb1'],
    [['a', 'b']],
    { a: 1 },
    { file: '/x' },
    { environment: 'X' },
    { file: '/x', environment: 'X' },
  ],
];

const keys = [
  ...new Set(listKeysRecursively(settingsWithEveryKey)),
  'passwd',
  'constructor',
  '__proto__',
  'a=b',
  ' ',
  'x',
];

function listKeysRecursively(value: Json): string[] {
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([key, inner]) => [key, ...listKeysRecursively(inner as Json)]);
}

interface Change {
  /** The index of the key or list item to change. All keys and list items are counted in document order. */
  readonly place: number;
  readonly how: 'replace' | 'remove' | 'rename' | 'add';
  readonly key: string;
  readonly value: Json;
}

const changes = fc.array(
  fc.record({
    place: fc.nat(200),
    how: fc.constantFrom('replace', 'remove', 'rename', 'add' as const),
    key: fc.constantFrom(...keys),
    value: fc.constantFrom(...sampleValues),
  }),
  { minLength: 1, maxLength: 3 },
) as fc.Arbitrary<Change[]>;

function applyChange(document: Json, { place, how, key, value }: Change): Json {
  let at = -1;
  const visit = (node: Json): Json => {
    if (typeof node !== 'object' || node === null) return node;
    if (Array.isArray(node))
      return node.flatMap((item: Json) => {
        at++;
        if (at !== place) return [visit(item)];
        return how === 'remove' ? [] : how === 'add' ? [item, value] : [value];
      });
    const entries = Object.entries(node as Record<string, Json>).flatMap(
      ([name, inner]): [string, Json][] => {
        at++;
        if (at !== place) return [[name, visit(inner)]];
        if (how === 'remove') return [];
        if (how === 'rename') return [[key, inner]];
        return how === 'add'
          ? [
              [name, inner],
              [key, value],
            ]
          : [[name, value]];
      },
    );
    // Use Object.fromEntries, because it treats `__proto__` as an ordinary key.
    return Object.fromEntries(entries);
  };
  return visit(document);
}

describe('the JSON schema of kp2pcm.yaml', () => {
  it('accepts the sample file with every key, and so does kp2pcm', () => {
    validate(settingsWithEveryKey);
    expect(validate.errors ?? []).toEqual([]);
    expect(readCompanion(stringify(settingsWithEveryKey), 'kp2pcm.yaml').diagnostics).toEqual([]);
  });

  it('has no key that the sample file with every key lacks', () => {
    const seen = new Set<string>();
    const document = schema as unknown as Parameters<typeof collectUsedFieldPaths>[1];
    collectUsedFieldPaths(settingsWithEveryKey, document, seen);
    expect(
      listSchemaFieldPaths(document).filter((field) => field.startsWith('document.') && !seen.has(field)),
    ).toEqual([]);
    expect(
      listSchemaFieldPaths(document)
        .map((field) => field.split('.').at(-1))
        .filter((key) => !keys.includes(key ?? '')),
    ).toEqual([]);
  });

  it('agrees with kp2pcm on which randomly changed files are valid', async () => {
    let [acceptedCount, refusedCount] = [0, 0];
    await fc.assert(
      fc.property(changes, (list) => {
        const document = list.reduce(applyChange, settingsWithEveryKey as Json);
        const valid = validate(document);
        const text = stringify(document);
        expect(isAcceptedByKp2pcm(text), text).toBe(valid);
        if (valid) acceptedCount++;
        else refusedCount++;
      }),
      { numRuns: 250 },
    );
    // Make sure that the random changes produced both valid and invalid documents, or the test would prove little.
    expect(Math.min(acceptedCount, refusedCount)).toBeGreaterThan(20);
  });
});
