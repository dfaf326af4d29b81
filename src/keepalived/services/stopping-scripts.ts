// Finds out whether a script's stop of Keepalived works today, and what can take its place in the cluster.

import { isReleaseAtLeast } from '../../../grammar/source/release.ts';
import type { AnalysedScript, NodeConfiguration, ScriptTouchingKeepalived } from '../node-configuration.ts';
import type { ReadCommandLine, ScriptRun } from '../scripts/script-run.ts';
import {
  cutAtShellOperator,
  findKeepalivedCalls,
  findScriptsThatDependOnKeepalived,
} from './keepalived-commands.ts';
import { type NodeScripts, replaceStopsWithStandby } from './replace-stops.ts';
import type { CalledScript } from './script-calls.ts';

/** Lists the scripts that depend on Keepalived, and the files in which kp2pcm knows each stop that can run. */
export function analyseUsesOfKeepalived(
  configuration: NodeConfiguration,
  scripts: readonly CalledScript[],
  read: ReadCommandLine,
  node: NodeScripts,
): Pick<NodeConfiguration, 'actingScripts' | 'filesWithKnownStops'> {
  const known = new Set<string>();
  const actingScripts = scripts.flatMap((script) => {
    const runs = script.commandLines.map((argv) => read(cutAtShellOperator(argv)));
    const paths = [...new Set(runs.flatMap(({ files }) => files))]
      .filter(({ text }) => /stop|kill/.test(text) && /(?<!etc\/)keepalived|vrrp\.pid/.test(text))
      .map(({ name }) => node.pathsOnNode.get(name) ?? name);
    const found = findScriptsThatDependOnKeepalived([script], read).map((one) =>
      one.call?.verb === 'stop' ? { ...one, paths, ...judgeStop(script, runs, configuration, node) } : one,
    );
    if (found.some((one) => one.paths) || runs.every(({ doubts }) => doubts.length === 0))
      for (const path of paths) known.add(path);
    // The message about the stop already names a test that only guards it.
    const isGuard = found.some((one) => 'remedy' in one) && succeedsWithoutKeepalived(script, read);
    return found.filter(({ call }) => !isGuard || call?.verb !== 'ask');
  });
  return { actingScripts, filesWithKnownStops: [...known] };
}

/** A check whose stop has no effect today counts only with its own weight, also if the cluster runs its service. */
export function disregardFutileStops(
  checks: readonly AnalysedScript[],
  actingScripts: readonly ScriptTouchingKeepalived[] = [],
): AnalysedScript[] {
  const futile = new Set(actingScripts.map(({ check, call }) => call?.verb === 'futile-stop' && check));
  return checks.map((check) =>
    futile.has(check.name)
      ? { ...check, services: check.services.map((service) => ({ ...service, stopsKeepalived: false })) }
      : check,
  );
}

function judgeStop(
  { what, check, notify, commandLines }: CalledScript,
  runs: readonly ScriptRun[],
  { scripts, release }: NodeConfiguration,
  node: NodeScripts,
): Partial<ScriptTouchingKeepalived> {
  const tracked = scripts.find(({ name }) => name === check);
  const { argv, user: { user = 'root' } = {} } = notify ?? tracked ?? {};
  if (!argv) return { reason: 'the health checker of the virtual servers runs it, and not the cluster' };
  const code = [...argv, ...new Set(runs.flatMap(({ files }) => files.map(({ text }) => text)))].join('\n');
  const call = { verb: 'futile-stop', fails: false, isCertain: false } as const;
  if (notify?.event === 'stop') return { call, reason: 'it runs only when Keepalived is stopping anyway' };
  if (tracked && isKilledBeforeStop(runs, code, tracked.timeoutMs)) {
    const timeout = `its timeout of ${tracked.timeoutMs / 1000} s`;
    if (isReleaseAtLeast(release, '1.3.0')) return { call, reason: `it sleeps until ${timeout} kills it` };
    // Earlier releases signal only their own child process, so the script goes on (measured with 1.2.19).
    const sleptMs = Math.max(
      ...runs.flatMap(findKeepalivedCalls).map(({ command }) => command?.sleptMs ?? 0),
    );
    return {
      reason: `the cluster kills the script at ${timeout}, unlike this release of Keepalived`,
      remedy: `set timeout ${Math.ceil(sleptMs / 1000) + 10} in ${what}`,
    };
  }
  if (user !== 'root')
    return /\b(?:sudo|doas|pkexec|ssh|docker|podman|supervisorctl)\b/.test(code)
      ? { reason: `it runs as ${user}, and only root can put a node on standby` }
      : { call, reason: `it runs as ${user}, who lacks that right unless polkit grants it` };
  const standby = replaceStopsWithStandby({ what, argv, commandLines, runs }, node);
  if ('reason' in standby) return standby;
  // The copy is made all the same, because an editor or Git may have changed only the file that kp2pcm has read.
  const file = runs[0]?.files.find(({ name }) => node.pathsOnNode.get(name) === argv[0]);
  const defect = file && findDefectOfFirstLine(file.text);
  return { standby: { ...standby, original: argv }, defect };
}

function findDefectOfFirstLine(text: string): ScriptTouchingKeepalived['defect'] {
  if (!text.startsWith('#!')) return 'no-interpreter';
  return /^#![^\n]*\r\n/.test(text) ? 'crlf' : undefined;
}

/** True if a script cannot fail once its tests for Keepalived do. */
function succeedsWithoutKeepalived({ commandLines }: CalledScript, read: ReadCommandLine): boolean {
  return commandLines.every((argv) => {
    const tests = findKeepalivedCalls(read(argv)).flatMap(
      ({ call, command }) => (call.verb === 'ask' && command?.words.join(' ')) || [],
    );
    return (
      read(argv, { assumeStatus: (words) => (tests.includes(words.join(' ')) ? false : undefined) })
        .succeeds === true
    );
  });
}

/** Matches the ways in which a command can outlive the timeout of its script, or a sleep can take less time. */
const escapeFromTimeout = /\b(?:trap|setsid|nohup|systemd-run|(?<!-)timeout(?= ))\b|(?<![&>|])&(?![&>])/;

function isKilledBeforeStop(runs: readonly ScriptRun[], code: string, timeoutMs: number): boolean {
  const stops = runs.flatMap(findKeepalivedCalls).filter(({ call }) => call.verb === 'stop');
  return (
    timeoutMs > 0 &&
    !escapeFromTimeout.test(code) &&
    stops.every(({ command }) => (command?.sleptMs ?? 0) >= timeoutMs)
  );
}
