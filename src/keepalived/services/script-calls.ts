import { ownerPriority } from '../instances/vrrp-instance.ts';
import type {
  ConfiguredScript,
  DoubtfulScript,
  NodeConfiguration,
  NotifyScript,
  SyncGroup,
  VrrpInstance,
} from '../node-configuration.ts';
import { type ReadCommandLine, type ReadScript, unknownText } from '../scripts/script-run.ts';
import type { BoundDirective } from '../words/bound-directive.ts';
import { getPathOfUserScriptRunByCommand, isCallOfScript, listVirtualServerScripts } from './script-files.ts';

/**
 * Returns the command line with which Keepalived calls a notify script in a state. A generic `notify` script gets extra
 * arguments, such as `INSTANCE VI_1 BACKUP 100` or `GROUP G1 BACKUP 0`. Scripts such as notify_backup get none.
 */
export function buildNotifyCommandLine(
  { event, argv }: NotifyScript,
  owner: VrrpInstance | SyncGroup,
  state: string,
): readonly string[] {
  if (event !== 'any') return argv;
  // The priority of an instance changes with the weights of its checks.
  const [type, priority] = 'members' in owner ? ['GROUP', '0'] : ['INSTANCE', unknownText];
  return [...argv, type, owner.name, state.toUpperCase(), priority];
}

/** Returns the command lines of a notify script for all states in which it runs. */
export function listNotifyCommandLines(script: NotifyScript, owner: VrrpInstance | SyncGroup) {
  if (script.event !== 'any') return [script.argv];
  const states = ['master', 'backup', 'fault', 'stop'];
  if (owner.notifyScripts.some(({ event }) => event === 'deleted')) states.push('deleted');
  return states.map((state) => buildNotifyCommandLine(script, owner, state));
}

/** A check or notify script that Keepalived runs, with all command lines that it can get. */
export interface CalledScript extends ConfiguredScript {
  readonly commandLines: readonly (readonly string[])[];
}

/** Lists the checks, notify scripts and scripts of virtual servers that Keepalived runs on a node. */
export function listCalledScripts(configuration: NodeConfiguration): CalledScript[] {
  const { scripts, trackProcesses, instances, syncGroups, virtualServers } = configuration;
  const instancesAndGroups = [...instances, ...syncGroups];
  const trackedProcessNames = new Set(
    instancesAndGroups.flatMap((owner) => owner.trackProcesses.map(({ name }) => name)),
  );
  const runningScriptNames = findTrackScriptsThatRun(configuration);
  return [
    ...scripts
      .filter(({ name }) => runningScriptNames.has(name))
      .map(({ name, argv, directive: from }) => ({
        what: `vrrp_script ${name}`,
        check: name,
        commandLines: [argv],
        from,
      })),
    ...trackProcesses
      .filter(({ name, quorum }) => trackedProcessNames.has(name) && quorum > 0)
      // Represent a vrrp_track_process as the equivalent command `pidof PROCESS`. One rule can then recognise both a
      // script and a vrrp_track_process that test whether Keepalived itself is running.
      .map(({ name, argv: [program = ''], directive: from }) => ({
        what: `vrrp_track_process ${name}`,
        check: name,
        commandLines: [['pidof', program]],
        from,
      })),
    ...instancesAndGroups.flatMap((owner) =>
      owner.notifyScripts.map((notify) => ({
        what: `${getDirectiveKeyword(notify.from)} of ${owner.name}`,
        notify,
        commandLines: listNotifyCommandLines(notify, owner),
        from: notify.from,
      })),
    ),
    ...virtualServers.flatMap(listVirtualServerScripts).map(({ argv, from, owner, server }) => ({
      what: `${getDirectiveKeyword(from)} of ${owner.directive.words.map(({ value }) => value).join(' ')}`,
      ...(getDirectiveKeyword(from) === 'notify_down' && { server }),
      commandLines: [argv],
      from,
    })),
  ];
}

/** Lists the files that the scripts run or source, as far as kp2pcm has a copy. */
export function listReadScriptFiles(
  scripts: readonly CalledScript[],
  read: ReadCommandLine,
  pathsOnNode: ReadonlyMap<string, string>,
) {
  const listFiles = (some: readonly CalledScript[]) =>
    new Map(
      some.flatMap(({ commandLines }) =>
        commandLines.flatMap((argv) => read(argv).files.map(({ name, text }) => [name, text])),
      ),
    );
  const ofNotifyScripts = listFiles(scripts.filter(({ notify }) => notify));
  return [...listFiles(scripts)].map(([name, text]) => ({
    name,
    text,
    path: pathsOnNode.get(name) ?? name,
    isNotifyScript: ofNotifyScripts.has(name),
  }));
}

/** Finds the scripts that are not understood, each with its first reason. A file that cannot be read comes first. */
export function findDoubtfulScripts(
  scripts: readonly CalledScript[],
  read: ReadCommandLine,
): DoubtfulScript[] {
  return scripts.flatMap(({ commandLines, ...script }) => {
    const runs = commandLines.map((argv) => read(argv));
    // Code in keepalived.conf itself is left out. Most often it is a mistake, which has its own message.
    const doubts = runs.flatMap((run) => run.doubts.filter(({ file, at }) => file !== undefined || at));
    const doubt = doubts.find(({ kind }) => kind === 'unreadable') ?? doubts[0];
    return doubt ? [{ ...script, doubt }] : [];
  });
}

/** True if each file that a notify script runs or sources was given. Undefined if there are no notify scripts. */
export function areAllNotifyFilesGiven(
  scripts: readonly CalledScript[],
  read: ReadCommandLine,
  readScript: ReadScript,
): boolean | undefined {
  const commandLines = scripts.flatMap(({ notify, commandLines }) => (notify ? commandLines : []));
  if (commandLines.length === 0) return undefined;
  // The reader lists a script as a command only if it could not follow it, as with a script in another language.
  return [...new Set(commandLines.map((argv) => read(argv)))].every(({ commands }) =>
    commands.every(({ words, isRemote }) => {
      const isSourced = words[0] === '.';
      if (isRemote || !(isSourced || isCallOfScript(words))) return true;
      const path = isSourced ? words[1] : getPathOfUserScriptRunByCommand(words);
      return path?.startsWith('/') === true && 'text' in (readScript(path) ?? {});
    }),
  );
}

/**
 * Returns the names of the vrrp_script blocks that Keepalived runs. It ignores a weighted script of an instance that
 * cannot use weights, and does not run a script that nothing else tracks.
 */
function findTrackScriptsThatRun({ instances, syncGroups }: NodeConfiguration): Set<string> {
  const membersWithoutWeights = new Set(
    syncGroups.flatMap(({ members, countsMemberWeights }) => (countsMemberWeights.value ? [] : members)),
  );
  const entries = instances.flatMap(({ name, priority, trackScripts }) =>
    membersWithoutWeights.has(name) || priority.value === ownerPriority
      ? trackScripts.filter(({ weight }) => weight === 0)
      : trackScripts,
  );
  return new Set(
    [...entries, ...syncGroups.flatMap(({ trackScripts }) => trackScripts)].map(({ name }) => name),
  );
}

function getDirectiveKeyword({ directive }: BoundDirective): string {
  return directive.words[0].value;
}
