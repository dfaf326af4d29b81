import { groupByKey } from '../collections/group-by-key.ts';
import type { NodeConfiguration } from '../keepalived/node-configuration.ts';
import { getAddressBitLength, type IpAddress, parseIpAddress } from '../keepalived/words/ip-address.ts';
import type { FailoverInstance } from './failover-cluster.ts';

/**
 * Returns further Corosync links from the facts of the nodes: one for each VRRP interface that has no link yet, and on
 * which all nodes have a fixed address in one subnet. IPv4 is preferred, because an IPv6 address is more often automatic.
 * @param knownLinks The links that keepalived.conf gives, each with one address for each node.
 */
export function listLinksFromFacts(
  instances: readonly FailoverInstance[],
  configurations: readonly NodeConfiguration[],
  knownLinks: readonly (readonly (IpAddress | undefined)[])[],
): IpAddress[][] {
  if (configurations.some(({ facts }) => !facts)) return [];
  const linked = new Set(knownLinks.flat().map((address) => address?.value));
  return instances.flatMap(({ members }) => {
    const byNode = configurations.map(({ node, facts }) => {
      // A node without this instance may have the subnet on any interface.
      const device = members.find((member) => member.node === node)?.configured.interface.value;
      return (facts?.addresses ?? []).flatMap(({ interface: name, address: text, prefixLength }) => {
        const address = name === (device ?? name) && parseIpAddress(text);
        return address ? [{ node, address, subnet: describeSubnet(address, prefixLength) }] : [];
      });
    });
    const candidates = byNode.flat();
    const hasInterface = members.some(({ configured }) => configured.interface.value !== undefined);
    if (!hasInterface || candidates.some(({ address }) => linked.has(address.value))) return [];
    const links = [...groupByKey(candidates, ({ subnet }) => subnet).values()]
      .map((same) => [...groupByKey(same, ({ node }) => node).values()].map(([{ address }]) => address))
      .filter((link) => link.length === configurations.length);
    const best = links.find(([address]) => address?.family === 'ipv4') ?? links[0];
    return best ? [best] : [];
  });
}

function describeSubnet({ family, value }: IpAddress, prefixLength: number): string {
  return `${family} ${value >> BigInt(getAddressBitLength(family) - prefixLength)}/${prefixLength}`;
}
