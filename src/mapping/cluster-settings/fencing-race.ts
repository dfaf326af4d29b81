// This file decides which node of a pair survives if both try to fence each other, in a cluster with replicated data.

import { fenceKinds, slowPowerOffS } from '../../companion/choices.ts';
import type { FenceDevice } from '../../companion/fencing.ts';
import { convertTimeToMs } from '../../companion/shape.ts';
import { type Contribution, describeOriginOfClusterElement } from '../contribution.ts';
import type { RuleContext } from '../rule.ts';
import { findQuorumDeviceHost } from '../rule.ts';

/** The node that was not the controller requests the fencing up to this much later, because it must elect itself first. */
const electionS = 2;

/** True if the node of the primary must win a fencing race. With a third vote, quorum decides and there is no race. */
export function doesPrimaryWinFencingRace({ cluster, groups, options }: RuleContext): boolean {
  return (
    cluster.nodes.length === 2 &&
    findQuorumDeviceHost(options) === undefined &&
    groups.some(({ following }) => following)
  );
}

/**
 * Delays the fencing of the node that runs the primary. Pacemaker adds up the priorities of the resources on each node.
 * The priority goes to the group, which runs only beside the primary, so that a clone of the user needs no change.
 * Only the first such group counts. Two primaries on different nodes could otherwise tie, and both nodes would be fenced.
 */
export function favourPrimaryInFencingRace(
  context: RuleContext,
  devices: readonly FenceDevice[],
): Contribution {
  const group = context.groups.find(({ following }) => following);
  if (!group?.following || !doesPrimaryWinFencingRace(context)) return {};
  const { value: resource, at } = group.following.follows;
  const delayS = electionS + Math.max(0, ...devices.map(estimateFencingS));
  const why = `the node where ${resource} is promoted is fenced ${delayS} s later than the other one, so it wins if the nodes lose contact; that is ${electionS} s more than the device should need`;
  const origin = describeOriginOfClusterElement('fencing', 'equivalent', why, [at]);
  return {
    properties: [{ name: 'priority-fencing-delay', value: `${delayS}s`, origin }],
    groupMeta: [{ group: group.id, meta: { priority: '1' } }],
  };
}

function estimateFencingS(device: FenceDevice): number {
  const powerOffS = device.kind === undefined ? slowPowerOffS : fenceKinds[device.kind].powerOffS;
  return powerOffS + Math.ceil(sumOwnDelaysMs(device) / 1000);
}

/** Returns the longest time for which a device waits by itself, according to kp2pcm.yaml. */
function sumOwnDelaysMs({ delay, parameters }: FenceDevice): number {
  const times = parameters.flatMap(({ name, value }) =>
    /^(?:pcmk_delay_(?:base|max)|delay)$/.test(name) && typeof value === 'string' ? value : [],
  );
  return [delay?.value ?? '0', ...times].reduce((sum, time) => sum + (convertTimeToMs(time) ?? 0), 0);
}
