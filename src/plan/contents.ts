import { groupedBy } from '../../grammar/source/grouped.ts';
import type { Parameter } from '../companion/parameters.ts';
import type { Plan, PlanBody, PlanSecret, Primitive } from './plan.ts';

const known = new WeakMap<PlanBody, ReturnType<typeof findContents>>();

/** What a plan contains, for the modules that write it as text: computed once for each plan. */
export function contentsOf(plan: PlanBody): ReturnType<typeof findContents> {
  const contents = known.get(plan) ?? findContents(plan);
  known.set(plan, contents);
  return contents;
}

/** What runs for clients; all else runs for the cluster. */
export function servicesOf(plan: PlanBody): readonly Primitive[] {
  return contentsOf(plan).services;
}

function findContents({ resources, instances, constraints }: PlanBody) {
  const primitives = resources.filter((resource) => resource.kind === 'primitive');
  const groups = resources.filter((resource) => resource.kind === 'group');
  const clones = resources.filter((resource) => resource.kind === 'clone');
  const using = (agent: string) => primitives.filter((primitive) => primitive.agent === agent);
  const moving = groups.flatMap(({ id: group, members }) => members.map((member) => ({ group, member })));
  const inside = new Set([...moving.map(({ member }) => member), ...clones.map(({ of }) => of)]);
  const addresses = instances.flatMap((instance) => instance.addresses);
  const told = new Map(
    using('ocf:kp2pcm:notify').map(({ id, attributes }) => [id, attributes['tell'] ?? '']),
  );
  const notifiers = moving.flatMap(({ group, member }) => {
    const clone = told.get(member);
    return clone === undefined ? [] : [{ group, clone }];
  });
  const delaying = groupedBy(using('ocf:kp2pcm:preempt-delay'), ({ attributes }) => attributes['name']);
  return {
    primitives,
    groups,
    clones,
    /** Resources that are not inside another one. */
    outermost: resources.filter(({ id }) => !inside.has(id)),
    services: primitives.filter(({ origin }) => /^(?:managed-|notified-)?service$/.test(origin.rule)),
    fenceDevices: primitives.filter(({ agent }) => agent.startsWith('stonith:')),
    /** Directories that are mounted only where their group runs; those of a clone are mounted on several nodes. */
    mounts: using('ocf:heartbeat:Filesystem').flatMap(({ id, attributes: { directory } }) =>
      directory !== undefined && moving.some(({ member }) => member === id)
        ? [{ resource: id, directory }]
        : [],
    ),
    /** Groups that notify the agent of notify scripts when they start and stop, and the clone that has the scripts. */
    notifiers,
    /** Groups that a node takes back only some time after it has returned: the longest delay of their nodes. */
    returnDelays: constraints.flatMap((constraint) => {
      const agents = constraint.kind === 'rule' ? delaying.get(constraint.attribute) : undefined;
      if (!agents) return [];
      const seconds = Math.max(...agents.map(({ attributes }) => Number(attributes['delay'])));
      return [{ group: constraint.resource, seconds: `${seconds}` }];
    }),
    /** Addresses that leave an interface which Keepalived has created for them. */
    leaving: addresses.flatMap(({ resource, leaves: kind }) => (kind ? [{ resource, kind }] : [])),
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

/** The agent of addresses that migrate, and of what a group starts in their way. */
export const migratingAgent = 'ocf:kp2pcm:IPaddr2';
export const listAgent = 'ocf:kp2pcm:addresses';

const forms: Readonly<Record<string, AddressForm>> = {
  [migratingAgent]: 'migrating',
  [listAgent]: 'list',
  'ocf:heartbeat:IPaddr2': 'single',
  'ocf:kp2pcm:address': 'single',
};

/** The agents of kp2pcm whose metadata name the actions of a migration. */
export const ableToMigrate = /^ocf:kp2pcm:(?:IPaddr2|address|addresses|vmac|route|rule)$/;

/** The resources that are on the new node before they leave the old one. */
export function migratingIn({ resources }: Plan): ReadonlySet<string> {
  return new Set(
    resources.flatMap((resource) => (resource.meta['allow-migrate'] === 'true' ? [resource.id] : [])),
  );
}

/** By group, of those with addresses. */
export function addressFormsOf({ resources }: Plan): ReadonlyMap<string, AddressForm> {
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
