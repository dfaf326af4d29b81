import { type Diagnostic, type Reported, report, type Span } from '../source/diagnostic.ts';
import {
  type FileContent,
  type FileTree,
  remedyForBinaryFile,
  type Unreadable,
} from '../source/file-tree.ts';
import { getOwnProperty } from '../source/own-property.ts';
import { isReleaseAtLeast, type Release } from '../source/release.ts';
import { expandBraces } from './definitions.ts';
import {
  createLineCursor,
  type FileCursor,
  isSyntaxSupportedByRelease,
  reportUnsupportedSyntax,
} from './file-lines.ts';
import { checkWholeFile } from './file-remarks.ts';
import { readerFindings } from './findings.ts';
import { limits } from './logical-text.ts';
import { getParentDirectory, mapRemotePathToLocalCopy, resolvePath } from './paths.ts';

const reasons: Record<Unreadable, string> = {
  missing: 'does not exist',
  directory: 'is a directory',
  forbidden: 'is not readable',
  'link-loop': 'is a loop of symbolic links',
  special: 'is not a regular file, which Keepalived refuses',
  executable: 'is executable, which Keepalived refuses',
  binary: 'is not text: it contains NUL bytes',
  'too-large': 'is too large for a configuration',
};

type UnreadableFile = Exclude<FileContent, { readonly kind: 'text' }>;

function describeUnreadableFile({ kind, mode, link }: UnreadableFile): string {
  if (link !== undefined)
    return `is a link to ${link}, which ${kind === 'missing' ? 'was not copied' : reasons[kind]}`;
  return mode === undefined ? reasons[kind] : `${reasons[kind]}: its mode is ${mode}`;
}

/**
 * Returns advice on how to get a readable copy of a file that kp2pcm cannot read, such as "unpack it". Returns
 * undefined if a new copy would not help, for example because the path is a directory.
 */
function suggestFixForUnreadableFile({ kind, link }: UnreadableFile): string | undefined {
  if (link !== undefined)
    return 'copy the files, not the links (scp -r, rsync -aL); remove a link that is also broken on the node';
  if (kind === 'binary') return remedyForBinaryFile;
  if (kind === 'forbidden') return 'make it readable for kp2pcm (chmod, or a copy), and translate again';
  if (kind === 'link-loop') return 'replace the link with a copy of the file';
  return kind === 'too-large' ? 'replace it with an intact copy' : undefined;
}

/** True if a large file, such as a log given by mistake, is clearly not a configuration. Parsing it would be slow. */
function isLargeNonConfigurationFile(text: string): boolean {
  const start = text.slice(0, limits.charactersWithoutKeyword);
  return (
    text.length > start.length &&
    !/^[ \t]*(?:[#!$@~]|global_defs|vrrp_|virtual_server|static_|include)/m.test(start)
  );
}

/**
 * Opens the main keepalived.conf of a node and returns a cursor over its lines, or an error if the file is unusable.
 */
export function openMainFile(
  path: string,
  files: FileTree,
  release: Release,
): Reported<FileCursor | undefined> {
  const content = files.read(path);
  const name = path === '-' ? '<stdin>' : path;
  const refuseFile = (summary: string, help: string | undefined) => ({
    value: undefined,
    diagnostics: [report(readerFindings.unreadableFile, { summary, help })],
  });
  if (content.kind !== 'text')
    return refuseFile(
      `${name} ${describeUnreadableFile(content)}`,
      content.remedy ?? suggestFixForUnreadableFile(content),
    );
  if (isLargeNonConfigurationFile(content.text))
    return refuseFile(
      `${name} is not a configuration: it has ${content.text.length} characters, and its beginning contains no keyword`,
      'give the keepalived.conf of the node',
    );
  const linkWarnings =
    content.link === undefined ? [] : [reportIncludeOutsideInputFiles(content.link, undefined, name)];
  const diagnostics = [...linkWarnings, ...checkWholeFile(name, content, release)];
  return { value: createLineCursor(name, content, release), diagnostics };
}

/**
 * Selects where kp2pcm looks for a file that an include line names by its absolute path:
 * - `own-tree`: in the files copied from the node. The directory of keepalived.conf stands for /etc/keepalived.
 * - `this-machine`: at that path on the machine where kp2pcm runs, which may not be the node.
 */
export type AbsoluteIncludes = 'own-tree' | 'this-machine';

/** What the node has said about files that its copy lacks. The paths are those of the copy. */
export interface IncludesOnNode {
  /** The paths and wildcards for which the node has no file either. */
  readonly absent: ReadonlySet<string>;
  readonly notCopied: ReadonlySet<string>;
}

export interface ReadRequest {
  readonly path: string;
  /** The name of the node, which is compared with the id in `@id` conditions. */
  readonly configId: string;
  readonly files: FileTree;
  /** The Keepalived release whose way of reading files kp2pcm imitates. The default is 2.2. */
  readonly release?: Release;
  /** How absolute include paths are resolved. If this setting is absent, such paths are opened exactly as written. */
  readonly absoluteIncludes?: AbsoluteIncludes;
  readonly onNode?: IncludesOnNode;
}

interface IncludeRequest extends ReadRequest {
  readonly release: Release;
  /** The whole include line, such as `include conf.d/*.conf`. */
  readonly text: string;
  readonly at: Span;
  /** The directory of the file that contains the include line. */
  readonly directory: string;
  /** The names of the files that are currently being read, outermost first. */
  readonly open: readonly string[];
}

interface OpenedInclude extends Reported<readonly FileCursor[]> {
  /** True if there is no file to read, and the node has none either. */
  readonly isAbsentOnNode: boolean;
  /** True if the node reads a file that the copy lacks. */
  readonly isIncomplete: boolean;
}

const includeLine = /^(include[rmwba]?)[ \t]+(.*)$/s;

export function isInclude(line: string): boolean {
  return includeLine.test(line);
}

/**
 * Opens the files that an include line names. As in Keepalived, the whole rest of the line is the pattern, including
 * any quotes and spaces.
 */
export function openInclude(request: IncludeRequest): OpenedInclude {
  const { at, files, open, release, onNode } = request;
  const [, keyword = 'include', pattern = ''] = includeLine.exec(request.text) ?? [];
  const isInCopiedFiles = request.absoluteIncludes === 'own-tree' && pattern.startsWith('/');
  const path = isInCopiedFiles
    ? mapRemotePathToLocalCopy(request.path, pattern)
    : resolvePath(request.directory, pattern);
  const isOnThisMachine = request.absoluteIncludes === 'this-machine' && pattern.startsWith('/');
  const wildcard = /[*?[{]/.test(pattern);
  // Before 1.3.8, braces are ordinary characters in an include pattern.
  const glob = isSyntaxSupportedByRelease(release, 'includeBraces') ? path : path.replace(/[{}]/g, '\\$&');
  const paths = wildcard ? files.match(glob) : [path];
  const diagnostics: Diagnostic[] = [];
  const globFailure = wildcard ? classifyGlobFailure(glob, paths, files) : undefined;
  const isAbsentOnNode =
    onNode?.absent.has(glob) === true && paths.every((found) => files.read(found).kind === 'missing');
  let isIncomplete = false;
  if (globFailure && ((paths.length === 0 && !isAbsentOnNode) || isFatalIncludeProblem(keyword, globFailure)))
    diagnostics.push(reportUnmatchedIncludePattern(keyword, pattern, globFailure, at));
  if (isOnThisMachine && paths.some((found) => files.read(found).kind !== 'missing'))
    diagnostics.push(reportIncludeOutsideInputFiles(pattern, at));
  if (glob !== path) diagnostics.push(reportUnsupportedSyntax(release, 'includeBraces', at));
  const cursors: FileCursor[] = [];
  for (const found of paths) {
    if (open.includes(found) || open.length >= limits.nestedIncludes) {
      diagnostics.push(
        open.includes(found) ? reportIncludeLoop(found, at) : reportTooDeeplyNestedIncludes(at),
      );
      continue;
    }
    const content = files.read(found);
    if (content.kind === 'text') {
      cursors.push(createLineCursor(found, content, release));
      if (content.link !== undefined)
        diagnostics.push(reportIncludeOutsideInputFiles(content.link, at, found));
      diagnostics.push(...checkWholeFile(found, content, release));
    } else if (content.kind === 'missing' && onNode?.notCopied.has(found)) {
      isIncomplete = true;
      diagnostics.push(reportIncludeNotCopied(found, at));
    } else if (isAbsentOnNode && !isFatalIncludeProblem(keyword, 'missing'))
      diagnostics.push(reportIncludeAbsentOnNode(found, at));
    else diagnostics.push(reportUnreadableInclude(keyword, found, content, at));
  }
  const value = diagnostics.some(({ severity }) => severity === 'error') ? [] : cursors;
  return { value, diagnostics, isAbsentOnNode, isIncomplete };
}

function reportIncludeNotCopied(path: string, at: Span): Diagnostic {
  return report(readerFindings.includeNotRead, {
    summary: `the included file ${path} is on the node, but was not copied`,
    detail: 'Its content is missing from the translation.',
    at,
    help: 'kp2pcm collect gives the reason (KP629): correct that on the node, and collect again',
  });
}

function reportIncludeAbsentOnNode(path: string, at: Span): Diagnostic {
  return report(readerFindings.includeAbsentOnNode, {
    summary: `the included file ${path} does not exist on the node`,
    detail: 'Keepalived logs a message and continues without it.',
    at,
    help: 'restore the file on the node or remove the include line, and collect again',
  });
}

type GlobFailure = 'no-match' | 'missing' | 'alternative';

/**
 * Returns the reason why an include pattern fails, or undefined on success. The first reason that applies is returned:
 * - `alternative`: one choice in braces does not exist, such as b.conf in `{a,b}.conf`
 * - `missing`: a pattern without braces names a file or directory that does not exist, such as conf.d in `conf.d/*`
 * - `no-match`: the pattern matches no file
 * These cases were measured with Keepalived 2.2.7.
 */
function classifyGlobFailure(
  pattern: string,
  paths: readonly string[],
  files: FileTree,
): GlobFailure | undefined {
  const alternatives = expandBraces(pattern);
  const isMissingPath = (path: string): boolean => {
    const wildcardOffset = path.search(/[*?[]/);
    const literalPath = wildcardOffset < 0 ? path : getParentDirectory(path.slice(0, wildcardOffset));
    return literalPath !== '' && files.read(literalPath).kind === 'missing';
  };
  if (alternatives.length > 1 && alternatives.some(isMissingPath)) return 'alternative';
  if (paths.length > 0) return undefined;
  return alternatives.length === 1 && isMissingPath(pattern) ? 'missing' : 'no-match';
}

/**
 * True if a problem with an included file makes Keepalived exit. Plain `include` never exits, but its variants do:
 * - includer: if the file is unreadable
 * - includem: if the file is unreadable or missing
 * - includew: if the file is unreadable or missing, or if a wildcard matches nothing
 * - includeb: if the file is unreadable, or if an alternative in braces is missing
 * - includea: in all these cases
 */
function isFatalIncludeProblem(keyword: string, kind: Unreadable | GlobFailure): boolean {
  const letters = { alternative: /[ba]$/, 'no-match': /[wa]$/, missing: /[mwa]$/ } as const;
  return (getOwnProperty<RegExp>(letters, kind) ?? /[rmwba]$/).test(keyword);
}

function reportUnmatchedIncludePattern(
  keyword: string,
  pattern: string,
  globFailure: GlobFailure,
  at: Span,
): Diagnostic {
  const isStrict = isFatalIncludeProblem(keyword, globFailure);
  const isAlternativeMissing = isStrict && globFailure === 'alternative';
  const summary = isAlternativeMissing
    ? `an alternative of ${pattern} does not exist`
    : `no file matches ${pattern}`;
  if (isStrict) return reportFatalIncludeProblem(keyword, summary, at);
  const detail =
    globFailure === 'no-match'
      ? 'Keepalived continues without logging it.'
      : 'Keepalived logs a message and continues.';
  return report(readerFindings.includeMatchesNothing, { summary, detail, at, help: copyAllFilesAdvice });
}

function reportFatalIncludeProblem(keyword: string, summary: string, at: Span): Diagnostic {
  const detail = `${keyword} makes Keepalived exit.`;
  return report(readerFindings.strictIncludeFails, { summary, detail, at });
}

const copyAllFilesAdvice =
  "run kp2pcm collect HOST..., or copy the node's whole /etc/keepalived to NODE/etc/keepalived, " +
  'copy other included files to their paths below NODE, and give the directories: kp2pcm lb1/ lb2/';

function reportIncludeOutsideInputFiles(pattern: string, at: Span | undefined, link?: string): Diagnostic {
  return report(readerFindings.includeFromThisMachine, {
    summary: `${pattern} is read on the machine where kp2pcm runs`,
    detail: 'Another node may have other files there.',
    at,
    notes: link === undefined ? [] : [{ text: `${link} is a link to it` }],
    help: copyAllFilesAdvice,
  });
}

function reportUnreadableInclude(
  keyword: string,
  path: string,
  content: UnreadableFile,
  at: Span,
): Diagnostic {
  const summary = `the included file ${path} ${describeUnreadableFile(content)}`;
  const help = suggestFixForUnreadableFile(content);
  if (help !== undefined) return report(readerFindings.includeForbidden, { summary, at, help });
  if (isFatalIncludeProblem(keyword, content.kind)) return reportFatalIncludeProblem(keyword, summary, at);
  return report(readerFindings.includeNotRead, {
    summary,
    detail:
      'Keepalived logs a message and continues. If the file exists in production, its content is missing from the translation.',
    at,
    help: copyAllFilesAdvice,
  });
}

function reportTooDeeplyNestedIncludes(at: Span): Diagnostic {
  return report(readerFindings.expansionTooLarge, {
    summary: `includes are nested too deeply here: ${limits.nestedIncludes} files are open already`,
    detail: 'This is a limit of kp2pcm.',
    at,
    help: 'include the files from the main file, and check that no symbolic link leads back to an open file',
  });
}

function reportIncludeLoop(path: string, at: Span): Diagnostic {
  return report(readerFindings.includeLoop, {
    summary: `${path} includes itself`,
    detail: 'Keepalived reads it again and again until it runs out of file descriptors.',
    at,
    help: 'remove the include line, or name another file',
  });
}

/**
 * Returns the paths of all files that the given configuration files include. The caller can then tell included files
 * from the main keepalived.conf of a node.
 */
export function includedFiles(files: FileTree, paths: readonly string[]): ReadonlySet<string> {
  const found = paths.flatMap((path) => {
    const content = files.read(path);
    const lines = content.kind === 'text' ? content.text.split('\n').map((line) => line.trim()) : [];
    return lines.filter(isInclude).flatMap((line) => {
      const pattern = line.replace(/^\S+\s+/, '');
      const inside = pattern.startsWith('/') ? files.match(mapRemotePathToLocalCopy(path, pattern)) : [];
      return [...inside, ...files.match(resolvePath(getParentDirectory(path), pattern))];
    });
  });
  return new Set(found);
}

/**
 * True for Keepalived 2.2.x, which has a bug: it reads an included file twice if `include` is not the first word of its
 * line. For example, `virtual_ipaddress { include vips.conf` followed by a `}` line adds every VIP twice.
 */
export function canReadIncludedFileTwice(release: Release): boolean {
  // Since 2.2.0, Keepalived writes a copy of the configuration for its child processes. That copy contains both the
  // included text and the `include` line, so the children include the file again (measured with 2.2.4, 2.2.7, 2.2.8).
  return isReleaseAtLeast(release, '2.2.0') && !isReleaseAtLeast(release, '2.3.0');
}

export function reportIncludeReadTwice(
  release: Release,
  texts: readonly string[],
  at: Span,
): Diagnostic | undefined {
  if (!isReleaseAtLeast(release, '2.2.0')) return undefined;
  // Check whether an included file has a line that starts with `#`, because Keepalived then crashes when it reads the
  // file for the second time. (It mistakes that comment for one of its internal markers, which also start with `#`.)
  const crashes = texts.some((text) => /^#/m.test(text));
  return report(readerFindings.includeReadTwice, {
    summary: 'an include that is not first on its line is read twice',
    detail: `${describeEffectOfIncludeReadTwice(release)}${crashes ? ' A # at the start of a line of the file makes Keepalived crash.' : ''}`,
    at,
    help: 'put the include on a line of its own',
  });
}

function describeEffectOfIncludeReadTwice(release: Release): string {
  if (canReadIncludedFileTwice(release))
    return 'Keepalived gets every address, route and rule in the file twice.';
  if (isReleaseAtLeast(release, '2.4.0'))
    return 'From 2.3.3 on Keepalived drops the second of two equal addresses.';
  return 'Keepalived 2.3.3 and 2.3.4 never finish reading such a configuration.';
}

/**
 * True if the Keepalived release postpones an `include` inside a `~SEQ` loop until the loop has ended. Releases since
 * 2.1 do so, and then read the included files in reverse order.
 */
export function doesKeepalivedDeferIncludesInSeqLoop(release: Release): boolean {
  return isReleaseAtLeast(release, '2.1.0');
}

export function warnOfReversedIncludeOrder(at: Span): Diagnostic {
  return report(readerFindings.filesInReverse, {
    summary: 'the files of this include are read in reverse order',
    detail:
      'Keepalived opens one file in each repetition, and starts to read only after the last one. ' +
      'It resolves each path from the directory of the previously opened file.',
    at,
    help: 'write one include line for each file, or one with a wildcard',
  });
}
