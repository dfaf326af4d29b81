import { report } from '../../../grammar/source/diagnostic.ts';
import { listInstanceConfigsOfAllNodes } from '../../cluster/failover-cluster.ts';
import { groupByKey } from '../../collections/group-by-key.ts';
import { type BoundDirective, findLinesByKeyword } from '../../keepalived/words/bound-directive.ts';
import type { ManualStep, Primitive } from '../../plan/plan.ts';
import { needNoActionUnless } from '../../plan/workaround.ts';
import {
  createPrimitive,
  describeOriginOfClusterElement,
  explainLinesInReport,
  findGlobalDefsLines,
  listSourcePositions,
  type RuleOutcome,
  recordHowLinesAreTranslated,
} from '../contribution.ts';
import { getDefaultTranslationOfKeyword } from '../default-outcomes/index.ts';
import { pacemakerFindings } from '../findings.ts';
import type { MovingGroup, MovingVmac } from '../model/moving-group.ts';
import { addDefaultParameters } from '../node-parameters.ts';
import type { Rule, RuleContext } from '../rule.ts';

const name = 'vmac';

export const vmac: Rule = {
  name,
  sentence:
    'with --vmac macvlan, use_vmac becomes an ocf:kp2pcm:vmac resource, the first member of the group; without the option, the VIPs move to the base interface',
  translateToPacemaker(context) {
    const { groups, options } = context;
    const droppedLines = groups.flatMap(findDroppedVmacAndIpvlanLines);
    const distinct = groupByKey(droppedLines, ({ keyword, group }) => `${keyword} ${group.id}`);
    return {
      resources: groups.flatMap(({ vmacs }) => vmacs.map(buildVmacResource)),
      groupMembers: groups.map(({ id, vmacs }) => ({
        group: id,
        place: 'before addresses',
        members: vmacs.map((movingVmac) => movingVmac.id),
      })),
      outcomes: [
        ...recordHowVirtualMacsWereTranslated(context),
        // Tell the user in the migration report that these use_vmac and use_vmac_addr lines lose their virtual MAC
        // address.
        ...recordHowLinesAreTranslated(
          droppedLines.flatMap(({ line, keyword }) => (/^use_vmac(?:_addr)?$/.test(keyword) ? line : [])),
          getDefaultTranslationOfKeyword(['vrrp_instance', 'use_vmac']),
        ),
      ],
      manualSteps: createManualStepsForNewMacAddress(
        droppedLines.filter(({ keyword }) => keyword !== 'use_ipvlan'),
      ),
      // Report a dropped use_vmac or use_ipvlan only once per resource group, because all nodes usually have that line.
      diagnostics: [...distinct.values()].map(([{ line, keyword, group }]) => {
        const at = line.directive.span;
        return keyword === 'use_vmac' && options.vmac !== 'macvlan'
          ? report(pacemakerFindings.vmacDropped, {
              summary: `the VIPs of ${group.id} lose their virtual MAC address`,
              detail:
                'The VIPs get the MAC address of the active node. Neighbours learn it by gratuitous ARP, at the cutover and at every failover.',
              at,
              help: 'to keep the virtual MAC address, translate with --vmac macvlan',
            })
          : report(pacemakerFindings.vmacNotKept, {
              summary: `${keyword}: the VIPs move to the base interface`,
              detail:
                reasons[keyword] ??
                'kp2pcm creates a macvlan interface only for a whole instance, not for single VIPs.',
              at,
              help: 'MIGRATION.md explains what this means for the cutover',
            });
      }),
    };
  },
};

function buildVmacResource({ id, instance, mac, interfaces, bases, families }: MovingVmac): Primitive {
  const names = Object.entries({ interface: interfaces, base: bases });
  const isShared = ([, byNode]: (typeof names)[number]) => new Set(Object.values(byNode)).size === 1;
  const common = names.filter(isShared).map(([parameter, byNode]) => [parameter, Object.values(byNode)[0]]);
  const differing = names.filter((candidate) => !isShared(candidate));
  const resource = createPrimitive({
    id,
    agent: 'ocf:kp2pcm:vmac',
    attributes: {
      ...Object.fromEntries(common),
      mac,
      ...(families.join() !== 'ipv4' && { families: families.join(' ') }),
    },
    ...(differing.length > 0 && {
      attributesOnNodes: Object.keys(interfaces).map((node) => ({
        node,
        attributes: Object.fromEntries(
          differing.map(([parameter, byNode]) => [parameter, byNode[node] ?? '']),
        ),
      })),
    }),
    origin: describeOriginOfClusterElement(
      name,
      'equivalent',
      `${Object.values(interfaces)[0] ?? ''} with the virtual MAC address ${mac}, which carries the VIPs`,
      listInstanceConfigsOfAllNodes({ instances: [instance] }).flatMap(({ directive }) =>
        findLinesByKeyword(directive, 'use_vmac'),
      ),
    ),
  });
  return addDefaultParameters(resource);
}

/**
 * Records for the migration report how use_vmac and related settings, such as vmac_prefix, were translated. This covers
 * only the instances that keep their virtual MAC address (--vmac macvlan).
 */
function recordHowVirtualMacsWereTranslated({ cluster, groups }: RuleContext): RuleOutcome[] {
  const groupsWithVmac = groups.filter(({ vmacs }) => vmacs.length > 0);
  if (groupsWithVmac.length === 0) return [];
  const assignRefreshOutcome = (lines: readonly BoundDirective[], affectedGroups: readonly MovingGroup[]) => {
    const addresses = affectedGroups.flatMap((group) => group.addresses);
    const example = addresses.find(({ address }) => address.first.address.family === 'ipv4') ?? addresses[0];
    return explainLinesInReport(
      lines,
      'approximate',
      'Keepalived sent regular announcements from the virtual MAC address, so that switches remembered ' +
        'it. Switches now learn it when a VIP starts, and from every packet that the node sends from it.',
      needNoActionUnless(
        'a switch forgets the MAC address. ' +
          `In that case, run \`pcs resource update ${example?.id} arp_count_refresh=1\`. ` +
          'The agent then announces an IPv4 VIP from the virtual MAC address at each monitor operation.',
      ),
    );
  };
  return [
    ...groupsWithVmac.flatMap((group) =>
      group.vmacs.flatMap(({ id, instance, mac }) =>
        instance.members.flatMap(({ configured: { directive } }) => [
          ...explainLinesInReport(
            findLinesByKeyword(directive, 'use_vmac'),
            'equivalent',
            `${id} creates the interface with the MAC address ${mac} on the active node. ` +
              'The other nodes do not have the interface, whereas Keepalived kept it there for its adverts.',
          ),
          ...assignRefreshOutcome(findLinesByKeyword(directive, 'garp_extra_if', 'vmac_garp_intvl'), [group]),
        ]),
      ),
    ),
    ...cluster.configurations.flatMap((configuration) => [
      ...explainLinesInReport(
        [configuration.globals.vmacPrefix.from],
        'equivalent',
        'As before, the names of the interfaces start with this prefix.',
      ),
      ...assignRefreshOutcome(
        findGlobalDefsLines(configuration, 'vrrp_garp_extra_if', 'vrrp_vmac_garp_intvl'),
        groupsWithVmac,
      ),
    ]),
  ];
}

type DroppedInterfaceLine = ReturnType<typeof findDroppedVmacAndIpvlanLines>[number];

/** Finds the use_vmac, use_vmac_addr and use_ipvlan lines whose virtual interface Pacemaker will not create. */
function findDroppedVmacAndIpvlanLines(group: MovingGroup) {
  const movedVips = new Set(group.addresses.flatMap(({ address, leaves }) => (leaves ? [address] : [])));
  return group.source.instances
    .filter(({ addresses }) => addresses.some((address) => movedVips.has(address)))
    .flatMap((instance) => {
      const isKept = group.vmacs.some((kept) => kept.instance === instance);
      const keywords = isKept ? ['use_vmac_addr'] : ['use_vmac', 'use_vmac_addr', 'use_ipvlan'];
      return instance.members.flatMap(({ configured: { directive, addresses } }) => [
        ...findLinesByKeyword(directive, ...keywords).map((line) => ({ line, prefix: '' })),
        ...addresses.flatMap(({ usesVmac, from }) =>
          usesVmac ? [{ line: from, prefix: 'use_vmac of ' }] : [],
        ),
      ]);
    })
    .map(({ line, prefix }) => ({ line, keyword: `${prefix}${line.directive.words[0].value}`, group }));
}

function createManualStepsForNewMacAddress(droppedLines: readonly DroppedInterfaceLine[]): ManualStep[] {
  if (droppedLines.length === 0) return [];
  const baseInterfaces = [...new Set(droppedLines.map(({ group }) => group))].flatMap(({ addresses }) =>
    addresses.flatMap(({ interfaces }) => Object.values(interfaces)),
  );
  return [
    {
      title: 'Remove static entries for virtual MAC addresses',
      instruction:
        'Remove static ARP entries and port security for the virtual MAC addresses (00:00:5e:00:01 ' +
        'or :02, followed by the virtual router ID) from hosts and switches. From the cutover on, ' +
        'the VIPs have the MAC address of the active node. migrate.sh requires `--accept-new-mac`. ' +
        'Keepalived leaves the sysctls arp_ignore and arp_filter of ' +
        `${[...new Set(baseInterfaces)].join(', ')} at 1, and they keep that value until the next boot.`,
      when: 'before',
      from: listSourcePositions(droppedLines.map(({ line }) => line)),
    },
  ];
}

const reasons: Readonly<Record<string, string>> = {
  use_vmac:
    'The macvlan interface of a group must have the same MAC address on all nodes. Give the instance use_vmac with the same MAC address in all files.',
  use_ipvlan:
    'An ipvlan interface has the MAC address of its base interface, so nothing changes for clients. kp2pcm therefore does not create one.',
};
