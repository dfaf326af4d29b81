// This file implements --manage-services for Keepalived checks.

import type { Span } from '../../../../grammar/source/diagnostic.ts';
import { isUnitOfNode, runsOtherWorkloads } from '../../../keepalived/services/node-units.ts';
import { findProductOfUnit } from '../../../keepalived/services/server-units.ts';
import { listServiceAliases } from '../../../keepalived/services/service-idioms.ts';
import type { ElementIds } from '../../../plan/element-ids.ts';
import { describeOriginOfClusterElement, formatInterval } from '../../contribution.ts';
import { createServiceDefinitionForUnit, type PlacedService } from '../../model/placed-service.ts';
import { computeNodeScores, translateNopreemptToStickiness } from '../../model/scores.ts';
import { chooseSharedOrPerNodeRules, listNodesWithVrrpInstance } from '../../model/tracking.ts';
import {
  type AnalysedCheck,
  isRefuted,
  type ServiceDecisionInput,
  type ServiceOfScript,
} from './check-targets.ts';

interface OtherOwners {
  /** Tells whether the tested service is already a Pacemaker resource. */
  readonly isTaken: (check: AnalysedCheck, unit: string) => boolean;
  /** Tells whether a notify script may stop the tested service. */
  readonly isStopped: (check: AnalysedCheck, unit: string) => boolean;
}

/** True if --manage-services must leave a unit alone. A resource of the earlier plan stays, or its unit would stop. */
export function mustStayWithSystemd(unit: string, earlierAgents: readonly string[] = []): boolean {
  return isUnitOfNode(unit) && !earlierAgents.includes(`systemd:${unit}`);
}

/** True if a script that tests more than this service is reason enough to manage it. A database needs more care. */
export function isManageableBesideCheck({ role, unit }: ServiceOfScript): boolean {
  const isStateful = listServiceAliases(unit).some((name) => /^(?:mysql|nfs-server|nfs-ganesha)$/.test(name));
  return role === 'beside' && !isStateful && findProductOfUnit(unit) === undefined;
}

/**
 * Creates a clone for each service that a check tests. For example, a vrrp_script that tests haproxy becomes a clone of
 * systemd:haproxy. The check still decides where the VIPs run. Also returns the checks whose service could not
 * become a clone, each with the reason.
 */
export function createClonesOfCheckedServices(
  checks: readonly AnalysedCheck[],
  { isTaken, isStopped }: OtherOwners,
  ids: ElementIds | undefined,
  { earlierAgents, keepsEarlierServices }: ServiceDecisionInput,
) {
  const clonedUnits = new Map<string, PlacedService>();
  const findReasonToKeepCheck = (check: AnalysedCheck, unit: string, evidence: AnalysedCheck['evidence']) => {
    // Do not create a clone for a service that is already a Pacemaker resource, because a service can be only one
    // resource. The existing resource comes from kp2pcm.yaml or replaces a notify script.
    if (isTaken(check, unit)) return 'taken';
    if (isStopped(check, unit)) return 'stopped';
    if (isRefuted(evidence)) return evidence;
    // A standby stops each clone on the node. A resource of the earlier plan stays, as it does for the node's own units.
    if (runsOtherWorkloads(unit) && !check.isDeclared && !earlierAgents?.includes(`systemd:${unit}`))
      return 'workloads';
    if (check.tracked.some(({ effects }) => effects.some(({ reverse }) => reverse))) return 'reverse';
    // A stored plan may have kept a check with different weights, and an upgrade alone adds no service.
    const isNew = keepsEarlierServices && !earlierAgents?.includes(`systemd:${unit}`);
    return isNew && !check.tracked.every(hasSameWeightOnAllNodes) ? 'weights' : undefined;
  };
  const clones = new Map<AnalysedCheck, { service: PlacedService; unit: string; isGuess: false }>();
  const clonesBesideChecks: { check: AnalysedCheck; tested: ServiceOfScript; service: PlacedService }[] = [];
  const wanted = [
    ...checks.flatMap((check) =>
      check.idiom?.kind === 'service' ? { check, unit: check.idiom.unit, tested: undefined } : [],
    ),
    ...checks.flatMap((check) =>
      check.inScript.filter(isManageableBesideCheck).map((tested) => ({ check, unit: tested.unit, tested })),
    ),
  ].filter(({ check, unit }) => check.isDeclared || !mustStayWithSystemd(unit, earlierAgents));
  const keptChecks = wanted.flatMap(({ check, unit, tested }) => {
    const at = check.definitions[0]?.directive.span;
    const [cloned] = listServiceAliases(unit).flatMap((name) => clonedUnits.get(name) ?? []);
    if (!ids || !at || (tested && isTaken(check, unit))) return [];
    const why = findReasonToKeepCheck(check, unit, (tested ?? check).evidence);
    if (why) return tested && cloned ? [] : [{ ...check, unit, why } as const];
    const service = cloned ?? convertTrackScriptToClone(check, unit, ids.reserveId(unit), at);
    clonedUnits.set(unit, service);
    if (tested) clonesBesideChecks.push({ check, tested, service });
    else clones.set(check, { service, unit, isGuess: false });
    return [];
  });
  return { clones, clonesBesideChecks, keptChecks };
}

/**
 * A clone is monitored no more often than in the usual tutorials. Before Pacemaker 3.0.1, a monitor fails if systemd
 * re-executes itself at that moment, and Pacemaker then restarts the healthy unit (execute_after_loadunit in
 * lib/services/systemd.c). Any restart also holds up a move, so the check should notice a failure first.
 */
const monitorOfCloneMs = 15_000;

/** True if a failure of the check takes the VIPs of a group off any node. */
function movesVipsAtFailure({ group, effects }: AnalysedCheck['tracked'][number]): boolean {
  const scores = computeNodeScores(group).map(({ score }) => score);
  const lead = translateNopreemptToStickiness(group).sticky
    ? Infinity
    : Math.max(...scores) - Math.min(...scores);
  return effects.every(({ weight }) => weight === 0 || Math.abs(weight) > lead);
}

function convertTrackScriptToClone(
  check: AnalysedCheck,
  unit: string,
  id: string,
  sourcePosition: Span,
): PlacedService {
  const { kind, name, nodes, inScript, intervalMs, definitions } = check;
  const block = `${kind === 'script' ? 'vrrp_script' : 'vrrp_track_process'} ${name}`;
  const why = `runs ${unit} on every node, and ${block} still decides where the VIPs run`;
  const wasRestarted = inScript.some(({ role, controlsService }) => role === 'replaced' && controlsService);
  // If the VIPs stay with a failed service, the monitor must be as quick as the script that restarted it.
  const isUrgent = wasRestarted && !check.tracked.every(movesVipsAtFailure);
  const interval = formatInterval(isUrgent ? intervalMs : Math.max(intervalMs, monitorOfCloneMs));
  return {
    ...createServiceDefinitionForUnit(id, sourcePosition, {
      unit,
      nodes,
      wasRestarted,
      origin: describeOriginOfClusterElement('managed-service', 'approximate', why, definitions),
    }),
    place: { kind: 'clone', after: [], neededBy: [] },
    dependentGroups: [],
    // systemd itself gives a start 90 s.
    operations: [
      { name: 'monitor', interval },
      { name: 'start', timeout: '100s' },
    ],
  };
}

/** True if all nodes of a resource group track the check with the same weight and without `reverse`. */
export function hasSameWeightOnAllNodes({ group, effects }: AnalysedCheck['tracked'][number]): boolean {
  const [rule, ...others] = chooseSharedOrPerNodeRules(listNodesWithVrrpInstance(group), effects);
  return rule?.node === undefined && others.length === 0 && !rule?.effect.reverse;
}
