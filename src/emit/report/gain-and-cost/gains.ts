import { getResourceLookupTables } from '../../../plan/contents.ts';
import { estimateDowntimeByEvent } from '../../../plan/downtime-by-event.ts';
import { formatSeconds } from '../../../plan/failover-time.ts';
import type { Plan } from '../../../plan/plan.ts';
import { listProtectionsFromSplitBrain } from '../../../plan/protection.ts';
import { findWarnings } from '../../../plan/warnings.ts';
import { joinWithAnd } from '../../../text/phrases.ts';
import { formatDowntime } from '../downtime.ts';
import { negligibleMs, type Point, pointIf } from './point.ts';
import { hasDataBeyondFencing } from './risks.ts';
import { findCheckOfPrimary, hasCheckOfGalera } from './situation.ts';

const maxNamedServices = 4;

/** Lists what this cluster can do and Keepalived could not. Each of these can be a reason to migrate. */
export function listNewAbilities(plan: Plan): Point[] {
  const { cluster, followed = [] } = plan;
  const { services, hasMounts } = getResourceLookupTables(plan);
  const isFenced = cluster.fencing !== 'none';
  const ids = services.map(({ id }) => id);
  const names =
    ids.length > maxNamedServices ? `${ids.length} services and other resources` : joinWithAnd(ids);
  const hasOneOwner = findCheckOfPrimary(plan) !== undefined;
  const unlessGalera = hasCheckOfGalera(plan)
    ? ', but only if the Galera servers still reached each other'
    : '';
  const fencing = 'node that hangs or loses contact is fenced before another node takes over.';
  const order = hasMounts
    ? ' It unmounts a disk on the old node before it mounts the disk on the new one.'
    : '';
  return [
    ...pointIf(
      isFenced,
      'fencing',
      isFenced && hasDataBeyondFencing(plan)
        ? `A ${fencing} That protects the VIPs, but it does not remove the risk to the data above.`
        : `${hasOneOwner ? 'A' : 'No split brain: a'} ${fencing}`,
    ),
    ...pointIf(
      !isFenced && !hasOneOwner && listProtectionsFromSplitBrain(plan).length > 0,
      'quorum',
      `If the nodes lose contact, only one side keeps the VIPs. With Keepalived, both did${unlessGalera}. ` +
        'Without fencing, a hanging node can still keep them.',
      'quorum',
    ),
    ...pointIf(
      ids.length > 0,
      'managed services',
      `Pacemaker starts and monitors ${names}, and recovers from a failure without your scripts.${order}`,
    ),
    ...pointIf(
      followed.length > 0 && followed.every(({ roleScripts }) => !roleScripts),
      'VIP follows the primary',
      'The VIPs follow the primary copy of the data, so they cannot end up on a replica.',
    ),
  ];
}

/** Lists the improvements that do not justify a migration by themselves. */
export function listSmallGains(plan: Plan): Point[] {
  const events = estimateDowntimeByEvent(plan);
  const stop = events?.stop;
  const speeds =
    // The estimates leave out the time that a promotion takes, and the slow start of IPv6 VIPs with an old IPaddr2.
    events &&
    stop?.movesVips &&
    !plan.followed &&
    !findCheckOfPrimary(plan) &&
    findWarnings(plan, 'KP394').length === 0
      ? [
          ...pointIf(
            stop.pacemakerMs + negligibleMs <= stop.keepalivedMs,
            'shorter downtime at a stop',
            `The downtime at a planned stop falls from ${formatDowntime(stop.keepalivedMs)} to ${formatDowntime(stop.pacemakerMs)}.`,
          ),
          ...pointIf(
            events.failedWeightedCheck.movesVips &&
              events.failedWeightedCheck.pacemakerMs + 1000 < events.death.keepalivedMs,
            'faster reaction to checks',
            'After a check with a weight has failed, the VIPs are on the other node up to ' +
              `${formatSeconds(events.death.keepalivedMs - events.failedWeightedCheck.pacemakerMs)} sooner.`,
          ),
        ]
      : [];
  return [
    ...speeds,
    {
      label: 'one status',
      text: '`pcs` shows and controls all nodes from any of them, with standby and maintenance mode.',
    },
  ];
}
