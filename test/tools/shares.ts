import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { translate } from '../../src/pipeline/run-stages.ts';
import { type Fate, fateKinds } from '../../src/plan/plan.ts';
import { type CorpusCase, corpusCases, corpusFolder } from '../corpus.ts';

/**
 * This script prints statistics on the outcomes (exact, manual and so on) of the directives in KP2PCM_CORPUS. The
 * statistics are grouped by the source_class in the corpus's manifest.json. The exit code is 1 in these cases:
 * - A valid Keepalived keyword has the outcome `unknown`.
 * - A directive with the outcome `manual` or `approximate` has no reason or no workaround.
 * - More than 3 % of the directives in the class `field` have the outcome `manual`.
 */

interface Entry {
  readonly file: string;
  readonly source_class: string;
}

const maxManualShare = 0.03;
/** All Keepalived keywords, each as a path that includes its enclosing blocks, such as `vrrp_instance/advert_int`. */
const keywords: ReadonlySet<string> = new Set(
  readFileSync(new URL('../grammar/keyword-paths.txt', import.meta.url), 'utf8').split('\n'),
);
const outcomesNeedingWorkaround: ReadonlySet<string> = new Set(['manual', 'approximate']);

function main(): number {
  if (corpusFolder === undefined) {
    console.error(
      'KP2PCM_CORPUS=DIRECTORY names the configurations; test/corpus.ts tells how it is laid out.',
    );
    return 2;
  }
  const manifest = readFileSync(join(corpusFolder, 'manifest.json'), 'utf8');
  const { entries } = JSON.parse(manifest) as { entries: readonly Entry[] };
  const classes = new Map(entries.map((entry) => [entry.file, entry.source_class]));
  const outcomesByClass = new Map<string, Fate[]>();
  let refused = 0;
  // Skip the cases with `@` in their name, so that each file counts once. They repeat a file with different node names.
  for (const found of corpusCases.filter(({ name }) => !name.includes('@'))) {
    const { plan } = translate(found.input);
    if (!plan) refused++;
    const group = getSourceClass(found, classes);
    outcomesByClass.set(group, [...(outcomesByClass.get(group) ?? []), ...(plan?.fates ?? [])]);
  }
  const all = [...outcomesByClass.values()].flat();
  for (const [name, classOutcomes] of [...outcomesByClass].sort())
    printOutcomePercentages(name, classOutcomes);
  printOutcomePercentages('all', all);
  console.log(`${refused} of the configurations are refused and have no part in this.`);
  for (const kind of ['manual', 'approximate', 'unknown'] as const)
    printTopKeywordsForOutcome(kind, outcomesByClass);
  return checkOutcomeRequirements(all, outcomesByClass.get('field') ?? []);
}

function getSourceClass({ files }: CorpusCase, classes: ReadonlyMap<string, string>): string {
  return classes.get(files[0] ?? '') ?? 'of no class';
}

function printOutcomePercentages(name: string, outcomes: readonly Fate[]): void {
  const shares = fateKinds.map((kind) => {
    const count = outcomes.filter(({ fate }) => fate === kind).length;
    return `${kind} ${((count / Math.max(1, outcomes.length)) * 100).toFixed(1)} %`;
  });
  console.log(`${name.padEnd(12)} ${`${outcomes.length}`.padStart(6)} directives: ${shares.join(', ')}`);
}

/** Prints the 25 keywords that most often have the given outcome, separately for each class of configuration files. */
function printTopKeywordsForOutcome(kind: Fate['fate'], byClass: ReadonlyMap<string, readonly Fate[]>): void {
  for (const [name, outcomes] of [...byClass].sort()) {
    const counts = new Map<string, number>();
    for (const { fate, path } of outcomes) {
      if (fate !== kind) continue;
      const keyword = truncateKeywordPath(toKeywordPath(path));
      counts.set(keyword, (counts.get(keyword) ?? 0) + 1);
    }
    const listed = [...counts].sort(([, one], [, other]) => other - one).slice(0, 25);
    if (listed.length > 0)
      console.log(
        `\n${kind} in ${name}: ${listed.map(([keyword, count]) => `${keyword} ${count}`).join(', ')}`,
      );
  }
}

/**
 * Removes the block names from a directive's path: `vrrp_instance VI_1/advert_int` becomes `vrrp_instance/advert_int`.
 */
function toKeywordPath(path: string): string {
  return path
    .split('/')
    .map((part) => part.split(' ')[0])
    .join('/');
}

/**
 * Cuts a keyword path to two levels, so that the entries of a list such as virtual_ipaddress count as the list itself.
 * Paths in virtual_server keep three levels, because it contains nested blocks such as real_server.
 */
function truncateKeywordPath(keywords: string): string {
  const parts = keywords.split('/');
  return parts.slice(0, parts[0] === 'virtual_server' ? 3 : 2).join('/');
}

function checkOutcomeRequirements(all: readonly Fate[], field: readonly Fate[]): number {
  const withoutReason = all.filter(
    ({ fate, reason }) => outcomesNeedingWorkaround.has(fate) && reason.trim() === '',
  );
  const withoutWorkaround = all.filter(
    (fate) => outcomesNeedingWorkaround.has(fate.fate) && (fate.wayOut ?? '').trim() === '',
  );
  const manual = field.filter(({ fate }) => fate === 'manual').length / Math.max(1, field.length);
  const wronglyUnknown = all.filter(
    ({ fate, path }) => fate === 'unknown' && keywords.has(toKeywordPath(path)),
  );
  const problems = [
    ...wronglyUnknown.map(({ path }) => `Keepalived knows ${path}, which is called unknown`),
    ...(withoutReason.length > 0 ? [`${withoutReason.length} directives leave work and give no reason`] : []),
    ...withoutWorkaround.map(({ path }) => `${path} leaves work and has no workaround`),
    ...(manual > maxManualShare ? [`${(manual * 100).toFixed(1)} % of the class field is manual`] : []),
  ];
  for (const problem of problems) console.error(problem);
  return problems.length > 0 ? 1 : 0;
}

process.exitCode = main();
