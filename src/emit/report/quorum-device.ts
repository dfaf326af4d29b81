import type { Plan } from '../../plan/plan.ts';

/** Returns the values for the section of MIGRATION.md on the quorum device, or null if the plan has no device. */
export function describeQuorumDevice({ cluster: { quorumDevice }, nodes, instances }: Plan) {
  if (!quorumDevice) return null;
  const { host, tieBreaker } = quorumDevice;
  const preferredNodes = new Set(
    instances.map((instance) => [...instance.nodes].sort((a, b) => b.score - a.score)[0]?.node),
  );
  return {
    host,
    half: nodes.length === 2 ? 'a node' : 'half of the nodes',
    tie:
      preferredNodes.size > 1
        ? `If both sides hold VIPs, the side of ${tieBreaker} wins, because no other node ` +
          'is preferred for more VIPs. Its own VIPs stay up. The other side stops its VIPs, ' +
          'and they start on the winning side, as after the failure of a node.'
        : `Its VIPs stay up. If no side has a working VIP, the side of ${tieBreaker} wins.`,
  };
}
