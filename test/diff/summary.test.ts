import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { comparePlans, describeChangedCommands } from '../../src/diff/compare-plans.ts';
import { summarizeChanges } from '../../src/diff/summary.ts';
import type { Plan } from '../../src/plan/plan.ts';
import type { TranslateOptions } from '../../src/plan/translate-options.ts';
import { planNodes } from '../memory-tree.ts';

const readSampleConfig = (name: string) =>
  readFileSync(new URL(`../../fixtures/start/haproxy-pair/${name}.conf`, import.meta.url), 'utf8');
const [lb1, lb2] = [readSampleConfig('lb1'), readSampleConfig('lb2')];

function translateToPlan(texts: Readonly<Record<string, string>>, options?: TranslateOptions) {
  return planNodes(texts, options).plan;
}

function summarizeConfigChange(texts: Readonly<Record<string, string>>, options?: TranslateOptions) {
  const [before, after] = [translateToPlan({ lb1, lb2 }), translateToPlan(texts, options)];
  return summarizeChanges(before, after, comparePlans(before, after));
}

const replaceInBothConfigs = (from: string | RegExp, to: string) => ({
  lb1: lb1.replace(from, to),
  lb2: lb2.replace(from, to),
});
const second = lb1.slice(lb1.indexOf('vrrp_instance')).replace('VI_WEB', 'VI_2').replace('51', '52');

test('if a changed weight changes whether a failing check moves the VIPs, the summary says so first', () => {
  const planWithCheckWeight = (weight: string) =>
    translateToPlan(replaceInBothConfigs('weight -60', `weight ${weight}`));
  const summarizeConfigChange = (before: string, after: string) => {
    const [old, fresh] = [planWithCheckWeight(before), planWithCheckWeight(after)];
    return summarizeChanges(old, fresh, comparePlans(old, fresh))[0];
  };
  const cause = 'If check-chk_haproxy fails on lb1, VI_WEB';
  expect(summarizeConfigChange('-60', '-10')).toBe(
    `${cause} stays there. Before the change, it moved to lb2.`,
  );
  expect(summarizeConfigChange('-10', '-60')).toBe(
    `${cause} moves to lb2. Before the change, it stayed there.`,
  );
  expect(summarizeConfigChange('-60', '-70')).toMatch(/score -70/);
});

test('the summary does not repeat an added VIP as a changed resource in the fast profile', () => {
  const planWithVipCount = (count: number) => {
    const addresses = Array.from({ length: count }, (_, index) => `198.51.100.${index + 1}/24`);
    return translateToPlan(replaceInBothConfigs(/^.*10\.20\.0\.10.*\n/m, `${addresses.join('\n')}\n`), {
      agents: 'fast',
    });
  };
  const [before, after] = [planWithVipCount(3), planWithVipCount(4)];
  expect(summarizeChanges(before, after, comparePlans(before, after))).toEqual([
    'The checks stay the same.',
    'If a node fails, its VIPs are up on another node after about 3.1 s, as before.',
  ]);
});

test('the summary recognises the ethmonitor link check in a plan of 0.2.0', () => {
  const now = translateToPlan({ lb1, lb2 }, { agents: 'fast' });
  const text = JSON.stringify(now)
    .replaceAll('interface-eth0', 'link-eth0')
    .replaceAll(
      '"kp_interface_eth0","operation":"eq","value":"1"',
      '"kp_link_eth0","operation":"lt","value":"1"',
    )
    .replaceAll('kp_interface_eth0', 'kp_link_eth0');
  const oldPlan = JSON.parse(text, (_, value) => {
    if (value?.id === 'link-eth0') return { ...value, agent: 'ocf:heartbeat:ethmonitor' };
    return value;
  }) as Plan;
  expect(summarizeChanges(oldPlan, now, comparePlans(oldPlan, now))).toEqual([
    'interface-eth0 is a new check (link of eth0, on every change): VI_WEB: cannot run where eth0 has no link.',
    'link-eth0 is no longer checked.',
    'If a node fails, its VIPs are up on another node after about 3.1 s, as before.',
  ]);
});

describe('the summary of kp2pcm diff', () => {
  test.each<[string, Readonly<Record<string, string>>, string]>([
    [
      'a changed priority',
      { lb1: lb1.replace('priority 150', 'priority 160'), lb2 },
      'The priority of VI_WEB is now 160 on lb1 (was 150). The group stays active on lb1.',
    ],
    [
      'a change of the active node',
      { lb1: lb1.replace('priority 150', 'priority 90'), lb2 },
      'VI_WEB is now active on lb2. Before the change, it was active on lb1.',
    ],
    [
      'a change of the preferred node with nopreempt',
      {
        lb1: lb1.replace('priority 150', 'priority 90\nnopreempt'),
        lb2: lb2.replace('priority 100', 'priority 100\nnopreempt'),
      },
      'VI_WEB now prefers lb2, but does not fail back to it automatically.',
    ],
    [
      'a changed check interval',
      replaceInBothConfigs('interval 2', 'interval 5'),
      'check-chk_haproxy now runs every 5s, fall 2, rise 2 (was: every 2s, fall 2, rise 2).',
    ],
    [
      'a changed weight',
      replaceInBothConfigs('weight -60', 'weight -70'),
      'check-chk_haproxy now has a different effect: VI_WEB: score -70 where chk_haproxy fails.',
    ],
    [
      'a changed failover time',
      replaceInBothConfigs('advert_int 1', 'advert_int 3'),
      'If a node fails, its VIPs are up on another node after about 8.7 s instead of 3.3 s.',
    ],
    [
      'a new node',
      { lb1, lb2, lb3: lb2.replace('priority 100', 'priority 50') },
      'lb3 is a new node of the cluster.',
    ],
    [
      'a new instance',
      {
        lb1: lb1 + second.replaceAll('.10/', '.77/'),
        lb2: lb2 + second.replaceAll('.10/', '.77/').replace('150', '90'),
      },
      'The group VI_2 is new, and prefers lb1.',
    ],
  ])('describes %s in at most ten lines', (_what, texts, sentence) => {
    const sentences = summarizeConfigChange(texts);
    expect(sentences).toContain(sentence);
    expect(sentences.length).toBeLessThanOrEqual(10);
  });

  test('gives only the priority of the known node for a single file, and says that the peer is assumed', () => {
    const [before, after] = ['150', '160'].map((priority) =>
      translateToPlan({
        lb1: lb1.replace('priority 150', `priority ${priority}`).replace('MASTER', 'BACKUP'),
      }),
    ) as [Plan, Plan];
    const sentences = summarizeChanges(before, after, comparePlans(before, after));
    expect(sentences.filter((sentence) => /priorit|node2/.test(sentence))).toEqual([
      'The priority of VI_WEB is now 160 on lb1 (was 150). The group stays active on node2.',
      "node2 is assumed: only one node's configuration is given, and the names and priorities of its peers are not known.",
    ]);
  });

  test('explains the new scores of the -unreported constraints after a changed weight', () => {
    const keepSentencesAboutReporting = (sentences: readonly string[]) =>
      sentences.filter((sentence) => /reported/.test(sentence));
    expect(
      keepSentencesAboutReporting(summarizeConfigChange(replaceInBothConfigs('weight -60', 'weight -160'))),
    ).toEqual([
      'Constraints that end in -unreported get a new score. Their effect stays the same: a node does not take over VIPs from another node until its checks have reported.',
    ]);
    expect(
      keepSentencesAboutReporting(
        summarizeConfigChange({ lb1: lb1.replace('priority 150', 'priority 160'), lb2 }),
      ),
    ).toEqual([]);
  });

  test('is limited to ten lines, and counts the changes that it omits', () => {
    const checks = Array.from({ length: 20 }, (_, index) => `c${index}`);
    const blocks = checks
      .map((name) => `vrrp_script ${name} {\nscript /bin/${name}\nweight -1\n}\n`)
      .join('');
    const addManyTrackScripts = (text: string) =>
      blocks + text.replace(/^ +chk_haproxy\n/m, `$&${checks.join('\n')}\n`);
    const sentences = summarizeConfigChange({ lb1: addManyTrackScripts(lb1), lb2: addManyTrackScripts(lb2) });
    expect(sentences).toHaveLength(10);
    expect(sentences.at(-1)).toMatch(
      /^\d+ more changes are not shown\. Use --format json to see all of them\.$/,
    );
  });

  test('describes a change that comes from --cluster-name', () => {
    expect(summarizeConfigChange({ lb1, lb2 }, { clusterName: 'web' })).toContain(
      'The cluster is now called web instead of lb1-lb2.',
    );
  });

  test('is empty if only a comment was added', () => {
    expect(summarizeConfigChange({ lb1: `# a comment\n${lb1}`, lb2 })).toEqual([]);
  });
});

test('a changed priority is shown as the old and the new pcs constraint command', () => {
  const after = translateToPlan({ lb1: lb1.replace('priority 150', 'priority 160'), lb2 });
  expect(describeChangedCommands(translateToPlan({ lb1, lb2 }), after).commands).toEqual([
    '- pcs constraint location VI_WEB prefers lb1=1150 lb2=1100',
    '+ pcs constraint location VI_WEB prefers lb1=1160 lb2=1100',
  ]);
});
