import { expect, it } from 'vitest';
import { findTranslationBug } from './check-input.ts';
import { generateFuzzInputs, loadSeedInputs } from './inputs.ts';

const seed = Number(process.env['KP2PCM_SEED'] ?? 1);

it(`the first 75 fuzzer inputs with the seed ${seed} reveal no bug`, async () => {
  const inputs = generateFuzzInputs(seed, loadSeedInputs());
  for (let count = 0; count < 75; count++) {
    const { value: input } = await inputs.next();
    const problem = findTranslationBug(input);
    expect(problem && { ...problem, input }).toBeUndefined();
  }
});
