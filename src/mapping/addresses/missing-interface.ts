// Keeps a group from starting on a node that lacks a tracked interface.
import { groupByKey } from '../../collections/group-by-key.ts';
import type { Order } from '../../plan/plan.ts';
import { describeOriginOfClusterElement } from '../contribution.ts';
import type { MovingGroup } from '../model/moving-group.ts';
import { createOptionalOrderConstraint } from '../ordering.ts';
import { type PlacementContext, type Rule, waitsForThirdMachine } from '../rule.ts';

const name = 'link-before-vip';

export const linkBeforeVip: Rule<PlacementContext> = {
  name,
  sentence:
    'a resource group starts after the link monitors of its VIPs, so that it does not try a node that lacks an interface',
  translateToPacemaker(context) {
    const linksByGroup = findLinksThatBanGroups(context);
    // A service that starts after a group would close a cycle with an order of the stops.
    const isChained = context.services.all.some(
      ({ place }) => place.kind === 'clone' && place.after.length > 0,
    );
    const orders = context.groups.flatMap((group) =>
      listInterfacesOfVips(group).flatMap((link) =>
        (linksByGroup.get(group.id)?.get(link) ?? []).map(({ monitor }) => ({
          ...startGroupAfterLinkMonitor(group.id, `${monitor}-clone`, link),
          // ethmonitor deletes its attribute when it stops. During a move, that costs another transition-delay.
          symmetrical: group.profile === 'standard' && waitsForThirdMachine(context) && !isChained,
        })),
      ),
    );
    return { orders };
  },
};

/** For each group, maps the interfaces whose failure bans it from a node to the monitors of these interfaces. */
export function findLinksThatBanGroups({ checks, constraints }: PlacementContext) {
  const monitors = groupByKey(
    checks.links.flatMap(({ name: link, variants }) =>
      variants.map(({ id, attribute }) => ({ link, monitor: id, attribute })),
    ),
    ({ attribute }) => attribute,
  );
  const bans = constraints.flatMap((rule) =>
    rule.kind === 'rule' && rule.score === '-INFINITY' ? rule : [],
  );
  return new Map(
    [...groupByKey(bans, ({ resource }) => resource)].map(([group, rules]) => {
      const found = new Set(rules.flatMap(({ attribute }) => monitors.get(attribute) ?? []));
      return [group, groupByKey([...found], ({ link }) => link)];
    }),
  );
}

function listInterfacesOfVips({ addresses, vmacs }: MovingGroup): string[] {
  const byNode = [...addresses.map(({ interfaces }) => interfaces), ...vmacs.map(({ bases }) => bases)];
  return [...new Set(byNode.flatMap((names) => Object.values(names)))].sort();
}

/**
 * A link monitor reports its first result while it starts. The order is optional, because a stopped link monitor must
 * not stop the VIPs.
 */
function startGroupAfterLinkMonitor(group: string, monitor: string, link: string): Order {
  const why = `when nodes boot, ${group} waits for the link monitor, so that it does not start on a node without ${link}`;
  const origin = describeOriginOfClusterElement(name, 'equivalent', why, []);
  return createOptionalOrderConstraint(monitor, group, origin);
}
