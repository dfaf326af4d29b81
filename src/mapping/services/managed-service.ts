import { type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import { groupedBy } from '../../../grammar/source/grouped.ts';
import { pacemakerFindings } from '../findings.ts';
import type { Rule, RuleContext } from '../rule.ts';
import { scriptFilesOf } from './called-services.ts';
import { colocationsWith, runService } from './service.ts';

const name = 'managed-service';

export const managedService: Rule = {
  name,
  sentence:
    'with --manage-services, a check that only asks whether a service runs becomes a clone of the service; its weight becomes a colocation',
  apply(context) {
    const { all, staying } = context.services;
    const own = all.filter(({ found }) => found?.origin.rule === name);
    const needing = groupedBy(own.flatMap(colocationsWith), ({ colocations }) => colocations[0]?.resource);
    return [
      ...own.flatMap((placed) => runService(placed, context)),
      ...context.groups.flatMap(({ id }) => needing.get(id) ?? []),
      { diagnostics: staying.map(leftAlone) },
    ];
  },
};

function leftAlone({
  name: check,
  unit,
  why,
  tracked,
  definitions,
}: RuleContext['services']['staying'][number]): Diagnostic {
  const hiding = tracked.map(({ group }) => ({ own: group.source.name, files: scriptFilesOf(group) }));
  const [told] = why === 'told' ? hiding.filter(({ files }) => files.length > 0) : [];
  const { detail, help } = {
    taken: {
      detail: `${unit} is in the plan already, for a notify script or from kp2pcm.yaml, and a service is one resource.`,
      help: 'a failure of the resource has its own effect: remove the check if it asks for nothing more',
    },
    told: {
      detail:
        'A group that tracks it has notify scripts or a FIFO. They are notified of FAULT and of changed priorities by the check’s attribute, which a service does not have.',
      help: `nothing needs doing; if these notifications are not needed, remove the notify scripts and the FIFO, and ${unit} becomes a service`,
    },
    stopped: {
      detail: `A notify script of another instance stops ${unit}, which the cluster would treat as a failure.`,
      help: `nothing needs doing; if no notify script starts and stops ${unit}, it becomes a service`,
    },
    weights: {
      detail:
        'A colocation has one score for all nodes, and no reverse; and only one check can become the service.',
      help: 'track it with one weight, without reverse, in every node’s configuration',
    },
  }[why];
  return report(pacemakerFindings.serviceStaysCheck, {
    summary: `${check} stays a check of ${unit}`,
    at: definitions[0]?.directive.span,
    detail,
    help: told
      ? `check whether ${told.files.join(' and ')} start and stop ${unit}. If they do, make it a service in kp2pcm.yaml with follows: ${told.own}, and remove it from them; if it runs on every node, with clone: true and needed-by: ${told.own}`
      : help,
  });
}
