import type { Plan } from '../plan/plan.ts';

/** Describes a change of the quorum device or of the kind of fencing, and what it means for the service. */
export function describeChangedProtection(before: Plan, after: Plan): string[] {
  const changes = [describeChangedQuorumDevice(before, after), describeChangedFencing(before, after)];
  const isDeviceChanged = before.cluster.quorumDevice?.host !== after.cluster.quorumDevice?.host;
  const effect = needsNewMigration(before, after)
    ? 'Because of the watchdog, migrate.sh refuses this change in a running cluster. Run rollback.sh, and then the new migrate.sh. Neither interrupts the VIPs.'
    : isDeviceChanged
      ? 'The VIPs stay up while the quorum device changes, but all nodes must be online.'
      : undefined;
  return [...changes, effect].filter((sentence) => sentence !== undefined);
}

/** True if the change affects sbd, which starts only together with Corosync and resets a node that loses quorum. */
export function needsNewMigration(before: Plan, after: Plan): boolean {
  const listWhatSbdDependsOn = ({ cluster: { watchdog, tokenMs, quorumDevice }, nodes }: Plan) =>
    watchdog && JSON.stringify([watchdog, tokenMs, quorumDevice?.host, nodes.map(({ name }) => name).sort()]);
  return listWhatSbdDependsOn(before) !== listWhatSbdDependsOn(after);
}

function describeChangedQuorumDevice(before: Plan, after: Plan): string | undefined {
  const [old, device] = [before.cluster.quorumDevice, after.cluster.quorumDevice];
  const half = after.nodes.length === 2 ? 'one node' : 'half of the nodes';
  if (!device) return old && `The quorum device ${old.host} is removed. corosync-qnetd keeps running there.`;
  if (!old)
    return `The quorum device ${device.host} is added. From then on, the VIPs stop if the device and ${half} are down at the same time.`;
  if (old.host !== device.host) return `The quorum device ${device.host} replaces ${old.host}.`;
  return old.tieBreaker === device.tieBreaker
    ? undefined
    : `If the VIPs do not show which side serves, the quorum device now votes for ${device.tieBreaker} instead of ${old.tieBreaker}.`;
}

function describeChangedFencing({ cluster: before }: Plan, { cluster: after }: Plan): string | undefined {
  if (after.watchdog && !before.watchdog) {
    const change =
      before.fencing === 'none'
        ? 'Fencing is now on, with a watchdog'
        : 'A watchdog replaces the fencing devices';
    return `${change}: a node that hangs or loses quorum resets itself.`;
  }
  if (before.watchdog && !after.watchdog) {
    const change =
      after.fencing === 'none'
        ? 'Fencing is now off, and the watchdog is no longer used'
        : 'Fencing devices replace the watchdog';
    return `${change}.`;
  }
  return before.fencing === after.fencing
    ? undefined
    : `Fencing is now ${after.fencing === 'none' ? 'off' : 'on'}.`;
}
