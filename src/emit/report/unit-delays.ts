import { getResourceLookupTables } from '../../plan/contents.ts';
import { parseDurationMs } from '../../plan/detection-time.ts';
import { formatSeconds } from '../../plan/failover-time.ts';
import type { Operation, Plan } from '../../plan/plan.ts';
import { joinWithAnd } from '../../text/phrases.ts';
import { shortenListOfServices } from './gain-and-cost/situation.ts';

/** Pacemaker waits this much longer than the timeout for an action that stays pending: the default of cluster-delay. */
const clusterDelayMs = 60_000;

const findLongestTimeoutMs = (operations: readonly Operation[]): number =>
  operations.reduce(
    (longest, { options }) => Math.max(longest, parseDurationMs(options['timeout'] ?? '20s')),
    0,
  );

const isEnabledMonitor = ({ name, options }: Operation): boolean =>
  name === 'monitor' && options['enabled'] !== 'false';

/** Returns for how long the managed units can hold up a failover, or null if the plan has none. */
export function describeDelaysByUnits(
  plan: Plan,
): Record<'action' | 'monitored' | 'crashLoop', string> | null {
  const units = getResourceLookupTables(plan).services.filter(({ agent }) => agent.startsWith('systemd:'));
  if (units.length === 0) return null;
  const operations = units.flatMap((unit) => unit.operations);
  const monitored = units.filter((unit) => unit.operations.some(isEnabledMonitor));
  return {
    action: formatSeconds(findLongestTimeoutMs(operations.filter(({ name }) => name !== 'monitor'))),
    monitored: joinWithAnd(shortenListOfServices(monitored.map(({ id }) => id))),
    crashLoop: formatSeconds(findLongestTimeoutMs(operations.filter(isEnabledMonitor)) + clusterDelayMs),
  };
}
