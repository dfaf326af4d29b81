import type { NodeConfiguration, ScriptService, VrrpScript } from '../node-configuration.ts';
import type { ReadCommandLine } from '../scripts/script-run.ts';
import { listLocalCommands } from './local-commands.ts';
import { usesLocalNfsServer } from './nfs-checks.ts';
import { getPathOfUserScriptRunByCommand } from './script-files.ts';
import {
  guessSystemdUnitOfProcess,
  knownServers,
  normaliseForWholeWordSearch,
  recogniseServiceOrPingCheck,
} from './service-idioms.ts';

/**
 * For each vrrp_script that runs a script file, guesses which systemd unit the script checks. The file need not
 * be given, so only the suggestions of `kp2pcm init` rest on this guess.
 */
export function guessServicesCheckedByScripts(
  configuration: NodeConfiguration,
  read: ReadCommandLine,
): ScriptService[] {
  return configuration.scripts.flatMap((script) => {
    const file = getPathOfUserScriptRunByCommand(script.argv);
    if (file === undefined || recogniseServiceOrPingCheck(script)) return [];
    const checkedUnits = findSystemdUnitsCheckedByScript(script, read);
    const [unit, ...others] =
      checkedUnits.size > 0 ? checkedUnits : guessSystemdUnitsFromScriptName(script, file);
    // Suggest a systemd unit only if the script seems to check exactly one. A script that checks several units cannot
    // be replaced by a single Pacemaker resource.
    if (unit === undefined || others.length > 0) return [];
    // Clients of NFS have checks with such a name too, so the name counts only if the commands are not known.
    const run = read(script.argv);
    const isKnown = run.files.length > 0 && run.doubts.length === 0;
    if (unit === 'nfs-server' && checkedUnits.size === 0 && isKnown && !usesLocalNfsServer(run)) return [];
    return [{ script: script.name, file, unit }];
  });
}

/** Returns the systemd unit that a command checks, if the command does nothing else. */
export function findSystemdUnitCheckedByCommand(
  check: Parameters<typeof recogniseServiceOrPingCheck>[0],
): string | undefined {
  const idiom = recogniseServiceOrPingCheck(check);
  return idiom?.kind === 'service' ? idiom.unit : undefined;
}

function findSystemdUnitsCheckedByScript({ argv }: VrrpScript, read: ReadCommandLine): Set<string> {
  return new Set(
    listLocalCommands(read(argv)).flatMap(
      ({ words }) => findSystemdUnitCheckedByCommand({ argv: words }) ?? [],
    ),
  );
}

/** Maps words that are common in the names of check scripts, such as `apache`, to the usual systemd unit. */
const usualUnits: ReadonlyMap<string, string> = new Map([
  ['apache', 'apache2'],
  ['nfs', 'nfs-server'],
  ['nfsserver', 'nfs-server'],
  ['pgsql', 'postgresql'],
  ['ganesha', 'nfs-ganesha'],
]);

/**
 * Guesses from the file name of a check script which systemd units it checks, such as nginx for check_nginx.sh. If the
 * file name mentions no well-known server, the name of the vrrp_script is tried instead.
 */
function guessSystemdUnitsFromScriptName({ name }: VrrpScript, file: string): Set<string> {
  const [servers = []] = [file.replace(/^.*\//, ''), name]
    .map((text) =>
      knownServers.filter((server) =>
        normaliseForWholeWordSearch(text).includes(normaliseForWholeWordSearch(server)),
      ),
    )
    .filter((found) => found.length > 0);
  // Keep only the longer of two overlapping server names. For example, check_nfs-ganesha.sh matches both `nfs` and
  // `nfs-ganesha`, but checks only nfs-ganesha.
  const longestMatches = servers.filter((server) => !servers.some((other) => other.startsWith(`${server}-`)));
  return new Set(longestMatches.map((server) => usualUnits.get(server) ?? guessSystemdUnitOfProcess(server)));
}
