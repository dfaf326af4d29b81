import { describe, expect, it } from 'vitest';
import { agentProfiles } from '../../src/plan/plan.ts';
import type { TranslateOptions } from '../../src/plan/translate-options.ts';
import { chooseFailureScenarios } from '../../src/verify/scenarios.ts';
import { parseCompanion } from '../companion/companion-of.ts';
import { planNodes } from '../memory-tree.ts';
import { requireTool } from '../require-tool.ts';
import { toVerificationSubject, verifyWithCrmSimulate } from '../verify/play.ts';
import { type InstanceOptions, renderVrrpPair } from '../vrrp-instance.ts';
import { SimulatedCluster } from './crm-transitions.ts';

/** Translates a pair that tracks each of these services with the given weight. */
function translatePair(
  weights: Readonly<Record<string, number>>,
  { lines = [], ...instance }: InstanceOptions = {},
  options: TranslateOptions = {},
) {
  const before = Object.entries(weights)
    .map(
      ([unit, weight]) => `vrrp_script ${unit} {\nscript "pidof ${unit}"\ninterval 2\nweight ${weight}\n}\n`,
    )
    .join('');
  const all = ['dont_track_primary', ...[lines].flat(), 'track_script {', ...Object.keys(weights), '}'];
  const texts = renderVrrpPair({ ...instance, before, lines: all });
  return planNodes(texts, { agents: 'standard', manageServices: true, ...options });
}

const failMonitor = (node: string) => ['--op-inject', `haproxy_monitor_10000@${node}=7`];
const nopreempt = ['state BACKUP', 'nopreempt'];
const vipMove = expect.stringMatching(/^(?:Move|Migrate) (?:ip|vip)-\S+ \( lb1 -> lb2 \)$/);

describe.skipIf(!['crm_simulate', 'cibadmin'].every(requireTool))('a managed service', () => {
  describe.each(agentProfiles)('in the %s profile', (agents) => {
    const start = (weight: number, lines: readonly string[] = []) =>
      new SimulatedCluster(translatePair({ haproxy: weight }, { lines }, { agents }).plan, {
        kp_check_haproxy: '0',
      });

    it('is restarted where it failed, twice, with needed-by', () => {
      const companion = parseCompanion(
        'services: { haproxy: { agent: systemd:haproxy, clone: true, needed-by: [VI_1] } }',
      );
      const { plan } = translatePair({ haproxy: 0 }, {}, { agents, companion });
      expect(plan.resources.find(({ id }) => id === 'haproxy')?.meta['failure-timeout']).toBe('300s');
      const cluster = new SimulatedCluster(plan, {});
      for (const _ of [1, 2])
        expect(cluster.runTransition('--op-inject', 'haproxy_monitor_2000@lb1=7').summary).toEqual([
          expect.stringMatching(/^Recover haproxy:\d \( lb1 \)$/),
        ]);
    });

    it.each([0, -60])('is restarted in place, and only its check with weight %i moves the VIP', (weight) => {
      const cluster = start(weight);
      expect(cluster.runTransition(...failMonitor('lb1')).summary).toEqual([
        expect.stringMatching(/^Recover haproxy/),
      ]);
      expect(cluster.setAttributes('lb1', { kp_check_haproxy: '1' }).runTransition().summary).toEqual([
        vipMove,
      ]);
    });

    it('that can start on no node draws no VIP to the node of its next attempt', () => {
      const cluster = start(-60);
      const failed = {
        kp_check_haproxy: '1',
        'fail-count-haproxy#start_0': 'INFINITY',
        'last-failure-haproxy#start_0': '4102444800',
      };
      cluster.setAttributes('lb1', failed).setAttributes('lb2', failed).runTransition();
      const { summary } = cluster
        .setAttributes('lb2', { ...failed, 'fail-count-haproxy#start_0': '0' })
        .runTransition();
      expect(summary).toEqual([expect.stringMatching(/^Start haproxy:\d \( lb2 \)$/)]);
    });

    it('does not block a failover after its stop has failed on the standby node', () => {
      const cluster = start(0);
      cluster.runTransition(...failMonitor('lb2'), '--op-fail', 'haproxy_stop_0@lb2=1');
      // The move alone proves nothing. Pacemaker also moves the VIP to a node where the service is failed and blocked.
      const expired = { 'fail-count-haproxy#monitor_10000': '0' };
      expect(cluster.setAttributes('lb2', expired).runTransition().summary).toContainEqual(
        expect.stringMatching(/^Start haproxy:\d \( lb2 \)$/),
      );
      expect(cluster.setAttributes('lb1', { standby: 'on' }).runTransition().summary).toContainEqual(vipMove);
    });
  });

  it.each(['before', 'after'])('is stopped again after a failed stop if it starts %s the VIP', (start) => {
    const companion = parseCompanion(
      `services: { web: { agent: systemd:web, follows: VI_1, start: ${start} } }`,
    );
    const cluster = new SimulatedCluster(translatePair({}, {}, { companion }).plan, {});
    cluster.runTransition('--op-inject', 'web_monitor_100000@lb1=7', '--op-fail', 'web_stop_0@lb1=1');
    const { started, waitsFor } = cluster.runTransition();
    expect(Object.fromEntries(started)).toEqual({ 'vip-192.0.2.1': 'lb2', web: 'lb2' });
    expect(waitsFor('web_start_0 lb2', 'web_stop_0 lb1')).toBe(true);
  });

  const yaml = 'services:\n  haproxy: { agent: systemd:haproxy, clone: true, needed-by: { VI_1: 7 } }\n';
  it.each([
    ['a small weight', { haproxy: 2 }, [], {}],
    ['nopreempt', { haproxy: -60 }, nopreempt, {}],
    ['two services', { haproxy: -60, nginx: 2 }, [], {}],
    ['a weight in kp2pcm.yaml', { haproxy: 2 }, [], { companion: parseCompanion(yaml) }],
  ])('moves the VIP in crm_simulate as Keepalived does, with %s', async (_, weights, lines, options) => {
    const translation = translatePair(weights, { lines }, options);
    const subject = toVerificationSubject(translation);
    if (!subject) throw new Error('no subject');
    const { scenarios } = chooseFailureScenarios(subject.elections, { count: 12, most: 12, seed: 3 });
    const failures = Object.keys(weights).map(
      (name) => [{ kind: 'fails', node: 'lb1', object: { kind: 'script', name } }] as const,
    );
    const report = await verifyWithCrmSimulate(subject, [...failures, ...scenarios]);
    expect(report.differences.map(({ sentence }) => sentence)).toEqual([]);
  });
});

describe('the stop operation of a systemd resource', () => {
  const readStop = (service: string) => {
    const companion = parseCompanion(`services:\n  web: { agent: systemd:nginx, ${service} }\n`);
    const web = planNodes(renderVrrpPair(), { companion }).plan.resources.find(({ id }) => id === 'web');
    return web?.kind === 'primitive' && web.operations.find(({ name }) => name === 'stop')?.options;
  };

  it('has a 100 s timeout and on-fail=ignore for a clone, unless kp2pcm.yaml sets it', () => {
    expect(readStop('clone: true')).toEqual({ timeout: '100s', 'on-fail': 'ignore' });
    expect(readStop('clone: true, operations: { stop: { timeout: 90s } }')).toEqual({ timeout: '90s' });
  });

  it('has a 10 s timeout and on-fail=restart for a service that follows an instance', () => {
    expect(readStop('follows: VI_1')).toEqual({ timeout: '10s', 'on-fail': 'restart' });
  });
});
