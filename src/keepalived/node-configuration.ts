import type { Span } from '../../grammar/source/diagnostic.ts';
import type { Release } from '../../grammar/source/release.ts';
import type { GlobalDefinitions } from './global-settings.ts';
import type { NotifyScript } from './instances/notify-scripts.ts';
import type { SyncGroup } from './instances/sync-group.ts';
import type { VrrpInstance } from './instances/vrrp-instance.ts';
import type { LvsConfiguration } from './lvs/lvs-configuration.ts';
import type { RealServer } from './lvs/virtual-server.ts';
import type { NodeFacts } from './node-facts.ts';
import type { StaticEntries } from './routing/static-entries.ts';
import type { StandbyCommand } from './scripts/line-edits.ts';
import type { Doubt, Obstacle, ScriptFile } from './scripts/script-run.ts';
import type { BfdInstance, TrackedFile, TrackedProcess } from './tracking/tracked-objects.ts';
import type { VrrpScript } from './tracking/vrrp-script.ts';
import type { BoundDirective } from './words/bound-directive.ts';

/** The configuration of one node, as Keepalived interprets it. */
export interface NodeConfiguration extends StaticEntries, LvsConfiguration {
  /** The name of the node. */
  readonly node: string;
  /** The name of the node's main configuration file. */
  readonly file: string;
  /** The release of Keepalived whose rules were used to read the configuration. */
  readonly release: Release;
  /** True if an included file could not be read. */
  readonly lacksFiles: boolean;
  readonly directives: readonly BoundDirective[];
  readonly globals: GlobalDefinitions;
  readonly scripts: readonly VrrpScript[];
  readonly trackFiles: readonly TrackedFile[];
  readonly trackProcesses: readonly TrackedProcess[];
  readonly bfdInstances: readonly BfdInstance[];
  readonly instances: readonly VrrpInstance[];
  readonly syncGroups: readonly SyncGroup[];
  /**
   * The scripts that start or stop Keepalived, or test whether it is running. The field is absent until kp2pcm has
   * analysed the node's script files.
   */
  readonly actingScripts?: readonly ScriptTouchingKeepalived[];
  /** The paths of the script files that may have a stop of Keepalived, but none that runs unknown to `actingScripts`. */
  readonly filesWithKnownStops?: readonly string[];
  /** The scripts that kp2pcm has a copy of, but does not understand completely. */
  readonly doubtfulScripts?: readonly DoubtfulScript[];
  /** True if kp2pcm was given every script file that the notify scripts run. Undefined if there are no notify scripts. */
  readonly hasAllNotifyFiles?: boolean | undefined;
  /** The paths of the script files that the node runs or sources, and that kp2pcm was not given. */
  readonly unreadScripts?: readonly string[];
  /** The scripts that mount a disk, or promote DRBD or a database. */
  readonly dataScripts?: readonly DataScript[];
  /** The scripts that make DRBD or a database a replica. */
  readonly demotingScripts?: readonly DataScript[];
  /** The checks that ask systemd about the unit of DRBD or a database. */
  readonly serverUnitChecks?: readonly DataScript[];
  readonly fencingScripts?: readonly FencingScript[];
  /** What the node has told `kp2pcm collect`. */
  readonly facts?: NodeFacts | undefined;
  readonly databases?: readonly FoundDatabase[];
  readonly otherStorage?: readonly FoundStorage[];
  readonly stoppedChecks?: readonly StoppedCheck[];
  readonly scriptServices?: readonly ScriptService[];
  readonly analysedScripts?: readonly AnalysedScript[];
  readonly notifiedUnits?: readonly NotifiedUnit[];
  readonly notifyWords?: ReadonlyMap<NotifyScript, string>;
  readonly storage?: NodeStorage;
  /** The directives that Keepalived ignores, each with the reason. */
  readonly ignored: ReadonlyMap<BoundDirective, string>;
  /** The passwords in the configuration. In `directives`, each password is replaced with asterisks. */
  readonly secrets: readonly string[];
  /**
   * Maps the position of each password in keepalived.conf to the password. kp2pcm needs the passwords only to check
   * that the nodes agree, and must never print them.
   */
  readonly passwords: ReadonlyMap<string, string>;
}

// The following types are defined next to the functions that return them. They are re-exported here so that other
// modules need only one import.
export type { VirtualAddress } from './instances/virtual-address.ts';
export type { TrackEntry, TrackLists } from './tracking/track-entries.ts';
export type { ScriptUser } from './tracking/vrrp-script.ts';
export type { GlobalDefinitions, NotifyScript, SyncGroup, VrrpInstance, VrrpScript };

/** A line of the configuration that makes Keepalived run a script. */
export interface ConfiguredScript {
  /** A label for messages, such as `vrrp_script chk_db` or `notify_fault of VI_1`. */
  readonly what: string;
  /** The name of the vrrp_script or vrrp_track_process block, such as `chk_db`. A notify script has no such name. */
  readonly check?: string;
  /** The real server whose notify_down line runs this script. It is absent for all other scripts. */
  readonly server?: RealServer | undefined;
  readonly from: BoundDirective;
  /** The notify script of an instance or sync group. It is absent for all other scripts. */
  readonly notify?: NotifyScript;
}

/** Something that a script does with Keepalived itself. */
export interface KeepalivedCall {
  /**
   * - `start`, `stop`: the script starts or stops Keepalived. A restart counts as a start.
   * - `futile-stop`: it has a command that stops Keepalived, but that command has no effect today.
   * - `ask`: it tests whether Keepalived is running, or reads its pid file.
   * - `read`: it reads Keepalived's dump or journal, or sends it a signal.
   * - `name`: it names Keepalived in a way that kp2pcm does not understand.
   */
  readonly verb: 'start' | 'stop' | 'futile-stop' | 'ask' | 'read' | 'name';
  /** True if the script always exits with a non-zero status after this command. */
  readonly fails: boolean;
  /** True if the script runs the command every time, in at least one VRRP state. */
  readonly isCertain: boolean;
}

/** A check or notify script in the configuration that depends on Keepalived itself. */
export interface ScriptTouchingKeepalived extends ConfiguredScript {
  /** What the script does with Keepalived. The field is undefined if kp2pcm has no copy of the script file. */
  readonly call?: KeepalivedCall;
  /** For a stop: the command line that puts the node on standby instead, and the one that it replaces. */
  readonly standby?: StandbyCommand & { readonly original: readonly string[] };
  /** For a stop without `standby`: a clause that says why it is futile, or why it cannot be replaced. */
  readonly reason?: string;
  /** For a stop without `standby`: the change that removes `reason`, if there is a simple one. */
  readonly remedy?: string;
  /** For a stop with `standby`: what is wrong with the #! line of the script, and so of its copy. */
  readonly defect?: 'crlf' | 'no-interpreter' | undefined;
  /** For a start: true if the script stops Keepalived first. */
  readonly isRestart?: boolean;
  /** For a stop: the paths of the files that may have it. */
  readonly paths?: readonly string[];
  /** The position of the command in the script file. */
  readonly at?: Span | undefined;
}

export interface DoubtfulScript extends ConfiguredScript {
  readonly doubt: Doubt;
}

/** A script that changes which node may write to some data. */
export interface DataScript extends ConfiguredScript {
  readonly target: 'disk' | 'DRBD' | 'PostgreSQL' | 'MySQL or MariaDB' | 'Redis';
  /** True if the script does so every time, in at least one VRRP state. */
  readonly isCertain: boolean;
  readonly at?: Span | undefined;
  /** The command that promotes, if it is known. It may contain a password. */
  readonly words?: readonly string[];
  /** The unit that a check asks about, if the facts show a server in it. */
  readonly unit?: string;
  /** The arguments of the mount command, if the target is a disk. */
  readonly mount?: Partial<MountEntry>;
  /** The systemd units that the script starts after it has mounted the disk. */
  readonly unitsOnDisk?: readonly string[];
}

/** A script that powers off or resets another machine. */
export interface FencingScript extends ConfiguredScript {
  readonly program: string;
  readonly at?: Span | undefined;
}

/** Storage that a script seems to be about, apart from mounts, DRBD and databases. */
export interface FoundStorage extends Pick<ConfiguredScript, 'what' | 'from'> {
  readonly kind: 'LVM' | 'iSCSI' | 'file synchronisation';
}

/** A database that the checks, notify scripts or virtual servers of a node seem to be about. */
export interface FoundDatabase {
  readonly product: Exclude<DataScript['target'], 'disk' | 'DRBD'>;
  /** The program that chooses the primary, if the scripts name one. */
  readonly manager?: 'Patroni' | 'repmgr' | 'Sentinel' | 'MHA';
  /** True if the scripts name Galera, in which every server accepts writes. */
  readonly isGalera?: true;
  /** True if the scripts name Valkey, which has the same agent as Redis. */
  readonly isValkey?: true;
  /** What the scripts reveal about the installation of PostgreSQL. */
  readonly postgres?: {
    readonly debian?: { readonly version: string; readonly cluster: string };
    readonly bindir?: string | undefined;
    readonly dataDirectory?: string | undefined;
  };
  readonly from: BoundDirective;
}

/** Describes a service that a notify script stops when the node does not hold the VIPs. */
export interface ServiceStop {
  readonly unit: string;
  /**
   * The VRRP state in which the notify script stops the service. If it does so in several states, this is the first of
   * them in the order BACKUP, FAULT, STOP.
   */
  readonly state: 'backup' | 'fault' | 'stop';
  readonly from: BoundDirective;
  /** True if a notify script starts this service when the instance or sync group enters the FAULT state. */
  readonly startsInFault: boolean;
  /** False if the script stops the service only under a condition that kp2pcm cannot decide. */
  readonly isCertain: boolean;
  /**
   * The position of the command that stops the service. It is absent if the command is written directly in
   * keepalived.conf and not in a script file.
   */
  readonly at?: Span;
}

/** A vrrp_script or vrrp_track_process that fails on a node after a notify script has stopped the checked service. */
export interface StoppedCheck {
  readonly kind: 'script' | 'process';
  readonly name: string;
  /** The vrrp_instance or vrrp_sync_group block whose notify script stops the service. */
  readonly owner: BoundDirective;
  readonly stop: ServiceStop;
  /**
   * Whether the check really tests the service that the notify script stops:
   * - `only`: yes, and the check tests nothing else.
   * - `also`: yes, and the check tests other things too.
   * - `perhaps`: unknown, because the check only mentions the service or connects to the local host.
   */
  readonly asks: ServiceCheckCoverage;
  /** For `also`, what the check does besides testing the service. For `perhaps`, what it does instead. */
  readonly obstacle?: Obstacle | undefined;
  /** False if the check can succeed without testing the service, for example while the node is not MASTER. */
  readonly isAlwaysAsked: boolean;
  /** True if sh runs the check, although it has syntax that only bash reads as it was meant. */
  readonly dependsOnShell?: boolean;
  /** How many milliseconds Keepalived needs to mark the check as failed after the checked service has stopped. */
  readonly failsAfterMs: number;
}

export type ServiceCheckCoverage = 'only' | 'also' | 'perhaps';

/** The systemd unit that a vrrp_script probably checks. For example, kp2pcm guesses `nginx` for check_nginx.sh. */
export interface ScriptService {
  /** The name of the vrrp_script. */
  readonly script: string;
  readonly file: string;
  readonly unit: string;
}

/** A command of a script, with a name that messages may show. */
export interface NamedCommand {
  /** True if only the arguments with which the script starts a service are meant. */
  readonly isPartOfStart?: true;
  /** True if the command only writes to a log file. */
  readonly isLog?: boolean;
  readonly name: string;
  readonly at?: Span | undefined;
}

/** A vrrp_script that kp2pcm has read, and that is more than a single test. */
export interface AnalysedScript {
  readonly name: string;
  readonly services: readonly CheckedService[];
  /** All commands of the script, except pauses and messages. */
  readonly commands: readonly NamedCommand[];
}

/** A service that a check script tests or restarts. */
export interface CheckedService {
  readonly unit: string;
  /** The name of the process, if the script does not name the unit. */
  readonly process?: string | undefined;
  /** True if the unit may not be what runs the server: only a name suggests it, or the script starts the program itself. */
  readonly isDoubtful: boolean;
  /**
   * What becomes of the script if the cluster runs the service:
   * - `replaced`: the resource and a test of its unit can do its work.
   * - `beside`: it tests more, and still runs.
   * - `kept`: it does not show that the service should run on every node, or would work against the cluster.
   */
  readonly role: 'replaced' | 'beside' | 'kept';
  /** Why the script is not replaced. */
  readonly obstacle?: Obstacle;
  /** The commands that the resource of the service does not cover. */
  readonly uncovered: readonly NamedCommand[];
  /** The commands that start or restart the unit. */
  readonly unitStarts?: readonly NamedCommand[];
  /** True if the script starts or stops the service, with or without systemd. */
  readonly controlsService?: boolean;
  /** How long the script sleeps while the service is stopped, as far as that is known. */
  readonly pauseMs?: number;
  /** True if the script may stop Keepalived while the service is stopped. */
  readonly stopsKeepalived: boolean;
  /** True if the script may stop Keepalived although the service runs. */
  readonly needsKeepalivedWhileRunning: boolean;
}

/** A start or stop of a service in a notify script. */
export interface NotifiedUnit {
  readonly unit: string;
  readonly verb: 'start' | 'stop';
  readonly script: NotifyScript;
  /** The state in which the script does so, such as `master`. */
  readonly event: string;
  readonly at?: Span | undefined;
}

/**
 * The file system mounts and NFS exports of a node, as found in its notify scripts, /etc/fstab and /etc/exports. Script
 * files and those two files are read only if the user gave kp2pcm a copy of the node's files.
 */
export interface NodeStorage {
  readonly commands: ReadonlyMap<NotifyScript, readonly StorageCommand[]>;
  /** The files that each notify script runs or sources, as far as kp2pcm has a copy. */
  readonly files: ReadonlyMap<NotifyScript, readonly ScriptFile[]>;
  /** What each vrrp_script does with storage, by its name. */
  readonly checks: ReadonlyMap<string, StorageCheck>;
  /** The FSALs in ganesha.conf, if that file is given and a check may test that server. `collect` does not copy it. */
  readonly fsals: readonly string[];
  readonly fstab: readonly MountEntry[];
  readonly exports: readonly ExportEntry[];
}

export interface StorageCheck {
  readonly commands: readonly StorageCommand[];
  /** The commands that list the addresses of the node, or search that list. */
  readonly addressSearches: readonly NamedCommand[];
  readonly usesNfsServer: boolean;
  readonly namesGanesha: boolean;
  readonly namesKernelServer: boolean;
  /** True if the script names CephFS or Gluster, whose files all nodes reach at once. */
  readonly namesClusterFilesystem: boolean;
}

/**
 * A command in a notify script, classified by what it does with mounts, NFS or DRBD. The kind is `other` if kp2pcm does
 * not recognise the command, or if it has no copy of the script file.
 */
export type StorageCommand = StorageAction & {
  /** The position of the command, if it is in a script file. */
  readonly at?: Span | undefined;
  /** The name of the command for messages. It is absent for syntax that keeps the script. */
  readonly name?: string;
  readonly isLog?: boolean;
};

type StorageAction =
  | ({ readonly kind: 'mount'; readonly isCertain?: boolean } & Partial<MountEntry>)
  | { readonly kind: 'unmount'; readonly target: string }
  | {
      readonly kind: 'export';
      /** The exports that the command names and creates. */
      readonly exports: readonly ExportEntry[];
      /** The exports that the command removes, or that it takes from /etc/exports. */
      readonly alsoChanged: readonly ExportEntry[];
      /** False if the command removes exports, and undefined if it only lists them or flushes the kernel's cache. */
      readonly activates: boolean | undefined;
    }
  | { readonly kind: 'drbd'; readonly resource: string; readonly activates: boolean }
  | RoleCommand
  /** The start or stop of another service than the NFS server. */
  | { readonly kind: 'unit'; readonly unit: string; readonly activates: boolean }
  | { readonly kind: 'nfs-server'; readonly activates: boolean }
  /** A condition that asks whether a path exists or is mounted. */
  | { readonly kind: 'test'; readonly target: string; readonly asksForMount: boolean }
  | ({ readonly kind: 'other' } & Partial<Obstacle>);

/** A command that promotes or demotes a local database. `activates` is undefined if it only asks for the role. */
export interface RoleCommand {
  readonly kind: 'role';
  readonly product: 'PostgreSQL' | 'Redis';
  /** What identifies the server: a directory of PostgreSQL, or the port of Redis. */
  readonly server: string;
  readonly activates: boolean | undefined;
}

/** The arguments of mount(8), or a line of /etc/fstab. */
export interface MountEntry {
  readonly device: string | undefined;
  readonly directory: string | undefined;
  readonly type: string | undefined;
  readonly options: string | undefined;
}

export interface ExportEntry {
  readonly directory: string;
  readonly clients: string;
  readonly options: string;
}
