import { execFileSync, spawnSync } from 'node:child_process';
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, it } from 'vitest';
import { buildLvsOnlyKeepalivedConf } from '../../src/keepalived/lvs/checker-file.ts';
import { functionOf } from '../agents/script-function.ts';
import { ownJudge } from '../daemon/judge.ts';
import { planOf } from '../docs/fixture-plans.ts';
import { understandText } from '../keepalived/understand-text.ts';

const whole = `global_defs {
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
const systemctl = (folder: string) => `#!/bin/bash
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
const command = { newService: '1', delService: '3', newDest: '5', delDest: '7', newDaemon: '9' };

describe.skipIf(!ownJudge())('the real keepalived, told to stop while it balances', () => {
  const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-services-'));
  afterAll(() => rmSync(folder, { recursive: true, force: true }));
  const here = (name: string) => fileURLToPath(new URL(name, import.meta.url));
  const plan = planOf('lvs/kept-checker');
  const names = ['suspend_and_kill', 'find_addresses', 'signal_unit', 'wait_until_stopped'];
  const functions = names.map((end) => functionOf(plan, `node_${end}`, 'migrate.sh'));
  mkdirSync(join(folder, 'bin'));
  writeFileSync(join(folder, 'functions'), functions.join('\n'));
  writeFileSync(join(folder, 'whole.conf'), whole);
  writeFileSync(
    join(folder, 'checker.conf'),
    buildLvsOnlyKeepalivedConf(understandText(whole).value)?.text ?? '',
  );
  writeFileSync(join(folder, 'bin/systemctl'), systemctl(folder));
  chmodSync(join(folder, 'bin/systemctl'), 0o755);

  const run = (way: string): Map<string, string[]> => {
    execFileSync('gcc', ['-shared', '-fPIC', '-o', join(folder, 'recorder.so'), here('ipvs-recorder.c')]);
    rmSync(join(folder, 'commands'), { force: true });
    const own = ['--net', '--pid', '--mount', '--mount-proc', '--fork', '--kill-child'];
    const words = ['100', 'unshare', ...own, 'bash', here('kept-services.sh'), folder, way];
    const { stdout } = spawnSync('timeout', words, { encoding: 'utf8' });
    return new Map(
      stdout.split('\n').map((line): [string, string[]] => {
        const [part = '', values = ''] = line.split(': ');
        return [part, values.split(' ').filter(Boolean)];
      }),
    );
  };

  it('takes its services out of the kernel the usual way', () => {
    const parts = run('usual');
    expect(parts.get('start')).toEqual(expect.arrayContaining([command.newService, command.newDest]));
    expect(parts.get('stop')).toEqual(expect.arrayContaining([command.delService, command.delDest]));
  });

  it('leaves them and the address there as migrate.sh ends it, and continues as a checker', () => {
    const parts = run('migrate');
    expect(parts.get('address before')).toEqual(['1']);
    expect(parts.get('address after')).toEqual(['1']);
    expect(parts.get('stop')).toEqual([]);
    const checker = parts.get('checker') ?? [];
    expect(checker).toEqual(expect.arrayContaining([command.newService, command.newDest]));
    // Expect Keepalived to start both IPVS sync daemons (master and backup), although it now has no VRRP instance.
    expect(checker.filter((number) => number === command.newDaemon)).toHaveLength(2);
  });
});
