// A node that has lost Corosync's only link is a cluster of its own. When the link returns, ethmonitor can report it
// before Corosync has found the other nodes, and the node would start the VIPs beside their holder.
//
// A plan with several links waits too. They may share a cable, and a running cluster may not have all of them yet.
//
// A clone of the agent Delay stops with the link, and the group waits while it starts again. Dampening the attribute
// of ethmonitor would delay the report of a lost link too. The agent of the fast profile has this wait built in.
import { groupByKey } from '../../collections/group-by-key.ts';
import type { LocationRule, Order } from '../../plan/plan.ts';
import { stopsWithoutQuorum } from '../../plan/protection.ts';
import { returningLinkRule as name, rejoinS } from '../../plan/returning-link.ts';
import {
  type Contribution,
  createClone,
  createPrimitive,
  describeOriginOfClusterElement,
} from '../contribution.ts';
import { createOptionalOrderConstraint } from '../ordering.ts';
import { decideWhichResourceAgentsToUse } from '../profile.ts';
import { findQuorumDeviceHost, isFencingEnabled, type PlacementContext, type Rule } from '../rule.ts';
import { chooseQuorumPolicy } from './fencing-and-quorum.ts';

export const returningLink: Rule<PlacementContext> = {
  name,
  sentence:
    'Keepalived’s wait for adverts after a link has returned becomes a clone of ocf:heartbeat:Delay, if nothing else prevents a split brain',
  translateToPacemaker(context) {
    if (!canNodeStartVipsAlone(context)) return [];
    const attributes = new Set(
      context.checks.links.flatMap(({ variants }) => variants.map(({ attribute }) => attribute)),
    );
    const bans = context.constraints.flatMap((rule) =>
      rule.kind === 'rule' && rule.score === '-INFINITY' && attributes.has(rule.attribute) ? rule : [],
    );
    return bans.length > 0 ? createWait(context.ids.reserveId('link-wait'), bans) : [];
  },
};

function canNodeStartVipsAlone(context: PlacementContext): boolean {
  const needsMajority =
    context.cluster.nodes.length > 2 &&
    stopsWithoutQuorum({ quorumPolicy: chooseQuorumPolicy(context).policy });
  return (
    decideWhichResourceAgentsToUse(context.options) === 'standard' &&
    !needsMajority &&
    !isFencingEnabled(context) &&
    findQuorumDeviceHost(context.options) === undefined
  );
}

const nameLink = ({ attribute, node }: LocationRule): string =>
  attribute.replace(/^ethmonitor_/, '') + (node === undefined ? '' : `.${node}`);

/**
 * All groups share one clone, because Pacemaker runs only a few actions at a time, and the waits would add up.
 * @param bans The rules that keep the groups off a node without one of their links.
 */
function createWait(id: string, bans: readonly LocationRule[]): Contribution {
  const why = `a node whose link returns waits ${rejoinS} s for the other nodes, and the VIPs stay where they are until then`;
  const origin = describeOriginOfClusterElement(name, 'equivalent', why, []);
  const delay = createPrimitive({
    id,
    agent: 'ocf:heartbeat:Delay',
    attributes: { startdelay: `${rejoinS}`, stopdelay: '0', mondelay: '0' },
    operations: '60s',
    origin,
  });
  const clone = createClone(delay);
  return {
    resources: [delay, clone],
    constraints: [...groupByKey(bans, nameLink)].map(([link, [ban]]) => ({
      ...ban,
      id: `${id}-${link}`,
      resource: clone.id,
      origin,
    })),
    orders: [...new Set(bans.map(({ resource }) => resource))].flatMap((group): Order[] => {
      const start = { ...createOptionalOrderConstraint(clone.id, group, origin), symmetrical: false };
      // Without the second order, the VIPs would be down while a failback waits.
      return [start, { ...start, id: `${group}-leaves-after-${clone.id}`, secondAction: 'stop' }];
    }),
  };
}
