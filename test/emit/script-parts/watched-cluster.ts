// Runs the loop of kp2pcm-own-address in namespaces, with a real client and the real cibadmin on a file.
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { requireRoot, requireTool } from '../../require-tool.ts';
import { loadOwnAddressProgram } from './own-address-program.ts';

/**
 * lb1 holds an IPv4 and an IPv6 VIP. Before each look of the program, the client gets a wrong MAC address for both.
 * After the look, the test prints how many of them the program has corrected. `at[N]` runs before the Nth look.
 */
const prelude = `mount -t tmpfs none /run; mount -t tmpfs -o size=64m none /dev/shm
ip netns add client; ip link add eth0 up address 02:00:00:00:00:01 type veth peer name eth0 netns client
ip -n client link set eth0 up; ip -n client addr add 10.0.0.9/24 dev eth0
ip addr add 10.0.0.5/24 dev eth0; ip addr add 10.0.0.50/24 dev eth0; ip addr add 2001:db8::50/64 dev eth0 nodad
until ip -6 route show table local | grep -q ff00 && ip -n client -6 route show table local | grep -q ff00; do sleep 0.1; done
${loadOwnAddressProgram}
printf '%s\\n' 'ring0_addr: 10.0.0.5' 'ring0_addr: 10.0.0.6' >/run/corosync.conf; echo numbered eth0 >"$settings"
policy=ignore maintenance=false ip_parameter='10.0.0.50/24%eth0:web 2001:db8::50'
class=ocf agent=vip lb1='online start 0 1' lb2='online stop 0 2' lb3='offline start 0 3'
print_node() { # NAME STATE OPERATION STATUS KEY [CALL-OF-MIGRATION]
  if [[ $2 == unseen ]]; then return; fi
  if [[ $2 == unprobed ]]; then printf '<node_state uname="%s" crmd="online"/>' "$1"; return; fi
  printf '<node_state join="'"\${join[\${1#lb}]:-member}"'" uname="%s" crmd="%s"><lrm><lrm_resources><lrm_resource id="r" class="'$class'" type="'$agent'">
    <lrm_rsc_op id="r_last_0" operation="%s" rc-code="%s" transition-key="%s" call-id="9"/>
    <lrm_rsc_op id="r_migrate_from_0" operation="migrate_from" rc-code="0" transition-key="0" call-id="%d"/>
    <lrm_rsc_op id="r_monitor_10000" operation="monitor" rc-code="0" transition-key="0" call-id="20"/>
    </lrm_resource></lrm_resources></lrm>' "$@"
  printf '<transient_attributes id="t"><instance_attributes id="u"><nvpair id="v" name="%s" value="1"/>
    </instance_attributes></transient_attributes></node_state>' "$([[ $failed == *$1* ]] && echo last-failure-r#start_0
    [[ $counted == "$1" ]] && echo fail-count-r#monitor_10000
    [[ $leaving == "$1" ]] && echo shutdown)"
}
export CIB_file=/run/cib.xml
write_cib() {
  cat >$CIB_file <<END
<cib validate-with="pacemaker-3.0" epoch="1" num_updates="0" admin_epoch="0">
<configuration><crm_config><cluster_property_set id="c">
<nvpair id="d" name="no-quorum-policy" value="$policy"/>
<nvpair id="e" name="maintenance-mode" value="$maintenance"/></cluster_property_set></crm_config><nodes/>
<resources>
<primitive id="r" class="$class" $([[ $class == ocf ]] && echo 'provider="kp2pcm"') type="$agent">
<operations><op id="o" name="stop" interval="0s" on-fail="\${on_fail:-ignore}"/></operations>
<instance_attributes id="a">
<nvpair id="b" name="ip" value="$ip_parameter"/>
<nvpair id="f" name="nic" value="eth0"/></instance_attributes></primitive></resources>
<constraints/></configuration><status>$(for name in lb{1,2,3}; do print_node $name \${!name}; done)</status></cib>
END
}
crm_node() { echo lb1; }
systemctl() { :; }; pkill() { :; }
crm_resource() { echo "$*" >&2; }
timeout() { if [[ $2 == crm_resource ]]; then "\${@:2}"; else printf 'addr = 10.0.0.5\\n'; fi; }
sleep() {
  if ((looks)); then command sleep 0.2; ip -n client neigh | grep -c '^[12].*50 .* 02:00:00:00:00:01'; fi
  ((++looks <= 3)) || exit 0
  eval "\${at[looks]}"; write_cib
  for entry in 10.0.0.50 2001:db8::50; do ip -n client neigh replace $entry dev eth0 lladdr 02:00:00:00:00:02 nud stale; done
  return "\${sleep_status:-0}"
}`;

export const canWatchCluster =
  requireRoot('network namespaces') && ['ip', 'arping', 'cibadmin', 'nft'].every((tool) => requireTool(tool));

/** Returns the counts of the three looks, and the standard error, which has the arguments of crm_resource. */
export async function watchCluster(
  code: string,
  command = 'watch_cluster',
): Promise<{ counts: number[]; stderr: string }> {
  const script = `${prelude}\n${code}\n${command} | { grep -x '[0-9]' || :; }`;
  const { stdout, stderr } = await promisify(execFile)('unshare', ['--net', '--mount', 'bash', '-c', script]);
  return { counts: stdout.match(/\d/g)?.map(Number) ?? [], stderr };
}
