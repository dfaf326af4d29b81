import { needNoActionUnless } from '../../plan/workaround.ts';
import type { OutcomeEntry } from './entry.ts';

/** Describes what happens in the migration to each keepalived.conf keyword for VIPs and gratuitous ARP. */
export const addressOutcomes: readonly OutcomeEntry[] = [
  {
    keywords: { global_defs: ['vrrp_garp_master_delay'], vrrp_instance: ['garp_master_delay'] },
    kind: 'approximate',
    reason:
      'Keepalived announced its VIPs a second time, with a delay after it became MASTER. ' +
      'The resource agents announce a VIP only in the first seconds after it starts.',
    workaround: (names) =>
      needNoActionUnless(
        'a neighbour misses the first announcement. In that case, ' +
          `run \`pcs resource update ${names.vipResource} arp_count_refresh=1\` for each VIP resource. ` +
          'The agent then repeats the announcement at each monitor operation.',
      ),
  },
  {
    keywords: { global_defs: ['vrrp_garp_master_repeat'], vrrp_instance: ['garp_master_repeat'] },
    kind: 'equivalent',
    reason:
      'Keepalived announced each VIP with this many gratuitous ARP packets. The resource agent sends the same number when the VIP starts (arp_count).',
  },
  {
    keywords: {
      global_defs: ['vrrp_garp_master_refresh', 'vrrp_garp_master_refresh_repeat'],
      vrrp_instance: ['garp_master_refresh', 'garp_master_refresh_repeat'],
    },
    kind: 'approximate',
    reason:
      'While it was MASTER, Keepalived announced its VIPs at regular intervals, ' +
      'so that the neighbours kept the right MAC address. ' +
      'The resource agent does so at each monitor operation (arp_count_refresh).',
    workaround: (names) =>
      needNoActionUnless(
        'you want another interval. In that case, change the monitor interval, ' +
          `for example with \`pcs resource update ${names.vipResource} op monitor interval=60s ` +
          'timeout=20s`. With a longer interval, Pacemaker also notices a missing VIP later.',
      ),
    otherKinds: ['equivalent'],
  },
  {
    keywords: {
      global_defs: ['vrrp_garp_lower_prio_delay', 'vrrp_garp_lower_prio_repeat'],
      vrrp_instance: ['garp_lower_prio_delay', 'garp_lower_prio_repeat'],
    },
    kind: 'not-needed',
    reason:
      'Keepalived announced its VIPs again when a node with a lower priority also sent adverts. ' +
      'The cluster runs each VIP on only one node, so this is not needed.',
  },
  {
    keywords: { global_defs: ['vrrp_garp_interval', 'vrrp_gna_interval'], topLevel: ['garp_group'] },
    kind: 'approximate',
    reason:
      'This setting spread announcements over time, for switches that drop bursts. ' +
      'IPaddr2 announces an IPv4 VIP once a second. In all other cases, the resource agents wait 200 ms (arp_interval). ' +
      'They do not limit the rate across different VIPs.',
    workaround: (names) =>
      needNoActionUnless(
        'a switch drops announcements. In that case, ' +
          `run \`pcs resource update ${names.vipResource} arp_interval=1000\` for each of the other VIPs. ` +
          'Each VIP is then announced five times, once a second.',
      ),
  },
  {
    keywords: { global_defs: ['vrrp_min_garp'] },
    kind: 'equivalent',
    reason:
      'Keepalived announced each VIP with one gratuitous ARP packet instead of five. IPaddr2 does the same (arp_count).',
  },
  {
    keywords: {
      global_defs: ['vrrp_garp_extra_if', 'vrrp_vmac_garp_intvl'],
      vrrp_instance: ['garp_extra_if', 'vmac_garp_intvl'],
    },
    kind: 'not-needed',
    reason:
      'Keepalived sent regular announcements from its virtual MAC interfaces, ' +
      'so that switches remembered the virtual MAC address. ' +
      'After the migration there is no virtual MAC address, unless you translate with --vmac macvlan.',
    otherKinds: ['approximate'],
  },
  {
    keywords: { topLevel: ['vrrp_sync_group'] },
    kind: 'equivalent',
    reason:
      'The instances of this sync group changed state together. One resource group contains the VIPs of all these instances and moves as a whole.',
    otherKinds: ['approximate', 'not-needed'],
  },
  {
    keywords: { vrrp_sync_group: ['group'] },
    kind: 'equivalent',
    reason: 'This block lists the instances whose VIPs share one resource group.',
    otherKinds: ['not-needed'],
  },
  {
    keywords: { topLevel: ['vrrp_instance'] },
    kind: 'equivalent',
    reason:
      'One node at a time held the VIPs of this instance. A resource group with the same name now runs them, also on one node at a time.',
    otherKinds: ['approximate', 'manual', 'not-needed'],
  },
  {
    keywords: { vrrp_instance: ['interface'] },
    kind: 'exact',
    reason: 'The VIPs were on this interface. IPaddr2 adds them to the same interface (nic).',
    otherKinds: ['not-needed'],
  },
  {
    keywords: { vrrp_instance: ['native_ipv6'] },
    kind: 'not-needed',
    reason: 'This line set the address family of the instance. IPaddr2 detects the family from the VIP.',
  },
  {
    keywords: { vrrp_instance: ['virtual_ipaddress'] },
    kind: 'equivalent',
    reason:
      'The MASTER held these VIPs. They become members of the resource group. In the fast profile, VIPs without options share one resource.',
    otherKinds: ['exact', 'approximate', 'manual', 'not-needed'],
  },
  {
    keywords: { vrrp_instance: ['virtual_ipaddress_excluded'] },
    kind: 'equivalent',
    reason:
      'The MASTER held these VIPs but did not list them in its adverts. They are in the resource group like the other VIPs.',
    otherKinds: ['exact', 'approximate', 'manual', 'not-needed'],
  },
  {
    keywords: { vrrp_instance: ['no_virtual_ipaddress'] },
    kind: 'not-needed',
    reason: 'This line declared that the instance has no VIPs on purpose. Pacemaker needs no such setting.',
  },
];
