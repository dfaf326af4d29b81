import { getResourceLookupTables } from '../../plan/contents.ts';
import { parseDurationMs } from '../../plan/detection-time.ts';
import { formatSeconds } from '../../plan/failover-time.ts';
import type { Operation, Plan, Primitive } from '../../plan/plan.ts';
import { joinWithAnd } from '../../text/phrases.ts';
import { shortenListOfServices } from './gain-and-cost/situation.ts';

/** Pacemaker waits this much longer than the timeout for an action that stays pending: the default of cluster-delay. */
const clusterDelayMs = 60_000;

const findLongestTimeoutMs = (operations: readonly Operation[]): number =>
  operations.reduce(
    (longest, { options }) => Math.max(longest, parseDurationMs(options['timeout'] ?? '20s')),
    0,
  );

const formatNames = (units: readonly Primitive[]): string =>
  joinWithAnd(shortenListOfServices(units.map(({ id }) => id)));

/** Returns for how long the managed units can hold up a failover, or null if the plan has none. */
export function describeDelaysByUnits(
  plan: Plan,
): Record<'action' | 'units' | 'crashLoop' | 'followers' | 'stopOfFollowers', string> | null {
  const { services, clones } = getResourceLookupTables(plan);
  const units = services.filter(({ agent }) => agent.startsWith('systemd:'));
  if (units.length === 0) return null;
  const operations = units.flatMap((unit) => unit.operations);
  const cloned = new Set(clones.map((clone) => clone.of));
  const followers = units.filter(({ id }) => !cloned.has(id));
  const stops = followers.flatMap((unit) => unit.operations.filter(({ name }) => name === 'stop'));
  return {
    action: formatSeconds(findLongestTimeoutMs(operations.filter(({ name }) => name !== 'monitor'))),
    units: formatNames(units),
    followers: formatNames(followers),
    stopOfFollowers: formatSeconds(findLongestTimeoutMs(stops)),
    crashLoop: formatSeconds(
      findLongestTimeoutMs(operations.filter(({ name }) => name === 'monitor')) + clusterDelayMs,
    ),
  };
}
