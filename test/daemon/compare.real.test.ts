import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { beforeAll, describe, expect, it } from 'vitest';
import { runsEverything } from '../all-inputs.ts';
import { compareFilesWithKeepalived, formatUnexplainedDifferences, type Summary } from './compare-all.ts';
import { findConfigurationFiles } from './configuration-files.ts';
import { explanations } from './explained.ts';
import { findInstalledKeepalived } from './judge.ts';

const [own, fixtures] = ['configurations', '../../fixtures'].map((name) =>
  findConfigurationFiles(fileURLToPath(new URL(name, import.meta.url))),
) as [string[], string[]];

/**
 * The configuration files to compare. Only the first file of each fixture is used, because the files of its other nodes
 * are nearly identical. Set KP2PCM_ALL=1 to use all files.
 */
const files = [
  ...own,
  ...fixtures.filter((file, place) => runsEverything || dirname(file) !== dirname(fixtures[place - 1] ?? '')),
];

const judge = findInstalledKeepalived();

describe.skipIf(!judge)('the comparison with the real Keepalived', () => {
  let summary: Summary;
  beforeAll(async () => {
    if (judge) summary = await compareFilesWithKeepalived(judge, files);
  });

  it('finds no unexplained difference in how kp2pcm reads any test configuration', () => {
    expect(summary.comparisons.map(formatUnexplainedDifferences).filter((text) => text !== '')).toEqual([]);
  });

  it('covers the values of the instances, and not only whether a file is accepted', () => {
    const compared = summary.comparisons.filter(
      ({ instances, verdict }) => instances > 0 && verdict === 'accepted',
    );
    expect(compared.length).toBeGreaterThan(100);
    for (const { compared: values, instances } of compared) expect(values).toBeGreaterThan(15 * instances);
  });

  it('covers the virtual servers of every configuration that has some', () => {
    expect(summary.comparisons.filter(({ lacksServers }) => lacksServers)).toEqual([]);
    const withServers = summary.comparisons.filter(({ file }) => file.includes('/lvs-'));
    expect(withServers.length).toBeGreaterThan(7);
    // Make sure that Keepalived accepted every LVS file, because no values are compared for a rejected file.
    expect(withServers.filter(({ virtualServers }) => virtualServers === 0)).toEqual([]);
  });

  const needed = explanations.filter(
    ({ applies, isRandom: isChance }) => judge && !isChance && applies?.(judge.release) !== false,
  );
  it.each(needed.map(({ name }) => name))('still finds the known difference "%s"', (name) => {
    expect(summary.uses.get(name)).toBeGreaterThan(0);
  });
});
