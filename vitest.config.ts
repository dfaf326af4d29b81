import { availableParallelism } from 'node:os';
import { fileURLToPath } from 'node:url';
import { setFlagsFromString } from 'node:v8';
import { configDefaults, defineConfig } from 'vitest/config';
import { createViteTemplatePlugin } from './build/vite-plugin.mjs';
import { runsEverything } from './test/all-inputs.ts';
import { runsInCi } from './test/nodes/live/in-ci.ts';
import { SlowFilesFirst } from './test/slow-files-first.ts';

/**
 * The tests run much code a few times each. With its defaults, V8 spends about a quarter of their time on compiling
 * that code again and on collecting garbage.
 */
const v8Flags = ['--no-flush-bytecode', '--min-semi-space-size=64'];
// The worker threads share the flags of this process.
setFlagsFromString(v8Flags.join(' '));

const real = 'test/**/*.real.test.ts';
/** These tests mostly wait, and must keep pace with timers of a few seconds in Keepalived, the agents and the scripts. */
const timed = [
  'test/daemon/election/*.real.test.ts',
  'test/agents/{check-forms,notify-release,watched-network,redis-wrapper,pgsqlms-wrapper}.real.test.ts',
  'test/{cli/run-script,emit/script-parts/ports}.real.test.ts',
];
/** These tests try one rule on all fixtures or on many random inputs. */
const sweeps = [
  'test/{laws,tools/fuzz}/*.test.ts',
  'test/{companion/draft,page/file-set,verify/compare,earlier-releases/accepted-warnings}.test.ts',
  'test/emit/{script-text/script-wiring,targets/ansible,targets/cib-xml,targets/protection,targets/hostile-values}.test.ts',
  'test/{companion/schema,docs/config-schema,docs/plan-schema,keepalived/checker-file,verify/simulate}.test.ts',
];
const live = 'test/nodes/live/*.test.ts';
const usualLive = `test/nodes/live/{${runsInCi.join()}}.test.ts`;
const everythingElse = [...configDefaults.exclude, live];

/**
 * Common settings. Files share their worker, since the import of the sources takes longer than most tests. The time
 * limits of all projects only end a test that hangs, so they are far longer than a test takes on one busy core.
 */
const common = {
  setupFiles: ['test/setup.ts'],
  pool: 'threads',
  isolate: false,
  // The built command uses this faster module too. The tests of the built library and of the page use the other one.
  alias: {
    '@noble/hashes/sha2.js': fileURLToPath(new URL('src/cli/bundle/node-sha256.ts', import.meta.url)),
  },
  // Node connects standard input to a socket. Without SHLVL, `bash -c` then assumes that sshd has started it, and reads
  // the user's ~/.bashrc.
  env: { SHLVL: '1' },
  // By default Vitest leaves one core unused.
  maxWorkers: '100%',
  // Longer than anything takes on a busy machine; by default a poll gives up after a second.
  expect: { poll: { timeout: 30_000, interval: 20 } },
} as const;

/** Common settings of the tests with Keepalived, Pacemaker and other programs. A call of pcs takes half a second. */
const commonForRealPrograms = {
  ...common,
  // A program that one thread starts would hold open the script that another one has written and runs (ETXTBSY).
  pool: 'forks',
  execArgv: v8Flags,
  testTimeout: 900_000,
  hookTimeout: 900_000,
} as const;

export default defineConfig({
  test: {
    globalSetup: ['test/closing-lines.ts'],
    sequence: { sequencer: SlowFilesFirst },
    coverage: { include: ['grammar/**/*.ts', 'src/**/*.ts'] },
    projects: [
      {
        // `npm test`: needs only Node and a shell.
        plugins: [createViteTemplatePlugin()],
        test: {
          ...common,
          name: 'logic',
          include: ['test/**/*.test.ts'],
          exclude: [...everythingElse, real, ...sweeps],
          globalSetup: ['test/agents/agent-folder.ts'],
          testTimeout: 300_000,
          hookTimeout: 300_000,
        },
      },
      {
        // `npm run test:sweeps`: needs no more than `npm test`.
        plugins: [createViteTemplatePlugin()],
        test: { ...common, name: 'sweeps', include: sweeps, exclude: [real], testTimeout: 300_000 },
      },
      {
        // The first part of `npm run test:real`.
        plugins: [createViteTemplatePlugin()],
        test: {
          ...commonForRealPrograms,
          name: 'real',
          include: [real],
          exclude: [...everythingElse, ...timed],
          // The tests often wait for the programs, so one more worker than cores keeps the machine busy.
          maxWorkers: Math.min(3, availableParallelism() + 1),
          sequence: { groupOrder: 1 },
          globalSetup: ['test/agents/agent-folder.ts', 'test/emit/targets/shipped-agents.ts'],
        },
      },
      {
        // The second part of `npm run test:real`. It starts when all other tests have ended, with a core for each file.
        plugins: [createViteTemplatePlugin()],
        test: {
          ...commonForRealPrograms,
          name: 'real-timed',
          include: timed,
          sequence: { groupOrder: 2 },
          globalSetup: ['test/agents/agent-folder.ts'],
        },
      },
      {
        // `npm run test:cluster`: the scripts on test nodes.
        plugins: [createViteTemplatePlugin()],
        test: {
          ...common,
          name: 'cluster',
          include: [runsEverything ? live : usualLive],
          maxWorkers: 1,
          sequence: { groupOrder: 3 },
          // The first start creates the image.
          testTimeout: 900_000,
          hookTimeout: 900_000,
        },
      },
    ],
  },
});
