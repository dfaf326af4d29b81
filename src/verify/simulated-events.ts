import type { ClusterEvent, ObjectName } from '../keepalived/election.ts';
import type { EventCause, FailoverEventName } from '../plan/failover-events.ts';
import type { NetworkEvent } from './partitions.ts';

/** The check or interface that fails. A tracked file has the value that is written to it. */
interface FailingObject {
  readonly object: ObjectName;
  readonly value?: number;
}

const failObject = (node: string, { object, value }: FailingObject) =>
  value === undefined
    ? ({ breaks: { kind: 'fails', node, object }, heals: { kind: 'recovers', node, object } } as const)
    : ({
        breaks: { kind: 'writes', node, object, value },
        heals: { kind: 'writes', node, object, value: 0 },
      } as const);

/** For each cause in the table of events, the events with which `verify` and the page simulate it and its repair. */
export const simulatedCauses = {
  check: failObject,
  leave: (node: string) => ({ breaks: { kind: 'leaves', node }, heals: { kind: 'returns', node } }) as const,
  link: failObject,
  death: (node: string) => ({ breaks: { kind: 'dies', node }, heals: { kind: 'returns', node } }) as const,
  contact: (node: string) =>
    ({ breaks: { kind: 'splits', nodes: [node] }, heals: { kind: 'joins' } }) as const,
} satisfies Record<
  EventCause,
  (node: string, failing: FailingObject) => Record<'breaks' | 'heals', ClusterEvent | NetworkEvent>
>;

/**
 * For each row of the table, the simulated events whose downtime it has. All checks share one row, because Pacemaker
 * moves a group in the same way for each. So does a link, because the simulation assumes that Corosync does not use it.
 * The simulation gives no downtime for a lost contact.
 */
const kindsByRow = {
  stop: ['leaves'],
  failback: ['returns', 'recovers'],
  failedCheck: ['fails', 'writes'],
  failedWeightedCheck: [],
  failedService: [],
  lostLink: [],
  death: ['dies'],
  lostContact: [],
  splitBrainEnds: [],
} as const satisfies Record<FailoverEventName, readonly ClusterEvent['kind'][]>;

type KindWithRow = (typeof kindsByRow)[FailoverEventName][number];

const rowsByKind = Object.fromEntries(
  Object.entries(kindsByRow).flatMap(([row, kinds]) => kinds.map((kind) => [kind, row])),
) as Record<KindWithRow, FailoverEventName>;

export const findFailoverEvent = ({ kind }: ClusterEvent): FailoverEventName => rowsByKind[kind];
