import { expect, it } from 'vitest';
import { translateNodes } from '../memory-tree.ts';
import { vrrpInstance } from '../vrrp-instance.ts';

const check = (weight: number) => `vrrp_script web {\nscript "/usr/bin/true"\nweight ${weight}\n}\n`;
const tracking = 'track_script {\nweb\n}';
const node = (priority: number, weight: number, line = '') =>
  vrrpInstance({ before: check(weight), priority, lines: [tracking, line] });

function rankingMessages(lb1: string, lb2: string) {
  return translateNodes({ lb1, lb2 }).diagnostics.filter(({ code }) => /^KP2(?:05|07|18|19)$/.test(code));
}
const summaries = (lb1: string, lb2: string) => rankingMessages(lb1, lb2).map(({ summary }) => summary);

it('equal priority lines are no tie if the weights of healthy nodes differ', () => {
  expect(summaries(node(120, 15), node(120, 10))).toEqual([]);
});

it('a tie stays a tie, with the same summary, if the weights are equal or count only after a failure', () => {
  const tie = ['VI_1 has priority 120 on lb1 and lb2'];
  expect(summaries(node(120, 10), node(120, 10))).toEqual(tie);
  expect(summaries(node(120, -15), node(120, -10))).toEqual(tie);
});

it.each([
  ['the weights close the gap', node(120, 5), node(110, 15), 125],
  ['both sums exceed the highest priority', node(250, 20), node(240, 20), 254],
])('different priority lines are a tie if %s', (_, lb1, lb2, priority) => {
  expect(rankingMessages(lb1, lb2)).toMatchObject([
    {
      summary: `VI_1 has priority ${priority} on lb1 and lb2`,
      detail: expect.stringContaining(`make the priority ${priority} on lb1 and ${priority} on lb2`),
    },
  ]);
});

it('the MASTER is compared with the other nodes by the priority of a healthy node', () => {
  expect(summaries(node(100, 30, 'state MASTER'), node(110, 5))).toEqual([]);
  expect(summaries(node(110, 5, 'state MASTER'), node(100, 30))).toEqual([
    'VI_1 is MASTER on lb1, but lb2 has the higher priority',
  ]);
});

it('weights of the sync group count for ties and for nopreempt', () => {
  const group = `vrrp_sync_group G {\ngroup {\nVI_1\nVI_2\n}\n${tracking}\n}\n`;
  const grouped = (priority: number, weight: number, lines = '') =>
    check(weight) + group + [1, 2].map((id) => vrrpInstance({ id, priority, lines })).join('');
  expect(summaries(grouped(100, 20), grouped(100, 10))).toEqual([]);
  expect(summaries(grouped(110, -20), grouped(100, -20, 'nopreempt'))).toEqual([]);
});
