// What kp2pcm.yaml may choose from. Apart from its readers, which are loaded only if there is such a file.

/** Pacemaker 3 says `fence` for `suicide`. */
export const quorumPolicies = ['ignore', 'stop', 'freeze', 'suicide', 'fence', 'demote'] as const;
export type QuorumPolicy = (typeof quorumPolicies)[number];

/**
 * A kind of fencing device by a short name.
 *
 * @param needs required parameters (from the agent's metadata and its manual page); agents of clouds ask the instance itself,
 *   and fence_sbd its configuration
 * @param presets defaults of kp2pcm for parameters
 */
const row = (
  agent: string,
  what: string,
  needs: readonly string[] = [],
  presets: Readonly<Record<string, string>> = {},
) => ({ agent, what, needs, presets });

/** The names of the parameters are those of fence-agents 4.3 and later: `ip`, not `ipaddr`. */
export const fenceKinds = {
  ipmi: row('fence_ipmilan', 'IPMI 2.0, also iLO, iDRAC and XCC', ['ip'], { lanplus: '1' }),
  xvm: row('fence_xvm', 'a libvirt virtual machine, through fence_virtd on its host'),
  virsh: row('fence_virsh', 'a libvirt virtual machine, through ssh to its host', ['ip', 'username']),
  vmware: row(
    'fence_vmware_rest',
    'a VMware virtual machine, through the REST interface of vCenter',
    ['ip', 'username'],
    { ssl: '1' },
  ),
  aws: row('fence_aws', 'an Amazon EC2 instance'),
  azure: row('fence_azure_arm', 'an Azure virtual machine'),
  gce: row('fence_gce', 'a Google Compute Engine instance'),
  sbd: row('fence_sbd', 'a shared disk, and a watchdog on each node'),
};

export type FenceKind = keyof typeof fenceKinds;
