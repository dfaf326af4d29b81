import { ableToMigrate, migratingAgent } from '../../plan/contents.ts';
import type { Order, Primitive, Resource } from '../../plan/plan.ts';
import type { MovingGroup } from '../model/moving-group.ts';

/**
 * Sets allow-migrate on the resource group members that can start on the new node before they stop on the old node.
 * If one member cannot migrate, all later members cannot either, because Pacemaker stops them with it. VIPs that follow
 * a promoted resource do not migrate.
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
    // The gratuitous ARP for the VIPs waits until the group's last route or policy rule has been added. Clients that
    // arrived earlier would get no answer.
    const last = migrating.findLast(({ agent }) => /:(?:ip-route|rule)$/.test(agent));
    for (const member of migrating) {
      const waits = last && member.agent === migratingAgent;
      const attributes = { ...member.attributes, ...(waits && { arp_after: last.id }) };
      marked.set(member, { ...member, attributes, meta: { ...member.meta, 'allow-migrate': 'true' } });
    }
    const [first, second] = migrating;
    if (first && second && behind && behind.agent !== 'ocf:kp2pcm:notify')
      orders.push(orderMigrationAfterStop(first, behind));
  }
  return { resources: resources.map((resource) => marked.get(resource) ?? resource), orders };
}

function supportsLiveMigration({ agent, attributes }: Primitive): boolean {
  // With duplicate address detection, the new node would find the IPv6 VIP on the old node and reject it.
  const detects = /(?:^| )[^ /]*:/.test(attributes['ip'] ?? '') && attributes['nodad'] === undefined;
  return ableToMigrate.test(agent) && !detects;
}

/**
 * Creates an order constraint that makes a resource group's live migration wait until its non-migrating members have
 * stopped.
 * Pacemaker itself delays only the last migrating member. The earlier VIPs would be active on both nodes during the
 * stop, and forever if the stop fails.
 * The constraint is optional, because a mandatory one would stop the VIPs whenever a service restarts.
 */
function orderMigrationAfterStop(first: Primitive, behind: Primitive): Order {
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
