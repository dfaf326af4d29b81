import type { NodeConfiguration, NotifiedUnit } from '../node-configuration.ts';
import type { ReadCommandLine } from '../scripts/script-run.ts';
import { listLocalCommands } from './local-commands.ts';
import { listNotifyCommandLines } from './script-calls.ts';
import { parseServiceStartsAndStops } from './service-idioms.ts';

/** Lists the services that each notify script may leave started or stopped. In one state, the last command counts. */
export function listNotifiedUnits(
  { instances, syncGroups }: NodeConfiguration,
  read: ReadCommandLine,
): NotifiedUnit[] {
  return [...instances, ...syncGroups].flatMap((owner) =>
    owner.notifyScripts.flatMap((script) =>
      listNotifyCommandLines(script, owner).flatMap((argv, index) => {
        // The first command line of a generic `notify` script is the one for MASTER.
        const isMaster = script.event === 'master' || (script.event === 'any' && index === 0);
        const calls = listLocalCommands(read(argv)).flatMap(({ words, at }) =>
          parseServiceStartsAndStops(words).map((call) => ({ ...call, script, isMaster, at })),
        );
        return [...new Map(calls.map((call) => [call.unit, call])).values()];
      }),
    ),
  );
}
