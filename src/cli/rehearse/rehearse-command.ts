import { accessSync, constants, existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { report } from '../../../grammar/source/diagnostic.ts';
import { commandLineFindings } from '../../diagnostics/catalogue.ts';
import { emitArtefacts } from '../../emit/artefacts.ts';
import { translate } from '../../pipeline/run-stages.ts';
import { eventCauses } from '../../plan/failover-events.ts';
import type { Plan } from '../../plan/plan.ts';
import { rehearsalFindings } from '../../rehearsal/findings.ts';
import { deriveLayout, type Layout } from '../../rehearsal/layout.ts';
import { renderRehearsalAsMarkdown, renderRehearsalAsText } from '../../rehearsal/render-table.ts';
import { renderRehearsalAsHtml } from '../../rehearsal/render-timeline.ts';
import type { Rehearsal } from '../../rehearsal/result.ts';
import { listMachines } from '../../rehearsal/wiring.ts';
import { removeVirtualServers } from '../../rehearsal/without-virtual-servers.ts';
import {
  escapeInvisibleCharacters,
  escapeToSingleLine,
  formatTerminalSafeJson,
} from '../../shell/quote-text.ts';
import { alignColumns } from '../../text/table.ts';
import { translateFiles } from '../input/translate-files.ts';
import { NodeCluster, pause } from '../nodes/node-cluster.ts';
import { chooseDefaultSuite, debianSuites, ensureNodeImage, getNodeImagePath } from '../nodes/node-image.ts';
import { findMissingRequirement } from '../nodes/requirements.ts';
import { spawnSync } from '../nodes/run-command.ts';
import { findCommandThatWroteOutputDirectory } from '../output-directory/output-directories.ts';
import {
  loadPreviousPlanIntoSession,
  readOutputDirectoryOrReportError,
} from '../output-directory/read-output-directory.ts';
import { hasSamePlan } from '../output-directory/stored-plan.ts';
import { hasKp2pcmPlanFile } from '../output-directory/write-output-directory.ts';
import { catchTerminatingSignal } from '../process/defer-signals.ts';
import { type CommandResult, exitCodes, failWithUsageError, type Session } from '../session.ts';
import {
  concludeRehearsal,
  createFindings,
  maskSecretsOf,
  type RehearsalRequest,
  runRehearsal,
} from './run-rehearsal.ts';

/** For each value of --format, the file that --results writes and the function that renders it. */
const formats = {
  text: ['rehearsal.txt', renderRehearsalAsText],
  markdown: ['rehearsal.md', renderRehearsalAsMarkdown],
  json: ['rehearsal.json', formatTerminalSafeJson],
  html: ['rehearsal.html', renderRehearsalAsHtml],
} as const satisfies Record<string, readonly [string, (rehearsal: Rehearsal) => string]>;

/** The name of the cluster that --keep leaves running. There is one at most, so a second run replaces the first. */
const keptClusterName = 'rehearsal';

/** Runs `kp2pcm rehearse FILES…`, which migrates throwaway nodes and compares Pacemaker with Keepalived on them. */
export async function runRehearseCommand(session: Session): Promise<CommandResult> {
  const missing = findMissingRequirement();
  if (missing)
    return {
      exitCode: exitCodes.toolMissing,
      diagnostics: [report(rehearsalFindings.requirementMissing, missing)],
    };
  const { stop, enter, results } = session.options;
  if (stop) {
    await NodeCluster.find(keptClusterName)?.destroy();
    return { exitCode: exitCodes.done };
  }
  if (enter !== undefined) return enterKeptNode(enter, session.words);
  const subject = await loadLayoutAndScripts(session);
  if ('exitCode' in subject) return subject;
  const directory = results === undefined ? undefined : resolve(session.io.cwd, results);
  try {
    if (directory !== undefined) mkdirSync(directory, { recursive: true });
    if (directory !== undefined) accessSync(directory, constants.W_OK);
  } catch (error) {
    return failWithUsageError(commandLineFindings.notWritten, {
      summary: `'${results}' cannot be written`,
      detail: describeError(error),
    });
  }
  return rehearseAndReport(subject, session, directory).catch((error: unknown) => {
    const [summary = '', ...lines] = maskSecretsOf(subject.layout, describeError(error)).split('\n');
    const details = { summary: summary.slice(0, 300), notes: lines.slice(-12).map((text) => ({ text })) };
    return {
      exitCode: exitCodes.toolMissing,
      diagnostics: [report(rehearsalFindings.rehearsalBroken, details)],
    };
  });
}

const describeError = (error: unknown): string =>
  error instanceof Error ? error.message.trimEnd() : String(error);

type Subject = Pick<RehearsalRequest, 'layout' | 'files' | 'editedFiles' | 'lacksVirtualServers'>;

/** Translates the given files. For an output directory, it takes the scripts as they are there, with any edits. */
async function loadLayoutAndScripts(session: Session): Promise<Subject | CommandResult> {
  const [word = '', ...others] = session.words;
  const directory = resolve(session.io.cwd, word);
  const stored =
    others.length === 0 && hasKp2pcmPlanFile(directory)
      ? readOutputDirectoryOrReportError(word, session)
      : undefined;
  if (stored && 'exitCode' in stored) return stored;
  if (stored?.plan?.plain)
    return refuseRehearsal({
      summary: `'${word}' has the scripts of the former option --plain, which cannot be rehearsed`,
      help: 'write the directory again with kp2pcm regenerate',
    });
  // Several directories can have files with the recorded names. Any that give the stored plan are the right ones.
  const givesStoredPlan = (plan: Plan): boolean => hasSamePlan(stored, plan);
  const restored = stored
    ? await findCommandThatWroteOutputDirectory(directory, session, givesStoredPlan)
    : session;
  if ('exitCode' in restored) return restored;
  const translated = await translateFiles(
    stored ? loadPreviousPlanIntoSession(restored, directory) : restored,
  );
  if ('exitCode' in translated) return translated;
  const editedFiles = (stored?.edited ?? []).map((path) => basename(path));
  const reduced = removeVirtualServers(translated.input);
  if (reduced && editedFiles.some((name) => name.endsWith('.sh')))
    return refuseRehearsal({
      summary: 'edited scripts cannot be rehearsed if the cluster has a virtual_server',
      help: 'give the configuration files: their scripts are rehearsed without the virtual servers',
    });
  const {
    plan,
    elections = [],
    diagnostics: messages,
  } = reduced ? translate(reduced) : { ...translated, plan: stored?.plan ?? translated.plan };
  if (!plan)
    return { exitCode: exitCodes.notTranslatable, diagnostics: messages, sources: translated.sources };
  const { layout, diagnostics } = deriveLayout(reduced ?? translated.input, {
    plan,
    elections,
    diagnostics: messages,
  });
  if (!layout) return { exitCode: exitCodes.notTranslatable, diagnostics };
  const files = stored && !reduced ? stored.artefacts : emitArtefacts(plan, undefined, restored.options.pcs);
  return { layout, files, editedFiles, lacksVirtualServers: reduced !== undefined };
}

function refuseRehearsal(details: { readonly summary: string; readonly help: string }): CommandResult {
  return {
    exitCode: exitCodes.notTranslatable,
    diagnostics: [report(rehearsalFindings.cannotBeRehearsed, details)],
  };
}

/** Returns a function that prints a step with the time since the start. Programs that parse the messages get none. */
function createProgressPrinter({ io, options }: Session): (step: string) => void {
  const startMs = Date.now();
  return (step) => {
    const seconds = Math.floor((Date.now() - startMs) / 1000);
    const time = `${Math.floor(seconds / 60)}:${`${seconds % 60}`.padStart(2, '0')}`;
    if ((options.diagnostics ?? 'human') === 'human')
      io.stderr.write(`${time.padStart(5)}  ${escapeToSingleLine(step)}\n`);
  };
}

async function buildImageIfMissing(suite: string, announce: (step: string) => void): Promise<string> {
  if (!existsSync(getNodeImagePath(suite)))
    announce(
      `Building the node image in ${getNodeImagePath(suite)}. This is done once, and downloads about 200 MB.`,
    );
  let shownMs = Date.now();
  return ensureNodeImage(suite, (text) => {
    if (Date.now() - shownMs < 5000) return;
    shownMs = Date.now();
    announce(
      `Image: ${text
        .trim()
        .split('\n')[0]
        ?.replace(/\S+:\/\/\S+ /, '')
        .slice(0, 70)}`,
    );
  });
}

async function rehearseAndReport(
  subject: Subject,
  session: Session,
  directory: string | undefined,
): Promise<CommandResult> {
  const { debian, events, quick, keep = false, format = 'text' } = session.options;
  const announce = createProgressPrinter(session);
  const image = await buildImageIfMissing(debian ? debianSuites[debian] : chooseDefaultSuite(), announce);
  const name = keep ? keptClusterName : `rehearsal-${process.pid}`;
  const cluster = await NodeCluster.create(name, listMachines(subject.layout), image);
  const logs = new Map<string, string>();
  const request: RehearsalRequest = {
    ...subject,
    kinds: events ?? (quick ? ['leave'] : eventCauses),
    keepsCluster: keep,
    announce,
    log: (script, text) => logs.set(`${script}.log`, (logs.get(`${script}.log`) ?? '') + text),
  };
  const found = createFindings();
  const signals = directory === undefined ? undefined : catchTerminatingSignal();
  let isKept = false;
  try {
    const run = runRehearsal(cluster, request, found).catch(async (error: unknown) => {
      // Ctrl-C also ends the commands on the nodes, and their errors may arrive before the signal.
      await pause(100);
      throw error;
    });
    const signal = await Promise.race([run, ...(signals ? [signals.caught] : [])]);
    const rehearsal = concludeRehearsal(request, found, signal !== undefined);
    if (directory !== undefined)
      for (const [file, render] of Object.values(formats))
        writeFileSync(join(directory, file), render(rehearsal));
    isKept = keep && signal === undefined;
    return {
      exitCode: rehearsal.passed ? exitCodes.done : exitCodes.different,
      output: formats[format as keyof typeof formats][1](rehearsal),
      ...(keep && { remark: describeKeptNodes(subject.layout) }),
    };
  } finally {
    if (directory !== undefined) await saveLogs(cluster, subject.layout, logs, directory);
    await (isKept ? cluster.keepRunning() : cluster.destroy());
    signals?.release();
  }
}

/** Writes the output of the scripts, and the journal and Pacemaker's log of each node. */
async function saveLogs(
  cluster: NodeCluster,
  layout: Layout,
  logs: Map<string, string>,
  directory: string,
): Promise<void> {
  for (const { name, machine } of layout.nodes) {
    const { stdout } = await cluster.tryRun(
      machine,
      'journalctl --output=short-precise --no-pager; cat /var/log/pacemaker/pacemaker.log',
    );
    logs.set(`node-${name}.log`, stdout);
  }
  for (const [file, text] of logs)
    writeFileSync(join(directory, file), escapeInvisibleCharacters(maskSecretsOf(layout, text)));
}

function describeKeptNodes({ nodes }: Layout): string {
  const first = nodes[0]?.name;
  const commands = alignColumns([
    [`  kp2pcm rehearse --enter ${first} -- pcs status --full`, 'runs a command on a node'],
    [`  kp2pcm rehearse --enter ${first}`, 'opens a shell there'],
    ['  kp2pcm rehearse --stop', 'removes the nodes'],
  ]);
  return `\nThe nodes keep running. The scripts are in /root/migration on ${first}.\n${commands.join('\n')}\n\n`;
}

/** Runs a command, or a login shell, on a node that --keep has left running. */
async function enterKeptNode(node: string, command: readonly string[]): Promise<CommandResult> {
  const cluster = NodeCluster.find(keptClusterName);
  const machines = cluster?.nodes ?? [];
  const names = await Promise.all(
    machines.map(async (machine) => (await cluster?.tryRun(machine, 'uname -n'))?.stdout.trim()),
  );
  const machine = machines[names.indexOf(node)];
  if (!cluster || machine === undefined)
    return failWithUsageError(rehearsalFindings.nothingKept, {
      summary: `no rehearsal node '${node}' is running`,
      help: cluster
        ? `choose one of ${names.filter(Boolean).join(', ')}`
        : 'run kp2pcm rehearse --keep FILES… first',
    });
  const [program = '', ...words] = cluster.buildMachineCommand(
    machine,
    ...(command.length > 0 ? command : ['bash', '-l']),
  );
  return { exitCode: spawnSync(program, words, { stdio: 'inherit' }).status ?? exitCodes.different };
}
