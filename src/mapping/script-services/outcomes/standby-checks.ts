import { type Diagnostic, report } from '../../../../grammar/source/diagnostic.ts';
import type { FailoverCluster } from '../../../cluster/failover-cluster.ts';
import { groupByKey } from '../../../collections/group-by-key.ts';
import {
  after,
  type Conditions,
  type Contender,
  computeEffectivePriority,
  copyGroupWithAllServicesRunning,
  copyGroupWithModifiedChecks,
  type ElectionGroup,
  listChecksWithEffectiveWeights,
  type StoppedService,
  type TrackedObject,
  usualConditions,
} from '../../../keepalived/election.ts';
import { settle } from '../../../keepalived/run-election.ts';
import { listServiceNamesOfResourceAgent } from '../../../keepalived/services/service-idioms.ts';
import { getResourceLookupTables } from '../../../plan/contents.ts';
import { ElementIds } from '../../../plan/element-ids.ts';
import type { Plan } from '../../../plan/plan.ts';
import { pacemakerFindings } from '../../findings.ts';
import { type MovingGroup, mapInstancesToResourceGroups } from '../../model/moving-group.ts';
import { appendSyncGroupAdvice } from '../../model/sync-group-advice.ts';

/** A Keepalived check that always fails on a standby node, because a notify script stops the tested service there. */
interface StandbyCheck {
  readonly node: string;
  readonly object: TrackedObject;
  readonly stopped: StoppedService;
}

/**
 * Warns about Keepalived checks that always fail on standby nodes, because a notify script stops the tested service.
 * The warning also says whether the check will still fail after the migration.
 * @param toMigratedGroup Adapts a simulated VRRP election to the behaviour of Pacemaker.
 */
export function reportChecksThatFailOnStandby(
  elections: readonly ElectionGroup[],
  toMigratedGroup: (group: ElectionGroup) => ElectionGroup,
  plan: Plan,
  cluster: FailoverCluster,
): Diagnostic[] {
  let groups: readonly MovingGroup[] | undefined;
  const { primitives } = getResourceLookupTables(plan);
  const managedUnits = new Set(primitives.flatMap(({ agent }) => listServiceNamesOfResourceAgent(agent)));
  return elections.flatMap((group) => {
    const found = group.contenders.flatMap(findChecksFailingOnStandby);
    if (found.length === 0) return [];
    groups ??= mapInstancesToResourceGroups(cluster, new ElementIds(), {});
    const allGroups = { groups, cluster };
    const remainingChecks = new Set(
      toMigratedGroup(group).contenders.flatMap(findChecksFailingOnStandby).map(formatTrackedObjectKey),
    );
    return [...groupByKey(found, formatTrackedObjectKey).values()].flatMap((checks) => {
      const effect =
        checks[0].object.weight === 0
          ? explainWhyStandbyCannotTakeOver(group, checks)
          : warnAboutIneffectiveCheckWeight(group, checks[0]);
      return effect
        ? warnAboutCheckFailingOnStandby(
            group,
            checks,
            effect,
            remainingChecks.has(formatTrackedObjectKey(checks[0]))
              ? 'remains'
              : managedUnits.has(checks[0].stopped.unit)
                ? 'is replaced'
                : 'has no effect',
            appendSyncGroupAdvice(checks[0].stopped.unit, group.name, allGroups),
          )
        : [];
    });
  });
}

const formatTrackedObjectKey = ({ object: { kind, name } }: StandbyCheck) => `${kind} ${name}`;

function findChecksFailingOnStandby(vrrpNode: Contender): StandbyCheck[] {
  const objects = vrrpNode.members.flatMap((member) => listChecksWithEffectiveWeights(vrrpNode, member));
  return [...groupByKey(objects, ({ kind, name }) => `${kind} ${name}`).values()].flatMap(([object]) =>
    object.stopped?.isOwn ? [{ node: vrrpNode.node, object, stopped: object.stopped }] : [],
  );
}

/**
 * The text of a warning about a Keepalived check that always fails on standby nodes. The text describes what goes wrong
 * in the existing Keepalived setup.
 */
interface StandbyWarning {
  /** Returns the first line, which is more careful if the problem depends on a condition in a script. */
  readonly summarize: (isCertain: boolean) => string;
  readonly detail: string;
}

const describeInability = (isCertain: boolean): string => (isCertain ? 'can never' : 'may be unable to');

function explainWhyStandbyCannotTakeOver(
  group: ElectionGroup,
  checks: readonly [StandbyCheck, ...StandbyCheck[]],
): StandbyWarning {
  const [{ object, stopped }] = checks;
  const { unit, state } = stopped;
  const failing = `${object.name} fails, and the node stays in FAULT, where nothing starts ${unit}`;
  if (state === 'fault')
    return {
      summarize: (isCertain) =>
        `a node that was in FAULT ${describeInability(isCertain)} take over ${group.name}`,
      detail: `Today a notify script stops ${unit} in FAULT, even after a short link failure. Then ${failing}.`,
    };
  if (state === 'stop')
    return {
      summarize: (isCertain) =>
        `a node on which Keepalived was restarted ${describeInability(isCertain)} take over ${group.name}`,
      detail: `Today a notify script stops ${unit} when Keepalived stops. After Keepalived's next start, ${failing}.`,
    };
  const nodes = [...new Set(checks.map(({ node }) => node))];
  const isEverywhere = group.contenders.every(({ node }) => nodes.includes(node));
  const atStart =
    isEverywhere && checks.every((check) => check.stopped.isNoticedFirst)
      ? ' If all nodes start together, none becomes MASTER.'
      : '';
  return {
    summarize: (isCertain) =>
      isEverywhere
        ? `a node without the VIPs of ${group.name} ${describeInability(isCertain)} take them over`
        : `${nodes.join(' and ')} ${describeInability(isCertain)} take over the VIPs of ${group.name}`,
    detail: `Today a notify script stops ${unit} in BACKUP. Then ${failing}.${atStart}`,
  };
}

/**
 * Returns a warning if a check with a weight can never cause a failover, and undefined otherwise.
 * For example, notify_backup stops haproxy, so the haproxy check always fails on the standby nodes. When haproxy fails
 * on the master too, the weight applies to every node, and the master still has the highest priority.
 */
function warnAboutIneffectiveCheckWeight(
  originalGroup: ElectionGroup,
  { object, stopped }: StandbyCheck,
): StandbyWarning | undefined {
  if (stopped.state !== 'backup') return undefined;
  // kp2pcm sometimes only guesses which service a track script tests, for example haproxy for chk_haproxy.sh. The user
  // should get a warning in that case too. So simulate the VRRP election as if the guess were certain, which means that
  // the script fails wherever haproxy is stopped.
  const group = copyGroupWithModifiedChecks(originalGroup, (tracked) =>
    tracked.map((one) =>
      one.stopped && one.name === object.name ? { ...one, stopped: { ...one.stopped, isGuess: false } } : one,
    ),
  );
  const [initialState, ...others] = settle(group, usualConditions, []);
  const [index = -1, ...more] = initialState?.masters ?? [];
  const activeNode = group.contenders[index];
  if (!initialState || !activeNode || others.length + more.length > 0) return undefined;
  const running = after(usualConditions, { kind: 'fails', node: activeNode.node, object });
  const failed: Conditions = { ...running, ...(initialState.stopped && { stopped: initialState.stopped }) };
  const leaves = (election: ElectionGroup, conditions: Conditions) =>
    settle(election, conditions, initialState.masters).some(({ masters }) => !masters.includes(index));
  if (leaves(group, failed) || !leaves(copyGroupWithAllServicesRunning(group), running)) return undefined;
  const priorities = group.contenders.flatMap((contender) => {
    const [member] = contender.members;
    return member
      ? [`${contender.node} has ${computeEffectivePriority(group, contender, member, failed)}`]
      : [];
  });
  return {
    summarize: (isCertain) =>
      `a failure of ${stopped.unit} ${isCertain ? 'never moves' : 'may never move'} ${group.name} away from ${activeNode.node}`,
    detail:
      `Today a notify script stops ${stopped.unit} in BACKUP, so ${object.name} fails on all other nodes ` +
      `too. While the check fails on ${activeNode.node}, the priorities are: ${priorities.join(', ')}.`,
  };
}

function warnAboutCheckFailingOnStandby(
  { name }: ElectionGroup,
  checks: readonly [StandbyCheck, ...StandbyCheck[]],
  { summarize, detail }: StandbyWarning,
  checkAfterMigration: 'remains' | 'is replaced' | 'has no effect',
  syncGroupAdvice: string,
): Diagnostic {
  const [{ object, stopped }, ...others] = checks;
  const { unit, by, isConditional } = stopped;
  const isGuess = stopped.isGuess && !isConditional;
  const [entry, definition = entry] = object.from;
  const migrated = {
    remains: isConditional
      ? `The migration changes neither the notify script nor the check.`
      : `After the migration, the problem remains: the notify script still stops ${unit}, and the check still counts.`,
    'is replaced': `After the migration, the problem is gone: the cluster runs ${unit} together with the VIPs, and does not use the check.`,
    'has no effect':
      `After the migration, the notify script still stops ${unit}, and the check still runs. ` +
      `But the check no longer moves the VIPs, even if ${unit} fails on the active node.`,
  }[checkAfterMigration];
  const doubt =
    isConditional === 'on whether sh is bash'
      ? `${object.name} has syntax of bash, such as &>, but sh runs it. Where sh is dash, as on Debian and Ubuntu, its ` +
        `result may not depend on ${unit} at all. Start the script with #!/bin/bash. Under bash, this applies: `
      : isConditional
        ? `The scripts test or stop ${unit} only under a condition that kp2pcm cannot decide. There is no ` +
          'problem if the check skips its test on a node without the VIPs. Otherwise, this applies: '
        : isGuess
          ? 'kp2pcm guesses this dependency from the name and the command of the check. '
          : '';
  const summary = summarize(!isConditional);
  return report(pacemakerFindings.checkOfStopped, {
    summary: isGuess ? `${summary}, if ${object.name} needs ${unit}` : summary,
    detail: doubt + detail,
    after: migrated,
    effect:
      checkAfterMigration === 'remains' && !isConditional && !isGuess ? 'problem-remains' : 'problem-may-end',
    at: by[0],
    notes: [
      ...by.slice(1).map((at) => ({ text: `this command stops ${unit}`, at })),
      {
        text: `${object.name} ${isGuess ? 'seems to test' : 'tests'} ${unit}`,
        ...(definition && { at: definition }),
      },
      ...others.flatMap((other) => {
        const [at] = other.stopped.by;
        return at && at !== by[0] ? [{ text: `${other.node} stops it here`, at }] : [];
      }),
    ],
    help:
      checkAfterMigration !== 'is replaced'
        ? `${isConditional ? `accept this warning if the check succeeds on a node without the VIPs. Otherwise ` : ''}let ` +
          `${unit} run on every node, and remove this stop command. ` +
          `Or make it a service in kp2pcm.yaml with \`follows: ${name}\`, remove ${object.name}, ` +
          `and remove the commands that start and stop ${unit} from the scripts${syncGroupAdvice}`
        : `to fix it before the migration, remove ${object.name} from ${name}, or remove this stop command`,
  });
}
