import { type Diagnostic, type Reported, report } from '../../grammar/source/diagnostic.ts';
import { spanOfPlace } from '../mapping/contribution.ts';
import { pacemakerFindings } from '../mapping/findings.ts';
import { contentsOf } from '../plan/contents.ts';
import type { Plan, Primitive } from '../plan/plan.ts';
import { isXmlText } from '../quote-xml.ts';
import { visibleLine } from '../shell/quote-text.ts';
import type { PcsDialect, TargetName } from '../translation.ts';
import { ansibleVariables } from './ansible.ts';
import { cibXml } from './cib.ts';
import { isLiteral } from './command-words.ts';
import { layOutCommands } from './commands.ts';
import { crmshConfiguration, isCrmshText } from './crmsh.ts';
import { installFilesScript } from './install-files.ts';
import { renderTemplate } from './render.ts';
import { nodeVariables, viewOf } from './script-page.ts';
import { insertSecretVariables, listSecretVariables } from './secret-variables.ts';
import { targetHead } from './target-head.ts';
import { explainToken } from './target-token.ts';

const how = [
  'Paste it as root on one node of a cluster that exists, or run it there with bash -e. To configure the cluster while Keepalived still has the addresses, run pcs property set maintenance-mode=true first.',
  'The command pcs property set changes settings of the whole cluster, fencing among them: leave it out if the cluster runs anything else.',
];

/** configure.sh: the plan's own commands of pcs, and nothing else. Secrets are read from where they are. */
function configureScript(plan: Plan, pcs: PcsDialect = 'portable'): string {
  const commands = layOutCommands(plan, pcs)
    .filter(({ step }) => step === 'configure')
    .map((command) => ({ ...command, words: insertSecretVariables(plan, command.words) }));
  return renderTemplate('configure.sh', {
    // Secrets need no instruction here.
    head: targetHead(
      { ...plan, secrets: [] },
      [...how, explainToken(plan)],
      'Set the variables below to what uname -n says on each node.',
    ),
    variables: nodeVariables(plan),
    secrets: listSecretVariables(plan),
    literal: isLiteral(commands.flatMap(({ words }) => words)),
    planCommands: viewOf(commands),
  });
}

const writers: Readonly<Record<TargetName, (plan: Plan, pcs?: PcsDialect) => string>> = {
  'configure.sh': configureScript,
  'cib.xml': cibXml,
  'configure.crm': crmshConfiguration,
  'ha_cluster.yml': ansibleVariables,
  'install-files.sh': installFilesScript,
};

/**
 * The plan in another form than its scripts, for people and programs that have a cluster already. `pcs` is the syntax of commands. The text is absent if the form cannot hold a value of the plan
 * unchanged; what Ansible's role is given ends as XML too.
 */
export function emitTarget(plan: Plan, name: TargetName, pcs?: PcsDialect): Reported<string | undefined> {
  const write = writers[name];
  // It holds no parameters of resources.
  if (name === 'install-files.sh') return { value: write(plan), diagnostics: [] };
  const holds = name === 'configure.crm' ? isCrmshText : isXmlText;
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
