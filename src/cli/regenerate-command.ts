import { resolve } from 'node:path';
import { escapeToSingleLine } from '../shell/quote-text.ts';
import {
  findCommandThatWroteOutputDirectory,
  findOutputDirectories,
  formatRelativePath,
  makeMessagePathsRelativeToCwd,
  rejectNonDirectoryArguments,
  reportNoOutputDirectoryFound,
} from './output-directories.ts';
import { readChecksumFile } from './output-directory-origin.ts';
import { type CommandResult, exitCodes, type Session } from './session.ts';
import { runTranslateCommand } from './translate-commands.ts';
import { findFilesFailingChecksum } from './write-output-directory.ts';

const outcomes = ['up to date', 'regenerated', 'out of date', 'failed'] as const;

interface DirectoryResult extends CommandResult {
  readonly outcome: (typeof outcomes)[number];
}

/**
 * Runs `kp2pcm regenerate [--check] [DIRS…]`. It writes every output directory under DIRS again, with the same input
 * files and options as last time. With --check, it only reports the output directories that are out of date.
 */
export async function runRegenerateCommand(session: Session): Promise<CommandResult> {
  const { cwd } = session.io;
  const words = session.words.length > 0 ? session.words : ['.'];
  const usageError = rejectNonDirectoryArguments(words, cwd);
  if (usageError) return usageError;
  const directories = [...new Set(words.flatMap((word) => findOutputDirectories(resolve(cwd, word))))];
  if (directories.length === 0) return reportNoOutputDirectoryFound(words);
  const results: DirectoryResult[] = [];
  const lines: string[] = [];
  // An error in one output directory does not stop the others. Each directory is written completely or not at all.
  for (const directory of directories) {
    const result = await regenerateOutputDirectory(directory, session);
    results.push(result);
    if (result.outcome === 'up to date') continue;
    lines.push(`${escapeToSingleLine(formatRelativePath(cwd, directory))}: ${result.outcome}\n`);
    lines.push((result.output ?? '').replace(/^(?=.)/gm, '  '));
  }
  return {
    exitCode: results.reduce((worst, { exitCode }) => Math.max(worst, exitCode), 0),
    output: lines.join('') + formatRegenerationSummary(results),
    diagnostics: results.flatMap(({ diagnostics = [] }) => diagnostics),
    sources: results.flatMap(({ sources = [] }) => sources),
  };
}

async function regenerateOutputDirectory(directory: string, session: Session): Promise<DirectoryResult> {
  const restoredSession = await findCommandThatWroteOutputDirectory(directory, session);
  if ('exitCode' in restoredSession) return { ...restoredSession, outcome: 'failed' };
  const readState = (): string => readChecksumFile(directory) + findFilesFailingChecksum(directory).join();
  const { check } = session.options;
  const previousState = check ? undefined : readState();
  const result = await runTranslateCommand(restoredSession);
  const { exitCode, output = '' } = result;
  const messages = makeMessagePathsRelativeToCwd(result, restoredSession, session.io.cwd);
  if (exitCode === exitCodes.done) {
    const outcome = check || readState() === previousState ? 'up to date' : 'regenerated';
    return { ...messages, exitCode, outcome };
  }
  return {
    ...messages,
    exitCode,
    output,
    outcome: exitCode === exitCodes.different ? 'out of date' : 'failed',
  };
}

function formatRegenerationSummary(results: readonly DirectoryResult[]): string {
  const counts = outcomes.flatMap((wanted) => {
    const count = results.filter(({ outcome }) => outcome === wanted).length;
    return count > 0 ? `${count} ${wanted}` : [];
  });
  return `${results.length} output ${results.length === 1 ? 'directory' : 'directories'}: ${counts.join(', ')}\n`;
}
