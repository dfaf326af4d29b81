import { agentText } from '../../../templates/agents/index.ts';
import type { PartName } from '../../../templates/scripts/index.ts';
import { checkerSecretFile } from '../../keepalived/lvs/checker-file.ts';
import { standbyProgram } from '../../keepalived/scripts/line-edits.ts';
import { getResourceLookupTables } from '../../plan/contents.ts';
import { hasRedundantCorosyncLinks } from '../../plan/downtime-by-event.ts';
import { ganeshaHostNamePath } from '../../plan/ganesha-files.ts';
import type { Plan, PlanAddress, PlanFile } from '../../plan/plan.ts';
import { hasOrdersAroundClonedService } from '../../plan/ready-service.ts';
import { findAgentOfFollowedClone, type ReplicationAgent } from '../../plan/replication.ts';
import { hasStaticEntries } from '../../plan/static-network.ts';
import { isRetryWrapper, unwrapAgent } from '../../plan/wrapped-agents.ts';
import { type ScriptName, scriptNames } from '../output-files.ts';
import type { ListedPart, Purpose } from './list-of-parts.ts';

/** A file of shell code from templates/scripts that kp2pcm copies into generated scripts such as migrate.sh. */
interface ScriptPart {
  readonly name: PartName;
  /** The heading under which the list of parts in a script has this file. */
  readonly for: Purpose;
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

const needsQuietStart = (plan: Plan) =>
  hasNotifyScripts(plan) ||
  hasSeveralGroups(plan) ||
  plan.fates.some(({ path }) => path === 'global_defs/vrrp_startup_delay');

/**
 * True if the plan has so many pcs commands that migrate.sh should run them all in one pcs process. Each start of pcs
 * takes about half a second.
 */
const shouldBatchPcsCommands = ({ commands }: Plan) =>
  commands.filter(({ step }) => step === 'configure').length > 10;

const usesKp2pcmVipAgent = (plan: Plan) =>
  getResourceLookupTables(plan).primitives.some(({ agent }) =>
    /^ocf:kp2pcm:(?:vip|address|addresses)$/.test(agent),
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

const hasCommandsWithSecrets = ({ commandsWithSecrets = [] }: Plan): boolean =>
  commandsWithSecrets.length > 0;

const hasMounts = (plan: Plan): boolean => getResourceLookupTables(plan).hasMounts;
const hasNfsServer = createAgentUsagePredicate(/^ocf:heartbeat:nfsserver$/);
const hasGanesha = ({ files }: Plan) => files.some(({ path }) => path === ganeshaHostNamePath);

const isBalancedBy = (keeper: string) => (plan: Plan) => plan.balancers?.[0]?.keeper === keeper;

const hasEditableFiles = (plan: Plan): boolean => (plan.balancers ?? []).length > 0 || hasStaticEntries(plan);

/**
 * The parts in templates/scripts, in the order in which they are joined into a generated script.
 * The order matters, because the functions of a hook run in the order in which the files have added them.
 */
const parts: readonly ScriptPart[] = [
  { name: 'run', for: 'shared', in: allScripts },
  { name: 'hooks', for: 'shared', in: allScripts },
  { name: 'nodes', for: 'shared', in: allScripts },
  { name: 'state-files', for: 'shared', in: allScripts },
  { name: 'plain-state', for: 'updates', in: allScripts },
  { name: 'unsupported-cluster', for: 'updates', in: scriptsThatChangeCluster },
  { name: 'pcs-commands', for: 'shared', in: scriptsThatInspectCluster },
  { name: 'plan', for: 'shared', in: scriptsThatInspectCluster },
  { name: 'scores', for: 'shared', in: scriptsThatInspectCluster },
  { name: 'addresses', for: 'shared', in: scriptsThatInspectCluster },
  { name: 'placeholders', for: 'shared', in: scriptsThatChangeCluster },
  { name: 'keepalived-options', for: 'shared', in: allScripts },
  { name: 'config-test', for: 'shared', in: allScripts },
  { name: 'keepalived', for: 'shared', in: ['migrate.sh', 'rollback.sh', 'backup.sh'] },
  { name: 'pacemaker', for: 'shared', in: scriptsThatInspectCluster },
  { name: 'node-state', for: 'shared', in: scriptsThatInspectCluster },
  { name: 'checklist', for: 'checks', in: scriptsThatInspectCluster },
  { name: 'remedies', for: 'checks', in: scriptsThatInspectCluster },
  { name: 'unseen-nodes', for: 'checks', in: scriptsThatRunChecks },
  { name: 'failing-checks', for: 'checks', in: scriptsThatRunChecks },
  {
    name: 'role-checks',
    for: 'checks',
    in: scriptsThatRunChecks,
    when: (plan) => (plan.roleChecks ?? []).length > 0 || hasUserScripts(plan) || followsPrimary(plan),
  },
  { name: 'failover', for: 'checks', in: scriptsThatRunChecks },
  { name: 'ipv4-vips', for: 'checks', in: scriptsThatRunChecks, when: hasVipsOfFamily('ipv4') },
  {
    name: 'assumed-names',
    for: 'shared',
    in: allScripts,
    when: ({ nodes }) => nodes.some(({ variable }) => variable),
  },
  { name: 'start-at-boot', for: 'shared', in: scriptsThatChangeCluster },
  { name: 'split-brain', for: 'shared', in: scriptsThatChangeCluster },
  { name: 'keepalived-settings', for: 'checks', in: scriptsThatInspectCluster },
  { name: 'risks', for: 'checks', in: ['migrate.sh'] },
  { name: 'lasting-outages', for: 'checks', in: ['migrate.sh'] },
  { name: 'setting-differences', for: 'checks', in: ['migrate.sh'], when: hasAssumedSettings },
  { name: 'compare-settings', for: 'checks', in: ['migrate.sh'], when: hasAssumedSettings },
  { name: 'scan-commands', for: 'checks', in: ['migrate.sh'] },
  { name: 'find-controls', for: 'checks', in: ['migrate.sh'] },
  { name: 'describe-controls', for: 'checks', in: ['migrate.sh'] },
  { name: 'report-controls', for: 'checks', in: ['migrate.sh'] },
  {
    name: 'power-commands',
    for: 'checks',
    in: ['migrate.sh'],
    when: ({ unreadScripts = [] }) => unreadScripts.length > 0,
  },
  // Every plan needs these parts, because Keepalived or an earlier plan may drop packets that this plan accepts.
  { name: 'drop-rules', for: 'checks', in: ['migrate.sh'] },
  { name: 'compare-drop-rules', for: 'checks', in: ['migrate.sh'] },
  { name: 'planned-drops', for: 'checks', in: scriptsThatInspectCluster },
  { name: 'vrrp-instances', for: 'checks', in: scriptsThatInspectCluster },
  { name: 'compare-instances', for: 'checks', in: scriptsThatInspectCluster },
  { name: 'rollback-obstacles', for: 'checks', in: scriptsThatInspectCluster },
  { name: 'neighbour-proxy', for: 'rollback', in: ['rollback.sh'], when: hasVipsOfFamily('ipv6') },
  { name: 'drop-ins', for: 'shared', in: scriptsThatChangeCluster },
  { name: 'own-address-program', for: 'installed', in: ['migrate.sh'] },
  { name: 'own-address-files', for: 'installed', in: ['migrate.sh'] },
  { name: 'own-address-setup', for: 'steps', in: ['migrate.sh'] },
  { name: 'own-address-removal', for: 'rollback', in: ['rollback.sh'] },
  { name: 'own-address-check', for: 'checks', in: ['check.sh'] },
  { name: 'quorum-device-unpin', for: 'updates', in: scriptsThatChangeCluster },
  { name: 'create-backup', for: 'steps', in: ['migrate.sh', 'backup.sh'] },
  { name: 'agent-states', for: 'shared', in: scriptsThatChangeCluster },
  { name: 'remove-plan', for: 'updates', in: scriptsThatChangeCluster },
  { name: 'packages', for: 'steps', in: ['migrate.sh'] },
  { name: 'install-files', for: 'steps', in: ['migrate.sh'] },
  { name: 'find-secrets', for: 'checks', in: ['migrate.sh'], when: hasCommandsWithSecrets },
  {
    name: 'try-secrets',
    for: 'checks',
    in: ['migrate.sh'],
    when: (plan) => hasCommandsWithSecrets(plan) && hasUserScripts(plan),
  },
  { name: 'store-secrets', for: 'steps', in: ['migrate.sh'], when: hasCommandsWithSecrets },
  { name: 'earlier-secrets', for: 'updates', in: ['migrate.sh'], when: hasCommandsWithSecrets },
  { name: 'missing-secrets', for: 'checks', in: scriptsThatRunChecks, when: hasCommandsWithSecrets },
  // A later plan with the same ID may have secrets, although this one has none.
  {
    name: 'remove-secrets',
    for: 'rollback',
    in: ['rollback.sh'],
    when: (plan) => hasUserScripts(plan) || hasEditableFiles(plan),
  },
  { name: 'preflight', for: 'checks', in: ['migrate.sh'] },
  { name: 'cluster', for: 'steps', in: ['migrate.sh'] },
  { name: 'corosync-network', for: 'checks', in: ['migrate.sh'], when: hasAssumedSettings },
  { name: 'network-preflight', for: 'checks', in: ['migrate.sh'], when: hasAssumedSettings },
  {
    name: 'missing-links',
    for: 'checks',
    in: ['migrate.sh'],
    when: (plan) => hasAssumedSettings(plan) && hasRedundantCorosyncLinks(plan),
  },
  { name: 'ports', for: 'checks', in: ['migrate.sh'] },
  { name: 'firewall-commands', for: 'checks', in: ['migrate.sh'] },
  { name: 'configure', for: 'steps', in: ['migrate.sh'] },
  { name: 'merge-plans', for: 'updates', in: ['migrate.sh'] },
  { name: 'run-commands', for: 'steps', in: ['migrate.sh'], when: shouldBatchPcsCommands },
  { name: 'batch-commands', for: 'steps', in: ['migrate.sh'], when: shouldBatchPcsCommands },
  { name: 'plan-files', for: 'steps', in: ['migrate.sh'], when: ({ files }) => !files.every(isAgentFile) },
  { name: 'edited-files', for: 'shared', in: scriptsThatInspectCluster, when: hasEditableFiles },
  { name: 'protect-edits', for: 'checks', in: ['migrate.sh'], when: hasEditableFiles },
  { name: 'change', for: 'updates', in: ['migrate.sh'] },
  { name: 'earlier-checkers', for: 'updates', in: ['migrate.sh'] },
  // Every plan needs the next three parts, because an earlier or a later plan may have static entries.
  { name: 'static-network-removal', for: 'updates', in: scriptsThatChangeCluster },
  { name: 'static-network-update', for: 'updates', in: ['migrate.sh'] },
  { name: 'static-network-rollback', for: 'rollback', in: ['rollback.sh'] },
  { name: 'static-network', for: 'steps', in: ['migrate.sh'], when: hasStaticEntries },
  { name: 'static-network-check', for: 'checks', in: ['check.sh'], when: hasStaticEntries },
  { name: 'cutover', for: 'steps', in: ['migrate.sh'] },
  { name: 'leave-cluster', for: 'rollback', in: ['rollback.sh'] },
  { name: 'write-scripts', for: 'scripts', in: ['migrate.sh'] },
  { name: 'migrate', for: 'steps', in: ['migrate.sh'] },
  { name: 'backup', for: 'steps', in: ['backup.sh'] },
  { name: 'rollback', for: 'rollback', in: ['rollback.sh'] },
  { name: 'placeholder-guard', for: 'rollback', in: ['rollback.sh'], when: hasSeveralGroups },
  { name: 'check', for: 'checks', in: ['check.sh'] },
  { name: 'installed-files', for: 'checks', in: ['check.sh'] },
  {
    name: 'absent-checks',
    for: 'checks',
    in: ['check.sh'],
    when: createAgentUsagePredicate(/^ocf:kp2pcm:track/),
  },
  { name: 'rollback-check', for: 'checks', in: ['check.sh'] },
  { name: 'check-drift', for: 'checks', in: ['check.sh'] },
  { name: 'plan-drift', for: 'checks', in: ['check.sh'] },
  { name: 'operation-drift', for: 'checks', in: ['check.sh'] },
  { name: 'score-drift', for: 'checks', in: ['check.sh'] },
  { name: 'protection-drift', for: 'checks', in: ['check.sh'], when: followsPrimary },
  { name: 'order-drift', for: 'checks', in: ['check.sh'], when: hasOrdersAroundClonedService },
  {
    name: 'notify-drift',
    for: 'checks',
    in: ['check.sh'],
    when: createAgentUsagePredicate(/^ocf:kp2pcm:notify$/),
  },
  { name: 'daemons', for: 'shared', in: scriptsThatChangeCluster, when: hasUserScripts },
  { name: 'find-keepalived', for: 'checks', in: ['migrate.sh'], when: hasUserScripts },
  { name: 'unreplaced-stops', for: 'checks', in: ['migrate.sh'], when: hasUserScripts },
  { name: 'standby-copies', for: 'shared', in: scriptsThatInspectCluster, when: hasStandbyScripts },
  { name: 'standby-install', for: 'steps', in: ['migrate.sh'], when: hasStandbyScripts },
  { name: 'standby-rollback', for: 'rollback', in: ['rollback.sh'], when: hasStandbyScripts },
  { name: 'unsafe-paths', for: 'checks', in: scriptsThatRunChecks, when: hasScriptSecurity },
  { name: 'script-security', for: 'checks', in: scriptsThatRunChecks, when: hasScriptSecurity },
  { name: 'try-scripts', for: 'checks', in: ['migrate.sh'], when: hasUserScripts },
  {
    name: 'compare-scripts',
    for: 'checks',
    in: ['migrate.sh'],
    when: ({ scriptCopies = [] }) => scriptCopies.some(({ isEditedOnNode }) => !isEditedOnNode),
  },
  {
    name: 'groups-without-vip',
    for: 'checks',
    in: scriptsThatRunChecks,
    when: ({ instances }) => instances.some(({ addresses }) => addresses.length === 0),
  },
  {
    name: 'watcher',
    for: 'checks',
    in: scriptsThatRunChecks,
    when: ({ files }) => files.some(({ path }) => path.endsWith('/watcher.py')),
  },
  { name: 'included-files', for: 'rollback', in: ['rollback.sh'], when: needsQuietStart },
  { name: 'quiet-start', for: 'rollback', in: ['rollback.sh'], when: needsQuietStart },
  {
    name: 'allow-migrate',
    for: 'steps',
    in: ['migrate.sh'],
    when: (plan) => getResourceLookupTables(plan).primitives.some(({ meta }) => 'allow-migrate' in meta),
  },
  {
    name: 'agent-preflight',
    for: 'checks',
    in: ['migrate.sh'],
    when: createAgentUsagePredicate(/:(?:IPaddr2|Route)$/),
  },
  { name: 'ip-addr2', for: 'steps', in: ['migrate.sh'], when: createAgentUsagePredicate(/:IPaddr2$/) },
  { name: 'route-agent', for: 'checks', in: ['migrate.sh'], when: createAgentUsagePredicate(/:Route$/) },
  {
    name: 'fatal-starts',
    for: 'checks',
    in: scriptsThatRunChecks,
    when: createAgentUsagePredicate(/^ocf:(?:heartbeat|kp2pcm):(?:nginx|Filesystem|exportfs)$/),
  },
  {
    name: 'ipv6-vips',
    for: 'steps',
    in: ['migrate.sh'],
    when: (plan) =>
      getResourceLookupTables(plan).primitives.some(
        ({ agent, attributes }) =>
          unwrapAgent(agent) === 'ocf:heartbeat:IPaddr2' &&
          ('nodad' in attributes || attributes['ip']?.includes(':')),
      ),
  },
  { name: 'address-lists', for: 'shared', in: scriptsThatInspectCluster, when: usesKp2pcmVipAgent },
  {
    name: 'routes',
    for: 'shared',
    in: scriptsThatChangeCluster,
    when: createAgentUsagePredicate(/^ocf:(?:heartbeat:Route|kp2pcm:ip-route)$/),
  },
  {
    name: 'preempt-delay',
    for: 'checks',
    in: ['check.sh'],
    when: createAgentUsagePredicate(/^ocf:kp2pcm:preempt-delay$/),
  },
  { name: 'quorum-device-settings', for: 'shared', in: scriptsThatRunChecks },
  { name: 'quorum-device-removal', for: 'updates', in: ['migrate.sh'] },
  { name: 'quorum-device', for: 'shared', in: scriptsThatRunChecks, when: hasQuorumDevice },
  { name: 'quorum-device-login', for: 'steps', in: ['migrate.sh'], when: hasQuorumDevice },
  { name: 'quorum-device-machine', for: 'steps', in: ['migrate.sh'], when: hasQuorumDevice },
  { name: 'quorum-device-pin', for: 'steps', in: ['migrate.sh'], when: hasQuorumDevice },
  { name: 'quorum-device-setup', for: 'steps', in: ['migrate.sh'], when: hasQuorumDevice },
  { name: 'fencing', for: 'steps', in: ['migrate.sh'], when: ({ cluster }) => cluster.fencing !== 'none' },
  {
    name: 'unfenced-nodes',
    for: 'checks',
    in: ['check.sh'],
    when: ({ cluster }) => cluster.fencing === 'devices',
  },
  { name: 'watchdog-record', for: 'shared', in: ['migrate.sh'] },
  { name: 'watchdog-record', for: 'shared', in: ['rollback.sh'], when: hasWatchdog },
  { name: 'watchdog-guard', for: 'checks', in: ['migrate.sh'] },
  { name: 'watchdog-check', for: 'checks', in: scriptsThatInspectCluster, when: hasWatchdog },
  { name: 'watchdog', for: 'shared', in: scriptsThatChangeCluster, when: hasWatchdog },
  { name: 'watchdog-setup', for: 'steps', in: ['migrate.sh'], when: hasWatchdog },
  { name: 'watchdog-rollback', for: 'rollback', in: ['rollback.sh'], when: hasWatchdog },
  {
    name: 'banned-nodes',
    for: 'checks',
    in: scriptsThatRunChecks,
    when: ({ constraints }) => constraints.some(({ kind }) => kind === 'avoids'),
  },
  {
    name: 'cut-off-nodes',
    for: 'checks',
    in: scriptsThatRunChecks,
    when: createAgentUsagePredicate(/^ocf:kp2pcm:neighbours$/),
  },
  { name: 'secrets', for: 'steps', in: ['migrate.sh'], when: ({ secrets }) => secrets.length > 0 },
  {
    name: 'services',
    for: 'shared',
    in: scriptsThatChangeCluster,
    when: createAgentUsagePredicate(/^systemd:|:(?:Filesystem|nginx|nfsserver|attribute)$/),
  },
  {
    name: 'unit-handover',
    for: 'steps',
    in: ['migrate.sh'],
    when: createAgentUsagePredicate(/^systemd:|^ocf:pacemaker:attribute$/),
  },
  {
    name: 'unit-health',
    for: 'checks',
    in: scriptsThatRunChecks,
    when: createAgentUsagePredicate(/^systemd:/),
  },
  { name: 'nfs', for: 'shared', in: scriptsThatInspectCluster, when: hasNfsServer },
  { name: 'nfs-preflight', for: 'checks', in: ['migrate.sh'], when: hasNfsServer },
  { name: 'nfs-cutover', for: 'steps', in: ['migrate.sh'], when: hasNfsServer },
  { name: 'nfs-rollback', for: 'rollback', in: ['rollback.sh'], when: hasNfsServer },
  { name: 'ganesha-check', for: 'checks', in: scriptsThatRunChecks, when: hasGanesha },
  { name: 'ganesha-cutover', for: 'steps', in: ['migrate.sh'], when: hasGanesha },
  { name: 'replication', for: 'shared', in: scriptsThatInspectCluster, when: followsPrimary },
  { name: 'discover-servers', for: 'shared', in: scriptsThatInspectCluster, when: mayFollowDatabase },
  { name: 'replication-parameters', for: 'checks', in: scriptsThatInspectCluster, when: mayFollowDatabase },
  {
    name: 'replication-drbd',
    for: 'checks',
    in: scriptsThatInspectCluster,
    when: mayFollowAgent('ocf:linbit:drbd'),
  },
  {
    name: 'replication-pgsqlms',
    for: 'checks',
    in: scriptsThatInspectCluster,
    when: mayFollowAgent('ocf:heartbeat:pgsqlms'),
  },
  {
    name: 'replication-redis',
    for: 'checks',
    in: scriptsThatInspectCluster,
    when: mayFollowAgent('ocf:heartbeat:redis'),
  },
  { name: 'current-copy', for: 'shared', in: scriptsThatRunChecks, when: hasReplicaGuard },
  { name: 'replication-check', for: 'checks', in: scriptsThatRunChecks, when: followsPrimary },
  { name: 'replication-drill', for: 'checks', in: ['check.sh'], when: followsPrimary },
  { name: 'replication-preflight', for: 'checks', in: ['migrate.sh'], when: followsPrimary },
  { name: 'replication-restart', for: 'updates', in: ['migrate.sh'], when: followsPrimary },
  { name: 'replication-cutover', for: 'steps', in: ['migrate.sh'], when: followsPrimary },
  { name: 'current-copy-adoption', for: 'steps', in: ['migrate.sh'], when: hasReplicaGuard },
  { name: 'replication-rollback', for: 'rollback', in: ['rollback.sh'], when: followsPrimary },
  { name: 'mounts', for: 'checks', in: scriptsThatRunChecks, when: hasMounts },
  { name: 'disk-guard', for: 'steps', in: ['migrate.sh'], when: hasMounts },
  {
    name: 'adopt-checks',
    for: 'steps',
    in: ['migrate.sh'],
    when: createAgentUsagePredicate(/^ocf:(?:kp2pcm:track|heartbeat:ethmonitor)/),
  },
  {
    name: 'adopt-states',
    for: 'steps',
    in: ['migrate.sh'],
    when: createAgentUsagePredicate(/^ocf:kp2pcm:notify$/),
  },
  {
    name: 'virtual-interfaces',
    for: 'steps',
    in: ['migrate.sh'],
    when: (plan) =>
      getResourceLookupTables(plan).addresses.some(({ leaves }) => leaves) ||
      createAgentUsagePredicate(/^ocf:kp2pcm:vmac$/)(plan),
  },
  {
    name: 'balancers',
    for: 'shared',
    in: scriptsThatInspectCluster,
    when: ({ balancers = [] }) => balancers.length > 0,
  },
  {
    name: 'start-checkers',
    for: 'steps',
    in: ['migrate.sh'],
    when: ({ balancers = [] }) => balancers.length > 0,
  },
  { name: 'balancer-table', for: 'checks', in: ['migrate.sh', 'check.sh'], when: isBalancedBy('keepalived') },
  { name: 'reload-ldirectord', for: 'updates', in: ['migrate.sh'], when: isBalancedBy('ldirectord') },
  {
    name: 'checker-password',
    for: 'checks',
    in: ['migrate.sh'],
    when: ({ files }) => files.some(({ content }) => content.includes(`include ${checkerSecretFile}`)),
  },
  {
    name: 'balancer-peers',
    for: 'checks',
    in: ['migrate.sh'],
    when: ({ balancers = [] }) => balancers.length > 1,
  },
  {
    name: 'give-back-network',
    for: 'rollback',
    in: ['rollback.sh'],
    when: createAgentUsagePredicate(/^ocf:kp2pcm:(?:notify|fifo|vmac|no-accept)$|^ocf:heartbeat:Route$/),
  },
];

/** Returns the files in templates/scripts that a generated script needs for the given plan, in order. */
export function selectPartsWithPurposes(plan: Plan, script: ScriptName): ListedPart[] {
  return parts.filter((part) => part.in.includes(script) && (part.when?.(plan) ?? true));
}

export function selectPartsOfScript(plan: Plan, script: ScriptName): PartName[] {
  return selectPartsWithPurposes(plan, script).map(({ name }) => name);
}
