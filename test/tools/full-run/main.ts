// Runs everything that .ci/run leaves out, and skips the parts that have already passed with the same inputs.
import { Command } from 'commander';
import { Checksums, identifyCommit, readProject } from './checksums.ts';
import { listParts, type Part, selectShard } from './parts.ts';
import { Results } from './results.ts';
import { hasPassed, type Row, resultsPage, summarize } from './results-page.ts';

const command = new Command('npm run test:all --')
  .argument(
    '[part...]',
    'a part or a group of parts, such as live/vmac or live (default: all parts for a release)',
  )
  .option('--list', 'print the parts with their results, update the page, and run nothing')
  .option(
    '--keep-passed',
    'also skip the parts that have passed with other inputs, although they do not count',
  )
  .option('--shard <number/count>', 'run only a share of the parts, such as 2/3', '1/1')
  .option('--results <directory>', 'where the logs are kept', 'test-results')
  .parse();
const options = command.opts<{ list?: true; keepPassed?: true; shard: string; results: string }>();

const parts = listParts();
const isNamed = ({ name }: Part, word: string): boolean => `${name}/`.startsWith(word.replace(/\/?$/, '/'));
for (const word of command.args)
  if (!parts.some((part) => isNamed(part, word)))
    command.error(`There is no part ${word}. --list shows the parts.`, { exitCode: 2 });
const named = parts.filter((part) =>
  command.args.length === 0
    ? options.list || !part.isWeekly
    : command.args.some((word) => isNamed(part, word)),
);
const selected =
  selectShard(named, options.shard) ??
  command.error(`There is no shard ${options.shard}. The second of three is 2/3.`, { exitCode: 2 });

/** Another run could not change the outcome of a part that has both failed and passed. */
const needsRun = ({ result, isValid }: Row): boolean =>
  !result || result.outcome === 'FAILED' || !(isValid || options.keepPassed);

const results = new Results({
  page: resultsPage,
  logDirectory: options.results,
  parts,
  readSources: () => ({ commit: identifyCommit(), checksums: new Checksums(readProject()) }),
});
for (const part of selected) {
  if (!options.list && needsRun(results.getRow(part))) results.run(part);
  console.log(results.describe(results.getRow(part)));
}
console.log(summarize(results.updatePage()));
process.exitCode = options.list || selected.every((part) => hasPassed(results.getRow(part))) ? 0 : 1;
