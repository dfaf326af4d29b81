import type { Release } from '../source/release.ts';

/** The type of a directive's argument, which decides how the value is parsed. */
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
 * The kind of content in the braces after a keyword:
 * - `block`: more keywords
 * - `entries`: one list entry per line
 * - `words`: a list of words, in which line breaks do not matter
 * - `nothing`: the keyword has no braces
 */
export type Body = 'block' | 'entries' | 'words' | 'nothing';

/** The kinds of entries in list blocks such as virtual_ipaddress. `entries.ts` defines the syntax of each kind. */
export type EntryKind =
  | 'address'
  | 'route'
  | 'rule'
  | 'track'
  | 'unicast-peer'
  | 'virtual-server-group'
  | 'linkbeat'
  | 'interface-delay';

/** How Keepalived treats a repeated keyword: it uses the last line (the usual case), the first line, or all. */
type Repeat = 'last-wins' | 'first-wins' | 'adds-up';

/**
 * Describes one keyword of keepalived.conf: its arguments, its default and the Keepalived releases that support it.
 * Each block, such as vrrp_instance, has a table of these descriptions.
 */
export interface DirectiveSpec {
  readonly keyword: string;
  readonly body: Body;
  readonly type: ArgumentType;
  /** The syntax of the arguments, in the style of a manual page: `<UINT>`, `[BOOL]`. */
  readonly args?: string;
  /**
   * Keepalived exits if the keyword has fewer arguments than this number.
   * The number is 0 if a missing argument is not fatal, for example if Keepalived only logs it and ignores the line.
   */
  readonly minArgs: number;
  readonly default?: string;
  /** The lowest and, optionally, the highest value of a numeric keyword, in the unit of its argument type. */
  readonly limits?: readonly [low: number, high?: number];
  /** A text that describes further limits on the keyword's value, such as `at most 15 characters`. */
  readonly range?: string;
  readonly repeat: Repeat;
  /**
   * The first release with this keyword. `<=1.2.1` means the oldest release examined, and `>2.4.3` means that the
   * keyword is not released yet.
   */
  readonly since: string;
  /** The last release with this keyword. It is absent if the newest release still has the keyword. */
  readonly until?: Release;
  readonly deprecated?: true;
  /** The main keyword, if this keyword is only an alternative spelling. */
  readonly aliasOf?: string;
  readonly notes?: string;
  readonly meaning: string;
  /** The keywords that are valid between the braces of this keyword. Set only for a block such as vrrp_instance. */
  readonly children?: DirectiveTable;
  /** The kind of entries in a list such as virtual_ipaddress or virtual_routes. Absent for other keywords. */
  readonly entry?: EntryKind;
}

export type DirectiveTable = readonly DirectiveSpec[];

/**
 * Default fields for each argument type. For example, a `flag` keyword is `off` unless its table row says otherwise.
 */
const defaultsByType: Readonly<Record<string, Partial<DirectiveSpec>>> = {
  flag: { default: 'off' },
  bool: { args: '[BOOL]', default: 'false' },
  script: { args: '<SCRIPT> [USER [GROUP]]', default: 'none', repeat: 'first-wins' },
};

/**
 * Parses a text table of keepalived.conf keywords. Each row describes one keyword, for example:
 *
 *     priority <UINT> | uint | <=1.2.1 | Base priority. The highest priority wins the election.
 *       | default: 100 | limits: 1..255
 *
 * A row starts with four cells: the keyword with its arguments, the argument type, the first Keepalived release and
 * the meaning. Each further cell sets a field of `DirectiveSpec`.
 */
export function parseKeywordTable(
  strings: TemplateStringsArray,
  ...tables: readonly DirectiveTable[]
): DirectiveTable {
  return splitTableRows(String.raw({ raw: strings }, ...tables.keys())).flatMap((row) => {
    const [head = '', kind = '', since = '', meaning = '', ...cells] = row.split(' | ');
    // A row such as `${repetitionKeywords}` stands for a whole list of shared keywords. Replace the row by that list.
    if (kind === '') return tables[Number(head)] ?? [];
    const [keyword, args = defaultsByType[kind]?.args] = splitAtFirstSeparator(head, ' ');
    // Some keywords of keepalived.conf take a list in braces, such as `virtual_routes { ... }`. The keyword table
    // writes the type of virtual_routes as "entries of route". Split that text into "entries", which means a list, and
    // "route", which is the type of each list item.
    const [body, entry] = splitAtFirstSeparator(kind, ' of ');
    const hasBraces = body === 'block' || body === 'entries' || body === 'words';
    const { children, ...facts } = parseNameValuePairs(cells);
    return {
      keyword,
      body: hasBraces ? body : 'nothing',
      type: !hasBraces ? kind : args === undefined ? 'none' : 'string',
      // By default, a keyword with the syntax `<NAME>` needs one argument. With `[NAME]`, the argument is optional.
      minArgs: args === undefined || args.startsWith('[') ? 0 : 1,
      repeat: hasBraces ? 'adds-up' : 'last-wins',
      since,
      meaning,
      ...defaultsByType[kind],
      ...(args !== undefined && { args }),
      ...(entry !== undefined && { entry }),
      ...(children !== undefined && { children: tables[Number(children)] }),
      ...facts,
    } as DirectiveSpec;
  });
}

/** Splits the text of a table into rows. An indented line continues the previous row. */
export function splitTableRows(text: string): string[] {
  return text.trim().replace(/\n +/g, ' ').split('\n');
}

/**
 * Parses the `name: value` cells of a row in a keyword table into an object.
 * For example, `limits: 1..255` becomes `{ limits: [1, 255] }`.
 */
export function parseNameValuePairs(cells: readonly string[]): Record<string, unknown> {
  const facts = cells.map((cell) => {
    const [name, value = ''] = splitAtFirstSeparator(cell, ': ');
    if (name === 'deprecated') return [name, true];
    if (name === 'minArgs') return [name, Number(value)];
    return [name, name === 'limits' ? value.split('..').filter(Boolean).map(Number) : value];
  });
  return Object.fromEntries(facts);
}

export function splitAtFirstSeparator(text: string, separator: string): [before: string, after?: string] {
  const at = text.indexOf(separator);
  return at < 0 ? [text] : [text.slice(0, at), text.slice(at + separator.length)];
}
