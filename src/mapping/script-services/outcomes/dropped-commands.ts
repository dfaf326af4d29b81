// This file names each command that no longer runs, because its script is replaced, and that no resource covers.
import { type Diagnostic, type Finding, report, type Span } from '../../../../grammar/source/diagnostic.ts';
import { groupByKey } from '../../../collections/group-by-key.ts';
import type { NamedCommand, NotifyScript, StorageCommand } from '../../../keepalived/node-configuration.ts';
import { getPathOfUserScriptRunByCommand } from '../../../keepalived/services/script-files.ts';
import { listServiceAliases } from '../../../keepalived/services/service-idioms.ts';
import { formatFileAndLine } from '../../../plan/plan.ts';
import { joinWithAnd } from '../../../text/phrases.ts';
import type { MovingGroup } from '../../model/moving-group.ts';
import { getKeywordOfScript, listNotifyScriptsOfGroup } from '../../model/replicated-data.ts';
import type { RuleContext } from '../../rule.ts';
import { type AnalysedCheck, buildTrackedObjectKey } from '../choice/check-targets.ts';
import { isStorageCommandRedundant } from '../choice/storage-scripts.ts';
import { scriptFindings } from './script-findings.ts';

export function warnOfDroppedCommands(context: RuleContext): Diagnostic[] {
  const { groups, services } = context;
  const checks = services.analysedChecks
    .filter((check) => services.replacedCheckKeys.has(buildTrackedObjectKey(check)))
    .flatMap((check) =>
      warnOfCommands(listDroppedCommandsOfCheck(check, context), context, {
        what: `vrrp_script ${check.name}`,
        at: check.definitions[0]?.directive.span,
        ...(check.isDeclared
          ? {
              finding: scriptFindings.declaredScriptLosesCommands,
              help: 'remove the entry under checks in kp2pcm.yaml. The check then still runs beside its service',
            }
          : {
              finding: scriptFindings.replacedCheckLosesCommands,
              help: 'move the commands that you still need to a notify script, or accept this warning',
            }),
      }),
    );
  const notifyScripts = groups.flatMap((group) => {
    const scripts = listNotifyScriptsOfGroup(group).filter((script) => services.replacedByUser.has(script));
    return [...groupByKey(scripts, getKeywordOfScript)].flatMap(([keyword, copies]) =>
      warnOfCommands(
        copies.flatMap((script) => listDroppedCommandsOfNotifyScript(script, group, context)),
        context,
        {
          what: `${keyword} of ${group.source.name}`,
          at: copies[0].from.directive.span,
          finding: scriptFindings.declaredScriptLosesCommands,
          help: `describe what they start under services in kp2pcm.yaml, with follows: ${group.source.name}. If they are no longer needed, accept this warning`,
        },
      ),
    );
  });
  return [...checks, ...notifyScripts];
}

/** Lists the commands of a replaced check that no resource covers. */
function listDroppedCommandsOfCheck(check: AnalysedCheck, context: RuleContext): NamedCommand[] {
  const copies = context.cluster.configurations.flatMap(
    ({ storage }) => storage?.checks.get(check.name) ?? [],
  );
  const commands = copies.flatMap((copy) => copy.commands);
  // The cluster starts and stops the storage with the VIPs. It does not repeat a restart of some other unit.
  const isCovered = (command: StorageCommand): boolean =>
    (command.kind !== 'unit' || command.unit === 'drbd') &&
    check.tracked.some(({ group }) =>
      isStorageCommandRedundant(
        command,
        group,
        context.services.all.filter(({ home }) => home === group),
      ),
    );
  const identify = ({ name, at }: Partial<NamedCommand>): string => `${name} ${at && formatFileAndLine(at)}`;
  const byPlace = groupByKey(commands, identify);
  // A check that mounts the disk searches for the VIP to learn its role.
  const mountsDisk = commands.some((command) => command.kind === 'mount' && isCovered(command));
  const searches = new Set(mountsDisk ? copies.flatMap((copy) => copy.addressSearches).map(identify) : []);
  return listCommandsBeyondMonitor(check, context).filter(
    (command) => !searches.has(identify(command)) && !byPlace.get(identify(command))?.every(isCovered),
  );
}

/** Lists the commands of a replaced check that the monitor of its service does not cover. */
export function listCommandsBeyondMonitor(
  { kind, name, idiom, isDeclared, inScript }: AnalysedCheck,
  { cluster }: RuleContext,
): readonly NamedCommand[] {
  if (!isDeclared) return inScript.flatMap(({ uncovered }) => uncovered);
  if (kind !== 'script' || idiom?.kind !== 'service') return [];
  const names = listServiceAliases(idiom.unit);
  return cluster.configurations
    .flatMap(({ analysedScripts = [] }) => analysedScripts.filter((script) => script.name === name))
    .flatMap(({ services, commands }) => {
      // The entry may exist because the unit has another name than the only process that the script tests.
      const tested =
        services.find(({ unit }) => names.includes(unit)) ?? (services[1] ? undefined : services[0]);
      return tested?.uncovered ?? commands;
    });
}

function listDroppedCommandsOfNotifyScript(
  script: NotifyScript,
  group: MovingGroup,
  { cluster, services }: RuleContext,
): NamedCommand[] {
  const members = services.all.filter(({ home }) => home === group);
  return cluster.configurations.flatMap(({ storage, dataScripts = [], demotingScripts = [] }) => {
    // kp2pcm knows nothing about the commands of a file that it was not given. The verdict says so.
    const isGiven = (storage?.files.get(script) ?? []).length > 0;
    // The promotable resource changes the role, in whatever way the script did that.
    const roleChanges = [...dataScripts, ...demotingScripts].flatMap(({ notify, target, at }) =>
      notify === script && target !== 'disk' && at ? formatFileAndLine(at) : [],
    );
    return (storage?.commands.get(script) ?? []).flatMap((command) => {
      const { name, at, isLog = false } = command;
      const changesRole = command.kind === 'other' && at && roleChanges.includes(formatFileAndLine(at));
      const isUnread = !isGiven && getPathOfUserScriptRunByCommand(script.argv) !== undefined;
      const isCovered = changesRole || name === 'sleep' || isStorageCommandRedundant(command, group, members);
      return name === undefined || isUnread || isCovered ? [] : { name, at, isLog };
    });
  });
}

interface ReplacedScript {
  readonly what: string;
  readonly at: Span | undefined;
  readonly finding: Finding;
  readonly help: string;
}

function warnOfCommands(
  commands: readonly NamedCommand[],
  { options }: RuleContext,
  { what, at, finding, help }: ReplacedScript,
): Diagnostic[] {
  // Each node has its own copy of a script, but the place in one copy is enough.
  const distinct = [...groupByKey(commands, ({ name, at }) => `${name} ${at?.line}`).values()]
    .map(([first]) => first)
    .sort((one, other) => (one.at?.line ?? 0) - (other.at?.line ?? 0));
  if (distinct.length === 0) return [];
  const steps = distinct.map(({ isPartOfStart }) =>
    isPartOfStart
      ? 'give the systemd unit the same settings as that command, and let the script use a plain systemctl start'
      : help,
  );
  const warning = report(finding, {
    summary: `${what} no longer runs, and no resource covers ${joinWithAnd([...new Set(distinct.map(({ name }) => name))])}`,
    at,
    notes: distinct.flatMap(({ name, at }) => (at ? { text: `this line has ${name}`, at } : [])),
    help: [...new Set(steps)].join('. Also '),
  });
  // A lost log line changes no failover. But an entry under `accepted` needs its warning, or it would be unused.
  const isAccepted = options.companion?.accepted?.some(({ message }) => message.value === finding.code);
  return [distinct.every(({ isLog }) => isLog) && !isAccepted ? { ...warning, severity: 'note' } : warning];
}
