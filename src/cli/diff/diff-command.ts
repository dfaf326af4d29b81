import { join, posix, resolve } from 'node:path';
import { report } from '../../../grammar/source/diagnostic.ts';
import { assumedNodeName, nodeNameOfFile } from '../../cluster/node-name.ts';
import { commandLineFindings } from '../../diagnostics/catalogue.ts';
import { type Compared, compareBundles } from '../../diff/compare-output-directories.ts';
import { renderMarkdown, renderText } from '../../diff/render.ts';
import { emitArtefacts } from '../../emit/artefacts.ts';
import { thisBuild } from '../../emit/build-identity.ts';
import type { NodeInput } from '../../keepalived/node-input.ts';
import type { Plan } from '../../plan/plan.ts';
import { formatTerminalSafeJson } from '../../shell/quote-text.ts';
import type { Options } from '../command-options.ts';
import { listDirectory, statIfExists } from '../input/disk-file-tree.ts';
import { findCollectedNodeName, findKeepalivedConf, parseFileArgumentsIntoNodes } from '../input/inputs.ts';
import { type TranslationRequest, translateFiles } from '../input/translate-files.ts';
import {
  describeKeptOptions,
  readKeptArguments,
  reportConflictingOptions,
} from '../output-directory/kept-options.ts';
import { omitOwnRunbook } from '../output-directory/own-runbook.ts';
import {
  compareWithRecordedCommand,
  readOutputDirectoryOrReportError,
} from '../output-directory/read-output-directory.ts';
import { type CommandResult, exitCodes, failWithUsageError, type Session } from '../session.ts';

/** Runs `kp2pcm diff OLD NEW`. */
export async function runDiff(session: Session): Promise<CommandResult> {
  const { cwd } = session.io;
  const [old = '', ...others] = session.words;
  const before = findFilesToCompare(old, cwd);
  if (others.length > 1 && before.files.length > 0)
    return failWithUsageError(commandLineFindings.wrongUse, {
      summary: `too many arguments: '${old}' is not an output directory, so only one argument may follow it`,
      help: 'separate the files of each side with commas: kp2pcm diff lb1=OLD1,lb2=OLD2 lb1=NEW1,lb2=NEW2',
    });
  const after =
    others.length > 1 ? { word: others.join(' '), files: others } : findFilesToCompare(others[0] ?? '', cwd);
  const [stored, given] = before.files.length === 0 ? [before, after] : [after, before];
  if (stored.files.length > 0 || given.files.length === 0)
    return session.options.unset
      ? failWithUsageError(commandLineFindings.wrongUse, {
          summary: "'--unset' needs an output directory on one side, and configurations on the other",
          help: 'for example: kp2pcm diff --unset quorum-device migration/ lb1/ lb2/',
        })
      : compareSides(before, after, session);
  const { words, options: kept } = await readKeptArguments(resolve(cwd, stored.word), given.files, session);
  const request = { ...session, options: { ...kept, ...session.options } };
  const named = { ...given, files: words, kept };
  const result = await (given === after
    ? compareSides(before, named, request)
    : compareSides(named, after, request));
  return { ...result, remark: describeKeptOptions(kept, stored.word, cwd) };
}

async function compareSides(before: DiffSide, after: DiffSide, session: Session): Promise<CommandResult> {
  const { io, options } = session;
  const { cwd } = io;
  const [old, next] = [before.word, after.word];
  const explicitNames = [before, after].map((side) => findExplicitNodeName(side, session));
  const areFiles = before.files[0] === old && after.files[0] === next;
  if (areFiles && !explicitNames.includes(undefined) && explicitNames[0] !== explicitNames[1])
    return failWithUsageError(commandLineFindings.notComparable, {
      summary: `${old} and ${next} belong to different nodes, but diff compares an old and a new version of one cluster`,
      help: 'give the files of all nodes on both sides: kp2pcm diff OLD/ NEW/, or kp2pcm diff lb1=OLD1,lb2=OLD2 lb1=NEW1,lb2=NEW2',
    });
  // If OLD and NEW are single files, choose one node name for both. By default, a node is named after its file, so
  // v1.conf and v2.conf would look like two different nodes, `v1` and `v2`.
  const [onlyName = assumedNodeName] = [
    ...explicitNames,
    ...[after, before].map(({ files: [file, ...more] }) =>
      file === undefined || more.length > 0 ? undefined : nodeNameOfFile(findKeepalivedConf(file) ?? file),
    ),
  ].filter((name) => name !== undefined);
  const nodesOf = ({ files }: DiffSide) =>
    parseFileArgumentsIntoNodes({ words: files, cwd, nodes: options.nodes, onlyName }).value.nodes;
  const aliases = mapOldFileNamesToNew(nodesOf(before), nodesOf(after));
  const first = await loadPlanAndFilesToCompare(before, {
    ...session,
    words: before.files,
    onlyName,
    aliases,
  });
  if ('exitCode' in first) return first;
  const second = await loadPlanAndFilesToCompare(after, {
    ...session,
    words: after.files,
    onlyName,
    earlierPlan: before.files.length > 0 && first.plan ? forgetTieBreaker(first.plan) : first.plan,
    ...(before.files.length === 0 && compareWithRecordedCommand(session, resolve(cwd, old))),
  });
  if ('exitCode' in second) return second;
  const omitRunbookOf = (otherSide: string, compared: Compared): Compared => ({
    ...compared,
    artefacts: omitOwnRunbook(resolve(cwd, otherSide), compared.artefacts),
  });
  return renderOutputComparison(omitRunbookOf(next, first), omitRunbookOf(old, second), session);
}

/** Only an output directory keeps a tie breaker. The script for the new files alone would choose its own. */
function forgetTieBreaker(plan: Plan): Plan {
  const { quorumDevice } = plan.cluster;
  return quorumDevice
    ? { ...plan, cluster: { ...plan.cluster, quorumDevice: { ...quorumDevice, tieBreaker: '' } } }
    : plan;
}

/** If the OLD or NEW argument of `diff` is a single file with an explicit node name, returns that name. */
function findExplicitNodeName({ files }: DiffSide, { io, options }: Session): string | undefined {
  const [node, ...more] = parseFileArgumentsIntoNodes({ words: files, cwd: io.cwd, nodes: options.nodes })
    .value.nodes;
  return node?.named && more.length === 0 ? node.name : undefined;
}

export function renderOutputComparison(
  before: Compared,
  after: Compared,
  { options: { format, texts }, colours }: Session,
): CommandResult {
  const comparison = compareBundles(before, after);
  const { artefacts, changes = [] } = comparison;
  return {
    exitCode: artefacts.length + changes.length === 0 ? exitCodes.done : exitCodes.different,
    output:
      format === 'json'
        ? formatTerminalSafeJson(comparison)
        : format === 'markdown'
          ? renderMarkdown(comparison, { texts })
          : renderText(comparison, { texts }, colours),
  };
}

/** One of the two arguments of `kp2pcm diff OLD NEW`, resolved to files. */
interface DiffSide {
  readonly word: string;
  /**
   * The keepalived.conf files to translate for this side of the comparison. Empty if the user gave a directory that
   * kp2pcm generated earlier, because nothing needs translating then.
   */
  readonly files: readonly string[];
  /** The options that these files get from the output directory on the other side. */
  readonly kept?: Options;
  /** The reason why this argument of `diff` cannot be compared, if there is one. */
  readonly problem?: string;
}

/**
 * Interprets an argument of `diff` as an output directory, a directory of configurations, a list NODE=FILE,NODE=FILE,
 * or a file.
 */
function findFilesToCompare(word: string, cwd: string): DiffSide {
  const path = resolve(cwd, word);
  const status = word === '-' ? undefined : statIfExists(path);
  if (!status?.isDirectory()) return { word, files: status ? [word] : word.split(',') };
  const names = listDirectory(path);
  if (!names) return { word, files: [], problem: 'cannot be read' };
  if (names.includes('plan.json')) return { word, files: [] };
  // Treat a directory that has a keepalived.conf as one node. Its other files are included files, not further nodes.
  if (findKeepalivedConf(path) !== undefined) return { word, files: [path] };
  const directories = names.filter((name) => findKeepalivedConf(join(path, name)) !== undefined);
  const isConfiguration = (name: string) =>
    /^[^.=][^=]*\.conf$/.test(name) && statIfExists(join(path, name))?.isFile();
  const found = directories.length > 0 ? directories : names.filter(isConfiguration);
  if (found.length === 0)
    return { word, files: [], problem: 'is not an output directory and contains no configuration' };
  const nodeOf = (name: string) =>
    directories.length > 0
      ? (findCollectedNodeName(findKeepalivedConf(join(path, name)) ?? '') ?? name)
      : name.replace(/\.conf$/, '');
  return { word, files: found.map((name) => `${nodeOf(name)}=${join(path, name)}`) };
}

/**
 * Maps the names of the old configuration files to the new names, such as old.conf to new.conf. `kp2pcm diff` uses the
 * new names for both versions, so that renaming a file does not count as a change.
 */
function mapOldFileNamesToNew(
  before: readonly NodeInput[],
  after: readonly NodeInput[],
): Map<string, string> {
  const aliases = new Map<string, string>();
  for (const { name, path } of before) {
    const alias = after.find((node) => node.name === name)?.path;
    // Treat two paths as one renamed file only if they are in the same directory, such as lb1/old.conf and
    // lb1/new.conf.
    if (alias !== undefined && posix.dirname(alias) === posix.dirname(path)) aliases.set(path, alias);
  }
  // Give up on hiding renamed files if two old files would be shown under the same path. The user could not tell them
  // apart.
  return new Set(aliases.values()).size === aliases.size ? aliases : new Map();
}

async function loadPlanAndFilesToCompare(
  side: DiffSide,
  request: TranslationRequest,
): Promise<Compared | CommandResult> {
  const { word, files, problem } = side;
  if (problem !== undefined)
    return failWithUsageError(commandLineFindings.notComparable, { summary: `'${word}' ${problem}` });
  if (files.length === 0) {
    const outputDirectory = readOutputDirectoryOrReportError(word, request);
    if ('exitCode' in outputDirectory || outputDirectory.plan) return outputDirectory;
    const summary = `plan.json in '${word}' cannot be used: ${outputDirectory.planProblem ?? 'it is missing'}`;
    return failWithUsageError(commandLineFindings.badPlan, { summary });
  }
  const translated = await translateFiles(request);
  if (!('exitCode' in translated)) {
    const { plan } = translated;
    return { plan, artefacts: emitArtefacts(plan, undefined, request.options.pcs), build: thisBuild };
  }
  // Repeat the failed translation with the real file names, so that the error messages name the right file. The first
  // attempt may have used aliases for the file names.
  const { aliases, ...requestWithoutAliases } = request;
  if (aliases) return loadPlanAndFilesToCompare(side, requestWithoutAliases);
  const summary = `'${word}' cannot be translated, so there is nothing to compare`;
  const diagnostics = [
    ...(translated.diagnostics ?? []),
    ...(await reportConflictingOptions(side.kept ?? {}, request)),
    report(commandLineFindings.notComparable, { summary }),
  ];
  return { ...translated, diagnostics };
}
