// Runs everything that .ci/run leaves out, and skips the parts that have already passed with the same sources.
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { Command } from 'commander';
import { listParts, type Part, selectShard } from './parts.ts';
import { Results } from './results.ts';
import { resultsPage } from './results-page.ts';

const git = (words: string, input = ''): string =>
  execFileSync('git', words.split(' '), { encoding: 'utf8', input, maxBuffer: 2 ** 28 });

/** Returns the commit, and a checksum of all files. Both disregard the page, so that its commit outdates no result. */
function identifySources(): { commit: string; sources: string } {
  const files = `-- . :!${resultsPage}`;
  const changes =
    git(`diff HEAD ${files}`) +
    git('hash-object --stdin-paths', git(`ls-files --others --exclude-standard ${files}`));
  return {
    commit: git('rev-parse --short=8 HEAD').trim() + (changes === '' ? '' : '+'),
    sources: createHash('sha256')
      .update(git(`ls-files --stage ${files}`) + changes)
      .digest('hex')
      .slice(0, 8),
  };
}

const command = new Command('npm run test:all --')
  .argument('[part...]', 'a part or a group of parts, such as live/vmac or live')
  .option('--list', 'print the parts with their results, and run nothing')
  .option(
    '--keep-passed',
    'also skip the parts that have passed with other sources, as after the fix of a test',
  )
  .option('--shard <number/count>', 'run only a share of the parts, such as 2/3', '1/1')
  .option('--results <directory>', 'where the logs are kept', 'test-results')
  .parse();
const options = command.opts<{ list?: true; keepPassed?: true; shard: string; results: string }>();

const { commit, sources } = identifySources();
// Other sources play other random events. The log of a part has their list.
const parts = listParts(Number.parseInt(sources.slice(0, 5), 16) + 1);
const isNamed = ({ name }: Part, word: string): boolean => `${name}/`.startsWith(word.replace(/\/?$/, '/'));
for (const word of command.args)
  if (!parts.some((part) => isNamed(part, word)))
    command.error(`There is no part ${word}. --list shows the parts.`, { exitCode: 2 });
const named = parts.filter(
  (part) => command.args.length === 0 || command.args.some((word) => isNamed(part, word)),
);
const selected =
  selectShard(named, options.shard) ??
  command.error(`There is no shard ${options.shard}. The second of three is 2/3.`, { exitCode: 2 });

const results = new Results({ page: resultsPage, logDirectory: options.results, parts, commit, sources });
const hasPassed = (part: Part): boolean => results.hasPassed(part, options.keepPassed);
for (const part of selected) {
  if (!options.list && !hasPassed(part)) results.run(part);
  console.log(results.describe(part));
}
console.log(`${selected.filter(hasPassed).length} of ${selected.length} parts have passed.`);
process.exitCode = options.list || selected.every(hasPassed) ? 0 : 1;
