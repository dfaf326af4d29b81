import { join, resolve } from 'node:path';
import { compareText } from '../../../grammar/source/diagnostic.ts';
import type { Compared } from '../../diff/compare-output-directories.ts';
import { diffArtefacts, differOnlyInMode } from '../../diff/compare-plans.ts';
import {
  type ClusterComparison,
  compareOldAndNewOutputDirectory,
  type DirectoryPair,
} from '../../diff/compare-trees.ts';
import { renderRecursiveDiffAsMarkdown, renderRecursiveDiffAsText } from '../../diff/render-trees.ts';
import { emitArtefacts } from '../../emit/artefacts.ts';
import { thisBuild } from '../../emit/build-identity.ts';
import { formatTerminalSafeJson, quoteText } from '../../shell/quote-text.ts';
import { statIfExists } from '../input/disk-file-tree.ts';
import { translateFiles } from '../input/translate-files.ts';
import {
  findCommandThatWroteOutputDirectory,
  findOutputDirectories,
  formatRelativePath,
  rejectNonDirectoryArguments,
  reportNoOutputDirectoryFound,
  warnOfUnreadableDirectory,
} from '../output-directory/output-directories.ts';
import {
  reportChangedModes,
  reportWhyOutputIsOutdated,
} from '../output-directory/output-directory-origin.ts';
import { omitOwnRunbook } from '../output-directory/own-runbook.ts';
import {
  loadPreviousPlanIntoSession,
  readOutputDirectoryOrReportError,
} from '../output-directory/read-output-directory.ts';
import { findUnrecordedHosts, type UnrecordedHost } from '../output-directory/unrecorded-hosts.ts';
import { type CommandResult, exitCodes, type Session } from '../session.ts';
import { formatOwnAdvisedCommand } from '../translate/advised-command.ts';

/**
 * Runs `kp2pcm diff --recursive OLD NEW`, which compares the output directories in two trees, such as two commits of a
 * repository.
 */
export async function runRecursiveDiff(session: Session): Promise<CommandResult> {
  const { words, io, options, colours } = session;
  const refusal = rejectNonDirectoryArguments(words, io.cwd);
  if (refusal) return refusal;
  const [oldTop = '', newTop = ''] = words.map((word) => resolve(io.cwd, word));
  // The OLD directory tree may be inside the NEW one, or the reverse. So each search skips the other tree.
  const oldTree = findOutputDirectories([oldTop], newTop);
  const newTree = findOutputDirectories([newTop], oldTop);
  const inOld = new Set(oldTree.found.map((path) => formatRelativePath(oldTop, path)));
  const inNew = new Set(newTree.found.map((path) => formatRelativePath(newTop, path)));
  const diagnostics = [...oldTree.unreadable, ...newTree.unreadable].map((path) =>
    warnOfUnreadableDirectory(path, io.cwd),
  );
  const directories = [...new Set([...inOld, ...inNew])].sort(compareText);
  if (directories.length === 0) return reportNoOutputDirectoryFound(words, diagnostics);
  const createSessionIn = (cwd: string): Session => ({ ...session, io: { ...io, cwd }, options: {} });
  const commands = new Map<string, Session | CommandResult>();
  for (const path of newTree.found)
    commands.set(path, await findCommandThatWroteOutputDirectory(path, createSessionIn(newTop)));
  const newHosts = await findFilesOfNewNodes(commands, oldTop, newTop);
  const clusters: ClusterComparison[] = [];
  const unchanged: string[] = [];
  for (const directory of directories) {
    const readFrom = (top: string) => readOutputDirectoryOrReportError(directory, createSessionIn(top));
    const before = inOld.has(directory) ? readFrom(oldTop) : undefined;
    const after = inNew.has(directory) ? readFrom(newTop) : undefined;
    if (before && 'exitCode' in before) return before;
    if (after && 'exitCode' in after) return after;
    const path = join(newTop, directory);
    const command = commands.get(path);
    const state = after && command && (await regenerateOutputFilesInMemory(directory, path, after, command));
    // Ignore manual edits of generated files in the OLD tree, because they are not part of the change under review.
    const comparison = compareOldAndNewOutputDirectory({
      directory,
      before: before && { ...before, edited: [] },
      after,
      ...state,
      newHosts: newHosts.filter((host) => host.directory === path),
    });
    if (comparison) clusters.push(useRecordedCommandInAdvice(comparison, command, newTop));
    else unchanged.push(directory);
  }
  const trees = { clusters, unchanged };
  return {
    exitCode: clusters.length === 0 ? exitCodes.done : exitCodes.different,
    diagnostics,
    output:
      options.format === 'json'
        ? formatTerminalSafeJson({ format: 'kp2pcm.tree-diff/1', ...trees })
        : options.format === 'markdown'
          ? renderRecursiveDiffAsMarkdown(trees, options)
          : renderRecursiveDiffAsText(trees, options, colours),
  };
}

/** Gives the advice the command that wrote the output directory, as it runs at the top of the new tree. */
function useRecordedCommandInAdvice(
  comparison: ClusterComparison,
  recorded: Session | CommandResult | undefined,
  top: string,
): ClusterComparison {
  const { verdict } = comparison;
  if (!verdict?.advice || !recorded || 'exitCode' in recorded) return comparison;
  const directory = formatRelativePath(top, recorded.io.cwd);
  const command =
    (directory === '.' ? '' : `cd ${quoteText(directory)} && `) +
    formatOwnAdvisedCommand(verdict.advice, recorded);
  return { ...comparison, verdict: { ...verdict, advice: { ...verdict.advice, command } } };
}

/**
 * Finds the files that the change adds beside those of a cluster, and that have one of its VIPs. The path of each file
 * is relative to the new tree.
 */
async function findFilesOfNewNodes(
  commands: ReadonlyMap<string, Session | CommandResult>,
  oldTop: string,
  newTop: string,
): Promise<UnrecordedHost[]> {
  const known = [...commands].flatMap(([path, command]) =>
    'exitCode' in command ? [] : [[path, command] as const],
  );
  return (await findUnrecordedHosts(new Map(known)))
    .map((host) => ({ ...host, path: formatRelativePath(newTop, host.path) }))
    .filter(({ path }) => !statIfExists(join(oldTop, path)));
}

/** Regenerates the files of an output directory in memory, to detect whether the stored files are out of date. */
async function regenerateOutputFilesInMemory(
  directory: string,
  path: string,
  stored: Compared,
  restored: Session | CommandResult,
): Promise<Pick<DirectoryPair, 'regenerated' | 'problem'>> {
  const translated =
    'exitCode' in restored ? restored : await translateFiles(loadPreviousPlanIntoSession(restored, path));
  if ('exitCode' in translated) {
    const error = translated.diagnostics?.find(({ severity }) => severity === 'error');
    return { problem: error ? `${error.summary} (${error.code})` : 'the translation has failed' };
  }
  const { plan, input } = translated;
  const artefacts = omitOwnRunbook(path, emitArtefacts(plan, undefined, input.options.pcs));
  const diffs = diffArtefacts(stored.artefacts, artefacts);
  if (diffs.length === 0) return {};
  const messages = differOnlyInMode(diffs)
    ? [reportChangedModes(directory)]
    : reportWhyOutputIsOutdated(path, directory, stored.plan, plan);
  const reasons = messages.map(({ summary }) => summary);
  return { regenerated: { files: { plan, artefacts, build: thisBuild }, reasons } };
}
