import { formatUnicastAddressesAsSortedString, listVipsThatIdentifyCluster } from '../cluster/host-groups.ts';
import { groupByKey } from '../collections/group-by-key.ts';
import type { NodeConfiguration, VrrpInstance } from '../keepalived/node-configuration.ts';
import { toIpAddressKey } from '../keepalived/words/ip-address.ts';

type Host = Pick<NodeConfiguration, 'node' | 'instances' | 'secrets'>;

/** A host that has a given VIP in its configuration, together with the vrrp_instance that contains the VIP. */
interface HostWithVip {
  readonly host: Host;
  readonly instance: VrrpInstance;
}

/** The maximum number of nodes that the distributions support in one Corosync cluster. */
const maxClusterNodes = 32;

/**
 * The Keepalived settings that must be equal on all nodes of one cluster. Of a password, Keepalived compares only the
 * first eight bytes.
 */
const sharedSettings: Readonly<Record<string, (hostWithVip: HostWithVip) => string>> = {
  virtual_router_id: ({ instance }) => `${instance.virtualRouterId.value}`,
  'unicast peers': ({ instance }) =>
    formatUnicastAddressesAsSortedString(instance) ?? `${instance.unicastPeers.length}`,
  passwords: ({ host }) => [...new Set(host.secrets.map((secret) => secret.slice(0, 8)))].sort().join('\n'),
};

/**
 * Explains why hosts that share VIPs may be more than one cluster. Separate networks can use the same private VIP, and
 * keepalived.conf does not show which network a host is on.
 * @returns the reason as a sentence, or undefined if the hosts look like one cluster
 */
export function explainWhyHostsMayBeSeveralClusters(hosts: readonly Host[]): string | undefined {
  const entries = hosts.flatMap((host) =>
    host.instances.flatMap((instance) =>
      listVipsThatIdentifyCluster(instance).map((vip) => ({ host, instance, vip })),
    ),
  );
  for (const vipEntries of groupByKey(entries, ({ vip }) => toIpAddressKey(vip)).values()) {
    const hostsWithVip = [
      ...new Map(vipEntries.map((hostWithVip) => [hostWithVip.host, hostWithVip])).values(),
    ];
    const signs = listEvidenceOfSeparateClusters(hostsWithVip);
    if (signs.length > 0)
      return (
        `${hostsWithVip.length} hosts have the VIP ${vipEntries[0].vip.text}, ` +
        `but ${signs.join(', and ')}. ` +
        'They may be one misconfigured cluster, or several clusters on separate networks.'
      );
  }
  const repeated = [...groupByKey(hosts, ({ node }) => node)].find(([, named]) => named.length > 1);
  if (repeated)
    return `${repeated[1].length} files are for a host named ${repeated[0]}, and share their VIPs with these hosts.`;
  return hosts.length > maxClusterNodes
    ? `${hosts.length} hosts share their VIPs, and a Pacemaker cluster has at most ${maxClusterNodes} nodes.`
    : undefined;
}

/**
 * Lists the signs that hosts with the same VIP are really several clusters, such as different passwords. One host with
 * different settings is not enough, because a second cluster would need at least two hosts.
 */
function listEvidenceOfSeparateClusters(hostsWithVip: readonly HostWithVip[]): string[] {
  if (hostsWithVip.length < 4) return [];
  const countSharedValues = (readValue: (hostWithVip: HostWithVip) => unknown): number =>
    [...groupByKey(hostsWithVip, readValue).values()].filter((alike) => alike.length > 1).length;
  const differing = Object.entries(sharedSettings).flatMap(([name, read]) =>
    countSharedValues(read) > 1 ? name : [],
  );
  const masters = hostsWithVip.filter(({ instance }) => instance.state.value === 'MASTER').length;
  const priorities = hostsWithVip.map(({ instance }) => instance.priority.value);
  const highest = priorities.reduce((one, other) => Math.max(one, other));
  const leaders = priorities.filter((priority) => priority === highest).length;
  // Count the VRRP source addresses (such as unicast_src_ip) that more than one host uses. A host without a source
  // address gets a unique key, so that two such hosts do not count as sharing an address.
  const repeatedSources = countSharedValues(
    ({ host, instance }) => instance.sourceAddress.value?.value ?? host,
  );
  const hasSeveral = (count: number): boolean => count > 1 && count < hostsWithVip.length;
  return [
    ...(differing.length > 0 ? [`they differ in ${differing.join(' and ')}`] : []),
    ...(repeatedSources > 1 ? [`${repeatedSources} source addresses are each used by several of them`] : []),
    ...(hasSeveral(masters) ? [`${masters} of them have state MASTER`] : []),
    ...(hasSeveral(leaders) ? [`${leaders} of them have the highest priority`] : []),
  ];
}

/**
 * Tries to split hosts that share a VIP into clusters. Hosts with identical VIPs and VRRP settings form one cluster.
 * @returns The clusters, or undefined if one of them is implausible, for example because it has only one host.
 */
export function splitHostsByVrrpSettings<T extends Host>(hosts: readonly T[]): T[][] | undefined {
  const describeHost = (host: T): string =>
    host.instances
      .map((instance) => [
        listVipsThatIdentifyCluster(instance).map(toIpAddressKey).sort(),
        Object.values(sharedSettings).map((read) => read({ host, instance })),
      ])
      .map((settings) => JSON.stringify(settings))
      .sort()
      .join();
  const groups = [...groupByKey(hosts, describeHost).values()];
  return groups.every((group) => group.length > 1 && explainWhyHostsMayBeSeveralClusters(group) === undefined)
    ? groups
    : undefined;
}
