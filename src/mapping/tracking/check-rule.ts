import { type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import { getOwnProperty } from '../../../grammar/source/own-property.ts';
import { type FailoverCluster, listInstanceConfigsOfAllNodes } from '../../cluster/failover-cluster.ts';
import { groupByKey } from '../../collections/group-by-key.ts';
import type { TrackedKind } from '../../keepalived/election.ts';
import type { NodeConfiguration } from '../../keepalived/node-configuration.ts';
import { type BoundDirective, findLinesByKeyword } from '../../keepalived/words/bound-directive.ts';
import type { Constraint, FateInWords, LocationRule, Origin } from '../../plan/plan.ts';
import {
  createCloneLimitedToNodes,
  createPrimitive,
  describeOriginOfClusterElement,
  explainLinesInReport,
  type PrimitiveParts,
  type RuleOutcome,
  recordHowLinesAreTranslated,
} from '../contribution.ts';
import { pacemakerFindings } from '../findings.ts';
import type { MovingGroup } from '../model/moving-group.ts';
import {
  chooseSharedOrPerNodeRules,
  convertWeightToScore,
  type Definition,
  getEffectiveTrackEntries,
  getLookupKeyOfTrackEntry,
  listNodesWithVrrpInstance,
  type ObjectCheck,
  partialExample,
  type TrackEffect,
  type Variant,
} from '../model/tracking.ts';
import type { Rule, RuleContext } from '../rule.ts';

/**
 * The migration report's explanations for a block of keepalived.conf, such as vrrp_script. There is one text for the
 * whole block, and one for each keyword inside it.
 */
type DefinitionOutcome = FateInWords & {
  /**
   * The text in the migration report for each keyword of the block, such as `interval`. Each text is either an object
   * with a rating, such as "approximate", or a plain string, which gets the rating "equivalent".
   */
  readonly textsByKeyword: Readonly<Record<string, string | FateInWords>>;
  /**
   * The default explanation that the migration report shows for a keyword inside a block such as vrrp_script. It is
   * used for keywords that have no explanation in the field `textsByKeyword`.
   */
  readonly rest?: FateInWords;
};

export function recordHowCheckBlockWasTranslated(
  directive: BoundDirective,
  { textsByKeyword, rest, ...blockOutcome }: DefinitionOutcome,
): RuleOutcome[] {
  return [
    ...recordHowLinesAreTranslated([directive], blockOutcome),
    ...directive.children.flatMap((child) => {
      const line = getOwnProperty(textsByKeyword, child.directive.words[0].value) ?? rest;
      if (line === undefined) return [];
      return typeof line === 'string'
        ? explainLinesInReport([child], 'equivalent', line)
        : recordHowLinesAreTranslated([child], line);
    }),
  ];
}

/**
 * Records for the migration report how one line of a track_script or similar block was translated.
 * The line is rated "approximate" if only some instances of a sync group have it. Keepalived applies its weight only to
 * those instances, but Pacemaker applies the weight to the whole resource group.
 */
export function recordHowTrackLineWasTranslated(
  { from }: TrackEffect,
  { source }: MovingGroup,
  outcome: FateInWords,
): RuleOutcome[] {
  const { partial } = getEffectiveTrackEntries(source);
  const reason =
    `${outcome.reason} This applies to the whole resource group, ` +
    `whereas Keepalived moves a sync group only to a node that wins for every member. ${partialExample}`;
  const givenWorkaround = outcome.wayOut === undefined ? '' : `${outcome.wayOut} `;
  const workaround =
    `${givenWorkaround}Add the entry to every instance of the sync group, so that Keepalived would move ` +
    'the VIPs too. Or remove the entry if the VIPs should stay. Then translate again.';
  return from.flatMap((line) =>
    recordHowLinesAreTranslated(
      [line],
      partial.has(line) ? { ...outcome, fate: 'approximate', reason, wayOut: workaround } : outcome,
    ),
  );
}

/**
 * Records for the migration report how the track_script, track_interface or similar blocks of one VRRP instance or sync
 * group were translated.
 */
function recordHowTrackBlocksWereTranslated(
  { kind, states, fidelity = 'equivalent', replacesScript, explainTrackingEntry }: CheckKind,
  group: MovingGroup,
  checks: ChecksByKey,
): RuleOutcome[] {
  const { id, source } = group;
  const parentBlocks = [
    ...listInstanceConfigsOfAllNodes(source),
    ...source.syncGroups.map(({ configured }) => configured),
  ];
  // Skip the `track_script {` lines for replaced scripts, so that the migration report lists them only once.
  // The translation of ordinary track scripts already lists them.
  const blocks = replacesScript
    ? []
    : parentBlocks.flatMap((parentBlock) => findLinesByKeyword(parentBlock.directive, `track_${kind}`));
  const linkSuffix = kind === 'interface' ? ` on the link's state` : '';
  return [
    ...explainLinesInReport(
      blocks,
      fidelity,
      `The entries of this block become location rules of ${id}${linkSuffix}.`,
    ),
    ...getEffectiveTrackEntries(source).effects.flatMap((effect) => {
      const check =
        effect.kind === kind && !effect.isNeverUp && checks.get(getLookupKeyOfTrackEntry(effect))?.check;
      if (!check || check.groupsWithoutCheck?.has(id) || check.groupsWithSingleNodeService?.has(id))
        return [];
      const rule = `This becomes a ${states ? 'location rule' : 'score'} of ${id}: ${describeWeightAsLocationRule(adaptWeight(effect, check), states)}.`;
      return recordHowTrackLineWasTranslated(effect, group, {
        fate: fidelity,
        reason: explainTrackingEntry?.(effect, id) ?? rule,
      });
    }),
  ];
}

/**
 * Records for the migration report how each vrrp_script, track_file or similar block was translated. A block that no
 * VRRP instance tracks is marked "not needed".
 * A block that an LVS health check uses is skipped, because the code that translates virtual servers records it.
 */
function recordHowChecksWereTranslated(
  kind: CheckKind,
  checks: readonly ObjectCheck<Definition>[],
  { cluster, groups, services }: RuleContext,
): RuleOutcome[] {
  const byName = groupByKey(checks, ({ name }) => name);
  const effects = groups.flatMap(({ source }) => getEffectiveTrackEntries(source).effects);
  const neverUp = new Set(effects.flatMap(({ isNeverUp, name }) => (isNeverUp ? [name] : [])));
  return cluster.configurations.flatMap((configuration) => {
    const usedByRealServers = listFilesAndBfdSessionsUsedByLvs(configuration);
    return kind.definedIn(configuration, []).flatMap((definition) => {
      const { name, directive } = definition;
      if (!directive) return [];
      const variants = byName.get(name)?.flatMap((check) => check.variants) ?? [];
      const variant = variants.find(({ nodes }) => nodes.includes(configuration.node));
      const own = variant && { ...variant, definition: { ...variant.definition, ...definition } };
      if (own && kind.outcome) return recordHowCheckBlockWasTranslated(directive, kind.outcome(own));
      if (kind.unmonitoredOutcome && neverUp.has(name) && !kind.agent(definition, ''))
        return recordHowCheckBlockWasTranslated(directive, kind.unmonitoredOutcome);
      const object = `${kind.kind} ${name}`;
      if (kind.replacesScript || services.replacedCheckKeys.has(object) || usedByRealServers.has(object))
        return [];
      const reason = 'No instance with VIPs tracks this check, so it has no effect.';
      return explainLinesInReport([directive, ...directive.children], 'not-needed', reason);
    });
  });
}

/**
 * Returns the tracked files and BFD sessions that LVS health checks (FILE_CHECK and BFD_CHECK) use. Each is returned as
 * `file NAME` or `bfd NAME`.
 */
function listFilesAndBfdSessionsUsedByLvs({ virtualServers }: NodeConfiguration): ReadonlySet<string> {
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
 * Reports each check, such as a vrrp_script, that has the same name but different settings on two nodes. Each check is
 * reported only once, even a track_file that is tracked with several weights.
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

const adaptWeight = (effect: TrackEffect, { givesUpVips }: ObjectCheck<Definition>): TrackEffect =>
  givesUpVips ? { ...effect, weight: 0 } : effect;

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
  /** The name under which docs/reference/rules.md lists the translation of this kind of check, such as `track-script`. */
  readonly rule: string;
  readonly sentence: string;
  readonly kind: TrackedKind;
  /**
   * The prefix of the node attributes that store the check results, such as `ethmonitor`. If absent, the default prefix
   * for this kind of check is used, such as `kp_interface`.
   */
  readonly attributePrefix?: string;
  checksIn(context: RuleContext): readonly ObjectCheck<One>[];
  /**
   * Returns a node's definitions for this kind of check, for example all its vrrp_script blocks.
   * @param trackedNames The names that the VRRP instances track, such as `eth1`. Only interface tracking uses them,
   * because keepalived.conf has no block that defines an interface.
   */
  definedIn(configuration: NodeConfiguration, trackedNames: readonly string[]): readonly One[];
  /**
   * The name that kp2pcm's messages use for this kind of check, such as `script` or `BFD session`. Absent for tracked
   * interfaces.
   */
  readonly noun?: string;
  /**
   * The keyword that defines this kind of check in keepalived.conf, such as `vrrp_script`. kp2pcm prints it when a
   * check has different settings on two nodes.
   */
  readonly keyword?: string;
  /** True for a test of a unit that takes the place of a track script. */
  readonly replacesScript?: true;
  /**
   * True if the check's resource agent runs only on nodes where a VRRP instance tracks the check. If absent, the agent
   * runs on every node that defines the check.
   */
  readonly runsWhereTracked?: true;
  /**
   * True if nodes that configure this check differently must store its result in different node attributes.
   * For example, two nodes may define one BFD session with different neighbours. kp2pcm then creates two
   * ocf:pacemaker:ping resources, and pcs refuses them if both set the same attribute.
   */
  readonly needsSeparateAttributes?: true;
  /**
   * Returns the resource agent and its parameters for a check, such as a vrrp_script. Returns undefined if no agent can
   * run the check. Nodes that need the same agent and parameters share one Pacemaker clone.
   */
  agent(definition: One, attribute: string): MonitoringAgent | undefined;
  /** How closely the location rules match Keepalived's weights. The default is "equivalent". */
  readonly fidelity?: 'exact' | 'equivalent';
  /**
   * The conditions on a node attribute that mean "the check is up" and "the check is down". Absent for a track_file,
   * whose result is a number instead of up or down.
   */
  readonly states?: Readonly<Record<'up' | 'down', AttributeState>>;
  /** Describes for the migration report how the block that defines a check, such as vrrp_script, was translated. */
  outcome?(variant: Variant<One>): DefinitionOutcome;
  /**
   * The text for the migration report about a check that Pacemaker does not need to monitor. An example is a BFD
   * session that Keepalived never starts, and that is therefore always down.
   */
  readonly unmonitoredOutcome?: DefinitionOutcome;
  /**
   * Returns the text for the migration report about one line in a track_interface or similar block. If this method is
   * absent, the report uses a standard text that says how the line changes the node's score.
   */
  explainTrackingEntry?(effect: TrackEffect, group: string): string;
}

export type MonitoringAgent = Omit<PrimitiveParts, 'id' | 'origin'> & {
  /**
   * Says what the resource agent does, such as "pings 192.0.2.1". The migration plan shows this text to explain the
   * resource.
   */
  readonly description: string;
  /** How closely the resource agent reproduces the behaviour of Keepalived's check. The default is "equivalent". */
  readonly fidelity?: Origin['fidelity'];
};

/**
 * A comparison in a location rule, followed by its meaning in words. For example, `['eq', '0', 'succeeds']` stands for
 * "if the node attribute equals 0, the track script succeeds".
 */
type AttributeState = readonly [LocationRule['operation'], value: string, words: string];

/**
 * Returns the object that translates one kind of Keepalived check, such as track scripts, to Pacemaker. It turns each
 * check into a cloned resource, and each weight into a location rule.
 * @param buildExtraPlanParts Returns additional resources, constraints or messages for the migration plan.
 */
export function createHealthCheckTranslator(
  checkType: CheckKind,
  buildExtraPlanParts: Rule['translateToPacemaker'] = () => [],
): Rule {
  return {
    name: checkType.rule,
    sentence: checkType.sentence,
    translateToPacemaker(context) {
      const checks = checkType.checksIn(context);
      const checksByKey = new Map(checks.map((check, position) => [check.key, { check, position }]));
      return [
        ...checks.flatMap(({ variants }) =>
          variants.map((variant) => buildPacemakerCloneThatRunsCheck(checkType, variant, context.cluster)),
        ),
        ...context.groups.map((group) => ({
          constraints: buildLocationRulesFromWeights(checkType, group, checksByKey),
          outcomes: recordHowTrackBlocksWereTranslated(checkType, group, checksByKey),
        })),
        {
          outcomes: recordHowChecksWereTranslated(checkType, checks, context),
          diagnostics: reportChecksThatDifferBetweenNodes(checkType, checks),
        },
        ...[buildExtraPlanParts(context)].flat(),
      ];
    },
  };
}

/**
 * Builds the Pacemaker clone that runs a check, such as a vrrp_script. The clone may run only on the nodes that need
 * this check with these settings.
 */
function buildPacemakerCloneThatRunsCheck(
  { rule, noun, agent }: CheckKind,
  checkOnNodes: Variant<Definition>,
  cluster: FailoverCluster,
) {
  const { name } = checkOnNodes.definition;
  const agentDefinition = agent(checkOnNodes.definition, checkOnNodes.attribute);
  if (!agentDefinition) return {};
  const { description, fidelity = 'equivalent', ...parts } = agentDefinition;
  const origin = describeOriginOfClusterElement(rule, fidelity, description, checkOnNodes.directives);
  return createCloneLimitedToNodes(
    createPrimitive({ ...parts, id: checkOnNodes.id, origin }),
    checkOnNodes.nodes,
    cluster,
    (node) =>
      noun
        ? `${node} does not define the ${noun} ${name} in this way`
        : `nothing on ${node} depends on ${name}`,
  );
}

/**
 * A map for looking up a Keepalived check, such as a track script, quickly among thousands of checks. Each entry also
 * stores the position of the check in the list of all checks. Location rules are sorted by that position.
 */
type ChecksByKey = ReadonlyMap<
  string,
  { readonly check: ObjectCheck<Definition>; readonly position: number }
>;

function buildLocationRulesFromWeights(
  kind: CheckKind,
  group: MovingGroup,
  checks: ChecksByKey,
): Constraint[] {
  const watched = getEffectiveTrackEntries(group.source).watched.filter(
    (effect) => effect.kind === kind.kind,
  );
  const nodes = listNodesWithVrrpInstance(group);
  const rules = [...groupByKey(watched, ({ name }) => name).values()]
    .flatMap((checkEffects) => chooseSharedOrPerNodeRules(nodes, checkEffects))
    .flatMap((rule) => {
      const indexedCheck = checks.get(getLookupKeyOfTrackEntry(rule.effect));
      return indexedCheck && !indexedCheck.check.groupsWithoutCheck?.has(group.id)
        ? [{ ...indexedCheck, ...rule, effect: adaptWeight(rule.effect, indexedCheck.check) }]
        : [];
    });
  // Sort the location rules for tracked scripts, processes and BFD sessions, so that every resource group lists these
  // rules in the same order.
  if (!kind.runsWhereTracked) rules.sort((one, other) => one.position - other.position);
  return rules.flatMap(({ check: { variants }, ...rule }) =>
    variants
      .filter(({ nodes: variantNodes }, index) =>
        kind.needsSeparateAttributes
          ? rule.node === undefined || variantNodes.includes(rule.node)
          : index === 0,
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
    const origin = describeOriginOfClusterElement(rule, 'exact', why, effect.from);
    return { kind: 'score-attribute', id, resource, attribute, ...onNode, origin };
  }
  const { score, when } = convertWeightToScore(effect);
  // A node attribute that is not set yet matches neither the condition for "up" nor the condition for "down".
  const [operation, value] = states[when];
  const origin = describeOriginOfClusterElement(rule, fidelity, why, effect.from);
  return { kind: 'rule', id, resource, score, attribute, operation, value, ...onNode, origin };
}
