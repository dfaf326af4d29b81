import { type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import type { Service } from '../../companion/service-shape.ts';
import { unitsOfAgent } from '../../keepalived/services/server-names.ts';
import type { PlanBody } from '../../plan/plan.ts';
import { spanOfPlace } from '../contribution.ts';
import { pacemakerFindings } from '../findings.ts';

export function unitsOfService({ what }: Service): string[] {
  if (what.kind === 'filesystem') return [];
  const names = { nfs: 'nfsserver', ganesha: 'nfs-ganesha', nginx: 'nginx' };
  return unitsOfAgent(what.kind === 'agent' ? what.agent.value : names[what.kind]);
}

/** The unit of a systemd agent; each instance of a template is a separate unit. */
export function systemdUnit(agent: string): string | undefined {
  return /^(?:systemd|service):(.+?)(?:\.service)?$/.exec(agent)?.[1];
}

/** How to disable the start at boot of a unit that the cluster runs, without stopping it now. */
export function notAtBoot(unit: string, nodes: string): string {
  const [, version, cluster] = /^postgresql@([\d.]+)-(.+?)(?:\.service)?$/.exec(unit) ?? [];
  return version === undefined
    ? `run \`systemctl disable ${unit}\` on ${nodes}, without --now`
    : // A generator enables it again at each boot.
      `write \`manual\` instead of \`auto\` into \`/etc/postgresql/${version}/${cluster}/start.conf\` on ${nodes}`;
}

/**
 * Units of Debian and Ubuntu that run /bin/true and always stay active, each with an instance of the template that
 * does the work. Other distributions have a service of the same name.
 */
const wrappers: ReadonlyMap<string, string> = new Map([
  ['postgresql', 'postgresql@15-main'],
  ['postfix', 'postfix@-'],
  ['openvpn', 'openvpn@NAME'],
]);

/** Services of the plan whose failure Pacemaker may not notice. */
export function unitsWithoutProcess({ resources }: Pick<PlanBody, 'resources'>): Diagnostic[] {
  return resources.flatMap((resource) => {
    const agent = resource.kind === 'primitive' ? resource.agent : '';
    const [, unit = ''] = /^systemd:(.+?)(?:\.service)?$/.exec(agent) ?? [];
    const instance = wrappers.get(unit);
    if (instance === undefined) return [];
    return report(pacemakerFindings.unitWithoutProcess, {
      summary: `on Debian and Ubuntu the unit ${unit} never fails`,
      detail: `Its unit runs /bin/true; the service is an instance like ${instance}. Pacemaker would not notice that it has ended.`,
      at: spanOfPlace(resource.origin.from[0]),
      help: `use the running instance (systemctl list-units '${unit}@*') in the check, as in systemctl is-active ${instance}, or as the agent in kp2pcm.yaml`,
    });
  });
}
