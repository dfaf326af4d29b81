import type { AbsoluteIncludes } from '../grammar/reader/includes.ts';
import type { Diagnostic } from '../grammar/source/diagnostic.ts';
import type { FileTree } from '../grammar/source/file-tree.ts';
import type { Release } from '../grammar/source/release.ts';
import type { QuorumPolicy } from './companion/choices.ts';
import type { Companion } from './companion/companion.ts';
import type { ElectionGroup } from './keepalived/election.ts';
import type { AddressForm } from './plan/contents.ts';
import type { AgentProfile, Plan } from './plan/plan.ts';

/** A node of the cluster and the file that configures it. */
export interface NodeInput {
  /** The node's name in the cluster, and the config-id for `@id` lines. */
  readonly name: string;
  /** Its main configuration file, in the file tree's terms. */
  readonly path: string;
  /** The same file as the user would name it in a command. Absent: as `path`. */
  readonly givenAs?: string;
  /** False when the name was not given: it is an assumption, and an editable variable in the scripts. */
  readonly named: boolean;
  /** How absolute paths in its includes are resolved. Absent: as paths of the file tree. */
  readonly absoluteIncludes?: AbsoluteIncludes;
}

/**
 * The pcs syntax of the commands: `portable` works with pcs 0.10.8 to 0.12, with some warnings in 0.12; the others work with
 * that series without a warning.
 */
export const pcsDialects = ['portable', '0.10', '0.11', '0.12'] as const;
export type PcsDialect = (typeof pcsDialects)[number];

export interface TranslateOptions {
  /** The release of keepalived on the nodes; default: 2.2. */
  readonly keepalived?: Release;
  /** Overrides the quorum policy that follows from the number of nodes. */
  readonly quorum?: QuorumPolicy;
  /** The Pacemaker cluster's name; default: as in `earlierPlan`, else the names of the nodes. */
  readonly clusterName?: string;
  /** The pcs syntax of the plan's commands; default: `portable`. */
  readonly pcs?: PcsDialect;
  /** `none` leaves fencing off even if kp2pcm.yaml has devices, and accepts the risk for data on shared disks. */
  readonly fencing?: 'none';
  /** The settings of kp2pcm.yaml. */
  readonly companion?: Companion;
  /** Services that are only checked become resources of the cluster. */
  readonly manageServices?: boolean;
  /** The health checker of the virtual servers: Keepalived without VRRP (default), or ldirectord. */
  readonly lvs?: LvsKeeper;
  /** The translation of use_vmac: the addresses move to the base interface (default), or keep a macvlan with their MAC. */
  readonly vmac?: VmacKeeping;
  /** Whose resource agents the cluster uses; default: as in `earlierPlan`, else `standard`. */
  readonly agents?: AgentProfile;
  /** Short, linear scripts for a first migration, in the standard profile; default: as in `earlierPlan`, else false. */
  readonly plain?: boolean;
  /**
   * In the fast profile: whether each VIP has its own resource, or those of an instance share one; default: as in
   * `earlierPlan` or `former`, else `migrating`. Without `agents`, `migrating` and `list` select the fast profile.
   */
  readonly addresses?: AddressForm;
  /** The plan that a cluster may have already. The new plan keeps its profile, forms of VIPs, cluster name and token. */
  readonly earlierPlan?: Plan;
  /** By group, in the plan before this one, which a cluster may have: one address more must not rebuild the others. */
  readonly former?: ReadonlyMap<string, AddressForm>;
}

export const vmacKeepings = ['drop', 'macvlan'] as const;
export type VmacKeeping = (typeof vmacKeepings)[number];

export const lvsKeepers = ['keepalived', 'ldirectord'] as const;
export type LvsKeeper = (typeof lvsKeepers)[number];

export interface TranslateInput {
  /** In the order given, which only changes the order of listings. */
  readonly nodes: readonly NodeInput[];
  readonly files: FileTree;
  readonly options: TranslateOptions;
}

export const artefactNames = [
  'migrate.sh',
  'backup.sh',
  'rollback.sh',
  'check.sh',
  'MIGRATION.md',
  'plan.json',
] as const;
export type ArtefactName = (typeof artefactNames)[number];

/** What a plan can be written as besides, each for tools of its own: `--emit` prints it, and no bundle has it. */
export const targets = {
  pcs: 'configure.sh',
  cib: 'cib.xml',
  crmsh: 'configure.crm',
  ansible: 'ha_cluster.yml',
  files: 'install-files.sh',
} as const;
export type TargetName = (typeof targets)[keyof typeof targets];
export const targetNames: readonly TargetName[] = Object.values(targets);

/** One file of the bundle. */
export interface Artefact {
  readonly name: ArtefactName;
  readonly text: string;
  readonly executable: boolean;
}

/** A source text for code frames. Secrets in its lines are already masked. */
export interface ShownSource {
  readonly name: string;
  readonly lines: readonly string[];
}

export interface Translation {
  /** Absent when a diagnostic is an error. */
  readonly plan?: Plan;
  /** Keepalived's elections among the nodes, with which the plan is compared. Present if there is a plan. */
  readonly elections?: readonly ElectionGroup[];
  readonly diagnostics: readonly Diagnostic[];
  readonly sources: readonly ShownSource[];
}
