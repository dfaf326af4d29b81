import type { NodeConfiguration, ScriptService, VrrpScript } from '../node-configuration.ts';
import { findCustomScriptPath, type ReadScript } from '../tracking/keepalived-calls.ts';
import { listExecutedCommands } from './commands-run.ts';
import {
  findCommandInShellCode,
  guessSystemdUnitOfProcess,
  knownServers,
  normaliseForWholeWordSearch,
  recogniseServiceOrPingCheck,
} from './service-idioms.ts';

/**
 * Guesses which systemd service each vrrp_script with a script file checks. A guess does not affect the migration until
 * the user confirms it in kp2pcm.yaml. `kp2pcm init` and the report only suggest it.
 */
export function guessServicesCheckedByScripts(
  { scripts }: NodeConfiguration,
  read: ReadScript,
): ScriptService[] {
  return scripts.flatMap((script) => {
    const file = findCustomScriptPath(script.argv);
    if (file === undefined || recogniseServiceOrPingCheck(script)) return [];
    const asked = findSystemdUnitsCheckedByScript(script, read);
    const [unit, ...others] = asked.size > 0 ? asked : guessSystemdUnitsFromScriptName(script, file);
    // A script that checks several services gets no guess, because one Pacemaker resource cannot replace it.
    return unit === undefined || others.length > 0 ? [] : [{ script: script.name, file, unit }];
  });
}

/** Returns the systemd unit that a command checks, if the command does nothing else. */
export function findSystemdUnitCheckedByCommand(
  check: Parameters<typeof recogniseServiceOrPingCheck>[0],
): string | undefined {
  const idiom = recogniseServiceOrPingCheck(check);
  return idiom?.kind === 'service' ? idiom.unit : undefined;
}

function findSystemdUnitsCheckedByScript({ argv }: VrrpScript, read: ReadScript): Set<string> {
  const commands = listExecutedCommands(argv, read).map(({ words }) => words.join(' '));
  return new Set(
    commands.flatMap(
      (text) =>
        findCommandInShellCode(text, (words) => findSystemdUnitCheckedByCommand({ argv: words })) ?? [],
    ),
  );
}

/** Maps words that are common in the names of check scripts, such as `apache`, to the usual systemd unit. */
const usualUnits: ReadonlyMap<string, string> = new Map([
  ['apache', 'apache2'],
  ['nfs', 'nfs-server'],
  ['nfsd', 'nfs-server'],
  ['nfsserver', 'nfs-server'],
  ['pgsql', 'postgresql'],
  ['ganesha', 'nfs-ganesha'],
]);

/**
 * Returns the systemd units of the well-known servers, such as nginx, that the name of a script file mentions. If the
 * file name mentions none, the name of the vrrp_script is searched instead.
 */
function guessSystemdUnitsFromScriptName({ name }: VrrpScript, file: string): Set<string> {
  const [servers = []] = [file.replace(/^.*\//, ''), name]
    .map((text) =>
      knownServers.filter((server) =>
        normaliseForWholeWordSearch(text).includes(normaliseForWholeWordSearch(server)),
      ),
    )
    .filter((found) => found.length > 0);
  // A name such as `nfs-ganesha` also matches `nfs`, so only the longer match is kept.
  const whole = servers.filter((server) => !servers.some((other) => other.startsWith(`${server}-`)));
  return new Set(whole.map((server) => usualUnits.get(server) ?? guessSystemdUnitOfProcess(server)));
}
