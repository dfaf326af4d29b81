import type { Diagnostic } from '../../grammar/source/diagnostic.ts';
import type { ClusterEvent, Conditions, ElectionGroup } from '../keepalived/election.ts';
import type { Plan } from './plan.ts';

export type Attributes = Readonly<Record<string, string>>;

/** The nodes on which Pacemaker runs a resource group. */
export interface Placement {
  /** The sorted names of the nodes on which any member of the group runs. */
  readonly nodes: readonly string[];
  /**
   * True if the VIPs and helper resources of the group all run on the same node, or are all stopped. Stopped services,
   * such as haproxy, are ignored here and reported in `lacksService`.
   */
  readonly whole: boolean;
  /** True if the VIPs are up while a service in the same group is stopped. */
  readonly lacksService: boolean;
}

/** A stable state of the cluster, in which Pacemaker has no actions pending. */
export interface PacemakerState {
  readonly conditions: Conditions;
  /** Maps the ID of each resource group to the nodes on which that group runs. */
  readonly placements: ReadonlyMap<string, Placement>;
  /**
   * Where each resource group runs in the short time after a node has started and before its checks have a first
   * result.
   */
  readonly early?: ReadonlyMap<string, Placement>;
}

/** What the scheduler may do about an event. */
export interface SchedulerOptions {
  readonly quorate: boolean;
  /** False if the fencing devices do not respond. The default is true. */
  readonly canFence?: boolean;
}

/** A simulation of Pacemaker's scheduler, which computes each cluster state from the previous one. */
export interface Scheduler {
  /** True if the scheduler promotes clones, and so can place a group that follows a primary. */
  readonly canPromote?: true;
  /** Returns the initial state, in which all nodes are up and all checks succeed. */
  start(): PacemakerState | Promise<PacemakerState>;
  next(
    before: PacemakerState,
    event: ClusterEvent,
    options: SchedulerOptions,
  ): PacemakerState | Promise<PacemakerState>;
}

/** The parts of a translation that `verify` needs. */
export interface VerificationSubject {
  readonly plan: Plan;
  readonly elections: readonly ElectionGroup[];
  readonly diagnostics: readonly Diagnostic[];
}
