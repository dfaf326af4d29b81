import { basename, dirname, join, posix, relative, resolve, sep } from 'node:path';
import { similarWord } from '../../grammar/directives/index.ts';
import { hasErrors } from '../../grammar/source/diagnostic.ts';
import type { Plan } from '../plan/plan.ts';
import { quoteText } from '../shell/quote-text.ts';
import { translateGiven } from '../translate-given.ts';
import type { TranslateInput, Translation } from '../translation.ts';
import { diskFileTree, type GivenFile, namesIn, statusOf } from './disk-file-tree.ts';
import { companionsNotRead, readCompanionFile, resolveInputs } from './inputs.ts';
import { commandNames } from './parse-arguments.ts';
import { type CommandResult, exitCodes, type Session } from './session.ts';

export interface TranslationRequest extends Session {
  /** Default name of the node if there is only one file. */
  readonly onlyName?: string;
  /** Other names for the given files, by their path in the tree: for a comparison, where both sides should look the same. */
  readonly aliases?: ReadonlyMap<string, string>;
  /** See `TranslateOptions`. */
  readonly earlierPlan?: Plan | undefined;
}

interface TranslatedFiles extends Required<Translation> {
  /** Its files have been read: a pipe gives its text only once. */
  readonly input: TranslateInput;
  readonly pathOf: (file: string) => string;
}

/** The files that the words of a command line name, ready to be read. */
interface GivenInput {
  readonly input: TranslateInput;
  /** Absolute path of the common directory of all files. */
  readonly root: string;
  /** Absolute paths of the configurations. */
  readonly configurations: readonly string[];
  /** Path of a source relative to the working directory, for the annotations of a CI service. */
  readonly pathOf: (file: string) => string;
}

/** Opens the files that the arguments name, or reports why that is not possible. */
export async function givenInput(request: TranslationRequest): Promise<GivenInput | CommandResult> {
  const { words, options: wishes, onlyName, aliases, earlierPlan, io, readOnce } = request;
  const { cwd } = io;
  const inputs = resolveInputs({ words, cwd, nodes: wishes.nodes, onlyName });
  if (hasErrors(inputs.diagnostics)) return { exitCode: exitCodes.wrongUse, diagnostics: inputs.diagnostics };
  const { nodes, root, directories, files } = inputs.value;
  const shownAs = (path: string) => aliases?.get(path) ?? path;
  const given = new Map<string, GivenFile>();
  for (const [path, absolute] of files) {
    const file =
      absolute === undefined || statusOf(absolute)?.isFIFO()
        ? { content: await readOnce(absolute) }
        : { path: absolute, remedy: meantInstead(absolute, cwd) };
    given.set(shownAs(path), file);
  }
  const trees = nodes.flatMap(({ path, absoluteIncludes }) => {
    const file = absoluteIncludes === 'own-tree' ? files.get(path) : undefined;
    return file === undefined ? [] : [posix.dirname(file)];
  });
  const { companion: _file, ...options } = wishes;
  // Pipes have names in angle brackets.
  const pathOf = (file: string): string =>
    file.startsWith('<') || posix.isAbsolute(file)
      ? file
      : pathFrom(cwd, files.get(file) ?? resolve(root, file));
  return {
    input: {
      nodes: nodes.map((node) => ({ ...node, path: shownAs(node.path), givenAs: pathOf(node.path) })),
      files: diskFileTree({ root, directories, trees, given }),
      options: { ...options, ...(earlierPlan && { earlierPlan }) },
    },
    root,
    configurations: [...files.values()].filter((path) => path !== undefined),
    pathOf,
  };
}

/** What may be meant by a path that is no file: those in the directory, a similar name next to it, or a command. */
function meantInstead(path: string, cwd: string): string | undefined {
  const status = statusOf(path);
  if (status?.isDirectory()) {
    const files = (namesIn(path) ?? []).filter((name) => name.endsWith('.conf'));
    return files.length === 0
      ? 'the directory contains no configuration'
      : `name the files in it: ${files.map((name) => quoteText(pathFrom(cwd, join(path, name)))).join(' ')}`;
  }
  if (status) return undefined;
  const directory = pathFrom(cwd, dirname(path));
  const names = namesIn(dirname(path));
  if (!names) return `there is no directory ${directory}`;
  const wanted = basename(path).toLowerCase();
  const near =
    names.find((name) => [wanted, `${wanted}.conf`].includes(name.toLowerCase())) ??
    similarWord(basename(path), names);
  const meant = near === undefined ? similarWord(basename(path), commandNames) : posix.join(directory, near);
  return meant === undefined ? undefined : `did you mean ${meant}?`;
}

/** Reads and translates the files that the arguments name, or reports why that is not possible. */
export async function translateFiles(request: TranslationRequest): Promise<TranslatedFiles | CommandResult> {
  const given = await givenInput(request);
  if ('exitCode' in given) return given;
  const { input, root, configurations } = given;
  const { cwd } = request.io;
  const { companion: wish, bystander } = request.options;
  const passedOver = wish === undefined ? companionsNotRead(configurations, root, cwd) : [];
  const read = await readCompanionFile(request, root);
  const translation = translateGiven(input, { read, bystander });
  const { plan, elections = [], sources } = translation;
  const diagnostics = [...translation.diagnostics, ...passedOver];
  const pathOf = (file: string) => (file === read?.name ? pathFrom(cwd, read.path) : given.pathOf(file));
  return plan
    ? { input, plan, elections, diagnostics, sources, pathOf }
    : { exitCode: exitCodes.notTranslatable, diagnostics, sources, pathOf };
}

function pathFrom(cwd: string, path: string): string {
  return relative(cwd, path).split(sep).join('/');
}
