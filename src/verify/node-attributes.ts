import type { Span } from '../../grammar/source/span.ts';
import { type Conditions, type ObjectName, stateOf } from '../keepalived/election/conditions.ts';
import type { Contender, ElectionGroup, TrackedObject } from '../keepalived/election/contender.ts';
import { adjustmentOf } from '../keepalived/election/effective-priority.ts';
import { contentsOf } from '../plan/contents.ts';
import { attributeName, attributePrefixes } from '../plan/element-ids.ts';
import type { Place, Plan, Primitive } from '../plan/plan.ts';
import type { Attributes } from './cib-status.ts';

/** A node attribute that an agent of the plan sets, and the tracked object that it reports, if there is one. */
export interface WatchedAttribute {
  readonly attribute: string;
  /** Absent where it reports none. */
  readonly object?: ObjectName;
  /** Nodes on which the agent runs. */
  readonly nodes: readonly string[];
  /** What the agent writes for a state of the object. */
  readonly writes: (state: number) => string;
  /** The cluster counts it itself: it is known as soon as the node is up. */
  readonly isCounted?: true;
  /** How long a change of the object goes unnoticed, at most. */
  readonly noticedWithinMs: (isFailure: boolean) => number;
}

/** What an agent with these parameters writes for the state of its object: 1 passed and 0 failed, or a file's value. */
type Writes = (state: number, parameters: Primitive['attributes']) => string;

const oneIfBad: Writes = (state) => (state === 0 ? '1' : '0');
const oneIfGood: Writes = (state) => (state === 0 ? '0' : '1');

const written: Readonly<Record<string, Writes>> = {
  'ocf:kp2pcm:track': oneIfBad,
  'ocf:kp2pcm:track-process': oneIfBad,
  'ocf:heartbeat:ethmonitor': oneIfGood,
  'ocf:pacemaker:ping': oneIfGood,
  // The final state is compared: by then no node waits any more.
  'ocf:kp2pcm:preempt-delay': () => '0',
  'ocf:kp2pcm:track-file': (value, { weight = '1', reverse = 'false' }) => {
    const file = { kind: 'file', weight: Number(weight), reverse: reverse === 'true' } as const;
    const adjustment = adjustmentOf(file, value);
    return adjustment === 'fault' ? '-INFINITY' : `${adjustment}`;
  },
};

/**
 * The attributes of a plan. An interface is known by its name, anything else by the lines that define it; where an expansion
 * puts several objects on one line, by the attribute's name too.
 */
export function watchedAttributes(plan: Plan, groups: readonly ElectionGroup[]): WatchedAttribute[] {
  const objects = groups.flatMap(({ contenders }) => contenders.flatMap(trackedBy));
  const { primitives, services } = contentsOf(plan);
  return primitives.flatMap((resource): WatchedAttribute | WatchedAttribute[] => {
    const { agent, attributes } = resource;
    if (services.includes(resource)) return failures(resource, plan, objects);
    const attribute = attributes['name'];
    if (attribute === undefined) return [];
    const nodes = nodesOf(resource, plan);
    const noticedWithinMs = noticing(resource);
    const writes = written[agent];
    if (!writes) return [];
    const object = objectOf(resource, objects);
    // Its agent never sees a failure.
    if (agent === 'ocf:kp2pcm:preempt-delay' || (object && isAlwaysGood(object, objects)))
      return { attribute, nodes, noticedWithinMs, writes: () => writes(1, attributes) };
    return object
      ? { attribute, object, nodes, noticedWithinMs, writes: (state) => writes(state, attributes) }
      : [];
  });
}

/** What the instances of a node and their sync group track. */
export function trackedBy({ members, syncGroup }: Contender): TrackedObject[] {
  return [...members.flatMap(({ tracked }) => tracked), ...(syncGroup?.tracked ?? [])];
}

/** The attributes of each node while every check passes and every file contains 0. */
export function usualAttributes(plan: Plan): ReadonlyMap<string, Attributes> {
  const byNode = new Map(plan.nodes.map(({ name }) => [name, {} as Record<string, string>]));
  for (const resource of contentsOf(plan).primitives) {
    const { agent, attributes } = resource;
    const value = written[agent]?.(agent === 'ocf:kp2pcm:track-file' ? 0 : 1, attributes);
    if (value === undefined) continue;
    const nodes = nodesOf(resource, plan);
    for (const [node, own] of byNode) if (nodes.includes(node)) own[attributes['name'] ?? ''] = value;
  }
  return byNode;
}

function noticing({ agent, attributes, operations }: Primitive): WatchedAttribute['noticedWithinMs'] {
  // Its monitor only asks whether it answers: it is told of everything but scripts.
  const isTold = agent.startsWith('ocf:kp2pcm:track');
  const monitor = operations.find(({ name }) => name === 'monitor')?.options['interval'];
  const everyMs = millisecondsOf((isTold ? attributes['interval'] : monitor) ?? '0');
  const { fall = '1', rise = '1', repeat_count: looks = '1', repeat_interval: pause = '0' } = attributes;
  const lookingMs = (Number(looks) - 1) * Number(pause) * 1000;
  return (isFailure) => everyMs * Number(isFailure ? fall : rise) + lookingMs;
}

/** So late that no failure-timeout of a test is over: 2100. */
const neverExpires = '4102444800';

/** A failed service is one whose monitor has failed: the cluster counts that in two attributes of the node. */
function failures(service: Primitive, plan: Plan, objects: readonly TrackedObject[]): WatchedAttribute[] {
  const object = objectOf(service, objects);
  const interval = service.operations.find(({ name }) => name === 'monitor')?.options['interval'];
  if (!object || interval === undefined) return [];
  const operation = `${service.id}#monitor_${millisecondsOf(interval)}`;
  const nodes = nodesOf(service, plan);
  const counted = { object, nodes, isCounted: true, noticedWithinMs: noticing(service) } as const;
  // The final state is compared: by then it has failed as often as allowed.
  const writes = (state: number) => (state === 0 ? 'INFINITY' : '0');
  return [
    { ...counted, attribute: `fail-count-${operation}`, writes },
    { ...counted, attribute: `last-failure-${operation}`, writes: () => neverExpires },
  ];
}

/** Pacemaker's time units, all allowed in kp2pcm.yaml; a number without a unit is seconds. */
function millisecondsOf(time: string): number {
  const [, number = '', unit = 's'] = /^(\d+)([a-z]+)?$/.exec(time) ?? [];
  const scale: Readonly<Record<string, number>> = {
    ...{ us: 0.001, ms: 1, s: 1000, sec: 1000 },
    ...{ m: 60_000, min: 60_000, h: 3_600_000, hr: 3_600_000 },
  };
  return Math.floor(Number(number) * (scale[unit] ?? 1000));
}

function objectOf(
  { attributes, origin }: Primitive,
  objects: readonly TrackedObject[],
): ObjectName | undefined {
  const link = attributes['interface'];
  if (link !== undefined) return { kind: 'interface', name: link };
  const defined = objects.filter(
    ({ kind, from }) =>
      kind !== 'interface' && from.some((span) => origin.from.some((place) => isAt(span, place))),
  );
  const named = (attribute = '') =>
    defined.find(({ kind, name }) => attributeName(attributePrefixes[kind], name) === attribute);
  const attribute = attributes['name'];
  // Where the name was taken it has a number at its end.
  return named(attribute) ?? named(attribute?.replace(/_\d+$/, '')) ?? defined[0];
}

function isAlwaysGood({ kind, name }: ObjectName, objects: readonly TrackedObject[]): boolean {
  return objects.some(
    (object) => object.kind === kind && object.name === name && object.inPacemaker === 'success',
  );
}

function isAt(span: Span, place: Place): boolean {
  return span.file === place.file && span.line === place.line && span.column === place.column;
}

function nodesOf({ id }: Primitive, { nodes, constraints }: Plan): string[] {
  const banned = constraints.flatMap((constraint) =>
    constraint.kind === 'avoids' && constraint.resource === `${id}-clone` ? [constraint.node] : [],
  );
  return nodes.map(({ name }) => name).filter((name) => !banned.includes(name));
}

/** The attributes that a node has under these conditions. */
export function attributesOn(
  watched: readonly WatchedAttribute[],
  node: string,
  conditions: Conditions,
): Attributes {
  const { away, unusual } = conditions;
  return Object.fromEntries(
    watched
      .filter(({ nodes }) => nodes.includes(node))
      .map(({ attribute, object, writes, isCounted }) => [
        attribute,
        // A service that the cluster has stopped has not failed.
        writes(object ? stateOf(isCounted ? { away, unusual } : conditions, node, object) : 1),
      ]),
  );
}
