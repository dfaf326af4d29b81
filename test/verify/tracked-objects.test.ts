import { describe, expect, it } from 'vitest';
import {
  after,
  type ClusterEvent,
  type TrackedKind,
  usualConditions,
} from '../../src/keepalived/election.ts';
import { listMasterNodes, settle } from '../../src/keepalived/run-election.ts';
import type { VerificationSubject } from '../../src/plan/pacemaker-state.ts';
import { listNodeAttributesSetByChecks } from '../../src/plan/placement-model.ts';
import type { Constraint } from '../../src/plan/plan.ts';
import { describeScenario } from '../../src/verify/report.ts';
import { chooseFailureScenarios } from '../../src/verify/scenarios.ts';
import { planNodes, translateNodes } from '../memory-tree.ts';
import { renderVrrpInstance, renderVrrpPair } from '../vrrp-instance.ts';
import { toVerificationSubject, verifyWithModel } from './play.ts';

const definitions = `
track_file drain {
    file /var/lib/drain
}
vrrp_track_process web {
    process nginx
    weight -60
}
bfd_instance path {
    neighbor_ip 192.0.2.9
}
bfd_instance broken {
}`;

const entries = {
  file: 'track_file {\n        drain\n    }',
  process: 'track_process {\n        web\n    }',
  bfd: 'track_bfd {\n        path\n    }',
  broken: 'track_bfd {\n        broken\n    }',
};

/**
 * Translates a two-node cluster. `lines`, such as a track_file block, are added only to the node with the higher
 * priority.
 */
const translatePairWithTracking = (lines: string, group = '') => {
  const before = `${definitions}\n`;
  const n1 = renderVrrpInstance({ before, priority: 150, lines });
  return translateNodes({ n1: n1 + group, n2: renderVrrpInstance({ before, priority: 100 }) + group });
};

const createEventTarget = (kind: TrackedKind, name: string) => ({ node: 'n1', object: { kind, name } });
const createTrackFileWriteEvent = (value: number): ClusterEvent => ({
  kind: 'writes',
  ...createEventTarget('file', 'drain'),
  value,
});
const webEnds: ClusterEvent = { kind: 'fails', ...createEventTarget('process', 'web') };
const pathBreaks: ClusterEvent = { kind: 'fails', ...createEventTarget('bfd', 'path') };

function getActiveNodeAfterEvents(lines: string, ...events: readonly ClusterEvent[]): string {
  const [election] = translatePairWithTracking(lines).elections ?? [];
  if (!election) throw new Error('no election');
  return settle(election, events.reduce(after, usualConditions), [])
    .map(({ masters }) => listMasterNodes(election, masters).join('+'))
    .join(' or ');
}

describe('the model of the Keepalived election', () => {
  it('adds the value of a track_file times its weight to the priority, and enters FAULT at -254', () => {
    expect(getActiveNodeAfterEvents(entries.file)).toBe('n1');
    expect(getActiveNodeAfterEvents(entries.file, createTrackFileWriteEvent(-49))).toBe('n1');
    expect(getActiveNodeAfterEvents(entries.file, createTrackFileWriteEvent(-51))).toBe('n2');
    expect(
      getActiveNodeAfterEvents(entries.file.replace('drain', 'drain weight 0'), createTrackFileWriteEvent(1)),
    ).toBe('n2');
    expect(
      getActiveNodeAfterEvents(entries.file, createTrackFileWriteEvent(-254), { kind: 'dies', node: 'n2' }),
    ).toBe('');
  });

  it('applies the weight of a vrrp_track_process definition', () => {
    expect(getActiveNodeAfterEvents(entries.process)).toBe('n1');
    expect(getActiveNodeAfterEvents(entries.process, webEnds)).toBe('n2');
    expect(getActiveNodeAfterEvents(entries.process, webEnds, { kind: 'dies', node: 'n2' })).toBe('n1');
  });

  it('fails over if a BFD session goes down or can never come up', () => {
    expect(getActiveNodeAfterEvents(entries.bfd)).toBe('n1');
    expect(getActiveNodeAfterEvents(entries.bfd, pathBreaks)).toBe('n2');
    expect(getActiveNodeAfterEvents(entries.broken)).toBe('n2');
  });

  it('includes a process that the sync group tracks', () => {
    const group = `vrrp_sync_group G {\n    group {\n        VI_1\n    }\n    ${entries.process}\n}`;
    const [election] = translatePairWithTracking('', group).elections ?? [];
    expect(election?.contenders[0]?.syncGroup?.tracked).toMatchObject([
      { kind: 'process', name: 'web', weight: -60 },
    ]);
  });
});

describe('the failure scenarios of verify', () => {
  const { elections = [] } = translatePairWithTracking(Object.values(entries).slice(0, 3).join('\n    '));

  it('include readable events for tracked files, processes and BFD sessions', () => {
    const told = chooseFailureScenarios(elections, { count: 0, seed: 1 }).scenarios.map(describeScenario);
    expect(told).toEqual(
      expect.arrayContaining([
        'file drain on n1 contains 20, then file drain on n1 contains 0',
        'process web on n1 goes down, then process web on n1 comes up',
        'BFD session path on n1 goes down, then BFD session path on n1 comes up',
      ]),
    );
  });

  it('include all pairs of events without a limit, and all single events even with a limit', () => {
    const all = chooseFailureScenarios(elections, { count: 0, seed: 1 });
    const few = chooseFailureScenarios(elections, { count: 40, most: 40, seed: 1 });
    expect(all.pairsLeftOut).toBe(0);
    expect(few.scenarios).toHaveLength(40);
    expect(few.pairsLeftOut).toBeGreaterThan(0);
    const single = all.scenarios.filter((scenario) => scenario.length === 2);
    expect(few.scenarios).toEqual(expect.arrayContaining(single));
    expect(chooseFailureScenarios(elections, { count: 1, most: 1, seed: 1 }).scenarios).toHaveLength(
      single.length,
    );
  });
});

describe('the Pacemaker model places the VIPs as Keepalived does', () => {
  it.each([
    ['a file', entries.file],
    ['a file with weight 0', entries.file.replace('drain', 'drain weight 0')],
    ['a file with weight 0 reverse', entries.file.replace('drain', 'drain weight 0 reverse')],
    ['a file with weight 3 reverse', entries.file.replace('drain', 'drain weight 3 reverse')],
    ['a process', entries.process],
    ['a process with weight 0 reverse', entries.process.replace('web', 'web weight 0 reverse')],
    ['a BFD session', entries.bfd],
    ['a BFD session with a weight', entries.bfd.replace('path', 'path weight -60')],
    ['a BFD session that never comes up', entries.broken],
    [
      'a BFD session that never comes up, with a negative weight',
      entries.broken.replace('broken', 'broken weight -60'),
    ],
    [
      'a BFD session that never comes up, with a positive weight',
      entries.broken.replace('broken', 'broken weight 60'),
    ],
    ['a file, a process and a BFD session', Object.values(entries).slice(0, 3).join('\n    ')],
  ])('if a node tracks %s', async (_kind, lines) => {
    const subject = toVerificationSubject(translatePairWithTracking(lines));
    if (!subject) throw new Error('no plan');
    const { scenarios } = chooseFailureScenarios(subject.elections, { count: 40, most: 60, seed: 1 });
    const report = await verifyWithModel(subject, scenarios);
    expect(report.compared).toBeGreaterThan(4);
    expect(report.differences.map(({ sentence }) => sentence)).toEqual([]);
  });

  it('if a sync group member tracks a process and a file, with and without sync_group_tracking_weight', async () => {
    const renderSyncGroup = (weights: string) =>
      `vrrp_sync_group G {\n    group {\n        VI_1\n    }\n${weights}    ${entries.bfd}\n}`;
    for (const weights of ['', '    sync_group_tracking_weight\n']) {
      const lines = `${entries.process}\n    ${entries.file}`;
      const subject = toVerificationSubject(translatePairWithTracking(lines, renderSyncGroup(weights)));
      if (!subject) throw new Error('no plan');
      const { scenarios } = chooseFailureScenarios(subject.elections, { count: 40, most: 60, seed: 1 });
      expect((await verifyWithModel(subject, scenarios)).differences.map(({ sentence }) => sentence)).toEqual(
        [],
      );
    }
  });

  it.each([
    ['the interface of another member', '', 'track_interface {\n eth0 weight 15\n }'],
    [
      'a script that has weight 0 in a later member',
      'track_script {\n chk weight 0\n }',
      'track_script {\n chk weight 15\n }',
    ],
    [
      'a script that has weight 0 in an earlier member',
      'track_script {\n chk weight 15\n }',
      'track_script {\n chk weight 0\n }',
    ],
  ])('if a sync group member gives a weight to %s', async (_what, first, second) => {
    const renderNodeConfig = (priority: number) =>
      `vrrp_script chk {\n script /bin/true\n}\nvrrp_sync_group G {\n group {\n VI_1\n VI_2\n }\n sync_group_tracking_weight\n}\n` +
      renderVrrpInstance({ id: 1, interface: 'eth0', priority, lines: first }) +
      renderVrrpInstance({ id: 2, interface: 'eth1', priority, lines: second });
    const translation = translateNodes({ n1: renderNodeConfig(110), n2: renderNodeConfig(100) });
    expect(translation.diagnostics.filter(({ code }) => code === 'KP421')).toEqual([]);
    const subject = toVerificationSubject(translation);
    if (!subject) throw new Error('no plan');
    const { scenarios } = chooseFailureScenarios(subject.elections, { count: 40, most: 60, seed: 1 });
    const report = await verifyWithModel(subject, scenarios);
    expect(report.differences.map(({ sentence }) => sentence)).toEqual([]);
  });
});

it('verify tells apart tracked files and scripts that all come from one $PARAMETER on the same line', async () => {
  const renderConfigAsOneMacro = (priority: number, tracking: string) =>
    `$ALL= \\\n${[
      'track_file level_1 {\n file /run/1\n weight 10\n}',
      'track_file level_2 {\n file /run/2\n weight -10\n}',
      'vrrp_script chk {\n script /bin/true\n weight -60\n}',
      renderVrrpInstance({ priority, lines: tracking }).trimEnd(),
    ]
      .join('\n')
      .replaceAll('\n', ' \\\n')}\n$ALL\n`;
  const all = 'track_file {\n level_1\n level_2\n }\n track_script {\n chk\n }';
  const subject = toVerificationSubject(
    translateNodes({ n1: renderConfigAsOneMacro(150, all), n2: renderConfigAsOneMacro(100, '') }),
  );
  if (!subject) throw new Error('no plan');
  const { scenarios } = chooseFailureScenarios(subject.elections, { count: 40, most: 60, seed: 1 });
  const report = await verifyWithModel(subject, scenarios);
  expect(report.compared).toBeGreaterThan(100);
  expect(report.differences.map(({ sentence }) => sentence)).toEqual([]);
});

describe('a node that has just started', () => {
  const translateTwoNodes = (best: string, other: string) => {
    const before = 'vrrp_script chk {\n script /bin/true\n}\n';
    const n1 = renderVrrpInstance({ before, priority: 150, lines: best });
    const n2 = renderVrrpInstance({ before, priority: 100, lines: other });
    const subject = toVerificationSubject(translateNodes({ n1, n2 }));
    if (!subject) throw new Error('no plan');
    return subject;
  };
  const tracking = 'track_script {\n chk\n }';
  const listUnreportedNodePenalties = (subject: VerificationSubject) =>
    subject.plan.constraints.flatMap((constraint) =>
      constraint.kind === 'unreported' ? [[constraint.node, constraint.score, constraint.attributes]] : [],
    );
  const verifyWithChangedConstraints = async (
    subject: VerificationSubject,
    change: (constraint: Constraint) => Constraint[],
  ) => {
    const plan = { ...subject.plan, constraints: subject.plan.constraints.flatMap(change) };
    const { scenarios } = chooseFailureScenarios(subject.elections, { count: 0, seed: 1 });
    return (await verifyWithModel(subject, scenarios, plan)).differences.map(({ sentence }) => sentence);
  };

  it('has a score penalty until its own checks have reported, but not for checks of other nodes', () => {
    const [check, link] = ['kp_check_chk', 'ethmonitor_eth0'];
    expect(listUnreportedNodePenalties(translateTwoNodes(tracking, tracking))).toEqual([
      [undefined, -51, [link, check]],
    ]);
    expect(listUnreportedNodePenalties(translateTwoNodes(tracking, ''))).toEqual([
      ['n1', -51, [link, check]],
      ['n2', -51, [link]],
    ]);
    expect(
      listUnreportedNodePenalties(translateTwoNodes('dont_track_primary', 'dont_track_primary')),
    ).toEqual([]);
  });

  it('does not take the VIPs from another node before its checks have reported, and verify notices if it does', async () => {
    const subject = translateTwoNodes(tracking, tracking);
    expect(await verifyWithChangedConstraints(subject, (constraint) => [constraint])).toEqual([]);
    expect(
      await verifyWithChangedConstraints(subject, (constraint) =>
        constraint.kind === 'unreported' ? [] : [constraint],
      ),
    ).toEqual([
      expect.stringMatching(/n1 returns, until its checks have reported: .* keeps .* n2, .* moves .* to n1/),
    ]);
  });

  it('starts VIPs that run nowhere without waiting for its checks, and verify notices if it does not', async () => {
    const subject = translateTwoNodes(tracking, tracking);
    expect(
      await verifyWithChangedConstraints(subject, (constraint) => [
        constraint.kind === 'unreported' ? { ...constraint, score: -1000 } : constraint,
      ]),
    ).toContain(
      'At the start, until its checks have reported: Keepalived starts the VIPs on n1, Pacemaker runs the VIPs on no node (VI_1)',
    );
  });
});

it('each ping check of a ~SEQ line is paired with its own attribute', () => {
  const before =
    '$CHECK= \\\nvrrp_script gate${n} { \\\nscript "/bin/ping -c 1 192.0.2.10${n}" \\\n}\n~SEQ(n, 1, 2) $CHECK\n';
  const lines = 'track_script {\ngate1\ngate2\n}';
  const { plan, elections = [] } = planNodes(renderVrrpPair({ before, lines }), { manageServices: true });
  expect(
    listNodeAttributesSetByChecks(plan, elections).map(({ attribute, object }) => [attribute, object?.name]),
  ).toEqual([
    ['kp_check_gate1_script', 'gate1'],
    ['kp_check_gate2_script', 'gate2'],
    ['ethmonitor_eth0', 'eth0'],
  ]);
});
