// Usage: npm run plain-share
// Counts how many configurations in KP2PCM_CORPUS can be translated with --plain, and prints why the others cannot. The
// counts are grouped by the source_class that the corpus's manifest.json gives to each file.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { groupByKey } from '../../src/collections/group-by-key.ts';
import { emitArtefacts } from '../../src/emit/artefacts.ts';
import { translate } from '../../src/pipeline/run-stages.ts';
import { corpusCases, corpusFolder } from '../corpus.ts';

interface Manifest {
  readonly entries: readonly { readonly file: string; readonly source_class: string }[];
}

function printPlainModeCoverage(folder: string): void {
  const { entries } = JSON.parse(readFileSync(join(folder, 'manifest.json'), 'utf8')) as Manifest;
  const classes = new Map(entries.map((entry) => [entry.file, entry.source_class]));
  // Skip the cases with `@` in their name, so that each file counts once. They repeat a file with different node names.
  const results = corpusCases.flatMap(({ name, files, input }) => {
    const full = name.includes('@') ? undefined : translate(input).plan;
    if (!full) return [];
    const { plan, diagnostics } = translate({ ...input, options: { plain: true } });
    const kind = `${classes.get(files[0] ?? '') ?? 'no class'}, ${full.balancers ? 'with' : 'without'} a virtual server`;
    const isWritten = plan !== undefined && emitArtefacts(plan).length > 0;
    return [{ name, kind, isWritten, reasons: diagnostics.map(({ summary }) => summary).join('; ') }];
  });
  for (const [kind, groupResults] of groupByKey(results, ({ kind }) => kind)) {
    const refused = groupResults.filter(({ isWritten }) => !isWritten);
    console.log(`${kind}: ${groupResults.length - refused.length} of ${groupResults.length}`);
    for (const { name, reasons } of refused) console.log(`  ${name}: ${reasons}`);
  }
}

if (corpusFolder === undefined) {
  console.error('KP2PCM_CORPUS=DIRECTORY names the configurations; test/corpus.ts tells how it is laid out.');
  process.exitCode = 2;
} else printPlainModeCoverage(corpusFolder);
