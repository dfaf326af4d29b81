import { entryIn } from '../../../grammar/source/grouped.ts';
import {
  configuredIn,
  type FailoverAddress,
  type FailoverCluster,
  type FailoverGroup,
  type FailoverInstance,
  membersOf,
} from '../../cluster/failover-cluster.ts';
import type { FollowingInstance } from '../../companion/companion.ts';
import {
  isOnMadeInterface,
  type MadeInterface,
  virtualInterfacesOf,
} from '../../keepalived/instances/interfaces.ts';
import type {
  NodeConfiguration,
  NotifyScript,
  VirtualAddress,
  VrrpInstance,
} from '../../keepalived/node-configuration.ts';
import { addressKey, isLinkLocal } from '../../keepalived/words/ip-address.ts';
import type { AddressForm } from '../../plan/contents.ts';
import type { ElementIds } from '../../plan/element-ids.ts';
import type { AgentProfile } from '../../plan/plan.ts';
import type { TranslateOptions } from '../../translation.ts';
import { chooseAddressForms, chooseProfile } from '../profile.ts';

/** A failover group with addresses, or with scripts, routes or rules of its active node, and the ids of its elements in Pacemaker. */
export interface MovingGroup {
  /** Id of the Pacemaker group. */
  readonly id: string;
  readonly source: FailoverGroup;
  readonly profile: AgentProfile;
  readonly form: AddressForm;
  readonly addresses: readonly MovingAddress[];
  /** Addresses that another group has on the same interface, or that cannot be distinguished from such a one. */
  readonly heldElsewhere: readonly HeldElsewhere[];
  /** Names of the nodes that may run it: those that configure it, and peers without a file. */
  readonly nodes: readonly string[];
  /** Interfaces with a virtual MAC address that the group brings along. */
  readonly vmacs: readonly MovingVmac[];
  /** Set if kp2pcm.yaml lets it follow a resource of the cluster. */
  readonly following?: FollowingInstance;
}

interface HeldElsewhere {
  readonly address: FailoverAddress;
  /** The group that has it, and the instance from which it came. */
  readonly group: string;
  readonly instance: string;
  /** The second interface on which it is configured, if there is one. */
  readonly otherInterface?: string;
}

export interface MovingAddress {
  /** Id of its resource. */
  readonly id: string;
  readonly address: FailoverAddress;
  /** Interface on each node of the group. */
  readonly interfaces: Readonly<Record<string, string>>;
  /** Keepalived had it on an interface that it created, which does not move with the address. */
  readonly leaves?: MadeInterface['kind'];
  /**
   * It is valid on its interface only, since it is link-local, on lo, or on several interfaces: the same value elsewhere is
   * another address.
   */
  readonly byInterface: boolean;
  /** Its resource has others of the instance too. */
  readonly isListed?: boolean;
}

/** An interface with a virtual MAC address that a group brings along. */
export interface MovingVmac {
  /** Id of its resource. */
  readonly id: string;
  readonly instance: FailoverInstance;
  readonly mac: string;
  /** On each node of the group. */
  readonly interfaces: Readonly<Record<string, string>>;
  readonly bases: Readonly<Record<string, string>>;
  /** Of the addresses on it. */
  readonly families: readonly string[];
}

type KeptVmac = Pick<MovingVmac, 'mac' | 'interfaces' | 'bases'>;

/** Gives ids to the groups that have addresses; groups first, so that they keep the plain names. */
export function buildMovingGroups(
  cluster: FailoverCluster,
  ids: ElementIds,
  options: TranslateOptions,
): MovingGroup[] {
  const nodesWithFifo = new Set(cluster.configurations.filter(hasFifo).map(({ node }) => node));
  const holding = cluster.groups.filter(
    (group) => group.instances.some(({ addresses }) => addresses.length > 0) || acts(group, nodesWithFifo),
  );
  const named = holding.map((source) => ({ source, id: ids.take(source.name) }));
  const holders = new Map<string, Holder[]>();
  const onSeveral = new Set<string>();
  const made = new Map(
    cluster.configurations.flatMap((configuration) => [...virtualInterfacesOf(configuration)]),
  );
  const groups = named.map(({ source, id }) => {
    const heldElsewhere: HeldElsewhere[] = [];
    const nodes = nodesOf(cluster, source);
    const vmacs: MovingVmac[] = [];
    const addresses = source.instances.flatMap((instance) => {
      const kept = options.vmac === 'macvlan' ? keptVmac(instance, made, nodes) : undefined;
      const own = instance.addresses.flatMap((address): Omit<MovingAddress, 'byInterface'>[] => {
        const interfaces = interfacesOf(instance.members, address, nodes, kept);
        const leaves = leftInterface(instance, address, made, kept);
        const moving = { interfaces, ...(leaves && { leaves }) };
        const holder: Holder = { group: id, instance: instance.name, ...moving };
        const key = addressKey(address.first.address);
        const known = holders.get(key) ?? [];
        const elsewhere = known.flatMap((other) => sharedWith(other, holder))[0];
        if (elsewhere ? elsewhere.otherInterface : known.length > 0) onSeveral.add(key);
        if (elsewhere) {
          heldElsewhere.push({ address, ...elsewhere });
          return [];
        }
        holders.set(key, [...known, holder]);
        // Where nodes have different names, the first in alphabetical order, whatever the order of the nodes.
        const place = known.length > 0 ? `-${Object.values(interfaces).sort()[0]}` : '';
        return [{ id: ids.take(`vip-${address.first.address.text}${place}`), address, ...moving }];
      });
      if (kept) vmacs.push(...vmacUnder(own, instance, kept, ids));
      return own;
    });
    return { id, source, addresses, heldElsewhere, nodes, vmacs };
  });
  const formOf = chooseAddressForms(options);
  return groups.map((group) => ({
    ...group,
    profile: chooseProfile(options),
    form: formOf(group.id),
    addresses: group.addresses.map((moving) => ({
      ...moving,
      byInterface: isByInterface(moving, onSeveral.has(addressKey(moving.address.first.address))),
    })),
  }));
}

/** What use_vmac of an instance can become; undefined unless all nodes have it, with one MAC address. */
function keptVmac(
  { members }: FailoverInstance,
  made: ReadonlyMap<VrrpInstance, MadeInterface>,
  nodes: readonly string[],
): KeptVmac | undefined {
  const found = members.flatMap(({ node, configured }) => {
    const vmac = made.get(configured);
    return vmac?.mac === undefined ? [] : [{ ...vmac, node, mac: vmac.mac }];
  });
  const [first] = found;
  if (!first || found.length < members.length || found.some(({ mac }) => mac !== first.mac)) return undefined;
  const onNodes = (key: 'name' | 'base') =>
    Object.fromEntries(
      nodes.map((node) => [node, (found.find((owner) => owner.node === node) ?? first)[key]]),
    );
  return { mac: first.mac, interfaces: onNodes('name'), bases: onNodes('base') };
}

/** The interface that some of the addresses are on. */
function vmacUnder(
  addresses: readonly Pick<MovingAddress, 'address' | 'interfaces'>[],
  instance: FailoverInstance,
  kept: KeptVmac,
  ids: ElementIds,
): MovingVmac[] {
  const on = addresses.filter(({ interfaces }) =>
    Object.entries(interfaces).some(([node, name]) => kept.interfaces[node] === name),
  );
  if (on.length === 0) return [];
  const [name = 'vmac'] = Object.values(kept.interfaces);
  const families = [...new Set(on.map(({ address }) => address.first.address.family))].sort();
  return [{ id: ids.take(`vmac-${name}`), instance, families, ...kept }];
}

/** The kind of interface that the address leaves, if Keepalived has it on one that it created. */
function leftInterface(
  { members }: FailoverInstance,
  { entries }: FailoverAddress,
  made: ReadonlyMap<VrrpInstance, MadeInterface>,
  kept: KeptVmac | undefined,
): MadeInterface['kind'] | undefined {
  for (const { node, configured: entry } of entries) {
    const instance = members.find((member) => member.node === node)?.configured;
    if (!instance) continue;
    const own = made.get(instance);
    const isElsewhere = !isOnMadeInterface(entry, instance);
    if (own && !isElsewhere && !kept) return own.kind;
    const hasOneOfItsOwn = entry.usesVmac || instance.usesVmacForAddresses.value;
    if (hasOneOfItsOwn && (isElsewhere || !own)) return 'vmac';
  }
  return undefined;
}

/** A link-local address is ambiguous without its interface; on lo the cutover has placeholders. */
function isByInterface(
  { address, interfaces, leaves }: Omit<MovingAddress, 'byInterface'>,
  isOnSeveral: boolean,
): boolean {
  if (Object.values(interfaces).includes('lo')) return true;
  return (isLinkLocal(address.first.address) || isOnSeveral) && leaves === undefined;
}

type Holder = Pick<MovingAddress, 'interfaces' | 'leaves'> & Pick<HeldElsewhere, 'group' | 'instance'>;

/**
 * Why the same address cannot have a second resource: it is on the same interface, or one of the two is on an interface that
 * Keepalived created and the plan does not name. Empty if it can.
 */
function sharedWith(holder: Holder, wanted: Holder): Omit<HeldElsewhere, 'address'>[] {
  const all = Object.entries(wanted.interfaces);
  const others = all.filter(([node, name]) => entryIn(holder.interfaces, node) !== name);
  const [, otherInterface] = others[0] ?? [];
  const isApart = others.length === all.length && !holder.leaves && !wanted.leaves;
  if (isApart) return [];
  const { group, instance } = holder;
  return [{ group, instance, ...(otherInterface !== undefined && { otherInterface }) }];
}

/**
 * Whether something happens on its active node even without an address: for example, a notify script moves an address of the
 * cloud. A FIFO in global_defs hears of every instance of its node.
 */
function acts({ instances, syncGroups }: FailoverGroup, nodesWithFifo: ReadonlySet<string>): boolean {
  if (membersOf({ instances }).some(({ node }) => nodesWithFifo.has(node))) return true;
  const configured = configuredIn({ instances });
  return (
    [...syncGroups.map((group) => group.configured), ...configured].some(({ notifyScripts }) =>
      notifyScripts.some(isEventSupported),
    ) || configured.some(({ virtualRoutes, virtualRules }) => virtualRoutes.length + virtualRules.length > 0)
  );
}

export function hasFifo({ globals }: NodeConfiguration): boolean {
  return globals.notifyFifo.path !== undefined || globals.vrrpNotifyFifo.path !== undefined;
}

function nodesOf(cluster: FailoverCluster, group: FailoverGroup): string[] {
  const configured = new Set(membersOf(group).map(({ node }) => node));
  return cluster.nodes
    .filter(({ name, file }) => file === undefined || configured.has(name))
    .map(({ name }) => name);
}

/** The interface of an address on each node; for a peer without a file that of the first node is assumed. */
function interfacesOf(
  members: FailoverInstance['members'],
  address: FailoverAddress,
  nodes: readonly string[],
  kept: KeptVmac | undefined,
): Record<string, string> {
  const nameOn = (node: string, configured?: VrrpInstance, entry?: VirtualAddress) => {
    const own = configured?.interface.value;
    if (entry?.device !== undefined && entry.device !== own) return entry.device;
    return kept ? kept.interfaces[node] : own;
  };
  const [only] = members;
  const first = only && nameOn(only.node, only.configured, address.first);
  const found: Record<string, string> = {};
  for (const node of nodes) {
    const entry = address.entries.find((candidate) => candidate.node === node)?.configured;
    const instance = members.find((member) => member.node === node)?.configured;
    const name = nameOn(node, instance, entry) ?? first;
    if (name !== undefined) found[node] = name;
  }
  return found;
}

/** One event does not exist without VRRP; its lines have a default outcome. */
export function isEventSupported({ event }: NotifyScript): boolean {
  return event !== 'master_rx_lower_pri';
}
