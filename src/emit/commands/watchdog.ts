import type { PlanBody } from '../../plan/plan.ts';
import { listSbdOptions } from '../../plan/watchdog.ts';
import { formatNameValueArguments, type ScriptCommand } from './words.ts';

/** Returns the command that configures and enables sbd on all nodes, or none if the plan has no watchdog. */
export function buildWatchdogCommands({ cluster: { watchdog, origins } }: PlanBody): ScriptCommand[] {
  if (!watchdog) return [];
  const why =
    'sbd starts with the next start of the cluster; pcs must not validate the watchdog, ' +
    'because that opens it and can reset the node; --force is needed because pcs does not know ' +
    'SBD_SYNC_RESOURCE_STARTUP';
  return [
    {
      step: 'cluster',
      subject: 'watchdog',
      words: [
        ...['pcs', 'stonith', 'sbd', 'enable', `watchdog=${watchdog.device}`],
        ...formatNameValueArguments(listSbdOptions(watchdog)),
        '--no-watchdog-validation',
        '--force',
      ],
      why,
      from: origins.fencing.from,
    },
  ];
}
