import { ableToMigrate, migratingAgent } from '../../plan/contents.ts';
import type { Order, Primitive, Resource } from '../../plan/plan.ts';
import type { MovingGroup } from '../model/moving-group.ts';

/**
 * Sets Pacemaker's allow-migrate on VIPs, virtual MAC interfaces, routes and policy rules, so that a planned move
 * causes no downtime. With allow-migrate, the new node adds a VIP shortly before the old node removes it.
 */
export function setAllowMigrateOnGroupMembers(
  resources: readonly Resource[],
  groups: readonly MovingGroup[],
): { readonly resources: Resource[]; readonly orders: Order[] } {
  const byId = new Map(resources.map((resource) => [resource.id, resource]));
  const updatedMembers = new Map<Resource, Resource>();
  const orders: Order[] = [];
  // Only resource groups that are translated with the option `--addresses migrating` get allow-migrate.
  for (const { id, form, following } of groups) {
    const group = byId.get(id);
    // Skip a resource group that must run with a promoted resource, such as a database primary.
    if (form !== 'migrating' || following || group?.kind !== 'group') continue;
    const members = group.members
      .map((member) => byId.get(member))
      .filter((one) => one?.kind === 'primitive');
    // Find the first resource in the group that does not support Pacemaker's migrate_to/migrate_from, such as nginx.
    // Only the resources before it get allow-migrate. The later ones depend on it, so they must stop when it stops.
    const firstNonMigrating = members.find((member) => !canResourceUseAllowMigrate(member));
    const migrating = firstNonMigrating ? members.slice(0, members.indexOf(firstNonMigrating)) : members;
    // The new node sends gratuitous ARP for the VIPs only after the group's last route or policy rule has been added.
    // Otherwise clients would reach the node before it has the routes to answer them.
    const lastRoute = migrating.findLast(({ agent }) => /:(?:ip-route|rule)$/.test(agent));
    for (const member of migrating) {
      const waitsForRoute = lastRoute && member.agent === migratingAgent;
      const attributes = { ...member.attributes, ...(waitsForRoute && { arp_after: lastRoute.id }) };
      updatedMembers.set(member, {
        ...member,
        attributes,
        meta: { ...member.meta, 'allow-migrate': 'true' },
      });
    }
    const [first, second] = migrating;
    if (first && second && firstNonMigrating && firstNonMigrating.agent !== 'ocf:kp2pcm:notify')
      orders.push(buildConstraintToStopServiceFirst(first, firstNonMigrating));
  }
  return { resources: resources.map((resource) => updatedMembers.get(resource) ?? resource), orders };
}

function canResourceUseAllowMigrate({ agent, attributes }: Primitive): boolean {
  // Exclude an IPv6 VIP that uses duplicate address detection. With Pacemaker's migrate_to/migrate_from, the new node
  // adds the VIP before the old node removes it, so the detection would reject the VIP as a duplicate.
  const usesDad = /(?:^| )[^ /]*:/.test(attributes['ip'] ?? '') && attributes['nodad'] === undefined;
  return ableToMigrate.test(agent) && !usesDad;
}

/**
 * Creates an order constraint: first stop the group's service, such as nginx, and only then move the VIPs. Pacemaker's
 * migrate_to/migrate_from adds a VIP on the new node before it removes the VIP from the old node. Without the
 * constraint, some VIPs would be on both nodes for as long as the service takes to stop, or forever if the stop fails.
 */
function buildConstraintToStopServiceFirst(firstVip: Primitive, service: Primitive): Order {
  return {
    id: `${firstVip.id}-leaves-after-${service.id}`,
    // Stop the service, such as nginx, on the old node before the group's first VIP moves away. The other VIPs wait
    // too, because Pacemaker moves them in order.
    first: service.id,
    second: firstVip.id,
    action: 'stop',
    // Make the constraint optional, so that it applies only when both the service and the VIPs are about to stop or
    // move. A mandatory constraint would stop the VIPs at every restart of the service.
    strength: 'Optional',
    symmetrical: false,
    origin: { ...firstVip.origin, why: `${firstVip.id} migrates only after ${service.id} has stopped` },
  };
}
