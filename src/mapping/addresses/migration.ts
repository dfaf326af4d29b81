import { ableToMigrate, migratingAgent } from '../../plan/contents.ts';
import type { Order, Primitive, Resource } from '../../plan/plan.ts';
import type { MovingGroup } from '../model/moving-group.ts';

/**
 * Sets allow-migrate on the resource group members that can start on the new node before they stop on the old node.
 * Members that come after a non-migrating member in the group do not get it, because Pacemaker stops them together with
 * that member. A group that follows a promoted resource does not get it either.
 */
export function enableLiveMigration(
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
    const behind = members.find((member) => !supportsLiveMigration(member));
    const migrating = behind ? members.slice(0, members.indexOf(behind)) : members;
    // The new node sends gratuitous ARP for the VIPs only after the group's last route or policy rule has been added.
    // Otherwise clients would reach the node before it has the routes to answer them.
    const last = migrating.findLast(({ agent }) => /:(?:ip-route|rule)$/.test(agent));
    for (const member of migrating) {
      const waits = last && member.agent === migratingAgent;
      const attributes = { ...member.attributes, ...(waits && { arp_after: last.id }) };
      marked.set(member, { ...member, attributes, meta: { ...member.meta, 'allow-migrate': 'true' } });
    }
    const [first, second] = migrating;
    if (first && second && behind && behind.agent !== 'ocf:kp2pcm:notify')
      orders.push(delayVipMigrationUntilServiceStops(first, behind));
  }
  return { resources: resources.map((resource) => marked.get(resource) ?? resource), orders };
}

function supportsLiveMigration({ agent, attributes }: Primitive): boolean {
  // With duplicate address detection, the new node would find the IPv6 VIP on the old node and reject it.
  const detects = /(?:^| )[^ /]*:/.test(attributes['ip'] ?? '') && attributes['nodad'] === undefined;
  return ableToMigrate.test(agent) && !detects;
}

/**
 * Creates an order constraint: a resource group's VIPs migrate only after its non-migrating members, such as a service,
 * have stopped.
 * Without the constraint, Pacemaker delays only the last migrating member of the group. The other VIPs would be active
 * on both nodes until the service has stopped, and forever if the stop fails.
 * The constraint is optional, because a mandatory one would stop the VIPs whenever the service restarts.
 */
function delayVipMigrationUntilServiceStops(first: Primitive, behind: Primitive): Order {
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
