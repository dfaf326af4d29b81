// This file has the faults of a database server itself, and how long its clients cannot write in each. The faults of a
// node or of a check are in failover-events.ts.

import { getResourceLookupTables } from './contents.ts';
import { parseDurationMs } from './detection-time.ts';
import type { Followed, PlanBody } from './plan.ts';
import { findPromotionTime } from './promotion-time.ts';
import { isDatabaseWrapper } from './wrapped-agents.ts';

/** A server that neither answers nor makes progress for this long has failed. It is the timeout of the monitors. */
export const hangLimitS = 120;

export interface DatabaseEvent {
  readonly title: string;
  /** The longest time without writes, if a replica is current. */
  readonly downtimeMs: number;
}

/** Returns nothing for a clone that does not run through the wrapper of PostgreSQL or Redis. */
export function estimateDatabaseEvents(plan: PlanBody, { group, resource }: Followed): DatabaseEvent[] {
  const { byId, primitive } = getResourceLookupTables(plan);
  const clone = byId.get(resource);
  const time = findPromotionTime(plan, group);
  const server = clone?.kind === 'clone' ? primitive(clone.of) : undefined;
  const monitor = server?.operations.find(({ name }) => name === 'monitor');
  if (!time || !monitor || !isDatabaseWrapper(server?.agent ?? '')) return [];
  const [intervalMs = 0, timeoutMs = 0] = ['interval', 'timeout'].map((name) =>
    parseDurationMs(monitor.options[name] ?? '0'),
  );
  const crashMs = intervalMs + time.afterCrashMs;
  return [
    { title: 'The server is overloaded, but passes your checks', downtimeMs: 0 },
    { title: 'The server process crashes', downtimeMs: crashMs },
    // Redis survives a full disk, and must refuse the writes at two monitors in a row.
    { title: 'The disk of the primary is full', downtimeMs: intervalMs + crashMs },
    // The first monitor begins the count, and the last one finds it exceeded. Each waits some seconds for an answer.
    {
      title: 'The server stops answering (less if a check notices that)',
      downtimeMs: timeoutMs + 3 * intervalMs + crashMs,
    },
  ];
}
