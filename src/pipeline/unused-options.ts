import { type Diagnostic, report } from '../../grammar/source/diagnostic.ts';
import { unusedInputFindings } from '../diagnostics/unused-input-findings.ts';
import { getResourceLookupTables } from '../plan/contents.ts';
import type { Plan } from '../plan/plan.ts';
import type { TranslateOptions } from '../plan/translate-options.ts';
import { quoteText } from '../shell/quote-text.ts';

/** Warns about each node of `--bystander` that is not in the cluster, or that can hold VIPs nevertheless. */
export function warnOfIgnoredBystanders(
  { nodes, instances }: Plan,
  bystanders: readonly string[],
): Diagnostic[] {
  const givenNodes = nodes.filter(({ file }) => file !== undefined).map(({ name }) => name);
  return [...new Set(bystanders)].flatMap((name) => {
    if (!givenNodes.includes(name))
      return report(unusedInputFindings.bystanderIgnored, {
        summary: `--bystander names '${name}', but no file is given for that node`,
        detail: `The option does not add a node. The files are for ${givenNodes.join(', ')}.`,
        help: `correct the name, or add ${quoteText(`${name}=FILE`)}; the file may be empty`,
      });
    const heldInstances = instances
      .filter((instance) => instance.nodes.some(({ node }) => node === name))
      .flatMap((instance) => instance.instances);
    if (heldInstances.length === 0) return [];
    return report(unusedInputFindings.bystanderIgnored, {
      summary: `--bystander names '${name}', but its file has a vrrp_instance`,
      detail: `As with Keepalived, ${name} can hold the VIPs of ${heldInstances.join(', ')}.`,
      help: `if ${name} should never hold a VIP, remove the instances from its file`,
    });
  });
}

/** The rules that create a resource only with `--manage-services`. */
const managedServiceRules: readonly string[] = ['managed-service', 'notified-service'];

/** Reports each option that applies to nothing in this configuration. */
export function reportOptionsWithoutEffect(plan: Plan, options: TranslateOptions): Diagnostic[] {
  const { primitives } = getResourceLookupTables(plan);
  const replacesScript = primitives.some(({ origin }) => managedServiceRules.includes(origin.rule));
  const candidates = [
    {
      option: '--manage-services',
      isUnused: options.manageServices && !replacesScript && !plan.heldBackChecks?.length,
      detail: 'The option replaces no check and no notify script of this configuration.',
      help: 'to let the cluster run a service, describe it in kp2pcm.yaml; kp2pcm init writes a draft',
    },
    {
      option: '--lvs ldirectord',
      isUnused: options.lvs === 'ldirectord' && !plan.balancers?.length,
      detail: 'The configuration has no virtual_server that Keepalived uses.',
    },
    {
      option: '--vmac macvlan',
      isUnused: options.vmac === 'macvlan' && !primitives.some(({ agent }) => agent === 'ocf:kp2pcm:vmac'),
      detail: 'No instance has a virtual MAC address (use_vmac) that the cluster can keep.',
    },
  ];
  return candidates.flatMap(({ option, isUnused, detail, help = 'leave out the option' }) =>
    isUnused
      ? report(unusedInputFindings.optionWithoutEffect, { summary: `${option} has no effect`, detail, help })
      : [],
  );
}
