import type { FailoverEventName } from '../../../src/plan/failover-events.ts';
import { rebootDelayMs } from '../../../src/plan/failover-time.ts';
import { waitForExit } from '../data/data-nodes.ts';
import { waitForVipsOnNodes } from '../harness/keepalived-nodes.ts';
import { type LiveCluster, pause, waitUntil } from '../harness/live-cluster.ts';
import { handWrittenMonitorIntervalS } from './hand-written-cluster.ts';
import { beginHangingRestart, endHangingRestart } from './hanging-restart.ts';
import { checkTimeoutS, openConnections, services, waitForServicesOn } from './service-pair.ts';

export type System = 'Keepalived' | 'Pacemaker';

/** The cluster when an event begins. */
export interface Scene {
  readonly cluster: LiveCluster;
  readonly system: System;
  readonly nodes: readonly string[];
  /** The node that holds both VIPs, and the one that takes over. */
  readonly active: string;
  readonly next: string;
}

type Step = (scene: Scene) => Promise<unknown>;

export interface PlayedEvent {
  readonly title: string;
  readonly splitsKeepalived?: true;
  /** The row of the report that estimates that time. */
  readonly estimate?: FailoverEventName;
  /** The time of the user's own check, which the report leaves out. */
  readonly checkMs?: number;
  /** What the report adds to that row for services that the cluster does not manage. */
  readonly unmanagedMs?: number;
  /** What managed units may cost beyond the usual allowance over Keepalived. */
  readonly managedMs?: number;
  /** True if systemd keeps restarting the units. For managed units, the report names a further delay. */
  readonly isCrashLoop?: true;
  /** How often a service without `Restart=` crashes. If it is managed, each crash costs a failover and a failback. */
  readonly crashes?: number;
  /** True if the event is played only with managed units. */
  readonly needsManagedUnits?: true;
  /** True if managed units must fare no worse than in a cluster that was written by hand. */
  readonly isAlsoPlayedByHand?: true;
  /** True if Pacemaker must move no VIP and restart no service. */
  readonly isHarmless?: true;
  /** True if Pacemaker may record a failed action. */
  readonly failsService?: true;
  /** What check.sh must report of managed services before the repair. */
  readonly finding?: RegExp;
  /** This step is not measured. */
  readonly prepare?: Step;
  readonly cause: Step;
  readonly repair?: Step;
}

const units = services.map(({ unit }) => unit).join(' ');
const configurations = '/etc/nginx/nginx.conf /etc/haproxy/haproxy.cfg';
const breakConfigurations = `echo nonsense here | tee -a ${configurations}`;
const fixConfigurations = `sed -i '/^nonsense/d' ${configurations}; systemctl reset-failed ${units}`;
const signal = (name: string, which = units): string => `systemctl kill --signal=${name} ${which}`;
const forEachUnit = (command: string): string =>
  `for unit in ${units}; do ${command}; done; systemctl daemon-reload`;
const override = '/etc/systemd/system/$unit.service.d/override.conf';

/** Pacemaker's stop may cancel the start. The check of nginx has taken the node out if nginx did not start. */
const startUnits = ({ system }: Scene): string =>
  `systemctl start ${units} || :; ${system === 'Keepalived' ? 'systemctl start keepalived' : 'pcs node unstandby'}`;
const runOnAll = ({ cluster, nodes }: Scene, script: string) =>
  Promise.all(nodes.map((node) => cluster.run(node, script)));

const dropTrafficFrom = ({ cluster }: Scene, node: string, peers: readonly string[]) => {
  const addresses = peers.map((peer) => peer.replace('lb', '192.0.2.')).join(', ');
  const chain = `chain input { type filter hook input priority -300; ip saddr { ${addresses} } drop; }`;
  return cluster.run(node, 'nft -f -', `table inet cut {\n${chain}\n}`);
};

/**
 * All nodes see the load average of the host, to which the client's queued requests add a peak after a pause. Pacemaker
 * would then throttle itself and start one VIP after the other, but the limits are those of an idle machine.
 */
export const waitForIdleHost: Step = async ({ cluster, system, next }) => {
  const isIdle = `awk '{ exit $1 > 2 }' /proc/loadavg &&
    ! grep 'New throttle mode' /var/log/pacemaker/pacemaker.log | tail -n 1 | grep -E 'mode: (medium|high|extreme)'`;
  if (system === 'Pacemaker')
    await waitUntil('the host is idle', 300, async () => {
      await pause(2000);
      return (await cluster.tryRun(next, isIdle)).status === 0;
    });
};

// The first events hit services that Pacemaker has only adopted. It has started those of the later events itself.
export const events: readonly PlayedEvent[] = [
  {
    title: 'a crash',
    estimate: 'failedService',
    // If the monitor runs before the checks, the VIP waits for the unit's stop, whose result Pacemaker reads after 2 s.
    managedMs: 2000,
    failsService: true,
    cause: async ({ cluster, active }) => {
      await cluster.run(active, signal('KILL'));
      await waitForServicesOn(cluster, active);
    },
  },
  {
    title: 'a crash without a restart, with `Restart=always` and `RestartSec=3`',
    estimate: 'failedService',
    isCrashLoop: true,
    failsService: true,
    finding: /haproxy is down/,
    prepare: ({ cluster, active }) => {
      const settings = `printf '[Service]\\nRestart=always\\nRestartSec=3\\n' | install -D /dev/stdin ${override}`;
      return cluster.run(active, `${forEachUnit(settings)}; ${breakConfigurations}`);
    },
    cause: async ({ cluster, active, next }) => {
      await cluster.run(active, signal('KILL'));
      await waitForServicesOn(cluster, next, 120);
    },
    repair: (scene) =>
      scene.cluster.run(
        scene.active,
        `${fixConfigurations}; ${forEachUnit(`rm ${override}`)}; ${startUnits(scene)}`,
      ),
  },
  {
    title: 'a reboot with open connections',
    estimate: 'stop',
    unmanagedMs: rebootDelayMs,
    cause: async ({ cluster, active, next }) => {
      await openConnections(cluster);
      await cluster.tryRun(active, 'systemctl poweroff --no-block');
      // A command on the node itself could hang, because the end of a shutdown suspends all processes.
      await waitForExit(cluster, `/run/cluster/nodes/${active}/pid`);
      await cluster.powerOff(active);
      await waitForServicesOn(cluster, next);
    },
    repair: ({ cluster, active }) => cluster.powerOn(active),
  },
  {
    title: 'a standby with open connections',
    estimate: 'stop',
    prepare: waitForIdleHost,
    cause: async ({ cluster, system, active, next }) => {
      await openConnections(cluster);
      const standby = `pcs node standby ${active} --wait=60`;
      await cluster.run(active, system === 'Keepalived' ? 'systemctl stop keepalived' : standby);
      await waitForServicesOn(cluster, next);
    },
    repair: ({ cluster, system, active }) =>
      cluster.run(
        active,
        system === 'Keepalived' ? 'systemctl start keepalived' : `pcs node unstandby ${active}`,
      ),
  },
  {
    title: 'seven crashes, 9 s apart',
    failsService: true,
    finding: /haproxy keeps crashing/,
    crashes: 7,
    isAlsoPlayedByHand: true,
    // Like a request that crashes the service, each crash hits the node that holds the VIP by then.
    cause: async (scene) => {
      const crashes = services.map(
        ({ unit, vip }) => `ip -o address | grep -qF ' ${vip}/' && ${signal('KILL', unit)}`,
      );
      await runOnAll(
        scene,
        `for wait in 0 9 9 9 9 9 9; do sleep $wait; ${crashes.join('; ')}; done; sleep 3`,
      );
    },
    repair: (scene) => runOnAll(scene, `systemctl reset-failed ${units}`),
  },
  {
    title: 'a failover while a restart hangs on the standby',
    estimate: 'failedWeightedCheck',
    isCrashLoop: true,
    failsService: true,
    needsManagedUnits: true,
    isAlsoPlayedByHand: true,
    prepare: ({ cluster, next }) => beginHangingRestart(cluster, next, 'nginx', handWrittenMonitorIntervalS),
    cause: async ({ cluster, active, next }) => {
      await cluster.run(active, `echo nonsense >>/etc/haproxy/haproxy.cfg; ${signal('KILL', 'haproxy')}`);
      await waitForVipsOnNodes(cluster, new Map([[services[1].vip, next]]), 180);
    },
    repair: async (scene) => {
      await endHangingRestart(scene.cluster, scene.next, 'nginx');
      await scene.cluster.run(scene.active, `${fixConfigurations}; systemctl start haproxy || :`);
    },
  },
  {
    title: 'a start after a bad configuration on all nodes',
    failsService: true,
    prepare: (scene) => runOnAll(scene, `${breakConfigurations}; systemctl restart ${units} || :; sleep 20`),
    cause: async (scene) => {
      await runOnAll(scene, `${fixConfigurations}; ${startUnits(scene)}`);
      // Pacemaker may stop a service again that it had given up just before this start.
      await pause(scene.system === 'Pacemaker' ? 14_000 : 8000);
    },
  },
  {
    title: 'a hang',
    estimate: 'failedWeightedCheck',
    checkMs: 2 * checkTimeoutS * 1000,
    // Both systems get their worst moment, just after a check. Two single runs could not be compared otherwise.
    cause: async ({ cluster, active, next }) => {
      const nextCheck = 'grep -q -m 1 Wget <(timeout 5 tail -n 0 -f /var/log/nginx/access.log)';
      await cluster.run(active, `${nextCheck}; ${signal('STOP')}`);
      await waitForServicesOn(cluster, next);
    },
    repair: ({ cluster, active }) => cluster.run(active, signal('CONT')),
  },
  {
    title: 'a cut between the nodes',
    splitsKeepalived: true,
    isHarmless: true,
    cause: async (scene) => {
      const others = scene.nodes.filter((node) => node !== scene.next);
      await Promise.all([
        dropTrafficFrom(scene, scene.next, others),
        ...others.map((node) => dropTrafficFrom(scene, node, [scene.next])),
      ]);
      await pause(8000);
    },
    repair: (scene) => runOnAll(scene, 'nft delete table inet cut; sleep 3'),
  },
  {
    title: 'a pause of 2.5 s',
    isHarmless: true,
    // Like a snapshot of a virtual machine, this suspends the processes and the network.
    cause: ({ cluster, active }) =>
      cluster.runNetworkScript(`freezer=/run/cluster/cgroup/kp2pcm-$(</run/cluster/name)-${active}/cgroup.freeze
        echo 1 >$freezer; ip link set port-${active} nomaster; sleep 2.5
        ip link set port-${active} master segment; echo 0 >$freezer; sleep 3`),
  },
  {
    title: 'a lost link',
    estimate: 'lostLink',
    prepare: waitForIdleHost,
    cause: async ({ cluster, active, next }) => {
      await cluster.setLinkState(active, 'down');
      await waitForServicesOn(cluster, next);
    },
    repair: ({ cluster, active }) => cluster.setLinkState(active, 'up'),
  },
  {
    title: 'a power failure',
    estimate: 'death',
    prepare: waitForIdleHost,
    cause: async ({ cluster, active, next }) => {
      await cluster.powerOff(active);
      await waitForServicesOn(cluster, next);
    },
    repair: ({ cluster, active }) => cluster.powerOn(active),
  },
];
