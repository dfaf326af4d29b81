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

/** One node's configuration as Keepalived understands it. */
export interface NodeConfiguration extends StaticEntries, LvsConfiguration {
  /** The node's name. */
  readonly node: string;
  /** Name of its main file. */
  readonly file: string;
  /** The release of Keepalived as which it is read. */
  readonly release: Release;
  /** Whether a file that it includes could not be read. */
  readonly lacksFiles: boolean;
  readonly directives: readonly BoundDirective[];
  readonly globals: GlobalDefinitions;
  readonly scripts: readonly VrrpScript[];
  readonly trackFiles: readonly TrackedFile[];
  readonly trackProcesses: readonly TrackedProcess[];
  readonly bfdInstances: readonly BfdInstance[];
  readonly instances: readonly VrrpInstance[];
  readonly syncGroups: readonly SyncGroup[];
  /** Absent where nobody has looked for them. */
  readonly actingScripts?: readonly ActingScript[];
  readonly stoppedChecks?: readonly StoppedCheck[];
  readonly scriptServices?: readonly ScriptService[];
  readonly storage?: NodeStorage;
  /** Directives that Keepalived does nothing with, and why. */
  readonly ignored: ReadonlyMap<BoundDirective, string>;
  /** Passwords, of which nothing is left in all the rest. */
  readonly secrets: readonly string[];
  /** The same by their places, for comparing nodes. No output may have them. */
  readonly passwords: ReadonlyMap<string, string>;
}

// The types of the parts stand beside the readers from which they are inferred. Later stages find them here.
export type { VirtualAddress } from './instances/virtual-address.ts';
export type { TrackEntry, TrackLists } from './tracking/track-entries.ts';
export type { ScriptUser } from './tracking/vrrp-script.ts';
export type { GlobalDefinitions, NotifyScript, SyncGroup, VrrpInstance, VrrpScript };

/** What a script does to Keepalived itself. */
export interface KeepalivedCall {
  /** A restart is a start. */
  readonly verb: 'start' | 'stop';
  /** Counted from 1. */
  readonly line: number;
  /** Whether the script ends with an error after it. */
  readonly fails: boolean;
}

/** A command of the configuration that starts or stops Keepalived itself. */
export interface ActingScript {
  /** `vrrp_script chk_db`, `notify_fault of VI_1`. */
  readonly what: string;
  /** Of a vrrp_script. */
  readonly check?: string;
  /** Of a notify_down. */
  readonly server?: RealServer | undefined;
  readonly from: BoundDirective;
  /** Undefined: its files are not known. */
  readonly call?: Pick<KeepalivedCall, 'fails'> & { readonly verb: KeepalivedCall['verb'] | 'ask' };
  /** The place in its file. */
  readonly at?: Span;
}

/** A notify script that stops a service on a node without the addresses. */
export interface ServiceStop {
  readonly unit: string;
  /** The first state without them in which it does. */
  readonly state: 'backup' | 'fault' | 'stop';
  readonly from: BoundDirective;
  /** In FAULT another script starts it again. */
  readonly startsInFault: boolean;
  /** The place in its file. */
  readonly at?: Span;
}

/** A check that fails where notify scripts have stopped its service. */
export interface StoppedCheck {
  readonly kind: 'script' | 'process';
  readonly name: string;
  /** The block of the instance or sync group with the notify script. */
  readonly owner: BoundDirective;
  readonly stop: ServiceStop;
  /** Whether it asks for nothing else, or only has the name of the service or asks this node. */
  readonly asks: Answer;
  /** How long after the stop it fails. */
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

/** What is known about the disks and the NFS exports of a node. The lists are empty without a copy of its files. */
export interface NodeStorage {
  readonly commands: ReadonlyMap<NotifyScript, readonly StorageCommand[]>;
  readonly fstab: readonly MountEntry[];
  readonly exports: readonly ExportEntry[];
}

/** A command that a notify script runs. `other` is any command that may do something else, or an unknown file. */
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
