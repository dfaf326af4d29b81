import { basename, join, resolve } from 'node:path';
import { type Diagnostic, type Reported, report } from '../../../grammar/source/diagnostic.ts';
import { isNodeName } from '../../cluster/node-name.ts';
import { type CollectedNode, collectNode, usualConfiguration } from '../../collect/collect-node.ts';
import { collectFindings } from '../../collect/findings.ts';
import {
  addHarmlessWords,
  listFilesWithSecrets,
  type MaskedNode,
  maskCollectedNodes,
} from '../../collect/masked-copies.ts';
import { addSplitBrains, type ConnectedNode } from '../../collect/split-brain.ts';
import { reportUncertainFiles } from '../../collect/unmasked-secrets.ts';
import { commandLineFindings } from '../../diagnostics/catalogue.ts';
import { factsFileName } from '../../keepalived/node-facts.ts';
import { describeTranslation } from '../../pipeline/comparable-result.ts';
import { escapeToSingleLine, quoteText } from '../../shell/quote-text.ts';
import { formatCount } from '../../text/phrases.ts';
import { listSubdirectories } from '../input/disk-file-tree.ts';
import { findCollectedNodeName, splitNodeArgument } from '../input/inputs.ts';
import { readRecordedArguments } from '../output-directory/output-directory-origin.ts';
import { type CommandResult, exitCodes, failWithUsageError, type Session } from '../session.ts';
import { checkDestinations, getHostOfDestination, recordLogin } from './logins.ts';
import { isMaskedDirectory, readHarmlessWords, writeNodeDirectory } from './node-directory.ts';
import { ConnectionError, createRootLogin } from './remote-shell.ts';

/** Runs `kp2pcm collect HOST…`. The command line names each directory, so that no node can choose where it is written. */
export async function runCollectCommand(session: Session): Promise<CommandResult> {
  const {
    words,
    options: { output = '.', notSecret = [], maskSecrets: masks = true },
  } = session;
  const getDirectory = (destination: string): string => join(output, getHostOfDestination(destination), '/');
  const directories = words.map(getDirectory);
  const wrongUse = checkDestinations(words);
  if (wrongUse) return wrongUse;
  const maskedDirectory = directories.find((path) => isMaskedDirectory(resolve(session.io.cwd, path)));
  if (!masks && maskedDirectory)
    return failWithUsageError(commandLineFindings.notWritten, {
      summary: `'${maskedDirectory}' has masked copies, which --no-mask-secrets does not replace`,
      detail: 'If Git tracks these files, it would stage their secrets in spite of a .gitignore.',
      help: 'choose another place for the exact copies with -o DIR',
    });
  const logIn = createRootLogin(session.io);
  const results: CommandResult[] = [];
  // To compare the VRRP passwords, masking needs all nodes at once. Exact copies are written as soon as they arrive.
  for (const batch of masks ? [words] : words.map((destination) => [destination])) {
    const connected = new Map<string, ConnectedNode>();
    using shells = new DisposableStack();
    // The hosts are asked one after the other, because ssh may prompt for a password.
    for (const destination of batch) {
      const { value, diagnostics } = await askHost(destination, logIn, shells);
      const harmless = [
        ...notSecret,
        ...readHarmlessWords(resolve(session.io.cwd, getDirectory(destination))),
      ];
      if (value)
        connected.set(getHostOfDestination(destination), {
          ...value,
          node: addHarmlessWords(value.node, harmless),
        });
      results.push({ exitCode: value ? exitCodes.done : exitCodes.toolMissing, diagnostics });
    }
    const nodes = await addSplitBrains(connected);
    shells.dispose();
    const masked = masks ? maskCollectedNodes(nodes, describeTranslation) : undefined;
    for (const destination of batch) {
      const [host, directory] = [getHostOfDestination(destination), getDirectory(destination)];
      const node = nodes.get(host);
      if (!node) continue;
      const { value: copy, diagnostics } = masked?.get(host) ?? { value: node, diagnostics: [] };
      const store = (): CommandResult =>
        copy
          ? storeNode(copy, node, directory, session)
          : { exitCode: exitCodes.notTranslatable, diagnostics };
      results.push(await (session.io.withoutInterruption?.(store) ?? store()));
      recordLogin(
        { destination, name: node.facts.name, directory: resolve(session.io.cwd, directory) },
        session.io,
      );
    }
  }
  const exitCode = Math.max(...results.map((result) => result.exitCode));
  // A password that is an ordinary word cannot be told from the other words of a comment.
  const caution =
    masks && results.some((result) => result.exitCode === exitCodes.done)
      ? 'Masking is heuristic and can miss a secret. Read the copies before the first commit.\n'
      : '';
  const next = exitCode === exitCodes.done ? adviseNextCommand(directories, output, session.io.cwd) : '';
  return {
    exitCode,
    diagnostics: results.flatMap(({ diagnostics = [] }) => diagnostics),
    remark: results.map(({ remark = '' }) => remark).join('') + caution + next,
  };
}

/** An output directory nearby may have been written from these nodes, or from the other nodes of their cluster. */
function adviseNextCommand(directories: readonly string[], output: string, cwd: string): string {
  const collected = new Set(directories.map((path) => resolve(cwd, path)));
  const earlier = ['.', output]
    .flatMap((parent) => listSubdirectories(resolve(cwd, parent)).map((name) => join(parent, name, '/')))
    .find((path) => {
      const recorded = readRecordedArguments(resolve(cwd, path), path);
      const files = 'problem' in recorded ? [] : recorded.words.map((word) => splitNodeArgument(word).file);
      return files.some((file) =>
        [cwd, resolve(cwd, path, '..')].some((base) => collected.has(resolve(base, file))),
      );
    });
  if (earlier) return `To translate with the recorded options: kp2pcm regenerate ${quoteText(earlier)}\n`;
  const given = listNodeArguments(directories, cwd).map(quoteText).join(' ');
  const others = readRecordedArguments(resolve(cwd, 'migration'), 'migration/');
  // With only the new nodes, the plan would remove the others from the cluster.
  if (!('problem' in others))
    return (
      `To translate another cluster: kp2pcm -o DIR ${given}\n` +
      `To add to the cluster of migration/: kp2pcm -o migration/ ${others.words.map(quoteText).join(' ')} ${given}\n`
    );
  return `To draft kp2pcm.yaml: kp2pcm init ${given}\nTo translate: kp2pcm -o migration/ ${given}\n`;
}

/** Nodes with equal host names are named after their directories. */
function listNodeArguments(directories: readonly string[], cwd: string): readonly string[] {
  const names = directories.map(
    (path) => findCollectedNodeName(join(resolve(cwd, path), usualConfiguration)) ?? basename(path),
  );
  if (new Set(names).size === names.length) return directories;
  return directories.map(
    (path, index) => `${isNodeName(basename(path)) ? basename(path) : `node${index + 1}`}=${path}`,
  );
}

/** The connection stays open in `shells`. If it breaks later, further questions get no answer. */
async function askHost(
  destination: string,
  logIn: ReturnType<typeof createRootLogin>,
  shells: DisposableStack,
): Promise<Reported<ConnectedNode | undefined>> {
  try {
    const shell = shells.adopt(await logIn(destination), (one) => one.close());
    const { value: node, diagnostics } = await collectNode(destination, shell.ask);
    const ask: ConnectedNode['ask'] = (code) => shell.ask(code).catch(() => []);
    return { value: node && { node, ask }, diagnostics };
  } catch (error) {
    if (!(error instanceof ConnectionError)) throw error;
    const failure = report(collectFindings.unreachable, {
      summary: `${destination} cannot be asked: ${error.message}`,
      ...error.explain(destination),
    });
    return { value: undefined, diagnostics: [failure] };
  }
}

function storeNode(
  node: MaskedNode,
  exact: CollectedNode,
  directory: string,
  { io, options }: Session,
): CommandResult {
  const result = writeNodeDirectory(resolve(io.cwd, directory), node, exact, options.overwrite ?? false);
  if (result.kind === 'failed')
    return failWithUsageError(commandLineFindings.notWritten, {
      summary: `'${directory}' cannot be written: ${result.reason}`,
      help: 'choose another place with -o DIR',
    });
  if (result.kind === 'edited')
    return failWithUsageError(collectFindings.editedCopy, {
      summary: `${directory} has files that were edited, or that kp2pcm collect did not write`,
      detail: 'Nothing was written for this node.',
      notes: result.paths.map((path) => ({ text: directory + path })),
      help: 'to add a node, name only that node; otherwise choose another place with -o DIR, or use --overwrite, which keeps a copy of these files',
    });
  const { name, distribution, keepalived, servers } = node.facts;
  const found = [
    name,
    distribution,
    keepalived.release && `Keepalived ${keepalived.release}`,
    ...servers.map(({ product }) => product),
  ];
  const state = `${formatCount(node.files.size, 'file')} ${result.kind}`;
  const backup =
    result.backup === undefined ? '' : `Your edited files are now in ${directory}${result.backup}/\n`;
  return {
    exitCode: exitCodes.done,
    diagnostics: [
      ...reportSecrets(node, exact, directory),
      ...reportUncertainFiles(node.uncertainFiles ?? [], (path) => join(options.output ?? '.', path)),
    ],
    remark: `${escapeToSingleLine(`${directory}: ${state} (${found.filter(Boolean).join(', ')})`)}\n${backup}`,
  };
}

function reportSecrets(copy: CollectedNode, exact: CollectedNode, directory: string): Diagnostic[] {
  const masked = copy.facts.maskedWith;
  const isChanged = (path: string) =>
    path !== factsFileName && copy.files.get(path) !== exact.files.get(path);
  const paths = (
    masked ? [...exact.files.keys()].filter(isChanged) : listFilesWithSecrets(exact, describeTranslation)
  )
    .map((path) => directory + path)
    .join(', ');
  if (paths === '') return [];
  return [
    masked
      ? report(collectFindings.maskedSecret, {
          summary: `secrets are masked in ${paths}`,
          help: 'never copy these files to a node',
        })
      : report(collectFindings.copiedSecret, {
          summary: `there is a password or another secret in ${paths}`,
          help: 'collect without --no-mask-secrets before you commit or share the copy',
        }),
  ];
}
