import { type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import { groupedBy } from '../../../grammar/source/grouped.ts';
import type { NotifyScript } from '../../keepalived/node-configuration.ts';
import { nodesInWords, primitive } from '../elements.ts';
import { pacemakerFindings } from '../findings.ts';
import { lineOf } from '../placement/taking-back.ts';
import {
  type Contribution,
  fatesOf,
  originOf,
  placesOf,
  type Rule,
  type RuleContext,
  type RuleFate,
} from '../rule.ts';
import { type CalledService, type NotifiedService, scriptsOf } from './called-services.ts';
import { withChecks } from './service.ts';
import { notAtBoot, unitsOfService } from './unit-names.ts';

const name = 'notified-service';

export const notifiedService: Rule = {
  name,
  sentence:
    'with --manage-services, notify scripts that only start a service with the addresses and stop it without them are replaced by the service, in the group after the addresses',
  apply(context) {
    return [
      ...context.services.notified.map((service) => build(service, context)),
      { diagnostics: context.options.manageServices ? stillStarting(context) : [] },
    ];
  },
};

/** The fate of a script that is replaced by a service of the cluster. */
function scriptFate(
  { event, from }: NotifyScript,
  stopsInBackup: boolean,
  { stopped, started, wayOut }: Readonly<Record<'stopped' | 'started' | 'wayOut', string>>,
): RuleFate[] {
  if (event !== 'master') return fatesOf([from], 'equivalent', stopped);
  if (stopsInBackup) return fatesOf([from], 'equivalent', started);
  return fatesOf(
    [from],
    'approximate',
    `${started} In BACKUP the service continued to run; the cluster stops it there.`,
    `Nothing needs doing unless it should continue there. Then ${wayOut}`,
  );
}

function build(
  { id, unit, group, scripts, stopsInBackup, service }: NotifiedService,
  context: RuleContext,
): Contribution {
  const { groups, cluster } = context;
  const nodes = nodesInWords(groups.find((candidate) => candidate.id === group)?.nodes ?? [], cluster);
  const lines = scripts.map(({ from }) => from);
  const why = `runs ${unit} where the addresses of ${group} are, as its notify scripts did`;
  const differs = stopsInBackup
    ? ''
    : ' In BACKUP the scripts let it continue; the cluster stops it on a node without the addresses.';
  return {
    resources: [
      withChecks(
        primitive({
          id,
          agent: `systemd:${unit}`,
          // The cluster handles a failed start or monitor: that is what it is asked for. A stop that fails would otherwise
          // block the addresses, or fence the node, where Keepalived released them. systemd itself gives a unit 90 s
          // (DefaultTimeoutStartSec and DefaultTimeoutStopSec, systemd-system.conf(5)); an operation may not end before.
          operations: [
            { name: 'monitor', options: { interval: '10s', timeout: '20s' } },
            { name: 'start', options: { timeout: '100s' } },
            { name: 'stop', options: { timeout: '100s', 'on-fail': 'ignore' } },
          ],
          origin: originOf(name, 'equivalent', why, lines),
        }),
        service,
        context,
      ),
    ],
    groupMembers: [{ group, place: 'after addresses', members: [id] }],
    manualSteps: [
      {
        title: `Leave ${unit} to the cluster`,
        // Twice active, it would be stopped on both nodes and started on one: `multiple-active` of Pacemaker is stop_start.
        instruction: `Verify with \`systemctl is-active ${unit}\` that it runs only on the node that has the addresses, stop it on all others, and ${notAtBoot(unit, nodes)}: Pacemaker takes over the running service, and systemd must not start it too. If it runs on two nodes, it is restarted when maintenance mode ends. Anything else that restarts it (timers, Restart= in the unit, updates) conflicts with the cluster.`,
        when: 'before',
        from: placesOf(lines),
      },
    ],
    fates: scripts.flatMap((script) =>
      scriptFate(script, stopsInBackup, {
        stopped: `The cluster stops ${id} before the addresses of ${group} leave.`,
        started: `${id} is the service that it started: the cluster starts it after the addresses of ${group}, and restarts it when it fails; after three failures ${group} moves. Keepalived did not monitor it.`,
        wayOut: `remove ${unit} from the notify script and make it a service with \`clone: true\` in kp2pcm.yaml; or translate without \`--manage-services\`, and the script is run as before.`,
      }),
    ),
    diagnostics: [
      report(pacemakerFindings.serviceFollows, {
        summary: `the notify scripts of ${group} become the service ${unit}`,
        detail: `Pacemaker runs systemd:${unit} in the group, after the addresses. It is restarted after a failure, the group moves after three, and a move waits until it has stopped; Keepalived only ran the scripts.${differs}`,
        at: scripts[0]?.from.directive.span,
        help: `disable ${unit} in systemd on ${nodes}, without stopping it`,
      }),
    ],
  };
}

/** The first script of each service that scripts still start, unless another message is about it. */
function stillStarting({ groups, services, options }: RuleContext): Diagnostic[] {
  const own = new Set(options.companion?.services.flatMap(unitsOfService));
  const starting = groups.flatMap((group) =>
    scriptsOf(group).flatMap(({ script, call }) =>
      script.event === 'master' && call?.verb === 'start' ? [{ script, unit: call.unit, group }] : [],
    ),
  );
  return [...groupedBy(starting, ({ unit }) => unit)].flatMap(([unit, [{ script, group }]]) => {
    if (services.notified.some((service) => service.unit === unit)) return [];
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
    'a notify script that only starts or stops a service which kp2pcm.yaml runs with the same addresses is replaced by that service',
  apply({ services: { called }, cluster }) {
    const replaced = called.filter(({ isLeft }) => isLeft);
    const against = called.filter(({ isAgainst }) => isAgainst);
    // Nodes that share a file share the line.
    const lines = groupedBy(against, ({ script }) => lineOf(script.from.directive.span));
    return {
      fates: replaced.flatMap(({ script, call, service: { name }, group, stopsInBackup }) =>
        scriptFate(script, stopsInBackup, {
          stopped: `${name.value} of kp2pcm.yaml is the service that it stopped: the cluster stops it when the addresses of ${group.id} leave the node.`,
          started: `${name.value} of kp2pcm.yaml is the service that it started: the cluster starts it where the addresses of ${group.id} are, and restarts it when it fails.`,
          wayOut: `write \`clone: true\` for ${name.value} in kp2pcm.yaml, without follows, remove ${call.unit} from the notify scripts, and translate again.`,
        }),
      ),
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
    detail: `kp2pcm.yaml runs it with the addresses of ${group.id}, so these scripts are no longer run. It is restarted after a failure, and a move waits until it has stopped; Keepalived only ran the scripts.`,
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
