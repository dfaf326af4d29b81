import type {
  ExportEntry,
  NodeConfiguration,
  NodeStorage,
  StorageCheck,
  StorageCommand,
} from '../node-configuration.ts';
import {
  getProgramName,
  type ReadCommandLine,
  type ReadScript,
  type ScriptCommand,
  type ScriptRun,
  unknownText,
} from '../scripts/script-run.ts';
import { nameCommand } from './command-names.ts';
import {
  describeUnlistedCommand,
  findShortPauses,
  isDispensableCommand,
  listObstaclesInSyntax,
} from './listed-commands.ts';
import { namesClusterFilesystem, namesGanesha, namesKernelServer, usesLocalNfsServer } from './nfs-checks.ts';
import { parseRoleCommand } from './role-commands.ts';
import { listNotifyCommandLines } from './script-calls.ts';
import { findWhatScriptsRead, type ScriptReads } from './script-logs.ts';
import {
  isPlainStartOrStop,
  listServiceNamesOfResourceAgent,
  parseServiceStartsAndStops,
} from './service-idioms.ts';
import { classifyStorageCondition } from './storage-conditions.ts';
import { findObstacleInNormalFailover } from './storage-failover.ts';
import { ganeshaConfPath, listGaneshaFsals, parseExports, parseFstab } from './storage-files.ts';
import { findCommandsForOtherRole } from './storage-roles.ts';

export const nfsServerUnits: readonly string[] = listServiceNamesOfResourceAgent('nfsserver');

/** Reads the storage and NFS commands in a node's scripts, and the node's /etc/fstab and /etc/exports. */
export function readMountsAndNfsExports(
  configuration: NodeConfiguration,
  read: ReadCommandLine,
  readScript: ReadScript,
): NodeStorage {
  const readText = (path: string) => {
    const file = readScript(path);
    return file && 'text' in file ? file.text : undefined;
  };
  const exportsText = readText('/etc/exports');
  const exports = exportsText === undefined ? undefined : parseExports(exportsText);
  const reads = findWhatScriptsRead(configuration, read);
  const classify = ({ words, inputs }: Pick<ScriptCommand, 'words' | 'inputs'>) =>
    classifyStorageCommand({ words, inputs, isRemote: false, isCertain: false }, exports);
  // For a generic `notify` script, the result combines the commands of all VRRP states.
  const scripts = [...configuration.instances, ...configuration.syncGroups].flatMap((owner) =>
    owner.notifyScripts.map((script) => {
      const commands = listNotifyCommandLines(script, owner).flatMap((argv, index) => {
        // The first command line of a generic `notify` script is the one for MASTER.
        const isMaster = script.event === 'master' || (script.event === 'any' && index === 0);
        const found = findStorageCommands(read(argv), isMaster, reads, exports);
        const mayBeReplaced = found.length > 0 && found.every(({ kind }) => kind !== 'other');
        const obstacle = mayBeReplaced && findObstacleInNormalFailover(argv, isMaster, read, classify);
        return obstacle ? [...found, { kind: 'other' as const, ...obstacle }] : found;
      });
      const files = new Set(listNotifyCommandLines(script, owner).flatMap((argv) => read(argv).files));
      return { script, commands, files: [...files] };
    }),
  );
  const checks = new Map(
    configuration.scripts.map(({ name, argv }) => [name, readStorageCheck(read(argv), exports)]),
  );
  const mayRunGanesha = [...checks.values()].some((check) => check.usesNfsServer && !check.namesKernelServer);
  return {
    commands: new Map(scripts.map(({ script, commands }) => [script, commands])),
    files: new Map(scripts.map(({ script, files }) => [script, files])),
    checks,
    fsals: mayRunGanesha ? listGaneshaFsals(readText(ganeshaConfPath) ?? '') : [],
    fstab: parseFstab(readText('/etc/fstab') ?? ''),
    exports: exports ?? [],
  };
}

/** The entries of a node's /etc/exports, or undefined if kp2pcm has no copy of that file. */
type ExportsFile = readonly ExportEntry[] | undefined;

const listsAddresses = (words: readonly string[]): boolean =>
  /^(?:\S*\/)?(?:ip(?: -\w+)* a(?:ddr(?:ess)?)?(?: (?:s|show|list)\b.*)?|ifconfig(?: \S+)?)$/.test(
    words.join(' '),
  );

function readStorageCheck(run: ScriptRun, exportsFile: ExportsFile): StorageCheck {
  const searchesAddresses = ({ words, inputs }: ScriptCommand): boolean =>
    listsAddresses(words) ||
    (/^(?:e?grep|wc|test)$/.test(getProgramName(words)) && inputs.some(listsAddresses));
  return {
    commands: run.commands.flatMap((found) =>
      classifyStorageCommand(found, exportsFile).map((command) => ({ ...command, ...nameCommand(found) })),
    ),
    addressSearches: run.commands.filter(searchesAddresses).map(nameCommand),
    usesNfsServer: usesLocalNfsServer(run),
    namesGanesha: namesGanesha(run),
    namesKernelServer: namesKernelServer(run),
    namesClusterFilesystem: namesClusterFilesystem(run),
  };
}

/**
 * Returns the mount, NFS and DRBD commands that a script may run. Anything else that the script does, and anything that
 * is not understood, gives the kind `other`. That work would be lost if Pacemaker resources replaced the script.
 */
function findStorageCommands(
  run: ScriptRun,
  isMaster: boolean,
  reads: ScriptReads,
  exportsFile: ExportsFile,
): StorageCommand[] {
  const pauses = new Set(findShortPauses(run.commands));
  const steps = run.commands
    .filter((found) => !pauses.has(found) && !isDispensableCommand(found, reads))
    .flatMap((found) =>
      classifyStorageCommand(found, exportsFile).map((command) => ({
        command: {
          ...command,
          ...(command === other ? describeUnlistedCommand(found) : {}),
          ...nameCommand(found),
        },
        isCertain: found.isCertain,
      })),
    );
  const reason = isMaster
    ? 'it may leave something stopped in MASTER'
    : 'it may leave something active on a node that is not MASTER';
  const obstacles = [
    ...listObstaclesInSyntax(run),
    ...findCommandsForOtherRole(steps, isMaster).map(({ at }) => ({ reason, at })),
  ];
  return [
    ...steps.map(({ command }) => command),
    ...obstacles.map((obstacle) => ({ kind: 'other' as const, ...obstacle })),
  ];
}

const other: StorageCommand = { kind: 'other' };

/** Matches the commands that mount a disk without mount(8). `zpool import` without an argument only lists pools. */
const otherMountCommand =
  /^(?:zpool import |zfs mount |systemd-mount (?!--list|-u|--umount)|udisksctl mount )/;

export function classifyStorageCommand(
  scriptCommand: Pick<ScriptCommand, 'words' | 'inputs' | 'isRemote' | 'isCertain'>,
  exportsFile?: ExportsFile,
): StorageCommand[] {
  const { words, isRemote, isCertain } = scriptCommand;
  if (isRemote) return [other];
  const role = parseRoleCommand(words);
  if (role) return [role];
  const condition = classifyStorageCondition(scriptCommand);
  if (condition) return condition;
  const found = parseStorageCommand(words, exportsFile).map((command) =>
    command.kind === 'mount' ? { ...command, isCertain } : command,
  );
  // An argument that is known only at run time may name something that no resource replaces.
  return words.some((word) => word.includes(unknownText)) || hasUnknownOption(words)
    ? [...found, other]
    : found;
}

/**
 * The options that kp2pcm compares with a resource, or that make no difference to it. Any other option, such as
 * `mount -r` or `drbdadm primary --force`, asks for something that the resource may not do.
 */
const knownOptions: readonly (readonly [program: RegExp, options: RegExp])[] = [
  [/^mount(?:\.|$)/, /^(?:-[LUlotv]|--types|--options|--verbose)$/],
  [/^umount$/, /^(?:-[flv]+|--force|--lazy|--verbose)$/],
  [/^exportfs$/, /^-(?:[afirsuv]+o?|o)$/],
  [/^drbdadm$/, /^(?:-v|--verbose)$/],
];

function hasUnknownOption(words: readonly string[]): boolean {
  const [, options] = knownOptions.find(([program]) => program.test(getProgramName(words))) ?? [];
  return options !== undefined && words.some((word) => word.startsWith('-') && !options.test(word));
}

function parseStorageCommand(command: readonly string[], exportsFile: ExportsFile): StorageCommand[] {
  const [program, words] = [getProgramName(command), command.slice(1)];
  if (program === 'mount') return [parseMountCommand(words)];
  const [, type] = /^mount\.([\w.-]+)$/.exec(program) ?? [];
  if (type !== undefined) return [parseMountCommand(['-t', type, ...words])];
  const operands = words.filter((word) => !word.startsWith('-'));
  if (program === 'systemctl' && operands.some((word) => word.endsWith('.mount')))
    return [...parseMountUnitCommand(operands), ...(isPlainStartOrStop(command) ? [] : [other])];
  // No service of kp2pcm.yaml replaces these ways to mount a disk.
  if (otherMountCommand.test([program, ...words].join(' '))) return [{ kind: 'mount' }, other];
  if (program === 'umount' && operands.length > 0)
    return operands.map((target) => ({ kind: 'unmount', target }));
  if (program === 'exportfs') return parseExportfs(words, exportsFile);
  const [verb, resource] = operands;
  if (program === 'drbdadm' && resource !== undefined && /^(?:primary|secondary)$/.test(verb ?? ''))
    return operands.slice(1).map((name) => ({ kind: 'drbd', resource: name, activates: verb === 'primary' }));
  const calls = parseServiceStartsAndStops(command);
  // `systemctl start` may also name units that are no services, such as a socket or a target.
  const isComplete = program !== 'systemctl' || calls.length === operands.length - 1;
  if (calls.length === 0 || !isComplete) return [other];
  // A container, or a unit of another host, is not the server that the cluster will run.
  return [
    ...calls.map(({ unit, verb }): StorageCommand => {
      const activates = verb === 'start';
      return nfsServerUnits.includes(unit)
        ? { kind: 'nfs-server', activates }
        : { kind: 'unit', unit, activates };
    }),
    ...(isPlainStartOrStop(command) ? [] : [other]),
  ];
}

/** Parses the operands of a systemctl command that names mount units, such as `start srv-data.mount`. */
function parseMountUnitCommand([action = '', ...units]: readonly string[]): StorageCommand[] {
  return units.map((unit) => {
    const [, name] = /^(\w[\w.-]*)\.mount$/.exec(unit) ?? [];
    if (name === undefined) return other;
    const directory = `/${name.replaceAll('-', '/')}`;
    if (/^(?:re)?start$/.test(action)) return parseMountCommand([directory]);
    return action === 'stop' ? { kind: 'unmount', target: directory } : other;
  });
}

/**
 * Splits arguments into operands and options that have a value. The values are stored by the letter of their option,
 * and joined with commas if the option is repeated. Options without a value are dropped.
 */
function splitOptionValuesAndOperands(words: readonly string[], optionsWithValue: RegExp) {
  const values = new Map<string, string>();
  const operands: string[] = [];
  for (let index = 0; index < words.length; index++) {
    const word = words[index] ?? '';
    if (optionsWithValue.test(word)) {
      const key = `-${word.startsWith('--') ? word.charAt(2) : word.slice(-1)}`;
      values.set(key, [values.get(key), words[++index]].filter(Boolean).join(','));
    } else if (!word.startsWith('-')) operands.push(word);
  }
  return { values, operands };
}

function parseMountCommand(words: readonly string[]): StorageCommand {
  const { values, operands } = splitOptionValuesAndOperands(words, /^(?:-[toUL]|--types|--options)$/);
  const [type, options] = [values.get('-t'), values.get('-o')];
  const tags = [
    values.has('-U') && `UUID=${values.get('-U')}`,
    values.has('-L') && `LABEL=${values.get('-L')}`,
  ];
  const [first, second, ...more] = [...tags.filter((tag) => tag !== false), ...operands];
  const isNewMount = !/(?:^|[\s,])(?:-[BRM]|(?:--)?(?:r?bind|move|remount))(?:$|[\s,])/.test(words.join(' '));
  if (!isNewMount || /^(?:tmpfs|ramfs|proc|sysfs|devpts|cgroup2?)$/.test(type ?? '')) return other;
  // `mount -a` mounts whatever /etc/fstab lists and is not mounted yet.
  if (first === undefined)
    return words.some((word) => /^(?:-[a-z]*a[a-z]*|--all)$/.test(word)) ? { kind: 'mount', type } : other;
  if (more.length > 0) return { kind: 'mount' };
  // If a mount command has only one operand, that operand may be the device or the mount point. mount looks up the
  // missing one in /etc/fstab.
  const isDevice = second !== undefined || /^(?:\/dev\/|[A-Z]+=)/.test(first);
  return {
    kind: 'mount',
    device: keepIfKnown(isDevice ? first : undefined),
    directory: keepIfKnown(isDevice ? second : first),
    type: keepIfKnown(type),
    options: keepIfKnown(options),
    // `host:/path` and `//host/share` are network file systems, even if a part of the name is unknown.
    ...(/^\/\/|:\//.test(first) && { device: first }),
  };
}

const keepIfKnown = (word: string | undefined) => (word?.includes(unknownText) ? undefined : word);

function parseExportfs(words: readonly string[], exportsFile: ExportsFile): StorageCommand[] {
  const { values, operands } = splitOptionValuesAndOperands(words, /^-[a-z]*o$/);
  const [options = ''] = values.values();
  const hasFlag = (letters: string) =>
    words.some((word) => /^-[a-z]+$/.test(word) && [...letters].some((letter) => word.includes(letter)));
  const named = operands.flatMap((operand) => {
    const [, clients, directory] = /^(.+?):(\/.*)$/.exec(operand) ?? [];
    return clients === undefined || directory === undefined || `${operand}${options}`.includes(unknownText)
      ? []
      : [{ directory, clients, options }];
  });
  // `-a` and `-r` apply to whatever /etc/exports lists.
  const fromFile = hasFlag('ar') ? exportsFile : [];
  const command: StorageCommand = hasFlag('u')
    ? {
        kind: 'export',
        exports: [],
        alsoChanged: [...named, ...(fromFile ?? [])].map((entry) => ({ ...entry, options: '' })),
        activates: false,
      }
    : {
        kind: 'export',
        exports: named,
        alsoChanged: fromFile ?? [],
        activates: named.length > 0 || hasFlag('ar') || undefined,
      };
  // `exportfs -ua` needs no copy of the file, because the cluster stops the whole server in its place.
  const isComplete = named.length === operands.length && (fromFile !== undefined || hasFlag('u'));
  return isComplete ? [command] : [command, other];
}
