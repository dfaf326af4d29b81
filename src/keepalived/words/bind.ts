import type { Block, ConfigurationAst, Directive, Statement, Word } from '../../../grammar/ast/nodes.ts';
import {
  findBlocksThatAcceptKeyword,
  findEquivalentKeyword,
  lookUpKeyword,
  parseFirstSupportedRelease,
  rootTable,
  suggestKeyword,
} from '../../../grammar/directives/index.ts';
import type { Body, DirectiveSpec, DirectiveTable } from '../../../grammar/directives/spec.ts';
import {
  type Diagnostic,
  findingsPerStage,
  joinSpans,
  type ReportDetails,
  type Reported,
  report,
} from '../../../grammar/source/diagnostic.ts';
import {
  isReleaseAtLeast,
  type Release,
  suggestKeepalivedVersionFlagValue,
} from '../../../grammar/source/release.ts';
import { keepalivedFindings } from '../findings.ts';
import type { BoundDirective } from './bound-directive.ts';
import { findErrorInLvsServerAddress } from './ip-address.ts';
import { adviseOnUnknownBlock, describeBlockPath } from './misplaced-blocks.ts';

/** A block of keepalived.conf, such as a vrrp_instance, that Keepalived's parser has entered and not yet left. */
interface OpenBlock {
  readonly table: DirectiveTable;
  readonly body: Body;
  readonly spec?: DirectiveSpec;
  readonly path: string;
  readonly keywords: readonly string[];
  readonly children: BoundDirective[];
  /** The `{ … }` in the syntax tree that opened this block. It is absent for the top level of the file. */
  block?: Block;
  /** True if the block's keyword has been read, but its `{` has not. */
  awaitsBrace: boolean;
  /**
   * True if Keepalived's VRRP process has passed this block's closing brace, while the checker process is still inside
   * the block. Both processes parse keepalived.conf separately, and can disagree about where a malformed virtual_server
   * ends.
   */
  leftByVrrp?: boolean;
  /** The reason why Keepalived skips the whole block, if it does. */
  readonly skipped?: string;
  /** True if Keepalived skips this block and then wrongly treats its } as the end of the surrounding block too. */
  readonly endsParent?: boolean;
  /**
   * The first line in this block that has a { where Keepalived expects none, such as `unknown_keyword {`. Keepalived
   * opens no nested block for that line, so the matching } ends this block too early.
   */
  firstLineWithUnexpectedBrace?: Directive;
}

function isVirtualOrRealServerKeyword(spec: DirectiveSpec | undefined): boolean {
  return spec?.keyword === 'virtual_server' || spec?.keyword === 'real_server';
}

function isBlockSkippedByVrrpProcess({ keywords }: OpenBlock): boolean {
  return !isReadByVrrpProcess(keywords[0] ?? '');
}

/**
 * True if Keepalived's VRRP process parses the top-level block with this keyword, such as vrrp_instance. That process
 * skips other blocks, such as virtual_server, by counting their braces.
 */
function isReadByVrrpProcess(keyword: string): boolean {
  return /^(?:vrrp_|static_|track_|garp_group$|linkbeat_interfaces$|interface_up_down_delays$)/.test(keyword);
}

// The following functions build the messages about blocks and keywords.

function reportInvalidBlockName(directive: Directive, keyword: string, summary: string): Diagnostic {
  const names = directive.words.slice(1).filter(({ value }) => value !== '{');
  const [first, last] = [names[0], names.at(-1)];
  const isOneLine = first && last && first !== last && first.span.line === last.span.line;
  const suggestion = isOneLine && {
    at: joinSpans(first.span, last.span),
    text: names.map(({ value }) => value).join('_'),
  };
  const help = suggestion ? 'give it a name without spaces' : `write: ${keyword} NAME {`;
  return report(keepalivedFindings.skippedBlock, {
    summary,
    detail: 'Keepalived logs a message and skips the whole block.',
    at: directive.span,
    help,
    ...(suggestion && { suggestion }),
  });
}

/** Builds the warning that Keepalived skips a server's block because its address is invalid. */
function reportSkippedVirtualOrRealServer(
  directive: Directive,
  keyword: string,
  problem: string,
): Diagnostic {
  return report(keepalivedFindings.serverSkipped, {
    summary: `${keyword} ${problem.replace(/: .*$/, '')}`,
    detail: 'Keepalived logs a message and skips the whole block.',
    at: directive.words[1]?.span ?? directive.span,
    help: `write: ${keyword} ADDRESS PORT {`,
  });
}

/**
 * Builds the error message for a mistake that crashes Keepalived: the first virtual_server, or the first real_server
 * of a virtual_server, has neither a valid address nor an opening brace.
 */
function reportCrashOnMalformedServer(directive: Directive, keyword: string): Diagnostic {
  return report(keepalivedFindings.serverCrash, {
    summary: `this line belongs to no ${keyword}`,
    detail: 'Keepalived crashes: the server has neither an address that it can read nor a {.',
    at: directive.span,
    help: `write: ${keyword} ADDRESS PORT {`,
  });
}

function reportDuplicateBlockName(directive: Directive, earlier: Directive, key: string): Diagnostic {
  return report(keepalivedFindings.skippedBlock, {
    summary: `a second ${key} is skipped`,
    detail: 'Keepalived uses the first block with this name and ignores the second.',
    at: directive.span,
    notes: [{ text: 'the first one is here', at: earlier.span }],
    help: 'give it a name of its own; if this file holds the configurations of two nodes, split it',
  });
}

function reportSecondMemberListOfSyncGroup(
  directive: Directive,
  earlier: Directive,
  path: string,
): Diagnostic {
  return report(keepalivedFindings.skippedBlock, {
    summary: `a second group in ${path} is skipped`,
    detail: `Keepalived uses the first list. It treats the end of the second list as the end of ${path}, so the rest of that block is lost.`,
    at: directive.span,
    notes: [{ text: 'the first one is here', at: earlier.span }],
    help: 'put all members into one group block',
  });
}

/**
 * Builds the message about a block that has no opening brace.
 * @param previousBlockPath - Set if Keepalived adds the lines of this block to an earlier block with the same keyword.
 */
function reportMissingOpeningBrace(
  directive: Directive,
  { keywords, path }: OpenBlock,
  previousBlockPath: string | undefined,
): Diagnostic {
  return report(keepalivedFindings.missingBrace, {
    summary: `${keywords.at(-1)} has no {`,
    detail:
      previousBlockPath === undefined
        ? 'Keepalived logs a message and reads what follows as the content of the block.'
        : `Keepalived cannot skip a block without a {. It reads the following lines as the content of ${previousBlockPath}, the previous block of this kind.`,
    at: directive.span,
    help: `put a { after ${path}`,
  });
}

/** Returns the sentence that describes what Keepalived does if a keyword has no value. */
export function describeMissingValueEffect(keepalivedRelease: Release): string {
  return isReleaseAtLeast(keepalivedRelease, '1.3.0')
    ? 'The keyword has no value: Keepalived exits at this line.'
    : 'The keyword has no value: Keepalived uses a default, or crashes.';
}

export function reportMissingValue(
  directive: Directive,
  keyword: string,
  release: Release,
  argument = 'VALUE',
): Diagnostic {
  const exits = isReleaseAtLeast(release, '1.3.0');
  return report(exits ? keepalivedFindings.missingWord : keepalivedFindings.missingWordIgnored, {
    summary: `${keyword} lacks its value`,
    detail: exits ? 'Keepalived exits at this line.' : 'Before 1.3.0 Keepalived uses a default, or crashes.',
    at: directive.span,
    help: `write: ${keyword} ${argument}`,
  });
}

/** Builds the error for a { inside track_interface. Keepalived reads it as the name of an interface, and exits. */
function reportStrayBraceInInterfaceList(block: Block, path: string): Diagnostic {
  return report(keepalivedFindings.fatalValue, {
    summary: `Keepalived reads { as an interface in ${path}`,
    detail: 'Keepalived exits: there is no interface of this name.',
    at: block.open,
    help: 'write one entry per line, without a block of its own: eth0 weight 10',
  });
}

/**
 * Builds the warning that a block ends too early. This happens if it contains `{ … }` after an unknown keyword or after
 * a list entry. Keepalived ignores that {, and takes the } as the end of the surrounding block.
 */
function reportBlockThatEndsTooEarly(
  { path, body, keywords }: OpenBlock,
  lineBeforeBrace: Directive,
  block: Block | undefined,
): Diagnostic {
  const [{ value: word, span }] = lineBeforeBrace.words;
  const isList = body !== 'block';
  return report(keepalivedFindings.blockClosesParent, {
    summary: `the block ${isList ? 'after' : 'of the unknown keyword'} '${word}' ends ${path} early`,
    detail: isList
      ? `In ${path} Keepalived reads each line as an entry, also '${word}' and the content of its block. ` +
        `It treats the } of this block as the end of ${path}. ` +
        `The rest of ${path} is lost, also in the translation.`
      : `Keepalived does not know '${word}', reads the content of its block as part of ${path}, ` +
        `and treats its } as the end of ${path}. The rest of ${path} is lost, also in the translation.`,
    at: span,
    ...(block?.close && { notes: [{ text: `${path} ends here for Keepalived`, at: block.close }] }),
    help: isList
      ? `close ${path} before '${word}', or write the entry on one line without a block`
      : adviseOnUnknownBlock(word, keywords),
  });
}

/**
 * Warns about a second keyword on one line, such as `interface` in `state BACKUP interface eth0`. Keepalived silently
 * ignores the second keyword. Script lines are exempt, because a script argument may look like a keyword.
 */
function reportSecondKeywordOnLine(
  directive: Directive,
  spec: DirectiveSpec,
  table: DirectiveTable,
  release: Release,
): Diagnostic | undefined {
  if (spec.type === 'script') return undefined;
  const surplusWords = directive.words.slice(1 + spec.minArgs);
  const found = surplusWords.find(
    ({ value, quoted }) => !quoted && lookUpKeyword(table, value, release) !== undefined,
  );
  if (!found) return undefined;
  return report(keepalivedFindings.surplusWords, {
    summary: `'${found.value}' on the line of ${spec.keyword} is ignored`,
    detail: 'Keepalived reads one keyword per line and ignores what follows its value, without logging it.',
    at: found.span,
    help: 'put each keyword on a line of its own',
  });
}

/**
 * Builds the warning for a word between the keyword of a block and its {. For example, Keepalived ignores `chk` in
 * `track_script chk {`.
 */
function reportWordBeforeBrace(spec: DirectiveSpec, word: Word): Diagnostic {
  return report(keepalivedFindings.surplusWords, {
    summary: `'${word.value}' before the { of ${spec.keyword} is ignored`,
    detail: `${spec.keyword} takes no name, and its content is between the braces.`,
    at: word.span,
    help: `write ${spec.keyword} {, and put the entry on the next line`,
  });
}

interface UnknownWord {
  readonly directive: Directive;
  /** The keywords that Keepalived accepts at this place in keepalived.conf. */
  readonly table: DirectiveTable;
  /** The keywords of the blocks that enclose the unknown keyword, outermost first. */
  readonly keywords: readonly string[];
  /** The release of Keepalived whose keywords apply. */
  readonly release: Release;
  /** True if the warning about the unknown keyword should suggest a correction. */
  readonly suggests: boolean;
}

/**
 * Builds the warning about an unknown keyword. It suggests a spelling, or names the block where the keyword is valid.
 */
function reportUnknownKeyword(unknown: UnknownWord): Diagnostic {
  const { directive, table, keywords, release, suggests } = unknown;
  const [word] = directive.words;
  const specInOtherRelease = lookUpKeyword(table, word.value);
  if (specInOtherRelease) return reportKeywordOfOtherRelease(unknown, specInOtherRelease);
  const where = describeBlockPath(keywords.join('/'));
  const correction = suggests ? suggestKeywordCorrection(unknown) : {};
  const after = explainThatMigrationOmitsHealthCheck(correction.suggestion?.text ?? word.value);
  return report(keepalivedFindings.unknownKeyword, {
    summary: `${after ? 'a check has no effect: ' : ''}unknown keyword '${word.value}' ${where}`,
    detail: describeUnknownKeywordEffect(release),
    after,
    at: word.span,
    ...correction,
  });
}

/**
 * Returns an extra sentence for the warning about a keyword that Keepalived ignores: "After the migration the check is
 * missing too." Only keywords that define or track a check, such as vrrp_script and track_script, get this sentence.
 */
function explainThatMigrationOmitsHealthCheck(keyword: string): string | undefined {
  const isCheck = /^(?:(?:vrrp_)?track_(?:script|file|process|interface|bfd)|vrrp_script)$/.test(keyword);
  return isCheck ? 'After the migration the check is missing too.' : undefined;
}

function suggestKeywordCorrection({
  directive,
  table,
  keywords,
  release,
}: UnknownWord): Partial<ReportDetails> {
  const [{ value, span }] = directive.words;
  const split = detectKeywordSplitBySpace(directive, table, release);
  if (split) return { at: split.at, help: `write ${split.text} as one word`, suggestion: split };
  const name = findEquivalentValidKeyword(directive, table, release);
  if (name !== undefined) {
    const detail = explainThatKeepalivedIgnoresKeyword(keywords, release);
    return { detail, help: `write '${name}' here`, suggestion: { at: span, text: name } };
  }
  const places = findBlocksThatAcceptKeyword(value, release).slice(0, 3);
  // A known keyword with a block is misplaced. It is no misspelling of a keyword that takes no block.
  const similar = suggestKeyword(value, table, release);
  const isMisplaced = directive.block !== undefined && places[0]?.keyword === value;
  if (similar !== undefined && !(isMisplaced && lookUpKeyword(table, similar)?.body === 'nothing'))
    return { help: `did you mean '${similar}'?`, suggestion: { at: span, text: similar } };
  const blocks = places.map(({ keyword, block }) => `'${keyword}' ${describeBlockPath(block)}`);
  return blocks.length > 0 ? { help: `Keepalived knows ${blocks.join(', ')}` } : {};
}

/**
 * If a line uses a keyword from another Keepalived release or from another block, returns the equivalent keyword that
 * is valid here.
 */
export function findEquivalentValidKeyword(
  { words }: Directive,
  table: DirectiveTable,
  release: Release,
): string | undefined {
  return findEquivalentKeyword(words[0].value, words.length > 1, table, release);
}

/** Detects a keyword that a space has split into two words, as in `lb _kind NAT` or `vrrp instance VI_1`. */
function detectKeywordSplitBySpace({ words }: Directive, table: DirectiveTable, release: Release) {
  const [first, second] = words;
  if (!second || second.quoted || first.span.line !== second.span.line) return undefined;
  const texts = [first.value + second.value, `${first.value}_${second.value}`];
  const text = texts.find((joined) => lookUpKeyword(table, joined, release));
  return text === undefined ? undefined : { at: joinSpans(first.span, second.span), text };
}

/** Describes how Keepalived treats an unknown keyword. Releases up to 1.2.19 do not log it. */
function describeUnknownKeywordEffect(release: Release): string {
  return isReleaseAtLeast(release, '1.2.20')
    ? 'Keepalived logs the line and ignores it.'
    : 'Keepalived ignores the line without logging it.';
}

/**
 * Returns the message that Keepalived ignores a line because its keyword needs a different name. For example, the line
 * says track_file, but the installed release knows only vrrp_track_file.
 */
function explainThatKeepalivedIgnoresKeyword(keywords: readonly string[], release: Release): string {
  const effect = describeUnknownKeywordEffect(release);
  // A top-level block such as `track_file maint` defines a health check that VRRP instances can track. If Keepalived
  // ignores that block, the health check does not exist. So for a top-level keyword, add a sentence that says so.
  return keywords.length > 0 ? effect : `${effect} Instances that track it run without this check.`;
}

/** Builds the warning about a keyword that is too new or too old for the node's Keepalived release. */
function reportKeywordOfOtherRelease(
  { directive, keywords, table, release }: UnknownWord,
  spec: DirectiveSpec,
): Diagnostic {
  const [word] = directive.words;
  const where = keywords.length === 0 ? '' : ` in ${keywords.join('/')}`;
  const { until } = spec;
  const wasRemoved = until !== undefined && isReleaseAtLeast(release, until);
  const first = parseFirstSupportedRelease(spec.since);
  const when = wasRemoved
    ? `was known up to ${until}`
    : `is known since ${first ?? `after ${spec.since.slice(1)}`}`;
  const option = wasRemoved
    ? suggestKeepalivedVersionFlagValue(until)
    : first && suggestKeepalivedVersionFlagValue(first);
  const releaseHint = option && `use --keepalived ${option} if the host runs such a release`;
  const name = findEquivalentValidKeyword(directive, table, release);
  const isOnlyNew = releaseHint !== undefined && !wasRemoved;
  const remedy = name !== undefined ? [`write '${name}'`] : isOnlyNew ? [] : ['delete the line'];
  return report(keepalivedFindings.keywordOfOtherRelease, {
    summary: `keepalived ${release} does not know '${word.value}'${where}: it ${name === undefined ? when : `is called '${name}' there`}`,
    detail:
      name === undefined
        ? describeUnknownKeywordEffect(release)
        : explainThatKeepalivedIgnoresKeyword(keywords, release),
    after: explainThatMigrationOmitsHealthCheck(word.value),
    isMinor: wasRemoved && name === undefined && !directive.block,
    at: word.span,
    help: [...remedy, ...(releaseHint ? [releaseHint] : [])].join(', or '),
    suggestion: { at: word.span, text: name },
  });
}

/**
 * Assigns every directive to the block in which Keepalived reads it. That can differ from the nesting in the syntax
 * tree, because Keepalived opens blocks only for known keywords. The content of an unknown keyword's block becomes part
 * of the surrounding block, and its `}` closes the surrounding block.
 */
export function assignDirectivesToBlocks(
  ast: ConfigurationAst,
  release: Release,
): Reported<readonly BoundDirective[]> {
  return new Binder(release).assignDirectivesToBlocks(ast);
}

/**
 * Spelling suggestions stop after this many unknown keywords. A file with more is not a real keepalived.conf, and
 * finding all suggestions would take minutes.
 */
const maxKeywordsWithSuggestions = 200;

class Binder {
  private readonly release: Release;
  private readonly diagnostics: Diagnostic[] = [];
  private readonly root: OpenBlock = {
    table: rootTable,
    body: 'block',
    path: '',
    keywords: [],
    children: [],
    awaitsBrace: false,
  };
  private readonly stack: OpenBlock[] = [this.root];
  private readonly names = new Map<string, Directive>();
  private unknownKeywords = 0;
  /**
   * How many blocks with an unknown keyword enclose the current line. Unknown keywords inside such a block are not
   * reported.
   */
  private insideUnknown = 0;

  constructor(release: Release) {
    this.release = release;
  }

  assignDirectivesToBlocks(ast: ConfigurationAst): Reported<readonly BoundDirective[]> {
    this.walkStatements(ast.statements);
    return { value: this.root.children, diagnostics: this.diagnostics };
  }

  private get frame(): OpenBlock {
    return this.stack.at(-1) ?? this.root;
  }

  private walkStatements(statements: readonly Statement[]): void {
    for (const statement of statements) {
      if (statement.kind === 'stray-close') {
        this.handleClosingBrace(undefined);
        continue;
      }
      const unknown = statement.kind === 'directive' && this.addLineToCurrentBlock(statement);
      if (!statement.block) continue;
      if (unknown) this.insideUnknown++;
      this.handleOpeningBrace(statement.block, statement.kind === 'directive' ? statement : undefined);
      this.walkStatements(statement.block.statements);
      if (statement.block.close) this.handleClosingBrace(statement.block);
      if (unknown) this.insideUnknown--;
    }
  }

  /** Adds one line to the current block. Returns true if its keyword is unknown. */
  private addLineToCurrentBlock(directive: Directive): boolean {
    const keyword = directive.words[0].value;
    if (this.frame.awaitsBrace) this.handleMissingOpeningBrace(directive);
    if (
      this.stack[1]?.leftByVrrp &&
      isReadByVrrpProcess(keyword) &&
      lookUpKeyword(rootTable, keyword, this.release)
    )
      this.stack.splice(1);
    const { frame } = this;
    if (frame.skipped !== undefined) {
      this.appendDirectiveToBlock(frame, directive, keyword, {
        verdict: { kind: 'ignored', reason: frame.skipped },
      });
      return false;
    }
    // Keepalived treats a quoted closing brace like an unquoted one, so end the current block here. In a list such as
    // virtual_ipaddress, the quoted brace must be the only word on its line (measured with 2.2.7).
    if (keyword === '}' && (frame.body === 'block' || directive.words.length === 1)) {
      this.appendDirectiveToBlock(frame, directive, keyword, {
        verdict: { kind: 'ignored', reason: quotedClosingBraceReason },
      });
      this.handleClosingBrace(undefined);
      return false;
    }
    if (frame.body !== 'block') {
      const text = directive.words.map((word) => word.value).join(' ');
      this.appendDirectiveToBlock(frame, directive, text, {
        kind: 'entry',
        ...(frame.spec && { spec: frame.spec }),
      });
      return false;
    }
    const spec = lookUpKeyword(frame.table, keyword, this.release);
    if (!spec) {
      const reason = `Keepalived has no keyword with this name ${describeBlockPath(frame.keywords.join('/'))} and ignores the line.`;
      this.appendDirectiveToBlock(frame, directive, keyword, { verdict: { kind: 'unknown', reason } });
      if (this.insideUnknown === 0 && this.diagnostics.length < findingsPerStage) {
        const suggests = ++this.unknownKeywords <= maxKeywordsWithSuggestions;
        this.diagnostics.push(reportUnknownKeyword({ directive, ...frame, release: this.release, suggests }));
      }
      return true;
    }
    this.addKeywordLineToBlock(frame, directive, spec);
    return false;
  }

  /** Handles a block without an opening brace. Keepalived logs the missing brace and continues inside the block. */
  private handleMissingOpeningBrace(directive: Directive): void {
    const { frame } = this;
    frame.awaitsBrace = false;
    if (this.stack.length === 2 && isBlockSkippedByVrrpProcess(frame)) frame.leftByVrrp = true;
    const isSkipped = frame.skipped !== undefined && frame.spec?.keyword !== 'group';
    const previousBlock = isSkipped ? this.findPreviousBlockWithSameKeyword(frame) : undefined;
    this.diagnostics.push(reportMissingOpeningBrace(directive, frame, previousBlock?.path));
    if (isSkipped) this.mergeInvalidBlockIntoPreviousBlock(directive, frame, previousBlock);
  }

  private findPreviousBlockWithSameKeyword({ spec }: OpenBlock): BoundDirective | undefined {
    return this.stack
      .at(-2)
      ?.children.findLast((bound) => bound.directive.words[0].value === spec?.keyword && !bound.verdict);
  }

  /**
   * Handles a block that has an invalid first line and no opening brace, such as a virtual_server with a wrong address.
   * Keepalived cannot skip a block without that brace. Instead, it adds the block's lines to the previous block of the
   * same kind (measured with 2.2.7).
   */
  private mergeInvalidBlockIntoPreviousBlock(
    directive: Directive,
    skipped: OpenBlock,
    previousBlock: BoundDirective | undefined,
  ): void {
    const { skipped: _, ...frame } = skipped;
    if (previousBlock)
      this.stack.splice(-1, 1, {
        ...frame,
        path: previousBlock.path,
        children: previousBlock.children as BoundDirective[],
      });
    else if (isVirtualOrRealServerKeyword(frame.spec))
      // Keepalived crashes if the first virtual_server, or the first real_server of a virtual_server, has an invalid
      // address and no opening brace. It tries to add the following lines to a previous server, but none exists. So
      // tell the user that this configuration crashes Keepalived.
      this.diagnostics.push(reportCrashOnMalformedServer(directive, frame.spec?.keyword ?? ''));
    else this.stack.splice(-1, 1, frame);
  }

  private addKeywordLineToBlock(frame: OpenBlock, directive: Directive, spec: DirectiveSpec): void {
    const skipped = this.findReasonToSkipBlock(directive, spec);
    const argumentCount =
      spec.body === 'nothing' ? directive.words.length - 1 : getBlockArguments(directive).length;
    const labelWords = spec.body === 'nothing' ? [spec.keyword] : directive.words.map((word) => word.value);
    const children: BoundDirective[] = [];
    // Do not report a missing value for a script line with an unclosed quote. Keepalived does not exit in that case,
    // and only drops the script.
    const hasUnclosedQuote = spec.type === 'script' && directive.unterminatedQuote !== undefined;
    const lacksWord = argumentCount < spec.minArgs && !hasUnclosedQuote;
    const reason = skipped ?? (lacksWord ? describeMissingValueEffect(this.release) : undefined);
    const verdict = reason === undefined ? {} : { verdict: { kind: 'ignored', reason } as const };
    const bound = this.appendDirectiveToBlock(frame, directive, labelWords.join(' '), {
      spec,
      children,
      ...verdict,
    });
    if (skipped === undefined && lacksWord)
      this.diagnostics.push(reportMissingValue(directive, spec.keyword, this.release, spec.args));
    if (spec.body === 'nothing') {
      const surplus = reportSecondKeywordOnLine(directive, spec, frame.table, this.release);
      if (surplus) this.diagnostics.push(surplus);
      return;
    }
    const [name] = getBlockArguments(directive);
    if (name && spec.args === undefined) this.diagnostics.push(reportWordBeforeBrace(spec, name));
    this.stack.push({
      table: spec.children ?? [],
      body: spec.body,
      spec,
      path: bound.path,
      keywords: bound.keywords,
      children,
      awaitsBrace: true,
      ...(skipped !== undefined && { skipped, endsParent: spec.keyword === 'group' }),
    });
  }

  private appendDirectiveToBlock(
    frame: OpenBlock,
    directive: Directive,
    label: string,
    rest: Partial<Pick<BoundDirective, 'kind' | 'spec' | 'children' | 'verdict'>>,
  ): BoundDirective {
    const keywords = rest.kind === 'entry' ? frame.keywords : [...frame.keywords, directive.words[0].value];
    const path = frame.path === '' ? label : `${frame.path}/${label}`;
    const bound: BoundDirective = { directive, kind: 'keyword', path, keywords, children: [], ...rest };
    frame.children.push(bound);
    return bound;
  }

  private handleOpeningBrace(block: Block, lineBeforeBrace: Directive | undefined): void {
    const { frame } = this;
    if (frame.awaitsBrace) {
      frame.awaitsBrace = false;
      frame.block = block;
    } else if (frame.skipped !== undefined) {
      // Keepalived is skipping the current block, so skip this nested block too, up to its matching }.
      this.stack.push({ ...frame, block, endsParent: false });
    } else if (lineBeforeBrace) {
      frame.firstLineWithUnexpectedBrace ??= lineBeforeBrace;
      if (frame.spec?.keyword === 'track_interface')
        this.diagnostics.push(reportStrayBraceInInterfaceList(block, frame.path));
    }
  }

  private handleClosingBrace(block: Block | undefined): void {
    const { frame } = this;
    if (this.stack.length === 1) return;
    if (frame.block !== block && frame.firstLineWithUnexpectedBrace)
      this.diagnostics.push(reportBlockThatEndsTooEarly(frame, frame.firstLineWithUnexpectedBrace, block));
    this.stack.pop();
    if (frame.endsParent) this.stack.pop();
    if (!isBlockSkippedByVrrpProcess(this.stack[1] ?? frame)) return;
    // Remember that a malformed block, such as a virtual_server, ends at this brace for Keepalived's VRRP process. That
    // process reads any later vrrp_instance as a top-level block.
    const outermost = this.stack[1];
    if (outermost && block !== undefined && outermost.block === block) outermost.leftByVrrp = true;
    const continues = !outermost && frame.block !== block && !frame.leftByVrrp;
    if (continues && frame.skipped === undefined)
      this.stack.push({ ...frame, skipped: blockAlreadyClosedReason });
  }

  /** Returns the reason why Keepalived skips a whole block, or undefined if it reads the block. */
  private findReasonToSkipBlock(directive: Directive, spec: DirectiveSpec): string | undefined {
    if (spec.keyword === 'group') return this.rejectSecondListOfGroupMembers(directive);
    if (isVirtualOrRealServerKeyword(spec)) {
      const problem = findErrorInLvsServerAddress(directive);
      if (problem !== undefined)
        this.diagnostics.push(reportSkippedVirtualOrRealServer(directive, spec.keyword, problem));
      return problem;
    }
    if (spec.keyword !== 'vrrp_instance' && spec.keyword !== 'vrrp_sync_group') return undefined;
    const [name, surplus] = getBlockArguments(directive);
    if (!name || surplus) {
      const problem = `${spec.keyword} ${name ? 'with more than one' : 'without a'} name is skipped as a whole`;
      this.diagnostics.push(reportInvalidBlockName(directive, spec.keyword, `a ${problem}`));
      return `A ${problem}.`;
    }
    const key = `${spec.keyword} ${name.value}`;
    const earlier = this.names.get(key);
    if (!earlier) {
      this.names.set(key, directive);
      return undefined;
    }
    this.diagnostics.push(reportDuplicateBlockName(directive, earlier, key));
    return `A second ${spec.keyword} of the name ${name.value} is skipped as a whole.`;
  }

  /**
   * Reports a second `group { }` list of instances in a block such as vrrp_sync_group. Keepalived skips that list and
   * the rest of the surrounding block.
   */
  private rejectSecondListOfGroupMembers(directive: Directive): string | undefined {
    const { children, path } = this.frame;
    const earlier = children.find(
      (child) => child.directive.words[0].value === 'group' && child.children.length > 0,
    );
    if (!earlier) return undefined;
    this.diagnostics.push(reportSecondMemberListOfSyncGroup(directive, earlier.directive, path));
    return 'A second group block is skipped as a whole.';
  }
}

/**
 * Returns the words between a block's keyword and its {, such as the name of an instance. A final "{" in quotes is left
 * out, because Keepalived treats it as the opening brace (measured with 2.2.7).
 */
function getBlockArguments({ words }: Directive): readonly Word[] {
  return words.at(-1)?.value === '{' ? words.slice(1, -1) : words.slice(1);
}

/** The explanation that the user sees for a line of keepalived.conf that starts with a quoted closing brace. */
const quotedClosingBraceReason =
  'Keepalived treats a } as the end of the block even in quotes, and ignores the rest of that line.';

const blockAlreadyClosedReason = 'The block of an unknown keyword has already closed this block.';
