import type { FailoverCluster } from '../../cluster/failover-cluster.ts';
import type { StoppedCheck } from '../../keepalived/node-configuration.ts';

/**
 * Lists the checks of all nodes that test a service which a notify script stops. A check is replaced on all nodes or on
 * none. So it does not count as only a test of the service if another node runs something else under the same name.
 */
export function listStoppedChecksOfCluster({ configurations }: FailoverCluster): StoppedCheck[] {
  const nodes = configurations.map(({ node, scripts, trackProcesses, stoppedChecks = [] }) => ({
    node,
    defined: new Set([
      ...scripts.map(({ name }) => `script ${name}`),
      ...trackProcesses.map(({ name }) => `process ${name}`),
    ]),
    recognised: new Set(stoppedChecks.filter(({ asks }) => asks !== 'perhaps').map(formatCheckAndUnit)),
  }));
  return configurations
    .flatMap(({ stoppedChecks = [] }) => stoppedChecks)
    .map((check): StoppedCheck => {
      const differing = nodes.find(
        ({ defined, recognised }) =>
          defined.has(`${check.kind} ${check.name}`) && !recognised.has(formatCheckAndUnit(check)),
      );
      if (check.asks !== 'only' || !differing) return check;
      const reason = `on ${differing.node}, it does something else or is not among the given files`;
      return { ...check, asks: 'also', obstacle: { reason } };
    });
}

const formatCheckAndUnit = ({ kind, name, stop }: StoppedCheck): string => `${kind} ${name} ${stop.unit}`;
