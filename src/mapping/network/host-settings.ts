import { getOwnProperty } from '../../../grammar/source/own-property.ts';
import {
  listInstanceConfigsOfAllNodes,
  listInstanceConfigsWithNodeNames,
} from '../../cluster/failover-cluster.ts';
import { ownerPriority } from '../../keepalived/instances/vrrp-instance.ts';
import type { VrrpInstance } from '../../keepalived/node-configuration.ts';
import type { BoundDirective } from '../../keepalived/words/bound-directive.ts';
import { isLinkLocal } from '../../keepalived/words/ip-address.ts';
import {
  createCloneLimitedToNodes,
  createPrimitive,
  describeOriginOfClusterElement,
  explainLinesInReport,
  findGlobalDefsLines,
  type RuleOutcome,
} from '../contribution.ts';
import type { MovingAddress, MovingGroup } from '../model/moving-group.ts';
import { createOptionalOrderConstraint } from '../ordering.ts';
import type { Rule, RuleContext } from '../rule.ts';
import { encodeArgumentsOfAllNodes } from '../script-arguments.ts';
import { warnThatStrictModeDropsPackets } from './strict-mode-warning.ts';

/**
 * Describes how to translate no_accept or promote_secondaries. Each of these settings becomes a cloned resource that
 * configures the node's firewall or sysctl, whether or not the node holds the VIPs.
 */
interface HostSetting {
  /**
   * The name of the resource agent, as in ocf:kp2pcm:no-accept. The resource and the mapping rule have this name too.
   */
  readonly name: 'no-accept' | 'promote-secondaries';
  /** The name of the resource agent's only parameter, such as `interfaces` for ocf:kp2pcm:promote-secondaries. */
  readonly parameter: string;
  readonly purpose: string;
  /**
   * Returns the keepalived.conf line that enables no_accept or promote_secondaries for this instance, if there is one.
   */
  findLine(instance: VrrpInstance, group: MovingGroup): BoundDirective | undefined;
  /**
   * Returns the VIPs or interfaces of a VRRP instance to which the host setting applies: the VIPs for no_accept, and
   * the interfaces for promote_secondaries.
   */
  listValues(instance: VrrpInstance, group: MovingGroup, node: string): readonly string[];
}

/**
 * Creates a cloned resource that applies a host setting, such as the firewall rules for no_accept. Returns undefined if
 * no VRRP instance uses the setting.
 */
function buildCloneResourceForHostSetting(setting: HostSetting, { cluster, ids, groups }: RuleContext) {
  const { name, parameter, purpose } = setting;
  const usages = groups.flatMap((group) =>
    listInstanceConfigsWithNodeNames(group.source).flatMap(({ node, configured }) => {
      const line = setting.findLine(configured, group);
      return line
        ? [{ group, node, line, configured, words: setting.listValues(configured, group, node) }]
        : [];
    }),
  );
  const listValuesOnNode = (node: string) =>
    usages.flatMap((usage) => (usage.node === node ? usage.words : []));
  const words = encodeArgumentsOfAllNodes(
    cluster.configurations.map(({ node }) => ({ node, configured: [...new Set(listValuesOnNode(node))] })),
  );
  if (words === undefined) return undefined;
  const lines = usages.map(({ line }) => line);
  const resource = createPrimitive({
    id: ids.reserveId(name),
    agent: `ocf:kp2pcm:${name}`,
    attributes: { [parameter]: words },
    origin: describeOriginOfClusterElement(name, 'equivalent', purpose, lines),
  });
  const affectedGroups = [...new Set(usages.map(({ group }) => group))];
  // Order the VIPs after the clone, because the host setting must be in effect as long as the node holds the VIPs.
  const orders = affectedGroups.map(({ id }) => {
    const origin = describeOriginOfClusterElement(
      name,
      'equivalent',
      `${id} stops before ${resource.id} does`,
      lines,
    );
    return createOptionalOrderConstraint(`${resource.id}-clone`, id, origin);
  });
  const nodes = affectedGroups.flatMap((group) => group.nodes);
  const clone = createCloneLimitedToNodes(
    resource,
    nodes,
    cluster,
    (node) => `${node} runs none of these VIPs`,
  );
  const instances = usages.map(({ configured }) => configured);
  return { id: resource.id, lines, instances, contribution: { ...clone, orders } };
}

/**
 * True if the instance has priority 255. Keepalived adds no firewall rules for such an address owner
 * (observed with 2.2.7).
 */
const isAddressOwner = ({ priority }: VrrpInstance) => priority.value === ownerPriority;

const noAcceptSetting: HostSetting = {
  name: 'no-accept',
  parameter: 'addresses',
  purpose: 'drops packets to and from the VIPs with nftables, except neighbour discovery',
  /**
   * Returns the line that makes Keepalived drop packets to the VIPs: no_accept, or the line that enables strict mode.
   * Keepalived 2.2.7 creates the same firewall rules for both.
   */
  findLine: (instance) =>
    isAddressOwner(instance) || instance.accepts.value
      ? undefined
      : (instance.accepts.from ?? instance.strict.from),
  listValues: ({ addresses, interface: primaryInterface }, group, node) =>
    addresses.map((entry) => {
      const { text } = entry.address;
      // A link-local address is unique only together with its interface, so the interface is appended to it.
      if (!isLinkLocal(entry.address)) return text;
      const vip = group.addresses.find(({ address: { entries } }) =>
        entries.some(({ configured }) => configured === entry),
      );
      const link = (vip && getOwnProperty(vip.interfaces, node)) ?? entry.device ?? primaryInterface.value;
      return link === undefined ? text : `${text}%${link}`;
    }),
};

export const noAccept: Rule = {
  name: noAcceptSetting.name,
  sentence:
    'no_accept becomes a clone of ocf:kp2pcm:no-accept, ' +
    'which drops packets to the VIPs with the same nftables rules as Keepalived; so does strict mode, ' +
    'unless the instance is the address owner or has accept with VRRP version 3',
  translateToPacemaker(context) {
    const { configurations } = context.cluster;
    const clone = buildCloneResourceForHostSetting(noAcceptSetting, context);
    const instances = configurations.flatMap((configuration) => configuration.instances);
    const strict = new Set(
      configurations.flatMap((configuration) => [
        ...findGlobalDefsLines(configuration, 'vrrp_strict'),
        ...configuration.instances.flatMap((instance) => instance.strict.from ?? []),
      ]),
    );
    return {
      ...clone?.contribution,
      diagnostics: warnThatStrictModeDropsPackets(clone?.instances ?? []),
      outcomes: [
        ...explainLinesInReport(
          instances.filter(isAddressOwner).map(({ accepts }) => (accepts.value ? undefined : accepts.from)),
          'not-needed',
          'The instance is the address owner (priority 255), so the host answered on the VIPs anyway. It does the same in the cluster.',
        ),
        ...[...strict].flatMap((line) =>
          recordHowStrictModeWasTranslated(line, instances, context, clone?.id),
        ),
        ...explainLinesInReport(
          clone?.lines.filter((line) => !strict.has(line)) ?? [],
          'equivalent',
          `${clone?.id} keeps the same nftables rules on every node that can run the VIPs. ` +
            'On a node without the VIPs, the rules match no packets. ' +
            'The cluster restores the rules if a reload of the firewall removes them.',
        ),
      ],
    };
  },
};

/** Records for the migration report how a vrrp_strict or strict_mode line was translated. */
function recordHowStrictModeWasTranslated(
  line: BoundDirective,
  instances: readonly VrrpInstance[],
  { groups }: RuleContext,
  id: string | undefined,
): RuleOutcome[] {
  const affectedInstances = instances.filter(({ strict }) => strict.from === line);
  const instancesDroppingPackets = affectedInstances.filter(
    (instance) => !instance.accepts.value && !isAddressOwner(instance) && instance.addresses.length > 0,
  );
  const adverts =
    'This line made Keepalived follow the VRRP standard for adverts, which the cluster does not send';
  if (affectedInstances.some(({ strict }) => !strict.value))
    return explainLinesInReport(
      [line],
      'not-needed',
      'This line switched strict mode off for the instance, so there is nothing to carry over.',
    );
  if (instancesDroppingPackets.length === 0)
    return explainLinesInReport(
      [line],
      'not-needed',
      `${adverts}. No VIP is affected, because each instance in strict mode is the address owner or has ` +
        'accept. The host answered on the VIPs, and it does the same in the cluster.',
    );
  const instancesWithGroup = new Set(groups.flatMap(({ source }) => listInstanceConfigsOfAllNodes(source)));
  // In strict mode, Keepalived drops packets that are sent to the VIPs. Report this as translated only if the cluster
  // does the same for every affected VRRP instance.
  if (id === undefined || !instancesDroppingPackets.every((instance) => instancesWithGroup.has(instance)))
    return [];
  return explainLinesInReport(
    [line],
    'equivalent',
    `${adverts}. Unless the host was the address owner, it also did not answer on the VIPs, not even to ` +
      `ping. ${id} drops the same packets with nftables rules on every node that can run the VIPs. ` +
      'If the nodes must answer on the VIPs, remove this line.',
  );
}

/**
 * Translates Keepalived's keyword promote_secondaries into a resource that sets the sysctl of the same name. Like
 * Keepalived 2.2.7, the resource sets it on the instance's interface, not on the interfaces of individual VIPs.
 */
const promoteSecondariesSetting: HostSetting = {
  name: 'promote-secondaries',
  parameter: 'interfaces',
  purpose: 'keeps the sysctl promote_secondaries of the interfaces at 1',
  findLine: (instance, group) => {
    const { value, from } = instance.promotesSecondaries;
    // This early return saves time, because most instances have no promote_secondaries line and a sync group can have a
    // thousand instances.
    if (from === undefined) return undefined;
    return value || findVipsMovedToBaseInterface(instance, group).length > 0 ? from : undefined;
  },
  listValues: (instance, group, node) => {
    const { interface: primaryInterface, promotesSecondaries } = instance;
    if (promotesSecondaries.value)
      return primaryInterface.value === undefined ? [] : [primaryInterface.value];
    // With use_vmac, Keepalived 2.2.7 creates a macvlan interface for the VIPs and turns on the sysctl
    // promote_secondaries for it. After the migration, those VIPs may be on the base interface, such as eth0. So turn
    // on the sysctl for the base interface. kp2pcm assumes that use_ipvlan behaves like use_vmac, but this is untested.
    return findVipsMovedToBaseInterface(instance, group).flatMap(
      ({ interfaces }) => getOwnProperty(interfaces, node) ?? [],
    );
  },
};

/** Finds the VIPs that the migration moves from a macvlan or ipvlan interface to the base interface, such as eth0. */
function findVipsMovedToBaseInterface({ addresses }: VrrpInstance, group: MovingGroup): MovingAddress[] {
  return group.addresses.filter(
    ({ leaves, address }) =>
      leaves !== undefined && address.entries.some(({ configured }) => addresses.includes(configured)),
  );
}

export const promoteSecondaries: Rule = {
  name: promoteSecondariesSetting.name,
  sentence:
    'promote_secondaries becomes a clone of a kp2pcm agent, which keeps the sysctl of the interface at 1 while the cluster runs',
  translateToPacemaker(context) {
    const clone = buildCloneResourceForHostSetting(promoteSecondariesSetting, context);
    const translatedLines = new Set(clone?.lines);
    const instances = context.cluster.configurations.flatMap((configuration) => configuration.instances);
    return {
      ...clone?.contribution,
      outcomes: instances.flatMap(({ promotesSecondaries: { value, from } }) => {
        if (from === undefined || !translatedLines.has(from))
          return value
            ? []
            : explainLinesInReport(
                [from],
                'ignored',
                'Keepalived ignores this line, because a virtual interface has this setting anyway.',
              );
        const reason = value
          ? `${clone?.id} sets the sysctl of the interface while the cluster runs on the node, as Keepalived did, and resets it when the cluster stops.`
          : 'Keepalived ignored this line, because a virtual interface has this setting anyway. ' +
            `The VIPs move to the base interface. ${clone?.id} sets the sysctl there while the cluster ` +
            'runs on the node, and resets it when the cluster stops.';
        return explainLinesInReport([from], 'equivalent', reason);
      }),
    };
  },
};
