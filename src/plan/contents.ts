import { groupByKey } from '../collections/group-by-key.ts';
import type { Parameter } from '../companion/parameters.ts';
import { toCurrentAgentName } from '../earlier-releases/agent-names.ts';
import { agentsOptionOfOldPlans } from '../earlier-releases/stored-plans.ts';
import type { AgentProfile, Plan, PlanBody, PlanSecret, Primitive } from './plan.ts';
import { unwrapAgent } from './wrapped-agents.ts';

const lookupTableCache = new WeakMap<PlanBody, ReturnType<typeof buildResourceLookupTables>>();

/** Returns lookup tables and filtered lists of a plan's resources. The result is cached for each plan. */
export function getResourceLookupTables(plan: PlanBody): ReturnType<typeof buildResourceLookupTables> {
  const contents = lookupTableCache.get(plan) ?? buildResourceLookupTables(plan);
  lookupTableCache.set(plan, contents);
  return contents;
}

/**
 * Returns the set of resource agents that a plan uses: `standard` or `fast`. Plans written before kp2pcm 0.3.0 do not
 * record this, and count as `fast`.
 */
export function profileOf({ agents }: Pick<PlanBody, 'agents'>): AgentProfile {
  return agents === 'standard' || agents === 'fast' ? agents : agentsOptionOfOldPlans;
}

/** Returns the resources that run the user's services, as opposed to VIPs, checks and other helper resources. */
export function servicesOf(plan: PlanBody): readonly Primitive[] {
  return getResourceLookupTables(plan).services;
}

/** Returns the names of the resource agents and alert agents of kp2pcm that a plan uses, such as `track`. */
export function listOwnAgents(plan: PlanBody): string[] {
  const used = getResourceLookupTables(plan).primitives.flatMap(
    ({ agent }) => /^ocf:kp2pcm:(.+)/.exec(agent)?.[1] ?? [],
  );
  // Also collect the alert agents that kp2pcm installs, such as the one that sends mail. Alerts are not resources, so
  // the search through the resources does not find them.
  const alerts = plan.alerts.flatMap(({ path }) =>
    plan.files.some((file) => file.path === path) ? path.replace(/.*\/(?:kp2pcm-)?/, '') : [],
  );
  return [...new Set([...used, ...alerts])].sort();
}

/**
 * Returns the primitives of a group or clone in start order. For the ID of a primitive, returns just that primitive.
 */
export function listPrimitivesInGroupOrClone(plan: PlanBody, id: string): Primitive[] {
  const { byId, primitive } = getResourceLookupTables(plan);
  const resource = byId.get(id);
  const ids = resource?.kind === 'group' ? resource.members : [resource?.kind === 'clone' ? resource.of : id];
  return ids.flatMap((member) => primitive(member) ?? []);
}

function buildResourceLookupTables({ resources, instances, constraints }: PlanBody) {
  const primitives = resources.filter((resource) => resource.kind === 'primitive');
  const groups = resources.filter((resource) => resource.kind === 'group');
  const clones = resources.filter((resource) => resource.kind === 'clone');
  const byId = new Map(resources.map((resource) => [resource.id, resource]));
  const groupMemberIds = new Set(groups.flatMap(({ members }) => members));
  const nestedIds = new Set([...groupMemberIds, ...clones.map(({ of }) => of)]);
  const primitive = (id = '') => {
    const found = byId.get(id);
    return found?.kind === 'primitive' ? found : undefined;
  };
  return {
    primitives,
    groups,
    clones,
    byId,
    /** Returns the primitive with the given ID, or undefined if the ID belongs to a group or clone. */
    primitive,
    /** The top-level resources: groups, clones and standalone primitives. */
    outermost: resources.filter(({ id }) => !nestedIds.has(id)),
    services: primitives.filter(({ origin }) => /^(?:managed-|notified-)?service$/.test(origin.rule)),
    fenceDevices: primitives.filter(({ agent }) => agent.startsWith('stonith:')),
    /**
     * True if a resource group mounts a file system, so that the mount moves with the VIPs. A cloned file system does
     * not count, because it is mounted on several nodes at once.
     */
    hasMounts: primitives.some(
      ({ id, agent, attributes }) =>
        unwrapAgent(agent) === 'ocf:heartbeat:Filesystem' &&
        'directory' in attributes &&
        groupMemberIds.has(id),
    ),
    /**
     * The resource groups that have notify scripts. `agent` is the resource that runs those scripts when the group
     * starts or stops.
     */
    notifiers: groups.flatMap(({ id: group, members }) =>
      members.map(primitive).flatMap((member) => {
        const agent = member?.agent === 'ocf:kp2pcm:notify' && primitive(member.attributes['tell']);
        return agent ? [{ group, agent }] : [];
      }),
    ),
    /** The IDs of the resources with allow-migrate, which start on the new node before they stop on the old one. */
    migrating: new Set(resources.filter(({ meta }) => meta['allow-migrate'] === 'true').map(({ id }) => id)),
    addresses: instances.flatMap(({ addresses }) => addresses),
    /** The location constraints, grouped by resource ID. */
    locations: groupByKey(constraints, ({ resource }) => resource),
    /** Maps the name of a node attribute to the primitive resources that set this attribute. */
    setting: groupByKey(primitives, ({ attributes }) => attributes['name']),
  };
}

/**
 * Converts the parameters from kp2pcm.yaml into resource parameters, with a placeholder for each secret. migrate.sh
 * later passes the real secrets in a file, because any local user could read them on a command line.
 */
export function replaceSecretsWithPlaceholders(
  resource: string,
  parameters: readonly Parameter[],
): { readonly attributes: Readonly<Record<string, string>>; readonly secrets: readonly PlanSecret[] } {
  const secrets: PlanSecret[] = [];
  const pairs = parameters.map(({ name: parameter, value }): [string, string] => {
    if (typeof value === 'string') return [parameter, value];
    const placeholder = `@secret:${resource}:${parameter}@`;
    const source = value.kind === 'file' ? value.path : value.variable;
    secrets.push({ placeholder, resource, parameter, kind: value.kind, source });
    return [parameter, placeholder];
  });
  return { attributes: Object.fromEntries(pairs), secrets };
}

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

/** The title of the manual step for an NFS server that the user's scripts check or control. */
export const unmanagedNfsServerTitle = 'Decide whether the cluster should manage the NFS server';

export function hasUnmanagedNfsServer({ manualSteps }: Pick<Plan, 'manualSteps'>): boolean {
  return manualSteps.some(({ title }) => title === unmanagedNfsServerTitle);
}

/** True if a parameter of an agent of kp2pcm holds the command of a check or of a notify script. */
export const isCommandParameter = (name: string): boolean => /^(?:command|notify(?:_[a-z]+)?)$/.test(name);
