import { basename } from 'node:path';
import { listCuts } from '../../nodes/data/sequence.ts';
import { forms } from '../../nodes/gate/forms.ts';
import { drawSteps } from '../../nodes/gate/play-form.ts';
import { identifyForm } from '../../nodes/gate/scripts.ts';
import { runsInCi } from '../../nodes/live/in-ci.ts';
import { readProjectFiles } from '../../project-files.ts';
import { rounds } from '../sabotage/table.ts';

export interface Part {
  /** GROUP/NAME. The scheduled workflow has at least one job for each group. */
  readonly name: string;
  readonly command: readonly string[];
  /** Names what the result depends on, if that is less than all sources. */
  readonly identifySources?: () => string;
}

const vitest = (file: string): string[] => ['node_modules/.bin/vitest', 'run', '--reporter=verbose', file];
const tool = (words: string): string[] => ['npm', 'run', '--silent', 'tool', '--', ...words.split(' ')];

/** The commit of kp2pcm 0.8.0, in which a check with `pgrep -f` never failed. */
const lastReleaseWithVisibleCommands = 'cf3738d1';
/** The commit of kp2pcm 0.9.0, which hid Pacemaker's drop-in of a managed unit behind its own. */
const lastReleaseWithHiddenDropIn = 'e22d5701';
/** The commit of kp2pcm 0.9.1, whose agents could not recover from a killed monitor. It also replaced ping checks. */
const lastReleaseWithoutRecovery = '5d759954';
/** The commit of kp2pcm 0.5.0, the first release that made clusters with data. */
const firstReleaseWithData = '877f7065';
/** The commit of kp2pcm 0.6.0, the last release that ran databases without a wrapper. */
const lastReleaseWithoutWrappers = '085739e1';
/** The commit of kp2pcm 0.7.0. */
const firstReleaseWithWrappers = '93634f6b';
/** The commit of kp2pcm 0.8.0, which kept a record of what Redis had saved. */
const lastReleaseWithProofs = 'cf3738d1';

/** kp2pcm 0.7.0 or 0.9.0 fails each of these rounds of `prove:data`. Each random sequence has further such rounds. */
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

/** These events of the form `lvs` need the health checker and its check, as an update installs them. */
const eventsOfChecker = 'stopped-checker started-keepalived empty-table';

const roundsWithQuorumDevice = ['move,switch-restart,kill-primary', 'kill-primary'];

/** Redis also gets ten cuts of the network, after the rounds. */
const joinRounds = (product: string, lists: readonly string[]): string =>
  [...lists, ...(product === 'redis' ? [listCuts(10).join()] : [])].join(',repair,');

/** Lists the test files that import all-inputs.ts, or a module that does. */
function listTestsWithMoreInputs(files: ReturnType<typeof readProjectFiles>): string[] {
  const found = new Set(['test/all-inputs.ts']);
  // The loop also visits the files that it adds.
  for (const imported of found)
    for (const { path, text } of files)
      if (new RegExp(` from '\\.[^']*/${basename(imported)}';`).test(text)) found.add(path);
  return [...found].filter((path) => path.endsWith('.test.ts')).sort();
}

function listPartsOfGate(seed: number): Part[] {
  return Object.entries(forms).flatMap(([name, form]) => {
    const gate = `${form.balances ? 'in-kernel ' : ''}gate ${name}`;
    const round = tool(`${gate} --seed ${seed}`);
    const steps = ['update', ...drawSteps(name, seed)].join(' ');
    const afterUpdate = [
      'test/tools/with-release.sh',
      lastReleaseWithHiddenDropIn,
      ...tool(`gate ${name} ${steps}`),
    ];
    const updateFrom = (commit: string): string[] => [
      'test/tools/with-release.sh',
      commit,
      ...tool(`${gate} regenerate ${form.balances ? `${eventsOfChecker} ` : ''}archived-rollback`),
    ];
    const commands = {
      [name]: name === 'managed' ? afterUpdate : round,
      ...(['default', 'managed', 'nfs'].includes(name) && {
        [`${name}-debian-13`]: ['env', 'KP2PCM_SUITE=trixie', ...round],
      }),
      ...(['default', 'managed'].includes(name) && {
        [`${name}-from-0.8.0`]: updateFrom(lastReleaseWithVisibleCommands),
        [`${name}-from-0.9.0`]: updateFrom(lastReleaseWithHiddenDropIn),
      }),
      ...(['default', 'quorum', 'managed', 'nfs', 'lvs'].includes(name) && {
        [`${name}-from-0.9.1`]: updateFrom(lastReleaseWithoutRecovery),
      }),
    };
    return Object.entries(commands).map(([part, command]) => ({
      name: `gate/${part}`,
      command,
      identifySources: () => identifyForm(form),
    }));
  });
}

/** Lists everything that .ci/run leaves out. A new test file or round of sabotage is found by itself. */
export function listParts(seed: number): Part[] {
  const files = readProjectFiles('test', '.ts');
  const live = files.flatMap(({ path }) => /^test\/nodes\/live\/(.*)\.test\.ts$/.exec(path)?.[1] ?? []);
  const commands: (readonly [string, string[]])[] = [
    ...listTestsWithMoreInputs(files).map(
      (path) => [path.replace(/^test\/([^.]*).*/, 'inputs/$1'), vitest(path)] as [string, string[]],
    ),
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
    ['live/service-faults', tool('prove:services --seed 90210 --watch 30')],
    ['live/managed-service-faults', tool('prove:services --managed --seed 90210 --watch 30')],
    ...['check-states', 'boots'].flatMap((name) =>
      ['fast', 'plain'].map(
        (form) =>
          [
            `live/${name}-${form}`,
            ['env', `KP2PCM_FORM=${form}`, ...vitest(`test/nodes/live/${name}.test.ts`)],
          ] as [string, string[]],
      ),
    ),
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
      [
        `data/${product}/update-proofs`,
        [
          'test/tools/with-release.sh',
          lastReleaseWithProofs,
          ...tool(`prove:data ${product} --events update,typo,crash`),
        ],
      ] as [string, string[]],
      [
        `data/${product}/update-wrappers`,
        ['test/tools/with-release.sh', firstReleaseWithWrappers, ...tool(`prove:data ${product} --update`)],
      ] as [string, string[]],
    ]),
    ...Object.entries(fixedRounds).map(
      ([product, lists]) =>
        [
          `data/${product}/server`,
          tool(`prove:data ${product} --events ${joinRounds(product, lists)}`),
        ] as const,
    ),
    [
      'data/redis/update',
      ['test/tools/with-release.sh', firstReleaseWithData, ...tool('prove:data redis --update')],
    ],
    [
      'data/postgresql/update',
      ['test/tools/with-release.sh', lastReleaseWithoutWrappers, ...tool('prove:data postgresql --update')],
    ],
    [
      'live/update-of-process-check',
      [
        'test/tools/with-release.sh',
        lastReleaseWithVisibleCommands,
        ...vitest('test/nodes/live/process-check.test.ts'),
      ],
    ],
    [
      'live/update-of-ping-check',
      [
        'test/tools/with-release.sh',
        lastReleaseWithoutRecovery,
        ...vitest('test/nodes/live/ping-check.test.ts'),
      ],
    ],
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
  return [...listPartsOfGate(seed), ...commands.map(([name, command]) => ({ name, command }))];
}

/** For the shard `2/3`, returns every third part, beginning with the second. An invalid shard gives undefined. */
export function selectShard(parts: readonly Part[], shard: string): Part[] | undefined {
  const [, number = 0, count = 0] = /^(\d+)\/(\d+)$/.exec(shard)?.map(Number) ?? [];
  return number >= 1 && number <= count
    ? parts.filter((_, index) => index % count === number - 1)
    : undefined;
}
