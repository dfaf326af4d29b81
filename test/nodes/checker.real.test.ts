import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { extractShellFunction } from '../agents/script-function.ts';
import { runsEverything } from '../all-inputs.ts';
import { planNodes } from '../memory-tree.ts';
import { requireRoot, requireTool } from '../require-tool.ts';
import { renderVrrpPair } from '../vrrp-instance.ts';
import { buildConfigBlock } from './harness/keepalived-nodes.ts';
import { getTestProgramPath } from './harness/test-programs.ts';

const folder = mkdtempSync(join(tmpdir(), 'kp2pcm-checker-'));
afterAll(() => rmSync(folder, { recursive: true }));

// Define three LVS real servers with TCP checks. Keepalived runs the first check of each server after a random delay,
// and removes the server if that one check fails. For the server that never answers, the check fails only after the
// 30-second timeout.
const servers = ['127.0.0.11', '198.51.100.12', '127.0.0.13'].flatMap((address) =>
  buildConfigBlock(
    `real_server ${address} 80`,
    'weight 3',
    ...buildConfigBlock('TCP_CHECK', 'connect_timeout 30'),
  ),
);
const before = buildConfigBlock(
  'virtual_server 192.0.2.1 80',
  'delay_loop 10',
  'lvs_method NAT',
  'protocol TCP',
  ...servers,
);
const { plan } = planNodes(renderVrrpPair({ before: `${before.join('\n')}\n` }));

/**
 * A shell script that kills and restarts Keepalived, and prints the IPVS weights at each stage. Of the three real
 * servers, one is always up, one never answers, and one recovers while Keepalived is not running.
 */
const script = `cd ${folder}
${['node_start_lvs_without_failed_servers', 'node_restore_real_server_weights'].map((name) => extractShellFunction(plan, name, 'migrate.sh')).join('\n')}
systemd-run() { timer=("\${@:3}"); }
serve() { python3 -IS -c 'import socket, sys, time; s = socket.create_server((sys.argv[1], 80), backlog=999); time.sleep(999)' "$1" & }
start() { keepalived --check --use-file="$PWD/checker.conf" --pid=/run/$1.pid --checkers_pid=/run/$1-checker.pid; }
weights() { echo "$1:" $(ipvsadm --save -n | awk '$1 == "-a" { print $5 "=" $NF }' | sort); }
modprobe ip_vs
ip link add silent up type dummy; ip address add 198.51.100.1/24 dev silent
serve 127.0.0.11; start first; sleep 60; weights before
pkill -STOP -x keepalived; pkill -KILL -x keepalived
serve 127.0.0.13; sleep 5
node_start_lvs_without_failed_servers start second; weights started
sleep 60; weights checked
"\${timer[@]}"; weights 'after the timer'`;

/**
 * The script sleeps by the kernel's own slowed clock, so its result does not depend on the speed of the machine. This
 * limit only stops a kernel that hangs. The test needs about a minute, and several times as long on one busy core.
 */
const timeoutMs = 900_000;

describe.skipIf(
  !['linux.uml', 'modprobe', 'ipvsadm', 'keepalived', 'gcc'].every(requireTool) ||
    !requireRoot('a kernel is started'),
)('the Keepalived LVS checker, restarted in a kernel with IPVS,', () => {
  it.runIf(runsEverything)(
    'keeps the existing real servers, and gives those that were down weight 0 until they are checked',
    () => {
      writeFileSync(
        join(folder, 'checker.conf'),
        plan.files.find(({ path }) => path.endsWith('checker.conf'))?.content ?? '',
      );
      writeFileSync(join(folder, 'script'), script);
      const { stdout, stderr } = spawnSync(
        getTestProgramPath('in-kernel.sh'),
        ['bash', join(folder, 'script')],
        {
          encoding: 'utf8',
          timeout: timeoutMs,
          env: { ...process.env, KP2PCM_SLOWER: '20' },
        },
      );
      expect(stdout.split('\n').slice(1, -1), stderr).toEqual([
        'before: 127.0.0.11:80=3',
        'started: 127.0.0.11:80=3 127.0.0.13:80=0 198.51.100.12:80=0',
        'checked: 127.0.0.11:80=3 127.0.0.13:80=0',
        'after the timer: 127.0.0.11:80=3 127.0.0.13:80=3',
      ]);
    },
    timeoutMs,
  );
});
