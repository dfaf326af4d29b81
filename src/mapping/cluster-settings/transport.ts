import { type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import { mostLinks, movingAddresses, otherPeers } from '../../cluster/cluster-nodes.ts';
import type { FailoverCluster } from '../../cluster/failover-cluster.ts';
import { wrongSources } from '../../cluster/source-addresses.ts';
import { copiedNodes } from '../../cluster/whose-file.ts';
import { companionFindings } from '../../companion/findings.ts';
import type { Located } from '../../companion/shape.ts';
import type { VrrpInstance } from '../../keepalived/node-configuration.ts';
import { childrenNamed, walkBound } from '../../keepalived/words/bound-directive.ts';
import { addressKey } from '../../keepalived/words/ip-address.ts';
import type { TranslateOptions } from '../../translation.ts';
import { fatesOf, originOf, type RuleFate } from '../contribution.ts';
import { pacemakerFindings } from '../findings.ts';
import type { Rule } from '../rule.ts';

const name = 'transport';

export const defaultClusterName = 'keepalived';

export const transport: Rule = {
  name,
  sentence: 'VRRP’s transport and passwords become Corosync’s addresses and encryption',
  apply({ cluster, options }) {
    const lines = cluster.configurations.flatMap(({ instances }) =>
      instances.map(({ sourceAddress }) => sourceAddress.from),
    );
    const told = options.companion?.cluster.name;
    const clusterName = options.clusterName ?? told?.value ?? defaultClusterName;
    const origin = originOf(name, 'equivalent', whyNamed(options), lines);
    return {
      cluster: { name: clusterName, origins: { name: origin } },
      diagnostics: [
        ...overruled('--cluster-name', options.clusterName, told),
        ...((options.companion?.nodes.length ?? 0) === 0 ? unusedSources(cluster) : []),
      ],
      fates: cluster.configurations.flatMap(({ node, instances }) =>
        instances.flatMap((instance) => instanceFates(instance, isLinked(cluster, node, instance))),
      ),
    };
  },
};

function whyNamed({ clusterName, companion }: TranslateOptions): string {
  if (clusterName !== undefined) return 'as given on the command line';
  return companion?.cluster.name ? `as set in ${companion.file}` : 'the default; --cluster-name changes it';
}

function instanceFates(instance: VrrpInstance, linked: boolean): RuleFate[] {
  const { directive, sourceAddress, unicastPeers } = instance;
  const { from } = sourceAddress;
  const ownAddress =
    from?.directive.words[0].value === 'unicast_src_ip'
      ? 'The node’s own address: Corosync uses it as the address of its link.'
      : 'The source of multicast adverts: proposed as the address of Corosync’s link.';
  const unlinked = 'Corosync does not use it: it has other links, or finds the nodes by their names.';
  const others = childrenNamed(directive, 'unicast_src_ip', 'mcast_src_ip').filter((line) => line !== from);
  const authentication = [...walkBound(childrenNamed(directive, 'authentication', 'auth_hmac'))];
  return [
    ...(linked ? fatesOf([from], 'equivalent', ownAddress) : fatesOf([from], 'not-needed', unlinked)),
    ...fatesOf(others, 'not-needed', 'The instance uses another source address.'),
    ...fatesOf(
      childrenNamed(directive, 'unicast_peer'),
      'equivalent',
      'The peers are the other nodes of the cluster.',
    ),
    ...unicastPeers.flatMap((peer) =>
      otherPeers(instance).includes(peer)
        ? fatesOf([peer.from], 'equivalent', 'The address of another node, with which Corosync communicates.')
        : fatesOf([peer.from], 'not-needed', 'The node’s own address: it is no peer of itself.'),
    ),
    ...fatesOf(
      authentication.filter(({ verdict }) => !verdict),
      'not-needed',
      'Corosync encrypts and authenticates all its traffic with a key of its own; no password is carried over.',
    ),
  ];
}

/** Whether the source of the instance's adverts is the address of a link. */
function isLinked({ nodes }: FailoverCluster, node: string, instance: VrrpInstance): boolean {
  const text = instance.sourceAddress.value?.text ?? '';
  return nodes.some(({ name, addresses }) => name === node && addresses.includes(text));
}

/** The instances whose sources become no link: one message for all nodes of an instance. */
function unusedSources(cluster: FailoverCluster): Diagnostic[] {
  // They have the address of another node, which follows from the wrong file.
  const copied = copiedNodes(cluster.configurations);
  const instances = cluster.groups.flatMap((group) => group.instances);
  const moving = movingAddresses(instances);
  // What is said of these says it all.
  const wrong = wrongSources(instances, cluster.configurations);
  const links = Math.min(...cluster.nodes.map(({ addresses }) => addresses.length));
  return instances
    .filter((instance) => !wrong.has(instance))
    .flatMap(({ name, members }) => {
      const sources = members.flatMap(({ node, configured }) => {
        const { value, from } = configured.sourceAddress;
        return value && from
          ? [{ node, value, text: value.text, from, isLink: isLinked(cluster, node, configured) }]
          : [];
      });
      const [first] = sources;
      // With a single file another message says already that the other nodes are not known.
      if (!first || members.length === 1 || sources.some(({ node, isLink }) => isLink || copied.has(node)))
        return [];
      const virtual = sources.find(({ value }) => moving.has(addressKey(value)));
      const why = virtual
        ? `${virtual.text} is a virtual address, which moves between the nodes.`
        : links === mostLinks
          ? `Corosync has at most ${mostLinks} links, and other instances use them.`
          : 'A link needs an address of every node on one network, which no other link uses.';
      return [
        report(pacemakerFindings.noLink, {
          summary: `${name}: no Corosync link uses ${sources.map(({ node, text }) => `${text} of ${node}`).join(', ')}`,
          detail: `${why} ${links > 0 ? 'Corosync uses the other links.' : 'Corosync finds nodes by their names.'}`,
          at: first.from.directive.span,
          help: 'write the addresses of all nodes into kp2pcm.yaml, under nodes, if Corosync is to use them',
        }),
      ];
    });
}

/** Where the command line differs from kp2pcm.yaml. */
export function overruled(
  option: string,
  chosen: string | undefined,
  told: Located<string> | undefined,
): Diagnostic[] {
  if (!told || chosen === undefined || chosen === told.value) return [];
  const summary = `${option} overrides '${told.value}'`;
  return [report(companionFindings.overruled, { summary, at: told.at })];
}
