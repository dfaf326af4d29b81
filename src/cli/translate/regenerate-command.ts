import { join, resolve } from 'node:path';
import { type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import { unusedInputFindings } from '../../diagnostics/unused-input-findings.ts';
import { generatedFileNames } from '../../emit/output-files.ts';
import { escapeToSingleLine } from '../../shell/quote-text.ts';
import { statIfExists } from '../input/disk-file-tree.ts';
import {
  findCommandThatWroteOutputDirectory,
  findOutputDirectories,
  formatRelativePath,
  makeMessagePathsRelativeToCwd,
  rejectNonDirectoryArguments,
  reportNoOutputDirectoryFound,
  warnOfUnreadableDirectory,
} from '../output-directory/output-directories.ts';
import { readChecksumFile } from '../output-directory/output-directory-origin.ts';
import { describeOwnRunbook } from '../output-directory/own-runbook.ts';
import { findUnrecordedHosts, type UnrecordedHost } from '../output-directory/unrecorded-hosts.ts';
import { findFilesFailingChecksum } from '../output-directory/write-output-directory.ts';
import { type CommandResult, exitCodes, type Session } from '../session.ts';
import { runTranslateCommand } from './translate-commands.ts';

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
  const { found: directories, unreadable } = findOutputDirectories(words.map((word) => resolve(cwd, word)));
  const warnings = new Map(
    unreadable.map((path) => [warnOfUnreadableDirectory(path, cwd), formatRelativePath(cwd, path)]),
  );
  if (directories.length === 0) return reportNoOutputDirectoryFound(words, [...warnings.keys()]);
  const fileByMessage = new Map<Diagnostic, string>();
  const commands = new Map<string, Session>();
  const results: DirectoryResult[] = [];
  const lines: string[] = [];
  // An error in one output directory does not stop the others. Each directory is written completely or not at all.
  for (const directory of directories) {
    const command = await findCommandThatWroteOutputDirectory(directory, session);
    const result: DirectoryResult =
      'exitCode' in command
        ? { ...command, outcome: 'failed' }
        : await regenerateOutputDirectory(directory, command, session);
    if (!('exitCode' in command) && result.outcome !== 'failed') commands.set(directory, command);
    results.push(result);
    const mainFile = result.sources?.[0]?.name ?? formatRelativePath(cwd, join(directory, 'plan.json'));
    for (const message of result.diagnostics ?? []) fileByMessage.set(message, mainFile);
    if (result.outcome === 'up to date') continue;
    lines.push(`${escapeToSingleLine(formatRelativePath(cwd, directory))}: ${result.outcome}\n`);
    lines.push((result.output ?? '').replace(/^(?=.)/gm, '  '));
  }
  for (const [warning, path] of warnings) fileByMessage.set(warning, path);
  for (const host of await findUnrecordedHosts(commands))
    fileByMessage.set(reportUnrecordedHost(host, cwd), formatRelativePath(cwd, host.path));
  const leastExitCode = session.options.check && unreadable.length > 0 ? exitCodes.different : exitCodes.done;
  return {
    exitCode: results.reduce<number>((worst, { exitCode }) => Math.max(worst, exitCode), leastExitCode),
    output: lines.join('') + formatRegenerationSummary(results),
    diagnostics: [...fileByMessage.keys()],
    fileByMessage,
    sources: results.flatMap(({ sources = [] }) => sources),
  };
}

function reportUnrecordedHost({ path, directory, vip }: UnrecordedHost, cwd: string): Diagnostic {
  const [file, output] = [path, directory].map((absolute) => formatRelativePath(cwd, absolute));
  return report(unusedInputFindings.hostNotInOutputDirectory, {
    summary: `${file} has the VIP ${vip} of '${output}', but is not one of its input files`,
    help: 'if it belongs to a new node, write the directory again with -o and the files of all nodes',
  });
}

async function regenerateOutputDirectory(
  directory: string,
  restoredSession: Session,
  session: Session,
): Promise<DirectoryResult> {
  const readState = (): string =>
    [
      readChecksumFile(directory),
      findFilesFailingChecksum(directory),
      generatedFileNames.map((name) => ((statIfExists(join(directory, name))?.mode ?? 0) & 0o111) !== 0),
    ].join();
  const { check } = session.options;
  const previousState = check ? undefined : readState();
  const result = await runTranslateCommand(restoredSession);
  const { exitCode, output = '' } = result;
  const messages = makeMessagePathsRelativeToCwd(result, restoredSession, session.io.cwd);
  if (exitCode === exitCodes.done) {
    const outcome = check || readState() === previousState ? 'up to date' : 'regenerated';
    return { ...messages, exitCode, outcome, output: describeOwnRunbook(directory) };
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
