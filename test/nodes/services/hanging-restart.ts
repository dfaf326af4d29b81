// A restart by systemd that does not end. The next transition waits for the unit's monitor.
import { type LiveCluster, pause } from '../harness/live-cluster.ts';

const flag = '/run/hanging';
const getDropInPath = (unit: string): string => `/etc/systemd/system/${unit}.service.d/hang.conf`;

/** The restart ends by itself, but only after Pacemaker has given up the monitor. */
const longestHangS = 110;

/**
 * Restarts a unit, waits until its monitor has run, and then changes an attribute. That change stands for any reason
 * to begin a transition.
 */
export async function beginHangingRestart(
  cluster: LiveCluster,
  node: string,
  unit: string,
  monitorIntervalS: number,
): Promise<void> {
  const wait = `ExecStartPre=/bin/sh -c 'while test -e ${flag}; do sleep 0.5; done'`;
  await cluster.writeFile(node, getDropInPath(unit), `[Service]\nTimeoutStartSec=infinity\n${wait}\n`);
  await cluster.run(
    node,
    `touch ${flag}; systemctl daemon-reload; systemctl restart --no-block ${unit}
    systemd-run --quiet --unit=end-of-hang sh -c 'sleep ${longestHangS}; rm ${flag}'`,
  );
  await pause((monitorIntervalS + 2) * 1000);
  await cluster.run(node, 'if systemctl -q is-active pacemaker; then attrd_updater -n other -U $RANDOM; fi');
  await pause(2000);
}

export const endHangingRestart = (cluster: LiveCluster, node: string, unit: string): Promise<string> =>
  cluster.run(
    node,
    `systemctl stop end-of-hang || :; rm -f ${flag} ${getDropInPath(unit)}; systemctl daemon-reload`,
  );
