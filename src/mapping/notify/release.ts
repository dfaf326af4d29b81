import { groupByKey } from '../../collections/group-by-key.ts';
import type { ElementIds } from '../../plan/element-ids.ts';
import {
  buildOperationsThatIgnoreFailures,
  type Contribution,
  createPrimitive,
  describeOriginOfClusterElement,
} from '../contribution.ts';
import type { NotifyOwner } from '../model/notify-owners.ts';
import { createOptionalOrderConstraint } from '../ordering.ts';

/** An instance or sync group with notify scripts, and the IDs of its two resources. */
export interface Notifier {
  readonly owner: NotifyOwner;
  /** The ID of the cloned primitive that runs the scripts. */
  readonly id: string;
  /** The ID of the group member whose start triggers notify_master. */
  readonly member: string;
}

/**
 * Makes the scripts for BACKUP, FAULT and STOP start on the old node before notify_master starts on the new node.
 *
 * These scripts run after the VIPs are gone, and no member of the group stops that late. So each group gets a resource
 * that stops after it and waits for the scripts. As the first member of the group, that resource would prolong the
 * downtime of the VIPs and prevent allow-migrate. It is therefore colocated with the group, and only notify_master
 * waits for it. The order constraints are optional, so that it can neither restart nor block the group.
 */
export function orderNotifyScriptsAcrossNodes(
  notifiers: readonly Notifier[],
  ids: ElementIds,
): Contribution[] {
  return [...groupByKey(notifiers, ({ owner }) => owner.group.id)].map(([group, ofGroup]) => {
    const id = ids.reserveId(`release-${group}`);
    const [{ member: firstMember }] = ofGroup;
    const lines = ofGroup.flatMap(({ owner }) =>
      owner.members.flatMap(({ configured }) => configured.scripts.map(({ from }) => from)),
    );
    const explain = (why: string) => describeOriginOfClusterElement('notify', 'equivalent', why, lines);
    const release = createPrimitive({
      id,
      agent: 'ocf:kp2pcm:notify',
      attributes: { release: ofGroup.map((notifier) => notifier.id).join(' ') },
      operations: buildOperationsThatIgnoreFailures('60s'),
      // Pacemaker would add a default stickiness of the cluster to the scores of the group.
      meta: { 'resource-stickiness': '0' },
      origin: explain(`waits until the notify scripts have started on the node that ${group} leaves`),
    });
    const stopsLast = createOptionalOrderConstraint(
      group,
      id,
      explain(`${id} stops after the VIPs are gone`),
    );
    const startsFirst = createOptionalOrderConstraint(
      id,
      firstMember,
      explain('notify_master starts after the scripts of the old node have started'),
    );
    return {
      resources: [release],
      colocations: [
        {
          id: `${id}-with-${group}`,
          resource: id,
          with: group,
          score: 'INFINITY',
          origin: explain(`${id} runs where ${group} runs`),
        },
      ],
      orders: [
        { ...stopsLast, id: `${id}-stops-after-${group}`, action: 'stop', symmetrical: false },
        { ...startsFirst, symmetrical: false },
      ],
    };
  });
}
