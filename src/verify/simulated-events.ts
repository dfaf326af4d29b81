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
 * The row of the table that has the downtime of each simulated event. All checks share one row, because Pacemaker moves
 * a group in the same way for each. So does a link, because the simulation assumes that Corosync does not use it.
 */
const rowsByKind: Readonly<Record<ClusterEvent['kind'], FailoverEventName>> = {
  dies: 'death',
  leaves: 'stop',
  returns: 'failback',
  recovers: 'failback',
  fails: 'failedCheck',
  writes: 'failedCheck',
};

export const findFailoverEvent = ({ kind }: ClusterEvent): FailoverEventName => rowsByKind[kind];
