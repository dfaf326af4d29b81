import { groupedBy } from '../../grammar/source/grouped.ts';
import { type ClusterEvent, type Conditions, usualConditions } from '../keepalived/election/conditions.ts';
import type { Constraint, Group, Plan, PlanInstance, Resource } from '../plan/plan.ts';
import type { Attributes } from './cib-status.ts';
import type { VerificationSubject } from './compare.ts';
import {
  attributesOn,
  usualAttributes,
  type WatchedAttribute,
  watchedAttributes,
} from './node-attributes.ts';
import type { PacemakerState, Placement, Scheduler } from './placement.ts';
import { mostChanges, RunningServices } from './running-services.ts';

/** What Pacemaker adds up for a group on a node; with a sum below 0 the group cannot run there. */
export type Scores = readonly number[];

/** A state with the reason for it. */
export interface ModelledState extends PacemakerState {
  /** By group and node; nothing for a node that is down. */
  readonly scores: ReadonlyMap<string, ReadonlyMap<string, Scores>>;
}

/**
 * What Pacemaker makes of a plan, without Pacemaker: each group runs where the sum of its scores is highest, and nowhere
 * below 0. Tests compare it with crm_simulate.
 */
export class PlacementModel implements Scheduler {
  private readonly plan: Plan;
  private readonly groups: readonly Group[];
  private readonly watched: readonly WatchedAttribute[];
  private readonly running: RunningServices;
  /** Their resources. */
  private readonly addresses: ReadonlySet<string>;

  /** @param tested another plan than the subject's own */
  constructor({ plan, elections }: VerificationSubject, tested: Plan = plan) {
    this.plan = tested;
    this.groups = tested.resources.filter((resource) => resource.kind === 'group');
    this.watched = watchedAttributes(plan, elections);
    this.running = new RunningServices({ plan, elections });
    this.addresses = new Set(
      tested.instances.flatMap(({ addresses }) => addresses.map(({ resource }) => resource)),
    );
  }

  start(): ModelledState {
    const early = this.settle(usualConditions, new Map(), this.plan.nodes);
    const conditions = this.running.besides(usualConditions, new Map(), 'at once');
    return { ...this.withServices(this.settle(conditions, new Map())), early: early.placements };
  }

  next(before: PacemakerState, event: ClusterEvent, { quorate }: { quorate: boolean }): ModelledState {
    const conditions = this.running.after(before, event);
    const early =
      event.kind === 'returns' && this.settle(conditions, before.placements, [{ name: event.node }]);
    const settled = this.withServices(this.settle(conditions, (early || before).placements));
    const state = { ...settled, ...(early && { early: early.placements }) };
    return quorate ? state : { ...state, placements: this.withoutQuorum(before, event) };
  }

  /** What starts and stops with the groups changes checks, and perhaps the places of the groups. */
  private withServices(state: ModelledState, left = mostChanges): ModelledState {
    const changed = left > 0 && this.running.change(state);
    return changed ? this.withServices(this.settle(changed, state.placements), left - 1) : state;
  }

  /** Nothing is started. Nobody may fence the node that died either, so its resources count as running there. */
  private withoutQuorum({ placements }: PacemakerState, event: ClusterEvent): Map<string, Placement> {
    const { quorumPolicy, fencing } = this.plan.cluster;
    return new Map(
      this.groups.map(({ id }) => {
        const placement = placements.get(id) ?? nowhere;
        const isLost = event.kind === 'dies' && placement.nodes.includes(event.node);
        const stays = isLost ? fencing === 'devices' : quorumPolicy === 'freeze';
        return [id, stays ? placement : nowhere];
      }),
    );
  }

  /** @param silent nodes whose agents have not reported yet */
  private settle(
    conditions: Conditions,
    before: PacemakerState['placements'],
    silent: readonly { readonly name: string }[] = [],
  ): ModelledState {
    const nodes = this.plan.nodes
      .filter(({ name }) => !conditions.away.has(name))
      .map(({ name }) => {
        const isSilent = silent.some((node) => node.name === name);
        const told = isSilent ? this.watched.filter(({ isCounted }) => isCounted) : this.watched;
        return { name, attributes: attributesOn(told, name, conditions) };
      });
    const scores = new Map(
      this.groups.map((group) => {
        const [holder] = before.get(group.id)?.nodes ?? [];
        return [
          group.id,
          new Map(nodes.map((node) => [node.name, scoresOf(this.plan, group, node, node.name === holder)])),
        ];
      }),
    );
    const placements = this.groups.map((group) => {
      const places = nodes
        .map((node) => ({
          name: node.name,
          sum: sumOf(scores.get(group.id)?.get(node.name) ?? []),
          broken: group.members.findIndex((id) => hasFailed(this.plan, id, node.attributes)),
        }))
        .filter(({ sum }) => sum >= 0);
      return [group.id, this.place(group, places, before.get(group.id)?.nodes[0])] as const;
    });
    return { conditions, scores, placements: new Map(placements) };
  }

  /** Members that have failed everywhere stay down, and so do those after them. */
  private place({ members }: Group, places: readonly Place[], holder: string | undefined): Placement {
    const sound = places.filter(({ broken }) => broken < 0);
    const [candidates, lacksService] = sound.length > 0 ? [sound, false] : [places, places.length > 0];
    const [chosen] = bestOf(candidates, holder);
    const first = members.findIndex((id) => this.addresses.has(id));
    if (!chosen || (lacksService && chosen.broken < first)) return nowhere;
    return { nodes: [chosen.name], whole: true, lacksService };
  }
}

/** The nodes of a group in normal operation, the best first. `holder` has the group now. */
export function usualRanking(plan: Plan, { group: id, nodes }: PlanInstance, holder?: string) {
  const { resources, usual } = partsOf(plan);
  const group = resources.get(id);
  return nodes
    .map((member) => {
      const node = { name: member.node, attributes: usual.get(member.node) ?? {} };
      const scores = group?.kind === 'group' ? scoresOf(plan, group, node, node.name === holder) : [];
      // A reversed check that forbids a node while it passes, such as one for maintenance, usually fails.
      return { ...member, name: node.name, sum: sumOf(scores.filter(Number.isFinite)) };
    })
    .sort((a, b) => b.sum - a.sum);
}

/** The nodes among which Pacemaker chooses in normal operation. */
export function usualNodes(plan: Plan, instance: PlanInstance, holder?: string): string[] {
  return bestOf(usualRanking(plan, instance, holder), holder).map(({ name }) => name);
}

/** Where a group runs in normal operation; undefined if several nodes are equally good. */
export function usualNode(plan: Plan, instance: PlanInstance, holder?: string): string | undefined {
  const [node, ...others] = usualNodes(plan, instance, holder);
  return others.length === 0 ? node : undefined;
}

/** Those with the highest sum; if the holder is among them, the group stays there. */
function bestOf<T extends Pick<Place, 'name' | 'sum'>>(
  places: readonly T[],
  holder: string | undefined,
): T[] {
  const highest = Math.max(...places.map(({ sum }) => sum));
  const best = places.filter(({ sum }) => sum === highest);
  const staying = best.find(({ name }) => name === holder);
  return staying ? [staying] : best;
}

function sumOf(scores: Scores): number {
  return scores.reduce((sum, score) => sum + score, 0);
}

const known = new WeakMap<Plan, Parts>();

interface Parts {
  readonly resources: ReadonlyMap<string, Resource>;
  readonly constraints: ReadonlyMap<string, readonly Constraint[]>;
  /** The attributes of each node in normal operation. */
  readonly usual: ReadonlyMap<string, Attributes>;
}

/** Looked up once for each plan: the report asks several times for each group. */
function partsOf(plan: Plan): Parts {
  const parts = known.get(plan) ?? {
    resources: new Map(plan.resources.map((resource) => [resource.id, resource])),
    constraints: groupedBy(plan.constraints, ({ resource }) => resource),
    usual: usualAttributes(plan),
  };
  known.set(plan, parts);
  return parts;
}

function scoresOf(
  plan: Plan,
  { id, members, meta }: Group,
  { name, attributes }: Node,
  holds: boolean,
): Scores {
  const ofConstraints = (partsOf(plan).constraints.get(id) ?? []).map((constraint) =>
    scoreOn(name, attributes, constraint),
  );
  const ofClones = plan.colocations
    .filter(({ resource }) => resource === id)
    .map((colocation) => {
      const runs = !hasFailed(plan, colocation.with.replace(/-clone$/, ''), attributes);
      if (colocation.score === 'INFINITY') return runs ? 0 : Number.NEGATIVE_INFINITY;
      return runs ? Number(colocation.score) : 0;
    });
  // Every member that runs there wants to stay.
  const stays = holds ? Number(meta['resource-stickiness'] ?? 0) * members.length : 0;
  // The preference first, then what changes it.
  return [...ofConstraints, ...ofClones, stays].filter((score) => score !== 0).sort((a, b) => b - a);
}

function hasFailed(plan: Plan, id: string, attributes: Attributes): boolean {
  const service = partsOf(plan).resources.get(id);
  return (
    service?.meta['migration-threshold'] !== '0' &&
    Object.entries(attributes).some(
      ([name, value]) => name.startsWith(`fail-count-${id}#`) && value === 'INFINITY',
    )
  );
}

interface Node {
  readonly name: string;
  readonly attributes: Attributes;
}

interface Place {
  readonly name: string;
  readonly sum: number;
  /** The first member that has failed there, or -1. */
  readonly broken: number;
}

const nowhere: Placement = { nodes: [], whole: true, lacksService: false };

function scoreOn(node: string, attributes: Attributes, constraint: Constraint): number {
  if (constraint.kind === 'avoids') return constraint.node === node ? Number.NEGATIVE_INFINITY : 0;
  if (constraint.kind === 'prefers') return constraint.node === node ? constraint.score : 0;
  if (constraint.node !== undefined && constraint.node !== node) return 0;
  if (constraint.kind === 'unreported')
    return constraint.attributes.some((name) => attributes[name] === undefined) ? constraint.score : 0;
  const value = attributes[constraint.attribute];
  if (value === undefined) return 0;
  if (constraint.kind === 'score-attribute') return scoreNamed(value);
  const difference = Number(value) - Number(constraint.value);
  const holds = { lt: difference < 0, eq: difference === 0, ne: difference !== 0 }[constraint.operation];
  return holds ? scoreNamed(constraint.score) : 0;
}

function scoreNamed(score: string | number): number {
  return score === '-INFINITY' ? Number.NEGATIVE_INFINITY : Number(score);
}
