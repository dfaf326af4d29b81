/** After these events, the replica lacks writes until the next `repair`. */
export const replicaFaults = ['break', 'stall', 'short-stall', 'replica-off'] as const;
/** The replica has all writes after these faults, so it must still take over. They end when the primary has moved. */
export const loads = ['slow-replay', 'blocked-replay', 'lasting-overload', 'passing-stall'] as const;
const unusualLoads = ['slow-archive', 'slow-checkpoint', 'standby-typo', 'stuck-reader'] as const;
/** With healthy replication, the replica must take over after these events. */
const failovers = [
  'fail-check',
  'move',
  'ban',
  'reboot-primary',
  'kill-primary',
  'full-disk',
  'lost-link',
] as const;
export const disturbances = [
  ...failovers,
  'reboot-replica',
  'cut',
  'split',
  'restart-primary',
  'restart-replica',
  'stop-cluster',
  'crash',
] as const;
/** These events choose how Redis saves its data from then on. It begins with the first. */
export const persistences = ['append-only', 'snapshots-only', 'no-persistence'] as const;
export type Persistence = (typeof persistences)[number];

/** sequence-events.ts leads to the description of each event. */
export const eventNames = [
  ...replicaFaults,
  ...loads,
  ...disturbances,
  ...persistences,
  'boot-replica',
  'repair',
  // These need a healthy pair, so a random sequence has them in fixed rounds.
  'reconfigure',
  'typo',
  'rolling-upgrade',
  'maintenance-stop',
  'resync-crash',
  'crash-behind-vip',
  // The other events are never chosen at random.
  ...unusualLoads,
  'overload',
  'hang',
  'kill-backend',
  'no-pid-file',
  'crash-twice',
  'switch-restart',
  'switch-reset',
  'check',
  'update',
] as const;
export type EventName = (typeof eventNames)[number];

export const isOneOf = (names: readonly EventName[]) => (event: EventName) => names.includes(event);
export const isReplicaFault = isOneOf(replicaFaults);
export const isLoad = isOneOf([...loads, ...unusualLoads]);
export const isFailover = isOneOf(failovers);
export const isPlannedMove = isOneOf(['move', 'ban']);
export const isCut = isOneOf(['cut', 'split']);
export const isPersistence = (event: EventName): event is Persistence => isOneOf(persistences)(event);
/** The primary ends without a handover in these events, so asynchronous replication may lose the last writes. */
export const isCrash = isOneOf([
  'kill-primary',
  'cut',
  'split',
  'crash',
  'full-disk',
  'lost-link',
  'hang',
  'kill-backend',
  'crash-twice',
  'resync-crash',
  'crash-behind-vip',
]);
export const isFullStop = isOneOf(['stop-cluster', 'maintenance-stop', 'switch-reset']);

/** Returns the events without the repairs and the settings, which are not counted. */
export const listCountedEvents = (events: readonly EventName[]): EventName[] =>
  events.filter((event) => event !== 'repair' && !isPersistence(event));

const needsPostgresql = isOneOf([
  'slow-replay',
  'blocked-replay',
  'kill-backend',
  'crash-behind-vip',
  ...unusualLoads,
]);
const needsRedis = isOneOf(['no-pid-file', 'resync-crash', ...persistences]);

export const suitsProduct = (event: EventName, product: string): boolean =>
  needsPostgresql(event) ? product === 'postgresql' : !needsRedis(event) || product === 'redis';

/** Returns cuts of both kinds. The moves between them put the primary on each node in turn. */
export function listCuts(count: number): EventName[] {
  return Array.from({ length: count }, (_, index): EventName[] => {
    if (index % 2 === 1) return ['cut', 'repair'];
    return index === 0 ? ['split', 'repair'] : ['move', 'split', 'repair'];
  }).flat();
}

/** Parses a list such as `stall,reboot-primary`. The result always ends with `repair`. */
export function parseSequence(list: string): EventName[] {
  const events = list.split(',').map((word) => {
    const event = eventNames.find((name) => name === word.trim());
    if (!event) throw new Error(`"${word}" is not an event. The events are: ${eventNames.join(', ')}`);
    return event;
  });
  return events.at(-1) === 'repair' ? events : [...events, 'repair'];
}
