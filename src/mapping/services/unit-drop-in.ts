import type { PlanFile } from '../../plan/plan.ts';
import { getSystemdUnitFromAgentName, type PlacedService } from '../model/placed-service.ts';
import type { RuleContext } from '../rule.ts';

/**
 * Returns the drop-in that limits the starts of a unit on which VIPs depend. With a RestartSec of some seconds, a unit
 * that cannot start never reaches systemd's default limit, and stays "activating". Pacemaker before 3.0.1 takes that
 * for a pending action, so only a check would move the VIPs.
 * @param nodes The nodes on which the cluster runs the unit.
 */
export function buildUnitDropIn(
  { what, place, dependentGroups }: PlacedService,
  nodes: readonly string[],
  { cluster }: RuleContext,
): PlanFile[] {
  const named = what.kind === 'agent' ? getSystemdUnitFromAgentName(what.agent.value) : undefined;
  const unit = what.kind === 'ganesha' ? 'nfs-ganesha' : named;
  if (unit === undefined || /\.(?:socket|mount|timer|path|target)$/.test(unit)) return [];
  if (place.kind !== 'follows' && dependentGroups.length === 0) return [];
  const lines = [
    '# Written by kp2pcm. Pacemaker sees a failure only when systemd gives up.',
    '[Unit]',
    'StartLimitIntervalSec=5min',
    'StartLimitBurst=5',
  ];
  const file = {
    // The rollback scripts of earlier releases remove a file of this name too.
    path: `/etc/systemd/system/${unit}.service.d/kp2pcm-start.conf`,
    mode: '0644',
    content: `${lines.join('\n')}\n`,
    why: `limits ${unit} to five starts in five minutes`,
  } as const;
  return nodes.length < cluster.nodes.length ? nodes.map((node) => ({ ...file, node })) : [file];
}
