import type { Word } from '../../../grammar/ast/nodes.ts';
import type { Span } from '../../../grammar/source/diagnostic.ts';
import { keepalivedFindings } from '../findings.ts';
import type { BoundDirective } from './bound-directive.ts';
import { type Family, type IpAddress, type Network, parseIpAddress, readNetwork } from './ip-address.ts';
import { describeMissingValueEffect, reportMissingValue } from './keyword-messages.ts';
import { type ReadingLog, readStrictInteger } from './reading-log.ts';

/** Reports that Keepalived ignores a whole list entry, such as a VIP or a route. */
export function reportIgnoredListEntry(
  log: ReadingLog,
  entry: BoundDirective,
  kind: string,
  reason: string,
  at: Span = entry.directive.span,
): void {
  log.reportProblemOnLine(entry, keepalivedFindings.entryDropped, {
    ignoredBecause: `Keepalived drops the ${kind}: ${reason}.`,
    summary: `this ${kind} is dropped: ${reason}`,
    detail: `Keepalived logs the ${kind} and ignores it.`,
    at,
    help: `correct the ${kind}, or delete it`,
  });
}

/** Reports that Keepalived uses a list entry, such as a VIP or a route, but ignores one of its options. */
export function reportIgnoredOption(
  log: ReadingLog,
  entry: BoundDirective,
  optionText: string,
  reason: string,
): void {
  log.reportConfigProblem(keepalivedFindings.optionDropped, {
    summary: `${optionText} is not used: ${reason}`,
    detail: 'Keepalived logs a message and uses the rest of the entry.',
    at: entry.directive.span,
    help: 'correct the option, or remove it',
  });
}

/** Reports that Keepalived ignores a setting because of another one. */
export function reportSettingWithoutEffect(line: BoundDirective, reason: string, log: ReadingLog): undefined {
  log.reportProblemOnLine(line, keepalivedFindings.withoutEffect, {
    ignoredBecause: `Keepalived ignores it: ${reason}.`,
    summary: `${line.directive.words[0].value} has no effect: ${reason}`,
    detail: 'Keepalived logs a message and ignores it.',
    help: 'delete the line, or the setting that excludes it',
  });
}

/**
 * The reason why a list entry, such as a route, cannot be parsed. Either an option lacks its value, which makes
 * Keepalived exit, or a word is invalid.
 */
type Failure = { readonly lacksWordAfter: Word } | { readonly reason: string; readonly at: Word };

/**
 * Reads the words of a list entry, such as a VIP or a route, from left to right as Keepalived does. Reading stops at
 * the first failure, and only that failure is recorded.
 */
export class EntryWords {
  readonly entry: BoundDirective;
  /** The address family of the VIP, route or rule. It is undefined until one of the options implies IPv4 or IPv6. */
  family: Family | undefined;
  private readonly words: readonly Word[];
  readonly log: ReadingLog;
  private index = 0;
  private failure: Failure | undefined;

  constructor(entry: BoundDirective, log: ReadingLog) {
    this.entry = entry;
    this.words = entry.directive.words;
    this.log = log;
  }

  get hasFailed(): boolean {
    return this.failure !== undefined;
  }

  get isDone(): boolean {
    return this.hasFailed || this.index >= this.words.length;
  }

  /** The number of words that have not been read yet. */
  get left(): number {
    return this.words.length - this.index;
  }

  /** The word that was read last. */
  get last(): Word {
    return this.words[Math.min(this.index, this.words.length) - 1] ?? this.entry.directive.words[0];
  }

  peekWord(): string | undefined {
    return this.words[this.index]?.value;
  }

  readWord(): string {
    const word = this.words[this.index];
    if (!word) this.failure ??= { lacksWordAfter: this.last };
    this.index++;
    return word?.value ?? '';
  }

  /** Consumes the next word if it equals `text`, and returns true in that case. */
  consumeWordIfEquals(text: string): boolean {
    const isNext = this.peekWord() === text;
    if (isNext) this.index++;
    return isNext;
  }

  /** Moves back by one word, so that the last word is read again. */
  moveBackOneWord(): void {
    this.index--;
  }

  /** Skips the next word and returns it. A missing word is no failure, unlike in `readWord`. */
  skipWord(): string | undefined {
    return this.words[this.index++]?.value;
  }

  skipRemainingWords(): void {
    this.index = this.words.length;
  }

  markListEntryInvalid(reason: string): undefined {
    this.failure ??= { reason, at: this.last };
  }

  /**
   * Reads the next word as a decimal number from 0 to `high`. If the word is not such a number, the whole list entry is
   * invalid.
   */
  readInteger(optionText: string, high = 4_294_967_295): number {
    const text = this.readWord();
    const value = readStrictInteger(text, 0, high);
    if (value === undefined)
      this.markListEntryInvalid(`${optionText} ${text} is not a number from 0 to ${high}`);
    return value ?? 0;
  }

  /**
   * Reads the next word as an IP address without a prefix length. If the word is not such an address, the whole list
   * entry is invalid.
   */
  readNextWordAsAddress(optionText: string): IpAddress | undefined {
    const text = this.readWord();
    const address = parseIpAddress(text);
    if (!address) this.markListEntryInvalid(`${optionText} ${text} is not an address`);
    return address;
  }

  readNetwork(optionText: string): Network | 'default' | undefined {
    const text = this.readWord();
    const network = readNetwork(text, this.last, this.log);
    if (!network) this.markListEntryInvalid(`${optionText} ${text} is not an address`);
    return network;
  }

  /**
   * Checks that all addresses in one VIP, route or rule have the same family, IPv4 or IPv6. The first call stores the
   * family. A later call with the other family marks the entry as invalid.
   */
  requireSameAddressFamily(family: Family | undefined): void {
    if (family === undefined || this.family === family) return;
    if (this.family === undefined) this.family = family;
    else this.markListEntryInvalid('it mixes IPv4 and IPv6');
  }

  /** Reports that Keepalived ignores one option but still uses the VIP, route or rule. */
  warnThatOptionIsIgnored(optionText: string, reason: string): undefined {
    reportIgnoredOption(this.log, this.entry, optionText, reason);
  }

  /**
   * Returns true if the VIP, route or rule was parsed without an error. Otherwise, reports the first error and returns
   * false.
   */
  finishParsingListEntry(kind: string): boolean {
    if (!this.failure) return true;
    if ('lacksWordAfter' in this.failure) {
      this.log.markDirectiveIgnored(this.entry, describeMissingValueEffect(this.log.release));
      this.log.addDiagnostic(
        reportMissingValue(this.entry.directive, this.failure.lacksWordAfter.value, this.log.release),
      );
    } else reportIgnoredListEntry(this.log, this.entry, kind, this.failure.reason, this.failure.at.span);
    return false;
  }
}
