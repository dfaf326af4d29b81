import { availableParallelism } from 'node:os';
import { compareFileWithKeepalived, type FileComparison } from './compare-file.ts';
import { listConfigIdsToTest } from './configuration-files.ts';
import { explanations } from './explained.ts';
import type { ReferenceKeepalived } from './judge.ts';
import { KeepalivedSandbox } from './stage.ts';

/** The results of comparing kp2pcm with Keepalived on several files. A file with `@id` lines has several results. */
export interface Summary {
  readonly comparisons: readonly FileComparison[];
  /** For each known difference between kp2pcm and Keepalived (see explained.ts), how many times it occurred. */
  readonly uses: ReadonlyMap<string, number>;
}

/**
 * How many Keepalived daemons run in parallel. This may exceed the number of CPUs, because most time is spent waiting.
 */
const parallelDaemonCount = Math.min(6, 3 * availableParallelism());

export async function compareFilesWithKeepalived(
  judge: ReferenceKeepalived,
  files: readonly string[],
  onComparison: (comparison: FileComparison) => void = () => {},
): Promise<Summary> {
  const jobs = files.flatMap((file) => listConfigIdsToTest(file).map((configId) => ({ file, configId })));
  const comparisons: FileComparison[] = [];
  const pendingJobs = jobs.entries();
  const runComparisonWorker = async () => {
    const stage = new KeepalivedSandbox(judge);
    try {
      for (const [index, { file, configId }] of pendingJobs) {
        const comparison = await compareFileWithRetry(file, configId, stage);
        comparisons[index] = comparison;
        onComparison(comparison);
      }
    } finally {
      stage.close();
    }
  };
  await Promise.all(Array.from({ length: Math.min(parallelDaemonCount, jobs.length) }, runComparisonWorker));
  const uses = new Map(explanations.map(({ name }) => [name, 0]));
  for (const { by } of comparisons.flatMap(({ explained }) => explained))
    uses.set(by.name, (uses.get(by.name) ?? 0) + 1);
  return { comparisons, uses };
}

/**
 * Compares how kp2pcm and Keepalived parse a file, and retries once with a longer wait if they disagree. On a busy
 * machine, Keepalived's dump can be cut short, which looks like a difference.
 */
async function compareFileWithRetry(
  file: string,
  configId: string,
  stage: KeepalivedSandbox,
): Promise<FileComparison> {
  const first = await compareFileWithKeepalived(file, configId, stage);
  if (first.unexplained.length === 0 && !first.lacksServers) return first;
  const { quietMs } = stage;
  stage.quietMs = retryQuietMs;
  try {
    return await compareFileWithKeepalived(file, configId, stage);
  } finally {
    stage.quietMs = quietMs;
  }
}

const retryQuietMs = 2000;

/** Formats the totals as one line: the numbers of files, instances, compared values and differences. */
export function formatSummaryLine({ comparisons }: Summary): string {
  const sumOverComparisons = (count: (comparison: FileComparison) => number) =>
    comparisons.reduce((sum, comparison) => sum + count(comparison), 0);
  const files = new Set(comparisons.map(({ file }) => file)).size;
  const missing = sumOverComparisons(({ lacksServers }) => Number(lacksServers));
  return [
    `${files} files in ${comparisons.length} readings`,
    `${sumOverComparisons(({ instances }) => instances)} instances`,
    `${sumOverComparisons(({ virtualServers }) => virtualServers)} virtual servers`,
    `${sumOverComparisons(({ compared }) => compared)} values compared`,
    `${sumOverComparisons(({ explained }) => explained.length)} explained differences`,
    `${sumOverComparisons(({ unexplained }) => unexplained.length)} unexplained`,
    ...(missing > 0 ? [`${missing} without a dump of their virtual servers`] : []),
  ].join(', ');
}

/** Formats the unexpected differences between kp2pcm and Keepalived for one file. Returns '' if there are none. */
export function formatUnexplainedDifferences({
  file,
  configId,
  verdict,
  unexplained,
}: FileComparison): string {
  if (unexplained.length === 0) return '';
  const head = `${file} as ${configId} (Keepalived: ${verdict})`;
  const lines = unexplained.map(
    ({ key, ours, daemon }) => `  ${key}\n    ours:   ${ours}\n    daemon: ${daemon}`,
  );
  return [head, ...lines].join('\n');
}
