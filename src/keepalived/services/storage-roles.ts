import type { StorageCommand } from '../node-configuration.ts';

/** A storage command of one run of a script. `isCertain` is true if every such run reaches the command. */
export interface StorageStep {
  readonly command: StorageCommand;
  readonly isCertain: boolean;
}

/**
 * Returns the commands of a notify script that may leave something mounted, exported, started or promoted on a node that
 * is not MASTER, or may leave it stopped on the MASTER. Pacemaker resources would not do that. Such a command is harmless
 * only if the script is certain to reverse it later, as in a stop that is followed by a start.
 */
export function findCommandsForOtherRole(steps: readonly StorageStep[], isMaster: boolean): StorageCommand[] {
  const restored = new Set<string>();
  const found: StorageCommand[] = [];
  for (const { command, isCertain } of [...steps].reverse()) {
    const { activates, names } = describeChange(command);
    if (activates === isMaster && isCertain) for (const name of names) restored.add(name);
    if (activates === !isMaster && !names.every((name) => restored.has(name))) found.push(command);
  }
  return found;
}

/** Returns the direction of a command, and a name for each thing that it changes. */
export function describeChange(command: StorageCommand): { activates: boolean | undefined; names: string[] } {
  const nameDisk = (path = '') => `disk ${path.replace(/\/$/, '')}`;
  switch (command.kind) {
    case 'mount':
      return { activates: true, names: [nameDisk(command.directory ?? command.device)] };
    case 'unmount':
      return { activates: false, names: [nameDisk(command.target)] };
    case 'export': {
      const entries = [...command.exports, ...command.alsoChanged];
      const names = entries.map(({ clients, directory }) => `export ${clients}:${directory}`);
      return { activates: command.activates, names: names.length > 0 ? names : ['all exports'] };
    }
    case 'drbd':
      return { activates: command.activates, names: [`drbd ${command.resource}`] };
    case 'role':
      return { activates: command.activates, names: [`${command.product} ${command.server}`] };
    case 'unit':
      return { activates: command.activates, names: [`unit ${command.unit}`] };
    case 'nfs-server':
      return { activates: command.activates, names: ['nfs-server'] };
    case 'test':
    case 'other':
      return { activates: undefined, names: [] };
  }
}
