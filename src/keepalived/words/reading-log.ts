import { getNumericLimits } from '../../../grammar/directives/index.ts';
import { splitAtFirstSeparator } from '../../../grammar/directives/spec.ts';
import {
  type Diagnostic,
  type Finding,
  findingsPerStage,
  type ReportDetails,
  report,
  type Span,
} from '../../../grammar/source/diagnostic.ts';
import { defaultRelease, isReleaseAtLeast, type Release } from '../../../grammar/source/release.ts';
import { keepalivedFindings } from '../findings.ts';
import { hideArguments } from '../shown-arguments.ts';
import {
  type BlockContent,
  type BoundDirective,
  findLinesByKeyword,
  getArgumentPosition,
  getKeywordArgument,
  getKeywordArguments,
} from './bound-directive.ts';

/** A value and the line that sets it. If there is no line, the value is Keepalived's default. */
export interface Setting<T> {
  readonly value: T;
  readonly from?: BoundDirective | undefined;
}

/** The result of parsing a line: either a value, or a problem and possibly the value that Keepalived uses instead. */
export type ValueParseResult<T> =
  { readonly value: T } | { readonly problem: string; readonly instead?: T; readonly shown?: string };

type ReadValue<T> = (configLine: BoundDirective) => ValueParseResult<T>;

/** Returns the value that Keepalived takes from a line, or undefined if it ignores the line. */
export function getValueUsedByKeepalived<T>(parseResult: ValueParseResult<T>): T | undefined {
  return 'value' in parseResult ? parseResult.value : parseResult.instead;
}

/**
 * Collects the messages and the ignored directives while one node's keepalived.conf is interpreted. It also holds the
 * Keepalived release, because releases parse some values differently.
 */
export class ReadingLog {
  readonly release: Release;
  readonly diagnostics: Diagnostic[] = [];
  /** The directives that Keepalived ignores, each with the reason. */
  readonly ignored = new Map<BoundDirective, string>();

  constructor(release: Release = defaultRelease) {
    this.release = release;
  }

  markDirectiveIgnored(configLine: BoundDirective, reason: string): void {
    if (!this.ignored.has(configLine)) this.ignored.set(configLine, reason);
  }

  reportConfigProblem(...parameters: Parameters<typeof report>): void {
    this.addDiagnostic(report(...parameters));
  }

  addDiagnostic(diagnostic: Diagnostic): void {
    if (this.diagnostics.length < findingsPerStage) this.diagnostics.push(diagnostic);
  }

  /** Reports a message about a line. If `ignoredBecause` is given, the line is also marked as ignored. */
  reportProblemOnLine(
    configLine: BoundDirective,
    finding: Finding,
    details: ReportDetails & { readonly ignoredBecause?: string },
  ): void {
    if (details.ignoredBecause !== undefined) this.markDirectiveIgnored(configLine, details.ignoredBecause);
    this.reportConfigProblem(finding, { at: configLine.directive.span, ...details });
  }

  /**
   * Reads a Keepalived setting for which the last valid line wins. Several keywords may be given if they are synonyms.
   */
  readLastSetting<T>(
    block: BlockContent,
    keywords: string | readonly string[],
    fallback: T,
    read: ReadValue<T>,
  ): Setting<T> {
    let setting: Setting<T> = { value: fallback };
    for (const configLine of findLinesByKeyword(block, ...[keywords].flat())) {
      const keyword = configLine.directive.words[0].value;
      const parseResult = read(configLine);
      if ('problem' in parseResult) {
        // Do not warn if the line sets 0 and Keepalived ends up using 0, even though 0 is outside the allowed range.
        // The line does no harm, and many sample configurations contain such lines.
        if (areValueAndFallbackBothZero(configLine, parseResult.instead ?? setting.value))
          this.markDirectiveIgnored(
            configLine,
            `The value is invalid (${parseResult.problem}), but Keepalived falls back to 0 anyway.`,
          );
        else
          this.reportInvalidValue(configLine, parseResult.problem, parseResult.shown ?? parseResult.instead);
        if (!('instead' in parseResult)) continue;
      }
      if (setting.from) this.reportOverriddenLine(setting.from, configLine, keyword);
      setting =
        'problem' in parseResult
          ? { value: parseResult.instead as T }
          : { value: parseResult.value, from: configLine };
    }
    return setting;
  }

  /** Reads a setting whose value is an integer. Trailing characters, such as the x in `5x`, are ignored. */
  readIntegerSetting(block: BlockContent, keywords: string | string[], fallback: number): Setting<number> {
    return this.readLastSetting(block, keywords, fallback, readIntegerArgumentIgnoringSuffix);
  }

  readBooleanSetting<T>(block: BlockContent, keyword: string, fallback: T): Setting<boolean | T> {
    return this.readLastSetting<boolean | T>(block, keyword, fallback, readBoolean);
  }

  /** Returns the value of a setting that has no default. The last valid line wins. */
  readOptionalValue<T>(block: BlockContent, keyword: string, read: ReadValue<T>): T | undefined {
    return this.readLastSetting<T | undefined>(block, keyword, undefined, read).value;
  }

  /** Returns the first line that has this keyword and a value. Keepalived ignores the later lines. */
  findFirstLineWithValue(block: BlockContent, keyword: string): BoundDirective | undefined {
    const lines = findLinesByKeyword(block, keyword).filter(({ directive }) => directive.words.length > 1);
    return this.readFirstValidValueOfKeyword({ children: lines }, keyword, (line) => ({ value: line }));
  }

  /** Reads a setting for which the first valid line wins. */
  readFirstValidValueOfKeyword<T>(block: BlockContent, keyword: string, read: ReadValue<T>): T | undefined {
    let found: { readonly value: T; readonly from: BoundDirective } | undefined;
    for (const configLine of findLinesByKeyword(block, keyword)) {
      const parseResult = found ?? read(configLine);
      if (found) this.reportRepeatedLine(configLine, found.from, keyword);
      else if ('problem' in parseResult) this.reportInvalidValue(configLine, parseResult.problem);
      else found = { value: parseResult.value, from: configLine };
    }
    return found?.value;
  }

  /** Finds the line that turns on an option without a value, such as `init_fail`. Repeats are marked as ignored. */
  findLineThatEnablesOption(block: BlockContent, keyword: string): BoundDirective | undefined {
    const [first, ...repeats] = findLinesByKeyword(block, keyword);
    for (const repeat of repeats) this.markDirectiveIgnored(repeat, `${keyword} is already on.`);
    return first;
  }

  /** Reads a keyword that takes no value, and returns it as a boolean setting. */
  readFlagSetting(block: BlockContent, keyword: string): Setting<boolean> {
    const from = this.findLineThatEnablesOption(block, keyword);
    return { value: from !== undefined, from };
  }

  /** Reports a repeated line that Keepalived ignores, because only the first line with that keyword or name counts. */
  reportRepeatedLine(configLine: BoundDirective, earlier: BoundDirective, lineLabel: string): void {
    const { line } = earlier.directive.span;
    this.reportProblemOnLine(configLine, keepalivedFindings.overridden, {
      ignoredBecause: `Keepalived uses the first ${lineLabel}, on line ${line}, and logs this one.`,
      summary: `this ${lineLabel} is ignored: the first one is used`,
      detail: 'Keepalived logs a message and ignores it.',
      notes: [{ text: 'this one is used', at: earlier.directive.span }],
    });
  }

  private reportOverriddenLine(earlier: BoundDirective, later: BoundDirective, keyword: string): void {
    const { line } = later.directive.span;
    this.reportProblemOnLine(earlier, keepalivedFindings.overridden, {
      ignoredBecause: `The later ${keyword} on line ${line} wins.`,
      summary: `this ${keyword} is overridden on line ${line}`,
      detail: 'Keepalived uses the last one, without logging it.',
      notes: [{ text: 'this one is used', at: later.directive.span }],
    });
  }

  /** Reports a line with an invalid value, and marks the line as ignored. */
  reportInvalidValue(
    configLine: BoundDirective,
    problem: string,
    instead?: unknown,
    messageOverrides?: Partial<ReportDetails>,
  ): void {
    const keyword = configLine.directive.words[0].value;
    const use = instead === undefined ? 'ignores the line' : `uses ${instead}`;
    const value = getKeywordArguments(configLine).join(' ');
    this.reportProblemOnLine(configLine, keepalivedFindings.valueNotUsed, {
      ignoredBecause: `The value is invalid (${problem}). Keepalived ${use}.`,
      summary: `${keyword} ${configLine.spec?.type === 'script' ? hideArguments(value) : value}: ${problem}`,
      detail: `Keepalived logs a message and ${use}.`,
      at: getArgumentPosition(configLine),
      help: `give ${keyword} a value that Keepalived accepts, or delete the line`,
      ...messageOverrides,
    });
  }
}

/**
 * True if the line sets a keyword to 0 and Keepalived's fallback value is also 0. It then does not matter that
 * Keepalived rejects the line.
 */
function areValueAndFallbackBothZero(configLine: BoundDirective, fallbackValue: unknown): boolean {
  const [text = '', ...more] = getKeywordArguments(configLine);
  // This works only for 0, which is the same in every unit. keepalived.conf may use seconds where kp2pcm uses
  // milliseconds.
  return fallbackValue === 0 && more.length === 0 && /^0+(?:\.0*)?$/.test(text);
}

/** Parses a decimal integer as Keepalived does. Leading spaces and a sign are allowed, but hexadecimal is not. */
function parseInteger(text: string): number | undefined {
  return /^[ \t\n\v\f\r]*[+-]?\d+$/.test(text) ? Number(text) : undefined;
}

/**
 * Returns the lowest and highest number that Keepalived accepts for the line's keyword. An unknown keyword has no
 * limits.
 */
export function getAllowedRange({ spec }: BoundDirective): readonly [low: number, high: number] {
  return spec ? getNumericLimits(spec) : [Number.NEGATIVE_INFINITY, Number.POSITIVE_INFINITY];
}

/**
 * Parses an integer from `low` to `high` as Keepalived up to 2.4 does. For text such as `5x`, Keepalived logs an error
 * but still uses 5. Text without leading digits counts as 0.
 */
export function readLeadingInteger(text: string, low: number, high: number): ValueParseResult<number> {
  const value = Number(/^[ \t\n\v\f\r]*([+-]?\d+)/.exec(text)?.[1] ?? 0);
  const isWhole = parseInteger(text) !== undefined;
  const problem = isWhole ? `outside ${low} to ${high}` : 'not a whole number';
  if (value < low || value > high) return { problem };
  // Keepalived silently reads an empty word ("") as 0.
  return !isWhole && text !== '' ? { problem, instead: value } : { value };
}

/**
 * Parses the first argument of a line as an integer, and ignores trailing characters such as the x in `5x`.
 * `fallbackValue` replaces a number that is outside the keyword's allowed range.
 */
export function readIntegerArgumentIgnoringSuffix(
  configLine: BoundDirective,
  fallbackValue?: number,
): ValueParseResult<number> {
  const parseResult = readLeadingInteger(getKeywordArgument(configLine), ...getAllowedRange(configLine));
  return 'problem' in parseResult && fallbackValue !== undefined
    ? { instead: fallbackValue, ...parseResult }
    : parseResult;
}

/** Parses the first argument of a line as an integer, and refuses any trailing characters. */
export function readIntegerArgument(
  configLine: BoundDirective,
  fallbackValue?: number,
  [low, high] = getAllowedRange(configLine),
): ValueParseResult<number> {
  const value = parseInteger(getKeywordArgument(configLine));
  const fallback = fallbackValue === undefined ? {} : { instead: fallbackValue };
  if (value === undefined) return { problem: 'not a whole number', ...fallback };
  if (value < low || value > high) return { problem: `outside ${low} to ${high}`, ...fallback };
  return { value };
}

/** Parses the first argument of a line as seconds, and returns milliseconds. */
export function readSecondsAsMs(
  configLine: BoundDirective,
  release: Release = defaultRelease,
): ValueParseResult<number> {
  const [low, high] = getAllowedRange(configLine);
  return parseSecondsAsMs(getKeywordArgument(configLine), low * 1000, high * 1000, release);
}

/**
 * Converts a number of seconds, such as `2` or `.5`, to milliseconds, in the same way as Keepalived.
 * @param decimalPlaces - The number of decimal places that Keepalived keeps.
 */
export function parseSecondsAsMs(
  text: string,
  lowMs: number,
  highMs: number,
  release: Release = defaultRelease,
  decimalPlaces = 6,
): ValueParseResult<number> {
  const range = `outside ${lowMs / 1000} to ${highMs / 1000} seconds`;
  if (text.startsWith('-')) return { problem: range };
  const [whole, places = ''] = splitAtFirstSeparator(text, '.');
  // Convert seconds to microseconds by appending zeros to the text, as Keepalived does since 2.2. This copies a
  // Keepalived bug: the invalid value `5m` becomes `5m000000`. Parsing stops at the m, so the result is 5 microseconds.
  const shifted = isReleaseAtLeast(release, '2.2.0')
    ? `${whole}${places.slice(0, decimalPlaces).padEnd(decimalPlaces, '0')}`
    : toMicrosecondsLikeOldKeepalived(text);
  const digits = /^[ \t\n\v\f\r]*\+?(\d*)(.*)$/s.exec(shifted);
  const steps = Number(digits?.[1] ?? 0) + ((places[decimalPlaces] ?? '0') >= '5' ? 1 : 0);
  const value = steps * 10 ** (3 - decimalPlaces);
  const isNumber = digits?.[2] === '';
  if (value < lowMs || value > highMs) return { problem: isNumber ? range : 'not a number of seconds' };
  return isNumber
    ? { value }
    : { problem: 'not a number of seconds', instead: value, shown: `${value / 1000} s` };
}

/**
 * Converts seconds to microseconds as Keepalived up to 2.1 does. Those releases use the leading number, so the invalid
 * value `5m` means five seconds (measured with 2.1.5).
 */
function toMicrosecondsLikeOldKeepalived(text: string): string {
  const [, number = '', trailingText = ''] = /^\s*(\+?\d*\.?\d*)(.*)$/s.exec(text) ?? [];
  return `${Math.round(Number(number) * 1e6)}${trailingText}`;
}

/**
 * Parses a boolean argument. `true`, `on`, `yes` and a missing argument mean true. `false`, `off` and `no` mean false.
 */
export function readBoolean(configLine: BoundDirective): ValueParseResult<boolean> {
  const [word] = getKeywordArguments(configLine);
  if (word === undefined || ['true', 'on', 'yes'].includes(word)) return { value: true };
  if (['false', 'off', 'no'].includes(word)) return { value: false };
  return { problem: 'neither true, on, yes nor false, off, no' };
}

/** Parses an unsigned integer from `low` to `high`, and refuses any trailing characters. An empty word means 0. */
export function readStrictInteger(text: string, low: number, high: number): number | undefined {
  const value = text === '' ? 0 : text.trimStart().startsWith('-') ? undefined : parseInteger(text);
  return value !== undefined && value >= low && value <= high ? value : undefined;
}

/** Parses an unsigned decimal number from `low` to `high`, and rounds it to the given number of places. */
export function readStrictDecimal(
  text: string,
  places: number,
  low: number,
  high: number,
): number | undefined {
  const [whole, fraction = ''] = splitAtFirstSeparator(text, '.');
  const keptDigits = fraction.slice(0, places);
  const scale = 10 ** places;
  const shifted = `${whole}${keptDigits}${'0'.repeat(places - keptDigits.length)}`;
  const roundedUp = (fraction[places] ?? '0') >= '5' ? 1 : 0;
  const value = readStrictInteger(shifted, 0, high * scale);
  const result = value === undefined ? undefined : (value + roundedUp) / scale;
  return result !== undefined && result >= low && result <= high ? result : undefined;
}

/** True if the kernel accepts this text as the name of an interface. */
export function isValidInterfaceName(name: string): boolean {
  return name.length <= 15 && /^[^:/\s]+$/.test(name) && name !== '.' && name !== '..';
}

export function reportInvalidInterfaceName(option: string, name: string, at: Span, log: ReadingLog): void {
  log.reportConfigProblem(keepalivedFindings.fatalValue, {
    summary: `${option} ${name} cannot be the name of an interface`,
    detail: 'Keepalived exits: every interface that an instance names must exist.',
    at,
    help: 'write one interface per line',
  });
}
