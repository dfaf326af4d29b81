import { groupedBy } from '../../grammar/source/grouped.ts';
import type { Parameter } from '../companion/parameters.ts';
import type { AgentProfile, Plan, PlanBody, PlanSecret, Primitive } from './plan.ts';

const known = new WeakMap<PlanBody, ReturnType<typeof findContents>>();

/** What a plan contains, for the modules that write it as text: computed once for each plan. */
export function contentsOf(plan: PlanBody): ReturnType<typeof findContents> {
  const contents = known.get(plan) ?? findContents(plan);
  known.set(plan, contents);
  return contents;
}

/** Plans of releases before 0.3.0 name no profile. */
export function profileOf({ agents }: Pick<PlanBody, 'agents'>): AgentProfile {
  return agents === 'standard' ? 'standard' : 'fast';
}

/** What runs for clients; all else runs for the cluster. */
export function servicesOf(plan: PlanBody): readonly Primitive[] {
  return contentsOf(plan).services;
}

/** What is in a group or a clone, in the order in which it starts; of a primitive, itself. */
export function primitivesIn(plan: PlanBody, id: string): Primitive[] {
  const { byId, primitive } = contentsOf(plan);
  const resource = byId.get(id);
  const ids = resource?.kind === 'group' ? resource.members : [resource?.kind === 'clone' ? resource.of : id];
  return ids.flatMap((member) => primitive(member) ?? []);
}

function findContents({ resources, instances, constraints }: PlanBody) {
  const primitives = resources.filter((resource) => resource.kind === 'primitive');
  const groups = resources.filter((resource) => resource.kind === 'group');
  const clones = resources.filter((resource) => resource.kind === 'clone');
  const byId = new Map(resources.map((resource) => [resource.id, resource]));
  const moving = new Set(groups.flatMap(({ members }) => members));
  const inside = new Set([...moving, ...clones.map(({ of }) => of)]);
  const primitive = (id = '') => {
    const found = byId.get(id);
    return found?.kind === 'primitive' ? found : undefined;
  };
  return {
    primitives,
    groups,
    clones,
    byId,
    /** By its id; nothing for another kind of resource. */
    primitive,
    /** Resources that are not inside another one. */
    outermost: resources.filter(({ id }) => !inside.has(id)),
    services: primitives.filter(({ origin }) => /^(?:managed-|notified-)?service$/.test(origin.rule)),
    fenceDevices: primitives.filter(({ agent }) => agent.startsWith('stonith:')),
    /** Whether a directory is mounted only where its group runs; those of a clone are mounted on several nodes. */
    hasMounts: primitives.some(
      ({ id, agent, attributes }) =>
        agent === 'ocf:heartbeat:Filesystem' && 'directory' in attributes && moving.has(id),
    ),
    /** Groups that tell when they start and stop, each with the agent that they tell, which has the notify scripts. */
    notifiers: groups.flatMap(({ id: group, members }) =>
      members.map(primitive).flatMap((member) => {
        const agent = member?.agent === 'ocf:kp2pcm:notify' && primitive(member.attributes['tell']);
        return agent ? [{ group, agent }] : [];
      }),
    ),
    /** The resources that are on the new node before they leave the old one. */
    migrating: new Set(resources.filter(({ meta }) => meta['allow-migrate'] === 'true').map(({ id }) => id)),
    addresses: instances.flatMap(({ addresses }) => addresses),
    /** Location constraints by their resource. */
    locations: groupedBy(constraints, ({ resource }) => resource),
    /** Agents by the node attribute that they set. */
    setting: groupedBy(primitives, ({ attributes }) => attributes['name']),
  };
}

/**
 * The parameters of a resource. In the plan and in every generated file, a placeholder replaces each secret.
 * The script writes the secret into the configuration at the last moment, in a file: on a command line every user of the
 * machine could read it.
 */
export function attributesOf(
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
 * How the addresses of a group are run. `migrating`: all share one resource, which is on the new node before it leaves the old
 * one. Up to 0.2.0 they were stopped and then started: each had a resource of its own (`single`), of the distribution's
 * agent where that suffices, or all shared one (`list`).
 */
export const addressForms = ['migrating', 'single', 'list'] as const;
export type AddressForm = (typeof addressForms)[number];

/** Only an agent of kp2pcm can hold several VIPs in one resource. */
export function needsFastProfile(form: AddressForm): boolean {
  return form !== 'single';
}

/** The agent of addresses that migrate, and of what a group starts in their way. */
export const migratingAgent = 'ocf:kp2pcm:vip';
export const listAgent = 'ocf:kp2pcm:addresses';

const forms: Readonly<Record<string, AddressForm>> = {
  [migratingAgent]: 'migrating',
  // The name of that agent in earlier plans.
  'ocf:kp2pcm:IPaddr2': 'migrating',
  [listAgent]: 'list',
  'ocf:heartbeat:IPaddr2': 'single',
  'ocf:kp2pcm:address': 'single',
  // Of a group that moves routes alone.
  'ocf:heartbeat:Route': 'single',
};

/** The agents of kp2pcm whose metadata name the actions of a migration. */
export const ableToMigrate = /^ocf:kp2pcm:(?:vip|IPaddr2|address|addresses|vmac|ip-route|route|rule)$/;

/** By group, of those whose agents show it. */
export function addressFormsOf(plan: Plan): ReadonlyMap<string, AddressForm> {
  const { resources } = plan;
  if (profileOf(plan) === 'standard') return new Map(plan.instances.map(({ group }) => [group, 'single']));
  const byId = new Map(
    resources.flatMap((resource) =>
      resource.kind === 'primitive' && forms[resource.agent] ? [[resource.id, forms[resource.agent]]] : [],
    ),
  );
  return new Map(
    resources.flatMap((resource) => {
      const own = resource.kind === 'group' ? resource.members.map((id) => byId.get(id)) : [];
      const form = own.find((found) => found === 'list') ?? own.find((found) => found !== undefined);
      return form === undefined ? [] : [[resource.id, form]];
    }),
  );
}
