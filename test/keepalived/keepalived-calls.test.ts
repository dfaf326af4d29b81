import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { findKeepalivedCalls } from '../../src/keepalived/services/keepalived-commands.ts';
import { readScriptText } from './read-script.ts';

/** Lines of a script, by what the translation finds in them and, after the slash, by what preflight finds. */
const lines = {
  'stop/stops': [
    'systemctl stop keepalived',
    '  sudo /usr/bin/systemctl  --no-block stop\tnginx keepalived.service >/dev/null 2>&1',
    'service keepalived stop',
    'if ! pidof nginx; then /etc/rc.d/init.d/keepalived stop; fi',
    '[ $? -ne 0 ] || cd /opt && pkill keepalived # hand over',
    '/usr/bin/killall -9 keepalived',
    'pkill -f "/usr/sbin/keepalived"',
    'kill $(cat /var/run/keepalived.pid)',
    'kill -9 "$(cat /var/run/keepalived.pid)"',
    'kill -15 `pidof keepalived`',
    "ps -ef|grep keepalived|grep -v grep|awk '{print $2}'|xargs kill -9",
    "bash -c 'sleep 1; systemctl stop keepalived'",
    'echo "no answer" && systemctl stop keepalived && echo "it is over" >>/var/log/x',
    'pgrep nginx || systemctl stop keepalived',
    'pidof nginx || systemctl stop keepalived>/dev/null',
    'logger "node #1 is down"; systemctl stop keepalived',
    "trap 'pkill keepalived' EXIT",
    'pkill -f "keepalived -D"',
  ],
  'stop/names': [
    'UNIT=keepalived; pidof nginx || systemctl stop $UNIT',
    'pkill keepalive',
    'pkill -f /etc/keepalived/keepalived.conf',
    'systemctl stop keepalived@vip',
    'systemctl stop snap.keepalived.daemon',
  ],
  'name/stops': ['echo "systemctl stop keepalived" | at now'],
  'stop/tests': ['pid=$(pidof keepalived); kill "$pid"', 'read -r pid </run/keepalived.pid; kill "$pid"'],
  'start/starts': [
    'systemctl restart keepalived',
    'service keepalived restart',
    'ssh lb2 "systemctl restart keepalived"',
    'systemctl enable --now keepalived',
  ],
  'start/names': ['/usr/sbin/keepalived -D'],
  'stop,start/starts': ['systemctl stop keepalived; systemctl start keepalived'],
  'ask,start/starts': ['systemctl is-active -q keepalived || systemctl start keepalived'],
  'ask,start/names': [
    'for unit in nfs keepalived; do systemctl is-active $unit || systemctl restart $unit; done',
  ],
  'ask/tests': [
    'systemctl status keepalived',
    'systemctl is-active --quiet keepalived.service || exit 1',
    'service keepalived status',
    'pkill -0 keepalived',
    'killall -q -0 keepalived || exit 1',
    '/usr/bin/killall -s 0 keepalived',
    'pgrep -x "keepalived"',
    'pidof /usr/sbin/keepalived',
    'count=$(ps -C keepalived --no-header | wc -l)',
    'ps aux | grep [k]eepalived',
    'kill -0 $(pidof keepalived)',
    'kill -0 $(cat /run/keepalived.pid)',
    '[[ -e /run/keepalived.pid ]]',
    '[ -d /sys/fs/cgroup/system.slice/keepalived.service ]',
    'grep -q . /sys/fs/cgroup/system.slice/keepalived.service/cgroup.procs',
    'test -L /run/systemd/units/invocation:keepalived.service',
  ],
  'ask/names': [
    'pgrep -f /etc/keepalived/keepalived.conf',
    'CONF=/etc/keepalived/keepalived.conf; ps -ef | grep "$CONF"',
    'ps -ef | grep keepalive | grep -v grep',
    'ps -ef | grep -i Keepalived',
    'ps aux | grep -Eq "nginx|keepalived"',
    'pgrep -f "keepalived.*-D"',
    "ps -e | awk '/[k]eepaliv/ { n++ } END { exit !n }'",
    'ps -C nginx,keepalived',
    '[[ $(ps -e) == *keepalived* ]]',
    'case $(ps -e) in *keepalived*) exit 0 ;; esac',
  ],
  'name/names': [
    'docker stop keepalived-vip',
    'systemctl stop lb-keepalived',
    'grep -q keepalived "$FILE"',
    'kill $PPID',
    '$RUN "pkill keepalive"',
  ],
  'read/names': [
    'systemctl restart nginx; tail /var/log/keepalived.log',
    'LOG=/var/log/keepalived/vrrp.log; grep -q MASTER "$LOG"',
    'tail /var/log/messages | awk "/Keepalived_vrrp/" | grep MASTER',
    'grep "Entering MASTER STATE" /var/log/syslog',
    'kill -USR1 $(cat /run/keepalived.pid); grep -q MASTER /tmp/keepalived.data || exit 0',
    'kill -HUP "$(cat /run/keepalived.pid)"',
    'journalctl -u keepalived | tail -1 | grep -q MASTER || exit 0',
    'systemctl try-restart keepalived',
    'systemctl reload keepalived',
  ],
  '/names': ['text="service keepalived start failed"'],
  '/': [
    '# systemctl stop keepalived',
    'true # pkill keepalived',
    'echo "systemctl restart keepalived"',
    'echo "$(date): systemctl restart keepalived"',
    'echo systemctl stop keepalived',
    'logger -t keepalived "killall keepalived: $?"',
    'systemctl stop keepalived-exporter',
    'OWN=/var/log/keepalived-state.log; date >>"$OWN"',
    'grep -c virtual_ipaddress /etc/keepalived/keepalived.conf',
    'curl --keepalive-time 5 http://localhost/ | grep -i keep-alive',
    'grep keepalive_timeout /etc/nginx/nginx.conf',
    'pgrep -f /opt/keepalived/check_keepalived.sh',
    'mail -s "Keepalived is MASTER" root',
    '$RUN; lb::keepalived::log; cat /run/nginx-ha-keepalived.state; check_keepalived # keepalived',
    'ps aux | grep nginx | grep -v keepalived',
    'ps -C nginx >>/etc/keepalived/keepalived.log',
    '/etc/keepalived/stop.sh',
  ],
};
const testCases = Object.entries(lines).flatMap(([verbs, some]) =>
  some.map((line) => [line, ...verbs.split('/')] as [string, string, string]),
);

it.each(testCases)('the script line %j has these effects on Keepalived: [%s]', (line, verbs) => {
  const calls = findKeepalivedCalls(readScriptText(`#!/bin/bash\n${line}\n`));
  expect([...new Set(calls.map(({ call }) => call.verb))].join()).toBe(verbs);
  expect(calls.filter(({ at }) => at?.line !== 2)).toEqual([]);
});

const directory = mkdtempSync(join(tmpdir(), 'kp2pcm-calls-'));
afterAll(() => rmSync(directory, { recursive: true }));

function searchAsPreflight(file: string): string[] {
  const program =
    'set -euo pipefail; . templates/scripts/user-scripts/find-keepalived.sh; node_find_keepalived_in_scripts "$1"';
  return execFileSync('bash', ['-c', program, 'bash', file], { encoding: 'utf8' }).split('\n').slice(0, -1);
}

it('preflight classifies each sample script line by its use of Keepalived', () => {
  const file = join(directory, 'check.sh');
  // Start the script with a comment that is not valid UTF-8, to check that the remaining lines are still scanned.
  writeFileSync(file, Buffer.from(`# \xb2\xe2\n${testCases.map(([line]) => line).join('\n')}\n`, 'latin1'));
  const found = searchAsPreflight(file).map((text) => {
    const [, verb, line] = /^(\w+) .*:(\d+)$/.exec(text) ?? [];
    return `${verb}: ${testCases[Number(line) - 2]?.[0]}`;
  });
  expect(found).toEqual(testCases.flatMap(([line, , verb]) => (verb === '' ? [] : `${verb}: ${line}`)));
});

it('preflight also searches the files that a script sources or calls, each once', () => {
  const write = (name: string, text: string, mode: number) =>
    writeFileSync(join(directory, name), text, { mode });
  write('main.sh', `. "$(dirname "$0")/lib"\ncat ${directory}/notes\npidof x || ${directory}/leave\n`, 0o755);
  write('lib', 'give_up() { systemctl stop keepalived; }\n', 0o644);
  write('leave', `${directory}/main.sh\nservice keepalived restart\n`, 0o755);
  write('notes', 'systemctl start keepalived\n', 0o644);
  expect(searchAsPreflight(join(directory, 'main.sh'))).toEqual([
    `stops ${directory}/lib:1`,
    `starts ${directory}/leave:2`,
  ]);
});

it('preflight reports a file once if a script sources it under several paths', () => {
  const [main, common] = [join(directory, 'twice.sh'), join(directory, 'common')];
  writeFileSync(common, 'systemctl stop keepalived\n');
  symlinkSync(common, join(directory, 'link'));
  writeFileSync(main, `. ${directory}/./common\n. ${directory}/link\n. ${common}\n`);
  expect(searchAsPreflight(main)).toEqual([`stops ${common}:1`]);
});

it.each([
  ['systemctl stop keepalived\nexit 1', true],
  ['if bad; then\n  pkill keepalived\n  sleep 1; exit 2\nfi\nexit 0', true],
  ['fail() { exit 1; }\nbad || { pkill keepalived; fail; }', true],
  ['if bad; then\n  pkill keepalived\nfi\nexit 0', false],
  ['if bad; then pkill keepalived; else exit 1; fi', false],
  ['while bad; do pkill keepalived; worse && exit 1; done', false],
])('the script %j is known to exit with a failure after it stops Keepalived: %s', (text, fails) => {
  expect(findKeepalivedCalls(readScriptText(text))).toMatchObject([{ call: { fails } }]);
});
