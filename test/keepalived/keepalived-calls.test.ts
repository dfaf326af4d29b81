import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { findKeepalivedStartStopCommands } from '../../src/keepalived/tracking/keepalived-calls.ts';

const lines = {
  stop: [
    'systemctl stop keepalived',
    '  sudo /usr/bin/systemctl  --no-block stop\tnginx keepalived.service >/dev/null 2>&1',
    'service keepalived stop',
    'if ! pidof nginx; then /etc/rc.d/init.d/keepalived stop; fi',
    '[ $? -ne 0 ] && cd /opt && pkill keepalived # hand over',
    '/usr/bin/killall -9 keepalived',
    'pkill -f "/usr/sbin/keepalived"',
    'kill $(cat /var/run/keepalived.pid)',
    'kill -9 "$(cat /var/run/keepalived.pid)"',
    'kill -15 `pidof keepalived`',
    "ps -ef|grep keepalived|grep -v grep|awk '{print $2}'|xargs kill -9",
    "bash -c 'sleep 1; systemctl stop keepalived'",
    'echo "no answer" && systemctl stop keepalived && echo "it is over" >>/var/log/x',
  ],
  start: [
    'systemctl restart keepalived',
    'systemctl is-active -q keepalived || systemctl start keepalived',
    'service keepalived restart',
    'ssh lb2 "systemctl restart keepalived"',
    'systemctl enable --now keepalived',
    'systemctl stop keepalived; systemctl start keepalived',
  ],
  nothing: [
    '#!/bin/bash',
    '# systemctl stop keepalived',
    'true # pkill keepalived',
    'echo "systemctl restart keepalived"',
    'echo systemctl stop keepalived',
    'logger -t check "killall keepalived: $?"',
    'text="service keepalived stop failed"',
    'kill -USR1 $(cat /var/run/keepalived.pid)',
    'kill -HUP "$(cat /run/keepalived.pid)"',
    'killall -q -0 keepalived || exit 1',
    'systemctl is-active keepalived',
    'systemctl try-restart keepalived',
    'systemctl reload keepalived',
    'systemctl stop keepalived-exporter; systemctl status keepalived',
    'systemctl restart nginx; tail /var/log/keepalived.log',
    '/etc/keepalived/stop.sh',
  ],
};
const testCases = Object.entries(lines).flatMap(([verb, some]) => some.map((line) => [line, verb] as const));

it.each(testCases)('%s: %s', (line, verb) => {
  expect(
    findKeepalivedStartStopCommands(`#!/bin/sh\n${line}\n`).map((call) => [call.line, call.verb]),
  ).toEqual(verb === 'nothing' ? [] : [[2, verb]]);
});

it('the preflight finds the same in a file on a node, and stops at a start', () => {
  const directory = mkdtempSync(join(tmpdir(), 'kp2pcm-calls-'));
  try {
    const file = join(directory, 'check.sh');
    // Start the script with a comment that is not valid UTF-8, to check that the remaining lines are still scanned.
    writeFileSync(file, Buffer.from(`# \xb2\xe2\n${testCases.map(([line]) => line).join('\n')}\n`, 'latin1'));
    const program =
      'set -euo pipefail; declare -A hooks; . templates/scripts/try-scripts.sh; node_scan_for_keepalived_calls run "$1"';
    const output = execFileSync('bash', ['-c', program, 'bash', file], { encoding: 'utf8' });
    const found = output.split('\n').map((line) => line.replace(/(:\d+ \S+).*/, '$1'));
    const expected = testCases.flatMap(([, verb], index) => {
      const place = `${file}:${index + 2}`;
      return verb === 'nothing' ? [] : verb === 'start' ? `problem ${place} starts` : `warn ${place} stops`;
    });
    expect(found).toEqual([...expected, '']);
  } finally {
    rmSync(directory, { recursive: true });
  }
});

it.each([
  ['systemctl stop keepalived\nexit 1', true],
  ['if bad; then\n  pkill keepalived\n  sleep 1; exit 2\nfi\nexit 0', true],
  ['if bad; then\n  pkill keepalived\nfi\nexit 0', false],
  ['if bad; then pkill keepalived; else exit 1; fi', false],
])('what follows in the same branch says whether the script fails: %j', (text, fails) => {
  expect(findKeepalivedStartStopCommands(text)).toMatchObject([{ fails }]);
});
