import { expect, it } from 'vitest';
import { useTemporaryDirectory } from '../../cli/cli-run.ts';
import { applySabotage, writeConfigurations } from './sabotaged-directory.ts';
import { rounds } from './table.ts';

const directory = useTemporaryDirectory();

it.each(rounds)('each sabotage of the round $name still finds its place in the scripts', async (round) => {
  const files = writeConfigurations(round);
  directory.write(files);
  const { exitCode, stderr } = await directory.kp2pcm(['-o', 'out', ...round.options, ...Object.keys(files)]);
  expect(exitCode, stderr).toBe(0);
  for (const sabotage of round.sabotages)
    expect(() => applySabotage(directory.path('out'), sabotage)).not.toThrow();
});
