import type { ServiceOperation } from '../../companion/services.ts';
import { retriedAfterFailure } from '../contribution.ts';
import { getSystemdUnitFromAgentName, type PlacedService } from './placed-service.ts';

/** Returns the systemd unit of a service, if it is of the kind that has a process to restart. */
export function findUnitThatSystemdRestarts({ what }: PlacedService): string | undefined {
  if (what.kind === 'ganesha') return 'nfs-ganesha';
  const unit = what.kind === 'agent' ? getSystemdUnitFromAgentName(what.agent.value) : undefined;
  return /\.(?:socket|mount|timer|path|target)$/.test(unit ?? '') ? undefined : unit;
}

/**
 * True if the first failure that Pacemaker sees moves the VIPs. systemd has restarted a crashed unit before that, so a
 * further attempt would only delay the failover. The move of a primary costs more than such an attempt.
 */
export function failsOverAtFirstFailure(placed: PlacedService): boolean {
  const { dependentGroups, meta } = placed;
  return (
    findUnitThatSystemdRestarts(placed) !== undefined &&
    dependentGroups.length > 0 &&
    dependentGroups.every(({ group }) => !group.following) &&
    meta.every(({ name }) => name !== 'migration-threshold')
  );
}

/** The monitor of such a unit only asks systemd for its state, so it can run this often. */
export const unitMonitorIntervalMs = 1000;

/**
 * Returns the meta attributes that decide when Pacemaker gives a cloned service up on a node, and when it tries again.
 * It does not notice that somebody has repaired and started a service that it has given up, so it must try again soon.
 * With less than 4 s, a failure can expire unhandled while Pacemaker waits for the start or stop of another unit.
 * Giving a service up helps only if VIPs then move away. Any other clone is restarted as often as it fails.
 */
export function chooseRecoveryOfClone(placed: PlacedService): Readonly<Record<string, string>> {
  if (failsOverAtFirstFailure(placed)) return { 'migration-threshold': '1', 'failure-timeout': '4s' };
  return placed.dependentGroups.length > 0
    ? { 'migration-threshold': '3', 'failure-timeout': '60s' }
    : retriedAfterFailure;
}

/** Describes that recovery for the report and the messages. */
export function describeRestartPolicy(placed: PlacedService): string {
  const id = placed.name.value;
  return failsOverAtFirstFailure(placed)
    ? `systemd restarts ${id} at once after a crash. If it cannot start or ends in another way, the VIPs move, ` +
        'and Pacemaker tries again on that node after 4 s.'
    : `Pacemaker restarts ${id} on the node where it fails. If the restart fails, or at the third failure in a row ` +
        `with less than 60 s between them, Pacemaker gives ${id} up on that node for 60 s. The VIPs move only then.`;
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
