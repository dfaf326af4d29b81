import { type Diagnostic, type Finding, report } from '../../../grammar/source/diagnostic.ts';
import { groupedBy } from '../../../grammar/source/grouped.ts';
import type { FailoverCluster } from '../../cluster/failover-cluster.ts';
import type { ActingScript, NodeConfiguration, NotifyScript } from '../../keepalived/node-configuration.ts';
import { scriptFileOf } from '../../keepalived/tracking/keepalived-calls.ts';
import { lineOf, type ManualStep } from '../../plan/plan.ts';
import {
  assignOutcome,
  type Contribution,
  formatNodeNames,
  placesOf,
  type RuleOutcome,
} from '../contribution.ts';
import { pacemakerFindings } from '../findings.ts';
import type { MovingGroup } from '../model/moving-group.ts';
import { type PlacedService, serviceInWords } from '../model/placed-service.ts';
import { type CalledService, scriptsOf } from '../model/settled-services.ts';
import type { Rule, RuleContext } from '../rule.ts';
import { runService } from './service.ts';
import { buildResources } from './service-resources.ts';
import { reportStorage } from './storage-messages.ts';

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

/** The outcome of a script that is replaced by a service of the cluster. */
function scriptOutcome({ script, call, service, group, stopsInBackup }: CalledService): RuleOutcome[] {
  const { event, from } = script;
  const is = `${serviceInWords(service)} is the service that it`;
  const stopped = `${is} stopped: the cluster stops it when the addresses of ${group.id} leave the node.`;
  const started = `${is} started: the cluster starts it where the addresses of ${group.id} are, and restarts it when it fails.`;
  if (event !== 'master') return assignOutcome([from], 'equivalent', stopped);
  if (stopsInBackup) return assignOutcome([from], 'equivalent', started);
  const wayOut = service.found
    ? `remove ${call.unit} from the notify script and make it a service with \`clone: true\` in kp2pcm.yaml; or translate without \`--manage-services\`, and the script is run as before.`
    : `write \`clone: true\` for ${service.name.value} in kp2pcm.yaml, without follows, remove ${call.unit} from the notify scripts, and translate again.`;
  return assignOutcome(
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
    'a notify script that only starts or stops a service, or mounts a disk, which the cluster runs with the same addresses is replaced by that service',
  apply(context) {
    const {
      services: { called },
      cluster,
    } = context;
    const replaced = called.filter(({ isLeft }) => isLeft);
    const against = called.filter(({ isAgainst }) => isAgainst);
    // Nodes that share a file share the line.
    const lines = groupedBy(against, ({ script }) => lineOf(script.from.directive.span));
    const starts = {
      outcomes: replaced.flatMap(scriptOutcome),
      diagnostics: [
        ...[...groupedBy(replaced, ({ service }) => service).values()].map(([first]) =>
          leftToService(first, formatNodeNames(first.group.nodes, cluster)),
        ),
        ...[...lines.values()].map(([first]) => stillRun(first)),
      ],
    };
    return [starts, reportStorage(context)];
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

export const serviceInScript: Rule = {
  name: 'service-in-script',
  sentence:
    'a notify script that may manage what a service of kp2pcm.yaml manages is run unchanged, with a warning',
  apply({ groups, services: { all, replaced } }) {
    const services = all.flatMap((service) => (service.found ? [] : [{ service, words: wordsOf(service) }]));
    const names = all.map(({ name }) => name.value);
    if (names.length === 0) return [];
    return groups.map((group): Contribution => {
      // Scripts that only start or stop a service are handled by other rules.
      const scripts = scriptsOf(group).flatMap(({ script, call }) =>
        call || replaced.has(script) ? [] : [script],
      );
      const named = scripts.flatMap((script) => {
        const written = script.argv.flatMap((word) => word.split(/[\s'"`;&|()<>=]+/));
        const own = new Set(written.map(plainWord));
        return services.flatMap(({ service, words }) => {
          const word = words.find((candidate) => own.has(candidate));
          return word === undefined ? [] : [{ script, word, service }];
        });
      });
      const inFiles = scripts.filter(({ argv }) => scriptFileOf(argv) !== undefined);
      const step: ManualStep = {
        title: `Remove ${names.join(', ')} from the notify scripts of ${group.source.name}`,
        instruction: `Check ${[...new Set(inFiles.map(({ argv }) => scriptFileOf(argv)))].join(', ')} on every node, and remove what starts, stops, mounts or unmounts anything of ${names.join(', ')}: the cluster does that, and the scripts are still run.`,
        when: 'before',
        from: placesOf(inFiles.map(({ from }) => from)),
      };
      return {
        manualSteps: inFiles.length > 0 ? [step] : [],
        diagnostics: [...groupedBy(named, ({ service }) => service).values()].map((found) =>
          managedTwice(group, found),
        ),
      };
    });
  },
};

interface Named {
  readonly script: NotifyScript;
  readonly word: string;
  readonly service: PlacedService;
}

function managedTwice({ source }: MovingGroup, [first, ...others]: readonly [Named, ...Named[]]): Diagnostic {
  const { name } = first.service;
  const { directive } = first.script.from;
  const inFile = others.filter(
    ({ script: { from } }) => from !== first.script.from && from.directive.span.file === directive.span.file,
  );
  return report(pacemakerFindings.serviceInScript, {
    summary: `a notify script of ${source.name} names ${first.word}, which the cluster manages as ${name.value}`,
    detail: 'The script is still run.',
    at: directive.span,
    notes: [
      ...inFile.map(({ script }) => ({ text: 'so does this one', at: script.from.directive.span })),
      { text: 'the service is here', at: name.at },
    ],
    help: `remove from the script what starts, stops, mounts or unmounts it, or remove ${name.value} from kp2pcm.yaml`,
  });
}

/** The names of a service, and its devices and directories. */
function wordsOf(service: PlacedService): string[] {
  const paths = buildResources(service, [], '')
    .primitives.flatMap(({ attributes }) => [attributes['device'], attributes['directory']])
    .flatMap((word) => (word?.startsWith('/') ? plainWord(word) : []));
  return [...service.units.map(plainWord), ...paths, ...paths.map(mountUnit)];
}

/** As systemd-escape --path writes it. */
function mountUnit(path: string): string {
  const escaped = path
    .slice(1)
    .replace(/[^\w/.:]/g, (sign) => `\\x${sign.charCodeAt(0).toString(16)}`)
    .replaceAll('/', '-');
  return `${escaped}.mount`;
}

function plainWord(word: string): string {
  return word.replace(/\.service$|(?<=.)\/+$/, '');
}

export const keepalivedInScript: Rule = {
  name: 'keepalived-in-script',
  sentence: 'a script that stops or starts Keepalived itself is run unchanged, with a warning',
  apply({ cluster, services: { gone } }) {
    const found = cluster.configurations.flatMap((configuration) =>
      (configuration.actingScripts ?? []).flatMap((script) => {
        const isReplaced = script.check !== undefined && gone.has(`script ${script.check}`);
        // The cluster does not run a replaced script. A failure of its service counts as a failed check.
        if (isReplaced && script.call?.verb !== 'stop') return [];
        const effective = isReplaced ? { ...script, call: { verb: 'stop' as const, fails: true } } : script;
        const said = whatItMeans(effective, configuration, cluster);
        return said ? [{ ...script, said }] : [];
      }),
    );
    // The nodes usually have the same script.
    const alike = groupedBy(found, ({ said, server, what }) => said.finding.code + (server ? '' : what));
    return [...alike.values()].map(tell);
  },
};

interface Meaning {
  readonly finding: Finding;
  /** After the name of the script. */
  readonly does: string;
  readonly effect: string;
  readonly help: string;
}

function tell(
  scripts: readonly [ActingScript & { said: Meaning }, ...(ActingScript & { said: Meaning })[]],
): Contribution {
  const [{ what, from, said }] = scripts;
  const { finding, does, effect, help } = said;
  const diagnostic: Diagnostic = report(finding, {
    summary: `${what} ${does}`,
    detail: effect,
    at: from.directive.span,
    notes: scripts.flatMap((script, index) => [
      ...(index > 0 ? [{ text: 'the same here', at: script.from.directive.span }] : []),
      ...(script.at ? [{ text: 'this command does it', at: script.at }] : []),
    ]),
    help,
  });
  // Plans name places in configurations only.
  const files = [...new Set(scripts.flatMap(({ at }) => at?.file ?? []))];
  const step: ManualStep = {
    title: `Change what ${what} does`,
    instruction: `It ${does}${files.length > 0 ? ` (${files.join(', ')})` : ''}. ${effect} ${help[0]?.toUpperCase()}${help.slice(1)}.`,
    when: 'before',
    from: placesOf(scripts.map((script) => script.from)),
  };
  return { diagnostics: [diagnostic], manualSteps: [step] };
}

/** What replaces the stop, and what then differs from it: a stopped Keepalived stays away. */
function instead(change: string, { configurations }: FailoverCluster): string {
  const preempts = configurations.some(({ instances }) =>
    instances.some((instance) => instance.preempts.value),
  );
  const tried = `${change}, without a weight, and try that with Keepalived first`;
  return preempts
    ? `${tried}. The addresses then return by themselves when the check succeeds again. ${staying}`
    : tried;
}

const staying =
  'If the service does not stand that, as a database after a failover, set nopreempt with state BACKUP on all nodes';

const starting: Meaning = {
  finding: pacemakerFindings.scriptStartsKeepalived,
  does: 'starts Keepalived',
  effect: 'After the migration it would run beside Pacemaker, and both would have the addresses.',
  help: 'remove the command from the script before the cutover: the preflight of migrate.sh stops at it',
};

const asking: Meaning = {
  finding: pacemakerFindings.scriptAsksForKeepalived,
  does: 'fails on every node as soon as Keepalived is stopped',
  effect: 'It asks whether Keepalived runs. With weight 0 no node can then have the addresses.',
  help: 'remove it before the migration: without Keepalived nobody ran it, so it never moved anything',
};

function whatItMeans(
  script: ActingScript,
  configuration: NodeConfiguration,
  cluster: FailoverCluster,
): Meaning | undefined {
  const { check, server, call } = script;
  if (call?.verb === 'start') return starting;
  if (call?.verb === 'ask') return asking;
  // A stop gives up all that the node has.
  const names = configuration.instances.map(({ name }) => name);
  if (names.length === 0) return undefined;
  const change = server
    ? `track the server of each node in a vrrp_script${checkLike(server)}`
    : check === undefined
      ? 'test the same in a vrrp_script that ends with exit 1'
      : 'let the script end with exit 1 instead';
  const stop = {
    finding: pacemakerFindings.scriptStopsKeepalived,
    does: 'stops Keepalived to give up the addresses',
    effect: `With Pacemaker a stop moves nothing: this failover of ${names.length > 3 ? 'all instances' : names.join(', ')} would be gone.`,
    help: instead(change, cluster),
  };
  if (call) return check === undefined ? stop : checkMeans(script, configuration, stop);
  if (!isOwnServer(script, configuration, cluster)) return undefined;
  return {
    ...stop,
    finding: pacemakerFindings.serverMayStopKeepalived,
    does: 'may stop Keepalived to give up the addresses',
    effect: `The only server is the node’s own, and its script is not among the given files. ${stop.effect}`,
  };
}

/** A check that fails as well moves the addresses in Pacemaker too, if its weight lets it. */
function checkMeans(
  { check, call }: ActingScript,
  { instances, syncGroups }: NodeConfiguration,
  lost: Meaning,
): Meaning | undefined {
  if (!call?.fails) return lost;
  const weights = [...instances, ...syncGroups].flatMap(({ trackScripts }) =>
    trackScripts.flatMap(({ name, weight }) => (name === check ? weight : [])),
  );
  const weight = weights.find((candidate) => candidate !== 0);
  if (weight !== undefined)
    return { ...lost, effect: `With Pacemaker only its failure counts, with weight ${weight}.` };
  // A node that is stopped stays away, and so do the addresses where no node takes them back.
  if (instances.every(({ preempts }) => !preempts.value)) return undefined;
  return {
    ...lost,
    effect: 'Pacemaker moves them because the check fails, and back when it succeeds again.',
    help: `${staying[0]?.toLowerCase()}${staying.slice(1)}`,
  };
}

/** The line for a vrrp_script, where it is known. */
function checkLike({ checkers }: NonNullable<ActingScript['server']>): string {
  const [check] = checkers;
  if (check?.kind !== 'TCP_CHECK' || !check.connection.address) return ' with the same check';
  const { address, port } = check.connection;
  return `: script "/usr/bin/bash -c ': </dev/tcp/${address.text}/${port}'"`;
}

/** Each node balances to itself alone: then a notify_down is there to hand over. */
function isOwnServer(
  { server }: ActingScript,
  configuration: NodeConfiguration,
  { configurations }: FailoverCluster,
): boolean {
  const service = configuration.virtualServers.find(({ realServers }) =>
    realServers.some((realServer) => realServer === server),
  );
  if (!service || service.realServers.length > 1) return false;
  const others = configurations.filter((other) => other !== configuration);
  return others.every(({ virtualServers }) =>
    virtualServers.every(
      ({ directive, realServers }) =>
        directive.path !== service.directive.path ||
        realServers.every(({ address }) => address.value !== server?.address.value),
    ),
  );
}
