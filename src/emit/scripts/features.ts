// The features of a plan decide which steps and parts its scripts have.

import { checkerSecretFile } from '../../keepalived/lvs/checker-file.ts';
import { standbyProgram } from '../../keepalived/scripts/line-edits.ts';
import { getResourceLookupTables } from '../../plan/contents.ts';
import { hasRedundantCorosyncLinks } from '../../plan/downtime-by-event.ts';
import { ganeshaHostNamePath } from '../../plan/ganesha-files.ts';
import type { Plan, PlanAddress } from '../../plan/plan.ts';
import { hasOrdersAroundClonedService } from '../../plan/ready-service.ts';
import { findAgentOfFollowedClone, type ReplicationAgent } from '../../plan/replication.ts';
import { hasStaticEntries } from '../../plan/static-network.ts';
import { isRetryWrapper, unwrapAgent } from '../../plan/wrapped-agents.ts';
import { listAgentsOfPlan } from './agent-files.ts';

/** Returns a function that tells whether a plan uses a resource agent whose name matches the pattern. */
const createAgentUsagePredicate = (agentNamePattern: RegExp) => (plan: Plan) =>
  getResourceLookupTables(plan).primitives.some(({ agent }) =>
    agentNamePattern.test(isRetryWrapper(agent) ? unwrapAgent(agent) : agent),
  );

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

const conditions = {
  'role-checks': (plan) => (plan.roleChecks ?? []).length > 0 || hasUserScripts(plan) || followsPrimary(plan),
  ipv4: hasVipsOfFamily('ipv4'),
  'assumed-names': ({ nodes }) => nodes.some(({ variable }) => variable),
  settings: hasAssumedSettings,
  'unread-scripts': ({ unreadScripts = [] }) => unreadScripts.length > 0,
  ipv6: hasVipsOfFamily('ipv6'),
  'command-secrets': hasCommandsWithSecrets,
  'script-secrets': (plan) => hasCommandsWithSecrets(plan) && hasUserScripts(plan),
  // A later plan with the same ID may have secrets, although this one has none.
  'may-store-secrets': (plan) => hasUserScripts(plan) || hasEditableFiles(plan),
  links: (plan) => hasAssumedSettings(plan) && hasRedundantCorosyncLinks(plan),
  batch: shouldBatchPcsCommands,
  files: ({ files }) => files.length > 0,
  'editable-files': hasEditableFiles,
  'static-network': hasStaticEntries,
  'several-groups': hasSeveralGroups,
  'check-agents': createAgentUsagePredicate(/^ocf:kp2pcm:track/),
  primary: followsPrimary,
  'service-orders': hasOrdersAroundClonedService,
  notify: createAgentUsagePredicate(/^ocf:kp2pcm:notify$/),
  'user-scripts': hasUserScripts,
  'standby-scripts': hasStandbyScripts,
  'script-security': hasScriptSecurity,
  'script-checksums': ({ scriptCopies = [] }) => scriptCopies.some(({ isEditedOnNode }) => !isEditedOnNode),
  'groups-without-vip': ({ instances }) => instances.some(({ addresses }) => addresses.length === 0),
  watcher: ({ files }) => files.some(({ path }) => path.endsWith('/watcher.py')),
  'quiet-start': needsQuietStart,
  'allow-migrate': (plan) =>
    getResourceLookupTables(plan).primitives.some(({ meta }) => 'allow-migrate' in meta),
  'network-checks': createAgentUsagePredicate(/:(?:IPaddr2|Route)$/),
  IPaddr2: createAgentUsagePredicate(/:IPaddr2$/),
  Route: createAgentUsagePredicate(/:Route$/),
  'fatal-starts': createAgentUsagePredicate(/^ocf:(?:heartbeat|kp2pcm):(?:nginx|Filesystem|exportfs)$/),
  'IPaddr2-ipv6': (plan) =>
    getResourceLookupTables(plan).primitives.some(
      ({ agent, attributes }) =>
        unwrapAgent(agent) === 'ocf:heartbeat:IPaddr2' &&
        ('nodad' in attributes || attributes['ip']?.includes(':')),
    ),
  'address-lists': usesKp2pcmVipAgent,
  routes: createAgentUsagePredicate(/^ocf:(?:heartbeat:Route|kp2pcm:ip-route)$/),
  'preempt-delay': createAgentUsagePredicate(/^ocf:kp2pcm:preempt-delay$/),
  'quorum-device': hasQuorumDevice,
  fencing: ({ cluster }) => cluster.fencing !== 'none',
  'fence-devices': ({ cluster }) => cluster.fencing === 'devices',
  watchdog: hasWatchdog,
  bans: ({ constraints }) => constraints.some(({ kind }) => kind === 'avoids'),
  neighbours: createAgentUsagePredicate(/^ocf:kp2pcm:neighbours$/),
  secrets: ({ secrets }) => secrets.length > 0,
  services: createAgentUsagePredicate(/^systemd:|:(?:Filesystem|nginx|nfsserver|attribute)$/),
  'unit-handover': createAgentUsagePredicate(/^systemd:|^ocf:pacemaker:attribute$/),
  units: createAgentUsagePredicate(/^systemd:/),
  'nfs-server': hasNfsServer,
  ganesha: hasGanesha,
  database: mayFollowDatabase,
  drbd: mayFollowAgent('ocf:linbit:drbd'),
  pgsqlms: mayFollowAgent('ocf:heartbeat:pgsqlms'),
  redis: mayFollowAgent('ocf:heartbeat:redis'),
  'replica-guard': hasReplicaGuard,
  disks: hasMounts,
  checks: createAgentUsagePredicate(/^ocf:(?:kp2pcm:track|heartbeat:ethmonitor)/),
  'virtual-interfaces': (plan) =>
    getResourceLookupTables(plan).addresses.some(({ leaves }) => leaves) ||
    createAgentUsagePredicate(/^ocf:kp2pcm:vmac$/)(plan),
  lvs: ({ balancers = [] }) => balancers.length > 0,
  'lvs-keepalived': isBalancedBy('keepalived'),
  ldirectord: isBalancedBy('ldirectord'),
  'checker-password': ({ files }) =>
    files.some(({ content }) => content.includes(`include ${checkerSecretFile}`)),
  'several-balancers': ({ balancers = [] }) => balancers.length > 1,
  'network-agents': createAgentUsagePredicate(
    /^ocf:kp2pcm:(?:notify|fifo|vmac|no-accept)$|^ocf:heartbeat:Route$/,
  ),
} satisfies Record<string, (plan: Plan) => boolean>;

export type Feature = keyof typeof conditions | `agent-${string}`;

export function listFeatures(plan: Plan): Feature[] {
  const names = Object.keys(conditions) as (keyof typeof conditions)[];
  return [
    ...names.filter((name) => conditions[name](plan)),
    ...listAgentsOfPlan(plan).map((name): Feature => `agent-${name}`),
  ];
}
