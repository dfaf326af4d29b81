// A stored plan may run a check script whose service kp2pcm did not recognise. With the same files and options, today's rules
// would hand such a service to Pacemaker. An output directory of those releases keeps its resources instead.

import { ElementIds } from '../../../plan/element-ids.ts';
import type { Plan } from '../../../plan/plan.ts';
import type { TranslateOptions } from '../../../plan/translate-options.ts';
import type { Checks } from '../../model/tracking.ts';
import type { ServiceDecisionInput } from './check-targets.ts';
import { replaceScriptsWithClusterServices } from './choose-services.ts';

/** Adds to the input of the decisions about services what the earlier plan forbids them to change. */
export function considerEarlierPlan(
  checks: Checks,
  given: ServiceDecisionInput,
  options: TranslateOptions,
): ServiceDecisionInput {
  const keepsEarlierServices = options.earlierPlan !== undefined && !options.upgradeServices;
  const input = {
    ...given,
    earlierAgents: listAgentsOfEarlierPlan(options.earlierPlan),
    keepsEarlierServices,
  };
  return { ...input, heldBackChecks: findHeldBackChecks(checks, input, options) };
}

/** A stored plan may have been edited or damaged. */
function listAgentsOfEarlierPlan(earlierPlan: Plan | undefined): string[] {
  return (earlierPlan?.resources ?? []).flatMap((resource) =>
    resource.kind === 'primitive' && typeof resource.agent === 'string' ? resource.agent : [],
  );
}

/** Returns the names of the check scripts that must be translated as the earlier release did. */
function findHeldBackChecks(
  checks: Checks,
  input: ServiceDecisionInput,
  { earlierPlan, manageServices, upgradeServices }: TranslateOptions,
): Set<string> {
  if (!earlierPlan || upgradeServices) return new Set();
  const { heldBackChecks: earlier = [], holdsBackAllChecks } = earlierPlan;
  if (!holdsBackAllChecks && earlier.length === 0) return new Set();
  const decide = (heldBackChecks: ReadonlySet<string>) =>
    replaceScriptsWithClusterServices(
      checks,
      { ...input, heldBackChecks },
      manageServices ? new ElementIds() : undefined,
    ).services;
  const current = decide(new Set());
  const earlierIds = new Set(earlierPlan.resources.map(({ id }) => id));
  // A service that the user has just added to kp2pcm.yaml is a request to replace its check.
  const requested = current.serviceChecks.flatMap(({ name, service }) =>
    service.found || earlierIds.has(service.name.value) || service.what.kind !== 'agent' ? [] : name,
  );
  const held = new Set(
    current.analysedChecks.flatMap(({ name, inScript }) => {
      const wasHeld = holdsBackAllChecks || earlier.includes(name);
      return wasHeld && inScript.some(({ role }) => role !== 'kept') && !requested.includes(name) ? name : [];
    }),
  );
  const summarise = ({ all, serviceChecks }: typeof current): string =>
    JSON.stringify([
      all.map(({ units }) => units),
      serviceChecks.map(({ name, group, role }) => [name, group.id, role]),
    ]);
  return held.size > 0 && summarise(decide(held)) !== summarise(current) ? held : new Set();
}
