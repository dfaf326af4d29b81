import { expect, it } from 'vitest';
import { renderReportAndRunbook } from '../../src/emit/report/report.ts';
import type { TranslateOptions } from '../../src/plan/translate-options.ts';
import { translate } from '../lazy-advice.ts';
import { createMemoryTree, listDiagnosticCodes } from '../memory-tree.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';

interface ScenarioOptions {
  /** The body of the vrrp_script `chk`, or a complete block such as `vrrp_track_process chk { ... }`. */
  readonly check?: string;
  readonly track?: string;
  readonly notify: string;
  readonly scripts?: Readonly<Record<string, string>>;
  readonly priorities?: readonly [number, number];
  readonly more?: string;
}

/**
 * Translates two nodes whose instance tracks the check `chk`. Each node has the files of `scripts` in /etc/keepalived.
 */
function translateScenario(
  {
    check = 'script "pidof haproxy"',
    track = 'track_script',
    notify,
    scripts = {},
    priorities = [150, 100],
    more = '',
  }: ScenarioOptions,
  options: TranslateOptions = {},
) {
  const block = check.includes('{') ? check : `vrrp_script chk {\n${check}\n}`;
  const nodes = ['n1', 'n2'].map((name) => ({
    ...{ name, named: true, path: `${name}/etc/keepalived/keepalived.conf` },
    absoluteIncludes: 'own-tree' as const,
  }));
  const texts = nodes.flatMap(({ name, path }, index) => [
    [
      path,
      `${block}\n${more}${renderVrrpInstance({ priority: priorities[index] ?? 0, lines: [`${track} {\nchk\n}`, notify] })}`,
    ],
    ...Object.entries(scripts).map(([file, text]) => [`${name}/etc/keepalived/${file}`, text]),
  ]);
  return translate({ nodes, files: createMemoryTree(Object.fromEntries(texts)), options });
}

const getStandbyCheckWarnings = (translation: ReturnType<typeof translateScenario>) =>
  translation.diagnostics.filter(({ code }) => code === 'KP358');

const stop = 'notify_backup "systemctl stop haproxy"';
const stateDrivenScript = `#!/bin/bash
TYPE=$1 NAME=$2
STATE=$3
case $STATE in
  "MASTER") systemctl start haproxy ;;
  "BACKUP"|"FAULT") systemctl stop haproxy ;;
esac
`;
const argumentDrivenScript =
  'if [ "$1" = up ]; then\n  service haproxy start\nelse\n  service haproxy stop\nfi\n';

it.each<[string, ScenarioOptions, line: string]>([
  ['pidof and systemctl stop', { notify: stop }, 'notify_backup'],
  [
    'systemctl is-active and killall',
    { check: 'script "systemctl is-active -q haproxy"', notify: 'notify_backup "killall haproxy"' },
    'notify_backup',
  ],
  [
    'several services at once',
    { notify: 'notify_backup "systemctl disable --now nginx haproxy"' },
    'notify_backup',
  ],
  [
    'vrrp_track_process',
    { check: 'vrrp_track_process chk {\nprocess haproxy\n}', track: 'track_process', notify: stop },
    'notify_backup',
  ],
  [
    'a generic notify script that branches on the state',
    { notify: 'notify /etc/keepalived/n.sh', scripts: { 'n.sh': stateDrivenScript } },
    'notify',
  ],
  [
    'a script with an argument',
    { notify: 'notify_backup "/etc/keepalived/n.sh down"', scripts: { 'n.sh': argumentDrivenScript } },
    'notify_backup',
  ],
  [
    'scripts that call others, and a check in a file',
    {
      check: 'script "/bin/sh /etc/keepalived/c.sh"',
      notify: 'notify_backup /etc/keepalived/b.sh',
      scripts: {
        'c.sh': 'killall -0 haproxy || exit 1\n',
        'b.sh': '/etc/keepalived/n.sh down',
        'n.sh': argumentDrivenScript,
      },
    },
    'notify_backup',
  ],
  [
    'a sync group',
    { notify: '', more: `vrrp_sync_group G {\ngroup {\nVI_1\n}\n${stop}\n}\n` },
    'notify_backup',
  ],
  ['notify_fault', { notify: 'notify_fault "systemctl stop haproxy"' }, 'notify_fault'],
  ['notify_stop', { notify: 'notify_stop "systemctl stop haproxy"' }, 'notify_stop'],
  [
    'a check script whose file name contains the service',
    { check: 'script "/opt/check-haproxy"', notify: stop },
    'notify_backup',
  ],
])(
  'a warning says that a node can never take over if its notify script stops the checked service: %s',
  (_, parts, line) => {
    const translation = translateScenario(parts);
    const [warning, ...others] = getStandbyCheckWarnings(translation);
    expect(others).toEqual([]);
    expect(warning?.summary).toContain('can never take');
    expect(warning?.detail).toMatch(/Today .* stops haproxy .*FAULT.*After the migration/);
    const shown = translation.sources.find(({ name }) => name === warning?.at?.file);
    expect(shown?.lines[(warning?.at?.line ?? 0) - 1]?.split(' ')[0]).toBe(line);
    expect(warning?.notes.find(({ text }) => text.startsWith('chk '))?.at).toMatchObject({ line: 1 });
  },
);

it('the warning about a stopped, checked service points to the stop command in the script file', () => {
  const [warning] = getStandbyCheckWarnings(
    translateScenario({ notify: 'notify /etc/keepalived/n.sh', scripts: { 'n.sh': stateDrivenScript } }),
  );
  expect(warning?.notes[0]?.at).toMatchObject({ file: 'n1/etc/keepalived/n.sh', line: 6 });
});

it.each<[string, ScenarioOptions]>([
  ['it stops a different service', { notify: 'notify_backup "systemctl stop nginx"' }],
  [
    'it starts the service again',
    { notify: `notify_backup "/bin/sh -c 'systemctl stop haproxy; systemctl start haproxy'"` },
  ],
  [
    'it stops the service only in MASTER',
    {
      notify: 'notify /etc/keepalived/n.sh',
      scripts: { 'n.sh': '[ "$3" = MASTER ] || exit 0\nsystemctl stop haproxy\n' },
    },
  ],
  [
    'the check starts the service again',
    { check: `script "/bin/sh -c 'pidof haproxy || systemctl start haproxy'"`, notify: stop },
  ],
  ['notify_fault starts the service again', { notify: `${stop}\nnotify_fault "systemctl start haproxy"` }],
  ['it only sends SIGHUP', { notify: 'notify_backup "systemctl kill -s HUP haproxy"' }],
  ['the script file is not available', { notify: 'notify_backup /etc/keepalived/n.sh' }],
])('there is no warning that a notify script stops the checked service if %s', (_, parts) => {
  expect(getStandbyCheckWarnings(translateScenario(parts))).toEqual([]);
});

it('the warning about a stopped service with a weighted check gives the effective priorities', () => {
  const translateWithWeight = (weight: number, priorities: readonly [number, number]) =>
    translateScenario({ check: `script "pidof haproxy"\nweight ${weight}`, notify: stop, priorities });
  const [warning] = getStandbyCheckWarnings(translateWithWeight(-10, [101, 100]));
  expect(warning?.summary).toBe('a failure of haproxy never moves VI_1 away from n1');
  expect(warning?.detail).toContain('n1 has 91, n2 has 90');
  // With priorities 150 and 100, the weight -10 is too small to cause a failover, even if haproxy runs on the standby
  // node. Expect KP390 for that instead of KP358.
  expect(listDiagnosticCodes(translateWithWeight(-10, [150, 100]))).toContain('KP390');
  expect(getStandbyCheckWarnings(translateWithWeight(-10, [150, 100]))).toEqual([]);
});

const startAndStopScripts = `notify_master "systemctl start haproxy"\n${stop}`;
const manageServices = true;

it.each<[string, ScenarioOptions]>([
  ['a pidof check', { notify: startAndStopScripts }],
  ['a check with a weight', { check: 'script "pidof haproxy"\nweight -60', notify: startAndStopScripts }],
  [
    'a check in a script file',
    {
      check: 'script /etc/keepalived/c.sh',
      notify: startAndStopScripts,
      scripts: { 'c.sh': 'pidof haproxy || exit 1\nexit 0\n' },
    },
  ],
])('--manage-services replaces both the check and the notify scripts of a service: %s', (_, parts) => {
  const { plan, diagnostics } = translateScenario(parts, { manageServices });
  expect(
    plan?.resources.flatMap((resource) => (resource.kind === 'group' ? resource.members : [])),
  ).toContain('haproxy');
  expect(JSON.stringify([plan?.resources, plan?.constraints])).not.toContain('check_chk');
  expect(listDiagnosticCodes({ diagnostics })).toContain('KP354');
});

const listResourceAgents = ({ plan }: ReturnType<typeof translateScenario>) =>
  plan?.resources.flatMap((resource) => (resource.kind === 'primitive' ? resource.agent : []));
const buildStartAndStopScripts = (unit: string) => startAndStopScripts.replaceAll('haproxy', unit);
const renderReportText = ({ plan }: ReturnType<typeof translateScenario>) =>
  plan ? renderReportAndRunbook(plan).report.text : '';

it.each([
  'script "curl -sf http://127.0.0.1/"',
  'script /opt/unreadable',
  'script "pgrep -F /run/haproxy.pid"',
  'script "pidof some-daemon"',
  'script "pidof haproxy"\nweight 0 reverse',
  `script "/bin/sh -c 'pidof haproxy && curl -f http://localhost/'"`,
])(
  '--manage-services keeps the notify scripts, and is not offered, if a check may need their service: %j',
  (check) => {
    const translation = translateScenario({ check, notify: startAndStopScripts }, { manageServices });
    expect(listResourceAgents(translation)?.filter((agent) => agent.startsWith('systemd:'))).toEqual([]);
    expect(translation.diagnostics.find(({ code }) => code === 'KP328')?.detail).toMatch(/^chk can ban/);
    expect(renderReportText(translateScenario({ check, notify: startAndStopScripts }))).not.toContain(
      'systemd:haproxy in',
    );
  },
);

it.each([
  'script "systemctl is-active other"',
  'script "pidof nginx"',
  'script "ping -c 1 192.0.2.9"',
  'script /opt/unreadable\nweight -60',
])('--manage-services replaces the notify scripts if the check cannot block their service: %j', (check) => {
  expect(
    listResourceAgents(translateScenario({ check, notify: startAndStopScripts }, { manageServices })),
  ).toContain('systemd:haproxy');
  expect(renderReportText(translateScenario({ check, notify: startAndStopScripts }))).toContain(
    'systemd:haproxy in',
  );
});

it.each([
  ['named', 'bind9'],
  ['dhcpd', 'isc-dhcp-server'],
])('a check of the process %s and notify scripts for the unit %s become one resource', (process, unit) => {
  const parts = { check: `script "pidof ${process}"`, notify: buildStartAndStopScripts(unit) };
  expect(getStandbyCheckWarnings(translateScenario(parts))[0]?.summary).toMatch(/take them over$/);
  const agents = listResourceAgents(translateScenario(parts, { manageServices }));
  expect(agents?.filter((agent) => agent.startsWith('systemd:'))).toEqual([`systemd:${unit}`]);
});

it.each([
  ['script "/usr/bin/curl -sf http://127.0.0.1:80/"', 'haproxy'],
  ['script "wget -q http://[::1]/"', 'haproxy'],
  ['script "nc -z localhost 25"', 'postfix'],
  ['script /usr/bin/pg_isready', 'postgresql'],
  ['script /opt/check_haproxy.sh\nweight -60', 'haproxy'],
])('MIGRATION.md marks it as a guess that %j depends on %s', (check, unit) => {
  expect(renderReportText(translateScenario({ check, notify: buildStartAndStopScripts(unit) }))).toContain(
    `, if chk needs ${unit}.** kp2pcm guesses this dependency`,
  );
});

it('a check of localhost/nginx_status is not assumed to depend on haproxy', () => {
  expect(
    getStandbyCheckWarnings(
      translateScenario({ check: 'script "curl localhost/nginx_status"', notify: stop }),
    ),
  ).toEqual([]);
});
