import type { GlobalDefinitions } from '../global-settings.ts';
import type { RulePreferences } from '../routing/routing-configuration.ts';
import type { Definitions } from '../tracking/tracked-objects.ts';
import type { BoundDirective } from '../words/bound-directive.ts';
import type { Family } from '../words/ip-address.ts';
import type { ReadingLog } from '../words/reading-log.ts';

/** The settings from the rest of the file that are needed to read an instance. */
export interface InstanceContext {
  readonly globals: GlobalDefinitions;
  /** The vrrp_script, track_file, vrrp_track_process and bfd_instance blocks above the vrrp_instance being read. */
  readonly definitions: Definitions;
  readonly preferences: RulePreferences;
  /** The names of the VMAC and ipvlan interfaces that are already in use by earlier vrrp_instance blocks. */
  readonly interfacesTaken: ReadonlySet<string>;
  readonly log: ReadingLog;
}

/**
 * The properties of a vrrp_instance that are read first, such as its VRRP version and address family. The meaning of
 * its other keywords depends on them.
 */
export interface InstanceFacts extends InstanceContext {
  readonly block: BoundDirective;
  readonly strict: boolean;
  readonly family: Family;
  readonly version: 2 | 3;
  readonly isOwner: boolean;
  readonly isUnicast: boolean;
  /**
   * True if the instance has a keyword that is meant for unicast, such as unicast_src_ip. Such an instance still uses
   * multicast if it lists no unicast peer.
   */
  readonly hasUnicastKeyword: boolean;
  readonly hasSource: boolean;
  readonly hasInterface: boolean;
}
