import { ableToMigrate, migratingAgent } from '../../plan/contents.ts';
import type { Order, Primitive, Resource } from '../../plan/plan.ts';
import type { MovingGroup } from '../model/moving-group.ts';

/**
 * Sets allow-migrate on the members of each resource group, so that they start on the new node before they stop on the
 * old node. A group that must run with a promoted resource, such as a database primary, is left unchanged.
 */
export function enableLiveMigration(
  resources: readonly Resource[],
  groups: readonly MovingGroup[],
): { readonly resources: Resource[]; readonly orders: Order[] } {
  const byId = new Map(resources.map((resource) => [resource.id, resource]));
  const updatedMembers = new Map<Resource, Resource>();
  const orders: Order[] = [];
  for (const { id, form, following } of groups) {
    const group = byId.get(id);
    if (form !== 'migrating' || following || group?.kind !== 'group') continue;
    const members = group.members
      .map((member) => byId.get(member))
      .filter((one) => one?.kind === 'primitive');
    // Find the first member that cannot migrate, such as nginx. Pacemaker must stop that member and all later ones, so
    // only the members before it get allow-migrate.
    const firstNonMigrating = members.find((member) => !supportsLiveMigration(member));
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
      orders.push(delayVipMigrationUntilServiceStops(first, firstNonMigrating));
  }
  return { resources: resources.map((resource) => updatedMembers.get(resource) ?? resource), orders };
}

function supportsLiveMigration({ agent, attributes }: Primitive): boolean {
  // An IPv6 VIP with duplicate address detection cannot migrate live. The new node would see that the old node still
  // has the address, and would refuse to use it.
  const usesDad = /(?:^| )[^ /]*:/.test(attributes['ip'] ?? '') && attributes['nodad'] === undefined;
  return ableToMigrate.test(agent) && !usesDad;
}

/**
 * Creates an order constraint that keeps the VIPs on the old node until the service in their resource group has
 * stopped. Otherwise some VIPs would be active on both nodes while the service is stopping.
 */
function delayVipMigrationUntilServiceStops(first: Primitive, firstNonMigrating: Primitive): Order {
  return {
    id: `${first.id}-leaves-after-${firstNonMigrating.id}`,
    // Make the group's first VIP stay until the group's service, such as nginx, has stopped. By default, only the
    // member directly before the service waits for that. The other VIPs would already be added on the new node, and
    // would stay active on both nodes forever if the service failed to stop.
    first: firstNonMigrating.id,
    second: first.id,
    action: 'stop',
    // The constraint is optional, because a mandatory one would stop the VIPs whenever the service restarts.
    strength: 'Optional',
    symmetrical: false,
    origin: { ...first.origin, why: `${first.id} migrates only after ${firstNonMigrating.id} has stopped` },
  };
}
