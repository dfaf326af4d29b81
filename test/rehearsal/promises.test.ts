import { describe, expect, it } from 'vitest';
import type { Plan } from '../../src/plan/plan.ts';
import type { Observation, ObservedEvent } from '../../src/rehearsal/result.ts';
import { parseCompanion } from '../companion/companion-of.ts';
import { judgeInWords, type MadeUpVip, makeUp } from './made-up-observations.ts';
import { deriveLayoutOfNodes, derivePairLayout, writeConfiguration } from './sample-layout.ts';

function planNodes(priorities: readonly number[], before: (priority: number) => string = () => ''): Plan {
  const texts = priorities.map((priority, at) => [
    'abc'[at],
    writeConfiguration(priority, '', before(priority)),
  ]);
  const { layout } = deriveLayoutOfNodes(Object.fromEntries(texts));
  if (!layout) throw new Error('no layout');
  return layout.plan;
}

const planWithCheck = (weight: number): Plan =>
  derivePairLayout(
    'track_script {\n chk\n}',
    `vrrp_script chk {\n script /opt/chk\n interval 2\n weight ${weight}\n}`,
  ).plan;

const pair = derivePairLayout().plan;
const withDevice = derivePairLayout('', '', { quorumDevice: 'judge' }).plan;
const fast = derivePairLayout('', '', { agents: 'fast' }).plan;
const three = planNodes([150, 100, 50]);
const twoInstances = planNodes([150, 100], (priority) =>
  writeConfiguration(priority, 'advert_int 10')
    .replace('VI_1', 'VI_2')
    .replace('51', '52')
    .replace('0.2/', '0.3/'),
);
const second = { address: '10.1.0.3' };

const fail = (plan: Plan, kind: ObservedEvent['kind'], keepalived: Observation, pacemaker: Observation) =>
  judgeInWords(plan, kind, { keepalived, pacemaker });
const repair = (plan: Plan, kind: ObservedEvent['kind'], keepalived: Observation, pacemaker: Observation) =>
  judgeInWords(plan, kind, { keepalived, pacemaker, isRepair: true });
const runScript = (plan: Plan, kind: 'migrate' | 'rollback', vip: Parameters<typeof makeUp>[0]) =>
  judgeInWords(plan, kind, {
    script: { exitCode: 0, messages: [] },
    pacemaker: makeUp({ after: ['a'], ...vip }),
  });

describe('two owners of a VIP', () => {
  const split = makeUp({ after: ['a', 'b'], twoOwnersMs: 65_000 });

  it.each([
    ['a quorum device', withDevice],
    ['three nodes', three],
  ])('fail a rehearsal with %s, although Keepalived has them too', (_, plan) => {
    expect(fail(plan, 'contact', split, split)).toMatch(
      /^worse: .* ended on a and b, although .* protection/,
    );
    expect(fail(plan, 'contact', split, makeUp({ after: ['a'], twoOwnersMs: 60_000 }))).toMatch(
      /^worse: .* two owners for 60 s/,
    );
  });

  it('are announced for the moment in which a node without quorum stops, unless it is fenced', () => {
    const judge = (plan: Plan, twoOwnersMs: number) => fail(plan, 'contact', split, makeUp({ twoOwnersMs }));
    expect(judge(three, 900)).toMatch(/^announced: .* announces 1.2 s/);
    expect(judge(three, 2000)).toMatch(/^worse: .* two owners for 2 s/);
    const fenced: Plan = { ...three, cluster: { ...three.cluster, fencing: 'devices' } };
    expect(judge(fenced, 900)).toMatch(/^worse: .* although the plan has a protection/);
  });

  it('are the same as with Keepalived in a pair without a protection', () => {
    expect(fail(pair, 'contact', split, split)).toBe('same:');
  });

  it('are announced for a moment of a move in the fast profile, but not for 3 s', () => {
    expect(fail(fast, 'leave', makeUp(), makeUp({ twoOwnersMs: 400 }))).toMatch(
      /^announced: .* announces 2 s/,
    );
    expect(fail(fast, 'leave', makeUp(), makeUp({ twoOwnersMs: 3000 }))).toMatch(
      /^worse: .* two owners for 3 s/,
    );
  });

  it('fail the cutover and the rollback', () => {
    expect(runScript(pair, 'migrate', { twoOwnersMs: 10 })).toMatch(/^failed: .* two owners for 10 ms/);
    expect(runScript(pair, 'rollback', { twoOwnersMs: 9000 })).toMatch(/^failed: .* two owners for 9 s/);
  });
});

describe('the time of failed requests', () => {
  it('must be none for a VIP that the event does not concern', () => {
    const [keepalived, pacemaker] = [0, 3000].map((downtimeMs) =>
      makeUp([{ downtimeMs: 3300 }, { ...second, before: ['b'], downtimeMs }]),
    );
    expect(judgeInWords(twoInstances, 'death', { keepalived, pacemaker } as ObservedEvent)).toMatch(
      /^worse: Requests to 10.1.0.3 failed for 3 s/,
    );
  });

  it('is judged for each VIP, so that a faster one does not hide a slower one', () => {
    const keepalived = makeUp([{ downtimeMs: 3300 }, { ...second, downtimeMs: 33_000 }]);
    const pacemaker = makeUp([{ downtimeMs: 20_000 }, { ...second, downtimeMs: 4000 }]);
    expect(fail(twoInstances, 'death', keepalived, pacemaker)).toMatch(
      /^worse: Requests to 10.1.0.2 failed for 20 s/,
    );
  });

  it('is not better if the VIP that loses most is slower, although another one is faster', () => {
    const keepalived = makeUp([{ downtimeMs: 3400 }, { ...second, downtimeMs: 3400 }]);
    const judge = (downtimeMs: number) =>
      fail(twoInstances, 'death', keepalived, makeUp([{ downtimeMs }, { ...second, downtimeMs: 1000 }]));
    expect(judge(3400)).toMatch(/^better/);
    expect(judge(4100)).toMatch(/^same/);
  });

  it('makes Pacemaker worse if the VIP stays on a failed service, although it is down for less time', () => {
    const keepalived = makeUp({ downtimeMs: 600, failedRequestsMs: 2600 });
    const pacemaker = makeUp({ downtimeMs: 200, failedRequestsMs: 10_000 });
    expect(fail(planWithCheck(0), 'check', keepalived, pacemaker)).toMatch(/^worse: Requests .* for 10 s/);
  });

  it('makes Pacemaker better after a check with a weight, even if Keepalived has kept the VIP up', () => {
    const pacemaker = makeUp({ downtimeMs: 200, failedRequestsMs: 2500 });
    expect(fail(planWithCheck(-60), 'check', makeUp({ failedRequestsMs: 5000 }), pacemaker)).toMatch(
      /^better:/,
    );
  });

  it('may include the restart of a service only if that service has failed', () => {
    const checks =
      'vrrp_script chk {\n script /opt/chk\n}\nvrrp_script web {\n script "pidof nginx"\n interval 10\n}';
    const companion = parseCompanion('services: { nginx: { agent: systemd:nginx, follows: VI_1 } }');
    const { plan } = derivePairLayout('track_script {\n chk\n web\n}', checks, { companion });
    const event = {
      keepalived: makeUp({ failedRequestsMs: 1600 }),
      pacemaker: makeUp({ failedRequestsMs: 12_000 }),
    };
    expect(judgeInWords(plan, 'check', event)).toMatch(/^worse:/);
    expect(judgeInWords(plan, 'check', { ...event, failedUnit: 'nginx' })).toMatch(/^announced:/);
  });

  it('is not compared if the check moves the VIP under neither system', () => {
    const stay = (failedRequestsMs: number) => makeUp({ after: ['a'], failedRequestsMs, failsAtEnd: true });
    expect(fail(planWithCheck(-10), 'check', stay(7000), stay(20_000))).toBe('same:');
  });

  it('fails an event if only Pacemaker never serves again', () => {
    expect(fail(pair, 'leave', makeUp(), makeUp({ failsAtEnd: true }))).toMatch(
      /^worse: .* still failed at the end/,
    );
  });

  it('fails an event if the VIP never serves again, even on a node that is as good as the other', () => {
    expect(
      fail(planNodes([150, 100, 100]), 'leave', makeUp(), makeUp({ after: ['c'], failsAtEnd: true })),
    ).toMatch(/^worse: .* still failed at the end/);
  });

  it('has the limit of the check that has failed, and not that of the slowest', () => {
    const checks =
      'vrrp_script chk {\n script /opt/chk\n interval 2\n}\nvrrp_script slow {\n script /opt/slow\n interval 30\n}';
    const { plan } = derivePairLayout('track_script {\n chk\n slow\n}', checks);
    const judge = (failedRequestsMs: number) =>
      judgeInWords(plan, 'check', {
        detectionMs: 2000,
        keepalived: makeUp({ failedRequestsMs: 2600 }),
        pacemaker: makeUp({ failedRequestsMs }),
      });
    expect(judge(3400)).toMatch(/^announced:/);
    expect(judge(10_000)).toMatch(/^worse: .* announces 30.7 s. .* makes 2.7 s for this one/);
  });

  it('fails a script, even if no ping is lost', () => {
    expect(runScript(pair, 'migrate', { failedRequestsMs: 10 })).toMatch(/^failed: Requests/);
  });

  it.each(['migrate', 'rollback'] as const)('has a limit in %s.sh for a VIP of use_vmac', (script) => {
    const { plan } = derivePairLayout('use_vmac');
    expect(runScript(plan, script, { downtimeMs: 200 })).toMatch(/^announced: .* announces 1 s/);
    expect(runScript(plan, script, { downtimeMs: 60_000 })).toMatch(/^failed: .* down for 60 s/);
  });
});

describe('the holder of a VIP', () => {
  const [back, stays] = [makeUp({ before: ['b'], after: ['a'] }), makeUp({ before: ['b'] })];

  it('must be the node with the highest priority', () => {
    expect(fail(three, 'leave', makeUp(), makeUp({ after: ['c'] }))).toMatch(
      /^worse: .* ended on c, and with Keepalived on b/,
    );
  });

  it('may be either of two nodes with one priority', () => {
    expect(fail(planNodes([150, 100, 100]), 'leave', makeUp(), makeUp({ after: ['c'] }))).toMatch(
      /^different:/,
    );
  });

  it('must fail back if and only if Keepalived does', () => {
    expect(repair(pair, 'leave', back, stays)).toMatch(/^worse: .* ended on b/);
    expect(repair(derivePairLayout('nopreempt').plan, 'leave', stays, back)).toMatch(/^worse: .* ended on a/);
  });

  it('must not change if Keepalived does not move the VIP, unless a message announces that', () => {
    const event = { keepalived: makeUp({ after: ['a'] }), pacemaker: makeUp() };
    const announcedHolders = [{ address: '10.1.0.2', holders: ['b'], by: ['message KP304'] }];
    expect(judgeInWords(planWithCheck(-10), 'check', event)).toMatch(/^worse: .* ended on b/);
    expect(judgeInWords(planWithCheck(-10), 'check', { ...event, announcedHolders })).toMatch(
      /^different: .*KP304/,
    );
  });

  it('must not be missing for longer than announced, even if requests have failed as long with Keepalived', () => {
    expect(fail(pair, 'leave', makeUp({ failedRequestsMs: 5000 }), makeUp({ downtimeMs: 5000 }))).toMatch(
      /^worse: .* was down for 5 s/,
    );
  });

  it('must not bounce', () => {
    expect(fail(pair, 'leave', makeUp(), makeUp({ via: ['b', 'a'] }))).toMatch(
      /^worse: .* back and forth: a, b, a, b/,
    );
  });

  it('must not be started by a node whose link returns', () => {
    const stays = { before: ['b'], after: ['b'] };
    const judge = (plan: Plan, vip: MadeUpVip) =>
      repair(plan, 'link', makeUp(stays), makeUp({ ...stays, ...vip }));
    expect(judge(pair, { twoOwnersMs: 600 })).toMatch(/^worse: .* two owners .* announces none/);
    for (const plan of [pair, fast, withDevice])
      expect(judge(plan, { via: ['a'], downtimeMs: 340, twoOwnersMs: 600 })).toMatch(
        /^worse: .* back and forth/,
      );
  });

  it('must not bounce when the nodes lose contact, and must belong to the majority', () => {
    const split = makeUp({ after: ['a', 'b'] });
    expect(fail(withDevice, 'contact', split, makeUp({ via: ['b', 'a'] }))).toMatch(
      /^worse: .* back and forth/,
    );
    expect(fail(three, 'contact', split, makeUp({ after: ['a'] }))).toMatch(/^worse: .* lost the majority/);
    expect(fail(three, 'contact', split, makeUp())).toMatch(/^better/);
    // With nopreempt, the second series can isolate another node than the first.
    const isolateB = (after: string) =>
      fail(three, 'contact', split, { ...makeUp({ before: ['b'], after: [after] }), node: 'b' });
    expect(isolateB('b')).toMatch(/^worse: .* stayed on b, which has lost the majority/);
    expect(isolateB('a')).toMatch(/^better/);
  });

  it('must not change in migrate.sh, and only once in rollback.sh', () => {
    expect(runScript(pair, 'migrate', { after: ['b'] })).toMatch(/^failed: .* moved: a, b/);
    expect(runScript(pair, 'rollback', { after: ['b'] })).toBe('passed:');
    expect(runScript(pair, 'rollback', { via: ['b'] })).toMatch(/^failed: .* moved: a, b, a/);
  });

  it('must have the routes that the MASTER of Keepalived has, and no other node may keep them', () => {
    const routes = ['the route to 203.0.113.0/24'];
    expect(fail(pair, 'leave', makeUp(), makeUp({ missing: routes }))).toMatch(
      /^worse: b holds .* without the route/,
    );
    expect(fail(pair, 'leave', makeUp(), makeUp({ leftOver: routes }))).toMatch(
      /^worse: .* still has the route/,
    );
    expect(fail(pair, 'leave', makeUp({ missing: routes }), makeUp({ missing: routes }))).toBe('same:');
    expect(runScript(pair, 'migrate', { missing: routes })).toMatch(/^failed: .* has lost the route/);
  });
});

describe('the notify states fail an event', () => {
  it.each([
    [
      'MASTER runs on the wrong node',
      ['a FAULT', 'a MASTER'],
      'on a was notified of MASTER, but does not hold',
    ],
    [
      'MASTER runs on two nodes',
      ['a FAULT', 'b MASTER', 'c MASTER'],
      'on c was notified of MASTER, but does not hold',
    ],
    [
      'BACKUP follows MASTER on the holder',
      ['a FAULT', 'b MASTER', 'b BACKUP'],
      'on b holds its VIPs, but was last notified of BACKUP',
    ],
    [
      'no FAULT follows a lost link',
      ['b MASTER'],
      'on a was notified of nothing, and with Keepalived of FAULT',
    ],
    [
      'FAULT runs the script of BACKUP',
      ['a BACKUP', 'b MASTER'],
      'on a was notified of BACKUP, and with Keepalived of FAULT',
    ],
    [
      'a node that is not involved is notified',
      ['a FAULT', 'b MASTER', 'c FAULT'],
      'on c was notified of FAULT, and with Keepalived of nothing',
    ],
  ])('if %s', (_, calls, reason) => {
    expect(fail(three, 'link', makeUp({}, ['a FAULT', 'b MASTER']), makeUp({}, calls))).toContain(
      `worse: VI_1 ${reason}`,
    );
  });

  it('if no MASTER runs for a second instance', () => {
    const [keepalived, pacemaker] = [
      makeUp([{}, second], ['b MASTER', 'b MASTER VI_2']),
      makeUp([{}, second], ['b MASTER']),
    ];
    expect(fail(twoInstances, 'death', keepalived, pacemaker)).toBe(
      'worse: VI_2 on b holds its VIPs, but no MASTER script ran.',
    );
  });

  it('if the holder ends in BACKUP after a split brain', () => {
    const rejoin = (...calls: string[]) =>
      makeUp({ before: ['a', 'b'], after: ['a'] }, ['b BACKUP', ...calls]);
    const { plan } = derivePairLayout('notify_master /opt/master\nnotify_backup /opt/backup');
    expect(repair(plan, 'contact', rejoin(), rejoin('a BACKUP'))).toMatch(
      /^worse: VI_1 on a was notified of BACKUP/,
    );
    expect(repair(plan, 'contact', rejoin(), rejoin('a BACKUP', 'a MASTER'))).toBe('same:');
  });

  it('if a command of two instances ends in BACKUP on the holder of both', () => {
    const move = (last: string) => makeUp([{}, second], ['b MASTER VI_1/VI_2', `b ${last} VI_1/VI_2`]);
    expect(fail(twoInstances, 'death', move('MASTER'), move('BACKUP'))).toMatch(
      /^worse: .* last notified of BACKUP/,
    );
  });

  it('if a rollback moves the VIP, and MASTER runs on the other node', () => {
    const event = { script: { exitCode: 0, messages: [] }, pacemaker: makeUp({}, ['a MASTER']) };
    expect(judgeInWords(pair, 'rollback', event)).toMatch(/^failed: VI_1 on a was notified of MASTER/);
  });

  it("but not if Keepalived's STOP script was killed together with the daemon", () => {
    const judge = (kind: 'leave' | 'link', call: string) =>
      fail(pair, kind, makeUp({}, ['b MASTER']), makeUp({}, [call, 'b MASTER']));
    expect(judge('leave', 'a FAULT/STOP')).toBe('same:');
    expect(judge('leave', 'a FAULT')).toMatch(/^worse: .* with Keepalived of nothing/);
    expect(judge('link', 'a STOP')).toMatch(/^worse: .* with Keepalived of nothing/);
  });

  it('but not if a resource has replaced the script', () => {
    const { notifyCalls, ...keepalived } = makeUp({}, ['a STOP', 'b MASTER']);
    const replaced = notifyCalls.map((call) => ({ ...call, isReplaced: true as const }));
    expect(fail(pair, 'leave', { ...keepalived, notifyCalls: replaced }, makeUp())).toBe('same:');
  });

  it('but not if the node has been fenced', () => {
    const fenced = { ...makeUp({}, ['b MASTER']), poweredOff: ['a'] };
    expect(fail(pair, 'link', makeUp({}, ['a FAULT', 'b MASTER']), fenced)).toBe('same:');
  });
});
