import { entryIn } from '../../../grammar/source/grouped.ts';
import { configuredIn, membersOf } from '../../cluster/failover-cluster.ts';
import { ownerPriority } from '../../keepalived/instances/vrrp-instance.ts';
import type { VrrpInstance } from '../../keepalived/node-configuration.ts';
import type { BoundDirective } from '../../keepalived/words/bound-directive.ts';
import { isLinkLocal } from '../../keepalived/words/ip-address.ts';
import {
  assignOutcome,
  cloneOnNodes,
  createOrigin,
  createPrimitive,
  findGlobalLines,
  type RuleOutcome,
} from '../contribution.ts';
import type { MovingAddress, MovingGroup } from '../model/moving-group.ts';
import { createOptionalStartOrder } from '../ordering.ts';
import type { Rule, RuleContext } from '../rule.ts';
import { joinArgumentsPerNode } from '../script-arguments.ts';

/** A setting of instances that a clone applies on every node, active or not. */
interface HostSetting {
  /** The name of the rule, of the agent and of its resource. */
  readonly name: 'no-accept' | 'promote-secondaries';
  /** The parameter of the agent that has the words of all instances. */
  readonly parameter: string;
  readonly does: string;
  /** The directive by which an instance of the group has the setting. */
  lineOf(instance: VrrpInstance, group: MovingGroup): BoundDirective | undefined;
  /** What the agent must know of an instance. */
  wordsOf(instance: VrrpInstance, group: MovingGroup, node: string): readonly string[];
}

/** The clone, its ban from nodes that do not need it, and the order in which groups stop before it does; undefined where no instance has the setting. */
function hostSetting(setting: HostSetting, { cluster, ids, groups }: RuleContext) {
  const { name, parameter, does } = setting;
  const having = groups.flatMap((group) =>
    membersOf(group.source).flatMap(({ node, configured }) => {
      const line = setting.lineOf(configured, group);
      return line ? [{ group, node, line, words: setting.wordsOf(configured, group, node) }] : [];
    }),
  );
  const wordsOn = (node: string) => having.flatMap((owner) => (owner.node === node ? owner.words : []));
  const words = joinArgumentsPerNode(
    cluster.configurations.map(({ node }) => ({ node, configured: [...new Set(wordsOn(node))] })),
  );
  if (words === undefined) return undefined;
  const lines = having.map(({ line }) => line);
  const resource = createPrimitive({
    id: ids.take(name),
    agent: `ocf:kp2pcm:${name}`,
    attributes: { [parameter]: words },
    origin: createOrigin(name, 'equivalent', does, lines),
  });
  const concerned = [...new Set(having.map(({ group }) => group))];
  const orders = concerned.map(({ id }) => {
    const origin = createOrigin(name, 'equivalent', `${id} stops before ${resource.id} does`, lines);
    return createOptionalStartOrder(`${resource.id}-clone`, id, origin);
  });
  const nodes = concerned.flatMap((group) => group.nodes);
  const clone = cloneOnNodes(resource, nodes, cluster, (node) => `${node} runs none of these VIPs`);
  return { id: resource.id, lines, contribution: { ...clone, orders } };
}

/** With it Keepalived adds no rules (seen with 2.2.7). */
const isOwner = ({ priority }: VrrpInstance) => priority.value === ownerPriority;

const acceptance: HostSetting = {
  name: 'no-accept',
  parameter: 'addresses',
  does: 'drops packets to and from the VIPs with nftables, except neighbour discovery',
  /** What keeps the host from answering: no_accept, or what switches strict mode on (the same rules in 2.2.7). */
  lineOf: (instance) =>
    isOwner(instance) || instance.accepts.value ? undefined : (instance.accepts.from ?? instance.strict.from),
  wordsOf: ({ addresses, interface: own }, group, node) =>
    addresses.map((entry) => {
      const { text } = entry.address;
      // A link-local address is one of its interface.
      if (!isLinkLocal(entry.address)) return text;
      const moving = group.addresses.find(({ address: { entries } }) =>
        entries.some(({ configured }) => configured === entry),
      );
      const link = (moving && entryIn(moving.interfaces, node)) ?? entry.device ?? own.value;
      return link === undefined ? text : `${text}%${link}`;
    }),
};

export const noAccept: Rule = {
  name: acceptance.name,
  sentence:
    'no_accept becomes a clone of ocf:kp2pcm:no-accept, which drops packets to the VIPs with the same nftables rules as Keepalived; so does strict mode, unless the instance has accept or is the address owner',
  apply(context) {
    const { configurations } = context.cluster;
    const made = hostSetting(acceptance, context);
    const instances = configurations.flatMap((configuration) => configuration.instances);
    const strict = new Set(
      configurations.flatMap((configuration) => [
        ...findGlobalLines(configuration, 'vrrp_strict'),
        ...configuration.instances.flatMap((instance) => instance.strict.from ?? []),
      ]),
    );
    return {
      ...made?.contribution,
      outcomes: [
        ...assignOutcome(
          instances.filter(isOwner).map(({ accepts }) => (accepts.value ? undefined : accepts.from)),
          'not-needed',
          'The instance is the address owner (priority 255), so the host answered on the VIPs anyway. It does the same in the cluster.',
        ),
        ...[...strict].flatMap((line) => assignStrictModeOutcomes(line, instances, context, made?.id)),
        ...assignOutcome(
          made?.lines.filter((line) => !strict.has(line)) ?? [],
          'equivalent',
          `${made?.id} keeps the same nftables rules on every node that can run the VIPs. On a node without the VIPs, the rules match no packets. Keepalived’s own table stays until the next boot and has the same effect.`,
        ),
      ],
    };
  },
};

/** The outcomes of vrrp_strict and strict_mode. */
function assignStrictModeOutcomes(
  line: BoundDirective,
  instances: readonly VrrpInstance[],
  { groups }: RuleContext,
  id: string | undefined,
): RuleOutcome[] {
  const concerned = instances.filter(({ strict }) => strict.from === line);
  const dropping = concerned.filter(
    (instance) => !instance.accepts.value && !isOwner(instance) && instance.addresses.length > 0,
  );
  const adverts =
    'This line made Keepalived follow the VRRP standard for adverts, which the cluster does not send';
  if (concerned.some(({ strict }) => !strict.value))
    return assignOutcome(
      [line],
      'not-needed',
      'This line switched strict mode off for the instance, so there is nothing to carry over.',
    );
  if (dropping.length === 0)
    return assignOutcome(
      [line],
      'not-needed',
      `${adverts}. No VIP is affected, because each instance in strict mode is the address owner or has accept. The host answered on the VIPs, and it does the same in the cluster.`,
    );
  const followed = new Set(groups.flatMap(({ source }) => configuredIn(source)));
  // Where an address is in no group, the default outcome of the line says so.
  if (id === undefined || !dropping.every((instance) => followed.has(instance))) return [];
  return assignOutcome(
    [line],
    'equivalent',
    `${adverts}. Unless the host was the address owner, it also did not answer on the VIPs, not even to ping. ${id} drops the same packets with nftables rules on every node that can run the VIPs. Keepalived’s own rules stay until the next boot and have the same effect.`,
  );
}

/** Of the interface of the instance alone, not of those of its addresses (seen with 2.2.7). */
const promotion: HostSetting = {
  name: 'promote-secondaries',
  parameter: 'interfaces',
  does: 'keeps the sysctl promote_secondaries of the interfaces at 1',
  lineOf: (instance, group) => {
    const { value, from } = instance.promotesSecondaries;
    // Most instances have no such line, and a group may have a thousand of them.
    if (from === undefined) return undefined;
    return value || leaving(instance, group).length > 0 ? from : undefined;
  },
  wordsOf: (instance, group, node) => {
    const { interface: own, promotesSecondaries } = instance;
    if (promotesSecondaries.value) return own.value === undefined ? [] : [own.value];
    return leaving(instance, group).flatMap(({ interfaces }) => entryIn(interfaces, node) ?? []);
  },
};

/**
 * Addresses of the instance that move from a virtual interface to its base interface. 2.2.7 logs that it sets the sysctl for
 * those by itself, and does for a macvlan (seen); an ipvlan was not tested.
 */
function leaving({ addresses }: VrrpInstance, group: MovingGroup): MovingAddress[] {
  return group.addresses.filter(
    ({ leaves, address }) =>
      leaves !== undefined && address.entries.some(({ configured }) => addresses.includes(configured)),
  );
}

export const promoteSecondaries: Rule = {
  name: promotion.name,
  sentence:
    'promote_secondaries becomes a clone of a kp2pcm agent, which keeps the sysctl of the interface at 1 while the cluster runs',
  apply(context) {
    const made = hostSetting(promotion, context);
    const carried = new Set(made?.lines);
    const instances = context.cluster.configurations.flatMap((configuration) => configuration.instances);
    return {
      ...made?.contribution,
      outcomes: instances.flatMap(({ promotesSecondaries: { value, from } }) => {
        if (from === undefined || !carried.has(from))
          return value
            ? []
            : assignOutcome(
                [from],
                'ignored',
                'Keepalived ignores this line, because a virtual interface has this setting anyway.',
              );
        const reason = value
          ? `${made?.id} sets the sysctl of the interface while the cluster runs on the node, as Keepalived did, and resets it when the cluster stops.`
          : `Keepalived ignored this line, because a virtual interface has this setting anyway. The VIPs move to the base interface. ${made?.id} sets the sysctl there while the cluster runs on the node, and resets it when the cluster stops.`;
        return assignOutcome([from], 'equivalent', reason);
      }),
    };
  },
};
