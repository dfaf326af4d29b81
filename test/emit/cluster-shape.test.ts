import { expect, it } from 'vitest';
import { buildVrrpInstancesSection, describeClusterLayout } from '../../src/emit/report/instances.ts';
import { translateNodes } from '../memory-tree.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';

it.each([
  [
    'no instance has nopreempt',
    '',
    '',
    'The new cluster is N-to-1: a and b are active, and c is passive. When a failed node recovers, its resource groups fail back.',
  ],
  [
    'both instances have nopreempt',
    'nopreempt',
    'nopreempt',
    'The new cluster is N+1: a and b are active, and c is passive. When a failed node recovers, its resource groups do not fail back.',
  ],
  [
    'one of two instances has nopreempt',
    '',
    'nopreempt',
    'In the new cluster, a and b are active, and c is passive. When a failed node recovers, its resource groups fail back, except for VI_2.',
  ],
])('the report says which resource groups fail back if %s', (_, first, second, shape) => {
  const buildNodeConfig = (one: number, two: number) =>
    renderVrrpInstance({ id: 1, priority: one, lines: first }) +
    renderVrrpInstance({ id: 2, priority: two, lines: second });
  const { plan } = translateNodes({
    a: buildNodeConfig(150, 100),
    b: buildNodeConfig(100, 150),
    c: buildNodeConfig(50, 50),
  });
  expect(plan && describeClusterLayout(plan)).toBe(shape);
});

it.each([
  ['weight 60', 'b (priority 100, plus the weights of its checks). It fails over to a (priority 150)'],
  ['weight 20', 'a (priority 150). It fails over to b (priority 100)'],
  ['weight -60', 'a (priority 150). It fails over to b (priority 100)'],
])('with a check of %s on node b only, the report says that the group runs on %s', (weight, words) => {
  const check = `vrrp_script chk {\nscript /bin/true\n${weight}\n}\n`;
  const { plan } = translateNodes({
    a: renderVrrpInstance({ id: 1, priority: 150 }),
    b: check + renderVrrpInstance({ id: 1, priority: 100, lines: 'track_script {\nchk\n}' }),
  });
  expect(plan && describeClusterLayout(plan)).toBe('The new cluster is active/passive.');
  expect(plan && buildVrrpInstancesSection(plan)[0]?.placement).toContain(words);
});
