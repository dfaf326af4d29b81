import {
  type Diagnostic,
  type Finding,
  type ReportDetails,
  report,
} from '../../grammar/source/diagnostic.ts';
import type { Span } from '../../grammar/source/span.ts';
import { companionFindings } from './findings.ts';
import type { YamlValue } from './yaml-value.ts';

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
      mapping: isEmpty ? 'an empty mapping' : 'keys with values',
      scalar: isEmpty ? 'nothing' : 'a single value',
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
export function made<T, U>(
  shape: Shape<T>,
  make: (read: T, value: YamlValue, reading: Reading) => U | undefined,
): Shape<U> {
  return {
    ...shape,
    read(value, reading) {
      const read = shape.read(value, reading);
      return read === undefined ? undefined : make(read, value, reading);
    },
  };
}
