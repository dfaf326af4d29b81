import type { FailoverEventName } from '../../../src/plan/failover-events.ts';
import { type LiveCluster, pause, waitUntil } from '../harness/live-cluster.ts';
import { checkTimeoutS, openConnections, pair, waitForServicesOn } from './service-pair.ts';

export type System = 'Keepalived' | 'Pacemaker';

/** An event on lb1, which holds both VIPs. */
export interface PlayedEvent {
  readonly title: string;
  /** The row of the report that limits the failed requests. Without one, no request may fail. */
  readonly estimate?: FailoverEventName;
  /** The time of the user's own check, which the report leaves out. */
  readonly checkMs?: number;
  readonly cause: (cluster: LiveCluster, system: System) => Promise<unknown>;
  readonly repair: (cluster: LiveCluster, system: System) => Promise<unknown>;
}

const signalServices = (cluster: LiveCluster, signal: string) =>
  cluster.run('lb1', `systemctl kill --signal=${signal} nginx haproxy`);
const dropTrafficFrom = (cluster: LiveCluster, node: string, address: string) =>
  cluster.run(
    node,
    'nft -f -',
    `table inet cut {\nchain input { type filter hook input priority -300; ip saddr ${address} drop; }\n}`,
  );

// The reboot comes first, while Pacemaker has only adopted the services. The crash then hits services that it has started.
export const events: readonly PlayedEvent[] = [
  {
    title: 'a reboot with open connections',
    estimate: 'stop',
    cause: async (cluster) => {
      await openConnections(cluster);
      await cluster.tryRun('lb1', 'systemctl poweroff');
      await waitUntil('lb1 is off', 60, async () => (await cluster.tryRun('lb1', 'true')).status !== 0);
      await cluster.powerOff('lb1');
      await waitForServicesOn(cluster, 'lb2');
    },
    repair: (cluster) => cluster.powerOn('lb1'),
  },
  {
    title: 'a standby with open connections',
    estimate: 'stop',
    cause: async (cluster, system) => {
      await openConnections(cluster);
      const standby = 'pcs node standby lb1 --wait=60; ! systemctl is-active nginx';
      await cluster.run('lb1', system === 'Keepalived' ? 'systemctl stop keepalived' : standby);
      await waitForServicesOn(cluster, 'lb2');
    },
    repair: (cluster, system) =>
      cluster.run('lb1', system === 'Keepalived' ? 'systemctl start keepalived' : 'pcs node unstandby lb1'),
  },
  {
    title: 'a crash',
    estimate: 'failedService',
    cause: async (cluster) => {
      await signalServices(cluster, 'KILL');
      await waitForServicesOn(cluster, 'lb1');
    },
    repair: async (cluster, system) => {
      if (system === 'Pacemaker') await cluster.run('lb1', 'crm_resource --wait; crm_resource --cleanup');
    },
  },
  {
    title: 'a hang',
    estimate: 'failedWeightedCheck',
    checkMs: 2 * checkTimeoutS * 1000,
    cause: async (cluster) => {
      await signalServices(cluster, 'STOP');
      await waitForServicesOn(cluster, 'lb2');
    },
    repair: (cluster) => signalServices(cluster, 'CONT'),
  },
  {
    title: 'a cut between the nodes',
    cause: async (cluster) => {
      await Promise.all([
        dropTrafficFrom(cluster, 'lb1', '192.0.2.2'),
        dropTrafficFrom(cluster, 'lb2', '192.0.2.1'),
      ]);
      await pause(10_000);
    },
    repair: async (cluster, system) => {
      for (const node of pair) await cluster.run(node, 'nft delete table inet cut');
      if (system === 'Keepalived') await pause(3000);
    },
  },
  {
    title: 'a power failure',
    estimate: 'death',
    cause: async (cluster) => {
      await cluster.powerOff('lb1');
      await waitForServicesOn(cluster, 'lb2');
    },
    repair: (cluster) => cluster.powerOn('lb1'),
  },
];
