import type { Plan, PlanInstance, QuorumDevice } from '../../plan/plan.ts';

/** Returns the values for the texts about the quorum device, or null if the plan has no device. */
export function describeQuorumDevice({ cluster: { quorumDevice }, nodes, instances }: Plan) {
  if (!quorumDevice) return null;
  const commands = Object.values(quorumDevice.heuristics).join(' ');
  return {
    /** True if the active node keeps all VIPs as long as it reaches the device. The runbook then explains the vote. */
    favoursActiveNode:
      countPreferredNodes(instances) === 1 && instances.every((instance) => isTestedBy(commands, instance)),
    host: quorumDevice.host,
    half: nodes.length === 2 ? 'a node' : 'half of the nodes',
    winner: explainWhichSideWins(quorumDevice, instances),
  };
}

function explainWhichSideWins(
  { tieBreaker, heuristics }: QuorumDevice,
  instances: readonly PlanInstance[],
): string {
  const commands = Object.values(heuristics).join(' ');
  if (commands === '')
    return (
      `the side of ${tieBreaker} always gets the vote, because no VIP of this plan can be tested with the ` +
      'same command on all nodes. Whatever runs on the other side stops there, as after the failure of a ' +
      `node. That also happens if a check has failed on ${tieBreaker}, and the service may then be down.`
    );
  const tie =
    countPreferredNodes(instances) > 1
      ? `If both sides hold VIPs, the side of ${tieBreaker} wins. ` +
        'Its own VIPs stay up. The other side stops its VIPs, ' +
        'and they start on the winning side, as after the failure of a node.'
      : `Its VIPs stay up. If no side has a working VIP, the side of ${tieBreaker} wins.`;
  const untested = instances.filter((instance) => !isTestedBy(commands, instance)).map(({ group }) => group);
  const exception =
    untested.length > 0
      ? ` The vote does not depend on where these groups run, so they may move: ${untested.join(', ')}.`
      : '';
  return `the side that holds a VIP on a working link gets the vote. ${tie}${exception}`;
}

function countPreferredNodes(instances: readonly PlanInstance[]): number {
  return new Set(instances.map(({ nodes }) => [...nodes].sort((a, b) => b.score - a.score)[0]?.node)).size;
}

function isTestedBy(commands: string, { addresses }: PlanInstance): boolean {
  return addresses.some(({ address, byInterface, interfaces }) =>
    byInterface
      ? Object.values(interfaces).every((link) => commands.includes(` ${address} dev ${link} `))
      : commands.includes(` ${address} `),
  );
}
