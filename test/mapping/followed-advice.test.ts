// Each test applies the help of a message as it is printed, and translates again.
import { expect, it } from 'vitest';
import { judgePlan } from '../../src/emit/report/gain-and-cost/verdict.ts';
import { createScriptReader } from '../../src/keepalived/scripts/script-reader.ts';
import { translate } from '../../src/pipeline/run-stages.ts';
import { createMemoryTree } from '../memory-tree.ts';
import { buildNodeFiles, configuration, type Setup, trackScript } from '../obstacles/judged-nodes.ts';

/** `edit` changes each file. OWN stands for the address of the node. */
function translatePair(setup: Setup, edit = (text: string) => text) {
  const files = Object.entries(buildNodeFiles({ ...trackScript('/opt/run.sh'), ...setup })).map(
    ([path, text]) => [
      path,
      edit(text).replaceAll('OWN', `192.0.2.${path[2]}`).replace('state MASTER', 'state BACKUP'),
    ],
  );
  const nodes = ['lb1', 'lb2'].map((name) => ({
    name,
    named: true,
    path: name + configuration,
    absoluteIncludes: 'own-tree' as const,
  }));
  const { plan, diagnostics } = translate({
    nodes,
    files: createMemoryTree(Object.fromEntries(files)),
    options: {},
  });
  if (!plan) throw new Error(`no plan: ${JSON.stringify(diagnostics)}`);
  const messages = diagnostics.filter(({ code }) => /KP38[2346]|KP72[56]|KP73[34]/.test(code));
  const { help = '', detail = '' } = messages[0] ?? {};
  return {
    plan,
    help,
    detail,
    codes: messages.map(({ code }) => code),
    risks: judgePlan(plan).risks.map(({ kind }) => kind),
  };
}

const stop = 'systemctl stop keepalived';

it.each([
  ['stop', 'KP382', 'failover-lost'],
  ['restart', 'KP383', 'failover-maybe-lost'],
])('the advice for a %s in notify_down keeps the failover, and ends %s', (verb, code, risk) => {
  const server = `virtual_server 192.0.2.50 80 {\nlb_algo rr\nlb_kind DR\nprotocol TCP
    real_server OWN 80 {\nnotify_down /opt/run.sh\nTCP_CHECK {\nconnect_timeout 3\n}\n}\n}\n`;
  const { codes, help, risks } = translatePair({
    before: server,
    lines: ['nopreempt'],
    script: `date\nsystemctl ${verb} keepalived`,
  });
  expect([codes, risks]).toEqual([[code], expect.arrayContaining([risk])]);
  expect(help).toContain(`Then remove the command that ${verb}s Keepalived`);
  const [, address = '', command = ''] = /as for (\S+): script "(.*)"/.exec(help) ?? [];
  const { before, lines } = trackScript(command.replace(address, 'OWN'));
  const after = translatePair({ before: before + server, lines: ['nopreempt', ...lines], script: 'date' });
  expect([after.codes, after.risks]).toEqual([[], []]);
  expect(after.plan.constraints).toContainEqual(
    expect.objectContaining({ attribute: 'kp_check_web', score: '-INFINITY' }),
  );
});

it.each([
  'drbdadm dstate data | grep -q UpToDate/UpToDate',
  '[ "$(drbdadm cstate data)" != Connected ] && exit 1; exit 0',
  'grep -q cs:Connected /proc/drbd || exit 1; pidof nginx',
])('the check %j prevents a failover, unlike the advised one or one with a weight', (script) => {
  const { codes, help, risks } = translatePair({ script });
  expect([codes, risks]).toEqual([['KP733'], expect.arrayContaining(['failover-broken-today'])]);
  expect(translatePair({ script: help.replace(/.*: /, '') }).codes).toEqual([]);
  expect(translatePair({ script, ...trackScript('/opt/run.sh', -60) }).codes).toEqual([]);
});

it('a test that only guards the stop cannot take the VIPs down, and its removal gives a standby', () => {
  const lines = ['pidof nginx && exit', 'pgrep -x keepalived || exit 0', stop];
  const { help, risks } = translatePair({ script: lines.join('\n') });
  expect(risks).toEqual(['failover-lost']);
  const line = Number(/remove the test .*run.sh:(\d+)/.exec(help)?.[1]);
  expect(translatePair({ script: lines.filter((_, at) => at + 2 !== line).join('\n') }).codes).toEqual([
    'KP725',
  ]);
  expect(translatePair({ script: `pgrep -x keepalived && ${stop}` }).risks).toContain('vips-down');
});

it('in a script that is not understood, a message does not prevent the standby, and another line is named', () => {
  const translateWith = (line: string) =>
    translatePair({ script: `. /opt/unknown\nsay() { echo "web: $*"; }\n${line}\n${stop}` });
  expect(translateWith('say "stopping keepalived"').codes).toEqual(['KP725']);
  expect(translateWith('UNITS="nginx keepalived"').detail).toContain('run.sh:4 names Keepalived');
});

it('Keepalived 1.2 reaches a stop after the timeout, and so does the cluster with the advised one', () => {
  const facts = { keepalived: { configuration, release: '1.2.19' } } as const;
  const setup = { script: `sleep 4; pidof nginx || ${stop}`, facts: [facts, facts] };
  const { help, risks } = translatePair(setup);
  expect(risks).toContain('failover-lost');
  expect(
    translatePair(setup, (text) => text.replace('weight 0', /timeout \d+/.exec(help)?.[0] ?? '')).codes,
  ).toEqual(['KP725']);
});

it.each([
  ['#!/bin/bash\r\n', 'rocky 9', 'KP734'],
  ['\ufeff#!/bin/bash\n', 'debian 12', 'KP734'],
  ['#!/usr/bin/env bash\r\n', 'debian 12', 'KP734'],
  ['', 'debian 12', 'KP734'],
  ['', 'rocky 9', 'KP725'],
])('a script that begins with %j on %s gets %s', (head, distribution, code) => {
  const setup = { script: stop, facts: [{ distribution }, { distribution }] };
  expect(translatePair(setup, (text) => text.replace('#!/bin/bash\n', head)).codes).toEqual([code]);
});

it.each([
  ['true', ['/srv']],
  ['read DIR', ['…', '/srv']],
  ['. /opt/unknown', ['…', '/srv']],
])('after %j, a path with a default value is one of %j', (first, paths) => {
  const { commands } = createScriptReader(() => undefined)([
    'bash',
    '-c',
    `${first}; umount "\${DIR:-/srv}"`,
  ]);
  expect(commands.flatMap(({ words }) => (words[0] === 'umount' ? words[1] : []))).toEqual(paths);
});
