import type { FailoverCluster } from '../cluster/failover-cluster.ts';
import type { ElementIds } from '../plan/element-ids.ts';
import type { Constraint } from '../plan/plan.ts';
import type { TranslateOptions } from '../translation.ts';
import type { MovingGroup } from './addresses/moving-group.ts';
import type { Contribution } from './contribution.ts';
import type { SettledServices } from './services/settled-services.ts';
import type { Checks } from './tracking/tracking.ts';

/** What every rule may read. */
export interface RuleContext {
  readonly cluster: FailoverCluster;
  readonly options: TranslateOptions;
  /** Gives ids to what the rule adds. */
  readonly ids: ElementIds;
  /** The failover groups that become groups in Pacemaker, with the ids of their elements. */
  readonly groups: readonly MovingGroup[];
  /** Those whose addresses are all in earlier groups: they become nothing in Pacemaker. */
  readonly emptied: readonly MovingGroup[];
  readonly checks: Checks;
  readonly services: SettledServices;
  /** Those of the rules before it in the list. */
  readonly constraints: readonly Constraint[];
}

/** One sentence "X becomes Y". */
export interface Rule {
  readonly name: string;
  readonly sentence: string;
  /** One contribution, or several that are merged. */
  apply(context: RuleContext): Contribution | readonly Contribution[];
}
