// This file has what kp2pcm knows about the agents for DRBD, PostgreSQL and Redis. All agents share one translation.

import { hangLimitS } from '../../plan/database-events.ts';
import type { ReplicationProduct } from '../../plan/replication.ts';

type Values = Readonly<Record<string, string>>;

export interface ReplicationProfile {
  /** The timeouts in seconds. They are those that the agent's metadata advises, unless a comment says otherwise. */
  readonly timeoutsS: Readonly<
    Record<'monitor' | 'start' | 'stop' | 'promote' | 'demote' | 'notify', number>
  >;
  /** The parameters and the meta attributes that the resource gets unless kp2pcm.yaml sets them. */
  readonly parameters?: Values;
  readonly meta?: Values;
  /** True if the agent would promote an old copy, and ocf:kp2pcm:replica-guard must prevent that. */
  readonly needsGuard?: true;
  /** What the administrator must set up before the migration. */
  readonly preparation: string;
  /** What the death of the primary or a network cut does to acknowledged writes, and how a node rejoins. */
  readonly risk: string;
}

/** The wrappers of the databases end an action that makes no progress, so a large database can have this much time. */
const whileProgressingS = 1800;
const roleChanges = { promote: whileProgressingS, demote: whileProgressingS, notify: whileProgressingS };

export const replicationProfiles: Readonly<Record<ReplicationProduct, ReplicationProfile>> = {
  DRBD: {
    timeoutsS: { monitor: 20, start: 240, stop: 100, promote: 90, demote: 90, notify: 90 },
    preparation:
      'Shortly before the migration, give the DRBD resource the fencing policy `resource-and-stonith` with the ' +
      'handlers crm-fence-peer and crm-unfence-peer, and disable drbd.service without stopping it. ' +
      'The handlers need Pacemaker, so from then until the cutover DRBD suspends all writes if a node fails.',
    risk:
      'With protocol C and the fencing policy, the death of the Primary or a network cut loses no write that was ' +
      'flushed to the disk. Protocols A and B are asynchronous, and lose the last writes. ' +
      'A Secondary that was disconnected is not promoted until it has caught up. ' +
      'A node that was fenced rejoins by itself, as Secondary.',
  },
  PostgreSQL: {
    // In the notify action before a move, the standby replays its WAL and the primary writes a checkpoint.
    timeoutsS: { monitor: hangLimitS, start: whileProgressingS, stop: 600, ...roleChanges },
    needsGuard: true,
    // pgsqlms cancels a move by failing the promotion. Pacemaker does not promote that node until the failure expires.
    meta: { 'failure-timeout': '60s' },
    preparation:
      'On every node, also on the primary, `primary_conninfo` must have `application_name=` with the name of that ' +
      'node. The standby must not use a replication slot, and systemd must not start PostgreSQL at boot. ' +
      'Since PostgreSQL 13, these changes need no restart.',
    risk:
      'PostgreSQL replicates asynchronously, unless you have set `synchronous_standby_names`. ' +
      'If a standby has taken over from a primary that could not be shut down, you must rebuild that copy as a standby.',
  },
  Redis: {
    // A promotion waits until the server has loaded its data. Before a move, the notify action waits for the replicas.
    timeoutsS: { monitor: hangLimitS, start: 120, stop: 600, ...roleChanges },
    needsGuard: true,
    // After all nodes were down, the agent then promotes only the last primary. It also no longer gives a replica a
    // higher promotion score than the primary.
    parameters: { wait_last_known_master: 'true' },
    // A server that has failed starts again at once, as a replica. A start that fails is repeated after this time.
    meta: { 'failure-timeout': '15s' },
    preparation:
      'The agent reaches Redis only through a Unix socket. If redis.conf has no `unixsocket`, add it, which needs ' +
      'one restart of each server. systemd must not start Redis at boot.',
    risk:
      'Redis replicates asynchronously. Without `appendonly yes`, a power loss of all nodes loses the writes since ' +
      'the last snapshot. A copy is old after any restart of its server, so also after a stop of the whole cluster. ' +
      'A server that has crashed, or whose node was fenced, rejoins by itself as a replica, and its own data is then replaced.',
  },
};

export const profileOfOtherAgents: ReplicationProfile = {
  timeoutsS: { monitor: 60, start: 120, stop: 120, promote: 120, demote: 120, notify: 90 },
  // The first failure moves the primary away. A restart in place could promote a server that has lost what it had only
  // in memory, and the replicas would then copy that state.
  meta: { 'migration-threshold': '1' },
  preparation:
    'kp2pcm does not know this agent, so none of the following is checked. The replication must be healthy. ' +
    'Nothing but the cluster may start the servers or change their roles. The agent must recognise servers that it ' +
    'has not started, and must not promote a former primary that has crashed.',
  risk:
    'Find out whether the replication is asynchronous. In that case: If the primary dies, the writes that have not ' +
    'reached a replica are lost, although they were acknowledged. If the network is cut, the primary goes on ' +
    'acknowledging writes. They are all lost if that node is fenced. Only the agent can keep an old copy from being promoted.',
};
