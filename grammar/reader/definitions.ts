import { type Diagnostic, report, type Span } from '../source/diagnostic.ts';
import { getOwnProperty } from '../source/own-property.ts';
import { isReleaseAtLeast, type Release } from '../source/release.ts';
import { readerFindings } from './findings.ts';
import {
  concatTextsKeepingPositions,
  getSourceSpan,
  giveAllCharactersSameSourcePosition,
  limits,
  sliceTextKeepingPositions,
  type TextWithPositions,
} from './logical-text.ts';

interface DefinitionScope {
  /** The lines of each `$NAME=` definition, by name. Only a multi-line definition has more than one line. */
  readonly definitions: ReadonlyMap<string, readonly string[]>;
  /** The release of Keepalived, which decides which built-in definitions, such as `${_PWD}`, exist. */
  readonly release: Release;
  /** The node's config-id, the value of `${_INSTANCE}`. */
  readonly configId: string;
  /** The directory of the current configuration file on the node, which is the value of `${_PWD}`. */
  readonly directory: string;
}

interface SubstitutionResult {
  /**
   * A line of keepalived.conf after each variable, such as `$NAME`, has been replaced by its value. A variable with a
   * multi-line value can turn one line into several lines. This field then holds only the first resulting line.
   */
  readonly line: TextWithPositions;
  /** If the input line ends in a `$NAME` whose value has several lines, these are the second and later lines. */
  readonly following: readonly TextWithPositions[];
  readonly diagnostics: readonly Diagnostic[];
}

const definitionLine = /^\$([A-Za-z_][A-Za-z0-9_]*)=[ \t]*(.*)$/s;
// Keepalived replaces ${NAME} anywhere, but $NAME only before a space, a comma, a `)` or the end of the line.
const definitionUsePattern =
  /\$(?:\{([A-Za-z_][A-Za-z0-9_]*)((?:[ \t]+-?\w+)*)\}|([A-Za-z_][A-Za-z0-9_]*)(?=[ \t,)]|$))/;
const unrecognisedUse = /\$([A-Za-z_][A-Za-z0-9_]*)(?![A-Za-z0-9_ \t,)]|$)/;

/** Parses a `$NAME=value` line. Returns undefined if the line is not a definition. */
export function parseVariableDefinition(line: string): { name: string; value: string } | undefined {
  const match = definitionLine.exec(line);
  return match?.[1] === undefined ? undefined : { name: match[1], value: match[2] ?? '' };
}

/**
 * Replaces each `$NAME` and `${NAME}` in a line by its value, including names inside those values, as Keepalived does.
 * Undefined names stay unchanged.
 */
export function expandConfigVariables(line: TextWithPositions, scope: DefinitionScope): SubstitutionResult {
  const diagnostics: Diagnostic[] = [];
  let current = line;
  let searchFrom = 0;
  for (let count = 0; ; count++) {
    const match = definitionUsePattern.exec(current.text.slice(searchFrom));
    if (!match) break;
    const start = searchFrom + match.index;
    const end = start + match[0].length;
    const at = getSourceSpan(current, start, end);
    if (count >= limits.substitutionsPerLine || current.text.length > limits.expandedLineCharacters) {
      const limit =
        count >= limits.substitutionsPerLine
          ? `${limits.substitutionsPerLine} definitions are substituted`
          : `${limits.expandedLineCharacters} characters result from definitions`;
      diagnostics.push(
        reportRecursiveDefinition(line.text, scope.definitions, at) ?? reportLineTooLarge(limit, at),
      );
      return { line: sliceTextKeepingPositions(current, 0, 0), following: [], diagnostics };
    }
    const name = match[1] ?? match[3] ?? '';
    const replacement = lookUpDefinitionValue(name, match[2] ?? '', scope, at, diagnostics);
    if (replacement === undefined || (replacement.length > 1 && end !== current.text.length)) {
      if (replacement === undefined && match[1] !== undefined)
        diagnostics.push(reportUndefinedVariable(match[0], at));
      searchFrom = end;
      continue;
    }
    const [first = '', ...rest] = replacement;
    const head = sliceTextKeepingPositions(current, 0, start);
    current = concatTextsKeepingPositions([
      head,
      giveAllCharactersSameSourcePosition(first, at),
      sliceTextKeepingPositions(current, end),
    ]);
    if (rest.length > 0)
      return {
        line: current,
        following: rest.map((text) => giveAllCharactersSameSourcePosition(text, at)),
        diagnostics,
      };
    searchFrom = start;
  }
  const unexpandedUse = unrecognisedUse.exec(current.text);
  if (unexpandedUse?.[1] !== undefined && scope.definitions.has(unexpandedUse[1])) {
    diagnostics.push(
      reportUnexpandedVariable(
        unexpandedUse[1],
        getSourceSpan(current, unexpandedUse.index, unexpandedUse.index + unexpandedUse[0].length),
      ),
    );
  }
  return { line: current, following: [], diagnostics };
}

/** Keepalived's built-in definitions, such as `${_PWD}`, each with its first release and a function for its value. */
const builtInDefinitions: Readonly<
  Record<string, [Release, (scope: DefinitionScope, parameters: string) => string]>
> = {
  _PWD: ['1.4.3', ({ directory }) => directory],
  _INSTANCE: ['2.0.0', ({ configId }) => configId],
  _RANDOM: ['2.0.15', (_, parameters) => parameters.trim().split(/\s+/)[0] || '0'],
  _HASH: ['2.1.4', () => '#'],
  _BANG: ['2.1.4', () => '!'],
  _ENV: ['2.4.0', () => ''],
};

function lookUpDefinitionValue(
  name: string,
  parameters: string,
  scope: DefinitionScope,
  at: Span,
  diagnostics: Diagnostic[],
): readonly string[] | undefined {
  const defined = scope.definitions.get(name);
  if (defined) return defined;
  const [since, read] = getOwnProperty(builtInDefinitions, name) ?? [];
  if (since === undefined || !read || !isReleaseAtLeast(scope.release, since)) return undefined;
  const value = read(scope, parameters);
  if (name === '_RANDOM')
    diagnostics.push(
      report(readerFindings.randomValue, {
        summary: `\${_RANDOM} is read as ${value}`,
        detail: 'Keepalived chooses a new number at each start.',
        at,
      }),
    );
  if (name === '_ENV')
    diagnostics.push(
      report(readerFindings.environmentValue, {
        summary: `\${_ENV${parameters}} is read as an empty value`,
        detail: 'Keepalived uses the value of the variable in its own environment.',
        at,
        help: 'replace it with the value that the variable has on the host',
      }),
    );
  return [value];
}

/** Returns an error if the line uses a `$NAME` definition that refers to itself, and undefined otherwise. */
export function reportRecursiveDefinition(
  line: string,
  definitions: DefinitionScope['definitions'],
  at: Span,
): Diagnostic | undefined {
  const name = findDefinitionCycle(line, definitions);
  if (name === undefined) return undefined;
  return report(readerFindings.definitionLoop, {
    summary: `\${${name}} refers to itself`,
    detail: 'Keepalived expands a definition where it is used, so this expansion never ends.',
    at,
    help: 'give the inner value another name',
  });
}

/** Returns the name of a self-referencing definition that the line uses, directly or through other definitions. */
function findDefinitionCycle(line: string, definitions: DefinitionScope['definitions']): string | undefined {
  const everyUse = new RegExp(definitionUsePattern, 'g');
  const listUsedNames = (texts: readonly string[]) =>
    texts.flatMap((text) => [...text.matchAll(everyUse)].map((match) => match[1] ?? match[3] ?? ''));
  const states = new Map<string, 'open' | 'done'>();
  // Search depth-first with a loop. Recursion could overflow the call stack on a long chain of definitions.
  const path = [{ name: '', unvisited: listUsedNames([line]) }];
  for (let top = path.at(-1); top; top = path.at(-1)) {
    const name = top.unvisited.pop();
    if (name === undefined) {
      states.set(top.name, 'done');
      path.pop();
    } else if (states.get(name) === 'open') return name;
    else if (!states.has(name)) {
      states.set(name, 'open');
      path.push({ name, unvisited: listUsedNames(definitions.get(name) ?? []) });
    }
  }
  return undefined;
}

function reportLineTooLarge(limit: string, at: Span): Diagnostic {
  return report(readerFindings.expansionTooLarge, {
    summary: `the line becomes too large here: more than ${limit}`,
    detail: 'This is a limit of kp2pcm. Keepalived itself reads at most 1023 bytes per line.',
    at,
    help: 'check for definitions that contain other definitions several times',
  });
}

function reportUndefinedVariable(use: string, at: Span): Diagnostic {
  return report(readerFindings.undefinedDefinition, {
    summary: `${use} is not defined at this point`,
    detail: 'Keepalived does not replace the name. Outside quotes, it reads the braces as a block.',
    at,
    help: 'define it before this line, or remove it',
  });
}

function reportUnexpandedVariable(name: string, at: Span): Diagnostic {
  return report(readerFindings.definitionNotSubstituted, {
    summary: `$${name} is not substituted here`,
    detail: `Keepalived replaces $${name} only before a space, a comma, a ) or the end of the line. Here the text stays unchanged.`,
    at,
    help: `write \${${name}}`,
    suggestion: { at, text: `\${${name}}` },
  });
}

/** The variables and values for one round (iteration) of a `~SEQ` or `~LST` loop. */
export type LoopIteration = readonly { readonly name: string; readonly value: string }[];

export function isSeqOrLstLoop(line: string): boolean {
  return /^~(?:SEQ|LST)/.test(line);
}

/**
 * Parses a line with one of Keepalived's loops, `~SEQ`, `~SEQx` or `~LST`, such as `~SEQ(N, 1, 3) text`.
 * Returns the variable values of each iteration, and the offset at which the text to repeat starts.
 * If the loop is invalid, returns the reason as a string.
 */
export function parseSeqOrLstLoop(line: string) {
  const head = /^~(SEQx?|LST)[ \t]*\(/.exec(line);
  if (!head) return 'not a sequence';
  const close = line.indexOf(')', head[0].length);
  if (close < 0) return 'the closing parenthesis is missing';
  const parameters = line.slice(head[0].length, close);
  const textStart = close + 1 + (/^[ \t]*/.exec(line.slice(close + 1))?.[0].length ?? 0);
  const rounds =
    head[1] === 'LST'
      ? expandLoopOverValueList(parameters)
      : expandNumberSequence(parameters, head[1] === 'SEQx');
  return typeof rounds === 'string' ? rounds : { rounds, textStart };
}

function expandNumberSequence(parameters: string, hexadecimal: boolean): LoopIteration[] | string {
  const [name = '', ...bounds] = parameters.split(',').map((part) => part.trim());
  if (name === '') return 'a name must come first';
  const numbers = bounds.map(parseInteger);
  if (numbers.length < 1 || numbers.length > 3 || numbers.some((value) => value === undefined)) {
    return 'one to three whole numbers must follow the name';
  }
  const [first = 0, second, third] = numbers as number[];
  const start = second === undefined ? (first < 0 ? -1 : 1) : first;
  const end = third ?? second ?? first;
  const step = third === undefined ? (start <= end ? 1 : -1) : (second ?? 0);
  if (step === 0 || (end - start) * step < 0) return `step ${step} never reaches ${end}`;
  if (hexadecimal && (start < 0 || end < 0)) return '~SEQx accepts no negative numbers';
  const rounds: LoopIteration[] = [];
  for (let value = start; step > 0 ? value <= end : value >= end; value += step) {
    // Stop early if the `~SEQ` loop has more iterations than kp2pcm allows. The caller reports that as an error.
    if (rounds.length > limits.expandedLines) break;
    rounds.push([{ name, value: hexadecimal ? value.toString(16) : String(value) }]);
  }
  return rounds;
}

function expandLoopOverValueList(parameters: string): LoopIteration[] | string {
  const items = splitLoopParametersAtCommas(parameters);
  const [names, ...values] = items?.map(splitTupleIntoValues) ?? [];
  if (!names || values.length === 0) return 'names and values must follow, with commas between them';
  const rounds: LoopIteration[] = [];
  for (const members of values) {
    const valueWithSpace = members.find((member) => /[ \t]/.test(member));
    if (valueWithSpace !== undefined) return `the value '${valueWithSpace}' contains a space`;
    if (members.length > names.length) return `'${members.join(',')}' has more values than names`;
    rounds.push(names.map((name, index) => ({ name, value: members[index] ?? '' })));
  }
  return rounds;
}

/**
 * Splits the parameters of a `~LST` loop at their commas, but keeps each group in braces together. For example, `{A,B},
 * {1,2}` gives `{A,B}` and `{1,2}`. Returns undefined if a brace is misplaced.
 */
function splitLoopParametersAtCommas(parameters: string): string[] | undefined {
  const items: string[] = [];
  let rest = parameters;
  for (;;) {
    const item = /^[ \t]*(\{[^{}]*\}|[^,{}]*)/.exec(rest);
    items.push((item?.[1] ?? '').trim());
    rest = rest.slice(item?.[0].length ?? 0).trimStart();
    if (rest === '') return items;
    if (!rest.startsWith(',')) return undefined;
    rest = rest.slice(1);
  }
}

function splitTupleIntoValues(item: string): string[] {
  const inner = /^\{(.*)\}$/s.exec(item)?.[1];
  return inner === undefined ? [item] : inner.split(',').map((member) => member.trim());
}

/** Parses a decimal, hexadecimal or octal number, like C's strtol with base 0. An empty string gives 0. */
function parseInteger(text: string): number | undefined {
  if (text === '') return 0;
  const match = /^([+-]?)(0[xX][0-9a-fA-F]+|0[0-7]*|[1-9][0-9]*)$/.exec(text);
  if (!match?.[2]) return undefined;
  const octal = /^0[0-7]+$/.test(match[2]);
  const value = octal ? Number.parseInt(match[2], 8) : Number(match[2]);
  return match[1] === '-' ? -value : value;
}

/**
 * The maximum number of paths that the braces in an include pattern may expand to. Each `{a,b}` doubles the number, but
 * real patterns stay far below the limit.
 */
const bracesLimit = 1024;

/** Expands `a{b,c}d` to `abd` and `acd`. Unmatched braces are literal characters, as in glibc. */
export function expandBraces(pattern: string): string[] {
  const expandedPatterns: string[] = [];
  const pendingPatterns = [pattern];
  while (pendingPatterns.length > 0 && pendingPatterns.length + expandedPatterns.length <= bracesLimit) {
    const next = pendingPatterns.shift() ?? '';
    const group = splitPatternAtFirstBraceGroup(next);
    if (!group) expandedPatterns.push(next);
    else pendingPatterns.unshift(...group.alternatives.map((part) => group.before + part + group.after));
  }
  return expandedPatterns;
}

function splitPatternAtFirstBraceGroup(
  text: string,
): { before: string; alternatives: string[]; after: string } | undefined {
  for (let start = text.indexOf('{'); start >= 0; start = text.indexOf('{', start + 1)) {
    if (text[start - 1] === '\\') continue;
    const alternatives: string[] = [];
    let depth = 0;
    let from = start + 1;
    for (let index = start + 1; index < text.length; index++) {
      const character = text[index];
      if (character === '\\') index++;
      else if (character === '{') depth++;
      else if (character === ',' && depth === 0) {
        alternatives.push(text.slice(from, index));
        from = index + 1;
      } else if (character === '}' && depth-- === 0) {
        alternatives.push(text.slice(from, index));
        return { before: text.slice(0, start), alternatives, after: text.slice(index + 1) };
      }
    }
  }
  return undefined;
}
