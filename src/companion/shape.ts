import { similarWord } from '../../grammar/directives/index.ts';
import {
  compareText,
  type Diagnostic,
  type Finding,
  type ReportDetails,
  report,
  type Span,
} from '../../grammar/source/diagnostic.ts';
import { companionFindings } from './findings.ts';

/**
 * A YAML document as kp2pcm reads it: every scalar is the text in the file, since the parameters of agents are texts, and
 * YAML's own types would turn `4.10` into 4.1.
 */
export type YamlValue = YamlScalar | YamlList | YamlMapping;

interface YamlScalar {
  readonly kind: 'scalar';
  readonly text: string;
  /** Without quotes: for an editor's schema such a `true` or `10` is not text. */
  readonly plain: boolean;
  readonly at: Span;
}

interface YamlList {
  readonly kind: 'list';
  readonly items: readonly YamlValue[];
  readonly at: Span;
}

interface YamlMapping {
  readonly kind: 'mapping';
  readonly entries: readonly YamlEntry[];
  readonly at: Span;
}

export interface YamlEntry {
  readonly key: string;
  readonly keyAt: Span;
  readonly value: YamlValue;
}

/** The type of a scalar in YAML's core schema. */
function coreType({ text, plain }: YamlScalar): 'text' | 'number' | 'flag' | 'nothing' {
  if (!plain) return 'text';
  if (/^(?:~|null|Null|NULL|)$/.test(text)) return 'nothing';
  if (/^(?:true|True|TRUE|false|False|FALSE)$/.test(text)) return 'flag';
  const whole = /^(?:[-+]?\d+|0o[0-7]+|0x[\da-fA-F]+)$/;
  const broken =
    /^(?:[-+]?(?:\.\d+|\d+(?:\.\d*)?)(?:[eE][-+]?\d+)?|[-+]?\.(?:inf|Inf|INF)|\.(?:nan|NaN|NAN))$/;
  return whole.test(text) || broken.test(text) ? 'number' : 'text';
}

/** A value and its place in kp2pcm.yaml. */
export interface Located<T> {
  readonly value: T;
  readonly at: Span;
}

/** The part of JSON Schema that kp2pcm.yaml needs. */
export type JsonSchema = Readonly<Record<string, unknown>>;

/**
 * The allowed value of one key of kp2pcm.yaml: how it is read, and its JSON Schema. Both come from one description, so that
 * an editor and kp2pcm agree; a test compares the two.
 */
export interface Shape<T> {
  readonly schema: JsonSchema;
  /** Parts with names of their own, for `$defs`. */
  readonly parts: Readonly<Record<string, JsonSchema>>;
  /** In a sentence after «takes»: `a text`, `a list`. */
  readonly takes: string;
  /** The value; undefined if it is wrong, which is reported then. */
  read(value: YamlValue, reading: Reading): T | undefined;
}

/** The value that a shape reads. */
export type Read<S> = S extends Shape<infer T> ? T : never;

/** The reader's position and its messages. */
export class Reading {
  /** `fencing.devices.ipmi-lb1`; empty for the whole file. */
  readonly path: string;
  private readonly said: Diagnostic[];

  constructor(path: string, said: Diagnostic[]) {
    this.path = path;
    this.said = said;
  }

  inside(key: string): Reading {
    return new Reading(this.path === '' ? key : `${this.path}.${key}`, this.said);
  }

  report(finding: Finding, details: ReportDetails): undefined {
    this.said.push(report(finding, details));
    return undefined;
  }

  /** The result of `read`, unless it reports something. */
  ifSound<T>(read: () => T): T | undefined {
    const before = this.said.length;
    const value = read();
    return this.said.length === before ? value : undefined;
  }

  /** The value has the wrong kind. Its text is not printed: it may be a secret in the wrong place. */
  wrongKind(value: YamlValue, takes: string): undefined {
    const isEmpty =
      value.kind === 'mapping'
        ? value.entries.length === 0
        : value.kind === 'scalar' && value.plain && value.text === '';
    const kinds = {
      list: 'a list',
      mapping: isEmpty ? 'an empty mapping' : 'a mapping',
      scalar: isEmpty ? 'an empty value' : 'a single value',
    };
    const summary = `${this.path || 'the file'} takes ${takes}, not ${kinds[value.kind]}`;
    return this.report(companionFindings.wrongValue, { summary, at: value.at });
  }
}

/** A value together with its place. */
export function located<T>(shape: Shape<T>): Shape<Located<T>> {
  return made(shape, (value, { at }) => ({ value, at }));
}

/** A shape that other places use by name, and that the documentation has a section for. */
export function named<T>(name: string, title: string, shape: Shape<T>): Shape<T> {
  return {
    ...shape,
    schema: { $ref: `#/$defs/${name}` },
    parts: { ...shape.parts, [name]: { title, ...shape.schema } },
  };
}

/** A shape whose value is converted after reading. */
export function made<T, U>(shape: Shape<T>, make: (read: T, value: YamlValue) => U | undefined): Shape<U> {
  return {
    ...shape,
    read(value, reading) {
      const read = shape.read(value, reading);
      return read === undefined ? undefined : make(read, value);
    },
  };
}

/** A text, whatever type YAML gives it. */
interface Pattern {
  /** In a sentence after «takes». */
  readonly takes: string;
  readonly pattern: RegExp;
  /** Whether a plain number is accepted as text: `10` for ten seconds. */
  readonly numbers?: true;
}

/** A text of some form. */
export function text({ takes, pattern, numbers }: Pattern): Shape<string> {
  const written: JsonSchema = { type: 'string', pattern: pattern.source };
  const schema = numbers ? { anyOf: [written, { type: 'integer', minimum: 0 }] } : written;
  return scalar(takes, schema, (value, reading) => {
    const type = coreType(value);
    if (type === 'nothing') return reading.wrongKind(value, takes);
    if (!pattern.test(value.text)) return wrongText(value, takes, reading);
    if (type === 'text' || (numbers && /^\d+$/.test(value.text))) return value.text;
    return reading.report(companionFindings.wrongValue, {
      summary: `${reading.path} takes ${takes}, but YAML does not read ${value.text} as a string without quotes`,
      at: value.at,
      help: `write "${value.text}"`,
    });
  });
}

/** Any value, as the text in the file: the parameters of agents are texts. */
export const anyText: Shape<string> = scalar(
  'a single value',
  { type: ['string', 'number', 'boolean'] },
  (value, reading) =>
    coreType(value) === 'nothing' ? reading.wrongKind(value, 'a single value') : value.text,
);

export function choice<const T extends string>(words: readonly T[]): Shape<T> {
  const takes = `one of ${words.join(', ')}`;
  return scalar(takes, { enum: words }, (value, reading) => {
    const found = words.find((word) => word === value.text);
    if (found !== undefined) return found;
    if (coreType(value) === 'nothing') return reading.wrongKind(value, takes);
    const near = similarWord(value.text, words);
    return wrongText(value, takes, reading, near === undefined ? undefined : `did you mean '${near}'?`);
  });
}

/** Only `true`: otherwise the key is omitted. */
export const yes: Shape<true> = scalar('true', { const: true }, (value, reading) =>
  coreType(value) === 'flag' && /^true$/i.test(value.text) ? true : wrongText(value, 'true', reading),
);

/** A whole number, or a word instead if there is one. */
export function wholeNumber<const Word extends string = never>(
  minimum: number,
  maximum: number,
  word?: Word,
): Shape<Word | number> {
  const number = `a whole number from ${minimum} to ${maximum}`;
  const schema = { type: 'integer', minimum, maximum };
  const takes = word === undefined ? number : `${number}, or ${word}`;
  return scalar(
    takes,
    word === undefined ? schema : { anyOf: [{ const: word }, schema] },
    (value, reading) => {
      if (value.text === word) return word;
      const found = /^-?\d{1,15}$/.test(value.text) && value.plain ? Number(value.text) : Number.NaN;
      return found >= minimum && found <= maximum ? found : wrongText(value, number, reading);
    },
  );
}

function scalar<T>(
  takes: string,
  schema: JsonSchema,
  read: (value: YamlScalar, reading: Reading) => T | undefined,
): Shape<T> {
  return {
    takes,
    schema,
    parts: {},
    read: (value: YamlValue, reading) =>
      value.kind === 'scalar' ? read(value, reading) : reading.wrongKind(value, takes),
  };
}

function wrongText(
  { text: found, at }: YamlScalar,
  takes: string,
  reading: Reading,
  help?: string,
): undefined {
  const summary = `${reading.path} takes ${takes}, not '${found}'`;
  return reading.report(companionFindings.wrongValue, { summary, at, help });
}

// The forms of texts that several places of kp2pcm.yaml take.

/** Valid as an id in XML and as an argument of pcs. */
export const resourceName = {
  takes: 'a name of letters, digits, `_`, `-` and `.` that starts with a letter or `_`',
  pattern: /^[A-Za-z_][A-Za-z0-9_.-]{0,62}$/,
};

/** Of an agent's parameter: a word with `=` in it would be cut there by pcs. */
export const parameterName = {
  takes: 'a parameter name of letters, digits, `_`, `-` and `.`',
  pattern: /^[A-Za-z_][A-Za-z0-9_.-]*$/,
};

/** As the command line takes it for a configuration's node. */
export const nodeName = {
  takes: 'the name of a node',
  pattern: /^[A-Za-z0-9][A-Za-z0-9_-]{0,62}(?:\.[A-Za-z0-9][A-Za-z0-9_-]{0,62})*$/,
};

/** A vrrp_instance or a sync group: whatever Keepalived takes for a name. */
export const instanceName = { takes: 'the name of an instance', pattern: /^\S(?:[\s\S]*\S)?$/ };

/** Pacemaker's own units; a bare number is seconds. */
export const time = text({
  takes: 'a time such as 10s, 500ms or 2min',
  pattern: /^\d{1,9}(?:us|ms|s|sec|m|min|h|hr)?$/,
  numbers: true,
});

export const path = text({ takes: 'an absolute path', pattern: /^\/[^\r\n]*$/ });

/** One line: a parameter, a word of a command, a line of a comment. */
export const line = text({ takes: 'a single line of text', pattern: /^[^\r\n]+$/ });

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

/**
 * Keys that the user chooses, each with a value of one shape; keys that match a pattern may have another shape. `entryOf`
 * makes one thing of a key and its value.
 */
export function entries<T, Entry>(
  name: Pattern,
  shape: Shape<T>,
  entryOf: (name: Located<string>, value: T) => Entry,
  special?: { readonly pattern: RegExp; readonly shape: Shape<T> },
): Shape<readonly Entry[]> {
  const takes = 'a mapping';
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
      const readEntry = ({ key, keyAt: at, value: inner }: YamlEntry) => {
        if (!name.pattern.test(key))
          return reading.report(companionFindings.wrongValue, {
            summary: `'${key}' is not ${name.takes}`,
            at,
          });
        const own = special?.pattern.test(key) ? special.shape : shape;
        const read = own.read(inner, reading.inside(key));
        return read === undefined ? undefined : entryOf({ value: key, at }, read);
      };
      return reading.ifSound(() => value.entries.map(readEntry).filter((read) => read !== undefined));
    },
  };
}

/** The same for values that are objects: each with its name. */
export function byName<T>(name: Pattern, shape: Shape<T>): Shape<readonly ({ name: Located<string> } & T)[]> {
  return entries(name, shape, (key, value) => ({ name: key, ...value }));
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
  const takes = 'a mapping';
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
              summary: `${reading.path || 'the file'} lacks the required key '${key}'`,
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
      summary: `unknown key '${key}' in ${place}`,
      at,
      help:
        near === undefined
          ? `the valid keys are: ${[...known].sort(compareText).join(', ')}`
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
    if (found.length > 1) say(`${found.join(' and ')} cannot be used together: choose one`, found[1]);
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
