import type { NodeConfiguration, NotifiedUnit, NotifyScript } from '../node-configuration.ts';
import {
  getProgramName,
  isMessageCommand,
  isRedirection,
  type ReadCommandLine,
} from '../scripts/script-run.ts';
import { listLocalCommands } from './local-commands.ts';
import { listNotifyCommandLines } from './script-calls.ts';
import { isCallOfScript } from './script-files.ts';
import { parseServiceStartsAndStops } from './service-idioms.ts';

/** Lists the services that each notify script may leave started or stopped. In one state, the last command counts. */
export function listNotifiedUnits(
  { instances, syncGroups }: NodeConfiguration,
  read: ReadCommandLine,
): NotifiedUnit[] {
  return [...instances, ...syncGroups].flatMap((owner) =>
    owner.notifyScripts.flatMap((script) =>
      listNotifyCommandLines(script, owner).flatMap((argv) => {
        // A generic `notify` script gets the state and then the priority as its last arguments.
        const event = script.event === 'any' ? (argv.at(-2)?.toLowerCase() ?? '') : script.event;
        const calls = listLocalCommands(read(argv)).flatMap(({ words, at }) =>
          parseServiceStartsAndStops(words).map((call) => ({ ...call, script, event, at })),
        );
        return [...new Map(calls.map((call) => [call.unit, call])).values()];
      }),
    ),
  );
}

/** True for a command that may name a service in a path or a message, but can neither start nor stop it. */
const onlyReports = (words: readonly string[]): boolean =>
  /^(?:tee|mkdir|date|mailx?|sendmail|wall|pidof|pgrep)$/.test(getProgramName(words)) ||
  (getProgramName(words) === 'systemctl' && /^(?:status|is-active)$/.test(words[1] ?? ''));

/** Returns the words of the commands of each notify script that kp2pcm has seen completely, without its messages. */
export function collectWordsOfNotifyScripts(
  { instances, syncGroups }: NodeConfiguration,
  read: ReadCommandLine,
): Map<NotifyScript, string> {
  const entries = [...instances, ...syncGroups].flatMap((owner) =>
    owner.notifyScripts.flatMap((script) => {
      const runs = listNotifyCommandLines(script, owner).map((argv) => read(argv));
      const commands = runs.flatMap((run) => run.commands.map(({ words }) => words));
      const acting = commands.filter(
        (words) => !isMessageCommand(words) && !isRedirection(words) && !onlyReports(words),
      );
      const text = acting.map((words) => words.join(' ')).join('\n');
      const isOpen = runs.some(({ doubts }) => doubts.length > 0) || acting.some(isCallOfScript);
      return isOpen || /^\. |(?:systemctl|service|kill).*…/m.test(text) ? [] : [[script, text] as const];
    }),
  );
  return new Map(entries);
}
