import { report } from '../../../grammar/source/diagnostic.ts';
import { groupedBy } from '../../../grammar/source/grouped.ts';
import { configuredIn } from '../../cluster/failover-cluster.ts';
import { preferredLifetime } from '../../keepalived/instances/virtual-address.ts';
import type { VirtualAddress } from '../../keepalived/node-configuration.ts';
import { childrenNamed } from '../../keepalived/words/bound-directive.ts';
import { formatIpAddress } from '../../keepalived/words/ip-address.ts';
import type { AddressForm } from '../../plan/address-forms.ts';
import { type Contribution, fatesOf, leftToDo, originOf, placesOf, type RuleFate } from '../contribution.ts';
import { agentFiles, primitive } from '../elements.ts';
import { pacemakerFindings } from '../findings.ts';
import { scoresOf } from '../placement/scores.ts';
import type { Rule } from '../rule.ts';
import { agentOfAddress, needlessOptions } from './address-agent.ts';
import { buildList } from './address-list.ts';
import { type AddressLoss, labelOf, lossesOf } from './address-losses.ts';
import { announcementAttributes, monitoredEvery } from './announcement.ts';
import type { MovingAddress, MovingGroup } from './moving-group.ts';

const name = 'virtual-address';

export const virtualAddress: Rule = {
  name,
  sentence:
    'the virtual addresses of an instance become an ocf:kp2pcm:IPaddr2 resource, which migrates without a gap; one with options of its own has a resource of its own. With --addresses single they become ocf:heartbeat:IPaddr2 resources, where that agent suffices',
  apply: ({ groups, emptied }) => [
    ...groups.flatMap((group) =>
      [...groupedBy(group.addresses, ({ id }) => id).values()].map((own) =>
        own[0].isListed ? buildList(name, group, own) : buildAddress(group, own[0]),
      ),
    ),
    ...[...groups, ...emptied].flatMap(addressesHeldTwice),
    { fates: groups.flatMap(blockFates) },
  ],
};

function buildAddress(group: MovingGroup, moving: MovingAddress): Contribution {
  const { first, entries } = moving.address;
  const [shared, ...others] = new Set(Object.values(moving.interfaces));
  const nic = others.length === 0 ? shared : undefined;
  const label = labelOf(moving);
  const { agent, attributes, reason: whyAgent } = agentOfAddress(first, moving.byInterface, group.form);
  const announced = announcementAttributes(group, moving);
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
  return {
    resources: [
      primitive({
        id: moving.id,
        agent,
        attributes: {
          ...attributesOf(first, nic, label.suffix),
          ...attributes,
          ...announced,
        },
        operations: monitoredEvery(group, announced),
        // Names that differ from node to node become parameters with a rule.
        ...(nic === undefined && {
          attributesOnNodes: Object.entries(moving.interfaces).map(([node, own]) => ({
            node,
            attributes: { nic: own },
          })),
        }),
        origin: originOf(name, fidelityWith([...losses, ...labelsLost]), `address ${what}`, from),
      }),
    ],
    fates: entries.flatMap(({ node, configured }, place) => {
      const isAgain = entries.slice(0, place).some((entry) => entry.node === node);
      const differs = differencesFrom(first, configured, isAgain ? 'An earlier line' : 'The first node');
      const own = [...losses, ...[label.lost[place], differs].flatMap((loss) => loss ?? [])];
      const waysOut = new Set(own.map((loss) => loss.wayOut));
      return fatesOf(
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
    ['noprefixroute', first.noPrefixRoute, other.noPrefixRoute],
    ['options', first.unusual.join(' '), other.unusual.join(' ')],
  ];
  const names = differs.filter(([, a, b]) => a !== b).map(([name]) => name);
  if (names.length === 0) return undefined;
  return {
    reason: `${whose}'s ${names.join(' and ')} will apply to all nodes; this line differs.`,
    wayOut:
      'Nothing needs doing if that one is right. Otherwise write the same line in all files, and translate again.',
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
function agentInWords(address: VirtualAddress, nic: string, form: AddressForm): string {
  const { agent, attributes } = agentOfAddress(address, true, form);
  const { text } = address.address;
  const all = { ip: text, cidr_netmask: String(address.prefixLength), nic, ...attributes };
  return [agent, ...Object.entries(all).map(([name, value]) => `${name}=${value}`)].join(' ');
}

const inOneInstance =
  'Nothing needs doing if it may move with that group. Otherwise list it only in the instance with which it should move, and translate again.';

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
        fates: fatesOf(
          from,
          'equivalent',
          `${instance} of the same sync group has ${text} too: it is up once, and moves with both, as before.`,
        ),
      };
    if (otherInterface === undefined) {
      const own = group.source.instances.find(({ addresses }) => addresses.includes(address))?.name;
      const reason = `The group ${holder} already has ${text} on the same interface: the address moves with that group, whatever this instance does.`;
      return {
        fates: fatesOf(from, 'approximate', reason, inOneInstance),
        diagnostics: [
          report(pacemakerFindings.addressTwice, {
            summary: `${text} is in ${own} and in ${instance}`,
            detail: `An interface can have it only once: it moves with ${instance}.`,
            at,
            help: 'list the address in one instance only',
          }),
        ],
      };
    }
    const id = `vip-${text.replaceAll(':', '-')}-${otherInterface}`;
    // A group without other resources does not exist yet, and needs its scores.
    const scores = scoresOf(group).map(({ node, score }) => `${node}=${score}`);
    const location = `, and \`pcs constraint location ${group.id} prefers ${scores.join(' ')}\``;
    const placed = group.addresses.length > 0 ? '' : location;
    const instruction = `Create it after the migration: \`pcs resource create ${id} ${agentInWords(address.first, otherInterface, group.form)}\`, then \`pcs resource group add ${group.id} ${id}\`${placed}. Until then no node has it on ${otherInterface}.`;
    const because = `The group ${holder} has it too, partly on the same interfaces, or one of the two was on an interface that Keepalived created: the scripts cannot distinguish them.`;
    const what = `${text} on ${otherInterface}`;
    return {
      fates: fatesOf(from, 'manual', because, instruction),
      files: agentFiles(group.form === 'migrating' ? 'IPaddr2' : 'address'),
      diagnostics: [
        leftToDo(what, `${because} ${instruction}`, at, 'create the resource right after the migration'),
      ],
      manualSteps: [{ title: `Create ${what} too`, instruction, when: 'after', from: placesOf(from) }],
    };
  });
}

/** The blocks around the entries, and the interface that the entries without dev use. */
function blockFates({ id, source }: MovingGroup): RuleFate[] {
  const blocks = ['virtual_ipaddress', 'virtual_ipaddress_excluded'];
  return configuredIn(source).flatMap((configured) => [
    ...fatesOf(
      childrenNamed(configured.directive, ...blocks),
      'exact',
      `Its addresses are the members of the group ${id}.`,
    ),
    ...fatesOf(
      [configured.interface.from],
      'exact',
      'The interface (nic) of the addresses, whose link is monitored.',
    ),
  ]);
}
