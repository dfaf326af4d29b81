import { isomorphicDecode } from '@exodus/bytes/encoding-lite.js';
import { resolvePath } from '../../grammar/reader/paths.ts';
import { compareText, type Diagnostic, type Reported, report } from '../../grammar/source/diagnostic.ts';
import findControls from '../../templates/scripts/keepalived/find-controls.sh?raw';
import keepalivedOptions from '../../templates/scripts/keepalived/keepalived-options.sh?raw';
import keepalivedSettings from '../../templates/scripts/keepalived/keepalived-settings.sh?raw';
import scanCommands from '../../templates/scripts/keepalived/scan-commands.sh?raw';
import discoverServers from '../../templates/scripts/replication/discover-servers.sh?raw';
import type { NodeConfiguration } from '../keepalived/node-configuration.ts';
import {
  chooseReleaseOfNode,
  factsFileName,
  findInvalidFact,
  type NodeFacts,
} from '../keepalived/node-facts.ts';
import { parseIpAddress } from '../keepalived/words/ip-address.ts';
import { formatTerminalSafeJson, quoteText } from '../shell/quote-text.ts';
import {
  collectLimits,
  type FileAnswer,
  parseFactLines,
  parseFileAnswer,
  privateKeyPattern,
} from './answers.ts';
import { collectFindings } from './findings.ts';
import { askForUnits } from './named-units.ts';
import { type FileRequest, type VisitedNode, visitNeededFiles } from './needed-files.ts';
import nodeFunctions from './node-functions.sh?raw';
import { askForStops } from './preflight-checks.ts';

/** Runs code in a root shell on the node, and returns the lines that it prints. All calls use the same shell. */
export type AskNode = (code: string) => Promise<readonly string[]>;

/** The content of a node's directory. All paths are relative to it, and stay inside it. */
export interface CollectedNode {
  readonly facts: NodeFacts;
  readonly files: ReadonlyMap<string, Uint8Array>;
  /** The directories that includes name. For `includem`, an empty directory differs from a missing one. */
  readonly directories: readonly string[];
}

type AnsweredRequest = FileRequest & { readonly answer: FileAnswer | 'reserved' };

export const usualConfiguration = '/etc/keepalived/keepalived.conf';

const sharedParts = [discoverServers, keepalivedOptions, keepalivedSettings, scanCommands, findControls];

/** Asks a node for its facts, and for all files that a translation reads. */
export async function collectNode(host: string, ask: AskNode): Promise<Reported<CollectedNode | undefined>> {
  const refuse = (problem: string, help?: string): Reported<undefined> => ({
    value: undefined,
    diagnostics: [report(collectFindings.unusableAnswer, { summary: `${host}: ${problem}`, help })],
  });
  const copyYourself = 'copy the files of this node yourself: docs/reference/collect.md shows the layout';
  const { facts, doubts } = parseFactLines(
    await ask([...sharedParts, nodeFunctions, 'node_print_facts'].join('\n')),
  );
  const invalid = findInvalidFact(facts);
  if (invalid !== undefined) return refuse(`the fact '${invalid}' is missing or not valid`, copyYourself);
  const fetched = await fetchNeededFiles(facts, ask);
  if (typeof fetched === 'string') return refuse(fetched, copyYourself);
  const { answered, configuration, unknownCalls } = fetched;
  const main = facts.keepalived.configuration;
  const mainAnswer = answered.find(({ path }) => path === main)?.answer ?? 'missing';
  if (typeof mainAnswer === 'string')
    return refuse(
      `${main} ${reasons[mainAnswer]}`,
      facts.keepalived.inContainer
        ? 'stay with Keepalived: it runs in a container, from which the scripts cannot take over'
        : 'check that Keepalived runs on this host, and not in a container',
    );
  const isUsualFileNeeded = answered.some(({ kind, path }) => kind === 'file' && path === usualConfiguration);
  if (main !== usualConfiguration && (isUsualFileNeeded || /[*?[{$#!"]/.test(main)))
    return refuse(`${usualConfiguration} cannot stand for ${main} in the copy`, copyYourself);
  const units = await askForUnits(fetched.services, ask);
  const present = answered.flatMap(({ path, answer }) =>
    answer === 'program' || answer instanceof Uint8Array ? path : [],
  );
  const preflight = await askForStops(configuration, fetched.services, new Set(present), ask);
  const emptyIncludes = fetched.emptyIncludes.filter(isAllowedPath);
  return {
    value: assembleDirectory(
      { ...omitManagedAddresses(facts, configuration), units, preflight, emptyIncludes },
      answered,
    ),
    diagnostics: [
      ...[...doubts, ...describeUnfinishedSearch(facts), ...describeUnknownRelease(facts)].map((doubt) =>
        report(collectFindings.uncertainFacts, { summary: `${host}: ${doubt}` }),
      ),
      ...answered.flatMap((request) => warnOfFileNotCopied(host, request)),
      ...unknownCalls.map((place) =>
        report(collectFindings.notCopied, {
          summary: `${host}: what ${place} runs or sources was not copied, because its path is known only at run time`,
          help: 'read those files yourself, or let the script name each one with its full path',
        }),
      ),
    ],
  };
}

/**
 * True if a copy may be written at this path below the node's directory. Git and kp2pcm would take some names for their
 * own settings, and a node must not be able to supply those.
 */
function isAllowedPath(path: string): boolean {
  const reserved =
    /[\\\p{C}\ufffd]|\/\.git(?:\/|$|attributes|ignore|modules)|^\/\.|\/kp2pcm[^/]*\.(?:json|ya?ml|sha256)(?:\/|$)/iu;
  return path.length <= 1000 && path === resolvePath('/', path) && !reserved.test(path);
}

/** Asks for files until the readers miss none. Returns the problem as a clause if that fails. */
async function fetchNeededFiles(
  facts: NodeFacts,
  ask: AskNode,
): Promise<(VisitedNode & { readonly answered: readonly AnsweredRequest[] }) | string> {
  const answers = new Map<string, FileAnswer>();
  for (let round = 0; round < collectLimits.rounds; round++) {
    // Only the last round decides what is kept. An earlier one may lack a definition, and so ask for a wrong path.
    const requests = new Map<string, FileRequest>();
    const visited = visitNeededFiles(facts, (request) => {
      const key = `${request.kind} ${request.path}`;
      requests.set(key, request);
      return isAllowedPath(request.path) ? answers.get(key) : 'reserved';
    });
    if (new Set([...answers.keys(), ...requests.keys()]).size > collectLimits.requests)
      return `the configuration names more than ${collectLimits.requests} files`;
    const open = [...requests].filter(([key, { path }]) => !answers.has(key) && isAllowedPath(path));
    if (open.length === 0) {
      const answered = [...requests].map(
        ([key, request]): AnsweredRequest => ({ ...request, answer: answers.get(key) ?? 'reserved' }),
      );
      return { ...visited, answered: answered.sort((one, other) => compareText(one.path, other.path)) };
    }
    const lines = await ask(open.map(([, request]) => formatRequest(request)).join('\n'));
    for (const [index, [key, { path }]] of open.entries()) {
      const answer = lines.length === open.length ? parseFileAnswer(lines[index] ?? '') : undefined;
      if (answer === undefined) return `the answer for ${path} is not valid`;
      answers.set(key, answer);
    }
  }
  return 'the includes or scripts are nested too deeply';
}

function formatRequest({ kind, path }: FileRequest): string {
  const words =
    kind === 'names'
      ? ['node_send_names', path]
      : ['node_send_file', path, kind, `${collectLimits.fileBytes}`, privateKeyPattern];
  return words.map(quoteText).join(' ');
}

function omitManagedAddresses(
  facts: NodeFacts,
  { instances, staticAddresses }: NodeConfiguration,
): NodeFacts {
  const entries = [...instances.flatMap(({ addresses }) => addresses), ...staticAddresses];
  const managed = new Set<bigint | undefined>(entries.map(({ address }) => address.value));
  return {
    ...facts,
    addresses: facts.addresses.filter(({ address }) => !managed.has(parseIpAddress(address)?.value)),
  };
}

function assembleDirectory(known: NodeFacts, answered: readonly AnsweredRequest[]): CollectedNode {
  const listPaths = (...wanted: readonly AnsweredRequest['answer'][]): string[] =>
    answered.flatMap(({ kind, path, answer }) => (kind === 'file' && wanted.includes(answer) ? path : []));
  const files = new Map<string, Uint8Array>();
  for (const { kind, path, answer } of answered)
    if (kind !== 'names' && answer instanceof Uint8Array) files.set(path.slice(1), answer);
  const facts: NodeFacts = {
    ...known,
    programs: listPaths('program'),
    missing: listPaths('missing'),
    notCopied: listPaths('too-large', 'private-key', 'reserved').map((path) =>
      path.slice(0, 1000).replace(/\p{C}/gu, '\ufffd'),
    ),
    crlfFiles: [...files].flatMap(([path, bytes]) =>
      isomorphicDecode(bytes).includes('\r\n') ? `/${path}` : [],
    ),
  };
  const main = facts.keepalived.configuration;
  // The real file stays at its own path, so that its relative includes and ${_PWD} keep their meaning.
  const pointer = `# Written by kp2pcm collect. Keepalived on this node reads the following file.\ninclude ${main}\n`;
  if (main !== usualConfiguration) files.set(usualConfiguration.slice(1), new TextEncoder().encode(pointer));
  files.set(factsFileName, encodeFacts(facts));
  return { facts, files, directories: listPaths('directory').map((path) => path.slice(1)) };
}

export function withFacts(node: CollectedNode, facts: NodeFacts): CollectedNode {
  return { ...node, facts, files: new Map(node.files).set(factsFileName, encodeFacts(facts)) };
}

export function encodeFacts(facts: NodeFacts): Uint8Array {
  return new TextEncoder().encode(`${formatTerminalSafeJson(facts).trimEnd()}\n`);
}

const reasons: Readonly<Record<Extract<AnsweredRequest['answer'], string>, string>> = {
  missing: 'does not exist',
  directory: 'is a directory',
  special: 'is not a readable, regular file',
  program: 'is not a text file',
  'no-script': 'is not a script',
  'too-large': `is larger than ${collectLimits.fileBytes / 1024 / 1024} MiB`,
  'private-key': 'contains a private key',
  reserved: 'has a name that is not allowed in the copy',
};

function warnOfFileNotCopied(host: string, { kind, path, answer }: AnsweredRequest): Diagnostic | [] {
  if (typeof answer !== 'string' || answer === 'program' || answer === 'directory') return [];
  if (kind !== 'file' && answer !== 'private-key' && answer !== 'too-large') return [];
  return report(collectFindings.notCopied, {
    summary: `${host}: ${path} was not copied, because it ${reasons[answer]}`,
    help: path.includes('\ufffd') ? 'the name is not valid UTF-8: rename it on the node' : undefined,
  });
}

function describeUnfinishedSearch({ isSearchUnfinished }: NodeFacts): string[] {
  return isSearchUnfinished
    ? [
        'the search for jobs that control Keepalived did not finish, so collect again when the node is less busy',
      ]
    : [];
}

function describeUnknownRelease(facts: NodeFacts): string[] {
  const [{ release }, chosen] = [facts.keepalived, chooseReleaseOfNode(facts)];
  if (release === undefined)
    return ['the release of Keepalived was not found, so name it with --keepalived when you translate'];
  return release === chosen
    ? []
    : [`kp2pcm does not know Keepalived ${release}, and reads the files as ${chosen} does`];
}
