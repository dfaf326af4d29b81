import { type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import { groupedBy } from '../../../grammar/source/grouped.ts';
import { fatesOf, type RuleFate } from '../contribution.ts';
import { nodesInWords } from '../elements.ts';
import { pacemakerFindings } from '../findings.ts';
import { lineOf } from '../placement/taking-back.ts';
import type { Rule, RuleContext } from '../rule.ts';
import { type CalledService, scriptsOf } from './called-services.ts';
import { serviceInWords } from './placed-service.ts';
import { runService } from './service.ts';

const name = 'notified-service';

export const notifiedService: Rule = {
  name,
  sentence:
    'with --manage-services, notify scripts that only start a service with the addresses and stop it without them are replaced by the service, in the group after the addresses',
  apply(context) {
    const own = context.services.all.filter(({ found }) => found?.origin.rule === name);
    return [
      ...own.flatMap((placed) => runService(placed, context)),
      { diagnostics: context.options.manageServices ? stillStarting(context) : [] },
    ];
  },
};

/** The fate of a script that is replaced by a service of the cluster. */
function scriptFate({
  script: { event, from },
  call,
  service,
  group,
  stopsInBackup,
}: CalledService): RuleFate[] {
  const is = `${serviceInWords(service)} is the service that it`;
  const stopped = `${is} stopped: the cluster stops it when the addresses of ${group.id} leave the node.`;
  const started = `${is} started: the cluster starts it where the addresses of ${group.id} are, and restarts it when it fails.`;
  if (event !== 'master') return fatesOf([from], 'equivalent', stopped);
  if (stopsInBackup) return fatesOf([from], 'equivalent', started);
  const wayOut = service.found
    ? `remove ${call.unit} from the notify script and make it a service with \`clone: true\` in kp2pcm.yaml; or translate without \`--manage-services\`, and the script is run as before.`
    : `write \`clone: true\` for ${service.name.value} in kp2pcm.yaml, without follows, remove ${call.unit} from the notify scripts, and translate again.`;
  return fatesOf(
    [from],
    'approximate',
    `${started} In BACKUP the service continued to run; the cluster stops it there.`,
    `Nothing needs doing unless it should continue there. Then ${wayOut}`,
  );
}

/** The first script of each service that scripts still start, unless another message is about it. */
function stillStarting({ groups, services }: RuleContext): Diagnostic[] {
  const own = new Set(services.all.flatMap(({ units, found }) => (found ? [] : units)));
  const starting = groups.flatMap((group) =>
    scriptsOf(group).flatMap(({ script, call }) =>
      script.event === 'master' && call?.verb === 'start' ? [{ script, unit: call.unit, group }] : [],
    ),
  );
  return [...groupedBy(starting, ({ unit }) => unit)].flatMap(([unit, [{ script, group }]]) => {
    if (services.called.some((call) => call.script === script && (call.isLeft || call.isAgainst))) return [];
    const check = services.waitingFor(unit, group.id)?.name;
    const [detail, help] = own.has(unit)
      ? [
          `kp2pcm.yaml has ${unit} already, and a service is one resource.`,
          `the cluster runs this service: remove the script, and those that stop ${unit}`,
        ]
      : check === undefined
        ? [
            `Not every node has a script that only stops ${unit}, or other scripts manage it too.`,
            `let notify_backup stop ${unit} on every node, with nothing else in the command, in one instance only`,
          ]
        : [
            `${check} can forbid a node, and may depend on ${unit}. As a member of ${group.id}, ${unit} would start only after the addresses, which would wait for ${check}.`,
            `remove ${check} from ${group.source.name}, since the cluster would monitor ${unit}; or let it ask for one unit with systemctl is-active`,
          ];
    const { words, span: at } = script.from.directive;
    return report(pacemakerFindings.notifyStays, {
      summary: `${words[0].value} still starts ${unit}`,
      detail,
      at,
      help,
    });
  });
}

export const coveredScript: Rule = {
  name: 'covered-script',
  sentence:
    'a notify script that only starts or stops a service which the cluster runs with the same addresses is replaced by that service',
  apply({ services: { called }, cluster }) {
    const replaced = called.filter(({ isLeft }) => isLeft);
    const against = called.filter(({ isAgainst }) => isAgainst);
    // Nodes that share a file share the line.
    const lines = groupedBy(against, ({ script }) => lineOf(script.from.directive.span));
    return {
      fates: replaced.flatMap(scriptFate),
      diagnostics: [
        ...[...groupedBy(replaced, ({ service }) => service).values()].map(([first]) =>
          leftToService(first, nodesInWords(first.group.nodes, cluster)),
        ),
        ...[...lines.values()].map(([first]) => stillRun(first)),
      ],
    };
  },
};

function leftToService({ script, call, service: { name }, group }: CalledService, nodes: string): Diagnostic {
  return report(pacemakerFindings.serviceFollows, {
    summary: `the notify scripts of ${group.id} that start and stop ${call.unit} become the service ${name.value}`,
    detail: `The cluster runs it with the addresses of ${group.id}, so these scripts are no longer run. It is restarted after a failure, and a move waits until it has stopped; Keepalived only ran the scripts.`,
    at: script.from.directive.span,
    help: `disable ${call.unit} in systemd on ${nodes}, without stopping it on the node with the addresses`,
  });
}

function stillRun({ script, call, service: { name, place }, group }: CalledService): Diagnostic {
  const where =
    place.kind === 'clone' ? 'on every node' : `only where the addresses of ${place.instance.value} are`;
  return report(pacemakerFindings.scriptAgainstService, {
    summary: `a notify script of ${group.source.name} ${call.verb}s ${call.unit}, which the cluster runs as ${name.value}`,
    detail: `kp2pcm.yaml runs it ${where}. The script is still run, and the cluster treats what it does as a failure, or reverts it.`,
    at: script.from.directive.span,
    help: `remove the script from keepalived.conf, or ${name.value} from kp2pcm.yaml`,
  });
}
