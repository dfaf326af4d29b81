import type { ProbeResult } from '../../../src/cli/nodes/probe.ts';
import { waitForVipsOnNodes } from '../harness/keepalived-nodes.ts';
import { type LiveCluster, pause } from '../harness/live-cluster.ts';
import type { EventLog, MeasurementOptions } from './event-row.ts';
import { combineProbeResults, type Observation, probeEachVipDuring } from './watch.ts';

/**
 * An action on the test cluster, such as taking a link down. It may return the time of the action, in ms since 1970.
 */
type ClusterAction = (cluster: LiveCluster) => Promise<unknown>;

/** An event, such as a failing track script, that happens to the active node lb1 of a two-node cluster. */
export interface PairEvent {
  readonly event: string;
  readonly leave: ClusterAction;
  /** The action that undoes the event, so that the VIPs return to lb1. Absent if the event does not move the VIPs. */
  readonly comeBack?: ClusterAction;
  /** True to leave the failback out of the results, because it is the same as the failback after other events. */
  readonly omitsFailbackRow?: true;
}

export const buildTimedActionOnLb1 =
  (command: string): ClusterAction =>
  async (cluster) =>
    Number(await cluster.run('lb1', `date +%s%3N; { ${command}\n} >/dev/null`));

export const standby: PairEvent = {
  event: 'the node goes on standby',
  leave: buildTimedActionOnLb1('crm_standby --node lb1 --update on'),
  comeBack: buildTimedActionOnLb1('crm_standby --node lb1 --delete'),
};

/** A vrrp_script block of keepalived.conf. The script fails while /run/bad exists. */
export const checkLines = [
  'vrrp_script chk_service {',
  '    script "/usr/bin/test ! -e /run/bad"',
  '    interval 1',
  '    fall 1',
  '    rise 1',
  '    user root',
  '}',
];

/** The VIPs of one VRRP instance that are pinged, and the log that receives their results. */
export interface ProbedInstance {
  readonly probed: readonly string[];
  readonly log: EventLog;
}

/**
 * Measures each event whose name matches `only`, and its failback, `rounds` times. Logs the results for each instance.
 */
export async function measureEventsRepeatedly(
  cluster: LiveCluster,
  events: readonly PairEvent[],
  { rounds, only }: MeasurementOptions,
  instances: readonly ProbedInstance[],
): Promise<void> {
  for (const { event, leave, comeBack, omitsFailbackRow } of events.filter(({ event }) => only.test(event))) {
    const eventRuns: Observation[][] = [];
    const failbackRuns: Observation[][] = [];
    for (let round = 1; round <= rounds; round += 1) {
      eventRuns.push(
        await measureVipMove(cluster, event, leave, comeBack === undefined ? 'lb1' : 'lb2', instances),
      );
      if (comeBack !== undefined)
        failbackRuns.push(await measureVipMove(cluster, event, comeBack, 'lb1', instances));
    }
    for (const [index, { log }] of instances.entries()) {
      await log.addPingResults(event, ...eventRuns.flatMap((results) => results[index] ?? []));
      if (comeBack !== undefined && !omitsFailbackRow)
        await log.addPingResults(
          `${event}: failback`,
          ...failbackRuns.flatMap((results) => results[index] ?? []),
        );
    }
  }
}

/** Runs an action and waits until the node `holder` has all VIPs. Returns the ping result of each VRRP instance. */
async function measureVipMove(
  cluster: LiveCluster,
  event: string,
  act: ClusterAction,
  holder: string,
  instances: readonly ProbedInstance[],
): Promise<Observation[]> {
  const addresses = instances.flatMap(({ probed }) => probed);
  let happenedMs: number | undefined;
  const actAndWaitForVips = async (beganAtMs: number) => {
    const atMs = await act(cluster);
    if (typeof atMs === 'number') happenedMs = atMs - beganAtMs;
    await pause(500);
    await waitForVipsOnNodes(cluster, new Map(addresses.map((address) => [address, holder])));
  };
  const pingResults = await probeEachVipDuring(
    cluster,
    `${event}, ${holder} has the addresses`,
    addresses,
    actAndWaitForVips,
    1500,
  );
  // Wait before the next event, so that all track scripts can report and the cluster becomes idle.
  await pause(1500);
  const findFirstReplyTime = ({ changes }: ProbeResult) =>
    changes.find(([, node]) => node === holder)?.[0] ?? 0;
  return instances.map(({ probed }) => {
    const instanceResults = pingResults.filter(({ address }) => probed.includes(address));
    const afterMs = Math.round(
      Math.max(...instanceResults.map(findFirstReplyTime)) - (happenedMs ?? Number.NaN),
    );
    return { ...combineProbeResults(instanceResults), ...(afterMs > 0 ? { afterMs } : {}) };
  });
}
