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
  /** The path of the node's keepalived.conf within `TranslateInput.files`. */
  readonly path: string;
  /** The path of the node's keepalived.conf as the user would type it on the command line. Defaults to `path`. */
  readonly givenAs?: string;
  /**
   * False if the user did not give the node's name. kp2pcm then assumes a name, and the generated scripts keep it in a
   * variable that the user can edit.
   */
  readonly named: boolean;
  /**
   * How absolute paths in the node's include lines are resolved. By default, they are looked up in
   * `TranslateInput.files`.
   */
  readonly absoluteIncludes?: AbsoluteIncludes;
}

/**
 * The pcs versions for which commands can be written. `portable` works with pcs 0.10.8 to 0.12, but causes some
 * warnings in 0.12. Each other value works with its own pcs series without warnings.
 */
export const pcsDialects = ['portable', '0.10', '0.11', '0.12'] as const;
export type PcsDialect = (typeof pcsDialects)[number];

export interface TranslateOptions {
  /** The Keepalived release on the nodes. The default is 2.2. */
  readonly keepalived?: Release;
  /** Overrides the quorum policy that follows from the number of nodes. */
  readonly quorum?: QuorumPolicy;
  /** The name of the Pacemaker cluster. Defaults to the name in `earlierPlan`, or else to the joined node names. */
  readonly clusterName?: string;
  /** The pcs syntax of the plan's commands; default: `portable`. */
  readonly pcs?: PcsDialect;
  /** `none` leaves fencing off even if kp2pcm.yaml has devices, and accepts the risk for data on shared disks. */
  readonly fencing?: 'none';
  /** The settings of kp2pcm.yaml. */
  readonly companion?: Companion;
  /** If true, services that Keepalived only checks become cluster resources. */
  readonly manageServices?: boolean;
  /** The health checker of the virtual servers: Keepalived without VRRP (default), or ldirectord. */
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
   * If true, kp2pcm generates short, linear scripts, which only support a first migration with the standard resource
   * agents. Defaults to the setting in `earlierPlan`, or else to false.
   */
  readonly plain?: boolean;
  /**
   * Whether each VIP gets its own resource (`single`), or the VIPs of an instance share one (`list` or `migrating`).
   * A shared resource needs `agents: 'fast'`, which then becomes the default.
   * With the fast agents, this option defaults to the layout in `earlierPlan` or `former`, or else to `migrating`.
   */
  readonly addresses?: AddressForm;
  /**
   * The plan that may already be running on the cluster. The new plan keeps its profile, kinds of VIP resources,
   * cluster name and Corosync token timeout.
   */
  readonly earlierPlan?: Plan;
  /**
   * For each resource group, whether its VIPs had separate resources or shared one in the previous plan. The group
   * keeps that layout, so that adding one VIP does not recreate the others.
   */
  readonly former?: ReadonlyMap<string, AddressForm>;
}

export const vmacKeepings = ['drop', 'macvlan'] as const;
export type VmacKeeping = (typeof vmacKeepings)[number];

export const lvsKeepers = ['keepalived', 'ldirectord'] as const;
export type LvsKeeper = (typeof lvsKeepers)[number];

export interface TranslateInput {
  /** The nodes of the cluster. Their order affects only the order of listings. */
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

/**
 * The export formats of a migration plan, for tools such as crmsh and Ansible. `--emit` prints them, but they are not
 * written to the output directory.
 */
export const targets = {
  pcs: 'configure.sh',
  cib: 'cib.xml',
  crmsh: 'configure.crm',
  ansible: 'ha_cluster.yml',
  files: 'install-files.sh',
} as const;
export type TargetName = (typeof targets)[keyof typeof targets];
export const targetNames: readonly TargetName[] = Object.values(targets);

/** One generated file of an output directory. */
export interface Artefact {
  readonly name: ArtefactName;
  readonly text: string;
  readonly executable: boolean;
}

/** A source file that messages can quote. Secrets in its lines are already masked. */
export interface ShownSource {
  readonly name: string;
  readonly lines: readonly string[];
}

export interface Translation {
  /** The migration plan. Absent if the translation has an error. */
  readonly plan?: Plan;
  /** The VRRP elections among the nodes, against which `verify` compares the plan. Present whenever there is a plan. */
  readonly elections?: readonly ElectionGroup[];
  readonly diagnostics: readonly Diagnostic[];
  readonly sources: readonly ShownSource[];
}
