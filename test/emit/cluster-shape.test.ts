import { expect, it } from 'vitest';
import { clusterShape, reportInstances } from '../../src/emit/report-instances.ts';
import { translateNodes } from '../memory-tree.ts';
import { vrrpInstance } from '../vrrp-instance.ts';

it.each([
  ['', '', 'N-to-1: a and b are active, c is standby; when a failed node is back, its groups return to it.'],
  [
    'nopreempt',
    'nopreempt',
    'N+1: a and b are active, c is standby; when a failed node is back, its groups stay where they are.',
  ],
  [
    '',
    'nopreempt',
    'a and b are active, c is standby; when a failed node is back, its groups return to it, except VI_2.',
  ],
])('the shape says of each group whether it goes back: %j and %j', (first, second, shape) => {
  const node = (one: number, two: number) =>
    vrrpInstance({ id: 1, priority: one, lines: first }) +
    vrrpInstance({ id: 2, priority: two, lines: second });
  const { plan } = translateNodes({ a: node(150, 100), b: node(100, 150), c: node(50, 50) });
  expect(plan && clusterShape(plan)).toBe(shape);
});

it.each([
  ['weight 60', 'b', 'b (priority 100, plus the weights of checks), otherwise a (150)'],
  ['weight 20', 'a', 'a (priority 150), otherwise b (100)'],
  ['weight -60', 'a', 'a (priority 150), otherwise b (100)'],
])('with a check of %s on the second node only, the report names %s as active', (weight, active, words) => {
  const check = `vrrp_script chk {\nscript /bin/true\n${weight}\n}\n`;
  const { plan } = translateNodes({
    a: vrrpInstance({ id: 1, priority: 150 }),
    b: check + vrrpInstance({ id: 1, priority: 100, lines: 'track_script {\nchk\n}' }),
  });
  expect(plan && clusterShape(plan)).toContain(`: ${active} is active`);
  expect(plan && reportInstances(plan)[0]?.placement).toContain(words);
});
