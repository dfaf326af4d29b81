// This file implements --manage-services for Keepalived checks.

import type { Span } from '../../../../grammar/source/diagnostic.ts';
import { isUnitOfNode, runsOtherWorkloads } from '../../../keepalived/services/node-units.ts';
import { findProductOfUnit } from '../../../keepalived/services/server-units.ts';
import { listServiceAliases } from '../../../keepalived/services/service-idioms.ts';
import type { ElementIds } from '../../../plan/element-ids.ts';
import { describeOriginOfClusterElement, formatInterval } from '../../contribution.ts';
import { createServiceDefinitionForUnit, type PlacedService } from '../../model/placed-service.ts';
import { chooseSharedOrPerNodeRules, listNodesWithVrrpInstance } from '../../model/tracking.ts';
import { type AnalysedCheck, isRefuted, type ServiceOfScript } from './check-targets.ts';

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
 * systemd:haproxy. A check that tests more stays beside its clone. Also returns the checks whose service could not
 * become a clone, each with the reason.
 */
export function createClonesOfCheckedServices(
  checks: readonly AnalysedCheck[],
  { isTaken, isStopped }: OtherOwners,
  ids: ElementIds | undefined,
  earlierAgents: readonly string[] | undefined,
) {
  const clonedUnits = new Set<string>();
  const findReasonToKeepCheck = (check: AnalysedCheck, unit: string, evidence: AnalysedCheck['evidence']) => {
    // Do not create a clone for a service that is already a Pacemaker resource, because a service can be only one
    // resource. The existing resource comes from kp2pcm.yaml or replaces a notify script.
    if (isTaken(check, unit)) return 'taken';
    if (isStopped(check, unit)) return 'stopped';
    if (isRefuted(evidence)) return evidence;
    // A standby stops each clone on the node. A resource of the earlier plan stays, as it does for the node's own units.
    if (runsOtherWorkloads(unit) && !check.isDeclared && !earlierAgents?.includes(`systemd:${unit}`))
      return 'workloads';
    // Two track scripts may test one systemd unit. The unit can be only one resource, so replace only the first script.
    if (clonedUnits.has(unit)) return 'weights';
    // Replacing a track script with a cloned service turns its weight into one colocation score for all nodes. So a
    // script cannot be replaced if it is tracked with `reverse`, or with a different weight on each node.
    return check.tracked.every(hasSameWeightOnAllNodes) ? undefined : 'weights';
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
    const isCloned = listServiceAliases(unit).some((name) => clonedUnits.has(name));
    if (!ids || !at || (tested && (isCloned || isTaken(check, unit)))) return [];
    const why = findReasonToKeepCheck(check, unit, (tested ?? check).evidence);
    if (why) return [{ ...check, unit, why } as const];
    clonedUnits.add(unit);
    const service = convertTrackScriptToClone(check, unit, ids.reserveId(unit), at);
    if (tested) clonesBesideChecks.push({ check, tested, service });
    else clones.set(check, { service, unit, isGuess: false });
    return [];
  });
  return { clones, clonesBesideChecks, keptChecks };
}

function convertTrackScriptToClone(
  check: AnalysedCheck,
  unit: string,
  id: string,
  sourcePosition: Span,
): PlacedService {
  const { kind, name, nodes, tracked, intervalMs } = check;
  const block = `${kind === 'script' ? 'vrrp_script' : 'vrrp_track_process'} ${name}`;
  const why = `runs ${unit} as a clone, ${check.idiom ? `and replaces ${block}` : `and ${block} still tests it`}`;
  // Convert each Keepalived weight to a colocation score. For example, weight -20 becomes score 20: penalising the
  // nodes where the service is down has the same effect as preferring the nodes where it runs.
  const dependentGroups = tracked.map(({ group, effects: [first] }) => ({
    group,
    instance: { value: group.source.name, at: first?.from[0]?.directive.span ?? sourcePosition },
    score: first?.weight ? Math.abs(first.weight) : ('INFINITY' as const),
  }));
  return {
    ...createServiceDefinitionForUnit(id, sourcePosition, {
      unit,
      nodes,
      origin: describeOriginOfClusterElement('managed-service', 'approximate', why, []),
    }),
    place: { kind: 'clone', after: [], neededBy: dependentGroups },
    dependentGroups,
    operations: [{ name: 'monitor', interval: formatInterval(intervalMs) }],
  };
}

/** True if all nodes of a resource group track the check with the same weight and without `reverse`. */
export function hasSameWeightOnAllNodes({ group, effects }: AnalysedCheck['tracked'][number]): boolean {
  const [rule, ...others] = chooseSharedOrPerNodeRules(listNodesWithVrrpInstance(group), effects);
  return rule?.node === undefined && others.length === 0 && !rule?.effect.reverse;
}
