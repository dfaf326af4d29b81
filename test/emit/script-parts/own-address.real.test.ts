import { spawnSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { requireRoot, requireTool } from '../../require-tool.ts';
import { loadOwnAddressProgram, ownAddressProgram } from './own-address-program.ts';

/** A node with a VIP on each of three interfaces. Corosync uses eth0, and eth2 has no address by design. */
const prelude = `mount -t tmpfs none /run
for n in 0 1 2; do ip link add eth$n up type veth peer name far$n; ip link set far$n up; ip addr add 10.0.$n.50/32 dev eth$n; done
for n in 0 1; do ip addr add 10.0.$n.5/24 dev eth$n; done
printf '%s\\n' 'name: lb1' 'ring0_addr: 10.0.0.5' 'name: lb2' 'ring0_addr: 10.0.0.6' >/run/corosync.conf
. templates/scripts/network/own-address-files.sh
${loadOwnAddressProgram}
node_print_own_address_settings 10.0.{0,1,2}.50 >"$settings"
add() { # AGENT IP INTERFACE
  printf '<primitive id="r" type="%s">\\n<nvpair name="ip" value="%s"/>\\n<nvpair name="nic" value="%s"/>\\n</primitive>\\n' "$@" >>"$cib"
}
watch() { for name in $1; do add IPaddr2 "10.0.\${name#eth}.50" "$name"; done; }
bridge() { ip link add br0 up type bridge; lose 0; ip link set eth0 master br0; }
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
    ['serves', 'all VIPs are IPv6', 'add IPaddr2 2001:db8::1 eth0; lose 0'],
    [
      'stands by',
      'only a later VIP is left',
      'watch eth1; add retry-IPaddr2 10.0.1.9 eth1; lose 1; ip addr add 10.0.1.9 dev eth1',
    ],
    ['stands by', 'only a VIP of a list is left', 'add vip "10.0.1.9/24 10.0.1.50/32%eth1" eth1; lose 1'],
    ['serves', 'a fence device names the address', 'watch eth1; add fence_virsh 10.0.1.5 eth1'],
    ['serves', 'the address has moved to a bridge', 'watch eth0; bridge; ip addr add 10.0.0.5/24 dev br0'],
    [
      'stands by',
      'a later interface loses the address that an earlier process saw',
      'watch eth0; bridge; ip addr add 10.0.0.5/24 dev br0; (has_lost_address); add IPaddr2 10.0.0.50 br0; ip addr flush br0',
    ],
    [
      'serves',
      'a later interface has never had an address',
      'watch "eth2 eth3"; ip link add eth3 up type veth peer name far3; ip link set far3 up',
    ],
  ])('%s if %s', (state, _, code) => {
    expect(runOnNode(`${code}; has_lost_address && echo stands by || echo serves`)).toBe(`${state}\n`);
  });

  // systemd.exec(5): a restart empties the RuntimeDirectory of a unit, unless RuntimeDirectoryPreserve is set.
  it('still knows after a restart of its unit that a later interface had an address', () => {
    const code = `eval "$(print_own_address_unit | grep ^Runtime)"; ${/^had_address=.*/m.exec(ownAddressProgram)?.[0]}
      start_unit() { [[ $RuntimeDirectoryPreserve =~ restart|yes ]] || rm -rf "/run/\${RuntimeDirectory:?}"; mkdir -p "/run/$RuntimeDirectory"; }
      start_unit; bridge; ip addr add 10.0.0.5/24 dev br0; add IPaddr2 10.0.0.50 br0; (has_lost_address)
      ip addr flush br0; start_unit; has_lost_address && echo stands by`;
    expect(runOnNode(code)).toBe('stands by\n');
  });

  // Like Pacemaker 2.1.5, the stub also prints the peer's value unless the query names a node.
  const pacemaker = `systemctl() { :; }; crm_node() { echo lb1; }
    attrd_updater() {
      if [[ $3 != --query ]]; then stored=$4; echo "$3" $4; return; fi
      if [[ "$4 $5" != '--node lb1' ]]; then echo 'name="standby" host="lb2" value="yes"'; fi
      printf 'name="standby" host="lb1" value="%s"\\n' "$stored"
    }`;

  it('sets a standby and ends it when the address returns, although the peer has one too', () => {
    const code = `${pacemaker}; watch eth0; lose 0; sleep() { ip addr replace 10.0.0.5/24 dev eth0; }
      stand_by_until_address_returns | grep -e --`;
    expect(runOnNode(code)).toBe('--update yes\n--delete\n');
  });

  it('keeps the standby without its address, although its sleep is killed', () => {
    const code = `${pacemaker}; watch eth0; lose 0; sleep() { ((++slept < 9)) || exit; return 143; }
      stand_by_until_address_returns | grep -e --`;
    expect(runOnNode(code)).toBe('--update yes\n');
  });

  it.each([
    [
      'withdraws from the quorum device',
      'watch eth0; lose 0',
      'stop corosync-qdevice\nstart corosync-qdevice\n',
    ],
    ['keeps the vote while Corosync has its address', 'watch eth1; lose 1', ''],
    ['keeps the vote without a peer', 'watch eth0; lose 0; crm_node() { echo lb1; }', ''],
  ])('during a standby, %s', (_, code, commands) => {
    const systemd = 'systemctl() { [[ $1 == is-active ]] || echo "$*"; }; crm_node() { echo lb1 lb2; }';
    const twice = '{ begin_standby; end_standby; end_standby; } | grep qdevice';
    expect(runOnNode(`${pacemaker}; ${systemd}; ${code}; ${twice}`)).toBe(commands);
  });

  it('leaves the standby of an administrator alone', () => {
    expect(runOnNode(`${pacemaker}; for stored in on true; do end_standby; done; echo "$stored"`)).toBe(
      'true\n',
    );
  });

  it.each([
    ['lb1.example.com', 'Starting the cluster.\n30 corosync.service\n30 pacemaker.service\n'],
    ['other', 'waits\n'],
  ])('starts without the address of Corosync only if the host name is a node name: %s', (name, output) => {
    const code = `hostname ${name}; watch eth1; lose 0; systemctl() { [[ $1 == start ]] && echo "$slept $3"; }`;
    expect(runOnNode(`${code}; start_deferred_cluster`)).toBe(output);
  });

  it.skipIf(!requireTool('shellcheck'))('passes ShellCheck', () => {
    expect(spawnSync('shellcheck', ['-'], { input: ownAddressProgram, encoding: 'utf8' })).toMatchObject({
      status: 0,
      stdout: '',
    });
  });
});
