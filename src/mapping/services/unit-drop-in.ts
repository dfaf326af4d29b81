import type { PlanFile } from '../../plan/plan.ts';
import { quoteForSystemd, quoteText } from '../../shell/quote-text.ts';
import type { PlacedService } from '../model/placed-service.ts';
import { findUnitThatSystemdRestarts } from '../model/service-recovery.ts';
import type { RuleContext } from '../rule.ts';

/**
 * Returns the systemd drop-in that divides the recovery of a unit between systemd and Pacemaker. Its name sorts after
 * override.conf, and after Pacemaker's own drop-in with Restart=no.
 * @param nodes The nodes on which the cluster runs the unit. On any other node, the unit keeps its own settings.
 */
export function buildUnitDropIn(
  placed: PlacedService,
  nodes: readonly string[],
  { cluster }: RuleContext,
  hasLongStop = false,
): PlanFile[] {
  const unit = findUnitThatSystemdRestarts(placed);
  if (unit === undefined) return [];
  const lines = [...listRestartSettings(unit), ...(hasLongStop ? listStartGuard(placed.name.value) : [])];
  const file = {
    path: `/etc/systemd/system/${unit}.service.d/zzzz-kp2pcm.conf`,
    mode: '0644',
    content: `${lines.join('\n')}\n`,
    why: `makes systemd restart ${unit} after a crash, and leave every other failure to Pacemaker`,
  } as const;
  return nodes.length < cluster.nodes.length ? nodes.map((node) => ({ ...file, node })) : [file];
}

/**
 * With any wider value of Restart=, a unit that cannot start may stay "activating" for ever. Pacemaker before 3.0.1
 * takes that for a pending action, and never for a failure. The start limit is systemd's default, which many units turn
 * off. It ends a loop of crashes.
 */
function listRestartSettings(unit: string): string[] {
  // When a worker of haproxy dies, its master exits with 128 plus the signal. systemd refuses such a list for
  // Type=oneshot, which another unit might have.
  const crashStatuses = /^haproxy(?:@|$)/.test(unit)
    ? ['RestartForceExitStatus=132 134 135 136 137 139']
    : [];
  return [
    '# systemd restarts the service after a crash. It does not repeat a failed start, which Pacemaker must see.',
    '[Unit]',
    'StartLimitIntervalSec=10s',
    'StartLimitBurst=5',
    '[Service]',
    'Restart=on-abort',
    'RestartSec=0',
    'RestartForceExitStatus=',
    ...crashStatuses,
  ];
}

/**
 * Pacemaker polls until the unit is inactive. If a person or a check script started the unit between two polls, the stop
 * would last until its long timeout, and no failover could begin in that time. The condition holds whenever the cluster
 * does not answer, and systemd before version 243 ignores it.
 */
function listStartGuard(id: string): string[] {
  // Pacemaker records an action that is under way with the status -1.
  const pendingStop = `//lrm_resource[@id="${id}"]/lrm_rsc_op[@operation="stop"][@op-status="-1"]`;
  const xpath = `"//node_state[@uname='$(timeout 5 crm_node --name)']"${quoteText(pendingStop)}`;
  const condition = `exec >/dev/null 2>&1; ! pidof pacemakerd || ! timeout 5 cibadmin --query --xpath ${xpath}`;
  return [
    `# A start is skipped while Pacemaker stops ${id}, because that stop would block failovers until its timeout.`,
    `ExecCondition=+/bin/sh -c ${quoteForSystemd(condition)}`,
  ];
}
