import { posix } from 'node:path';
import type { VirtualServer } from '../../src/keepalived/lvs/virtual-server.ts';
import type { NodeConfiguration, ScriptUser } from '../../src/keepalived/node-configuration.ts';
import { buildRoutingLookupFiles } from './routing-files.ts';

/** The uid of the first stub user in Keepalived's test sandbox. Further users get the following numbers. */
export const firstUserId = 3000;

/** The only directory on Keepalived's PATH in the test sandbox. Programs that are named without a path go here. */
const programFolder = '/usr/bin';

/** The user that Keepalived runs scripts as by default. With enable_script_security, this user must exist. */
const scriptAccount = 'keepalived_script';

/** The interfaces, users and files that a keepalived.conf expects to find on its host. */
export interface HostRequirements {
  readonly interfaces: readonly string[];
  readonly users: readonly string[];
  /** The absolute paths of the scripts and programs that the configuration runs. */
  readonly programs: readonly string[];
  /** The directories that contain the tracked files and the notify FIFOs. */
  readonly folders: readonly string[];
  /** The contents of lookup files such as /etc/iproute2/rt_tables, by path. Routes and rules use their names. */
  readonly files: ReadonlyMap<string, string>;
  /** True if the configuration has a bfd_instance block. */
  readonly hasBfd: boolean;
}

/**
 * Lists the interfaces, users and files that a configuration needs, so that the test sandbox can provide stubs.
 * Interfaces are guessed from the text. If one is missed, Keepalived's log names it.
 * Users and programs come from kp2pcm's parse result. If kp2pcm parses a name wrongly, Keepalived does not find it and
 * drops the script, so the comparison reports a difference.
 */
export function collectHostRequirements(text: string, configuration: NodeConfiguration): HostRequirements {
  const { startupScript, shutdownScript, notifyFifo, vrrpNotifyFifo } = configuration.globals;
  const fifos = [notifyFifo, vrrpNotifyFifo];
  const globalScripts = [startupScript, shutdownScript, ...fifos.map(({ script }) => script)];
  const callers = [...configuration.instances, ...configuration.syncGroups];
  const calls = [
    ...configuration.scripts,
    ...callers.flatMap(({ notifyScripts }) => notifyScripts),
    ...globalScripts.flatMap((script) => script ?? []),
    ...configuration.virtualServers.flatMap(listVirtualServerScripts),
  ];
  const account = /^\s*enable_script_security/m.test(text) ? [scriptAccount] : [];
  const users = [
    configuration.globals.scriptUser?.value,
    ...[...calls, ...fifos].map(({ user }) => user),
  ].flatMap(listUserAndGroupNames);
  return {
    interfaces: findInterfaceNamesInConfig(text),
    users: [...new Set([...account, ...users, ...findUserNamesInConfig(text)])].filter(
      (name) => name !== 'root' && /^[^\s:]+$/.test(name),
    ),
    programs: [...new Set(calls.map(({ argv }) => resolveProgramPath(argv[0] ?? '')))].filter(
      (path) => path.startsWith('/') && path !== '/',
    ),
    folders: [...configuration.trackFiles, ...fifos].flatMap(({ path }) =>
      path === undefined ? [] : posix.dirname(toAbsoluteSandboxPath(path)),
    ),
    files: buildRoutingLookupFiles(configuration),
    hasBfd: /^\s*bfd_instance/m.test(text),
  };
}

/**
 * Returns the absolute path that Keepalived reports for a command in the test sandbox. A bare name is found in PATH. A
 * relative path starts at Keepalived's working directory, which is `/`.
 */
export function resolveProgramPath(command: string): string {
  return command.includes('/') ? posix.resolve('/', command) : `${programFolder}/${command}`;
}

/**
 * Returns the absolute path of a tracked file or FIFO. A relative path starts at Keepalived's working directory, `/`.
 */
export function toAbsoluteSandboxPath(path: string): string {
  return posix.resolve('/', path);
}

/** Lists the scripts that an LVS virtual server runs: quorum scripts, notify scripts and MISC_CHECK commands. */
function listVirtualServerScripts({
  quorumUp,
  quorumDown,
  realServers,
}: VirtualServer): { readonly argv: readonly string[]; readonly user?: ScriptUser | undefined }[] {
  const notified = [
    quorumUp,
    quorumDown,
    ...realServers.flatMap((server) => [server.notifyUp, server.notifyDown]),
  ];
  const checks = realServers.flatMap(({ checkers }) =>
    checkers.filter((checker) => checker.kind === 'MISC_CHECK'),
  );
  return [...notified.filter((script) => script !== undefined), ...checks];
}

function listUserAndGroupNames(user: ScriptUser | undefined): string[] {
  return user ? [user.user, ...(user.group === undefined ? [] : [user.group])] : [];
}

/** Returns the user that runs a script for which the configuration specifies no user. */
export function getDefaultScriptUser(requirements: HostRequirements): string {
  return requirements.users.includes(scriptAccount) ? scriptAccount : 'root';
}

function findUserNamesInConfig(text: string): string[] {
  return [...text.matchAll(/^(?:user|script_user)[ \t]+(.*)$/gm)].flatMap(([, words = '']) =>
    words.split(/\s+/).map((word) => word.replaceAll('"', '')),
  );
}

function findInterfaceNamesInConfig(text: string): string[] {
  const named = [
    ...text.matchAll(/(?:^|\s)(?:interface|dev|[io]if|default_interface|track_interface\n\{)\s+(\S+)/g),
  ];
  // Always include eth0, because it is the default value of default_interface.
  return keepValidInterfaceNames(['eth0', ...named.map(([, name = '']) => name)]);
}

/** Returns the names of the interfaces that Keepalived's log reports as missing. */
export function findMissingInterfacesInLog(output: string): string[] {
  const complaints = [
    /interface (\S+) (?:\S+ )*doesn't exist/g,
    /unknown interface (\S+)/gi,
    /Non-existent interface (\S+) /g,
  ];
  return keepValidInterfaceNames(
    complaints.flatMap((complaint) => [...output.matchAll(complaint)].map(([, name = '']) => name)),
  );
}

/**
 * Returns the names for which the test sandbox should create an interface. Drops duplicates, `lo`, invalid names, and
 * names that are really IPv4 addresses.
 */
function keepValidInterfaceNames(names: readonly string[]): string[] {
  const plain = names.map((name) => name.replaceAll('"', ''));
  return [...new Set(plain)].filter(
    (name) =>
      /^[^\s/:"\\#%]{1,15}$/.test(name) &&
      !/^\d+(?:\.\d+){3}$/.test(name) &&
      !['lo', '.', '..', '{', '}'].includes(name),
  );
}
