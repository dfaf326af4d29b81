import { groupByKey } from '../../../collections/group-by-key.ts';
import { getResourceLookupTables } from '../../../plan/contents.ts';
import { hasRedundantCorosyncLinks } from '../../../plan/downtime-by-event.ts';
import type { Plan, PlanInstance } from '../../../plan/plan.ts';

/**
 * True if Corosync can keep contact with a node that has lost the network of a VIP, and no check notices that loss.
 * Keepalived failed over then, because the adverts of that node no longer arrived.
 */
export function canVipStayOnCutOffNode(plan: Plan): boolean {
  const { unlinkedInterfaces = [] } = plan.cluster;
  const listVrrpInterfaces = indexVrrpInterfaces(plan);
  return plan.instances.some(
    (instance) =>
      instance.nodes.length > 1 &&
      !hasPingCheck(plan, instance) &&
      instance.nodes.some(({ node }) => {
        // A sync group on several networks stayed where it was, because its other instances still got adverts.
        const [network, ...others] = listVrrpInterfaces(instance, node);
        if (network === undefined || others.length > 0) return false;
        const hasVip = instance.addresses.some(({ interfaces }) => interfaces[node] === network);
        return hasVip && (hasRedundantCorosyncLinks(plan) || unlinkedInterfaces.includes(network));
      }),
  );
}

/** Returns a function that lists the interfaces on which the instances of a group send their adverts on a node. */
function indexVrrpInterfaces({
  assumedSettings = [],
}: Plan): (group: PlanInstance, node: string) => Set<string> {
  const settings = assumedSettings.flatMap(({ setting, node }) => {
    const [, instance, name] = /^vrrp_instance (\S+) > interface (\S+)/.exec(setting) ?? [];
    return instance === undefined || name === undefined ? [] : { instance, name, node };
  });
  const byInstance = groupByKey(settings, ({ instance }) => instance);
  return ({ instances }, node) =>
    new Set(
      instances
        .flatMap((instance) => byInstance.get(instance) ?? [])
        .flatMap(({ name, node: owner = node }) => (owner === node ? name : [])),
    );
}

/** Matches ping as a program, but not as the argument in `redis-cli ping`. */
const pingCommand = /(?:^|bin\/|['(;&|]\s*)(?:ar|f)?ping6?\s/;

/** With nopreempt, a weight moves nothing. */
function hasPingCheck(plan: Plan, { group, preempts }: PlanInstance): boolean {
  const { locations, setting } = getResourceLookupTables(plan);
  return (locations.get(group) ?? []).some(
    (rule) =>
      rule.kind === 'rule' &&
      (preempts || rule.score === '-INFINITY') &&
      setting
        .get(rule.attribute)
        ?.some(
          ({ agent, attributes: { command = '' } }) =>
            agent === 'ocf:pacemaker:ping' || pingCommand.test(command),
        ),
  );
}
