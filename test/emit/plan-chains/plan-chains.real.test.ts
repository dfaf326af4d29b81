import { describe, expect, it } from 'vitest';
import { runsEverything } from '../../all-inputs.ts';
import { readStoredFile } from '../../earlier-releases/stored/archive.ts';
import { planNodes } from '../../memory-tree.ts';
import { requireRoot, requireTool } from '../../require-tool.ts';
import { applyAndVerifyPlanSequence, listEffectsOfUpdate } from './played-chain.ts';
import { generateRandomConfigChanges } from './random-chain.ts';

const ready =
  ['pcs', 'cibadmin', 'crm_diff', 'crm_simulate'].every(requireTool) &&
  requireRoot('the scripts run as root');

const length = 3;

/**
 * True if every test builds its CIB with the real pcs, which is four times slower. By default, most tests use the CIB
 * that kp2pcm renders itself.
 */
const allUsePcs = process.env['KP2PCM_CHAINS_PCS'] === 'yes';

/**
 * Parses KP2PCM_CHAINS, which selects the random sequences of plans to test. `7` means seed 7, and `7-90` means seeds 7
 * to 90. `7:3` means only the third plan change of seed 7.
 */
function parseSeedSelection(text: string): { readonly seed: number; readonly change?: number }[] {
  const [, from = '1', to = from, change] = /^(\d+)(?:-(\d+))?(?::(\d+))?$/.exec(text) ?? [];
  const seeds = Array.from({ length: Number(to) - Number(from) + 1 }, (_, index) => Number(from) + index);
  return seeds.map((seed) => (change === undefined ? { seed } : { seed, change: Number(change) }));
}

/**
 * Applies a random sequence of plans to a simulated cluster. Returns an empty string on success. Otherwise returns the
 * problems and a command that reproduces them.
 */
async function testRandomPlanSequence(seed: number, change?: number, usesPcs = allUsePcs): Promise<string> {
  const steps = generateRandomConfigChanges(seed, length);
  const sliceStepsForOneChange = (at: number) => steps.slice(at - 1, at + 1);
  const { at, wrong } = await applyAndVerifyPlanSequence(
    change === undefined ? steps : sliceStepsForOneChange(change),
    usesPcs,
  );
  if (wrong.length === 0) return '';
  const failsInIsolation =
    change !== undefined ||
    (at > 1 && (await applyAndVerifyPlanSequence(sliceStepsForOneChange(at), usesPcs)).wrong.length > 0);
  const { setup: _, ...step } = steps[change ?? at] ?? { setup: undefined };
  const reproduceCommand = `KP2PCM_CHAINS=${seed}${failsInIsolation ? `:${change ?? at}` : ''} npx vitest run --project real plan-chains`;
  return [
    `Change ${change ?? at} of chain ${seed}: ${JSON.stringify(step)}`,
    ...wrong,
    reproduceCommand,
  ].join('\n');
}

describe.skipIf(!ready)('a simulated cluster that is updated to a series of random plans', () => {
  const chains = parseSeedSelection(process.env['KP2PCM_CHAINS'] ?? '1');

  it.concurrent.each(chains)(
    'changes as migrate.sh has announced, and ends with the last plan (seed $seed)',
    async ({ seed, change }) => {
      expect(await testRandomPlanSequence(seed, change)).toBe('');
    },
  );

  // By default, test/nodes/live/standard-pair.test.ts is the one that changes a plan with the real pcs.
  it.runIf(runsEverything)('changes as migrate.sh has announced if the real pcs builds the CIB', async () => {
    expect(await testRandomPlanSequence(3, 1, true)).toBe('');
  });
});

it.skipIf(!ready).each(['list', 'single'] as const)(
  'the update of a stored plan with --addresses %s interrupts no VIP',
  async (form) => {
    const read = (path: string) => readStoredFile(`1.0.0 with --addresses ${form}`, path);
    const earlierPlan = JSON.parse(read('out/plan.json'));
    const { plan } = planNodes({ lb1: read('lb1.conf'), lb2: read('lb2.conf') }, { earlierPlan });
    expect(await listEffectsOfUpdate(earlierPlan, plan)).toEqual(
      ['192.0.2.50', '192.0.2.51', '2001:db8:77::50'].map((vip) => `${vip} stays`),
    );
  },
);
