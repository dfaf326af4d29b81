import {
  type Diagnostic,
  type Finding,
  report,
  type WarningEffect,
} from '../../../../grammar/source/diagnostic.ts';
import { type FailoverCluster, listInstanceConfigsOfAllNodes } from '../../../cluster/failover-cluster.ts';
import { groupByKey } from '../../../collections/group-by-key.ts';
import { nameSettingsAgainstFailback } from '../../../keepalived/instances/failback-advice.ts';
import type {
  NodeConfiguration,
  NotifyScript,
  ScriptTouchingKeepalived,
  StorageCommand,
} from '../../../keepalived/node-configuration.ts';
import { isUnitOfNode } from '../../../keepalived/services/node-units.ts';
import { getPathOfUserScriptRunByCommand } from '../../../keepalived/services/script-files.ts';
import { listServiceAliases } from '../../../keepalived/services/service-idioms.ts';
import { formatFileAndLine, type ManualStep } from '../../../plan/plan.ts';
import {
  type Contribution,
  explainLinesInReport,
  listSourcePositions,
  type RuleOutcome,
} from '../../contribution.ts';
import { pacemakerFindings } from '../../findings.ts';
import { findStorageManagedByScripts } from '../../model/found-storage.ts';
import type { MovingGroup } from '../../model/moving-group.ts';
import { formatServiceName, type PlacedService } from '../../model/placed-service.ts';
import type { Rule, RuleContext } from '../../rule.ts';
import { translateServiceToResources } from '../../services/service.ts';
import { buildServiceResources } from '../../services/service-resources.ts';
import { listNotifyScripts, type NotifyServiceCommand } from '../choice/members-from-notify-scripts.ts';
import { describeWhatScriptsDo } from './script-effects.ts';
import { scriptFindings } from './script-findings.ts';
import { describeFailoverLostByCheck } from './stopping-checks.ts';
import { reportScriptsThatManageDisksOrNfs } from './storage-messages.ts';

const name = 'notified-service';

export const notifiedService: Rule = {
  name,
  sentence:
    'with --manage-services, notify scripts that only start a service in MASTER and stop it in other ' +
    'states are replaced by that service, which joins the resource group after the VIPs',
  translateToPacemaker(context) {
    const services = context.services.all.filter(({ found }) => found?.origin.rule === name);
    return [
      ...services.flatMap((placed) => translateServiceToResources(placed, context)),
      { diagnostics: context.options.manageServices ? reportServicesStillStartedByScripts(context) : [] },
    ];
  },
};

/** Returns the migration report's entry for a notify script that Pacemaker replaces by managing the service itself. */
function explainThatServiceReplacesNotifyScript({
  script,
  call,
  service,
  group,
  stopsInBackup,
}: NotifyServiceCommand): RuleOutcome[] {
  const [{ from }, { event }] = [script, call];
  const replacement = `The service ${formatServiceName(service)} replaces this script.`;
  const stopped = `${replacement} The cluster stops the service when the VIPs of ${group.id} leave the node.`;
  const started = `${replacement} The cluster starts the service on the node that holds the VIPs of ${group.id}, and restarts it when it fails.`;
  // A generic script has one outcome, which is that of its start.
  if (event !== 'master')
    return script.event === 'any' ? [] : explainLinesInReport([from], 'equivalent', stopped);
  if (stopsInBackup) return explainLinesInReport([from], 'equivalent', started);
  const workaround = service.found
    ? `remove ${call.unit} from the notify script and make it a service with \`clone: true\` in ` +
      'kp2pcm.yaml. Or translate without `--manage-services`, so that the script runs as before.'
    : `replace \`follows\` with \`clone: true\` for ${service.name.value} in kp2pcm.yaml, remove ${call.unit} from the notify scripts, and translate again.`;
  return explainLinesInReport(
    [from],
    'approximate',
    `${started} With Keepalived the service kept running in BACKUP, but the cluster stops it there.`,
    `No action is needed unless the service should keep running in BACKUP. In that case, ${workaround}`,
  );
}

/**
 * Reports the notify scripts that still start a service although the user passed --manage-services. Each message
 * explains why Pacemaker cannot manage that service instead.
 * Scripts that conflict with a Pacemaker resource are not reported here, because they get a separate warning.
 */
function reportServicesStillStartedByScripts({ cluster, groups, services }: RuleContext): Diagnostic[] {
  const declaredUnits = new Set(services.all.flatMap(({ units, found }) => (found ? [] : units)));
  const starts = cluster.configurations
    .flatMap(({ notifiedUnits = [] }) => notifiedUnits)
    .filter(({ event, verb }) => event === 'master' && verb === 'start');
  const startsByScript = groupByKey(starts, ({ script }) => script);
  const starting = groups.flatMap((group) =>
    listNotifyScripts(group).flatMap(({ script, call }) =>
      // Another warning names a file that starts a service of kp2pcm.yaml.
      (startsByScript.get(script) ?? []).flatMap(({ unit }) =>
        call || !declaredUnits.has(unit) ? { script, unit, group } : [],
      ),
    ),
  );
  return [...groupByKey(starting, ({ unit }) => unit)].flatMap(([unit, [{ script, group }]]) => {
    if (
      isUnitOfNode(unit) ||
      // A stop in notify_backup would end the warm standby.
      services.all.some(({ found, place }) => found?.unit === unit && place.kind === 'clone') ||
      services.replaced.has(script) ||
      services.notifyCommands.some((call) => call.script === script && call.conflictsWithPacemaker)
    )
      return [];
    const check = services.waitingFor(unit, group.id)?.name;
    const [detail, help] = declaredUnits.has(unit)
      ? [
          `kp2pcm.yaml already defines ${unit}, and a service can be only one resource.`,
          `the cluster runs this service, so remove this script and the scripts that stop ${unit}`,
        ]
      : check === undefined
        ? [
            `Not every node has scripts that only start and stop ${unit}, other scripts manage it too, or the facts show no unit of that name.`,
            `on every node, let the scripts of one instance start ${unit} in MASTER, stop it in BACKUP, and do nothing else. ` +
              'For an existing output directory, add --upgrade-services once',
          ]
        : [
            `${check} can ban a node, and may depend on ${unit}. As a member of ${group.id}, ` +
              `${unit} would start only after the VIPs, but the VIPs would wait for ${check} to succeed.`,
            `remove ${check} from ${group.source.name}, because the cluster would monitor ${unit}. ` +
              'Or make the check test a single unit with systemctl is-active',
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
    'a notify script that only starts or stops a service, or mounts a disk, is replaced if the cluster runs that service or disk together with the same VIPs',
  translateToPacemaker(context) {
    const {
      services: { notifyCommands },
    } = context;
    const replaced = notifyCommands.filter(({ isRedundant }) => isRedundant);
    const conflictingScripts = notifyCommands.filter(({ conflictsWithPacemaker }) => conflictsWithPacemaker);
    // Nodes may share one keepalived.conf. Group the notify scripts by source line, so that each line is reported once.
    const lines = groupByKey(conflictingScripts, ({ script }) =>
      formatFileAndLine(script.from.directive.span),
    );
    const starts = {
      outcomes: replaced.flatMap(explainThatServiceReplacesNotifyScript),
      diagnostics: [
        ...[...groupByKey(replaced, ({ service }) => service).values()].map(
          reportNotifyScriptsReplacedByService,
        ),
        ...[...lines.values()].map(([first]) => warnThatScriptConflictsWithPacemaker(first)),
        ...warnOfScriptFilesThatStopClones(context),
      ],
    };
    return [starts, reportScriptsThatManageDisksOrNfs(context), ...describeWhatScriptsDo(context)];
  },
};

function reportNotifyScriptsReplacedByService(
  commands: readonly [NotifyServiceCommand, ...NotifyServiceCommand[]],
): Diagnostic {
  const [{ script, call, service, group }] = commands;
  const verbs = [...new Set(commands.map((command) => command.call.verb))].sort().join(' and ');
  return report(pacemakerFindings.serviceFollows, {
    summary: `the notify scripts of ${group.id} that ${verbs} ${call.unit} become the service ${service.name.value}`,
    detail:
      `The cluster runs the service together with the VIPs of ${group.id}, so these scripts ` +
      'no longer run. Unlike Keepalived, the cluster restarts the service after a failure, ' +
      'and stops it before it moves the VIPs.',
    at: script.from.directive.span,
  });
}

function warnThatScriptConflictsWithPacemaker({
  script,
  call,
  service: { name, place },
  group,
}: NotifyServiceCommand): Diagnostic {
  const where =
    place.kind === 'clone'
      ? 'on every node'
      : `only on the node that holds the VIPs of ${place.instance.value}`;
  return report(pacemakerFindings.scriptAgainstService, {
    summary: `a notify script of ${group.source.name} ${call.verb}s ${call.unit}, which the cluster runs as ${name.value}`,
    detail: `According to kp2pcm.yaml, the service runs ${where}. The script still runs, and the cluster either treats its effect as a failure or reverts it.`,
    at: script.from.directive.span,
    help: `remove the script from keepalived.conf, or ${name.value} from kp2pcm.yaml`,
  });
}

/** Warns about the notify scripts that still run, and that stop a cloned service among other commands. */
function warnOfScriptFilesThatStopClones({ cluster, groups, services }: RuleContext): Diagnostic[] {
  const stops = cluster.configurations
    .flatMap(({ notifiedUnits = [] }) => notifiedUnits)
    .filter(({ verb, script }) => verb === 'stop' && !services.replaced.has(script));
  const clones = services.all.filter(({ place }) => place.kind === 'clone');
  return groups.flatMap((group) => {
    const scripts = new Set(listNotifyScripts(group).flatMap(({ script, call }) => (call ? [] : script)));
    return clones.flatMap(({ name, units }) => {
      const stop = stops.find(({ script, unit }) => scripts.has(script) && units.includes(unit));
      if (!stop) return [];
      return report(pacemakerFindings.scriptAgainstService, {
        summary: `a notify script of ${group.source.name} stops ${stop.unit}, which the cluster runs as ${name.value}`,
        detail:
          'The service runs on every node. The script still runs, and the cluster treats each stop as a failure.',
        at: stop.script.from.directive.span,
        notes: stop.at ? [{ text: 'this command does it', at: stop.at }] : [],
        help:
          `remove the command from the script. If ${stop.unit} must run only on the active node, ` +
          `also give it follows: ${group.source.name} in kp2pcm.yaml instead of clone: true`,
      });
    });
  });
}

export const serviceInScript: Rule = {
  name: 'service-in-script',
  sentence:
    'a notify script that may manage the same service or disk as a service in kp2pcm.yaml runs unchanged, with a warning',
  translateToPacemaker({ cluster, groups, services: { all, replaced } }) {
    const services = all.flatMap((service) =>
      service.found ? [] : [{ service, words: listNamesThatReferToService(service) }],
    );
    const names = all.map(({ name }) => name.value);
    if (names.length === 0) return [];
    const signs = [
      'mount',
      'exportfs',
      'drbdadm',
      ...all.flatMap(({ units }) => units.flatMap(listServiceAliases)),
    ];
    const mayActOnServices = (script: NotifyScript): boolean => {
      const [text] = cluster.configurations.flatMap(({ notifyWords }) => notifyWords?.get(script) ?? []);
      if (text === undefined && getPathOfUserScriptRunByCommand(script.argv) !== undefined) return true;
      return signs.some((sign) => (text ?? script.argv.join(' ')).includes(sign));
    };
    return groups.map((group): Contribution => {
      // Notify scripts that only start or stop a service are skipped here, because other mapping rules handle them.
      const running = listNotifyScripts(group).filter(({ script }) => !replaced.has(script));
      const scripts = running.flatMap(({ script, call }) => (call ? [] : [script]));
      const storage = findStorageManagedByScripts(group, cluster);
      const commandsByScript = new Map(storage.scripts.map(({ script, commands }) => [script, commands]));
      const mentions = scripts.flatMap((script) => {
        const written = [
          ...script.argv.flatMap((word) => word.split(/[\s'"`;&|()<>=]+/)),
          ...(commandsByScript.get(script) ?? []).flatMap(listNamesInStorageCommand),
        ];
        const scriptWords = new Set(written.map(stripServiceSuffixOrTrailingSlash));
        return services.flatMap(({ service, words }) => {
          const word = words.find((candidate) => scriptWords.has(candidate));
          return word === undefined ? [] : [{ script, word, service }];
        });
      });
      // A line that starts a clone changes nothing, and one that stops it has its own warning.
      const toEdit = running.flatMap(({ script, call }) =>
        (!call || script.argv.join(' ').includes('restart')) && mayActOnServices(script) ? script : [],
      );
      const places = toEdit.map(
        ({ argv, from }) =>
          getPathOfUserScriptRunByCommand(argv) ?? `the line ${from.directive.words[0].value}`,
      );
      const drbdAdvice =
        group.following && storage.drbd ? ' Remove `drbdadm primary` and `drbdadm secondary` too.' : '';
      const step: ManualStep = {
        title: `Remove ${names.join(', ')} from the notify scripts of ${group.source.name}`,
        instruction:
          'Check ' +
          `${[...new Set(places)].join(', ')} ` +
          `on every node. Remove all commands that start, stop or restart ${names.join(', ')}, ` +
          `or that mount or unmount a disk for it.${drbdAdvice} Pacemaker now does that work, ` +
          'and the rest of each script still runs. Do this last, just before migrate.sh. From then until the cutover, ' +
          `a failover of Keepalived moves the VIPs without ${names.join(', ')}. Before a rollback, put the commands back.`,
        when: 'before',
        from: listSourcePositions(toEdit.map(({ from }) => from)),
      };
      return {
        manualSteps: toEdit.length > 0 ? [step] : [],
        diagnostics: [...groupByKey(mentions, ({ service }) => service).values()].map((found) =>
          warnThatNotifyScriptMentionsService(group, found),
        ),
      };
    });
  },
};

/** Returns the disk or systemd unit that a command in a notify script acts on. */
function listNamesInStorageCommand(command: StorageCommand): string[] {
  if (command.kind === 'mount') return [command.device ?? [], command.directory ?? []].flat();
  if (command.kind === 'unmount') return [command.target];
  return command.kind === 'nfs-server' ? ['nfs-server'] : [];
}

interface ServiceMention {
  readonly script: NotifyScript;
  readonly word: string;
  readonly service: PlacedService;
}

function warnThatNotifyScriptMentionsService(
  { source }: MovingGroup,
  [first, ...others]: readonly [ServiceMention, ...ServiceMention[]],
): Diagnostic {
  const { name } = first.service;
  const { directive } = first.script.from;
  const inFile = others.filter(
    ({ script: { from } }) => from !== first.script.from && from.directive.span.file === directive.span.file,
  );
  return report(pacemakerFindings.serviceInScript, {
    summary: `a notify script of ${source.name} names ${first.word}, which the cluster manages as ${name.value}`,
    detail: 'The script still runs after the migration.',
    at: directive.span,
    notes: [
      ...inFile.map(({ script }) => ({ text: 'this script names it too', at: script.from.directive.span })),
      { text: 'the service is defined here', at: name.at },
    ],
    help: `remove the commands that start, stop, mount or unmount it from the script, or remove ${name.value} from kp2pcm.yaml`,
  });
}

/**
 * Returns the systemd units, devices and directories of a service from kp2pcm.yaml. A notify script that mentions one
 * of these names probably starts, stops or mounts that service.
 */
function listNamesThatReferToService(service: PlacedService): string[] {
  const paths = buildServiceResources(service, [], '')
    .primitives.flatMap(({ attributes }) => [attributes['device'], attributes['directory']])
    .flatMap((word) => (word?.startsWith('/') ? stripServiceSuffixOrTrailingSlash(word) : []));
  return [...service.units.map(stripServiceSuffixOrTrailingSlash), ...paths, ...paths.map(toMountUnitName)];
}

/** Returns the name of the systemd mount unit for a path, escaped as `systemd-escape --path` does. */
function toMountUnitName(path: string): string {
  const escaped = path
    .slice(1)
    .replace(/[^\w/.:]/g, (sign) => `\\x${sign.charCodeAt(0).toString(16)}`)
    .replaceAll('/', '-');
  return `${escaped}.mount`;
}

function stripServiceSuffixOrTrailingSlash(word: string): string {
  return word.replace(/\.service$|(?<=.)\/+$/, '');
}

export const failbackTaskTitle = 'Decide whether the VIPs may fail back';

export const keepalivedInScript: Rule = {
  name: 'keepalived-in-script',
  sentence:
    'a script that stops or starts Keepalived, or depends on it in another way, runs unchanged, with a warning',
  translateToPacemaker(context) {
    const { cluster, groups, services } = context;
    const { replacedCheckKeys, analysedChecks, all } = services;
    const failbackAdvice = adviseAgainstFailback(groups);
    // The VIPs leave a node on which such a service is stopped, so the cluster does what the stop of Keepalived did.
    const stopsOnlyWithoutService = (name: string): boolean =>
      analysedChecks.some(
        ({ name: other, inScript, tracked }) =>
          other === name &&
          inScript.some(
            ({ unit, needsKeepalivedWhileRunning }) =>
              !needsKeepalivedWhileRunning &&
              all.some(
                ({ units, dependentGroups }) =>
                  units.includes(unit) &&
                  tracked.every(({ group }) => dependentGroups.some((needing) => needing.group === group)),
              ),
          ),
      );
    const found = cluster.configurations.flatMap((configuration) =>
      (configuration.actingScripts ?? []).flatMap((script) => {
        const { check, call } = script;
        const isReplaced = check !== undefined && replacedCheckKeys.has(`script ${check}`);
        const isCovered =
          check !== undefined && call?.verb === 'stop' && (isReplaced || stopsOnlyWithoutService(check));
        const lost = isCovered ? describeGroupsWithoutService(check, configuration.node, context) : undefined;
        // A vrrp_script that a Pacemaker resource replaces no longer runs.
        if (isReplaced && !lost) return [];
        const said = isCovered
          ? (lost ?? coveredStop)
          : describeScriptThatControlsKeepalived(script, configuration, cluster, failbackAdvice);
        return said ? [{ ...script, said }] : [];
      }),
    );
    // All nodes usually have the same script, so equal warnings about it are merged into one.
    const alike = groupByKey(found, ({ said, server, what }) => said.finding.code + (server ? '' : what));
    const stopping = analysedChecks.filter(
      ({ name, inScript }) =>
        inScript.some(({ stopsKeepalived }) => stopsKeepalived) && stopsOnlyWithoutService(name),
    );
    const task: ManualStep = {
      title: failbackTaskTitle,
      instruction: `A check stopped Keepalived, which kept the VIPs off that node. They now fail back when its service runs again. ${failbackAdvice}.`,
      when: 'before',
      from: listSourcePositions(stopping.flatMap(({ definitions }) => definitions)),
    };
    const manualSteps = failbackAdvice && stopping.length > 0 ? [task] : [];
    return [...[...alike.values()].map(reportScriptsThatControlKeepalived), { manualSteps }];
  },
};

interface ScriptWarning {
  readonly finding: Finding;
  /** What the user's script does, such as "starts Keepalived". kp2pcm uses this text in the warning's headline. */
  readonly does: string;
  readonly detail: string;
  readonly effect?: WarningEffect | undefined;
  readonly help: string;
}

function reportScriptsThatControlKeepalived(
  scripts: readonly [
    ScriptTouchingKeepalived & { said: ScriptWarning },
    ...(ScriptTouchingKeepalived & { said: ScriptWarning })[],
  ],
): Contribution {
  const [{ what, from, said }] = scripts;
  const { finding, does, detail, effect, help } = said;
  const diagnostic: Diagnostic = report(finding, {
    summary: `${what} ${does}`,
    detail,
    effect,
    at: from.directive.span,
    notes: scripts.flatMap((script, index) => [
      ...(index > 0 ? [{ text: 'the same applies here', at: script.from.directive.span }] : []),
      ...(script.at
        ? [
            {
              text: script.call?.verb === 'name' ? 'this line names it' : 'this command does it',
              at: script.at,
            },
          ]
        : []),
    ]),
    help,
  });
  if (said === coveredStop) return { diagnostics: [{ ...diagnostic, severity: 'note' }] };
  // Collect the paths of the scripts that stop or start Keepalived, so that MIGRATION.md can tell the user which files
  // to edit.
  const files = [...new Set(scripts.flatMap(({ at }) => at?.file ?? []))];
  const step: ManualStep = {
    title: `Change what ${what} does`,
    instruction: `This script ${does}${files.length > 0 ? ` (${files.join(', ')})` : ''}. ${detail} ${help[0]?.toUpperCase()}${help.slice(1)}.`,
    when: 'before',
    from: listSourcePositions(scripts.map((script) => script.from)),
  };
  return { diagnostics: [diagnostic], manualSteps: [step] };
}

/**
 * Returns advice for a user whose script forces a failover by stopping Keepalived. The advice is to use a vrrp_script
 * that exits with an error. If any instance uses preemption, the advice adds that the VIPs will then fail back.
 */
function suggestAlternativeToStoppingKeepalived(
  firstSentenceOfAdvice: string,
  failbackAdvice: string | undefined,
): string {
  const tried = `${firstSentenceOfAdvice}. Track it without a weight, and try that with Keepalived first`;
  return failbackAdvice
    ? `${tried}. The VIPs then fail back automatically when the check succeeds again. ${failbackAdvice}`
    : tried;
}

/** Returns undefined if no group fails back. A group that follows a primary never does. */
function adviseAgainstFailback(groups: RuleContext['groups']): string | undefined {
  const instances = groups.flatMap(({ source, following }) =>
    following ? [] : listInstanceConfigsOfAllNodes(source),
  );
  if (!instances.some(({ preempts }) => preempts.value)) return undefined;
  return `If the service cannot tolerate a failback, as is the case for a database, set ${nameSettingsAgainstFailback(instances)} on all nodes`;
}

/** A stop of Keepalived moved every instance of the node, but a failed service moves only the groups that need it. */
function describeGroupsWithoutService(
  check: string,
  node: string,
  { groups, services }: RuleContext,
): ScriptWarning | undefined {
  const analysed = services.analysedChecks.find(({ kind, name }) => kind === 'script' && name === check);
  const needing = services.all
    .filter(({ units }) => analysed?.inScript.some(({ unit }) => units.includes(unit)))
    .flatMap(({ dependentGroups }) => dependentGroups);
  const moved = new Set([...(analysed?.tracked ?? []), ...needing].map(({ group }) => group));
  const staying = groups.filter(
    (group) => !moved.has(group) && group.nodes.length > 1 && group.nodes.includes(node),
  );
  if (staying.length === 0) return undefined;
  const names =
    staying.length > 3 ? 'the other instances' : staying.map(({ source }) => source.name).join(', ');
  return {
    effect: 'failover-is-lost',
    finding: pacemakerFindings.scriptStopsKeepalived,
    does: 'may stop Keepalived to give up the VIPs',
    detail: `With Pacemaker, a failure of the service moves only the instances that track the check. The VIPs of ${names} would stay on that node.`,
    help: `track ${check} in ${names} too. If the service has needed-by in kp2pcm.yaml, add ${names} there instead`,
  };
}

const coveredStop: ScriptWarning = {
  finding: pacemakerFindings.scriptStopsKeepalived,
  does: 'stops Keepalived only while its service is stopped',
  detail:
    'That command no longer has an effect. The cluster itself moves the VIPs off a node without the service.',
  help: 'no action is needed',
};

const startWarning: ScriptWarning = {
  finding: pacemakerFindings.scriptStartsKeepalived,
  does: 'starts Keepalived',
  detail: 'After the migration Keepalived would run beside Pacemaker, and both would manage the VIPs.',
  help: 'remove the command from the script before the cutover. The preflight of migrate.sh fails while it is there',
};

const statusQueryWarning: ScriptWarning = {
  finding: pacemakerFindings.scriptAsksForKeepalived,
  does: 'fails on every node as soon as Keepalived is stopped',
  detail:
    'The check tests whether Keepalived is running. With weight 0, no node can hold the VIPs once it fails.',
  help: 'remove the check before the migration. It never caused a failover, because a stopped Keepalived runs no checks',
};

function describeDependencyOnKeepalived(verb: 'ask' | 'read' | 'name'): ScriptWarning {
  const reason = {
    ask: 'The script tests whether Keepalived is running.',
    read: 'The script reads the dump or the log of Keepalived, or sends it a signal.',
    name: 'The script names Keepalived, and kp2pcm cannot tell what it does with it.',
  }[verb];
  return {
    finding: scriptFindings.scriptDependsOnKeepalived,
    does: 'may depend on Keepalived',
    detail: `${reason} After the migration, the script still runs, but Keepalived does not.`,
    help: 'make the script work without Keepalived. To find out whether the node is MASTER, look for the VIP with ip address',
  };
}

function describeScriptThatControlsKeepalived(
  script: ScriptTouchingKeepalived,
  configuration: NodeConfiguration,
  cluster: FailoverCluster,
  failbackAdvice: string | undefined,
): ScriptWarning | undefined {
  const { check, server, call } = script;
  if (call?.verb === 'start')
    return call.isCertain ? startWarning : { ...startWarning, does: 'may start Keepalived' };
  if (call?.verb === 'ask' && check !== undefined)
    return call.isCertain
      ? statusQueryWarning
      : {
          ...statusQueryWarning,
          does: 'may fail on every node as soon as Keepalived is stopped',
          help: 'remove that test from the check before the migration. It never caused a failover, because a stopped Keepalived runs no checks',
        };
  if (call && call.verb !== 'stop') return describeDependencyOnKeepalived(call.verb);
  // List all VRRP instances of the node. A script that stops Keepalived makes all of them fail over, so the warning
  // about that script must name them all.
  const names = configuration.instances.map(({ name }) => name);
  if (names.length === 0) return undefined;
  const change = server
    ? `track the server of each node in a vrrp_script${suggestReplacementForLvsCheck(server)}`
    : check === undefined
      ? 'test the same condition in a vrrp_script that fails with exit 1'
      : 'let the script fail with exit 1 instead';
  const stop: ScriptWarning = {
    effect: 'failover-is-lost',
    finding: pacemakerFindings.scriptStopsKeepalived,
    does: `${call?.isCertain ? 'stops' : 'may stop'} Keepalived to give up the VIPs`,
    detail:
      'With Pacemaker, stopping Keepalived moves nothing, so this failover of ' +
      `${names.length > 3 ? 'all instances' : names.join(', ')} would no longer happen.`,
    help: suggestAlternativeToStoppingKeepalived(change, failbackAdvice),
  };
  if (call)
    return check === undefined
      ? stop
      : warnThatTrackScriptStopsKeepalived(script, configuration, cluster, stop, failbackAdvice);
  // Warn about an LVS script that kp2pcm could not read, if the node balances load only to itself. In that setup, a
  // notify_down script often stops Keepalived to force a failover.
  if (!doesNodeLoadBalanceOnlyToItself(script, configuration, cluster)) return undefined;
  return {
    ...stop,
    finding: pacemakerFindings.serverMayStopKeepalived,
    effect: undefined,
    detail: `The only real server is the node’s own, and its script is not among the given files. ${stop.detail}`,
  };
}

/**
 * Returns the warning for a vrrp_script that stops Keepalived to force a failover. After the migration, stopping
 * Keepalived has no effect on the VIPs. Pacemaker moves them only if the script also exits with an error, and only if
 * the script's weight is 0 or large enough.
 */
function warnThatTrackScriptStopsKeepalived(
  { check, call }: ScriptTouchingKeepalived,
  { instances }: NodeConfiguration,
  cluster: FailoverCluster,
  defaultWarning: ScriptWarning,
  failbackAdvice: string | undefined,
): ScriptWarning | undefined {
  if (!call?.fails || check === undefined) return defaultWarning;
  const lost = describeFailoverLostByCheck(check, cluster);
  if (lost) return { ...defaultWarning, ...lost };
  // A track script that stops Keepalived also prevents failback, because the node no longer takes part in VRRP.
  // Pacemaker does move the VIPs back when the script succeeds again, which needs a warning. If all instances have
  // nopreempt, Pacemaker does not move the VIPs back either, so return no warning.
  if (!failbackAdvice || instances.every(({ preempts }) => !preempts.value)) return undefined;
  return {
    ...defaultWarning,
    effect: 'vips-fail-back',
    detail: 'Pacemaker moves the VIPs because the check fails, and moves them back when it succeeds again.',
    help: `${failbackAdvice[0]?.toLowerCase()}${failbackAdvice.slice(1)}`,
  };
}

/**
 * Returns the end of a help text that advises replacing an LVS health check with a vrrp_script. For a TCP_CHECK, the
 * text shows a `script` line that connects to the same address and port. For other health checks, it gives no example.
 */
function suggestReplacementForLvsCheck({
  checkers,
}: NonNullable<ScriptTouchingKeepalived['server']>): string {
  const [check] = checkers;
  if (check?.kind !== 'TCP_CHECK' || !check.connection.address) return ' with the same check';
  const { address, port } = check.connection;
  return `: script "/usr/bin/bash -c ': </dev/tcp/${address.text}/${port}'"`;
}

/**
 * True if an LVS virtual server seems to send all traffic to the node itself. kp2pcm assumes this if the node lists a
 * single real_server that the other nodes do not list.
 */
function doesNodeLoadBalanceOnlyToItself(
  { server }: ScriptTouchingKeepalived,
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
