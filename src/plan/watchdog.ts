import { tokenFactor, toleratedTokenTimeouts } from './failover-time.ts';
import type { WatchdogFencing } from './watchdog-fencing.ts';

/** The default of SBD_WATCHDOG_TIMEOUT. The manual of sbd advises against a shorter timeout. */
const shortestTimeoutS = 5;

/**
 * How long sbd keeps feeding the watchdog after Pacemaker has lost quorum. It trusts the last report of its watcher for
 * 4 s (timeout_io + timeout_loop in sbd-inquisitor.c).
 */
const sbdGraceS = 4;

/** The time for Pacemaker to elect a DC and record the loss of quorum, and for sbd to read that from the CIB. */
const quorumReportS = 2;

/**
 * Computes the timeouts of SBD without a disk, which all depend on each other.
 * @param syncTimeoutMs `sync_timeout` of the quorum device, or 0 if the cluster has none.
 */
export function computeWatchdogFencing(tokenMs: number, syncTimeoutMs: number): WatchdogFencing {
  const toSeconds = (timeMs: number) => Math.ceil(Math.round(timeMs) / 1000);
  const syncS = toSeconds(syncTimeoutMs);
  const detectionS = toSeconds(tokenMs * tokenFactor);
  // A pause that Corosync tolerates must not reset the node, and sbd feeds the watchdog only once a second. sbd also
  // distrusts the quorum unless its timeout is longer than sync_timeout (sbd-cluster.c).
  const timeoutS = Math.max(shortestTimeoutS, toSeconds(tokenMs * toleratedTokenTimeouts) + 1, syncS + 1);
  // The lost node may notice the split one token timeout later than the others. It then waits for the device's vote.
  // crmsh uses twice the watchdog's timeout, which is too short if that timeout is small.
  const resetS = toSeconds(tokenMs) + syncS + quorumReportS + sbdGraceS + timeoutS;
  const waitS = Math.max(2 * timeoutS, resetS);
  return {
    device: '/dev/watchdog',
    timeoutS,
    waitS,
    // This is the formula of crmsh. Fencing must not time out before the wait has ended.
    fencingTimeoutS: Math.max(60, Math.ceil((waitS * 6) / 5)) + detectionS,
    // A node that rejoins while the others still wait for its reset is told that it has been fenced, and stops again.
    startDelayS: detectionS + syncS + waitS,
  };
}

/** Returns the settings of sbd, by their names in /etc/default/sbd or /etc/sysconfig/sbd. */
export function listSbdOptions({ timeoutS, startDelayS }: WatchdogFencing): Readonly<Record<string, string>> {
  return {
    SBD_WATCHDOG_TIMEOUT: `${timeoutS}`,
    SBD_DELAY_START: `${startDelayS}`,
    // Debian's file has this line, but pcs drops it. Without it, sbd and Pacemaker of Debian 12 assume different
    // defaults. sbd then takes a clean stop of Pacemaker for a crash, and resets the node.
    SBD_SYNC_RESOURCE_STARTUP: 'yes',
  };
}
