import type { Release } from '../../grammar/source/release.ts';
import type {
  Alert,
  Balancer,
  CheckOffer,
  Colocation,
  Constraint,
  FailoverFault,
  FencingLevel,
  Followed,
  NeededScript,
  Order,
  Origin,
  Place,
  PlanFile,
  Property,
  Resource,
} from './plan-elements.ts';

export type * from './plan-elements.ts';

/** The version of the plan's JSON format. Fields may be added without a new number; a change of meaning needs the next. */
export const planFormat = 'kp2pcm.plan/1';

/**
 * `exact`: same behaviour. `equivalent`: same result in another way. `approximate`: differs, as the reason says.
 * `manual`: the administrator must do it. `not-needed`: no effect after the migration. `ignored`: Keepalived ignores it too.
 * `unknown`: not a keyword of keepalived.conf.
 */
export const fateKinds = [
  'exact',
  'equivalent',
  'approximate',
  'manual',
  'not-needed',
  'ignored',
  'unknown',
] as const;
export type FateKind = (typeof fateKinds)[number];

/** Outcomes with which something is lost or must be done manually. */
export const lossKinds = ['approximate', 'manual'] as const satisfies readonly FateKind[];
export type LossKind = (typeof lossKinds)[number];

/** How a directive was translated, and why. A loss also has a workaround: what to do to get the behaviour back, or to do without it. */
export type FateInWords =
  | { readonly fate: LossKind; readonly reason: string; readonly wayOut: string }
  | { readonly fate: Exclude<FateKind, LossKind>; readonly reason: string; readonly wayOut?: never };

/** How one directive of the input was translated. */
export type Fate = Place &
  FateInWords & {
    /** Its path in the configuration: `vrrp_instance VI_1/virtual_ipaddress/10.0.0.5/24`. Never a secret. */
    readonly path: string;
    /** The rule that handled it. */
    readonly rule: string;
  };

/** A fate of any kind: the workaround is left out if the kind needs none. */
export function fateInWords(fate: FateKind, reason: string, wayOut: string): FateInWords {
  return isLoss(fate) ? { fate, reason, wayOut } : { fate, reason };
}

export function isLoss(fate: FateKind): fate is LossKind {
  return lossKinds.some((kind) => kind === fate);
}

export interface PlanNode {
  readonly name: string;
  /** Addresses for the cluster's own traffic, if the configuration has them (unicast_src_ip, unicast_peer). */
  readonly addresses: readonly string[];
  /** Its configuration file; absent for a peer that only another node's file mentions. */
  readonly file?: string;
  /** Set if the name is assumed: the scripts then have it in this variable, which can be edited. */
  readonly variable?: string;
}

/** Something that the administrator must do. */
export interface ManualStep {
  /** A heading, a few words. */
  readonly title: string;
  /** What to do and what happens if it is not done. */
  readonly instruction: string;
  readonly when: 'before' | 'after';
  readonly from: readonly Place[];
}

/** One group of addresses that moves together, for the report. */
export interface PlanInstance {
  /** Keepalived's names: one instance, or all members of a sync group. */
  readonly instances: readonly string[];
  readonly syncGroup?: string;
  /** Id of the Pacemaker group. */
  readonly group: string;
  readonly virtualRouterIds: readonly number[];
  readonly addresses: readonly PlanAddress[];
  readonly nodes: readonly PlanInstanceNode[];
  readonly preempts: boolean;
  /** Keepalived's time from an unexpected failure of the active node to the takeover, in milliseconds. */
  readonly failoverMs: number;
}

export interface PlanAddress {
  /** Id of its resource. */
  readonly resource: string;
  readonly address: string;
  readonly prefixLength: number;
  readonly family: 'ipv4' | 'ipv6';
  /** Its interface on each node on which it may run. */
  readonly interfaces: Readonly<Record<string, string>>;
  /** Keepalived has it on an interface that it created (use_vmac, use_ipvlan), from which it moves to the one of the plan. */
  readonly leaves?: 'vmac' | 'ipvlan';
  /**
   * It is link-local, on lo, or on several interfaces: the scripts search it only on its interface and give it no
   * placeholder.
   */
  readonly byInterface?: boolean;
}

export interface PlanInstanceNode {
  readonly node: string;
  /** Absent: not known (only another node's file was given). */
  readonly priority?: number;
  readonly state?: 'MASTER' | 'BACKUP';
  readonly nopreempt?: boolean;
  /** Its location score in the plan. */
  readonly score: number;
}

export interface ClusterSettings {
  readonly name: string;
  /** Corosync's totem token in milliseconds; token_coefficient is always 0. */
  readonly tokenMs: number;
  /** Expected time from an unexpected node failure until another node has the address, in milliseconds. */
  readonly failoverMs: number;
  readonly quorumPolicy: 'ignore' | 'stop' | 'freeze' | 'suicide' | 'demote';
  readonly fencing: 'none' | 'devices';
  readonly origins: {
    readonly name: Origin;
    readonly token: Origin;
    readonly quorum: Origin;
    readonly fencing: Origin;
  };
}

/** A secret that no output contains: the script replaces a placeholder by it when it runs. */
export interface PlanSecret {
  readonly placeholder: string;
  readonly resource: string;
  readonly parameter: string;
  /** Whether `source` is the path of a file, whose first line is used, or an environment variable. */
  readonly kind: 'file' | 'environment';
  readonly source: string;
}

/** The steps of migrate.sh that run commands of the plan. */
export type CommandStep = 'cluster' | 'configure' | 'cutover';

/** One command, as the words that the program receives. */
export interface Command {
  readonly step: CommandStep;
  readonly argv: readonly string[];
  /** One line, for the reviewer. */
  readonly why: string;
  readonly from: readonly Place[];
}

/** The whole migration as data. All generated files are made from it. */
export interface Plan {
  readonly format: typeof planFormat;
  /** Twelve hexadecimal digits, computed from all that the scripts do: the scripts of one plan share it. */
  readonly planId: string;
  /** Names of the input files, in the order given. */
  readonly sources: readonly string[];
  /** The release of Keepalived for which they were read. */
  readonly release?: Release;
  readonly nodes: readonly PlanNode[];
  readonly cluster: ClusterSettings;
  readonly instances: readonly PlanInstance[];
  readonly properties: readonly Property[];
  readonly resources: readonly Resource[];
  readonly constraints: readonly Constraint[];
  readonly colocations: readonly Colocation[];
  readonly orders: readonly Order[];
  /** Absent if there are none. */
  readonly followed?: readonly Followed[];
  readonly fencingLevels: readonly FencingLevel[];
  readonly alerts: readonly Alert[];
  /** Absent if no node has a virtual server. */
  readonly balancers?: readonly Balancer[];
  /** Absent if there are none, or with --manage-services. */
  readonly offers?: readonly CheckOffer[];
  readonly secrets: readonly PlanSecret[];
  /** Absent if the nodes need none. */
  readonly scripts?: readonly NeededScript[];
  readonly files: readonly PlanFile[];
  readonly manualSteps: readonly ManualStep[];
  /** Absent if there are none. */
  readonly faults?: readonly FailoverFault[];
  readonly fates: readonly Fate[];
  readonly commands: readonly Command[];
}

/** The plan as the rules make it, before its commands and its id are computed. */
export type PlanBody = Omit<Plan, 'format' | 'planId' | 'commands'>;
