import { expect, it } from 'vitest';
import { buildVerificationReport } from '../../src/verify/report.ts';
import { judgeNodes, type Setup, trackScript } from '../obstacles/judged-nodes.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';

const script = 'curl -f localhost || { systemctl disable --now keepalived; exit 1; }';
const findWarning = (setup: Setup) =>
  judgeNodes({ ...setup, script }).diagnostics.find(({ code }) => code === 'KP382');

it.each([
  [0, [150, 100], 'vips-fail-back'],
  [-51, [150, 100], 'vips-fail-back'],
  [60, [150, 100], 'vips-fail-back'],
  [-49, [150, 100], 'failover-is-lost'],
  [-49, [100, 150], 'failover-is-lost'],
  [-30, [150, 140, 130], 'vips-fail-back'],
  // The third node never takes over.
  [-30, [150, 140, 50], 'only-weight-counts'],
  // The priority of the peer is unknown.
  [-30, [150], 'only-weight-counts'],
])(
  'a check that stops Keepalived, with weight %i and the priorities %j, has the effect %s',
  (weight, priorities, effect) => {
    expect(findWarning({ ...trackScript('/opt/run.sh', weight), priorities })?.effect).toBe(effect);
  },
);

it('no weight is enough with nopreempt, and removing it as advised restores the failover', () => {
  const withWeight = (weight: number) => {
    const { before, lines } = trackScript('/opt/run.sh', weight);
    return findWarning({ before, lines: [...lines, 'nopreempt'] });
  };
  expect(withWeight(-90)).toMatchObject({
    effect: 'failover-is-lost',
    help: expect.stringContaining('remove the weight'),
  });
  expect(withWeight(0)).toBeUndefined();
});

it('an instance loses its failover until it tracks the check, as advised', () => {
  const { before, lines } = trackScript('/opt/run.sh');
  const withMail = (ownLines: readonly string[]) =>
    findWarning({
      lines,
      before:
        before + renderVrrpInstance({ name: 'MAIL', id: 7, addresses: ['192.0.2.77/24'], lines: ownLines }),
    });
  expect(withMail([])).toMatchObject({
    effect: 'failover-is-lost',
    detail: expect.stringContaining('MAIL does not track it'),
  });
  expect(withMail(lines)?.effect).toBe('vips-fail-back');
});

it.each([
  [0, 'they fail back'],
  [-2, 'the VIPs stay'],
])('verify agrees with the warning about a check with weight %i', (weight, words) => {
  const { diagnostics } = judgeNodes({ ...trackScript('/opt/run.sh', weight), script });
  const { differences } = buildVerificationReport(
    { scenarios: 1, compared: 1, differences: [], leftOut: [], neverStarted: [] },
    { seed: 1, pairsLeftOut: 0, tools: { Pacemaker: '2.1.5' }, diagnostics },
  );
  expect(differences).toMatchObject([{ sentence: expect.stringContaining(words) }]);
});
