import { describe, expect, it } from 'vitest';
import type { RiskKind } from '../../../src/emit/report/gain-and-cost/risk-kinds.ts';
import type { Risk } from '../../../src/emit/report/gain-and-cost/risks.ts';
import { judgeRisks } from '../../../src/emit/report/gain-and-cost/verdict.ts';
import { judgePlan } from '../../../src/index.ts';
import type { Plan } from '../../../src/plan/plan.ts';
import { planNodes } from '../../memory-tree.ts';
import { renderVrrpPair } from '../../vrrp-instance.ts';

const createRisk = (kind: RiskKind, isNew: boolean): Risk => ({ kind, isNew, text: '' });

describe('judgeRisks', () => {
  it('gives no verdict without a risk', () => {
    expect(judgeRisks([])).toBeUndefined();
  });

  it.each([
    ['failover-lost', 'do-not-migrate-yet'],
    ['data-at-risk', 'do-not-migrate-yet'],
    ['vips-down', 'do-not-migrate-yet'],
    ['split-brain', 'do-not-migrate-yet'],
    ['failover-maybe-lost', 'check-first'],
    ['data-maybe-at-risk', 'check-first'],
    ['vips-move-differently', 'check-first'],
  ] as const)('judges a new risk %s as %s, and asks for a check if Keepalived has it too', (kind, level) => {
    expect(judgeRisks([createRisk(kind, true)])?.level).toBe(level);
    expect(judgeRisks([createRisk(kind, false)])?.level).toBe('check-first');
  });

  it('lets one certain loss outweigh milder risks, and names each stake once', () => {
    const risks = [
      createRisk('failover-lost', true),
      createRisk('failover-maybe-lost', true),
      createRisk('data-maybe-at-risk', false),
    ];
    expect(judgeRisks(risks)).toEqual({
      level: 'do-not-migrate-yet',
      text: 'do not migrate yet: a failover is lost and data may be at risk',
    });
  });
});

describe.each([
  ['pidof nginx || systemctl disable --now keepalived', 0, 'failover-lost'],
  // Earlier plans do not record that the weight is too small.
  [
    'pidof nginx || { systemctl disable --now keepalived; exit 1; }',
    -2,
    'failover-lost',
    'failover-maybe-lost',
  ],
  ['pidof nginx || { systemctl disable --now keepalived; exit 1; }', 0, 'vips-move-differently'],
  ['systemctl start keepalived', 0, 'vips-down'],
])('the check "%s" with weight %i has the risk %s', (code, weight, kind, earlierKind = kind) => {
  const { plan } = planNodes(
    renderVrrpPair({
      before: `vrrp_script chk {\nscript "/bin/sh -c '${code}'"\nweight ${weight}\n}\n`,
      lines: 'track_script {\nchk\n}',
    }),
  );
  const judgeWithout = (...keys: string[]) =>
    judgePlan(
      JSON.parse(JSON.stringify(plan), (key, value) => (keys.includes(key) ? undefined : value)) as Plan,
    );

  it('whatever the sentences of the warning are', () => {
    expect(judgeWithout('detail').risks).toMatchObject([{ kind }]);
    expect(judgePlan(plan).provisional).toBeUndefined();
  });

  it.each([
    ['0.5.0', 'effect'],
    ['0.4.0', 'warnings'],
  ])('in a plan of %s, which has no %s', (_release, key) => {
    expect(judgeWithout(key, 'unreadScripts')).toMatchObject({
      risks: [{ kind: earlierKind }],
      provisional: expect.stringContaining('kp2pcm regenerate'),
    });
  });
});
