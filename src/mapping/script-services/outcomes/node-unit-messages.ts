// This file has the messages about units that the node itself needs, such as sshd.
import { type Diagnostic, report } from '../../../../grammar/source/diagnostic.ts';
import { groupByKey } from '../../../collections/group-by-key.ts';
import { isUnitOfNode } from '../../../keepalived/services/node-units.ts';
import { getSystemdUnitFromAgentName, type PlacedService } from '../../model/placed-service.ts';
import type { RuleContext } from '../../rule.ts';
import { listNotifyScripts } from '../choice/members-from-notify-scripts.ts';
import { scriptFindings } from './script-findings.ts';

export function reportUnitsOfNode(context: RuleContext): Diagnostic[] {
  return [
    ...context.services.all.flatMap((service) => warnOfManagedUnit(service, context)),
    ...(context.options.manageServices ? reportUnitsLeftToSystemd(context) : []),
  ];
}

function warnOfManagedUnit({ what, name, found }: PlacedService, { options }: RuleContext): Diagnostic[] {
  const unit = what.kind === 'agent' ? getSystemdUnitFromAgentName(what.agent.value) : undefined;
  if (unit === undefined || !isUnitOfNode(unit)) return [];
  const isDeclared = !found || options.companion?.checks?.some(({ service }) => service === unit);
  return [
    report(scriptFindings.unitOfNodeIsManaged, {
      summary: `the cluster runs ${unit}, which the node itself needs`,
      detail: `Pacemaker stops ${unit} on a node that is in standby or leaves the cluster, and systemd no longer starts it at boot.`,
      at: name.at,
      help:
        `${isDeclared ? 'remove its entry from kp2pcm.yaml, and ' : ''}write the output directory once with --unset manage-services. ` +
        `In a running cluster, removing the resource can stop ${unit}. Use a console, and then run systemctl enable --now ${unit} on every node`,
    }),
  ];
}

function reportUnitsLeftToSystemd({ groups, services }: RuleContext): Diagnostic[] {
  const managed = new Set(services.all.flatMap(({ units }) => units));
  const tested = services.analysedChecks.flatMap(({ idiom, inScript, definitions: [from] }) =>
    (idiom?.kind === 'service' ? [idiom] : inScript).map(({ unit }) => ({ unit, from })),
  );
  const started = groups
    .flatMap(listNotifyScripts)
    .flatMap(({ call, script: { from } }) => (call?.verb === 'start' ? { unit: call.unit, from } : []));
  const uses = [...tested, ...started].filter(({ unit }) => isUnitOfNode(unit) && !managed.has(unit));
  return [...groupByKey(uses, ({ unit }) => unit)].map(([unit, [{ from }]]) =>
    report(scriptFindings.unitOfNodeStays, {
      summary: `${unit} does not become a resource, because the node itself needs it`,
      detail: `Pacemaker would stop ${unit} on a node in standby.`,
      at: from?.directive.span,
    }),
  );
}
