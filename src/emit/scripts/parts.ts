import { agentText } from '../../../templates/agents/index.ts';
import type { PartName } from '../../../templates/scripts/index.ts';
import { toCurrentAgentName } from '../../earlier-releases/agent-names.ts';
import { standbyProgram } from '../../keepalived/scripts/line-edits.ts';
import { getResourceLookupTables } from '../../plan/contents.ts';
import type { Plan, PlanAddress, PlanFile } from '../../plan/plan.ts';
import { hasOrdersAroundClonedService } from '../../plan/ready-service.ts';
import { findAgentOfFollowedClone, type ReplicationAgent } from '../../plan/replication.ts';
import { isRetryWrapper, unwrapAgent } from '../../plan/wrapped-agents.ts';
import { type ScriptName, scriptNames } from '../output-files.ts';

/** A file of shell code from templates/scripts that kp2pcm copies into generated scripts such as migrate.sh. */
interface ScriptPart {
  readonly name: PartName;
  /** The generated scripts that contain this file. */
  readonly in: readonly ScriptName[];
  /** If this is set, the file is included only if the function returns true for the migration plan. */
  readonly when?: (plan: Plan) => boolean;
}

const allScripts = scriptNames;
const scriptsThatInspectCluster: readonly ScriptName[] = ['migrate.sh', 'rollback.sh', 'check.sh'];
const scriptsThatChangeCluster: readonly ScriptName[] = ['migrate.sh', 'rollback.sh'];
const scriptsThatRunChecks: readonly ScriptName[] = ['migrate.sh', 'check.sh'];

/** Returns a function that tells whether a plan uses a resource agent whose name matches the pattern. */
const createAgentUsagePredicate = (agentNamePattern: RegExp) => (plan: Plan) =>
  getResourceLookupTables(plan).primitives.some(({ agent }) =>
    agentNamePattern.test(isRetryWrapper(agent) ? unwrapAgent(agent) : agent),
  );

export function isAgentFile({ content }: Pick<PlanFile, 'content'>): boolean {
  return Object.values(agentText).some((text) => text === content);
}

/** The setting also applies to a check that runs a program of the system, which is not among the plan's scripts. */
const hasScriptSecurity = (plan: Plan): boolean =>
  (plan.scripts ?? []).some(({ mustBeSafe }) => mustBeSafe) ||
  getResourceLookupTables(plan).primitives.some((primitive) =>
    [primitive, ...(primitive.attributesOnNodes ?? [])].some(
      ({ attributes }) => 'script_security' in attributes,
    ),
  );

/** True if Keepalived runs any user script, even one that the migration replaces or drops. */
const hasUserScripts = ({ scripts = [], fates }: Plan) =>
  scripts.length > 0 ||
  fates.some(({ path }) => /\/(?:\w*script|notify\w*|misc_path|quorum_(?:up|down))$/.test(path));

/**
 * True if Pacemaker runs a notify script from keepalived.conf, or replaces such a script with a resource. Notify
 * scripts that the migration simply drops do not count.
 */
const hasNotifyScripts = (plan: Plan) =>
  plan.fates.some(({ rule }) => rule === 'covered-script' || rule === 'followed resource') ||
  getResourceLookupTables(plan).primitives.some(
    ({ agent, origin }) => agent === 'ocf:kp2pcm:notify' || origin.rule === 'notified-service',
  );

const hasSeveralGroups = ({ instances }: Plan) => new Set(instances.map(({ group }) => group)).size > 1;

const needsQuietStart = (plan: Plan) => hasNotifyScripts(plan) || hasSeveralGroups(plan);

/**
 * True if the plan has so many pcs commands that migrate.sh should run them all in one pcs process. Each start of pcs
 * takes about half a second.
 */
const shouldBatchPcsCommands = ({ commands }: Plan) =>
  commands.filter(({ step }) => step === 'configure').length > 10;

const usesKp2pcmVipAgent = (plan: Plan) =>
  getResourceLookupTables(plan).primitives.some(({ agent }) =>
    /^ocf:kp2pcm:(?:vip|address|addresses)$/.test(toCurrentAgentName(agent)),
  );

const hasVipsOfFamily = (family: PlanAddress['family']) => (plan: Plan) =>
  getResourceLookupTables(plan).addresses.some((vip) => vip.family === family);

const hasQuorumDevice = ({ cluster }: Plan) => cluster.quorumDevice !== undefined;
const hasAssumedSettings = ({ assumedSettings = [] }: Plan) => assumedSettings.length > 0;
const hasStandbyScripts = ({ files }: Plan) => files.some(({ path }) => path === standbyProgram);
const hasWatchdog = ({ cluster }: Plan) => cluster.watchdog !== undefined;

const followsPrimary = ({ followed = [] }: Plan): boolean => followed.length > 0;

/** Returns a function that tells whether a group follows this agent, or a clone whose agent the plan does not know. */
const mayFollowAgent =
  (agent: ReplicationAgent) =>
  (plan: Plan): boolean =>
    (plan.followed ?? []).some((followed) => (findAgentOfFollowedClone(plan, followed) ?? agent) === agent);

const hasReplicaGuard = createAgentUsagePredicate(/^ocf:kp2pcm:replica-guard$/);
const mayFollowDatabase = (plan: Plan): boolean =>
  mayFollowAgent('ocf:heartbeat:pgsqlms')(plan) || mayFollowAgent('ocf:heartbeat:redis')(plan);

const hasMounts = (plan: Plan): boolean => getResourceLookupTables(plan).hasMounts;
const hasNfsServer = createAgentUsagePredicate(/^ocf:heartbeat:nfsserver$/);

/**
 * The parts in templates/scripts, in the order in which they are joined into a generated script.
 * The order matters, because the functions of a hook run in the order in which the files have added them.
 */
const parts: readonly ScriptPart[] = [
  { name: 'run', in: allScripts },
  { name: 'hooks', in: allScripts },
  { name: 'nodes', in: allScripts },
  { name: 'state-files', in: allScripts },
  { name: 'earlier-releases', in: allScripts },
  { name: 'pcs-commands', in: scriptsThatInspectCluster },
  { name: 'plan', in: scriptsThatInspectCluster },
  { name: 'scores', in: scriptsThatInspectCluster },
  { name: 'addresses', in: scriptsThatInspectCluster },
  { name: 'placeholders', in: scriptsThatChangeCluster },
  { name: 'keepalived-options', in: ['migrate.sh', 'rollback.sh', 'backup.sh'] },
  { name: 'keepalived', in: ['migrate.sh', 'rollback.sh', 'backup.sh'] },
  { name: 'pacemaker', in: scriptsThatInspectCluster },
  { name: 'node-state', in: scriptsThatInspectCluster },
  { name: 'checklist', in: scriptsThatInspectCluster },
  { name: 'remedies', in: scriptsThatInspectCluster },
  { name: 'unseen-nodes', in: scriptsThatRunChecks },
  { name: 'failing-checks', in: scriptsThatRunChecks },
  {
    name: 'role-checks',
    in: scriptsThatRunChecks,
    when: (plan) => (plan.roleChecks ?? []).length > 0 || hasUserScripts(plan) || followsPrimary(plan),
  },
  { name: 'failover', in: scriptsThatRunChecks },
  { name: 'ipv4-vips', in: scriptsThatRunChecks, when: hasVipsOfFamily('ipv4') },
  { name: 'assumed-names', in: allScripts, when: ({ nodes }) => nodes.some(({ variable }) => variable) },
  { name: 'start-at-boot', in: scriptsThatChangeCluster },
  { name: 'split-brain', in: scriptsThatChangeCluster },
  { name: 'keepalived-settings', in: scriptsThatChangeCluster },
  { name: 'setting-differences', in: ['migrate.sh'], when: hasAssumedSettings },
  { name: 'compare-settings', in: ['migrate.sh'], when: hasAssumedSettings },
  { name: 'scan-commands', in: ['migrate.sh'] },
  { name: 'find-controls', in: ['migrate.sh'] },
  { name: 'describe-controls', in: ['migrate.sh'] },
  { name: 'report-controls', in: ['migrate.sh'] },
  // Every plan needs these parts, because Keepalived or an earlier plan may drop packets that this plan accepts.
  { name: 'drop-rules', in: ['migrate.sh'] },
  { name: 'compare-drop-rules', in: ['migrate.sh'] },
  { name: 'rollback-drop-rules', in: ['rollback.sh'] },
  { name: 'neighbour-proxy', in: ['rollback.sh'], when: hasVipsOfFamily('ipv6') },
  { name: 'drop-ins', in: scriptsThatChangeCluster },
  { name: 'own-address-program', in: ['migrate.sh'] },
  { name: 'own-address-files', in: ['migrate.sh'] },
  { name: 'own-address-setup', in: ['migrate.sh'] },
  { name: 'own-address-removal', in: ['rollback.sh'] },
  { name: 'own-address-check', in: ['check.sh'] },
  { name: 'quorum-device-unpin', in: scriptsThatChangeCluster },
  { name: 'create-backup', in: ['migrate.sh', 'backup.sh'] },
  { name: 'agent-states', in: scriptsThatChangeCluster },
  { name: 'remove-plan', in: scriptsThatChangeCluster },
  { name: 'packages', in: ['migrate.sh'] },
  { name: 'install-files', in: ['migrate.sh'] },
  { name: 'preflight', in: ['migrate.sh'] },
  { name: 'cluster', in: ['migrate.sh'] },
  { name: 'corosync-network', in: ['migrate.sh'], when: hasAssumedSettings },
  { name: 'network-preflight', in: ['migrate.sh'], when: hasAssumedSettings },
  { name: 'ports', in: ['migrate.sh'] },
  { name: 'firewall-commands', in: ['migrate.sh'] },
  { name: 'configure', in: ['migrate.sh'] },
  { name: 'merge-plans', in: ['migrate.sh'] },
  { name: 'run-commands', in: ['migrate.sh'], when: shouldBatchPcsCommands },
  { name: 'batch-commands', in: ['migrate.sh'], when: shouldBatchPcsCommands },
  { name: 'plan-files', in: ['migrate.sh'], when: ({ files }) => !files.every(isAgentFile) },
  { name: 'change', in: ['migrate.sh'] },
  { name: 'cutover', in: ['migrate.sh'] },
  { name: 'leave-cluster', in: ['rollback.sh'] },
  { name: 'write-scripts', in: ['migrate.sh'] },
  { name: 'migrate', in: ['migrate.sh'] },
  { name: 'backup', in: ['backup.sh'] },
  { name: 'rollback', in: ['rollback.sh'] },
  { name: 'placeholder-guard', in: ['rollback.sh'], when: hasSeveralGroups },
  { name: 'check', in: ['check.sh'] },
  { name: 'installed-files', in: ['check.sh'] },
  { name: 'absent-checks', in: ['check.sh'], when: createAgentUsagePredicate(/^ocf:kp2pcm:track/) },
  { name: 'check-drift', in: ['check.sh'] },
  { name: 'plan-drift', in: ['check.sh'] },
  { name: 'operation-drift', in: ['check.sh'] },
  { name: 'score-drift', in: ['check.sh'] },
  { name: 'protection-drift', in: ['check.sh'], when: followsPrimary },
  { name: 'order-drift', in: ['check.sh'], when: hasOrdersAroundClonedService },
  { name: 'notify-drift', in: ['check.sh'], when: createAgentUsagePredicate(/^ocf:kp2pcm:notify$/) },
  { name: 'daemons', in: scriptsThatChangeCluster, when: hasUserScripts },
  { name: 'find-keepalived', in: ['migrate.sh'], when: hasUserScripts },
  { name: 'unreplaced-stops', in: ['migrate.sh'], when: hasUserScripts },
  { name: 'standby-copies', in: scriptsThatInspectCluster, when: hasStandbyScripts },
  { name: 'standby-install', in: ['migrate.sh'], when: hasStandbyScripts },
  { name: 'standby-rollback', in: ['rollback.sh'], when: hasStandbyScripts },
  { name: 'unsafe-paths', in: scriptsThatRunChecks, when: hasScriptSecurity },
  { name: 'script-security', in: scriptsThatRunChecks, when: hasScriptSecurity },
  { name: 'try-scripts', in: ['migrate.sh'], when: hasUserScripts },
  {
    name: 'compare-scripts',
    in: ['migrate.sh'],
    when: ({ scriptCopies = [] }) => scriptCopies.some(({ isEditedOnNode }) => !isEditedOnNode),
  },
  {
    name: 'groups-without-vip',
    in: scriptsThatRunChecks,
    when: ({ instances }) => instances.some(({ addresses }) => addresses.length === 0),
  },
  {
    name: 'watcher',
    in: scriptsThatRunChecks,
    when: ({ files }) => files.some(({ path }) => path.endsWith('/watcher.py')),
  },
  { name: 'included-files', in: ['rollback.sh'], when: needsQuietStart },
  { name: 'quiet-start', in: ['rollback.sh'], when: needsQuietStart },
  {
    name: 'allow-migrate',
    in: ['migrate.sh'],
    when: (plan) => getResourceLookupTables(plan).primitives.some(({ meta }) => 'allow-migrate' in meta),
  },
  { name: 'agent-preflight', in: ['migrate.sh'], when: createAgentUsagePredicate(/:(?:IPaddr2|Route)$/) },
  { name: 'ip-addr2', in: ['migrate.sh'], when: createAgentUsagePredicate(/:IPaddr2$/) },
  { name: 'route-agent', in: ['migrate.sh'], when: createAgentUsagePredicate(/:Route$/) },
  {
    name: 'fatal-starts',
    in: scriptsThatRunChecks,
    when: createAgentUsagePredicate(/^ocf:(?:heartbeat|kp2pcm):(?:nginx|Filesystem|exportfs)$/),
  },
  {
    name: 'ipv6-vips',
    in: ['migrate.sh'],
    when: (plan) =>
      getResourceLookupTables(plan).primitives.some(
        ({ agent, attributes }) =>
          unwrapAgent(agent) === 'ocf:heartbeat:IPaddr2' &&
          ('nodad' in attributes || attributes['ip']?.includes(':')),
      ),
  },
  { name: 'address-lists', in: scriptsThatInspectCluster, when: usesKp2pcmVipAgent },
  {
    name: 'routes',
    in: scriptsThatChangeCluster,
    when: createAgentUsagePredicate(/^ocf:(?:heartbeat:Route|kp2pcm:ip-route)$/),
  },
  {
    name: 'preempt-delay',
    in: ['check.sh'],
    when: createAgentUsagePredicate(/^ocf:kp2pcm:preempt-delay$/),
  },
  { name: 'quorum-device-settings', in: scriptsThatRunChecks },
  { name: 'quorum-device-removal', in: ['migrate.sh'] },
  { name: 'quorum-device', in: scriptsThatRunChecks, when: hasQuorumDevice },
  { name: 'quorum-device-login', in: ['migrate.sh'], when: hasQuorumDevice },
  { name: 'quorum-device-machine', in: ['migrate.sh'], when: hasQuorumDevice },
  { name: 'quorum-device-pin', in: ['migrate.sh'], when: hasQuorumDevice },
  { name: 'quorum-device-setup', in: ['migrate.sh'], when: hasQuorumDevice },
  { name: 'fencing', in: ['migrate.sh'], when: ({ cluster }) => cluster.fencing !== 'none' },
  { name: 'unfenced-nodes', in: ['check.sh'], when: ({ cluster }) => cluster.fencing === 'devices' },
  { name: 'watchdog-record', in: ['migrate.sh'] },
  { name: 'watchdog-record', in: ['rollback.sh'], when: hasWatchdog },
  { name: 'watchdog-guard', in: ['migrate.sh'] },
  { name: 'watchdog-check', in: scriptsThatInspectCluster, when: hasWatchdog },
  { name: 'watchdog', in: scriptsThatChangeCluster, when: hasWatchdog },
  { name: 'watchdog-setup', in: ['migrate.sh'], when: hasWatchdog },
  { name: 'watchdog-rollback', in: ['rollback.sh'], when: hasWatchdog },
  {
    name: 'banned-nodes',
    in: scriptsThatRunChecks,
    when: ({ constraints }) => constraints.some(({ kind }) => kind === 'avoids'),
  },
  { name: 'secrets', in: ['migrate.sh'], when: ({ secrets }) => secrets.length > 0 },
  {
    name: 'services',
    in: scriptsThatChangeCluster,
    when: createAgentUsagePredicate(/^systemd:|:(?:Filesystem|nginx|nfsserver|attribute)$/),
  },
  {
    name: 'unit-handover',
    in: ['migrate.sh'],
    when: createAgentUsagePredicate(/^systemd:|^ocf:pacemaker:attribute$/),
  },
  { name: 'unit-health', in: scriptsThatRunChecks, when: createAgentUsagePredicate(/^systemd:/) },
  { name: 'nfs', in: scriptsThatInspectCluster, when: hasNfsServer },
  { name: 'nfs-preflight', in: ['migrate.sh'], when: hasNfsServer },
  { name: 'nfs-cutover', in: ['migrate.sh'], when: hasNfsServer },
  { name: 'nfs-rollback', in: ['rollback.sh'], when: hasNfsServer },
  { name: 'replication', in: scriptsThatInspectCluster, when: followsPrimary },
  { name: 'discover-servers', in: scriptsThatInspectCluster, when: mayFollowDatabase },
  { name: 'replication-parameters', in: scriptsThatInspectCluster, when: mayFollowDatabase },
  { name: 'replication-drbd', in: scriptsThatInspectCluster, when: mayFollowAgent('ocf:linbit:drbd') },
  {
    name: 'replication-pgsqlms',
    in: scriptsThatInspectCluster,
    when: mayFollowAgent('ocf:heartbeat:pgsqlms'),
  },
  { name: 'replication-redis', in: scriptsThatInspectCluster, when: mayFollowAgent('ocf:heartbeat:redis') },
  { name: 'current-copy', in: scriptsThatRunChecks, when: hasReplicaGuard },
  { name: 'replication-check', in: scriptsThatRunChecks, when: followsPrimary },
  { name: 'replication-drill', in: ['check.sh'], when: followsPrimary },
  { name: 'replication-preflight', in: ['migrate.sh'], when: followsPrimary },
  { name: 'replication-restart', in: ['migrate.sh'], when: followsPrimary },
  { name: 'replication-cutover', in: ['migrate.sh'], when: followsPrimary },
  { name: 'current-copy-adoption', in: ['migrate.sh'], when: hasReplicaGuard },
  { name: 'earlier-database-agents', in: ['migrate.sh'], when: hasReplicaGuard },
  { name: 'replication-rollback', in: ['rollback.sh'], when: followsPrimary },
  { name: 'mounts', in: scriptsThatRunChecks, when: hasMounts },
  { name: 'disk-guard', in: ['migrate.sh'], when: hasMounts },
  {
    name: 'adopt-checks',
    in: ['migrate.sh'],
    when: createAgentUsagePredicate(/^ocf:(?:kp2pcm:track|heartbeat:ethmonitor)/),
  },
  {
    name: 'earlier-check-agent',
    in: ['migrate.sh'],
    when: createAgentUsagePredicate(/^ocf:kp2pcm:track-script$/),
  },
  { name: 'adopt-states', in: ['migrate.sh'], when: createAgentUsagePredicate(/^ocf:kp2pcm:notify$/) },
  {
    name: 'virtual-interfaces',
    in: ['migrate.sh'],
    when: (plan) =>
      getResourceLookupTables(plan).addresses.some(({ leaves }) => leaves) ||
      createAgentUsagePredicate(/^ocf:kp2pcm:vmac$/)(plan),
  },
  { name: 'balancers', in: scriptsThatInspectCluster, when: ({ balancers = [] }) => balancers.length > 0 },
  { name: 'balancer-peers', in: ['migrate.sh'], when: ({ balancers = [] }) => balancers.length > 1 },
  {
    name: 'give-back-network',
    in: ['rollback.sh'],
    when: createAgentUsagePredicate(/^ocf:kp2pcm:(?:notify|fifo|vmac|no-accept)$|^ocf:heartbeat:Route$/),
  },
];

/** Returns the names of the files in templates/scripts that a generated script needs for the given plan, in order. */
export function selectPartsOfScript(plan: Plan, script: ScriptName): PartName[] {
  return parts
    .filter((part) => part.in.includes(script) && (part.when?.(plan) ?? true))
    .map(({ name }) => name);
}
