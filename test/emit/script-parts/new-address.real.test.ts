import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { describe, expect, it } from 'vitest';
import { requireRoot, requireTool } from '../../require-tool.ts';
import { loadOwnAddressProgram } from './own-address-program.ts';

/**
 * Corosync knows lb1 as 10.0.0.5, but lb1 has 10.0.0.9. Its peer is a namespace, which answers the real arping.
 * `at[N]` runs in the Nth pause of the program, and the eighth pause ends the test.
 */
const prelude = `mount -t tmpfs none /run
ip netns add peer; ip link add eth0 up type veth peer name eth0 netns peer; ip -n peer link set eth0 up
ip addr add 10.0.0.9/24 dev eth0
until ip link show eth0 | grep -q 'state UP' && ip -n peer link show eth0 | grep -q 'state UP'; do sleep 0.1; done
printf '%s\\n' 'name: lb1' 'ring0_addr: 10.0.0.5' 'name: lb2' 'ring0_addr: 10.0.0.6' >/run/corosync.conf
${loadOwnAddressProgram}
echo numbered eth0 >"$settings"
echo '<nvpair name="no-quorum-policy" value="ignore"/>' >"$cib"
group() {
  printf '%s\\n' '<group id="g">' '<primitive id="r" type="IPaddr2">' "<nvpair name=\\"ip\\" value=\\"$1\\"/>" \\
    '<nvpair name="nic" value="eth0"/>' '</primitive>' '</group>' >>"$cib"
}
group 10.0.0.50
own() { ip addr "$1" "10.0.0.$2/24" dev eth0; }
peer() { ip -n peer addr "$1" "10.0.0.$2/32" dev eth0; }
systemctl() { :; }; crm_node() { echo lb1; }
timeout() { printf '\\taddr\\t= %s\\n' "$bound"; }; bound=10.0.0.5
attrd_updater() { if [[ $3 == --query ]]; then echo "name=standby value=\\"$stored\\""; else stored=$4; echo "$3"; fi; }
sleep() { ((++slept < 8)) || exit; eval "\${at[slept]}"; }`;

const changesOfStandby = {
  serves: '',
  'stands by': '--update\n',
  'stands by and resumes': '--update\n--delete\n',
};

const canRun = requireRoot('network namespaces') && requireTool('ip') && requireTool('arping');

describe.runIf(canRun)('a node that has another address than that of Corosync', () => {
  it.concurrent.each([
    ['stands by', 'the peer holds the VIP', 'peer add 50'],
    ['stands by', 'the peer holds the VIP and Corosync is stopped', 'peer add 50; bound='],
    ['stands by', 'the peer takes its VIP', 'own add 50; at[1]="peer add 50"'],
    ['stands by', 'each node holds a VIP', 'group 10.0.0.51; own add 51; peer add 50; at[2]="peer add 51"'],
    ['stands by and resumes', 'its address returns', 'peer add 50; at[1]="own add 5"'],
    ['stands by and resumes', 'the peer fails', 'peer add 50; at[1]="peer del 50"'],
    ['stands by and resumes', 'the peer cannot run one group', 'group 10.0.0.51; peer add 50'],
    [
      'stands by and resumes',
      'it briefly has no address in a split brain',
      'own add 50; peer add 50; react_to_addresses; ip addr flush eth0; slept=-1; at[1]="own add 9"',
    ],
    [
      'serves',
      'it has taken its VIP a second time',
      'own add 50; at[1]="own del 50"; at[2]="peer add 50; own add 50"',
    ],
    ['serves', 'no peer answers', 'own add 50; at[2]=exit'],
    // arping prints a MAC address in capitals, and ip does not.
    [
      'serves',
      'the answer has the MAC address of its own second interface',
      'ip link add eth1 address 02:00:00:00:00:ab type veth; ip -n peer link set eth0 address 02:00:00:00:00:ab; peer add 50; at[2]=exit',
    ],
    ['serves', 'both nodes already hold the VIP', 'own add 50; peer add 50'],
    ['serves', 'it may have announced the VIP last', 'at[1]="peer add 50; own add 50"'],
    ['serves', 'only corosync.conf has changed', 'peer add 50; bound=10.0.0.9'],
    ['serves', 'quorum protects the cluster', 'peer add 50; sed -i s/ignore/stop/ "$cib"'],
    ['serves', 'it has replicated data', 'peer add 50; echo standby never >>"$settings"'],
    ['serves', 'a group has only IPv6 VIPs', 'peer add 50; group 2001:db8::1'],
  ] as const)('%s if %s', async (state, _, code) => {
    const script = `${prelude}\n${code}\nreact_to_addresses | sed -n /^--/p`;
    const output = await promisify(execFile)('unshare', ['--net', '--mount', 'bash', '-c', script]);
    expect(output).toEqual({ stdout: changesOfStandby[state], stderr: '' });
  });
});
