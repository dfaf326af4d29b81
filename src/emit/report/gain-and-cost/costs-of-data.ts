import { computeToleratedPauseMs, formatSeconds } from '../../../plan/failover-time.ts';
import type { Plan } from '../../../plan/plan.ts';
import { listRedisDatabases } from '../../../plan/restarted-redis.ts';
import { type Point, pointIf } from './point.ts';

/** Lists the outages that the cluster accepts to protect data. */
export function listCostsOfProtectingData(plan: Plan): Point[] {
  const { fencing, tokenMs, tokenHoldMs } = plan.cluster;
  const pause = formatSeconds(Math.floor(computeToleratedPauseMs(tokenMs, tokenHoldMs) / 100) * 100);
  const databases = listRedisDatabases(plan);
  const effect = databases.some(({ waitsForPerson }) => waitsForPerson)
    ? 'it stays down until you run a command'
    : 'it can return with old data';
  return [
    ...pointIf(
      databases.length > 0,
      'Redis is experimental',
      `The support for Redis is experimental. After a full stop, or a restart without a current replica, ${effect}. Consider Redis Sentinel instead.`,
    ),
    ...pointIf(
      fencing !== 'none',
      `fenced after ${pause}`,
      `A node that pauses for more than ${pause} is fenced.`,
    ),
  ];
}
