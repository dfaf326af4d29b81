import type { Span } from '../../grammar/source/diagnostic.ts';
import type { Release } from '../../grammar/source/release.ts';

/** A place in the input, as in the plan's JSON. */
export type Place = Pick<Span, 'file' | 'line' | 'column'>;

/** `lb1.conf:3` */
export function lineOf({ file, line }: Place): string {
  return `${file}:${line}`;
}

/** A span without its end. */
export function placeOf({ file, line, column }: Place): Place {
  return { file, line, column };
}

/** Where an element of the plan comes from and how well it matches. */
export interface Origin {
  /** Its name, as in docs/rules.md. */
  readonly rule: string;
  readonly fidelity: 'exact' | 'equivalent' | 'approximate';
  /** The reason for the element, in one line. */
  readonly why: string;
  readonly from: readonly Place[];
}

interface PlanElement {
  readonly id: string;
  readonly origin: Origin;
}

interface LocationElement extends PlanElement {
  readonly resource: string;
}

interface RuleElement extends LocationElement {
  /** Only on this node; everywhere if absent. */
  readonly node?: string;
}

export interface Operation {
  /** `monitor`, `start`, `stop`, or another action of the agent. */
  readonly name: string;
  /** Name and value as for pcs, e.g. interval=10s. */
  readonly options: Readonly<Record<string, string>>;
}

export interface Primitive extends PlanElement {
  readonly kind: 'primitive';
  /** `ocf:heartbeat:IPaddr2`, `systemd:haproxy`; a fencing device is `stonith:fence_ipmilan`. */
  readonly agent: string;
  readonly attributes: Readonly<Record<string, string>>;
  /** Parameters that apply on one node only. */
  readonly attributesOnNodes?: readonly {
    readonly node: string;
    readonly attributes: Readonly<Record<string, string>>;
  }[];
  readonly operations: readonly Operation[];
  readonly meta: Readonly<Record<string, string>>;
}

export interface Group extends PlanElement {
  readonly kind: 'group';
  /** Ids of primitives, in starting order. */
  readonly members: readonly string[];
  readonly meta: Readonly<Record<string, string>>;
}

export interface Clone extends PlanElement {
  readonly kind: 'clone';
  /** pcs names it after the primitive: `ID-clone`. */
  readonly id: string;
  readonly of: string;
  readonly meta: Readonly<Record<string, string>>;
}

export type Resource = Primitive | Group | Clone;

/** `resource prefers node=score`. The id is the one that pcs derives. */
export interface LocationPreference extends LocationElement {
  readonly kind: 'prefers';
  readonly node: string;
  readonly score: number;
}

/** `resource avoids node`: never there. */
export interface LocationBan extends LocationElement {
  readonly kind: 'avoids';
  readonly node: string;
}

/** A score for nodes on which the comparison with the attribute is true; for an unset attribute only `ne` is. */
export interface LocationRule extends RuleElement {
  readonly kind: 'rule';
  readonly score: number | '-INFINITY';
  readonly attribute: string;
  readonly operation: 'eq' | 'lt' | 'ne';
  readonly value: string;
}

/** The attribute's own value is the score, a number or -INFINITY, on nodes that have the attribute. */
export interface LocationScore extends RuleElement {
  readonly kind: 'score-attribute';
  readonly attribute: string;
}

/** A score for nodes on which one of these attributes is not set: an agent there has not reported yet. */
export interface LocationWithoutReport extends RuleElement {
  readonly kind: 'unreported';
  readonly score: number;
  readonly attributes: readonly string[];
}

/** Location rules that use node attributes; pcs accepts given ids for them. */
export type AttributeRule = LocationRule | LocationScore | LocationWithoutReport;

export type Constraint = LocationPreference | LocationBan | AttributeRule;

/**
 * `resource` runs where `with` runs: always, or with a score that is added to the others. The score applies to the
 * whole group or clone.
 */
export interface Colocation extends PlanElement {
  readonly resource: string;
  readonly with: string;
  readonly score: number | 'INFINITY' | '-INFINITY';
}

/** A group that runs where a resource of the administrator is promoted, and starts after that. */
export interface Followed extends PlanElement {
  readonly group: string;
  /** A promotable clone, which is in the cluster and not in the plan. */
  readonly resource: string;
}

/** The action of `second` starts after that of `first` has finished. */
export interface Order extends PlanElement {
  readonly first: string;
  readonly second: string;
  /** The action of `first`, and of `second` unless secondAction is set. */
  readonly action: 'start' | 'stop';
  readonly secondAction?: 'start' | 'stop';
  /** Optional: it applies only if both actions are in one transition. */
  readonly strength: 'Mandatory' | 'Optional';
  /** Whether the reverse actions happen in the reverse order. */
  readonly symmetrical: boolean;
}

/** A program that every node runs at every event of the cluster, as hacluster. */
export interface Alert extends PlanElement {
  readonly path: string;
  /** Environment variables of the program. */
  readonly options: Readonly<Record<string, string>>;
  /** The program runs once for each. pcs 0.11.5 fails at a value with an apostrophe. */
  readonly recipients: readonly { readonly id: string; readonly value: string }[];
}

/** The devices that must all succeed at this level to fence the node; the levels are tried in order. */
export interface FencingLevel extends PlanElement {
  readonly node: string;
  /** From 1. */
  readonly level: number;
  readonly devices: readonly string[];
}

export interface Property {
  readonly name: string;
  readonly value: string;
  readonly origin: Origin;
}

/** A node that balances services with IPVS, and what manages IPVS there after the addresses have moved to Pacemaker. */
export interface Balancer {
  readonly node: string;
  /** Keepalived without VRRP in a separate unit, or a clone of ldirectord. */
  readonly keeper: 'keepalived' | 'ldirectord';
  readonly origin: Origin;
}

/** A check that --manage-services would replace by the service itself, or by a ping. */
export interface CheckOffer {
  /** Id of the agent that runs the check now. */
  readonly check: string;
  readonly agent: string;
  /** The host that ocf:pacemaker:ping would ping. */
  readonly host?: string;
}

/** A file that a check, a notify script or the reader of a FIFO needs on a node, and that the plan does not contain. */
export interface NeededScript {
  readonly node: string;
  /** As in the configuration: without a directory it is searched in the PATH. */
  readonly path: string;
  /** A program is run; the script of an interpreter is only read. The preflight looks into all, and into some only that. */
  readonly access: 'run' | 'read' | 'look';
  /** The user that runs or reads it; absent: keepalived_script if that account exists, else root. */
  readonly user?: string;
  readonly group?: string;
  readonly from: Place;
}

/** A file that must be on the nodes before the cluster is configured. */
export interface PlanFile {
  /** The only node that gets it; absent: all nodes. */
  readonly node?: string;
  readonly path: string;
  /** Octal, as for chmod. */
  readonly mode: string;
  readonly content: string;
  readonly why: string;
}

/** Something that is wrong with the failover of today, for whoever signs the migration. */
export interface FailoverFault {
  /** What, without a capital letter and a full stop. */
  readonly summary: string;
  /** What Keepalived does, and what the cluster will do. */
  readonly detail: string;
  /** What to change; absent where nobody can. */
  readonly help?: string;
  readonly from: readonly Place[];
}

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

/** Estimates for the VIP that is down longest, in milliseconds. They do not include fencing or services. */
export interface Downtime {
  readonly plannedMoveMs: number;
  readonly nodeFailureMs: number;
}

export interface ClusterSettings {
  readonly name: string;
  /** Corosync's totem token in milliseconds; token_coefficient is always 0. */
  readonly tokenMs: number;
  /** Expected time from an unexpected node failure until another node has the address, in milliseconds. */
  readonly failoverMs: number;
  /** This configuration with Keepalived and with each profile. Absent in plans of releases before 0.3.0. */
  readonly downtime?: Readonly<Record<'keepalived' | AgentProfile, Downtime>>;
  readonly quorumPolicy: 'ignore' | 'stop' | 'freeze' | 'suicide' | 'demote';
  readonly fencing: 'none' | 'devices';
  /** Interfaces on which VRRP ran and for which the plan knows no Corosync link. Absent if there are none. */
  readonly unlinkedInterfaces?: readonly string[];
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

/**
 * `standard` uses the distribution's resource agents wherever one does the job. `fast` uses agents of kp2pcm for VIPs, routes
 * and links, so that a planned move loses no packet.
 */
export const agentProfiles = ['standard', 'fast'] as const;
export type AgentProfile = (typeof agentProfiles)[number];

/** The whole migration as data. All generated files are made from it. */
export interface Plan {
  readonly format: typeof planFormat;
  /** Twelve hexadecimal digits, computed from all that the scripts do: the scripts of one plan share it. */
  readonly planId: string;
  /** Names of the input files, in the order given. */
  readonly sources: readonly string[];
  /** The release of Keepalived for which they were read. */
  readonly release?: Release;
  /** Absent in plans of releases before 0.3.0, which count as `fast`. */
  readonly agents?: AgentProfile;
  /** The plan is written as the short, linear scripts of `--plain`. Absent for the full scripts. */
  readonly plain?: true;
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
