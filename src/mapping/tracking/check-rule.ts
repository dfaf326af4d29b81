import { groupedBy } from '../../../grammar/source/grouped.ts';
import type { FailoverCluster } from '../../cluster/failover-cluster.ts';
import type { TrackedKind } from '../../keepalived/election/contender.ts';
import type { NodeConfiguration } from '../../keepalived/node-configuration.ts';
import type { Constraint, LocationRule, Origin } from '../../plan/plan.ts';
import type { MovingGroup } from '../addresses/moving-group.ts';
import { originOf } from '../contribution.ts';
import { clonedOn, type PrimitiveParts, primitive } from '../elements.ts';
import type { Rule, RuleContext } from '../rule.ts';
import type { Definition, ObjectCheck, Variant } from './checks.ts';
import {
  type DefinitionFate,
  definitionFates,
  differing,
  effectInWords,
  entryFates,
} from './definition-fates.ts';
import { conditionOf } from './track-scores.ts';
import { checkKeyOf, configuredNodes, rulesPerNode, type TrackEffect, trackingOf } from './tracking.ts';

/** Objects that an agent monitors on nodes, with the result in a node attribute, and whose weight becomes location rules. */
export interface CheckKind<One extends Definition = Definition> {
  /** Name of the mapping rule. */
  readonly rule: string;
  readonly sentence: string;
  readonly kind: TrackedKind;
  checksIn(context: RuleContext): readonly ObjectCheck<One>[];
  /** @param tracked names of all that are tracked */
  definedIn(configuration: NodeConfiguration, tracked: readonly string[]): readonly One[];
  /** Its name in messages: `script`; an interface has none, since no block defines it. */
  readonly noun?: string;
  /** Its block, for messages about nodes with different definitions. */
  readonly keyword?: string;
  /** A part of another kind, whose rule handles the rest. */
  readonly isPart?: true;
  /** Nodes that define it without tracking it do not monitor it. */
  readonly runsWhereTracked?: true;
  /** pcs refuses two ocf:pacemaker:ping with one attribute. */
  readonly hasOwnAttributes?: true;
  /** Undefined if nothing can monitor it. Nodes with the same agent share it. */
  agent(definition: One, attribute: string): WatchingAgent | undefined;
  /** How exactly location rules match its weights; equivalent if absent. */
  readonly fidelity?: 'exact' | 'equivalent';
  /** The attribute's values for its states, and the states in words; absent if the value is the score itself. */
  readonly states?: Readonly<Record<'up' | 'down', AttributeState>>;
  /** The fates of its definition. */
  fate?(watched: Variant<One>): DefinitionFate;
  /** The same if it is tracked, but nothing can monitor it. */
  readonly unwatched?: DefinitionFate;
  /** The reason for an entry that tracks it, if it is more than the rule. */
  entryReason?(effect: TrackEffect, group: string): string;
}

export type WatchingAgent = Omit<PrimitiveParts, 'id' | 'origin'> & {
  /** What it does, for the plan. */
  readonly does: string;
  /** Equivalent if absent. */
  readonly fidelity?: Origin['fidelity'];
};

/** A comparison that is false for an attribute that is not set yet: until then the rule first-report applies. */
type AttributeState = readonly [LocationRule['operation'], value: string, words: string];

/** @param besides what else the rule handles */
export function checkRule(kind: CheckKind, besides: Rule['apply'] = () => []): Rule {
  return {
    name: kind.rule,
    sentence: kind.sentence,
    apply(context) {
      const checks = kind.checksIn(context);
      const places = new Map(checks.map((check, place) => [check.key, { check, place }]));
      return [
        ...checks.flatMap(({ variants }) => variants.map((variant) => watch(kind, variant, context.cluster))),
        ...context.groups.map((group) => ({
          constraints: weightRules(kind, group, places),
          fates: entryFates(kind, group, places),
        })),
        { fates: definitionFates(kind, checks, context), diagnostics: differing(kind, checks) },
        ...[besides(context)].flat(),
      ];
    },
  };
}

/** The agent of nodes with one definition. Others, and those that do not need it, do not run it. */
function watch({ rule, noun, agent }: CheckKind, variant: Variant<Definition>, cluster: FailoverCluster) {
  const { name } = variant.definition;
  const made = agent(variant.definition, variant.attribute);
  if (!made) return {};
  const { does, fidelity = 'equivalent', ...parts } = made;
  const origin = originOf(rule, fidelity, does, variant.directives);
  return clonedOn(primitive({ ...parts, id: variant.id, origin }), variant.nodes, cluster, (node) =>
    noun ? `${node} does not define the ${noun} ${name} like this` : `nothing on ${node} depends on ${name}`,
  );
}

/** Checks by their keys, each with its place among all of them. There may be thousands. */
export type PlacedChecks = ReadonlyMap<
  string,
  { readonly check: ObjectCheck<Definition>; readonly place: number }
>;

/** The location rules for the weights of a kind in a group. */
function weightRules(kind: CheckKind, group: MovingGroup, checks: PlacedChecks): Constraint[] {
  const watched = trackingOf(group.source).watched.filter((effect) => effect.kind === kind.kind);
  const nodes = configuredNodes(group);
  const rules = [...groupedBy(watched, ({ name }) => name).values()]
    .flatMap((same) => rulesPerNode(nodes, same))
    .flatMap((rule) => {
      const known = checks.get(checkKeyOf(rule.effect));
      return known && !known.check.notCountedBy?.has(group.id) ? [{ ...known, ...rule }] : [];
    });
  // In the order of all checks; those that only some nodes run, in the order of the group's entries.
  if (!kind.runsWhereTracked) rules.sort((one, other) => one.place - other.place);
  return rules.flatMap(({ check: { variants }, ...rule }) =>
    variants
      .filter(({ nodes: own }, index) =>
        kind.hasOwnAttributes ? rule.node === undefined || own.includes(rule.node) : index === 0,
      )
      .map((variant) => locationRule(kind, group.id, variant, rule)),
  );
}

function locationRule(
  { rule, states, fidelity = 'equivalent' }: CheckKind,
  resource: string,
  { id: agent, attribute }: Variant<Definition>,
  { effect, node }: { readonly effect: TrackEffect; readonly node?: string },
): Constraint {
  const id = `${resource}-${agent}${node === undefined ? '' : `-${node}`}`;
  const onNode = node !== undefined && { node };
  const why = effectInWords(effect, states);
  if (!states) {
    const origin = originOf(rule, 'exact', why, effect.from);
    return { kind: 'score-attribute', id, resource, attribute, ...onNode, origin };
  }
  const { score, when } = conditionOf(effect);
  const [operation, value] = states[when];
  const origin = originOf(rule, fidelity, why, effect.from);
  return { kind: 'rule', id, resource, score, attribute, operation, value, ...onNode, origin };
}
