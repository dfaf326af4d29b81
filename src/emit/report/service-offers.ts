import {
  listServiceNamesOfResourceAgent,
  recogniseServiceOrPingCheck,
} from '../../keepalived/services/service-idioms.ts';
import { readShellWord, shellWord } from '../../mapping/script-arguments.ts';
import { findServicesControlledByNotifyScripts } from '../../mapping/script-services/choice/members-from-notify-scripts.ts';
import { getResourceLookupTables } from '../../plan/contents.ts';
import type { CheckOffer, Plan, Primitive } from '../../plan/plan.ts';
import { joinWithAnd } from '../../text/phrases.ts';
import {
  costOfManagedServices,
  shortenListOfServices,
  stopsWithoutQuorum,
} from './gain-and-cost/situation.ts';
import { listNotifyCommands } from './notify.ts';

/** Lists the checks that --manage-services would replace. */
export const listOffers = ({ offers = [] }: Plan): readonly CheckOffer[] => offers;

function runsOnlyPing({ attributes }: Primitive): boolean {
  const argv = attributes['command']?.match(shellWord)?.map(readShellWord);
  return argv !== undefined && recogniseServiceOrPingCheck({ argv })?.kind === 'ping';
}

/**
 * Lists the services that are started by notify scripts, but that Pacemaker could manage directly if the user passed
 * --manage-services. Each item also has the ID of the Pacemaker resource that runs the notify scripts.
 */
export function listServicesThatCouldReplaceNotifyScripts(plan: Plan) {
  const { primitives, primitive, notifiers } = getResourceLookupTables(plan);
  const nodesWithConfig = plan.nodes.filter(({ file }) => file !== undefined);
  const notifyCommandsByGroup = notifiers.map(({ group, agent }) => ({
    group,
    nodes: nodesWithConfig.map(({ name }) => listNotifyCommands(name, agent)),
  }));
  const managedUnits = new Set(primitives.flatMap(({ agent }) => listServiceNamesOfResourceAgent(agent)));
  // --manage-services replaces a check such as `pidof haproxy` with a resource, and a ping needs no local service.
  const harmlessChecks = new Set(
    [...listOffers(plan).map(({ check }) => primitive(check)), ...primitives.filter(runsOnlyPing)].map(
      (check) => check?.attributes['name'],
    ),
  );
  // Do not suggest --manage-services where it could cause a deadlock: a resource group waits for a successful check of
  // haproxy, but haproxy starts only as part of that group.
  const groupsWithRequiredCheck = plan.constraints.flatMap((rule) =>
    rule.kind === 'rule' &&
    rule.score === '-INFINITY' &&
    /^track-(?:script|process)$/.test(rule.origin.rule) &&
    !harmlessChecks.has(rule.attribute)
      ? rule.resource
      : [],
  );
  return findServicesControlledByNotifyScripts(notifyCommandsByGroup, managedUnits).flatMap(
    ({ unit, group, scripts: [first] }) =>
      first && !groupsWithRequiredCheck.includes(group) ? [{ id: first.id, group, unit }] : [],
  );
}

/**
 * Describes what --manage-services would cost. Without fencing, its services keep running on a node without quorum,
 * and a watchdog resets such a node anyway.
 */
export function describeCostOfOffers(plan: Plan): string {
  const units = listOffers(plan).map(({ agent }) => agent.replace(/.*:/, ''));
  if (units.length === 0 || !stopsWithoutQuorum(plan) || plan.cluster.fencing !== 'devices')
    return costOfManagedServices;
  return `${costOfManagedServices} It also stops ${joinWithAnd(shortenListOfServices(units))} on a node without quorum. With Keepalived, that never happened.`;
}
