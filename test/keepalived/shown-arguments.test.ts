import { expect, it } from 'vitest';
import { createArgumentHider, hideArguments } from '../../src/keepalived/shown-arguments.ts';

/** The hidden parts are between « and ». Everything else must stay. */
const readMarks = (marked: string) =>
  [marked.replace(/[«»]/g, ''), marked.replace(/«.*?»/g, '********')] as const;

it.each([
  'systemctl is-active --quiet haproxy',
  '/usr/bin/killall -0 nginx',
  'nc -z -w 2 127.0.0.1 8080',
  'curl -sf -o /dev/null http://127.0.0.1:8080/health',
  '/etc/keepalived/notify.sh MASTER haproxy 192.0.2.10 eth0 --port 8080',
  'sudo -u postgres timeout 2 pg_isready -h db1',
  "/bin/sh -c 'ss -ltn 2>/dev/null | grep -q :3128 || exit 1'",
  '/opt/probe «monitor» «tulip»',
  '/opt/probe -k «tulip» -x«tulip» --login=«tulip»',
  '/opt/probe «4711» «dHVsaXA=» «tu;lip» «$tulip»',
  "/opt/probe «'two words'» «unclosed'quote»",
  'env LOGIN=«tulip» /opt/probe «tulip»',
  'timeout 2 /opt/probe «tulip»',
  'curl http://127.0.0.1/«tulip/x?id=tulip»',
  'redis-cli -a «123» ping',
  "/bin/bash -ec 'pidof nginx&&/opt/probe «tulip»;exit $?'",
  "/bin/sh -c 'echo «tulip» | nc localhost 25'",
  `/bin/sh -c 'test "$(/opt/probe «tulip»)" = 1'`,
  "su postgres -c '/opt/probe «tulip»'",
  'pidof nginx;/opt/probe «tulip»',
  'systemctl set-environment LOGIN=«tulip»',
])('a reader sees only the programs and the harmless arguments of %s', (marked) => {
  const [command, shown] = readMarks(marked);
  expect(hideArguments(command)).toBe(shown);
});

it.each([
  '\tscript\t"/opt/probe «tulip»"\tnobody nogroup # the usual check\r',
  '@lb1 notify_master /opt/up «tulip»\r',
  'MISC_CHECK { misc_path "/opt/probe «tulip»" }',
  'script "/opt/probe" -k «Tulip»',
  'script "/opt/probe «tulip»',
  'scirpt "/opt/probe «tulip»"',
  '#script "/opt/probe «tulip»"',
  '$WORD=«tulip»\n$LOGIN=${WORD}\n$LINK=team0\ninterface $LINK\nscript "/opt/probe $LOGIN $LINK" \\',
  '# This script checks the database.',
  '$LOGIN=«tulip»\n$PRIORITY=1000\nscript "/opt/probe ${LOGIN}"',
])('a quoted line of keepalived.conf hides the same arguments: %j', (marked) => {
  const [text, shown] = readMarks(marked);
  const lines = text.split('\n');
  expect(lines.map(createArgumentHider(lines)).join('\n')).toBe(shown);
});
