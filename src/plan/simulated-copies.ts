import { groupByKey } from '../collections/group-by-key.ts';
import type { ObjectName } from '../keepalived/election.ts';
import { getResourceLookupTables } from './contents.ts';
import type { WatchedAttribute } from './placement-model.ts';
import type { Plan } from './plan.ts';

/** The copies of one replicated resource at the start of a simulation. */
interface SimulatedCopies {
  readonly clone: string;
  /** The primitive in that clone. */
  readonly server: string;
  readonly groups: readonly string[];
  readonly primary: string;
  readonly replicas: readonly string[];
  /** A replica is not current while this imaginary check fails on its node. */
  readonly replication: ObjectName;
}

/** Lists the followed clones that the plan contains. The node with the highest priority starts as primary. */
export function listSimulatedCopies(plan: Plan): SimulatedCopies[] {
  return [...groupByKey(plan.followed ?? [], ({ resource }) => resource)].flatMap(([clone, followers]) => {
    const resource = getResourceLookupTables(plan).byId.get(clone);
    if (resource?.kind !== 'clone') return [];
    const groups = followers.map(({ group }) => group);
    const ranked = plan.instances
      .flatMap(({ group, nodes }) => (groups.includes(group) ? nodes : []))
      .sort((a, b) => (b.priority ?? 0) - (a.priority ?? 0));
    const [primary = '', ...replicas] = new Set(ranked.map(({ node }) => node));
    const replication = { kind: 'script', name: `the replication of ${clone}` } as const;
    return { clone, server: resource.of, groups, primary, replicas, replication };
  });
}

/**
 * Returns the node attributes that decide the promotion. The first primary always keeps the highest promotion score,
 * so that a failback would show. If the plan has a rule against old copies, an old copy keeps its score, as with the
 * agent for Redis. Without such a rule, the agent is trusted to refuse the promotion.
 */
export function listAttributesOfCopies(plan: Plan): WatchedAttribute[] {
  return listSimulatedCopies(plan).flatMap(({ clone, server, primary, replicas, replication }) => {
    const rules = (getResourceLookupTables(plan).locations.get(clone) ?? []).flatMap((rule) =>
      rule.kind === 'rule' && rule.role === 'Promoted' && rule.operation === 'ne' ? rule : [],
    );
    const describe = (
      attribute: string,
      nodes: readonly string[],
      current: string,
      old: string,
    ): WatchedAttribute => ({
      attribute,
      nodes,
      object: replication,
      writes: (state) => (state === 1 ? current : old),
      noticedWithinMs: () => 0,
    });
    return [
      describe(`master-${server}`, [primary], '1001', '1001'),
      describe(`master-${server}`, replicas, '1', rules.length > 0 ? '1' : '-1'),
      ...rules.map(({ attribute, value }) => describe(attribute, [primary, ...replicas], value, 'old')),
    ];
  });
}
