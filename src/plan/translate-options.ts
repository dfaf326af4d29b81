import type { QuorumPolicy } from '../companion/choices.ts';
import type { Companion } from '../companion/companion.ts';
import type { ReadOptions } from '../keepalived/node-input.ts';
import type { AgentProfile, Plan } from './plan.ts';

/**
 * The pcs versions for which kp2pcm can write commands. Commands for `portable` work with pcs 0.10.8 to 0.12, but pcs
 * 0.12 prints some warnings. Commands for a specific version run on that version without warnings.
 */
export const pcsDialects = ['portable', '0.10', '0.11', '0.12'] as const;
export type PcsDialect = (typeof pcsDialects)[number];

export interface TranslateOptions extends ReadOptions {
  /** Overrides the quorum policy that follows from the number of nodes. */
  readonly quorum?: QuorumPolicy;
  /** The host name or IP address of a machine that runs corosync-qnetd. It gives the cluster a further vote. */
  readonly quorumDevice?: string;
  /** The name of the Pacemaker cluster. Defaults to the name in `earlierPlan`, or else to the joined node names. */
  readonly clusterName?: string;
  /** The pcs version for which the commands are written. The default, `portable`, works with all supported versions. */
  readonly pcs?: PcsDialect;
  /**
   * Set this to `none` to disable fencing, even if kp2pcm.yaml defines fencing devices. The user thereby accepts that a
   * split brain can corrupt data on shared disks. `watchdog` selects SBD without a disk.
   */
  readonly fencing?: 'none' | 'watchdog';
  /** The settings of kp2pcm.yaml. */
  readonly companion?: Companion;
  /** True if the user has told the command not to read kp2pcm.yaml. Only an advised command repeats that. */
  readonly ignoresCompanion?: boolean;
  /** If true, Pacemaker starts and monitors services such as haproxy, which Keepalived only checked with a script. */
  readonly manageServices?: boolean;
  /**
   * If true, the services that check scripts test are managed even if `earlierPlan` has kept these scripts.
   * Otherwise such a plan keeps its resources.
   */
  readonly upgradeServices?: boolean;
  /**
   * The program that checks the real servers of LVS after the migration. This is either Keepalived without VRRP (the
   * default) or ldirectord.
   */
  readonly lvs?: LvsKeeper;
  /**
   * How use_vmac is translated: the VIPs either move to the base interface (default), or keep a macvlan with their
   * virtual MAC address.
   */
  readonly vmac?: VmacKeeping;
  /**
   * The set of resource agents to use: `standard` or `fast`. Defaults to the set in `earlierPlan`, or else to
   * `standard`.
   */
  readonly agents?: AgentProfile;
  /**
   * The plan from a previous run of kp2pcm, which supplies defaults for the new plan. For example, the cluster keeps
   * its name unless the user gives a new name.
   */
  readonly earlierPlan?: Plan;
}

export const vmacKeepings = ['drop', 'macvlan'] as const;
export type VmacKeeping = (typeof vmacKeepings)[number];

export const lvsKeepers = ['keepalived', 'ldirectord'] as const;
export type LvsKeeper = (typeof lvsKeepers)[number];
