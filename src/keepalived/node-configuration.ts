import type { Span } from '../../grammar/source/diagnostic.ts';
import type { Release } from '../../grammar/source/release.ts';
import type { GlobalDefinitions } from './global-settings.ts';
import type { NotifyScript } from './instances/notify-scripts.ts';
import type { SyncGroup } from './instances/sync-group.ts';
import type { VrrpInstance } from './instances/vrrp-instance.ts';
import type { LvsConfiguration } from './lvs/lvs-configuration.ts';
import type { RealServer } from './lvs/virtual-server.ts';
import type { StaticEntries } from './routing/static-entries.ts';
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
   * The scripts that start or stop Keepalived. This and the next three fields are absent until the scripts are
   * analysed.
   */
  readonly actingScripts?: readonly ActingScript[];
  readonly stoppedChecks?: readonly StoppedCheck[];
  readonly scriptServices?: readonly ScriptService[];
  readonly storage?: NodeStorage;
  /** The directives that Keepalived ignores, each with the reason. */
  readonly ignored: ReadonlyMap<BoundDirective, string>;
  /** The passwords in the configuration. The directives contain only a mask in their place. */
  readonly secrets: readonly string[];
  /** The passwords by source position, which are used to compare nodes. They must not appear in any output. */
  readonly passwords: ReadonlyMap<string, string>;
}

// These types are inferred from their reader functions. They are re-exported so that later stages need one import.
export type { VirtualAddress } from './instances/virtual-address.ts';
export type { TrackEntry, TrackLists } from './tracking/track-entries.ts';
export type { ScriptUser } from './tracking/vrrp-script.ts';
export type { GlobalDefinitions, NotifyScript, SyncGroup, VrrpInstance, VrrpScript };

/** A command in a script that starts or stops Keepalived itself. */
export interface KeepalivedCall {
  /** The action of the command. A restart counts as a start. */
  readonly verb: 'start' | 'stop';
  /** The line of the command in the script, counted from 1. */
  readonly line: number;
  /** True if the script exits with an error after the command. */
  readonly fails: boolean;
}

/** A check or notify script in the configuration that starts, stops or tests Keepalived itself. */
export interface ActingScript {
  /** A label for messages, such as `vrrp_script chk_db` or `notify_fault of VI_1`. */
  readonly what: string;
  /** The name of the check, if the script is a check. */
  readonly check?: string;
  /** The real server, if the script is its notify_down. */
  readonly server?: RealServer | undefined;
  readonly from: BoundDirective;
  /** The action of the script on Keepalived. It is undefined if the script's files are not available. */
  readonly call?: Pick<KeepalivedCall, 'fails'> & { readonly verb: KeepalivedCall['verb'] | 'ask' };
  /** The position of the command in the script file. */
  readonly at?: Span;
}

/** Describes a service that a notify script stops when the node does not hold the VIPs. */
export interface ServiceStop {
  readonly unit: string;
  /** The first of the states BACKUP, FAULT and STOP in which the script stops the service. */
  readonly state: 'backup' | 'fault' | 'stop';
  readonly from: BoundDirective;
  /** True if a notify script starts the service again in the FAULT state. */
  readonly startsInFault: boolean;
  /** The position of the stop command in the script file. */
  readonly at?: Span;
}

/** A check that fails on the nodes where a notify script has stopped its service. */
export interface StoppedCheck {
  readonly kind: 'script' | 'process';
  readonly name: string;
  /** The block of the instance or sync group that has the notify script. */
  readonly owner: BoundDirective;
  readonly stop: ServiceStop;
  /**
   * `only` means that the check tests just this service, and `also` that it tests more. `perhaps` means that it only
   * mentions the service, or connects to the local host.
   */
  readonly asks: Answer;
  /** The time between the stop of the service and the failure of the check. */
  readonly failsAfterMs: number;
}

export type Answer = 'only' | 'also' | 'perhaps';

/** The service that a vrrp_script with a script file probably checks. */
export interface ScriptService {
  /** The name of the vrrp_script. */
  readonly script: string;
  readonly file: string;
  readonly unit: string;
}

/** The known mounts and NFS exports of a node. The lists are empty if no copy of the node's files was given. */
export interface NodeStorage {
  readonly commands: ReadonlyMap<NotifyScript, readonly StorageCommand[]>;
  readonly fstab: readonly MountEntry[];
  readonly exports: readonly ExportEntry[];
}

/** A storage command in a notify script. The kind `other` stands for an unrecognised command or an unknown file. */
export type StorageCommand =
  | ({ readonly kind: 'mount' } & Partial<MountEntry>)
  | { readonly kind: 'unmount'; readonly target: string }
  | { readonly kind: 'export'; readonly exports: readonly ExportEntry[] }
  | { readonly kind: 'drbd'; readonly resource: string }
  | { readonly kind: 'nfs-server' | 'other' };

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
