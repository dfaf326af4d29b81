// A check of a managed service still decides where the VIPs run. Where its script cannot do that any more, a test of the
// unit does.

import type { VrrpScript } from '../../../keepalived/node-configuration.ts';
import { attributePrefixes, type ElementIds } from '../../../plan/element-ids.ts';
import type { PlacedService } from '../../model/placed-service.ts';
import type { ObjectCheck } from '../../model/tracking.ts';
import type { AnalysedCheck, ServiceOfScript } from './check-targets.ts';

export interface UnitTest extends ObjectCheck<VrrpScript> {
  readonly kind: 'script';
  readonly unit: string;
  /** True if the script still runs too, because it tests more. */
  readonly isBesideScript: boolean;
}

interface CloneBesideCheck {
  readonly check: AnalysedCheck;
  readonly tested: ServiceOfScript;
  readonly service: PlacedService;
}

export function listUnitTests(
  clones: ReadonlyMap<AnalysedCheck, { readonly service: PlacedService }>,
  clonesBesideChecks: readonly CloneBesideCheck[],
  ids: ElementIds,
): UnitTest[] {
  return [
    ...[...clones].flatMap(([check, { service }]) => replaceScriptWithUnitTest(check, service)),
    ...clonesBesideChecks.flatMap((clone) => addUnitTestBesideScript(clone, ids)),
  ];
}

/** Replaces a script that would work against the cluster, or that kp2pcm.yaml declares to be a test of the unit. */
function replaceScriptWithUnitTest(check: AnalysedCheck, service: PlacedService): UnitTest[] {
  const { controlsService = false, stopsKeepalived = false } = check.inScript[0] ?? {};
  return check.isDeclared || controlsService || stopsKeepalived
    ? [buildUnitTest(check, service, stopsKeepalived)]
    : [];
}

/** A script that still runs can no longer give up the VIPs by stopping Keepalived, so a further check does that. */
function addUnitTestBesideScript({ check, tested, service }: CloneBesideCheck, ids: ElementIds): UnitTest[] {
  if (!tested.stopsKeepalived) return [];
  const test = buildUnitTest(check, service, true);
  const attribute = ids.reserveUniqueNodeAttributeName(attributePrefixes.script, `${check.name}_unit`);
  const variants = test.variants.map((variant) => ({
    ...variant,
    attribute,
    id: ids.reserveId(`${variant.id}-unit`),
  }));
  return [{ ...test, variants, isBesideScript: true }];
}

/** @param givesUpVips True if the script stopped Keepalived, which took effect whatever its weight and its `fall`. */
function buildUnitTest(
  { check }: AnalysedCheck,
  { units: [unit = ''] }: PlacedService,
  givesUpVips: boolean,
): UnitTest {
  // Any other user than root would need D-Bus.
  const test = {
    argv: ['/bin/systemctl', 'is-active', unit],
    user: { user: 'root' },
    ...(givesUpVips && { fall: 1 }),
  };
  const variants = check.variants.flatMap(({ definition, ...variant }) =>
    'intervalMs' in definition ? { ...variant, definition: { ...definition, ...test } } : [],
  );
  return { ...check, kind: 'script', variants, unit, givesUpVips, isBesideScript: false };
}
