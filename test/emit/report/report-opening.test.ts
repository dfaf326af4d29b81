import { describe, expect, it } from 'vitest';
import type { Plan } from '../../../src/plan/plan.ts';
import type { TranslateOptions } from '../../../src/plan/translate-options.ts';
import { parseCompanion } from '../../companion/companion-of.ts';
import { checkBlock, type Files, trackCheck, translateScriptPair } from '../../mapping/script-pair.ts';
import { planNodes } from '../../memory-tree.ts';
import { type InstanceOptions, renderVrrpInstance, renderVrrpPair } from '../../vrrp-instance.ts';
import { renderReportText, renderRunbookText } from './sample-reports.ts';

const readSection = (plan: Plan, index: number): string => renderReportText(plan).split('\n## ')[index] ?? '';
const readOpening = (plan: Plan): string => readSection(plan, 1);
const readVerdict = (plan: Plan): string => readOpening(plan).split('\n')[2] ?? '';
const listDecisions = (plan: Plan): string[] => readSection(plan, 2).match(/^- \[ \].*/gm) ?? [];

const watchdog = 'cluster: {quorum-device: qnetd}\nfencing: watchdog\n';
const planWithScripts = (lines: readonly string[], files: Files = {}, yaml?: string, blocks = ''): Plan =>
  translateScriptPair({ lines, files, yaml, blocks }).plan;
const renderThreeNodes = (instance: InstanceOptions) => ({
  ...renderVrrpPair(instance),
  lb3: renderVrrpInstance({ ...instance, priority: 50 }),
});
const trackCommand = (command: string, weight = 0): InstanceOptions => ({
  before: `vrrp_script chk {\nscript "${command}"\nweight ${weight}\n}\n`,
  lines: trackCheck,
});

describe('a script that stops Keepalived', () => {
  const planCheck = (code: string, yaml?: string, blocks = checkBlock): Plan =>
    planWithScripts([trackCheck], { 'main.sh': `#!/bin/sh\n${code}\n` }, yaml, blocks);
  const stopsAndSucceeds = 'curl -sf http://localhost/ || systemctl disable --now keepalived';
  const stopsAndFails = 'curl -sf http://localhost/ || { systemctl disable --now keepalived; exit 1; }';

  it.each([undefined, watchdog])('opens the report as a lost failover, with the settings %j', (yaml) => {
    const plan = planCheck(stopsAndSucceeds, yaml);
    expect(readVerdict(plan)).toMatch(
      /^\*\*Do not migrate yet: a failover is lost\.\*\* migrate\.sh stops .*KP382/,
    );
    expect(readOpening(plan)).not.toContain('as Keepalived does');
    expect(listDecisions(plan)[0]).toContain('(KP382, ');
    expect(renderReportText(plan)).not.toContain('No directive behaves differently');
  });

  it('is no lost failover if the check fails too, unless its weight is too small', () => {
    expect(readVerdict(planCheck(stopsAndFails))).toContain('the VIPs move differently');
    const weighted = checkBlock.replace('}', 'weight -10\n}');
    expect(readVerdict(planCheck(stopsAndFails, undefined, weighted))).toContain('a failover is lost');
  });

  it('stays in the opening after it is accepted, but no longer decides the verdict', () => {
    const plan = planCheck(
      stopsAndSucceeds,
      'accepted:\n  - {message: KP382, reason: monitoring pages us}\n',
    );
    expect(readOpening(plan)).toMatch(/A failover is lost.*You have accepted this risk/);
    expect(readOpening(plan)).not.toMatch(/Do not migrate|as Keepalived does/);
  });
});

it('a failover that does not work with Keepalived opens the report, unless the migration fixes it', () => {
  const lines = [trackCheck, 'notify_master "systemctl start nginx"', 'notify_backup "systemctl stop nginx"'];
  const pair = { lines, blocks: checkBlock, files: { 'main.sh': 'pidof nginx' } };
  expect(readVerdict(translateScriptPair(pair).plan)).toBe(
    '**Check before you migrate: a failover does not work today.**',
  );
  expect(renderReportText(translateScriptPair(pair).plan)).toMatch(
    /It fails over to n2.*does not work as intended/,
  );
  expect(readOpening(translateScriptPair({ ...pair, manageServices: true }).plan)).not.toContain('not work');
});

describe('data that scripts move', () => {
  const roleScript = `#!/bin/sh
[ -e /etc/keepalived/site.sh ] && . /etc/keepalived/site.sh
case $1 in
  take) mount /dev/vdb /srv/files ;;
  give) umount /srv/files ;;
esac
`;
  const roleLines = ['master take', 'backup give', 'fault give', 'stop give'].map((words) =>
    words.replace(/(\w+) (\w+)/, 'notify_$1 "/etc/keepalived/role.sh $2"'),
  );

  it('is one decision, however many lines call the script', () => {
    const plan = planWithScripts(roleLines, { 'role.sh': roleScript });
    expect(plan.dataScripts?.length).toBeGreaterThan(2);
    expect(listDecisions(plan).filter((line) => line.includes('Data is at stake'))).toHaveLength(1);
  });

  it.each<[string, string[], string, string]>([
    ['a mount', ['notify_master "/bin/mount /dev/vdb /srv/files"'], '', 'mounts a disk'],
    [
      'a database with notify scripts that were not given',
      [trackCheck, 'notify_master /opt/take-over'],
      'vrrp_script chk {\nscript /opt/pg_alive\n}\n',
      'PostgreSQL',
    ],
    [
      'an NFS server with notify scripts that were not given',
      [trackCheck, 'notify_master /opt/take-over'],
      'vrrp_script chk {\nscript "/usr/bin/pidof nfsd"\n}\n',
      'NFS server',
    ],
  ])('stays first with a watchdog, which does not cover %s', (_name, lines, blocks, subject) => {
    const plan = planWithScripts(lines, {}, watchdog, blocks);
    expect(readVerdict(plan)).toMatch(/data (?:is|may be) at risk/);
    expect(readOpening(plan)).toMatch(
      new RegExp(`${subject}.*Fencing does not prevent that.*fail back by themselves`),
    );
    expect(renderReportText(plan) + renderRunbookText(plan)).not.toMatch(/No split brain|VIPs and data/);
  });

  it('is not said to fail back with nopreempt', () => {
    const plan = planWithScripts(['nopreempt', 'notify_master "/bin/mount /dev/vdb /srv/files"']);
    expect(readOpening(plan)).toContain('Data is at risk');
    expect(readOpening(plan)).not.toContain('fail back');
  });

  it.each([
    ['vgchange -ay vg0; systemctl start tgt', 'activate LVM volumes and check or control an iSCSI target'],
    ['systemctl start lsyncd', 'copying of files'],
    ['csync2 -x', 'copying of files'],
  ])('includes a script that runs %s', (code, words) => {
    const plan = planWithScripts(['notify_master /etc/keepalived/up.sh'], {
      'up.sh': `#!/bin/sh\n${code}\n`,
    });
    expect(readVerdict(plan)).toMatch(/data (?:is|may be) at risk/);
    expect(readOpening(plan)).toContain(words);
  });

  it('does not include a script that only names such a program in a message', () => {
    const plan = planWithScripts(['notify_master /etc/keepalived/up.sh'], {
      'up.sh': '#!/bin/sh\necho no lsyncd here\n',
    });
    expect(readOpening(plan)).not.toContain('at risk');
  });

  const storage = `${watchdog}services:
  files:
    follows: VI_1
    filesystem: {device: /dev/vdb, directory: /srv/files, type: xfs}
`;
  const planMount = (device: string, directory: string): Plan =>
    planWithScripts(
      ['notify_master /etc/keepalived/up.sh'],
      { 'up.sh': `#!/bin/sh\nmount ${device} ${directory}\n/opt/warm-cache\n` },
      storage,
    );

  it('is not recommended for kp2pcm.yaml if it is there already, but a second disk is', () => {
    const advice = /With the storage in kp2pcm.yaml|Decide whether the cluster should mount/;
    const report = renderReportText(planMount('/dev/vdb', '/srv/files'));
    expect(report).not.toMatch(advice);
    expect(report).toContain('the scripts work against it');
    expect(renderReportText(planMount('/dev/vdc', '/srv/more'))).toMatch(advice);
  });

  it('is taken out of the scripts last, and put back before a rollback', () => {
    const plan = planMount('/dev/vdb', '/srv/files');
    expect(renderReportText(plan)).toMatch(
      /Remove files from .*a failover of Keepalived moves the VIPs without files.*\n\n#/,
    );
    expect(renderRunbookText(plan)).toContain('could not take over safely. First put back the commands');
    expect(renderRunbookText(plan)).not.toContain('To add the watchdog later');
  });

  it('is not promised to be safe with fencing, and has a task before the migration', () => {
    const plan = planWithScripts(['notify_master "/bin/mount /dev/vdb /srv/files"']);
    expect(readOpening(plan)).toMatch(
      /needs more than fencing[\s\S]*Fencing prevents a split brain, although/,
    );
    expect(renderReportText(plan)).toContain('- [ ] **Data:** make sure that only one node');
    expect(renderRunbookText(plan)).not.toContain('Do not add shared disks');
  });

  it('is no risk if the cluster moves it and has fencing', () => {
    const opening = readOpening(planWithScripts([], {}, storage));
    expect(opening).toContain('No split brain');
    expect(opening).not.toContain('at risk');
  });
});

describe('a database that no script promotes', () => {
  const leader = 'curl -sf http://127.0.0.1:8008/leader';

  it('is at risk in a split brain, so the report recommends fencing and not Keepalived', () => {
    const files = renderVrrpPair({ ...trackCommand('mysqladmin ping'), lines: [trackCheck, 'nopreempt'] });
    const opening = readOpening(planNodes(files).plan);
    expect(opening).toMatch(
      /data may be at risk[\s\S]*MySQL.*infers that from vrrp_script chk[\s\S]*Fencing keeps the VIPs/,
    );
    expect(opening).not.toContain('Stay with Keepalived');
    const fenced = planNodes(files, { quorumDevice: 'qnetd', fencing: 'watchdog' }).plan;
    expect(readOpening(fenced)).not.toContain('at risk');
  });

  it.each([
    ['asks Patroni for its leader', leader, ''],
    ['is declared to succeed on one node', '/opt/is-writer', 'checks: {chk: {succeeds-on: one-node}}'],
  ])('already has a protection from split brain if its check %s', (_name, command, yaml) => {
    const options = yaml === '' ? {} : { companion: parseCompanion(yaml) };
    const opening = readOpening(planNodes(renderThreeNodes(trackCommand(command)), options).plan);
    expect(opening).toContain('You already have a protection from split brain');
    expect(opening).not.toMatch(/only one side keeps|failback|at risk/);
  });

  it.each<[number, TranslateOptions]>([
    [3, {}],
    [3, { quorum: 'ignore' }],
    [3, { fencing: 'watchdog' }],
    [2, {}],
    [2, { quorumDevice: 'qnetd' }],
  ])(
    'has no split brain in any section if a check follows its primary, with %i nodes and %j',
    (count, options) => {
      const files = (count === 2 ? renderVrrpPair : renderThreeNodes)(trackCommand(leader));
      const [partition] = /Network partition.*/.exec(renderReportText(planNodes(files, options).plan)) ?? [];
      expect(partition).toMatch(/As with Keepalived, .*the primary that Patroni has chosen/);
      expect(partition).not.toMatch(/held the VIPs|all VIPs \(split/);
    },
  );

  it.each<[string, TranslateOptions]>([
    ['an option', { fencing: 'none' }],
    ['an accepted warning', { companion: parseCompanion('accepted: [{message: KP303, reason: no device}]') }],
  ])('does not ask for a decision on fencing that %s has made', (_name, options) => {
    for (const command of ['mysqladmin ping', '/usr/bin/clustercheck']) {
      const files = renderVrrpPair({ ...trackCommand(command), lines: [trackCheck, 'nopreempt'] });
      expect(readOpening(planNodes(files).plan)).toContain('**First** decide on fencing');
      const report = renderReportText(planNodes(files, options).plan);
      expect(report).toMatch(/data may be at risk[\s\S]*\*\*First\*\* make sure/);
      expect(report).not.toMatch(/decide on fencing/i);
    }
  });

  it('has no failback in any section if a check follows its primary', () => {
    const failback = /Failback to|groups fail back|It fails back/g;
    const listFailbacks = (command: string) =>
      renderReportText(planNodes(renderThreeNodes(trackCommand(command))).plan).match(failback);
    expect(listFailbacks(leader)).toBeNull();
    expect(listFailbacks('curl -sf http://127.0.0.1/')).toHaveLength(2);
  });

  it.each([
    ['has a weight', trackCommand(leader, 60)],
    ['succeeds on a replica too', trackCommand('curl -s http://127.0.0.1:8008/leader')],
  ])('has no such protection if the check %s', (_name, instance) => {
    expect(readOpening(planNodes(renderThreeNodes(instance)).plan)).toContain('only one side keeps the VIPs');
  });
});

describe('a Galera cluster', () => {
  const planGalera = (instance: InstanceOptions, options = {}): Plan =>
    planNodes(renderThreeNodes(instance), options).plan;
  const clustercheck = trackCommand('/usr/bin/clustercheck');

  it('is data, but is not said to diverge in a split brain', () => {
    const plan = planGalera(clustercheck);
    expect(readVerdict(plan)).toContain('data may be at risk');
    expect(readOpening(plan)).toMatch(/Galera cluster.*transactions that conflict then fail/);
    expect(renderReportText(plan).match(/only if the Galera servers still reached each other/g)).toHaveLength(
      1,
    );
    expect(readOpening(plan)).not.toMatch(/copies (?:then )?diverge|data is old|not recognised/);
  });

  it('is no risk with fencing and a check of its state', () => {
    expect(readOpening(planGalera(clustercheck, { fencing: 'watchdog' }))).not.toContain('at risk');
  });

  it.each<[string, InstanceOptions, string]>([
    ['its check has a weight', trackCommand('/usr/bin/clustercheck', 10), 'that is not in sync'],
    [
      'a notify script was not given',
      { ...clustercheck, lines: [trackCheck, 'notify /opt/changed'] },
      'no notify script bootstraps Galera',
    ],
  ])('is a risk even with fencing if %s', (_name, instance, step) => {
    expect(readOpening(planGalera(instance, { fencing: 'watchdog' }))).toMatch(
      new RegExp(`data may be at risk[^]*\\*\\*First\\*\\* make sure .*${step}`),
    );
  });
});

it('the opening names equal priorities, and a network without a link of Corosync', () => {
  const [lb1, lb2] = [renderVrrpInstance(), renderVrrpInstance()];
  expect(readOpening(planNodes({ lb1, lb2 }).plan)).toContain('as Keepalived does, except as');
  const second = renderVrrpInstance({ id: 2 }).replace('eth0', 'eth1');
  expect(readOpening(planNodes({ lb1: lb1 + second, lb2: lb2 + second }).plan)).toContain('See KP224');
});

it('DRBD is not called a database', () => {
  const yaml = `${watchdog}instances: {VI_1: {follows: drbd-r0-clone}}\n`;
  const report = renderReportText(planWithScripts([], {}, yaml));
  expect(report).toContain('The VIPs follow the primary copy of the data');
  expect(report).not.toContain('promoted database');
  expect(report).toContain('This plan needs drbd-r0-clone, but does not create it');
});

it('the runbook says why the scores are not the priorities', () => {
  const renderLayout = (weight: number) =>
    renderRunbookText(planNodes(renderVrrpPair(trackCommand('/opt/alive', weight))).plan);
  expect(renderLayout(-60)).toMatch(/priority \+ 1000\. The addition keeps/);
  expect(renderLayout(0)).not.toContain('addition');
});

describe('the costs', () => {
  const apiServers = renderThreeNodes(trackCommand('killall -0 kube-apiserver'));
  const companion = parseCompanion(
    'fencing: {devices: {power: {agent: fence_dummy, nodes: [lb1, lb2, lb3]}}}',
  );

  it('name no cloned service among what stops without quorum if there is no fencing', () => {
    const { plan } = planNodes(apiServers, { manageServices: true });
    expect(readOpening(plan)).toContain('A node without quorum stops its VIPs.');
  });

  it('name the services that stop without quorum', () => {
    const { plan } = planNodes(apiServers, { manageServices: true, companion });
    expect(readOpening(plan)).toMatch(/A node without quorum stops its VIPs and \S*kube-apiserver/);
  });

  it('keep --manage-services from being recommended if it would stop a service without quorum', () => {
    const { plan } = planNodes(apiServers, { companion });
    expect(readOpening(plan)).not.toContain('--manage-services');
    expect(renderRunbookText(plan)).toContain('also stops kube-apiserver on a node without quorum');
  });

  it('include a lost link that takes longer than with Keepalived', () => {
    const yaml =
      'nodes:\n  lb1: {addresses: [192.0.2.11, 198.51.100.11]}\n  lb2: {addresses: [192.0.2.12, 198.51.100.12]}\n';
    const files = renderVrrpPair({ lines: ['version 3', 'advert_int 0.6'] });
    expect(readOpening(planNodes(files, { companion: parseCompanion(yaml) }).plan)).toMatch(
      /loses its link, the VIPs are down for up to 3\.\d s instead of 2\.2 s/,
    );
    expect(readOpening(planNodes(files, { quorumDevice: 'qnetd' }).plan)).toContain(
      'When the active node dies or loses its link,',
    );
  });
});

it('the runbook does not say that the watchdog can be added to the running cluster', () => {
  const sentences = renderRunbookText(planNodes(renderVrrpPair()).plan).match(/[^.]*running cluster/g);
  expect(sentences?.map((sentence) => sentence.trim())).toEqual([
    'You can add a quorum device or a fencing device to the running cluster',
  ]);
});
