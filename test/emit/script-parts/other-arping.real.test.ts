import { beforeAll, describe, expect, it } from 'vitest';
import { planNodes } from '../../memory-tree.ts';
import { unpackPackages } from '../../nodes/other-systems/unpack-packages.ts';
import { requireRoot, requireTool } from '../../require-tool.ts';
import { renderVrrpPair } from '../../vrrp-instance.ts';
import { runIsolatedScript, splitOutput } from '../isolated-script.ts';

const { plan } = planNodes(renderVrrpPair({ addresses: ['192.0.2.10/24'] }));
const canRun = ['arping', 'pcs', 'dpkg'].every(requireTool) && requireRoot('the node has its own network');

/** The client has the MAC address of the previous active node. */
const network = `read_plan; cache_shell_functions_for_nodes; this_node=lb1; set_reachable_nodes lb1
ip netns add client
ip link add eth0 address 02:00:00:00:00:01 type veth peer name eth0 address 02:00:00:00:00:99 netns client
ip address add 192.0.2.1/24 dev eth0; ip link set eth0 up
ip -n client address add 192.0.2.99/24 dev eth0; ip -n client link set eth0 up
ip -n client neighbour add 192.0.2.10 lladdr 02:00:00:00:00:02 dev eth0 nud stale`;

describe.skipIf(!canRun).each(['iputils-arping', 'arping'])("a node with Debian's package %s", (name) => {
  const isOther = name === 'arping';
  let selection = '';
  beforeAll(async () => {
    if (!isOther) return;
    const root = await unpackPackages('arping libnet1 ^libpcap0.8(t64)?$');
    selection = `export PATH=${root}/usr/sbin:$PATH LD_LIBRARY_PATH=$(echo ${root}/usr/lib/*-linux-*)`;
  });
  const run = (code: string) => runIsolatedScript(plan, 'migrate.sh', `${selection}\n${network}\n${code}`);

  it('announces a VIP, and the check reports a sender that does not fit', () => {
    const [before, , after, neighbour] = splitOutput(
      run(`cibadmin --empty >cib.xml
      pcs -f cib.xml resource create vip-192.0.2.10 ocf:heartbeat:IPaddr2 ip=192.0.2.10 cidr_netmask=24 nic=eth0 \\
        "arp_sender=\${parameter_of[vip-192.0.2.10 arp_sender]}" arp_count=1 arp_bg=false
      export CIB_file=$PWD/cib.xml
      run_hook interface_checks eth0 192.0.2.10; echo ---
      changing=yes run_hook edit_cib cib.xml; echo ---
      run_hook interface_checks eth0 192.0.2.10; echo ---
      mkdir -p /run/resource-agents; crm_resource --resource vip-192.0.2.10 --force-start >&2
      ip -n client neighbour show 192.0.2.10; grep -c iputils_arping cib.xml || true`),
    );
    expect(before).toMatch(isOther ? /^a failover would not be announced on eth0/ : /^$/);
    expect(after).toBe('');
    expect(neighbour).toMatch(new RegExp(`lladdr 02:00:00:00:00:01 .*\n${isOther ? 0 : 1}\n$`));
  });

  it('finds another machine that holds the VIP too', () => {
    const output = run(`list_unseen_nodes() { echo lb2; }; report_failed_check() { echo "$*"; }
      holders[vip-192.0.2.10]=lb1; ip address add 192.0.2.10/24 dev eth0
      check_vips_on_unreachable_nodes; echo ---
      ip -n client address add 192.0.2.10/24 dev eth0; check_vips_on_unreachable_nodes`);
    expect(splitOutput(output)).toEqual(['', expect.stringContaining('MAC address 02:00:00:00:00:99\n')]);
  });

  it('keeps that package with --install', () => {
    const install = 'apt-get() { echo "$*" >&3; }; node_install_packages "${plan[debian]}" "" 3>&1';
    const words = run(install).split(/\s/);
    expect(words).toEqual(expect.arrayContaining(['--no-remove', 'pacemaker']));
    expect(words).not.toContain('iputils-arping');
  });
});
