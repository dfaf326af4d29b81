import type { FateKind, LossKind } from '../../plan/plan.ts';

/** The names that the commands in a workaround use. The report fills in names of the plan, so that the commands can be run. */
export interface ExampleNames {
  /** The id of a resource that holds a VIP. */
  readonly vipResource: string;
  /** An IPv4 VIP. */
  readonly vip: string;
  readonly interface: string;
  /** The id of a resource group. */
  readonly group: string;
}

/** The blocks of keepalived.conf whose keywords have entries of their own. `topLevel` stands for keywords outside any block. */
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
  /** Explains what the line did in Keepalived and what happens after the migration. Commands are in backquotes. */
  readonly reason: string;
  /** The other kinds of outcome that rules can give to these keywords. */
  readonly otherKinds?: readonly FateKind[];
  /** Replaces `otherKinds` for single keywords, including keywords inside a block of this entry. */
  readonly otherKindsByPath?: Readonly<Record<string, readonly FateKind[]>>;
}

/** The outcome that some keywords get if no rule handles their line. It has a workaround exactly if something is lost. */
export type OutcomeEntry = CommonFields &
  (
    | { readonly kind: LossKind; readonly workaround: string | ((names: ExampleNames) => string) }
    | { readonly kind: Exclude<FateKind, LossKind>; readonly workaround?: never }
  );

/** The workaround for all timers that Corosync's token timeout replaces. */
export const adjustToken =
  'No action is needed unless failover is too slow or starts too early. In that case, set `token` under `cluster` in kp2pcm.yaml and translate again. With a token below 400 ms, a node that pauses briefly is considered failed.';
