import { describe, expect, it } from 'vitest';
import { turnAcceptedWarningsIntoNotes } from '../../src/companion/accepted.ts';
import { readCompanion } from '../../src/companion/companion.ts';
import { renderReportAndRunbook } from '../../src/emit/report/report.ts';
import { estimateDowntimeByEvent } from '../../src/plan/downtime-by-event.ts';
import { failoverEventNames } from '../../src/plan/failover-events.ts';
import { formatSeconds } from '../../src/plan/failover-time.ts';
import type { TranslateOptions } from '../../src/plan/translate-options.ts';
import { simulate } from '../../src/verify/simulate.ts';
import { planNodes, translateNodes } from '../memory-tree.ts';
import { toVerificationSubject } from '../verify/play.ts';
import { type InstanceOptions, renderVrrpInstance, renderVrrpPair } from '../vrrp-instance.ts';

const generateVips = (count: number) =>
  Array.from({ length: count }, (_, index) => `192.0.2.${index + 10}/24`);

function withYaml(text: string): TranslateOptions {
  const { value: companion, diagnostics } = readCompanion(text, 'kp2pcm.yaml');
  if (!companion) throw new Error(JSON.stringify(diagnostics));
  return { companion };
}

function estimate(instance: InstanceOptions = {}, options: TranslateOptions = {}) {
  const events = estimateDowntimeByEvent(planNodes(renderVrrpPair(instance), options).plan);
  if (!events) throw new Error('the plan has no estimates');
  return events;
}

const withCheck = (weight: number, lines: string[] = []): InstanceOptions => ({
  before: `vrrp_script chk {\nscript /usr/local/bin/chk\nweight ${weight}\n}\n`,
  lines: ['track_script {', 'chk', '}', ...lines],
});

describe('the estimated downtime of each event', () => {
  // The times are from "The two profiles" in docs/reference/measured.md.
  it.each([
    ['stop', 620, 180],
    ['failback', 0, 170],
    ['lostLink', 3500, 3930],
    ['death', 3300, 3820],
  ] as const)(
    'is within 30 percent or 0.3 s of the measurement for the event %s',
    (event, keepalivedMs, pacemakerMs) => {
      const estimated = estimate()[event];
      expect(Math.abs(estimated.keepalivedMs - keepalivedMs)).toBeLessThan(Math.max(300, 0.3 * keepalivedMs));
      expect(Math.abs(estimated.pacemakerMs - pacemakerMs)).toBeLessThan(Math.max(300, 0.3 * pacemakerMs));
    },
  );

  // The times are from "Ten VIPs" in docs/reference/measured.md.
  it.each([
    ['stop', 2500],
    ['failback', 2400],
    ['failedCheck', 3200],
    ['lostLink', 5600],
    ['death', 5000],
  ] as const)(
    'is within 30 percent of the measurement with ten VIPs for the event %s',
    (event, measuredMs) => {
      const addresses = Array.from({ length: 10 }, (_, index) => `192.0.2.${index + 50}/24`);
      expect(Math.abs(estimate({ addresses })[event].pacemakerMs - measuredMs)).toBeLessThan(
        0.3 * measuredMs,
      );
    },
  );

  it('is 0 with Keepalived if a weighted check fails, and the skew time if an unweighted check fails', () => {
    expect(estimate(withCheck(-60)).failedWeightedCheck.keepalivedMs).toBe(0);
    expect(estimate(withCheck(0)).failedCheck.keepalivedMs).toBe(609);
  });

  it.each<[string, InstanceOptions, string[]]>([
    ['no check', {}, ['failback']],
    ['nopreempt', { lines: 'nopreempt' }, []],
    ['a check without a weight', withCheck(0), ['failback', 'failedCheck']],
    ['a further tracked link', { lines: 'track_interface {\neth1\n}' }, ['failback', 'failedCheck']],
    ['a negative weight', withCheck(-60), ['failback', 'failedWeightedCheck']],
    ['a positive weight', withCheck(60), ['failback', 'failedWeightedCheck']],
    ['a weight that is too small', withCheck(-20), ['failback']],
    ['a weight and nopreempt', withCheck(-60, ['nopreempt']), []],
  ])('marks only the events that can move VIPs, for an instance with %s', (_name, instance, further) => {
    const events = estimate(instance);
    const moving = failoverEventNames.filter((event) => events[event].movesVips);
    expect(moving).toEqual(['stop', ...further, 'lostLink', 'death', 'splitBrainEnds']);
  });

  it('counts only the groups that an event moves', () => {
    const render = (priority: number) =>
      renderVrrpInstance({ priority }) +
      renderVrrpInstance({ id: 2, priority, addresses: generateVips(10), lines: 'nopreempt' });
    const events = estimateDowntimeByEvent(planNodes({ lb1: render(150), lb2: render(100) }).plan);
    expect(events?.failback).toEqual(estimate().failback);
    expect(events?.stop).toEqual(estimate({ addresses: generateVips(10) }).stop);
  });

  it('grows with the number of VIPs in the standard profile only', () => {
    const many = { addresses: generateVips(10) };
    expect(estimate(many).stop.pacemakerMs).toBeGreaterThan(5 * estimate().stop.pacemakerMs);
    expect(estimate(many, { agents: 'fast' }).stop.pacemakerMs).toBe(0);
  });

  it('includes the delay of a fencing device', () => {
    const device = 'fencing:\n  devices:\n    power:\n      agent: fence_dummy\n      nodes: [lb1, lb2]\n';
    // A plan with fencing has no transition-delay, which costs a second.
    const withoutDeviceMs = estimate({}, withYaml('cluster:\n  token: 3000ms\n')).death.pacemakerMs + 1000;
    expect(estimate({}, withYaml(device)).death.pacemakerMs).toBe(withoutDeviceMs + 5000);
    expect(estimate({}, withYaml(`${device}      delay: 12s\n`)).death.pacemakerMs).toBe(
      withoutDeviceMs + 12_000,
    );
  });

  it('includes the vote of a quorum device, which can be slower than Corosync', () => {
    const findExtraMs = (instance: InstanceOptions) =>
      estimate(instance, { quorumDevice: 'qnetd' }).death.pacemakerMs - estimate(instance).death.pacemakerMs;
    // The vote and transition-delay take 850 ms, and the shorter token saves 242 ms.
    expect(findExtraMs({})).toBe(608);
    expect(findExtraMs({ lines: ['version 3', 'advert_int 0.2'] })).toBeGreaterThan(1400);
  });

  it('has no VIP move at the end of a split brain if the cluster has a quorum device', () => {
    expect(estimate({}, { quorumDevice: 'qnetd' }).splitBrainEnds.movesVips).toBe(false);
  });

  it('does not count a lost link as a dead node if Corosync has a second link', () => {
    const links =
      'nodes:\n  lb1:\n    addresses: [10.0.0.1, 10.1.0.1]\n  lb2:\n    addresses: [10.0.0.2, 10.1.0.2]\n';
    const { lostLink, death } = estimate({ lines: 'advert_int 3' }, withYaml(links));
    expect(lostLink.pacemakerMs).toBeLessThan(death.pacemakerMs / 2);
  });

  it('includes the time until a check is noticed in the time of failed requests', () => {
    expect(estimate(withCheck(-60)).failedWeightedCheck).toMatchObject({
      keepalivedRequestsMs: 4609,
      pacemakerRequestsMs: 1700,
    });
    const { text } = renderReportAndRunbook(planNodes(renderVrrpPair(withCheck(-60))).plan).report;
    expect(text).toContain('| A check with a weight fails | 4.6 s | 1.7 s |');
  });

  it('includes the stop and start of a service that moves with the VIPs in the time of failed requests', () => {
    const lines = [
      'notify_master "/usr/bin/systemctl start nginx"',
      'notify_backup "/usr/bin/systemctl stop nginx"',
    ];
    const { failback } = estimate({ lines }, { manageServices: true });
    expect(failback.pacemakerMs).toBe(estimate().failback.pacemakerMs);
    expect(failback.pacemakerRequestsMs).toBeGreaterThan(failback.pacemakerMs + 1000);
  });

  it('is the one that the browser page shows for a move of many VIPs', () => {
    const subject = toVerificationSubject(translateNodes(renderVrrpPair({ addresses: generateVips(20) })));
    const moveMs = estimate({ addresses: generateVips(20) }).stop.pacemakerMs;
    const sentence =
      subject && simulate(subject, [{ kind: 'leaves', node: 'lb1' }])[1]?.groups[0]?.pacemaker.sentence;
    expect(sentence).toContain(`in about ${formatSeconds(moveMs)}`);
  });

  it('is printed in the report beside the time of Keepalived', () => {
    const { text } = renderReportAndRunbook(planNodes(renderVrrpPair(withCheck(-60))).plan).report;
    expect(text).toContain(
      '| Failback to the preferred node<br> A check with a weight fails | none | 0.2 s |\n',
    );
    expect(text).not.toContain('A check without a weight fails');
  });
});

it('a warning stays accepted if kp2pcm.yaml quotes the estimate of an earlier release', () => {
  const about = 'the last of the 10 VIPs of VI_1 is down for about 3.5 s at each planned move';
  const options = withYaml(`accepted:\n  - message: KP393\n    about: ${about}\n    reason: known\n`);
  const { diagnostics } = planNodes(renderVrrpPair({ addresses: generateVips(10) }), options);
  const messages = turnAcceptedWarningsIntoNotes(diagnostics, options.companion?.accepted ?? []);
  expect(messages.filter(({ code }) => code === 'KP393')).toMatchObject([{ severity: 'note' }]);
});
