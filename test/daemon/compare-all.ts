import { compareFile, type FileComparison } from './compare-file.ts';
import { configIdsOf } from './configuration-files.ts';
import { explanations } from './explained.ts';
import type { Judge } from './judge.ts';
import { Stage } from './stage.ts';

/** The results of comparing kp2pcm with Keepalived on several files. A file with `@id` lines has several results. */
export interface Summary {
  readonly comparisons: readonly FileComparison[];
  /** For each known difference between kp2pcm and Keepalived (see explained.ts), how many times it occurred. */
  readonly uses: ReadonlyMap<string, number>;
}

/**
 * How many Keepalived daemons run in parallel. This may exceed the number of CPUs, because most time is spent waiting.
 */
const stages = 6;

export async function compareAll(
  judge: Judge,
  files: readonly string[],
  onComparison: (comparison: FileComparison) => void = () => {},
): Promise<Summary> {
  const readings = files.flatMap((file) => configIdsOf(file).map((configId) => ({ file, configId })));
  const comparisons: FileComparison[] = [];
  const waiting = readings.entries();
  const work = async () => {
    const stage = new Stage(judge);
    try {
      for (const [place, { file, configId }] of waiting) {
        const comparison = await comparePatiently(file, configId, stage);
        comparisons[place] = comparison;
        onComparison(comparison);
      }
    } finally {
      stage.close();
    }
  };
  await Promise.all(Array.from({ length: Math.min(stages, readings.length) }, work));
  const uses = new Map(explanations.map(({ name }) => [name, 0]));
  for (const { by } of comparisons.flatMap(({ explained }) => explained))
    uses.set(by.name, (uses.get(by.name) ?? 0) + 1);
  return { comparisons, uses };
}

/**
 * Compares how kp2pcm and Keepalived parse a file, and retries once with a longer wait if they disagree. On a busy
 * machine, Keepalived's dump can be cut short, which looks like a difference.
 */
async function comparePatiently(file: string, configId: string, stage: Stage): Promise<FileComparison> {
  const first = await compareFile(file, configId, stage);
  if (first.unexplained.length === 0 && !first.lacksServers) return first;
  const { quietMs } = stage;
  stage.quietMs = patientMs;
  try {
    return await compareFile(file, configId, stage);
  } finally {
    stage.quietMs = quietMs;
  }
}

const patientMs = 2000;

/** Formats the totals as one line: the numbers of files, instances, compared values and differences. */
export function summaryLine({ comparisons }: Summary): string {
  const total = (count: (comparison: FileComparison) => number) =>
    comparisons.reduce((sum, comparison) => sum + count(comparison), 0);
  const files = new Set(comparisons.map(({ file }) => file)).size;
  const missing = total(({ lacksServers }) => Number(lacksServers));
  return [
    `${files} files in ${comparisons.length} readings`,
    `${total(({ instances }) => instances)} instances`,
    `${total(({ virtualServers }) => virtualServers)} virtual servers`,
    `${total(({ compared }) => compared)} values compared`,
    `${total(({ explained }) => explained.length)} explained differences`,
    `${total(({ unexplained }) => unexplained.length)} unexplained`,
    ...(missing > 0 ? [`${missing} without a dump of their virtual servers`] : []),
  ].join(', ');
}

/** Formats the unexpected differences between kp2pcm and Keepalived for one file. Returns '' if there are none. */
export function shownDifferences({ file, configId, verdict, unexplained }: FileComparison): string {
  if (unexplained.length === 0) return '';
  const head = `${file} as ${configId} (Keepalived: ${verdict})`;
  const lines = unexplained.map(
    ({ key, ours, daemon }) => `  ${key}\n    ours:   ${ours}\n    daemon: ${daemon}`,
  );
  return [head, ...lines].join('\n');
}
