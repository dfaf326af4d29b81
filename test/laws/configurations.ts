import * as fc from 'fast-check';
import type { Block, ConfigurationAst, Directive, Statement, Word } from '../../grammar/ast/nodes.ts';
import { type EntryOption, entryShapes } from '../../grammar/directives/entries.ts';
import { rootTable } from '../../grammar/directives/index.ts';
import type {
  ArgumentType,
  DirectiveSpec,
  DirectiveTable,
  EntryKind,
} from '../../grammar/directives/spec.ts';
import { joinWordsIntoLine, printConfiguration } from '../../grammar/print.ts';
import type { Span } from '../../grammar/source/diagnostic.ts';

// This file generates random Keepalived configurations from the keyword tables of the grammar. Keywords appear in the
// correct blocks and get arguments of the correct type. Occasionally, an unexpected word is mixed in.

const dummySpan: Span = { file: '', line: 1, column: 1, endLine: 1, endColumn: 1 };

export function createWordNode(value: string, quoted = false): Word {
  return { value, quoted, span: dummySpan };
}

export function createDirectiveNode(
  words: readonly [Word, ...Word[]],
  statements?: readonly Statement[],
): Directive {
  const quotedWords = words.map((given) => ({
    ...given,
    quoted: joinWordsIntoLine([given]).startsWith('"'),
  }));
  const [first = words[0], ...rest] = quotedWords;
  const block: Block | undefined = statements && { open: dummySpan, close: dummySpan, statements };
  const text = joinWordsIntoLine([first, ...rest]);
  return { kind: 'directive', words: [first, ...rest], text, span: dummySpan, ...(block && { block }) };
}

export function createConfigurationAst(statements: readonly Statement[]): ConfigurationAst {
  return { kind: 'configuration', statements };
}

const names = fc.constantFrom('VI_1', 'VI_2', 'VI_WEB', 'chk', 'chk_http', 'G1', 'bfd1');
const interfaces = fc.constantFrom('eth0', 'eth1', 'bond0.12', 'lo', 'eth0:1');
const addresses = fc.oneof(
  { weight: 4, arbitrary: fc.nat(300).map((last) => `192.0.2.${last}`) },
  fc.constantFrom(
    '10.0.0.5/24',
    '2001:db8::7/64',
    'fe80::1',
    '224.0.0.18',
    '::ffff:192.0.2.1',
    '10.1',
    '0/0',
  ),
);
const numbers = fc.oneof(
  { weight: 4, arbitrary: fc.nat(300).map(String) },
  fc.constantFrom('0', '-1', '255', '256', '0x10', '1.5', '.5', '65536', '4294967296', '1e3', '+7', '12abc'),
);
/** Generates words that are likely to confuse a parser. They contain no double quotes and no newlines. */
export const hostileWords: fc.Arbitrary<string> = fc.oneof(
  fc.constantFrom(
    '',
    ' ',
    '#',
    '!',
    '{',
    '}',
    'a#b',
    'a!b',
    '\\',
    'a\\',
    '$',
    '$X',
    '${X',
    '@lb1',
    '~SEQ(i,3)',
  ),
  fc.constantFrom(
    'include',
    'include x',
    '\u00a0',
    '\u2028',
    '__proto__',
    'constructor',
    '\ufeff',
    '`id`',
    "'",
  ),
  fc.constantFrom(
    '$(id)',
    '../../x',
    '-',
    '--',
    '%s%n',
    '„VI_1“',
    '<<<<<<<',
    '=',
    ';',
    'a\tb',
    '\u0007',
    '\x1b[2J',
  ),
  fc.string({ unit: 'binary', maxLength: 12 }).map((text) => text.replace(/["\n\r\0]/g, '')),
);
const commands = fc.constantFrom(
  '/bin/true',
  '/usr/bin/killall -0 haproxy',
  "/bin/sh -c 'exit 1'",
  '</etc/x',
  'true',
);

function generateValueOfType(type: ArgumentType): fc.Arbitrary<string> {
  switch (type) {
    case 'bool':
      return fc.constantFrom('on', 'off', 'true', 'false', 'yes', 'no', 'maybe');
    case 'addr':
      return addresses;
    case 'script':
    case 'path':
      return commands;
    case 'string':
    case 'user':
    case 'list':
    case 'regex':
      return fc.oneof(names, interfaces);
    case 'enum':
    case 'tokens':
      return fc.oneof(
        names,
        addresses,
        fc.constantFrom('MASTER', 'BACKUP', 'PASS', 'AH', 'rr', 'TCP', 'NAT'),
      );
    default:
      return numbers;
  }
}

/** Generates mostly words from the given generator, but occasionally a number or a word with special characters. */
function generateMostlyValidWord(usual: fc.Arbitrary<string>): fc.Arbitrary<Word> {
  const value = fc.oneof(
    { weight: 30, arbitrary: usual },
    { weight: 1, arbitrary: hostileWords },
    { weight: 1, arbitrary: numbers },
  );
  return fc.tuple(value, fc.nat(9)).map(([text, quoteChance]) => createWordNode(text, quoteChance === 0));
}

function generateKeywordArguments({
  keyword,
  type,
  args = '',
  minArgs,
}: DirectiveSpec): fc.Arbitrary<Word[]> {
  if (type === 'flag') return fc.constant([]);
  if (/interface$/.test(keyword)) return fc.tuple(generateMostlyValidWord(interfaces));
  const values = /^<NAME>/.test(args) ? names : generateValueOfType(type);
  const maxArguments = type === 'tokens' || type === 'list' ? 3 : 1;
  const usual = fc.array(generateMostlyValidWord(values), {
    minLength: Math.max(minArgs, args.startsWith('<') ? 1 : 0),
    maxLength: maxArguments,
  });
  return fc.oneof(
    { weight: 20, arbitrary: usual },
    { weight: 1, arbitrary: fc.array(generateMostlyValidWord(values), { maxLength: 4 }) },
  );
}

function generateListEntryOption({ shape, words: [token = ''] }: EntryOption): fc.Arbitrary<Word[]> {
  const [, argument = ''] = / (.*)/.exec(shape) ?? [];
  if (argument === '') return fc.constant([createWordNode(token)]);
  const values = /ADDR|DST/.test(argument) ? addresses : /IF/.test(argument) ? interfaces : numbers;
  return generateMostlyValidWord(values).map((value) => [createWordNode(token), value]);
}

function generateListEntry(kind: EntryKind): fc.Arbitrary<Statement> {
  const shape = entryShapes[kind];
  const firsts = { track: names, linkbeat: interfaces, 'interface-delay': interfaces } as const;
  const first = generateMostlyValidWord(
    (firsts as Partial<Record<EntryKind, fc.Arbitrary<string>>>)[kind] ?? addresses,
  );
  const options = shape.tokens.map(generateListEntryOption);
  const rest = options.length === 0 ? fc.constant([]) : fc.array(fc.oneof(...options), { maxLength: 3 });
  return fc.tuple(first, rest).map(([head, more]) => createDirectiveNode([head, ...more.flat()]));
}

const generatorCache = new Map<DirectiveTable, fc.Arbitrary<Statement>>();

function generateStatementFromTable(table: DirectiveTable): fc.Arbitrary<Statement> {
  const cachedGenerator = generatorCache.get(table);
  if (cachedGenerator) return cachedGenerator;
  const rows = table.map((spec) => ({
    weight: keywordFrequencies[spec.keyword] ?? 1,
    arbitrary: generateStatementForKeyword(spec),
  }));
  const unknownKeyword = fc
    .tuple(hostileWords, fc.array(generateMostlyValidWord(names), { maxLength: 2 }))
    .map(([keyword, rest]) => createDirectiveNode([createWordNode(keyword), ...rest]));
  const generator = fc.oneof(...rows, { weight: 1, arbitrary: unknownKeyword });
  generatorCache.set(table, generator);
  return generator;
}

/** How often each keyword is generated, relative to the default of 1. Keywords common in real files are favoured. */
const keywordFrequencies: Readonly<Record<string, number>> = {
  vrrp_instance: 60,
  vrrp_script: 20,
  vrrp_sync_group: 10,
  global_defs: 5,
  virtual_ipaddress: 15,
  track_script: 10,
  track_interface: 5,
  authentication: 5,
  state: 5,
  priority: 5,
  nopreempt: 5,
};

/** The keywords that are almost always generated inside each kind of block, because the block normally needs them. */
const usualKeywordsByBlock: Readonly<Record<string, readonly string[]>> = {
  vrrp_instance: ['interface', 'virtual_router_id', 'priority', 'virtual_ipaddress'],
  vrrp_script: ['script', 'interval'],
  vrrp_sync_group: ['group'],
  authentication: ['auth_type', 'auth_pass'],
};

function generateStatementForKeyword(spec: DirectiveSpec): fc.Arbitrary<Statement> {
  const head = generateKeywordArguments(spec);
  const generateBlockWithBody = (inside: fc.Arbitrary<Statement[]>) =>
    fc
      .tuple(head, inside)
      .map(([rest, statements]) => createDirectiveNode([createWordNode(spec.keyword), ...rest], statements));
  if (spec.body === 'nothing')
    return head.map((rest) => createDirectiveNode([createWordNode(spec.keyword), ...rest]));
  if (spec.body === 'words')
    return generateBlockWithBody(
      fc.array(
        generateMostlyValidWord(names).map((name) => createDirectiveNode([name])),
        { maxLength: 4 },
      ),
    );
  if (spec.entry) return generateBlockWithBody(fc.array(generateListEntry(spec.entry), { maxLength: 4 }));
  const table = spec.children ?? [];
  const usual = (usualKeywordsByBlock[spec.keyword] ?? []).flatMap((keyword) =>
    table
      .filter((row) => row.keyword === keyword)
      .map((row) => fc.option(generateStatementForKeyword(row), { freq: 30 })),
  );
  const more =
    table.length === 0 ? fc.constant([]) : fc.array(generateStatementFromTable(table), { maxLength: 5 });
  return generateBlockWithBody(
    fc
      .tuple(fc.tuple(...usual), more)
      .map(([first, rest]) => [...first.flatMap((given) => (given ? [given] : [])), ...rest]),
  );
}

/** Generates random syntax trees of keepalived.conf. Trees that cannot be printed as text are left out. */
export const configurations: fc.Arbitrary<ConfigurationAst> = fc
  .array(generateStatementFromTable(rootTable), { maxLength: 6 })
  .map(createConfigurationAst)
  .filter((ast) => tryPrintConfiguration(ast) !== undefined);

/**
 * Prints a syntax tree as keepalived.conf. Returns undefined if Keepalived could not read the text back unchanged, for
 * example because a backslash would escape a closing quote.
 */
export function tryPrintConfiguration(
  ...parameters: Parameters<typeof printConfiguration>
): string | undefined {
  try {
    return printConfiguration(...parameters);
  } catch (error) {
    if (error instanceof RangeError) return undefined;
    throw error;
  }
}
