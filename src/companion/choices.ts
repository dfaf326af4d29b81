// This file lists the values that kp2pcm.yaml can choose from. It is separate from the YAML reader, which is loaded
// only if a kp2pcm.yaml exists.

/** The values of no-quorum-policy. Pacemaker 3 renamed `suicide` to `fence`. */
export const quorumPolicies = ['ignore', 'stop', 'freeze', 'suicide', 'fence', 'demote'] as const;
export type QuorumPolicy = (typeof quorumPolicies)[number];

/**
 * Defines a kind of fencing device that kp2pcm.yaml can select by a short name.
 * @param needs The fence agent requires these parameters, according to its metadata and manual page. Cloud agents and
 * fence_sbd require none, because they find their settings themselves.
 * @param presets kp2pcm sets these parameter values by default.
 */
const defineFencingDeviceType = (
  agent: string,
  what: string,
  needs: readonly string[] = [],
  presets: Readonly<Record<string, string>> = {},
) => ({ agent, what, needs, presets });

/** The built-in kinds of fencing device. Parameter names follow fence-agents 4.3 and later (`ip`, not `ipaddr`). */
export const fenceKinds = {
  ipmi: defineFencingDeviceType('fence_ipmilan', 'IPMI 2.0, also iLO, iDRAC and XCC', ['ip'], {
    lanplus: '1',
  }),
  xvm: defineFencingDeviceType('fence_xvm', 'a libvirt virtual machine, through fence_virtd on its host'),
  virsh: defineFencingDeviceType('fence_virsh', 'a libvirt virtual machine, through ssh to its host', [
    'ip',
    'username',
  ]),
  vmware: defineFencingDeviceType(
    'fence_vmware_rest',
    'a VMware virtual machine, through the REST interface of vCenter',
    ['ip', 'username'],
    { ssl: '1' },
  ),
  aws: defineFencingDeviceType('fence_aws', 'an Amazon EC2 instance'),
  azure: defineFencingDeviceType('fence_azure_arm', 'an Azure virtual machine'),
  gce: defineFencingDeviceType('fence_gce', 'a Google Compute Engine instance'),
  sbd: defineFencingDeviceType('fence_sbd', 'a shared disk, and a watchdog on each node'),
};

export type FenceKind = keyof typeof fenceKinds;
