import { getResourceLookupTables } from '../plan/contents.ts';
import type { Plan } from '../plan/plan.ts';
import { escapeToSingleLine } from '../shell/quote-text.ts';
import { joinWithAnd } from '../text/phrases.ts';
import {
  assessPlan,
  type Compared,
  compareBundles,
  getClusterNameAndNodes,
} from './compare-output-directories.ts';
import { describeChangedCommands } from './compare-plans.ts';
import type { Comparison } from './render.ts';
import { describeAcceptedWarnings } from './verdict-changes.ts';

/**
 * The old and the new version of one kp2pcm output directory, which `kp2pcm diff --recursive` compares. `before` is
 * absent if the directory was added, and `after` is absent if it was removed.
 */
export interface DirectoryPair {
  /** The path of the output directory, relative to the directories that were given to `kp2pcm diff --recursive`. */
  readonly directory: string;
  readonly before?: Compared | undefined;
  /** The files of the output directory after the user's change, exactly as they were read from disk. */
  readonly after?: Compared | undefined;
  /**
   * Present only if the output directory is out of date, for example because keepalived.conf was edited later. `files`
   * holds what `kp2pcm regenerate` would write now. `reasons` says why the directory is out of date.
   */
  readonly regenerated?: { readonly files: Compared; readonly reasons: readonly string[] };
  /** The error message if `kp2pcm regenerate` would fail for this output directory. Absent otherwise. */
  readonly problem?: string;
  /** The new files that have a VIP of this cluster, but that the output directory has not recorded. */
  readonly newHosts?: readonly { readonly path: string; readonly vip: string }[];
}

export interface ClusterComparison extends Comparison {
  readonly directory: string;
  readonly kind: 'added' | 'removed' | 'changed';
  /**
   * Says what `kp2pcm regenerate` would do to the new output directory: change nothing (`up-to-date`), change files
   * (`out-of-date`), or fail (`cannot-regenerate`). Absent if the directory was removed.
   */
  readonly state?: 'up-to-date' | 'out-of-date' | 'cannot-regenerate';
  /** The new files that may belong to new nodes, and that the output directory does not use. */
  readonly unrecordedFiles?: readonly string[];
}

export interface TreeComparison {
  /** The clusters that differ between the two directory trees, or whose output directory is not up to date. */
  readonly clusters: readonly ClusterComparison[];
  readonly unchanged: readonly string[];
}

/**
 * Compares the old and the new version of one kp2pcm output directory. Returns undefined if there is nothing to report.
 */
export function compareOldAndNewOutputDirectory(pair: DirectoryPair): ClusterComparison | undefined {
  const { directory, before, after: stored, regenerated, problem, newHosts = [] } = pair;
  if (!stored) {
    const summary = ['The output directory was removed. This changes nothing on a running cluster.'];
    return { directory, kind: 'removed', ...describeAddedOrRemovedDirectory(before, summary) };
  }
  const after = regenerated ? { ...regenerated.files, edited: stored.edited ?? [] } : stored;
  const state = problem !== undefined ? 'cannot-regenerate' : regenerated ? 'out-of-date' : 'up-to-date';
  const comparison = before ? compareBundles(before, after) : describeNewCluster(after);
  const { artefacts, changes = [], verdict } = comparison;
  if (before && state === 'up-to-date' && artefacts.length + changes.length + newHosts.length === 0)
    return undefined;
  const hostNotices = newHosts.map(
    ({ path, vip }) =>
      `The new file ${path} has the VIP ${vip}, but is not an input file of this output directory. ` +
      'If it belongs to a new node, write the directory again with -o and the files of all nodes.',
  );
  const notices = [...warnIfDirectoryIsOutdated(pair), ...hostNotices].map(escapeToSingleLine);
  return {
    directory,
    kind: before ? 'changed' : 'added',
    state,
    ...comparison,
    ...(verdict &&
      problem !== undefined && {
        verdict: {
          ...verdict,
          provisional:
            'The risks and warnings are those of the stored plan, not of the changed configuration.',
        },
      }),
    notices,
    ...(newHosts.length > 0 && { unrecordedFiles: newHosts.map(({ path }) => path) }),
  };
}

function warnIfDirectoryIsOutdated({ regenerated, problem }: DirectoryPair): string[] {
  if (problem !== undefined)
    return [
      `The output directory cannot be regenerated, so the effect of its configuration is not known: ${problem}.`,
    ];
  if (!regenerated) return [];
  return [
    `The output directory is out of date${regenerated.reasons.length > 0 ? `: ${regenerated.reasons.join('; ')}` : ''}.`,
    'Run kp2pcm regenerate and commit the result. This comparison shows the effect after the regeneration.',
  ];
}

function describeAddedOrRemovedDirectory(side: Compared | undefined, summary: readonly string[]): Comparison {
  return {
    ...(side?.plan && { cluster: getClusterNameAndNodes(side.plan) }),
    summary: summary.map(escapeToSingleLine),
    commands: [],
    artefacts: [],
    ...(side?.edited?.length && { edited: side.edited }),
  };
}

function describeNewCluster(side: Compared): Comparison {
  const { plan } = side;
  const first = 'The output directory is new. Read its MIGRATION.md.';
  if (!plan) return describeAddedOrRemovedDirectory(side, [first]);
  return {
    ...describeAddedOrRemovedDirectory(side, [first, ...summarizeVips(plan)]),
    ...assessPlan(plan),
    verdictChanges: describeAcceptedWarnings(plan),
    ...describeChangedCommands(undefined, plan),
  };
}

function summarizeVips(plan: Plan): string[] {
  const vips = [...new Set(getResourceLookupTables(plan).addresses.map(({ address }) => address))];
  return vips.length > 0
    ? [`The cluster has the VIP${vips.length > 1 ? 's' : ''} ${joinWithAnd(vips)}.`]
    : [];
}
