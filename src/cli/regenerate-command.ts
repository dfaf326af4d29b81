import { resolve } from 'node:path';
import { escapeToSingleLine } from '../shell/quote-text.ts';
import { readChecksumsText } from './bundle-origin.ts';
import {
  findOutputDirectories,
  formatRelativePath,
  makeMessagePathsRelativeToCwd,
  rejectNonDirectoryArguments,
  reportNoOutputDirectory,
  restoreRecordedCommand,
} from './output-directories.ts';
import { type CommandResult, exitCodes, type Session } from './session.ts';
import { runTranslate } from './translate-commands.ts';
import { findFilesFailingChecksum } from './write-bundle.ts';

const outcomes = ['up to date', 'regenerated', 'out of date', 'failed'] as const;

interface DirectoryResult extends CommandResult {
  readonly outcome: (typeof outcomes)[number];
}

/**
 * Runs `kp2pcm regenerate [--check] [DIRS…]`. It writes every output directory under DIRS again, with the same input
 * files and options as last time. With --check, it only reports the output directories that are out of date.
 */
export async function runRegenerate(session: Session): Promise<CommandResult> {
  const { cwd } = session.io;
  const words = session.words.length > 0 ? session.words : ['.'];
  const refusal = rejectNonDirectoryArguments(words, cwd);
  if (refusal) return refusal;
  const directories = [...new Set(words.flatMap((word) => findOutputDirectories(resolve(cwd, word))))];
  if (directories.length === 0) return reportNoOutputDirectory(words);
  const results: DirectoryResult[] = [];
  const lines: string[] = [];
  // An error in one output directory does not stop the others. Each directory is written completely or not at all.
  for (const directory of directories) {
    const result = await regenerateDirectory(directory, session);
    results.push(result);
    if (result.outcome === 'up to date') continue;
    lines.push(`${escapeToSingleLine(formatRelativePath(cwd, directory))}: ${result.outcome}\n`);
    lines.push((result.output ?? '').replace(/^(?=.)/gm, '  '));
  }
  return {
    exitCode: results.reduce((worst, { exitCode }) => Math.max(worst, exitCode), 0),
    output: lines.join('') + summarizeRegeneratedDirectories(results),
    diagnostics: results.flatMap(({ diagnostics = [] }) => diagnostics),
    sources: results.flatMap(({ sources = [] }) => sources),
  };
}

async function regenerateDirectory(directory: string, session: Session): Promise<DirectoryResult> {
  const restored = await restoreRecordedCommand(directory, session);
  if ('exitCode' in restored) return { ...restored, outcome: 'failed' };
  const readState = (): string => readChecksumsText(directory) + findFilesFailingChecksum(directory).join();
  const { check } = session.options;
  const formerState = check ? undefined : readState();
  const result = await runTranslate(restored);
  const { exitCode, output = '' } = result;
  const messages = makeMessagePathsRelativeToCwd(result, restored, session.io.cwd);
  if (exitCode === exitCodes.done) {
    const outcome = check || readState() === formerState ? 'up to date' : 'regenerated';
    return { ...messages, exitCode, outcome };
  }
  return {
    ...messages,
    exitCode,
    output,
    outcome: exitCode === exitCodes.different ? 'out of date' : 'failed',
  };
}

function summarizeRegeneratedDirectories(results: readonly DirectoryResult[]): string {
  const counts = outcomes.flatMap((wanted) => {
    const count = results.filter(({ outcome }) => outcome === wanted).length;
    return count > 0 ? `${count} ${wanted}` : [];
  });
  return `${results.length} output ${results.length === 1 ? 'directory' : 'directories'}: ${counts.join(', ')}\n`;
}
