// Keeps a hang of a managed service from costing more than it did with Keepalived.
//
// Pacemaker counts the interval of a monitor from the end of the last one, so each run that times out would delay the
// next. With its parameter `interval`, the agent repeats a failed script at Keepalived's pace instead. After a script
// without a weight has failed, Keepalived also moves the VIPs sooner than Pacemaker. A shorter monitor makes up for that.
import { groupByKey } from '../../collections/group-by-key.ts';
import type { VrrpScript } from '../../keepalived/node-configuration.ts';
import { getEffectiveTrackEntries, type ObjectCheck } from '../model/tracking.ts';
import type { RuleContext } from '../rule.ts';

/** `monitorMs` is set for the scripts of a group that needs a cloned service, unless the group follows a primary. */
export type PacedScript = VrrpScript & { readonly monitorMs?: number };

export function setPaceOfScripts({ checks, services }: RuleContext): ObjectCheck<PacedScript>[] {
  const groups = new Set(services.all.flatMap((one) => one.dependentGroups.map(({ group }) => group)));
  const effects = [...groups]
    .flatMap(({ source, following }) => (following ? [] : getEffectiveTrackEntries(source).watched))
    .filter(({ kind }) => kind === 'script');
  const effectsByName = groupByKey(effects, ({ name }) => name);
  return checks.scripts.map((check) => {
    const leadMs = effectsByName.get(check.name)?.some(({ weight }) => weight === 0) ? 1000 : 0;
    const variants = check.variants.map(({ definition, ...variant }) => {
      const monitorMs = Math.max(definition.intervalMs - leadMs, Math.min(definition.intervalMs, 500));
      return { ...variant, definition: { ...definition, monitorMs } };
    });
    return effectsByName.has(check.name) ? { ...check, variants } : check;
  });
}
