import { groupedBy } from '../../../grammar/source/grouped.ts';
import { formatIpAddress } from '../../keepalived/words/ip-address.ts';
import { listAgent, migratingAgent } from '../../plan/address-forms.ts';
import type { ElementIds } from '../../plan/element-ids.ts';
import { type Contribution, fatesOf, originOf } from '../contribution.ts';
import { primitive } from '../elements.ts';
import { labelOf } from './address-losses.ts';
import { announcementAttributes, monitoredEvery } from './announcement.ts';
import type { MovingAddress, MovingGroup } from './moving-group.ts';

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
  const { address } = moving;
  const entries = address.entries.map((entry) => ({
    ...entry,
    configured: { ...entry.configured, label: undefined },
  }));
  const { suffix } = labelOf(moving);
  return (
    suffix !== undefined &&
    sharedNic(moving) !== undefined &&
    isPlain({ ...moving, address: { ...address, entries } })
  );
}

/** Whether all nodes have it with its prefix length and nothing else. */
export function isPlain({ address: { first, entries }, leaves, byInterface }: MovingAddress): boolean {
  return (
    !leaves &&
    !byInterface &&
    entries.every(
      ({
        configured: { label, peer, scope, broadcast, noPrefixRoute, unusual, preferredLft, prefixLength },
      }) =>
        (label ?? peer ?? scope ?? broadcast ?? preferredLft) === undefined &&
        !noPrefixRoute &&
        unusual.length === 0 &&
        prefixLength === first.prefixLength,
    )
  );
}

/** The resource of the plain addresses. */
export function buildList(
  rule: string,
  group: MovingGroup,
  list: readonly [MovingAddress, ...MovingAddress[]],
): Contribution {
  const [{ id, interfaces }] = list;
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
  const announced = announcementAttributes(group, list[0]);
  const fidelity = isMigrating ? 'exact' : 'equivalent';
  const hasIpv6 = list.some(({ address }) => address.first.address.family === 'ipv6');
  const reason = isMigrating
    ? `The resource ${id} has it. When it moves, the new node has it before the old one gives it up.`
    : `The resource ${id} adds all its addresses at once. Separate resources would start one after the other.`;
  return {
    resources: [
      primitive({
        id,
        agent: isMigrating ? migratingAgent : listAgent,
        attributes: {
          [isMigrating ? 'ip' : 'addresses']: addresses.join(' '),
          ...(nics.size === 1 && nic !== undefined && { nic }),
          ...(isMigrating && hasIpv6 && { nodad: 'true' }),
          ...announced,
        },
        operations: monitoredEvery(group, announced),
        ...(nic === undefined && {
          attributesOnNodes: Object.entries(interfaces).map(([node, own]) => ({
            node,
            attributes: { nic: own },
          })),
        }),
        origin: originOf(rule, fidelity, `addresses of ${group.source.name}`, from),
      }),
    ],
    fates: fatesOf(from, fidelity, reason),
  };
}
