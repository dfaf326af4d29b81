import { existsSync } from 'node:fs';
import { basename, dirname, join, relative, resolve, sep } from 'node:path';
import { type Diagnostic, report, type Span } from '../../../grammar/source/diagnostic.ts';
import { commandLineFindings } from '../../diagnostics/catalogue.ts';
import { unusedInputFindings } from '../../diagnostics/unused-input-findings.ts';
import { isOutputDirectoryWithoutChecksums } from '../../earlier-releases/directories-without-checksums.ts';
import { checksumsName } from '../../emit/scripts/scripts.ts';
import { getResourceLookupTables } from '../../plan/contents.ts';
import type { Plan } from '../../plan/plan.ts';
import { quoteText } from '../../shell/quote-text.ts';
import { isUnreadableDirectory, listSubdirectories, statIfExists } from '../input/disk-file-tree.ts';
import { splitNodeArgument } from '../input/inputs.ts';
import { translateFiles } from '../input/translate-files.ts';
import { type CommandResult, failWithUsageError, type Session } from '../session.ts';
import { changeRecordedCommand, readRecordedArguments } from './output-directory-origin.ts';
import { loadPreviousPlanIntoSession } from './read-output-directory.ts';
import { hasKp2pcmPlanFile } from './write-output-directory.ts';

/** The result of a search for output directories. Both lists have absolute paths. */
interface FoundDirectories {
  readonly found: readonly string[];
  /** The directories that could not be searched. */
  readonly unreadable: readonly string[];
}

/**
 * Finds all kp2pcm output directories in some directory trees.
 * @param excluded The search skips this directory.
 */
export function findOutputDirectories(tops: readonly string[], excluded?: string): FoundDirectories {
  const [found, unreadable] = [new Set<string>(), new Set<string>()];
  const search = (directory: string): void => {
    const hasFile = (name: string): boolean => statIfExists(join(directory, name)) !== undefined;
    if (
      hasFile(checksumsName) ||
      isOutputDirectoryWithoutChecksums(hasFile, () => hasKp2pcmPlanFile(directory))
    )
      found.add(directory);
    // The top directory of a file system has lost+found, which only root may read.
    else if (basename(directory) !== 'lost+found' && isUnreadableDirectory(directory))
      unreadable.add(directory);
    for (const name of listSubdirectories(directory))
      if (join(directory, name) !== excluded) search(join(directory, name));
  };
  for (const top of tops) search(top);
  return { found: [...found], unreadable: [...unreadable] };
}

export function warnOfUnreadableDirectory(directory: string, cwd: string): Diagnostic {
  return report(unusedInputFindings.directoryNotSearched, {
    summary: `'${formatRelativePath(cwd, directory)}' cannot be searched for output directories: permission is denied`,
    help: 'make it readable, or name only the directories to search',
  });
}

/** Returns a usage error for the first argument that is not a directory, or undefined if all are directories. */
export function rejectNonDirectoryArguments(
  words: readonly string[],
  cwd: string,
): CommandResult | undefined {
  const invalidArgument = words.find(
    (word) => word === '' || !statIfExists(resolve(cwd, word))?.isDirectory(),
  );
  return invalidArgument === undefined
    ? undefined
    : failWithUsageError(commandLineFindings.noOutputDirectory, {
        summary: `'${invalidArgument}' is not a directory`,
      });
}

export function reportNoOutputDirectoryFound(
  words: readonly string[],
  warnings: readonly Diagnostic[],
): CommandResult {
  const { exitCode, diagnostics = [] } = failWithUsageError(commandLineFindings.noOutputDirectory, {
    summary: `there is no output directory of kp2pcm in ${words.map((word) => `'${word}'`).join(' or ')}`,
    help: 'write one first: kp2pcm -o migration lb1.conf lb2.conf',
  });
  return { exitCode, diagnostics: [...warnings, ...diagnostics] };
}

/** Returns a relative path with forward slashes, for use in messages. */
export function formatRelativePath(from: string, path: string): string {
  return relative(from, path).split(sep).join('/') || '.';
}

/**
 * Reconstructs the kp2pcm command that wrote an output directory.
 * The input files and options are read from kp2pcm.sha256. The command's working directory is not recorded there, so
 * this function searches for a directory that has all the input files.
 * @param isAsGood If several directories have the files, the first one whose plan passes this test is taken.
 */
export async function findCommandThatWroteOutputDirectory(
  directory: string,
  session: Session,
  isAsGood?: (plan: Plan) => boolean,
): Promise<Session | CommandResult> {
  const displayPath = formatRelativePath(session.io.cwd, directory);
  const help = `write it again with its files: kp2pcm -o ${quoteText(displayPath)} lb1.conf lb2.conf`;
  const recordedArguments = readRecordedArguments(directory, displayPath);
  if ('problem' in recordedArguments)
    return failWithUsageError(commandLineFindings.notRemembered, {
      summary: recordedArguments.problem,
      help,
    });
  const files = recordedArguments.words.map((word) => splitNodeArgument(word).file);
  const searchDirectories = [...listDirectoriesUpToGitRoot(directory), session.io.cwd];
  const locate = (cwd: string): string[] => files.map((file) => resolve(cwd, file));
  const directoriesWithAllFiles = searchDirectories.filter((cwd) =>
    locate(cwd).every((path) => existsSync(path)),
  );
  const distinctDirectories = [
    ...new Map(directoriesWithAllFiles.map((cwd) => [locate(cwd).join('\0'), cwd])).values(),
  ];
  const candidates = distinctDirectories.map((cwd) => ({
    ...session,
    io: { ...session.io, cwd },
    ...changeRecordedCommand(recordedArguments, {
      ...session.options,
      output: formatRelativePath(cwd, directory),
    }),
  }));
  if (candidates.length === 0)
    return failWithUsageError(commandLineFindings.notRemembered, {
      summary: `'${displayPath}' was written from ${files.join(', ')}, but not all of these files were found`,
      detail: 'kp2pcm searched the working directory and the directories above the output directory.',
      help,
    });
  for (const candidate of isAsGood && candidates.length > 1 ? candidates : []) {
    const translated = await translateFiles(loadPreviousPlanIntoSession(candidate, directory));
    if (!('exitCode' in translated) && isAsGood?.(translated.plan)) return candidate;
  }
  const [chosen, ...others] =
    candidates.length > 1 ? await guessWhichCommandsWroteOutputDirectory(candidates, directory) : candidates;
  if (chosen && others.length === 0) return chosen;
  return failWithUsageError(commandLineFindings.notRemembered, {
    summary:
      `'${displayPath}' was written from ${files.join(', ')}, and these files exist in ` +
      `${distinctDirectories.map((cwd) => `'${formatRelativePath(session.io.cwd, cwd)}'`).join(' and in ')}`,
    help: 'write the directory again from another working directory, so that its paths name only one set of files',
  });
}

/** Returns the directory and those above it, up to the top of its Git repository. */
function listDirectoriesUpToGitRoot(directory: string): string[] {
  const isTop = dirname(directory) === directory || existsSync(join(directory, '.git'));
  return isTop ? [directory] : [directory, ...listDirectoriesUpToGitRoot(dirname(directory))];
}

/**
 * Returns the kp2pcm commands that may have written an output directory. A command qualifies if its input files share a
 * VIP with the directory's plan.json. File names are not enough, because both site-a/ and site-b/ may contain lb1.conf.
 */
async function guessWhichCommandsWroteOutputDirectory(
  translationCommands: readonly Session[],
  outputDirectory: string,
): Promise<Session[]> {
  const listVips = (plan: Plan): string[] =>
    getResourceLookupTables(plan).addresses.map(({ address }) => address);
  const matchingCandidates: Session[] = [];
  for (const candidate of translationCommands) {
    // The files of another cluster may lack the kp2pcm.yaml of this one, which must not count as an error here.
    const { earlierRecord: _, ...request } = loadPreviousPlanIntoSession(candidate, outputDirectory);
    const translated = await translateFiles(request);
    const storedVips = new Set(request.earlierPlan ? listVips(request.earlierPlan) : []);
    // Assume that a command wrote the output directory if its input has errors now, because no VIPs can be compared.
    if ('exitCode' in translated || listVips(translated.plan).some((vip) => storedVips.has(vip)))
      matchingCandidates.push(candidate);
  }
  return matchingCandidates;
}

/**
 * Rewrites the file names in warnings and errors, so that they are relative to the user's working directory.
 * This lets the user tell messages apart when one command processes several output directories. For the same reason, a
 * message without a file name is prefixed with the name of its output directory.
 * @param translationSession The working directory and options of the translation that produced the messages.
 */
export function makeMessagePathsRelativeToCwd(
  { diagnostics = [], sources = [], pathOf = (file) => file }: Omit<CommandResult, 'exitCode'>,
  translationSession: Session,
  cwd: string,
): Required<Pick<CommandResult, 'diagnostics' | 'sources'>> {
  const relocate = (file: string): string =>
    formatRelativePath(cwd, resolve(translationSession.io.cwd, pathOf(file)));
  const relocateSpan = <T extends { readonly at?: Span }>(item: T): T =>
    item.at ? { ...item, at: { ...item.at, file: relocate(item.at.file) } } : item;
  const displayPath = formatRelativePath(
    cwd,
    resolve(translationSession.io.cwd, translationSession.options.output ?? ''),
  );
  const relocateDiagnostic = (diagnostic: Diagnostic): Diagnostic => ({
    ...relocateSpan(diagnostic),
    ...(!diagnostic.at &&
      !diagnostic.summary.includes(`'${displayPath}'`) && {
        summary: `${displayPath}: ${diagnostic.summary}`,
      }),
    notes: diagnostic.notes.map(relocateSpan),
    ...(diagnostic.suggestion && { suggestion: relocateSpan(diagnostic.suggestion) }),
  });
  return {
    diagnostics: diagnostics.map(relocateDiagnostic),
    sources: sources.map((source) => ({ ...source, name: relocate(source.name) })),
  };
}
