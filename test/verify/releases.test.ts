import { expect, it } from 'vitest';
import type { Release } from '../../grammar/source/release.ts';
import type { Scenario } from '../../src/verify/scenarios.ts';
import { translateNodes } from '../memory-tree.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';
import { describeUnannouncedDifferences, toVerificationSubject, verifyWithModel } from './play.ts';

const check = 'vrrp_script chk {\nscript "/usr/bin/chk"\nweight -60\n}\n';
const tracks = 'track_script {\nchk\n}';
const renderInstanceWithTrackScript = (priority: number, lines: string) =>
  renderVrrpInstance({ before: check, priority, lines: [lines, tracks], addresses: ['192.0.2.10/24'] });

async function verifyScenarioForRelease(
  lb1: string,
  lb2: string,
  scenario: Scenario,
  keepalived: Release = '1.3.9',
) {
  const subject = toVerificationSubject(translateNodes({ lb1, lb2 }, { keepalived }));
  if (!subject) throw new Error('no plan');
  const report = await verifyWithModel(subject, [scenario]);
  expect(describeUnannouncedDifferences(report)).toBe('');
  return { scores: subject.plan.instances[0]?.nodes.map(({ score }) => score), report };
}

const failAndReturnScenario: Scenario = [
  { kind: 'dies', node: 'lb1' },
  { kind: 'returns', node: 'lb1' },
];
const linkFails: Scenario = [{ kind: 'fails', node: 'lb2', object: { kind: 'interface', name: 'eth0' } }];

// This was observed with real Keepalived 1.3.9 and 1.4.5. lb2 kept the VIP when a track script on lb1 failed and
// recovered. lb1 took the VIP back after a restart.
it('up to Keepalived 1.4, a node with nopreempt and state MASTER takes the VIP back after a restart (KP314)', async () => {
  const { report } = await verifyScenarioForRelease(
    renderInstanceWithTrackScript(150, 'state MASTER\nnopreempt'),
    renderInstanceWithTrackScript(100, 'nopreempt'),
    failAndReturnScenario,
  );
  expect(report.differences.flatMap(({ codes }) => codes)).toEqual(['KP314']);
});

// With this configuration, the real Keepalived 1.3.9 on lb2 logged `Changing effective priority from 100 to 160`.
it("up to Keepalived 1.4, a weight on the instance's own interface applies, and a lost link still causes FAULT", async () => {
  const trackOwnInterface = 'track_interface {\neth0 weight 60\n}';
  const { scores, report } = await verifyScenarioForRelease(
    renderInstanceWithTrackScript(150, ''),
    renderInstanceWithTrackScript(100, trackOwnInterface),
    linkFails,
  );
  expect(scores).toEqual([150, 160]);
  expect(report.differences).toEqual([]);
});

// The real Keepalived 1.4.5 applied both weights (-20 and -30), and lowered the priority from 150 to 100.
it('up to Keepalived 1.4, the weights of a script that is tracked twice add up', async () => {
  const twice = renderInstanceWithTrackScript(150, '').replace(
    '\nchk\n}',
    '\nchk weight -20\nchk weight -30\n}',
  );
  const { report } = await verifyScenarioForRelease(twice, renderInstanceWithTrackScript(110, ''), [
    { kind: 'fails', node: 'lb1', object: { kind: 'script', name: 'chk' } },
  ]);
  expect(report.differences).toEqual([]);
});

it('from Keepalived 2.3.3 on, nodes with different VIP lists elect one MASTER', async () => {
  const other = renderInstanceWithTrackScript(100, '').replace(
    '192.0.2.10/24',
    '192.0.2.10/24\n192.0.2.11/24',
  );
  const listWarningCodesForRelease = async (release: Release) => {
    const { report } = await verifyScenarioForRelease(
      renderInstanceWithTrackScript(150, ''),
      other,
      failAndReturnScenario,
      release,
    );
    return report.differences.flatMap((difference) => difference.codes);
  };
  expect(await listWarningCodesForRelease('2.3.2')).toEqual(['KP204']);
  expect(await listWarningCodesForRelease('2.3.3')).toEqual([]);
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
  'for two address owners in Keepalived %s with state %s, where lb1 sends from 192.0.2.%i, verify reports %j',
  async (release, state, host, codes) => {
    const renderAddressOwnerConfig = (last: number) =>
      renderInstanceWithTrackScript(255, `state ${state}\nmcast_src_ip 192.0.2.${last}`).replace(
        'track_script {\nchk\n}\n',
        '',
      );
    const { report } = await verifyScenarioForRelease(
      renderAddressOwnerConfig(host),
      renderAddressOwnerConfig(2),
      failAndReturnScenario,
      release,
    );
    expect(report.differences.flatMap((difference) => difference.codes)).toEqual(codes);
  },
);
