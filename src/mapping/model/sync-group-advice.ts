// A service that runs only on the MASTER can belong to several instances, such as one for IPv4 and one for IPv6. They
// move together in Keepalived because they track the same check. Without that check, only a sync group joins them.

import type { FailoverCluster } from '../../cluster/failover-cluster.ts';
import { listServiceAliases } from '../../keepalived/services/service-idioms.ts';
import { joinWithAnd } from '../../text/phrases.ts';
import type { MovingGroup } from './moving-group.ts';
import { listNotifyScriptsOfGroup } from './replicated-data.ts';
import { listNodesByPreference } from './scores.ts';
import { getEffectiveTrackEntries } from './tracking.ts';

/**
 * Finds the groups that must move together, because each of them starts or tests a unit that a notify script stops on
 * the standby. A group that starts the unit comes first. The list is empty unless there are several, and also if they
 * prefer different nodes, because they then need the unit on each of those.
 */
export function findGroupsThatShareUnit(
  unit: string,
  groups: readonly MovingGroup[],
  { configurations }: FailoverCluster,
): MovingGroup[] {
  const names = listServiceAliases(unit);
  const calls = configurations
    .flatMap(({ notifiedUnits = [] }) => notifiedUnits)
    .filter((call) => names.includes(call.unit));
  if (!calls.some(({ verb, event }) => verb === 'stop' && event === 'backup')) return [];
  const starts = new Set(
    calls.flatMap(({ verb, event, script }) => (verb === 'start' && event === 'master' ? script : [])),
  );
  const checks = new Set(
    configurations.flatMap(({ stoppedChecks = [], analysedScripts = [] }) => [
      ...stoppedChecks.flatMap(({ kind, name, stop, asks }) =>
        names.includes(stop.unit) && asks !== 'perhaps' ? `${kind} ${name}` : [],
      ),
      ...analysedScripts.flatMap(({ name, services }) =>
        services.some((tested) => names.includes(tested.unit)) ? `script ${name}` : [],
      ),
    ]),
  );
  const starting = groups.filter((group) => listNotifyScriptsOfGroup(group).some((one) => starts.has(one)));
  const testing = groups.filter(({ source }) =>
    getEffectiveTrackEntries(source).effects.some(({ kind, name }) => checks.has(`${kind} ${name}`)),
  );
  const sharing = [...new Set([...starting, ...testing])];
  if (starting.length === 0 || sharing.length < 2) return [];
  return new Set(sharing.map((group) => listNodesByPreference(group)[0])).size === 1 ? sharing : [];
}

const maxNamedInstances = 8;

/** Returns the instruction that keeps these groups together, without an initial capital or a final full stop. */
export function adviseSyncGroup(unit: string, sharing: readonly MovingGroup[]): string {
  const names = sharing.flatMap(({ source }) => source.instances.map(({ name }) => name)).sort();
  // Keepalived ignores the weights of the members of a sync group.
  const hasWeights = sharing.some(({ source }) =>
    getEffectiveTrackEntries(source).effects.some(({ weight }) => weight !== 0),
  );
  return (
    `put ${names.length > maxNamedInstances ? `the ${names.length} instances that use ${unit}` : joinWithAnd(names)} into one vrrp_sync_group on every node, so that all their VIPs stay with ${unit}` +
    (hasWeights ? '. Move each remaining check with a weight from the instances to that group' : '')
  );
}

/** Returns that instruction for a group that shares the unit with other groups, and otherwise undefined. */
export function adviseSyncGroupIfShared(
  unit: string,
  name: string,
  { groups, cluster }: { readonly groups: readonly MovingGroup[]; readonly cluster: FailoverCluster },
): string | undefined {
  const { names, advice } = adviceByUnit.getOrInsert(groups, new Map()).getOrInsertComputed(unit, () => {
    const sharing = findGroupsThatShareUnit(unit, groups, cluster);
    return {
      names: new Set(sharing.map(({ source }) => source.name)),
      advice: adviseSyncGroup(unit, sharing),
    };
  });
  return names.has(name) ? advice : undefined;
}

/** Thousands of instances may ask about the same unit. */
const adviceByUnit = new WeakMap<
  readonly MovingGroup[],
  Map<string, { names: Set<string>; advice: string }>
>();

/** Returns that instruction as a further sentence of a help text, or an empty string if the unit is not shared. */
export function appendSyncGroupAdvice(...given: Parameters<typeof adviseSyncGroupIfShared>): string {
  const advice = adviseSyncGroupIfShared(...given);
  return advice === undefined ? '' : `. Also ${advice}`;
}
