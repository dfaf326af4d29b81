import { getResourceLookupTables } from '../../plan/contents.ts';
import { parseDurationMs } from '../../plan/detection-time.ts';
import { formatSeconds } from '../../plan/failover-time.ts';
import type { Operation, Plan, Primitive } from '../../plan/plan.ts';
import { joinWithAnd } from '../../text/phrases.ts';
import { shortenListOfServices } from './gain-and-cost/situation.ts';

/** Pacemaker waits this much longer than the timeout for an action that stays pending. */
const readClusterDelayMs = ({ properties }: Plan): number =>
  parseDurationMs(properties.find(({ name }) => name === 'cluster-delay')?.value ?? '60s');

const findLongestTimeoutMs = (operations: readonly Operation[]): number =>
  operations.reduce(
    (longest, { options }) => Math.max(longest, parseDurationMs(options['timeout'] ?? '20s')),
    0,
  );

const formatNames = (units: readonly Primitive[]): string =>
  joinWithAnd(shortenListOfServices(units.map(({ id }) => id)));

const listUnits = (plan: Plan): Primitive[] =>
  getResourceLookupTables(plan).services.filter(({ agent }) => agent.startsWith('systemd:'));

/**
 * The monitor of a unit that systemd keeps restarting stays pending, and the next transition waits for it.
 * Since Pacemaker 3.0.1, the executor ends that wait at the monitor's timeout, without cluster-delay.
 * With op_no_wait, it would not wait, but Pacemaker would overlook a failure that the monitor reports in that transition.
 */
export function estimateCrashLoopDelayMs(plan: Plan): number {
  const monitors = listUnits(plan).flatMap((unit) =>
    unit.operations.filter(({ name }) => name === 'monitor'),
  );
  return monitors.length === 0 ? 0 : findLongestTimeoutMs(monitors) + readClusterDelayMs(plan);
}

/** Returns for how long the managed units can hold up a failover, or null if the plan has none. */
export function describeDelaysByUnits(
  plan: Plan,
): Record<'action' | 'units' | 'crashLoop' | 'monitor' | 'followers' | 'stopOfFollowers', string> | null {
  const units = listUnits(plan);
  if (units.length === 0) return null;
  const operations = units.flatMap((unit) => unit.operations);
  const cloned = new Set(getResourceLookupTables(plan).clones.map((clone) => clone.of));
  const followers = units.filter(({ id }) => !cloned.has(id));
  const stops = followers.flatMap((unit) => unit.operations.filter(({ name }) => name === 'stop'));
  const crashLoopMs = estimateCrashLoopDelayMs(plan);
  return {
    action: formatSeconds(findLongestTimeoutMs(operations.filter(({ name }) => name !== 'monitor'))),
    units: formatNames(units),
    followers: formatNames(followers),
    stopOfFollowers: formatSeconds(findLongestTimeoutMs(stops)),
    crashLoop: formatSeconds(crashLoopMs),
    monitor: formatSeconds(Math.max(0, crashLoopMs - readClusterDelayMs(plan))),
  };
}
