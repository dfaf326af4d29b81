import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { functionOf } from '../agents/script-function.ts';
import { planNodes } from '../memory-tree.ts';
import { requireRoot, requireTool } from '../require-tool.ts';
import { vrrpPair } from '../vrrp-instance.ts';
import { block } from './harness/keepalived-nodes.ts';
import { harnessFile } from './harness/keeper-process.ts';

const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-checker-'));
afterAll(() => rmSync(folder, { recursive: true }));

const servers = [11, 12, 13].flatMap((number) =>
  block(
    `real_server 127.0.0.${number} 80`,
    'weight 3',
    ...block('TCP_CHECK', 'retry 1', 'delay_before_retry 40'),
  ),
);
const before = block(
  'virtual_server 192.0.2.1 80',
  'delay_loop 10',
  'lvs_method NAT',
  'protocol TCP',
  ...servers,
);
const { plan } = planNodes(vrrpPair({ before: `${before.join('\n')}\n` }));

/** Of three real servers one runs, one is down, and one recovers while Keepalived is replaced. */
const script = `cd ${folder}
${['node_spare_failed_servers', 'node_give_weights'].map((name) => functionOf(plan, name, 'migrate.sh')).join('\n')}
systemd-run() { timer=("\${@:3}"); }
serve() { python3 -IS -c 'import socket, sys, time; s = socket.create_server((sys.argv[1], 80), backlog=999); time.sleep(999)' "$1" & }
start() { keepalived --check --use-file="$PWD/checker.conf" --pid=/run/$1.pid --checkers_pid=/run/$1-checker.pid; }
weights() { echo "$1:" $(ipvsadm --save -n | awk '$1 == "-a" { print $5 "=" $NF }' | sort); }
modprobe ip_vs
serve 127.0.0.11; start first; sleep 60; weights before
pkill -STOP -x keepalived; pkill -KILL -x keepalived
serve 127.0.0.13
node_spare_failed_servers start second; weights started
sleep 60; weights checked
"\${timer[@]}"; weights 'after the timer'`;

describe.skipIf(
  !['linux.uml', 'modprobe', 'ipvsadm', 'keepalived', 'gcc'].every(requireTool) ||
    !requireRoot('a kernel is started'),
)('the checker in a kernel with IPVS', () => {
  it('goes on with the services that it finds, and sends no client to a server that was down', () => {
    writeFileSync(
      join(folder, 'checker.conf'),
      plan.files.find(({ path }) => path.endsWith('checker.conf'))?.content ?? '',
    );
    writeFileSync(join(folder, 'script'), script);
    const { stdout, stderr } = spawnSync(harnessFile('in-kernel.sh'), ['bash', join(folder, 'script')], {
      encoding: 'utf8',
      timeout: 240_000,
      env: { ...process.env, KP2PCM_SLOWER: '20' },
    });
    expect(stdout.split('\n').slice(1, -1), stderr).toEqual([
      'before: 127.0.0.11:80=3',
      'started: 127.0.0.11:80=3 127.0.0.12:80=0 127.0.0.13:80=0',
      'checked: 127.0.0.11:80=3 127.0.0.13:80=0',
      'after the timer: 127.0.0.11:80=3 127.0.0.13:80=3',
    ]);
  });
});
