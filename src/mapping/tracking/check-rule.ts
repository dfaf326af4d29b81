import { type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import { getOwnProperty, groupByKey } from '../../../grammar/source/grouped.ts';
import { type FailoverCluster, listInstanceConfigsOfAllNodes } from '../../cluster/failover-cluster.ts';
import type { TrackedKind } from '../../keepalived/election.ts';
import type { NodeConfiguration } from '../../keepalived/node-configuration.ts';
import { type BoundDirective, findLinesByKeyword } from '../../keepalived/words/bound-directive.ts';
import type { Constraint, FateInWords, LocationRule, Origin } from '../../plan/plan.ts';
import {
  assignOutcome,
  attachOutcomeToDirectives,
  cloneOnNodes,
  createPrimitive,
  describeOriginOfPlanElement,
  type PrimitiveParts,
  type RuleOutcome,
} from '../contribution.ts';
import { pacemakerFindings } from '../findings.ts';
import type { MovingGroup } from '../model/moving-group.ts';
import {
  convertWeightToScore,
  type Definition,
  getCheckKeyForTrackEntry,
  getEffectiveTracking,
  listConfiguredNodes,
  type ObjectCheck,
  partialExample,
  splitLocationRulesByNode,
  type TrackEffect,
  type Variant,
} from '../model/tracking.ts';
import type { Rule, RuleContext } from '../rule.ts';

/**
 * What the report says about a block such as vrrp_script, and about the lines in it. `lines` maps each keyword to its
 * outcome. A plain string there means "equivalent", with that string as the reason.
 */
type DefinitionOutcome = FateInWords & {
  readonly lines: Readonly<Record<string, string | FateInWords>>;
  /**
   * What the report says about the lines of the block whose keyword is not in `lines`. If absent, those lines get their
   * default outcome.
   */
  readonly rest?: FateInWords;
};

export function recordHowCheckBlockWasTranslated(
  directive: BoundDirective,
  { lines, rest, ...own }: DefinitionOutcome,
): RuleOutcome[] {
  return [
    ...attachOutcomeToDirectives([directive], own),
    ...directive.children.flatMap((child) => {
      const line = getOwnProperty(lines, child.directive.words[0].value) ?? rest;
      if (line === undefined) return [];
      return typeof line === 'string'
        ? assignOutcome([child], 'equivalent', line)
        : attachOutcomeToDirectives([child], line);
    }),
  ];
}

/**
 * Records for the report how an entry of a block such as track_script was translated. If only some instances of a sync
 * group have the entry, the translation is "approximate", because Pacemaker applies the weight to the whole group.
 */
export function recordHowTrackLineWasTranslated(
  { from }: TrackEffect,
  { source }: MovingGroup,
  words: FateInWords,
): RuleOutcome[] {
  const { partial } = getEffectiveTracking(source);
  const reason = `${words.reason} This applies to the whole resource group, whereas Keepalived moves a sync group only to a node that wins for every member. ${partialExample}`;
  const own = words.wayOut === undefined ? '' : `${words.wayOut} `;
  const wayOut = `${own}Add the entry to every instance of the sync group, so that Keepalived would move the VIPs too. Or remove the entry if the VIPs should stay. Then translate again.`;
  return from.flatMap((line) =>
    attachOutcomeToDirectives([line], partial.has(line) ? { fate: 'approximate', reason, wayOut } : words),
  );
}

/**
 * Records for the migration report how the track_script, track_interface or similar blocks of one VRRP instance or sync
 * group were translated.
 */
function recordHowTrackBlocksWereTranslated(
  { kind, states, fidelity = 'equivalent', isPart, entryReason }: CheckKind,
  group: MovingGroup,
  checks: PlacedChecks,
): RuleOutcome[] {
  const { id, source } = group;
  const holders = [
    ...listInstanceConfigsOfAllNodes(source),
    ...source.syncGroups.map(({ configured }) => configured),
  ];
  const blocks = isPart
    ? []
    : holders.flatMap((holder) => findLinesByKeyword(holder.directive, `track_${kind}`));
  const what = kind === 'interface' ? ` on the link's state` : '';
  return [
    ...assignOutcome(blocks, fidelity, `The entries of this block become location rules of ${id}${what}.`),
    ...getEffectiveTracking(source).effects.flatMap((effect) => {
      const check =
        effect.kind === kind && !effect.isNeverUp && checks.get(getCheckKeyForTrackEntry(effect))?.check;
      if (!check || check.notCountedBy?.has(id) || check.spokenForIn?.has(id)) return [];
      const rule = `This becomes a ${states ? 'location rule' : 'score'} of ${id}: ${describeWeightAsLocationRule(effect, states)}.`;
      return recordHowTrackLineWasTranslated(effect, group, {
        fate: fidelity,
        reason: entryReason?.(effect, id) ?? rule,
      });
    }),
  ];
}

/**
 * Records for the migration report how each vrrp_script, track_file or similar block was translated.
 * A block that no instance tracks is marked "not needed".
 * A block that a real server's health check uses is left to the mapping rule for virtual servers.
 */
function recordCheckBlockOutcomesForAllNodes(
  kind: CheckKind,
  checks: readonly ObjectCheck<Definition>[],
  { cluster, groups, services }: RuleContext,
): RuleOutcome[] {
  const byName = groupByKey(checks, ({ name }) => name);
  const effects = groups.flatMap(({ source }) => getEffectiveTracking(source).effects);
  const neverUp = new Set(effects.flatMap(({ isNeverUp, name }) => (isNeverUp ? [name] : [])));
  return cluster.configurations.flatMap((configuration) => {
    const checked = listFilesAndBfdUsedByRealServers(configuration);
    return kind.definedIn(configuration, []).flatMap((definition) => {
      const { name, directive } = definition;
      if (!directive) return [];
      const variants = byName.get(name)?.flatMap((check) => check.variants) ?? [];
      const variant = variants.find(({ nodes }) => nodes.includes(configuration.node));
      if (variant && kind.outcome)
        return recordHowCheckBlockWasTranslated(directive, kind.outcome({ ...variant, definition }));
      if (kind.unwatched && neverUp.has(name) && !kind.agent(definition, ''))
        return recordHowCheckBlockWasTranslated(directive, kind.unwatched);
      const object = `${kind.kind} ${name}`;
      if (kind.isPart || services.gone.has(object) || checked.has(object)) return [];
      const reason = 'No instance with VIPs tracks this check, so it has no effect.';
      return assignOutcome([directive, ...directive.children], 'not-needed', reason);
    });
  });
}

/** Returns the keys of the tracked files and BFD sessions that the health checks of real servers use. */
function listFilesAndBfdUsedByRealServers({ virtualServers }: NodeConfiguration): ReadonlySet<string> {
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

/**
 * Reports blocks such as vrrp_script that have the same name but different settings on two nodes. A track_file that is
 * used with several weights is reported only once.
 */
function reportChecksThatDifferBetweenNodes(
  { keyword }: CheckKind,
  checks: readonly ObjectCheck<Definition>[],
): Diagnostic[] {
  if (keyword === undefined) return [];
  return [...groupByKey(checks, ({ name }) => name)].flatMap(([name, [{ variants }]]) => {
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

function describeWeightAsLocationRule(
  { name, weight, reverse }: TrackEffect,
  states: CheckKind['states'],
): string {
  if (!states && weight === 0) return `cannot run where ${name} ${reverse ? 'is 0' : 'is not 0'}`;
  if (!states)
    return `the value of ${name} times ${reverse ? -weight : weight} is added to the score; cannot run where that product is -254 or less`;
  const { score, when } = convertWeightToScore({ weight, reverse });
  const state = `where ${name} ${states[when][2]}`;
  if (score === '-INFINITY') return `cannot run ${state}`;
  return `score ${score > 0 ? '+' : ''}${score} ${state}`;
}

/**
 * Describes how one kind of tracked object (script, interface, file, process or BFD session) is translated. A resource
 * agent stores the object's state in a node attribute, and location rules apply the object's weight.
 */
export interface CheckKind<One extends Definition = Definition> {
  /** The name of the mapping rule that translates this kind of tracked object, such as `track-script`. */
  readonly rule: string;
  readonly sentence: string;
  readonly kind: TrackedKind;
  /** Replaces the default prefix, such as `kp_interface`, in the names of the node attributes that hold the results. */
  readonly attributePrefix?: string;
  checksIn(context: RuleContext): readonly ObjectCheck<One>[];
  /**
   * Returns the definitions, such as vrrp_script blocks, that one node has for this kind of tracked object.
   * @param tracked The names of all tracked objects of this kind.
   */
  definedIn(configuration: NodeConfiguration, tracked: readonly string[]): readonly One[];
  /**
   * The word that messages use for this kind of tracked object, such as `script`. Absent for interfaces, which no block
   * defines.
   */
  readonly noun?: string;
  /**
   * The keyword that defines the tracked object, such as `vrrp_script`. It appears in the message about nodes whose
   * definitions differ.
   */
  readonly keyword?: string;
  /**
   * True if this kind of check is a special case of a general kind, as ping-only scripts are of track scripts. The
   * `track_…` blocks and all remaining objects are then reported by the mapping rule of the general kind.
   */
  readonly isPart?: true;
  /**
   * True if the resource agent runs only on nodes where an instance tracks the object, such as a track_file. Otherwise
   * the agent runs on every node that defines the object.
   */
  readonly runsWhereTracked?: true;
  /**
   * True if nodes that define a check differently need separate node attributes. pcs refuses two ocf:pacemaker:ping
   * resources that set the same attribute.
   */
  readonly hasOwnAttributes?: true;
  /**
   * Returns the resource agent and parameters that monitor a tracked object, or undefined if no agent can. Nodes with
   * equal results share one clone.
   */
  agent(definition: One, attribute: string): WatchingAgent | undefined;
  /** How closely the location rules match Keepalived's weights. The default is "equivalent". */
  readonly fidelity?: 'exact' | 'equivalent';
  /**
   * The node attribute values that mean "up" and "down" for the tracked object, and the words that messages use for
   * them. Absent for track_file, whose node attribute is itself the score.
   */
  readonly states?: Readonly<Record<'up' | 'down', AttributeState>>;
  /** Returns what the report says about the block that defines a tracked object, such as vrrp_script. */
  outcome?(watched: Variant<One>): DefinitionOutcome;
  /**
   * What the report says about the definition of a tracked object that no resource agent can monitor, such as a BFD
   * session that is never opened.
   */
  readonly unwatched?: DefinitionOutcome;
  /**
   * Returns the report's explanation of what an entry in a block such as track_interface becomes. By default, the
   * explanation describes the location rule.
   */
  entryReason?(effect: TrackEffect, group: string): string;
}

export type WatchingAgent = Omit<PrimitiveParts, 'id' | 'origin'> & {
  /** A description of what the agent does, which the plan shows as the reason for the resource. */
  readonly does: string;
  /** How closely the agent matches Keepalived's check. The default is "equivalent". */
  readonly fidelity?: Origin['fidelity'];
};

/**
 * A comparison of a node attribute that tests for one state (up or down) of a tracked object.
 * The comparison is false until the object's first check has set the attribute. Until then, the mapping rule
 * `first-report` keeps the node from taking over.
 */
type AttributeState = readonly [LocationRule['operation'], value: string, words: string];

/**
 * Creates the mapping rule that translates one kind of tracked object, such as scripts or interfaces.
 * @param besides Returns additional resources, constraints or messages for the rule to add to the plan.
 */
export function createTrackedObjectMappingRule(kind: CheckKind, besides: Rule['apply'] = () => []): Rule {
  return {
    name: kind.rule,
    sentence: kind.sentence,
    apply(context) {
      const checks = kind.checksIn(context);
      const places = new Map(checks.map((check, place) => [check.key, { check, place }]));
      return [
        ...checks.flatMap(({ variants }) =>
          variants.map((variant) => buildCheckClone(kind, variant, context.cluster)),
        ),
        ...context.groups.map((group) => ({
          constraints: buildLocationRulesFromWeights(kind, group, places),
          outcomes: recordHowTrackBlocksWereTranslated(kind, group, places),
        })),
        {
          outcomes: recordCheckBlockOutcomesForAllNodes(kind, checks, context),
          diagnostics: reportChecksThatDifferBetweenNodes(kind, checks),
        },
        ...[besides(context)].flat(),
      ];
    },
  };
}

/**
 * Builds the clone that runs one definition of a check. The clone is banned from nodes that define the check
 * differently or do not need the check.
 */
function buildCheckClone(
  { rule, noun, agent }: CheckKind,
  variant: Variant<Definition>,
  cluster: FailoverCluster,
) {
  const { name } = variant.definition;
  const made = agent(variant.definition, variant.attribute);
  if (!made) return {};
  const { does, fidelity = 'equivalent', ...parts } = made;
  const origin = describeOriginOfPlanElement(rule, fidelity, does, variant.directives);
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

/**
 * Maps the key of each check to the check and its position in the list of all checks. A map is used because there may
 * be thousands.
 */
type PlacedChecks = ReadonlyMap<string, { readonly check: ObjectCheck<Definition>; readonly place: number }>;

function buildLocationRulesFromWeights(
  kind: CheckKind,
  group: MovingGroup,
  checks: PlacedChecks,
): Constraint[] {
  const watched = getEffectiveTracking(group.source).watched.filter((effect) => effect.kind === kind.kind);
  const nodes = listConfiguredNodes(group);
  const rules = [...groupByKey(watched, ({ name }) => name).values()]
    .flatMap((same) => splitLocationRulesByNode(nodes, same))
    .flatMap((rule) => {
      const known = checks.get(getCheckKeyForTrackEntry(rule.effect));
      return known && !known.check.notCountedBy?.has(group.id) ? [{ ...known, ...rule }] : [];
    });
  // Sort the location rules in the cluster-wide order of their checks. Rules for tracked files and interfaces are not
  // sorted, and stay in the order of keepalived.conf.
  if (!kind.runsWhereTracked) rules.sort((one, other) => one.place - other.place);
  return rules.flatMap(({ check: { variants }, ...rule }) =>
    variants
      .filter(({ nodes: own }, index) =>
        kind.hasOwnAttributes ? rule.node === undefined || own.includes(rule.node) : index === 0,
      )
      .map((variant) => buildLocationRule(kind, group.id, variant, rule)),
  );
}

function buildLocationRule(
  { rule, states, fidelity = 'equivalent' }: CheckKind,
  resource: string,
  { id: agent, attribute }: Variant<Definition>,
  { effect, node }: { readonly effect: TrackEffect; readonly node?: string },
): Constraint {
  const id = `${resource}-${agent}${node === undefined ? '' : `-${node}`}`;
  const onNode = node !== undefined && { node };
  const why = describeWeightAsLocationRule(effect, states);
  if (!states) {
    const origin = describeOriginOfPlanElement(rule, 'exact', why, effect.from);
    return { kind: 'score-attribute', id, resource, attribute, ...onNode, origin };
  }
  const { score, when } = convertWeightToScore(effect);
  const [operation, value] = states[when];
  const origin = describeOriginOfPlanElement(rule, fidelity, why, effect.from);
  return { kind: 'rule', id, resource, score, attribute, operation, value, ...onNode, origin };
}
