import type { Layout } from './layout.ts';
import type { Check } from './stand-ins.ts';

/** The kinds of failure that a rehearsal can cause, in the order in which it causes them. */
export const eventKinds = ['check', 'leave', 'link', 'death', 'contact'] as const;
export type EventKind = (typeof eventKinds)[number];

/** A failure that is caused on the active node, and then repaired. */
export interface FailureEvent {
  readonly kind: EventKind;
  /** The titles of the failure and of its repair. */
  readonly titles: readonly [failure: string, repair: string];
  /** The failure hits the node that holds this VIP. */
  readonly vip: string;
  /** For the kind `check`: the script or file that fails. */
  readonly check?: Check;
  /** For a link that goes down: the number of its segment. */
  readonly segment?: number;
  /** The longest time that Keepalived needs to react to the failure, and to the repair. */
  readonly reactionMs: readonly [failure: number, repair: number];
}

/** Returns a sentence for the result if the user has left out some kinds of failure. */
export function describeOmittedEvents(kinds: readonly EventKind[]): string[] {
  const omitted = eventKinds.filter((kind) => !kinds.includes(kind));
  return omitted.length > 0 ? [`The events that were not selected: ${omitted.join(', ')}.`] : [];
}

/** Lists the failures of the given kinds that apply to this cluster. */
export function listFailureEvents(layout: Layout, kinds: readonly EventKind[]): FailureEvent[] {
  const instances = layout.nodes.flatMap(({ configured }) => configured.instances);
  const takeoverMs = Math.max(...instances.map((one) => one.advertIntervalMs * (one.downTimerAdverts + 1)));
  const failbackMs = takeoverMs + Math.max(...instances.map(({ preemptDelayMs }) => preemptDelayMs));
  // A node that starts takes the VIPs back only after its checks have succeeded.
  const startDelaysMs = layout.nodes.map(
    ({ configured: { startupDelayMs, scripts } }) =>
      startupDelayMs + Math.max(0, ...scripts.map(({ intervalMs, rise }) => intervalMs * rise)),
  );
  const startMs = failbackMs + Math.max(...startDelaysMs);
  const segment = Math.max(
    0,
    layout.networks.findIndex(({ vips }) => vips.length > 0),
  );
  const vip = layout.networks[segment]?.vips[0] ?? '';
  const events: FailureEvent[] = [
    ...listCheckEvents(layout, vip, takeoverMs, failbackMs),
    {
      kind: 'leave',
      titles: ['The active node leaves', 'It returns'],
      vip,
      reactionMs: [takeoverMs, startMs],
    },
    {
      kind: 'link',
      titles: ['The active node loses its link', 'The link returns'],
      vip,
      segment,
      reactionMs: [takeoverMs, failbackMs],
    },
    {
      kind: 'death',
      titles: ['The active node dies', 'It boots again'],
      vip,
      reactionMs: [takeoverMs, startMs],
    },
    {
      kind: 'contact',
      titles: ['The nodes lose contact', 'They regain contact'],
      vip,
      reactionMs: [takeoverMs, takeoverMs],
    },
  ];
  return events.filter(({ kind }) => kinds.includes(kind));
}

/** Lists one event for each script, file and further interface that an instance or its sync group tracks. */
function listCheckEvents(
  { nodes, networks }: Layout,
  defaultVip: string,
  takeoverMs: number,
  failbackMs: number,
): FailureEvent[] {
  const events = nodes.flatMap(({ configured }, at) =>
    configured.instances.flatMap((instance) => {
      const owners = [instance, ...configured.syncGroups.filter(({ name }) => name === instance.syncGroup)];
      const probed = instance.addresses.find(({ address }) =>
        networks.some(({ vips }) => vips.includes(address)),
      );
      const common = { kind: 'check', vip: probed?.address ?? defaultVip } as const;
      const listNames = (list: 'trackScripts' | 'trackFiles' | 'trackInterfaces') =>
        owners.flatMap((owner) => owner[list].map(({ name }) => name));
      const describe = (kind: Check['kind'], name: string, fallMs = 0, riseMs = 0): FailureEvent => ({
        ...common,
        titles: [`${name} fails`, `${name} recovers`],
        check: { kind, name },
        reactionMs: [fallMs + takeoverMs, riseMs + failbackMs],
      });
      return [
        ...configured.scripts
          .filter(({ name }) => listNames('trackScripts').includes(name))
          .map(({ name, intervalMs, fall, rise }) =>
            describe('script', name, intervalMs * fall, intervalMs * rise),
          ),
        ...listNames('trackFiles').map((name) => describe('file', name)),
        ...listNames('trackInterfaces').flatMap((name): FailureEvent[] => {
          const segment = networks.findIndex(({ interfaces }) => interfaces[at] === name);
          const titles = [`${name} goes down`, `${name} comes up`] as const;
          return segment < 0 || name === instance.interface
            ? []
            : [{ ...common, titles, segment, reactionMs: [takeoverMs, failbackMs] }];
        }),
      ];
    }),
  );
  const identify = ({ check, segment }: FailureEvent): string => JSON.stringify([check, segment]);
  return events.filter(
    (event, at) => events.findIndex((other) => identify(other) === identify(event)) === at,
  );
}
