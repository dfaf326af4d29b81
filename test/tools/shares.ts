import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Fate, fateKinds } from '../../src/plan/plan.ts';
import { translate } from '../../src/translate.ts';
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

const mostManual = 0.03;
/** All Keepalived keywords, each as a path that includes its enclosing blocks, such as `vrrp_instance/advert_int`. */
const keywords: ReadonlySet<string> = new Set(
  readFileSync(new URL('../grammar/keyword-paths.txt', import.meta.url), 'utf8').split('\n'),
);
const leavesWork: ReadonlySet<string> = new Set(['manual', 'approximate']);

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
  const fates = new Map<string, Fate[]>();
  let refused = 0;
  // Skip the cases with `@` in their name, so that each file counts once. They repeat a file with different node names.
  for (const found of corpusCases.filter(({ name }) => !name.includes('@'))) {
    const { plan } = translate(found.input);
    if (!plan) refused++;
    const group = classOf(found, classes);
    fates.set(group, [...(fates.get(group) ?? []), ...(plan?.fates ?? [])]);
  }
  const all = [...fates.values()].flat();
  for (const [name, own] of [...fates].sort()) printShares(name, own);
  printShares('all', all);
  console.log(`${refused} of the configurations are refused and have no part in this.`);
  for (const kind of ['manual', 'approximate', 'unknown'] as const) printKeywords(kind, fates);
  return verdict(all, fates.get('field') ?? []);
}

function classOf({ files }: CorpusCase, classes: ReadonlyMap<string, string>): string {
  return classes.get(files[0] ?? '') ?? 'of no class';
}

function printShares(name: string, fates: readonly Fate[]): void {
  const shares = fateKinds.map((kind) => {
    const count = fates.filter(({ fate }) => fate === kind).length;
    return `${kind} ${((count / Math.max(1, fates.length)) * 100).toFixed(1)} %`;
  });
  console.log(`${name.padEnd(12)} ${`${fates.length}`.padStart(6)} directives: ${shares.join(', ')}`);
}

/** Prints the 25 keywords that most often have the given outcome, separately for each class of configuration files. */
function printKeywords(kind: Fate['fate'], byClass: ReadonlyMap<string, readonly Fate[]>): void {
  for (const [name, fates] of [...byClass].sort()) {
    const counts = new Map<string, number>();
    for (const { fate, path } of fates) {
      if (fate !== kind) continue;
      const keyword = shortened(keywordsOf(path));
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
function keywordsOf(path: string): string {
  return path
    .split('/')
    .map((part) => part.split(' ')[0])
    .join('/');
}

/**
 * Cuts a keyword path to two levels, so that the entries of a list such as virtual_ipaddress count as the list itself.
 * Paths in virtual_server keep three levels, because it contains nested blocks such as real_server.
 */
function shortened(keywords: string): string {
  const parts = keywords.split('/');
  return parts.slice(0, parts[0] === 'virtual_server' ? 3 : 2).join('/');
}

function verdict(all: readonly Fate[], field: readonly Fate[]): number {
  const wordless = all.filter(({ fate, reason }) => leavesWork.has(fate) && reason.trim() === '');
  const trapped = all.filter((fate) => leavesWork.has(fate.fate) && (fate.wayOut ?? '').trim() === '');
  const manual = field.filter(({ fate }) => fate === 'manual').length / Math.max(1, field.length);
  const misjudged = all.filter(({ fate, path }) => fate === 'unknown' && keywords.has(keywordsOf(path)));
  const problems = [
    ...misjudged.map(({ path }) => `Keepalived knows ${path}, which is called unknown`),
    ...(wordless.length > 0 ? [`${wordless.length} directives leave work and give no reason`] : []),
    ...trapped.map(({ path }) => `${path} leaves work and has no workaround`),
    ...(manual > mostManual ? [`${(manual * 100).toFixed(1)} % of the class field is manual`] : []),
  ];
  for (const problem of problems) console.error(problem);
  return problems.length > 0 ? 1 : 0;
}

process.exitCode = main();
