// This file matches each check with the managed services that it tests, and decides whether the check is still needed.

import { groupByKey } from '../../../collections/group-by-key.ts';
import type { NeededBy } from '../../../companion/services.ts';
import type { ServiceCheckCoverage, StoppedCheck } from '../../../keepalived/node-configuration.ts';
import {
  isCheckUnrelatedToService,
  listServiceAliases,
  normaliseForWholeWordSearch,
  recogniseServiceOrPingCheck,
} from '../../../keepalived/services/service-idioms.ts';
import { findWhichGroupOrCloneRunsService, type PlacedService } from '../../model/placed-service.ts';
import type { TrackEffect } from '../../model/tracking.ts';
import { type AnalysedCheck, buildTrackedObjectKey } from './check-targets.ts';

/**
 * Links three things: a vrrp_script or vrrp_track_process, a resource group that tracks it, and the Pacemaker-managed
 * service (such as haproxy) that it tests.
 */
export type CheckServiceMatch = ReturnType<typeof matchChecksToServices>[number];

/** A Pacemaker-managed service, such as haproxy, that a vrrp_script or vrrp_track_process tests. */
interface TestedService {
  readonly service: PlacedService;
  readonly unit: string;
  /** True if kp2pcm is not sure that the Keepalived check tests this service and nothing else. */
  readonly isGuess: boolean;
}

/**
 * Decides which Keepalived checks each resource group still needs. For example, a vrrp_script that tests nginx is
 * redundant if nginx is in the resource group, because Pacemaker then monitors nginx itself.
 * @param findTestedServices Returns the Pacemaker-managed services that a check tests.
 * @param notifiedGroupIds The IDs of the resource groups that have notify scripts or FIFOs.
 */
export function matchChecksToServices(
  checks: readonly AnalysedCheck[],
  findTestedServices: (check: AnalysedCheck) => readonly TestedService[],
  notifiedGroupIds: ReadonlySet<string>,
) {
  const matches = checks.flatMap((check) =>
    findTestedServices(check).flatMap((testedService) =>
      check.tracked.flatMap(({ group, effects }) => {
        const place = findWhichGroupOrCloneRunsService(testedService.service, group);
        // Skip a Keepalived check that is tracked with `reverse`. Such a check wants the service to be down, so a
        // Pacemaker resource that keeps the service running cannot replace it.
        if (!place || effects.some(({ reverse }) => reverse)) return [];
        return [
          {
            ...check,
            ...testedService,
            ...place,
            group,
            effects,
            groupHasNotifyScripts: notifiedGroupIds.has(group.id),
          },
        ];
      }),
    ),
  );
  // One Keepalived check may match several services. Rank them, to keep only those tied most closely to the VIPs: first
  // a member of the VIPs' resource group, then a clone colocated with that group, then any other service.
  const rankMatch = ({ runs, score }: (typeof matches)[number]) =>
    runs === 'in the group' ? 2 : score === undefined ? 0 : 1;
  const placeKey = (object: (typeof matches)[number]) =>
    `${buildTrackedObjectKey(object)} ${object.group.id}`;
  const matchesByCheckAndGroup = groupByKey(matches, placeKey);
  const matchesByGroup = groupByKey(matches, ({ group }) => group.id);
  type Reported = 'member' | 'distant' | 'counted' | 'needed-by';
  const decideCheckRole = ({ runs, isGuess, score }: (typeof matches)[number]): Reported => {
    // The tested service is a member of the resource group, so Pacemaker monitors it and the check is not needed.
    if (runs === 'in the group' && !isGuess) return 'member';
    // Keep the Keepalived check, but warn about it. Pacemaker runs the tested service on only one node, so the check
    // will fail on all other nodes.
    if (runs !== 'on every node') return 'distant';
    // The tested service runs on every node as a clone. Keep the Keepalived check only if no colocation constraint ties
    // the VIPs to that clone, because such a constraint does the job of the check.
    return score === undefined ? 'counted' : 'needed-by';
  };
  return matches
    .filter((object) =>
      matchesByCheckAndGroup.get(placeKey(object))?.every((other) => rankMatch(other) <= rankMatch(object)),
    )
    .map((object) => {
      const matchesOfSameService = (matchesByGroup.get(object.group.id) ?? []).filter(
        ({ service }) => service === object.service,
      );
      /**
       * The score for colocating the VIPs with the tested service. A score of 20 makes the VIPs prefer nodes where the
       * service runs, just as a track script with weight 20 did. The weights of several checks are added up.
       */
      const weight = convertWeightsToColocationScore(matchesOfSameService.flatMap(({ effects }) => effects));
      return { ...object, weight, role: decideCheckRole(object) };
    });
}

/**
 * Converts the weights of track scripts or processes into the score of a colocation constraint. For example, weights
 * -20 and 10 give the score 30, because a healthy node is then 30 points ahead of a failing node.
 * Weight 0 means FAULT on failure, and gives INFINITY.
 */
export function convertWeightsToColocationScore(
  effects: readonly Pick<TrackEffect, 'weight' | 'name'>[],
): NeededBy['score'] {
  const weights = [...new Map(effects.map(({ name, weight }) => [name, Math.abs(weight)])).values()];
  if (weights.includes(0)) return 'INFINITY';
  const sum = weights.reduce((one, other) => one + other, 0);
  return Math.min(253, sum);
}

/** Returns the Pacemaker-managed services, such as nginx, that a vrrp_script or vrrp_track_process tests. */
export function findServicesTestedByCheck(
  { kind, name, idiom, check: { variants } }: AnalysedCheck,
  services: readonly PlacedService[],
): TestedService[] {
  if (idiom?.kind === 'service')
    return services
      .filter(({ units }) => units.includes(idiom.unit))
      .map((service) => ({ service, unit: idiom.unit, isGuess: false }));
  if (kind === 'process' || variants.every(({ definition }) => recogniseServiceOrPingCheck(definition)))
    return [];
  // kp2pcm does not recognise the script, so guess the service from its name: `check_nginx.sh` probably tests nginx.
  // The report can then warn that the script will fail on nodes that do not run the service.
  const text = [name, ...variants.flatMap(({ definition }) => definition.argv)].join(' ');
  const words = normaliseForWholeWordSearch(text);
  return services.flatMap((service) => {
    const unit = service.units.find((candidate) => words.includes(normaliseForWholeWordSearch(candidate)));
    // Skip cloned services, because they run on every node. A script such as check_nginx.sh needs a warning only if
    // nginx is stopped on some nodes.
    return unit === undefined || service.place.kind === 'clone' ? [] : [{ service, unit, isGuess: true }];
  });
}

/**
 * Selects the services, such as nginx, that the given vrrp_script or vrrp_track_process tests.
 * @param notifyServices The services to select from. Under Keepalived, notify scripts started and stopped them.
 */
export function selectServicesTestedByCheck(
  check: AnalysedCheck,
  notifyServices: readonly PlacedService[],
  checksOfStoppedServices: readonly StoppedCheck[],
): TestedService[] {
  return notifyServices.flatMap((service) =>
    service.units.flatMap((unit) => {
      const answers = classifyHowCheckTestsSystemdUnit(check, unit, checksOfStoppedServices);
      return answers.size > 0 ? [{ service, unit, isGuess: answers.has('also') }] : [];
    }),
  );
}

/**
 * Tells whether a vrrp_script or vrrp_track_process tests the given systemd unit. The answer `only` means that it tests
 * just this unit, and `also` means that it tests other things too. The result is a set, because each node can give a
 * different answer. An empty set means "no" or "not sure".
 */
function classifyHowCheckTestsSystemdUnit(
  check: AnalysedCheck,
  unit: string,
  checksOfStoppedServices: readonly StoppedCheck[],
) {
  const isOnlyTested = check.inScript.some(
    (tested) => tested.role === 'replaced' && listServiceAliases(unit).includes(tested.unit),
  );
  if (isOnlyTested || (check.isDeclared && !isCheckUnrelatedToService(check.idiom, unit)))
    return new Set<ServiceCheckCoverage>(['only']);
  const matchingChecks = checksOfStoppedServices.filter(
    ({ kind, name, stop }) => kind === check.kind && name === check.name && stop.unit === unit,
  );
  return new Set(matchingChecks.map(({ asks }) => asks).filter((asks) => asks !== 'perhaps'));
}

/**
 * True if adding a systemd unit to the VIPs' resource group could cause a deadlock. For example, a track script with
 * weight 0 may test nginx. The VIPs then wait for nginx to run, while nginx waits for the VIPs to start.
 */
export function couldCheckPreventServiceFromStarting(
  check: AnalysedCheck,
  unit: string,
  groupId: string,
  checksOfStoppedServices: readonly StoppedCheck[],
): boolean {
  const effects = check.tracked.find(({ group }) => group.id === groupId)?.effects ?? [];
  if (!effects.some(({ weight }) => weight === 0) || isCheckUnrelatedToService(check.idiom, unit))
    return false;
  const answers = classifyHowCheckTestsSystemdUnit(check, unit, checksOfStoppedServices);
  return !answers.has('only') || answers.has('also') || effects.some(({ reverse }) => reverse);
}
