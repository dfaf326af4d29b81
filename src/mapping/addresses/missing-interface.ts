// Keeps an interface that is missing on one node from stopping a VIP on all nodes.
import { groupByKey } from '../../group-by-key.ts';
import type { Constraint, Operation, Order } from '../../plan/plan.ts';
import { describeOriginOfClusterElement } from '../contribution.ts';
import type { MovingGroup } from '../model/moving-group.ts';
import { createOptionalOrderConstraint } from '../ordering.ts';
import type { PlacementContext, Rule } from '../rule.ts';
import { findVipsWithTakenAddress, listVipsSuitableForIpAddr2 } from './address-agent.ts';
import { failureMetaAttributes } from './instance.ts';

/**
 * The start operation of IPaddr2. Up to resource-agents 4.16, the start returns "not configured" if the interface is
 * missing, and Pacemaker then bans the group from every node. Only on-fail=ignore prevents that ban. The failure is not
 * lost: the monitor runs right after the start and finds no VIP, and the rule `failedVip` then moves the group.
 */
export const ipAddr2StartOperation: Operation = {
  name: 'start',
  options: { timeout: '20s', 'on-fail': 'ignore' },
};

/**
 * Pacemaker does not apply migration-threshold to a resource whose last start was an ignored failure (observed with
 * 2.1.5), and would restart the VIP on the same node without end. This rule reads the same fail count instead, which
 * expires with the group's failure-timeout.
 */
export const failedVip: Rule<PlacementContext> = {
  name: 'failed-vip',
  sentence:
    'a resource group leaves a node on which the monitor of an IPaddr2 resource has failed three times',
  translateToPacemaker({ groups }) {
    const taken = findVipsWithTakenAddress(groups);
    const constraints = groups.flatMap((group) =>
      listVipsSuitableForIpAddr2([group]).flatMap((vip) =>
        taken.has(vip) ? [] : banAfterFailures(group.id, vip.id),
      ),
    );
    return { constraints };
  },
};

/** Pacemaker names a fail count after the operation and its interval in milliseconds. */
export function formatFailCountName(vip: string, intervalS = 10): string {
  return `fail-count-${vip}#monitor_${intervalS * 1000}`;
}

function banAfterFailures(group: string, vip: string): Constraint {
  const value = failureMetaAttributes['migration-threshold'];
  const why = `${group} leaves a node after ${value} failures of ${vip}; on-fail=ignore keeps a failed start from stopping it on all nodes`;
  return {
    kind: 'rule',
    id: `${vip}-failed`,
    resource: group,
    score: '-INFINITY',
    attribute: formatFailCountName(vip),
    operation: 'gte',
    value,
    origin: describeOriginOfClusterElement(failedVip.name, 'equivalent', why, []),
  };
}

const name = 'link-before-vip';

export const linkBeforeVip: Rule<PlacementContext> = {
  name,
  sentence:
    'a resource group starts after the link monitors of its VIPs, so that it does not try a node that lacks an interface',
  translateToPacemaker({ groups, checks, constraints }) {
    const monitors = groupByKey(checks.links, (link) => link.name);
    const bans = new Set(
      constraints.flatMap((rule) =>
        rule.kind === 'rule' && rule.score === '-INFINITY' ? `${rule.resource} ${rule.attribute}` : [],
      ),
    );
    const orders = groups.flatMap((group) =>
      listInterfacesOfVips(group)
        .flatMap((link) => monitors.get(link) ?? [])
        .flatMap(({ variants }) => variants)
        .filter(({ attribute }) => bans.has(`${group.id} ${attribute}`))
        .map(({ id, definition }) => startGroupAfterLinkMonitor(group.id, `${id}-clone`, definition.name)),
    );
    return { orders };
  },
};

function listInterfacesOfVips({ addresses, vmacs }: MovingGroup): string[] {
  const byNode = [...addresses.map(({ interfaces }) => interfaces), ...vmacs.map(({ bases }) => bases)];
  return [...new Set(byNode.flatMap((names) => Object.values(names)))].sort();
}

/**
 * A link monitor reports its first result while it starts. The order is optional, because a stopped link monitor must
 * not stop the VIPs.
 */
function startGroupAfterLinkMonitor(group: string, monitor: string, link: string): Order {
  const why = `when nodes boot, ${group} waits for the link monitor, so that it does not start on a node without ${link}`;
  const origin = describeOriginOfClusterElement(name, 'equivalent', why, []);
  return { ...createOptionalOrderConstraint(monitor, group, origin), symmetrical: false };
}
