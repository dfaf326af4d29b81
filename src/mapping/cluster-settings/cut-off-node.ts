// Keepalived fails over when the adverts of the active node stop, even if that node keeps its carrier. Corosync notices
// the same only on the network of its only link. On any other network, a clone of the agent `neighbours` does.
//
// The rule is a ban, like that of a lost link, so it outweighs any stickiness and weight. The agent marks a node only
// while another node reaches the network, so one network never bans all nodes.
import { listInstanceConfigsWithNodeNames } from '../../cluster/failover-cluster.ts';
import { groupByKey } from '../../collections/group-by-key.ts';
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

/** The name of the interface on each node of a group. */
type Network = Readonly<Record<string, string>>;

export const cutOffNode: Rule = {
  name,
  sentence:
    'Keepalived’s failover after missing adverts becomes a clone of a kp2pcm agent and a location rule, if Corosync can reach the node over another network',
  translateToPacemaker(context) {
    const hasSeveralLinks = listCorosyncLinks(context).length > 1;
    const gap = findGapInCorosyncLinks(context);
    const uses = context.groups.flatMap((group) =>
      listNetworksWithAdvertsAndVips(group)
        .filter((network) => hasSeveralLinks || gap?.unlinked.includes(network[gap.node] ?? ''))
        .map((network) => ({ group: group.id, network })),
    );
    return [...groupByKey(uses, ({ network }) => JSON.stringify(network)).values()].map((same) =>
      watchNetwork(context, same[0].network, new Set(same.map(({ group }) => group))),
    );
  },
};

function listNetworksWithAdvertsAndVips({ source, nodes, addresses, vmacs }: MovingGroup): Network[] {
  if (nodes.length < 2) return [];
  const members = listInstanceConfigsWithNodeNames(source);
  return [...addresses.map(({ interfaces }) => interfaces), ...vmacs.map(({ bases }) => bases)].filter(
    (network) => members.some(({ node, configured }) => configured.interface.value === network[node]),
  );
}

function watchNetwork({ cluster, ids }: RuleContext, network: Network, groups: Set<string>): Contribution {
  const [link = '', ...otherNames] = new Set(Object.values(network));
  const id = ids.reserveId(`neighbours-${link}`);
  const attribute = ids.reserveUniqueNodeAttributeName('kp_cut_off', link);
  const explain = (why: string) => describeOriginOfClusterElement(name, 'equivalent', why, []);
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
    ),
  });
  const { resources, constraints } = createCloneLimitedToNodes(
    primitive,
    Object.keys(network),
    cluster,
    (node) => `nothing on ${node} depends on ${link}`,
  );
  const bans = [...groups].map(
    (group): LocationRule => ({
      kind: 'rule',
      id: `${group}-${id}`,
      resource: group,
      score: '-INFINITY',
      attribute,
      operation: 'eq',
      value: '1',
      origin: explain(`cannot run on a node that is cut off from the network on ${link}`),
    }),
  );
  return { resources, constraints: [...constraints, ...bans] };
}
