import { dirname, join, posix, relative, resolve, sep } from 'node:path';
import { similarWord } from '../../grammar/directives/index.ts';
import type { AbsoluteIncludes } from '../../grammar/reader/includes.ts';
import { type Diagnostic, type Reported, report } from '../../grammar/source/diagnostic.ts';
import { binaryFormInWords, type FileContent, type Unreadable } from '../../grammar/source/file-tree.ts';
import { companionFindings } from '../companion/findings.ts';
import { useFindings } from '../diagnostics/catalogue.ts';
import { assumedNodeName, isNodeName, nodeNameOfDirectory, nodeNameOfFile } from '../node-name.ts';
import { quoteText } from '../shell/quote-text.ts';
import { checkNodeNames } from '../translate-given.ts';
import type { NodeInput } from '../translation.ts';
import { linkFollower, namesIn, statusOf, topOf } from './disk-file-tree.ts';
import type { Session } from './session.ts';

/** Name of standard input in messages and generated files, and its path in the file tree. */
const standardInputName = '<stdin>';

/** The files that the arguments `FILE`, `NAME=FILE` and `-` name. */
interface Inputs {
  readonly nodes: readonly NodeInput[];
  /** Absolute path of the common directory of all files. */
  readonly root: string;
  /** Directories that have only `/` in common, by their names in the tree. */
  readonly directories: ReadonlyMap<string, string>;
  /** Absolute path of each given file by its path in the tree; standard input has none. */
  readonly files: ReadonlyMap<string, string | undefined>;
}

export interface InputRequest {
  readonly words: readonly string[];
  readonly cwd: string;
  /** The names that one file is read for. */
  readonly nodes?: readonly string[] | undefined;
  /** Default name of the node if there is only one file; the name of the file if not given. */
  readonly onlyName?: string | undefined;
}

interface Given {
  readonly word: string;
  readonly name: string | undefined;
  /** What to open; undefined for standard input. */
  readonly path?: string;
  /** Absolute path that says something about the file: a pipe of the shell has none. */
  readonly place?: string;
  /** The argument names the directory of the file. */
  readonly isDirectory?: boolean;
}

/** The path of `<(ssh lb1 cat …)`: its number has no meaning and may change. */
export const shellPipe = /^\/(?:dev\/fd\/\d+|dev\/stdin|proc\/(?:self|\d+)\/fd\/\d+)$/;

/** Finds the nodes, their names and the common directory of the files, without reading a file. */
export function resolveInputs(request: InputRequest): Reported<Inputs> {
  const { words, cwd } = request;
  const given = words.map((word) => givenBy(word, cwd));
  const places = given.flatMap(({ place }) => place ?? []);
  const root = places.length === 0 ? cwd : commonDirectory(places);
  const directories =
    root === '/' ? nameDirectories(places.map((place) => posix.dirname(place))) : new Map<string, string>();
  const inTree = (file: Given) => treePath(file, root, directories);
  const [lone] = given.length === 1 && given[0]?.name === undefined ? given : [];
  const nameless = lone ? [] : given.filter((file) => toldName(file) === undefined);
  const nodes = (nameless.length > 0 ? [] : given).flatMap((file) =>
    nodesOf(file, inTree(file), file === lone, request),
  );
  const diagnostics = [
    // An unset variable of a shell leaves this behind.
    ...words
      .filter((word) => word === '' || word.endsWith('='))
      .map((word) =>
        report(useFindings.wrongUse, { summary: `the argument '${word}' contains no file name` }),
      ),
    ...nameless.map(({ word }) =>
      report(useFindings.noNodeName, {
        summary: `the node name for '${word}' is missing`,
        help: `write ${quoteText(`NAME=${word}`)}`,
      }),
    ),
    ...checkNodeNames(nodes),
  ];
  if (given.filter(({ path }) => path === undefined).length > 1) {
    const summary = "standard input ('-') is given more than once";
    diagnostics.push(report(useFindings.standardInputTwice, { summary }));
  }
  const files = new Map(given.map((file) => [inTree(file), file.path]));
  return { value: { nodes, root, directories, files }, diagnostics };
}

function toldName({ name, place = '' }: Given): string | undefined {
  return name ?? nodeNameOfFile(place) ?? nodeNameOfDirectory(place);
}

/** The parts of `NAME=FILE` or `FILE`. `./a=b.conf` is a path: a node's name holds no slash. */
export function splitWord(word: string): { readonly name: string | undefined; readonly file: string } {
  const [, name, file = ''] = /^(?:([^=/]+)=)?(.*)$/s.exec(word) ?? [];
  return { name, file };
}

function givenBy(word: string, cwd: string): Given {
  const { name, file } = splitWord(word);
  if (file === '-') return { word, name };
  const inDirectory = configurationIn(resolve(cwd, file));
  const path = (inDirectory ?? resolve(cwd, file)).split(sep).join('/');
  if (shellPipe.test(path)) return { word, name, path };
  return { word, name, path, place: path, isDirectory: inDirectory !== undefined };
}

/** The main file in the copy of a node's tree, of its /etc/keepalived, or of that in a directory. */
export function configurationIn(directory: string): string | undefined {
  const candidates = ['etc/keepalived', '', 'keepalived'].map((path) =>
    join(directory, path, 'keepalived.conf'),
  );
  return candidates.find((candidate) => {
    const { path, link } = linkFollower([directory], [dirname(candidate)])(candidate);
    return link !== undefined || statusOf(path)?.isFile();
  });
}

/**
 * Whether the directory of a file is a copy of its node's /etc/keepalived. A keepalived.conf in its own directory is treated
 * as such only if there are files of other nodes: a single one may be anywhere on its node.
 */
function absoluteIncludes({ place = '', isDirectory }: Given, isOnly: boolean): AbsoluteIncludes {
  const isTree = isDirectory || /\/etc\/keepalived\/[^/]+$/.test(place);
  return isTree || (!isOnly && place.endsWith('/keepalived.conf')) ? 'own-tree' : 'this-machine';
}

/** Files are shown relative to their common directory, so that no output depends on the working directory. */
function commonDirectory(paths: readonly string[]): string {
  const [first = [], ...others] = paths.map((path) => posix.dirname(path).split('/'));
  const differs = first.findIndex((directory, index) =>
    others.some((directories) => directories[index] !== directory),
  );
  const shared = differs < 0 ? first : first.slice(0, differs);
  return shared.join('/') || '/';
}

/**
 * Names for directories in different places of the disk: the shortest unique endings, so that no output contains their full
 * paths.
 */
function nameDirectories(directories: readonly string[]): Map<string, string> {
  const distinct = [...new Set(directories)];
  const ending = (directory: string, length: number) => directory.split('/').slice(-length).join('/');
  return new Map(
    distinct.map((directory) => {
      let length = 1;
      while (
        distinct.some((other) => other !== directory && ending(other, length) === ending(directory, length))
      )
        length++;
      return [ending(directory, length), directory];
    }),
  );
}

function treePath(
  { name, path, place }: Given,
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

/** The nodes that a file is read for: several only if it is the only one. */
function nodesOf(
  file: Given,
  path: string,
  isOnly: boolean,
  { nodes = [], onlyName }: InputRequest,
): NodeInput[] {
  const input = { path, absoluteIncludes: absoluteIncludes(file, isOnly) };
  const names = isOnly ? nodes : [toldName(file) ?? assumedNodeName];
  if (names.length > 0) return names.map((name) => ({ ...input, name, named: true }));
  const told = onlyName ?? (file.isDirectory ? toldName(file) : nodeNameOfFile(file.place ?? ''));
  // A file may have any name; only a name given for a node is refused.
  const name = told !== undefined && isNodeName(told) ? told : assumedNodeName;
  return [{ ...input, name, named: false }];
}

/** Searched in the common directory of all configurations. */
export const companionName = 'kp2pcm.yaml';

/**
 * Reads kp2pcm.yaml of a run, if it has one. YAML's parser is loaded only then.
 *
 * @param root the common directory of all configurations
 * @returns its absolute path, the name that generated files print, and the result of reading it
 */
export async function readCompanionFile(
  { options: { companion: wish }, io, readOnce }: Session,
  root: string,
) {
  if (wish === false) return undefined;
  const path = resolve(wish === undefined ? root : io.cwd, wish ?? companionName);
  if (wish === undefined && (root === '/' || !statusOf(path)?.isFile())) return undefined;
  const name = nameOf(path, root);
  const content = await readOnce(path);
  if (content.kind !== 'text' || content.encoding !== 'utf-8')
    return { path, name, diagnostics: [unreadable(name, content)], sources: [] };
  const { readCompanion } = await import('../companion/companion.ts');
  const { shownCompanion } = await import('../companion/shown-companion.ts');
  const { value, diagnostics } = readCompanion(content.text, name);
  const isEmpty = content.text.trim() === '';
  const found = report(companionFindings.foundByItself, {
    summary: `${name} was found and is used`,
    detail: `It is in the common directory of the given configurations${isEmpty ? ', and is empty' : ''}.`,
    help: 'use --companion FILE to read another file, or --no-companion to read none',
  });
  return {
    path,
    name,
    companion: value,
    diagnostics: wish === undefined ? [found, ...diagnostics] : diagnostics,
    sources: [{ name, lines: shownCompanion(content.text) }],
  };
}

/**
 * Files that are probably meant as kp2pcm.yaml and are not read: in the directory of one configuration, in the tree of a
 * node or in the working directory, or with a name such as `kp2pcm.yml`, `kp2pcm.yaml.txt`.
 */
export function companionsNotRead(
  configurations: readonly string[],
  root: string,
  cwd: string,
): Diagnostic[] {
  const around = configurations
    .map((path) => dirname(path))
    .flatMap((directory) => [directory, topOf(directory)]);
  const directories = [...new Set([root, cwd, ...around])].filter(
    (directory) => dirname(directory) !== directory,
  );
  return directories.flatMap((directory) => {
    const names = namesIn(directory) ?? [];
    // Next to the file itself the others are copies of it.
    const isNamed = names.includes(companionName);
    const meant = isNamed
      ? [companionName].filter(() => directory !== root)
      : names.filter(isNearlyCompanion);
    const [reason, remedy] = isNamed
      ? ['it is not in the common directory of the configurations', 'move']
      : [`the file must be named ${companionName}`, 'rename'];
    return meant.map((name) => {
      const path = relative(cwd, join(directory, name));
      return report(companionFindings.nearlyNamed, {
        summary: `${path} is not read: ${reason}`,
        help: `${remedy} it, or use --companion ${quoteText(path)} or --no-companion`,
      });
    });
  });
}

function isNearlyCompanion(name: string): boolean {
  const [, stem = ''] = /^([a-z\d]+)[^.]*(?:\.(?:ya?ml|json|txt))+(?:\.\w+)?~?$/i.exec(name) ?? [];
  // A digit tells names apart and is no mistake, but here it is one.
  return similarWord(stem.replace(/\d/g, ''), ['kppcm']) !== undefined;
}

/** Without its directory: generated files do not contain the place where they were made. */
function nameOf(path: string, root: string): string {
  const way = posix.relative(root, path.split(sep).join('/'));
  return way.startsWith('../') || root === '/' ? posix.basename(path) : way;
}

const reasons: Readonly<Record<Unreadable, string>> = {
  missing: 'it does not exist',
  directory: 'it is a directory',
  forbidden: 'permission is denied',
  special: 'it is not a regular file',
  executable: 'it is a program',
  binary: 'it is not a text file',
  'too-large': 'it is too large',
};

function unreadable(name: string, content: FileContent): Diagnostic {
  const because = (reason: string, help?: string) =>
    report(companionFindings.unreadable, { summary: `${name} cannot be read: ${reason}`, help });
  if (content.kind === 'text')
    return because(
      'it is not UTF-8',
      'save it as UTF-8 in an editor, or convert it: iconv -f ITS_ENCODING -t UTF-8 FILE > NEWFILE',
    );
  if (content.form === undefined) return because(reasons[content.kind]);
  const { name: form, remedy } = binaryFormInWords(content.form);
  return because(`it is ${form}`, remedy);
}
