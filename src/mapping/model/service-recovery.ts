import type { ServiceOperation } from '../../companion/services.ts';
import type { PlacedService } from './placed-service.ts';

/**
 * Returns the meta attributes that decide when Pacemaker gives a cloned service up on a node, and when it tries again.
 * No VIP moves while a start is under way, so the attempts are rare. A threshold helps only if VIPs then move away.
 */
export function chooseRecoveryOfClone({ dependentGroups }: PlacedService): Readonly<Record<string, string>> {
  return { ...(dependentGroups.length > 0 && { 'migration-threshold': '3' }), 'failure-timeout': '300s' };
}

/** Describes that recovery for the report and the messages. */
export function describeRestartPolicy({ name: { value }, dependentGroups }: PlacedService): string {
  const restart = `Pacemaker restarts ${value} on the node where it fails, unless systemd does.`;
  return dependentGroups.length > 0
    ? `${restart} After a failed start or the third failure, it gives ${value} up there for at least five minutes. The VIPs move only then.`
    : `${restart} It repeats a failed start after at least five minutes.`;
}

/**
 * The stop operation of a systemd unit that may briefly run on two nodes.
 *
 * Pacemaker asks systemd to stop the unit, and then polls until the unit is inactive. If somebody starts the unit in
 * between, the stop lasts until its timeout, and Pacemaker begins no failover in that time. A failed stop would then
 * block the resource or fence the node. So the timeout is short and is ignored. systemd finishes a slower stop by
 * itself.
 *
 * The short timeout also speeds up a restart, because Pacemaker polls after a tenth of the timeout, and at most after
 * two seconds (action_complete in Pacemaker's execd_commands.c).
 */
export const stopThatNeverBlocks: ServiceOperation = { name: 'stop', timeout: '5s', onFail: 'ignore' };

/**
 * Returns the stop operation of a cloned systemd unit that stops after the VIPs have moved. Its timeout is 10 s longer
 * than the time after which systemd kills the unit. It is never below the 100 s that pcs gives a unit, which suit
 * systemd's default of 90 s. Pacemaker ignores a stop that takes even longer, and systemd finishes it.
 * @param unitTimeoutsMs The unit's TimeoutStopSec on each node of which it is known.
 */
export function buildStopAfterMove(unitTimeoutsMs: readonly number[]): ServiceOperation {
  const timeoutS = Math.ceil(Math.max(90_000, ...unitTimeoutsMs) / 1000) + 10;
  return { name: 'stop', timeout: `${timeoutS}s`, onFail: 'ignore' };
}

/**
 * The stop operation of a systemd unit that must never run on two nodes, because it may write to shared data.
 *
 * A start by hand makes this stop time out too. Pacemaker then repeats the stop, and starts the unit on another node
 * only after a stop has succeeded. That also covers a unit that needs longer than the timeout. The repetitions end,
 * because systemd kills a unit that does not stop within its own TimeoutStopSec.
 */
export const stopThatIsRepeated: ServiceOperation = { name: 'stop', timeout: '10s', onFail: 'restart' };

/**
 * Returns the operations of a service that runs on only one node at a time. Fencing promises that such a service has
 * stopped before it starts elsewhere, so a cluster with fencing does not ignore its failed stop.
 */
export function adaptStopToFencing(
  operations: readonly ServiceOperation[],
  isFenced: boolean,
): readonly ServiceOperation[] {
  return operations.map((operation) =>
    isFenced && operation === stopThatNeverBlocks ? stopThatIsRepeated : operation,
  );
}
