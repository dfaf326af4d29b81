import { computeToleratedPauseMs, formatSeconds } from '../../../plan/failover-time.ts';
import type { Plan } from '../../../plan/plan.ts';
import { listRedisDatabases } from '../../../plan/restarted-redis.ts';
import { type Point, pointIf } from './point.ts';
import { stopsWithoutQuorum } from './situation.ts';

/** Says when a loss of quorum on all nodes restarts Redis. sbd resets such nodes with every policy. */
function describeRestartOfSwitch(plan: Plan): string {
  const { fencing, quorumPolicy } = plan.cluster;
  if (fencing === 'watchdog') return ' A restart of the switch can reset all nodes, which is a full stop.';
  if (!stopsWithoutQuorum(plan)) return '';
  return quorumPolicy === 'demote'
    ? ' That also happens if the primary is fenced after all nodes have lost quorum.'
    : ' A restart of the switch can cause a full stop.';
}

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
      `The support for Redis is experimental. After a full stop, or a restart without a current replica, ${effect}.${describeRestartOfSwitch(plan)} Consider Redis Sentinel instead.`,
    ),
    ...pointIf(
      fencing !== 'none',
      `fenced after ${pause}`,
      `A node that pauses for more than ${pause} is fenced.`,
    ),
  ];
}
