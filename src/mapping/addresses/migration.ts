import type { Primitive, Resource } from '../../plan/plan.ts';
import { ableToMigrate, migratingAgent } from '../../plan/vip-agents.ts';
import type { MovingGroup } from '../model/moving-group.ts';

/**
 * Sets Pacemaker's allow-migrate on VIPs, virtual MAC interfaces, routes and policy rules, so that a planned move
 * causes no downtime. With allow-migrate, the new node adds a VIP shortly before the old node removes it.
 */
export function setAllowMigrateOnGroupMembers(
  resources: readonly Resource[],
  groups: readonly MovingGroup[],
): Resource[] {
  const byId = new Map(resources.map((resource) => [resource.id, resource]));
  const updatedMembers = new Map<Resource, Resource>();
  for (const { id, profile, following } of groups) {
    const group = byId.get(id);
    // Skip a resource group that must run with a promoted resource, such as a database primary.
    if (profile !== 'fast' || following || group?.kind !== 'group') continue;
    const members = group.members
      .map((member) => byId.get(member))
      .filter((one) => one?.kind === 'primitive');
    const migrating = selectMigratingMembers(members);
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
  }
  return resources.map((resource) => updatedMembers.get(resource) ?? resource);
}

/**
 * Selects the members that get allow-migrate. A member that does not support migrate_to/migrate_from, such as nginx,
 * must stop before the VIPs move, and so must all members after it.
 *
 * Pacemaker lets only the neighbouring member wait for that stop. An earlier VIP would be on both nodes for as long as
 * the service takes to stop, or forever if the stop fails. pcs refuses an order constraint within a group, so only the
 * first member migrates in such a group. The notify resource is an exception, because it stops at once and never fails.
 */
function selectMigratingMembers(members: readonly Primitive[]): readonly Primitive[] {
  const count = members.findIndex((member) => !canResourceUseAllowMigrate(member));
  if (count < 0) return members;
  return members.slice(0, members[count]?.agent === 'ocf:kp2pcm:notify' ? count : Math.min(count, 1));
}

function canResourceUseAllowMigrate({ agent, attributes }: Primitive): boolean {
  // Exclude an IPv6 VIP that uses duplicate address detection. With Pacemaker's migrate_to/migrate_from, the new node
  // adds the VIP before the old node removes it, so the detection would reject the VIP as a duplicate.
  const usesDad = /(?:^| )[^ /]*:/.test(attributes['ip'] ?? '') && attributes['nodad'] === undefined;
  return ableToMigrate.test(agent) && !usesDad;
}
