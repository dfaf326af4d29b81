import { expect, it } from 'vitest';
import type { Release } from '../../grammar/source/release.ts';
import type { Scenario } from '../../src/verify/scenarios.ts';
import { translateNodes } from '../memory-tree.ts';
import { vrrpInstance } from '../vrrp-instance.ts';
import { describeUnannouncedDifferences, subjectOf, verifyWithModel } from './play.ts';

const check = 'vrrp_script chk {\nscript "/usr/bin/chk"\nweight -60\n}\n';
const tracks = 'track_script {\nchk\n}';
const instance = (priority: number, lines: string) =>
  vrrpInstance({ before: check, priority, lines: [lines, tracks], addresses: ['192.0.2.10/24'] });

async function played(lb1: string, lb2: string, scenario: Scenario, keepalived: Release = '1.3.9') {
  const subject = subjectOf(translateNodes({ lb1, lb2 }, { keepalived }));
  if (!subject) throw new Error('no plan');
  const report = await verifyWithModel(subject, [scenario]);
  expect(describeUnannouncedDifferences(report)).toBe('');
  return { scores: subject.plan.instances[0]?.nodes.map(({ score }) => score), report };
}

const returns: Scenario = [
  { kind: 'dies', node: 'lb1' },
  { kind: 'returns', node: 'lb1' },
];
const linkFails: Scenario = [{ kind: 'fails', node: 'lb2', object: { kind: 'interface', name: 'eth0' } }];

// This was observed with real Keepalived 1.3.9 and 1.4.5. lb2 kept the VIP when a track script on lb1 failed and
// recovered. lb1 took the VIP back after a restart.
it('up to 1.4 a node with nopreempt and state MASTER takes the addresses back after a start only', async () => {
  const { report } = await played(
    instance(150, 'state MASTER\nnopreempt'),
    instance(100, 'nopreempt'),
    returns,
  );
  expect(report.differences.flatMap(({ codes }) => codes)).toEqual(['KP314']);
});

// With this configuration, the real Keepalived 1.3.9 on lb2 logged `Changing effective priority from 100 to 160`.
it('up to 1.4 a weight of the own interface counts next to its link', async () => {
  const own = 'track_interface {\neth0 weight 60\n}';
  const { scores, report } = await played(instance(150, ''), instance(100, own), linkFails);
  expect(scores).toEqual([150, 160]);
  expect(report.differences).toEqual([]);
});

// The real Keepalived 1.4.5 applied both weights (-20 and -30), and lowered the priority from 150 to 100.
it('up to 1.4 the weights of a check that is tracked twice add up', async () => {
  const twice = instance(150, '').replace('\nchk\n}', '\nchk weight -20\nchk weight -30\n}');
  const { report } = await played(twice, instance(110, ''), [
    { kind: 'fails', node: 'lb1', object: { kind: 'script', name: 'chk' } },
  ]);
  expect(report.differences).toEqual([]);
});

it('from 2.3.3 on nodes with different lists of addresses elect one master', async () => {
  const other = instance(100, '').replace('192.0.2.10/24', '192.0.2.10/24\n192.0.2.11/24');
  const codes = async (release: Release) => {
    const { report } = await played(instance(150, ''), other, returns, release);
    return report.differences.flatMap((difference) => difference.codes);
  };
  expect(await codes('2.3.2')).toEqual(['KP204']);
  expect(await codes('2.3.3')).toEqual([]);
});

// This was observed with two real Keepalived 2.2.7 daemons that both had priority 255. With `state MASTER` on both
// nodes, lb1 took the VIP back when it returned. With `state BACKUP`, it did not.
it.each([
  ['2.2.7', 'MASTER', 1, ['KP205']],
  ['2.2.7', 'BACKUP', 1, []],
  ['2.3.3', 'MASTER', 1, []],
  ['2.3.3', 'MASTER', 3, ['KP205']],
  ['1.4.5', 'MASTER', 3, ['KP205']],
] as const)(
  'of two address owners in %s with state %s lb1, from .%i, takes the address back: %j',
  async (release, state, host, codes) => {
    const owner = (last: number) =>
      instance(255, `state ${state}\nmcast_src_ip 192.0.2.${last}`).replace('track_script {\nchk\n}\n', '');
    const { report } = await played(owner(host), owner(2), returns, release);
    expect(report.differences.flatMap((difference) => difference.codes)).toEqual(codes);
  },
);
