import { type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import type { Companion } from '../../companion/companion.ts';
import { companionFindings } from '../../companion/findings.ts';
import type { Parameter } from '../../companion/parameters.ts';
import type { Service } from '../../companion/service-shape.ts';
import type { MovingGroup } from '../addresses/moving-group.ts';
import { circlesIn } from './circles.ts';
import { fsidsTwice } from './nfs-exports.ts';
import { systemdUnit } from './unit-names.ts';
import { usedTwice } from './used-twice.ts';

/** Services of the companion file that the cluster cannot run as written. */
export function checkServices({ services }: Companion, groups: readonly MovingGroup[]): Diagnostic[] {
  const used = usedTwice(services, groups);
  return [
    ...used,
    // Two NFS servers are refused anyway, and both number their exports from 1.
    ...(used.length === 0 ? fsidsTwice(services) : []),
    ...waitingInCircles(services),
    ...services.flatMap(refusedAgent),
  ];
}

/** The scheduler calls such a transition invalid, and starts none of them (Pacemaker 2.1.5). */
function waitingInCircles(services: readonly Service[]): Diagnostic[] {
  const waits = new Map(
    services.map(({ name, place }) => [name.value, place.kind === 'clone' ? place.after : []]),
  );
  return circlesIn(waits).map((circle) => {
    const names = circle.map(({ value }) => value);
    return report(companionFindings.waitsInCircle, {
      summary:
        names.length === 1
          ? `${names[0]} starts after itself`
          : `services start after each other in a circle: ${[names.at(-1), ...names].join(' after ')}`,
      detail: 'None of them would ever start.',
      at: circle[0]?.at,
      notes: circle.slice(1).map(({ value, at }) => ({ text: `after ${value}`, at })),
      help: 'remove one of these entries',
    });
  });
}

/**
 * Agents that need promotion: their metadata has the action promote (resource-agents 4.12,
 * Pacemaker 2.1.5); drbd and pgsqlms are from other projects, and their documentation says the same.
 */
const promoted =
  /^ocf:(?:linbit:drbd|pacemaker:Stateful|heartbeat:(?:drbd|galera|mariadb|redis|mpathpersist|sg_persist|rabbitmq-server-ha|conntrackd|Stateful|pgsqlms))$/;

/** Those that also run without replication, and the parameters that enable it. */
function replicates(agent: string, { name, value }: Parameter): boolean {
  return (
    (agent === 'ocf:heartbeat:pgsql' && name === 'rep_mode' && (value === 'sync' || value === 'async')) ||
    (agent === 'ocf:heartbeat:mysql' && (name === 'replication_user' || name === 'replication_passwd'))
  );
}

function refusedAgent({ what, parameters }: Service): Diagnostic | [] {
  if (what.kind !== 'agent') return [];
  const { value: agent, at } = what.agent;
  const [first] = parameters;
  if (systemdUnit(agent) !== undefined && first)
    return report(companionFindings.unitHasParameters, {
      summary: `${agent} takes no parameters, so ${first.name} is not possible`,
      at: first.at,
      help: 'write it into the unit or a drop-in for it on every node, or use an ocf agent that has such a parameter',
    });
  if (!promoted.test(agent) && !parameters.some((parameter) => replicates(agent, parameter))) return [];
  const name = agent.replace(/^.*:/, '');
  return report(companionFindings.needsPromotion, {
    summary: `${agent} must be promoted, which kp2pcm does not do`,
    detail: 'As a member of a group or a plain clone it would start and never be promoted.',
    at,
    help: `make it in the cluster before the migration (pcs resource create ${name} ${agent} … promotable), and let the instance follow it: \`follows: ${name}-clone\` under \`instances\`; what needs its data is added manually`,
  });
}
