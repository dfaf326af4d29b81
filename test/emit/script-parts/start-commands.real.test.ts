import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { getScriptPart } from '../../../templates/scripts/index.ts';
import { requireTool } from '../../require-tool.ts';

const units = 'etc/systemd/system';
const dropIn = `${units}/checker.service.d/kp2pcm.conf`;
const ownUnit = {
  [`${units}/keepalived.service`]: '[Service]\nExecStartPre=/bin/echo add\nExecStop=/bin/true',
};

/** Starts the checker on a node with these files. Prints whether the drop-in exists at the start, and then its lines. */
function startChecker(files: Readonly<Record<string, string>>, setUp = '', afterwards = ''): string[] {
  const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-start-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), `${text}\n`);
  }
  const parts = ['start-checkers', 'lasting-outages'].map(getScriptPart).join('\n');
  const input = `set -euo pipefail; add_hook() { :; }
    ${parts.replace(/[ =](?=\/etc\/systemd|\{\/usr)/g, `$&${folder}`)}
    node_install_file() { install -D -m "$2" <(printf %s "$3") "$1"; }
    node_start_lvs_without_failed_servers() { if [[ -e ${dropIn} ]]; then echo with; else echo without; fi; }
    systemctl() { [[ $1 != is-active ]]; }; ipvsadm() { echo '-A -t 192.0.2.1:80'; }; ${setUp}
    node_start_real_server_checker checker.service keepalived.service .
    grep -s '^E' ${dropIn} || true; ${afterwards}`;
  return execFileSync('bash', ['--norc'], { input, cwd: folder, encoding: 'utf8' }).split('\n').slice(0, -1);
}

describe("the start commands of Keepalived's unit", () => {
  const copy = 'ExecStartPre=-/bin/echo add';

  it('reach the checker only after its start at the cutover, even if an earlier migration has left them', () => {
    expect(startChecker({ ...ownUnit, [dropIn]: copy })).toEqual(['without', copy]);
  });

  it('run at the first start on a node whose table is empty', () => {
    expect(startChecker(ownUnit, 'ipvsadm() { :; }')).toEqual(['with', copy]);
  });

  it('reach a running checker from the drop-ins of a masked unit, with their variables and their order', () => {
    const files = {
      'lib/systemd/system/keepalived.service':
        'EnvironmentFile=-/etc/default/keepalived\nExecStartPre=/bin/ls',
      [`${units}/keepalived.service.d/a.conf`]: '[Service]\nExecStartPre=\n ExecStartPre = +/bin/echo \\\n$A',
      [`${units}/keepalived.service.d/b.conf`]:
        '[Service]\nEnvironment=A=1\n#ExecStartPre=/bin/false\nExecStartPost=sleep 1\nExecStartPost=+-/bin/echo',
    };
    const setUp = `systemctl() { :; }; ln -s /dev/null ${units}/keepalived.service`;
    expect(startChecker(files, setUp)).toEqual([
      'EnvironmentFile=-/etc/default/keepalived',
      'ExecStartPre=',
      'ExecStartPre=-+/bin/echo  $A',
      'Environment=A=1',
      'ExecStartPost=-sleep 1',
      'ExecStartPost=+-/bin/echo',
    ]);
  });

  it('are dropped if none of them sets anything up', () => {
    const files = { [`${units}/keepalived.service`]: 'ExecStartPre=/bin/sleep 9', [dropIn]: copy };
    expect(startChecker(files, 'systemctl() { :; }')).toEqual([]);
  });

  it.skipIf(!requireTool('systemd-analyze'))('become a drop-in that systemd reads', () => {
    const files = { ...ownUnit, [`${units}/checker.service`]: '[Service]\nExecStart=/bin/true' };
    const verify = `SYSTEMD_LOG_LEVEL=debug systemd-analyze verify ${units}/checker.service 2>&1 | grep 'Line: /bin/echo'`;
    expect(startChecker(files, '', verify).at(-1)?.trim()).toBe('Command Line: /bin/echo add');
  });
});
