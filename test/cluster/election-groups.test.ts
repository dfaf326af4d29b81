import { expect, it } from 'vitest';
import { translateNodes, translateSingleFile } from '../memory-tree.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';

interface NodeOptions {
  readonly priority: number;
  readonly weights: readonly number[];
  readonly more?: string;
}

function buildNodeConfiguration({ priority, weights, more = '' }: NodeOptions): string {
  const scripts = weights.map((weight, n) => `vrrp_script c${n} {\nscript /bin/c${n}\nweight ${weight}\n}\n`);
  const entries = weights.map((_, n) => `c${n}`);
  const lines = [more, 'track_script {', ...entries, '}'];
  return renderVrrpInstance({ before: scripts.join(''), priority, lines });
}

const findIneffectiveWeightWarnings = (translation: ReturnType<typeof translateNodes>) =>
  translation.diagnostics.filter(({ code }) => code === 'KP390');

const listWeightWarningsForPair = (first: number, second: number, weights: readonly number[], more = '') =>
  findIneffectiveWeightWarnings(
    translateNodes({
      lb1: buildNodeConfiguration({ priority: first, weights, more }),
      lb2: buildNodeConfiguration({ priority: second, weights, more }),
    }),
  );

it.each([
  [
    'is given if the priority stays above that of the other node',
    103,
    50,
    [-2],
    '',
    ['c0'],
    'a weight below -53, or weight 0',
  ],
  ['is given if the priorities become equal', 103, 100, [-3], '', ['c0'], 'a weight below -3, or weight 0'],
  ['is not given if the priority falls below that of the other node', 103, 100, [-4], '', [], ''],
  [
    'is given for a positive weight that is too small',
    103,
    100,
    [2],
    '',
    ['c0'],
    'a weight above 3, or weight 0',
  ],
  [
    'is given for any weight if all nodes have nopreempt',
    103,
    100,
    [-20],
    'nopreempt',
    ['c0'],
    'give the check weight 0',
  ],
  ['is not given for two weights that cause a failover only together', 130, 100, [-20, -20], '', [], ''],
  [
    'is given only for the small weight if the other weight is enough alone',
    130,
    100,
    [-2, -60],
    '',
    ['c0'],
    'a weight below -30',
  ],
  ['is not given for weight 0', 103, 50, [0], '', [], ''],
] as const)(
  'the warning about a track script that cannot cause a failover (KP390) %s',
  (_, first, second, weights, more, names, help) => {
    const found = listWeightWarningsForPair(first, second, weights, more);
    expect(found.map(({ summary }) => summary.split(' ')[1])).toEqual(names);
    for (const diagnostic of found) expect(diagnostic.help).toContain(help);
  },
);

it('KP390 suggests a weight that causes a failover also if the other node does not track the script', () => {
  const [found] = findIneffectiveWeightWarnings(
    translateNodes({
      lb1: buildNodeConfiguration({ priority: 200, weights: [2] }),
      lb2: buildNodeConfiguration({ priority: 99, weights: [] }).replace(/track_script \{\n\}/, ''),
    }),
  );
  expect(found?.help).toContain('a weight below -101, or weight 0');
});

it('KP390 says that Keepalived ignores weights on a node with priority 255', () => {
  const [found, ...more] = listWeightWarningsForPair(255, 252, [-50]);
  expect(more).toEqual([]);
  expect(found?.detail).toContain('Keepalived ignores weights on a node with priority 255');
  expect(found?.help).toContain('give the check weight 0');
});

it('KP390 is not given if KP304 or KP421 already reports that the weight acts differently in Pacemaker', () => {
  const texts = {
    lb1: buildNodeConfiguration({ priority: 150, weights: [-60], more: 'state MASTER\nnopreempt' }),
    lb2: buildNodeConfiguration({ priority: 100, weights: [-60], more: 'nopreempt' }),
  };
  const { diagnostics } = translateNodes(texts);
  expect(diagnostics.map(({ code }) => code)).toContain('KP304');
  expect(diagnostics.map(({ code }) => code)).not.toContain('KP390');
  const buildSyncGroupConfiguration = (priority: number) =>
    'vrrp_sync_group G {\ngroup {\nVI_1\nVI_2\n}\n}\n' +
    renderVrrpInstance({ id: 1, priority, lines: 'track_interface {\neth5 weight -60\n}' }) +
    renderVrrpInstance({ id: 2, priority });
  const codes = translateNodes({
    lb1: buildSyncGroupConfiguration(150),
    lb2: buildSyncGroupConfiguration(100),
  }).diagnostics.map(({ code }) => code);
  expect(codes).toContain('KP421');
  expect(codes).not.toContain('KP390');
});

it('KP390 is not given for a single file, where the priority of the peer is unknown', () => {
  expect(
    findIneffectiveWeightWarnings(
      translateSingleFile(buildNodeConfiguration({ priority: 103, weights: [-2] })),
    ),
  ).toEqual([]);
});
