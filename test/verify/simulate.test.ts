import { expect, test } from 'vitest';
import type { ClusterEvent } from '../../src/keepalived/election.ts';
import { simulate } from '../../src/verify/simulate.ts';
import { getCachedTranslation, subjects } from '../laws/subjects.ts';
import { translateNodes } from '../memory-tree.ts';
import { renderVrrpPair } from '../vrrp-instance.ts';
import { toVerificationSubject } from './play.ts';

/**
 * Simulates events on a fixture. Returns, for each event, the sentences that describe what Keepalived and Pacemaker do
 * with the first resource group.
 */
function describeSimulatedEvents(fixture: string, events: readonly ClusterEvent[]): (string | undefined)[][] {
  const found = subjects.find(({ name }) => name === fixture);
  const subject = found && toVerificationSubject(getCachedTranslation(found));
  if (!subject) throw new Error(`no plan of ${fixture}`);
  return simulate(subject, events)
    .slice(1)
    .map(({ event, groups: [group] }) => [
      event,
      group?.keepalived.sentence,
      group?.pacemaker.sentence,
      ...(group?.announcedBy ?? []),
    ]);
}

const haproxy = { kind: 'script', name: 'chk_haproxy' } as const;
const eth0 = { kind: 'interface', name: 'eth0' } as const;

test('the simulation says for each event what Keepalived and Pacemaker do, how fast and why', () => {
  const events: readonly ClusterEvent[] = [
    { kind: 'fails', node: 'lb1', object: haproxy },
    { kind: 'dies', node: 'lb2' },
    { kind: 'fails', node: 'lb1', object: eth0 },
    { kind: 'returns', node: 'lb2' },
  ];
  expect(describeSimulatedEvents('start/haproxy-pair', events)).toMatchInlineSnapshot(`
    [
      [
        "chk_haproxy fails on lb1",
        "moves the VIPs to lb2 within 7.6 s: lb2 has 100, lb1 has 150 − 60 = 90",
        "moves the VIPs to lb2 in about 4.5 s: lb2 has 1100, lb1 has 1150 − 60 = 1090",
      ],
      [
        "lb2 fails",
        "moves the VIPs to lb1 within 3.6 s: lb1 has 150 − 60 = 90, lb2 is down",
        "moves the VIPs to lb1 in about 3.3 s: lb1 has 1150 − 60 = 1090, lb2 is down",
      ],
      [
        "eth0 of lb1 goes down",
        "stops the VIPs at once: lb1 is in FAULT, lb2 is down",
        "stops the VIPs in about 3.5 s: lb1 cannot run the VIPs, lb2 is down",
      ],
      [
        "lb2 returns",
        "starts the VIPs on lb2 within 3.6 s: lb2 has 100, lb1 is in FAULT",
        "starts the VIPs on lb2 when its checks have reported: lb2 has 1100, lb1 cannot run the VIPs",
      ],
    ]
  `);
});

test('the simulation reports a weight that is too small for a failover only if the check fails on the active node', () => {
  const check = 'vrrp_script chk {\nscript /bin/chk\nweight -5\n}\n';
  const subject = toVerificationSubject(
    translateNodes(renderVrrpPair({ before: check, lines: 'track_script {\nchk\n}' })),
  );
  const object = { kind: 'script', name: 'chk' } as const;
  const countProblemsWhenCheckFails = (node: string) =>
    subject && simulate(subject, [{ kind: 'fails', node, object }]).map(({ faults }) => faults.length);
  expect([countProblemsWhenCheckFails('lb1'), countProblemsWhenCheckFails('lb2')]).toEqual([
    [0, 1],
    [0, 0],
  ]);
});
