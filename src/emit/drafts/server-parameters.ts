// This file drafts the parameters of an agent: from the facts of the nodes, or else from the usual installation.

import type { FailoverCluster } from '../../cluster/failover-cluster.ts';
import type { FoundDatabase } from '../../keepalived/node-configuration.ts';
import { findPostgresPaths } from '../../keepalived/services/databases.ts';
import type { PromotedServer } from '../../mapping/model/promoted-servers.ts';
import { listDatabases } from '../../mapping/model/replicated-data.ts';
import type { AgentParameters, ClusterServer } from '../../mapping/model/running-servers.ts';
import type { ReplicationProduct } from '../../plan/replication.ts';

export interface DraftedServer {
  readonly name: string;
  readonly remarks: readonly string[];
  readonly agent: string;
  readonly parameters: AgentParameters;
  /** The names of the parameters that neither the server nor a script has told. */
  readonly guessed: readonly string[];
}

function chooseName(
  product: ReplicationProduct,
  { bin = '', drbd_resource: drbd = '' }: AgentParameters,
): string {
  if (product === 'DRBD') return /^[\w-]{1,40}$/.test(drbd) ? `drbd-${drbd}` : 'drbd';
  if (product === 'PostgreSQL') return 'pg';
  return bin.endsWith('valkey-server') ? 'valkey' : 'redis';
}

export function draftRunningServer(server: ClusterServer, cluster: FailoverCluster): DraftedServer {
  const { product, agent, parameters, nodes, differences, unconfirmed } = server;
  const others = cluster.nodes.flatMap(({ name }) => (nodes.includes(name) ? [] : name));
  const remarks = [
    `kp2pcm collect has found these values on ${nodes.join(', ')}.` +
      (others.length > 0 ? ` It has not seen this server on ${others.join(', ')}.` : '') +
      (unconfirmed.length > 0
        ? ' The server has not answered, so check the values that are marked as guessed.'
        : ''),
    ...[...differences].map(
      ([name, values]) => `WARNING: ${name} must be the same on all nodes, but is ${values}.`,
    ),
  ];
  return {
    name: chooseName(product, parameters),
    remarks,
    agent,
    parameters,
    guessed: [...unconfirmed, ...differences.keys()],
  };
}

/** @param told The values that a script has. All others are marked as guessed. */
function markGuesses(
  parameters: AgentParameters,
  told: string | undefined,
): Omit<DraftedServer, 'name' | 'agent'> {
  const guessed = Object.keys(parameters).filter((name) => parameters[name] !== told);
  const remarks = [
    'The values that are marked as guessed are only examples. To get the real ones, run this while the servers run, and then kp2pcm init again:',
    'kp2pcm collect HOST...',
  ];
  return { parameters, guessed, remarks: guessed.length > 0 ? remarks : [] };
}

export function guessDrbdResource(name: string | undefined): DraftedServer {
  const told = /^(?!all$)[\w.-]+$/.exec(name ?? '')?.[0];
  return {
    name: chooseName('DRBD', { drbd_resource: told ?? '' }),
    agent: 'ocf:linbit:drbd',
    ...markGuesses({ drbd_resource: told ?? 'r0' }, told),
  };
}

/** Returns undefined for a product whose agent kp2pcm does not know. */
export function guessServer(
  { script, identifier }: PromotedServer,
  cluster: FailoverCluster,
): DraftedServer | undefined {
  const { target, words = [] } = script;
  const database = listDatabases(cluster).find(({ product }) => product === target);
  if (target === 'DRBD') return guessDrbdResource(identifier);
  if (target !== 'PostgreSQL' && target !== 'Redis') return undefined;
  const parameters =
    target === 'PostgreSQL'
      ? { ...guessPostgresPaths(words, database?.postgres), pgport: '5432', system_user: 'postgres' }
      : guessRedisParameters(database?.isValkey ? 'valkey' : 'redis', identifier);
  const agent = target === 'PostgreSQL' ? 'ocf:heartbeat:pgsqlms' : 'ocf:heartbeat:redis';
  return { name: chooseName(target, parameters), agent, ...markGuesses(parameters, identifier) };
}

/** The promoting command counts more than the rest of the scripts, which may be about another server. */
function guessPostgresPaths(words: readonly string[], ofScripts: FoundDatabase['postgres']): AgentParameters {
  const ofCommand = findPostgresPaths(words.join(' '));
  const debian = ofCommand.debian ?? ofScripts?.debian;
  const dataDirectory = ofCommand.dataDirectory ?? (debian ? undefined : ofScripts?.dataDirectory);
  if (!debian) {
    const bindir = ofCommand.bindir ?? ofScripts?.bindir ?? '/usr/bin';
    // The packages of postgresql.org have the version in both paths, and those of RHEL in neither.
    const version = /pgsql-(\d+\/)/.exec(bindir)?.[1] ?? '';
    return { bindir, pgdata: dataDirectory ?? `/var/lib/pgsql/${version}data` };
  }
  const bindir = `/usr/lib/postgresql/${debian.version}/bin`;
  const name = `postgresql/${debian.version}/${debian.cluster}`;
  if (dataDirectory !== undefined && !dataDirectory.includes(name)) return { bindir, pgdata: dataDirectory };
  return {
    bindir,
    pgdata: `/etc/${name}`,
    datadir: `/var/lib/${name}`,
    start_opts: `-c config_file=/etc/${name}/postgresql.conf`,
  };
}

function guessRedisParameters(program: 'redis' | 'valkey', port = '6379'): AgentParameters {
  // Two servers must share neither their configuration nor their socket and pid file.
  const name = port === '6379' ? program : `${program}-${port}`;
  return {
    bin: `/usr/bin/${program}-server`,
    client_bin: `/usr/bin/${program}-cli`,
    config: `/etc/${program}/${name}.conf`,
    user: program,
    port,
    ...(name !== 'redis' && {
      rundir: `/run/${name}`,
      pidfile_name: `${name}-server.pid`,
      socket_name: `${name}.sock`,
    }),
  };
}
