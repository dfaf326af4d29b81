import { type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import { entryIn, groupedBy } from '../../../grammar/source/grouped.ts';
import { configuredIn } from '../../cluster/failover-cluster.ts';
import { preferredLifetime } from '../../keepalived/instances/virtual-address.ts';
import type { VirtualAddress } from '../../keepalived/node-configuration.ts';
import { childrenNamed } from '../../keepalived/words/bound-directive.ts';
import { formatIpAddress } from '../../keepalived/words/ip-address.ts';
import { listAgent, migratingAgent } from '../../plan/contents.ts';
import type { ElementIds } from '../../plan/element-ids.ts';
import type { Primitive } from '../../plan/plan.ts';
import {
  assignOutcome,
  type Contribution,
  createOrigin,
  createPrimitive,
  listFilesForAgent,
  placesOf,
  type RuleOutcome,
  reportManualStep,
} from '../contribution.ts';
import { pacemakerFindings } from '../findings.ts';
import type { MovingAddress, MovingGroup } from '../model/moving-group.ts';
import { computeNodeScores } from '../model/scores.ts';
import { addDefaultParameters } from '../node-parameters.ts';
import type { Rule } from '../rule.ts';
import { agentOfAddress, refusedOption } from './address-agent.ts';
import { announcementAttributes } from './announcement.ts';

/** The sentences about options that need no parameter: nothing is lost without one. */
function needlessOptions({ address, unusual, preferredLft }: VirtualAddress): string[] {
  if (address.family === 'ipv6')
    return [
      unusual.includes('-nodad')
        ? 'The kernel first checks whether another host has the address, as -nodad requests.'
        : 'As with Keepalived, the VIP is added without duplicate address detection.',
    ];
  const flags = unusual.filter((option) => ['home', '-nodad', 'mngtmpaddr'].includes(option));
  return [
    ...flags.map((flag) => `${flag} has no effect on an IPv4 address.`),
    // Looked up next to the running 2.2.7: `preferred_lft forever`.
    ...(preferredLft === undefined
      ? []
      : [`preferred_lft ${preferredLft} has no effect: Keepalived sets it for IPv6 only.`]),
  ];
}

/** What an entry loses in the translation; nothing lost means exact. */
interface AddressLoss {
  readonly reason: string;
  readonly wayOut: string;
  readonly diagnostic?: Diagnostic;
}

/** What the options of an entry lose; labelOf handles its label. */
function lossesOf({ address: { first: address }, leaves, interfaces }: MovingAddress): AddressLoss[] {
  const at = address.from.directive.span;
  const losses: AddressLoss[] = [];
  const refused = refusedOption(address);
  if (refused !== undefined) {
    const { text } = address.address;
    const detail = `${refusals[refused]} Keepalived logs the error and continues without the VIP. Pacemaker adds the VIP without the option.`;
    const diagnostic = report(pacemakerFindings.addressRefused, {
      summary: `no node holds ${text}, because the kernel rejects it with ${refused}`,
      detail,
      at,
      help: `remove ${refused}, or remove the whole entry`,
    });
    const wayOut = `If you want the VIP, remove ${refused} in all files. Otherwise remove the whole entry. Then translate again.`;
    losses.push({ reason: detail, wayOut, diagnostic });
  }
  if (address.unusual.includes('use_vmac'))
    losses.push({
      reason:
        'The VIP loses the virtual MAC address that its entry requests, and moves to the base interface.',
      wayOut:
        'To keep a virtual MAC address, move the VIP to a separate instance with use_vmac and the interface of the entry, and translate with `--vmac macvlan`. Otherwise, before the cutover, remove static ARP entries and port security for the old MAC address from hosts and switches.',
    });
  // It was on an interface that Keepalived had created for the instance.
  const bases = [...new Set(Object.values(interfaces))].join(' or ');
  if (leaves === 'vmac')
    losses.push({
      reason: `The VIP loses its virtual MAC address and gets the MAC address of ${bases}.`,
      wayOut: 'See use_vmac of the instance.',
    });
  if (leaves === 'ipvlan')
    losses.push({
      reason: `The VIP moves from its ipvlan interface to ${bases}, which has the same MAC address.`,
      wayOut: 'See use_ipvlan of the instance.',
    });
  return losses;
}

const refusals: Readonly<Record<string, string>> = {
  autojoin: 'Only a multicast address can have autojoin.',
  mngtmpaddr: 'Only an address with a prefix of 64 bits can have mngtmpaddr.',
};

/**
 * How the labels of an address are translated: for iflabel what follows the interface's name and a colon, and for each entry
 * what its line loses.
 *
 * The agent gets a label only if every entry has exactly the one that it creates: IPaddr2 of the distribution (4.16) neither
 * recognises nor adds an address that is up with another one, or without one. Without iflabel it accepts any.
 */
function labelOf({ id, address, interfaces }: MovingAddress) {
  const names = Object.values(interfaces);
  const held = address.entries.map(({ node, configured: { label } }) => {
    const nic = entryIn(interfaces, node) ?? names[0] ?? '';
    return { label, nic, suffix: label?.startsWith(`${nic}:`) ? label.slice(nic.length + 1) : undefined };
  });
  const [suffix, ...others] = new Set(held.map((virtualAddress) => virtualAddress.suffix));
  if (suffix !== undefined && others.length === 0 && unfit(suffix, names) === undefined)
    return { suffix, lost: [] as AddressLoss[] };
  const lost = held.map(({ label, nic, suffix: own }, place): AddressLoss | undefined => {
    // The name of the interface is what an address has without a label.
    if (label === undefined || label === nic) return undefined;
    const why =
      unfit(own ?? label, names) ??
      (own === undefined
        ? `IPaddr2 would change it to ${nic}:${label}`
        : 'the label must be the same on all nodes, and another line has a different one or none');
    const what = label === '' ? 'an empty label' : `label ${label}`;
    return {
      reason: `${what.replace(/^./, (first) => first.toUpperCase())} is left out: ${why}.`,
      wayOut: `No action is needed unless a program uses the label. In that case, use the same short label of the form interface:word in all files, reload Keepalived and translate again. Alternatively, set a label after the migration with \`pcs resource update ${id} iflabel=web\`.`,
      diagnostic: report(pacemakerFindings.labelTooLong, {
        summary: `${what} is left out: ${why}`,
        at: address.entries[place]?.configured.from.directive.span,
        help: 'choose another label if a program needs one',
      }),
    };
  });
  return { suffix: undefined, lost };
}

/** Why IPaddr2 cannot use it on some node, whose interface may have a longer name. */
function unfit(suffix: string, names: readonly string[]): string | undefined {
  if (suffix === '') return 'IPaddr2 ignores an empty one';
  // It puts it into its command without quotes.
  if (/[\s\\*?[]/.test(suffix)) return 'IPaddr2 would split or expand it';
  const long = names.map((name) => `${name}:${suffix}`).find(({ length }) => length > 15);
  return long === undefined ? undefined : `IPaddr2 would change it to ${long}, more than 15 characters`;
}

/** An agent gets them as one value, and Linux takes none of more than 128 kB. */
const mostInList = 1000;

/** Gives the plain addresses of a group one resource for all of them: separate ones would start one after the other. */
export function joinAddresses(group: MovingGroup, ids: ElementIds): MovingGroup {
  if (group.form === 'single') return group;
  const isMigrating = group.form === 'migrating';
  const plain = group.addresses.filter((moving) => isPlain(moving) || (isMigrating && isLabelled(moving)));
  // An interface that has the same name on all nodes stands with the address; others are a parameter of their own by node.
  const lists = groupedBy(plain, (moving) =>
    JSON.stringify([
      announcementAttributes(group, moving),
      sharedNic(moving) === undefined && moving.interfaces,
    ]),
  );
  let id = '';
  const listIds = new Map(
    [...lists.values()]
      .filter(({ length }) => isMigrating || length > 1 || lists.size === 1)
      .flatMap((list) =>
        list.map((moving, index) => {
          if (index % mostInList === 0) id = ids.take(`${isMigrating ? 'ip' : 'vips'}-${group.id}`);
          return [moving, id] as const;
        }),
      ),
  );
  return {
    ...group,
    addresses: group.addresses.map((moving) => {
      const shared = listIds.get(moving);
      return shared === undefined ? moving : { ...moving, id: shared, isListed: true };
    }),
  };
}

function sharedNic({ interfaces }: MovingAddress): string | undefined {
  const [nic, ...others] = new Set(Object.values(interfaces));
  return others.length === 0 ? nic : undefined;
}

/** Whether it only has a label that the shared agent can give it. */
function isLabelled(moving: MovingAddress): boolean {
  return labelOf(moving).suffix !== undefined && sharedNic(moving) !== undefined && !hasOptions(moving);
}

/** Whether all nodes have it with its prefix length and nothing else. */
export function isPlain(moving: MovingAddress): boolean {
  return (
    !hasOptions(moving) && moving.address.entries.every(({ configured }) => configured.label === undefined)
  );
}

/** Whether anything but a label keeps it out of a shared resource. */
function hasOptions({ address: { first, entries }, leaves, byInterface }: MovingAddress): boolean {
  if (leaves || byInterface) return true;
  return entries.some(
    ({ configured: { peer, scope, broadcast, noPrefixRoute, unusual, preferredLft, prefixLength } }) =>
      (peer ?? scope ?? broadcast ?? preferredLft) !== undefined ||
      noPrefixRoute ||
      unusual.length > 0 ||
      prefixLength !== first.prefixLength,
  );
}

/** The resource of an address, or of a list that begins with it. */
function resourceOf(
  group: MovingGroup,
  moving: MovingAddress,
  { agent, attributes, origin }: Pick<Primitive, 'agent' | 'attributes' | 'origin'>,
): Primitive {
  const announced = announcementAttributes(group, moving);
  const nics = Object.entries(moving.interfaces).map(([node, nic]) => ({ node, attributes: { nic } }));
  const resource = createPrimitive({
    id: moving.id,
    agent,
    attributes: { ...attributes, ...announced },
    // A process hears of what happens to a migrating address, so that its monitor only repeats its announcement.
    operations: group.form === 'migrating' && announced['arp_count_refresh'] === undefined ? '30s' : '10s',
    // Names that differ from node to node become parameters with a rule.
    ...(sharedNic(moving) === undefined && { attributesOnNodes: nics }),
    origin,
  });
  return addDefaultParameters(resource);
}

/** The resource of the plain addresses. */
function buildList(group: MovingGroup, list: readonly [MovingAddress, ...MovingAddress[]]): Contribution {
  const [{ id }] = list;
  const nics = new Set(list.map(sharedNic));
  const [nic] = nics;
  const from = list.flatMap(({ address }) => address.entries.map(({ configured }) => configured.from));
  const addresses = list.map((moving) => {
    const { address, prefixLength } = moving.address.first;
    // As ip shows it.
    const text = `${formatIpAddress(address.family, address.value)}/${prefixLength}`;
    const { suffix } = labelOf(moving);
    const label = suffix === undefined ? '' : `:${suffix}`;
    return nics.size > 1 || label !== '' ? `${text}%${sharedNic(moving)}${label}` : text;
  });
  const isMigrating = group.form === 'migrating';
  const fidelity = isMigrating ? 'exact' : 'equivalent';
  const hasIpv6 = list.some(({ address }) => address.first.address.family === 'ipv6');
  const reason = isMigrating
    ? `The resource ${id} holds this VIP. During a planned move, the new node adds the VIP before the old node removes it.`
    : `The resource ${id} adds all its VIPs at once. Separate resources would start one after the other.`;
  const resource = resourceOf(group, list[0], {
    agent: isMigrating ? migratingAgent : listAgent,
    attributes: {
      [isMigrating ? 'ip' : 'addresses']: addresses.join(' '),
      ...(nics.size === 1 && nic !== undefined && { nic }),
      ...(isMigrating && hasIpv6 && { nodad: 'true' }),
    },
    origin: createOrigin(name, fidelity, `VIPs of ${group.source.name}`, from),
  });
  return { resources: [resource], outcomes: assignOutcome(from, fidelity, reason) };
}

const name = 'virtual-address';

export const virtualAddress: Rule = {
  name,
  sentence:
    'a VIP becomes an ocf:heartbeat:IPaddr2 resource, or an ocf:kp2pcm:vip if it has an option that IPaddr2 lacks; in the fast profile the VIPs of an instance share an ocf:kp2pcm:vip resource, which moves without downtime',
  apply: ({ groups, emptied }) => [
    ...groups.flatMap((group) =>
      [...groupedBy(group.addresses, ({ id }) => id).values()].map((own) =>
        own[0].isListed ? buildList(group, own) : buildAddress(group, own[0]),
      ),
    ),
    ...[...groups, ...emptied].flatMap(addressesHeldTwice),
    { outcomes: groups.flatMap(assignAddressBlockOutcomes) },
  ],
};

function buildAddress(group: MovingGroup, moving: MovingAddress): Contribution {
  const { first, entries } = moving.address;
  const nic = sharedNic(moving);
  const label = labelOf(moving);
  const { agent, attributes, reason: whyAgent } = agentOfAddress(first, moving.byInterface, group);
  const losses = lossesOf(moving);
  const from = entries.map(({ configured }) => configured.from);
  const fidelityWith = (all: readonly AddressLoss[]) =>
    all.length > 0 ? 'approximate' : whyAgent === undefined ? 'exact' : 'equivalent';
  const labelsLost = label.lost.flatMap((loss) => loss ?? []);
  const nics = Object.entries(moving.interfaces).map(([node, own]) => `${own} (${node})`);
  const what = `${first.address.text}/${first.prefixLength} on ${nic ?? nics.join(', ')}`;
  const reasons = [
    `Becomes the resource ${moving.id}: ${what}.`,
    ...(whyAgent === undefined ? [] : [whyAgent]),
    ...needlessOptions(first),
  ];
  const resource = resourceOf(group, moving, {
    agent,
    attributes: { ...attributesOf(first, nic, label.suffix), ...attributes },
    origin: createOrigin(name, fidelityWith([...losses, ...labelsLost]), `VIP ${what}`, from),
  });
  return {
    resources: [resource],
    outcomes: entries.flatMap(({ node, configured }, place) => {
      const isAgain = entries.slice(0, place).some((entry) => entry.node === node);
      const differs = differencesFrom(first, configured, isAgain ? 'An earlier line' : 'The first node');
      const own = [...losses, ...[label.lost[place], differs].flatMap((loss) => loss ?? [])];
      const waysOut = new Set(own.map((loss) => loss.wayOut));
      return assignOutcome(
        [configured.from],
        fidelityWith(own),
        (own.length > 0 ? own.map((loss) => loss.reason) : reasons).join(' '),
        [...waysOut].join(' '),
      );
    }),
    diagnostics: [...labelsLost.slice(0, 1), ...losses].flatMap(({ diagnostic }) => diagnostic ?? []),
  };
}

/** Where another node's entry differs from the one that is translated. */
function differencesFrom(
  first: VirtualAddress,
  other: VirtualAddress,
  whose: 'An earlier line' | 'The first node',
): AddressLoss | undefined {
  const differs: [string, unknown, unknown][] = [
    ['prefix length', first.prefixLength, other.prefixLength],
    ['broadcast address', first.broadcast, other.broadcast],
    ['scope', first.scope, other.scope],
    ['preferred_lft', preferredLifetime(first), preferredLifetime(other)],
    ['noprefixroute setting', first.noPrefixRoute, other.noPrefixRoute],
    ['set of options', first.unusual.join(' '), other.unusual.join(' ')],
  ];
  const names = differs.filter(([, a, b]) => a !== b).map(([name]) => name);
  if (names.length === 0) return undefined;
  return {
    reason: `${whose} has a different ${names.join(' and ')}, which will apply to all nodes.`,
    wayOut:
      'No action is needed if that value is right. Otherwise write the same line in all files, and translate again.',
  };
}

/**
 * The prefix is always given: without one IPaddr2 takes the mask of a matching route, where Keepalived means /32 or /128,
 * and could not take over the active address. So is the interface: here if it has the same name on all nodes.
 */
function attributesOf(
  address: VirtualAddress,
  nic: string | undefined,
  label: string | undefined,
): Record<string, string> {
  const lifetime = preferredLifetime(address);
  return {
    // As ip shows it.
    ip: formatIpAddress(address.address.family, address.address.value),
    cidr_netmask: String(address.prefixLength),
    ...(nic !== undefined && { nic }),
    ...(label !== undefined && { iflabel: label }),
    ...(address.broadcast !== undefined && { broadcast: address.broadcast }),
    ...(lifetime !== undefined && { preferred_lft: lifetime }),
    ...(address.noPrefixRoute && { noprefixroute: 'true' }),
  };
}

/** The agent and its parameters, for a command that is typed. */
function agentInWords(address: VirtualAddress, nic: string, group: MovingGroup): string {
  const { agent, attributes } = agentOfAddress(address, true, group);
  const { text } = address.address;
  const all = { ip: text, cidr_netmask: String(address.prefixLength), nic, ...attributes };
  return [agent, ...Object.entries(all).map(([name, value]) => `${name}=${value}`)].join(' ');
}

const inOneInstance =
  'No action is needed if the VIP may move with that group. Otherwise list the VIP only in the instance with which it should move, and translate again.';

/**
 * One that Keepalived has on an interface that it created is found by its value only, so that a second one must be created
 * after the migration.
 */
function addressesHeldTwice(group: MovingGroup): Contribution[] {
  return group.heldElsewhere.map(({ address, group: holder, instance, otherInterface }): Contribution => {
    const from = address.entries.map(({ configured }) => configured.from);
    const { text } = address.first.address;
    const at = address.first.from.directive.span;
    if (otherInterface === undefined && holder === group.id)
      return {
        outcomes: assignOutcome(
          from,
          'equivalent',
          `${instance} in the same sync group also has ${text}. As before, the VIP is up only once and moves with both instances.`,
        ),
      };
    if (otherInterface === undefined) {
      const own = group.source.instances.find(({ addresses }) => addresses.includes(address))?.name;
      const reason = `The group ${holder} already has ${text} on the same interface. The VIP moves with that group, independently of this instance.`;
      return {
        outcomes: assignOutcome(from, 'approximate', reason, inOneInstance),
        diagnostics: [
          report(pacemakerFindings.addressTwice, {
            summary: `${text} is in ${own} and in ${instance}`,
            detail: `An interface can hold a VIP only once, so the VIP moves with ${instance}.`,
            at,
            help: 'list the VIP in only one instance',
          }),
        ],
      };
    }
    const id = `vip-${text.replaceAll(':', '-')}-${otherInterface}`;
    // A group without other resources does not exist yet, and needs its scores.
    const scores = computeNodeScores(group).map(({ node, score }) => `${node}=${score}`);
    const location = `, and \`pcs constraint location ${group.id} prefers ${scores.join(' ')}\``;
    const placed = group.addresses.length > 0 ? '' : location;
    const instruction = `Create the resource after the migration: \`pcs resource create ${id} ${agentInWords(address.first, otherInterface, group)}\`, then \`pcs resource group add ${group.id} ${id}\`${placed}. Until then, no node holds the VIP on ${otherInterface}.`;
    const because = `The group ${holder} also has this VIP, and the scripts cannot distinguish the two. Either they share an interface on some nodes, or one of them was on an interface that Keepalived created.`;
    const what = `${text} on ${otherInterface}`;
    return {
      outcomes: assignOutcome(from, 'manual', because, instruction),
      files: listFilesForAgent(agentOfAddress(address.first, true, group).agent),
      diagnostics: [
        reportManualStep(
          what,
          `${because} ${instruction}`,
          at,
          'create the resource right after the migration',
        ),
      ],
      manualSteps: [
        { title: `Create the second resource for ${what}`, instruction, when: 'after', from: placesOf(from) },
      ],
    };
  });
}

/** The blocks around the entries, and the interface that the entries without dev use. */
function assignAddressBlockOutcomes({ id, source }: MovingGroup): RuleOutcome[] {
  const blocks = ['virtual_ipaddress', 'virtual_ipaddress_excluded'];
  return configuredIn(source).flatMap((configured) => [
    ...assignOutcome(
      childrenNamed(configured.directive, ...blocks),
      'exact',
      `The VIPs in this block are members of the group ${id}.`,
    ),
    ...assignOutcome(
      [configured.interface.from],
      'exact',
      `The VIPs are added to this interface (nic)${configured.tracksOwnInterface.value ? ', and its link is monitored' : ''}.`,
    ),
  ]);
}
