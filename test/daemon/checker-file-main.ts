// Usage: npm run tool -- compare:checker-file DIRECTORY…
// For each keepalived.conf in the directories, kp2pcm generates a reduced file with only the LVS part. This script
// checks that the real Keepalived reads the same LVS configuration from both files.
import { existsSync } from 'node:fs';
import { compareLvsOnlyFileWithOriginal } from './checker-file.ts';
import { findConfigurationFiles, listConfigIdsToTest } from './configuration-files.ts';
import { findKeepalivedBinary } from './judge.ts';
import { KeepalivedSandbox } from './stage.ts';

const paths = process.argv.slice(2);
const judge = findKeepalivedBinary();
if (paths.length === 0 || !paths.every((path) => existsSync(path))) {
  process.stderr.write('usage: npm run tool -- compare:checker-file FOLDER-OR-FILE...\n');
  process.exitCode = 2;
} else if (!judge) {
  process.stderr.write('no keepalived can be asked here\n');
  process.exitCode = 2;
} else {
  const stage = new KeepalivedSandbox(judge);
  const counts = { readings: 0, lines: 0, different: 0, unknown: 0 };
  try {
    for (const file of paths.flatMap(findConfigurationFiles)) {
      for (const configId of listConfigIdsToTest(file)) {
        const comparison = await compareLvsOnlyFileWithOriginal(file, configId, stage);
        if (!comparison) continue;
        counts.readings++;
        counts.lines += comparison.lines;
        if (comparison.unknown) counts.unknown++;
        if (comparison.differences.length === 0) continue;
        counts.different++;
        const shown = comparison.differences.slice(0, 12).map((line) => `  ${line}\n`);
        process.stdout.write(`${file} as ${configId}\n${shown.join('')}`);
      }
    }
  } finally {
    stage.close();
  }
  const { readings, lines, different, unknown } = counts;
  process.stdout.write(
    `keepalived ${judge.release}: ${readings} readings with virtual servers, ${lines} lines of their dumps, ${different} differ, ${unknown} without a dump\n`,
  );
  process.exitCode = different > 0 ? 1 : 0;
}
