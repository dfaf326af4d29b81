import type { VirtualAddress } from '../../keepalived/node-configuration.ts';
import { formatIpAddress, isMulticast } from '../../keepalived/words/ip-address.ts';
import { migratingAgent } from '../../plan/contents.ts';
import type { MovingGroup } from '../model/moving-group.ts';

export const distributionAgent = 'ocf:heartbeat:IPaddr2';

interface AddressAgent {
  readonly agent: string;
  /** The parameters besides those that all agents for VIPs have. */
  readonly attributes: Readonly<Record<string, string>>;
  /** Why the VIP needs an agent of kp2pcm although its group has one resource per VIP. */
  readonly reason?: string;
}

/**
 * Chooses the resource agent for one VIP.
 *
 * @param byInterface whether the same address is on another interface too
 */
export function agentOfAddress(
  address: VirtualAddress,
  byInterface: boolean,
  { profile, form }: Pick<MovingGroup, 'profile' | 'form'>,
): AddressAgent {
  const isIpv6 = address.address.family === 'ipv6';
  const { words, parameters } = optionsBeyondIpAddr2(address);
  // Like Keepalived, skip duplicate address detection. It takes seconds, and fails while an isolated node still has the VIP.
  const detection = isIpv6 && !address.unusual.includes('-nodad') && { nodad: 'true' };
  if (profile === 'standard' && words.length === 0)
    // Without arp_bg, IPaddr2 sends neighbour advertisements for a second before the next member of the group can start.
    return { agent: distributionAgent, attributes: { ...detection, ...(isIpv6 && { arp_bg: 'true' }) } };
  const attributes = { ...parameters, ...detection };
  // Without this parameter ocf:kp2pcm:vip never prefers a single IPv6 address as a source.
  const lifetime = isIpv6 && address.preferredLft === 'forever' && { preferred_lft: 'forever' };
  const own = { agent: migratingAgent, attributes: { ...attributes, ...lifetime } };
  if (form === 'migrating') return own;
  const lacking = `adds it with ${words.join(', ')}, which IPaddr2 does not support.`;
  if (profile === 'standard') return { ...own, reason: `${migratingAgent} ${lacking}` };
  // The fast profile with `--addresses single` or `list` has the agents of 0.2.0.
  if (words.length === 0 && !isIpv6 && !byInterface) return { agent: distributionAgent, attributes: {} };
  const otherwise = isIpv6
    ? 'manages it, like all IPv6 VIPs.'
    : 'manages it, because this agent looks for the VIP only on that interface.';
  const agent = 'ocf:kp2pcm:address';
  return { agent, attributes, reason: `${agent} ${words.length > 0 ? lacking : otherwise}` };
}

/** The options of a VIP for which IPaddr2 has no parameter: as Keepalived's words, and as parameters of the kp2pcm agent. */
function optionsBeyondIpAddr2(address: VirtualAddress) {
  const { peer, scope } = address;
  const refused = refusedOption(address);
  const flags = ['home', 'mngtmpaddr', 'autojoin']
    .filter((flag) => address.unusual.includes(flag) && flag !== refused)
    .filter((flag) => flag === 'autojoin' || address.address.family === 'ipv6');
  return {
    words: [
      ...(peer ? [`peer ${peer.text}`] : []),
      ...(scope === undefined ? [] : [`scope ${scope}`]),
      ...flags,
    ],
    parameters: {
      // The agent compares it with the output of ip.
      ...(peer && { peer: formatIpAddress(peer.family, peer.value) }),
      ...(scope !== undefined && { scope }),
      ...Object.fromEntries(flags.map((flag) => [flag, 'true'])),
    },
  };
}

/**
 * The option with which the kernel refuses the address (Linux 6.18 and Keepalived 2.2.7, which continues without the
 * address).
 */
export function refusedOption({ address, prefixLength, unusual }: VirtualAddress): string | undefined {
  if (unusual.includes('autojoin') && !isMulticast(address, 'any')) return 'autojoin';
  if (unusual.includes('mngtmpaddr') && address.family === 'ipv6' && prefixLength !== 64) return 'mngtmpaddr';
  return undefined;
}
