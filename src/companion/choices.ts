// This file lists the quorum policies and the kinds of fencing device that kp2pcm.yaml accepts. They have a file of
// their own, so that other code can use them without loading the YAML parser.

/** The values of no-quorum-policy. Pacemaker 3 renamed `suicide` to `fence`. */
export const quorumPolicies = ['ignore', 'stop', 'freeze', 'suicide', 'fence', 'demote'] as const;
export type QuorumPolicy = (typeof quorumPolicies)[number];

/**
 * Defines a kind of fencing device that the user can select in kp2pcm.yaml, as in `kind: ipmi`.
 * @param powerOffS The time within which such a device cuts the power, with a reserve. It is an estimate.
 * @param needs The parameters that the fence agent requires, according to its metadata and manual page. Cloud agents
 * and fence_sbd require none, because they find their settings themselves.
 * @param presets The parameter values that kp2pcm sets by default.
 */
const defineFencingDeviceType = (
  agent: string,
  what: string,
  powerOffS: number,
  needs: readonly string[] = [],
  presets: Readonly<Record<string, string>> = {},
) => ({ agent, what, powerOffS, needs, presets });

/** The time for a cloud, and for a fence agent that kp2pcm does not know. */
export const slowPowerOffS = 8;

/** The built-in kinds of fencing device. Parameter names follow fence-agents 4.3 and later (`ip`, not `ipaddr`). */
export const fenceKinds = {
  ipmi: defineFencingDeviceType('fence_ipmilan', 'IPMI 2.0, also iLO, iDRAC and XCC', 6, ['ip'], {
    lanplus: '1',
  }),
  xvm: defineFencingDeviceType('fence_xvm', 'a libvirt virtual machine, through fence_virtd on its host', 2),
  virsh: defineFencingDeviceType('fence_virsh', 'a libvirt virtual machine, through ssh to its host', 4, [
    'ip',
    'username',
  ]),
  vmware: defineFencingDeviceType(
    'fence_vmware_rest',
    'a VMware virtual machine, through the REST interface of vCenter',
    6,
    ['ip', 'username'],
    { ssl: '1' },
  ),
  aws: defineFencingDeviceType('fence_aws', 'an Amazon EC2 instance', slowPowerOffS),
  azure: defineFencingDeviceType('fence_azure_arm', 'an Azure virtual machine', slowPowerOffS),
  gce: defineFencingDeviceType('fence_gce', 'a Google Compute Engine instance', slowPowerOffS),
  sbd: defineFencingDeviceType('fence_sbd', 'a shared disk, and a watchdog on each node', 3),
};

export type FenceKind = keyof typeof fenceKinds;
