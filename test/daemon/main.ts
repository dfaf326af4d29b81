// Usage: npm run tool -- compare:daemon [--root DIR] DIRECTORY…
// Compares how kp2pcm and the real Keepalived parse every configuration in the given directories. The installed
// Keepalived is used by default. `--root` selects another release, unpacked by test/daemon/fetch-release.sh.
import { existsSync } from 'node:fs';
import { parseArgs } from 'node:util';
import {
  compareFilesWithKeepalived,
  formatSummaryLine,
  formatUnexplainedDifferences,
} from './compare-all.ts';
import { findConfigurationFiles } from './configuration-files.ts';
import { findKeepalivedBinary } from './judge.ts';

const { values, positionals: paths } = parseArgs({
  options: { root: { type: 'string' } },
  allowPositionals: true,
});
const judge = findKeepalivedBinary(values.root);
if (paths.length === 0 || !paths.every((path) => existsSync(path))) {
  process.stderr.write('usage: npm run tool -- compare:daemon [--root DIR] FOLDER-OR-FILE...\n');
  process.exitCode = 2;
} else if (!judge) {
  process.stderr.write('no keepalived can be asked here\n');
  process.exitCode = 2;
} else {
  process.stdout.write(`asking keepalived ${judge.release}\n`);
  const summary = await compareFilesWithKeepalived(
    judge,
    paths.flatMap(findConfigurationFiles),
    (comparison) => {
      const differences = formatUnexplainedDifferences(comparison);
      if (differences !== '') process.stdout.write(`${differences}\n`);
    },
  );
  for (const [name, uses] of summary.uses) {
    if (uses > 0) process.stdout.write(`explained by ${name}: ${uses}\n`);
  }
  process.stdout.write(`${formatSummaryLine(summary)}\n`);
  process.exitCode = summary.comparisons.some(({ unexplained }) => unexplained.length > 0) ? 1 : 0;
}
