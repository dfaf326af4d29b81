import type { FateKind, LossKind } from '../../plan/plan.ts';

/**
 * The resource names and addresses for the example commands in workarounds. The report uses real names from the
 * migration plan, so that the commands can be run as shown.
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

/**
 * The blocks of keepalived.conf whose keywords each have a default outcome. `topLevel` stands for keywords outside any
 * block.
 */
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
  /** The outcomes, besides the default, that translation rules can give to lines with these keywords. */
  readonly otherKinds?: readonly FateKind[];
  /**
   * Overrides, for single keywords, the list of outcomes that translation rules can give (`otherKinds`). Each key is
   * the path of a keyword. That keyword may be nested in a block that this default outcome covers.
   */
  readonly otherKindsByPath?: Readonly<Record<string, readonly FateKind[]>>;
}

/**
 * The default outcome of a set of keywords, which applies if no translation rule handles their line. An outcome has a
 * workaround if and only if it loses a Keepalived feature.
 */
export type OutcomeEntry = CommonFields &
  (
    | { readonly kind: LossKind; readonly workaround: string | ((names: ExampleNames) => string) }
    | { readonly kind: Exclude<FateKind, LossKind>; readonly workaround?: never }
  );

/** The workaround for all timers that Corosync's token timeout replaces. */
export const adjustToken =
  'No action is needed unless failover is too slow or starts too early. In that case, set `token` under `cluster` in kp2pcm.yaml and translate again. Use at least 400 ms, or 3000 ms with fencing. Otherwise a node that pauses briefly is considered failed.';
