import { type Diagnostic, report } from '../../../../grammar/source/diagnostic.ts';
import { groupByKey } from '../../../collections/group-by-key.ts';
import type {
  ConfiguredScript,
  DoubtfulScript,
  NotifyScript,
} from '../../../keepalived/node-configuration.ts';
import { getPathOfUserScriptRunByCommand } from '../../../keepalived/services/script-files.ts';
import type { BoundDirective } from '../../../keepalived/words/bound-directive.ts';
import type { ReplacedScript } from '../../../plan/plan.ts';
import { type Contribution, listSourcePositions } from '../../contribution.ts';
import { fillInMountDetailsFromFstab, isSingleNodeFilesystem } from '../../model/found-storage.ts';
import { isNotifyEventSupported, type MovingGroup } from '../../model/moving-group.ts';
import { listInstancesAndSyncGroup } from '../../model/notify-owners.ts';
import type { RuleContext } from '../../rule.ts';
import { warnOfDroppedCommands } from './dropped-commands.ts';
import { listStepsForRestartingChecks, reportObstaclesInScripts } from './kept-scripts.ts';
import { reportUnitsOfNode } from './node-unit-messages.ts';
import { scriptFindings } from './script-findings.ts';

/** Reports the scripts that are left out of the plan, those that move data, and those that are not understood. */
export function describeWhatScriptsDo(context: RuleContext): Contribution[] {
  const doubtful = context.cluster.configurations.flatMap(({ doubtfulScripts = [] }) => doubtfulScripts);
  // Each node has its own copy of a script, but one message about it is enough.
  const byScript = groupByKey(doubtful, ({ what, doubt }) => `${what} ${doubt.reason}`);
  return [
    { replacedScripts: listReplacedScripts(context) },
    ...describeScriptsThatMoveData(context),
    { diagnostics: [...byScript.values()].map((scripts) => reportDoubtfulScript(scripts, context)) },
    { diagnostics: [...reportObstaclesInScripts(context), ...warnOfDroppedCommands(context)] },
    { diagnostics: reportUnitsOfNode(context), manualSteps: listStepsForRestartingChecks(context) },
  ];
}

function reportDoubtfulScript(
  scripts: readonly [DoubtfulScript, ...DoubtfulScript[]],
  { services }: RuleContext,
): Diagnostic {
  const [{ what, check, from, doubt }] = scripts;
  // Only an entry under `checks` can replace a script that is not understood.
  const isReplaced = check !== undefined && services.replacedCheckKeys.has(`script ${check}`);
  const replacement = `The cluster does not run ${what}, because kp2pcm.yaml says that it only tests a service.`;
  const files = [...new Set(scripts.flatMap(({ doubt: { file, at } }) => file ?? at?.file ?? []))];
  const at = from.directive.span;
  if (doubt.kind === 'unreadable')
    return report(scriptFindings.scriptUnreadable, {
      summary: `cannot read ${files.join(', ')}: ${doubt.reason}`,
      detail: isReplaced
        ? `${replacement} kp2pcm cannot confirm that.`
        : `The cluster still runs ${what}, but kp2pcm cannot warn about its commands.`,
      at,
      help: 'replace the copy with a file that your account can read, and translate again',
    });
  const effect = isReplaced
    ? replacement
    : 'No service replaces the script, and warnings about its commands may be missing.';
  return report(scriptFindings.scriptNotUnderstood, {
    summary: `the script of ${what} is not understood completely`,
    detail: `kp2pcm cannot follow ${files.join(', ')}: ${doubt.reason}. ${effect}`,
    at,
    notes: doubt.at && doubt.file === undefined ? [{ text: 'this is the place', at: doubt.at }] : [],
    help: isReplaced
      ? 'read the script yourself, and remove its entry under checks if it does more'
      : 'read the script yourself, and look for commands that need Keepalived or that mount a disk',
  });
}

function describeScriptsThatMoveData({ cluster: { configurations }, services }: RuleContext): Contribution[] {
  const storages = configurations.flatMap(({ storage }) => storage ?? []);
  const stillRuns = ({ notify, check }: ConfiguredScript) =>
    notify
      ? isNotifyEventSupported(notify) && !services.replaced.has(notify)
      : !services.replacedCheckKeys.has(`script ${check}`);
  const found = configurations
    .flatMap(({ dataScripts = [] }) => dataScripts)
    .filter(stillRuns)
    .filter(({ mount }) => !mount || isSingleNodeFilesystem(fillInMountDetailsFromFstab(mount, storages)));
  return [...groupByKey(found, ({ what, target }) => `${what} ${target}`).values()].map((same) => {
    const { what, target, isCertain, from, at } = same.find((script) => script.isCertain) ?? same[0];
    const places = listSourcePositions([...new Set(same.map((script) => script.from))]);
    const dataScripts = [{ script: what, target, isCertain, from: places }];
    if (target === 'disk' || target === 'DRBD') return { dataScripts };
    const note = report(scriptFindings.scriptPromotesDatabase, {
      summary: `${what} ${isCertain ? 'promotes' : 'may promote'} ${target}`,
      detail: 'The cluster still runs the script. A standby or a drill is a real failover for it.',
      at: from.directive.span,
      notes: at ? [{ text: 'this command does it', at }] : [],
      help: 'read docs/guide/database.md before you move the VIPs',
    });
    return { dataScripts, diagnostics: [note] };
  });
}

function listReplacedScripts({ cluster, services }: RuleContext): ReplacedScript[] {
  const describe = (what: string, argv: readonly string[], from: BoundDirective, by: readonly string[]) => {
    const file = getPathOfUserScriptRunByCommand(argv);
    return { script: file === undefined ? what : `${what} (${file})`, from, by };
  };
  const describeNotifyScript = (script: NotifyScript, group: MovingGroup, by: readonly string[]) => {
    const owner = listInstancesAndSyncGroup(group).find(({ members }) =>
      members.some(({ configured }) => configured.scripts.includes(script)),
    );
    const keyword = script.from.directive.words[0].value;
    return describe(`${keyword} of ${owner?.name ?? group.source.name}`, script.argv, script.from, by);
  };
  const servicesByCheck = groupByKey(services.serviceChecks, ({ kind, name }) => `${kind} ${name}`);
  const checks = cluster.configurations
    .flatMap(({ scripts }) => scripts)
    .filter(({ name }) => services.replacedCheckKeys.has(`script ${name}`))
    .map(({ name, argv, directive }) => {
      const names = servicesByCheck.get(`script ${name}`)?.map(({ service }) => service.name.value);
      return describe(`vrrp_script ${name}`, argv, directive, names ?? []);
    });
  const notifyScripts = [
    ...services.notifyCommands.flatMap(({ script, group, service, isRedundant }) =>
      isRedundant ? describeNotifyScript(script, group, [service.name.value]) : [],
    ),
    ...services.storageScripts.map(({ script, group, services: names }) =>
      describeNotifyScript(script, group, names),
    ),
  ];
  return [...groupByKey([...checks, ...notifyScripts], ({ script }) => script)].map(([script, same]) => ({
    script,
    by: [...new Set(same.flatMap(({ by }) => by))],
    from: listSourcePositions(same.map(({ from }) => from)),
  }));
}
