import { waitForHolders } from '../harness/keepalived-nodes.ts';
import { type LiveCluster, pause } from '../harness/live-cluster.ts';
import type { Probed } from '../harness/probe.ts';
import type { Amount, EventLog } from './event-row.ts';
import { type Observation, observed, watchEach } from './watch.ts';

/** Says when it has happened, in ms since 1970, if it knows. */
type Act = (cluster: LiveCluster) => Promise<unknown>;

/** What happens to lb1, which has the addresses. */
export interface PairEvent {
  readonly event: string;
  readonly leave: Act;
  /** What gives the addresses back; absent if they stay. */
  readonly comeBack?: Act;
  /** True if the failback is the same as after other events, and needs no row. */
  readonly backUntold?: true;
}

export const onLb1 =
  (command: string): Act =>
  async (cluster) =>
    Number(await cluster.run('lb1', `date +%s%3N; { ${command}\n} >/dev/null`));

export const checkFails: PairEvent = {
  event: 'a check fails',
  leave: onLb1('touch /run/bad'),
  comeBack: onLb1('rm /run/bad'),
};

export const linkFails: PairEvent = {
  event: 'a tracked link fails',
  leave: onLb1('ip link set far0 down'),
  comeBack: onLb1('ip link set far0 up'),
};

export const standby: PairEvent = {
  event: 'the node goes on standby',
  leave: onLb1('crm_standby --node lb1 --update on'),
  comeBack: onLb1('crm_standby --node lb1 --delete'),
};

/** All processes of a node stand still, as in a snapshot or the live migration of a virtual machine. */
export const standStill = (timeMs: number): PairEvent => ({
  event: `all processes pause for ${timeMs / 1000} s`,
  leave: onLb1(
    // In the place of the shell: nsenter would stop with that, and nobody would wake it.
    `exec python3 -c 'import os, signal, time; os.kill(-1, signal.SIGSTOP); time.sleep(${timeMs / 1000}); os.kill(-1, signal.SIGCONT)'`,
  ),
});

/** The lines for `checkFails`, and those in an instance for it and `linkFails`. */
export const checkLines = [
  'vrrp_script chk_service {',
  '    script "/usr/bin/test ! -e /run/bad"',
  '    interval 1',
  '    fall 1',
  '    rise 1',
  '    user root',
  '}',
];
export const trackingLines = [
  'track_script {',
  '    chk_service',
  '}',
  'track_interface {',
  '    near0',
  '}',
];

/** The link of `linkFails`. It is there again when the node returns. */
export const makeTrackedLink = `cat >/etc/systemd/system/near0.service <<END
[Unit]
Before=keepalived.service corosync.service
[Service]
Type=oneshot
ExecStart=ip link add near0 up type veth peer name far0
ExecStart=ip link set far0 up
[Install]
WantedBy=multi-user.target
END
systemctl enable --now near0.service 2>/dev/null`;

/** Addresses that are probed, and where what they lose is noted. */
export interface ProbedInstance {
  readonly probed: readonly string[];
  readonly log: EventLog;
}

/** Each event that is wanted, so many times. */
export async function repeatEvents(
  cluster: LiveCluster,
  events: readonly PairEvent[],
  { rounds, only }: Amount,
  instances: readonly ProbedInstance[],
): Promise<void> {
  for (const { event, leave, comeBack, backUntold } of events.filter(({ event }) => only.test(event))) {
    const away: Observation[][] = [];
    const back: Observation[][] = [];
    for (let round = 1; round <= rounds; round += 1) {
      away.push(await move(cluster, event, leave, comeBack === undefined ? 'lb1' : 'lb2', instances));
      if (comeBack !== undefined) back.push(await move(cluster, event, comeBack, 'lb1', instances));
    }
    for (const [index, { log }] of instances.entries()) {
      await log.add(event, ...away.flatMap((seen) => seen[index] ?? []));
      if (comeBack !== undefined && !backUntold)
        await log.add(`${event}: failback`, ...back.flatMap((seen) => seen[index] ?? []));
    }
  }
}

/** What each instance loses on its way to this node. */
async function move(
  cluster: LiveCluster,
  event: string,
  act: Act,
  holder: string,
  instances: readonly ProbedInstance[],
): Promise<Observation[]> {
  const addresses = instances.flatMap(({ probed }) => probed);
  let happenedMs: number | undefined;
  const run = async (beganAtMs: number) => {
    const atMs = await act(cluster);
    if (typeof atMs === 'number') happenedMs = atMs - beganAtMs;
    await pause(500);
    await waitForHolders(cluster, new Map(addresses.map((address) => [address, holder])));
  };
  const seen = await watchEach(cluster, `${event}, ${holder} has the addresses`, addresses, run, 1500);
  // Until all checks have reported, and nothing more happens.
  await pause(1500);
  const arrivedMs = ({ changes }: Probed) => changes.find(([, node]) => node === holder)?.[0] ?? 0;
  return instances.map(({ probed }) => {
    const own = seen.filter(({ address }) => probed.includes(address));
    const afterMs = Math.round(Math.max(...own.map(arrivedMs)) - (happenedMs ?? Number.NaN));
    return { ...observed(own), ...(afterMs > 0 ? { afterMs } : {}) };
  });
}
