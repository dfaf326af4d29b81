import type { OutcomeEntry } from './entry.ts';

/** The default outcomes of the keywords for interfaces, routes and firewall rules. */
export const networkOutcomes: readonly OutcomeEntry[] = [
  {
    keywords: { topLevel: ['net_namespace'] },
    kind: 'manual',
    reason:
      'Keepalived ran inside this network namespace. Corosync, Pacemaker and its agents run outside, where IPaddr2 does not find the interface: the address starts on no node. migrate.sh does not find the addresses either, since its ssh sessions run outside, too.',
    workaround:
      'Move interfaces and addresses out of the namespace before the migration; then the scripts work as they are. Or stop Keepalived, run the whole cluster inside, with NetworkNamespacePath=/run/netns/blue in drop-ins of the units corosync, pacemaker and pcsd on every node, and load what `--emit cib` prints: agents, links and routes find the interfaces there. Or, with addresses alone, translate with `--addresses single` and add `network_namespace=blue` to each IPaddr2, where the agents of all nodes know that parameter, as those of resource-agents 4.12 do; the agent for links does not know namespaces, so leave out its clones and their rules.',
  },
  {
    keywords: { topLevel: ['namespace_with_ipsets'] },
    kind: 'not-needed',
    reason:
      'It allowed ipsets together with a network namespace on old kernels. The cluster creates no ipsets.',
  },
  {
    keywords: { topLevel: ['static_ipaddress'] },
    kind: 'manual',
    reason:
      'Keepalived kept these addresses on every node while it ran. They stay after the cutover, but are lost when the host restarts.',
    workaround: (names) =>
      `Before the host restarts, enable the unit that migrate.sh has installed (\`systemctl enable --now kp2pcm-static-network.service\`), or put them into the host's own network configuration (NetworkManager, netplan, systemd-networkd or /etc/network/interfaces). Manually: \`ip address add 192.0.2.7/24 dev ${names.interface}\`.`,
    otherKinds: ['not-needed'],
  },
  {
    keywords: { topLevel: ['static_routes'] },
    kind: 'manual',
    reason:
      'Keepalived kept these routes on every node while it ran. They stay after the cutover, but are lost when the host restarts.',
    workaround:
      "Before the host restarts, enable the unit that migrate.sh has installed (`systemctl enable --now kp2pcm-static-network.service`), or put them into the host's own network configuration (NetworkManager, netplan, systemd-networkd or /etc/network/interfaces). Manually: `ip route add 198.51.100.0/24 via 192.0.2.1`.",
    otherKinds: ['not-needed'],
  },
  {
    keywords: { topLevel: ['static_rules'] },
    kind: 'manual',
    reason:
      'Keepalived kept these policy rules on every node while it ran. They stay after the cutover, but are lost when the host restarts.',
    workaround:
      "Before the host restarts, enable the unit that migrate.sh has installed (`systemctl enable --now kp2pcm-static-network.service`), or put them into the host's own network configuration (NetworkManager, netplan, systemd-networkd or /etc/network/interfaces). Manually: `ip rule add from 192.0.2.7 lookup 100`.",
    otherKinds: ['not-needed'],
  },
  {
    keywords: { topLevel: ['track_group'] },
    kind: 'manual',
    reason:
      'It named instances that fail when a static address, route or rule cannot be kept. Pacemaker monitors only its resources.',
    workaround: (names) =>
      `Put the static entries into the host's own network configuration. Add what the service requires to the cluster: a route, for example, with \`pcs resource create uplink-route ocf:heartbeat:Route destination=198.51.100.0/24 gateway=192.0.2.1 --group ${names.group}\`.`,
  },
  {
    keywords: { global_defs: ['dynamic_interfaces'] },
    kind: 'manual',
    reason:
      'It let Keepalived start before an interface exists. An address whose interface is missing cannot start, and Pacemaker tries it again after a minute.',
    workaround:
      'Make sure that the interface exists before Pacemaker starts, for example with After= and Wants= of its device unit in `systemctl edit pacemaker`.',
  },
  {
    keywords: { global_defs: ['default_interface'] },
    kind: 'not-needed',
    reason:
      'It named the interface of static addresses without one. They are now part of the network configuration of the host; see static_ipaddress.',
  },
  {
    keywords: { global_defs: ['vrrp_strict'], vrrp_instance: ['strict_mode'] },
    kind: 'approximate',
    reason:
      'It made Keepalived follow the VRRP standard: the host did not answer on the addresses unless it owned them, not even to ping. The agent ocf:kp2pcm:no-accept has the same firewall rules for the groups of the plan; the host answers on an address that is in no group.',
    workaround: (names) =>
      `Nothing needs doing unless the host must not answer on such an address. Then add a rule to the firewall of every node, for example \`nft add rule inet filter input ip daddr ${names.vip} drop\`; make it permanent.`,
    otherKinds: ['equivalent', 'not-needed'],
  },
  {
    keywords: { global_defs: ['vmac_prefix', 'vmac_addr_prefix'] },
    kind: 'not-needed',
    reason:
      'It named virtual MAC interfaces. There are none after the migration, unless --vmac macvlan keeps them; see use_vmac.',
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
      'It concerned the firewall rules that Keepalived creates for no_accept, strict mode and virtual MAC addresses. If the cluster needs rules for no_accept or strict mode, the agent ocf:kp2pcm:no-accept creates them in a separate nftables table; otherwise there are none.',
  },
  {
    keywords: { global_defs: ['iproute_usr_dir', 'iproute_etc_dir'] },
    kind: 'not-needed',
    reason:
      'It set the directory where names of routing tables are defined. The ip command finds them itself.',
  },
  {
    keywords: { vrrp_instance: ['virtual_router_id'] },
    kind: 'not-needed',
    reason: 'It distinguished virtual routers on one network. Groups of the cluster have names instead.',
  },
  {
    keywords: { vrrp_instance: ['use_vmac', 'use_vmac_addr'] },
    kind: 'approximate',
    reason:
      'Keepalived had the addresses on a virtual MAC address that moved with them. Now they have the MAC address of the active node: neighbours learn the new one by gratuitous ARP, at the cutover and at every failover. One that does not learn it cannot reach the addresses.',
    workaround:
      'Use the same use_vmac in the instance in all files, and translate with `--vmac macvlan`: the addresses then keep the virtual MAC address. Otherwise remove static ARP entries and port security for it from hosts and switches before the cutover.',
    otherKindsByPath: { 'vrrp_instance/use_vmac': ['equivalent'] },
  },
  {
    keywords: { vrrp_instance: ['vmac_xmit_base'] },
    kind: 'not-needed',
    reason: 'It sent adverts from the base interface of the virtual MAC. The cluster sends no adverts.',
  },
  {
    keywords: { vrrp_instance: ['use_ipvlan'] },
    kind: 'approximate',
    reason:
      'Keepalived had the addresses on an ipvlan interface, which has the MAC address of its base interface. They move to the base interface, so the MAC address stays the same for neighbours.',
    workaround:
      'Nothing needs doing for neighbours. Firewall rules, sysctls and programs that use the name of the ipvlan interface must use the base interface instead, from the cutover on.',
  },
  {
    keywords: { vrrp_instance: ['virtual_routes'] },
    kind: 'equivalent',
    reason:
      'The master had these routes. Each becomes a resource of the kp2pcm agent in the group, after the addresses; with --addresses single an ocf:heartbeat:Route where that agent supports it.',
    otherKinds: ['exact'],
  },
  {
    keywords: { vrrp_instance: ['virtual_rules'] },
    kind: 'equivalent',
    reason:
      'The master had these policy rules. Each becomes a resource of the kp2pcm agent in the group, after the addresses and the routes.',
    otherKinds: ['exact'],
  },
  {
    keywords: { vrrp_instance: ['promote_secondaries'] },
    kind: 'manual',
    reason:
      'Keepalived set this sysctl on the interface while it ran. Without it the kernel removes all other addresses of a subnet when the first one goes. The agent ocf:kp2pcm:promote-secondaries sets it for the groups of the plan.',
    workaround: (names) =>
      `On every node, with the interface of the instance: \`echo net/ipv4/conf/${names.interface}/promote_secondaries=1 > /etc/sysctl.d/60-addresses.conf\`, then \`sysctl --system\`.`,
    otherKinds: ['equivalent'],
  },
  {
    keywords: { vrrp_instance: ['accept'] },
    kind: 'not-needed',
    reason: 'It let the host answer on the addresses. With the cluster it does so anyway.',
  },
  {
    keywords: { vrrp_instance: ['no_accept'] },
    kind: 'manual',
    reason:
      'Keepalived dropped packets to the addresses with firewall rules, so that the host did not answer on them, but still forwarded packets. The agent ocf:kp2pcm:no-accept has the same rules for the groups of the plan; the host answers on an address that is in no group.',
    workaround: (names) =>
      `If it must not, add a rule for each address to the firewall of every node, in the chain that has the rules for packets to the host, for example \`nft add rule inet filter input ip daddr ${names.vip} drop\` (\`ip6 daddr\` for IPv6), and make it permanent.`,
    otherKinds: ['equivalent', 'not-needed'],
  },
];
