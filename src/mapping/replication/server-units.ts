// A promotable agent starts its server without systemd. This file finds what would still treat the server as a unit.

import { type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import { groupByKey } from '../../collections/group-by-key.ts';
import { findProductOfUnit } from '../../keepalived/services/server-units.ts';
import { findReplicationProduct } from '../../plan/replication.ts';
import type { FollowedClone } from '../model/moving-group.ts';
import { findServersOfResource, listRunningServers } from '../model/running-servers.ts';
import type { RuleContext } from '../rule.ts';
import { replicationFindings } from './findings.ts';

const directChecks: Readonly<Record<string, string>> = {
  PostgreSQL: 'pg_isready',
  Redis: 'redis-cli ping',
  DRBD: 'drbdadm dstate',
};

/** For a clone of the user, the agent is not known, so any such server counts and the messages are only warnings. */
export function reportUsesOfServerUnit(
  { follows, replicated }: FollowedClone,
  { cluster, services }: RuleContext,
): Diagnostic[] {
  const product = findReplicationProduct(replicated?.agent.value);
  // Under DRBD, a database is an ordinary service.
  if (replicated ? product === undefined : /drbd/i.test(follows.value)) return [];
  const finding = replicated ? replicationFindings.serverAsUnit : replicationFindings.mayUseServerAsUnit;
  const isServer = (target: string | undefined): boolean =>
    target !== undefined && (product ?? target) === target;
  const running = replicated ? findServersOfResource(replicated, listRunningServers(cluster)) : [];
  const ownUnits = running.flatMap(({ units }) => units);
  const checks = cluster.configurations
    .flatMap(({ serverUnitChecks = [] }) => serverUnitChecks)
    .filter(({ unit }) => unit === undefined || running.length === 0 || ownUnits.includes(unit))
    .filter(({ target, check }) => isServer(target) && !services.replacedCheckKeys.has(`script ${check}`));
  return [
    ...[...groupByKey(checks, ({ what }) => what).values()].map(([{ what, target, from, at }]) =>
      report(finding, {
        summary: `${what} asks systemd about ${target}, which the cluster runs as ${follows.value}`,
        detail:
          'The unit is inactive once the agent has started the server. The check would then keep the VIPs off a healthy node.',
        at: from.directive.span,
        notes: at ? [{ text: 'this command does it', at }] : [],
        help: `let the check ask the server itself, for example with ${directChecks[target]}, and reload Keepalived`,
      }),
    ),
    ...services.all
      .filter(({ units }) =>
        units.some((unit) => ownUnits.includes(unit) || isServer(findProductOfUnit(unit))),
      )
      .map(({ name, found }) =>
        report(finding, {
          summary: `the service ${name.value} would run the same server as ${follows.value}`,
          detail:
            'It would restart a server that the agent has stopped, or bring back a primary that has crashed.',
          at: name.at,
          help: found ? 'translate without --manage-services' : `remove ${name.value} from services`,
        }),
      ),
  ];
}
