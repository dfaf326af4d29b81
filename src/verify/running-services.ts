import { after, type ClusterEvent, type Conditions, objectKey } from '../keepalived/election/conditions.ts';
import type { ElectionGroup, TrackedObject } from '../keepalived/election/contender.ts';
import {
  isSame,
  stillStopped,
  stoppedServices,
  stopsServices,
} from '../keepalived/election/stopped-services.ts';
import { unitsOfAgent } from '../keepalived/services/server-names.ts';
import { servicesOf } from '../plan/contents.ts';
import type { Plan } from '../plan/plan.ts';
import { instanceOf } from './deviations.ts';
import { trackedBy } from './node-attributes.ts';
import type { PacemakerState } from './placement.ts';

type Placements = PacemakerState['placements'];

/** Groups that are drawn to each other's services may change places again and again. */
export const mostChanges = 5;

/** The services that run only with a group, in a plan, and the checks that fail wherever they do not run. */
export class RunningServices {
  private readonly elections: readonly { readonly election: ElectionGroup; readonly group: string }[];
  /** Checks of services that are members of a group. */
  private readonly members: readonly {
    readonly node: string;
    readonly key: string;
    readonly group: string;
  }[];

  constructor({ plan, elections }: { readonly plan: Plan; readonly elections: readonly ElectionGroup[] }) {
    const services = new Set(servicesOf(plan));
    const agents = new Map(plan.resources.map((resource) => [resource.id, resource]));
    const units = plan.resources.flatMap((group) =>
      (group.kind === 'group' ? group.members : []).flatMap((id) => {
        const member = agents.get(id);
        return member?.kind === 'primitive' && services.has(member)
          ? unitsOfAgent(member.agent).map((unit) => ({ unit, group: group.id }))
          : [];
      }),
    );
    const groupOf = ({ asks, stopped, reverse }: TrackedObject) => {
      // It should not run then: its group would never come to rest.
      if (reverse) return undefined;
      const unit = stopped && !stopped.isGuess ? stopped.unit : asks;
      return units.find((known) => known.unit === unit)?.group;
    };
    this.members = elections.flatMap(({ contenders }) =>
      contenders.flatMap((contender) =>
        trackedBy(contender).flatMap((object) => {
          const { node } = contender;
          const group = groupOf(object);
          return group === undefined ? [] : [{ node, key: objectKey(node, object), group }];
        }),
      ),
    );
    this.elections = elections.filter(stopsServices).flatMap((election) => {
      const instance = instanceOf(election, plan);
      return instance ? [{ election, group: instance.group }] : [];
    });
  }

  /**
   * The conditions with the checks that fail since their service does not run on the node.
   *
   * @param when at once: only those that fail before anything else happens
   */
  besides(conditions: Conditions, placements: Placements, when?: 'at once'): Conditions {
    if (this.elections.length + this.members.length === 0) return conditions;
    const runs = (group: string, node: string) => placements.get(group)?.nodes.includes(node) ?? false;
    const stopped = new Set(
      this.elections.reduce<ReadonlySet<string>>((all, { election, group }) => {
        const masters = election.contenders.flatMap(({ node }, index) => (runs(group, node) ? [index] : []));
        return stoppedServices(election, { ...conditions, stopped: all }, masters, when);
      }, conditions.stopped ?? new Set()),
    );
    for (const { node, key, group } of this.members) {
      if (runs(group, node)) stopped.delete(key);
      else stopped.add(key);
    }
    return { ...conditions, stopped };
  }

  /** The conditions after an event. */
  after({ conditions: before, placements }: PacemakerState, event: ClusterEvent): Conditions {
    const now = after(before, event);
    return this.besides(
      { ...now, stopped: stillStopped(before.stopped, before, now) },
      placements,
      'at once',
    );
  }

  /** What the services that have started and stopped since change; undefined if nothing. */
  change({ conditions, placements }: PacemakerState): Conditions | undefined {
    const now = this.besides(conditions, placements);
    return isSame(now.stopped, conditions.stopped) ? undefined : now;
  }
}
