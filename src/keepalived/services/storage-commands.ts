import type { NodeConfiguration, NodeStorage, NotifyScript, StorageCommand } from '../node-configuration.ts';
import type { ReadScript } from '../tracking/keepalived-calls.ts';
import { listExecutedCommands } from './commands-run.ts';
import { listServiceNamesOfResourceAgent, parseServiceStartsAndStops } from './service-idioms.ts';
import { parseExports, parseFstab } from './storage-files.ts';

export const nfsServerUnits: readonly string[] = listServiceNamesOfResourceAgent('nfsserver');

/** Reads the storage and NFS commands in a node's notify scripts, and the node's /etc/fstab and /etc/exports. */
export function readMountsAndNfsExports(
  { instances, syncGroups }: NodeConfiguration,
  readScript: ReadScript,
): NodeStorage {
  const scripts = [...instances, ...syncGroups].flatMap(({ name, notifyScripts }) =>
    notifyScripts.map((script) => [script, findStorageCommands(script, name, readScript)] as const),
  );
  return {
    commands: new Map(scripts),
    fstab: parseFstab(readScript('/etc/fstab')?.text ?? ''),
    exports: parseExports(readScript('/etc/exports')?.text ?? ''),
  };
}

/**
 * Matches signs that a notify script does more than manage storage: an ssh command, or an echo or printf that writes to
 * a file or pipe. That extra work would be lost if kp2pcm replaced the script with Pacemaker resources.
 */
const sshOrRedirectedOutput =
  // Writing to /dev/null or to a file in /var/log is only logging, so the regular expression ignores it.
  /\bssh\b|\b(?:echo|printf)\b[^\n;&]*(?:\|(?!\|)|>\s*(?!&|\/dev\/null|\/var\/log\/)[^\s>])/;

/**
 * Returns the mount, NFS and DRBD commands that a notify script runs. For a generic `notify` script, the result
 * combines the commands of all VRRP states.
 */
function findStorageCommands(
  { event, argv }: NotifyScript,
  instanceOrGroupName: string,
  readScript: ReadScript,
): StorageCommand[] {
  const texts = [argv.join(' ')];
  const readAndRememberScript: ReadScript = (path) => {
    const file = readScript(path);
    if (file) texts.push(file.text);
    return file;
  };
  const calls =
    event === 'any'
      ? ['MASTER', 'BACKUP', 'FAULT', 'STOP'].map((state) => [
          ...argv,
          'INSTANCE',
          instanceOrGroupName,
          state,
          '100',
        ])
      : [argv];
  const commands = calls
    .flatMap((call) => listExecutedCommands(call, readAndRememberScript))
    .flatMap(({ words }) => classifyStorageCommand(words));
  // Search the script's raw text for ssh, echo and printf, because kp2pcm's shell parser skips these commands.
  return texts.some((text) => sshOrRedirectedOutput.test(text)) ? [...commands, { kind: 'other' }] : commands;
}

/** Matches commands that do not change the system. */
const readOnlyCommand =
  /^(?:exit|return|sleep|set|true|false|test|done|sync|mountpoint|findmnt|grep|\[\[?|:)$/;

/** Matches `sudo` or `timeout 30` in front of a command. */
const commandWrappers = /^(?:(?:\/usr)?(?:\/bin\/)?(?:sudo(?: -n)?|timeout \d+s?) )+/;

/** Matches a command that starts or stops a systemd mount unit, such as `systemctl start srv-data.mount`. */
const mountUnitCommand = /^systemctl (start|stop) (\w[\w.-]*)\.mount$/;

function classifyStorageCommand(command: readonly string[]): StorageCommand[] {
  const text = command.join(' ').replace(commandWrappers, '');
  const [path = '', ...words] = text.replace(/\s*(?:&>|[12]?>>?)\s*\S+/g, '').split(' ');
  const program = path.replace(/^\/(?:usr\/)?s?bin\//, '');
  if (/\$\(|`/.test(text)) return [{ kind: 'other' }];
  if (readOnlyCommand.test(program)) return [];
  if (program === 'mount') return [parseMountCommand(words)];
  const [, action, unitName] = mountUnitCommand.exec([program, ...words].join(' ')) ?? [];
  if (unitName !== undefined) {
    const directory = `/${unitName.replaceAll('-', '/')}`;
    return [action === 'start' ? parseMountCommand([directory]) : { kind: 'unmount', target: directory }];
  }
  const operands = words.filter((word) => !word.startsWith('-'));
  if (program === 'umount' && operands.length > 0)
    return operands.map((target) => ({ kind: 'unmount', target }));
  if (program === 'exportfs') return [parseExportfs(words)];
  const [verb, resource] = operands;
  if (program === 'drbdadm' && resource !== undefined && /^(?:primary|secondary)$/.test(verb ?? ''))
    return [{ kind: 'drbd', resource }];
  const calls = parseServiceStartsAndStops([path, ...words]);
  return [
    {
      kind:
        calls.length > 0 && calls.every(({ unit }) => nfsServerUnits.includes(unit)) ? 'nfs-server' : 'other',
    },
  ];
}

/** Splits arguments into operands and options that have a value. Options without a value are dropped. */
function splitOptionValuesAndOperands(words: readonly string[], optionsWithValue: RegExp) {
  const values = new Map<string, string>();
  const operands: string[] = [];
  for (let index = 0; index < words.length; index++) {
    const word = words[index] ?? '';
    if (optionsWithValue.test(word)) values.set(word, words[++index] ?? '');
    else if (!word.startsWith('-')) operands.push(word);
  }
  return { values, operands };
}

function parseMountCommand(words: readonly string[]): StorageCommand {
  const { values, operands } = splitOptionValuesAndOperands(words, /^(?:-[toUL]|--types|--options)$/);
  const type = values.get('-t') ?? values.get('--types');
  const options = values.get('-o') ?? values.get('--options');
  const tags = [
    values.has('-U') && `UUID=${values.get('-U')}`,
    values.has('-L') && `LABEL=${values.get('-L')}`,
  ];
  const [first, second, ...more] = [...tags.filter((tag) => tag !== false), ...operands];
  const isNewMount = !/(?:^|[\s,])(?:-[BRM]|(?:--)?(?:r?bind|move|remount))(?:$|[\s,])/.test(words.join(' '));
  if (first === undefined || more.length > 0 || !isNewMount) return { kind: 'other' };
  // If a mount command has only one operand, that operand may be the device or the mount point. mount looks up the
  // missing one in /etc/fstab.
  const isDevice = second !== undefined || /^(?:\/dev\/|[A-Z]+=)/.test(first);
  return {
    kind: 'mount',
    device: isDevice ? first : undefined,
    directory: isDevice ? second : first,
    type,
    options,
  };
}

function parseExportfs(words: readonly string[]): StorageCommand {
  const { values, operands } = splitOptionValuesAndOperands(words, /^-[a-z]*o$/);
  const [options = ''] = values.values();
  const unexports = words.some((word) => /^-[a-z]*u/.test(word));
  const exports = operands.flatMap((operand) => {
    const [, clients, directory] = /^(.+?):(\/.*)$/.exec(operand) ?? [];
    return clients === undefined || directory === undefined || unexports
      ? []
      : [{ directory, clients, options }];
  });
  return { kind: 'export', exports };
}
