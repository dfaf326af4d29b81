import { needNoActionUnless } from '../../plan/workaround.ts';
import type { OutcomeEntry } from './entry.ts';

/** Describes what happens in the migration to each keyword for track scripts and other tracked objects. */
export const trackingOutcomes: readonly OutcomeEntry[] = [
  {
    keywords: {
      topLevel: ['linkbeat_use_polling', 'linkbeat_interfaces'],
      vrrp_instance: ['linkbeat_use_polling'],
    },
    kind: 'approximate',
    reason:
      'Keepalived polled the network card for its link state, because some drivers do not report it. ' +
      'The cluster uses only the link state that the kernel reports.',
    workaround: (names) =>
      `No action is needed if \`ip link show dev ${names.interface}\` shows NO-CARRIER when the cable is ` +
      'unplugged. Otherwise track a vrrp_script that pings a neighbour, and translate again.',
  },
  {
    keywords: { topLevel: ['interface_up_down_delays'] },
    kind: 'approximate',
    reason:
      'Keepalived ignored a change of the link state until this time had passed. The cluster reacts as soon as it detects the change.',
    workaround: (names) =>
      `To keep the delays of ${names.interface}, track a vrrp_script that runs ` +
      `\`/bin/grep -q 1 /sys/class/net/${names.interface}/carrier\`, with \`fall\` and \`rise\` for the delays and with the weight of the interface. ` +
      'Then stop tracking the interface itself: remove it from track_interface, add dont_track_primary to the instances that run on it, ' +
      'and add no_track to the other VIPs and routes on it. Do the same for each listed interface, and translate again.',
  },
  {
    keywords: { vrrp_sync_group: ['track_interface'], vrrp_instance: ['track_interface'] },
    kind: 'equivalent',
    reason:
      'The link state of this interface decided or influenced which node held the VIPs. ' +
      'A cloned agent stores the link state in a node attribute, ' +
      'and a location rule with the same weight uses that attribute.',
    otherKinds: ['approximate', 'manual', 'not-needed'],
  },
  {
    keywords: { vrrp_sync_group: ['track_script'], vrrp_instance: ['track_script'] },
    kind: 'equivalent',
    reason:
      'The result of this vrrp_script decided or influenced which node held the VIPs. The result is now ' +
      'stored in a node attribute, and a location rule with the same weight uses that attribute.',
    otherKinds: ['exact', 'approximate', 'manual', 'not-needed'],
  },
  {
    keywords: {
      vrrp_sync_group: ['track_file'],
      vrrp_instance: ['track_file'],
      topLevel: ['track_file', 'vrrp_track_file'],
    },
    kind: 'equivalent',
    reason:
      'Keepalived monitored an integer in a file and added value × weight to the priority, ' +
      'or entered FAULT. A cloned agent reads the file and sets a node attribute. ' +
      'A location rule uses the value of that attribute as its score.',
    otherKinds: ['approximate'],
    otherKindsByPath: { track_file: ['exact', 'not-needed'], vrrp_track_file: ['exact', 'not-needed'] },
  },
  {
    keywords: {
      vrrp_sync_group: ['track_process'],
      vrrp_instance: ['track_process'],
      topLevel: ['vrrp_track_process'],
    },
    kind: 'equivalent',
    reason:
      'Keepalived monitored processes through kernel events. ' +
      'When they exited, it lowered the priority or entered FAULT. A cloned agent counts the processes ' +
      'and sets a node attribute, and a location rule with the same weight uses that attribute.',
    otherKinds: ['approximate', 'not-needed'],
  },
  {
    keywords: { vrrp_sync_group: ['track_bfd'], vrrp_instance: ['track_bfd'], topLevel: ['bfd_instance'] },
    kind: 'approximate',
    reason:
      'Keepalived had a BFD session with a neighbour. When the session failed, Keepalived lowered the ' +
      'priority or entered FAULT within a fraction of a second. Pacemaker has no BFD. ' +
      'A cloned agent pings the neighbour instead, and needs seconds to detect a failure. ' +
      'A location rule with the same weight uses the result.',
    workaround: needNoActionUnless(
      'the ping is too slow or not a sufficient test. ' +
        'In that case, run a BFD daemon such as that of FRR, track a vrrp_script that queries it (`vtysh ' +
        '-c "show bfd peers"`), and translate again.',
    ),
    otherKinds: ['exact', 'not-needed'],
    otherKindsByPath: {
      'vrrp_sync_group/track_bfd': ['exact', 'equivalent', 'not-needed'],
      'vrrp_instance/track_bfd': ['exact', 'equivalent', 'not-needed'],
      'bfd_instance/neighbor_ip': ['exact', 'equivalent', 'not-needed'],
      'bfd_instance/neighbour_ip': ['exact', 'equivalent', 'not-needed'],
      'bfd_instance/source_ip': ['exact', 'equivalent', 'not-needed'],
      'bfd_instance/weight': ['exact', 'equivalent', 'not-needed'],
    },
  },
  {
    keywords: { vrrp_sync_group: ['global_tracking', 'sync_group_tracking_weight'] },
    kind: 'equivalent',
    reason:
      'This line let weighted checks of the member instances change their priority. ' +
      'The location rules for these checks apply to the resource group that contains all members.',
  },
  {
    keywords: { vrrp_instance: ['dont_track_primary'] },
    kind: 'exact',
    reason:
      'Keepalived ignored the link state of the instance’s own interface. No location rule in the cluster uses it either.',
    otherKinds: ['manual', 'not-needed'],
  },
  {
    keywords: { vrrp_instance: ['track_src_ip'] },
    kind: 'approximate',
    reason:
      'The instance entered FAULT when the source address of its adverts disappeared. ' +
      'If Corosync uses that address, the node now leaves the cluster, ' +
      'and its VIPs move to another node. If Corosync does not use the address, nothing happens.',
    workaround:
      'To let Corosync use the address, list it under `addresses` of the node in kp2pcm.yaml. ' +
      'Alternatively, track a vrrp_script that fails without the address, ' +
      'such as `ping -q -c 1 -w 1 -I 192.0.2.7 192.0.2.7`. Then translate again.',
  },
  {
    keywords: { topLevel: ['vrrp_script'] },
    kind: 'equivalent',
    reason:
      'Keepalived ran a command regularly and used the result. A cloned agent runs the same command on every node and stores the result in a node attribute.',
    otherKinds: ['approximate', 'not-needed'],
  },
  {
    keywords: { vrrp_script: ['script'] },
    kind: 'equivalent',
    reason: 'The kp2pcm track agent runs the same command on every node.',
    otherKinds: ['exact', 'approximate', 'not-needed'],
  },
  {
    keywords: { vrrp_script: ['interval'] },
    kind: 'equivalent',
    reason: 'The track agent runs the command at the same interval.',
    otherKinds: ['exact', 'approximate', 'not-needed'],
  },
  {
    keywords: { vrrp_script: ['timeout'] },
    kind: 'exact',
    reason: 'The track agent kills a command that runs longer than this and counts it as a failure.',
    otherKinds: ['approximate', 'not-needed'],
  },
  {
    keywords: { vrrp_script: ['weight'] },
    kind: 'equivalent',
    reason:
      'A location rule with the same weight uses the result. With weight 0, a node on which the command fails cannot hold the VIPs.',
    otherKinds: ['exact', 'approximate', 'not-needed'],
  },
  {
    keywords: { vrrp_script: ['rise'] },
    kind: 'exact',
    reason: 'The track agent requires the same number of consecutive successes.',
    otherKinds: ['approximate', 'not-needed'],
  },
  {
    keywords: { vrrp_script: ['fall'] },
    kind: 'exact',
    reason: 'The track agent requires the same number of consecutive failures.',
    otherKinds: ['approximate', 'not-needed'],
  },
  {
    keywords: { vrrp_script: ['user'] },
    kind: 'exact',
    reason: 'The track agent runs the command as the same user.',
    otherKinds: ['not-needed'],
  },
  {
    keywords: { vrrp_script: ['init_fail'] },
    kind: 'not-needed',
    reason:
      'This line is meant to treat the check as failed until its first successes. Keepalived 2.x ignores it and needs only one success, as the cluster does.',
  },
];
