import { expect, it } from 'vitest';
import { translateNodes } from '../memory-tree.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';

const formatWeightedScript = (weight: number) =>
  `vrrp_script web {\nscript "/usr/bin/true"\nweight ${weight}\n}\n`;
const tracking = 'track_script {\nweb\n}';
const buildNodeConfiguration = (priority: number, weight: number, line = '') =>
  renderVrrpInstance({ before: formatWeightedScript(weight), priority, lines: [tracking, line] });

function listPriorityDiagnostics(lb1: string, lb2: string) {
  return translateNodes({ lb1, lb2 }).diagnostics.filter(({ code }) => /^KP2(?:05|07|18|19)$/.test(code));
}
const listDiagnosticSummaries = (lb1: string, lb2: string) =>
  listPriorityDiagnostics(lb1, lb2).map(({ summary }) => summary);

it('equal configured priorities are not reported as a tie if positive weights differ', () => {
  expect(listDiagnosticSummaries(buildNodeConfiguration(120, 15), buildNodeConfiguration(120, 10))).toEqual(
    [],
  );
});

it('equal priorities are reported as a tie if the weights are equal or negative', () => {
  const tie = ['VI_1 has priority 120 on lb1 and lb2'];
  expect(listDiagnosticSummaries(buildNodeConfiguration(120, 10), buildNodeConfiguration(120, 10))).toEqual(
    tie,
  );
  expect(listDiagnosticSummaries(buildNodeConfiguration(120, -15), buildNodeConfiguration(120, -10))).toEqual(
    tie,
  );
});

it.each([
  ['the weights close the gap', buildNodeConfiguration(120, 5), buildNodeConfiguration(110, 15), 125],
  [
    'the weights raise both to the limit of 254',
    buildNodeConfiguration(250, 20),
    buildNodeConfiguration(240, 20),
    254,
  ],
])('different configured priorities are reported as a tie if %s', (_, lb1, lb2, priority) => {
  expect(listPriorityDiagnostics(lb1, lb2)).toMatchObject([
    {
      summary: `VI_1 has priority ${priority} on lb1 and lb2`,
      detail: expect.stringContaining(`make the priority ${priority} on lb1 and ${priority} on lb2`),
    },
  ]);
});

it('the warning about state MASTER on a lower-priority node includes positive weights', () => {
  expect(
    listDiagnosticSummaries(buildNodeConfiguration(100, 30, 'state MASTER'), buildNodeConfiguration(110, 5)),
  ).toEqual([]);
  expect(
    listDiagnosticSummaries(buildNodeConfiguration(110, 5, 'state MASTER'), buildNodeConfiguration(100, 30)),
  ).toEqual(['VI_1 is MASTER on lb1, but lb2 has the higher priority']);
});

it('the messages about ties and nopreempt include the track script weights of the sync group', () => {
  const group = `vrrp_sync_group G {\ngroup {\nVI_1\nVI_2\n}\n${tracking}\n}\n`;
  const buildSyncGroupConfiguration = (priority: number, weight: number, lines = '') =>
    formatWeightedScript(weight) +
    group +
    [1, 2].map((id) => renderVrrpInstance({ id, priority, lines })).join('');
  expect(
    listDiagnosticSummaries(buildSyncGroupConfiguration(100, 20), buildSyncGroupConfiguration(100, 10)),
  ).toEqual([]);
  expect(
    listDiagnosticSummaries(
      buildSyncGroupConfiguration(110, -20),
      buildSyncGroupConfiguration(100, -20, 'nopreempt'),
    ),
  ).toEqual([]);
});
