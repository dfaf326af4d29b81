import { describe, expect, it } from 'vitest';
import { renderReportAndRunbook } from '../../src/emit/report/report.ts';
import { parseSingleServiceAction } from '../../src/keepalived/services/service-idioms.ts';
import type { Plan } from '../../src/plan/plan.ts';
import type { TranslateOptions } from '../../src/plan/translate-options.ts';
import { hostileTexts } from '../emit/sample-plans.ts';
import { listDiagnosticCodes, planNodes } from '../memory-tree.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';

const start = 'notify_master "/usr/bin/systemctl start squid"';
const stop = 'notify_backup "systemctl stop squid.service"';
const fault = 'notify_fault "service squid stop"';
const end = 'notify_stop "/etc/init.d/squid stop"';

type Scripts = readonly string[];

/**
 * Translates two nodes, by default with --manage-services. `first` and `second` are the notify lines of VI_1 on lb1 and
 * lb2. If `others` is given, both nodes get a second instance with those lines.
 */
function translateNotifyScripts(
  first: Scripts,
  second: Scripts = first,
  others?: Scripts,
  options: TranslateOptions = {},
) {
  const more = others === undefined ? '' : renderVrrpInstance({ id: 2, lines: others });
  return planNodes(
    { lb1: renderVrrpInstance({ lines: first }) + more, lb2: renderVrrpInstance({ lines: second }) + more },
    { manageServices: true, ...options },
  );
}

const planNotifyScripts = (...translateArguments: Parameters<typeof translateNotifyScripts>): Plan =>
  translateNotifyScripts(...translateArguments).plan;

const listSystemdAgents = ({ resources }: Plan) =>
  resources.flatMap((resource) =>
    resource.kind === 'primitive' && resource.agent.startsWith('systemd:') ? [resource.agent] : [],
  );
const listGroupMembers = ({ resources }: Plan) =>
  resources.flatMap((resource) => (resource.kind === 'group' ? [resource.members] : []));
const listNotifyOutcomes = ({ fates }: Plan) =>
  fates
    .filter(({ path }) => path.includes('notify'))
    .map(({ path, fate }) => `${path.replace(/.*\//, '')} ${fate}`);

describe('a notify command', () => {
  it.each([
    [['systemctl', 'start', 'squid'], 'start', 'squid'],
    [['/usr/bin/systemctl', '--no-block', 'restart', 'squid.service'], 'start', 'squid'],
    [['/bin/systemctl', 'stop', 'haproxy@main'], 'stop', 'haproxy@main'],
    [['service', 'squid', 'stop'], 'stop', 'squid'],
    [['/usr/sbin/service', 'squid', 'restart'], 'start', 'squid'],
    [['/etc/init.d/squid', 'start'], 'start', 'squid'],
    [['/bin/sh', '-c', 'exec systemctl stop squid >/dev/null 2>&1'], 'stop', 'squid'],
  ])('%j is recognised as "%s %s"', (argv, verb, unit) => {
    expect(parseSingleServiceAction(argv)).toEqual({ verb, unit });
  });

  it.each([
    [['systemctl', 'reload', 'squid']],
    [['systemctl', 'start', 'squid', 'named']],
    [['systemctl', 'start']],
    [['systemctl', 'start', 'squid.socket']],
    [['systemctl', '--user', 'start', 'squid']],
    [['systemctl', '-H', 'lb2', 'start', 'squid']],
    [['service', 'start', 'squid']],
    [['service', '--status-all']],
    [['/etc/init.d/squid', 'start', 'now']],
    [['/opt/bin/systemctl', 'start', 'squid']],
    [['sh', '-c', 'systemctl start squid && systemctl start named']],
    [['sh', '-c', 'systemctl start squid; true']],
    [['sh', '-c', 'systemctl start $UNIT']],
    [['/etc/keepalived/master.sh']],
    [[]],
    ...hostileTexts.flatMap((text) => [[['systemctl', 'start', text]], [['service', text, 'start']]]),
  ])('%j is not recognised as the start or stop of a single service', (argv) => {
    expect(parseSingleServiceAction(argv)).toBeUndefined();
  });
});

describe('with --manage-services', () => {
  it.each([
    ['notify_backup', [start, stop]],
    ['notify_backup, notify_fault and notify_stop', [start, stop, fault, end]],
  ])(
    'notify scripts that start and stop a service become a group member after the VIPs: stop in %s',
    (_, scripts) => {
      const plan = planNotifyScripts(scripts);
      expect(listGroupMembers(plan)).toEqual([['vip-192.0.2.1', 'squid']]);
      expect(listSystemdAgents(plan)).toEqual(['systemd:squid']);
      expect(plan.files.map(({ path }) => path)).toEqual([
        '/etc/systemd/system/squid.service.d/kp2pcm-start.conf',
      ]);
      expect(new Set(listNotifyOutcomes(plan).map((fate) => fate.split(' ')[1]))).toEqual(
        new Set(['equivalent']),
      );
      expect(plan.manualSteps.map(({ instruction }) => instruction).join()).toContain(
        'migrate.sh disables squid',
      );
      expect(listDiagnosticCodes(translateNotifyScripts(scripts))).toContain('KP327');
    },
  );

  it.each([
    ['notify_stop', [start, end]],
    ['notify_fault', [start, fault]],
  ])('notify_master is approximate if the service is stopped only in %s', (_, scripts) => {
    const plan = planNotifyScripts(scripts);
    expect(listSystemdAgents(plan)).toEqual(['systemd:squid']);
    expect(listNotifyOutcomes(plan)).toContain('notify_master approximate');
  });

  it('other notify scripts still run, and their resource comes after the service in the group', () => {
    const plan = planNotifyScripts([
      start,
      stop,
      'notify_fault "/etc/keepalived/fault.sh"',
      'notify "/etc/keepalived/tell.sh"',
    ]);
    expect(listGroupMembers(plan)).toEqual([['vip-192.0.2.1', 'squid', 'master-VI_1']]);
    const agent = plan.resources.find(({ id }) => id === 'notify-VI_1');
    expect(agent?.kind === 'primitive' && agent.attributes).toMatchObject({
      notify: '/etc/keepalived/tell.sh',
      notify_fault: '/etc/keepalived/fault.sh',
    });
    expect(JSON.stringify(agent)).not.toContain('squid');
  });

  const unconvertibleCases: [string, Scripts[]][] = [
    ['a start without a stop', [[start]]],
    ['a stop without a start', [[stop, fault]]],
    ['a stop of a different unit', [[start, 'notify_backup "systemctl stop named"']]],
    [
      'a second command after the start',
      [['notify_master "/bin/sh -c \'systemctl start squid && x\'"', stop]],
    ],
    ['a start and a stop on only one node', [[start, stop], [start]]],
    ['no script on one node', [[start, stop], []]],
    ['a start at FAULT', [[start, stop, 'notify_fault "systemctl restart squid"']]],
    [
      'a second instance with the same scripts',
      [
        [start, stop],
        [start, stop],
        [start, stop],
      ],
    ],
    ['another instance that starts it too', [[start, stop], [start, stop], [start]]],
  ];
  it.each(unconvertibleCases)(
    'notify scripts do not become a service if there is %s',
    (_, [first = [], second, others]) => {
      const plan = planNotifyScripts(first, second, others);
      expect(listSystemdAgents(plan)).toEqual([]);
      expect(plan.resources.some(({ id }) => id === 'notify-VI_1')).toBe(true);
      expect(listDiagnosticCodes(translateNotifyScripts(first, second, others))).not.toContain('KP327');
    },
  );

  it('a notify script that starts a service but is not replaced gets exactly one warning', () => {
    const codes = listDiagnosticCodes(translateNotifyScripts([start]));
    expect(codes.filter((code) => code === 'KP328')).toEqual(['KP328']);
  });

  it('the service that replaces notify scripts also replaces its track script', () => {
    const check = 'vrrp_script chk {\nscript "pidof squid"\nweight 2\n}\n';
    const text = check + renderVrrpInstance({ lines: [start, stop, 'track_script {\nchk\n}'] });
    const { plan, diagnostics } = planNodes({ lb1: text, lb2: text }, { manageServices: true });
    expect(listSystemdAgents(plan)).toEqual(['systemd:squid']);
    expect(plan.resources.some(({ id }) => id === 'check-chk')).toBe(false);
    expect(listDiagnosticCodes({ diagnostics })).toContain('KP354');
  });
});

describe('without --manage-services', () => {
  const renderReportWithoutOption = (...[first, second, others]: Parameters<typeof translateNotifyScripts>) =>
    renderReportAndRunbook(planNotifyScripts(first, second, others, { manageServices: false })).report.text;

  it('notify scripts do not become a service, but the report offers the replacement', () => {
    expect(
      listSystemdAgents(
        planNotifyScripts([start, stop], [start, stop], undefined, { manageServices: false }),
      ),
    ).toEqual([]);
    expect(renderReportWithoutOption([start, stop])).toContain('systemd:squid in VI_1, found in notify-VI_1');
    expect(renderReportWithoutOption([start, stop], [fault, start])).toContain('systemd:squid');
  });

  it('the report does not offer the option if it would replace nothing', () => {
    expect(renderReportWithoutOption([start])).not.toContain('--manage-services');
    expect(renderReportWithoutOption([start, stop], [start])).not.toContain('--manage-services');
    expect(renderReportWithoutOption([start, stop], [start, stop], [start, stop])).not.toContain(
      '--manage-services',
    );
  });
});
