import { spawnSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { requireRoot, requireTool } from '../../require-tool.ts';

const program = 'templates/scripts/network/own-address-program.bash';

/** A node with a VIP on each of three interfaces. Corosync uses eth0, and eth2 has no address by design. */
const prelude = `mount -t tmpfs none /run
for n in 0 1 2; do ip link add eth$n up type veth peer name far$n; ip link set far$n up; ip addr add 10.0.$n.50/32 dev eth$n; done
for n in 0 1; do ip addr add 10.0.$n.5/24 dev eth$n; done
printf '%s\\n' 'name: lb1' 'ring0_addr: 10.0.0.5' 'name: lb2' 'ring0_addr: 10.0.0.6' >/run/corosync.conf
. templates/scripts/network/own-address-files.sh
. <(sed -E 's,/etc/(corosync/)?,/run/,' ${program}) none
watch() { node_print_own_address_settings "$1" 10.0.{0,1,2}.50 >"$settings"; }
lose() { ip addr del "10.0.$1.5/24" dev "eth$1"; }
slept=0; sleep() { ((++slept < 35)) || { echo waits; exit; }; }`;

function runOnNode(code: string): string {
  const input = `${prelude}\n${code}`;
  const { stdout, stderr } = spawnSync('unshare', ['--net', '--mount', '--uts', 'bash'], {
    input,
    encoding: 'utf8',
  });
  return stdout + stderr;
}

describe.skipIf(!requireRoot('network namespaces') || !requireTool('ip'))('kp2pcm-own-address', () => {
  it.each([
    ['stands by', 'only a VIP is left', 'watch eth1; lose 1'],
    ['stands by', 'the address of Corosync is lost, and another is left', 'watch "eth0 eth1"; lose 0'],
    ['serves', 'the address of Corosync is left, and another is lost', 'watch "eth0 eth1"; lose 1'],
    ['serves', 'the node has replicated data', 'watch eth0; echo standby never >>"$settings"; lose 0'],
    ['serves', 'the interface has no address by design', 'watch eth2'],
    ['serves', 'the link is down, which its monitor reports', 'watch eth0; lose 0; ip link set far0 down'],
    ['serves', 'all VIPs are IPv6', 'node_print_own_address_settings eth0 2001:db8::1 >"$settings"; lose 0'],
  ])('%s if %s', (state, _, code) => {
    expect(runOnNode(`${code}; has_lost_address && echo stands by || echo serves`)).toBe(`${state}\n`);
  });

  it('ends its own standby, and no other', () => {
    const code = `systemctl() { :; }
      attrd_updater() { if [[ $3 == --query ]]; then echo "name=\\"standby\\" value=\\"$value\\""; else echo "$3 $value"; fi; }
      for value in on true yes; do end_standby; done`;
    expect(runOnNode(code)).toBe('--delete yes\n');
  });

  it.each([
    ['lb1.example.com', 'Starting the cluster.\n30 corosync.service\n30 pacemaker.service\n'],
    ['other', 'waits\n'],
  ])('starts without the address of Corosync only if the host name is a node name: %s', (name, output) => {
    const code = `hostname ${name}; watch eth1; lose 0; systemctl() { [[ $1 == start ]] && echo "$slept $3"; }`;
    expect(runOnNode(`${code}; start_deferred_cluster`)).toBe(output);
  });

  it.skipIf(!requireTool('shellcheck'))('passes ShellCheck', () => {
    expect(spawnSync('shellcheck', [program], { encoding: 'utf8' })).toMatchObject({ status: 0, stdout: '' });
  });
});
