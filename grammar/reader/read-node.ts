import { type Diagnostic, type Reported, report, type Span } from '../source/diagnostic.ts';
import { defaultRelease, isReleaseAtLeast, type Release } from '../source/release.ts';
import {
  expandConfigVariables,
  isSeqOrLstLoop,
  type LoopIteration,
  parseSeqOrLstLoop,
  parseVariableDefinition,
  reportRecursiveDefinition,
} from './definitions.ts';
import {
  type FileCursor,
  isSyntaxSupportedByRelease,
  reportUnsupportedSyntax,
  type SyntaxFeature,
  splitAtBracesLikeOldKeepalived,
  splitAtFirstBrace,
  stripComment,
} from './file-lines.ts';
import { reportUnreadableBytes } from './file-remarks.ts';
import { readerFindings } from './findings.ts';
import {
  canReadIncludedFileTwice,
  doesKeepalivedDeferIncludesInSeqLoop,
  isInclude,
  openInclude,
  openMainFile,
  type ReadRequest,
  reportIncludeReadTwice,
  warnOfReversedIncludeOrder,
} from './includes.ts';
import {
  getSourceSpan,
  type LogicalText,
  limits,
  type ReaderLine,
  sliceTextKeepingPositions,
  type TextWithPositions,
} from './logical-text.ts';
import { getDirectoryOnClusterNode, getParentDirectory } from './paths.ts';

/** The configuration of one node after includes, `@id` conditions, definitions and loops have been processed. */
export interface NodeText {
  readonly logical: LogicalText;
  readonly readerLines: readonly ReaderLine[];
  /** The text of every file that was read, by file name. */
  readonly sources: ReadonlyMap<string, string>;
}

/**
 * A source of input lines: an open file, or a stack of pending lines, such as the lines that a `~SEQ` loop generates.
 */
type LineSource = OpenFile | { readonly queue: QueuedLine[] };

interface OpenFile {
  readonly cursor: FileCursor;
  /** The chain of includes that leads to this file, from the main file to this file itself. */
  readonly includeChain: readonly string[];
  /**
   * True for the second reading of a file. Keepalived 2.2 reads an included file twice if `include` is not the first
   * word of its line.
   */
  readonly isDuplicateInclude: boolean;
}

interface QueuedLine {
  readonly line: TextWithPositions;
  /** The values that the variables of a `~SEQ` or `~LST` loop have in the iteration that produced this line. */
  readonly round?: LoopIteration;
  /** True if the line is part of the value of a `$NAME` definition that has several lines. */
  readonly ofDefinition?: true;
}

/**
 * The top-level keywords that Keepalived parses only once, in its parent process. All other parts of keepalived.conf
 * are parsed again by a child process.
 * This matters for the escapes `\#` and `\!`. They work in global_defs, for example. In a vrrp_instance, the first pass
 * removes the backslash, so the second pass sees the start of a comment.
 */
export const readByParentOnly = new Set([
  'global_defs',
  'net_namespace',
  'net_namespace_ipvs',
  'instance',
  'use_pid_dir',
]);

/**
 * Preprocesses the keepalived.conf of one node as Keepalived does. It removes comments, applies `@id` conditions,
 * expands `$NAME` definitions and loops, reads included files, and puts each brace on its own line.
 * Bad input, such as a file that is too large, produces an error diagnostic instead of an exception.
 */
export function preprocessNodeConfiguration(request: ReadRequest): Reported<NodeText> {
  return new LineReader(request).readAllLines();
}

class LineReader {
  private readonly request: ReadRequest;
  private readonly release: Release;
  private readonly diagnostics: Diagnostic[] = [];
  private readonly output: TextWithPositions[] = [];
  private readonly readerLines: ReaderLine[] = [];
  private readonly sources = new Map<string, string>();
  private readonly definitions = new Map<string, readonly string[]>();
  private readonly lineSources: LineSource[] = [];
  /** The file from which the reader most recently took a line. */
  private file: OpenFile | undefined;
  /** True if `include` was the first word of the current line as it was written. False for `@lb1 include x.conf`. */
  private wasIncludeFirstWord = false;
  private readonly reportedKeys = new Set<string>();
  private unfinishedDefinition: { readonly name: string; readonly lines: string[] } | undefined;
  private rootKeyword = '';
  private depth = 0;
  private characters = 0;
  /** The number of configuration files opened so far, including those that are already closed. */
  private openedFileCount = 0;
  private finishedFileCount = 0;
  private expandedLines = 0;
  private stopped = false;

  constructor(request: ReadRequest) {
    this.request = request;
    this.release = request.release ?? defaultRelease;
  }

  readAllLines(): Reported<NodeText> {
    const main = openMainFile(this.request.path, this.request.files, this.release);
    this.diagnostics.push(...main.diagnostics);
    if (main.value) this.queueFilesForReading([main.value], false);
    for (let line = this.readNextLine(); line !== undefined; line = this.readNextLine())
      this.processLine(line);
    this.finishMultilineDefinition();
    const value = {
      logical: { text: this.output.map(({ text }) => `${text}\n`).join(''), lines: this.output },
      readerLines: this.readerLines,
      sources: this.sources,
    };
    return { value, diagnostics: this.diagnostics };
  }

  /**
   * Schedules files to be read next, such as the files of an include line.
   * There is one exception since Keepalived 2.1. If the include line is inside a loop or a multi-line definition, the
   * files are read only after that loop or definition has ended.
   */
  private queueFilesForReading(openedFiles: readonly FileCursor[], isDuplicateInclude: boolean): void {
    const isReadLater = (lineSource: LineSource) =>
      'cursor' in lineSource && (isDuplicateInclude || !lineSource.isDuplicateInclude);
    for (const cursor of [...openedFiles].reverse()) {
      this.sources.set(cursor.name, cursor.text);
      const open = [...(this.file?.includeChain ?? []), cursor.name];
      const defersIncludes = doesKeepalivedDeferIncludesInSeqLoop(this.release);
      const place = defersIncludes
        ? this.lineSources.findLastIndex(isReadLater) + 1
        : this.lineSources.length;
      this.lineSources.splice(place, 0, { cursor, includeChain: open, isDuplicateInclude });
      this.openedFileCount++;
    }
  }

  /** Returns the next input line without its comment, or undefined at the end of the input. */
  private readNextLine(): TextWithPositions | undefined {
    while (!this.stopped) {
      const lineSource = this.lineSources.at(-1);
      if (!lineSource) return undefined;
      const line =
        'cursor' in lineSource
          ? this.readFileLine(lineSource)
          : this.prepareQueuedLineForParsing(lineSource.queue.pop());
      if (line) return line;
      if ('cursor' in lineSource) this.finishedFileCount++;
      this.lineSources.pop();
    }
    return undefined;
  }

  private prepareQueuedLineForParsing(queuedLine: QueuedLine | undefined): TextWithPositions | undefined {
    if (queuedLine?.ofDefinition) this.wasIncludeFirstWord = isInclude(queuedLine.line.text);
    for (const { name, value } of queuedLine?.round ?? []) this.definitions.set(name, [value]);
    return queuedLine?.line;
  }

  private readFileLine(file: OpenFile): TextWithPositions | undefined {
    const rawLine = file.cursor.next();
    if (!rawLine) return undefined;
    const { line, remark } = stripComment(rawLine, this.release);
    if (remark) this.diagnostics.push(remark);
    this.file = file;
    const root = this.depth === 0 ? (/^[^ \t{]*/.exec(line.text)?.[0] ?? '') : this.rootKeyword;
    // Keepalived 2.2 and later strip comments from most lines twice: in the parent process, and again in a child
    // process. Do the same here, because the second pass cuts the line at an escaped `\#`.
    const isStrippedOnce = !isReleaseAtLeast(this.release, '2.2.0') || readByParentOnly.has(root);
    const stripped = isStrippedOnce ? line : stripComment(line, this.release).line;
    this.addDiagnosticUnlessDuplicate(reportUnreadableBytes(rawLine, stripped), file.cursor.name);
    this.wasIncludeFirstWord = isInclude(stripped.text);
    return stripped;
  }

  private processLine(line: TextWithPositions): void {
    if (this.unfinishedDefinition) {
      this.appendToMultilineDefinition(line);
      return;
    }
    let current = line;
    // Replace each `$NAME` by its value. Repeat until the line no longer changes, because a value may contain another
    // `$NAME`.
    for (let round = 0; round < limits.nestedIncludes; round++) {
      // A line of keepalived.conf can start with a preprocessor instruction, such as the host condition `@lb1`. Before
      // Keepalived 2.4, an instruction also works if it comes from the value of a variable. So for those releases, look
      // for instructions again each time the line's variables have been expanded.
      if (round === 0 || !isReleaseAtLeast(this.release, '2.4.0')) {
        const conditional = this.evaluateHostCondition(current);
        if (!conditional) return;
        current = conditional;
        if (
          current.text === '' ||
          this.tryParseAndStoreDefinition(current) ||
          this.tryExpandSeqOrLstLoop(current)
        )
          return;
      }
      if (!current.text.includes('$') || !isSyntaxSupportedByRelease(this.release, 'definition')) break;
      const { line: expanded, following, diagnostics } = this.expandVariables(current);
      this.diagnostics.push(...diagnostics);
      if (diagnostics.some((diagnostic) => diagnostic.severity === 'error')) this.stopped = true;
      if (following.length > 0) {
        this.enforceExpansionLimits(following.length, line);
        const queue = [...following].reverse().map((line) => ({ line, ofDefinition: true }) as const);
        this.lineSources.push({ queue });
        this.wasIncludeFirstWord = isInclude(expanded.text);
      }
      const changed = expanded.text !== current.text;
      current = changed ? stripComment(expanded, this.release).line : expanded;
      if (!changed || current.text === '') break;
    }
    if (current.text === '' || this.tryProcessIncludeLine(current)) return;
    this.addLineToParserInput(current);
  }

  private expandVariables(line: TextWithPositions) {
    return expandConfigVariables(line, {
      definitions: this.definitions,
      release: this.release,
      configId: this.request.configId,
      directory: getDirectoryOnClusterNode(this.request.path, this.getCurrentFileName()),
    });
  }

  /**
   * Returns the name of the most recently opened file, even if no line of it has been read yet. Keepalived resolves
   * relative includes from the directory of that file.
   */
  private getCurrentFileName(): string {
    const file = this.lineSources.findLast((lineSource) => 'cursor' in lineSource);
    return file?.cursor.name ?? this.request.path;
  }

  /** Removes the `@id` condition from a line. Returns undefined if the condition is false for this node. */
  private evaluateHostCondition(line: TextWithPositions): TextWithPositions | undefined {
    const match = /^@(\^?)([^ \t]*)[ \t]*/.exec(line.text);
    if (!match || !this.checkKeepalivedSupportsSyntax('condition', line)) return line;
    const isSupported = match[1] !== '^' || this.checkKeepalivedSupportsSyntax('exclusion', line);
    const effective = (match[2] === this.request.configId) !== (match[1] === '^');
    const rest = sliceTextKeepingPositions(line, match[0].length);
    if (isSupported && effective && rest.text !== '') return rest;
    this.recordPreprocessorLine('condition', `@${match[1]}${match[2]}`, false, line);
    return undefined;
  }

  private tryParseAndStoreDefinition(line: TextWithPositions): boolean {
    const definition = parseVariableDefinition(line.text);
    if (!definition || !this.checkKeepalivedSupportsSyntax('definition', line)) return false;
    const { name, value } = definition;
    this.recordPreprocessorLine('definition', `$${name}`, true, line);
    if (value.endsWith('\\')) this.unfinishedDefinition = { name, lines: [value.slice(0, -1).trim()] };
    else this.definitions.set(name, [value]);
    return true;
  }

  /** Adds a line to the current multi-line definition. A line without a final backslash ends the definition. */
  private appendToMultilineDefinition(line: TextWithPositions): void {
    const { text } = line;
    const continues = text.endsWith('\\');
    this.unfinishedDefinition?.lines.push((continues ? text.slice(0, -1) : text).trim());
    if (!continues) this.finishMultilineDefinition();
  }

  private finishMultilineDefinition(): void {
    if (!this.unfinishedDefinition) return;
    const { name, lines } = this.unfinishedDefinition;
    this.definitions.set(
      name,
      lines.filter((text) => text !== ''),
    );
    this.unfinishedDefinition = undefined;
  }

  private tryExpandSeqOrLstLoop(line: TextWithPositions): boolean {
    if (!isSeqOrLstLoop(line.text)) return false;
    if (!this.checkKeepalivedSupportsSyntax(line.text.startsWith('~LST') ? 'list' : 'sequence', line))
      return false;
    const close = line.text.indexOf(')') + 1;
    const substituted = this.expandVariables(sliceTextKeepingPositions(line, 0, close));
    const error = substituted.diagnostics.find(({ severity }) => severity === 'error');
    if (error) {
      this.stopWithError(error);
      return true;
    }
    const head = substituted.line.text;
    const parsed = parseSeqOrLstLoop(head + line.text.slice(close));
    if (typeof parsed === 'string') {
      const span = this.recordPreprocessorLine('sequence', '~SEQ', false, line);
      const detail = 'Keepalived logs the line and drops it.';
      this.diagnostics.push(report(readerFindings.badSequence, { summary: parsed, detail, at: span }));
      return true;
    }
    this.enforceExpansionLimits(parsed.rounds.length, line);
    const text = sliceTextKeepingPositions(line, parsed.textStart - head.length + close);
    this.lineSources.push({ queue: [...parsed.rounds].reverse().map((round) => ({ line: text, round })) });
    return true;
  }

  private tryProcessIncludeLine(line: TextWithPositions): boolean {
    if (!isInclude(line.text)) return false;
    if (!/^include[ \t]/.test(line.text) && !this.checkKeepalivedSupportsSyntax('strictInclude', line))
      return false;
    const at = getSourceSpan(line);
    const [directory, open] = [getParentDirectory(this.getCurrentFileName()), this.file?.includeChain ?? []];
    const openFiles = () =>
      openInclude({ ...this.request, release: this.release, text: line.text, at, directory, open });
    const included = openFiles();
    this.diagnostics.push(...included.diagnostics);
    this.readerLines.push({
      kind: 'include',
      label: line.text,
      effective: included.value.length > 0 && !included.isIncomplete,
      span: at,
      ...(included.isAbsentOnNode && { isAbsentOnNode: true }),
    });
    const isTwice = included.value.length > 0 && this.isIncludeReadTwice(included.value, at);
    const secondCursors = isTwice ? openFiles().value : [];
    const isQueued = this.lineSources.some(
      (lineSource) => 'queue' in lineSource && lineSource.queue.length > 0,
    );
    if (included.value.length > 0 && doesKeepalivedDeferIncludesInSeqLoop(this.release) && isQueued)
      this.addDiagnosticUnlessDuplicate(warnOfReversedIncludeOrder(at));
    if (this.openedFileCount + included.value.length + secondCursors.length > limits.includedFiles)
      this.stopAtSizeLimit(
        line,
        `${limits.includedFiles} files are included`,
        'check the pattern, and whether a file is included many times',
      );
    else {
      this.queueFilesForReading(included.value, this.file?.isDuplicateInclude ?? false);
      this.queueFilesForReading(secondCursors, true);
    }
    return true;
  }

  /**
   * True if Keepalived reads the files of the current include line twice. Keepalived 2.2 does so if `include` is not
   * the first word of the line, except in a few blocks such as global_defs.
   * As a side effect, this method adds a warning about such an include line.
   */
  private isIncludeReadTwice(openedFiles: readonly FileCursor[], at: Span): boolean {
    if (this.wasIncludeFirstWord || this.file?.isDuplicateInclude) return false;
    if (this.depth > 0 && readByParentOnly.has(this.rootKeyword)) return false;
    const texts = openedFiles.map((cursor) => cursor.text);
    this.addDiagnosticUnlessDuplicate(reportIncludeReadTwice(this.release, texts, at));
    return canReadIncludedFileTwice(this.release);
  }

  /** Adds a diagnostic unless it was already added. Otherwise a `~SEQ` loop would repeat it in every iteration. */
  private addDiagnosticUnlessDuplicate(
    diagnostic: Diagnostic | undefined,
    key = JSON.stringify(diagnostic?.at),
  ): void {
    if (!diagnostic || this.reportedKeys.has(diagnostic.code + key)) return;
    this.diagnostics.push(diagnostic);
    this.reportedKeys.add(diagnostic.code + key);
  }

  /**
   * Passes a preprocessed line on to the parser's input. The parser expects each brace on its own line, so a line such
   * as `track_script { chk }` is split at its first brace.
   */
  private addLineToParserInput(line: TextWithPositions): void {
    const splitLine = isSyntaxSupportedByRelease(this.release, 'oneLineBlock')
      ? splitAtFirstBrace(line)
      : splitAtBracesLikeOldKeepalived(line);
    for (const piece of splitLine.lines) this.appendPreprocessedLine(piece);
    if (splitLine.unsupportedSyntax)
      this.checkKeepalivedSupportsSyntax(splitLine.unsupportedSyntax.form, splitLine.unsupportedSyntax.at);
    // Process the text after the brace next, as if it were a new input line.
    if (splitLine.rest) this.lineSources.push({ queue: [{ line: splitLine.rest }] });
  }

  /** True if the release supports a syntax feature. If it does not, the first use of the feature is reported. */
  private checkKeepalivedSupportsSyntax(syntaxFeature: SyntaxFeature, line: TextWithPositions): boolean {
    const isSupported = isSyntaxSupportedByRelease(this.release, syntaxFeature);
    if (!isSupported)
      this.addDiagnosticUnlessDuplicate(
        reportUnsupportedSyntax(this.release, syntaxFeature, getSourceSpan(line)),
        syntaxFeature,
      );
    return isSupported;
  }

  private appendPreprocessedLine(line: TextWithPositions): void {
    // Skip blank lines. Form feeds, vertical tabs and carriage returns count as spaces, as they do for Keepalived.
    if (/^[ \t\f\v\r]*$/.test(line.text)) return;
    if (line.text === '{') this.depth++;
    else if (line.text === '}') this.depth = Math.max(0, this.depth - 1);
    else if (this.depth === 0) this.rootKeyword = /^\S*/.exec(line.text)?.[0] ?? '';
    this.output.push(line);
    this.characters += line.text.length + 1;
    if (this.depth > limits.nestedBlocks) {
      const summary = `more than ${limits.nestedBlocks} blocks are open here`;
      const help = 'check the braces above this line';
      this.stopWithError(report(readerFindings.nestedTooDeep, { summary, at: getSourceSpan(line), help }));
    }
    const help = 'check whether this is a configuration, and whether a file is included many times';
    if (this.output.length > limits.logicalLines)
      this.stopAtSizeLimit(line, `${limits.logicalLines} lines are read`, help);
    else if (this.characters > limits.logicalCharacters)
      this.stopAtSizeLimit(line, `${limits.logicalCharacters} characters are read`, help);
  }

  /**
   * Adds the lines of a loop or multi-line definition to the total of generated lines. Stops reading with an error if
   * the total is too high.
   * Call this method before the lines are processed, because each of them may generate further lines.
   */
  private enforceExpansionLimits(newLineCount: number, line: TextWithPositions): void {
    this.expandedLines += newLineCount;
    // Estimate how deeply `~SEQ` loops and multi-line variables are nested. Subtract the number of open files,
    // because included files are stored on the same stack as the loops and variables.
    const openFileCount = this.openedFileCount - this.finishedFileCount;
    const isTooDeep = this.lineSources.length - openFileCount > limits.nestedExpansions;
    if (!isTooDeep && this.expandedLines <= limits.expandedLines) return;
    // A `$NAME` definition that refers to itself generates lines endlessly. Report that cause instead of the size
    // limit.
    const cycle = reportRecursiveDefinition(line.text, this.definitions, getSourceSpan(line));
    if (cycle) this.stopWithError(cycle);
    this.stopAtSizeLimit(
      line,
      isTooDeep
        ? `${limits.nestedExpansions} definitions and sequences are nested`
        : `${limits.expandedLines} lines come from definitions and sequences`,
      'check the numbers of ~SEQ, and definitions that contain others several times',
    );
  }

  private stopAtSizeLimit(line: TextWithPositions, limitDescription: string, help: string): void {
    const summary = `the configuration becomes too large here: more than ${limitDescription}`;
    this.stopWithError(report(readerFindings.expansionTooLarge, { summary, at: getSourceSpan(line), help }));
    // After a size limit is exceeded, discard the lines read so far. They are only part of the configuration, and would
    // take seconds to parse.
    this.output.length = 0;
  }

  private stopWithError(error: Diagnostic): void {
    if (!this.stopped) this.diagnostics.push(error);
    this.stopped = true;
  }

  private recordPreprocessorLine(
    kind: ReaderLine['kind'],
    label: string,
    effective: boolean,
    line: TextWithPositions,
  ): Span {
    const span = getSourceSpan(line);
    this.readerLines.push({ kind, label, effective, span });
    return span;
  }
}
