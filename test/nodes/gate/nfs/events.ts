// The events of a form with a shared disk: the gate's list, and what only disks and fencing devices can suffer.
import { pause } from '../../harness/live-cluster.ts';
import { followAdvice } from '../advice.ts';
import { type GateEvent, run, type Target } from '../event.ts';
import { events } from '../events.ts';
import { getPeer, sharedDisk } from '../forms.ts';
import type { Pause } from './announced-pauses.ts';
import { deviceDownFile, diskFile, ganeshaFile, type NfsServers, writeExport } from './servers.ts';

type Step = (servers: NfsServers, node: string) => Promise<unknown>;

export interface NfsEvent extends Pick<GateEvent, 'disablesNode' | 'inspection'> {
  readonly cause: Step;
  readonly repair?: Step;
  /** The pause that the event may cost if it hits the active node. */
  readonly pause: Pause;
  /** True if no node may serve before the repair. That also holds for an event that disables all nodes. */
  readonly waitsForRepair?: true;
  /** By default, an event hits each target. */
  readonly targets?: readonly Target[];
}

function adopt(name: string, pause: Pause, targets?: readonly Target[]): NfsEvent {
  const event = events[name];
  if (!event) throw new Error(`The gate has no event ${name}.`);
  return { ...event, pause, ...(targets && { targets }) };
}

/** The boot of a fenced node has already undone a change in its memory. */
function skipRepairAfterFencing({ cause, repair, ...event }: NfsEvent): NfsEvent {
  const mark = '/run/not-fenced';
  return {
    ...event,
    cause: (servers, node) => servers.cluster.run(node, `touch ${mark}`).then(() => cause(servers, node)),
    repair: async (servers, node) => {
      await servers.waitForBoot(node);
      if ((await servers.cluster.tryRun(node, `rm ${mark}`)).status === 0) await repair?.(servers, node);
    },
  };
}

/** A fenced node boots with the same fault of its port, because the harness runs this file at each boot. */
function breakPort(setting: string): NfsEvent {
  const wiring = '/run/cluster/wiring';
  return {
    cause: ({ cluster }, node) =>
      cluster.runNetworkScript(`echo ip link set port-${node} ${setting} | tee ${wiring}/${node} | bash -e`),
    repair: async (servers, node) => {
      await servers.waitForBoot(node);
      await servers.cluster.runNetworkScript(
        `rm ${wiring}/${node}; ip link set port-${node} up master segment`,
      );
    },
    disablesNode: true,
    pause: 'death',
  };
}

/** Runs the command that check.sh prints on a node. The nodes take turns, so a later one may find nothing to do. */
const repairAsAdvised =
  (describeFinding: (node: string) => string): Step =>
  (servers, node) =>
    servers.takeTurn(async () => {
      const finding = new RegExp(describeFinding(node));
      const { stdout } = await servers.runStoredScript(node, 'check.sh');
      if (finding.test(stdout)) await followAdvice(servers, node, stdout, finding);
    });

const ganeshaState = '/var/lib/nfs/ganesha';
const rpmDropIn = '/etc/systemd/system/nfs-ganesha.service.d/00-rpm.conf';
const crash = 'pkill -KILL -x ganesha.nfsd || :';
const standby = {
  ...adopt('standby', 'move'),
  repair: repairAsAdvised((node) => `${node} is on standby`),
} as const;

const setDeviceDown = run(`touch ${deviceDownFile}`);
const setDeviceUp: Step = (servers, node) => run(`rm ${deviceDownFile}`)(servers, getPeer(node));
const dieWithoutDevice: Step = async (servers, node) => {
  await setDeviceDown(servers, node);
  await servers.cluster.powerOff(node);
  // Pacemaker gives the fencing up after ten attempts.
  await pause(40_000);
};

/** The device of the disk appears 30 s after the next boot has begun. */
const delayDisk = run(`mv ${diskFile} /root/disk.conf
  echo '@reboot root sleep 30; mv /root/disk.conf ${diskFile}; systemd-tmpfiles --create ${diskFile}; rm /etc/cron.d/late' >/etc/cron.d/late`);

const bootWithLateDisk: Pick<NfsEvent, 'cause' | 'repair' | 'disablesNode'> = {
  cause: (servers, node) => delayDisk(servers, node).then(() => servers.shutDown(node)),
  repair: async ({ cluster }, node) => {
    await cluster.powerOn(node);
    await cluster.run(node, `until test -b ${sharedDisk.device}; do sleep 0.5; done`);
  },
  disablesNode: true,
};

export const nfsEvents: Readonly<Record<string, NfsEvent>> = {
  reboot: adopt('reboot', 'move'),
  power: adopt('power', 'death'),
  cable: breakPort('down'),
  cut: breakPort('nomaster'),
  address: skipRepairAfterFencing(adopt('address', 'death')),
  'new-address': skipRepairAfterFencing(adopt('new-address', 'death', ['active'])),
  crash: { cause: run(crash), pause: 'failed-service' },
  broken: {
    cause: run(`echo 'typo {' >>${ganeshaFile}; ${crash}`),
    repair: async (servers, node) => {
      await run(`sed -i /^typo/d ${ganeshaFile}`)(servers, node);
      await repairAsAdvised(() => 'actions have failed')(servers, node);
    },
    disablesNode: true,
    pause: 'failed-service',
  },
  restarts: {
    cause: run('for _ in 1 2 3; do systemctl try-restart nfs-ganesha || :; sleep 1; done'),
    pause: 'failed-service',
  },
  // The server looks as if it had been started before the migration, so check.sh must ask for its restart.
  'local-state': {
    cause: async (servers, node) => {
      await run(`rm ${ganeshaState}; cp -r ${sharedDisk.directory}/ganesha ${ganeshaState}`)(servers, node);
      const { stdout } = await servers.runStoredScript(node, 'check.sh');
      await followAdvice(servers, node, stdout, /still has its local state/);
    },
    inspection: `test -L ${ganeshaState} || echo 'the server still has its local state'`,
    pause: 'move',
    targets: ['active'],
  },
  // The unit of the RPM differs from Debian's in this line. The file sorts before kp2pcm.conf.
  'rpm-unit': {
    cause: run(`printf '[Service]\\nStateDirectory=nfs/ganesha\\n' >${rpmDropIn}
      systemctl daemon-reload; systemctl restart nfs-ganesha`),
    repair: run(`rm ${rpmDropIn}; systemctl daemon-reload`),
    pause: 'failed-service',
    targets: ['active'],
  },
  restart: { cause: run('pcs resource restart files'), pause: 'move', targets: ['active'] },
  standby,
  daemons: adopt('daemons', 'death'),
  // The notify script of a started Keepalived would mount the disk.
  keepalived: {
    cause: run('systemctl unmask keepalived; systemctl enable --now keepalived || :; sleep 3'),
    repair: async (servers, node) => {
      await repairAsAdvised(() => `Keepalived (runs on|would start at the next boot of) ${node}`)(
        servers,
        node,
      );
      await run('systemctl mask keepalived')(servers, node);
    },
    pause: 'none',
  },
  'full-disk': adopt('full-disk', 'none', ['active']),
  'cluster-upgrade': adopt('cluster-upgrade', 'move', ['active']),
  'network-restart': adopt('network-restart', 'failed-service', ['both']),
  // The manual's test of a device. The node boots before the others have noticed that it was gone.
  fence: {
    cause: ({ cluster }, node) => cluster.run(getPeer(node), `pcs stonith fence ${node}`),
    pause: 'death',
    targets: ['active'],
  },
  // Like an interactive shell, this one ignores SIGTERM.
  'busy-disk': {
    ...standby,
    cause: async (servers, node) => {
      await run(`cd ${sharedDisk.directory}; trap '' TERM; setsid -f sleep 600 </dev/null &>/dev/null`)(
        servers,
        node,
      );
      await standby.cause(servers, node);
    },
    pause: 'busy-disk',
    targets: ['active'],
  },
  // Configuration management restarts the server on the standby nodes too, and one of them then takes over.
  'restart-without-disk': {
    ...standby,
    cause: async (servers, node) => {
      for (const other of servers.nodes.filter((name) => name !== node))
        await servers.cluster.run(other, 'systemctl restart nfs-ganesha; ! systemctl is-active nfs-ganesha');
      await standby.cause(servers, node);
    },
    targets: ['active'],
  },
  'late-disk': { ...bootWithLateDisk, pause: 'move', targets: ['active'] },
  'late-disks': { ...bootWithLateDisk, pause: 'late-disk', targets: ['both'] },
  // The outage outlasts the interval of the device's monitor.
  'device-down': {
    cause: (servers, node) => setDeviceDown(servers, node).then(() => pause(65_000)),
    repair: setDeviceUp,
    pause: 'none',
    targets: ['active'],
  },
  'death-while-device-down': {
    cause: dieWithoutDevice,
    repair: setDeviceUp,
    waitsForRepair: true,
    pause: 'late-fencing',
    targets: ['active'],
  },
  // Only a person can know that the node is off.
  'death-without-device': {
    cause: dieWithoutDevice,
    repair: async (servers, node) => {
      const { stdout } = await servers.runStoredScript(getPeer(node), 'check.sh');
      await followAdvice(servers, getPeer(node), stdout, new RegExp(`^RISKY.* ${node} `));
      await servers.askClient('write');
      await setDeviceUp(servers, node);
      await servers.cluster.powerOn(node);
    },
    waitsForRepair: true,
    pause: 'none',
    targets: ['active'],
  },
  // The export must also exist after a move.
  'new-export': {
    cause: async (servers, node) => {
      await servers.cluster.run(node, `mkdir -p ${sharedDisk.directory}/more`);
      await servers.runOnAll(
        `grep -q /more ${ganeshaFile} || echo '${writeExport(2, 'more')}' >>${ganeshaFile}`,
      );
      await servers.cluster.run(node, 'systemctl reload nfs-ganesha; sleep 2');
      await servers.askClient('export /more');
      await standby.cause(servers, node);
    },
    repair: (servers, node) => servers.askClient('export /more').then(() => standby.repair(servers, node)),
    disablesNode: true,
    pause: 'move',
    targets: ['active'],
  },
};
