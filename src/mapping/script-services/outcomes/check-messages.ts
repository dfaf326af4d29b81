// This file has the messages about the services that --manage-services finds in checks.
import { type Diagnostic, report } from '../../../../grammar/source/diagnostic.ts';
import { formatNodeNames } from '../../contribution.ts';
import { pacemakerFindings } from '../../findings.ts';
import type { MovingGroup } from '../../model/moving-group.ts';
import type { PlacedService } from '../../model/placed-service.ts';
import { describeRestartPolicy } from '../../model/service-recovery.ts';
import type { RuleContext } from '../../rule.ts';
import type { AnalysedCheck, ServiceOfScript } from '../choice/check-targets.ts';
import { listNotifyScriptFiles } from '../choice/members-from-notify-scripts.ts';
import { scriptFindings } from './script-findings.ts';

/** The servers whose unit has the name of their process in Debian, Ubuntu, RHEL and SUSE. */
const unitsNamedAfterProcess: readonly string[] = ['haproxy', 'nginx', 'squid'];

/**
 * Reports that the cluster runs the service of a check.
 * @param beside What the check does with the service, if the check still runs.
 */
export function reportServiceOfCheck(
  check: AnalysedCheck,
  placed: PlacedService,
  { cluster, options, services }: RuleContext,
  beside?: ServiceOfScript,
): Diagnostic {
  const { name, idiom, definitions, tracked, inScript } = check;
  const nodes = formatNodeNames(check.nodes, cluster);
  const [unit = ''] = placed.units;
  const isReplaced = services.replacedCheckKeys.has(`${check.kind} ${name}`);
  // Only the first check of a service has named its unit.
  const isFirst = placed.name.at === definitions[0]?.directive.span;
  const tested = beside ?? inScript[0];
  const namesOnlyProcess = beside ? beside.process !== undefined : idiom?.kind === 'service' && idiom.isGuess;
  const isGuess =
    isFirst &&
    (beside ?? check).evidence !== 'confirmed' &&
    (namesOnlyProcess || tested?.isDoubtful === true);
  const what = beside ? `${name} still runs beside the service ${unit}` : `${name} tests the service ${unit}`;
  const guess = tested?.isDoubtful ? 'whose unit is a guess' : 'whose name is taken from the process';
  const message = report(isGuess ? pacemakerFindings.unitGuessed : pacemakerFindings.serviceManaged, {
    summary: `${what}, ${isGuess ? guess : 'which the cluster starts and stops'}`,
    detail:
      `Pacemaker runs systemd:${unit} on ${nodes}. ${describeRestartPolicy(placed)}` +
      (isReplaced
        ? ' A test of the unit takes the place of the script, and decides where the VIPs run.'
        : ' The check still decides where the VIPs run.') +
      (beside?.obstacle ? ` The script stays, because ${beside.obstacle.reason}.` : '') +
      (!beside && tested?.stopsKeepalived
        ? ' The script stopped Keepalived, which kept the VIPs off the node. Now they can fail back when the service runs again.'
        : '') +
      tracked.map(({ group }) => adviseAgainstStoppingUnitInScripts(group, unit, cluster)).join(''),
    at: definitions[0]?.directive.span,
    notes: beside?.obstacle?.at ? [{ text: 'this line keeps the check', at: beside.obstacle.at }] : [],
    help: isGuess
      ? `let kp2pcm collect confirm the unit, or verify it with systemctl status ${unit} on ${nodes}. ` +
        'If the name is wrong, make the check test the right unit with systemctl is-active' +
        (tested?.isDoubtful ? ', and start it only with systemctl start' : '')
      : undefined,
  });
  // An entry under `accepted` needs its warning, or it would be reported as unused.
  const isAccepted = options.companion?.accepted?.some((entry) => entry.message.value === message.code);
  const isSafeGuess = unitsNamedAfterProcess.includes(unit) && !tested?.isDoubtful && !isAccepted;
  return isSafeGuess ? { ...message, severity: 'note' } : message;
}

/**
 * Returns a sentence that asks the user to edit the notify scripts, so that they no longer stop or restart a systemd
 * unit. Pacemaker now manages that unit, and would treat such a stop as a failure.
 */
function adviseAgainstStoppingUnitInScripts(
  group: MovingGroup,
  unit: string,
  { configurations }: RuleContext['cluster'],
): string {
  const files = listNotifyScriptFiles(group);
  // kp2pcm has seen no such command in the files that it has read.
  if (files.length === 0 || configurations.every(({ hasAllNotifyFiles }) => hasAllNotifyFiles)) return '';
  return (
    ` Remove any command in ${files.join(' and ')} that stops or restarts ${unit}. ` +
    `If ${unit} should run on the active node only, make it a service in kp2pcm.yaml with follows: ` +
    `${group.source.name} instead of a clone.`
  );
}

/** Tells the user of an output directory of an earlier release how to get the services of its checks. */
export function suggestUpgradeServicesOption({ services }: RuleContext): Diagnostic[] {
  return services.analysedChecks
    .filter(({ kind, name }) => kind === 'script' && services.heldBackChecks.includes(name))
    .map(({ name, definitions }) =>
      report(scriptFindings.checkIsHeldBack, {
        summary: `${name} stays as an earlier release of kp2pcm translated it`,
        detail:
          'The script tests a service that the cluster can monitor itself. An upgrade alone changes no resource.',
        at: definitions[0]?.directive.span,
        help: 'to let the cluster do that, write the output directory once with --upgrade-services',
      }),
    );
}
