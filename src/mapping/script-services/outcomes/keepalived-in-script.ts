import {
  type Diagnostic,
  type Finding,
  report,
  type WarningEffect,
} from '../../../../grammar/source/diagnostic.ts';
import { type FailoverCluster, listInstanceConfigsOfAllNodes } from '../../../cluster/failover-cluster.ts';
import { groupByKey } from '../../../collections/group-by-key.ts';
import { nameSettingsAgainstFailback } from '../../../keepalived/instances/failback-advice.ts';
import type { NodeConfiguration, ScriptTouchingKeepalived } from '../../../keepalived/node-configuration.ts';
import { copySuffix } from '../../../keepalived/scripts/line-edits.ts';
import type { ManualStep } from '../../../plan/plan.ts';
import { type Contribution, listSourcePositions } from '../../contribution.ts';
import { pacemakerFindings } from '../../findings.ts';
import type { Rule, RuleContext } from '../../rule.ts';
import { isStopCoveredByService } from '../choice/choose-standbys.ts';
import { scriptFindings } from './script-findings.ts';
import { standbyFiles } from './standby-files.ts';
import { describeFailoverLostByCheck } from './stopping-checks.ts';

export const keepalivedInScript: Rule = {
  name: 'keepalived-in-script',
  sentence:
    'a script that stops Keepalived puts its node on standby instead; one that starts Keepalived, or depends on it in another way, runs unchanged, with a warning',
  translateToPacemaker(context) {
    const { cluster, groups, services, standbys } = context;
    const failbackAdvice = adviseAgainstFailback(groups);
    const found = cluster.configurations.flatMap((configuration) =>
      (configuration.actingScripts ?? []).flatMap((script) => {
        const said = describeScript(script, configuration, context, failbackAdvice);
        return said ? [{ ...script, said }] : [];
      }),
    );
    // All nodes usually have the same script, so equal warnings about it are merged into one.
    const alike = groupByKey(found, ({ said, server, what }) => said.finding.code + (server ? '' : what));
    const stopping = services.analysedChecks.filter(
      ({ name, inScript }) =>
        inScript.some(({ stopsKeepalived }) => stopsKeepalived) && isStopCoveredByService(name, services),
    );
    const task: ManualStep = {
      kind: 'failback',
      title: 'Decide whether the VIPs may fail back',
      instruction: `A check stopped Keepalived, which kept the VIPs off that node. They now fail back when its service runs again. ${failbackAdvice}.`,
      when: 'before',
      from: listSourcePositions(stopping.flatMap(({ definitions }) => definitions)),
    };
    const manualSteps = failbackAdvice && stopping.length > 0 ? [task] : [];
    const files = standbys.scripts.size > 0 ? standbyFiles : [];
    return [...[...alike.values()].map(reportScriptsThatControlKeepalived), { manualSteps, files }];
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

function describeScript(
  script: ScriptTouchingKeepalived,
  configuration: NodeConfiguration,
  context: RuleContext,
  failbackAdvice: string | undefined,
): ScriptWarning | undefined {
  const { cluster, services, standbys } = context;
  const { check, call } = script;
  if (standbys.scripts.has(script)) return describeStandby(script, configuration);
  // A vrrp_script that a Pacemaker resource replaces no longer runs.
  const isReplaced = check !== undefined && services.replacedCheckKeys.has(`script ${check}`);
  if (check !== undefined && call?.verb === 'stop' && isStopCoveredByService(check, services))
    return (
      describeGroupsWithoutService(check, configuration.node, context) ??
      (isReplaced ? undefined : coveredStop)
    );
  if (isReplaced) return undefined;
  const said = describeScriptThatControlsKeepalived(script, configuration, cluster, failbackAdvice);
  const obstacle = standbys.obstacles.get(script);
  return said && obstacle
    ? {
        ...said,
        detail: `${said.detail} No standby replaces the stop, because ${obstacle}.`,
        help: (obstacle === script.reason && script.remedy) || said.help,
      }
    : said;
}

function describeStandby(
  { standby, defect }: ScriptTouchingKeepalived,
  { facts }: NodeConfiguration,
): ScriptWarning {
  // The Keepalived of these systems is built with libmagic, and passes a file without #! to sh.
  const hasLibmagic = /^(?:rhel|centos|rocky|almalinux|ol|fedora)\b/.test(facts?.distribution ?? '');
  if (defect === 'crlf' || (defect && !hasLibmagic))
    return {
      finding: scriptFindings.stopCannotRun,
      does: 'cannot run, so it never takes its node out',
      detail:
        defect === 'crlf'
          ? 'The script has Windows line endings (CRLF), so neither Keepalived nor the cluster can start it.'
          : 'The first two bytes of the script are not #!. Keepalived and the cluster start such a file only on systems like RHEL.',
      help: 'save it with a #! line at the top, Unix line endings and no byte order mark, and try it with Keepalived first',
    };
  const copies = (standby?.files ?? []).map(({ path }) => path + copySuffix).join(', ');
  return {
    finding: scriptFindings.stopBecomesStandby,
    does: 'puts its node on standby, where it stopped Keepalived',
    detail: `${copies && `The cluster runs a copy with that change (${copies}). `}All VIPs leave the node, and it stays out.`,
    help: 'to let the node in again, run pcs node unstandby NODE, or reboot it',
  };
}

function describeFutileStop({ reason }: ScriptTouchingKeepalived): ScriptWarning {
  return {
    finding: scriptFindings.stopIsFutile,
    does: 'has a stop of Keepalived that has no effect',
    detail: `The script does not stop Keepalived today, because ${reason}. It takes no node out of the cluster either.`,
    help: 'if the node should give up its VIPs there, make that work with Keepalived, and translate again',
  };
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
      ...(index > 0
        ? [{ text: 'the same applies here', isOnlyPlace: true as const, at: script.from.directive.span }]
        : []),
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
  if (said === coveredStop || diagnostic.severity === 'note')
    return { diagnostics: [{ ...diagnostic, severity: 'note' }] };
  // Collect the paths of the scripts that stop or start Keepalived, so that MIGRATION.md can tell the user which files
  // to edit.
  const files = [...new Set(scripts.flatMap(({ at }) => at?.file ?? []))];
  const step: ManualStep = {
    warning: diagnostic.code,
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
  { check, server, isRestart }: ScriptTouchingKeepalived,
  failbackAdvice: string | undefined,
): string {
  const change = server
    ? `let each node test its own server in a vrrp_script${suggestReplacementForLvsCheck(server)}`
    : check === undefined
      ? 'test the same condition in a vrrp_script that fails with exit 1'
      : 'let the script fail with exit 1 instead';
  const removal =
    check === undefined
      ? `. Then remove the command that ${isRestart ? 'restarts' : 'stops'} Keepalived`
      : '';
  const tried = `${change}. Track it in each instance without a weight, and try that with Keepalived first${removal}`;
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

function describeStart(
  script: ScriptTouchingKeepalived,
  { instances }: NodeConfiguration,
  failbackAdvice: string | undefined,
): ScriptWarning {
  const start = script.call?.isCertain ? startWarning : { ...startWarning, does: 'may start Keepalived' };
  // A notify script for another state than MASTER runs when the node has already given up the VIPs.
  const mayHoldVips = !script.notify || /^(?:master|any)$/.test(script.notify.event);
  if (!script.isRestart || !mayHoldVips || instances.every(({ preempts }) => preempts.value)) return start;
  return {
    ...start,
    effect: 'failover-is-lost',
    detail: `${start.detail} Because of nopreempt, the restart also moves the VIPs today, so its removal alone would lose that failover.`,
    help: suggestAlternativeToStoppingKeepalived(script, failbackAdvice),
  };
}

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
  const { check, call } = script;
  if (call?.verb === 'start') return describeStart(script, configuration, failbackAdvice);
  if (call?.verb === 'ask' && check !== undefined)
    return call.isCertain
      ? statusQueryWarning
      : {
          ...statusQueryWarning,
          does: 'may fail on every node as soon as Keepalived is stopped',
          help: 'remove that test from the check before the migration. It never caused a failover, because a stopped Keepalived runs no checks',
        };
  if (call?.verb === 'futile-stop') return describeFutileStop(script);
  if (call && call.verb !== 'stop') return describeDependencyOnKeepalived(call.verb);
  // List all VRRP instances of the node. A script that stops Keepalived makes all of them fail over, so the warning
  // about that script must name them all.
  const names = configuration.instances.map(({ name }) => name);
  if (names.length === 0) return undefined;
  const stop: ScriptWarning = {
    effect: 'failover-is-lost',
    finding: pacemakerFindings.scriptStopsKeepalived,
    does: `${call?.isCertain ? 'stops' : 'may stop'} Keepalived to give up the VIPs`,
    detail:
      'With Pacemaker, stopping Keepalived moves nothing, so this failover of ' +
      `${names.length > 3 ? 'all instances' : names.join(', ')} would no longer happen.`,
    help: suggestAlternativeToStoppingKeepalived(script, failbackAdvice),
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
  return `, as for ${address.text}: script "/usr/bin/bash -c ': </dev/tcp/${address.text}/${port}'"`;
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
