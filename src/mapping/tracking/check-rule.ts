import { type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import { entryIn, groupedBy } from '../../../grammar/source/grouped.ts';
import { configuredIn, type FailoverCluster } from '../../cluster/failover-cluster.ts';
import type { TrackedKind } from '../../keepalived/election.ts';
import type { NodeConfiguration } from '../../keepalived/node-configuration.ts';
import { type BoundDirective, childrenNamed } from '../../keepalived/words/bound-directive.ts';
import type { Constraint, FateInWords, LocationRule, Origin } from '../../plan/plan.ts';
import {
  assignOutcome,
  attachOutcome,
  cloneOnNodes,
  createOrigin,
  createPrimitive,
  type PrimitiveParts,
  type RuleOutcome,
} from '../contribution.ts';
import { pacemakerFindings } from '../findings.ts';
import type { MovingGroup } from '../model/moving-group.ts';
import {
  checkKeyOf,
  conditionOf,
  configuredNodes,
  type Definition,
  type ObjectCheck,
  partialExample,
  rulesPerNode,
  type TrackEffect,
  trackingOf,
  type Variant,
} from '../model/tracking.ts';
import type { Rule, RuleContext } from '../rule.ts';

/** The outcome of a block that defines a tracked object, and of its lines by their keywords; a reason alone means equivalent. */
type DefinitionOutcome = FateInWords & {
  readonly lines: Readonly<Record<string, string | FateInWords>>;
  /** The outcome of all other lines; if absent, they have their default outcome. */
  readonly rest?: FateInWords;
};

export function assignDefinitionOutcomes(
  directive: BoundDirective,
  { lines, rest, ...own }: DefinitionOutcome,
): RuleOutcome[] {
  return [
    ...attachOutcome([directive], own),
    ...directive.children.flatMap((child) => {
      const line = entryIn(lines, child.directive.words[0].value) ?? rest;
      if (line === undefined) return [];
      return typeof line === 'string'
        ? assignOutcome([child], 'equivalent', line)
        : attachOutcome([child], line);
    }),
  ];
}

/** One outcome for each line of an entry. A weight on some members only has another effect, since it applies to the whole group. */
export function assignEntryLineOutcomes(
  { from }: TrackEffect,
  { source }: MovingGroup,
  words: FateInWords,
): RuleOutcome[] {
  const { partial } = trackingOf(source);
  const reason = `${words.reason} This applies to the whole resource group, whereas Keepalived moves a sync group only to a node that wins for every member. ${partialExample}`;
  const own = words.wayOut === undefined ? '' : `${words.wayOut} `;
  const wayOut = `${own}Add the entry to every instance of the sync group, so that Keepalived would move the VIPs too. Or remove the entry if the VIPs should stay. Then translate again.`;
  return from.flatMap((line) =>
    attachOutcome([line], partial.has(line) ? { fate: 'approximate', reason, wayOut } : words),
  );
}

/** The outcomes of a group's entries of one kind, and of their blocks. */
function assignEntryOutcomes(
  { kind, states, fidelity = 'equivalent', isPart, entryReason }: CheckKind,
  group: MovingGroup,
  checks: PlacedChecks,
): RuleOutcome[] {
  const { id, source } = group;
  const holders = [...configuredIn(source), ...source.syncGroups.map(({ configured }) => configured)];
  const blocks = isPart ? [] : holders.flatMap((holder) => childrenNamed(holder.directive, `track_${kind}`));
  const what = kind === 'interface' ? ` on the link's state` : '';
  return [
    ...assignOutcome(blocks, fidelity, `The entries of this block become location rules of ${id}${what}.`),
    ...trackingOf(source).effects.flatMap((effect) => {
      const check = effect.kind === kind && !effect.isNeverUp && checks.get(checkKeyOf(effect))?.check;
      if (!check || check.notCountedBy?.has(id) || check.spokenForIn?.has(id)) return [];
      const rule = `This becomes a ${states ? 'location rule' : 'score'} of ${id}: ${effectInWords(effect, states)}.`;
      return assignEntryLineOutcomes(effect, group, {
        fate: fidelity,
        reason: entryReason?.(effect, id) ?? rule,
      });
    }),
  ];
}

/**
 * The outcomes of all blocks that define one kind, node by node. A block that no group tracks has no effect; one that a
 * check of a real server names is not handled here.
 */
function assignOutcomesToDefinitions(
  kind: CheckKind,
  checks: readonly ObjectCheck<Definition>[],
  { cluster, groups, services }: RuleContext,
): RuleOutcome[] {
  const byName = groupedBy(checks, ({ name }) => name);
  const effects = groups.flatMap(({ source }) => trackingOf(source).effects);
  const neverUp = new Set(effects.flatMap(({ isNeverUp, name }) => (isNeverUp ? [name] : [])));
  return cluster.configurations.flatMap((configuration) => {
    const checked = checkedObjects(configuration);
    return kind.definedIn(configuration, []).flatMap((definition) => {
      const { name, directive } = definition;
      if (!directive) return [];
      const variants = byName.get(name)?.flatMap((check) => check.variants) ?? [];
      const variant = variants.find(({ nodes }) => nodes.includes(configuration.node));
      if (variant && kind.outcome)
        return assignDefinitionOutcomes(directive, kind.outcome({ ...variant, definition }));
      if (kind.unwatched && neverUp.has(name) && !kind.agent(definition, ''))
        return assignDefinitionOutcomes(directive, kind.unwatched);
      const object = `${kind.kind} ${name}`;
      if (kind.isPart || services.gone.has(object) || checked.has(object)) return [];
      const reason = 'No instance with VIPs tracks this check, so it has no effect.';
      return assignOutcome([directive, ...directive.children], 'not-needed', reason);
    });
  });
}

/** Files and BFD sessions that checks of real servers name. */
function checkedObjects({ virtualServers }: NodeConfiguration): ReadonlySet<string> {
  const checkers = virtualServers.flatMap(({ realServers }) =>
    realServers.flatMap((realServer) => realServer.checkers),
  );
  return new Set(
    checkers.flatMap((checker) => {
      if (checker.kind === 'FILE_CHECK') return [`file ${checker.trackFile}`];
      return checker.kind === 'BFD_CHECK' ? [`bfd ${checker.bfdInstance}`] : [];
    }),
  );
}

/** Reports checks that two nodes define differently; a file that is tracked with several weights is reported once. */
function differing({ keyword }: CheckKind, checks: readonly ObjectCheck<Definition>[]): Diagnostic[] {
  if (keyword === undefined) return [];
  return [...groupedBy(checks, ({ name }) => name)].flatMap(([name, [{ variants }]]) => {
    const [first, second] = variants;
    if (!first || !second) return [];
    return report(pacemakerFindings.checkDiffers, {
      summary: `${keyword} ${name} differs between ${first.nodes[0]} and ${second.nodes[0]}`,
      detail: 'Each node keeps its own definition.',
      at: first.directives[0]?.directive.span,
      notes: second.directives.slice(0, 1).map(({ directive }) => ({
        text: `${second.nodes[0]} defines it here`,
        at: directive.span,
      })),
      help: 'if they are meant to be one check, make them the same on all nodes',
    });
  });
}

function effectInWords({ name, weight, reverse }: TrackEffect, states: CheckKind['states']): string {
  if (!states && weight === 0) return `cannot run where ${name} ${reverse ? 'is 0' : 'is not 0'}`;
  if (!states)
    return `the value of ${name} times ${reverse ? -weight : weight} is added to the score; cannot run where that product is -254 or less`;
  const { score, when } = conditionOf({ weight, reverse });
  const state = `where ${name} ${states[when][2]}`;
  if (score === '-INFINITY') return `cannot run ${state}`;
  return `score ${score > 0 ? '+' : ''}${score} ${state}`;
}

/** Objects that an agent monitors on nodes, with the result in a node attribute, and whose weight becomes location rules. */
export interface CheckKind<One extends Definition = Definition> {
  /** Name of the mapping rule. */
  readonly rule: string;
  readonly sentence: string;
  readonly kind: TrackedKind;
  /** Replaces the usual prefix of its node attributes. */
  readonly attributePrefix?: string;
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
  /** The outcomes of its definition. */
  outcome?(watched: Variant<One>): DefinitionOutcome;
  /** The same if it is tracked, but nothing can monitor it. */
  readonly unwatched?: DefinitionOutcome;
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
          outcomes: assignEntryOutcomes(kind, group, places),
        })),
        {
          outcomes: assignOutcomesToDefinitions(kind, checks, context),
          diagnostics: differing(kind, checks),
        },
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
  const origin = createOrigin(rule, fidelity, does, variant.directives);
  return cloneOnNodes(
    createPrimitive({ ...parts, id: variant.id, origin }),
    variant.nodes,
    cluster,
    (node) =>
      noun
        ? `${node} does not define the ${noun} ${name} in this way`
        : `nothing on ${node} depends on ${name}`,
  );
}

/** Checks by their keys, each with its place among all of them. There may be thousands. */
type PlacedChecks = ReadonlyMap<string, { readonly check: ObjectCheck<Definition>; readonly place: number }>;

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
    const origin = createOrigin(rule, 'exact', why, effect.from);
    return { kind: 'score-attribute', id, resource, attribute, ...onNode, origin };
  }
  const { score, when } = conditionOf(effect);
  const [operation, value] = states[when];
  const origin = createOrigin(rule, fidelity, why, effect.from);
  return { kind: 'rule', id, resource, score, attribute, operation, value, ...onNode, origin };
}
