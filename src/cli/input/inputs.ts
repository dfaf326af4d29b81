import { dirname, join, posix, relative, resolve, sep } from 'node:path';
import { findSimilarName } from '../../../grammar/directives/index.ts';
import type { AbsoluteIncludes } from '../../../grammar/reader/includes.ts';
import { type Diagnostic, type Reported, report } from '../../../grammar/source/diagnostic.ts';
import { remedyForBinaryFile, type Unreadable } from '../../../grammar/source/file-tree.ts';
import { assumedNodeName, isNodeName, nodeNameOfDirectory, nodeNameOfFile } from '../../cluster/node-name.ts';
import { companionFindings } from '../../companion/findings.ts';
import { commandLineFindings } from '../../diagnostics/catalogue.ts';
import { factsFileName, isNameOfNode, parseNodeFacts } from '../../keepalived/node-facts.ts';
import type { NodeInput } from '../../keepalived/node-input.ts';
import { checkNodeNames } from '../../pipeline/check-and-translate.ts';
import { quoteText } from '../../shell/quote-text.ts';
import type { Session } from '../session.ts';
import {
  createSymlinkResolver,
  findRootOfCopiedNodeFiles,
  listDirectory,
  readFileContent,
  statIfExists,
} from './disk-file-tree.ts';

/** The file name under which standard input appears in messages and in generated files. */
const standardInputName = '<stdin>';

/** The input files and nodes that the command line arguments specify. */
interface Inputs {
  readonly nodes: readonly NodeInput[];
  /** The absolute path of the common directory of all files. */
  readonly root: string;
  /**
   * Short names for the input directories, for use in messages. For example, `lb1` maps to /srv/configs/lb1.
   * The map is filled only if the input files are so far apart that their common directory is `/`.
   */
  readonly directories: ReadonlyMap<string, string>;
  /** Maps the display name of each input file to its absolute path. The path is undefined for standard input. */
  readonly files: ReadonlyMap<string, string | undefined>;
}

export interface InputRequest {
  readonly words: readonly string[];
  readonly cwd: string;
  /** The node names from --nodes. All these nodes share one configuration file. */
  readonly nodes?: readonly string[] | undefined;
  /** The node name to use if there is only one file. By default, it is derived from the file name. */
  readonly onlyName?: string | undefined;
}

interface FileArgument {
  readonly word: string;
  readonly name: string | undefined;
  /** The absolute path to open, or undefined for standard input. */
  readonly path?: string;
  /**
   * The absolute path of an input file on disk, such as /home/me/lb1.conf. Absent for a pipe. kp2pcm derives the
   * default node name (lb1) from this path, and also the short file name that messages show.
   */
  readonly place?: string;
  /** True if the command line argument is a directory in which keepalived.conf was found. */
  readonly isDirectory?: boolean;
}

/**
 * Matches the path of a shell pipe such as `<(ssh lb1 cat …)`. The number in such a path may change from run to run.
 */
export const shellPipe = /^\/(?:dev\/fd\/\d+|dev\/stdin|proc\/(?:self|\d+)\/fd\/\d+)$/;

/**
 * Resolves the file arguments into nodes, node names and the common directory of the files. No configuration is read.
 */
export function parseFileArgumentsIntoNodes(request: InputRequest): Reported<Inputs> {
  const { words, cwd } = request;
  const fileArguments = words.map((word) => parseFileArgument(word, cwd));
  const places = fileArguments.flatMap(({ place }) => place ?? []);
  const root = places.length === 0 ? cwd : findCommonDirectory(places);
  const directories =
    root === '/'
      ? assignShortDirectoryNames(places.map((place) => posix.dirname(place)))
      : new Map<string, string>();
  const getTreePath = (file: FileArgument) => getDisplayPathOfInputFile(file, root, directories);
  const [onlyUnnamedFile] =
    fileArguments.length === 1 && fileArguments[0]?.name === undefined ? fileArguments : [];
  const filesWithoutNodeName = onlyUnnamedFile
    ? []
    : fileArguments.filter((file) => deriveNodeName(file) === undefined);
  const nodes = (filesWithoutNodeName.length > 0 ? [] : fileArguments).flatMap((file) =>
    listClusterNodesForConfigFile(file, getTreePath(file), file === onlyUnnamedFile, request),
  );
  const diagnostics = [
    // An empty argument, or NAME= without a file, usually comes from an unset shell variable.
    ...words
      .filter((word) => word === '' || word.endsWith('='))
      .map((word) =>
        report(commandLineFindings.wrongUse, { summary: `the argument '${word}' contains no file name` }),
      ),
    ...filesWithoutNodeName.map(({ word }) =>
      report(commandLineFindings.noNodeName, {
        summary: `the node name for '${word}' is missing`,
        help: `write ${quoteText(`NAME=${word}`)}`,
      }),
    ),
    ...checkNodeNames(nodes),
  ];
  if (fileArguments.filter(({ path }) => path === undefined).length > 1) {
    const summary = "standard input ('-') is given more than once";
    diagnostics.push(report(commandLineFindings.standardInputTwice, { summary }));
  }
  const files = new Map(fileArguments.map((file) => [getTreePath(file), file.path]));
  return { value: { nodes, root, directories, files }, diagnostics };
}

function deriveNodeName({ name, place = '' }: FileArgument): string | undefined {
  return name ?? nodeNameOfFile(place) ?? findCollectedNodeName(place) ?? nodeNameOfDirectory(place);
}

/**
 * `kp2pcm collect` names a directory after the host, which may be an address or an alias of ssh. In that case, this
 * returns the node's own name from the facts that belong to a keepalived.conf.
 */
export function findCollectedNodeName(configuration: string): string | undefined {
  if (!configuration.endsWith('/etc/keepalived/keepalived.conf')) return undefined;
  const content = readFileContent(join(configuration, '../../..', factsFileName), 'included');
  const facts = content.kind === 'text' && parseNodeFacts(content.text);
  const directory = nodeNameOfDirectory(configuration) ?? '';
  return typeof facts === 'object' && !isNameOfNode(directory, facts) ? facts.name : undefined;
}

/**
 * Splits an argument of the form `NAME=FILE` or `FILE`. A node name cannot contain a slash, so `./a=b.conf` is a path.
 */
export function splitNodeArgument(word: string): {
  readonly name: string | undefined;
  readonly file: string;
} {
  const [, name, file = ''] = /^(?:([^=/]+)=)?(.*)$/s.exec(word) ?? [];
  return { name, file };
}

function parseFileArgument(word: string, cwd: string): FileArgument {
  const { name, file } = splitNodeArgument(word);
  if (file === '-') return { word, name };
  const inDirectory = findKeepalivedConf(resolve(cwd, file));
  const path = (inDirectory ?? resolve(cwd, file)).split(sep).join('/');
  if (shellPipe.test(path)) return { word, name, path };
  return { word, name, path, place: path, isDirectory: inDirectory !== undefined };
}

/** Finds keepalived.conf in a directory, or in its subdirectory etc/keepalived or keepalived. */
export function findKeepalivedConf(directory: string): string | undefined {
  const candidates = ['etc/keepalived', '', 'keepalived'].map((path) =>
    join(directory, path, 'keepalived.conf'),
  );
  return candidates.find((candidate) => {
    const { path, link } = createSymlinkResolver([directory], [dirname(candidate)])(candidate);
    return link !== undefined || statIfExists(path)?.isFile();
  });
}

/**
 * Decides where to look for a file that an include line names by its absolute path.
 * If the input looks like a copy of the node's /etc/keepalived, the file is looked up in that copy. Otherwise it is
 * looked up on the machine that runs kp2pcm.
 */
function chooseRootForAbsoluteIncludes(
  { place = '', isDirectory }: FileArgument,
  isOnlyInputFile: boolean,
): AbsoluteIncludes {
  const isTree = isDirectory || /\/etc\/keepalived\/[^/]+$/.test(place);
  // For arguments such as `lb1/keepalived.conf lb2/keepalived.conf`, assume that each directory is a copy of a node's
  // /etc/keepalived.
  return isTree || (!isOnlyInputFile && place.endsWith('/keepalived.conf')) ? 'own-tree' : 'this-machine';
}

/**
 * Returns the deepest directory that contains all the files. File names are shown relative to it, so that no output
 * depends on the working directory.
 */
function findCommonDirectory(paths: readonly string[]): string {
  const [first = [], ...others] = paths.map((path) => posix.dirname(path).split('/'));
  const differs = first.findIndex((directory, index) =>
    others.some((directories) => directories[index] !== directory),
  );
  const shared = differs < 0 ? first : first.slice(0, differs);
  return shared.join('/') || '/';
}

/** Names each directory by the shortest unique ending of its path, so that no output contains a full path. */
function assignShortDirectoryNames(directories: readonly string[]): Map<string, string> {
  const distinct = [...new Set(directories)];
  const getPathEnding = (directory: string, length: number) => directory.split('/').slice(-length).join('/');
  return new Map(
    distinct.map((directory) => {
      let length = 1;
      while (
        distinct.some(
          (other) => other !== directory && getPathEnding(other, length) === getPathEnding(directory, length),
        )
      )
        length++;
      return [getPathEnding(directory, length), directory];
    }),
  );
}

function getDisplayPathOfInputFile(
  { name, path, place }: FileArgument,
  root: string,
  directories: ReadonlyMap<string, string>,
): string {
  if (place !== undefined) {
    const directory = [...directories].find(([, absolute]) => absolute === posix.dirname(place))?.[0];
    if (directory !== undefined) return posix.join(directory, posix.basename(place));
    return posix.relative(root, place) || place;
  }
  return path === undefined ? standardInputName : `<${name ?? 'pipe'}>`;
}

/**
 * Returns the nodes that use a configuration file. Usually that is one node. With --nodes, several nodes share the only
 * input file.
 */
function listClusterNodesForConfigFile(
  file: FileArgument,
  displayPath: string,
  isOnlyInputFile: boolean,
  { nodes = [], onlyName }: InputRequest,
): NodeInput[] {
  const input = { path: displayPath, absoluteIncludes: chooseRootForAbsoluteIncludes(file, isOnlyInputFile) };
  const names = isOnlyInputFile ? nodes : [deriveNodeName(file) ?? assumedNodeName];
  if (names.length > 0) return names.map((name) => ({ ...input, name, named: true }));
  const derivedName =
    onlyName ?? (file.isDirectory ? deriveNodeName(file) : nodeNameOfFile(file.place ?? ''));
  // If the file name is not a valid node name, fall back to the default node name instead of reporting an error.
  const name = derivedName !== undefined && isNodeName(derivedName) ? derivedName : assumedNodeName;
  return [{ ...input, name, named: false }];
}

/** The name of kp2pcm's settings file. kp2pcm looks for it in the directory that contains all input files. */
export const companionFileName = 'kp2pcm.yaml';

/**
 * Reads kp2pcm.yaml, if there is one. The YAML parser is loaded only in that case.
 * @param root the common directory of all configurations
 * @returns the file's absolute path, its name in generated files, and the result of parsing it
 */
export async function readCompanionFile(
  { options: { companion: companionOption }, io, readOnce }: Session,
  root: string,
) {
  if (companionOption === false) return undefined;
  const path = resolve(companionOption === undefined ? root : io.cwd, companionOption ?? companionFileName);
  if (companionOption === undefined && (root === '/' || !statIfExists(path)?.isFile())) return undefined;
  const name = toDisplayName(path, root);
  const content = await readOnce(path);
  if (content.kind !== 'text')
    return { path, name, diagnostics: [reportUnreadableYaml(name, content.kind)], sources: [] };
  const { readCompanion } = await import('../../companion/companion.ts');
  const { shownCompanion } = await import('../../companion/shown-companion.ts');
  const { value, diagnostics } = readCompanion(content.text, name);
  const isEmpty = content.text.trim() === '';
  const found = report(companionFindings.foundByItself, {
    summary: `${name} was found and is used`,
    detail: `It is in the common directory of the given configurations${isEmpty ? ', and is empty' : ''}.`,
    help: 'no action is needed; to read another file use --companion FILE, and to read no file use --no-companion',
    isMinor: !isEmpty,
  });
  return {
    path,
    name,
    companion: value,
    diagnostics: companionOption === undefined ? [found, ...diagnostics] : diagnostics,
    sources: [{ name, lines: shownCompanion(content.text) }],
  };
}

/**
 * Warns about files that are probably meant as kp2pcm.yaml but are not read, because they are in the wrong directory or
 * have a name such as `kp2pcm.yml`.
 */
export function reportMisnamedOrMisplacedYaml(
  configurations: readonly string[],
  root: string,
  cwd: string,
): Diagnostic[] {
  const nearbyDirectories = configurations
    .map((path) => dirname(path))
    .flatMap((directory) => [directory, findRootOfCopiedNodeFiles(directory)]);
  const directories = [...new Set([root, cwd, ...nearbyDirectories])].filter(
    (directory) => dirname(directory) !== directory,
  );
  return directories.flatMap((directory) => {
    const names = listDirectory(directory) ?? [];
    // Do not warn about similar file names if the directory also has a real kp2pcm.yaml. They are probably backups.
    const hasCompanion = names.includes(companionFileName);
    const unreadFiles = hasCompanion
      ? [companionFileName].filter(() => directory !== root)
      : names.filter(resemblesCompanion);
    const [reason, remedy] = hasCompanion
      ? ['it is not in the common directory of the configurations', 'move']
      : [`the file must be named ${companionFileName}`, 'rename'];
    return unreadFiles.map((name) => {
      const path = relative(cwd, join(directory, name));
      return report(companionFindings.nearlyNamed, {
        summary: `${path} is not read: ${reason}`,
        help: `${remedy} it, or use --companion ${quoteText(path)} or --no-companion`,
      });
    });
  });
}

function resemblesCompanion(name: string): boolean {
  const [, stem = ''] = /^([a-z\d]+)[^.]*(?:\.(?:ya?ml|json|txt))+(?:\.\w+)?~?$/i.exec(name) ?? [];
  // Remove all digits first, so that kp3pcm.yaml is recognised as a typo of kp2pcm.yaml. `findSimilarName` alone would
  // miss it, because it assumes that names such as eth0 and eth1 differ on purpose.
  return name !== factsFileName && findSimilarName(stem.replace(/\d/g, ''), ['kppcm']) !== undefined;
}

/** Returns a short, relative name for a file, so that the generated files contain no absolute path of this machine. */
function toDisplayName(path: string, root: string): string {
  const relativePath = posix.relative(root, path.split(sep).join('/'));
  return relativePath.startsWith('../') || root === '/' ? posix.basename(path) : relativePath;
}

const reasons: Readonly<Record<Unreadable, string>> = {
  missing: 'it does not exist',
  directory: 'it is a directory',
  forbidden: 'permission is denied',
  'link-loop': 'it is a loop of symbolic links',
  special: 'it is not a regular file',
  executable: 'it is a program',
  binary: 'it is not a text file',
  'too-large': 'it is too large',
};

function reportUnreadableYaml(name: string, kind: Unreadable): Diagnostic {
  return report(companionFindings.unreadable, {
    summary: `${name} cannot be read: ${reasons[kind]}`,
    help: kind === 'binary' ? remedyForBinaryFile : undefined,
  });
}
