import { type Diagnostic, type Reported, report } from '../../grammar/source/diagnostic.ts';
import { spanOfPlace } from '../mapping/contribution.ts';
import { pacemakerFindings } from '../mapping/findings.ts';
import { contentsOf } from '../plan/contents.ts';
import type { Plan, Primitive } from '../plan/plan.ts';
import { visibleLine } from '../shell/visible-text.ts';
import type { PcsDialect, TargetName } from '../translation.ts';
import { ansibleVariables } from './ansible.ts';
import { cibXml } from './cib.ts';
import { configureScript } from './configure-script.ts';
import { crmshConfiguration, isCrmshText } from './crmsh.ts';
import { isXmlText } from './xml-text.ts';

const targets: Readonly<
  Record<
    TargetName,
    readonly [write: (plan: Plan, pcs?: PcsDialect) => string, holds: (text: string) => boolean]
  >
> = {
  'configure.sh': [configureScript, isXmlText],
  'cib.xml': [cibXml, isXmlText],
  'configure.crm': [crmshConfiguration, isCrmshText],
  'ha_cluster.yml': [ansibleVariables, isXmlText],
};

/**
 * The plan in another form than its scripts, for people and programs that have a cluster already. `pcs` is the syntax of commands. The text is absent if the form cannot hold a value of the plan
 * unchanged; what Ansible's role is given ends as XML too.
 */
export function emitTarget(plan: Plan, name: TargetName, pcs?: PcsDialect): Reported<string | undefined> {
  const [write, holds] = targets[name];
  const { primitives } = contentsOf(plan);
  const refused = primitives.flatMap(({ id, attributes, attributesOnNodes = [], origin }) =>
    [{ attributes }, ...attributesOnNodes]
      .flatMap((own) => Object.entries(own.attributes))
      .filter(([, value]) => !holds(value))
      .map(([attribute]) =>
        report(pacemakerFindings.targetCannotHold, {
          summary: `${name} cannot hold ${attribute} of ${visibleLine(id)}`,
          detail: 'Its value has characters that would arrive as others, or not at all.',
          at: spanOfPlace(origin.from[0]),
          help: `${name === 'configure.crm' ? 'use --emit cib, or ' : ''}put the command into a script of its own`,
        }),
      ),
  );
  const lost = name === 'ha_cluster.yml' ? primitives.flatMap(nodeAttributesLost) : [];
  return { value: refused.length === 0 ? write(plan, pcs) : undefined, diagnostics: [...refused, ...lost] };
}

/** The role has one set of parameters for a resource. */
function nodeAttributesLost({ id, agent, attributesOnNodes: [first] = [], origin }: Primitive): Diagnostic[] {
  if (!first) return [];
  const isAddress = agent === 'ocf:heartbeat:IPaddr2';
  const without = isAddress
    ? 'Without nic IPaddr2 takes the interface with a matching route.'
    : `Without it ${agent} does not start.`;
  return [
    report(pacemakerFindings.roleHasOneValue, {
      summary: `ha_cluster.yml leaves out ${Object.keys(first.attributes).join(', ')} of ${id}`,
      detail: `It differs from node to node, which the role cannot say. ${without}`,
      at: spanOfPlace(origin.from[0]),
      help: `${isAddress ? 'see that each node has a route to the address on the right interface, or ' : ''}use --emit cib`,
    }),
  ];
}
