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

describe.skipIf(!judge)('the generated configuration for the LVS health checker', () => {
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
  });

  it('gives the same dump in the real Keepalived as the original configuration', () => {
    const different = comparisons.filter(({ differences, unknown }) => unknown || differences.length > 0);
    expect(different).toEqual([]);
  });

  it('is compared for more than 10 configurations, with more than 100 lines of dump each', () => {
    expect(comparisons.length).toBeGreaterThan(10);
    for (const { lines } of comparisons) expect(lines).toBeGreaterThan(100);
  });
});
