import type { FateKind, LossKind } from '../../plan/plan.ts';
import { needNoActionUnless, type Workaround } from '../../plan/workaround.ts';

/**
 * The resource names and addresses that appear in the example commands of the report. They are taken from the user's
 * configuration, so that the commands can be run as shown.
 */
export interface ExampleNames {
  /** The id of a resource that holds a VIP. */
  readonly vipResource: string;
  /** The IPv4 address that the report's example commands show as the VIP. */
  readonly vip: string;
  readonly interface: string;
  /** The id of a resource group. */
  readonly group: string;
}

/** The block of keepalived.conf in which a keyword appears. `topLevel` means outside any block. */
type Block =
  'topLevel' | 'global_defs' | 'vrrp_instance' | 'vrrp_sync_group' | 'vrrp_script' | 'virtual_server' | 'SSL';

interface CommonFields {
  readonly keywords: Readonly<Partial<Record<Block, readonly string[]>>>;
  /**
   * Explains what a line with this keyword did in Keepalived and what happens after the migration. Commands are in
   * backquotes.
   */
  readonly reason: string;
  /**
   * The other ratings that the migration report may give these keywords, besides their usual rating. For example,
   * `priority` is rated `approximate` in configurations where Pacemaker cannot behave quite like Keepalived.
   */
  readonly otherKinds?: readonly FateKind[];
  /**
   * The other ratings that the migration report may give one specific keyword, besides its usual rating. For example,
   * `{ 'vrrp_instance/use_vmac': ['equivalent'] }` means that use_vmac is sometimes rated `equivalent`.
   * A list given here replaces `otherKinds` for that keyword.
   */
  readonly otherKindsByPath?: Readonly<Record<string, readonly FateKind[]>>;
}

/**
 * The default explanation that the migration report shows for one or more keepalived.conf keywords.
 * If the keywords are translated only approximately or need manual work, the field `workaround` must tell the
 * administrator what to do. In all other cases, that field must be absent.
 */
export type OutcomeEntry = CommonFields &
  (
    | { readonly kind: LossKind; readonly workaround: Workaround | ((names: ExampleNames) => Workaround) }
    | { readonly kind: Exclude<FateKind, LossKind>; readonly workaround?: never }
  );

/**
 * The report's advice on how to change the failover time after the migration. It is shown for VRRP timers such as
 * advert_int, which Corosync's token timeout replaces.
 */
export const tokenTimeoutAdvice = needNoActionUnless(
  'failover is too slow or starts too early. ' +
    'In that case, set `token` under `cluster` in kp2pcm.yaml and translate again. Use at least 400 ms, ' +
    'or 3000 ms with fencing. Otherwise a node that pauses briefly is considered failed.',
);
