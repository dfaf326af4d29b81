import { type Diagnostic, report, type Span } from '../../../../grammar/source/diagnostic.ts';
import { groupByKey } from '../../../collections/group-by-key.ts';
import type { Obstacle } from '../../../keepalived/scripts/script-run.ts';
import { isUnitOfNode } from '../../../keepalived/services/node-units.ts';
import { formatFileAndLine, type ManualStep } from '../../../plan/plan.ts';
import { joinWithAnd } from '../../../text/phrases.ts';
import { listSourcePositions } from '../../contribution.ts';
import { listTrackedNames } from '../../model/tracking.ts';
import type { RuleContext } from '../../rule.ts';
import { buildTrackedObjectKey } from '../choice/check-targets.ts';
import { listStoppedChecksOfCluster } from '../choice/stopped-checks-of-cluster.ts';
import { listCommandsBeyondMonitor } from './dropped-commands.ts';
import { scriptFindings } from './script-findings.ts';

/** A script that does the work of a service, and something else too. */
interface ObstructedScript {
  /** A label such as `vrrp_script chk_nginx`. */
  readonly what: string;
  readonly service: string;
  /** The line of keepalived.conf that runs the script. */
  readonly at: Span;
  readonly obstacle: Obstacle;
  /** True if kp2pcm.yaml replaces the script nevertheless. */
  readonly isReplaced: boolean;
}

/** Names the line of each script that the resources do not cover. One message covers the copies on all nodes. */
export function reportObstaclesInScripts(context: RuleContext): Diagnostic[] {
  const notifyScripts = context.services.keptStorageScripts.map(({ owner, script, services, obstacle }) => ({
    what: `${script.from.directive.words[0].value} of ${owner}`,
    service: services.join(' and '),
    at: script.from.directive.span,
    obstacle,
    isReplaced: false,
  }));
  const scripts = [...listObstructedChecks(context), ...notifyScripts];
  return [...groupByKey(scripts, ({ what }) => what).values()].map(([first]) => reportObstacle(first));
}

/** Lists the checks that test a service which the cluster runs, or which --manage-services could run. */
function listObstructedChecks(context: RuleContext): ObstructedScript[] {
  const { cluster, groups, options, services } = context;
  const managedUnits = new Set(services.all.flatMap(({ units }) => units));
  const tracked = new Set(listTrackedNames(groups, 'script'));
  const definitions = groupByKey(
    cluster.configurations.flatMap(({ scripts }) => scripts),
    ({ name }) => name,
  );
  const tests = [
    ...listStoppedChecksOfCluster(cluster).flatMap(({ kind, name, stop, asks, obstacle }) => {
      // A line that kp2pcm does not recognise, such as `ps -C nginx`, may be the very test that kp2pcm.yaml means.
      const isConfirmed = asks === 'perhaps' && services.replacedCheckKeys.has(`script ${name}`);
      return kind === 'script' && !isConfirmed ? { script: name, unit: stop.unit, obstacle } : [];
    }),
    ...cluster.configurations
      .flatMap(({ analysedScripts = [] }) => analysedScripts)
      .flatMap(({ name, services: tested }) =>
        tested.map(({ unit, obstacle }) => ({ script: name, unit, obstacle })),
      ),
  ];
  return tests.flatMap(({ script, unit, obstacle }) => {
    const at = definitions.get(script)?.[0].directive.directive.span;
    const isWanted = managedUnits.has(unit) || (options.manageServices && !isUnitOfNode(unit));
    if (!obstacle || !at || !tracked.has(script) || !isWanted) return [];
    const isReplaced = services.replacedCheckKeys.has(`script ${script}`);
    const check = services.analysedChecks.find(({ kind, name }) => kind === 'script' && name === script);
    // Other resources cover these commands, or a warning names them.
    if (isReplaced && check && (!check.isDeclared || listCommandsBeyondMonitor(check, context).length > 0))
      return [];
    if (services.clonesBesideChecks.some((clone) => clone.check === check)) return [];
    return { what: `vrrp_script ${script}`, service: unit, at, obstacle, isReplaced };
  });
}

function reportObstacle({ what, service, at, obstacle, isReplaced }: ObstructedScript): Diagnostic {
  const line = formatFileAndLine(obstacle.at ?? at);
  const notes = obstacle.at ? [{ text: 'this is the line', at: obstacle.at }] : [];
  if (isReplaced)
    return report(scriptFindings.declaredCheckDoesMore, {
      summary: `kp2pcm.yaml replaces ${what}, although ${line} does more than test ${service}`,
      detail: `The cluster does not run the script, but ${obstacle.reason}.`,
      at,
      notes,
      help: 'remove the entry under checks in kp2pcm.yaml if that line is still needed',
    });
  return report(scriptFindings.scriptIsKept, {
    summary: `${what} is not replaced by ${service}, because of ${line}`,
    detail: `The cluster still runs the script: ${obstacle.reason}.`,
    at,
    notes,
    help: 'to replace the script, reduce it on every node to what docs/reference/script-analysis.md lists, and translate again',
  });
}

/** Returns a task for each check that still runs, and that starts or restarts a service of the cluster. */
export function listStepsForRestartingChecks({ services }: RuleContext): ManualStep[] {
  const managed = new Set(services.all.flatMap(({ units }) => units));
  return services.analysedChecks
    .filter((check) => !services.replacedCheckKeys.has(buildTrackedObjectKey(check)))
    .flatMap(({ name, inScript, definitions }) =>
      inScript.flatMap(({ unit, unitStarts = [] }): ManualStep[] => {
        if (!managed.has(unit) || unitStarts.length === 0) return [];
        const commands = joinWithAnd([...new Set(unitStarts.map((command) => `\`${command.name}\``))]);
        return [
          {
            title: `Remove the start of ${unit} from vrrp_script ${name}`,
            instruction:
              `The check still runs ${commands}. So it can start ${unit} where Pacemaker has stopped it, ` +
              'and Pacemaker can count a restart as a failure. Let the script exit with 1 instead. ' +
              `Make sure that it also fails if \`systemctl is-active ${unit}\` fails, so that kp2pcm still finds the service. ` +
              `Pacemaker restarts ${unit} after a crash, but not after a hang, which then only fails the check. ` +
              'Before a rollback, undo this edit.',
            when: 'after',
            from: listSourcePositions(definitions),
          },
        ];
      }),
    );
}
