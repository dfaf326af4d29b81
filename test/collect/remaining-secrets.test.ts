import { expect, it } from 'vitest';
import { maskCollectedNodes } from '../../src/collect/masked-copies.ts';
import { useTemporaryDirectory } from '../cli/cli-run.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';
import { checkOutNodes, collectFiles } from './node-in-memory.ts';

const workplace = useTemporaryDirectory();

async function listUncertainPlaces(
  script: string,
  line = 'notify_master /opt/up',
  otherFiles = {},
): Promise<string[] | undefined> {
  const node = await collectFiles(
    'lb1',
    `${line.startsWith('notify') ? '' : `${line}\n`}${renderVrrpInstance({ lines: line.startsWith('notify') ? [line] : [] })}`,
    { '/opt/up': script, ...otherFiles },
  );
  const masked = maskCollectedNodes(new Map([['lb1', node]]), () => '').get('lb1')?.value;
  return masked?.uncertainFiles?.map(({ path, lines }) => `${path.replace(/.*\//, '')}:${lines ?? 'all'}`);
}

// No pattern knows that the word tulip is a password here.
it.each([
  ['#!/usr/bin/env python3\nprint(1)\n', 'all'],
  ['#!/usr/bin/expect -f\nexit\n', 'all'],
  ['#!/bin/sh\rcloud login me tulip\r', 'all'],
  ['connect("db", "root", "tulip")\n', 'all'],
  ['#!/bin/sh\ncloud me tulip\n', '2'],
  ['#!/bin/sh\r\nlogger up\r\ncloud me tulip\r\n', '3'],
  ['unused() {\n  cloud me tulip\n}\n', '2'],
  ['true\necho "$(cloud me tulip)"\n', '2'],
  ['true\nif [[ -n `cloud me tulip` ]]; then exit 1; fi\n', '2'],
  ['echo tulip | cloud\n', '1'],
  ['cloud <<END\ntulip\nEND\n', '1'],
  ['W=tulip\n', '1'],
  ['#!/bin/sh\nW=tulip\ncloud "$W"\n', '3'],
  ['#!/bin/sh\nW=tulip\nexport W\nlogger "$W"\ncloud\n', '3'],
  ['#!/bin/sh\nW="cloud me tulip"\n$W\n', '3'],
  ['echo tulip >/etc/cloud\n', '1'],
  ['#!/bin/sh\necho tulip >/run/state.auth\n', '2'],
  ['#!/bin/bash\necho tulip >/dev/tcp/192.0.2.9/23\n', '2'],
  ['#!/bin/sh\necho tulip >&3\n', '2'],
  ['#!/bin/sh\nsystemctl set-environment W=tulip\n', '2'],
  ['#!/bin/sh\nip xfrm state add enc aes tulip\n', '2'],
  ...[
    'f() { cloud "$1"; }; f tulip',
    'f() { for w; do cloud "$w"; done; }; f tulip',
    'f() { echo tulip; }; cloud "$(f)"',
    'for w in tulip; do cloud $w; done',
    'cloud "${1:-tulip}"',
    'A=tu; B=${A}lip; cloud "$B"',
    'set -- tulip; cloud "$@"',
    'read W <<<tulip; cloud "$W"',
    'echo tulip | tr a b | nc 192.0.2.9 23',
    'echo tulip | tee /etc/cloud',
    'echo tulip | cat >/etc/cloud',
    'cloud < <(echo tulip)',
    'sudo -u me timeout 2 cloud tulip',
    'su - me -c "cloud tulip"',
    'sed -i s/old/tulip/ /etc/cloud',
    'curl https://push.example.com/tulip',
    'curl -d tulip http://localhost/',
    'docker exec web cloud tulip',
    'cloud -p 4711',
    'cloud --pin 4711',
  ].map((line) => [`#!/bin/bash\n${line}\n`, '2']),
  ['# The password is tulip.\n', '1'],
  ['# cloud -x tulip\n', '1'],
  ['# root, Tulip#42\n', '1'],
])('names the script %j', async (script, lines) => {
  expect(await listUncertainPlaces(script)).toEqual([`up:${lines}`]);
});

it.each(['W=${W:-tulip}', 'word() { echo tulip; }'])('names a sourced file with %s', async (line) => {
  const library = { '/opt/lib': `#!/bin/sh\n${line}\n` };
  expect(await listUncertainPlaces('#!/bin/sh\n. /opt/lib\n', undefined, library)).toEqual(['lib:2']);
});

it.each([
  'notify_master "/opt/up me tulip"',
  'notify_master /opt/up me tulip',
  '# The password was tulip.',
  'auth_pas tulip',
  '$W=Tulip42',
])('names a keepalived.conf with the line %s', async (line) => {
  expect(await listUncertainPlaces(':\n', line)).toEqual([expect.stringMatching(/^keepalived\.conf:\d+$/)]);
});

it('names no file in which each line is known to be harmless', async () => {
  const script = `#!/bin/bash
# Restarts the proxy if it does not answer.
UNIT=haproxy
say() { echo "$(date) $1" >>/var/log/up.log; }
if ! curl -sf http://localhost:8080/healthz >/dev/null || [ "$(ps -C $UNIT | wc -l)" -lt 2 ]; then
  say "restarting $UNIT"
  systemctl restart "$UNIT"
fi
`;
  expect(await listUncertainPlaces(script, 'notify_master "/opt/up master" root')).toEqual([]);
});

it.each([
  'nc -z -w 2 127.0.0.1 3306',
  'PORT=6443; curl -sfk --max-time 2 "https://localhost:$PORT/readyz" -o /dev/null',
  'TYPE=$1; echo "$3" >/run/role',
  'echo "now $3" | mail -s "change of $2" ops@example.com',
  'echo "now $3" | tee -a /var/log/up.log',
  'CLI="/usr/bin/redis-cli -p 6380"; $CLI info replication | grep -q role:master',
  'sudo -u postgres psql -Atc "select pg_is_in_recovery()"',
  'su - postgres -c "pg_ctl promote -D /pg/main"',
  'timeout 2 bash -c "</dev/tcp/127.0.0.1/80"',
  'dig +short @127.0.0.1 example.com',
  'drbdadm primary r0 && mount -t xfs /dev/drbd0 /export',
  '. /opt/lib; bring_up nginx',
  '# killall -0 nginx',
])('does not name a script with %s', async (line) => {
  const library = { '/opt/lib': 'bring_up() { systemctl start "$1"; }\n' };
  expect(await listUncertainPlaces(`#!/bin/bash\n${line}\n`, undefined, library)).toEqual([]);
});

it.each([
  ['cloud me Tulip4you', ['KP689']],
  ['fs_cli -p tulip', ['KP630']],
  ['cloud me KP2PCM_MASKED', null],
])('the check of CI passes a masked copy with "%s", and gives the notes %j', async (line, codes) => {
  const configuration = renderVrrpInstance({ lines: ['notify /opt/up'] });
  const node = await collectFiles('lb1', configuration, { '/opt/up': ':\n' });
  checkOutNodes(
    workplace,
    [...maskCollectedNodes(new Map([['lb1', node]]), () => '').values()].flatMap(({ value }) => value ?? []),
  );
  workplace.write({ 'lb1/opt/up': `#!/bin/sh\n${line}\n` });
  await workplace.kp2pcm(['-o', 'out', 'lb1']);
  const { exitCode, stderr } = await workplace.kp2pcm(['regenerate', '--check']);
  expect([exitCode, stderr.match(/(?<=note\[)KP6(?:30|89)/g)]).toEqual([0, codes]);
  expect(stderr).not.toMatch(/tulip/i);
});
