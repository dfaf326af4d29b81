import { expect, it } from 'vitest';
import { formatVerdictAndNextStep } from '../../src/emit/report/gain-and-cost/verdict.ts';
import { estimateFailoverWithFencingDelayMs } from '../../src/plan/downtime-by-event.ts';
import { formatSeconds } from '../../src/plan/failover-time.ts';
import { parseCompanion } from '../companion/companion-of.ts';
import { planNodes } from '../memory-tree.ts';
import { renderVrrpPair } from '../vrrp-instance.ts';

const companion = parseCompanion(`fencing: { devices: { hv: { kind: xvm, nodes: [lb1, lb2] } } }
replicated: { db: { agent: "ocf:heartbeat:redis" } }
instances: { VI_1: { follows: db } }`);

it('the verdict advises a quorum device for a database pair, with the time that the advised plan has', () => {
  const { plan } = planNodes(renderVrrpPair(), { companion });
  const advised = planNodes(renderVrrpPair(), { companion, quorumDevice: 'vote' }).plan;
  const text = formatVerdictAndNextStep(plan, 'MIGRATION.md');
  expect(text).toContain('With --quorum-device HOST, a dead primary is replaced sooner.');
  expect(plan.advice?.gains.join()).toContain(
    `costs up to ${formatSeconds(estimateFailoverWithFencingDelayMs(advised))} instead of`,
  );
  expect(advised.advice).toBeUndefined();
});
