import type { ServiceCheck } from '../../../plan/advice.ts';
import type { RuleContext } from '../../rule.ts';

/** Lists the checks of the managed services, so that the report can compare the cluster with them. */
export function listChecksOfServices({ services }: RuleContext): ServiceCheck[] {
  const checks = [
    ...services.serviceChecks.filter(({ role }) => role !== 'distant'),
    ...services.clonesBesideChecks.flatMap(({ check, service }) =>
      check.tracked.map((tracked) => ({ ...check, ...tracked, service })),
    ),
  ];
  return checks.map(({ group, effects, check: { variants }, inScript, service }) => {
    const stoppedKeepalived = inScript.some(({ stopsKeepalived }) => stopsKeepalived);
    const pauseMs = Math.max(0, ...inScript.map(({ pauseMs = 0 }) => pauseMs));
    // The kernel tells Keepalived about a tracked process at once. A script that stops Keepalived needs no second run.
    const pollMs = variants.map(({ definition }) =>
      'intervalMs' in definition ? definition.intervalMs * (stoppedKeepalived ? 1 : definition.fall) : 0,
    );
    return {
      group: group.id,
      service: service.name.value,
      detectionMs: Math.max(...pollMs) + pauseMs,
      weight: stoppedKeepalived ? 0 : Math.abs(effects[0]?.weight ?? 0),
    };
  });
}
