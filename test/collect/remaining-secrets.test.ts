import { expect, it } from 'vitest';
import { maskCollectedNodes } from '../../src/collect/masked-copies.ts';
import { renderVrrpInstance } from '../vrrp-instance.ts';
import { collectFiles } from './node-in-memory.ts';

async function listUncertainPlaces(
  script: string,
  line = 'notify_master /opt/up',
): Promise<string[] | undefined> {
  const node = await collectFiles(
    'lb1',
    `${line.startsWith('notify') ? '' : `${line}\n`}${renderVrrpInstance({ lines: line.startsWith('notify') ? [line] : [] })}`,
    { '/opt/up': script },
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
  ['W=tulip\ncloud "$W"\n', '2'],
  ['W=tulip\nexport W\nlogger "$W"\ncloud\n', '2'],
  ['W="cloud me tulip"\n$W\n', '2'],
  ['echo tulip >/etc/cloud\n', '1'],
  ['# The password is tulip.\n', '1'],
  ['# cloud -x tulip\n', '1'],
  ['# root, Tulip#42\n', '1'],
])('names the script %j', async (script, lines) => {
  expect(await listUncertainPlaces(script)).toEqual([`up:${lines}`]);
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
