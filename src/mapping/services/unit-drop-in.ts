// systemd, Pacemaker and administrators all start and stop a managed unit. These files keep them from blocking each other.
import type { PlanFile } from '../../plan/plan.ts';
import { getSystemdUnitFromAgentName, type PlacedService } from '../model/placed-service.ts';
import type { RuleContext } from '../rule.ts';

interface Settings {
  readonly text: string;
  readonly why: string;
}

/**
 * With a RestartSec of some seconds, a unit that cannot start never reaches systemd's default limit, and stays
 * "activating". Pacemaker before 3.0.1 takes that for a pending action, so only a check would move the VIPs.
 * systemd counts every start. A stop on request differs from a crash in that it has a job.
 * systemd 257 keeps the count over a reload, so the interval must be over when Pacemaker tries again, usually after 240 s.
 */
const startLimit: Settings = {
  text: `# Pacemaker sees a failure only when systemd gives up. A stop or restart on request resets the count.
[Unit]
StartLimitIntervalSec=4min
StartLimitBurst=5
[Service]
ExecStopPost=-+/bin/sh -c 'if systemctl list-jobs %n | grep -qE " (stop|restart) "; then systemctl reset-failed %n; fi'
`,
  why: 'ends the restarts after five crashes in four minutes',
};

/**
 * Pacemaker before 3.0.1 polls until a unit that it stops is inactive. After a start by hand, it would poll until its
 * timeout, and move no VIP in that time. A unit stays inactive while its start waits for another unit.
 * Only a clone may start after such a stop, because any other service may by then run on another node.
 */
const startAfterStop: Settings = {
  text: `# A start by hand waits until Pacemaker has finished a stop.
[Unit]
Wants=kp2pcm-wait@%N.service
After=kp2pcm-wait@%N.service
`,
  why: 'lets a start by hand wait for a stop by Pacemaker',
};

/**
 * Takes the place of a script that restarted the unit, because Pacemaker's monitor is rarer than that script was. It
 * works beside any Restart=, and not after a stop on request. The exit status of an error is left to Pacemaker, because
 * systemd would repeat a slow start that fails without end.
 */
const restartAfterCrash: Settings = {
  text: `# The check of Keepalived restarted this service. systemd now does that if it crashes, is killed or quits.
[Service]
RestartForceExitStatus=0 SIGTERM SIGKILL SIGSEGV SIGBUS SIGABRT SIGILL SIGFPE
`,
  why: 'restarts the service after a crash',
};

/** Pacemaker deletes its drop-in before a stop, and writes it before a start. So most starts skip this unit. */
const waitingUnit = String.raw`# Written by kp2pcm. Any error ends the wait, and the service starts.
[Unit]
Description=Wait until Pacemaker has finished its stop of %i
DefaultDependencies=no
ConditionPathExists=!/run/systemd/system/%i.service.d/50-pacemaker.conf
StartLimitIntervalSec=0
[Service]
Type=oneshot
TimeoutStartSec=100
StandardOutput=null
ExecStart=-/bin/sh -c "systemctl is-active pacemaker && node=$$(timeout 1 crm_node --cluster-id) && \
  while timeout 1 cibadmin --query --xpath \
    \"//node_state[@id=$$node]//lrm_resource[@type='%i']/*[@operation='stop'][@op-status=-1]\"; do sleep 0.3; done"
`;

/**
 * Returns the drop-in of a managed unit, and the unit that it names.
 * @param nodes The nodes on which the cluster runs the unit.
 */
export function buildUnitDropIn(
  { what, place, dependentGroups, found }: PlacedService,
  nodes: readonly string[],
  { cluster }: RuleContext,
): PlanFile[] {
  const named = what.kind === 'agent' ? getSystemdUnitFromAgentName(what.agent.value) : undefined;
  const unit = what.kind === 'ganesha' ? 'nfs-ganesha' : named;
  if (unit === undefined || /\.(?:socket|mount|timer|path|target)$/.test(unit)) return [];
  const isClone = place.kind === 'clone';
  const settings = [
    ...(isClone ? [startAfterStop] : []),
    ...(!isClone || dependentGroups.length > 0 ? [startLimit] : []),
    ...(found?.wasRestarted ? [restartAfterCrash] : []),
  ];
  const waiting: PlanFile = {
    path: `/etc/systemd/system/kp2pcm-wait@${unit}.service`,
    mode: '0644',
    content: waitingUnit,
    why: `waits while Pacemaker stops ${unit}`,
  };
  const dropIn: PlanFile = {
    // The rollback scripts of earlier releases remove a file of this name too.
    path: `/etc/systemd/system/${unit}.service.d/kp2pcm-start.conf`,
    mode: '0644',
    content: `# Written by kp2pcm.\n${settings.map(({ text }) => text).join('')}`,
    why: settings.map(({ why }) => why).join(', and '),
  };
  return [...(isClone ? [waiting] : []), dropIn].flatMap((file) =>
    nodes.length < cluster.nodes.length ? nodes.map((node) => ({ ...file, node })) : file,
  );
}
