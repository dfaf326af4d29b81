import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { findWarnings } from '../../../src/plan/warnings.ts';
import { getScriptPart } from '../../../templates/scripts/index.ts';
import { translateScriptPair } from '../../mapping/script-pair.ts';

const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-outages-'));
afterAll(() => rmSync(folder, { recursive: true }));

function runParts(files: Readonly<Record<string, string>>, commands: string): string[] {
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), `${text}\n`);
  const parts = ['lasting-outages', 'scan-commands', 'power-commands'].map(getScriptPart).join('\n');
  const input = `set -euo pipefail; add_hook() { :; }; this_node=lb1
    ${parts.replace('" /etc/kp2pcm/environment', '" environment')}\n${commands}`;
  const { status, stdout, stderr } = spawnSync('bash', ['--norc'], { input, cwd: folder, encoding: 'utf8' });
  expect([status, stderr]).toEqual([0, '']);
  return stdout.split('\n').slice(0, -1);
}

describe('the unit of Keepalived', () => {
  const disabled = 'LoadState=loaded\nUnitFileState=disabled\nWantedBy=keepalived.service\nRequiredBy=';
  const inspectUnit = (
    lines: string,
    files: Readonly<Record<string, string>> = {},
    runsScripts = 'yes',
  ): string[] =>
    runParts(
      {
        unit: `# /etc/systemd/system/keepalived.service\n${lines}`,
        state: disabled,
        environment: '',
        ...files,
      },
      `systemctl() { if [[ $1 == cat ]]; then cat unit; else cat state; fi; }
      node_report_unit_overrides keepalived.service ' nginx ' ${runsScripts}`,
    );

  it.each([
    ['Debian', 'Wants=network-online.target', '# Options\nDAEMON_ARGS=""'],
    ['RHEL', 'Wants=network-online.target syslog.target', 'KEEPALIVED_OPTIONS="-D"'],
    ['a local copy', 'ExecStartPre=-/bin/sleep 5\nExecStart=/usr/sbin/keepalived ${FLAGS}', 'FLAGS=-D'],
  ])('of %s has no risk', (_, lines, options) => {
    expect(inspectUnit(`${lines}\nEnvironmentFile=-${folder}/options`, { options })).toEqual([]);
  });

  it('must not be the only unit that starts another one, unless the cluster runs that', () => {
    const wants = 'Wants=nginx.service haproxy.service';
    expect(inspectUnit(wants)).toEqual([
      expect.stringMatching(/^risk KP773 .* systemctl enable haproxy\.service$/),
    ]);
    const fixed = disabled.replace('disabled', 'static');
    expect(inspectUnit(wants, { state: fixed }).join()).toContain(
      'add-wants multi-user.target haproxy.service',
    );
    for (const state of [
      disabled.replace('disabled', 'enabled'),
      disabled.replace('=loaded', '=not-found'),
      fixed.replace('WantedBy=', '$&multi-user.target '),
    ])
      expect(inspectUnit(wants, { state })).toEqual([]);
  });

  it('must set no variable that scripts would lose', () => {
    const lines = `Environment=ZONE=a "TOKEN=top secret"\nEnvironmentFile=${folder}/options`;
    const options = 'https_proxy=proxy';
    expect(inspectUnit(lines, { options, environment: 'ZONE=a' })).toEqual([
      expect.stringMatching(/^risk KP774 keepalived\.service sets TOKEN https_proxy\. /),
    ]);
    expect(inspectUnit(lines, { options, environment: 'ZONE=a\nTOKEN=b\nhttps_proxy=c' })).toEqual([]);
    expect(inspectUnit(lines, { options }, 'no')).toEqual([]);
  });

  it('must set nothing up at its start', () => {
    expect(inspectUnit('ExecStartPre=/opt/prepare-keepalived --key secret')).toEqual([
      expect.stringMatching(/^risk KP775 .*ExecStartPre=\/opt\/prepare-keepalived, /),
    ]);
  });

  it.each([
    'ExecStartPre=/opt/login\t--password=hunter2',
    'ExecStartPost=\t"/opt/login" hunter2',
    'ExecStartPre=/opt/login\\x20hunter2',
    'ExecStopPost=/opt/login\thunter2',
  ])('is quoted without the arguments of %j', (line) => {
    expect(inspectUnit(line)).toEqual([expect.stringMatching(/ has Exec\w+=\/opt\/login, which /)]);
  });

  it.each([
    'KEY="first\nhunter2="',
    "KEY='first\nhunter2='",
    'KEY="a \\" b\nhunter2=c"',
    'KEY=first\\\nhunter2=c',
    'KEY=first\r\nhunter2=\r',
    'KEY=first\nhunter2=\n# a comment',
    "# the key's \"name\nKEY=it's",
  ])('is quoted without any part of the value in %j', (text) => {
    expect(inspectUnit(`EnvironmentFile=${folder}/options`, { options: `${text}\nZONE="a"` })).toEqual([
      expect.stringContaining(' sets KEY ZONE. '),
    ]);
  });

  it('is quoted without what follows an escaped quote or an unclosed one', () => {
    const lines = `Environment="KEY=a\\" hunter2=\\"b"\nEnvironmentFile=${folder}/options`;
    expect(inspectUnit(lines, { options: 'ZONE="a\nhunter2=b' })).toEqual([
      expect.stringContaining(' sets KEY ZONE. '),
    ]);
  });

  it.each([
    ['keepalived lb2 lb1', 0],
    ['keepalived lb2', 1],
    ['ldirectord lb2 lb1', 1],
  ])('with the balancers %s, has %i start commands that lb1 would lose', (balancers, count) => {
    expect(inspectUnit('ExecStartPre=/sbin/ipvsadm -A', {}, `yes '${balancers}'`)).toHaveLength(count);
  });
});

it.each([
  ['ipmitool -I lanplus -H bmc chassis power cycle', true],
  ['/usr/sbin/fence_ipmilan -a bmc', true],
  ['virsh -c qemu+ssh://host/system destroy lb2', true],
  ['aws ec2 stop-instances --instance-ids i-1', true],
  ['curl -X POST https://bmc/redfish/v1/Systems/1/Actions/ComputerSystem.Reset', true],
  ['hcloud server poweroff lb2', true],
  ['ssh lb2 "systemctl reboot"', true],
  ['ipmitool -H bmc chassis power status', false],
  ['fence_ipmilan -a bmc -o status', false],
  ['echo "run ipmitool -H bmc power off; ssh lb2 reboot"', false],
  ['true # ssh lb2 reboot', false],
  ['ssh lb2 systemctl restart haproxy', false],
])('preflight and the translation agree whether `%s` powers off a machine', (command, isPowerOff) => {
  const text = `#!/bin/sh\n${command}\n`;
  const { plan } = translateScriptPair({
    lines: ['notify_master /etc/keepalived/master.sh'],
    files: { 'master.sh': text },
  });
  const found = runParts(
    { 'master.sh': text },
    `node_find_power_commands lb1 root '' run ${folder}/master.sh`,
  );
  expect([found.length > 0, findWarnings(plan, 'KP636').length > 0]).toEqual([isPowerOff, isPowerOff]);
});
