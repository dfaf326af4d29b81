import { describe, expect, it } from 'vitest';
import type { ClusterEvent } from '../../src/keepalived/election.ts';
import type { VerificationSubject } from '../../src/plan/pacemaker-state.ts';
import type { TranslateOptions } from '../../src/plan/translate-options.ts';
import { chooseFailureScenarios } from '../../src/verify/scenarios.ts';
import { simulate } from '../../src/verify/simulate.ts';
import { listVariants } from '../all-inputs.ts';
import { parseCompanion } from '../companion/companion-of.ts';
import { fixtureSubjects, getCachedTranslation } from '../laws/subjects.ts';
import { planNodes } from '../memory-tree.ts';
import { requireTool } from '../require-tool.ts';
import { renderVrrpInstance, renderVrrpPair } from '../vrrp-instance.ts';
import { describeUnannouncedDifferences, toVerificationSubject, verifyWithCrmSimulate } from './play.ts';

const fixture = fixtureSubjects.find(({ name }) => name === 'pairs/managed-services');
const subject = fixture && toVerificationSubject(getCachedTranslation(fixture));
if (!subject) throw new Error('no fixture with managed services');

const createScriptFailureEvent = (node: string, name: string): ClusterEvent => ({
  kind: 'fails',
  node,
  object: { kind: 'script', name },
});

/**
 * Translates a pair of nodes whose notify scripts start haproxy on the MASTER and stop it on the BACKUP. A track script
 * checks that haproxy is running.
 */
function translatePairWithHaproxy(options: TranslateOptions, weight = 0): VerificationSubject {
  const before = `vrrp_script chk {\nscript "pidof haproxy"\nweight ${weight}\n}\n`;
  const lines =
    'notify_master "systemctl start haproxy"\nnotify_backup "systemctl stop haproxy"\ntrack_script {\nchk\n}';
  const found = toVerificationSubject(planNodes(renderVrrpPair({ lines, before }), options));
  if (!found) throw new Error('no subject');
  return found;
}

describe.skipIf(!['crm_simulate', 'cibadmin'].every(requireTool))(
  'a tracked haproxy that runs only on the MASTER',
  () => {
    const scenarios = [[{ kind: 'dies', node: 'lb1' }], [createScriptFailureEvent('lb1', 'chk')]] as const;

    it('lets Pacemaker start the VIPs with --manage-services, where Keepalived starts them on no node (KP354)', async () => {
      const report = await verifyWithCrmSimulate(
        translatePairWithHaproxy({ manageServices: true }),
        scenarios,
      );
      expect(report.neverStarted).toBeUndefined();
      expect(report.agrees).toBe(true);
      expect(report.differences.map(({ codes, sentence }) => `${codes} ${sentence}`)).toEqual([
        'KP354 At the start: Keepalived runs the VIPs on no node, Pacemaker starts the VIPs on lb1 (VI_1)',
      ]);
    });

    it('makes its check fail on the BACKUP in both Keepalived and Pacemaker, without --manage-services', async () => {
      const hard = await verifyWithCrmSimulate(translatePairWithHaproxy({}), scenarios);
      expect([hard.neverStarted, hard.differences]).toEqual([['VI_1'], []]);
      const [, failed] = simulate(translatePairWithHaproxy({}, -60), [
        createScriptFailureEvent('lb1', 'chk'),
      ]);
      expect(failed?.groups[0]?.keepalived.sentence).toContain(
        'lb1 has 150 − 60 = 90, lb2 has 100 − 60 = 40',
      );
      expect(failed?.groups[0]?.pacemaker.nodes).toEqual(['lb1']);
      expect((await verifyWithCrmSimulate(translatePairWithHaproxy({}, -60), scenarios)).differences).toEqual(
        [],
      );
    });
  },
);

describe.skipIf(!['crm_simulate', 'cibadmin'].every(requireTool))(
  'an instance that tracks the service of another instance',
  () => {
    const check = 'vrrp_script chk {\nscript "pidof haproxy"\n}\n';
    const notifyLines = 'notify_master "systemctl start haproxy"\nnotify_backup "systemctl stop haproxy"';
    const renderTwoInstanceConfigs = (lines: string) => {
      const renderNodeConfig = (first: number, second: number) =>
        check +
        renderVrrpInstance({ priority: first, lines }) +
        renderVrrpInstance({ id: 2, priority: second, lines: 'track_script {\nchk\n}' });
      return { lb1: renderNodeConfig(150, 100), lb2: renderNodeConfig(100, 150) };
    };
    const verifyTwoInstanceCluster = (lines: string, options: TranslateOptions) => {
      const found = toVerificationSubject(planNodes(renderTwoInstanceConfigs(lines), options));
      if (!found) throw new Error('no subject');
      return verifyWithCrmSimulate(
        found,
        chooseFailureScenarios(found.elections, { count: 12, most: 12, seed: 3 }).scenarios,
      );
    };

    it.each([...listVariants({}), { manageServices: true }])(
      'runs on the same node in Keepalived and Pacemaker, with the options %j',
      async (options) => {
        expect(
          (await verifyTwoInstanceCluster(notifyLines, options)).differences.map(({ sentence }) => sentence),
        ).toEqual([]);
      },
    );

    it('moves to that instance only in Pacemaker (KP356) if kp2pcm.yaml makes the service follow it', async () => {
      const companion = parseCompanion('services:\n  web: { agent: systemd:haproxy, follows: VI_1 }\n');
      const report = await verifyTwoInstanceCluster('', { companion });
      expect(describeUnannouncedDifferences(report)).toBe('');
      expect(report.differences.map(({ codes, sentence }) => `${codes} ${sentence}`)).toContain(
        'KP356 At the start: Keepalived starts the VIPs on lb2, Pacemaker starts the VIPs on lb1 (VI_2)',
      );
    });
  },
);

describe.skipIf(!['crm_simulate', 'cibadmin'].every(requireTool))('with managed services, Pacemaker', () => {
  it.each(['chk_haproxy', ...listVariants('chk_nginx')])(
    'places the VIPs as Keepalived does when the service behind %s fails',
    async (name) => {
      const report = await verifyWithCrmSimulate(subject, [
        [createScriptFailureEvent('lb1', name)],
        [createScriptFailureEvent('lb1', name), createScriptFailureEvent('lb2', name)],
        [createScriptFailureEvent('lb2', name), { kind: 'dies', node: 'lb1' }],
      ]);
      expect(report.differences.map(({ sentence }) => sentence)).toEqual([]);
    },
  );

  it('does not differ from Keepalived, even with a small weight', async () => {
    const { scenarios } = chooseFailureScenarios(subject.elections, { count: 15, most: 15, seed: 3 });
    const report = await verifyWithCrmSimulate(subject, scenarios);
    expect(report.differences.map(({ codes, sentence }) => `${codes} ${sentence}`)).toEqual([]);
  });
});
