import { type Diagnostic, type ReportDetails, report } from '../../../grammar/source/diagnostic.ts';
import {
  findUnusableSourceAddresses,
  indexVipsByAddress,
  listUnicastPeersExceptSelf,
  maxCorosyncLinks,
} from '../../cluster/cluster-nodes.ts';
import type { FailoverCluster } from '../../cluster/failover-cluster.ts';
import { findNodesWithDuplicateConfig } from '../../cluster/mixed-up-files.ts';
import type { Companion } from '../../companion/companion.ts';
import { companionFindings } from '../../companion/findings.ts';
import type { Located } from '../../companion/shape.ts';
import type { VrrpInstance } from '../../keepalived/node-configuration.ts';
import { findLinesByKeyword, walkDirectiveTree } from '../../keepalived/words/bound-directive.ts';
import { type IpAddress, parseIpAddress, toIpAddressKey } from '../../keepalived/words/ip-address.ts';
import { describeOriginOfClusterElement, explainLinesInReport, type RuleOutcome } from '../contribution.ts';
import { pacemakerFindings } from '../findings.ts';
import type { Rule } from '../rule.ts';
import { chooseClusterName } from './cluster-name.ts';

const name = 'transport';

export const transport: Rule = {
  name,
  sentence:
    'the source addresses and peers of VRRP become Corosync’s node addresses, and Corosync’s encryption replaces VRRP authentication',
  translateToPacemaker({ cluster, options }) {
    const lines = cluster.configurations.flatMap(({ instances }) =>
      instances.map(({ sourceAddress }) => sourceAddress.from),
    );
    const configured = options.companion?.cluster.name;
    const { name: clusterName, why } = chooseClusterName(cluster.nodes, options);
    const origin = describeOriginOfClusterElement(name, 'equivalent', why, lines);
    return {
      cluster: { name: clusterName, origins: { name: origin } },
      diagnostics: [
        ...reportOverriddenSetting('--cluster-name', options.clusterName, configured),
        ...((options.companion?.nodes.length ?? 0) === 0 ? reportUnusedSourceAddresses(cluster) : []),
      ],
      outcomes: cluster.configurations.flatMap(({ node, instances }) =>
        instances.flatMap((instance) =>
          explainTranslationOfUnicastAndAuth(
            instance,
            isVrrpSourceAddressUsedByCorosync(cluster, node, instance),
          ),
        ),
      ),
    };
  },
};

function explainTranslationOfUnicastAndAuth(
  instance: VrrpInstance,
  isUsedByCorosync: boolean,
): RuleOutcome[] {
  const { directive, sourceAddress, unicastPeers } = instance;
  const { from } = sourceAddress;
  const usedReason =
    from?.directive.words[0].value === 'unicast_src_ip'
      ? 'This is the node’s own address. Corosync uses it for a link.'
      : 'This is the source address of multicast adverts. kp2pcm proposes it for a Corosync link.';
  const unusedReason =
    'Corosync does not use this address. It has other links, or it resolves the names of the nodes.';
  const others = findLinesByKeyword(directive, 'unicast_src_ip', 'mcast_src_ip').filter(
    (line) => line !== from,
  );
  const authentication = [...walkDirectiveTree(findLinesByKeyword(directive, 'authentication', 'auth_hmac'))];
  return [
    ...(isUsedByCorosync
      ? explainLinesInReport([from], 'equivalent', usedReason)
      : explainLinesInReport([from], 'not-needed', unusedReason)),
    ...explainLinesInReport(others, 'not-needed', 'The instance uses another source address.'),
    ...explainLinesInReport(
      findLinesByKeyword(directive, 'unicast_peer'),
      'equivalent',
      'The peers are the other nodes of the cluster.',
    ),
    ...unicastPeers.flatMap((peer) =>
      listUnicastPeersExceptSelf(instance).includes(peer)
        ? explainLinesInReport(
            [peer.from],
            'equivalent',
            'This is the address of another node, with which Corosync communicates.',
          )
        : explainLinesInReport(
            [peer.from],
            'not-needed',
            'This is the node’s own address, and a node is not its own peer.',
          ),
    ),
    ...explainLinesInReport(
      authentication.filter(({ verdict }) => !verdict),
      'not-needed',
      'Corosync encrypts and authenticates all its traffic with its own key. No password is carried over.',
    ),
  ];
}

/** True if Corosync uses the source address of the instance's adverts for one of its links. */
function isVrrpSourceAddressUsedByCorosync(
  { nodes }: FailoverCluster,
  node: string,
  instance: VrrpInstance,
): boolean {
  const text = instance.sourceAddress.value?.text ?? '';
  return nodes.some(({ name, addresses }) => name === node && addresses.includes(text));
}

/** Warns about each vrrp_instance that sends its adverts from addresses that Corosync will not use. */
function reportUnusedSourceAddresses(cluster: FailoverCluster): Diagnostic[] {
  // Find the nodes whose keepalived.conf is a copy of another node's, in order to skip them. Their unicast_src_ip is
  // wrong, and a separate message already reports the copy.
  const nodesWithCopiedConfig = findNodesWithDuplicateConfig(cluster.configurations);
  const instances = cluster.groups.flatMap((group) => group.instances);
  const vipsByKey = indexVipsByAddress(instances);
  // Skip the instances whose advert source addresses are wrong, because a separate message reports that mistake.
  const misconfiguredInstances = findUnusableSourceAddresses(instances, cluster.configurations);
  const links = Math.min(...cluster.nodes.map(({ addresses }) => addresses.length));
  return instances
    .filter((instance) => !misconfiguredInstances.has(instance))
    .flatMap(({ name, members }) => {
      const sources = members.flatMap(({ node, configured }) => {
        const { value, from } = configured.sourceAddress;
        return value && from
          ? [
              {
                node,
                value,
                text: value.text,
                from,
                isLink: isVrrpSourceAddressUsedByCorosync(cluster, node, configured),
              },
            ]
          : [];
      });
      const [first] = sources;
      // Do not warn about an instance that appears in only one keepalived.conf. A separate message already says that
      // the other nodes of that instance are unknown.
      if (
        !first ||
        members.length === 1 ||
        sources.some(({ node, isLink }) => isLink || nodesWithCopiedConfig.has(node))
      )
        return [];
      const vip = sources.find(({ value }) => vipsByKey.has(toIpAddressKey(value)));
      const why = vip
        ? `${vip.text} is a VIP, which moves between the nodes.`
        : links === maxCorosyncLinks
          ? `Corosync has at most ${maxCorosyncLinks} links, and other instances use them.`
          : 'A link needs an address for every node, all on one network and not used by another link.';
      return report(pacemakerFindings.noLink, {
        summary: `${name}: no Corosync link uses ${sources.map(({ node, text }) => `${text} of ${node}`).join(', ')}`,
        detail: `${why} ${links > 0 ? 'Corosync uses the other links.' : 'Corosync resolves the names of the nodes.'}`,
        at: first.from.directive.span,
        help: 'if Corosync should use these addresses, list them for all nodes under nodes in kp2pcm.yaml',
      });
    });
}

/** Reports that a command line option overrides a different value in kp2pcm.yaml. */
export function reportOverriddenSetting(
  option: string,
  optionValue: string | undefined,
  configured: Located<string> | undefined,
): Diagnostic[] {
  if (!configured || optionValue === undefined || optionValue === configured.value) return [];
  const summary = `${option} overrides '${configured.value}'`;
  return [report(companionFindings.overruled, { summary, at: configured.at })];
}

/** Reports node addresses in kp2pcm.yaml that are invalid, are VIPs, or belong to another node. */
export function checkNodeAddresses({ nodes }: Companion, cluster: FailoverCluster): Diagnostic[] {
  const vipsByKey = indexVipsByAddress(cluster.groups.flatMap(({ instances }) => instances));
  const sources = cluster.configurations.flatMap(({ node, instances }) =>
    instances.flatMap(({ sourceAddress: { value, from } }) =>
      value ? [{ node, key: toIpAddressKey(value), at: from?.directive.span }] : [],
    ),
  );
  return nodes.flatMap(({ name: { value: node }, addresses }) =>
    addresses.flatMap(({ value: text, at }) => {
      const address = parseIpAddress(text);
      const problem = address ? explainWhyNodeAddressIsUnusable(address) : findHostNameProblem(text);
      if (problem !== undefined)
        return report(companionFindings.impossibleAddress, {
          summary: `${text} ${problem}`,
          at,
          ...suggestRemovingLeadingZeros(text),
        });
      if (!address) return [];
      const key = toIpAddressKey(address);
      const vip = vipsByKey.get(key);
      if (vip)
        return report(companionFindings.movingAddress, {
          summary: `${text} is a VIP, which moves between the nodes`,
          at,
          notes: [{ text: 'it is configured here', at: vip.from.directive.span }],
          help: `give ${node} a fixed address`,
        });
      const senders = sources.filter((source) => source.key === key);
      const [other] = senders;
      if (!other || senders.some((sender) => sender.node === node)) return [];
      return report(companionFindings.addressOfOther, {
        summary: `${text} is given for ${node}, but ${other.node} sends its adverts from it`,
        at,
        notes: other.at && [{ text: `the configuration of ${other.node} has it here`, at: other.at }],
        help: 'give each node its own address',
      });
    }),
  );
}

/**
 * Checks a node address from kp2pcm.yaml that is not a valid IP address and must therefore be a host name. Returns the
 * reason if it cannot be used as a host name either. Returns undefined if the host name is usable.
 */
export function findHostNameProblem(text: string): string | undefined {
  if (text.includes(':')) return 'is not an IPv6 address';
  if (/^localhost(?:\.|$)|^ip6-(?:localhost|loopback)$/i.test(text))
    return 'refers to the local host on every node';
  // Reject a host name whose last part is a number, such as `10.0.0.256`. The system's resolver would treat it as an
  // IPv4 address.
  return /(?:^|\.)(?:\d+|0x[\da-f]*)\.?$/i.test(text) ? 'is not an IPv4 address' : undefined;
}

export function explainWhyNodeAddressIsUnusable({ family, value }: IpAddress): string | undefined {
  const first = Number(value >> (family === 'ipv4' ? 24n : 120n));
  const isLoopback = family === 'ipv4' ? first === 127 : value === 1n;
  if (isLoopback) return 'is a loopback address: other nodes cannot reach it';
  if (family === 'ipv4' ? first === 0 : value === 0n) return 'cannot be the address of a node';
  const isMulticast = family === 'ipv4' ? first >= 224 : first === 255;
  return isMulticast ? 'is a multicast or broadcast address' : undefined;
}

function suggestRemovingLeadingZeros(text: string): Pick<ReportDetails, 'detail' | 'help'> {
  const decimal = text.replace(/\b0+(?=\d)/g, '');
  if (decimal === text || !parseIpAddress(decimal)) return {};
  return { detail: 'Programs read a number with a leading zero as octal.', help: `write ${decimal}` };
}
