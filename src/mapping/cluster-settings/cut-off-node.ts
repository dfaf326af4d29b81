// Keepalived fails over when the adverts of the active node stop, even if that node keeps its carrier. Corosync notices
// the same only on the network of its only link. On any other network, a clone of the agent `neighbours` does.
//
// The rule is a ban, like that of a lost link, so it outweighs any stickiness and weight. The agent marks a node only
// while another node reaches the network, so one network never bans all nodes.
import { listInstanceConfigsWithNodeNames } from '../../cluster/failover-cluster.ts';
import { groupByKey } from '../../collections/group-by-key.ts';
import type { BoundDirective } from '../../keepalived/words/bound-directive.ts';
import { cutOffNodeRule as name } from '../../plan/cut-off-node.ts';
import type { LocationRule } from '../../plan/plan.ts';
import {
  type Contribution,
  createCloneLimitedToNodes,
  createPrimitive,
  describeOriginOfClusterElement,
  retriedAfterFailure,
} from '../contribution.ts';
import type { MovingGroup } from '../model/moving-group.ts';
import type { Rule, RuleContext } from '../rule.ts';
import { findGapInCorosyncLinks, listCorosyncLinks } from './corosync-links.ts';

/** A network on which a group has both adverts and a VIP. */
interface NetworkUse {
  readonly group: string;
  /** The name of the interface on each node of the group. */
  readonly network: Readonly<Record<string, string>>;
  /** The `interface` lines of the instances that send those adverts. */
  readonly lines: readonly BoundDirective[];
}

export const cutOffNode: Rule = {
  name,
  sentence:
    'Keepalived’s failover after missing adverts becomes a clone of a kp2pcm agent and a location rule, if Corosync can reach the node over another network',
  translateToPacemaker(context) {
    const hasSeveralLinks = listCorosyncLinks(context).length > 1;
    const gap = findGapInCorosyncLinks(context);
    const uses = context.groups
      .flatMap(listNetworkUses)
      .filter(({ network }) => hasSeveralLinks || gap?.unlinked.includes(network[gap.node] ?? ''));
    return [...groupByKey(uses, ({ network }) => JSON.stringify(network)).values()].map((same) =>
      watchNetwork(context, same),
    );
  },
};

function listNetworkUses({ id: group, source, nodes, addresses, vmacs }: MovingGroup): NetworkUse[] {
  if (nodes.length < 2) return [];
  const members = listInstanceConfigsWithNodeNames(source);
  const networks = [...addresses.map(({ interfaces }) => interfaces), ...vmacs.map(({ bases }) => bases)];
  return [...groupByKey(networks, (network) => JSON.stringify(network)).values()].flatMap(([network]) => {
    const lines = members
      .filter(({ node, configured }) => configured.interface.value === network[node])
      .map(({ configured }) => configured.interface.from ?? configured.directive);
    return lines.length > 0 ? { group, network, lines } : [];
  });
}

function watchNetwork(
  { cluster, ids }: RuleContext,
  uses: readonly [NetworkUse, ...NetworkUse[]],
): Contribution {
  const [{ network }] = uses;
  const [link = '', ...otherNames] = [...new Set(Object.values(network))].sort();
  const id = ids.reserveId(`neighbours-${link}`);
  const attribute = ids.reserveUniqueNodeAttributeName('kp_cut_off', link);
  const explain = (why: string, lines: NetworkUse['lines']) =>
    describeOriginOfClusterElement(name, 'equivalent', why, lines);
  const primitive = createPrimitive({
    id,
    agent: 'ocf:kp2pcm:neighbours',
    attributes: { ...(otherNames.length === 0 && { interface: link }), attribute },
    ...(otherNames.length > 0 && {
      attributesOnNodes: Object.entries(network).map(([node, own]) => ({
        node,
        attributes: { interface: own },
      })),
    }),
    operations: '2s',
    meta: retriedAfterFailure,
    origin: explain(
      `sets ${attribute} to 1 on a node that reaches no host on ${link}, while another node does`,
      uses.flatMap(({ lines }) => lines),
    ),
  });
  const { resources, constraints } = createCloneLimitedToNodes(
    primitive,
    Object.keys(network),
    cluster,
    (node) => `nothing on ${node} depends on ${link}`,
  );
  const bans = uses.map(
    ({ group, lines }): LocationRule => ({
      kind: 'rule',
      id: `${group}-${id}`,
      resource: group,
      score: '-INFINITY',
      attribute,
      operation: 'eq',
      value: '1',
      origin: explain(`cannot run on a node that is cut off from the network on ${link}`, lines),
    }),
  );
  return { resources, constraints: [...constraints, ...bans] };
}
