import { fileURLToPath } from 'node:url';
import { beforeAll, describe, expect, it } from 'vitest';
import { type CheckerFileComparison, compareLvsOnlyFileWithOriginal } from './checker-file.ts';
import { findConfigurationFiles, listConfigIdsToTest } from './configuration-files.ts';
import { findInstalledKeepalived } from './judge.ts';
import { KeepalivedSandbox } from './stage.ts';

const judge = findInstalledKeepalived();

/**
 * The LVS configurations to test. lvs-defects.conf is excluded, because it triggers a Keepalived bug that mixes up the
 * health checkers of two servers.
 */
const files = ['configurations', '../../fixtures/lvs']
  .flatMap((name) => findConfigurationFiles(fileURLToPath(new URL(name, import.meta.url))))
  .filter((file) => /lvs/.test(file) && !file.endsWith('/lvs-defects.conf'));

describe.skipIf(!judge)('the file that is left for the checkers', () => {
  const comparisons: CheckerFileComparison[] = [];
  beforeAll(async () => {
    if (!judge) return;
    const stage = new KeepalivedSandbox(judge);
    try {
      for (const file of files) {
        for (const configId of listConfigIdsToTest(file)) {
          const comparison = await compareLvsOnlyFileWithOriginal(file, configId, stage);
          if (comparison) comparisons.push(comparison);
        }
      }
    } finally {
      stage.close();
    }
  }, 300_000);

  it('is dumped by the checkers of the real daemon as the whole configuration is', () => {
    const different = comparisons.filter(({ differences, unknown }) => unknown || differences.length > 0);
    expect(different).toEqual([]);
  });

  it('was asked for, line by line', () => {
    expect(comparisons.length).toBeGreaterThan(10);
    for (const { lines } of comparisons) expect(lines).toBeGreaterThan(100);
  });
});
