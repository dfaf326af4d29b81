import { secretPlaceholders } from '../keepalived/command-secrets.ts';
import { computePriorityAdjustment } from '../keepalived/election.ts';
import type { NodeConfiguration } from '../keepalived/node-configuration.ts';
import { copySuffix } from '../keepalived/scripts/line-edits.ts';
import { getResourceLookupTables } from '../plan/contents.ts';
import { formatFileAndLine, type Plan } from '../plan/plan.ts';
import { quoteText } from '../shell/quote-text.ts';
import type { Layout, RehearsalNode } from './layout.ts';
import type { ConfiguredNode } from './networks.ts';
import { findReplacementOfScript, listUnitCalls, listUnitsThatReplaceScript } from './services.ts';

// The scripts of this file run on a node. They use the functions of stand-ins.sh, which explains how a stub works.

/** The file into which the stubs of all nodes write their notify calls, in order. All nodes share /exchange. */
export const notifyLog = '/exchange/notify.log';

/** While a file with this name and `-PORT` exists, the service of the VIP with that port does not answer on the node. */
export const nameServiceMarkers = (machine: string): string => `/exchange/unserved-${machine}`;

/**
 * Returns the file into which the stub of a check writes the exit status of each run, and the status that means a
 * failure. Returns undefined if Keepalived does not run the check on this node.
 */
export function findCheckLog({ name, configured }: RehearsalNode, check: string) {
  const script = configured.scripts.find((candidate) => candidate.name === check);
  const isTracked = [...configured.instances, ...configured.syncGroups].some(({ trackScripts }) =>
    trackScripts.some((entry) => entry.name === check),
  );
  // Keepalived runs in /, and does not find a relative path.
  if (!script || !isTracked || /^[^/]+\//.test(script.argv[0] ?? '')) return undefined;
  const path = `/exchange/checks/${name}-${findStubNumber(configured, script.argv)}`;
  return { path, failingStatus: failsBySucceeding(script) ? 0 : 1 };
}

/** A script with `weight 0 reverse` causes a fault when it succeeds. */
const failsBySucceeding = ({ weight, reverse }: ConfiguredNode['scripts'][number]): boolean =>
  weight === 0 && reverse;

/** True if the real script of a check gives up the VIPs by stopping Keepalived. */
export const stopsKeepalived = ({ configuration }: RehearsalNode, check: string): boolean =>
  (configuration.actingScripts ?? []).some((one) => one.check === check && one.call?.verb === 'stop');

/** This file exists on a node while the stand-in of the unit runs. */
export const nameUnitMarker = (unit: string): string => `/run/rehearsal/${unit}/running`;

/** Something that Keepalived tracks, and that a rehearsal can break. Interfaces are broken at their port instead. */
export interface Check {
  readonly kind: 'script' | 'file';
  readonly name: string;
}

const callFunction = (name: string, ...words: readonly (string | number)[]): string =>
  [name, ...words.map((word) => quoteText(`${word}`))].join(' ');

/** Returns the script that installs a node's accounts, stubs and stand-in processes. It runs at every boot. */
export function writeStandInScript(
  layout: Layout,
  { name, machine, configured, configuration }: RehearsalNode,
): string {
  const { plan, units, vips } = layout;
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
    ...configured.scripts.flatMap(({ argv }) =>
      addStubs(layout, callFunction('act_as_check', findStubNumber(configured, argv)), 0, argv),
    ),
    ...writeNotifyStubs(layout, configuration),
    ...fifos.flatMap(({ script }) =>
      script ? [callFunction('add_stub', 'act_as_fifo_reader "$@"', 1, ...script.argv)] : [],
    ),
    ...otherCommands.map((argv) => callFunction('add_stub', 'exit 0', 0, ...argv)),
    // A script behind an interpreter never runs, because the stub has replaced the interpreter. But it must exist.
    ...(plan.scripts ?? [])
      .filter(({ node, path }) => node === name && path.startsWith('/'))
      .map(({ path }) => callFunction('add_placeholder', path)),
    ...configured.trackFiles.map(({ path, initial }) =>
      callFunction('add_track_file', path, initial?.value ?? 0),
    ),
    ...configured.trackProcesses.map(({ argv, quorum }, at) =>
      callFunction('add_process', at, Math.min(quorum, 100), ...argv),
    ),
    ...units.map((unit) =>
      callFunction('add_unit', unit.name, unit.isEnabled ? 'enabled' : 'disabled', unit.stopS),
    ),
    callFunction(
      'add_service',
      nameServiceMarkers(machine),
      ...vips.map((vip) => [vip.port, ...vip.units.map(nameUnitMarker)].join(':')),
    ),
    ...writeFenceAgents(plan),
  ];
  return lines.join('\n');
}

/**
 * Adds the stub of a command, and of the one that the cluster runs instead if the script stops Keepalived. A copy that
 * runs without an interpreter needs none, because migrate.sh copies the stub.
 */
function addStubs({ nodes }: Layout, action: string, appended: number, argv: readonly string[]): string[] {
  const others = nodes
    .flatMap(({ configuration }) => configuration.actingScripts ?? [])
    .flatMap(({ standby }) => (standby?.original.join('\0') === argv.join('\0') ? [standby.argv] : []))
    .filter(([program]) => !program?.endsWith(copySuffix));
  return [...new Set([argv, ...others].map((words) => callFunction('add_stub', action, appended, ...words)))];
}

/** Checks with the same command share one stub. It has the number of the first of them. */
const findStubNumber = ({ scripts }: ConfiguredNode, argv: readonly string[]): number =>
  scripts.findIndex((script) => isSameCall(script.argv, argv));

/** A command that serves several states or instances gets one stub, which logs all of them, such as BACKUP/FAULT. */
function writeNotifyStubs(layout: Layout, { instances, syncGroups }: NodeConfiguration): string[] {
  const { plan, units } = layout;
  const scripts = [...instances, ...syncGroups].flatMap(({ name, notifyScripts }) =>
    notifyScripts.map((script) => ({ name, script })),
  );
  const stubs = scripts.flatMap(({ name, script }) => {
    const { event, argv } = script;
    const fate = findReplacementOfScript(plan, script) ? 'replaced' : 'kept';
    // Keepalived appends four arguments to the command of `notify`: the type, the name, the state and the priority.
    if (event === 'any') {
      const unitList = listUnitsThatReplaceScript(plan, name, script).join(' ');
      const action = callFunction('act_as_general_notify_script', fate, unitList);
      return addStubs(layout, `${action} "$@"`, 4, argv);
    }
    const alike = scripts.filter(
      (other) => other.script.event !== 'any' && isSameCall(other.script.argv, argv),
    );
    const [owner = '', state = ''] = [
      alike.map((other) => other.name),
      alike.map((other) => other.script.event.toUpperCase()),
    ].map((words) => [...new Set(words)].join('/'));
    const calls = listUnitCalls(plan, name, script)
      .filter((call) => units.some((unit) => unit.name === call.unit))
      .flatMap(({ verb, unit }) => [verb, unit]);
    return addStubs(layout, callFunction('act_as_notify_script', owner, state, fate, ...calls), 0, argv);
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

/** Returns the value that a tracked file has at the start, and the one that lowers the node's priority most. */
export function chooseFileValues({ trackFiles, instances, syncGroups }: ConfiguredNode, name: string) {
  const file = trackFiles.find((tracked) => tracked.name === name);
  if (!file) return undefined;
  // The entry of an instance can have another weight than the file itself.
  const { weight, reverse } =
    [...instances, ...syncGroups].flatMap((owner) => owner.trackFiles).find((entry) => entry.name === name) ??
    file;
  const rate = (value: number): number => {
    const adjustment = computePriorityAdjustment({ kind: 'file', weight, reverse }, value);
    return adjustment === 'fault' ? -255 : adjustment;
  };
  const [failing = 0] = [254, -254, 0].sort((one, other) => rate(one) - rate(other));
  return { path: file.path, healthy: file.initial?.value ?? 0, failing };
}

/** Returns the commands that make a check fail or succeed on a node. They are empty if the node lacks the check. */
export function writeCheckSwitch(
  { configured }: RehearsalNode,
  { kind, name }: Check,
  fails: boolean,
): string {
  const state = fails ? 'failing' : 'healthy';
  if (kind === 'file') {
    const values = chooseFileValues(configured, name);
    return values ? callFunction('switch_file', values.path, values[state]) : '';
  }
  const script = configured.scripts.find((tracked) => tracked.name === name);
  if (!script) return '';
  const exitState = failsBySucceeding(script) ? (fails ? 'healthy' : 'failing') : state;
  return callFunction('switch_script', exitState, findStubNumber(configured, script.argv));
}

/** Returns the unit of Pacemaker that a check is about, and whether its resource has replaced the check. */
export function findUnitOfCheck(
  { plan, units }: Layout,
  { configuration }: RehearsalNode,
  { kind, name }: Check,
) {
  const script = configuration.scripts.find((tracked) => kind === 'script' && tracked.name === name);
  if (!script) return undefined;
  const line = formatFileAndLine(script.directive.directive.span);
  const replacement = plan.replacedScripts?.find(({ from }) => from.map(formatFileAndLine).includes(line));
  const agents = replacement?.by.flatMap((id) => getResourceLookupTables(plan).primitive(id)?.agent ?? []);
  // A directory such as /etc/haproxy says nothing about what a script checks.
  const words = agents ?? [...script.argv.map((word) => word.replace(/\S*\//g, '')), name];
  const unit = units.find((one) => one.isManaged && words.some((word) => word.includes(one.name)));
  return { unit: unit?.name, isReplaced: replacement !== undefined };
}

/** Returns the command that makes the stub of a check follow its unit, if that unit runs on every node. */
export function writeLinkToUnit(
  { units }: Layout,
  { configured }: RehearsalNode,
  check: string,
  unit: string,
): string {
  const script = configured.scripts.find(({ name }) => name === check);
  return script &&
    !failsBySucceeding(script) &&
    units.some(({ name, isEnabled }) => name === unit && isEnabled)
    ? callFunction('let_script_follow_unit', findStubNumber(configured, script.argv), nameUnitMarker(unit))
    : '';
}

/** Returns the command that makes a unit of Pacemaker crash and fail to start, or that repairs it. */
export const writeUnitSwitch = (unit: string, fails: boolean): string =>
  callFunction('switch_unit', fails ? 'failing' : 'healthy', unit);

/**
 * Returns the commands that make each check with `fall` above 1 fail once, right after migrate.sh has killed
 * Keepalived. Keepalived would have ignored that run, so the cluster must ignore it too.
 */
export function writeSingleFailureAtCutover({ configured }: RehearsalNode): string {
  const tolerant = configured.scripts.filter(({ argv }) =>
    configured.scripts.every((other) => other.fall > 1 || !isSameCall(other.argv, argv)),
  );
  return tolerant
    .map(({ argv }) => callFunction('fail_once_after_keepalived', findStubNumber(configured, argv)))
    .join('\n');
}

/** A stub cannot tell two commands apart that differ only in their secrets. */
function isSameCall(one: readonly string[], other: readonly string[]): boolean {
  const [first, second] = [one, other].map((argv) => argv.join('\0').replace(secretPlaceholders, ''));
  return first === second;
}
