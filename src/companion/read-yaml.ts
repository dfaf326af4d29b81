import {
  type Alias,
  type Document,
  type ErrorCode,
  isAlias,
  isCollection,
  isScalar,
  isSeq,
  LineCounter,
  type ParsedNode,
  parseDocument,
  type Scalar,
  visit,
  type YAMLError,
} from 'yaml';
import { type Diagnostic, type Reported, report, type Span } from '../../grammar/source/diagnostic.ts';
import { remedyForEncoding, unreadableCharacter } from '../../grammar/source/file-tree.ts';
import { groupByKey } from '../collections/group-by-key.ts';
import { companionFindings } from './findings.ts';
import type { YamlEntry, YamlValue } from './shape.ts';
import { shownCompanion } from './shown-companion.ts';

/**
 * These patterns match the characters that word processors, chat programs and web pages insert in place of spaces and
 * quotes.
 */
const specialSpaces = /[\u00a0\u2002-\u200b\u202f\u3000]/g;
const doubleQuotes = /[“”„‟«»]/g;
const singleQuotes = /[‘’‚‛‹›]/g;

/**
 * True if an unquoted YAML value contains a special space, such as a no-break space, or begins with a typographic quote
 * such as “.
 */
export function hasTypographicQuoteOrSpace(text: string): boolean {
  return text.search(specialSpaces) >= 0 || /^[“”„‟«»‘’‚‛‹›]/.test(text);
}

/** True if a line contains a typographic quote or space outside its comment, which may explain a syntax error. */
function lineHasTypographicQuoteOrSpace(line: string): boolean {
  const text = line.replace(/(?:^|\s)#.*$/, '');
  return [specialSpaces, doubleQuotes, singleQuotes].some((signs) => text.search(signs) >= 0);
}

/** Reports a typographic quote or space, and suggests the corrected line with any secret masked. */
function reportTypographicQuoteOrSpace(at: Span, text: string): Diagnostic {
  const line = shownCompanion(text)[at.line - 1] ?? '';
  const correctedLine = line
    .replace(specialSpaces, ' ')
    .replace(doubleQuotes, '"')
    .replace(singleQuotes, "'");
  return report(companionFindings.typographic, {
    summary: 'YAML treats typographic quotes and no-break spaces as letters',
    at,
    help: `write: ${correctedLine.trim()}`,
  });
}

/**
 * The maximum size of kp2pcm.yaml, in characters. Real files are much smaller, and parsing this size takes about a
 * second.
 */
export const maxCharacters = 256 * 1024;
/**
 * The maximum number of values after aliases are expanded. Nested aliases could otherwise expand to billions of values.
 */
const maxValues = 20_000;
/** The maximum nesting depth. The YAML parser is recursive, and a stack overflow can make V8 abort the process. */
const maxDepth = 100;
/** Only this many syntax errors are reported, because one typo causes many follow-up errors. */
const maxSyntaxErrors = 5;

/** Parses one YAML document. The value is undefined if the document is empty or has a syntax error. */
export function readYaml(text: string, file: string): Reported<YamlValue | undefined> {
  if (text.length > maxCharacters) return reportError('unreadable', `${file} is larger than 256 kB`);
  if (mayBeNestedTooDeeply(text)) return reportError('notRead', `${file} is nested too deeply`);
  const lines = new LineCounter();
  // YAML allows a carriage return alone as a line end. The library does not, so a comment would hide the whole file.
  const document = parseDocument(text.replace(/\r(?!\n)/g, '\n'), {
    lineCounter: lines,
    // Use YAML's "failsafe" schema, which keeps every value as a string. Otherwise `4.10` would become the number 4.1.
    schema: 'failsafe',
    // The parser's own messages quote the source text, which may contain a password, so kp2pcm writes its own.
    prettyErrors: false,
    uniqueKeys: false,
  });
  const toPosition = createOffsetToPositionConverter(file, lines, text);
  const textLines = text.split(/\r\n?|\n/);
  const unreadable = findUnreadableValue(document);
  if (unreadable !== undefined) {
    const summary = `${file} is not UTF-8 outside a comment`;
    const details = { summary, at: toPosition(unreadable, unreadable + 1), help: remedyForEncoding };
    return { value: undefined, diagnostics: [report(companionFindings.unreadable, details)] };
  }
  const syntaxErrors = document.errors.map((error) => {
    const found = reportSyntaxError(error, document, toPosition);
    const isTypographicLine = found.at && lineHasTypographicQuoteOrSpace(textLines[found.at.line - 1] ?? '');
    return found.at && isTypographicLine ? reportTypographicQuoteOrSpace(found.at, text) : found;
  });
  if (syntaxErrors.length > 0)
    return { value: undefined, diagnostics: keepFirstMessagePerLine(syntaxErrors).slice(0, maxSyntaxErrors) };
  const { contents } = document;
  // A file that contains only `---` is parsed as an empty scalar.
  if (!contents || (isScalar(contents) && contents.type === 'PLAIN' && contents.source === ''))
    return { value: undefined, diagnostics: [] };
  const converter = new YamlNodeConverter(toPosition, text);
  const value = converter.convertNodeToYamlValue(contents);
  return { value, diagnostics: converter.diagnostics };
}

/** Returns the offset of the first key or value with bytes that could not be decoded. */
function findUnreadableValue(document: Document): number | undefined {
  let found: number | undefined;
  visit(document, {
    Scalar(_key, { source, range }) {
      if (source?.includes(unreadableCharacter)) found ??= range?.[0];
    },
  });
  return found;
}

function reportSyntaxError(
  { code, pos }: YAMLError,
  document: Document,
  toPosition: OffsetsToPosition,
): Diagnostic {
  const finding = code === 'MULTIPLE_DOCS' ? companionFindings.notRead : companionFindings.notYaml;
  const openingOffset =
    code === 'MISSING_CHAR' || code === 'BAD_INDENT'
      ? findOpeningQuoteOrBracket(document, pos[0])
      : undefined;
  if (openingOffset === undefined) {
    const [summary, help] = syntaxErrorMessages[code] ?? [`this line is not valid YAML (${code})`];
    return report(finding, { summary, at: toPosition(pos[0], pos[1]), help });
  }
  // The YAML parser locates an unclosed quote or bracket at the end of the text. kp2pcm points to the opening character
  // instead, because that is where the user must look.
  const summary = 'this quote or bracket is not closed';
  return report(finding, {
    summary,
    at: toPosition(openingOffset, openingOffset + 1),
    help: 'close it before the next line',
  });
}

/** Returns the offset of the innermost opening quote or bracket that encloses the given offset. */
function findOpeningQuoteOrBracket(document: Document, offset: number): number | undefined {
  let found: number | undefined;
  visit(document, {
    // The YAML library calls the method named `Node` for every element of the document.
    Node(_key, node) {
      const [start, end] = node.range ?? [0, -1];
      const quoted = isScalar(node) && /^QUOTE/.test(node.type ?? '');
      const bracket = isCollection(node) && node.flow === true;
      if ((quoted || bracket) && start < offset && offset <= end) found = start;
    },
  });
  return found;
}

function reportError(finding: 'unreadable' | 'notRead', summary: string): Reported<undefined> {
  return { value: undefined, diagnostics: [report(companionFindings[finding], { summary })] };
}

/**
 * True if the text may be nested too deeply for the parser. This is a quick estimate, so a string with many brackets
 * can also trigger it.
 */
function mayBeNestedTooDeeply(text: string): boolean {
  let depth = 0;
  for (const sign of text) {
    if (sign === '[' || sign === '{') depth++;
    else if ((sign === ']' || sign === '}') && depth > 0) depth--;
    if (depth > maxDepth) return true;
  }
  return new RegExp(`^ {${2 * maxDepth}}|(?:[-?:][ \\t]+(?:[&!]\\S*[ \\t]+)*){${maxDepth}}`, 'm').test(text);
}

function keepFirstMessagePerLine(diagnostics: readonly Diagnostic[]): Diagnostic[] {
  return [...groupByKey(diagnostics, ({ at }) => at?.line).values()].map(([first]) => first);
}

type OffsetsToPosition = (start: number, end: number) => Span;

function createOffsetToPositionConverter(file: string, lines: LineCounter, text: string): OffsetsToPosition {
  return (start, end) => {
    const from = lines.linePos(Math.min(start, text.length));
    const to = lines.linePos(Math.min(Math.max(end, start), text.length));
    const [line, column] = [Math.max(1, from.line), Math.max(1, from.col)];
    return { file, line, column, endLine: Math.max(1, to.line), endColumn: Math.max(1, to.col) };
  };
}

/** Converts the YAML parser's nodes into YamlValue objects. Unsupported nodes are reported and omitted. */
class YamlNodeConverter {
  readonly diagnostics: Diagnostic[] = [];
  private readonly toPosition: OffsetsToPosition;
  private readonly text: string;
  /** Maps each YAML anchor name to the node that most recently defined it. */
  private readonly anchors = new Map<string, ParsedNode>();
  /** The lists and mappings that enclose the current YAML node. An alias must not refer to one of them. */
  private readonly enclosingNodes = new Set<ParsedNode>();
  private valueCount = 0;

  constructor(toPosition: OffsetsToPosition, text: string) {
    this.toPosition = toPosition;
    this.text = text;
  }

  convertNodeToYamlValue(node: ParsedNode | null, fallback?: Span): YamlValue | undefined {
    if (++this.valueCount > maxValues) {
      if (this.valueCount > maxValues + 1) return undefined;
      const at = node ? this.getSourcePosition(node) : undefined;
      return this.reportError(at, 'aliases expand to too many values', 'write the values without aliases');
    }
    if (!node) return fallback && { kind: 'scalar', text: '', plain: true, at: fallback };
    const at = this.getSourcePosition(node);
    if (isAlias(node)) return this.resolveAlias(node.source, at);
    if (node.anchor !== undefined) this.anchors.set(node.anchor, node);
    if (node.tag !== undefined && !/^tag:yaml\.org,2002:(?:str|seq|map)$/.test(node.tag))
      return this.reportError(at, 'tags are not supported', 'remove the tag');
    if (isScalar(node)) {
      const { type, value } = node;
      this.reportTypographicQuotesAndSpaces(node, at);
      return { kind: 'scalar', text: `${value ?? ''}`, plain: type === 'PLAIN', at };
    }
    this.enclosingNodes.add(node);
    const collection = this.convertCollectionToYamlValue(node, at);
    this.enclosingNodes.delete(node);
    return collection;
  }

  private convertCollectionToYamlValue(node: Exclude<ParsedNode, Alias | Scalar>, at: Span): YamlValue {
    if (isSeq<ParsedNode>(node)) {
      const items = node.items.flatMap((item) => this.convertNodeToYamlValue(item, at) ?? []);
      return { kind: 'list', items, at };
    }
    const entries = new Map<string, YamlEntry>();
    for (const { key, value } of node.items) {
      const entry = this.convertPairToYamlEntry(key, value);
      if (!entry) continue;
      const first = entries.get(entry.key);
      if (!first) {
        entries.set(entry.key, entry);
        continue;
      }
      const notes = [{ text: 'the first occurrence is here', at: first.keyAt }];
      const details = {
        summary: `'${entry.key}' appears twice`,
        at: entry.keyAt,
        notes,
        help: 'remove one of the two',
      };
      this.diagnostics.push(report(companionFindings.keyTwice, details));
    }
    return { kind: 'mapping', entries: [...entries.values()], at };
  }

  private convertPairToYamlEntry(key: ParsedNode, value: ParsedNode | null): YamlEntry | undefined {
    const keyAt = this.getSourcePosition(key);
    if (!isScalar(key)) return this.reportError(keyAt, 'a key must be a string', 'write a word and a colon');
    const name = `${key.value ?? ''}`;
    this.reportTypographicQuotesAndSpaces(key, keyAt);
    if (name === '<<' && key.type === 'PLAIN')
      return this.reportError(keyAt, 'merge keys (<<) are not supported', 'write the keys here');
    const convertedValue = this.convertNodeToYamlValue(value, keyAt);
    return convertedValue && { key: name, keyAt, value: convertedValue };
  }

  private reportTypographicQuotesAndSpaces({ type, value }: Scalar, at: Span): void {
    if (type === 'PLAIN' && hasTypographicQuoteOrSpace(`${value ?? ''}`))
      this.diagnostics.push(reportTypographicQuoteOrSpace(at, this.text));
  }

  private resolveAlias(name: string, at: Span): YamlValue | undefined {
    const node = this.anchors.get(name);
    if (!node)
      return this.reportError(
        at,
        `the anchor '&${name}' is not defined above this line`,
        'put a string that begins with * in quotes',
      );
    if (this.enclosingNodes.has(node))
      return this.reportError(
        at,
        `'*${name}' is inside the value that it refers to`,
        'write the value instead of the alias',
      );
    return this.convertNodeToYamlValue(node, at);
  }

  private reportError(at: Span | undefined, summary: string, help: string): undefined {
    this.diagnostics.push(report(companionFindings.notRead, { summary, at, help }));
    return undefined;
  }

  private getSourcePosition({ range }: ParsedNode): Span {
    const [start, end] = range ?? [0, 0, 0];
    return this.toPosition(start, end);
  }
}

/**
 * The message and the advice for each error code of the YAML parser. They never quote the source text, which may
 * contain a secret.
 */
const syntaxErrorMessages: Partial<Record<ErrorCode, readonly [summary: string, help?: string]>> = {
  TAB_AS_INDENT: ['YAML does not allow tabs for indentation', 'indent with spaces'],
  BAD_INDENT: [
    'this line is not indented like those around it',
    'indent all keys of one level by the same number of spaces',
  ],
  BAD_SCALAR_START: ['an unquoted value cannot begin with this character', 'put the value in quotes'],
  BLOCK_AS_IMPLICIT_KEY: [
    'there is a second colon where one value is expected',
    'put a value that contains `: ` in quotes, or start a new line',
  ],
  MULTILINE_IMPLICIT_KEY: ['a key has no colon after it', 'write KEY: VALUE'],
  MISSING_CHAR: ['a closing quote, a closing bracket or the colon after a key is missing'],
  MULTIPLE_DOCS: ['a second document (---) is not supported', 'write everything into one document'],
  UNEXPECTED_TOKEN: ['this text is not allowed here', 'look for a missing comma, quote or space before it'],
  BAD_DQ_ESCAPE: [
    'this backslash sequence is not valid in double quotes',
    'write a backslash twice, or use single quotes',
  ],
  BLOCK_IN_FLOW: ['a list with hyphens is not allowed within brackets', 'separate the items with commas'],
};
