import { describe, expect, it } from 'vitest';
import { failsRehearsal, judgeEvent } from '../../src/rehearsal/judge.ts';
import { renderRehearsalAsMarkdown, renderRehearsalAsText } from '../../src/rehearsal/render-table.ts';
import { renderRehearsalAsHtml } from '../../src/rehearsal/render-timeline.ts';
import { isDown, type Observation, type ObservedEvent, rehearsalFormat } from '../../src/rehearsal/result.ts';
import { shortenLine, summariseScriptRun } from '../../src/rehearsal/script-output.ts';
import { derivePairLayout } from './sample-layout.ts';

const { plan } = derivePairLayout();

/** Returns an observation of one VIP that was on `a`. Each call is a node and a state, 100 ms after the one before. */
function observe({
  downtimeMs = 0,
  twoOwnersMs = 0,
  after = ['b'],
  calls = [] as string[],
} = {}): Observation {
  const phases = [
    { atMs: 0, holders: [], answersPing: false },
    { atMs: downtimeMs, holders: after, answersPing: true },
  ];
  return {
    node: 'a',
    durationMs: 10_000,
    downtimeMs,
    twoOwnersMs,
    vips: [{ address: '10.1.0.2', before: ['a'], after, isPinged: true, phases, downtimeMs, twoOwnersMs }],
    notifyCalls: calls.map((call, at) => {
      const [node = '', state = ''] = call.split(' ');
      return { atMs: 100 * at, node, owner: 'VI_1', state };
    }),
  };
}

const judge = (kind: ObservedEvent['kind'], more: Partial<ObservedEvent>) =>
  judgeEvent({ kind, title: 'It <happens> | now', isRepair: false, ...more }, plan);

describe('in a rehearsal where the active node leaves, Pacemaker', () => {
  const keepalived = observe({ downtimeMs: 600, calls: ['a STOP', 'b MASTER'] });
  const calls = ['a STOP', 'b MASTER'];

  it.each([
    ['better', 'its downtime is shorter', { downtimeMs: 200, calls }],
    ['same', 'its downtime is about the same', { downtimeMs: 650, calls }],
    ['worse', 'its downtime is far above the estimate', { downtimeMs: 2000, calls }],
    ['worse', 'the VIP ends on no node', { after: [], calls }],
    ['worse', 'the VIP stays on the node that leaves', { after: ['a'] }],
    ['worse', 'two nodes hold the VIP for a time', { twoOwnersMs: 500, calls }],
    ['worse', 'no MASTER script runs', { calls: ['a STOP'] }],
    ['worse', 'the old node runs no script', { calls: ['b MASTER'] }],
    ['worse', 'MASTER runs before STOP', { calls: ['b MASTER', 'a STOP'] }],
  ])('is rated "%s" if %s', (verdict, _, pacemaker) => {
    expect(judge('leave', { keepalived, pacemaker: observe(pacemaker) }).verdict).toBe(verdict);
  });

  it('does not fail for a short downtime at failback, because MIGRATION.md announces it', () => {
    const event = judge('leave', {
      isRepair: true,
      keepalived: observe(),
      pacemaker: observe({ downtimeMs: 250 }),
    });
    expect([event.verdict, failsRehearsal(event)]).toEqual(['announced', false]);
  });
});

it('when the nodes lose contact, Pacemaker is rated "better" if only Keepalived has a split brain', () => {
  const event = judge('contact', {
    keepalived: observe({ after: ['a', 'b'], twoOwnersMs: 5000 }),
    pacemaker: observe({ after: ['a'] }),
  });
  expect(event.verdict).toBe('better');
});

it.each([
  ['passed', 'no ping is lost', 0, {}],
  ['failed', 'one ping is lost', 0, { downtimeMs: 10 }],
  ['failed', 'a notify script runs although no VIP moves', 0, { calls: ['a MASTER'] }],
  ['failed', 'the script exits with 1', 1, {}],
  ['failed', 'the VIP ends on two nodes', 0, { after: ['a', 'b'] }],
])('a rehearsal rates migrate.sh as "%s" if %s', (verdict, _, exitCode, observed) => {
  const pacemaker = observe({ after: ['a'], ...observed });
  expect(judge('migrate', { script: { exitCode, messages: [] }, pacemaker }).verdict).toBe(verdict);
});

it.each([
  ['passed', 'the standby node', 'b BACKUP'],
  ['failed', 'the active node', 'a BACKUP'],
])('a rehearsal rates rollback.sh as "%s" if it runs notify_backup on %s', (verdict, _, call) => {
  const pacemaker = observe({ after: ['a'], calls: [call] });
  expect(judge('rollback', { script: { exitCode: 0, messages: [] }, pacemaker }).verdict).toBe(verdict);
});

describe('the result of a failed rehearsal', () => {
  const rehearsal = {
    format: rehearsalFormat,
    passed: false,
    planId: plan.planId,
    nodes: ['a', 'b'],
    software: { Debian: '12' },
    events: [
      judge('leave', { keepalived: observe({ downtimeMs: 600 }), pacemaker: observe({ downtimeMs: 2000 }) }),
    ],
    notRehearsed: ['Your \u001b[2Jscripts.\0\uffff'],
    editedFiles: ['migrate.sh'],
  } as const;

  it('shows Keepalived and Pacemaker in its table, and names the failed event in its last line', () => {
    const text = renderRehearsalAsText(rehearsal);
    expect(text).toMatch(
      /Keepalived +a → b +0\.6 s +0\.6 s +none +-\n +Pacemaker +a → b +2 s +2 s +none +- +WORSE/,
    );
    expect(text).toMatch(/The rehearsal failed: It <happens> \| now\.\n$/);
  });

  it('says that a script was edited', () => {
    expect(renderRehearsalAsText(rehearsal)).toMatch(/^Rehearsal of .* edited .*: migrate\.sh\.$/m);
  });

  it('explains its verdicts and colours in HTML, and has no label in a phase that is too narrow for one', () => {
    const html = renderRehearsalAsHtml(rehearsal);
    expect(html).toContain('<dt>announced</dt>');
    expect(html).toContain('<span class="node1">answered by b</span>');
    expect([...html.matchAll(/class="down" style[^>]*>(\w*)</g)].map(([, label]) => label)).toEqual([
      '',
      'down',
    ]);
  });

  it('escapes text from the configuration in the terminal, Markdown and HTML formats', () => {
    expect(renderRehearsalAsText(rehearsal)).not.toContain('\u001b');
    expect(renderRehearsalAsMarkdown(rehearsal)).not.toMatch(/<happens>| \| now/);
    expect(renderRehearsalAsHtml(rehearsal)).not.toContain('<happens>');
  });

  it('draws the downtime of both systems on one time axis', () => {
    const widths = [
      ...renderRehearsalAsHtml(rehearsal).matchAll(/class="down" style="left:0.00%;width:([\d.]+)%/g),
    ];
    expect(widths.map(([, width]) => width)).toEqual(['6.00', '20.00']);
  });
});

it('a VIP that answers ARP but no ping is down, unless it never answers pings', () => {
  const phase = { atMs: 0, holders: ['a'], answersPing: false };
  expect([isDown(phase, true), isDown(phase, false)]).toEqual([true, false]);
});

describe('the output of a script', () => {
  it('gives the first reason why the rehearsal has failed', () => {
    const script = summariseScriptRun(
      1,
      'Warning: slow\n!! lb2: /opt/check is missing\nNothing was changed.\n',
    );
    expect(judge('migrate', { script }).problems).toEqual([
      'lb2: /opt/check is missing. The script exited with 1.',
    ]);
  });

  it('is cut between two words in the progress', () => {
    expect(shortenLine('Cut over to Pacemaker', 14)).toBe('Cut over to …');
  });
});
