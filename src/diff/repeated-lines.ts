// An upgrade of kp2pcm changes all clusters in much the same way. The comment says such lines once.
import { groupByKey } from '../collections/group-by-key.ts';
import { escapeToSingleLine } from '../shell/quote-text.ts';
import { escapeForPullRequestComment, renderListItem } from './comment-text.ts';
import type { ClusterComparison } from './compare-trees.ts';
import { summarizeWarning } from './open-warnings.ts';
import { renderStepsAfterMerge } from './render.ts';

/** Returns the text that several upgraded clusters share, and the clusters with what remains to be said about each. */
export function extractSharedLines(clusters: readonly ClusterComparison[]) {
  const upgraded = clusters.filter(({ code }) => code !== undefined);
  const findShared = (listTexts: (cluster: ClusterComparison) => readonly string[]) => {
    const uses = upgraded.flatMap((cluster) =>
      [...new Set(listTexts(cluster))].map((text) => ({ text, cluster })),
    );
    return [...groupByKey(uses, ({ text }) => text)].flatMap(([text, same]) => {
      const audience = nameClusters(
        same.map(({ cluster }) => cluster),
        clusters,
      );
      // A line stays in the sections unless it is worth a heading of its own.
      const isWorthIt =
        same.length === clusters.length || text.length * (same.length - 1) > 2 * audience.length;
      return same.length > 1 && isWorthIt ? { text, audience, count: same.length } : [];
    });
  };
  const renderSteps = (cluster: ClusterComparison) => renderStepsAfterMerge(cluster, Infinity);
  const lines = findShared(({ code = [], summary, warnings = [] }) => [
    ...code,
    ...summary,
    ...warnings.filter(({ isNew }) => isNew === false).map(summarizeWarning),
  ]).filter(({ count }) => count > upgraded.length / 2);
  const steps = findShared((cluster) =>
    cluster.stepsAfterMerge && !cluster.changedScripts ? [renderSteps(cluster)] : [],
  );
  const blocks = [
    ...lines.map((line) => ({ ...line, text: `${renderListItem(line.text)}\n` })),
    ...steps.map((list) => ({ ...list, text: `\n${list.text}` })),
  ].sort((one, other) => other.count - one.count);
  const said = new Set([...lines, ...steps].map(({ text }) => text));
  return {
    sections: [...groupByKey(blocks, ({ audience }) => audience)].map(
      ([audience, same]) =>
        `#### For ${audience}\n\n${same
          .map(({ text }) => text)
          .join('')
          .trimStart()}`,
    ),
    clusters: clusters.map((cluster) =>
      upgraded.includes(cluster)
        ? {
            ...cluster,
            said,
            warnings:
              cluster.warnings?.filter((one) => one.isNew !== false || !said.has(summarizeWarning(one))) ??
              [],
            ...(said.has(renderSteps(cluster)) && { stepsAfterMerge: [] }),
          }
        : cluster,
    ),
  };
}

/** Leaves out the commands of an upgraded cluster, and the warnings and risks that earlier comments have shown. */
export function keepOnlyNews(cluster: ClusterComparison): ClusterComparison {
  const { verdict, loadBalancing: _, warnings = [], ...rest } = cluster;
  if (cluster.code === undefined) return cluster;
  return {
    ...rest,
    ...(verdict && cluster.needsDecision && { verdict }),
    commands: [],
    warnings: warnings.filter(({ isNew }) => isNew !== false),
  };
}

function nameClusters(some: readonly ClusterComparison[], all: readonly ClusterComparison[]): string {
  const join = (clusters: readonly ClusterComparison[]) =>
    escapeForPullRequestComment(escapeToSingleLine(clusters.map(({ directory }) => directory).join(', ')));
  const others = all.filter((cluster) => !some.includes(cluster));
  if (others.length >= some.length) return join(some);
  return `all these clusters${others.length > 0 ? ` except ${join(others)}` : ''}`;
}
