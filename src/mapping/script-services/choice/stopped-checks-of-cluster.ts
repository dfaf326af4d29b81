import type { FailoverCluster } from '../../../cluster/failover-cluster.ts';
import type { StoppedCheck } from '../../../keepalived/node-configuration.ts';
import { isCheckForAnyOfServices, listServiceAliases } from '../../../keepalived/services/service-idioms.ts';

/**
 * Lists the checks of all nodes that test a service which a notify script stops. A check is replaced on all nodes or on
 * none. So it does not count as only a test of the service if another node runs something else under the same name.
 */
export function listStoppedChecksOfCluster({ configurations }: FailoverCluster): StoppedCheck[] {
  const nodes = configurations.map(({ node, scripts, trackProcesses, stoppedChecks = [] }) => ({
    node,
    definitions: {
      script: new Map(scripts.map((script) => [script.name, script])),
      process: new Map(trackProcesses.map((tracked) => [tracked.name, tracked])),
    },
    recognised: new Set(stoppedChecks.filter(({ asks }) => asks !== 'perhaps').map(formatCheckAndUnit)),
  }));
  return configurations
    .flatMap(({ stoppedChecks = [] }) => stoppedChecks)
    .map((check): StoppedCheck => {
      if (check.asks !== 'only') return check;
      const { unit } = check.stop;
      for (const { node, definitions, recognised } of nodes) {
        const definition = definitions[check.kind].get(check.name);
        if (!definition || recognised.has(formatCheckAndUnit(check))) continue;
        if (isCheckForAnyOfServices(definition, listServiceAliases(unit))) continue;
        const reason = `on ${node}, its file is not among the given files, or is not known to test only ${unit}`;
        return { ...check, asks: 'also', obstacle: { reason, at: definition.directive.directive.span } };
      }
      return check;
    });
}

const formatCheckAndUnit = ({ kind, name, stop }: StoppedCheck): string => `${kind} ${name} ${stop.unit}`;
