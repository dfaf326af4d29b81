import { type Diagnostic, report, type Span } from '../../grammar/source/diagnostic.ts';
import {
  type AgentName,
  agentText,
  findTargetOfAgentAlias,
  getAgentInstallPath,
  ownAgents,
} from '../../templates/agents/index.ts';
import type { FailoverCluster } from '../cluster/failover-cluster.ts';
import type { NodeConfiguration } from '../keepalived/node-configuration.ts';
import {
  type BoundDirective,
  findLinesByKeyword,
  walkDirectiveTree,
} from '../keepalived/words/bound-directive.ts';
import { deriveLocationConstraintId } from '../plan/element-ids.ts';
import {
  type Clone,
  type ClusterSettings,
  type Constraint,
  type FateInWords,
  type FateKind,
  type LossKind,
  type Operation,
  type Origin,
  type Place,
  type PlanBody,
  type PlanFile,
  type Primitive,
  type Resource,
  toSourcePosition,
} from '../plan/plan.ts';
import { buildDirectiveOutcome, type Workaround } from '../plan/workaround.ts';
import { pacemakerFindings } from './findings.ts';

export type RuleOutcome = FateInWords & { readonly directive: BoundDirective };

/**
 * The positions that a member can have in a resource group, in start order:
 * 1. resources that must run before clients reach the VIPs, such as a file system
 * 2. the VIPs
 * 3. routes and policy rules
 * 4. services that bind to the VIPs
 * 5. the agent that triggers the notify scripts
 */
export const memberPlaces = [
  'before addresses',
  'addresses',
  'routing',
  'after addresses',
  'notify',
] as const;

/**
 * The lists in the migration plan that a translation rule can add to, such as the resources and the constraints.
 * A rule need not add the files of kp2pcm's resource agents. They are added automatically for each agent in use.
 */
type PlanLists = Omit<
  PlanBody,
  | 'sources'
  | 'unrecorded'
  | 'holdsBackAllChecks'
  | 'release'
  | 'agents'
  | 'nodes'
  | 'cluster'
  | 'instances'
  | 'offers'
  | 'databases'
  | 'scripts'
  | 'keepalivedStops'
  | 'fates'
  | 'plain'
  | 'isCollected'
  | 'untestedSystems'
>;

/** The resources, constraints, outcomes and messages that one translation rule adds to the migration plan. */
export interface Contribution extends Partial<PlanLists> {
  /** Resources to add as members to existing resource groups. Each list of members is in start order. */
  readonly groupMembers?: readonly {
    readonly group: string;
    readonly place: (typeof memberPlaces)[number];
    readonly members: readonly string[];
  }[];
  /** Meta attributes, such as resource-stickiness, to set on existing resource groups. */
  readonly groupMeta?: readonly { readonly group: string; readonly meta: Readonly<Record<string, string>> }[];
  readonly cluster?: Partial<Omit<ClusterSettings, 'origins'>> & {
    readonly origins?: Partial<ClusterSettings['origins']>;
  };
  readonly outcomes?: readonly RuleOutcome[];
  readonly diagnostics?: readonly Diagnostic[];
}

/** Returns the lines in a node's global_defs blocks that have one of these keywords. */
export function findGlobalDefsLines(
  { directives }: Pick<NodeConfiguration, 'directives'>,
  ...keywords: readonly string[]
): BoundDirective[] {
  const blocks = findLinesByKeyword({ children: directives }, 'global_defs');
  return blocks.flatMap((block) => findLinesByKeyword(block, ...keywords));
}

/** Converts a source position in the plan (file, line and column) to the source range that a warning or error needs. */
export function convertLineAndColumnToRange(place: Place | undefined): Span | undefined {
  return place && { ...place, endLine: place.line, endColumn: place.column };
}

/** Returns the source locations of directives or of values in kp2pcm.yaml, without duplicates. */
export function listSourcePositions(sources: readonly (BoundDirective | Span | undefined)[]): Place[] {
  const places = sources.flatMap((source) =>
    source ? [toSourcePosition('directive' in source ? source.directive.span : source)] : [],
  );
  return [...new Map(places.map((place) => [Object.values(place).join(':'), place])).values()];
}

/**
 * Records for the report how these keepalived.conf lines are translated (for example `exact` or `manual`), and why. For
 * `approximate` and `manual`, the caller must also give a workaround.
 */
export function explainLinesInReport<Kind extends FateKind>(
  directives: readonly (BoundDirective | undefined)[],
  outcome: Kind,
  reason: string,
  ...[workaround = '']: [Extract<Kind, LossKind>] extends [never] ? [] : [workaround: Workaround]
): RuleOutcome[] {
  return recordHowLinesAreTranslated(directives, buildDirectiveOutcome(outcome, reason, workaround));
}

export function recordHowLinesAreTranslated(
  directives: readonly (BoundDirective | undefined)[],
  outcome: FateInWords,
): RuleOutcome[] {
  return directives.flatMap((directive) => (directive ? [{ ...outcome, directive }] : []));
}

export function describeOriginOfClusterElement(
  rule: string,
  fidelity: Origin['fidelity'],
  explanation: string,
  sourceLines: readonly (BoundDirective | Span | undefined)[],
): Origin {
  return { rule, fidelity, why: explanation, from: listSourcePositions(sourceLines) };
}

/**
 * Marks keepalived.conf lines as something that the administrator must recreate by hand before the migration. Returns a
 * warning, a manual step and an explanation of each line for the report. For a block, all lines inside it are marked.
 */
export function requireManualStep(
  title: string,
  from: readonly [BoundDirective, ...BoundDirective[]],
  reason: string,
  workaround: string,
): Contribution {
  const instruction = `${reason} ${workaround}`;
  return {
    outcomes: explainLinesInReport([...walkDirectiveTree(from)], 'manual', reason, workaround),
    manualSteps: [
      {
        warning: pacemakerFindings.byHand.code,
        title,
        instruction,
        when: 'before',
        from: listSourcePositions(from),
      },
    ],
    diagnostics: [reportManualStep(from[0].path, instruction, from[0].directive.span)],
  };
}

/** Creates a warning that kp2pcm cannot translate a setting, so the administrator must recreate it by hand. */
export function reportManualStep(
  subject: string,
  instruction: string,
  at: Span | undefined,
  help = 'do this before the migration, or decide that you do not need it',
): Diagnostic {
  const summary = `${subject} must be carried over manually`;
  return report(pacemakerFindings.byHand, { summary, detail: instruction, at, help });
}

export type PrimitiveParts = Pick<Primitive, 'id' | 'agent' | 'origin'> &
  Partial<Omit<Primitive, 'kind' | 'operations'>> & {
    /** The operations of the resource. A string such as `10s` is short for one monitor operation with that interval. */
    readonly operations?: readonly Operation[] | string;
  };

/** Creates a primitive resource. By default it is monitored every 10 s, with a timeout of 20 s. */
export function createPrimitive(parts: PrimitiveParts): Primitive {
  const { id, agent, attributes = {}, attributesOnNodes, operations = '10s', meta = {}, origin } = parts;
  return {
    kind: 'primitive',
    id,
    agent,
    attributes,
    ...(attributesOnNodes && { attributesOnNodes }),
    operations:
      typeof operations === 'string'
        ? [{ name: 'monitor', options: { interval: operations, timeout: '20s' } }]
        : operations,
    meta,
    origin,
  };
}

/**
 * Returns start, stop and monitor operations for a resource whose failure must not move or block the VIPs.
 * Pacemaker ignores a failed start or stop (on-fail=ignore).
 * @param restartsAfterFailure If true, Pacemaker restarts the resource after a failed monitor. If false, it ignores
 * that failure too.
 */
export function buildOperationsThatIgnoreFailures(
  interval: string,
  restartsAfterFailure = false,
): Operation[] {
  const ignoreFailure = { timeout: '20s', 'on-fail': 'ignore' };
  return [
    {
      name: 'monitor',
      options: { interval, ...(restartsAfterFailure ? { timeout: '20s' } : ignoreFailure) },
    },
    { name: 'start', options: ignoreFailure },
    { name: 'stop', options: ignoreFailure },
  ];
}

/** Meta attributes that make Pacemaker retry a failed start after a minute, without a manual cleanup. */
export const retriedAfterFailure = { 'failure-timeout': '60s' } as const;

/** Creates a clone that runs the primitive on every node. */
export function createClone({ id, origin }: Pick<Primitive, 'id' | 'origin'>): Clone {
  return { kind: 'clone', id: `${id}-clone`, of: id, meta: {}, origin };
}

/** Bans a resource from every cluster node that is not in `nodes`. */
export function banFromOtherNodes(
  resource: string,
  nodes: readonly string[],
  cluster: Pick<FailoverCluster, 'nodes'>,
  originFor: (node: string) => Origin,
): Constraint[] {
  return cluster.nodes
    .filter(({ name }) => !nodes.includes(name))
    .map(({ name: node }) => ({
      kind: 'avoids',
      id: deriveLocationConstraintId(resource, node, '-INFINITY'),
      resource,
      node,
      origin: originFor(node),
    }));
}

/** Clones a primitive and bans the clone from every cluster node that is not in `nodes`. */
export function createCloneLimitedToNodes(
  primitive: Primitive,
  nodes: readonly string[],
  cluster: Pick<FailoverCluster, 'nodes'>,
  explainBan: (node: string) => string,
): { readonly resources: readonly Resource[]; readonly constraints: readonly Constraint[] } {
  const clone = createClone(primitive);
  const originFor = (node: string): Origin => ({
    ...primitive.origin,
    fidelity: 'exact',
    why: explainBan(node),
  });
  return {
    resources: [primitive, clone],
    constraints: banFromOtherNodes(clone.id, nodes, cluster, originFor),
  };
}

/** Formats node names for a sentence, such as `n1 and n3`. Returns `every node` if the list has all nodes. */
export function formatNodeNames(
  selectedNodes: readonly string[],
  { nodes }: Pick<FailoverCluster, 'nodes'>,
): string {
  const names = nodes.map(({ name }) => name).filter((name) => selectedNodes.includes(name));
  if (names.length === nodes.length) return 'every node';
  return names.length < 2 ? names.join('') : `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`;
}

/**
 * Returns the files to install for one of kp2pcm's resource agents: first any agents that it builds on, then the agent
 * itself.
 */
function listFilesToInstallForAgent(name: AgentName): PlanFile[] {
  const baseAgent = findTargetOfAgentAlias(name);
  const agentFile: PlanFile = {
    path: getAgentInstallPath(name),
    mode: '0755',
    content: agentText[name],
    why: ownAgents[name].description,
  };
  return [...(baseAgent ? listFilesToInstallForAgent(baseAgent) : []), agentFile];
}

/** Returns the files of all kp2pcm agents that these resources use. */
export function listAgentFilesForResources(resources: readonly Resource[]): PlanFile[] {
  return resources.flatMap((resource) =>
    resource.kind === 'primitive' ? listFilesForAgent(resource.agent) : [],
  );
}

export function removeDuplicateFiles(files: readonly PlanFile[]): PlanFile[] {
  return [...new Map(files.map((file) => [`${file.node}:${file.path}`, file])).values()];
}

/**
 * Returns the files to install for an agent such as `ocf:kp2pcm:vip`. The distribution's agents need none.
 */
export function listFilesForAgent(agent: string): PlanFile[] {
  const name = /^ocf:kp2pcm:(.+)$/.exec(agent)?.[1];
  return name && Object.hasOwn(ownAgents, name) ? listFilesToInstallForAgent(name as AgentName) : [];
}

/**
 * Formats milliseconds as the interval of a Pacemaker monitor operation, such as `2s` or `500ms`. Fractions of a
 * millisecond are rounded up, because with an interval of 0 Pacemaker would run the operation only once, as a probe.
 */
export function formatInterval(milliseconds: number): string {
  return milliseconds % 1000 === 0 ? `${milliseconds / 1000}s` : `${Math.ceil(milliseconds)}ms`;
}
