import {
  decodeText,
  type FileContent,
  type FileTree,
  includedFiles,
  memoryFileTree,
  type NodeInput,
  nodeNameOfDirectory,
  nodeNameOfFile,
  type ReadSettings,
  readCompanion,
  shownCompanion,
  type TranslateInput,
  type TranslateOptions,
} from '../index.ts';
import type { EditHistory } from './edit-history.ts';

const readFileSelectedByUser = async (path: string, file: File): Promise<PageFile> => ({
  path,
  content: decodeText(new Uint8Array(await file.arrayBuffer())),
});

/** Reads the files from a file input. If the user chose a directory, the files keep their relative paths. */
export function readChosenFiles(files: FileList | null): Promise<PageFile[]> {
  return Promise.all(
    [...(files ?? [])].map((file) => readFileSelectedByUser(file.webkitRelativePath || file.name, file)),
  );
}

/** Reads the dropped files, and all files inside dropped directories. */
export async function readDroppedFiles(dropped: DataTransfer | null): Promise<PageFile[]> {
  // Collect all dropped files and directories before the first `await`, because the browser invalidates
  // `DataTransfer.items` after that.
  const items = [...(dropped?.items ?? [])].map(
    (item) => [item.webkitGetAsEntry(), item.getAsFile()] as const,
  );
  const found = items.map(([entry, file]) => {
    if (entry?.isDirectory) return readDirectory(entry as FileSystemDirectoryEntry);
    return file ? readFileSelectedByUser(file.name, file) : [];
  });
  return (await Promise.all(found)).flat();
}

async function readDirectory(directory: FileSystemDirectoryEntry): Promise<PageFile[]> {
  const reader = directory.createReader();
  const found: FileSystemEntry[] = [];
  // readEntries returns at most 100 entries per call, and an empty list at the end.
  for (;;) {
    const batch = await new Promise<FileSystemEntry[]>((resolve, reject) =>
      reader.readEntries(resolve, reject),
    );
    if (batch.length === 0) break;
    found.push(...batch);
  }
  const files = await Promise.all(
    found.map(async (entry) => {
      if (entry.isDirectory) return readDirectory(entry as FileSystemDirectoryEntry);
      const file = await new Promise<File>((resolve, reject) =>
        (entry as FileSystemFileEntry).file(resolve, reject),
      );
      return readFileSelectedByUser(entry.fullPath.slice(1), file);
    }),
  );
  return files.flat();
}

/** A file that the user dropped, chose, pasted or typed. */
export interface PageFile {
  /**
   * The file's path, relative to the directory that contains all added files. Messages and generated files show this
   * path.
   */
  readonly path: string;
  /**
   * The file's original path, such as `site/lb1.conf`, before the page shortened it to `lb1.conf`. If absent, `path` is
   * the original path.
   */
  readonly place?: string;
  readonly content: FileContent;
  /** The comma-separated names of the nodes that use this file, if the user typed any. */
  readonly nodes?: string;
  /** The nodes for which `kp2pcm page` has read this file as keepalived.conf. Empty for their other files. */
  readonly givenNodes?: readonly NodeInput[];
  /** True if `kp2pcm page` has read this file as kp2pcm.yaml, whatever its name. */
  readonly isSettings?: true;
  /** Present once the user has typed into the file. */
  readonly history?: EditHistory | undefined;
  /** The content before the first edit. */
  readonly uneditedContent?: FileContent | undefined;
  /** True if the page has made up the path, which therefore names no node. */
  readonly isPathMadeUp?: boolean;
  /** True if the user has renamed this file, or has removed another file that belonged with it. */
  readonly isRearranged?: boolean;
}

/** The options of the kp2pcm command that also work on the web page. */
export type PageOptions = Omit<TranslateOptions, 'companion'> & {
  readonly bystander?: readonly string[];
};

export const wrapTextAsFileContent = (text: string): FileContent => ({ kind: 'text', text });

export function getFileText({ content }: PageFile): string {
  return content.kind === 'text' ? content.text.replaceAll('\r\n', '\n') : '';
}

export function isEmptyFile(file: PageFile): boolean {
  return file.content.kind === 'text' && getFileText(file).trim() === '';
}

/** True if the file has text that would be lost with the page. */
export function hasTypedText(file: PageFile): boolean {
  const { uneditedContent: content } = file;
  return (
    content !== undefined && !isEmptyFile(file) && getFileText(file) !== getFileText({ ...file, content })
  );
}

/** True if the files differ from those on the user's disk, so that no command can read them there. */
export function hasEdits(files: readonly PageFile[]): boolean {
  return files.some((file) => file.uneditedContent || file.isPathMadeUp || file.isRearranged);
}

function isYamlFile({ path, isSettings, givenNodes }: PageFile): boolean {
  return isSettings ?? (!givenNodes && /\.ya?ml$/.test(path));
}

const getFullPath = ({ place, path }: PageFile) => place ?? path;
const isKeepalivedConf = (path: string) => /(?:^|\/)keepalived\.conf$/.test(path);

/**
 * Adds files to the web page's list of files. A new file replaces an existing file with the same path.
 * The exception is `keepalived.conf`. Browsers do not reveal the directory of a single file, so the files of all nodes
 * arrive with that path.
 * @param shouldReplace decides whether such a file is a new version of `similar`, or the file of a further node
 */
export function addFiles(
  files: readonly PageFile[],
  added: readonly PageFile[],
  shouldReplace: (similar: PageFile) => boolean = () => false,
): readonly PageFile[] {
  const earlier = files.filter((file) => !isEmptyFile(file));
  const all = [...earlier];
  for (const file of added) {
    const path = getFullPath(file);
    const isAmbiguous = path === 'keepalived.conf';
    const replaced = isAmbiguous
      ? findEarlierCopy(file, all, (similar) => earlier.includes(similar) && shouldReplace(similar))
      : (all.find((other) => getFullPath(other) === path) ?? earlier.find((other) => other.path === path));
    if (replaced && all.includes(replaced))
      all[all.indexOf(replaced)] = {
        ...replaced,
        content: file.content,
        history: undefined,
        uneditedContent: undefined,
      };
    else if (all.some((other) => getFullPath(other) === path))
      all.push({ ...file, place: makeUpPath(all, '/keepalived.conf'), isPathMadeUp: true });
    else all.push(file);
  }
  return makePathsRelative(all);
}

/** Finds the keepalived.conf that the user has chosen again. A second one with another text is taken for the peer's. */
function findEarlierCopy(
  file: PageFile,
  files: readonly PageFile[],
  shouldReplace: (similar: PageFile) => boolean,
): PageFile | undefined {
  const text = getFileText(file);
  const candidates = files.filter(({ path }) => isKeepalivedConf(path));
  const same = candidates.find((other) =>
    [other.content, other.uneditedContent].some(
      (content) => content && getFileText({ ...other, content }) === text,
    ),
  );
  if (same || candidates.length < 2) return same;
  const lines = new Set(text.split('\n'));
  const countDifferences = (other: PageFile): number =>
    lines.symmetricDifference(new Set(getFileText(other).split('\n'))).size;
  const [similar] = candidates.toSorted((a, b) => countDifferences(a) - countDifferences(b));
  return similar && shouldReplace(similar) ? similar : undefined;
}

/** Returns an unused path for the file of a further node, such as `node2.conf`. */
export function makeUpPath(files: readonly PageFile[], ending: string): string {
  let number = files.length + 1;
  while (files.some(({ path }) => new RegExp(`^node${number}[./]`).test(path))) number++;
  return `node${number}${ending}`;
}

/** Sets the path of each file relative to the common directory of all files, as the command line does. */
export function makePathsRelative(files: readonly PageFile[]): readonly PageFile[] {
  const [first = [], ...others] = files.map((file) => getFullPath(file).split('/').slice(0, -1));
  const firstDifference = first.findIndex((name, index) =>
    others.some((directories) => directories[index] !== name),
  );
  const shared = (firstDifference < 0 ? first : first.slice(0, firstDifference)).join('/');
  return files.map((file) => {
    const place = getFullPath(file);
    return { ...file, place, path: shared === '' ? place : place.slice(shared.length + 1) };
  });
}

function toFileTree(files: readonly PageFile[]): FileTree {
  return memoryFileTree(new Map(files.map(({ path, content }) => [path, content])));
}

const isScript = (file: PageFile): boolean =>
  !file.path.endsWith('.conf') && /^#! ?\//.test(getFileText(file));

/** Returns the main configuration file of each node. Included files, scripts and empty files are left out. */
export function findMainConfigFiles(files: readonly PageFile[]): readonly PageFile[] {
  const included = includedFiles(
    toFileTree(files),
    files.map(({ path }) => path),
  );
  // A directory from `kp2pcm collect` is one node, whatever scripts and other files it has.
  const collected = files.flatMap(({ path }) => /^(|.*\/)kp2pcm-facts\.json$/.exec(path)?.[1] ?? []);
  const isPartOfNode = ({ path }: PageFile): boolean =>
    collected.some((top) => path.startsWith(top) && path !== `${top}etc/keepalived/keepalived.conf`);
  const mains = files.filter((file) =>
    file.givenNodes
      ? file.givenNodes.length > 0
      : !isYamlFile(file) && !included.has(file.path) && !isPartOfNode(file) && !isScript(file),
  );
  const filled = mains.filter((file) => file.givenNodes ?? !isEmptyFile(file));
  return filled.length > 0 ? filled : mains;
}

/** The input for translating the files on the web page, and the kp2pcm arguments that would give the same result. */
interface PreparedInput {
  readonly input: TranslateInput;
  readonly parsedYaml: ReadSettings | undefined;
  readonly commandArguments: readonly string[];
  /** The made-up names of nodes among several files. No command gives this result, because it would need real names. */
  readonly assumedNames: readonly string[];
}

export function buildTranslationInput(files: readonly PageFile[], options: PageOptions): PreparedInput {
  const { bystander: _, ...others } = options;
  const settings = files.find((file) => file.isSettings ?? (isYamlFile(file) && !isEmptyFile(file)));
  const { earlierPlan: _plan, ignoreReleaseInFacts, ...optionsWithFlags } = options;
  const flags = Object.entries({
    ...(ignoreReleaseInFacts && { keepalived: '2.2' }),
    ...optionsWithFlags,
    // Add the option --companion only if the YAML file is not named kp2pcm.yaml, because kp2pcm finds that name
    // automatically.
    ...(settings && settings.path !== 'kp2pcm.yaml' && { companion: settings.path }),
  }).flatMap(([name, value]) => {
    if (value === undefined || value === false || value === '') return [];
    const flag = `--${name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
    return [value === true ? flag : `${flag}=${value}`];
  });
  const mains = findMainConfigFiles(files);
  // True if the user has added just one file to the web page, not counting YAML files.
  const isOnlyFile = mains.length === 1 && files.every((file) => file === mains[0] || isYamlFile(file));
  const named = mains.map((file, index) => determineNodeNamesForConfigFile(file, index, isOnlyFile));
  return {
    input: { nodes: named.flatMap(({ nodes }) => nodes), files: toFileTree(files), options: others },
    parsedYaml: settings && parseCompanion(settings),
    commandArguments: [...flags, ...named.flatMap(({ words }) => words)],
    assumedNames: named.flatMap(({ assumedName }) => assumedName ?? []),
  };
}

/**
 * Determines the names of the nodes that use a keepalived.conf. Also returns the kp2pcm arguments for that file, such
 * as `lb1=keepalived.conf`, so that the web page can show an equivalent command.
 */
function determineNodeNamesForConfigFile(
  file: PageFile,
  index: number,
  isOnlyFile: boolean,
): { nodes: NodeInput[]; words: string[]; assumedName?: string } {
  const { path } = file;
  const typedNames = (file.nodes ?? '').split(',').flatMap((name) => name.trim() || []);
  if (file.givenNodes && typedNames.length === 0)
    return {
      nodes: file.givenNodes.map((node): NodeInput => ({ ...node, path })),
      words: file.givenNodes.map(({ name, named }) => (named ? `${name}=${path}` : path)),
    };
  const nameFromFile = nodeNameOfFile(path);
  const nameFromDirectory = isKeepalivedConf(path) ? nodeNameOfDirectory(`/${getFullPath(file)}`) : undefined;
  // True if the web page has only one file, and neither its directory nor the user gives it a single node name.
  const isUnnamed = isOnlyFile && typedNames.length !== 1 && nameFromDirectory === undefined;
  // If the files are a copy of a node's /etc/keepalived, look for included files next to keepalived.conf.
  const isTree = /(?:^|\/)etc\/keepalived\/[^/]+$/.test(path) || (!isUnnamed && isKeepalivedConf(path));
  const input = { path, absoluteIncludes: isTree ? 'own-tree' : 'this-machine' } as const;
  const [name = nameFromFile ?? nameFromDirectory ?? `node${index + 1}`, ...others] = typedNames;
  if (isUnnamed && others.length > 0)
    return {
      nodes: typedNames.map((each): NodeInput => ({ ...input, name: each, named: true })),
      words: [`--nodes=${typedNames.join(',')}`, path],
    };
  const word = isUnnamed || name === nameFromFile ? path : `${name}=${path}`;
  const isMadeUp = typedNames.length === 0 && (file.isPathMadeUp || !(nameFromFile ?? nameFromDirectory));
  return {
    nodes: [{ ...input, name, named: !isUnnamed && !isMadeUp }],
    words: [word],
    ...(isMadeUp && !isUnnamed && { assumedName: name }),
  };
}

function parseCompanion({ path, content }: PageFile): ReadSettings {
  const text = content.kind === 'text' ? content.text : '';
  const { value: companion, diagnostics } = readCompanion(text, path);
  return { companion, diagnostics, sources: [{ name: path, lines: shownCompanion(text) }] };
}
