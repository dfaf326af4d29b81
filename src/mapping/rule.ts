import type { Span } from '../../grammar/source/diagnostic.ts';
import type { FailoverCluster } from '../cluster/failover-cluster.ts';
import type { ElementIds } from '../plan/element-ids.ts';
import type { ClusterSettings, Constraint } from '../plan/plan.ts';
import type { TranslateOptions } from '../plan/translate-options.ts';
import type { Contribution } from './contribution.ts';
import type { MovingGroup } from './model/moving-group.ts';
import type { Checks } from './model/tracking.ts';
import type { ServiceDecisions } from './script-services/choice/choose-services.ts';
import type { StandbyDecisions } from './script-services/choice/choose-standbys.ts';

/** The input of every mapping rule, such as the parsed Keepalived configurations and the command line options. */
export interface RuleContext {
  readonly cluster: FailoverCluster;
  readonly options: TranslateOptions;
  /** Hands out unique ids for the resources and constraints that a rule creates. */
  readonly ids: ElementIds;
  /** The instances and sync groups that become resource groups in Pacemaker. */
  readonly groups: readonly MovingGroup[];
  /** The instances and sync groups that get no resource group, because other groups already contain all their VIPs. */
  readonly groupsWithOnlyDuplicateVips: readonly MovingGroup[];
  readonly checks: Checks;
  readonly services: ServiceDecisions;
  readonly standbys: StandbyDecisions;
}

/**
 * The input for the translation rules that run in the second stage (`secondStageRules`). It contains everything in
 * `RuleContext`, plus the location constraints that the first stage created.
 */
export interface PlacementContext extends RuleContext {
  /** The location constraints created so far. They say on which nodes each resource group may run. */
  readonly constraints: readonly Constraint[];
}

/** One step of the translation, which turns a Keepalived feature into a part of the plan. */
export interface Rule<Context extends RuleContext = RuleContext> {
  readonly name: string;
  /** A summary of the rule in the form "X becomes Y". This text is copied into docs/reference/rules.md. */
  readonly sentence: string;
  /** Returns the resources, constraints and messages that this mapping rule adds to the migration plan. */
  readonly translateToPacemaker: (context: Context) => Contribution | readonly Contribution[];
}

/** Returns how the cluster is fenced. The option --fencing overrides kp2pcm.yaml. */
export function chooseFencingMode({ options }: RuleContext): ClusterSettings['fencing'] {
  return options.fencing ?? options.companion?.fencing?.kind ?? 'none';
}

export function isFencingEnabled(context: RuleContext): boolean {
  return chooseFencingMode(context) !== 'none';
}

/** Returns the host of the quorum device, and its place if it comes from kp2pcm.yaml. */
export function findQuorumDeviceHost({
  quorumDevice,
  companion,
}: TranslateOptions): { readonly value: string; readonly at?: Span } | undefined {
  return quorumDevice === undefined ? companion?.cluster.quorumDevice : { value: quorumDevice };
}

/**
 * True if the CIB updates of a failover wait for another machine, so that a short transition-delay does not cover them.
 * That is a quorum device, or another remaining node that reports the state of its services.
 */
export const waitsForThirdMachine = (context: RuleContext): boolean =>
  findQuorumDeviceHost(context.options) !== undefined ||
  (context.cluster.nodes.length > 2 && context.services.all.length > 0 && !isFencingEnabled(context));
