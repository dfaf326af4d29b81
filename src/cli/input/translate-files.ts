import { posix, resolve } from 'node:path';
import { type Diagnostic, hasErrors } from '../../../grammar/source/diagnostic.ts';
import type { ShownSource } from '../../keepalived/shown-source.ts';
import { translateGiven } from '../../pipeline/check-and-translate.ts';
import type { TranslateInput, Translation } from '../../pipeline/input-and-result.ts';
import type { Plan } from '../../plan/plan.ts';
import { addWarningsToPlan } from '../../plan/warnings.ts';
import { omitDefaultSeries } from '../command-options.ts';
import {
  applyUnsetToEarlierPlan,
  reportLostCompanion,
  reportLostProtection,
} from '../output-directory/earlier-settings.ts';
import { type CommandResult, exitCodes, type Session } from '../session.ts';
import { type CommandLineFile, createDiskFileTree, statIfExists, toRelativePath } from './disk-file-tree.ts';
import { parseFileArgumentsIntoNodes, readCompanionFile, reportMisnamedOrMisplacedYaml } from './inputs.ts';
import { explainFailedArguments, suggestIntendedPath } from './wrong-arguments.ts';

export interface TranslationRequest extends Session {
  /** The node name to use if there is only one file. */
  readonly onlyName?: string;
  /**
   * Maps the names of input files to the names to show instead. `diff` uses this to give the old and the new
   * configuration the same file names.
   */
  readonly aliases?: ReadonlyMap<string, string>;
  /** The plan from a previous translation, which may already be running on the cluster. See `TranslateOptions`. */
  readonly earlierPlan?: Plan | undefined;
  /** Set if that plan comes from an output directory. Tells whether the directory has recorded its options. */
  readonly earlierRecord?: 'usable' | 'lost';
  /** True if the user has added --manage-services since that plan. This has the effect of --upgrade-services. */
  readonly asksForServices?: boolean;
}

export interface TranslatedFiles extends Required<Translation> {
  /** The input of the translation. Its files are cached, because a pipe can be read only once. */
  readonly input: TranslateInput;
  /** kp2pcm.yaml with its secrets masked, if it was read. */
  readonly settings: ShownSource | undefined;
  readonly pathOf: (file: string) => string;
}

/** The files that the command line names, ready to be read. */
interface OpenedInputFiles {
  readonly input: TranslateInput;
  /** The absolute path of the common directory of all files. */
  readonly root: string;
  /** The absolute paths of the nodes' main configuration files. */
  readonly configurations: readonly string[];
  /** Returns the path of a source file relative to the working directory, for annotations in a CI service. */
  readonly pathOf: (file: string) => string;
}

/** Opens the input files from the command line, or returns a usage error. */
export async function openInputFiles(request: TranslationRequest): Promise<OpenedInputFiles | CommandResult> {
  const { words, options: givenOptions, onlyName, aliases, earlierPlan, io, readOnce } = request;
  const { cwd } = io;
  const inputs = parseFileArgumentsIntoNodes({ words, cwd, nodes: givenOptions.nodes, onlyName });
  if (hasErrors(inputs.diagnostics))
    return { exitCode: exitCodes.wrongUse, diagnostics: explainFailedArguments(inputs.diagnostics, request) };
  const { nodes, root, directories, files } = inputs.value;
  const applyAlias = (path: string) => aliases?.get(path) ?? path;
  const given = new Map<string, CommandLineFile>();
  for (const [path, absolute] of files) {
    const file =
      absolute === undefined || statIfExists(absolute)?.isFIFO()
        ? { content: await readOnce(absolute) }
        : { path: absolute, remedy: suggestIntendedPath(absolute, cwd) };
    given.set(applyAlias(path), file);
  }
  const trees = nodes.flatMap(({ path, absoluteIncludes }) => {
    const file = absoluteIncludes === 'own-tree' ? files.get(path) : undefined;
    return file === undefined ? [] : [posix.dirname(file)];
  });
  const { companion, unset: _, ...options } = omitDefaultSeries(givenOptions);
  // A name in angle brackets, such as <stdin>, stands for a pipe and has no path.
  const pathOf = (file: string): string =>
    file.startsWith('<') || posix.isAbsolute(file)
      ? file
      : toRelativePath(cwd, files.get(file) ?? resolve(root, file));
  return {
    input: {
      nodes: nodes.map((node) => ({ ...node, path: applyAlias(node.path), givenAs: pathOf(node.path) })),
      files: createDiskFileTree({ root, directories, trees, given }),
      options: {
        ...options,
        ...(givenOptions.keepalived && { ignoreReleaseInFacts: true }),
        ...(companion === false && { ignoresCompanion: true }),
        ...(earlierPlan && applyUnsetToEarlierPlan(earlierPlan, givenOptions)),
        ...(request.asksForServices && { upgradeServices: true }),
      },
    },
    root,
    configurations: [...files.values()].filter((path) => path !== undefined),
    pathOf,
  };
}

/** Reads and translates the input files from the command line, or returns the errors that prevent it. */
export async function translateFiles(request: TranslationRequest): Promise<TranslatedFiles | CommandResult> {
  const inputFiles = await openInputFiles(request);
  if ('exitCode' in inputFiles) return inputFiles;
  const { input, root, configurations } = inputFiles;
  const { cwd } = request.io;
  const { companion: companionOption, bystander } = request.options;
  const warnOfIgnoredYaml = (seenFrom: string) =>
    companionOption === undefined ? reportMisnamedOrMisplacedYaml(configurations, root, seenFrom) : [];
  const read = await readCompanionFile(request, root);
  const translation = translateGiven(input, { read, bystander });
  const losses = reportLostSettings(request, translation.plan, read !== undefined);
  if (losses.length > 0) return { exitCode: exitCodes.wrongUse, diagnostics: losses };
  const { elections = [], sources } = translation;
  // The plan must not depend on the working directory, so it names an ignored file as seen from the input files.
  const plan = translation.plan && addWarningsToPlan(translation.plan, warnOfIgnoredYaml(root));
  const diagnostics = [...translation.diagnostics, ...warnOfIgnoredYaml(cwd)];
  const pathOf = (file: string) =>
    file === read?.name ? toRelativePath(cwd, read.path) : inputFiles.pathOf(file);
  return plan
    ? { input, settings: read?.sources[0], plan, elections, diagnostics, sources, pathOf }
    : {
        exitCode: exitCodes.notTranslatable,
        diagnostics: explainFailedArguments(diagnostics, request),
        sources,
        pathOf,
      };
}

function reportLostSettings(
  request: TranslationRequest,
  plan: Plan | undefined,
  hasCompanion: boolean,
): Diagnostic[] {
  const { earlierPlan, earlierRecord, options } = request;
  if (!earlierPlan || !earlierRecord) return [];
  const messages = reportLostCompanion(earlierPlan, request, hasCompanion);
  return messages.length === 0 && plan && earlierRecord === 'lost'
    ? reportLostProtection(earlierPlan, plan, options)
    : messages;
}
