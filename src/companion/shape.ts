import { findSimilarName } from '../../grammar/directives/index.ts';
import {
  compareText,
  type Diagnostic,
  type Finding,
  type ReportDetails,
  report,
  type Span,
} from '../../grammar/source/diagnostic.ts';
import { askIfMeant } from '../text/phrases.ts';
import { getMsPerTimeUnit } from '../text/time-units.ts';
import { companionFindings } from './findings.ts';

/**
 * A parsed YAML value. Every scalar keeps its original text, because agent parameters are strings and YAML's own types
 * would turn `4.10` into 4.1.
 */
export type YamlValue = YamlScalar | YamlList | YamlMapping;

interface YamlScalar {
  readonly kind: 'scalar';
  readonly text: string;
  /**
   * True if the YAML scalar has no quotes. This matters because editors that validate kp2pcm.yaml treat an unquoted
   * `true` or `10` as a boolean or a number instead of a string.
   */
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

/** Returns the type that YAML's core schema gives to a scalar. */
function detectScalarType({ text, plain }: YamlScalar): 'text' | 'number' | 'flag' | 'nothing' {
  if (!plain) return 'text';
  if (/^(?:~|null|Null|NULL|)$/.test(text)) return 'nothing';
  if (/^(?:true|True|TRUE|false|False|FALSE)$/.test(text)) return 'flag';
  const integerPattern = /^(?:[-+]?\d+|0o[0-7]+|0x[\da-fA-F]+)$/;
  const floatPattern =
    /^(?:[-+]?(?:\.\d+|\d+(?:\.\d*)?)(?:[eE][-+]?\d+)?|[-+]?\.(?:inf|Inf|INF)|\.(?:nan|NaN|NAN))$/;
  return integerPattern.test(text) || floatPattern.test(text) ? 'number' : 'text';
}

/** A value together with its location in kp2pcm.yaml. */
export interface Located<T> {
  readonly value: T;
  readonly at: Span;
}

/** A JSON Schema, or a part of one. */
export type JsonSchema = Readonly<Record<string, unknown>>;

/**
 * A validator for the value of one key in kp2pcm.yaml. It provides both the parsing function and the JSON Schema, so
 * that kp2pcm and editors accept the same files. A test checks that the two agree.
 */
export interface Validator<T> {
  readonly schema: JsonSchema;
  /** The JSON Schema definitions that `schema` refers to with `$ref`, by name. They are published under `$defs`. */
  readonly parts: Readonly<Record<string, JsonSchema>>;
  /** A description of the expected value, such as `a list`, for error messages of the form "KEY takes …". */
  readonly takes: string;
  /** Validates a YAML value and converts it to a setting. Reports an error and returns undefined if it is invalid. */
  validateAndConvert(value: YamlValue, context: ValidationContext): T | undefined;
}

/** The TypeScript type that a validator returns for a valid YAML value, such as `string` for `Validator<string>`. */
export type ValidatorResult<S> = S extends Validator<infer T> ? T : never;

/** The state of reading kp2pcm.yaml: the path of the current key, and the messages reported so far. */
export class ValidationContext {
  /** The dotted path of the current key, such as `fencing.devices.ipmi-lb1`. It is empty at the top level. */
  readonly path: string;
  private readonly diagnostics: Diagnostic[];

  constructor(path: string, diagnostics: Diagnostic[]) {
    this.path = path;
    this.diagnostics = diagnostics;
  }

  createContextForNestedKey(key: string): ValidationContext {
    return new ValidationContext(this.path === '' ? key : `${this.path}.${key}`, this.diagnostics);
  }

  report(messageType: Finding, details: ReportDetails): undefined {
    this.diagnostics.push(report(messageType, details));
    return undefined;
  }

  /** Runs a validation function and returns its result. Returns undefined if that function reported an error. */
  discardResultIfValidationFails<T>(validate: () => T): T | undefined {
    const previousErrorCount = this.diagnostics.length;
    const value = validate();
    return this.diagnostics.length === previousErrorCount ? value : undefined;
  }

  /** Reports a value of the wrong type. The message does not quote the value, because it may be a misplaced secret. */
  reportWrongType(value: YamlValue, takes: string): undefined {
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

/** Wraps a validator so that its result includes the position of the value in kp2pcm.yaml. */
export function wrapValidatorToRecordSourcePosition<T>(shape: Validator<T>): Validator<Located<T>> {
  return mapValidatorResult(shape, (value, { at }) => ({ value, at }));
}

/**
 * Gives a name to the JSON Schema that a validator provides, and moves that schema to `$defs`. The documentation of
 * kp2pcm.yaml has one section for each named schema.
 */
export function defineNamedJsonSchema<T>(name: string, title: string, shape: Validator<T>): Validator<T> {
  return {
    ...shape,
    schema: { $ref: `#/$defs/${name}` },
    parts: { ...shape.parts, [name]: { title, ...shape.schema } },
  };
}

/** Wraps a validator so that each valid result is passed through the function `convert`. */
export function mapValidatorResult<T, U>(
  validator: Validator<T>,
  convert: (read: T, value: YamlValue) => U | undefined,
): Validator<U> {
  return {
    ...validator,
    validateAndConvert(value, context) {
      const read = validator.validateAndConvert(value, context);
      return read === undefined ? undefined : convert(read, value);
    },
  };
}

/** The format that a string value or a key must have. */
interface StringFormat {
  /** A description of the expected value for error messages, such as `an absolute path`. */
  readonly takes: string;
  readonly pattern: RegExp;
  /** True if an unquoted integer is accepted too, such as `10` for ten seconds. */
  readonly numbers?: true;
}

/** Returns a validator for a string that must match a pattern. */
export function createStringValidator({ takes, pattern, numbers }: StringFormat): Validator<string> {
  const stringSchema: JsonSchema = { type: 'string', pattern: pattern.source };
  const schema = numbers ? { anyOf: [stringSchema, { type: 'integer', minimum: 0 }] } : stringSchema;
  return createScalarValidator(takes, schema, (value, context) => {
    const type = detectScalarType(value);
    if (type === 'nothing') return context.reportWrongType(value, takes);
    if (!pattern.test(value.text)) return reportInvalidValue(value, takes, context);
    if (type === 'text' || (numbers && /^\d+$/.test(value.text))) return value.text;
    return context.report(companionFindings.wrongValue, {
      summary: `${context.path} takes ${takes}, but YAML does not read ${value.text} as a string without quotes`,
      at: value.at,
      help: `write "${value.text}"`,
    });
  });
}

/**
 * The validator for agent parameters, which are always strings. It accepts any YAML scalar except null (`null`, `~` or
 * no value), and returns its original text.
 */
export const anyText: Validator<string> = createScalarValidator(
  'a single value',
  { type: ['string', 'number', 'boolean'] },
  (value, context) =>
    detectScalarType(value) === 'nothing' ? context.reportWrongType(value, 'a single value') : value.text,
);

export function createEnumValidator<const T extends string>(words: readonly T[]): Validator<T> {
  const takes = `one of ${words.join(', ')}`;
  return createScalarValidator(takes, { enum: words }, (value, context) => {
    const found = words.find((word) => word === value.text);
    if (found !== undefined) return found;
    if (detectScalarType(value) === 'nothing') return context.reportWrongType(value, takes);
    const similarName = findSimilarName(value.text, words);
    return reportInvalidValue(
      value,
      takes,
      context,
      similarName === undefined ? undefined : askIfMeant(similarName),
    );
  });
}

/** The validator for a flag that accepts only `true`. To turn the flag off, the user omits the key. */
export const yes: Validator<true> = createScalarValidator('true', { const: true }, (value, context) =>
  detectScalarType(value) === 'flag' && /^true$/i.test(value.text)
    ? true
    : reportInvalidValue(value, 'true', context),
);

/** Returns a validator for an integer in a range. It also accepts the optional `extraKeyword`, such as INFINITY. */
export function createIntegerValidator<const Word extends string = never>(
  minimum: number,
  maximum: number,
  extraKeyword?: Word,
): Validator<Word | number> {
  const number = `a whole number from ${minimum} to ${maximum}`;
  const schema = { type: 'integer', minimum, maximum };
  const takes = extraKeyword === undefined ? number : `${number}, or ${extraKeyword}`;
  return createScalarValidator(
    takes,
    extraKeyword === undefined ? schema : { anyOf: [{ const: extraKeyword }, schema] },
    (value, context) => {
      if (value.text === extraKeyword) return extraKeyword;
      const found = /^-?\d{1,15}$/.test(value.text) && value.plain ? Number(value.text) : Number.NaN;
      return found >= minimum && found <= maximum ? found : reportInvalidValue(value, number, context);
    },
  );
}

function createScalarValidator<T>(
  takes: string,
  schema: JsonSchema,
  read: (value: YamlScalar, context: ValidationContext) => T | undefined,
): Validator<T> {
  return {
    takes,
    schema,
    parts: {},
    validateAndConvert: (value: YamlValue, context) =>
      value.kind === 'scalar' ? read(value, context) : context.reportWrongType(value, takes),
  };
}

function reportInvalidValue(
  { text: found, at }: YamlScalar,
  takes: string,
  context: ValidationContext,
  help?: string,
): undefined {
  const summary = `${context.path} takes ${takes}, not '${found}'`;
  return context.report(companionFindings.wrongValue, { summary, at, help });
}

// The string formats below are used by several keys of kp2pcm.yaml.

/** The format of a resource name. It is valid both as an XML ID and as an argument of pcs. */
export const resourceName = {
  takes: 'a name of letters, digits, `_`, `-` and `.` that starts with a letter or `_`',
  pattern: /^[A-Za-z_][A-Za-z0-9_.-]{0,62}$/,
};

/** The format of an agent parameter name. It must not contain `=`, because pcs splits the argument there. */
export const parameterName = {
  takes: 'a parameter name of letters, digits, `_`, `-` and `.`',
  pattern: /^[A-Za-z_][A-Za-z0-9_.-]*$/,
};

/** The format of a node name. It is the same as for node names on the command line. */
export const nodeName = {
  takes: 'the name of a node',
  pattern: /^[A-Za-z0-9][A-Za-z0-9_-]{0,62}(?:\.[A-Za-z0-9][A-Za-z0-9_-]{0,62})*$/,
};

/** The format of the name of a vrrp_instance or sync group. Keepalived accepts almost any name. */
export const instanceName = { takes: 'the name of an instance', pattern: /^\S(?:[\s\S]*\S)?$/ };

/** The validator for a duration in Pacemaker's units. A number without a unit means seconds. */
export const time = createStringValidator({
  takes: 'a time such as 10s, 500ms or 2min',
  pattern: /^\d{1,9}(?:us|ms|s|sec|m|min|h|hr)?$/,
  numbers: true,
});

/** Converts a duration in Pacemaker's units to milliseconds. Returns undefined for any other text. */
export function convertTimeToMs(text: string): number | undefined {
  const [, amount, unit = 's'] = /^(\d{1,9})(us|ms|s|sec|m|min|h|hr)?$/.exec(text) ?? [];
  return amount === undefined ? undefined : Number(amount) * getMsPerTimeUnit(unit);
}

export const path = createStringValidator({ takes: 'an absolute path', pattern: /^\/[^\r\n]*$/ });

/** The validator for a non-empty string without line breaks. */
export const line = createStringValidator({ takes: 'a single line of text', pattern: /^[^\r\n]+$/ });

/** Returns a validator for a YAML list that has at least one item. */
export function createListValidator<T>(item: Validator<T>): Validator<readonly T[]> {
  const takes = 'a list';
  return {
    takes,
    schema: { type: 'array', items: item.schema, minItems: 1 },
    parts: item.parts,
    validateAndConvert(value, context) {
      if (value.kind !== 'list') return context.reportWrongType(value, takes);
      if (value.items.length === 0)
        return context.report(companionFindings.wrongValue, {
          summary: `${context.path} is an empty list`,
          at: value.at,
          help: 'remove the key, or add an item',
        });
      return context.discardResultIfValidationFails(() =>
        value.items
          .map((entry, index) =>
            item.validateAndConvert(entry, context.createContextForNestedKey(`${index + 1}`)),
          )
          .filter((read) => read !== undefined),
      );
    },
  };
}

/**
 * Returns a validator for a YAML mapping whose keys the user chooses, such as agent parameters. The validator converts
 * the mapping into a list by calling `buildEntry` for each key and its value.
 */
export function createDictionaryValidator<T, Entry>(
  keyFormat: StringFormat,
  shape: Validator<T>,
  buildEntry: (key: Located<string>, value: T) => Entry,
  overrideForSomeKeys?: { readonly pattern: RegExp; readonly shape: Validator<T> },
): Validator<readonly Entry[]> {
  const takes = 'a mapping';
  return {
    takes,
    schema: {
      type: 'object',
      propertyNames: { pattern: keyFormat.pattern.source },
      ...(overrideForSomeKeys && {
        patternProperties: { [overrideForSomeKeys.pattern.source]: overrideForSomeKeys.shape.schema },
      }),
      additionalProperties: shape.schema,
      minProperties: 1,
    },
    parts: { ...shape.parts, ...overrideForSomeKeys?.shape.parts },
    validateAndConvert(value, context) {
      if (value.kind !== 'mapping' || value.entries.length === 0)
        return context.reportWrongType(value, takes);
      const readEntry = ({ key, keyAt: at, value: inner }: YamlEntry) => {
        if (!keyFormat.pattern.test(key))
          return context.report(companionFindings.wrongValue, {
            summary: `'${key}' is not ${keyFormat.takes}`,
            at,
          });
        // Choose the validator by the name of the key. For example, the key `password` gets a stricter validator, which
        // accepts only a reference to a file or an environment variable.
        const valueValidator = overrideForSomeKeys?.pattern.test(key) ? overrideForSomeKeys.shape : shape;
        const read = valueValidator.validateAndConvert(inner, context.createContextForNestedKey(key));
        return read === undefined ? undefined : buildEntry({ value: key, at }, read);
      };
      return context.discardResultIfValidationFails(() =>
        value.entries.map(readEntry).filter((read) => read !== undefined),
      );
    },
  };
}

/**
 * Returns a validator for a YAML mapping from user-chosen names to objects. Each resulting object gets its key as the
 * field `name`.
 */
export function createValidatorForObjectsKeyedByName<T>(
  keyFormat: StringFormat,
  valueValidator: Validator<T>,
): Validator<readonly ({ name: Located<string> } & T)[]> {
  return createDictionaryValidator(keyFormat, valueValidator, (key, value) => ({ name: key, ...value }));
}

/** The definition of one predefined key of a YAML mapping, such as `cluster.name`. */
interface KeyDefinition<T, AlwaysHasValue extends boolean = boolean> {
  readonly shape: Validator<T>;
  /** True if the key always has a value after reading, either from the file or from the default. */
  readonly alwaysHasValue: AlwaysHasValue;
  readonly otherwise?: T;
  /** The description of the key, for the documentation and the JSON Schema. */
  readonly what: string;
}

export function defineRequiredYamlKey<T>(shape: Validator<T>, description: string): KeyDefinition<T, true> {
  return { shape, alwaysHasValue: true, what: description };
}

export function defineOptionalYamlKey<T>(shape: Validator<T>, description: string): KeyDefinition<T, false> {
  return { shape, alwaysHasValue: false, what: description };
}

/** Defines an optional key whose value defaults to an empty list. */
export function defineOptionalYamlListKey<T>(
  listValidator: Validator<readonly T[]>,
  description: string,
): KeyDefinition<readonly T[], true> {
  return { shape: listValidator, alwaysHasValue: true, otherwise: [], what: description };
}

// biome-ignore lint/suspicious/noExplicitAny: a field of whatever is read
type Fields = Readonly<Record<string, KeyDefinition<any>>>;

type ReadFields<F extends Fields> = {
  readonly [Key in keyof F as F[Key]['alwaysHasValue'] extends true ? Key : never]: ValueOf<F[Key]>;
} & { readonly [Key in keyof F as F[Key]['alwaysHasValue'] extends true ? never : Key]?: ValueOf<F[Key]> };

type ValueOf<F> = F extends KeyDefinition<infer T> ? T : never;

/** Rules about which keys of a YAML mapping may appear together. */
interface KeyRules {
  /** Lists of alternative keys. The YAML mapping must contain exactly one key of each list. */
  readonly oneOf?: readonly (readonly string[])[];
  /** Maps a key to the other keys that must not appear together with it. */
  readonly excludes?: Readonly<Record<string, readonly string[]>>;
}

/** Returns a validator for a YAML mapping with predefined keys, each of which has its own validator. */
export function createValidatorForMappingWithFixedKeys<const F extends Fields>(
  fields: F,
  rules: KeyRules = {},
): Validator<ReadFields<F>> {
  const takes = 'a mapping';
  const keyDefinitions = Object.entries(fields);
  return {
    takes,
    schema: buildJsonSchemaForMapping(keyDefinitions, rules),
    parts: Object.assign({}, ...keyDefinitions.map(([, { shape }]) => shape.parts)),
    validateAndConvert(value, context) {
      if (value.kind !== 'mapping') return context.reportWrongType(value, takes);
      return context.discardResultIfValidationFails(() => {
        reportUnknownAndConflictingKeys(value, Object.keys(fields), rules, context);
        const read = keyDefinitions.map(([key, { shape, alwaysHasValue, otherwise }]) => {
          const entry = value.entries.find((candidate) => candidate.key === key);
          if (entry)
            return [
              key,
              shape.validateAndConvert(entry.value, context.createContextForNestedKey(key)),
            ] as const;
          if (alwaysHasValue && !otherwise)
            context.report(companionFindings.keysDoNotFit, {
              summary: `${context.path || 'the file'} lacks the required key '${key}'`,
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

/** Returns a validator for a YAML mapping with predefined keys, whose JSON Schema has a name. */
export function defineNamedMapping<const F extends Fields>(
  name: string,
  title: string,
  fields: F,
): Validator<ReadFields<F>> {
  return defineNamedJsonSchema(name, title, createValidatorForMappingWithFixedKeys(fields));
}

function reportUnknownAndConflictingKeys(
  value: YamlMapping,
  validKeys: readonly string[],
  rules: KeyRules,
  context: ValidationContext,
): void {
  const place = context.path === '' ? 'kp2pcm.yaml' : context.path;
  for (const { key, keyAt: at } of value.entries.filter((entry) => !validKeys.includes(entry.key))) {
    const similarName = findSimilarName(key, validKeys);
    context.report(companionFindings.unknownKey, {
      summary: `unknown key '${key}' in ${place}`,
      at,
      help:
        similarName === undefined
          ? `the valid keys are: ${[...validKeys].sort(compareText).join(', ')}`
          : askIfMeant(similarName),
      suggestion: similarName === undefined ? undefined : { at, text: similarName },
    });
  }
  const present = new Map(value.entries.map(({ key, keyAt }) => [key, keyAt]));
  const reportKeyConflict = (summary: string, key = '') =>
    context.report(companionFindings.keysDoNotFit, { summary, at: present.get(key) ?? value.at });
  for (const keys of rules.oneOf ?? []) {
    const found = keys.filter((key) => present.has(key));
    if (found.length === 0) reportKeyConflict(`${context.path} needs one of ${keys.join(', ')}`);
    if (found.length > 1)
      reportKeyConflict(`${found.join(' and ')} cannot be used together: choose one`, found[1]);
  }
  for (const [key, others] of Object.entries(rules.excludes ?? {}))
    for (const other of others.filter((name) => present.has(key) && present.has(name)))
      reportKeyConflict(`'${other}' cannot be used with '${key}'`, other);
}

function buildJsonSchemaForMapping(
  keyDefinitions: readonly (readonly [string, Fields[string]])[],
  { oneOf = [], excludes = {} }: KeyRules,
): JsonSchema {
  const required = keyDefinitions
    .filter(([, { alwaysHasValue, otherwise }]) => alwaysHasValue && !otherwise)
    .map(([key]) => key);
  const forbidden = Object.entries(excludes).map(([key, others]) => [
    key,
    { properties: Object.fromEntries(others.map((other) => [other, false])) },
  ]);
  const oneOfSchemas = oneOf.map((keys) => ({ oneOf: keys.map((key) => ({ required: [key] })) }));
  return {
    type: 'object',
    additionalProperties: false,
    properties: Object.fromEntries(
      keyDefinitions.map(([key, { shape, what }]) => [key, { ...shape.schema, description: what }]),
    ),
    ...(required.length > 0 && { required }),
    ...(oneOfSchemas.length > 0 && { allOf: oneOfSchemas }),
    ...(forbidden.length > 0 && { dependentSchemas: Object.fromEntries(forbidden) }),
  };
}

/**
 * Combines several validators into one, which picks among them by the type of the YAML value: scalar, list or mapping.
 */
export function chooseValidatorByYamlType<T>(shapes: {
  readonly scalar?: Validator<T>;
  readonly list?: Validator<T>;
  readonly mapping?: Validator<T>;
}): Validator<T> {
  const all = Object.values<Validator<T>>(shapes);
  const takes = all.map((shape) => shape.takes).join(' or ');
  return {
    takes,
    schema: { anyOf: all.map(({ schema }) => schema) },
    parts: Object.assign({}, ...all.map(({ parts }) => parts)),
    validateAndConvert(value, context) {
      const shape = shapes[value.kind];
      return shape ? shape.validateAndConvert(value, context) : context.reportWrongType(value, takes);
    },
  };
}

/**
 * Returns the validators for a key that takes either a single item or a list of items. Pass the result to
 * `chooseValidatorByYamlType`.
 */
export function acceptSingleItemOrList<T>(item: Validator<T>) {
  return {
    scalar: mapValidatorResult(item, (single): readonly T[] => [single]),
    list: createListValidator(item),
  };
}
