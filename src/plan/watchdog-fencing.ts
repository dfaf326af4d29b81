/** The settings of fencing by watchdog, which is SBD without a disk. */
export interface WatchdogFencing {
  /** The path of the watchdog device on every node. */
  readonly device: string;
  /** SBD_WATCHDOG_TIMEOUT: the watchdog resets a node on which sbd has not fed it for this time. */
  readonly timeoutS: number;
  /** stonith-watchdog-timeout: how long the other nodes wait before they assume that a lost node has been reset. */
  readonly waitS: number;
  /** stonith-timeout: the time after which fencing counts as failed. */
  readonly fencingTimeoutS: number;
  /** SBD_DELAY_START: how long sbd, and therefore Pacemaker, waits when the cluster starts on a node. */
  readonly startDelayS: number;
}
