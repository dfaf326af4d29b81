import { type Diagnostic, report, type Span } from '../../grammar/source/diagnostic.ts';
import { type AgentName, agentBehind, agentPath, agentText } from '../../templates/agents/index.ts';
import type { FailoverCluster } from '../cluster/failover-cluster.ts';
import type { NodeConfiguration } from '../keepalived/node-configuration.ts';
import { type BoundDirective, childrenNamed, walkBound } from '../keepalived/words/bound-directive.ts';
import { locationId } from '../plan/element-ids.ts';
import {
  type Clone,
  type ClusterSettings,
  type Constraint,
  type FateInWords,
  type FateKind,
  fateInWords,
  type LossKind,
  type Operation,
  type Origin,
  type Place,
  type PlanBody,
  type PlanFile,
  type Primitive,
  placeOf,
  type Resource,
} from '../plan/plan.ts';
import { pacemakerFindings } from './findings.ts';

export type RuleOutcome = FateInWords & { readonly directive: BoundDirective };

/**
 * The place of a member in its group, which starts them in this order and stops them in reverse: what must be
 * running before clients reach the address (a file system, its exports), the addresses, routes and rules that need them,
 * services that bind to them, and last the agent that reports the move.
 */
export const memberPlaces = [
  'before addresses',
  'addresses',
  'routing',
  'after addresses',
  'notify',
] as const;

/** Lists of the plan to which every rule may add. With resources come the files of the kp2pcm agents that they use. */
type PlanLists = Omit<
  PlanBody,
  | 'sources'
  | 'release'
  | 'agents'
  | 'nodes'
  | 'cluster'
  | 'instances'
  | 'offers'
  | 'scripts'
  | 'fates'
  | 'plain'
>;

/** What a rule adds to the plan. */
export interface Contribution extends Partial<PlanLists> {
  /** Members for groups that the rule `instance` makes, in their order. */
  readonly groupMembers?: readonly {
    readonly group: string;
    readonly place: (typeof memberPlaces)[number];
    readonly members: readonly string[];
  }[];
  /** Meta attributes for groups that another rule makes. */
  readonly groupMeta?: readonly { readonly group: string; readonly meta: Readonly<Record<string, string>> }[];
  readonly cluster?: Partial<Omit<ClusterSettings, 'origins'>> & {
    readonly origins?: Partial<ClusterSettings['origins']>;
  };
  readonly outcomes?: readonly RuleOutcome[];
  readonly diagnostics?: readonly Diagnostic[];
}

/** The lines with these keywords in the global_defs of a node. */
export function findGlobalLines(
  { directives }: Pick<NodeConfiguration, 'directives'>,
  ...keywords: readonly string[]
): BoundDirective[] {
  const blocks = childrenNamed({ children: directives }, 'global_defs');
  return blocks.flatMap((block) => childrenNamed(block, ...keywords));
}

/** A place in the plan, for a message. */
export function spanOfPlace(place: Place | undefined): Span | undefined {
  return place && { ...place, endLine: place.line, endColumn: place.column };
}

/** The places of directives, or of values of the companion file, each once. */
export function placesOf(sources: readonly (BoundDirective | Span | undefined)[]): Place[] {
  const places = sources.flatMap((source) =>
    source ? [placeOf('directive' in source ? source.directive.span : source)] : [],
  );
  return [...new Map(places.map((place) => [Object.values(place).join(':'), place])).values()];
}

/** Makes the outcomes of several directives with one reason. A kind that may be a loss needs a workaround. */
export function assignOutcome<Kind extends FateKind>(
  directives: readonly (BoundDirective | undefined)[],
  kind: Kind,
  reason: string,
  ...[wayOut = '']: [Extract<Kind, LossKind>] extends [never] ? [] : [wayOut: string]
): RuleOutcome[] {
  return attachOutcome(directives, fateInWords(kind, reason, wayOut));
}

export function attachOutcome(
  directives: readonly (BoundDirective | undefined)[],
  words: FateInWords,
): RuleOutcome[] {
  return directives.flatMap((directive) => (directive ? [{ ...words, directive }] : []));
}

export function createOrigin(
  rule: string,
  fidelity: Origin['fidelity'],
  why: string,
  sources: readonly (BoundDirective | Span | undefined)[],
): Origin {
  return { rule, fidelity, why, from: placesOf(sources) };
}

/** Lines that the administrator carries over before the migration: a manual step, a warning, and the outcomes of the lines and their blocks. */
export function requireManualStep(
  title: string,
  from: readonly [BoundDirective, ...BoundDirective[]],
  reason: string,
  wayOut: string,
): Contribution {
  const instruction = `${reason} ${wayOut}`;
  return {
    outcomes: assignOutcome([...walkBound(from)], 'manual', reason, wayOut),
    manualSteps: [{ title, instruction, when: 'before', from: placesOf(from) }],
    diagnostics: [reportManualStep(from[0].path, instruction, from[0].directive.span)],
  };
}

/** The warning about something that the administrator carries over. */
export function reportManualStep(
  what: string,
  instruction: string,
  at: Span | undefined,
  help = 'do this before the migration, or decide that you do not need it',
): Diagnostic {
  const summary = `${what} must be carried over manually`;
  return report(pacemakerFindings.byHand, { summary, detail: instruction, at, help });
}

export type PrimitiveParts = Pick<Primitive, 'id' | 'agent' | 'origin'> &
  Partial<Omit<Primitive, 'kind' | 'operations'>> & {
    /** All of them, or how often it is monitored. */
    readonly operations?: readonly Operation[] | string;
  };

/** A primitive; by default it is monitored every 10 s, with a timeout of 20 s. */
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
 * Its failures do not affect addresses: a failed start, monitor or stop is ignored. With `comesBack` it is
 * started again after a failed monitor.
 */
export function createFailureIgnoringOperations(interval: string, comesBack = false): Operation[] {
  const always = { timeout: '20s', 'on-fail': 'ignore' };
  return [
    { name: 'monitor', options: { interval, ...(comesBack ? { timeout: '20s' } : always) } },
    { name: 'start', options: always },
    { name: 'stop', options: always },
  ];
}

/** Meta attributes for a clone that Pacemaker tries again after a failed start, without a cleanup by the administrator. */
export const retriedAfterFailure = { 'failure-timeout': '60s' } as const;

/** The clone of a primitive, on every node. */
export function createClone({ id, origin }: Pick<Primitive, 'id' | 'origin'>): Clone {
  return { kind: 'clone', id: `${id}-clone`, of: id, meta: {}, origin };
}

/** Bans a resource from all other nodes of the cluster. */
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
      id: locationId(resource, node, '-INFINITY'),
      resource,
      node,
      origin: originFor(node),
    }));
}

/** A clone of an agent on these nodes only. */
export function cloneOnNodes(
  agent: Primitive,
  nodes: readonly string[],
  cluster: Pick<FailoverCluster, 'nodes'>,
  whyNotOn: (node: string) => string,
): { readonly resources: readonly Resource[]; readonly constraints: readonly Constraint[] } {
  const clone = createClone(agent);
  const originFor = (node: string): Origin => ({ ...agent.origin, fidelity: 'exact', why: whyNotOn(node) });
  return { resources: [agent, clone], constraints: banFromOtherNodes(clone.id, nodes, cluster, originFor) };
}

/** `every node`, or the names if it concerns only some: `n1 and n3`. */
export function formatNodeNames(
  concerned: readonly string[],
  { nodes }: Pick<FailoverCluster, 'nodes'>,
): string {
  const names = nodes.map(({ name }) => name).filter((name) => concerned.includes(name));
  if (names.length === nodes.length) return 'every node';
  return names.length < 2 ? names.join('') : `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`;
}

/** The purpose of each kp2pcm agent, for the report and the scripts. */
const purposes: Readonly<Record<AgentName, string>> = {
  vip: 'agent for VIPs that move without downtime or have options that IPaddr2 lacks',
  address: 'variant of the vip agent, for VIPs that IPaddr2 would add differently from Keepalived',
  addresses: 'variant of the vip agent, for many VIPs in one resource',
  fifo: 'agent that creates the FIFOs for state changes',
  'no-accept': 'agent that drops packets to the VIPs (no_accept)',
  notify: 'agent that runs the notify scripts',
  'preempt-delay': 'agent that marks a node while it waits for preempt_delay',
  'promote-secondaries': 'agent that sets the sysctl promote_secondaries',
  'ip-route': 'agent that adds routes with all options',
  rule: 'agent that adds policy rules',
  track: 'agent that runs a track script at each monitor operation',
  'track-file': 'variant of the track agent, for tracked files',
  'track-process': 'variant of the track agent, for tracked processes',
  vmac: 'agent for interfaces with a virtual MAC address',
};

/** The files that an agent needs, its own last. */
function collectAgentFiles(name: AgentName): PlanFile[] {
  const behind = agentBehind(name);
  const own: PlanFile = {
    path: agentPath(name),
    mode: '0755',
    content: agentText[name],
    why: purposes[name],
  };
  return [...(behind ? collectAgentFiles(behind) : []), own];
}

/** The files of the kp2pcm agents that these resources use. */
export function listAgentFilesForResources(resources: readonly Resource[]): PlanFile[] {
  return resources.flatMap((resource) =>
    resource.kind === 'primitive' ? listFilesForAgent(resource.agent) : [],
  );
}

/** The files for an agent such as `ocf:kp2pcm:vip`. An agent of the distribution needs none. */
export function listFilesForAgent(agent: string): PlanFile[] {
  const name = /^ocf:kp2pcm:(.+)$/.exec(agent)?.[1];
  return name ? collectAgentFiles(name as AgentName) : [];
}

export function formatInterval(milliseconds: number): string {
  return milliseconds % 1000 === 0 ? `${milliseconds / 1000}s` : `${milliseconds}ms`;
}
