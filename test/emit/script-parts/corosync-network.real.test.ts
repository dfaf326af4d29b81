import { spawnSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { renderAssumedSettingsFunction } from '../../../src/emit/scripts/assumed-settings.ts';
import { getResourceLookupTables } from '../../../src/plan/contents.ts';
import { getScriptPart } from '../../../templates/scripts/index.ts';
import { planNodes } from '../../memory-tree.ts';
import { requireRoot, requireTool } from '../../require-tool.ts';
import { type InstanceOptions, renderVrrpInstance, renderVrrpPair } from '../../vrrp-instance.ts';

/**
 * Returns the messages for a pair whose addresses the real ip lists. N stands for the number of the node.
 * @param addresses Each entry has an interface, and the arguments of `ip address add`.
 */
function describeNetworks(instance: InstanceOptions, addresses: readonly string[], corosync: string): string {
  const { plan } = planNodes(renderVrrpPair({ addresses: ['192.0.2.50/24'], ...instance }));
  const vips = getResourceLookupTables(plan).addresses.map(({ address }) => address);
  const script = `set -euo pipefail; nodes=(lb1 lb2)
    ${renderAssumedSettingsFunction(plan)}${getScriptPart('corosync-network')}
    add() { ip link show "$1" &>/dev/null || ip link add "$1" type veth; ip address add "\${@:2}" dev "$1"; }
    export -f add
    setup='${addresses.map((entry) => `add ${entry.replaceAll('N', '$0')};`).join(' ')} ip -o addr show'
    listed=$(for number in 1 2; do unshare --net bash -ec "$setup" $number | sed "s/^/lb$number /"; done)
    found=$(compare_corosync_with_vrrp "$listed" "$(echo ${corosync.replaceAll('N', '{1,2}')})" '${vips.join(' ')}')
    describe_leased_addresses "$found" || true
    if describe_other_network "$found"; then print_addresses_for_yaml "$found" 'lb1 lb2'; fi`;
  const { stdout, stderr } = spawnSync('bash', ['-c', script], { encoding: 'utf8' });
  expect(stderr).toBe('');
  return stdout;
}

const [service, management] = ['eth0 192.0.2.N/24', 'eth1 198.51.100.N/24'];
const both = [service, management];
const ipv6 = { addresses: ['2001:db8::50/64'] };
const second = renderVrrpInstance({ id: 2, interface: 'eth1', addresses: ['198.51.100.50/24'] });

const canRun = requireRoot('network namespaces') && requireTool('ip');

describe.skipIf(!canRun)('the comparison of Corosync with VRRP', () => {
  it.each<[string, InstanceOptions, string[], string]>([
    ['a VIP on another interface', { addresses: ['198.51.100.50/24 dev eth1'] }, both, '192.0.2.N'],
    ['Corosync on one of two VRRP interfaces', { before: second }, both, '198.51.100.N'],
    ['a second link on the VRRP interface', {}, both, '198.51.100.N 192.0.2.N'],
    ['the name of a VLAN on a bond', { interface: 'bond0.10' }, ['bond0.10 192.0.2.N/24'], '192.0.2.N'],
    ['use_vmac', { lines: 'use_vmac' }, [service, 'vrrp.1 192.0.2.50/24'], '192.0.2.N'],
    ['an IPv6 VIP beside IPv4 names', ipv6, [service, 'eth0 fe80::N/64'], '192.0.2.N'],
    ['IPv6 names', ipv6, ['eth0 2001:db8::N/64', management], '2001:db8::N'],
    ['a second subnet with a label', {}, [service, 'eth0 203.0.113.N/24 label eth0:1'], '203.0.113.N'],
    ['two interfaces in one subnet', {}, [service, 'eth1 192.0.2.20N/24'], '192.0.2.20N'],
    ['addresses without a subnet', {}, ['eth0 192.0.2.N/32'], '192.0.2.N'],
    [
      'a lease on another interface',
      {},
      [service, `${management} valid_lft 99 preferred_lft 99`],
      '192.0.2.N',
    ],
  ])('has no message for %s', (_, ...pair) => {
    expect(describeNetworks(...pair)).toBe('');
  });

  it.each<[string, InstanceOptions, string[], string]>([
    ['IPv4 before IPv6', {}, ['eth0 2001:db8::N/64', service], '192.0.2.'],
    ['a neighbouring subnet', {}, ['eth0 198.51.101.N/24'], '198.51.101.'],
    ['no VIP', ipv6, ['eth0 2001:db8::a:N/64', 'eth0 2001:db8::50/64'], '2001:db8::a:'],
    [
      'no static address of Keepalived',
      { before: 'static_ipaddress {\n192.0.2.9/24 dev eth0\n}\n' },
      ['eth0 192.0.2.9/24', service],
      '192.0.2.',
    ],
  ])('proposes %s', (_, instance, addresses, start) => {
    const text = describeNetworks(instance, [...addresses, management], '198.51.100.N');
    expect(text).toContain('198.51.100.1 on eth1 of lb1, 198.51.100.2 on eth1 of lb2.');
    expect(text.match(/(?<=\[").*(?="\])/g)).toEqual([`${start}1`, `${start}2`]);
  });

  it('asks for addresses if the VRRP interface has only link-local ones', () => {
    const text = describeNetworks(ipv6, ['eth0 fe80::N/64', 'eth1 2001:db8:1::N/64'], '2001:DB8:1:0:0:0:0:N');
    expect(text).toMatch(/than VRRP.*\nThe nodes have no addresses in a common subnet.*\n$/);
  });

  it('names the leases of all nodes in one message', () => {
    const text = describeNetworks({}, [`${service} valid_lft 99 preferred_lft 99`], '192.0.2.N');
    expect(text).toMatch(/^.* DHCP lease .*192.0.2.1 on eth0 of lb1, 192.0.2.2 on eth0 of lb2\..*\n$/);
  });
});
