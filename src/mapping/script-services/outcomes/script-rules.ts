import { type Diagnostic, report } from '../../../../grammar/source/diagnostic.ts';
import { groupByKey } from '../../../collections/group-by-key.ts';
import type { NotifyScript, StorageCommand } from '../../../keepalived/node-configuration.ts';
import { isUnitOfNode } from '../../../keepalived/services/node-units.ts';
import { getPathOfUserScriptRunByCommand } from '../../../keepalived/services/script-files.ts';
import { listServiceAliases } from '../../../keepalived/services/service-idioms.ts';
import { formatFileAndLine, type ManualStep } from '../../../plan/plan.ts';
import { needNoActionUnless } from '../../../plan/workaround.ts';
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
import { adviseSyncGroupIfShared, appendSyncGroupAdvice } from '../../model/sync-group-advice.ts';
import type { Rule, RuleContext } from '../../rule.ts';
import { translateServiceToResources } from '../../services/service.ts';
import { buildServiceResources } from '../../services/service-resources.ts';
import { listNotifyScripts, type NotifyServiceCommand } from '../choice/members-from-notify-scripts.ts';
import { describeWhatScriptsDo } from './script-effects.ts';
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
    needNoActionUnless(`the service should keep running in BACKUP. In that case, ${workaround}`),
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
    const syncGroup = adviseSyncGroupIfShared(unit, group.source.name, { groups, cluster });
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
      help: syncGroup === undefined ? help : `${syncGroup}. If this message remains, ${help}`,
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
        ...[...lines.values()].map(([first]) => warnThatScriptConflictsWithPacemaker(first, context)),
        ...warnOfScriptFilesThatStopServices(context),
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

function describeWhereServiceRuns({ place }: PlacedService): string {
  return place.kind === 'clone'
    ? 'on every node'
    : `only on the node that holds the VIPs of ${place.instance.value}`;
}

function warnThatScriptConflictsWithPacemaker(
  { script, call, service, group }: NotifyServiceCommand,
  context: RuleContext,
): Diagnostic {
  const { name, home } = service;
  return report(pacemakerFindings.scriptAgainstService, {
    summary: `a notify script of ${group.source.name} ${call.verb}s ${call.unit}, which the cluster runs as ${name.value}`,
    detail: `According to kp2pcm.yaml, the service runs ${describeWhereServiceRuns(service)}. The script still runs, and the cluster either treats its effect as a failure or reverts it.`,
    at: script.from.directive.span,
    help:
      (home && home !== group ? adviseSyncGroupIfShared(call.unit, group.source.name, context) : undefined) ??
      `remove the script from keepalived.conf, or ${name.value} from kp2pcm.yaml`,
  });
}

/** Warns about the notify scripts that still run, and that stop a clone or another group's service among other commands. */
function warnOfScriptFilesThatStopServices(context: RuleContext): Diagnostic[] {
  const { cluster, groups, services } = context;
  const stops = cluster.configurations
    .flatMap(({ notifiedUnits = [] }) => notifiedUnits)
    .filter(({ verb, script }) => verb === 'stop' && !services.replaced.has(script));
  return groups.flatMap((group) => {
    const scripts = new Set(listNotifyScripts(group).flatMap(({ script, call }) => (call ? [] : script)));
    const foreign = services.all.filter(
      ({ place, home }) => place.kind === 'clone' || (home && home !== group),
    );
    return foreign.flatMap((service) => {
      const stop = stops.find(({ script, unit }) => scripts.has(script) && service.units.includes(unit));
      if (!stop) return [];
      const follows =
        service.place.kind === 'clone'
          ? `. If ${stop.unit} must run only on the active node, ` +
            `also give it follows: ${group.source.name} in kp2pcm.yaml instead of clone: true`
          : '';
      return report(pacemakerFindings.scriptAgainstService, {
        summary: `a notify script of ${group.source.name} stops ${stop.unit}, which the cluster runs as ${service.name.value}`,
        detail: `The service runs ${describeWhereServiceRuns(service)}. The script still runs, and the cluster treats each stop as a failure.`,
        at: stop.script.from.directive.span,
        notes: stop.at ? [{ text: 'this command does it', at: stop.at }] : [],
        help: `remove the command from the script${follows}${appendSyncGroupAdvice(stop.unit, group.source.name, context)}`,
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
        kind: 'edit-notify-scripts',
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
