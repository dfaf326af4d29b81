import type { VrrpInstance } from '../instances/vrrp-instance.ts';

/**
 * The interfaces, other than its own, whose loss puts an instance into FAULT without any track_interface: those of its addresses,
 * and of its routes and rules that are tracked. A nexthop's is not (measured with 2.2.7).
 */
export function dependedLinks({ addresses, virtualRoutes, virtualRules }: VrrpInstance) {
  return [
    ...addresses.map(({ device, noTrack, from }) => ({ tracked: !noTrack, names: [device], from })),
    ...virtualRoutes.map(({ device, tracked, from }) => ({ tracked, names: [device], from })),
    ...virtualRules.map(({ incomingInterface, outgoingInterface, tracked, from }) => ({
      tracked,
      names: [incomingInterface, outgoingInterface],
      from,
    })),
  ].flatMap(({ tracked, names, from }) =>
    names.flatMap((name) => (tracked && name !== undefined ? [{ name, from }] : [])),
  );
}
