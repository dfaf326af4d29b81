import { join, resolve } from 'node:path';
import { compareText } from '../../grammar/source/diagnostic.ts';
import type { Compared } from '../diff/compare-output-directories.ts';
import { diffArtefacts } from '../diff/compare-plans.ts';
import {
  type ClusterComparison,
  compareOldAndNewOutputDirectory,
  type DirectoryPair,
} from '../diff/compare-trees.ts';
import { renderRecursiveDiffAsMarkdown, renderRecursiveDiffAsText } from '../diff/render-trees.ts';
import { emitArtefacts } from '../emit/artefacts.ts';
import { thisBuild } from '../emit/build-identity.ts';
import { formatTerminalSafeJson } from '../shell/quote-text.ts';
import {
  findCommandThatWroteOutputDirectory,
  findOutputDirectories,
  formatRelativePath,
  rejectNonDirectoryArguments,
  reportNoOutputDirectoryFound,
} from './output-directories.ts';
import { reportWhyOutputIsOutdated } from './output-directory-origin.ts';
import { loadPreviousPlanIntoSession, readOutputDirectoryOrReportError } from './read-output-directory.ts';
import { type CommandResult, exitCodes, type Session } from './session.ts';
import { translateFiles } from './translate-files.ts';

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
  const listDirectories = (top: string, other: string): Set<string> =>
    new Set(findOutputDirectories(top, other).map((path) => formatRelativePath(top, path)));
  const [inOld, inNew] = [listDirectories(oldTop, newTop), listDirectories(newTop, oldTop)];
  const directories = [...new Set([...inOld, ...inNew])].sort(compareText);
  if (directories.length === 0) return reportNoOutputDirectoryFound(words);
  const createSessionIn = (cwd: string): Session => ({ ...session, io: { ...io, cwd }, options: {} });
  const clusters: ClusterComparison[] = [];
  const unchanged: string[] = [];
  for (const directory of directories) {
    const before = inOld.has(directory)
      ? readOutputDirectoryOrReportError(directory, createSessionIn(oldTop))
      : undefined;
    const after = inNew.has(directory)
      ? readOutputDirectoryOrReportError(directory, createSessionIn(newTop))
      : undefined;
    if (before && 'exitCode' in before) return before;
    if (after && 'exitCode' in after) return after;
    const state = after && (await regenerateOutputFilesInMemory(directory, after, createSessionIn(newTop)));
    // Ignore manual edits of generated files in the OLD tree, because they are not part of the change under review.
    const comparison = compareOldAndNewOutputDirectory({
      directory,
      before: before && { ...before, edited: [] },
      after,
      ...state,
    });
    if (comparison) clusters.push(comparison);
    else unchanged.push(directory);
  }
  const trees = { clusters, unchanged };
  return {
    exitCode: clusters.length === 0 ? exitCodes.done : exitCodes.different,
    output:
      options.format === 'json'
        ? formatTerminalSafeJson({ format: 'kp2pcm.tree-diff/1', ...trees })
        : options.format === 'markdown'
          ? renderRecursiveDiffAsMarkdown(trees, options)
          : renderRecursiveDiffAsText(trees, options, colours),
  };
}

/** Regenerates the files of an output directory in memory, to detect whether the stored files are out of date. */
async function regenerateOutputFilesInMemory(
  directory: string,
  stored: Compared,
  session: Session,
): Promise<Pick<DirectoryPair, 'regenerated' | 'problem'>> {
  const path = join(session.io.cwd, directory);
  const restored = await findCommandThatWroteOutputDirectory(path, session);
  const translated =
    'exitCode' in restored ? restored : await translateFiles(loadPreviousPlanIntoSession(restored, path));
  if ('exitCode' in translated) {
    const error = translated.diagnostics?.find(({ severity }) => severity === 'error');
    return { problem: error ? `${error.summary} (${error.code})` : 'the translation has failed' };
  }
  const { plan, input } = translated;
  const artefacts = emitArtefacts(plan, undefined, input.options.pcs);
  if (diffArtefacts(stored.artefacts, artefacts).length === 0) return {};
  const reasons = reportWhyOutputIsOutdated(path, directory, stored.plan, plan).map(({ summary }) => summary);
  return { regenerated: { files: { plan, artefacts, build: thisBuild }, reasons } };
}
