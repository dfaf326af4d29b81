import type { Block, ConfigurationAst, Directive, Statement, Word } from '../../../grammar/ast/nodes.ts';
import { lookUpKeyword, rootTable } from '../../../grammar/directives/index.ts';
import type { DirectiveSpec } from '../../../grammar/directives/spec.ts';
import { type Diagnostic, findingsPerStage, type Reported } from '../../../grammar/source/diagnostic.ts';
import type { Release } from '../../../grammar/source/release.ts';
import type { BoundDirective } from './bound-directive.ts';
import { findErrorInLvsServerAddress } from './ip-address.ts';
import {
  describeMissingValueEffect,
  reportBlockThatEndsTooEarly,
  reportCrashOnMalformedServer,
  reportDuplicateBlockName,
  reportInvalidBlockName,
  reportMissingOpeningBrace,
  reportMissingValue,
  reportSecondKeywordOnLine,
  reportSecondMemberListOfSyncGroup,
  reportSkippedVirtualOrRealServer,
  reportStrayBraceInInterfaceList,
  reportUnknownKeyword,
  reportWordBeforeBrace,
} from './keyword-messages.ts';
import { describeBlockPath } from './misplaced-blocks.ts';
import {
  isBlockSkippedByVrrpProcess,
  isReadByVrrpProcess,
  isVirtualOrRealServerKeyword,
  type OpenBlock,
} from './open-block.ts';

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
      this.appendLine(directive, keyword, { verdict: { kind: 'ignored', reason: frame.skipped } });
      return false;
    }
    // Keepalived treats a quoted closing brace like an unquoted one, so end the current block here. In a list such as
    // virtual_ipaddress, the quoted brace must be the only word on its line (measured with 2.2.7).
    if (keyword === '}' && (frame.body === 'block' || directive.words.length === 1)) {
      this.appendLine(directive, keyword, { verdict: { kind: 'ignored', reason: quotedClosingBraceReason } });
      this.handleClosingBrace(undefined);
      return false;
    }
    if (frame.body !== 'block') {
      const text = directive.words.map((word) => word.value).join(' ');
      this.appendLine(directive, text, { kind: 'entry', ...(frame.spec && { spec: frame.spec }) });
      return false;
    }
    const spec = lookUpKeyword(frame.table, keyword, this.release);
    if (!spec) {
      const reason = `Keepalived has no keyword with this name ${describeBlockPath(frame.keywords.join('/'))} and ignores the line.`;
      this.appendLine(directive, keyword, { verdict: { kind: 'unknown', reason } });
      if (this.insideUnknown === 0 && this.diagnostics.length < findingsPerStage) {
        const suggests = ++this.unknownKeywords <= maxKeywordsWithSuggestions;
        this.diagnostics.push(reportUnknownKeyword({ directive, ...frame, release: this.release, suggests }));
      }
      return true;
    }
    this.addKeywordLine(directive, spec);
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

  private addKeywordLine(directive: Directive, spec: DirectiveSpec): void {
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
    const bound = this.appendLine(directive, labelWords.join(' '), { spec, children, ...verdict });
    if (skipped === undefined && lacksWord)
      this.diagnostics.push(reportMissingValue(directive, spec.keyword, this.release, spec.args));
    if (spec.body === 'nothing') {
      const surplus = reportSecondKeywordOnLine(directive, spec, this.frame.table, this.release);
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

  private appendLine(
    directive: Directive,
    label: string,
    rest: Partial<Pick<BoundDirective, 'kind' | 'spec' | 'children' | 'verdict'>>,
  ): BoundDirective {
    const { frame } = this;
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
