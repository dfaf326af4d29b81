import { execFileSync, spawnSync } from 'node:child_process';
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, it } from 'vitest';
import { buildLvsOnlyKeepalivedConf } from '../../../src/keepalived/lvs/checker-file.ts';
import { extractShellFunction } from '../../agents/script-function.ts';
import { findInstalledKeepalived } from '../../daemon/judge.ts';
import { getFixturePlan } from '../../docs/fixture-plans.ts';
import { parseKeepalivedConf } from '../../keepalived/understand-text.ts';

const fullConfiguration = `global_defs {
    lvs_sync_daemon veth0 inst V
}
vrrp_instance V {
    interface veth0
    virtual_router_id 5
    virtual_ipaddress {
        10.9.9.10/24
    }
}
virtual_server 10.9.9.10 80 {
    lb_algo rr
    lb_kind DR
    protocol TCP
    real_server 10.9.9.11 80 {
    }
}
`;

/**
 * Returns a stub systemctl script, which treats all keepalived processes as one systemd unit. `stop` sends SIGTERM and
 * SIGCONT to every process. This imitates KillMode=control-group, which Debian uses (see systemd.kill(5)).
 */
const buildSystemctlStub = (folder: string) => `#!/bin/bash
main=$(<'${folder}/main')
unit() { pgrep -x keepalived | while read -r pid; do if ! grep -q '^State:.Z' "/proc/$pid/status"; then echo "$pid"; fi; done; }
tell() { unit | while read -r pid; do kill -s "$1" "$pid" || true; done; }
case $* in
  'is-active '*) [[ -n $(unit) ]] ;;
  'show --property=Restart '*) echo Restart=no ;;
  'show --property=ActiveState '*) if [[ -n $(unit) ]]; then echo ActiveState=active; else echo ActiveState=failed; fi ;;
  'kill --signal='*) signal=\${2#--signal=} && tell "\${signal#SIG}" ;;
  'stop '*)
    tell TERM
    tell CONT
    while kill -0 "$main" 2>/dev/null; do sleep 0.05; done
    ;;
esac
`;

/** The numbers of the IPVS netlink commands, from linux/ip_vs.h. */
const ipvsCommands = { newService: '1', delService: '3', newDest: '5', delDest: '7', newDaemon: '9' };

describe.skipIf(!findInstalledKeepalived())('the real Keepalived with a virtual server', () => {
  const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-services-'));
  afterAll(() => rmSync(folder, { recursive: true, force: true }));
  const resolveTestFilePath = (name: string) => fileURLToPath(new URL(name, import.meta.url));
  const plan = getFixturePlan('lvs/kept-checker');
  const names = [
    'suspend_and_kill_keepalived',
    'find_addresses',
    'send_signal_to_systemd_unit',
    'wait_until_stopped',
  ];
  const functions = names.map((end) => extractShellFunction(plan, `node_${end}`, 'migrate.sh'));
  mkdirSync(join(folder, 'bin'));
  writeFileSync(join(folder, 'functions'), functions.join('\n'));
  writeFileSync(join(folder, 'whole.conf'), fullConfiguration);
  writeFileSync(
    join(folder, 'checker.conf'),
    buildLvsOnlyKeepalivedConf(parseKeepalivedConf(fullConfiguration).value)?.text ?? '',
  );
  writeFileSync(join(folder, 'bin/systemctl'), buildSystemctlStub(folder));
  chmodSync(join(folder, 'bin/systemctl'), 0o755);

  const runKeepalivedStopScenario = (stopMethod: string): Map<string, string[]> => {
    execFileSync('gcc', [
      '-shared',
      '-fPIC',
      '-o',
      join(folder, 'recorder.so'),
      resolveTestFilePath('ipvs-recorder.c'),
    ]);
    rmSync(join(folder, 'commands'), { force: true });
    const namespaceOptions = ['--net', '--pid', '--mount', '--mount-proc', '--fork', '--kill-child'];
    const words = [
      '100',
      'unshare',
      ...namespaceOptions,
      'bash',
      resolveTestFilePath('kept-services.sh'),
      folder,
      stopMethod,
    ];
    const { status, stdout, stderr } = spawnSync('timeout', words, { encoding: 'utf8' });
    expect(status, stderr).toBe(0);
    return new Map(
      stdout.split('\n').map((line): [string, string[]] => {
        const [part = '', values = ''] = line.split(': ');
        return [part, values.split(' ').filter(Boolean)];
      }),
    );
  };

  it('removes its IPVS services from the kernel at "systemctl stop"', () => {
    const parts = runKeepalivedStopScenario('usual');
    expect(parts.get('start')).toEqual(
      expect.arrayContaining([ipvsCommands.newService, ipvsCommands.newDest]),
    );
    expect(parts.get('stop')).toEqual(
      expect.arrayContaining([ipvsCommands.delService, ipvsCommands.delDest]),
    );
  });

  it('leaves its IPVS services and its VIP when migrate.sh kills it, and can restart with only its checkers', () => {
    const parts = runKeepalivedStopScenario('migrate');
    expect(parts.get('address before')).toEqual(['1']);
    expect(parts.get('address after')).toEqual(['1']);
    expect(parts.get('stop')).toEqual([]);
    const checker = parts.get('checker') ?? [];
    expect(checker).toEqual(expect.arrayContaining([ipvsCommands.newService, ipvsCommands.newDest]));
    // Expect Keepalived to start both IPVS sync daemons (master and backup), although it now has no VRRP instance.
    expect(checker.filter((number) => number === ipvsCommands.newDaemon)).toHaveLength(2);
  });
});
