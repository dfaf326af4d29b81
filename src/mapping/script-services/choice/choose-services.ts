// This file decides which script becomes which service. Start at `replaceScriptsWithClusterServices`.

import { groupByKey } from '../../../collections/group-by-key.ts';
import { isUnitOfNode } from '../../../keepalived/services/node-units.ts';
import { ElementIds } from '../../../plan/element-ids.ts';
import type { CheckOffer } from '../../../plan/plan.ts';
import { findVrrpBlocksWithNotifications } from '../../model/notify-owners.ts';
import { linkServiceToResourceGroups } from '../../model/placed-service.ts';
import type { Checks, ObjectCheck } from '../../model/tracking.ts';
import {
  type AnalysedCheck,
  buildTrackedObjectKey,
  identifyServicesTestedByChecks,
  type ServiceDecisionInput,
} from './check-targets.ts';
import { createClonesOfCheckedServices } from './clones-from-checks.ts';
import {
  type CheckServiceMatch,
  couldCheckPreventServiceFromStarting,
  findServicesTestedByCheck,
  matchChecksToServices,
  selectServicesTestedByCheck,
} from './match-checks.ts';
import {
  createTestForStoppedService,
  findServiceCommandsInNotifyScripts,
  replaceNotifyScriptsWithResources,
} from './members-from-notify-scripts.ts';
import { renamePingChecks } from './ping-checks.ts';
import { settleNotifyScripts } from './replaced-notify-scripts.ts';
import { listStoppedChecksOfCluster } from './stopped-checks-of-cluster.ts';
import { judgeMountAndNfsScripts } from './storage-scripts.ts';
import { listUnitTests } from './unit-tests.ts';

/** Records which services Pacemaker will manage, and which Keepalived checks and notify scripts no longer run. */
export type ServiceDecisions = ReturnType<typeof replaceScriptsWithClusterServices>['services'];

/**
 * Removes the track scripts and process checks that no resource group needs any more, because Pacemaker resources now
 * do their job. Returns the remaining checks.
 */
function removeRedundantHealthChecks(
  allChecks: Checks,
  replacedCheckKeys: ReadonlySet<string>,
  findGroupsByRole: ReturnType<typeof indexGroupsByKeepalivedCheck>,
) {
  const keepRemaining = <Check extends ObjectCheck<unknown>>(
    kind: AnalysedCheck['kind'],
    checks: readonly Check[],
  ) =>
    checks.flatMap((check) => {
      const key = buildTrackedObjectKey({ kind, name: check.name });
      if (replacedCheckKeys.has(key)) return [];
      const groupsWithoutCheck = findGroupsByRole(key, 'member', 'needed-by');
      return [
        { ...check, groupsWithoutCheck, groupsWithSingleNodeService: findGroupsByRole(key, 'distant') },
      ];
    });
  return {
    ...allChecks,
    scripts: keepRemaining('script', allChecks.scripts),
    processes: keepRemaining('process', allChecks.processes),
  };
}

/** True if a service resource replaces this Keepalived check in every resource group that tracks the check. */
function isCheckFullyReplaced(
  check: AnalysedCheck,
  findGroupsByRole: ReturnType<typeof indexGroupsByKeepalivedCheck>,
): boolean {
  const groupsWithoutCheck = findGroupsByRole(buildTrackedObjectKey(check), 'member', 'needed-by');
  return groupsWithoutCheck.size > 0 && check.tracked.every(({ group }) => groupsWithoutCheck.has(group.id));
}

/**
 * Replaces Keepalived checks and notify scripts with Pacemaker resources for services such as haproxy. Returns the
 * services that Pacemaker will manage, and the checks that must still run.
 * @param idGenerator Creates the IDs of new resources. It is undefined if the option --manage-services is off.
 */
export function replaceScriptsWithClusterServices(
  allChecks: Checks,
  input: ServiceDecisionInput,
  idGenerator: ElementIds | undefined,
) {
  const { cluster, groups, companion } = input;
  const declaredServices = companion?.services.map((one) => linkServiceToResourceGroups(one, groups)) ?? [];
  const units = declaredServices.flatMap((service) => service.units);
  const analysedChecks = identifyServicesTestedByChecks(allChecks, input);
  const stopped = listStoppedChecksOfCluster(cluster);
  const waitingFor = (unit: string, group: string) =>
    analysedChecks.find((check) => couldCheckPreventServiceFromStarting(check, unit, group, stopped));
  const notifyServices = idGenerator
    ? replaceNotifyScriptsWithResources(input, new Set(units), waitingFor, idGenerator)
    : [];
  const notifyCommands = findServiceCommandsInNotifyScripts(input, [...declaredServices, ...notifyServices]);
  const storageScripts = judgeMountAndNfsScripts(cluster, groups, declaredServices);
  const { replaced, ...notifyScripts } = settleNotifyScripts(groups, notifyCommands, storageScripts);
  const notifiedGroupIds = new Set(
    findVrrpBlocksWithNotifications(cluster, groups, replaced).map(({ group }) => group.id),
  );

  const servicesOf = (check: AnalysedCheck) => [
    ...findServicesTestedByCheck(check, declaredServices),
    ...selectServicesTestedByCheck(check, notifyServices, stopped),
  ];
  const { clones, clonesBesideChecks, keptChecks } = createClonesOfCheckedServices(
    analysedChecks,
    {
      isTaken: (check, unit) =>
        check.idiom
          ? [...servicesOf(check), ...findServicesTestedByCheck(check, notifyServices)].length > 0
          : [...declaredServices, ...notifyServices].some((service) => service.units.includes(unit)),
      isStopped: createTestForStoppedService(cluster, stopped, replaced),
    },
    idGenerator,
    input,
  );
  const findFinalServices = (check: AnalysedCheck) => [clones.get(check) ?? servicesOf(check)].flat();
  const serviceChecks = matchChecksToServices(analysedChecks, findFinalServices, notifiedGroupIds);
  const findGroupsByRole = indexGroupsByKeepalivedCheck(serviceChecks);
  const replacedChecks = analysedChecks.filter((check) => isCheckFullyReplaced(check, findGroupsByRole));
  const unitTests = idGenerator ? listUnitTests(clones, clonesBesideChecks, idGenerator) : [];
  const tested = unitTests.filter(({ isBesideScript }) => !isBesideScript);
  const replacedCheckKeys = new Set([...replacedChecks, ...tested].map(buildTrackedObjectKey));
  const checks = removeRedundantHealthChecks(allChecks, replacedCheckKeys, findGroupsByRole);
  return {
    checks: idGenerator ? renamePingChecks(checks, analysedChecks, idGenerator) : checks,
    services: {
      /** The services in kp2pcm.yaml, and the services that --manage-services has found. */
      all: [
        ...declaredServices,
        ...notifyServices,
        ...new Set([...clones.values(), ...clonesBesideChecks].map(({ service }) => service)),
      ],
      analysedChecks,
      heldBackChecks: [...(input.heldBackChecks ?? [])],
      /** The services that --manage-services has found in a check that tests more, and that still runs. */
      clonesBesideChecks,
      serviceChecks,
      ...notifyScripts,
      /** The Keepalived checks that --manage-services could not replace with a resource, each with the reason. */
      keptChecks: keptChecks.filter((check) => !replacedCheckKeys.has(buildTrackedObjectKey(check))),
      waitingFor,
      unitTests,
      /** The Keepalived checks that no longer run because a resource replaces them, such as `script chk_nginx`. */
      replacedCheckKeys,
      /** The notify scripts that no longer run, because a cluster resource replaces them. */
      replaced,
    },
  };
}

/**
 * Builds a function that answers the question "Which resource groups track this Keepalived check?". It covers only
 * checks that test a service which Pacemaker manages, such as nginx.
 */
function indexGroupsByKeepalivedCheck(checkServiceMatches: readonly CheckServiceMatch[]) {
  const matchesByCheck = groupByKey(checkServiceMatches, buildTrackedObjectKey);
  // The roles select the resource groups. For example, `member` selects groups that contain the checked service.
  return (check: string, ...roles: readonly CheckServiceMatch['role'][]) =>
    new Set(
      matchesByCheck.get(check)?.flatMap((object) => (roles.includes(object.role) ? [object.group.id] : [])),
    );
}

/**
 * Lists the checks for which --manage-services would add a resource, each with its agent. The plan is not changed.
 */
export function findChecksReplaceableByAgents(allChecks: Checks, input: ServiceDecisionInput): CheckOffer[] {
  const { serviceChecks, analysedChecks } = replaceScriptsWithClusterServices(
    allChecks,
    input,
    new ElementIds(),
  ).services;
  const replaced = new Set(
    serviceChecks
      .filter(({ service, role }) => service.found && role !== 'distant')
      .map(buildTrackedObjectKey),
  );
  return analysedChecks
    .filter((check) => replaced.has(buildTrackedObjectKey(check)))
    .flatMap(({ check, idiom }) =>
      idiom && idiom.kind !== 'ping' && !isUnitOfNode(idiom.unit)
        ? check.variants.map(({ id }) => ({ check: id, agent: `systemd:${idiom.unit}` }))
        : [],
    );
}
