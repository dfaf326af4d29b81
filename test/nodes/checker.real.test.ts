import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import type { Plan } from '../../src/plan/plan.ts';
import { extractShellFunction } from '../agents/script-function.ts';
import { runsEverything } from '../all-inputs.ts';
import { planNodes } from '../memory-tree.ts';
import { requireRoot, requireTool } from '../require-tool.ts';
import { renderVrrpPair } from '../vrrp-instance.ts';
import {
  changedWeights,
  firstWeights,
  gateway,
  lineThatNeedsRestart,
  listBalancerLines,
  nat,
  natServers,
  type Weights,
} from './gate/lvs/virtual-servers.ts';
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
const script = `${['node_start_lvs_without_failed_servers', 'node_restore_real_server_weights'].map((name) => extractShellFunction(plan, name, 'migrate.sh')).join('\n')}
systemd-run() { timer=("\${@:3}"); }
serve() { python3 -IS -c 'import socket, sys, time; s = socket.create_server((sys.argv[1], 80), backlog=999); time.sleep(999)' "$1" & }
start() { keepalived --check --use-file="$PWD/checker.conf" --pid=/run/$1.pid --checkers_pid=/run/$1-checker.pid; }
weights() { echo "$1:" $(ipvsadm --save -n | awk '$1 == "-a" { print $5 "=" $NF }' | sort); }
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

/** Runs a script in a directory with these files, and returns its output. Its processes and its /tmp end with it. */
function runInKernel(text: string, files: Readonly<Record<string, string>>): string[] {
  const prepare = `modprobe -a ip_vs ip_vs_rr dummy veth; cp -r ${folder} /run/test; cd /run/test
    cp ${getTestProgramPath('connections.py')} .
    mount -t tmpfs tmpfs /tmp; mount -t tmpfs tmpfs /var/log`;
  for (const [name, content] of Object.entries({ ...files, script: `exec 2>&1; ${prepare}\n${text}` }))
    writeFileSync(join(folder, name), content);
  const { stdout, stderr } = spawnSync(
    getTestProgramPath('in-kernel.sh'),
    ['unshare', '--mount-proc', '--pid', '--fork', 'bash', join(folder, 'script')],
    { encoding: 'utf8', timeout: timeoutMs, env: { ...process.env, KP2PCM_SLOWER: '20' } },
  );
  return `${stdout}${stderr}`.split('\n').slice(1, -1);
}

const findFile = ({ files }: Plan, suffix: string): string =>
  files.find(({ path }) => path.endsWith(suffix))?.content ?? '';
const planBalancer = (lines: readonly string[], lvs: 'keepalived' | 'ldirectord' = 'keepalived'): Plan =>
  planNodes(renderVrrpPair({ before: `${lines.join('\n')}\n` }), { lvs }).plan;
const extractFunctions = (source: Plan, ...names: readonly string[]): string =>
  names.map((name) => extractShellFunction(source, name, 'migrate.sh')).join('\n');

const { first, second, added, retired } = natServers;
const connections = 'python3 -IS connections.py';
/** The network of the gate's form, in which this kernel is the only load balancer. The server `first` is down. */
const addNetwork = `sysctl -qw net.ipv4.ip_forward=1
for name in client servers; do ip netns add $name; ip link add $name up type veth peer eth0 netns $name; ip -n $name link set eth0 up; done
ip address add ${nat}/24 dev client; ip -n client address add 192.0.2.100/24 dev eth0
ip address add ${gateway}/24 dev servers
for address in ${first} ${second} ${added} ${retired}; do ip -n servers address add $address/24 dev eth0; done
ip -n servers route add default via ${gateway}
ip netns exec servers ${connections} serve ${second} ${added} ${retired} &
sleep 2`;

const ipv6Server = buildConfigBlock(
  'virtual_server 2001:db8::50 53',
  ...['lvs_sched rr', 'lvs_method DR', 'protocol UDP'],
  ...buildConfigBlock('real_server 2001:0DB8:0::11 53', 'weight 2'),
);
const writeCheckerFile = (weights: Weights, ...globalLines: readonly string[]): string =>
  findFile(planBalancer([...listBalancerLines(weights, ...globalLines), ...ipv6Server]), 'checker.conf');

/** The kernel has no systemd, so functions stand in for its two programs. */
const updateAndCompare = `${addNetwork}
${extractFunctions(plan, 'node_reload_real_server_checker', 'node_does_checker_keep_running', 'node_print_checker_state', 'node_compare_real_servers')}
systemctl() {
  case $1 in
    is-active) kill -0 $pid ;; kill) kill -USR1 $pid ;; reload-or-restart) : >log; kill -HUP $pid ;; show) echo MainPID=$pid ;;
  esac
}
journalctl() { cat log; }
start() { cp $1 checker.conf; keepalived --dont-fork --check --log-console --use-file=$PWD/checker.conf >>log 2>&1 & pid=$!; sleep 10; }
compare() { echo "$1: $(set -euo pipefail; node_compare_real_servers checker checker.conf || echo unknown)"; }
update() { cp $1 checker.conf; node_reload_real_server_checker checker >/dev/null; compare "$1 ends with $?"; }
start first.conf; compare 'a server is down'
ipvsadm -e -t ${nat}:80 -r ${second} -m -w 7; compare edited
ipvsadm -d -t ${nat}:80 -r ${second}; compare deleted; ipvsadm -a -t ${nat}:80 -r ${second} -m -w 1
ipvsadm -a -t ${nat}:81 -r ${added} -m; compare added; ipvsadm -d -t ${nat}:81 -r ${added}
ipvsadm -d -u [2001:db8::50]:53 -r [2001:db8::11]:53; compare IPv6; ipvsadm -a -u [2001:db8::50]:53 -r [2001:db8::11]:53 -g -w 2
update refused.conf; update changed.conf
kill $pid; wait $pid; compare stopped
# With this line, which kp2pcm 1.0.0 has copied, Keepalived also refuses the port of a server behind a firewall mark.
sed '/lvs_sync_daemon/c reload_check_config
/^virtual_server fwmark/,$d' first.conf >released.conf; start released.conf
update changed.conf`;

function replaceServerOfLdirectord(): string[] {
  const [before, after] = [firstWeights, changedWeights].map((weights) =>
    planBalancer(listBalancerLines(weights), 'ldirectord'),
  ) as [Plan, Plan];
  const text = `${addNetwork}
    ${extractFunctions(after, 'node_copy_loaded_ldirectord_file', 'node_reload_ldirectord', 'node_list_replacing_real_servers')}
    files='/run/ldirectord.test.cf.pid /run/test/test.cf'
    ldirectord /run/test/test.cf start; sleep 8
    change() (set -euo pipefail; node_copy_loaded_ldirectord_file $files; cp next.cf test.cf; node_reload_ldirectord $files)
    { sleep 6; change >&2; sleep 8; } | ip netns exec client ${connections} ask ${nat} | tail -n 1
    ipvsadm --save -n | awk '$1 == "-a" && $3 == "${nat}:80" { print $5, $NF }' | sort`;
  return runInKernel(text, { 'test.cf': findFile(before, '.cf'), 'next.cf': findFile(after, '.cf') });
}

describe.skipIf(
  !['linux.uml', 'modprobe', 'ipvsadm', 'keepalived', 'ldirectord', 'gcc'].every(requireTool) ||
    !requireRoot('a kernel is started'),
)('in a kernel with IPVS,', { timeout: timeoutMs }, () => {
  it.runIf(runsEverything)(
    'a restarted checker keeps the real servers, and gives those that were down weight 0 until they are checked',
    () => {
      expect(runInKernel(script, { 'checker.conf': findFile(plan, 'checker.conf') })).toEqual([
        'before: 127.0.0.11:80=3',
        'started: 127.0.0.11:80=3 127.0.0.13:80=0 198.51.100.12:80=0',
        'checked: 127.0.0.11:80=3 127.0.0.13:80=0',
        'after the timer: 127.0.0.11:80=3 127.0.0.13:80=3',
      ]);
    },
  );

  it.runIf(runsEverything)('the scripts notice a refused reload, and each real server that differs', () => {
    const files = {
      'first.conf': writeCheckerFile(firstWeights),
      'changed.conf': writeCheckerFile(changedWeights),
      'refused.conf': writeCheckerFile(changedWeights, lineThatNeedsRestart),
    };
    const isStale = `the health checker still has the deleted real server ${retired}`;
    expect(runInKernel(updateAndCompare, files)).toEqual([
      'a server is down: ',
      `edited: the real server ${second} of ${nat}:80 has the wrong weight 7`,
      `deleted: the kernel lacks the real server ${second} of ${nat}:80`,
      `added: nothing checks the real server ${added} of ${nat}:81`,
      'IPv6: the kernel lacks the real server 2001:db8::11 of [2001:db8::50]:53',
      `refused.conf ends with 3: ${isStale}`,
      'changed.conf ends with 0: ',
      'stopped: unknown',
      `changed.conf ends with 3: ${isStale}`,
    ]);
  });

  it.runIf(runsEverything)('ldirectord loses no connection when its last working server is replaced', () => {
    expect(replaceServerOfLdirectord()).toEqual([
      expect.stringMatching(`"failed": 0, "broken": 0, "servers": {"${second}": \\d+, "${added}": \\d+}`),
      `${second}:80 0`,
      `${added}:80 1`,
    ]);
  });
});
