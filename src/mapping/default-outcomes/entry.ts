import type { FateKind, LossKind } from '../../plan/plan.ts';

/**
 * The resource names and addresses that appear in the example commands of the report. They are taken from the user's
 * configuration, so that the commands can be run as shown.
 */
export interface ExampleNames {
  /** The id of a resource that holds a VIP. */
  readonly vipResource: string;
  /** An IPv4 VIP. */
  readonly vip: string;
  readonly interface: string;
  /** The id of a resource group. */
  readonly group: string;
}

/** The block of keepalived.conf in which a keyword appears. `topLevel` means outside any block. */
type Block =
  | 'topLevel'
  | 'global_defs'
  | 'vrrp_instance'
  | 'vrrp_sync_group'
  | 'vrrp_script'
  | 'virtual_server'
  | 'SSL';

interface CommonFields {
  readonly keywords: Readonly<Partial<Record<Block, readonly string[]>>>;
  /**
   * Explains what a line with this keyword did in Keepalived and what happens after the migration. Commands are in
   * backquotes.
   */
  readonly reason: string;
  /**
   * The other ways in which the keywords listed in `keywords` can be translated, depending on the configuration. For
   * example, `priority` is usually translated as `equivalent`, but can also be `exact` or `approximate`.
   */
  readonly otherKinds?: readonly FateKind[];
  /**
   * Replaces the list `otherKinds` for single keywords that can be translated in different ways than the rest. Each key
   * names a keyword together with its block, such as `vrrp_instance/use_vmac` or `bfd_instance/weight`.
   */
  readonly otherKindsByPath?: Readonly<Record<string, readonly FateKind[]>>;
}

/**
 * Describes what normally happens to some keepalived.conf keywords in the migration. The report shows this description
 * for a line if the translation provides no more specific one.
 * Keywords that are translated as `approximate` or `manual` must have a workaround, and the others must not.
 */
export type OutcomeEntry = CommonFields &
  (
    | { readonly kind: LossKind; readonly workaround: string | ((names: ExampleNames) => string) }
    | { readonly kind: Exclude<FateKind, LossKind>; readonly workaround?: never }
  );

/**
 * The report's advice on how to change the failover time after the migration. It is shown for VRRP timers such as
 * advert_int, which Corosync's token timeout replaces.
 */
export const tokenTimeoutAdvice =
  'No action is needed unless failover is too slow or starts too early. In that case, set `token` under `cluster` in kp2pcm.yaml and translate again. Use at least 400 ms, or 3000 ms with fencing. Otherwise a node that pauses briefly is considered failed.';
