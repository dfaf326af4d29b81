import { describe, expect, it } from 'vitest';
import { chooseFailureScenarios } from '../../src/verify/scenarios.ts';
import { parseCompanion } from '../companion/companion-of.ts';
import { listDiagnosticCodes, translateNodes } from '../memory-tree.ts';
import { delayOnBothNodes, delayOnPreferredNode, renderPreemptDelayConfig } from './delayed-pair.ts';
import { toVerificationSubject, verifyWithModel } from './play.ts';

describe('the outcome of preempt_delay', () => {
  const listPreemptDelayOutcomes = ({ plan }: typeof delayOnBothNodes) =>
    plan?.fates.filter(({ path }) => path.endsWith('preempt_delay')).map(({ fate }) => fate);
  const script = 'vrrp_script up {\n    script /bin/true\n    weight -60\n}';
  const tracking = 'preempt_delay 60\n    track_script {\n        up\n    }';

  it('is equivalent for a pair without weights', () => {
    expect(listPreemptDelayOutcomes(delayOnBothNodes)).toEqual(['equivalent', 'equivalent']);
    expect(listPreemptDelayOutcomes(delayOnPreferredNode)).toEqual(['equivalent']);
    expect(listDiagnosticCodes(delayOnBothNodes)).not.toContain('KP305');
  });

  it.each([
    [
      'a weight can drop the preferred node below the other',
      {
        lb1: renderPreemptDelayConfig(200, tracking, script),
        lb2: renderPreemptDelayConfig(150, tracking, script),
      },
      /only a weight/,
    ],
    [
      'there is a third node',
      {
        lb1: renderPreemptDelayConfig(200),
        lb2: renderPreemptDelayConfig(150),
        lb3: renderPreemptDelayConfig(100),
      },
      /a third node takes over/,
    ],
    [
      'the preferred node has nopreempt',
      {
        lb1: renderPreemptDelayConfig(200, 'nopreempt'),
        lb2: renderPreemptDelayConfig(150, 'preempt_delay 60'),
        lb3: renderPreemptDelayConfig(100, ''),
      },
      /nopreempt/,
    ],
  ])('is approximate, with warning KP305, if %s', (_, nodes, reason) => {
    const translation = translateNodes(nodes);
    expect(new Set(listPreemptDelayOutcomes(translation))).toEqual(new Set(['approximate']));
    const warning = translation.diagnostics.find(({ code }) => code === 'KP305');
    expect(warning?.detail).toMatch(reason);
  });

  it.each([
    ['needs', 'approximate', '\n    needed-by: VI_1'],
    ['does not need', 'equivalent', ''],
  ])('for a group that %s a cloned service is %s', (_, fate, needed) => {
    const companion = parseCompanion(
      `services:\n  web:\n    agent: systemd:nginx\n    clone: true${needed}\n`,
    );
    expect(
      listPreemptDelayOutcomes(
        translateNodes(
          { lb1: renderPreemptDelayConfig(200), lb2: renderPreemptDelayConfig(150) },
          { companion },
        ),
      ),
    ).toEqual([fate, fate]);
  });

  it('is "ignored" with nopreempt, because Keepalived then clears the delay', () => {
    const nodes = {
      lb1: renderPreemptDelayConfig(200, 'nopreempt\n    preempt_delay 60'),
      lb2: renderPreemptDelayConfig(150, 'nopreempt'),
    };
    const { plan } = translateNodes(nodes);
    expect(listPreemptDelayOutcomes(translateNodes(nodes))).toEqual(['ignored']);
    expect(plan?.files).toEqual([]);
  });
});

it('with preempt_delay, the VIPs end up on the same node as with Keepalived in all sampled scenarios', async () => {
  const subject = toVerificationSubject(delayOnBothNodes);
  if (!subject) throw new Error('no elections');
  const { scenarios } = chooseFailureScenarios(subject.elections, { count: 40, most: 60, seed: 3 });
  const report = await verifyWithModel(subject, scenarios);
  expect(report.differences.map(({ sentence }) => sentence)).toEqual([]);
});
