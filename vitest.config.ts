import { configDefaults, defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { createViteTemplatePlugin } from './build/vite-plugin.mjs';

const real = 'test/**/*.real.test.ts';
const live = 'test/nodes/live/*.test.ts';
/** These run with every change: a pair in the default profile, one with the plain scripts, and a rehearsal. */
const usualLive = 'test/nodes/live/{standard-pair,plain-pair,rehearsal}.test.ts';
const everythingElse = [...configDefaults.exclude, live];

/** Common settings. Files share their worker, since the import of the sources takes longer than most tests. */
const common = {
  setupFiles: ['test/setup.ts'],
  pool: 'threads',
  isolate: false,
  // By default Vitest leaves one core unused.
  maxWorkers: '100%',
  // Longer than anything takes on a busy machine; by default a poll gives up after a second.
  expect: { poll: { timeout: 30_000, interval: 20 } },
} as const;

/** Keepalived's elections first: they wait for a minute and a half, while other tests run. */
class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const [first, others] = [true, false].map((wanted) =>
      files.filter(({ moduleId }) => moduleId.includes('/daemon/election/') === wanted),
    );
    return [...(first ?? []), ...(await super.sort(others ?? []))];
  }
}

export default defineConfig({
  test: {
    sequence: { sequencer: LongestFirst },
    globalSetup: ['test/closing-lines.ts'],
    coverage: { include: ['grammar/**/*.ts', 'src/**/*.ts'] },
    projects: [
      {
        // `npm test`: needs only Node and a shell.
        plugins: [createViteTemplatePlugin()],
        test: {
          ...common,
          name: 'logic',
          include: ['test/**/*.test.ts'],
          exclude: [...everythingElse, real],
          globalSetup: ['test/agents/agent-folder.ts'],
          testTimeout: 60_000,
        },
      },
      {
        // `npm run test:real`: tests with Keepalived, Pacemaker and others. A call of pcs takes half a second.
        plugins: [createViteTemplatePlugin()],
        test: {
          ...common,
          name: 'real',
          include: [real],
          exclude: everythingElse,
          // A program that one thread starts would hold open the script that another one has written and runs (ETXTBSY).
          pool: 'forks',
          // They mostly wait for the programs.
          maxWorkers: 3,
          sequence: { groupOrder: 1 },
          globalSetup: ['test/agents/agent-folder.ts', 'test/emit/targets/shipped-agents.ts'],
          testTimeout: 300_000,
          hookTimeout: 120_000,
        },
      },
      {
        // `npm run test:cluster`: the scripts on test nodes.
        plugins: [createViteTemplatePlugin()],
        test: {
          ...common,
          name: 'cluster',
          include: [process.env['KP2PCM_ALL'] ? live : usualLive],
          maxWorkers: 1,
          sequence: { groupOrder: 2 },
          // The first start creates the image.
          testTimeout: 900_000,
          hookTimeout: 900_000,
        },
      },
    ],
  },
});
