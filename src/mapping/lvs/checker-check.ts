import type { Constraint } from '../../plan/plan.ts';
import { checkerUnit } from '../checker-unit.ts';
import {
  createCloneLimitedToNodes,
  createPrimitive,
  describeOriginOfClusterElement,
  retriedAfterFailure,
} from '../contribution.ts';
import { checkerCheckRuleName, listNodesWithChecker } from '../model/load-balancers.ts';
import type { Rule } from '../rule.ts';

/**
 * The command succeeds if either unit is active, so it also succeeds before the cutover. With `fall`, a restart of the
 * checker moves nothing. With `rise`, neither does a start that fails at once, and the node first learns the open
 * connections from the sync daemon, which stops with the checker.
 */
const parameters = {
  command: `/bin/systemctl is-active ${checkerUnit} keepalived.service`,
  rise: '5',
  fall: '2',
  timeout: '10',
  user: 'root',
};

/** A Keepalived that stopped gave up all its VIPs, so the check concerns every group. */
export const checkerCheck: Rule = {
  name: checkerCheckRuleName,
  sentence: 'the VIPs leave a load balancer whose health checker does not run',
  translateToPacemaker({ cluster, options, groups, ids }) {
    const nodes = listNodesWithChecker(cluster, options);
    if (nodes.length === 0) return {};
    const servers = cluster.configurations.flatMap(({ virtualServers }) => virtualServers.slice(0, 1));
    const explain = (why: string) =>
      describeOriginOfClusterElement(
        checkerCheck.name,
        'equivalent',
        why,
        servers.map(({ directive }) => directive),
      );
    const attribute = ids.reserveUniqueNodeAttributeName('kp_check', 'keepalived_checker');
    const check = createPrimitive({
      id: ids.reserveId('check-keepalived-checker'),
      agent: 'ocf:kp2pcm:track-script',
      attributes: { ...parameters, name: attribute },
      operations: '1s',
      meta: retriedAfterFailure,
      origin: explain(`sets ${attribute} to 0 while the health checker runs, and to 1 if it does not`),
    });
    const constraints = groups.map(
      ({ id }): Constraint => ({
        kind: 'rule',
        id: `${id}-${check.id}`,
        resource: id,
        score: '-INFINITY',
        attribute,
        operation: 'eq',
        value: '1',
        origin: explain('cannot run where the health checker is stopped, which empties the IPVS table'),
      }),
    );
    return [
      createCloneLimitedToNodes(check, nodes, cluster, (node) => `${node} has no virtual_server`),
      { constraints },
    ];
  },
};
