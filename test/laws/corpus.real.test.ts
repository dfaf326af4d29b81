import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { groupByKey } from '../../src/collections/group-by-key.ts';
import { translate } from '../../src/pipeline/run-stages.ts';
import { runsEverything } from '../all-inputs.ts';
import { type CorpusCase, corpusCases, corpusFolder } from '../corpus.ts';
import { selectInputsCoveringAllFeatures } from '../cover.ts';
import { expectAllInvariantsHold } from './laws.ts';
import { markPasswords, toNamedTestCases } from './subjects.ts';

/**
 * The exit codes of `keepalived -t` for files that Keepalived can run with: no problems (0), configuration warnings
 * (5), and script security warnings (6).
 */
const acceptedExitCodes = [0, 5, 6];

/**
 * The errors with which kp2pcm may reject a file although `keepalived -t` accepts it:
 * - KP201, KP301: The file has no instance or no VIP, so there is nothing to migrate.
 * - KP040: An extra `}` makes it unclear which block a line belongs to.
 * - KP104: A keyword has no value.
 * - KP106: Keepalived would refuse to run an instance. `keepalived -t` misses this, because it accepts any interface
 * name and does not check the instances against each other.
 */
const allowedErrorCodes = ['KP201', 'KP301', 'KP040', 'KP104', 'KP106'];

interface ManifestEntry {
  readonly file: string;
  readonly keepalived_t?: { readonly exit?: number };
}

function readConfigTestExitCodes(): ReadonlyMap<string, number | undefined> {
  const file = join(corpusFolder ?? '', 'manifest.json');
  if (corpusFolder === undefined || !existsSync(file)) return new Map();
  const { entries } = JSON.parse(readFileSync(file, 'utf8')) as { entries: readonly ManifestEntry[] };
  return new Map(entries.map(({ file: name, keepalived_t: test }) => [name, test?.exit]));
}

const exitCodesByFile = readConfigTestExitCodes();
const isAcceptedByKeepalived = ({ files }: CorpusCase) =>
  files.every((file) => acceptedExitCodes.includes(exitCodesByFile.get(file) ?? Number.NaN));

/**
 * True if the corpus has a second test case for the same file, with the node names from the file's `@id` lines. The
 * test case without node names can then be skipped.
 */
const hasVariantWithNodeNames = ({ name }: CorpusCase) =>
  corpusCases.some((other) => other.name.startsWith(`${name} @`));

/**
 * Selects a few short configurations from the corpus that together use every keyword that occurs in at least three
 * of its configurations. With KP2PCM_ALL=1, all configurations are selected.
 */
function selectCorpusCases(): readonly CorpusCase[] {
  const cases = corpusCases.filter((found) => !hasVariantWithNodeNames(found));
  if (runsEverything) return cases;
  const candidates = cases.map((found) => {
    const text = found.files.map((file) => readFileSync(join(corpusFolder ?? '', file), 'latin1')).join('\n');
    return {
      found,
      kinds: new Set(text.match(/^[ \t]*\w+/gm)?.map((word) => word.trim())),
      length: text.length,
    };
  });
  const uses = groupByKey(
    candidates.flatMap(({ kinds }) => [...kinds]),
    (kind) => kind,
  );
  const rareKinds = [...uses].flatMap(([kind, { length }]) => (length < 3 ? kind : []));
  return selectInputsCoveringAllFeatures(candidates, rareKinds).map(({ found }) => found);
}

it.skipIf(corpusFolder === undefined)('KP2PCM_CORPUS names a directory of configurations', () =>
  expect(corpusCases).not.toEqual([]),
);

it.each(toNamedTestCases(selectCorpusCases()))(
  '%s satisfies all invariants, and is refused only for an allowed reason if keepalived -t accepts it',
  (_name, found) => {
    const subject = { ...found, input: markPasswords(found.input) };
    const translation = translate(subject.input);
    expectAllInvariantsHold(subject, translation);
    if (translation.plan || !isAcceptedByKeepalived(found)) return;
    const errors = translation.diagnostics.filter(({ severity }) => severity === 'error');
    for (const { code } of errors) expect(allowedErrorCodes).toContain(code);
  },
);
