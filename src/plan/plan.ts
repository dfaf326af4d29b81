import type { ControlPlaces, Span, WarningEffect } from '../../grammar/source/diagnostic.ts';
import type { Release } from '../../grammar/source/release.ts';
import type { Advice, ServiceCheck } from './advice.ts';
import type { SecretsOfCommands } from './command-with-secrets.ts';
import type { ScriptCopy } from './script-copy.ts';
import type { KeepalivedStops } from './standby-scripts.ts';
import type { WatchdogFencing } from './watchdog-fencing.ts';

/** A location in an input file, as plan.json stores it. */
export type Place = Pick<Span, 'file' | 'line' | 'column'>;

/** Formats a location as `file:line`, such as `lb1.conf:3`. */
export function formatFileAndLine({ file, line }: Place): string {
  return `${file}:${line}`;
}

/** Returns only the file, line and column of a source location. Other fields, such as the end position, are dropped. */
export function toSourcePosition({ file, line, column }: Place): Place {
  return { file, line, column };
}

/**
 * Records which configuration lines a resource, constraint or property comes from, and how closely it matches
 * Keepalived's behaviour.
 */
export interface Origin {
  /** The name of the mapping rule that created the resource, constraint or property, as listed in docs/reference/rules.md. */
  readonly rule: string;
  readonly fidelity: 'exact' | 'equivalent' | 'approximate';
  /** A one-line explanation of why the resource, constraint or property exists. */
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
  /** The only node to which this location rule applies. If absent, the location rule applies to all nodes. */
  readonly node?: string;
}

export interface Operation {
  /** `monitor`, `start`, `stop`, or another action of the agent. */
  readonly name: string;
  /** The options of the operation as pcs takes them, such as interval=10s. */
  readonly options: Readonly<Record<string, string>>;
}

export interface Primitive extends PlanElement {
  readonly kind: 'primitive';
  /**
   * The resource agent, such as `ocf:heartbeat:IPaddr2` or `systemd:haproxy`. A fencing device has the class `stonith`.
   */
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
  /** The IDs of the group's primitives, in start order. */
  readonly members: readonly string[];
  readonly meta: Readonly<Record<string, string>>;
}

export interface Clone extends PlanElement {
  readonly kind: 'clone';
  /** The ID of the clone. pcs derives it from the ID of the primitive by appending `-clone`. */
  readonly id: string;
  readonly of: string;
  readonly meta: Readonly<Record<string, string>>;
}

export type Resource = Primitive | Group | Clone;

/** A location constraint of the form `RESOURCE prefers NODE=SCORE`. Its ID is the one that pcs generates. */
export interface LocationPreference extends LocationElement {
  readonly kind: 'prefers';
  readonly node: string;
  readonly score: number;
}

/** A location constraint of the form `RESOURCE avoids NODE`, which bans the resource from that node. */
export interface LocationBan extends LocationElement {
  readonly kind: 'avoids';
  readonly node: string;
}

/**
 * A location rule that adds a score on each node where a node attribute matches a condition, such as `eq 1`. If the
 * attribute is not set, only a condition with `ne` matches.
 */
export interface LocationRule extends RuleElement {
  readonly kind: 'rule';
  /** If set, the rule decides only where a promotable clone is promoted, and not where it runs. */
  readonly role?: 'Promoted';
  readonly score: number | '-INFINITY';
  readonly attribute: string;
  readonly operation: 'eq' | 'lt' | 'ne' | 'gte';
  readonly value: string;
}

/**
 * A location rule that uses the value of a node attribute (a number or -INFINITY) as the score, on nodes where the
 * attribute is set.
 */
export interface LocationScore extends RuleElement {
  readonly kind: 'score-attribute';
  readonly attribute: string;
}

/**
 * A location rule that lowers a node's score until every check, such as a track script, has produced its first result
 * on that node. This keeps a newly started node from taking the VIPs too early. The rule applies while any of the
 * listed node attributes is not set.
 */
export interface LocationWithoutReport extends RuleElement {
  readonly kind: 'unreported';
  readonly score: number;
  readonly attributes: readonly string[];
}

/**
 * Any location rule that depends on node attributes. kp2pcm chooses the IDs of these rules, whereas pcs generates the
 * IDs of `prefers` and `avoids` constraints.
 */
export type AttributeRule = LocationRule | LocationScore | LocationWithoutReport;

export type Constraint = LocationPreference | LocationBan | AttributeRule;

/**
 * A colocation constraint between the resources `resource` and `with`. INFINITY forces both onto the same node, and
 * -INFINITY keeps them apart. A finite score is only a preference. The score counts for the group or clone as a whole.
 */
export interface Colocation extends PlanElement {
  readonly resource: string;
  readonly with: string;
  readonly score: number | 'INFINITY' | '-INFINITY';
}

/**
 * Ties a resource group to a promotable clone. The group runs on the node where the clone is promoted, and starts after
 * the promotion.
 */
export interface Followed extends PlanElement {
  readonly group: string;
  /** The ID of the promotable clone. If it is not among the plan's resources, it must already exist in the cluster. */
  readonly resource: string;
  /** The user's scripts that would change the clone's roles beside the cluster. Absent if there are none. */
  readonly roleScripts?: readonly string[];
}

/** An ordering constraint: the action of `second` starts after the action of `first` has finished. */
export interface Order extends PlanElement {
  readonly first: string;
  readonly second: string;
  /**
   * The action (start or stop) that the resource `first` must complete before the resource `second` may act. `second`
   * then performs the same action, unless `secondAction` names a different one.
   */
  readonly action: 'start' | 'stop';
  readonly secondAction?: 'start' | 'stop' | 'demote';
  /**
   * The `kind` of the ordering constraint in Pacemaker. An Optional constraint applies only if Pacemaker schedules both
   * actions at the same time.
   */
  readonly strength: 'Mandatory' | 'Optional';
  /** True if the ordering constraint also applies in reverse: if A starts before B, then B stops before A. */
  readonly symmetrical: boolean;
}

/** A Pacemaker alert: a program that runs as the user hacluster whenever a cluster event occurs. */
export interface Alert extends PlanElement {
  readonly path: string;
  /** The environment variables that are passed to the alert program. */
  readonly options: Readonly<Record<string, string>>;
  /**
   * The recipients of the alert. Pacemaker runs the alert program once for each recipient. A recipient must not contain
   * an apostrophe, because pcs 0.11.5 fails on that.
   */
  readonly recipients: readonly { readonly id: string; readonly value: string }[];
}

/** One fencing level of a node. All of its devices must succeed, and Pacemaker tries the levels in order. */
export interface FencingLevel extends PlanElement {
  readonly node: string;
  /** The number of the fencing level, starting at 1. */
  readonly level: number;
  readonly devices: readonly string[];
}

export interface Property {
  readonly name: string;
  readonly value: string;
  readonly origin: Origin;
}

/** A node that acts as an IPVS load balancer, and the program that manages its IPVS table after the migration. */
export interface Balancer {
  readonly node: string;
  /** Keepalived runs without VRRP in a separate systemd unit, and ldirectord runs as a Pacemaker clone. */
  readonly keeper: 'keepalived' | 'ldirectord';
  /** The virtual servers that have one address, as ipvsadm prints them. Absent in plans before 1.0. */
  readonly services?: readonly string[];
  readonly origin: Origin;
}

/**
 * A Keepalived check that could become a native Pacemaker resource if the user added --manage-services. For example, a
 * script that tests haproxy could become `systemd:haproxy`.
 */
export interface CheckOffer {
  /** The ID of the Pacemaker resource that runs a Keepalived check, such as a track script for haproxy. */
  readonly check: string;
  /** The resource agent that --manage-services would use instead of the check, such as `systemd:haproxy`. */
  readonly agent: string;
}

/**
 * A check that fails on some nodes by design, such as "is the primary database". The plan does not name these nodes,
 * because they change with every switchover.
 */
export interface RoleCheck {
  /** The name of the vrrp_script, track_file or vrrp_track_process. */
  readonly name: string;
  /** The node attribute that holds the result of the check. */
  readonly attribute: string;
  /** `one-node` means exactly one node, and `some-nodes` means at least one. */
  readonly succeedsOn: 'one-node' | 'some-nodes';
}

/**
 * A script of the user that must already exist on a node, such as a track script or a notify script. The migration does
 * not install these scripts.
 */
export interface NeededScript {
  readonly node: string;
  /** The path of the user's script as written in keepalived.conf. A name without a directory is searched in PATH. */
  readonly path: string;
  /**
   * The kind of access that is needed to the user's script:
   * - `run`: the cluster executes the script directly.
   * - `read`: the cluster runs it through an interpreter, as in `sh script`, so read permission is enough.
   * - `look`: the cluster never runs it. Only the preflight step of migrate.sh scans its text.
   */
  readonly access: 'run' | 'read' | 'look';
  /** True if enable_script_security applies to this file. */
  readonly mustBeSafe?: true;
  /**
   * The account under which the script runs. The default is keepalived_script if that account exists, and otherwise
   * root.
   */
  readonly user?: string;
  readonly group?: string;
  readonly from: Place;
}

/** A check or notify script that is left out, because resources do its work. */
export interface ReplacedScript {
  /** The directive and the script file, such as `notify_master of VI_1 (/etc/keepalived/up.sh)`. */
  readonly script: string;
  /** The services or resource agents that replace the script. */
  readonly by: readonly string[];
  readonly from: readonly Place[];
}

/** A check or notify script that mounts a disk, or promotes DRBD or a database. */
export interface PlanDataScript {
  /** The directive that runs the script, such as `notify_master of VI_1`. */
  readonly script: string;
  readonly target: 'disk' | 'DRBD' | 'PostgreSQL' | 'MySQL or MariaDB' | 'Redis';
  /** False if the script does so only under a condition that kp2pcm cannot decide. */
  readonly isCertain: boolean;
  readonly from: readonly Place[];
}

/** A database that the checks, notify scripts or virtual servers seem to be about. */
export interface PlanDatabase {
  readonly product: 'PostgreSQL' | 'MySQL or MariaDB' | 'Redis';
  /** The program that seems to choose the primary. Absent if the scripts name none. */
  readonly manager?: 'Patroni' | 'repmgr' | 'Sentinel' | 'MHA';
  /** True if the servers seem to form a Galera cluster, which has a quorum of its own and no single primary. */
  readonly isGalera?: true;
  readonly from: readonly Place[];
}

/** Storage that a check or notify script seems to be about, and for which kp2pcm knows no mount or promotion. */
export interface PlanStorage {
  readonly kind: 'LVM' | 'iSCSI' | 'file synchronisation';
  /** The directive that runs the script, such as `notify_master of VI_1`. */
  readonly script: string;
  readonly from: readonly Place[];
}

/** A file that must be installed on the nodes before the cluster is configured. */
export interface PlanFile {
  /** The node on which the file is installed. Without this field, the file is installed on all nodes. */
  readonly node?: string;
  readonly path: string;
  /** The file permissions in octal, as for chmod. */
  readonly mode: string;
  readonly content: string;
  readonly why: string;
}

/** A problem of the existing Keepalived setup, which MIGRATION.md lists at the top. */
export interface FailoverFault {
  /** A short description of the problem, without an initial capital or a final full stop. */
  readonly summary: string;
  /** An explanation of what Keepalived does now, and of what the cluster will do after the migration. */
  readonly detail: string;
  /** Advice on how to fix the problem. It is absent if the user cannot fix it. */
  readonly help?: string;
  readonly from: readonly Place[];
}

/** A warning of the translation, as MIGRATION.md lists it. Equal warnings about several lines are one entry. */
export interface PlanWarning {
  readonly code: string;
  /** The first line of the message, without an initial capital or a final full stop. */
  readonly summary: string;
  readonly detail?: string;
  /** What the user can do about the warning. */
  readonly help?: string;
  /** Further facts, such as the line of a script that causes the warning. */
  readonly notes?: readonly { readonly text: string; readonly from: readonly Place[] }[];
  /** True if the problem already affects failover under Keepalived. */
  readonly isExisting?: true;
  readonly effect?: WarningEffect;
  readonly controls?: ControlPlaces;
  /** The reason with which kp2pcm.yaml accepts the warning. */
  readonly accepted?: string;
  readonly from: readonly Place[];
}

/**
 * The version of the plan.json format. Adding a field keeps the version, but changing the meaning of a field needs a
 * new one.
 */
export const planFormat = 'kp2pcm.plan/1';

/**
 * The outcomes that a directive can have.
 * - `exact`: the behaviour is the same.
 * - `equivalent`: the result is the same, but it is achieved in another way.
 * - `approximate`: the behaviour differs, as the reason explains.
 * - `manual`: the administrator must recreate the behaviour.
 * - `not-needed`: the directive has no purpose after the migration.
 * - `ignored`: Keepalived ignores the directive too.
 * - `unknown`: the word is not a keyword of keepalived.conf.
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

/**
 * The ratings for a line of keepalived.conf whose behaviour is not fully preserved. `approximate` means that Pacemaker
 * behaves only similarly. `manual` means that the administrator must recreate the behaviour.
 */
const lossKinds = ['approximate', 'manual'] as const satisfies readonly FateKind[];
export type LossKind = (typeof lossKinds)[number];

/**
 * The rating of one translated line of keepalived.conf, such as `exact`, and the reason for it. The ratings
 * `approximate` and `manual` also come with a workaround for the user, in the field `wayOut`.
 */
export type FateInWords = { readonly reason: string; readonly isOptional?: true } & (
  | { readonly fate: LossKind; readonly wayOut: string }
  | { readonly fate: Exclude<FateKind, LossKind>; readonly wayOut?: never }
);

/** Records how one line of keepalived.conf was translated, where that line is, and which mapping rule translated it. */
export type Fate = Place &
  FateInWords & {
    /**
     * The path of the directive in the configuration, such as `vrrp_instance VI_1/virtual_ipaddress/10.0.0.5/24`. It
     * never contains a secret.
     */
    readonly path: string;
    /**
     * The name under which docs/reference/rules.md describes how this line of keepalived.conf is translated, such as
     * `track-script`.
     */
    readonly rule: string;
  };

export function needsWorkaround(translationRating: FateKind): translationRating is LossKind {
  return lossKinds.some((kind) => kind === translationRating);
}

export interface PlanNode {
  readonly name: string;
  /** The node's addresses for Corosync traffic, if they are known from unicast_src_ip, unicast_peer or kp2pcm.yaml. */
  readonly addresses: readonly string[];
  /** The node's configuration file. It is absent for a peer that is only mentioned in another node's file. */
  readonly file?: string;
  /**
   * The name of the shell variable in which the generated scripts keep the node's name, so that the user can correct
   * it. Set only if the user gave no node name and kp2pcm had to assume one.
   */
  readonly variable?: string;
}

/** A task that the administrator must do manually before or after the migration. */
export interface ManualStep {
  /** Identifies the tasks on which other parts of the output depend. */
  readonly kind?: 'fencing' | 'failback' | 'nfs-server' | 'edit-notify-scripts' | 'create-resource';
  /** The ID of the resource that the user must create. */
  readonly resource?: string;
  /** The code of a warning about the same lines that has the whole text of this task. */
  readonly warning?: string;
  /** A short heading for the task. */
  readonly title: string;
  /** A description of what to do, and of what happens if the task is skipped. */
  readonly instruction: string;
  readonly when: 'before' | 'after';
  readonly from: readonly Place[];
}

/** A VRRP instance or sync group, whose VIPs move together as one Pacemaker resource group. */
export interface PlanInstance {
  /** The names of the VRRP instances: a single instance, or all members of a sync group. */
  readonly instances: readonly string[];
  readonly syncGroup?: string;
  /** The ID of the Pacemaker resource group. */
  readonly group: string;
  readonly virtualRouterIds: readonly number[];
  readonly addresses: readonly PlanAddress[];
  readonly nodes: readonly PlanInstanceNode[];
  readonly preempts: boolean;
  /** The time that Keepalived needs to take over after the active node fails unexpectedly, in milliseconds. */
  readonly failoverMs: number;
}

export interface PlanAddress {
  /** The ID of the resource that manages this VIP. */
  readonly resource: string;
  readonly address: string;
  readonly prefixLength: number;
  readonly family: 'ipv4' | 'ipv6';
  /** Maps each node that may hold the VIP to the interface that it uses there. */
  readonly interfaces: Readonly<Record<string, string>>;
  /**
   * Set if migrate.sh moves the VIP from a use_vmac or use_ipvlan interface to the underlying network interface. The
   * value says which of the two keywords keepalived.conf uses.
   */
  readonly leaves?: 'vmac' | 'ipvlan';
  /**
   * True if the migration scripts must identify this VIP by both its IP address and its interface. For example, the
   * link-local address fe80::1 can exist on eth0 and on docker0 at the same time.
   */
  readonly byInterface?: boolean;
}

export interface PlanInstanceNode {
  readonly node: string;
  /** The node's VRRP priority. It is absent if the node's configuration file was not given. */
  readonly priority?: number;
  readonly state?: 'MASTER' | 'BACKUP';
  readonly nopreempt?: boolean;
  /** The node's location score for this resource group. */
  readonly score: number;
}

/**
 * Estimated downtime of the VIP that is down longest, in milliseconds. The wait for a watchdog is included. The time
 * for a fencing device and for starting services is not.
 */
export interface Downtime {
  readonly plannedMoveMs: number;
  readonly nodeFailureMs: number;
}

export type DowntimeBySetup = Readonly<Record<'keepalived' | AgentProfile, Downtime>>;

/** A machine outside the cluster that runs corosync-qnetd, and gives the cluster one further vote. */
export interface QuorumDevice {
  /** The host name or IP address of the machine. */
  readonly host: string;
  /** With ffsplit, the device gives its vote to exactly one of two halves of the cluster. */
  readonly algorithm: 'ffsplit';
  /** `timeout` of corosync-qdevice, from which it derives the interval of its heartbeats. */
  readonly timeoutMs: number;
  /** `sync_timeout` of corosync-qdevice: how long a node waits for the vote after the membership has changed. */
  readonly syncTimeoutMs: number;
  /** The name of the node whose half wins if the heuristics give the same result in both halves. */
  readonly tieBreaker: string;
  /**
   * The commands that each node runs when the membership changes, by name. The half in which they succeed wins. They
   * succeed on a node that holds a VIP on a link that is not down. Empty if no VIP shows which node is active.
   */
  readonly heuristics: Readonly<Record<string, string>>;
  readonly origin: Origin;
}

export interface ClusterSettings {
  readonly name: string;
  /**
   * Corosync's token timeout in milliseconds. token_coefficient is always 0, so the timeout does not grow with the
   * number of nodes.
   */
  readonly tokenMs: number;
  /** True if kp2pcm.yaml sets the token timeout. */
  readonly isTokenSet?: true;
  /** Corosync's `hold` in milliseconds: how long an idle node keeps the token. Absent if Corosync chooses it. */
  readonly tokenHoldMs?: number;
  /** The expected time from an unexpected node failure until another node holds the VIPs, in milliseconds. */
  readonly failoverMs: number;
  /**
   * The estimated downtime of the VIPs with Keepalived, with `--agents standard` and with `--agents fast`. A stored plan may
   * lack it.
   */
  readonly downtime?: DowntimeBySetup & {
    /** The same figures for each resource group. Absent if there is only one. A stored plan may lack it. */
    readonly groups?: readonly (DowntimeBySetup & { readonly group: string })[];
  };
  readonly quorumPolicy: 'ignore' | 'stop' | 'freeze' | 'suicide' | 'demote';
  /** Absent if the cluster has no quorum device. */
  readonly quorumDevice?: QuorumDevice;
  readonly fencing: 'none' | 'devices' | 'watchdog';
  /** Present only if `fencing` is `watchdog`. */
  readonly watchdog?: WatchdogFencing;
  /**
   * The network interfaces that carried VRRP adverts but, as far as kp2pcm knows, will carry no Corosync traffic.
   * Absent if there are none.
   */
  readonly unlinkedInterfaces?: readonly string[];
  readonly origins: {
    readonly name: Origin;
    readonly token: Origin;
    readonly quorum: Origin;
    readonly fencing: Origin;
  };
}

/**
 * A reference to a secret, such as a fencing password. Generated files contain only a placeholder, which migrate.sh
 * replaces with the secret at run time.
 */
export interface PlanSecret {
  readonly placeholder: string;
  readonly resource: string;
  readonly parameter: string;
  /**
   * Whether the secret is read from the first line of a file or from an environment variable. The field `source` names
   * that file or variable.
   */
  readonly kind: 'file' | 'environment';
  readonly source: string;
}

/** The steps of migrate.sh that run generated commands, such as pcs commands. */
export type CommandStep = 'cluster' | 'configure' | 'cutover';

/** A command that migrate.sh runs, as a list of unquoted arguments. */
export interface Command {
  readonly step: CommandStep;
  readonly argv: readonly string[];
  /** A one-line explanation of the command, for reviewers. */
  readonly why: string;
  readonly from: readonly Place[];
}

/**
 * The values of the option `--agents`. `standard` uses the distribution's resource agents wherever possible. `fast`
 * uses kp2pcm's own agents for VIPs, routes and links, so that a planned move loses no packets.
 */
export const agentProfiles = ['standard', 'fast'] as const;
export type AgentProfile = (typeof agentProfiles)[number];

/** The complete description of a migration. All output files are generated from it. */
export interface Plan extends SecretsOfCommands {
  readonly format: typeof planFormat;
  /**
   * Twelve hexadecimal digits that identify the plan in all of its scripts. They are a hash of the nodes, resources,
   * VIPs and load balancers.
   */
  readonly planId: string;
  /** The names of the input files, in the order in which they were given. */
  readonly sources: readonly string[];
  /** The Keepalived release whose rules were used to read the input files. */
  readonly release?: Release;
  /** The value of `--agents` that the plan was generated with. */
  readonly agents: AgentProfile;
  /** True in a stored plan that kp2pcm 1.0.0 or earlier wrote with `--plain`. A new plan never has this field. */
  readonly plain?: true;
  readonly nodes: readonly PlanNode[];
  readonly cluster: ClusterSettings;
  readonly instances: readonly PlanInstance[];
  readonly properties: readonly Property[];
  readonly resources: readonly Resource[];
  readonly constraints: readonly Constraint[];
  readonly colocations: readonly Colocation[];
  readonly orders: readonly Order[];
  /**
   * The promotable clones that VIPs follow, such as a database. Each entry names a clone and the resource group that
   * must run on the clone's promoted node. Absent if there are none.
   */
  readonly followed?: readonly Followed[];
  readonly fencingLevels: readonly FencingLevel[];
  readonly alerts: readonly Alert[];
  /** The nodes that act as load balancers. The field is absent if no node has a virtual server. */
  readonly balancers?: readonly Balancer[];
  /**
   * The Keepalived checks that could become native Pacemaker resources if the user added --manage-services. Absent if
   * there are none, or if that option was already given.
   */
  readonly offers?: readonly CheckOffer[];
  /**
   * The check scripts whose services only `--upgrade-services` hands to Pacemaker, because an earlier release wrote the
   * output directory.
   */
  readonly heldBackChecks?: readonly string[];
  /** Says that a stored plan holds back all its check scripts. Only the reader of such a plan sets this field. */
  readonly holdsBackAllChecks?: true;
  readonly serviceChecks?: readonly ServiceCheck[];
  /** The options that would make the migration worth it. Absent if it is already, or if no option would. */
  readonly advice?: Advice;
  /** The checks that fail on some nodes by design. Absent if kp2pcm.yaml declares none. */
  readonly roleChecks?: readonly RoleCheck[];
  readonly secrets: readonly PlanSecret[];
  /** The user's scripts that must exist on the nodes. The field is absent if there are none. */
  readonly scripts?: readonly NeededScript[];
  /**
   * The settings of keepalived.conf that migrate.sh compares with the files on the nodes. A setting without `node`
   * applies to all nodes. A stored plan may lack them.
   */
  readonly assumedSettings?: readonly { readonly setting: string; readonly node?: string }[];
  /** What the plan depends on although the only given file does not imply it, such as "the order of the peers". */
  readonly unknownAboutPeers?: string;
  /** True if the plan prefers the peer only because the only given file has state BACKUP and no MASTER. */
  readonly assumesHigherPeer?: true;
  /** True if there are notify scripts, and kp2pcm was given every script file that they run. Absent otherwise. */
  readonly hasAllNotifyFiles?: true;
  /** The paths of the script files that kp2pcm was not given. */
  readonly unreadScripts?: readonly string[];
  /**
   * Says that a stored plan did not record which scripts kp2pcm had read, or not even its warnings. Only the reader of
   * such a plan sets this field.
   */
  readonly unrecorded?: 'scripts' | 'warnings';
  /** The user's scripts of which kp2pcm has read a copy. Absent if there are none. A stored plan may lack it. */
  readonly scriptCopies?: readonly ScriptCopy[];
  readonly keepalivedStops?: KeepalivedStops;
  /** True if the files of all given nodes come from `kp2pcm collect`. */
  readonly isCollected?: true;
  /** The collected systems on which kp2pcm is not tested, such as `rhel 9.4`. Absent if there are none. */
  readonly untestedSystems?: readonly string[];
  /** The user's scripts that the cluster does not run. The field is absent if there are none. */
  readonly replacedScripts?: readonly ReplacedScript[];
  /** The user's scripts that the cluster runs, and that move data. The field is absent if there are none. */
  readonly dataScripts?: readonly PlanDataScript[];
  /** The databases that seem to be behind the VIPs. The field is absent if there are none. */
  readonly databases?: readonly PlanDatabase[];
  /** Other storage that seems to be behind the VIPs. The field is absent if there is none. */
  readonly otherStorage?: readonly PlanStorage[];
  readonly files: readonly PlanFile[];
  readonly manualSteps: readonly ManualStep[];
  /** The problems of the existing Keepalived setup. The field is absent if there are none. */
  readonly faults?: readonly FailoverFault[];
  /** The warnings of the translation. Absent if there are none. */
  readonly warnings?: readonly PlanWarning[];
  /** What `--strict` objects to, such as `2 approximate` and `1 unknown`. Absent if the translation is exact. */
  readonly inexact?: readonly string[];
  /**
   * The words in the commands of checks and notify scripts that MIGRATION.md masks, because they contain a password of
   * keepalived.conf. Absent if there are none.
   */
  readonly maskedWords?: readonly string[];
  readonly fates: readonly Fate[];
  readonly commands: readonly Command[];
}

/** A migration plan before its commands and its ID are added. */
export type PlanBody = Omit<Plan, 'format' | 'planId' | 'commands'>;
