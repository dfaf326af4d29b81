import { ableToMigrate, migratingAgent } from '../../plan/contents.ts';
import type { Order, Primitive, Resource } from '../../plan/plan.ts';
import type { MovingGroup } from '../model/moving-group.ts';

/**
 * Marks what migrates: it is on the new node before it leaves the old one. What stands behind a member that cannot is stopped
 * with it, as are addresses that follow a database.
 */
export function withMigration(
  resources: readonly Resource[],
  groups: readonly MovingGroup[],
): { readonly resources: Resource[]; readonly orders: Order[] } {
  const byId = new Map(resources.map((resource) => [resource.id, resource]));
  const marked = new Map<Resource, Resource>();
  const orders: Order[] = [];
  for (const { id, form, following } of groups) {
    const group = byId.get(id);
    if (form !== 'migrating' || following || group?.kind !== 'group') continue;
    const members = group.members
      .map((member) => byId.get(member))
      .filter((one) => one?.kind === 'primitive');
    const behind = members.find((member) => !canMigrate(member));
    const migrating = behind ? members.slice(0, members.indexOf(behind)) : members;
    // Clients that come before the routes get no answer.
    const last = migrating.findLast(({ agent }) => /:(?:ip-route|rule)$/.test(agent));
    for (const member of migrating) {
      const waits = last && member.agent === migratingAgent;
      const attributes = { ...member.attributes, ...(waits && { arp_after: last.id }) };
      marked.set(member, { ...member, attributes, meta: { ...member.meta, 'allow-migrate': 'true' } });
    }
    const [first, second] = migrating;
    if (first && second && behind && behind.agent !== 'ocf:kp2pcm:notify')
      orders.push(waitsForStop(first, behind));
  }
  return { resources: resources.map((resource) => marked.get(resource) ?? resource), orders };
}

function canMigrate({ agent, attributes }: Primitive): boolean {
  // With duplicate address detection the new node would find an IPv6 address on the old one.
  const detects = /(?:^| )[^ /]*:/.test(attributes['ip'] ?? '') && attributes['nodad'] === undefined;
  return ableToMigrate.test(agent) && !detects;
}

/**
 * In a group only the member next to a stop waits for it with its migration. The others would be on both nodes as long as
 * that takes, and for ever if it fails. A mandatory order would stop them whenever a service restarts.
 */
function waitsForStop(first: Primitive, behind: Primitive): Order {
  return {
    id: `${first.id}-leaves-after-${behind.id}`,
    first: behind.id,
    second: first.id,
    action: 'stop',
    strength: 'Optional',
    symmetrical: false,
    origin: { ...first.origin, why: `${first.id} migrates only after ${behind.id} has stopped` },
  };
}
