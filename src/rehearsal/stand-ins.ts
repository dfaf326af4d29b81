import { getResourceLookupTables } from '../plan/contents.ts';
import type { Plan } from '../plan/plan.ts';
import { quoteText } from '../shell/quote-text.ts';
import type { Layout, RehearsalNode } from './layout.ts';
import type { ConfiguredNode } from './networks.ts';

// The scripts of this file run on a node. They use the functions of stand-ins.sh, which explains how a stub works.

/** The file into which the stubs of all nodes write their notify calls, in order. All nodes share /exchange. */
export const notifyLog = '/exchange/notify.log';

/** Something that Keepalived tracks, and that a rehearsal can break. Interfaces are broken at their port instead. */
export interface Check {
  readonly kind: 'script' | 'file';
  readonly name: string;
}

const callFunction = (name: string, ...words: readonly (string | number)[]): string =>
  [name, ...words.map((word) => quoteText(`${word}`))].join(' ');

/** Returns the script that installs a node's accounts, stubs and stand-in processes. It runs at every boot. */
export function writeStandInScript(
  { plan, units }: Layout,
  { configured, configuration }: RehearsalNode,
): string {
  const fifos = [configured.notifyFifo, configured.vrrpNotifyFifo].filter((fifo) => fifo !== null);
  const owners = [...configured.instances, ...configured.syncGroups];
  const { startupScript, shutdownScript, scriptUser } = configuration.globals;
  const accounts = [
    ...configured.scripts,
    ...owners.flatMap(({ notifyScripts }) => notifyScripts),
    ...fifos.flatMap((fifo) => [fifo, ...(fifo.script ? [fifo.script] : [])]),
    ...(scriptUser?.value ? [scriptUser.value] : []),
  ].flatMap(({ user, group }) => (user ? [callFunction('add_account', user, group ?? '')] : []));
  const otherCommands = [startupScript, shutdownScript].flatMap((script) => (script ? [script.argv] : []));
  const lines = [
    'hide_load_of_host',
    ...new Set(accounts),
    ...configured.scripts.map(({ argv }) =>
      callFunction('add_stub', callFunction('act_as_check', findStubNumber(configured, argv)), 0, ...argv),
    ),
    ...writeNotifyStubs(configured, units),
    ...fifos.flatMap(({ script }) =>
      script ? [callFunction('add_stub', 'act_as_fifo_reader "$@"', 1, ...script.argv)] : [],
    ),
    ...otherCommands.map((argv) => callFunction('add_stub', 'exit 0', 0, ...argv)),
    ...configured.trackFiles.map(({ path, initial }) =>
      callFunction('add_track_file', path, initial?.value ?? 0),
    ),
    ...configured.trackProcesses.map(({ argv, quorum }, at) =>
      callFunction('add_process', at, Math.min(quorum, 100), ...argv),
    ),
    ...units.map((unit) =>
      callFunction('add_unit', unit, runsOnEveryNode(plan, unit) ? 'enabled' : 'disabled'),
    ),
    ...writeFenceAgents(plan),
  ];
  return lines.join('\n');
}

/** Checks with the same command share one stub. It has the number of the first of them. */
const findStubNumber = ({ scripts }: ConfiguredNode, argv: readonly string[]): number =>
  scripts.findIndex((script) => script.argv.join('\0') === argv.join('\0'));

function runsOnEveryNode(plan: Plan, unit: string): boolean {
  const { primitives } = getResourceLookupTables(plan);
  const ids = primitives
    .filter(({ agent }) => agent.replace(/\.service$/, '') === `systemd:${unit}`)
    .map(({ id }) => id);
  return plan.resources.some((resource) => resource.kind === 'clone' && ids.includes(resource.of));
}

/** A command that serves several states or instances gets one stub, which logs all of them, such as BACKUP/FAULT. */
function writeNotifyStubs({ instances, syncGroups }: ConfiguredNode, units: readonly string[]): string[] {
  const scripts = [...instances, ...syncGroups].flatMap(({ name, notifyScripts }) =>
    notifyScripts.map(({ event, argv }) => ({ name, event, argv })),
  );
  const stubs = scripts.map(({ event, argv }) => {
    // Keepalived appends four arguments to the command of `notify`: the type, the name, the state and the priority.
    if (event === 'any') return callFunction('add_stub', 'act_as_general_notify_script "$@"', 4, ...argv);
    const alike = scripts.filter(
      (other) => other.event !== 'any' && other.argv.join('\0') === argv.join('\0'),
    );
    const [owner, state] = [
      alike.map(({ name }) => name),
      alike.map((other) => other.event.toUpperCase()),
    ].map((words) => [...new Set(words)].join('/'));
    // If Pacemaker will replace a command such as `systemctl start nginx`, the stand-in must also run under Keepalived.
    const unit = units.find((name) =>
      argv.some((word) => word.replace(/^\/etc\/init\.d\/|\.service$/g, '') === name),
    );
    const verb = argv.find((word) => /^(?:start|stop|restart)$/.test(word));
    const action = callFunction(
      'act_as_notify_script',
      owner ?? '',
      state ?? '',
      ...(unit && verb ? [verb, unit] : []),
    );
    return callFunction('add_stub', action, 0, ...argv);
  });
  return [...new Set(stubs)];
}

function writeFenceAgents(plan: Plan): string[] {
  const devices = getResourceLookupTables(plan).primitives.filter(({ agent }) =>
    agent.startsWith('stonith:'),
  );
  return [...new Set(devices.map(({ agent }) => agent))].map((agent) => {
    const parameters = devices
      .filter((device) => device.agent === agent)
      .flatMap(({ attributes }) => Object.keys(attributes));
    const own = parameters.filter((name) => !name.startsWith('pcmk_'));
    return callFunction('add_fence_agent', agent.replace('stonith:', ''), ...new Set(own));
  });
}

/** Returns the commands that make a check fail or succeed on a node. They are empty if the node lacks the check. */
export function writeCheckSwitch(
  layout: Layout,
  { configured }: RehearsalNode,
  { kind, name }: Check,
  fails: boolean,
): string {
  const state = fails ? 'failing' : 'healthy';
  if (kind === 'file') {
    const file = configured.trackFiles.find((tracked) => tracked.name === name);
    const healthy = file?.initial?.value ?? 0;
    // With a positive weight, a negative number lowers the priority. With weight 0, any number but 0 is a fault.
    const failing = healthy !== 0 ? 0 : file && file.weight > 0 !== file.reverse ? -254 : 254;
    return file ? callFunction('switch_file', file.path, fails ? failing : healthy) : '';
  }
  const script = configured.scripts.find((tracked) => tracked.name === name);
  if (!script) return '';
  // A script with `weight 0 reverse` causes a fault when it succeeds.
  const exitState = script.weight === 0 && script.reverse ? (fails ? 'healthy' : 'failing') : state;
  const number = findStubNumber(configured, script.argv);
  return callFunction(
    'switch_script',
    exitState,
    number,
    ...findUnitInCommand(layout, [...script.argv, name]),
  );
}

/** Returns the unit that a check is about, if Pacemaker runs it. The unit must then fail together with the check. */
function findUnitInCommand({ units }: Layout, words: readonly string[]): string[] {
  return units.filter((unit) => words.some((word) => word.includes(unit))).slice(0, 1);
}

/**
 * Returns the commands that make each check with `fall` above 1 fail once, right after migrate.sh has killed
 * Keepalived. Keepalived would have ignored that run, so the cluster must ignore it too.
 */
export function writeSingleFailureAtCutover({ configured }: RehearsalNode): string {
  const tolerant = configured.scripts.filter(({ argv }) =>
    configured.scripts.every((other) => other.fall > 1 || other.argv.join('\0') !== argv.join('\0')),
  );
  return tolerant
    .map(({ argv }) => callFunction('fail_once_after_keepalived', findStubNumber(configured, argv)))
    .join('\n');
}
