import type { FailoverCluster } from '../cluster/failover-cluster.ts';
import type { ElementIds } from '../plan/element-ids.ts';
import type { Constraint } from '../plan/plan.ts';
import type { TranslateOptions } from '../translation.ts';
import type { Contribution } from './contribution.ts';
import type { MovingGroup } from './model/moving-group.ts';
import type { SettledServices } from './model/settled-services.ts';
import type { Checks } from './model/tracking.ts';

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
}

/** The context of a rule of the second stage, which also needs to know where each group may run. */
export interface PlacementContext extends RuleContext {
  /** All location constraints that the rules of the first stage have created. */
  readonly constraints: readonly Constraint[];
}

/** One sentence "X becomes Y". */
export interface Rule<Context extends RuleContext = RuleContext> {
  readonly name: string;
  readonly sentence: string;
  /** One contribution, or several that are merged. */
  readonly apply: (context: Context) => Contribution | readonly Contribution[];
}

export function isFencingEnabled({ options }: RuleContext): boolean {
  return options.companion?.fencing?.kind === 'devices' && options.fencing !== 'none';
}
