// With --manage-services, the resource and the attribute of a ping check have a suffix. Running clusters have these names,
// and their plan IDs depend on them.

import { attributePrefixes, type ElementIds } from '../../../plan/element-ids.ts';
import type { Checks } from '../../model/tracking.ts';
import type { AnalysedCheck } from './check-targets.ts';

const suffix = 'script';

export function renamePingChecks(
  checks: Checks,
  analysed: readonly AnalysedCheck[],
  ids: ElementIds,
): Checks {
  const names = new Set(analysed.flatMap(({ name, idiom }) => (idiom?.kind === 'ping' ? name : [])));
  const scripts = checks.scripts.map((check) => {
    if (!names.has(check.name)) return check;
    const attribute = ids.reserveUniqueNodeAttributeName(attributePrefixes.script, `${check.name}_${suffix}`);
    const variants = check.variants.map((variant) => ({
      ...variant,
      attribute,
      id: ids.reserveId(`${variant.id}-${suffix}`),
    }));
    return { ...check, variants };
  });
  return { ...checks, scripts };
}
