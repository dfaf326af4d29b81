import { type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import type { Service } from '../../companion/services.ts';
import { pacemakerFindings } from '../findings.ts';

/** The meta attributes with which Pacemaker does not start a resource, in all spellings that it accepts. */
const attributesThatPreventStart: ReadonlyMap<string, { readonly values: RegExp; readonly effect: string }> =
  new Map([
    [
      'is-managed',
      { values: /^(?:false|no|n|off|0)$/i, effect: 'does not start, restart or stop the service' },
    ],
    [
      'maintenance',
      { values: /^(?:true|yes|y|on|1)$/i, effect: 'does not start, monitor or stop the service' },
    ],
    ['target-role', { values: /^stopped$/i, effect: 'stops the service and keeps it stopped' }],
  ]);

/** Warns of each meta attribute in kp2pcm.yaml that keeps Pacemaker from starting a service. */
export function warnIfServiceIsNotStarted(service: Pick<Service, 'name' | 'meta'>): Diagnostic[] {
  return service.meta.flatMap(({ name, value, at }) => {
    const attribute = attributesThatPreventStart.get(name);
    if (typeof value !== 'string' || !attribute?.values.test(value)) return [];
    return report(pacemakerFindings.serviceNotStarted, {
      summary: `Pacemaker does not start ${service.name.value}, because it has ${name}=${value}`,
      detail:
        `With this meta attribute, Pacemaker ${attribute.effect}. After the migration, the service does not ` +
        'start at boot either. VIPs that need it can go down.',
      at,
      // An empty `meta` is an error.
      help: `remove ${service.meta.length > 1 ? name : 'meta'} from the service ${service.name.value}`,
    });
  });
}
