import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { fileURLToPath } from 'node:url';
import * as fc from 'fast-check';
import { printConfiguration } from '../../../grammar/print.ts';
import { findConfigurationFiles } from '../../daemon/configuration-files.ts';
import { cases } from '../../fixtures.ts';
import { configurations } from '../../laws/configurations.ts';
import { applyEdits, edits } from '../../laws/edits.ts';
import type { FuzzInput } from './check-input.ts';

/** The auth_pass value of every fuzz input. It is a unique string, so finding it in the output proves a leak. */
export const secret = 'Tq8wZr5v';

const password = /(auth_pass[ \t]+)(?:"[^"\n]*"|[^\s"{}#!]+)/g;
const replacePasswordsWithSecret = (text: string) => text.replace(password, `$1${secret}`);

const includedFileText = '# read where it is included\nadvert_int 2\n$E=1\n';

/** Returns the inputs that the fuzzer starts from: the fixtures, and the files in test/daemon/configurations. */
export function loadSeedInputs(): FuzzInput[] {
  const fixtureInputs = cases.map(({ folder }) =>
    Object.fromEntries(
      findConfigurationFiles(folder)
        .slice(0, 3)
        .map((file) => [basename(file), readSeedFile(file)]),
    ),
  );
  const daemonTestFolder = fileURLToPath(new URL('../../daemon/configurations', import.meta.url));
  const singleNodeInputs = findConfigurationFiles(daemonTestFolder).map((file) => ({
    'lb1.conf': readSeedFile(file),
  }));
  return [...fixtureInputs, ...singleNodeInputs].map((files) => ({
    ...files,
    'extra.conf': includedFileText,
  }));
}

function readSeedFile(file: string): string {
  return replacePasswordsWithSecret(readFileSync(file, 'utf8'));
}

/**
 * The random choices for one fuzz input. The input is either newly generated (`fresh`) or taken from the pool of
 * existing inputs (`pick`). Random edits (`changes`) are then applied to its files.
 */
const inputChoices = fc.record({
  fresh: fc.option(fc.array(configurations, { minLength: 1, maxLength: 2 }), { freq: 3 }),
  pick: fc.double({ min: 0, max: 1, noNaN: true, maxExcluded: true }),
  changes: fc.array(fc.option(edits, { freq: 4 }), { minLength: 4, maxLength: 4 }),
});

/**
 * Generates an endless sequence of fuzz inputs, many of them by mutating inputs from `pool`. The caller may add to the
 * pool at any time. The same seed and pool always give the same sequence.
 */
export async function* generateFuzzInputs(
  seed: number,
  pool: readonly FuzzInput[],
): AsyncGenerator<FuzzInput> {
  for (let batch = 0; ; batch++) {
    const steps = await fc.sample(inputChoices, { seed: (seed * 100_003 + batch) | 0, numRuns: 100 });
    for (const { fresh, pick, changes } of steps) {
      const generatedFiles = fresh?.map((ast, index) => [
        `lb${index + 1}.conf`,
        replacePasswordsWithSecret(printConfiguration(ast)),
      ]);
      const base: FuzzInput = generatedFiles
        ? Object.fromEntries([...generatedFiles, ['extra.conf', includedFileText]])
        : (pool[Math.floor(pick * pool.length)] ?? {});
      const texts = Object.entries(base).map(([name, text], index) => {
        const list = changes[index];
        return [name, list ? applyEdits(text, list) : text];
      });
      yield Object.fromEntries(texts);
    }
  }
}
