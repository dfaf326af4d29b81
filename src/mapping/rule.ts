import type { FailoverCluster } from '../cluster/failover-cluster.ts';
import type { ElementIds } from '../plan/element-ids.ts';
import type { Constraint } from '../plan/plan.ts';
import type { TranslateOptions } from '../translation.ts';
import type { Contribution } from './contribution.ts';
import type { MovingGroup } from './model/moving-group.ts';
import type { SettledServices } from './model/settled-services.ts';
import type { Checks } from './model/tracking.ts';

/** The facts that every rule can read. */
export interface RuleContext {
  readonly cluster: FailoverCluster;
  readonly options: TranslateOptions;
  /** Hands out unique ids for the resources and constraints that a rule creates. */
  readonly ids: ElementIds;
  /** The instances and sync groups that become resource groups in Pacemaker. */
  readonly groups: readonly MovingGroup[];
  /** The groups whose VIPs all belong to earlier groups. No resource group is created for them. */
  readonly emptied: readonly MovingGroup[];
  readonly checks: Checks;
  readonly services: SettledServices;
}

/** The context of a rule of the second stage, which also needs to know where each group may run. */
export interface PlacementContext extends RuleContext {
  /** All location constraints that the rules of the first stage have created. */
  readonly constraints: readonly Constraint[];
}

/** One step of the translation, which turns a Keepalived feature into a part of the plan. */
export interface Rule<Context extends RuleContext = RuleContext> {
  readonly name: string;
  /** Describes the rule in docs/rules.md, in the form "X becomes Y". */
  readonly sentence: string;
  /** Returns what the rule adds to the plan. Several contributions are merged. */
  readonly apply: (context: Context) => Contribution | readonly Contribution[];
}

export function isFencingEnabled({ options }: RuleContext): boolean {
  return options.companion?.fencing?.kind === 'devices' && options.fencing !== 'none';
}
