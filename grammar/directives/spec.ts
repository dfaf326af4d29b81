import type { Release } from '../source/release.ts';

/** The shape of a directive's argument, which decides how its value is read. */
export type ArgumentType = (typeof argumentTypes)[number];

export const argumentTypes = [
  'flag',
  'bool',
  'uint',
  'int',
  'uint seconds',
  'uint microseconds',
  'uint bytes',
  'uints',
  'timer seconds',
  'milliseconds',
  'hex',
  'bits',
  'mask',
  'enum',
  'enum or uint',
  'string',
  'addr',
  'path',
  'script',
  'user',
  'regex',
  'list',
  'tokens',
  'none',
] as const;

/**
 * What follows a keyword's line. `block`: keywords in braces. `entries`: one entry a line in braces.
 * `words`: words in braces, line breaks do not matter. `nothing`: no braces.
 */
export type Body = 'block' | 'entries' | 'words' | 'nothing';

/** The shapes of entries in braces; `entries.ts` tells what each may hold. */
export type EntryKind =
  | 'address'
  | 'route'
  | 'rule'
  | 'track'
  | 'unicast-peer'
  | 'virtual-server-group'
  | 'linkbeat'
  | 'interface-delay';

/** What a repeat does: the last wins (Keepalived's habit), the first wins with a message, or they add up. */
type Repeat = 'last-wins' | 'first-wins' | 'adds-up';

/** One keyword of keepalived.conf in one block. The tables of these are what the whole program knows of the language. */
export interface DirectiveSpec {
  readonly keyword: string;
  readonly body: Body;
  readonly type: ArgumentType;
  /** The arguments as a manual would write them: `<UINT>`, `[BOOL]`. */
  readonly args?: string;
  /**
   * At least this many words must follow, or Keepalived exits. Where `args` begins with `<` and this is 0, Keepalived
   * reports that the word is missing, ignores the line and runs (measured with 2.2.7).
   */
  readonly minArgs: number;
  readonly default?: string;
  /** The least and, where there is one, the greatest number that Keepalived takes, in the unit of `type`. */
  readonly limits?: readonly [low: number, high?: number];
  /** Further limits of its value, in words. */
  readonly range?: string;
  readonly repeat: Repeat;
  /** First release that knows it; `<=1.2.1` is the oldest looked at, `>2.4.3` is not yet released. */
  readonly since: string;
  /** Last release that knows it; absent where the newest one does. */
  readonly until?: Release;
  readonly deprecated?: true;
  /** The keyword it is another spelling of. */
  readonly aliasOf?: string;
  readonly notes?: string;
  readonly meaning: string;
  /** The keywords of its block, when `body` is `block`. */
  readonly children?: DirectiveTable;
  /** The shape of its lines, when `body` is `entries`. */
  readonly entry?: EntryKind;
}

export type DirectiveTable = readonly DirectiveSpec[];

/** What keywords of a type have where their row does not say otherwise. */
const usual: Readonly<Record<string, Partial<DirectiveSpec>>> = {
  flag: { default: 'off' },
  bool: { args: '[BOOL]', default: 'false' },
  script: { args: '<SCRIPT> [USER [GROUP]]', default: 'none', repeat: 'first-wins' },
};

/**
 * Reads rows such as these, one for each keyword; a line that begins with a space continues the row before it:
 *
 *     priority <UINT> | uint | <=1.2.1 | Base priority; the highest wins the election.
 *       | default: 100 | limits: 1..255
 *
 * The cells are the keyword with its arguments, their type, the first release, the meaning, and what else `DirectiveSpec`
 * has, by its name. Instead of a type a keyword with braces has `block`, `entries of` and their kind, or `words`.
 * One argument is needed unless they begin with a square bracket. A table alone on a line is included in this one.
 */
export function keywords(
  strings: TemplateStringsArray,
  ...tables: readonly DirectiveTable[]
): DirectiveTable {
  return rowsOf(String.raw({ raw: strings }, ...tables.keys())).flatMap((row) => {
    const [head = '', kind = '', since = '', meaning = '', ...cells] = row.split(' | ');
    if (kind === '') return tables[Number(head)] ?? [];
    const [keyword, args = usual[kind]?.args] = cut(head, ' ');
    const [body, entry] = cut(kind, ' of ');
    const hasBraces = body === 'block' || body === 'entries' || body === 'words';
    const { children, ...facts } = factsOf(cells);
    return {
      keyword,
      body: hasBraces ? body : 'nothing',
      type: !hasBraces ? kind : args === undefined ? 'none' : 'string',
      minArgs: args === undefined || args.startsWith('[') ? 0 : 1,
      repeat: hasBraces ? 'adds-up' : 'last-wins',
      since,
      meaning,
      ...usual[kind],
      ...(args !== undefined && { args }),
      ...(entry !== undefined && { entry }),
      ...(children !== undefined && { children: tables[Number(children)] }),
      ...facts,
    } as DirectiveSpec;
  });
}

/** The rows of a table in a text. */
export function rowsOf(text: string): string[] {
  return text.trim().replace(/\n +/g, ' ').split('\n');
}

/** What cells say by name: `limits: 1..255`, `deprecated`. */
export function factsOf(cells: readonly string[]): Record<string, unknown> {
  const facts = cells.map((cell) => {
    const [name, value = ''] = cut(cell, ': ');
    if (name === 'deprecated') return [name, true];
    if (name === 'minArgs') return [name, Number(value)];
    return [name, name === 'limits' ? value.split('..').filter(Boolean).map(Number) : value];
  });
  return Object.fromEntries(facts);
}

export function cut(text: string, separator: string): [before: string, after?: string] {
  const at = text.indexOf(separator);
  return at < 0 ? [text] : [text.slice(0, at), text.slice(at + separator.length)];
}
