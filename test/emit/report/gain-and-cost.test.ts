import { describe, expect, it } from 'vitest';
import {
  buildGainAndCostSection,
  summarizeGainAndCost,
} from '../../../src/emit/report/gain-and-cost/assessment.ts';
import type { Plan } from '../../../src/plan/plan.ts';
import type { TranslateOptions } from '../../../src/plan/translate-options.ts';
import { useTemporaryDirectory } from '../../cli/cli-run.ts';
import { getFixturePlan } from '../../docs/fixture-plans.ts';
import { planNodes, translateSingleFile } from '../../memory-tree.ts';
import { type InstanceOptions, renderVrrpInstance, renderVrrpPair } from '../../vrrp-instance.ts';
import { renderReportText, renderRunbookText } from './sample-reports.ts';

const planPair = (instance: InstanceOptions = {}, options: TranslateOptions = {}): Plan =>
  planNodes(renderVrrpPair(instance), options).plan;
const readOpening = (plan: Plan): string => renderReportText(plan).split('\n## ')[1] ?? '';

const haproxyCheck: InstanceOptions = {
  before: 'vrrp_script chk {\nscript "/usr/bin/killall -0 haproxy"\nweight -60\n}\n',
  lines: 'track_script {\nchk\n}',
};
const tenVips = { addresses: Array.from({ length: 10 }, (_, index) => `192.0.2.${index + 10}/24`) };

describe('the section "Verdict"', () => {
  it('comes first in the report, and says that a simple pair gains almost nothing', () => {
    const text = readOpening(planPair());
    expect(text).toMatch(/^Verdict\n\n\*\*As configured, this pair gains almost nothing/);
    expect(text).toContain('At a failback, the VIPs are down for 0.2 s.');
    expect(renderRunbookText(planPair())).toContain('about 5 % of a processor core');
    expect(text).toContain('kp2pcm --quorum-device HOST -o migration lb1.conf lb2.conf');
  });

  it.each<[TranslateOptions, string[]]>([
    [{}, []],
    [{ agents: 'fast' }, []],
    [{ quorumDevice: 'qnetd' }, ['quorum']],
    [{ quorumDevice: 'qnetd', fencing: 'watchdog' }, ['fencing']],
    [{ manageServices: true }, ['managed services']],
  ])('for the options %j lists the gains %j', (options, gains) => {
    const plan = planPair(haproxyCheck, options);
    expect(summarizeGainAndCost(plan).gains).toEqual(gains);
    expect(readOpening(plan).includes('gains almost nothing')).toBe(gains.length === 0);
  });

  it.each<[string, InstanceOptions, TranslateOptions, number]>([
    ['a failback', {}, { quorumDevice: 'qnetd' }, 1],
    ['no failback', { lines: 'nopreempt' }, { quorumDevice: 'qnetd' }, 0],
    ['a further link', { lines: ['nopreempt', 'track_interface {\neth1\n}'] }, {}, 1],
    ['an IPv6 VIP', { addresses: ['2001:db8::1/64'] }, {}, 2],
    ['the fast profile', { lines: 'track_interface {\neth1\n}' }, { agents: 'fast' }, 0],
  ])('with %s, names --agents fast at exactly the costs that it removes', (_, instance, options, count) => {
    const plan = planPair(instance, options);
    const listCosts = (one: Plan) => summarizeGainAndCost(one).costs.map((label) => label.split(' +')[0]);
    const { losses } = buildGainAndCostSection(plan);
    const fastCosts = listCosts(planPair(instance, { ...options, agents: 'fast' }));
    expect(losses.findIndex((text) => text.startsWith('`--agents fast` avoids'))).toBe(count || -1);
    expect(listCosts(plan).filter((cost) => !fastCosts.includes(cost))).toHaveLength(count);
    expect(fastCosts).toHaveLength(listCosts(plan).length - count);
  });

  it('lists the failback as a cost, except with nopreempt or in the fast profile', () => {
    const hasFailbackCost = (plan: Plan) => summarizeGainAndCost(plan).costs.join().includes('failback');
    const plans = [planPair(), planPair({ lines: 'nopreempt' }), planPair({}, { agents: 'fast' })];
    expect(plans.map(hasFailbackCost)).toEqual([true, false, false]);
  });

  it('says that a managed service can hold up a move', () => {
    const cost = 'moves no VIP while a service starts or stops';
    expect(readOpening(planPair(haproxyCheck, { manageServices: true }))).toContain(cost);
    expect(readOpening(planPair(haproxyCheck))).not.toContain(cost);
  });

  it('has the failed requests of a service that moves with the VIP', () => {
    const lines = 'notify_master "systemctl start httpd"\nnotify_backup "systemctl stop httpd"';
    expect(readOpening(planPair({ lines }, { manageServices: true }))).toMatch(
      /requests fail for up to 3\.\d s instead of 0.6 s at a planned stop/,
    );
  });

  it('lists what quorum and fencing cost: the nodes or votes needed, and a slower failover', () => {
    const three = { ...renderVrrpPair(), lb3: renderVrrpInstance({ priority: 50 }) };
    expect(summarizeGainAndCost(planNodes(three).plan).costs).toContain('needs 2 of 3 nodes');
    const watchdog = planPair({}, { quorumDevice: 'qnetd', fencing: 'watchdog' });
    expect(summarizeGainAndCost(watchdog).costs).toEqual(
      expect.arrayContaining([expect.stringMatching(/^failover \+25\.\d s$/), 'needs 2 of 3 votes']),
    );
    expect(summarizeGainAndCost(getFixturePlan('companion/nfs')).costs).toEqual(
      expect.arrayContaining(['needs both nodes to start', 'depends on fencing']),
    );
  });

  it.each<[string, InstanceOptions, TranslateOptions, string[]]>([
    ['a plain pair', {}, {}, ['--quorum-device']],
    ['a pair with a quorum device', {}, { quorumDevice: 'qnetd' }, []],
    ['a check of a service', haproxyCheck, {}, ['--quorum-device']],
    ['many VIPs', { ...haproxyCheck, ...tenVips }, {}, ['--quorum-device', '--agents fast']],
    [
      'a script that mounts a disk',
      { lines: 'notify_master "/bin/mount /dev/sdb1 /data"' },
      {},
      ['fencing', 'storage in kp2pcm.yaml'],
    ],
    [
      'a script that starts an NFS server',
      { lines: 'notify_master "/bin/systemctl start nfs-server"' },
      {},
      ['fencing', 'storage in kp2pcm.yaml'],
    ],
  ])('suggests at most two options, which suit %s', (_name, instance, options, expected) => {
    expect(summarizeGainAndCost(planPair(instance, options)).options).toEqual(expected);
  });

  it('says that a notify script with unknown content may need fencing', () => {
    const hint = 'you gain more from fencing';
    expect(readOpening(planPair({ lines: 'notify_master /usr/local/bin/up' }))).toContain(hint);
    expect(readOpening(planPair())).not.toContain(hint);
  });

  it('names the packets that vrrp_strict drops as a cost', () => {
    const strict = planPair({ before: 'global_defs {\nvrrp_strict\n}\n' });
    expect(summarizeGainAndCost(strict).costs).toContain('drops packets to VIPs');
    expect(summarizeGainAndCost(planPair()).costs).not.toContain('drops packets to VIPs');
  });

  it('names what to do first: give the files of all nodes, set up fencing, or fix an existing problem', () => {
    const readFirstStep = (plan: Plan | undefined) =>
      plan && /^\*\*First\*\* (.*)/m.exec(readOpening(plan))?.[1];
    expect(readFirstStep(planPair())).toBeUndefined();
    expect(readFirstStep(translateSingleFile(renderVrrpInstance()).plan)).toContain('files of all nodes');
    expect(readFirstStep(planPair({ lines: 'notify_master "/bin/mount /dev/sdb1 /data"' }))).toContain(
      'fencing',
    );
    expect(readFirstStep(planPair({ before: 'global_defs {\nvrrp_strict\n}\n' }))).toContain(
      'existing problem',
    );
  });
});

describe('kp2pcm survey', () => {
  const { write, kp2pcm } = useTemporaryDirectory();

  it('prints the gain and cost of a migration as text, Markdown and JSON', async () => {
    const { lb1, lb2 } = renderVrrpPair();
    write({ 'hosts/lb1.conf': lb1, 'hosts/lb2.conf': lb2 });
    const survey = async (...words: string[]) => (await kp2pcm(['survey', ...words, 'hosts'])).stdout;
    expect(await survey()).toMatch(/GAIN AND COST\n.* gain: little; cost: failback \+0\.2 s, /);
    expect(await survey()).toContain('Would gain most from: --quorum-device');
    expect(await survey('--format', 'markdown', '--quorum-device', 'qnetd')).toContain(
      '| gain: quorum<br>cost: ',
    );
    expect(JSON.parse(await survey('--format', 'json')).clusters[0].gainAndCost).toEqual(
      summarizeGainAndCost(planPair()),
    );
  });
});
