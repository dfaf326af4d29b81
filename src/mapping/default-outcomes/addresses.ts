import type { OutcomeEntry } from './entry.ts';

/** The default outcomes of the keywords for VIPs and their announcements. */
export const addressOutcomes: readonly OutcomeEntry[] = [
  {
    keywords: { global_defs: ['vrrp_garp_master_delay'], vrrp_instance: ['garp_master_delay'] },
    kind: 'approximate',
    reason:
      'Keepalived announced its addresses a second time this many seconds after becoming master. The agents announce an address when it starts, within a second (IPaddr2 with 10 ARP packets), and do not repeat it.',
    workaround: (names) =>
      `Nothing needs doing if neighbours accept the first announcement. If one misses it: \`pcs resource update ${names.vipResource} arp_count_refresh=1\`, for each address by its id, announces it again at each monitor.`,
  },
  {
    keywords: { global_defs: ['vrrp_garp_master_repeat'], vrrp_instance: ['garp_master_repeat'] },
    kind: 'equivalent',
    reason:
      'This many gratuitous ARPs announced each address to the neighbours. Its agent sends as many when it starts (arp_count).',
  },
  {
    keywords: {
      global_defs: ['vrrp_garp_master_refresh', 'vrrp_garp_master_refresh_repeat'],
      vrrp_instance: ['garp_master_refresh', 'garp_master_refresh_repeat'],
    },
    kind: 'approximate',
    reason:
      'Keepalived announced its addresses at intervals while it was master, so that neighbours keep the right MAC address. The agent does so at each monitor (arp_count_refresh).',
    workaround: (names) =>
      `Nothing needs doing unless that is too often or too rarely: the interval is that of the monitor, for example \`pcs resource update ${names.vipResource} op monitor interval=60s timeout=20s\`. The monitor then also checks less often whether the address is still there.`,
    otherKinds: ['equivalent'],
  },
  {
    keywords: {
      global_defs: ['vrrp_garp_lower_prio_delay', 'vrrp_garp_lower_prio_repeat'],
      vrrp_instance: ['garp_lower_prio_delay', 'garp_lower_prio_repeat'],
    },
    kind: 'not-needed',
    reason:
      'Keepalived announced its addresses again when a node with a lower priority sent adverts too. In the cluster only one node runs an address, so this is not needed.',
  },
  {
    keywords: { global_defs: ['vrrp_garp_interval', 'vrrp_gna_interval'], topLevel: ['garp_group'] },
    kind: 'approximate',
    reason:
      'It spread announcements over time, for switches that drop bursts. The agents wait 200 ms between those of one address (arp_interval), and have no limit across addresses.',
    workaround: (names) =>
      `Nothing needs doing unless a switch drops announcements. Then \`pcs resource update ${names.vipResource} arp_interval=1000\`, for each address by its id: it is announced once a second, five times.`,
  },
  {
    keywords: { global_defs: ['vrrp_min_garp'] },
    kind: 'equivalent',
    reason:
      'Keepalived announced an address with one gratuitous ARP instead of five. IPaddr2 does so too (arp_count).',
  },
  {
    keywords: {
      global_defs: ['vrrp_garp_extra_if', 'vrrp_vmac_garp_intvl'],
      vrrp_instance: ['garp_extra_if', 'vmac_garp_intvl'],
    },
    kind: 'not-needed',
    reason:
      'Keepalived announced addresses from its virtual MAC interfaces at intervals, so that switches remember the virtual MAC. There is no virtual MAC after the migration, unless --vmac macvlan keeps it.',
    otherKinds: ['approximate'],
  },
  {
    keywords: { topLevel: ['vrrp_sync_group'] },
    kind: 'equivalent',
    reason:
      'Its instances changed state together. One Pacemaker group has the addresses of all of them and moves as a whole.',
    otherKinds: ['not-needed'],
  },
  {
    keywords: { vrrp_sync_group: ['group'] },
    kind: 'equivalent',
    reason: 'It named the instances whose addresses share one Pacemaker group.',
    otherKinds: ['not-needed'],
  },
  {
    keywords: { topLevel: ['vrrp_instance'] },
    kind: 'equivalent',
    reason:
      'One of several nodes had the addresses of this instance. A Pacemaker group of the same name runs them, on one node at a time.',
    otherKinds: ['approximate', 'manual', 'not-needed'],
  },
  {
    keywords: { vrrp_instance: ['interface'] },
    kind: 'exact',
    reason: 'The addresses were on this interface. IPaddr2 puts them on the same one (nic).',
    otherKinds: ['not-needed'],
  },
  {
    keywords: { vrrp_instance: ['native_ipv6'] },
    kind: 'not-needed',
    reason: 'It set the address family of the instance. IPaddr2 detects the family from the address.',
  },
  {
    keywords: { vrrp_instance: ['virtual_ipaddress'] },
    kind: 'equivalent',
    reason:
      'The master had these addresses. They share one resource in the group; one with options of its own has its own.',
    otherKinds: ['exact', 'approximate', 'manual', 'not-needed'],
  },
  {
    keywords: { vrrp_instance: ['virtual_ipaddress_excluded'] },
    kind: 'equivalent',
    reason:
      'The master had these addresses without listing them in adverts. They are in the group, like the others.',
    otherKinds: ['exact', 'approximate', 'manual', 'not-needed'],
  },
  {
    keywords: { vrrp_instance: ['no_virtual_ipaddress'] },
    kind: 'not-needed',
    reason: 'It said that the instance has no addresses on purpose. Pacemaker needs no such setting.',
  },
];
