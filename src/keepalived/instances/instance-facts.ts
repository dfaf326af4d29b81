import type { GlobalDefinitions } from '../global-settings.ts';
import type { RulePreferences } from '../routing/routing-configuration.ts';
import type { Definitions } from '../tracking/tracked-objects.ts';
import type { BoundDirective } from '../words/bound-directive.ts';
import type { Family } from '../words/ip-address.ts';
import type { ReadingLog } from '../words/reading-log.ts';

/** What an instance takes from the rest of the file. */
export interface InstanceContext {
  readonly globals: GlobalDefinitions;
  /** What is defined before it. */
  readonly definitions: Definitions;
  readonly preferences: RulePreferences;
  /** Names of the virtual interfaces of the instances before it. */
  readonly interfacesTaken: ReadonlySet<string>;
  readonly log: ReadingLog;
}

/** What is known of an instance while the rest of it is read. */
export interface InstanceFacts extends InstanceContext {
  readonly block: BoundDirective;
  readonly strict: boolean;
  readonly family: Family;
  readonly version: 2 | 3;
  readonly isOwner: boolean;
  readonly isUnicast: boolean;
  /** It is meant to be unicast: without a peer the adverts are sent by multicast anyway. */
  readonly saysUnicast: boolean;
  readonly hasSource: boolean;
  readonly hasInterface: boolean;
}
