// Runs the functions that inspect and adopt a unit on a node, with stubs for systemd and the kernel.
import { spawnSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { copyShellFunctions } from '../../../src/emit/targets/copied-functions.ts';

/** @param unit Shell assignments with the properties of the unit, and with what else the stubs answer. */
function runOnNode(call: string, unit: string): string {
  const script = `set -euo pipefail
    ActiveState=active NRestarts=0 ControlGroup=/web standby=off nonlocal=0 listens= journal= ActiveEnterTimestamp=; ${unit}
    systemctl() { if [[ $1 == show ]]; then local name=\${3#*=}; echo "\${!name}"; fi; }
    crm_standby() { if [[ $* == *reboot ]]; then grep . <<<"\${transient:-}" || return 105; else echo $standby; fi; }
    sysctl() { echo $nonlocal; }; sleep() { :; }; find() { echo pid=7,; }
    ss() { for one in $listens; do echo "tcp LISTEN 0 9 \${one/+/ *:* } *:* users:((web,pid=7,fd=3))"; done; }
    journalctl() { [[ $3 != --since=-600s ]] || tr , '\\n' <<<"$journal"; }
    install() { echo "$5"; cat; }
    ${copyShellFunctions(call.split(' ', 1))}
    ${call}`;
  const { status, stdout, stderr } = spawnSync('bash', ['-c', script], { encoding: 'utf8' });
  expect([status, stderr]).toEqual([0, '']);
  return stdout;
}

describe('check.sh', () => {
  const restarted = (count: number, when: string) =>
    `NRestarts=${count} InactiveExitTimestamp=$(date -ud '${when}')`;
  const repeated = (lines: string) => `journal='${`${lines},`.repeat(3)}'`;

  it.each([
    ['a clone that has failed', 'clone', 'ActiveState=failed', /^problem web is down/],
    ['a clone that systemd keeps starting', 'clone', 'ActiveState=activating', /^problem web is down/],
    ['three restarts', 'member', restarted(3, '1 minute ago'), /^warn web keeps crashing.* 3 times/],
    [
      'three exits',
      'clone',
      repeated('Started web,Failed with result'),
      /^warn web keeps crashing.* 3 times/,
    ],
  ])('reports %s', (_, kind, unit, finding) => {
    expect(runOnNode(`node_check_unit_health web ${kind}`, unit)).toMatch(finding);
  });

  it.each([
    ['a stopped clone on a node in standby', 'clone', 'ActiveState=inactive standby=on'],
    ['a stopped clone in a transient standby', 'clone', 'ActiveState=inactive transient=yes'],
    ['a stopped member of a group', 'member', 'ActiveState=inactive'],
    [
      'starts that have failed',
      'clone',
      repeated('Started web,Stopping web,Starting web,Failed with result'),
    ],
    [
      'restarts after reset-failed',
      'clone',
      repeated('Started web,Failed with result,Scheduled restart job'),
    ],
    [
      'exits under Keepalived',
      'clone',
      `ActiveEnterTimestamp=now ${repeated('Started web,Failed with result')}`,
    ],
    ['two restarts', 'clone', restarted(2, '1 minute ago')],
    ['restarts that ended long ago', 'clone', restarted(9, '1 hour ago')],
  ])('accepts %s', (_, kind, unit) => {
    expect(runOnNode(`node_check_unit_health web ${kind}`, unit)).toBe('');
  });
});

describe('preflight', () => {
  const check = (unit: string, kind = 'clone') =>
    runOnNode(`node_check_nonlocal_bind web ${kind} 192.0.2.5 fd00::5`, unit);

  it('names the sysctl for a cloned service that listens on a VIP', () => {
    expect(check('listens=192.0.2.5:80')).toMatch(/^problem .* sysctl -w net.ipv4.ip_nonlocal_bind=1\n$/);
    expect(check('listens=[fd00::5]:80')).toContain('net.ipv6.ip_nonlocal_bind=1');
    expect(check('listens="192.0.2.5:80 127.0.0.1:80"')).toContain('net.ipv4.ip_nonlocal_bind=1');
  });

  it('stops for a cloned service that has failed on a standby, where it has no sockets to show', () => {
    expect(check('ActiveState=failed ControlGroup=')).toMatch(/^problem web has failed.*ip_nonlocal_bind/);
  });

  it.each([
    'listens=192.0.2.5:80 nonlocal=1',
    'listens="0.0.0.0:80 192.0.2.50:81"',
    'listens=192.0.2.5:80+freebind',
    'listens="192.0.2.5:53 127.0.0.1:53 192.0.2.1:53"',
  ])('accepts %s', (unit) => expect(check(unit)).toBe(''));

  it('accepts a service that moves with its VIP', () =>
    expect(check('listens=192.0.2.5:80', 'member')).toBe(''));
});

it('an adopted unit is ordered before Pacemaker, so that a shutdown stops it after the VIPs have left', () => {
  expect(runOnNode('node_stop_unit_after_pacemaker kp2pcm-web', ':')).toMatch(
    /^\/run\/systemd\/system\/kp2pcm-web.service.d\/50-pacemaker.conf\n\[Unit\]\nBefore=pacemaker.service\n/,
  );
});

it.each([
  ['Restart=always', '50-pacemaker', 'Restart=no', 'Restart=always'],
  ['Restart=always', '10-site', 'Restart = on-failure', 'Restart=on-failure'],
  ['RestartSec=5', '51-kp2pcm', 'Restart=always', undefined],
  ['Restart=no', 'override', 'Restart=always', undefined],
])(
  'a unit with %s, whose drop-in %s has %s, gets %s after the drop-in of Pacemaker',
  (own, name, added, line) => {
    const input = `# /lib/systemd/system/web.service\n${own}\n\n# /etc/systemd/system/web.service.d/${name}.conf\n${added}\n`;
    const script = `systemctl() { cat; }\n${copyShellFunctions(['node_print_restart_drop_in'])}node_print_restart_drop_in web`;
    expect(spawnSync('bash', ['-c', script], { input, encoding: 'utf8' }).stdout.split('\n').at(-2)).toBe(
      line,
    );
  },
);
