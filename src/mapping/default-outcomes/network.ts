import type { OutcomeEntry } from './entry.ts';

/** Describes what happens in the migration to each keyword for interfaces, routes and firewall rules. */
export const networkOutcomes: readonly OutcomeEntry[] = [
  {
    keywords: { topLevel: ['net_namespace'] },
    kind: 'manual',
    reason:
      'Keepalived ran inside this network namespace. Corosync, Pacemaker and the resource agents run ' +
      'outside it. IPaddr2 does not find the interface there, so the VIPs cannot start on any node. ' +
      'migrate.sh does not find the VIPs either, because its ssh sessions also run outside the namespace.',
    workaround:
      'There are three options. (1) Move the interfaces and VIPs out of the namespace before the ' +
      'migration. The scripts then work unchanged. (2) Stop Keepalived and run the whole cluster inside ' +
      'the namespace: on every node, add NetworkNamespacePath=/run/netns/blue in drop-ins for the ' +
      'units corosync, pacemaker and pcsd. Then load the output of `--emit cib`. The agents for VIPs, ' +
      'links and routes find the interfaces there. (3) If the instances have only VIPs, ' +
      'translate with the standard profile, and add `network_namespace=blue` to each IPaddr2 resource. ' +
      'IPaddr2 must support that parameter on all nodes, as it does in resource-agents 4.12. The agent ' +
      'that monitors links does not support namespaces, so leave out its clones and their location rules.',
  },
  {
    keywords: { topLevel: ['namespace_with_ipsets'] },
    kind: 'not-needed',
    reason:
      'This line allowed ipsets together with a network namespace on old kernels. The cluster creates no ipsets.',
  },
  {
    keywords: { topLevel: ['static_ipaddress', 'static_routes', 'static_rules'] },
    kind: 'equivalent',
    reason:
      'Keepalived kept these entries on the node while it ran. kp2pcm-static-network.service adds them at boot, and restores them when they are lost.',
    otherKinds: ['not-needed'],
  },
  {
    keywords: { topLevel: ['track_group'] },
    kind: 'manual',
    reason:
      'This block named instances that fail when Keepalived cannot keep a static address, route or rule. Pacemaker monitors only its own resources.',
    workaround: (names) =>
      'If the service depends on an entry, make it a cluster resource. ' +
      'For a route, for example, run `pcs resource create uplink-route ocf:heartbeat:Route ' +
      `destination=198.51.100.0/24 gateway=192.0.2.1 --group ${names.group}\`.`,
  },
  {
    keywords: { global_defs: ['dynamic_interfaces'] },
    kind: 'manual',
    reason:
      'This line let Keepalived start before an interface existed. In the cluster, ' +
      'a VIP cannot start while its interface is missing. Pacemaker tries again after a minute.',
    workaround:
      'Make sure that the interface exists before Pacemaker starts. For example, ' +
      'run `systemctl edit pacemaker` and add After= and Wants= for the device unit of the interface.',
  },
  {
    keywords: { global_defs: ['default_interface'] },
    kind: 'not-needed',
    reason:
      'This line set the interface for static addresses that name none. ' +
      'The script for the static entries names the interface of each address.',
  },
  {
    keywords: { global_defs: ['vrrp_strict'], vrrp_instance: ['strict_mode'] },
    kind: 'approximate',
    reason:
      'This line made Keepalived follow the VRRP standard: unless the host was the address owner, ' +
      'it did not answer on the VIPs, not even to ping. The agent ocf:kp2pcm:no-accept creates the same ' +
      'firewall rules for the VIPs in resource groups. The host does answer on a VIP that is in no group.',
    workaround: (names) =>
      'If the nodes must answer on the VIPs, remove this line on all nodes and translate again. ' +
      '`accept` does not help with VRRP version 2. ' +
      'If the host must not answer on a VIP that is in no group, add a permanent firewall rule on every ' +
      `node, for example \`nft add rule inet filter input ip daddr ${names.vip} drop\`.`,
    otherKinds: ['equivalent', 'not-needed'],
  },
  {
    keywords: { global_defs: ['vmac_prefix', 'vmac_addr_prefix'] },
    kind: 'not-needed',
    reason:
      'This line set the names of virtual MAC interfaces. After the migration there are no such ' +
      'interfaces, unless you translate with --vmac macvlan (see use_vmac).',
    otherKindsByPath: { 'global_defs/vmac_prefix': ['equivalent'] },
  },
  {
    keywords: {
      global_defs: [
        'vrrp_iptables',
        'vrrp_ipsets',
        'nftables',
        'nftables_priority',
        'nftables_ifindex',
        'nftables_counters',
      ],
    },
    kind: 'not-needed',
    reason:
      'This line configured the firewall rules that Keepalived created for no_accept, ' +
      'strict mode and virtual MAC addresses. If the cluster needs rules for no_accept or strict mode, ' +
      'the agent ocf:kp2pcm:no-accept creates them in a separate nftables table. ' +
      'The cluster creates no other firewall rules.',
  },
  {
    keywords: { global_defs: ['iproute_usr_dir', 'iproute_etc_dir'] },
    kind: 'not-needed',
    reason:
      'This line set the directory that defines the names of routing tables. The ip command finds these names by itself.',
  },
  {
    keywords: { vrrp_instance: ['virtual_router_id'] },
    kind: 'not-needed',
    reason:
      'This ID distinguished virtual routers on the same network. The cluster identifies resource groups by their names.',
  },
  {
    keywords: { vrrp_instance: ['use_vmac', 'use_vmac_addr'] },
    kind: 'approximate',
    reason:
      'In Keepalived, the VIPs had a virtual MAC address that moved with them. Now they have the MAC ' +
      'address of the active node. Neighbours learn the new MAC address by gratuitous ARP, at the ' +
      'cutover and at every failover. A neighbour that ignores the announcement cannot reach the VIPs.',
    workaround:
      'To keep the virtual MAC address, give the instance the same use_vmac line in ' +
      'all files and translate with `--vmac macvlan`. Otherwise, before the cutover, ' +
      'remove static ARP entries and port security for the virtual MAC address from hosts and switches.',
    otherKindsByPath: { 'vrrp_instance/use_vmac': ['equivalent'] },
  },
  {
    keywords: { vrrp_instance: ['vmac_xmit_base'] },
    kind: 'not-needed',
    reason:
      'This line made Keepalived send adverts from the base interface instead of the virtual MAC interface. The cluster sends no adverts.',
  },
  {
    keywords: { vrrp_instance: ['use_ipvlan'] },
    kind: 'approximate',
    reason:
      'Keepalived put the VIPs on an ipvlan interface, which has the MAC address of its base interface. ' +
      'The VIPs move to the base interface, so neighbours see the same MAC address as before.',
    workaround:
      'No action is needed for the neighbours. From the cutover on, firewall rules, ' +
      'sysctls and programs that name the ipvlan interface must name the base interface instead.',
  },
  {
    keywords: { vrrp_instance: ['virtual_routes'] },
    kind: 'equivalent',
    reason:
      'The MASTER had these routes. Each route becomes a resource in the group and starts after the ' +
      'VIPs. It uses ocf:heartbeat:Route if that agent supports the route and the group has no migrating ' +
      'VIPs. Otherwise it uses ocf:kp2pcm:ip-route.',
    otherKinds: ['exact'],
  },
  {
    keywords: { vrrp_instance: ['virtual_rules'] },
    kind: 'equivalent',
    reason:
      'The MASTER had these policy rules. Each rule becomes an ocf:kp2pcm:rule resource in the group and starts after the VIPs and the routes.',
    otherKinds: ['exact'],
  },
  {
    keywords: { vrrp_instance: ['promote_secondaries'] },
    kind: 'manual',
    reason:
      'Keepalived set this sysctl on the interface while it ran. Without it, ' +
      'removing the first address of a subnet also removes all other addresses of that subnet. The agent ' +
      'ocf:kp2pcm:promote-secondaries sets the sysctl only for instances that become resource groups.',
    workaround: (names) =>
      'On every node, run these commands with the interface of the instance: `echo ' +
      `net/ipv4/conf/${names.interface}/promote_secondaries=1 > /etc/sysctl.d/60-addresses.conf\`, ` +
      'then `sysctl --system`.',
    otherKinds: ['equivalent'],
  },
  {
    keywords: { vrrp_instance: ['accept'] },
    kind: 'not-needed',
    reason: 'This line let the host answer on the VIPs. In the cluster, the host does so by default.',
  },
  {
    keywords: { vrrp_instance: ['no_accept'] },
    kind: 'manual',
    reason:
      'Keepalived used firewall rules to drop packets addressed to the VIPs. The host did not answer on ' +
      'the VIPs, but still forwarded packets. The agent ocf:kp2pcm:no-accept creates the same rules for ' +
      'the VIPs in resource groups. The host answers on a VIP that is in no group.',
    workaround: (names) =>
      'If the host must not answer on such a VIP, add a permanent rule for it to the input chain of the ' +
      `firewall on every node, for example \`nft add rule inet filter input ip daddr ${names.vip} drop\` ` +
      '(`ip6 daddr` for IPv6).',
    otherKinds: ['equivalent', 'not-needed'],
  },
];
