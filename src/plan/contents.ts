import { groupByKey } from '../collections/group-by-key.ts';
import type { AgentProfile, PlanBody, Primitive } from './plan.ts';
import { unwrapAgent } from './wrapped-agents.ts';

const lookupTableCache = new WeakMap<PlanBody, ReturnType<typeof buildResourceLookupTables>>();

/** Returns lookup tables and filtered lists of a plan's resources. The result is cached for each plan. */
export function getResourceLookupTables(plan: PlanBody): ReturnType<typeof buildResourceLookupTables> {
  return lookupTableCache.getOrInsertComputed(plan, buildResourceLookupTables);
}

/** Returns the set of resource agents that a plan uses. */
export const profileOf = ({ agents }: Pick<PlanBody, 'agents'>): AgentProfile => agents;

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

/** True if a parameter of an agent of kp2pcm holds the command of a check or of a notify script. */
export const isCommandParameter = (name: string): boolean => /^(?:command|notify(?:_[a-z]+)?)$/.test(name);

/** True if a VIP leaves its virtual MAC address at the cutover, to which the user of migrate.sh must agree. */
export const changesMacAddress = ({ instances }: PlanBody): boolean =>
  instances.some(({ addresses }) => addresses.some(({ leaves }) => leaves));

/** Returns the option of migrate.sh that this plan requires, after a space, or ''. */
export const formatRequiredOption = (plan: PlanBody): string =>
  changesMacAddress(plan) ? ' --accept-new-mac' : '';
