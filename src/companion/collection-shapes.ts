import { similarWord } from '../../grammar/directives/suggest.ts';
import { compareText } from '../../grammar/source/diagnostic.ts';
import { companionFindings } from './findings.ts';
import type { Pattern } from './scalar-shapes.ts';
import { type JsonSchema, type Located, made, type Reading, type Shape } from './shape.ts';
import type { YamlMapping } from './yaml-value.ts';

/** A list of one item or more. */
export function list<T>(item: Shape<T>): Shape<readonly T[]> {
  const takes = 'a list';
  return {
    takes,
    schema: { type: 'array', items: item.schema, minItems: 1 },
    parts: item.parts,
    read(value, reading) {
      if (value.kind !== 'list') return reading.wrongKind(value, takes);
      if (value.items.length === 0)
        return reading.report(companionFindings.wrongValue, {
          summary: `${reading.path} is an empty list`,
          at: value.at,
          help: 'remove the key, or add an item',
        });
      return reading.ifSound(() =>
        value.items
          .map((entry, index) => item.read(entry, reading.inside(`${index + 1}`)))
          .filter((read) => read !== undefined),
      );
    },
  };
}

/** Keys that the user chooses, each with a value of one shape; keys that match a pattern may have another shape. */
export function entries<T>(
  name: Pattern,
  shape: Shape<T>,
  special?: { readonly pattern: RegExp; readonly shape: Shape<T> },
): Shape<readonly { readonly name: Located<string>; readonly value: T }[]> {
  const takes = 'keys with values';
  return {
    takes,
    schema: {
      type: 'object',
      propertyNames: { pattern: name.pattern.source },
      ...(special && { patternProperties: { [special.pattern.source]: special.shape.schema } }),
      additionalProperties: shape.schema,
      minProperties: 1,
    },
    parts: { ...shape.parts, ...special?.shape.parts },
    read(value, reading) {
      if (value.kind !== 'mapping' || value.entries.length === 0) return reading.wrongKind(value, takes);
      const readEntry = ({ key, keyAt: at, value: inner }: YamlMapping['entries'][number]) => {
        if (!name.pattern.test(key))
          return reading.report(companionFindings.wrongValue, {
            summary: `'${key}' is not ${name.takes}`,
            at,
          });
        const own = special?.pattern.test(key) ? special.shape : shape;
        const read = own.read(inner, reading.inside(key));
        return read === undefined ? undefined : { name: { value: key, at }, value: read };
      };
      return reading.ifSound(() => value.entries.map(readEntry).filter((read) => read !== undefined));
    },
  };
}

/** The same for values that are objects: each with its name. */
export function byName<T>(name: Pattern, shape: Shape<T>): Shape<readonly ({ name: Located<string> } & T)[]> {
  return made(entries(name, shape), (read) => read.map((entry) => ({ name: entry.name, ...entry.value })));
}

/** A known key of a mapping. */
interface Field<T, Sure extends boolean = boolean> {
  readonly shape: Shape<T>;
  /** There is always a value: that of the file, or the default. */
  readonly sure: Sure;
  readonly otherwise?: T;
  /** For the documentation: a sentence. */
  readonly what: string;
}

export function needed<T>(shape: Shape<T>, what: string): Field<T, true> {
  return { shape, sure: true, what };
}

export function optional<T>(shape: Shape<T>, what: string): Field<T, false> {
  return { shape, sure: false, what };
}

/** Empty by default. */
export function optionalList<T>(shape: Shape<readonly T[]>, what: string): Field<readonly T[], true> {
  return { shape, sure: true, otherwise: [], what };
}

// biome-ignore lint/suspicious/noExplicitAny: a field of whatever is read
type Fields = Readonly<Record<string, Field<any>>>;

type ReadFields<F extends Fields> = {
  readonly [Key in keyof F as F[Key]['sure'] extends true ? Key : never]: ValueOf<F[Key]>;
} & { readonly [Key in keyof F as F[Key]['sure'] extends true ? never : Key]?: ValueOf<F[Key]> };

type ValueOf<F> = F extends Field<infer T> ? T : never;

/** Rules for the keys of a mapping together. */
interface KeyRules {
  /** Exactly one key of each of these lists is required. */
  readonly oneOf?: readonly (readonly string[])[];
  /** The first key excludes the others. */
  readonly excludes?: Readonly<Record<string, readonly string[]>>;
}

/** Known keys, each with a shape of its own. */
export function mapping<const F extends Fields>(fields: F, rules: KeyRules = {}): Shape<ReadFields<F>> {
  const takes = 'keys with values';
  const known = Object.entries(fields);
  return {
    takes,
    schema: mappingSchema(known, rules),
    parts: Object.assign({}, ...known.map(([, { shape }]) => shape.parts)),
    read(value, reading) {
      if (value.kind !== 'mapping') return reading.wrongKind(value, takes);
      return reading.ifSound(() => {
        checkKeys(value, Object.keys(fields), rules, reading);
        const read = known.map(([key, { shape, sure, otherwise }]) => {
          const entry = value.entries.find((candidate) => candidate.key === key);
          if (entry) return [key, shape.read(entry.value, reading.inside(key))] as const;
          if (sure && !otherwise)
            reading.report(companionFindings.keysDoNotFit, {
              summary: `${reading.path || 'the file'} has no '${key}'`,
              at: value.at,
              help: `add ${key}:`,
            });
          return [key, otherwise] as const;
        });
        return Object.fromEntries(read.filter(([, field]) => field !== undefined)) as ReadFields<F>;
      });
    },
  };
}

function checkKeys(value: YamlMapping, known: readonly string[], rules: KeyRules, reading: Reading): void {
  const place = reading.path === '' ? 'kp2pcm.yaml' : reading.path;
  for (const { key, keyAt: at } of value.entries.filter((entry) => !known.includes(entry.key))) {
    const near = similarWord(key, known);
    reading.report(companionFindings.unknownKey, {
      summary: `${place} has no key '${key}'`,
      at,
      help:
        near === undefined
          ? `possible keys: ${[...known].sort(compareText).join(', ')}`
          : `did you mean '${near}'?`,
      suggestion: near === undefined ? undefined : { at, text: near },
    });
  }
  const present = new Map(value.entries.map(({ key, keyAt }) => [key, keyAt]));
  const say = (summary: string, key = '') =>
    reading.report(companionFindings.keysDoNotFit, { summary, at: present.get(key) ?? value.at });
  for (const keys of rules.oneOf ?? []) {
    const found = keys.filter((key) => present.has(key));
    if (found.length === 0) say(`${reading.path} needs one of ${keys.join(', ')}`);
    if (found.length > 1) say(`${found.join(' and ')} exclude each other: choose one`, found[1]);
  }
  for (const [key, others] of Object.entries(rules.excludes ?? {}))
    for (const other of others.filter((name) => present.has(key) && present.has(name)))
      say(`'${other}' cannot be used with '${key}'`, other);
}

function mappingSchema(
  known: readonly (readonly [string, Fields[string]])[],
  { oneOf = [], excludes = {} }: KeyRules,
): JsonSchema {
  const required = known.filter(([, { sure, otherwise }]) => sure && !otherwise).map(([key]) => key);
  const forbidden = Object.entries(excludes).map(([key, others]) => [
    key,
    { properties: Object.fromEntries(others.map((other) => [other, false])) },
  ]);
  const together = oneOf.map((keys) => ({ oneOf: keys.map((key) => ({ required: [key] })) }));
  return {
    type: 'object',
    additionalProperties: false,
    properties: Object.fromEntries(
      known.map(([key, { shape, what }]) => [key, { ...shape.schema, description: what }]),
    ),
    ...(required.length > 0 && { required }),
    ...(together.length > 0 && { allOf: together }),
    ...(forbidden.length > 0 && { dependentSchemas: Object.fromEntries(forbidden) }),
  };
}

/** One shape for single values, another for lists or mappings: the kind of the value decides which. */
export function byKind<T>(shapes: {
  readonly scalar?: Shape<T>;
  readonly list?: Shape<T>;
  readonly mapping?: Shape<T>;
}): Shape<T> {
  const all = Object.values<Shape<T>>(shapes);
  const takes = all.map((shape) => shape.takes).join(' or ');
  return {
    takes,
    schema: { anyOf: all.map(({ schema }) => schema) },
    parts: Object.assign({}, ...all.map(({ parts }) => parts)),
    read(value, reading) {
      const shape = shapes[value.kind];
      return shape ? shape.read(value, reading) : reading.wrongKind(value, takes);
    },
  };
}

/** For `byKind`: a single value, or a list of several. */
export function oneOrMore<T>(item: Shape<T>) {
  return { scalar: made(item, (single): readonly T[] => [single]), list: list(item) };
}
