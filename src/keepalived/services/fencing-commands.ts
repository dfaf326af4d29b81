import { getFileName } from '../../../grammar/reader/paths.ts';
import type { FencingScript } from '../node-configuration.ts';
import { isMessageCommand, type ReadCommandLine, type ScriptCommand } from '../scripts/script-run.ts';
import type { CalledScript } from './script-calls.ts';

/** The commands that cut the power of a machine: through its management board, its hypervisor or its cloud. */
const powerCommands: readonly RegExp[] = [
  /^ipmitool(?=.* -H).* power (?:off|down|cycle|reset|soft)\b/,
  /^ipmi-?power .*--(?:off|cycle|reset|soft)\b/,
  /^racadm .*serveraction (?:powerdown|powercycle|hardreset)\b/,
  /^curl .*\/ComputerSystem\.Reset\b/,
  // Without an action, a fence agent reboots the machine.
  /^fence_\w+\b(?!.* (?:-o ?|--action[ =])(?:on|status|monitor|list|metadata)\b)/,
  /^stonith(?=.* -t )(?!.* (?:-[SlL]|-T on)\b)/,
  /^(?:virsh|xl)(?: .*)? (?:destroy|reset) /,
  /^qm (?:stop|reset) /,
  /^govc vm\.power .*-(?:off|reset)\b/,
  /^aws .*\b(?:stop|reboot|terminate)-instances\b/,
  /^(?:az vm|gcloud compute instances|openstack server|hcloud server) (?:stop|reset|restart|reboot|deallocate|poweroff)\b/,
];

/** These commands fence only if ssh runs them on another host. */
const shutdownCommand =
  /^(?:systemctl (?:-\S+ )*)?(?:poweroff|reboot|halt|shutdown)(?: |$)|^>>? \/proc\/sysrq-trigger$/;

/** Finds the scripts that power off or reset another machine, as a fencing device does. */
export function findScriptsThatFence(
  scripts: readonly CalledScript[],
  read: ReadCommandLine,
): FencingScript[] {
  return scripts.flatMap(({ commandLines, ...script }) => {
    const commands = [...new Set(commandLines.map((argv) => read(argv)))].flatMap((run) => run.commands);
    const command = commands.find(isFencingCommand);
    if (!command) return [];
    return [{ ...script, program: command.isRemote ? 'ssh' : getBaseName(command.words), at: command.at }];
  });
}

const getBaseName = ([program = '']: readonly string[]): string => getFileName(program);

function isFencingCommand({ words, isRemote }: ScriptCommand): boolean {
  // A script of the user, such as fence_check.sh, is judged by its commands and not by its name.
  if (isMessageCommand(words) || getBaseName(words).includes('.')) return false;
  const text = [getBaseName(words), ...words.slice(1)].join(' ').slice(0, 1024);
  return powerCommands.some((pattern) => pattern.test(text)) || (isRemote && shutdownCommand.test(text));
}
