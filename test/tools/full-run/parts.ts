import { basename } from 'node:path';
import { listCuts } from '../../nodes/data/sequence.ts';
import { type Form, forms } from '../../nodes/gate/forms.ts';
import { closingLvsSteps } from '../../nodes/gate/lvs/round.ts';
import { drawSteps } from '../../nodes/gate/play-form.ts';
import { identifyForm } from '../../nodes/gate/scripts.ts';
import { closingSteps } from '../../nodes/gate/steps.ts';
import { runsInCi } from '../../nodes/live/in-ci.ts';
import { readProjectFiles, type SourceFile } from '../../project-files.ts';
import { rounds } from '../sabotage/table.ts';

export interface Part {
  /** GROUP/NAME. The scheduled workflow has at least one job for each group. */
  readonly name: string;
  /** The inputs of the part follow from this command. A random part has a fixed seed in it. */
  readonly command: readonly string[];
  /** Returns the command with the seed of a run. */
  readonly drawCommand?: (seed: number) => readonly string[];
  /** Returns the scripts of the part's plan, if that needs no test nodes. */
  readonly generateScripts?: () => unknown;
  /** True if a release does not wait for the part. */
  readonly isWeekly?: boolean;
}

const vitest = (file: string): string[] => ['node_modules/.bin/vitest', 'run', '--reporter=verbose', file];
const tool = (words: string): string[] => ['npm', 'run', '--silent', 'tool', '--', ...words.split(' ')];

/** Runs a command with the last release, which is 1.0.0, in KP2PCM_RELEASE. */
const withLastRelease = (command: readonly string[]): string[] => [
  'test/tools/with-release.sh',
  '1a667cee',
  ...command,
];

/** Each of these rounds of `prove:data` has shown a fault. Each random sequence has further such rounds. */
const fixedRounds = {
  redis: ['short-stall,ban', 'no-pid-file', 'crash-twice'],
  postgresql: [
    'slow-archive,fail-check',
    'slow-checkpoint,move',
    'stuck-reader,move',
    'kill-backend',
    'standby-typo,kill-primary',
    'slow-replay,check',
  ],
};

const roundsWithQuorumDevice = ['move,switch-restart,kill-primary', 'kill-primary'];

/** Redis also gets ten cuts of the network, after the rounds. */
const joinRounds = (product: string, lists: readonly string[]): string =>
  [...lists, ...(product === 'redis' ? [listCuts(10).join()] : [])].join(',repair,');

/** Lists the test files that import all-inputs.ts, or a module that does. */
function listTestsWithMoreInputs(files: readonly SourceFile[]): string[] {
  const found = new Set(['test/all-inputs.ts']);
  // The loop also visits the files that it adds.
  for (const imported of found)
    for (const { path, text } of files)
      if (new RegExp(` from '\\.[^']*/${basename(imported)}';`).test(text)) found.add(path);
  return [...found].filter((path) => path.endsWith('.test.ts')).sort();
}

/**
 * Adds the steps with which the installed package updates a cluster of the last release. After the events, the archived
 * rollback.sh of that release runs, and a new migration precedes the closing steps.
 */
function addUpdate(form: Form, steps: readonly string[]): string[] {
  const closing = form.balances ? closingLvsSteps : closingSteps;
  return ['regenerate', ...steps.slice(0, -closing.length), 'archived-rollback', 'migrate', ...closing];
}

/** A release plays these forms on Debian 13, with the update. Their rounds on Debian 12 begin as new clusters. */
const formsOnDebian13 = ['managed', 'nfs'];

/** A release does not wait for these parts. They test the tests, or repeat another part with a variation. */
const weeklyPatterns = [
  /^(?:mistakes|sabotage)\//,
  /^live\/unfenced-nfs$/,
  // The other forms, live/managed-services and kernel/machines run on Debian 12.
  new RegExp(`^gate/(?:${formsOnDebian13.join('|')})$`),
  // These tests also run with the standard profile, and other live tests use the fast one.
  /^live\/.*-fast$/,
  // The part `watchdog` has random events too, and `server` and `events` have fencing devices.
  /^data\/\w+\/sequence$/,
  // live/conversion follows the refusal of an outdated rollback.sh too, and CI has it on stubs.
  /^live\/archived-rollback$/,
  // This part adds only the drill to what CI runs. live/new-user and live/checks-without-ssh have it too.
  /^inputs\/nodes\/live\/standard-pair$/,
  // CI runs the same test with fewer plans, and live/listed-changes on real nodes.
  /^inputs\/emit\/stubbed\/listed-changes$/,
  // Besides more chains, this part adds only the real pcs, which inputs/chains-with-pcs has too.
  /^inputs\/emit\/plan-chains\/plan-chains$/,
];

/** Only with KP2PCM_ALL do these files try the newest Node, and ShellCheck on each migrate.sh. */
const filesWithFurtherPrograms = [
  'test/cli/bundle.real.test.ts',
  'test/emit/script-text/scripts.real.test.ts',
];

/** True if CI runs each test of the file, so that KP2PCM_ALL only adds inputs to them. */
const onlyAddsInputs = (path: string, files: readonly SourceFile[]): boolean =>
  !filesWithFurtherPrograms.includes(path) &&
  !/(?:run|skip)If\(.*runsEverything/.test(files.find((file) => file.path === path)?.text ?? '');

function listPartsOfGate(seed: number): Part[] {
  return Object.entries(forms).flatMap(([name, form]) => {
    const gate = `${form.balances ? 'in-kernel ' : ''}gate ${name}`;
    const round = tool(`${gate} --seed ${seed}`);
    const fromRelease = (steps: readonly string[]) => withLastRelease(tool(`${gate} ${steps.join(' ')}`));
    const updatedRound = fromRelease(addUpdate(form, drawSteps(name, seed)));
    const isOn13 = formsOnDebian13.includes(name);
    const commands = {
      // The logs of a cluster of 1.0.0 have the password, so only a new cluster can be searched for it.
      ...(form.needsPassword
        ? { [name]: round, [`${name}-update`]: fromRelease(['regenerate', 'archived-rollback']) }
        : { [name]: isOn13 ? round : updatedRound }),
      ...((isOn13 || name === 'default') && {
        [`${name}-debian-13`]: ['env', 'KP2PCM_SUITE=trixie', ...(isOn13 ? updatedRound : round)],
      }),
    };
    const generateScripts = () => identifyForm(form);
    return Object.entries(commands).map(([part, command]) => ({
      name: `gate/${part}`,
      command,
      generateScripts,
    }));
  });
}

function listPartsWithSeed(seed: number): Part[] {
  const files = readProjectFiles('test', '.ts');
  const live = files.flatMap(({ path }) => /^test\/nodes\/live\/(.*)\.test\.ts$/.exec(path)?.[1] ?? []);
  const commands: (readonly [string, string[]])[] = [
    [
      'inputs/chains-with-pcs',
      [
        'env',
        'KP2PCM_ALL=',
        'KP2PCM_CHAINS_PCS=yes',
        ...vitest('test/emit/plan-chains/plan-chains.real.test.ts'),
      ],
    ],
    ['mistakes/logic', tool('mistakes --project logic')],
    ['mistakes/real', tool('mistakes --project real')],
    ...rounds.map(({ name }) => [`sabotage/${name}`, tool(`sabotage ${name}`)] as const),
    ...live
      .filter((name) => name !== 'kernel' && !runsInCi.includes(name))
      .map((name) => [`live/${name}`, vitest(`test/nodes/live/${name}.test.ts`)] as const),
    ['live/managed-services', tool('prove:services --managed')],
    ['live/managed-service-faults', tool('prove:services --managed --seed 90210 --watch 30')],
    ...['check-states', 'boots'].map((name): [string, string[]] => [
      `live/${name}-fast`,
      ['env', 'KP2PCM_FORM=fast', ...vitest(`test/nodes/live/${name}.test.ts`)],
    ]),
    ...['redis', 'postgresql'].flatMap((product) => [
      [`data/${product}/events`, tool(`prove:data ${product} --without-keepalived`)] as const,
      [`data/${product}/sequence`, tool(`prove:data ${product} --seed ${seed} --count 30`)] as const,
      [
        `data/${product}/watchdog`,
        tool(`prove:data ${product} --seed ${seed + 1} --count 10 --watchdog`),
      ] as const,
      [
        `data/${product}/quorum-device`,
        tool(`prove:data ${product} --events ${joinRounds(product, roundsWithQuorumDevice)} --quorum-device`),
      ] as const,
      [`data/${product}/reset`, tool(`prove:data ${product} --events switch-reset --watchdog`)] as const,
      [`data/${product}/update`, withLastRelease(tool(`prove:data ${product} --update`))] as const,
    ]),
    ...Object.entries(fixedRounds).map(
      ([product, lists]) =>
        [
          `data/${product}/server`,
          tool(`prove:data ${product} --events ${joinRounds(product, lists)}`),
        ] as const,
    ),
    ['kernel/drbd', tool('prove:data drbd --events break,reboot-primary')],
    ['kernel/nfs', tool('prove:nfs --nodes 2 --skip-drill --files 5000 --files-v3 500')],
    ['kernel/machines', tool('prove:machines')],
    [
      'kernel/ldirectord',
      tool('in-kernel gate lvs ldirectord standby cable failed-servers change-servers rollback'),
    ],
    ['kernel/networks', tool('in-kernel test:cluster live/kernel')],
    ['kernel/vrf', tool('in-kernel test:real agents/vrf')],
  ];
  const withMoreInputs = listTestsWithMoreInputs(files).map((path) => ({
    name: path.replace(/^test\/([^.]*).*/, 'inputs/$1'),
    command: vitest(path),
    isWeekly: onlyAddsInputs(path, files),
  }));
  return [
    ...listPartsOfGate(seed),
    ...withMoreInputs,
    ...commands.map(([name, command]) => ({ name, command })),
  ];
}

/** Lists everything that .ci/run leaves out. A new test file or round of sabotage is found by itself. */
export const listParts = (): Part[] =>
  listPartsWithSeed(1).map((part) => ({
    ...part,
    isWeekly: part.isWeekly || weeklyPatterns.some((pattern) => pattern.test(part.name)),
    drawCommand: (seed) =>
      listPartsWithSeed(seed).find(({ name }) => name === part.name)?.command ?? part.command,
  }));

/** For the shard `2/3`, returns every third part, beginning with the second. An invalid shard gives undefined. */
export function selectShard(parts: readonly Part[], shard: string): Part[] | undefined {
  const [, number = 0, count = 0] = /^(\d+)\/(\d+)$/.exec(shard)?.map(Number) ?? [];
  return number >= 1 && number <= count
    ? parts.filter((_, index) => index % count === number - 1)
    : undefined;
}
