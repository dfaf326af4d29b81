import { parse } from '../../grammar/parse.ts';
import { doubtfulIncludes, missingIncludes, readerFindings } from '../../grammar/reader/findings.ts';
import { mapRemotePathToLocalCopy, resolvePath } from '../../grammar/reader/paths.ts';
import { type NodeText, preprocessNodeConfiguration } from '../../grammar/reader/read-node.ts';
import {
  type Diagnostic,
  findingsPerStage,
  report,
  sortDiagnostics,
} from '../../grammar/source/diagnostic.ts';
import type { FileContent, FileTree } from '../../grammar/source/file-tree.ts';
import { defaultRelease, type Release } from '../../grammar/source/release.ts';
import { correctCopyWithFacts } from './collected-files.ts';
import {
  type HiddenCommand,
  hideSecretsOfCommands,
  listSecretsPassedToScripts,
  secretPlaceholders,
} from './command-secrets.ts';
import { detectTemplateOrPastedText } from './mistakes/foreign-text.ts';
import type { NodeConfiguration } from './node-configuration.ts';
import {
  chooseReleaseOfNode,
  factsFileName,
  isNameOfNode,
  type NodeFacts,
  readNodeFacts,
} from './node-facts.ts';
import type { NodeInput, ReadInput } from './node-input.ts';
import { createScriptReader } from './scripts/script-reader.ts';
import type { ReadScript, ScriptRun } from './scripts/script-run.ts';
import { commandContainsPassword } from './secrets.ts';
import {
  findChecksOfServerUnits,
  findScriptsThatDemote,
  findScriptsThatMoveData,
} from './services/data-commands.ts';
import { findDatabases } from './services/databases.ts';
import { findScriptsThatFence } from './services/fencing-commands.ts';
import { analyseCheckScripts } from './services/follow-check-script.ts';
import { collectWordsOfNotifyScripts, listNotifiedUnits } from './services/notified-units.ts';
import { findOtherStorage } from './services/other-storage.ts';
import {
  areAllNotifyFilesGiven,
  findDoubtfulScripts,
  listCalledScripts,
  listReadScriptFiles,
} from './services/script-calls.ts';
import { guessServicesCheckedByScripts } from './services/script-services.ts';
import { findChecksThatNotifyScriptsBreak } from './services/stopped-checks.ts';
import { analyseUsesOfKeepalived, disregardFutileStops } from './services/stopping-scripts.ts';
import { readMountsAndNfsExports } from './services/storage-commands.ts';
import { findUnreadScripts } from './services/unread-scripts.ts';
import { maskPasswordsInSources } from './shown-source.ts';
import { interpretKeepalivedConf } from './understand.ts';
import { mergeRedundantMessages, warnOfConditionsThatMatchNoNode } from './words/one-mistake-one-message.ts';

interface NodeWithFacts {
  readonly node: NodeInput;
  readonly facts: NodeFacts | undefined;
  /** The id for the `@id` lines of keepalived.conf. */
  readonly configId: string;
  /** The release from the options, or else from the facts. */
  readonly knownRelease: Release | undefined;
  readonly errors: readonly Diagnostic[];
}

/** A program that uses the library may answer every path with its one configuration. That is no damaged facts file. */
function findFactsFile(node: NodeInput, files: FileTree): ReturnType<typeof readCopiedFile> {
  const file = readCopiedFile(node, files, `/${factsFileName}`);
  if (file?.content.kind !== 'text') return file;
  const main = files.read(node.path);
  return main.kind === 'text' && main.text === file.content.text ? undefined : file;
}

/** Machines may share a host name, as NFS servers do. They then have addresses that the other one lacks. */
function areFactsOfOneMachine(one: NodeFacts, other: NodeFacts): boolean {
  const hasAllAddresses = (facts: NodeFacts, { addresses }: NodeFacts): boolean =>
    addresses.every(({ address }) => facts.addresses.some((own) => own.address === address));
  return one.name === other.name && (hasAllAddresses(one, other) || hasAllAddresses(other, one));
}

function readFactsOfNodes({ nodes, files, options }: ReadInput): NodeWithFacts[] {
  const all = nodes.map((node) => ({
    node,
    ...readNodeFacts(findFactsFile(node, files)),
  }));
  return all.map(({ node, value, diagnostics: errors }) => {
    // With --nodes, or in a copied directory, several nodes have the facts of one. Only the release applies to the others.
    const sharers = all.filter((other) => value && other.value && areFactsOfOneMachine(value, other.value));
    // If Keepalived manages all addresses, a copy shows only in its directory, or in a node that has the collected name.
    const isShared = sharers.some(
      (other) =>
        other.node !== node &&
        (value?.addresses.length ||
          other.node.path === node.path ||
          (value && isNameOfNode(other.node.name, value))),
    );
    const facts = value && (!isShared || isNameOfNode(node.name, value)) ? value : undefined;
    const collected = value && !options.ignoreReleaseInFacts ? chooseReleaseOfNode(value) : undefined;
    const configId = facts?.keepalived.configId ?? facts?.name ?? node.name;
    return { node, facts, configId, knownRelease: options.keepalived ?? collected, errors };
  });
}

/** Collected files are untrusted. With enough `..`, an include could bring a file of this machine into the report. */
function confineToNodeDirectory(files: FileTree, mainPath: string): FileTree {
  const top = mapRemotePathToLocalCopy(mainPath, '/');
  // Both paths may begin with `..`, so they are compared below a directory that is deep enough for either.
  const isInside = (path: string): boolean => {
    const base = '/\0'.repeat(`${top}/${path}`.split('/').length);
    return top === '/' || `${resolvePath(base, path)}/`.startsWith(`${resolvePath(base, top)}/`);
  };
  return {
    read: (path) => (isInside(path) ? files.read(path) : { kind: 'missing' }),
    match: (pattern) => files.match(pattern).filter(isInside),
  };
}

type NodeReading = PreprocessedNode &
  Partial<ReturnType<typeof analyseScripts>> & {
    readonly unread: readonly Diagnostic[];
    readonly diagnostics: readonly Diagnostic[];
    readonly hiddenCommands?: readonly HiddenCommand[];
  };

/**
 * Reads and parses the Keepalived configuration of one node. The result has no `configuration` field if no file could
 * be read, or if the text is not a real keepalived.conf but, for example, an Ansible template.
 * @param passedOn The arguments that the scripts use as passwords. If it is absent, the commands keep their secrets.
 */
function readConfigurationOfOneNode(
  { node, facts, configId, knownRelease, errors }: NodeWithFacts,
  givenFiles: FileTree,
  passedOn?: readonly string[],
): NodeReading {
  const release = knownRelease ?? defaultRelease;
  const { name, path, named, absoluteIncludes } = node;
  const includes = absoluteIncludes && { absoluteIncludes };
  const collected = facts && absoluteIncludes === 'own-tree' && correctCopyWithFacts(givenFiles, path, facts);
  const files = collected ? collected.files : givenFiles;
  const includable = collected ? { ...collected, files: confineToNodeDirectory(files, path) } : { files };
  const reading = preprocessNodeConfiguration({ path, configId, release, ...includable, ...includes });
  const { logical, hiddenCommands } = passedOn
    ? hideSecretsOfCommands(reading.value.logical, release, passedOn, facts?.harmlessWords)
    : { logical: reading.value.logical, hiddenCommands: [] };
  const text = { ...reading.value, logical };
  // Store the messages about reading the files separately from the messages about parsing them. Callers check this list
  // for read errors, which mean that part of the configuration is missing.
  const unread = limitWarningsAndNotes([...errors, ...reading.diagnostics]);
  // None of the node's files could be read.
  if (text.sources.size === 0) return { name, path, text, unread, diagnostics: [] };
  const hasMessage = (codes: ReadonlySet<string>) => reading.diagnostics.some(({ code }) => codes.has(code));
  const foreignTextError = detectTemplateOrPastedText(
    text,
    named ? name : 'NODE',
    !hasMessage(doubtfulIncludes),
  );
  if (foreignTextError) return { name, path, text, unread: [foreignTextError], diagnostics: [] };
  const ast = parse(text.logical);
  const file = path === '-' ? '<stdin>' : path;
  const { value, ...interpretation } = interpretKeepalivedConf(
    ast.value,
    name,
    file,
    knownRelease,
    hasMessage(missingIncludes),
    facts,
  );
  const diagnostics = [ast, interpretation].flatMap((stage) => limitWarningsAndNotes(stage.diagnostics));
  return {
    name,
    path,
    text,
    unread,
    diagnostics,
    hiddenCommands,
    ...analyseScripts(value, node, files, facts),
  };
}

/**
 * Only a script may show that an argument of its command is a password. The node is then read a second time.
 * `listScriptRuns` keeps the secrets, because the masking of files must know them.
 */
function readNodeWithoutSecrets(node: NodeWithFacts, files: FileTree): NodeReading {
  const first = readConfigurationOfOneNode(node, files, []);
  const scripts = first.listScriptFiles?.() ?? [];
  const passedOn =
    scripts.length > 0 ? listSecretsPassedToScripts(first.listScriptRuns?.() ?? [], scripts) : [];
  const reading = passedOn.length > 0 ? readConfigurationOfOneNode(node, files, passedOn) : first;
  if (!reading.text.logical.text.match(secretPlaceholders)) return reading;
  return {
    ...reading,
    listScriptRuns: () => readConfigurationOfOneNode(node, files).listScriptRuns?.() ?? [],
  };
}

/** Adds to a configuration what its check and notify scripts do. */
function analyseScripts(
  value: NodeConfiguration,
  node: NodeInput,
  files: FileTree,
  facts: NodeFacts | undefined,
) {
  const pathsOnNode = new Map<string, string>();
  const readScript = createReaderOfCopiedFiles(node, files, pathsOnNode);
  const read = createScriptReader(readScript);
  const nothingToRead = new Set(facts && [...facts.programs, ...facts.missing]);
  const calledScripts = listCalledScripts(value);
  const uses = analyseUsesOfKeepalived(value, calledScripts, read, { readScript, pathsOnNode });
  const configuration: NodeConfiguration = {
    ...value,
    ...uses,
    doubtfulScripts: findDoubtfulScripts(calledScripts, read),
    dataScripts: findScriptsThatMoveData(calledScripts, read, readScript),
    demotingScripts: findScriptsThatDemote(calledScripts, read, readScript),
    serverUnitChecks: findChecksOfServerUnits(calledScripts, read, facts?.servers ?? []),
    fencingScripts: findScriptsThatFence(calledScripts, read),
    facts,
    databases: findDatabases(value, calledScripts, read),
    otherStorage: findOtherStorage(calledScripts, read),
    stoppedChecks: findChecksThatNotifyScriptsBreak(value, read),
    scriptServices: guessServicesCheckedByScripts(value, read),
    analysedScripts: disregardFutileStops(analyseCheckScripts(value, read), uses.actingScripts),
    notifiedUnits: listNotifiedUnits(value, read),
    notifyWords: collectWordsOfNotifyScripts(value, read),
    hasAllNotifyFiles: areAllNotifyFilesGiven(calledScripts, read, readScript),
    unreadScripts: findUnreadScripts(
      calledScripts,
      read,
      (script) => nothingToRead.has(resolvePath('/', script)) || isScriptGiven(node, files, script),
    ),
    storage: readMountsAndNfsExports(value, read, readScript),
  };
  const listScriptRuns = (): ScriptRun[] =>
    calledScripts.flatMap(({ commandLines }) => commandLines.map((argv) => read(argv)));
  const listScriptFiles = () => listReadScriptFiles(calledScripts, read, pathsOnNode);
  return { configuration, readCommandLine: read, listScriptRuns, listScriptFiles };
}

/** Reads and parses the files of each node, and returns each node's configuration with the messages about it. */
export function readNodeConfigurations({ nodes, files, options }: ReadInput) {
  const withFacts = readFactsOfNodes({ nodes, files, options });
  const nodeResults = withFacts.map((node) => readNodeWithoutSecrets(node, files));
  const sharedIncludeWarning = warnIfNodesIncludeSameFile(nodeResults);
  const readings = nodeResults.map((reading, index) =>
    index === 0 ? { ...reading, unread: [reading.unread, sharedIncludeWarning].flat() } : reading,
  );
  const readerLines = readings.map(({ text }) => text.readerLines);
  const configurations = readings.flatMap(({ configuration }) => configuration ?? []);
  const unread = readings.flatMap((reading) => reading.unread);
  return {
    readings,
    readerLines,
    configurations,
    unread,
    /** The messages about each node's own configuration. Differences between the nodes are reported later. */
    diagnostics: [
      ...unread,
      ...readings.flatMap(({ diagnostics }) => diagnostics),
      ...warnOfConditionsThatMatchNoNode(
        withFacts.map(({ configId }) => configId),
        readerLines.flat(),
      ),
    ],
    sources: maskPasswordsInSources(
      readings.map(({ text }) => text),
      configurations,
    ),
  };
}

/**
 * Returns a function that reads a node's track or notify script from the files that the user copied from that node.
 * Scripts that are installed on the machine running kp2pcm are never read, because they may differ from those on the
 * node.
 * @param pathsOnNode Gets the path on the node for the name of each copy that is read.
 */
function createReaderOfCopiedFiles(
  node: NodeInput,
  files: FileTree,
  pathsOnNode: Map<string, string>,
): ReadScript {
  return (script) => {
    const copy = readCopiedFile(node, files, script);
    if (!copy) return undefined;
    const { name, content } = copy;
    pathsOnNode.set(name, resolvePath('/', script));
    if (content.kind === 'text')
      return content.text.includes('\0')
        ? { name, problem: 'it has a NUL byte' }
        : { name, text: content.text };
    if (content.kind === 'link-loop') return { name, problem: 'it is a loop of symbolic links' };
    return content.kind === 'forbidden' ? { name, problem: 'permission denied' } : undefined;
  };
}

function readCopiedFile(
  { path, absoluteIncludes }: NodeInput,
  files: FileTree,
  pathOnNode: string,
): { readonly name: string; readonly content: FileContent } | undefined {
  if (absoluteIncludes === 'this-machine') return undefined;
  const name = absoluteIncludes === 'own-tree' ? mapRemotePathToLocalCopy(path, pathOnNode) : pathOnNode;
  const content = tryReadFile(files, name);
  return content && content.link === undefined ? { name, content } : undefined;
}

/** True if kp2pcm has the text of a script, or knows that the file is a compiled program. */
function isScriptGiven(node: NodeInput, files: FileTree, script: string): boolean {
  const kind = readCopiedFile(node, files, script)?.content.kind;
  return kind === 'text' || kind === 'binary';
}

/**
 * Reads a file, and returns undefined if reading throws an exception. This can happen when another program uses kp2pcm
 * as a library and supplies its own code for reading files.
 */
function tryReadFile(files: FileTree, name: string) {
  try {
    return files.read(name);
  } catch {
    return undefined;
  }
}

type PreprocessedNode = Pick<NodeInput, 'name' | 'path'> & { readonly text: NodeText };

/**
 * Warns if the configurations of several nodes include the same local file. On the real nodes, each node has a separate
 * copy of that file, and the copies may differ.
 * One warning covers all such files, because they usually come from one directory.
 */
function warnIfNodesIncludeSameFile(nodes: readonly PreprocessedNode[]): Diagnostic | [] {
  const mains = new Set(nodes.map(({ path }) => path));
  const files = new Set(nodes.flatMap(({ text }) => [...text.sources.keys()]));
  const shared = [...files].flatMap((file) => {
    const includingNodes = nodes.filter(({ text }) => text.sources.has(file));
    const isShared = !mains.has(file) && new Set(includingNodes.map(({ path }) => path)).size > 1;
    return isShared ? [{ file, names: includingNodes.map(({ name }) => name).join(', ') }] : [];
  });
  const [first] = shared;
  if (!first) return [];
  const others = shared.length > 1 ? `, and ${shared.length - 1} more` : '';
  return report(readerFindings.includeServesSeveral, {
    summary: `one copy of ${first.file} is used for ${first.names}${others}`,
    detail: 'If this file differs between the nodes, kp2pcm has read only one of its versions.',
    notes: shared.slice(1, 10).map(({ file, names }) => ({ text: `${file} is used for ${names}` })),
    help: 'give each node its own directory, as kp2pcm collect HOST... writes it',
  });
}

/** Keeps all errors, but limits the number of warnings and notes. */
function limitWarningsAndNotes(diagnostics: readonly Diagnostic[]): readonly Diagnostic[] {
  let others = 0;
  return diagnostics.filter(({ severity }) => severity === 'error' || ++others <= findingsPerStage);
}

/**
 * Removes the suggested fix from a message if the fix contains a password. This can happen when the fix repeats a
 * script's command line from keepalived.conf.
 */
function dropSuggestionThatRevealsPassword(diagnostic: Diagnostic): Diagnostic {
  const { suggestion, ...others } = diagnostic;
  return suggestion && commandContainsPassword(suggestion.text) ? others : diagnostic;
}

/** Sorts messages by source position. Drops duplicates, and messages that a more specific one supersedes. */
export function sortAndDeduplicateDiagnostics(diagnostics: readonly Diagnostic[]): Diagnostic[] {
  const sorted = mergeRedundantMessages(sortDiagnostics(diagnostics)).map(dropSuggestionThatRevealsPassword);
  return [...new Map(sorted.map((diagnostic) => [JSON.stringify(diagnostic), diagnostic])).values()];
}
