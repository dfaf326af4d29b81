import { toCurrentAgentName } from '../earlier-releases/agent-names.ts';
import { getResourceLookupTables, profileOf } from './contents.ts';
import type { Plan } from './plan.ts';
import { unwrapAgent } from './wrapped-agents.ts';

/**
 * The ways in which the VIPs of a group become resources.
 * - `migrating`: all VIPs share one resource, which starts on the new node before it stops on the old one.
 * - `single`: each VIP has its own resource, which uses the distribution's agent if possible.
 * - `list`: all VIPs share one resource, which stops on the old node before it starts on the new one.
 */
export const addressForms = ['migrating', 'single', 'list'] as const;
export type AddressForm = (typeof addressForms)[number];

/**
 * True if the given value of `--addresses` (`list` or `migrating`) puts all VIPs of a resource group into one resource.
 * These values require `--agents fast`, because only kp2pcm's own resource agents can manage several VIPs at once.
 */
export function doVipsShareOneResource(addressesOption: AddressForm): boolean {
  return addressesOption !== 'single';
}

/**
 * The resource agent that moves VIPs without downtime. It starts them on the new node before it stops them on the old
 * node.
 */
export const migratingAgent = 'ocf:kp2pcm:vip';
export const listAgent = 'ocf:kp2pcm:addresses';

const addressFormByAgent: Readonly<Record<string, AddressForm>> = {
  [migratingAgent]: 'migrating',
  [listAgent]: 'list',
  'ocf:heartbeat:IPaddr2': 'single',
  'ocf:kp2pcm:address': 'single',
  // Route resources are listed too, because a VRRP instance may have routes but no VIPs.
  'ocf:heartbeat:Route': 'single',
};

/** Matches the kp2pcm agents that support the actions migrate_to and migrate_from. */
export const ableToMigrate = /^ocf:kp2pcm:(?:vip|address|addresses|vmac|ip-route|rule)$/;

/**
 * Returns the value of the option `--addresses` for each resource group of an existing plan. The value is inferred from
 * the group's resource agents. For example, IPaddr2 means `single`, which is one resource per VIP. A group with no
 * recognised agent is left out.
 */
export function addressFormsOf(plan: Plan): ReadonlyMap<string, AddressForm> {
  const { resources } = plan;
  if (profileOf(plan) === 'standard') return new Map(plan.instances.map(({ group }) => [group, 'single']));
  const byId = new Map(
    getResourceLookupTables(plan).primitives.map(({ id, agent }) => [
      id,
      addressFormByAgent[unwrapAgent(toCurrentAgentName(agent))],
    ]),
  );
  return new Map(
    resources.flatMap((resource) => {
      const memberForms = resource.kind === 'group' ? resource.members.map((id) => byId.get(id)) : [];
      const form =
        memberForms.find((found) => found === 'list') ?? memberForms.find((found) => found !== undefined);
      return form === undefined ? [] : [[resource.id, form]];
    }),
  );
}
