import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { createDiskFileTree, readStandardInput } from '../../src/cli/input/disk-file-tree.ts';
import { emitArtefacts } from '../../src/emit/artefacts.ts';
import { translate } from '../../src/pipeline/run-stages.ts';

/**
 * Translates arbitrary bytes as if they came from standard input. Checks that the result is either a plan that can be
 * rendered to the output files, or an error diagnostic.
 */
async function expectPlanOrErrorForBytes(bytes: Uint8Array): Promise<void> {
  async function* streamInputBytes() {
    yield bytes;
  }
  const content = await readStandardInput(streamInputBytes());
  const files = createDiskFileTree({ root: '/nowhere', given: new Map([['-', { content }]]) });
  const { plan, diagnostics } = translate({
    nodes: [{ name: 'lb1', path: '-', named: true }],
    files,
    options: {},
  });
  expect(plan === undefined).toBe(diagnostics.some(({ severity }) => severity === 'error'));
  if (plan) emitArtefacts(plan);
}

const languageBytes = fc.constantFrom(...Buffer.from('{}"#!\\$@~\n\n\n  \tai1.'));

describe('the translation gives a plan or an error message, and never throws,', () => {
  it('for random bytes', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 400 }), (bytes) => expectPlanOrErrorForBytes(bytes)),
      { numRuns: 100 },
    );
  });

  it('for random sequences of braces, quotes and other special characters of keepalived.conf', async () => {
    const bytes = fc.array(languageBytes, { maxLength: 300 }).map((list) => Uint8Array.from(list));
    await fc.assert(fc.property(bytes, expectPlanOrErrorForBytes), { numRuns: 400 });
  });
});
