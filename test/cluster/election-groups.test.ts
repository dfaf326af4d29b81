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
    'a weight that leaves the node above the other',
    103,
    50,
    [-2],
    '',
    ['c0'],
    'a weight below -53, or weight 0',
  ],
  ['one that leaves it level', 103, 100, [-3], '', ['c0'], 'a weight below -3, or weight 0'],
  ['one that puts it below', 103, 100, [-4], '', [], ''],
  ['a positive one', 103, 100, [2], '', ['c0'], 'a weight above 3, or weight 0'],
  ['any weight, where no node preempts', 103, 100, [-20], 'nopreempt', ['c0'], 'give the check weight 0'],
  ['two that only together put it below', 130, 100, [-20, -20], '', [], ''],
  ['one that adds nothing to another', 130, 100, [-2, -60], '', ['c0'], 'a weight below -30'],
  ['a hard condition', 103, 50, [0], '', [], ''],
] as const)('a check is said to move nothing: %s', (_, first, second, weights, more, names, help) => {
  const found = listWeightWarningsForPair(first, second, weights, more);
  expect(found.map(({ summary }) => summary.split(' ')[1])).toEqual(names);
  for (const diagnostic of found) expect(diagnostic.help).toContain(help);
});

it('what the message advises is true of the other node too, which need not track the check', () => {
  const [found] = findIneffectiveWeightWarnings(
    translateNodes({
      lb1: buildNodeConfiguration({ priority: 200, weights: [2] }),
      lb2: buildNodeConfiguration({ priority: 99, weights: [] }).replace(/track_script \{\n\}/, ''),
    }),
  );
  expect(found?.help).toContain('a weight below -101, or weight 0');
});

it('weights of an address owner move nothing', () => {
  const [found, ...more] = listWeightWarningsForPair(255, 252, [-50]);
  expect(more).toEqual([]);
  expect(found?.detail).toContain('Keepalived ignores weights on a node with priority 255');
  expect(found?.help).toContain('give the check weight 0');
});

it('a check that moves the addresses in Pacemaker alone is left to the message of that difference', () => {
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

it('nothing is said of a check where the priority of the peer is not known', () => {
  expect(
    findIneffectiveWeightWarnings(
      translateSingleFile(buildNodeConfiguration({ priority: 103, weights: [-2] })),
    ),
  ).toEqual([]);
});
