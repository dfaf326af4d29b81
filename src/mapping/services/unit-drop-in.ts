import type { PlanFile } from '../../plan/plan.ts';
import { getSystemdUnitFromAgentName, type PlacedService } from '../model/placed-service.ts';
import type { RuleContext } from '../rule.ts';

/**
 * Returns the drop-in that lets a unit keep its own Restart=. Pacemaker writes Restart=no into a drop-in in /run, and
 * systemd reads only the file in /etc if both have the same name.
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
  const placesVips = place.kind === 'follows' || dependentGroups.length > 0;
  const lines = [
    "# Written by kp2pcm. This file hides Pacemaker's drop-in of the same name, which has Restart=no.",
    '[Unit]',
    'Before=pacemaker.service',
    ...(placesVips ? startLimit : []),
  ];
  const file = {
    path: `/etc/systemd/system/${unit}.service.d/50-pacemaker.conf`,
    mode: '0644',
    content: `${lines.join('\n')}\n`,
    why: `lets ${unit} keep its own Restart=${placesVips ? ', for up to five starts in five minutes' : ''}`,
  } as const;
  return nodes.length < cluster.nodes.length ? nodes.map((node) => ({ ...file, node })) : [file];
}

/**
 * With a RestartSec of some seconds, a unit that cannot start never reaches systemd's default limit, and stays
 * "activating". Pacemaker before 3.0.1 takes that for a pending action, so only a check would move the VIPs.
 */
const startLimit = [
  '# Pacemaker sees a failure only when systemd gives up.',
  'StartLimitIntervalSec=5min',
  'StartLimitBurst=5',
];
