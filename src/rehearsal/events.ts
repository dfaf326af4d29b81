import { groupByKey } from '../collections/group-by-key.ts';
import { type EventCause, eventCauses } from '../plan/failover-events.ts';
import type { Layout } from './layout.ts';
import { type Check, findCheckLog } from './stand-ins.ts';

/** A failure that is caused on the active node, and then repaired. */
export interface FailureEvent {
  readonly kind: EventCause;
  /** The titles of the failure and of its repair. */
  readonly titles: readonly [failure: string, repair: string];
  /** The failure hits the node that holds this VIP. */
  readonly vip: string;
  /** For the kind `check`: the script or file that fails. */
  readonly check?: Check;
  /** For the kind `check`: the VIPs whose service stops answering on the node. */
  readonly servedVips?: readonly string[];
  /** For the kind `check`: the nodes that track it. If the VIP is on another node, the failure hits the first of these. */
  readonly nodes?: readonly string[];
  /** For a script: the time that Keepalived needs to notice its failure. */
  readonly detectionMs?: number;
  /** For a link that goes down: the number of its segment. */
  readonly segment?: number;
  /** The longest time that Keepalived needs to react to the failure, and to the repair. */
  readonly reactionMs: readonly [failure: number, repair: number];
}

/** Returns a sentence for the result if the user has left out some kinds of failure. */
export function describeOmittedEvents(kinds: readonly EventCause[]): string[] {
  const omitted = eventCauses.filter((kind) => !kinds.includes(kind));
  return omitted.length > 0 ? [`The events that were not selected: ${omitted.join(', ')}.`] : [];
}

/** Lists the failures of the given kinds that apply to this cluster. */
export function listFailureEvents(layout: Layout, kinds: readonly EventCause[]): FailureEvent[] {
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
  const events: Record<EventCause, readonly Omit<FailureEvent, 'kind'>[]> = {
    check: listCheckEvents(layout, vip, takeoverMs, failbackMs),
    leave: [{ titles: ['The active node leaves', 'It returns'], vip, reactionMs: [takeoverMs, startMs] }],
    link: [
      {
        titles: ['The active node loses its link', 'The link returns'],
        vip,
        segment,
        reactionMs: [takeoverMs, failbackMs],
      },
    ],
    death: [{ titles: ['The active node dies', 'It boots again'], vip, reactionMs: [takeoverMs, startMs] }],
    contact: [
      {
        titles: ['The nodes lose contact', 'They regain contact'],
        vip,
        reactionMs: [takeoverMs, takeoverMs],
      },
    ],
  };
  return eventCauses
    .filter((kind) => kinds.includes(kind))
    .flatMap((kind) => events[kind].map((event) => ({ kind, ...event })));
}

/** Lists one event for each script, file and further interface that an instance or its sync group tracks. */
function listCheckEvents(
  { nodes, networks }: Layout,
  defaultVip: string,
  takeoverMs: number,
  failbackMs: number,
): FailureEvent[] {
  const events = nodes.flatMap((node, at) =>
    node.configured.instances.flatMap((instance) => {
      const { configured } = node;
      const owners = [instance, ...configured.syncGroups.filter(({ name }) => name === instance.syncGroup)];
      const probed = instance.addresses.find(({ address }) =>
        networks.some(({ vips }) => vips.includes(address)),
      );
      const servedVips = instance.addresses.flatMap(({ address }) => address ?? []);
      const common = {
        kind: 'check',
        vip: probed?.address ?? defaultVip,
        servedVips,
        nodes: [node.name],
      } as const;
      const listNames = (list: 'trackScripts' | 'trackFiles' | 'trackInterfaces') =>
        owners.flatMap((owner) => owner[list].map(({ name }) => name));
      const describe = (kind: Check['kind'], name: string, fallMs = 0, riseMs = 0): FailureEvent => ({
        ...common,
        titles: [`${name} fails`, `${name} recovers`],
        check: { kind, name },
        ...(fallMs > 0 && { detectionMs: fallMs }),
        reactionMs: [fallMs + takeoverMs, riseMs + failbackMs],
      });
      return [
        ...configured.scripts
          .filter(({ name }) => listNames('trackScripts').includes(name) && findCheckLog(node, name))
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
  return [...groupByKey(events, identify).values()].map((same) => ({
    ...same[0],
    nodes: [...new Set(same.flatMap((event) => event.nodes ?? []))],
    ...(same[0].detectionMs && { detectionMs: Math.max(...same.map(({ detectionMs = 0 }) => detectionMs)) }),
    servedVips: [...new Set(same.flatMap(({ servedVips = [] }) => servedVips))],
  }));
}
