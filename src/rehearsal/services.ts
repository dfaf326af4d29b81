// This file decides which systemd units get a stand-in, who starts them, and which VIPs need them.

import type { NodeConfiguration, NotifyScript } from '../keepalived/node-configuration.ts';
import { isUnitOfNode } from '../keepalived/services/node-units.ts';
import { parseServiceStartsAndStops } from '../keepalived/services/service-idioms.ts';
import { getResourceLookupTables, listPrimitivesInGroupOrClone } from '../plan/contents.ts';
import { listServicesThatDelayMoves, mapGroupsToClonedServices } from '../plan/downtime-by-event.ts';
import { formatFileAndLine, type Plan, type PlanInstance, type Primitive } from '../plan/plan.ts';

/** A unit that Pacemaker or a notify script starts. A process that only sleeps stands in for it. */
export interface StandInUnit {
  readonly name: string;
  /** True if Pacemaker will run the unit. */
  readonly isManaged: boolean;
  /** True if the unit runs on every node, from the boot on. */
  readonly isEnabled: boolean;
  /** The time that the stand-in takes to stop. */
  readonly stopS: number;
  /** The resource groups whose VIPs answer requests only while the unit runs. */
  readonly groups: readonly string[];
}

export interface UnitCall {
  readonly verb: 'start' | 'restart' | 'stop';
  readonly unit: string;
}

/**
 * Real servers wait for their open connections when they stop. Only a stand-in for which no move may wait takes this
 * time, because the estimates of MIGRATION.md leave out the time of the other services.
 */
const slowStopS = 4;

/** A stand-in for one of these units would break the node. */
const isUnitOfTheSystem = (unit: string): boolean => isUnitOfNode(unit) || /^rehearsal|[^\w.@-]/.test(unit);

const listUnitNames = (primitives: readonly Primitive[]): string[] =>
  primitives.flatMap(({ agent }) =>
    agent.startsWith('systemd:') ? agent.replace(/^systemd:|\.service$/g, '') : [],
  );

export const listManagedUnits = (plan: Plan): string[] => [
  ...new Set(listUnitNames(getResourceLookupTables(plan).primitives)),
];

/** Returns the group of a VRRP instance or sync group. */
export const findGroupOfOwner = ({ instances }: Plan, owner: string): PlanInstance | undefined =>
  instances.find((group) => group.syncGroup === owner || group.instances.includes(owner));

/** Returns the services that do the work of a notify script in the cluster, or undefined if the cluster runs it. */
export function findReplacementOfScript(plan: Plan, { from }: NotifyScript): readonly string[] | undefined {
  const line = formatFileAndLine(from.directive.span);
  return plan.replacedScripts?.find((script) => script.from.map(formatFileAndLine).includes(line))?.by;
}

/** Returns the units that move with the VIPs, and whose resources replace a notify script. */
export function listUnitsThatReplaceScript(plan: Plan, owner: string, script: NotifyScript): string[] {
  const services = findReplacementOfScript(plan, script) ?? [];
  const members = listPrimitivesInGroupOrClone(plan, findGroupOfOwner(plan, owner)?.group ?? '');
  return listUnitNames(members.filter(({ id }) => services.includes(id)));
}

/** Returns what a notify script does with units. The command tells that, or else the resources that replace it. */
export function listUnitCalls(plan: Plan, owner: string, script: NotifyScript): UnitCall[] {
  if (script.event === 'any') return [];
  const named = parseServiceStartsAndStops(script.argv).filter(({ unit }) => !isUnitOfTheSystem(unit));
  const restarts = script.argv.some((word) => /\brestart\b/.test(word));
  if (named.length > 0)
    return named.map(({ verb, unit }) => ({ verb: verb === 'start' && restarts ? 'restart' : verb, unit }));
  const verb = script.event === 'master' ? 'start' : 'stop';
  return listUnitsThatReplaceScript(plan, owner, script).map((unit) => ({ verb, unit }));
}

export function deriveStandInUnits(plan: Plan, configurations: readonly NodeConfiguration[]): StandInUnit[] {
  const calls = configurations
    .flatMap(({ instances, syncGroups }) => [...instances, ...syncGroups])
    .flatMap(({ name, notifyScripts }) =>
      notifyScripts.flatMap((script) =>
        listUnitCalls(plan, name, script).map((call) => ({
          ...call,
          event: script.event,
          group: findGroupOfOwner(plan, name)?.group ?? '',
        })),
      ),
    );
  const managed = listManagedUnits(plan);
  const { clones } = getResourceLookupTables(plan);
  const cloned = listUnitNames(clones.flatMap(({ id }) => listPrimitivesInGroupOrClone(plan, id)));
  const awaited = listUnitNames(listServicesThatDelayMoves(plan));
  const promisedNotToDelay = cloned.filter((name) => !awaited.includes(name));
  const used = mapGroupsToClonedServices(plan);
  const describeManagedUnit = (name: string): StandInUnit => {
    const needsUnit = ({ group }: PlanInstance): boolean =>
      listUnitNames([...listPrimitivesInGroupOrClone(plan, group), ...(used.get(group) ?? [])]).includes(
        name,
      );
    const groups = plan.instances.filter(needsUnit).map(({ group }) => group);
    const stopS = promisedNotToDelay.includes(name) ? slowStopS : 0;
    return { name, isManaged: true, isEnabled: cloned.includes(name), stopS, groups };
  };
  const describeNotifiedUnit = (name: string): StandInUnit => {
    const own = calls.filter(({ unit }) => unit === name);
    const isEnabled = own.every(({ verb }) => verb !== 'stop');
    const starters = own.filter(({ event, verb }) => event === 'master' && verb !== 'stop');
    // If the scripts of several groups start and stop one unit, a race between them decides whether it runs.
    const isContested = !isEnabled && new Set(own.map(({ group }) => group)).size > 1;
    const groups = isContested ? [] : [...new Set(starters.map(({ group }) => group))];
    return { name, isManaged: false, isEnabled, stopS: 0, groups };
  };
  const notified = new Set(calls.filter(({ verb }) => verb !== 'stop').map(({ unit }) => unit));
  return [
    ...managed.map(describeManagedUnit),
    ...[...notified].filter((name) => !managed.includes(name)).map(describeNotifiedUnit),
  ];
}
