import { groupedBy } from '../../../grammar/source/grouped.ts';
import { configuredIn, membersOf } from '../../cluster/failover-cluster.ts';
import type { VrrpInstance } from '../../keepalived/node-configuration.ts';
import type { Route, RoutingRule } from '../../keepalived/routing/routing-configuration.ts';
import { childrenNamed } from '../../keepalived/words/bound-directive.ts';
import type { MovingGroup } from '../addresses/moving-group.ts';
import { type Contribution, carriedByHand, fatesOf, originOf } from '../contribution.ts';
import { ignoringFailures, primitive } from '../elements.ts';
import type { Rule, RuleContext } from '../rule.ts';
import {
  heartbeatParameters,
  networkWord,
  routeParameters,
  ruleParameters,
  ruleWords,
  unusedOptions,
} from './ip-words.ts';

/** What virtual_routes and virtual_rules differ in. */
interface Routing<Entry> {
  /** Of the kp2pcm agent, of the entries and so of the block. */
  readonly kind: 'route' | 'rule';
  readonly sentence: string;
  readonly what: string;
  readonly after: string;
  entriesOf(instance: VrrpInstance): readonly Entry[];
  /** Two entries with the same parameters are one to the kernel. */
  parametersOf(entry: Entry): Record<string, string>;
  inWords(entry: Entry): {
    readonly id: string;
    readonly why: string;
    /** Those of ocf:heartbeat:Route, where that does the same. */
    readonly plain?: Record<string, string> | undefined;
    readonly unused?: readonly string[];
  };
}

export const virtualRoute = ruleFor<Route>({
  kind: 'route',
  sentence:
    'a virtual route becomes a resource of a kp2pcm agent that adds routes, and migrates with the addresses; with --addresses single an ocf:heartbeat:Route where that agent suffices',
  what: 'routes',
  after: 'them',
  entriesOf: ({ virtualRoutes }) => virtualRoutes,
  parametersOf: routeParameters,
  inWords: (route) => ({
    id: `route-${networkWord(route.destination)}`,
    why: `route to ${networkWord(route.destination)}`,
    plain: heartbeatParameters(route),
    unused: unusedOptions(route),
  }),
});

export const virtualRule = ruleFor<RoutingRule>({
  kind: 'rule',
  sentence: 'a virtual rule becomes a resource of a kp2pcm agent that adds policy rules',
  what: 'policy rules',
  after: 'them and the routes',
  entriesOf: ({ virtualRules }) => virtualRules,
  parametersOf: ruleParameters,
  inWords: (rule) => ({ id: `rule-${rule.preference}`, why: `policy rule ${ruleWords(rule).join(' ')}` }),
});

function ruleFor<Entry extends Route | RoutingRule>(routing: Routing<Entry>): Rule {
  const { kind, sentence } = routing;
  return {
    name: `virtual-${kind}`,
    sentence,
    apply: (context) => [
      ...context.groups.map((group) => inGroup(routing, group, context)),
      withoutGroup(routing, context),
    ],
  };
}

/** The entries of a group as its members, each once, in the order in which they are configured. */
function inGroup<Entry extends Route | RoutingRule>(
  { kind, after, entriesOf, parametersOf, inWords }: Routing<Entry>,
  { id: group, source, form }: MovingGroup,
  { ids }: RuleContext,
): Contribution {
  const all = new Set(membersOf(source).map(({ node }) => node));
  const entries = source.instances
    // By node, so that names do not depend on the order in which the nodes are given.
    .flatMap(({ members }) => [...members].sort((one, other) => (one.node < other.node ? -1 : 1)))
    .flatMap(({ node, configured }) => entriesOf(configured).map((entry) => ({ node, entry })));
  const distinct = groupedBy(entries, ({ entry }) => JSON.stringify(parametersOf(entry)));
  const made = [...distinct.values()].map((same) => {
    const [{ entry: first }] = same;
    const { id, why, plain, unused = [] } = inWords(first);
    const nodes = [...new Set(same.map(({ node }) => node))];
    const isEverywhere = nodes.length === all.size;
    // That agent cannot migrate.
    const isPlain = isEverywhere && plain !== undefined && form !== 'migrating';
    const from = same.map(({ entry }) => entry.from);
    const tracked = same.some(({ entry }) => entry.tracked);
    const resource = primitive({
      id: ids.take(id),
      agent: isPlain ? 'ocf:heartbeat:Route' : `ocf:kp2pcm:${kind}`,
      attributes: isPlain
        ? plain
        : { ...parametersOf(first), ...(!isEverywhere && { nodes: nodes.join(' ') }) },
      // One that the kernel refuses, or that cannot be removed, must not move or block the addresses. One that is tracked is
      // added again when it is deleted; any other is not monitored.
      operations: ignoringFailures('10s', tracked),
      // However often one is deleted, the addresses stay where they are.
      meta: { 'migration-threshold': '0' },
      origin: originOf(`virtual-${kind}`, 'equivalent', why, from),
    });
    const reasons = [
      `${resource.id} adds it on the node with the addresses, after ${after}.`,
      tracked
        ? 'When it is deleted, it is added again, and the active node stays the same.'
        : 'As before, nothing happens when it is deleted.',
      ...(isEverywhere ? [] : [`Only ${nodes.join(', ')} has it: elsewhere the resource does nothing.`]),
      ...(unused.length > 0 ? [`The kernel does not use ${unused.join(' and ')}, so it is left out.`] : []),
    ];
    return { resource, fates: fatesOf(from, tracked ? 'equivalent' : 'exact', reasons.join(' ')) };
  });
  const resources = made.map(({ resource }) => resource);
  return {
    resources,
    groupMembers: [{ group, place: 'routing', members: resources.map(({ id }) => id) }],
    fates: [
      ...fatesOf(
        configuredIn(source).flatMap(({ directive }) => childrenNamed(directive, `virtual_${kind}s`)),
        'equivalent',
        `Its ${kind}s are members of the group ${group}, after the addresses.`,
      ),
      ...made.flatMap(({ fates }) => fates),
    ],
  };
}

/** Blocks of instances without an address, so that no group can have their entries. */
function withoutGroup<Entry>({ kind, what }: Routing<Entry>, { cluster, groups }: RuleContext): Contribution {
  const grouped = new Set(groups.map(({ source }) => source));
  const [first, ...others] = cluster.groups
    .filter((group) => !grouped.has(group))
    .flatMap(configuredIn)
    .flatMap(({ directive }) => childrenNamed(directive, `virtual_${kind}s`));
  if (!first) return {};
  return carriedByHand(
    `Carry over virtual_${kind}s`,
    [first, ...others],
    `The instance has no address, and so no group that could add its ${what}.`,
    'Put them into the network configuration of the node that needs them, or give the instance an address.',
  );
}
