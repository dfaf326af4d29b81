import type { ClusterSettings } from './plan.ts';

/** Returns the plan's settings for the totem section of corosync.conf. */
export function listTotemOptions({ tokenMs, tokenHoldMs }: ClusterSettings): Record<string, string> {
  return { token: `${tokenMs}`, token_coefficient: '0', ...(tokenHoldMs && { hold: `${tokenHoldMs}` }) };
}

/**
 * Returns the knet timer settings for a Corosync link. libknet evaluates these timers every 200 ms.
 * - If the cluster has only one link, the link timeout is longer than the token timeout. Otherwise a node that freezes
 * briefly would lose the link and have to rejoin the cluster.
 * - If there are several links, the link timeout is half the token timeout, but at least 400 ms. Traffic then switches
 * to another link before a node is declared dead.
 */
export function computeKnetLinkTimers(tokenMs: number, linkCount: number): Readonly<Record<string, string>> {
  return {
    ping_interval: '200',
    ping_timeout: `${getKnetLinkTimeoutMs(tokenMs, linkCount)}`,
    pong_count: '1',
  };
}

export function getKnetLinkTimeoutMs(tokenMs: number, linkCount: number): number {
  return linkCount > 1 ? Math.max(400, Math.round(tokenMs / 2)) : tokenMs * 3;
}

/**
 * The time that Corosync needs to detect a dead node, as a multiple of its token timeout. Corosync waits for one token
 * timeout, and then for the consensus timeout, which is 1.2 token timeouts.
 * The numbers in this file assume the setting token_coefficient=0, which keeps Corosync from extending the token
 * timeout in larger clusters.
 */
export const tokenFactor = 2.2;

/**
 * The time that Pacemaker needs to bring up a VIP on another node after Corosync has detected a dead node. Measurements
 * gave 0.1 to 0.3 s, not counting `schedulerPauseMs`.
 */
export const vipTakeoverMs = 250;

/** In a planned move, the time from the scheduler's decision until the VIP answers on another node. */
export const plannedTakeoverMs = 500;

/**
 * A node can be unresponsive for this many Corosync token timeouts without losing its VIP. An example is a virtual
 * machine that is paused briefly.
 */
export const toleratedTokenTimeouts = 2;

/** Corosync's clock starts when it last saw the token, which an idle node may have held since then. */
export function computeToleratedPauseMs(tokenMs: number, holdMs: number | undefined): number {
  return holdMs === undefined ? tokenMs * toleratedTokenTimeouts : tokenMs * tokenFactor - holdMs;
}

/**
 * An extra delay that occurs in about half of all failovers. Pacemaker sleeps this long if CIB updates are still
 * pending when it wants to run the scheduler. The cluster property transition-delay avoids the sleep, because it gives
 * the updates time to finish.
 */
export const schedulerPauseMs = 1000;

/**
 * At a shutdown, systemd stops an unmanaged service and Pacemaker at the same moment. Requests then fail until Pacemaker
 * begins the move. That takes half a second with the transition-delay of a quorum device, and a busy node can add a
 * second.
 */
export const rebootDelayMs = 1500;

/**
 * The time by which one member of a resource group prolongs a move when it starts and when it stops. To measure the
 * times, run `npm run tool -- cluster:prove profiles`, or `kp2pcm rehearse` with several VIPs.
 */
export const memberTimes = {
  ipAddr2: { startMs: 100, stopMs: 100 },
  /** Each further IPaddr2 resource competes for the processor with the announcements of the earlier ones. */
  furtherIpAddr2: { startMs: 150, stopMs: 130 },
  kp2pcmAgent: { startMs: 100, stopMs: 100 },
  /** A systemd unit, without the delay of `getUnitPollDelayMs`. Pacemaker reloads systemd for each action. */
  unit: { startMs: 200, stopMs: 200 },
  /** An IPv6 VIP with the option `-nodad`. */
  withDuplicateDetection: { startMs: 2000, stopMs: 100 },
} as const;

/**
 * Pacemaker asks systemd for the result of a start or stop after a tenth of the timeout, and at most after two seconds
 * (action_complete in Pacemaker's execd_commands.c).
 */
export function getUnitPollDelayMs(timeoutMs: number): number {
  return Math.min(2000, timeoutMs / 10);
}

/** The longest time from the start of the VIPs until notify_master runs on their node. */
export const notifyDelayMs = 500;

/** In a move without downtime, the longest time in which both nodes have the VIPs. It includes a `schedulerPauseMs`. */
export const migrationOverlapMs = 2000;

/** The longest downtime of a VIP that migrate.sh or rollback.sh moves between a macvlan or ipvlan and its base. */
export const macChangeMs = 1000;

/** The time that rollback.sh needs to release a VIP and to start Keepalived, before Keepalived's own timers run. */
export const keepalivedStartMs = 2000;

/**
 * The monitor interval of ethmonitor. Each run costs about 0.1 s of CPU time. At this interval, a VIP still moves
 * within 5 s of a link failure.
 */
export const linkPollIntervalMs = 3000;

/**
 * The transition-delay with a quorum device. Corosync blocks the CIB until the vote, for which corosync-qdevice needs
 * 0.3 s and the round trips to the device. A controller that begins earlier sleeps twice for `schedulerPauseMs`.
 */
export const voteDelayMs = 400;

/** With a quorum device, the remaining node needs this long to get the vote, update the CIB and let that delay pass. */
export const quorumVoteMs = 450 + voteDelayMs;

/** qnetd gives up on a node after 1.5 heartbeats, and a heartbeat is 0.8 times the timeout of the quorum device. */
export const quorumDeviceTimeoutFactor = 1.2;

/**
 * Formats milliseconds as seconds with one decimal, such as `3.6 s`. Failover times are not known more precisely than
 * that.
 */
export function formatSeconds(milliseconds: number): string {
  return `${Math.round(milliseconds / 100) / 10} s`;
}
