import { type Diagnostic, report } from '../../grammar/source/diagnostic.ts';
import { groupByKey } from '../collections/group-by-key.ts';
import type { NodeConfiguration, VrrpInstance } from '../keepalived/node-configuration.ts';
import type { BoundDirective } from '../keepalived/words/bound-directive.ts';
import { isLinkLocal, toIpAddressKey } from '../keepalived/words/ip-address.ts';
import { listUnicastPeersExceptSelf } from './cluster-nodes.ts';
import { clusterFindings } from './findings.ts';

/** An address that a configuration uses as the node's own, either as source address or as VIP. */
interface LocalAddress {
  readonly key: string;
  readonly role: 'the source address' | 'a VIP';
  readonly instance: VrrpInstance;
  readonly from: BoundDirective;
}

/**
 * Warns if a unicast_peer address is also a source address or a VIP in the same keepalived.conf. A peer should be the
 * fixed address of another node.
 * @param skippedInstances Instances that already have a warning about their source address.
 * @param permanentVips The VIPs of nodes with priority 255. Such a node always has its VIPs, so they are valid peers.
 */
export function reportPeersThatAreLocalAddresses(
  { instances }: NodeConfiguration,
  skippedInstances: ReadonlySet<VrrpInstance>,
  permanentVips: ReadonlySet<string>,
): Diagnostic[] {
  const instancesToCheck = instances.filter((instance) => !skippedInstances.has(instance));
  const localAddresses = groupByKey(
    instancesToCheck.flatMap((instance) => listUnicastSourceIpAndVips(instance, permanentVips)),
    ({ key }) => key,
  );
  const conflicts = instancesToCheck.flatMap((instance) => {
    const peers = listUnicastPeersExceptSelf(instance);
    const found = peers.flatMap((peer) => {
      const [own] = localAddresses.get(toIpAddressKey(peer.address)) ?? [];
      // Do not report a link-local peer address, even if this node has that address too. Two nodes may use the same
      // link-local address on different networks.
      return own && !isLinkLocal(peer.address) ? [{ instance, peer, own }] : [];
    });
    // Do not warn about the node's own address in unicast_peer if the user seems to share one peer list between all
    // nodes. The signs of a shared list are that it also names another node, and that the instance has no node-specific
    // unicast_src_ip.
    const listsAllNodes = found.length < peers.length && !instance.sourceAddress.value;
    return listsAllNodes ? [] : found.slice(0, 1);
  });
  // A user may swap unicast_src_ip and unicast_peer in one VRRP instance by mistake. For example, VI_1 sends from
  // 10.0.0.1 to 10.0.0.2, but VI_2 in the same file sends from 10.0.0.2 to 10.0.0.1. Each instance's peer is then the
  // other instance's source address, so this one mistake would cause two warnings. So warn only about the instance that
  // comes later in the file.
  const byInstance = new Map(conflicts.map((conflict, place) => [conflict.instance, { ...conflict, place }]));
  const isReportedLater = (instance: VrrpInstance, { instance: other }: LocalAddress, place: number) => {
    const counterpart = byInstance.get(other);
    return counterpart?.own.instance === instance && counterpart.place > place;
  };
  return conflicts
    .filter(({ instance, own }, place) => !isReportedLater(instance, own, place))
    .map(({ instance, peer, own }) =>
      report(clusterFindings.peerIsOwnAddress, {
        summary: `${peer.address.text} is a unicast peer of ${instance.name} and ${own.role} of ${own.instance.name} in the same file`,
        detail:
          own.role === 'a VIP'
            ? 'Adverts to a VIP reach only the node that holds it. A node that receives no adverts becomes master too.'
            : 'The address belongs either to this node or to its peer. ' +
              'One of the two instances therefore stays in FAULT, or its adverts do not reach the peer.',
        after: 'The cluster does not use adverts, but Corosync’s addresses can come from these lines.',
        at: peer.from.directive.span,
        notes: [{ text: `${own.instance.name} uses the address here`, at: own.from.directive.span }],
        help: 'write this node’s fixed address in unicast_src_ip and those of the other nodes in unicast_peer, in every instance',
      }),
    );
}

function listUnicastSourceIpAndVips(
  instance: VrrpInstance,
  permanentVips: ReadonlySet<string>,
): LocalAddress[] {
  const { value: source, from } = instance.sourceAddress;
  const sources: LocalAddress[] =
    source && from ? [{ key: toIpAddressKey(source), role: 'the source address', instance, from }] : [];
  const vips = instance.addresses.flatMap((vip): LocalAddress | [] => {
    const key = toIpAddressKey(vip.address);
    return permanentVips.has(key) ? [] : { key, role: 'a VIP', instance, from: vip.from };
  });
  return [...sources, ...vips];
}
