import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { describe, expect, it } from 'vitest';
import { requireRoot, requireTool } from '../../require-tool.ts';

/**
 * lb1 holds an IPv4 and an IPv6 VIP. Before each look of the program, the client gets a wrong MAC address for both.
 * After the look, the test prints how many of them the real senders have corrected. `at[N]` runs before the Nth look.
 */
const prelude = `mount -t tmpfs none /run; mkdir /run/kp2pcm-own-address
ip netns add client; ip link add eth0 up address 02:00:00:00:00:01 type veth peer name eth0 netns client
ip -n client link set eth0 up; ip -n client addr add 10.0.0.9/24 dev eth0
ip addr add 10.0.0.50/24 dev eth0; ip addr add 2001:db8::50/64 dev eth0 nodad
until ip -6 route show table local | grep -q ff00 && ip -n client -6 route show table local | grep -q ff00; do sleep 0.1; done
. templates/scripts/network/own-address-program.bash none
agent=vip lb1='online start 0 1' lb2='online stop 0 2' lb3='offline start 0 3'
print_node() { # NAME STATE OPERATION STATUS KEY [CALL-OF-MIGRATION]
  printf '<node_state uname="%s" crmd="%s"><lrm><lrm_resources><lrm_resource id="r" type="'$agent'">
    <lrm_rsc_op id="r_last_0" operation="%s" rc-code="%s" transition-key="%s" call-id="9"/>
    <lrm_rsc_op id="r_migrate_from_0" operation="migrate_from" rc-code="0" transition-key="0" call-id="%d"/>
    <lrm_rsc_op id="r_monitor_10000" operation="monitor" rc-code="0" transition-key="0" call-id="20"/>
    </lrm_resource></lrm_resources></lrm></node_state>' "$@"
}
export CIB_file=/run/cib.xml
write_cib() {
  cat >$CIB_file <<END
<cib validate-with="pacemaker-3.0" epoch="1" num_updates="0" admin_epoch="0"><configuration><crm_config/><nodes/>
<resources><primitive id="r" class="ocf" provider="kp2pcm" type="$agent"><instance_attributes id="a">
<nvpair id="b" name="ip" value="10.0.0.50/24%eth0:web 2001:db8::50"/></instance_attributes></primitive></resources>
<constraints/></configuration><status>$(for name in lb{1,2,3}; do print_node $name \${!name}; done)</status></cib>
END
}
crm_node() { echo lb1; }
sleep() {
  if ((looks)); then command sleep 0.2; ip -n client neigh | grep -c '^[12].*50 .* 02:00:00:00:00:01'; fi
  ((++looks <= 3)) || exit 0
  eval "\${at[looks]}"; write_cib
  for entry in 10.0.0.50 2001:db8::50; do ip -n client neigh replace $entry dev eth0 lladdr 02:00:00:00:00:02 nud stale; done
  return "\${sleep_status:-0}"
}`;

const canRun =
  requireRoot('network namespaces') && ['ip', 'arping', 'cibadmin'].every((tool) => requireTool(tool));

describe.runIf(canRun)('the node that keeps a VIP', () => {
  it.concurrent.each([
    ['announces it once, although a lost node had it too', '', [2, 0, 0]],
    ['announces it although its sleep is killed', 'sleep_status=143', [2, 0, 0]],
    ['announces it after each new stop', `at[3]='lb2="online stop 0 4"'`, [2, 0, 2]],
    ['announces it after a reboot of the peer', `at[2]='lb2="online monitor 7 4"'`, [2, 2, 0]],
    ['announces it if only a probe has found it', 'lb1="online monitor 0 1"', [2, 0, 0]],
    ['waits for a pending stop', `lb2="online stop 193 2" at[2]='lb2="online stop 0 2"'`, [0, 2, 0]],
    ['announces it after a live migration', 'lb1="online monitor 7 1 10"', [2, 0, 0]],
    [
      'is silent while it migrates away',
      `lb2="online stop 0 2 -1" at[2]='lb2="online stop 0 2 10"'`,
      [0, 0, 0],
    ],
    [
      'announces it without room for a PID file',
      'mount -t tmpfs -o ro none /run/kp2pcm-own-address; exec 2>/dev/null',
      [2, 0, 0],
    ],
    ['omits the IPv6 VIP of a router', 'echo 1 >/proc/sys/net/ipv6/conf/eth0/forwarding', [1, 0, 0]],
    ['is silent while its own operation is pending', 'lb1="online start 0 1 -1"', [0, 0, 0]],
    ['is silent while a third node has it', 'lb3="online start 0 3"', [0, 0, 0]],
    ['is silent in a partition', 'lb2="offline stop 0 2"', [0, 0, 0]],
    ['is silent in a partition of Pacemaker 3', 'lb2="0 stop 0 2"', [0, 0, 0]],
    ['is silent if Pacemaker does not run it there', 'lb1="online stop 0 1"', [0, 0, 0]],
    ['is silent if the address is gone', 'ip addr flush eth0 scope global', [0, 0, 0]],
    ['ignores the address of a fence device', 'agent=fence_virsh', [0, 0, 0]],
  ])('%s', async (_, code, counts) => {
    const script = `${prelude}\n${code}\nannounce_vips_after_stops | grep -v ^Announced`;
    const output = await promisify(execFile)('unshare', ['--net', '--mount', 'bash', '-c', script]);
    expect(output).toEqual({ stdout: `${counts.join('\n')}\n`, stderr: '' });
  });
});
