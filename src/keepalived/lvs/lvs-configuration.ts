import type { TrackedFile } from '../tracking/tracked-objects.ts';
import type { ScriptUser } from '../tracking/vrrp-script.ts';
import type { IpAddress } from '../words/ip-address.ts';
import type { ReadingLog } from '../words/reading-log.ts';
import type { VirtualServerGroup } from './virtual-server-group.ts';

/** What the clients of a service address: an address with port, a firewall mark, or several of these. */
export type Service =
  | { readonly kind: 'address'; readonly address: IpAddress; readonly port: number }
  | { readonly kind: 'fwmark'; readonly mark: number }
  | { readonly kind: 'group'; readonly group: VirtualServerGroup };

export type Protocol = 'TCP' | 'UDP' | 'SCTP';

/** How packets reach a real server. */
export interface Forwarding {
  readonly method: 'NAT' | 'DR' | 'TUN';
  /** The words after the method; only for TUN. */
  readonly tunnel: Tunnel;
}

export interface Tunnel {
  readonly type: 'ipip' | 'gue' | 'gre';
  /** Of a gue tunnel; else 0. */
  readonly port: number;
  readonly checksum: 'nocsum' | 'csum' | 'remcsum';
}

/** What real servers and their checkers inherit. */
export interface CheckDefaults {
  readonly delayLoopMs: number;
  readonly connectTimeoutMs: number;
  /** Undefined: each kind of checker has its own default; so for the next two. */
  readonly retry?: number | undefined;
  readonly delayBeforeRetryMs?: number | undefined;
  readonly warmupMs?: number | undefined;
  /** Down until the first check succeeds. */
  readonly alpha: boolean;
}

/** What servers and checkers take from the rest of the file. */
export interface ServerContext {
  readonly groups: ReadonlyMap<string, VirtualServerGroup>;
  /** smtp_alert of global_defs, if it is set there. */
  readonly smtpAlert: boolean | undefined;
  readonly scriptUser: ScriptUser | undefined;
  /** What checkers may track: the files and BFD sessions defined before them in the text. */
  readonly files: ReadonlyMap<string, TrackedFile>;
  readonly bfdInstances: ReadonlySet<string>;
  readonly log: ReadingLog;
}
