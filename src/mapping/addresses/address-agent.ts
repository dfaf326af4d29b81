import { groupByKey } from '../../collections/group-by-key.ts';
import type { VirtualAddress } from '../../keepalived/node-configuration.ts';
import { formatIpAddress, isMulticast, toIpAddressKey } from '../../keepalived/words/ip-address.ts';
import { migratingAgent } from '../../plan/vip-agents.ts';
import type { MovingAddress, MovingGroup } from '../model/moving-group.ts';

export const ipAddr2Agent = 'ocf:heartbeat:IPaddr2';

interface AddressAgent {
  readonly agent: string;
  /** The parameters that this agent needs in addition to those that all VIP agents share. */
  readonly attributes: Readonly<Record<string, string>>;
  /**
   * A sentence for the user that explains why IPaddr2 cannot manage this VIP. It is present only if the VIP needs a
   * different resource agent than usual.
   */
  readonly reason?: string;
}

/**
 * Chooses the resource agent for one VIP.
 *
 * @param isTaken True if another IPaddr2 resource of the plan has the same IP address.
 */
export function chooseResourceAgentForVip(
  address: VirtualAddress,
  { profile }: Pick<MovingGroup, 'profile'>,
  isTaken = false,
): AddressAgent {
  const isIpv6 = address.address.family === 'ipv6';
  const { words, parameters } = listOptionsUnsupportedByIpAddr2(address);
  // Turn off IPv6 duplicate address detection, as Keepalived does by default. It takes seconds, and it would reject the
  // VIP while an isolated node still holds that address. The VIP option `-nodad` asks for the detection.
  const detection = isIpv6 && !address.unusual.includes('-nodad') && { nodad: 'true' };
  if (profile === 'standard' && words.length === 0 && !isTaken)
    // Use IPaddr2, and set arp_bg for an IPv6 VIP, so that its neighbour advertisements are sent in the background.
    // Otherwise the next member of the resource group would start a second later.
    // From resource-agents 4.15 on, IPaddr2 would also give an IPv6 VIP an address label, and outgoing connections would
    // no longer use the VIP as their source.
    return {
      agent: ipAddr2Agent,
      attributes: { ...detection, ...(isIpv6 && { arp_bg: 'true', lvs_ipv6_addrlabel: 'false' }) },
    };
  const attributes = { ...parameters, ...detection };
  // Pass `preferred_lft forever` on to the resource agent, so that the kernel may use the VIP as a source address.
  // Without it, the agent would give a /128 VIP a preferred lifetime of 0, as Keepalived does.
  const lifetime = isIpv6 && address.preferredLft === 'forever' && { preferred_lft: 'forever' };
  const kp2pcmAgentChoice = { agent: migratingAgent, attributes: { ...attributes, ...lifetime } };
  if (profile === 'fast') return kp2pcmAgentChoice;
  const unsupportedOptionsReason = `adds it with ${words.join(', ')}, which IPaddr2 does not support.`;
  const takenReason = 'adds it, because pcs refuses a second IPaddr2 resource with the same address.';
  return {
    ...kp2pcmAgentChoice,
    reason: `${migratingAgent} ${words.length > 0 ? unsupportedOptionsReason : takenReason}`,
  };
}

/** Lists the VIPs for which IPaddr2 is suitable, including those whose address an earlier one already has. */
export function listVipsSuitableForIpAddr2(groups: readonly MovingGroup[]): MovingAddress[] {
  return groups.flatMap((group) =>
    group.addresses.filter(
      ({ address, isListed }) =>
        !isListed && chooseResourceAgentForVip(address.first, group).agent === ipAddr2Agent,
    ),
  );
}

/** Finds the VIPs whose address an earlier IPaddr2 resource has. The agent declares its parameter `ip` as unique. */
export function findVipsWithTakenAddress(groups: readonly MovingGroup[]): ReadonlySet<MovingAddress> {
  const byAddress = groupByKey(listVipsSuitableForIpAddr2(groups), ({ address }) =>
    toIpAddressKey(address.first.address),
  );
  return new Set([...byAddress.values()].flatMap((vips) => vips.slice(1)));
}

/**
 * Lists the options of a VIP that IPaddr2 does not support, such as `peer`. Returns them twice: as keepalived.conf text
 * for messages, and as parameters for kp2pcm's resource agent.
 */
function listOptionsUnsupportedByIpAddr2(address: VirtualAddress) {
  const { peer, scope } = address;
  const rejectedOption = findVipOptionRejectedByKernel(address);
  const flags = ['home', 'mngtmpaddr', 'autojoin']
    .filter((flag) => address.unusual.includes(flag) && flag !== rejectedOption)
    .filter((flag) => flag === 'autojoin' || address.address.family === 'ipv6');
  return {
    words: [
      ...(peer ? [`peer ${peer.text}`] : []),
      ...(scope === undefined ? [] : [`scope ${scope}`]),
      ...flags,
    ],
    parameters: {
      // The peer address is normalised, because the agent compares it with the output of `ip`.
      ...(peer && { peer: formatIpAddress(peer.family, peer.value) }),
      ...(scope !== undefined && { scope }),
      ...Object.fromEntries(flags.map((flag) => [flag, 'true'])),
    },
  };
}

/**
 * Returns the option that makes the kernel reject this VIP, if there is one. Keepalived then continues
 * without the VIP (observed with Linux 6.18 and Keepalived 2.2.7).
 */
export function findVipOptionRejectedByKernel({
  address,
  prefixLength,
  unusual,
}: VirtualAddress): string | undefined {
  if (unusual.includes('autojoin') && !isMulticast(address, 'any')) return 'autojoin';
  if (unusual.includes('mngtmpaddr') && address.family === 'ipv6' && prefixLength !== 64) return 'mngtmpaddr';
  return undefined;
}
