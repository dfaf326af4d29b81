import type { FailoverCluster } from '../../cluster/failover-cluster.ts';
import type { FoundDatabase } from '../../keepalived/node-configuration.ts';
import { findStorageManagedByScripts } from '../../mapping/model/found-storage.ts';
import type { MovingGroup } from '../../mapping/model/moving-group.ts';
import {
  getKeywordOfScript,
  listDatabases,
  listNotifyScriptsOfGroup,
} from '../../mapping/model/replicated-data.ts';
import { quoteYaml } from '../escaped-text.ts';

/** A replicated resource that `kp2pcm init` proposes, and the instance whose scripts promote it. */
export interface ReplicationProposal {
  readonly name: string;
  readonly instance: string;
  readonly remarks: readonly string[];
  readonly agent: string;
  readonly parameters: Readonly<Record<string, string>>;
}

/** Proposes a replicated resource for a group whose notify scripts promote DRBD, PostgreSQL or Redis. */
export function proposeReplicatedResource(
  group: MovingGroup,
  cluster: FailoverCluster,
): ReplicationProposal[] {
  const ofGroup = listNotifyScriptsOfGroup(group);
  const roleScripts = cluster.configurations
    .flatMap(({ dataScripts = [], demotingScripts = [] }) => [...dataScripts, ...demotingScripts])
    .flatMap(({ notify, target }) =>
      notify && ofGroup.includes(notify) && target !== 'disk' ? [notify] : [],
    );
  const promoted = cluster.configurations
    .flatMap(({ dataScripts = [] }) => dataScripts)
    .flatMap(({ notify, target }) => (notify && ofGroup.includes(notify) ? target : []));
  const found = chooseAgent(group, cluster, new Set(promoted));
  if (!found) return [];
  const keywords = [...new Set(roleScripts.map(getKeywordOfScript))];
  const replacement =
    `A script of ${group.source.name} that only changes the role is no longer run. If kp2pcm warns about one (KP600), ` +
    `and nothing else in it is needed, add this to the instance below: replaced-scripts: [${keywords.join(', ')}]`;
  const remarks = [...found.remarks, ...(keywords.length > 0 ? [replacement] : [])];
  return [{ ...found, remarks, instance: group.source.name }];
}

function chooseAgent(
  group: MovingGroup,
  cluster: FailoverCluster,
  targets: ReadonlySet<string>,
): Omit<ReplicationProposal, 'instance'> | undefined {
  const { drbd, disks, scripts } = findStorageManagedByScripts(group, cluster);
  const commands = scripts.flatMap((script) => script.commands);
  if (targets.has('DRBD') || disks.some(({ device }) => device?.startsWith('/dev/drbd'))) {
    const names = new Set(commands.flatMap((command) => (command.kind === 'drbd' ? command.resource : [])));
    const others = [...names].filter((name) => name !== drbd);
    const isNamed = drbd !== undefined && /^(?!all$)[\w-]{1,40}$/.test(drbd);
    return {
      name: isNamed ? `drbd-${drbd}` : 'drbd',
      remarks: [
        ...(isNamed ? [] : ['The name r0 is an example. drbdadm sh-resources shows the real one.']),
        ...(others.length > 0
          ? [
              `WARNING: the scripts also promote ${others.join(', ')}, and an instance can follow only one resource. ` +
                'Make the disks volumes of one DRBD resource first. Otherwise nothing would promote the others.',
            ]
          : []),
      ],
      agent: 'ocf:linbit:drbd',
      parameters: { drbd_resource: isNamed ? drbd : 'r0' },
    };
  }
  const databases = listDatabases(cluster);
  const isOurs = (product: FoundDatabase['product']): boolean =>
    targets.has(product) && !databases.some((found) => found.product === product && found.manager);
  if (isOurs('PostgreSQL')) return proposePostgres(databases.find(({ postgres }) => postgres)?.postgres);
  if (!isOurs('Redis')) return undefined;
  const remarks = ['The path of redis.conf is an example.'];
  const [port = '6379'] = commands.flatMap((command) =>
    command.kind === 'role' && command.product === 'Redis' ? command.server : [],
  );
  return {
    name: 'redis',
    remarks,
    agent: 'ocf:heartbeat:redis',
    parameters: { config: '/etc/redis/redis.conf', ...(port !== '6379' && { port }) },
  };
}

function proposePostgres(paths: FoundDatabase['postgres']): Omit<ReplicationProposal, 'instance'> {
  const { debian, bindir = '/usr/bin', dataDirectory } = paths ?? {};
  const settings = debian && `/etc/postgresql/${debian.version}/${debian.cluster}`;
  return {
    name: 'pg',
    remarks: ['Compare these paths with the output of: ps -o args -C postgres'],
    agent: 'ocf:heartbeat:pgsqlms',
    parameters:
      debian && settings
        ? {
            bindir: `/usr/lib/postgresql/${debian.version}/bin`,
            pgdata: settings,
            datadir: `/var/lib/postgresql/${debian.version}/${debian.cluster}`,
            start_opts: `-c config_file=${settings}/postgresql.conf`,
          }
        : { bindir, pgdata: dataDirectory ?? '/var/lib/pgsql/data' },
  };
}

export function draftReplicatedResourceYaml(
  name: string,
  { agent, parameters }: ReplicationProposal,
): string[] {
  const values = Object.entries(parameters).map(([key, value]) => `      ${key}: ${quoteYaml(value)}`);
  return [`  ${name}:`, `    agent: ${quoteYaml(agent)}`, '    parameters:', ...values];
}

/** Returns a remark about each database for which the draft proposes no replicated resource. */
export function describeOtherDatabases(cluster: FailoverCluster): string[] {
  const promoted = new Set<string>(
    cluster.configurations.flatMap(({ dataScripts = [] }) =>
      dataScripts.flatMap(({ target, notify }) => (notify ? [target] : [])),
    ),
  );
  return listDatabases(cluster).flatMap(({ product, manager, isGalera }) => {
    if (isGalera)
      return (
        'Your checks or scripts seem to be about Galera. Leave its servers to systemd, because Pacemaker cannot ' +
        'bootstrap Galera through their unit. Keep the check of its state. See docs/guide/database.md.'
      );
    if (manager)
      return (
        `${manager} seems to choose the primary of ${product}. Leave that to ${manager}, because Pacemaker would be ` +
        'a second manager. If a check asks for the role, declare it with "succeeds-on: one-node" under "checks".'
      );
    if (product === 'MySQL or MariaDB')
      return (
        `Your checks or scripts seem to be about ${product}. kp2pcm proposes no manager for it. ` +
        'With fencing, the cluster keeps the VIPs, and so the writers, on one node. See docs/guide/database.md.'
      );
    return promoted.has(product)
      ? []
      : `Your checks or scripts seem to be about ${product}, but kp2pcm has found no script that promotes it. ` +
          'If it has a primary and a replica, and no other program chooses the primary, ' +
          'docs/guide/database.md describes the key "replicated".';
  });
}
