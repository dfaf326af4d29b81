import { type Diagnostic, report } from '../../../grammar/source/diagnostic.ts';
import type { ReplicatedResource } from '../../companion/replicated.ts';
import { convertTimeToMs } from '../../companion/shape.ts';
import type { ManualStep, Operation, Origin } from '../../plan/plan.ts';
import { findReplicationProduct } from '../../plan/replication.ts';
import { replaceSecretsWithPlaceholders } from '../../plan/secret-placeholders.ts';
import { databaseWrappers } from '../../plan/wrapped-agents.ts';
import { doesPrimaryWinFencingRace } from '../cluster-settings/fencing-race.ts';
import {
  banFromOtherNodes,
  type Contribution,
  createClone,
  createPrimitive,
  describeOriginOfClusterElement,
} from '../contribution.ts';
import type { MovingGroup } from '../model/moving-group.ts';
import { isFencingEnabled, type Rule, type RuleContext } from '../rule.ts';
import { describeLimitOfLoss, promoteOnlyCurrentCopy, reportSettingsOfGuard } from './current-copy.ts';
import { warnOfNodeNamesForDrbd } from './drbd-node-names.ts';
import { replicationFindings } from './findings.ts';
import { profileOfOtherAgents, type ReplicationProfile, replicationProfiles } from './products.ts';

const rule = 'replicated resource';

export const replicatedResource: Rule = {
  name: rule,
  sentence:
    'a replicated resource in kp2pcm.yaml becomes a promotable clone, which adopts the running primary at the cutover',
  translateToPacemaker: (context) =>
    (context.options.companion?.replicated ?? []).flatMap((resource) => translateResource(resource, context)),
};

function translateResource(resource: ReplicatedResource, context: RuleContext): Contribution[] {
  const { value: id, at } = resource.name;
  const product = findReplicationProduct(resource.agent.value);
  const profile = product ? replicationProfiles[product] : profileOfOtherAgents;
  const followers = context.groups.filter(({ following }) => following?.replicated === resource);
  const nodes = [...new Set(followers.flatMap((group) => group.nodes))];
  const why = `${id} has a copy of the data on each node, and the cluster promotes one of them`;
  const origin = describeOriginOfClusterElement(rule, 'equivalent', why, [at]);
  const { attributes, secrets } = replaceSecretsWithPlaceholders(id, resource.parameters);
  const primitive = createPrimitive({
    id,
    agent: databaseWrappers.get(resource.agent.value) ?? resource.agent.value,
    attributes: { ...attributes, ...profile.parameters, ...attributes },
    operations: buildOperations(resource, profile),
    origin,
  });
  const decidesFencingRace =
    doesPrimaryWinFencingRace(context) && context.groups.find(({ following }) => following) === followers[0];
  const meta = {
    promotable: 'true',
    // The agents tell a replica about a new primary in their notify action.
    notify: 'true',
    ...(nodes.length < context.cluster.nodes.length && { 'clone-max': `${nodes.length}` }),
    // The group has a priority too, but a failed check can stop it. Pacemaker counts one more for the primary.
    ...(decidesFencingRace && { priority: '1' }),
    ...profile.meta,
    ...replaceSecretsWithPlaceholders(id, resource.meta).attributes,
  };
  const clone = { ...createClone(primitive), meta };
  const servers: Contribution = {
    resources: [primitive, clone],
    constraints: banFromOtherNodes(clone.id, nodes, context.cluster, (node) => ({
      ...origin,
      why: `${node} has no instance that follows ${id}`,
    })),
    secrets,
    manualSteps: listManualSteps(resource, profile, origin),
    diagnostics: [
      ...reportMistakes(resource, followers, primitive.operations),
      ...reportMissingProtection(resource, context),
      ...warnOfNodeNamesForDrbd(resource, nodes, context.cluster),
      ...(profile.needsGuard ? [] : reportSettingsOfGuard(resource)),
    ],
  };
  return profile.needsGuard ? [servers, promoteOnlyCurrentCopy(resource, nodes, origin, context)] : [servers];
}

function buildOperations({ operations }: ReplicatedResource, { timeoutsS }: ReplicationProfile): Operation[] {
  const build = (
    name: keyof typeof timeoutsS,
    key: keyof NonNullable<typeof operations>['value'],
    defaults: Operation['options'] = {},
  ): Operation => {
    const { 'check-level': level, ...options } = operations?.value[key] ?? {};
    const depth = level === undefined ? {} : { OCF_CHECK_LEVEL: `${level}` };
    return { name, options: { ...defaults, timeout: `${timeoutsS[name]}s`, ...options, ...depth } };
  };
  return [
    build('monitor', 'monitor-primary', { interval: '5s', role: 'Promoted' }),
    build('monitor', 'monitor-replica', { interval: '6s', role: 'Unpromoted' }),
    ...(['start', 'stop', 'promote', 'demote', 'notify'] as const).map((name) => build(name, name)),
  ];
}

function listManualSteps(
  resource: ReplicatedResource,
  { preparation, risk, needsGuard }: ReplicationProfile,
  { from }: Origin,
): ManualStep[] {
  const id = resource.name.value;
  const product = findReplicationProduct(resource.agent.value);
  const limit = needsGuard ? `${describeLimitOfLoss(resource)} ` : '';
  const page = product === 'DRBD' ? 'docs/guide/nfs.md' : 'docs/guide/database.md';
  const adoption = product
    ? `Leave the servers running. Preflight checks all this, and ${page} has the commands.`
    : 'Leave the servers running, with the primary on the node that holds the VIPs.';
  return [
    {
      title: `Prepare ${id} for the cluster`,
      instruction: `${preparation} ${adoption}`,
      when: 'before',
      from,
    },
    {
      title: product ? `Know what ${id} loses in a failure` : `The replication of ${id} is not checked`,
      instruction: `${limit}${risk} The primary never fails back by itself. See ${page}.`,
      when: 'after',
      from,
    },
  ];
}

function reportMistakes(
  { name, operations }: ReplicatedResource,
  followers: readonly MovingGroup[],
  [ofPrimary, ofReplica]: readonly Operation[],
): Diagnostic[] {
  const [primaryMs, replicaMs] = [ofPrimary, ofReplica].map((monitor) =>
    convertTimeToMs(monitor?.options['interval'] ?? ''),
  );
  const notFollowed = report(replicationFindings.notFollowed, {
    summary: `no instance follows ${name.value}`,
    at: name.at,
    help: `name the instance whose VIPs belong on the primary: instances: { VI_1: { follows: ${name.value} } }`,
  });
  const sameInterval = report(replicationFindings.sameMonitorInterval, {
    summary: `both monitors of ${name.value} have the interval ${ofPrimary?.options['interval']}`,
    at: operations?.at,
    help: 'give monitor-primary and monitor-replica different intervals, such as 10s and 11s',
  });
  return [
    ...(followers.length === 0 ? [notFollowed] : []),
    ...(primaryMs === replicaMs ? [sameInterval] : []),
  ];
}

function reportMissingProtection({ name, agent }: ReplicatedResource, context: RuleContext): Diagnostic[] {
  const { fencing, companion } = context.options;
  const hasDecided = fencing === 'none' || companion?.fencing?.kind === 'none';
  const unfenced = report(replicationFindings.replicatedWithoutFencing, {
    summary: `${name.value} is replicated, and the cluster has no fencing`,
    detail: 'If the nodes lose contact, each side promotes its copy, and the writes of one side are lost.',
    at: name.at,
    help: 'add fencing devices to this file, or write fencing: watchdog (docs/guide/fencing.md)',
  });
  const unchecked = report(replicationFindings.agentNotChecked, {
    summary: `kp2pcm does not check the replication of ${agent.value}`,
    detail:
      'Neither preflight nor check.sh notices a replica that does not follow, or a unit that starts at boot.',
    at: agent.at,
    help:
      agent.value === 'ocf:heartbeat:pgsql'
        ? 'use ocf:heartbeat:pgsqlms, because the agent pgsql rewrites postgresql.conf when it probes a running server'
        : 'try the migration and a failover on test machines first',
  });
  return [
    ...(isFencingEnabled(context) || hasDecided ? [] : [unfenced]),
    ...(findReplicationProduct(agent.value) ? [] : [unchecked]),
  ];
}
