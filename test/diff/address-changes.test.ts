import { describe, expect, test } from 'vitest';
import { describeVipChanges } from '../../src/diff/address-changes.ts';
import { comparePlans } from '../../src/diff/compare-plans.ts';
import { summarizeChanges } from '../../src/diff/summary.ts';
import type { Plan } from '../../src/plan/plan.ts';
import type { TranslateOptions } from '../../src/plan/translate-options.ts';
import { planNodes } from '../memory-tree.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';

/**
 * Settings for a two-node test cluster with two VRRP instances. By default, VI_WEB prefers lb1 and VI_API prefers lb2.
 */
interface PairSettings {
  readonly web?: readonly string[];
  readonly api?: readonly string[];
  readonly names?: readonly [string, string];
  readonly priorities?: readonly [number, number];
  readonly more?: string;
}

function planTwoNodeCluster(
  {
    web = ['192.0.2.50/24'],
    api = ['192.0.2.60/24', '192.0.2.51/24'],
    names = ['VI_WEB', 'VI_API'],
    priorities = [150, 100],
    more = '',
  }: PairSettings = {},
  options: TranslateOptions = {},
): Plan {
  const buildNodeConfig = (first: number, second: number) =>
    renderVrrpInstance({ name: names[0], id: 51, priority: first, lines: more, addresses: web }) +
    renderVrrpInstance({ name: names[1], id: 52, priority: second, lines: more, addresses: api });
  return planNodes(
    { lb1: buildNodeConfig(priorities[0], 100), lb2: buildNodeConfig(priorities[1], 150) },
    options,
  ).plan;
}

const allVips = '192.0.2.50 192.0.2.60 192.0.2.51';
const formatUnchangedVipsMessage = (addresses = allVips) =>
  `stay where they are, without downtime: ${addresses}`;

describe('kp2pcm diff predicts the effect on the VIPs:', () => {
  test.each<[string, PairSettings, readonly string[]]>([
    [
      'a changed prefix length causes a short downtime of that VIP only',
      { web: ['192.0.2.50/25'] },
      [
        '192.0.2.50 on lb1 becomes eth0/25, with a short downtime',
        formatUnchangedVipsMessage('192.0.2.60 192.0.2.51'),
      ],
    ],
    [
      'a changed interface causes a short downtime of that VIP only',
      { api: ['192.0.2.60/24', '192.0.2.51/24 dev eth1'] },
      [
        '192.0.2.51 on lb2 becomes eth1/24, with a short downtime',
        formatUnchangedVipsMessage('192.0.2.50 192.0.2.60'),
      ],
    ],
    [
      'a changed label restarts that VIP',
      { web: ['192.0.2.50/24 label eth0:1'] },
      [
        '192.0.2.50 restarts on lb1, with a short downtime: vip-192.0.2.50 changes its iflabel',
        formatUnchangedVipsMessage('192.0.2.60 192.0.2.51'),
      ],
    ],
    [
      'a VIP that is assigned to another instance moves, and the others stay',
      { web: ['192.0.2.51/24', '192.0.2.50/24'], api: ['192.0.2.60/24'] },
      [
        '192.0.2.51 moves from lb2 to lb1, with a short downtime: it now belongs to VI_WEB instead of VI_API',
        formatUnchangedVipsMessage('192.0.2.50 192.0.2.60'),
      ],
    ],
    [
      'added and removed VIPs are listed with their nodes',
      { web: ['192.0.2.52/24'], api: ['192.0.2.60/24', '192.0.2.61/24', '192.0.2.51/24'] },
      [
        '192.0.2.52 is added on lb1',
        '192.0.2.61 is added on lb2',
        '192.0.2.50 is removed from lb1',
        formatUnchangedVipsMessage('192.0.2.60 192.0.2.51'),
      ],
    ],
    [
      'no VIP moves if the same node keeps the highest priority',
      { priorities: [120, 100] },
      [formatUnchangedVipsMessage()],
    ],
    [
      'the VIP moves if another node gets the highest priority',
      { priorities: [90, 100] },
      [
        '192.0.2.50 moves from lb1 to lb2, with a short downtime: lb2 has the highest score for VI_WEB',
        formatUnchangedVipsMessage('192.0.2.60 192.0.2.51'),
      ],
    ],
    [
      'with nopreempt, no VIP moves if another node gets the highest priority',
      { priorities: [90, 100], more: 'nopreempt' },
      [formatUnchangedVipsMessage()],
    ],
    [
      'no VIP moves if the priorities become equal',
      { priorities: [100, 100] },
      [formatUnchangedVipsMessage()],
    ],
    ['no VIP moves if an instance is renamed', { names: ['VI_1', 'VI_API'] }, [formatUnchangedVipsMessage()]],
    [
      'no VIP moves if two instances swap their names',
      { names: ['VI_API', 'VI_WEB'] },
      [formatUnchangedVipsMessage()],
    ],
  ])('%s', (_what, after, lines) => {
    expect(describeVipChanges(planTwoNodeCluster(), planTwoNodeCluster(after))).toEqual(lines);
  });

  test('switching to the fast profile causes no downtime, and a change in a list affects only the changed VIP', () => {
    const list = { agents: 'fast' } as const;
    expect(describeVipChanges(planTwoNodeCluster(), planTwoNodeCluster({}, list))).toEqual([
      formatUnchangedVipsMessage(),
    ]);
    expect(
      describeVipChanges(
        planTwoNodeCluster({}, list),
        planTwoNodeCluster({ api: ['192.0.2.60/24', '192.0.2.51/25'] }, list),
      ),
    ).toEqual([
      '192.0.2.51 on lb2 becomes eth0/25, with a short downtime',
      formatUnchangedVipsMessage('192.0.2.50 192.0.2.60'),
    ]);
  });

  test('the VIP moves if a new track script raises the priority of the other node enough', () => {
    const check = 'vrrp_script chk {\nscript /bin/true\nweight 60\n}\n';
    const planWithTrackingLines = (tracked: string) => {
      const lb1 = renderVrrpInstance({ before: check, priority: 100, lines: tracked });
      return planNodes({ lb1, lb2: renderVrrpInstance({ before: check, priority: 120 }) }).plan;
    };
    expect(
      describeVipChanges(planWithTrackingLines(''), planWithTrackingLines('track_script {\nchk\n}\n')),
    ).toEqual(['192.0.2.1 moves from lb2 to lb1, with a short downtime: lb1 has the highest score for VI_1']);
  });

  test('the old node of a moving VIP is not named if the priorities were equal', () => {
    const [line] = describeVipChanges(planTwoNodeCluster({ priorities: [100, 100] }), planTwoNodeCluster());
    expect(line).toBe(
      '192.0.2.50 moves to lb1, with a short downtime if it was on another node: lb1 has the highest score for VI_WEB',
    );
  });
});

test('instances that swap their names are summarized as renamed groups, not as changed priorities', () => {
  const [before, after] = [planTwoNodeCluster(), planTwoNodeCluster({ names: ['VI_API', 'VI_WEB'] })];
  expect(summarizeChanges(before, after, comparePlans(before, after))).toEqual([
    'The group VI_WEB is now called VI_API.',
    'The group VI_API is now called VI_WEB.',
    'The checks stay the same.',
    expect.stringMatching(/^If a node fails/),
  ]);
});
