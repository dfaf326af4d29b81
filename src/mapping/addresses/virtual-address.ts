import { type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import { getOwnProperty } from '../../../grammar/source/own-property.ts';
import { listInstanceConfigsOfAllNodes } from '../../cluster/failover-cluster.ts';
import { groupByKey } from '../../collections/group-by-key.ts';
import { getIpv6PreferredLifetime } from '../../keepalived/instances/virtual-address.ts';
import type { VirtualAddress } from '../../keepalived/node-configuration.ts';
import { findLinesByKeyword } from '../../keepalived/words/bound-directive.ts';
import { formatIpAddress, isLinkLocal } from '../../keepalived/words/ip-address.ts';
import type { ElementIds } from '../../plan/element-ids.ts';
import type { Primitive } from '../../plan/plan.ts';
import { migratingAgent } from '../../plan/vip-agents.ts';
import { joinWorkarounds, needNoActionUnless, type Workaround } from '../../plan/workaround.ts';
import {
  type Contribution,
  createPrimitive,
  describeOriginOfClusterElement,
  explainLinesInReport,
  listFilesForAgent,
  listSourcePositions,
  type RuleOutcome,
  reportManualStep,
} from '../contribution.ts';
import { pacemakerFindings } from '../findings.ts';
import type { MovingAddress, MovingGroup } from '../model/moving-group.ts';
import { computeNodeScores } from '../model/scores.ts';
import { addDefaultParameters } from '../node-parameters.ts';
import type { Rule } from '../rule.ts';
import {
  chooseResourceAgentForVip,
  findVipOptionRejectedByKernel,
  findVipsWithTakenAddress,
  ipAddr2Agent,
} from './address-agent.ts';
import { buildGratuitousArpParameters } from './announcement.ts';

/**
 * Returns sentences for the report about VIP options, such as -nodad, that have the same effect after the migration.
 */
function describeExactlyTranslatedVipOptions({ address, unusual, preferredLft }: VirtualAddress): string[] {
  if (address.family === 'ipv6')
    return [
      unusual.includes('-nodad')
        ? 'The kernel first checks whether another host has the address, as -nodad requests.'
        : 'As with Keepalived, the VIP is added without duplicate address detection.',
    ];
  const flags = unusual.filter((option) => ['home', '-nodad', 'mngtmpaddr'].includes(option));
  return [
    ...flags.map((flag) => `${flag} has no effect on an IPv4 address.`),
    // Keepalived 2.2.7 ignores the preferred_lft option of an IPv4 VIP and always uses `forever` (observed).
    ...(preferredLft === undefined
      ? []
      : [`preferred_lft ${preferredLft} has no effect: Keepalived sets it for IPv6 only.`]),
  ];
}

/** A feature of a VIP entry that is lost in the translation, with its workaround. */
interface AddressLoss {
  readonly reason: string;
  readonly workaround: Workaround;
  readonly diagnostic?: Diagnostic;
}

/**
 * Lists the features of a VIP that the cluster cannot keep, such as a virtual MAC address. Labels are handled
 * separately, by translateVipLabel.
 */
function listUnsupportedVipFeatures({
  address: { first: address },
  leaves: removedInterfaceKind,
  interfaces,
}: MovingAddress): AddressLoss[] {
  const at = address.from.directive.span;
  const losses: AddressLoss[] = [];
  const rejectedOption = findVipOptionRejectedByKernel(address);
  if (rejectedOption !== undefined) {
    const { text } = address.address;
    const detail =
      `${kernelRejectionReasons[rejectedOption]} Keepalived logs the error and continues without the VIP. ` +
      'Pacemaker adds the VIP without the option.';
    const diagnostic = report(pacemakerFindings.addressRefused, {
      summary: `no node holds ${text}, because the kernel rejects it with ${rejectedOption}`,
      detail,
      at,
      help: `remove ${rejectedOption}, or remove the whole entry`,
    });
    const workaround = `If you want the VIP, remove ${rejectedOption} in all files. Otherwise remove the whole entry. Then translate again.`;
    losses.push({ reason: detail, workaround, diagnostic });
  }
  if (address.unusual.includes('use_vmac'))
    losses.push({
      reason:
        'The VIP loses the virtual MAC address that its entry requests, and moves to the base interface.',
      workaround:
        'To keep a virtual MAC address, move the VIP to a separate instance with use_vmac and the ' +
        'interface of the entry, and translate with `--vmac macvlan`. Otherwise, before the cutover, ' +
        'remove static ARP entries and port security for the old MAC address from hosts and switches.',
    });
  // Report a VIP that moves from Keepalived's macvlan or ipvlan interface to the parent interface, such as eth0.
  const bases = [...new Set(Object.values(interfaces))].join(' or ');
  if (removedInterfaceKind === 'vmac')
    losses.push({
      reason: `The VIP loses its virtual MAC address and gets the MAC address of ${bases}.`,
      workaround: 'See use_vmac of the instance.',
    });
  if (removedInterfaceKind === 'ipvlan')
    losses.push({
      reason: `The VIP moves from its ipvlan interface to ${bases}, which has the same MAC address.`,
      workaround: 'See use_ipvlan of the instance.',
    });
  return losses;
}

const kernelRejectionReasons: Readonly<Record<string, string>> = {
  autojoin: 'Only a multicast address can have autojoin.',
  mngtmpaddr: 'Only an address with a prefix of 64 bits can have mngtmpaddr.',
};

/**
 * Translates the label of a VIP, such as `eth0:web`, to IPaddr2's parameter iflabel (`web`). If that is not possible,
 * returns warnings that say why the label is dropped.
 */
function translateVipLabel({ id, address, interfaces }: MovingAddress) {
  const names = Object.values(interfaces);
  const labels = address.entries.map(({ node, configured: { label } }) => {
    const nic = getOwnProperty(interfaces, node) ?? names[0] ?? '';
    return { label, nic, suffix: label?.startsWith(`${nic}:`) ? label.slice(nic.length + 1) : undefined };
  });
  const [suffix, ...others] = new Set(labels.map((label) => label.suffix));
  // Set IPaddr2's parameter iflabel only if the VIP has the same label suffix on all nodes, such as `web` in
  // `eth0:web`. IPaddr2 4.16 cannot take over a VIP from Keepalived if iflabel does not match the VIP's label.
  if (suffix !== undefined && others.length === 0 && findWhyLabelIsUnusable(suffix, names) === undefined)
    return { suffix, lost: [] as AddressLoss[] };
  const lost = labels.map(({ label, nic, suffix: lineSuffix }, place): AddressLoss | undefined => {
    // A label that equals the interface name is the kernel's default, so leaving it out loses nothing.
    if (label === undefined || label === nic) return undefined;
    const why =
      findWhyLabelIsUnusable(lineSuffix ?? label, names) ??
      (lineSuffix === undefined
        ? `IPaddr2 would change it to ${nic}:${label}`
        : 'the label must be the same on all nodes, and another line has a different one or none');
    const labelText = label === '' ? 'an empty label' : `label ${label}`;
    return {
      reason: `${labelText.replace(/^./, (first) => first.toUpperCase())} is left out: ${why}.`,
      workaround: needNoActionUnless(
        'a program uses the label. In that case, use the same short label ' +
          'of the form interface:word in all files, reload Keepalived and translate again. ' +
          `Alternatively, set a label after the migration with \`pcs resource update ${id} iflabel=web\`.`,
      ),
      diagnostic: report(pacemakerFindings.labelTooLong, {
        summary: `${labelText} is left out: ${why}`,
        at: address.entries[place]?.configured.from.directive.span,
        help: 'choose another label if a program needs one',
      }),
    };
  });
  // Leaving out iflabel is safe, because IPaddr2 then accepts a VIP with any label.
  return { suffix: undefined, lost };
}

/**
 * Checks whether IPaddr2 can create a label such as `eth0:web` from the suffix (`web`) on all the given interfaces.
 * Returns the reason if it cannot, and undefined if it can.
 */
function findWhyLabelIsUnusable(suffix: string, names: readonly string[]): string | undefined {
  if (suffix === '') return 'IPaddr2 ignores an empty one';
  // A VIP label must not have special characters, because IPaddr2 inserts it into a shell command without quoting it.
  if (/[\s\\*?[]/.test(suffix)) return 'IPaddr2 would split or expand it';
  const long = names.map((name) => `${name}:${suffix}`).find(({ length }) => length > 15);
  return long === undefined ? undefined : `IPaddr2 would change it to ${long}, more than 15 characters`;
}

/**
 * The maximum number of VIPs in one resource. The agent gets the list in one environment variable, which
 * Linux limits to 128 kB.
 */
const maxAddressesPerResource = 1000;

/**
 * Merges the VIPs of a resource group into one resource, except for VIPs with special options. This speeds up a
 * failover, because Pacemaker would start separate resources one after the other.
 */
export function mergeVipsIntoSharedResources(group: MovingGroup, ids: ElementIds): MovingGroup {
  if (group.profile === 'standard') return group;
  const mergeableVips = group.addresses.filter(
    (vip) => hasOnlyAddressAndPrefixLength(vip) || canMergeLabelledVipWithOtherVips(vip),
  );
  // Group the VIPs, so that each list can become one resource. The VIPs in a list must have the same gratuitous ARP
  // settings. If an interface has different names on different nodes, its VIPs get their own list, because that
  // resource needs a `nic` parameter for each node.
  const lists = groupByKey(mergeableVips, (vip) =>
    JSON.stringify([
      buildGratuitousArpParameters(group, vip),
      findInterfaceNameSharedByAllNodes(vip) === undefined && vip.interfaces,
    ]),
  );
  let id = '';
  const listIds = new Map(
    [...lists.values()].flatMap((list) =>
      list.map((vip, index) => {
        if (index % maxAddressesPerResource === 0) id = ids.reserveId(`ip-${group.id}`);
        return [vip, id] as const;
      }),
    ),
  );
  return {
    ...group,
    addresses: group.addresses.map((vip) => {
      const sharedId = listIds.get(vip);
      return sharedId === undefined ? vip : { ...vip, id: sharedId, isListed: true };
    }),
  };
}

function findInterfaceNameSharedByAllNodes({ interfaces }: MovingAddress): string | undefined {
  const [nic, ...others] = new Set(Object.values(interfaces));
  return others.length === 0 ? nic : undefined;
}

/**
 * True if a VIP with a label can still share a resource with other VIPs. The VIP must have no other option, its label
 * must be translatable, and its interface must have the same name on all nodes.
 */
function canMergeLabelledVipWithOtherVips(vip: MovingAddress): boolean {
  return (
    translateVipLabel(vip).suffix !== undefined &&
    findInterfaceNameSharedByAllNodes(vip) !== undefined &&
    !doesVipNeedItsOwnResource(vip)
  );
}

/** True if no node gives the VIP a label or any option besides its prefix length. */
function hasOnlyAddressAndPrefixLength(vip: MovingAddress): boolean {
  return (
    !doesVipNeedItsOwnResource(vip) &&
    vip.address.entries.every(({ configured }) => configured.label === undefined)
  );
}

/**
 * True if the VIP cannot share a resource with other VIPs, for example because it has a `peer` or `scope` option. The
 * VIP's label is not considered here.
 */
function doesVipNeedItsOwnResource({
  address: { first, entries },
  leaves,
  byInterface,
}: MovingAddress): boolean {
  if (leaves || byInterface) return true;
  return entries.some(
    ({ configured: { peer, scope, broadcast, noPrefixRoute, unusual, preferredLft, prefixLength } }) =>
      (peer ?? scope ?? broadcast ?? preferredLft) !== undefined ||
      noPrefixRoute ||
      unusual.length > 0 ||
      prefixLength !== first.prefixLength,
  );
}

/** Creates a Pacemaker resource that manages VIPs. If the resource manages a list of VIPs, `vip` is the first. */
function createAddressResource(
  group: MovingGroup,
  vip: MovingAddress,
  { agent, attributes, origin }: Pick<Primitive, 'agent' | 'attributes' | 'origin'>,
): Primitive {
  const arpParameters = buildGratuitousArpParameters(group, vip);
  // The monitor of IPaddr2 repeats only gratuitous ARP. For an IPv6 VIP it sends nothing, and logs an error.
  if (agent === ipAddr2Agent && vip.address.first.address.family === 'ipv6')
    delete arpParameters['arp_count_refresh'];
  // The default sender announces nothing if it cannot write its PID file, as when /run is full.
  else if (agent === ipAddr2Agent) arpParameters['arp_sender'] = 'iputils_arping';
  const nics = Object.entries(vip.interfaces).map(([node, nic]) => ({ node, attributes: { nic } }));
  const resource = createPrimitive({
    id: vip.id,
    agent,
    attributes: { ...attributes, ...arpParameters },
    // Monitor the VIP only every 30 s if a background process watches it too. That process runs in the fast
    // profile, and it notices a lost VIP at once.
    operations:
      // Keep the interval at 10 s if the monitor operation must also repeat gratuitous ARP.
      group.profile === 'fast' && arpParameters['arp_count_refresh'] === undefined ? '30s' : '10s',
    // If the interface name differs between nodes, nic is set per node with a rule.
    ...(findInterfaceNameSharedByAllNodes(vip) === undefined && { attributesOnNodes: nics }),
    origin,
  });
  return addDefaultParameters(resource);
}

/**
 * Translates several VIPs to one shared Pacemaker resource, and explains the translation of each VIP for the report.
 */
function translateVipsToOneResource(
  group: MovingGroup,
  list: readonly [MovingAddress, ...MovingAddress[]],
): Contribution {
  const [{ id }] = list;
  const nics = new Set(list.map(findInterfaceNameSharedByAllNodes));
  const [nic] = nics;
  const from = list.flatMap(({ address }) => address.entries.map(({ configured }) => configured.from));
  const addresses = list.map((vip) => {
    const { address, prefixLength } = vip.address.first;
    // Each VIP is written in the form that `ip address show` prints.
    const text = `${formatIpAddress(address.family, address.value)}/${prefixLength}`;
    const { suffix } = translateVipLabel(vip);
    const label = suffix === undefined ? '' : `:${suffix}`;
    return nics.size > 1 || label !== '' ? `${text}%${findInterfaceNameSharedByAllNodes(vip)}${label}` : text;
  });
  const hasIpv6 = list.some(({ address }) => address.first.address.family === 'ipv6');
  const reason = `The resource ${id} holds this VIP. During a planned move, the new node adds the VIP before the old node removes it.`;
  const resource = createAddressResource(group, list[0], {
    agent: migratingAgent,
    attributes: {
      ip: addresses.join(' '),
      ...(nics.size === 1 && nic !== undefined && { nic }),
      ...(hasIpv6 && { nodad: 'true' }),
    },
    origin: describeOriginOfClusterElement(name, 'exact', `VIPs of ${group.source.name}`, from),
  });
  return { resources: [resource], outcomes: explainLinesInReport(from, 'exact', reason) };
}

const name = 'virtual-address';

export const virtualAddress: Rule = {
  name,
  sentence:
    'a VIP becomes an ocf:heartbeat:IPaddr2 resource, or an ocf:kp2pcm:vip if it has an option that ' +
    'IPaddr2 lacks; in the fast profile the VIPs of an instance share an ocf:kp2pcm:vip resource, ' +
    'which moves without downtime',
  translateToPacemaker({ groups, groupsWithOnlyDuplicateVips }) {
    const taken = findVipsWithTakenAddress(groups);
    return [
      ...groups.flatMap((group) =>
        [...groupByKey(group.addresses, ({ id }) => id).values()].map((vips) =>
          vips[0].isListed
            ? translateVipsToOneResource(group, vips)
            : translateSingleVip(group, vips[0], taken.has(vips[0])),
        ),
      ),
      ...[...groups, ...groupsWithOnlyDuplicateVips].flatMap(reportDuplicateAddresses),
      { outcomes: groups.flatMap(explainTranslationOfVipBlocks) },
    ];
  },
};

const missingRouterFlag =
  'IPaddr2 never announces a VIP as a router, so an IPv6 gateway needs `--agents fast`. migrate.sh stops if the interface forwards IPv6.';

function translateSingleVip(group: MovingGroup, vip: MovingAddress, isTaken: boolean): Contribution {
  const { first, entries } = vip.address;
  const nic = findInterfaceNameSharedByAllNodes(vip);
  const label = translateVipLabel(vip);
  const { agent, attributes, reason: whyAgent } = chooseResourceAgentForVip(first, group, isTaken);
  const losses = listUnsupportedVipFeatures(vip);
  const from = entries.map(({ configured }) => configured.from);
  const chooseFidelity = (all: readonly AddressLoss[]) =>
    all.length > 0 ? 'approximate' : whyAgent === undefined ? 'exact' : 'equivalent';
  const labelsLost = label.lost.flatMap((loss) => loss ?? []);
  const nics = Object.entries(vip.interfaces).map(([node, name]) => `${name} (${node})`);
  const vipText = `${first.address.text}/${first.prefixLength} on ${nic ?? nics.join(', ')}`;
  const reasons = [
    `Becomes the resource ${vip.id}: ${vipText}.`,
    ...(whyAgent === undefined ? [] : [whyAgent]),
    ...describeExactlyTranslatedVipOptions(first),
    ...(agent === ipAddr2Agent && first.address.family === 'ipv6' && isLinkLocal(first.address)
      ? [missingRouterFlag]
      : []),
  ];
  const resource = createAddressResource(group, vip, {
    agent,
    attributes: { ...buildVipResourceParameters(first, nic, label.suffix), ...attributes },
    origin: describeOriginOfClusterElement(
      name,
      chooseFidelity([...losses, ...labelsLost]),
      `VIP ${vipText}`,
      from,
    ),
  });
  return {
    resources: [resource],
    outcomes: entries.flatMap(({ node, configured }, place) => {
      const isRepeatedOnNode = entries.slice(0, place).some((entry) => entry.node === node);
      const conflict = describeConflictingVipOptions(
        first,
        configured,
        isRepeatedOnNode ? 'An earlier line' : 'The first node',
      );
      const lineLosses = [...losses, ...[label.lost[place], conflict].flatMap((loss) => loss ?? [])];
      return explainLinesInReport(
        [configured.from],
        chooseFidelity(lineLosses),
        (lineLosses.length > 0 ? lineLosses.map((loss) => loss.reason) : reasons).join(' '),
        joinWorkarounds(lineLosses.map((loss) => loss.workaround)),
      );
    }),
    diagnostics: [...labelsLost.slice(0, 1), ...losses].flatMap(({ diagnostic }) => diagnostic ?? []),
  };
}

/**
 * Describes the options, such as the prefix length, in which two lines for the same VIP differ. Those options of the
 * second line are lost, because kp2pcm translates only the first line. Returns undefined if the lines agree.
 */
function describeConflictingVipOptions(
  first: VirtualAddress,
  other: VirtualAddress,
  subject: 'An earlier line' | 'The first node',
): AddressLoss | undefined {
  const comparisons: [string, unknown, unknown][] = [
    ['prefix length', first.prefixLength, other.prefixLength],
    ['broadcast address', first.broadcast, other.broadcast],
    ['scope', first.scope, other.scope],
    ['preferred_lft', getIpv6PreferredLifetime(first), getIpv6PreferredLifetime(other)],
    ['noprefixroute setting', first.noPrefixRoute, other.noPrefixRoute],
    ['set of options', first.unusual.join(' '), other.unusual.join(' ')],
  ];
  const names = comparisons.filter(([, a, b]) => a !== b).map(([name]) => name);
  if (names.length === 0) return undefined;
  return {
    reason: `${subject} has a different ${names.join(' and ')}, which will apply to all nodes.`,
    workaround:
      'No action is needed if that value is right. Otherwise write the same line in all files, and translate again.',
  };
}

/**
 * Returns the basic parameters of a VIP resource, such as ip, cidr_netmask and nic.
 * @param nic The interface of the VIP, or undefined if its name differs between nodes.
 */
function buildVipResourceParameters(
  address: VirtualAddress,
  nic: string | undefined,
  label: string | undefined,
): Record<string, string> {
  const lifetime = getIpv6PreferredLifetime(address);
  return {
    // The VIP is written in the form that `ip address show` prints.
    ip: formatIpAddress(address.address.family, address.address.value),
    // Always set cidr_netmask, even to Keepalived's default of /32 or /128. Otherwise IPaddr2 would use the netmask of
    // a matching route, and could not take over the VIP that Keepalived has added.
    cidr_netmask: String(address.prefixLength),
    ...(nic !== undefined && { nic }),
    ...(label !== undefined && { iflabel: label }),
    ...(address.broadcast !== undefined && { broadcast: address.broadcast }),
    ...(lifetime !== undefined && { preferred_lft: lifetime }),
    ...(address.noPrefixRoute && { noprefixroute: 'true' }),
  };
}

/** Formats the agent and its parameters for a `pcs resource create` command that the administrator types. */
function formatAgentArguments(address: VirtualAddress, nic: string, group: MovingGroup): string {
  const { agent, attributes } = chooseResourceAgentForVip(address, group);
  const { text } = address.address;
  const all = { ip: text, cidr_netmask: String(address.prefixLength), nic, ...attributes };
  // pcs refuses a second IPaddr2 resource with the same address.
  const force = agent === ipAddr2Agent ? ['--force'] : [];
  return [agent, ...Object.entries(all).map(([name, value]) => `${name}=${value}`), ...force].join(' ');
}

const duplicateVipWorkaround =
  'No action is needed if the VIP may move with that group. Otherwise list the VIP only in the instance with which it should move, and translate again.';

/** Reports each VIP that gets no Pacemaker resource because another vrrp_instance already has the same IP address. */
function reportDuplicateAddresses(group: MovingGroup): Contribution[] {
  return group.duplicateVips.map(
    ({ address, group: otherGroupId, instance, otherInterface }): Contribution => {
      const from = address.entries.map(({ configured }) => configured.from);
      const { text } = address.first.address;
      const at = address.first.from.directive.span;
      if (otherInterface === undefined && otherGroupId === group.id)
        return {
          outcomes: explainLinesInReport(
            from,
            'equivalent',
            `${instance} in the same sync group also has ${text}. As before, the VIP is up only once and moves with both instances.`,
          ),
        };
      if (otherInterface === undefined) {
        const instanceName = group.source.instances.find(({ addresses }) =>
          addresses.includes(address),
        )?.name;
        const reason = `The group ${otherGroupId} already has ${text} on the same interface. The VIP moves with that group, independently of this instance.`;
        return {
          outcomes: explainLinesInReport(from, 'approximate', reason, duplicateVipWorkaround),
          diagnostics: [
            report(pacemakerFindings.addressTwice, {
              summary: `${text} is in ${instanceName} and in ${instance}`,
              detail: `An interface can hold a VIP only once, so the VIP moves with ${instance}.`,
              at,
              help: 'list the VIP in only one instance',
            }),
          ],
        };
      }
      const id = `vip-${text.replaceAll(':', '-')}-${otherInterface}`;
      // Build the pcs commands with which the administrator creates this VIP's resource manually.
      const scores = computeNodeScores(group).map(({ node, score }) => `${node}=${score}`);
      const location = `, and \`pcs constraint location ${group.id} prefers ${scores.join(' ')}\``;
      // An administrator must sometimes create all VIP resources of a vrrp_instance by hand. kp2pcm then generates
      // neither a resource group nor a location constraint for that instance. So add `pcs constraint location` to the
      // commands that the administrator is told to run.
      const locationStep = group.addresses.length > 0 ? '' : location;
      const instruction =
        `Create the resource after the migration: \`pcs resource create ${id} ` +
        `${formatAgentArguments(address.first, otherInterface, group)}\`, then \`pcs resource group add ` +
        `${group.id} ${id}\`${locationStep}. Until then, no node holds the VIP on ${otherInterface}.`;
      const manualReason =
        `The group ${otherGroupId} also has this VIP, and the scripts cannot distinguish the two. ` +
        'Either they share an interface on some nodes, or one of them was on an interface ' +
        'that Keepalived created.';
      const vipText = `${text} on ${otherInterface}`;
      return {
        outcomes: explainLinesInReport(from, 'manual', manualReason, instruction),
        files: listFilesForAgent(chooseResourceAgentForVip(address.first, group).agent),
        diagnostics: [
          reportManualStep(
            vipText,
            `${manualReason} ${instruction}`,
            at,
            'create the resource right after the migration',
          ),
        ],
        manualSteps: [
          {
            title: `Create the second resource for ${vipText}`,
            instruction,
            when: 'after',
            from: listSourcePositions(from),
          },
        ],
      };
    },
  );
}

/**
 * Explains for the report how the virtual_ipaddress blocks and the `interface` line of each instance are translated.
 */
function explainTranslationOfVipBlocks({ id, source }: MovingGroup): RuleOutcome[] {
  const blocks = ['virtual_ipaddress', 'virtual_ipaddress_excluded'];
  return listInstanceConfigsOfAllNodes(source).flatMap((configured) => [
    ...explainLinesInReport(
      findLinesByKeyword(configured.directive, ...blocks),
      'exact',
      `The VIPs in this block are members of the group ${id}.`,
    ),
    ...explainLinesInReport(
      [configured.interface.from],
      'exact',
      `The VIPs are added to this interface (nic)${configured.tracksOwnInterface.value ? ', and its link is monitored' : ''}.`,
    ),
  ]);
}
