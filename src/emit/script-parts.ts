import type { PartName } from '../../templates/scripts/index.ts';
import { toCurrentAgentName } from '../earlier-releases/agent-names.ts';
import { getPlanResourceIndex } from '../plan/contents.ts';
import type { Plan } from '../plan/plan.ts';

export const scriptNames = ['migrate.sh', 'backup.sh', 'rollback.sh', 'check.sh'] as const;
export type ScriptName = (typeof scriptNames)[number];

/**
 * Says which generated scripts, such as migrate.sh, include a file from templates/scripts. If `when` is set, the file
 * is included only if that function returns true for the migration plan.
 */
interface Part {
  readonly name: PartName;
  readonly in: readonly ScriptName[];
  readonly when?: (plan: Plan) => boolean;
}

const all = scriptNames;
const running: readonly ScriptName[] = ['migrate.sh', 'rollback.sh', 'check.sh'];
const changing: readonly ScriptName[] = ['migrate.sh', 'rollback.sh'];
const checking: readonly ScriptName[] = ['migrate.sh', 'check.sh'];

const usesAgent = (pattern: RegExp) => (plan: Plan) =>
  getPlanResourceIndex(plan).primitives.some(({ agent }) => pattern.test(agent));

/** True if Keepalived runs any user script, even one that the migration replaces or drops. */
const runsUserScripts = ({ scripts = [], fates }: Plan) =>
  scripts.length > 0 ||
  fates.some(({ path }) => /\/(?:\w*script|notify\w*|misc_path|quorum_(?:up|down))$/.test(path));

/**
 * True if the migration takes over a Keepalived notify script. Either Pacemaker runs the script, or Pacemaker itself
 * starts and stops the services that the script used to control.
 */
const hasNotifyScripts = (plan: Plan) =>
  plan.fates.some(({ rule }) => rule === 'covered-script') ||
  getPlanResourceIndex(plan).primitives.some(
    ({ agent, origin }) => agent === 'ocf:kp2pcm:notify' || origin.rule === 'notified-service',
  );

/**
 * True if the plan has so many pcs commands that migrate.sh should run them all in one pcs process. Each start of pcs
 * takes about half a second.
 */
const shouldBatchPcsCommands = ({ commands }: Plan) =>
  commands.filter(({ step }) => step === 'configure').length > 10;

const usesKp2pcmVipAgent = (plan: Plan) =>
  getPlanResourceIndex(plan).primitives.some(({ agent }) =>
    /^ocf:kp2pcm:(?:vip|address|addresses)$/.test(toCurrentAgentName(agent)),
  );

const hasNfsServer = usesAgent(/^ocf:heartbeat:nfsserver$/);

/**
 * The files of templates/scripts, in the order in which they appear in a generated script.
 * The order matters for hooks, which are shell variables that list functions to call. A file that adds a function to a
 * hook must come after the file that first assigns the variable.
 */
const parts: readonly Part[] = [
  { name: 'run', in: all },
  { name: 'nodes', in: all },
  { name: 'state-files', in: all },
  { name: 'earlier-releases', in: all },
  { name: 'plan', in: running },
  { name: 'addresses', in: running },
  { name: 'placeholders', in: changing },
  { name: 'keepalived', in: ['migrate.sh', 'rollback.sh', 'backup.sh'] },
  { name: 'pacemaker', in: running },
  { name: 'node-state', in: running },
  { name: 'checklist', in: running },
  { name: 'failover', in: checking },
  {
    name: 'ipv4-vips',
    in: checking,
    when: (plan) => getPlanResourceIndex(plan).addresses.some(({ family }) => family === 'ipv4'),
  },
  { name: 'assumed-names', in: all, when: ({ nodes }) => nodes.some(({ variable }) => variable) },
  { name: 'corosync-restart', in: changing },
  { name: 'create-backup', in: ['migrate.sh', 'backup.sh'] },
  { name: 'remove-plan', in: changing },
  { name: 'packages', in: ['migrate.sh'] },
  { name: 'preflight', in: ['migrate.sh'] },
  { name: 'cluster', in: ['migrate.sh'] },
  { name: 'configure', in: ['migrate.sh'] },
  { name: 'merge-plans', in: ['migrate.sh'] },
  { name: 'run-commands', in: ['migrate.sh'], when: shouldBatchPcsCommands },
  { name: 'change', in: ['migrate.sh'] },
  { name: 'cutover', in: ['migrate.sh'] },
  { name: 'leave-cluster', in: ['rollback.sh'] },
  { name: 'write-scripts', in: ['migrate.sh'] },
  { name: 'migrate', in: ['migrate.sh'] },
  { name: 'backup', in: ['backup.sh'] },
  { name: 'rollback', in: ['rollback.sh'] },
  { name: 'check', in: ['check.sh'] },
  {
    name: 'node-parameters',
    in: running,
    when: (plan) => getPlanResourceIndex(plan).primitives.some(({ attributesOnNodes }) => attributesOnNodes),
  },
  { name: 'daemons', in: changing, when: runsUserScripts },
  { name: 'try-scripts', in: ['migrate.sh'], when: runsUserScripts },
  {
    name: 'groups-without-vip',
    in: checking,
    when: ({ instances }) => instances.some(({ addresses }) => addresses.length === 0),
  },
  {
    name: 'watcher',
    in: checking,
    when: ({ files }) => files.some(({ path }) => path.endsWith('/watcher.py')),
  },
  { name: 'quiet-start', in: ['rollback.sh'], when: hasNotifyScripts },
  {
    name: 'allow-migrate',
    in: ['migrate.sh'],
    when: (plan) => getPlanResourceIndex(plan).primitives.some(({ meta }) => 'allow-migrate' in meta),
  },
  {
    name: 'ipv6-vips',
    in: ['migrate.sh'],
    when: (plan) => getPlanResourceIndex(plan).primitives.some(({ attributes }) => 'nodad' in attributes),
  },
  { name: 'address-lists', in: running, when: usesKp2pcmVipAgent },
  { name: 'routes', in: changing, when: usesAgent(/^ocf:(?:heartbeat:Route|kp2pcm:ip-route)$/) },
  { name: 'preempt-delay', in: ['check.sh'], when: usesAgent(/^ocf:kp2pcm:preempt-delay$/) },
  { name: 'fencing', in: ['migrate.sh'], when: ({ cluster }) => cluster.fencing !== 'none' },
  {
    name: 'banned-nodes',
    in: checking,
    when: ({ constraints }) => constraints.some(({ kind }) => kind === 'avoids'),
  },
  { name: 'secrets', in: ['migrate.sh'], when: ({ secrets: some }) => some.length > 0 },
  { name: 'services', in: changing, when: usesAgent(/^systemd:|:(?:Filesystem|nginx|nfsserver)$/) },
  { name: 'nfs', in: running, when: hasNfsServer },
  { name: 'nfs-preflight', in: ['migrate.sh'], when: hasNfsServer },
  { name: 'nfs-cutover', in: ['migrate.sh'], when: hasNfsServer },
  { name: 'nfs-rollback', in: ['rollback.sh'], when: hasNfsServer },
  { name: 'follow-database', in: changing, when: ({ followed = [] }) => followed.length > 0 },
  { name: 'mounts', in: checking, when: (plan) => getPlanResourceIndex(plan).hasMounts },
  { name: 'adopt-states', in: ['migrate.sh'], when: usesAgent(/^ocf:kp2pcm:notify$/) },
  {
    name: 'virtual-interfaces',
    in: ['migrate.sh'],
    when: (plan) =>
      getPlanResourceIndex(plan).addresses.some(({ leaves }) => leaves) ||
      usesAgent(/^ocf:kp2pcm:vmac$/)(plan),
  },
  { name: 'balancers', in: running, when: ({ balancers: some = [] }) => some.length > 0 },
  {
    name: 'give-back-network',
    in: ['rollback.sh'],
    when: usesAgent(/^ocf:kp2pcm:(?:notify|fifo|vmac|no-accept)$|^ocf:heartbeat:Route$/),
  },
];

/** Returns the names of the files in templates/scripts that a generated script needs for the given plan, in order. */
export function selectLibraryFilesForScript(plan: Plan, script: ScriptName): PartName[] {
  return parts
    .filter((part) => part.in.includes(script) && (part.when?.(plan) ?? true))
    .map(({ name }) => name);
}
