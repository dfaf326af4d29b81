// The agents for PostgreSQL and Redis would promote a replica that has stopped following the primary. This file adds
// the clone that notices such a replica, and the rule that keeps it from being promoted. DRBD does both by itself.

import { type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import type { ReplicatedResource } from '../../companion/replicated.ts';
import type { Origin } from '../../plan/plan.ts';
import {
  buildOperationsThatIgnoreFailures,
  type Contribution,
  createCloneLimitedToNodes,
  createPrimitive,
} from '../contribution.ts';
import type { RuleContext } from '../rule.ts';
import { replicationFindings } from './findings.ts';

const defaultMaxLagS = 15;

export function promoteOnlyCurrentCopy(
  resource: ReplicatedResource,
  nodes: readonly string[],
  origin: Origin,
  { cluster }: RuleContext,
): Contribution {
  const { name, prefer = 'data', 'max-lag': maxLagS = defaultMaxLagS } = resource;
  const id = name.value;
  const attribute = `${id}-copy`;
  const guard = createPrimitive({
    id: `${id}-guard`,
    agent: 'ocf:kp2pcm:replica-guard',
    attributes: { resource: id, copies: `${nodes.length}`, max_lag: `${maxLagS}`, prefer },
    // The guard only watches, so its failure must neither stop the database nor fence the node.
    // One operation can wait twice for a slow server.
    operations: buildOperationsThatIgnoreFailures('3s').map((operation) => ({
      ...operation,
      options: { ...operation.options, timeout: '60s' },
    })),
    origin: {
      ...origin,
      why: `sets ${attribute} to current on the primary, and on each replica that lacks less than ${maxLagS} s of writes${resource.agent.value.endsWith(':redis') ? '; a restart makes a copy old' : ''}`,
    },
  });
  const clone = createCloneLimitedToNodes(guard, nodes, cluster, (node) => `${node} has no copy of ${id}`);
  return {
    resources: clone.resources,
    constraints: [
      ...clone.constraints,
      {
        kind: 'rule',
        id: `${id}-only-current`,
        resource: `${id}-clone`,
        role: 'Promoted',
        score: '-INFINITY',
        attribute,
        operation: 'ne',
        value: 'current',
        origin: { ...origin, why: `only a current copy of ${id} is promoted` },
      },
    ],
    orders: [
      {
        id: `${guard.id}-before-demote`,
        first: `${guard.id}-clone`,
        action: 'stop',
        second: `${id}-clone`,
        secondAction: 'demote',
        strength: 'Optional',
        symmetrical: false,
        origin: { ...origin, why: `${guard.id} checks the replicas once more before a primary leaves` },
      },
    ],
  };
}

/** Returns the sentences of the report about the limit of the loss, and about its exceptions. */
export function describeLimitOfLoss({
  prefer,
  'max-lag': maxLagS = defaultMaxLagS,
}: ReplicatedResource): string {
  const limit =
    prefer === 'availability'
      ? `A failover to a current replica normally loses at most ${maxLagS} s of acknowledged writes. If no current copy can be ` +
        'promoted, `prefer: availability` promotes an old one, and the loss has no limit.'
      : `Only a current copy is promoted, so a failover normally loses at most ${maxLagS} s of acknowledged writes. If no copy ` +
        'is current, the database stays down, and check.sh prints the command that accepts the loss. A move by hand, ' +
        'a standby or a shutdown normally loses nothing.';
  return (
    `${limit} The loss can be larger in some cases. A primary that ` +
    'is cut off also loses what it acknowledges until it is fenced. A primary that is slow to answer delays the check ' +
    'of its replicas. Nothing checks them in maintenance mode. docs/reference/data.md lists all exceptions.'
  );
}

/** Refuses `max-lag` and `prefer` for a resource without a guard, where they would promise what nothing enforces. */
export function reportSettingsOfGuard(resource: ReplicatedResource): Diagnostic[] {
  return (['max-lag', 'prefer'] as const)
    .filter((key) => resource[key] !== undefined)
    .map((key) =>
      report(replicationFindings.settingNeedsGuard, {
        summary: `${key} has no effect with ${resource.agent.value}`,
        at: resource.name.at,
        help: `remove ${key}, and use the agent's own parameters`,
      }),
    );
}
