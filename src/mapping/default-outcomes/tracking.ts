import type { OutcomeEntry } from './entry.ts';

/** The default outcomes of the keywords for track scripts and other tracked objects. */
export const trackingOutcomes: readonly OutcomeEntry[] = [
  {
    keywords: {
      topLevel: ['linkbeat_use_polling', 'linkbeat_interfaces'],
      vrrp_instance: ['linkbeat_use_polling'],
    },
    kind: 'approximate',
    reason:
      'Keepalived asked the network card for its link state, for drivers that do not report it. The track agent knows what the kernel says.',
    workaround: (names) =>
      `Nothing needs doing if \`ip link show dev ${names.interface}\` says NO-CARRIER when the cable is unplugged. Otherwise track a vrrp_script that pings a neighbour, and translate again.`,
  },
  {
    keywords: { topLevel: ['interface_up_down_delays'] },
    kind: 'approximate',
    reason: 'A change of a link had no effect before this time. The track agent reports a change at once.',
    workaround: (names) =>
      `When a link comes up again, preempt_delay of the instance makes the node wait: set it and translate again. Against links that go down for a moment, track a vrrp_script with \`fall\` that reads /sys/class/net/${names.interface}/carrier.`,
  },
  {
    keywords: { vrrp_sync_group: ['track_interface'], vrrp_instance: ['track_interface'] },
    kind: 'equivalent',
    reason:
      "The state of this interface decided, or influenced, on which node the addresses are. A cloned agent sets a node attribute from the link's state, and a location rule with the same weight uses it.",
    otherKinds: ['approximate', 'manual', 'not-needed'],
  },
  {
    keywords: { vrrp_sync_group: ['track_script'], vrrp_instance: ['track_script'] },
    kind: 'equivalent',
    reason:
      'The result of this vrrp_script decided, or influenced, on which node the addresses are. A node attribute has the result, and a location rule with the same weight uses it.',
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
      'Keepalived monitored an integer in a file and added value × weight to the priority, or went to FAULT. A cloned agent reads the file and sets a node attribute, whose value a location rule uses as the score.',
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
      'Keepalived monitored processes through kernel events, and lowered the priority or went to FAULT when they ended. A cloned agent counts them and sets a node attribute, and a location rule with the same weight uses it.',
    otherKinds: ['approximate', 'not-needed'],
  },
  {
    keywords: { vrrp_sync_group: ['track_bfd'], vrrp_instance: ['track_bfd'], topLevel: ['bfd_instance'] },
    kind: 'approximate',
    reason:
      'Keepalived had a BFD session with a neighbour, and lowered the priority or went to FAULT within fractions of a second when it broke. Pacemaker has no BFD: a clone pings the neighbour, which takes seconds, and a location rule with the same weight uses the result.',
    workaround:
      'Nothing needs doing unless that is too slow, or a ping is not enough. Then run a BFD daemon such as that of FRR, track a vrrp_script that queries it (`vtysh -c "show bfd peers"`), and translate again.',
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
      'It let weighted checks of member instances change their priority. The location rules of these checks apply to the group of all members.',
  },
  {
    keywords: { vrrp_instance: ['dont_track_primary'] },
    kind: 'exact',
    reason:
      'The link state of the instance’s own interface had no effect. No location rule uses it in the cluster either.',
    otherKinds: ['manual', 'not-needed'],
  },
  {
    keywords: { vrrp_instance: ['track_src_ip'] },
    kind: 'approximate',
    reason:
      'The instance failed when the source address of its adverts disappeared. If Corosync uses that address, the node then leaves the cluster, and its addresses move to another one; otherwise nothing happens.',
    workaround:
      'Let Corosync use the address: `addresses` of the node in kp2pcm.yaml. Or track a vrrp_script that fails without it, such as `ping -q -c 1 -w 1 -I 192.0.2.7 192.0.2.7`, and translate again.',
  },
  {
    keywords: { topLevel: ['vrrp_script'] },
    kind: 'equivalent',
    reason:
      'Keepalived ran a command regularly and used the result. A cloned agent runs the same command on every node and keeps the result in a node attribute.',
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
    reason: 'The track agent runs it at the same interval.',
    otherKinds: ['exact', 'approximate', 'not-needed'],
  },
  {
    keywords: { vrrp_script: ['timeout'] },
    kind: 'exact',
    reason: 'The track agent ends a command that runs longer and counts it as failed.',
    otherKinds: ['approximate', 'not-needed'],
  },
  {
    keywords: { vrrp_script: ['weight'] },
    kind: 'equivalent',
    reason: 'A location rule with the same weight uses the result; 0 forbids a node whose command fails.',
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
      'It should have treated the check as failed until its first successes. Keepalived 2.x ignores it: one success is enough, as in the cluster.',
  },
];
