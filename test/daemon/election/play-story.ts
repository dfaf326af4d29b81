import { setTimeout as sleep } from 'node:timers/promises';
import {
  after,
  applyStoppedServicesToChecks,
  type ClusterEvent,
  type Conditions,
  type ElectionGroup,
  listMasterNodes,
  type Masters,
  type Settled,
  settle,
  type TrackedObject,
} from '../../../src/keepalived/election.ts';
import { translateNodes } from '../../memory-tree.ts';
import type { NamespaceCluster } from './namespace-cluster.ts';

/** Configurations and what happens to them. */
export interface Story {
  /** What it shows. */
  readonly name: string;
  readonly nodes: Readonly<Record<string, string>>;
  /** Each starts without a running Keepalived. */
  readonly sequences: readonly Sequence[];
}

/**
 * Events one after the other; those in a list of their own happen at once. The network `parts` so that no node hears
 * another, and `heals`.
 */
export type Sequence = readonly (ClusterEvent | readonly ClusterEvent[] | 'parts' | 'heals')[];

/** How long nothing may change before it counts as settled, beyond the time that the timers may take. */
const quietMs = 1500;
/** A script's interval and run, before its result counts. */
const detectionMs = 1600;
const patienceMs = 40_000;

/** An address of each instance, by the order of instances in `texts`. */
const addressOf = (instance: number) => `203.0.113.${instance + 1}`;

/** Plays one sequence to the daemons and to the model. Gives a sentence for the first step at which they differ. */
export async function playSequence(
  story: Story,
  cluster: NamespaceCluster,
  sequence: Sequence,
): Promise<string | undefined> {
  const groups = electionsOf(story);
  await cluster.reset(checksOf(groups));
  let conditions: Conditions = { away: new Set(Object.keys(story.nodes)), unusual: new Map() };
  let beliefs: readonly (readonly Settled[])[] = groups.map(() => [{ masters: [], withinMs: 0 }]);
  let before = groups.map(() => '');
  const told: string[] = [];
  for (const step of sequence) {
    const events = typeof step === 'string' ? [] : [step].flat();
    told.push(typeof step === 'string' ? `the network ${step}` : events.map(describeEvent).join(' with '));
    if (typeof step === 'string') await cluster.connect(step === 'heals');
    const last = conditions;
    conditions = events.reduce(after, conditions);
    await Promise.all(events.map((event) => cluster.happen(event)));
    const now = conditions;
    const next = step === 'parts' ? settleApart : settle;
    const settled = groups.map((group, place) =>
      (beliefs[place] ?? []).flatMap(({ masters, stopped }) =>
        next(group, applyStoppedServicesToChecks(group, stopped, now, last), masters),
      ),
    );
    const timersMs = Math.max(...settled.flat().map((outcome) => outcome.withinMs));
    const wanted = settled.map((outcomes, place) =>
      outcomes.map(({ masters }) => holders(groups[place], masters)),
    );
    const look = () => observe(groups, story, cluster, now);
    const seen = await settledHolders(look, wanted, timersMs + Math.max(0, ...events.map(noticeMs)));
    if (!seen.agrees) {
      return `${told.join(', ')}: the model says ${JSON.stringify(wanted)}, the daemons ${JSON.stringify(seen.found)}\n${cluster.logs()}`;
    }
    const hasty = events.some(({ kind }) => kind === 'returns') ? hastyHolder(before, seen) : undefined;
    if (hasty) return `${told.join(', ')}: ${hasty} had the address for a moment\n${cluster.logs()}`;
    before = [...seen.found];
    beliefs = settled.map((outcomes, place) =>
      outcomes.filter(({ masters }) => holders(groups[place], masters) === seen.found[place]),
    );
  }
  return undefined;
}

function electionsOf({ nodes }: Story): readonly ElectionGroup[] {
  const { elections = [], diagnostics } = translateNodes(nodes);
  if (elections.length === 0) throw new Error(diagnostics.map(({ summary }) => summary).join('; '));
  return elections;
}

/**
 * A node that has started must not take the address only to give it back: verify wants the same of Pacemaker.
 */
function hastyHolder(before: readonly string[], { found, passed }: Observation): string | undefined {
  return [...passed]
    .flatMap((holders) => holders.split('|').map((on, place) => ({ on: on.split(/\+| and /), place })))
    .filter(({ place }) => before[place] !== '')
    .flatMap(({ on, place }) => on.filter((node) => !`${before[place]}+${found[place]}`.includes(node)))[0];
}

/** The result of an election in which no node receives the others' adverts. */
function settleApart(group: ElectionGroup, conditions: Conditions, masters: Masters): readonly Settled[] {
  const nodes = [...new Set(group.contenders.map(({ node }) => node))];
  return nodes.reduce<readonly Settled[]>(
    (ends, node) => {
      const away = new Set([...conditions.away, ...nodes.filter((other) => other !== node)]);
      const own = settle(group, { ...conditions, away }, masters);
      return ends.flatMap((end) =>
        own.map((more) => ({
          masters: [...end.masters, ...more.masters].sort((one, other) => one - other),
          withinMs: Math.max(end.withinMs, more.withinMs),
        })),
      );
    },
    [{ masters: [], withinMs: 0 }],
  );
}

/** How long Keepalived may need to notice an event: until a script's next run. It notices links and files at once. */
function noticeMs(event: ClusterEvent): number {
  return 'object' in event && /script|bfd/.test(event.object.kind) ? detectionMs : 0;
}

function describeEvent(event: ClusterEvent): string {
  return 'object' in event
    ? `${event.object.name} ${event.kind} on ${event.node}`
    : `${event.node} ${event.kind}`;
}

function holders(group: ElectionGroup | undefined, masters: Masters): string {
  return group ? listMasterNodes(group, masters).join('+') : '';
}

function observe(
  groups: readonly ElectionGroup[],
  story: Story,
  cluster: NamespaceCluster,
  { away }: Conditions,
): string[] {
  return groups.map((group) => {
    const instances = new Set(group.contenders.flatMap(({ members }) => members.map((m) => m.instance)));
    const places = [...instances].map((name) => Number(/\d+$/.exec(name)?.[0] ?? 1) - 1);
    // A daemon that was killed leaves its addresses behind.
    const found = places.map((place) =>
      cluster
        .holdersOf(addressOf(place))
        .filter((node) => node in story.nodes && !away.has(node))
        .sort()
        .join('+'),
    );
    return new Set(found).size === 1 ? (found[0] ?? '') : found.join(' and ');
  });
}

interface Observation {
  readonly agrees: boolean;
  readonly found: readonly string[];
  /** All that was seen on the way, groups apart from each other by a bar. */
  readonly passed: ReadonlySet<string>;
}

/** Waits until the expected nodes have the addresses, and have had them for longer than any timer. */
async function settledHolders(
  look: () => string[],
  wanted: readonly (readonly string[])[],
  timersMs: number,
): Promise<Observation> {
  const began = performance.now();
  let since = began;
  let found = look();
  const passed = new Set([found.join('|')]);
  for (;;) {
    await sleep(50);
    const now = look();
    passed.add(now.join('|'));
    if (now.join() !== found.join()) since = performance.now();
    found = now;
    const time = performance.now();
    const agrees = found.every((holder, place) => wanted[place]?.includes(holder));
    if (agrees && time - since >= quietMs && time - began >= timersMs + quietMs)
      return { agrees, found, passed };
    if (!agrees && time - began > patienceMs) return { agrees: false, found, passed };
  }
}

/** What is tracked, but for interfaces. */
function checksOf(groups: readonly ElectionGroup[]): TrackedObject[] {
  const objects: TrackedObject[] = groups.flatMap(({ contenders }) =>
    contenders.flatMap(({ members, syncGroup }) => [
      ...members.flatMap(({ tracked }) => tracked),
      ...(syncGroup?.tracked ?? []),
    ]),
  );
  const named = objects.map((object) => [`${object.kind} ${object.name}`, object] as const);
  return [...new Map(named).values()].filter(({ kind }) => kind !== 'interface');
}
