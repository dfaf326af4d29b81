import { defineMessageTypes } from '../../../grammar/source/diagnostic.ts';

/** The messages about replicated data: DRBD, and databases with a primary and replicas. */
export const replicationFindings = defineMessageTypes({
  scriptChangesRole: `KP600 warning: a script changes the role of data that the cluster manages
    The cluster promotes and demotes the resource, and it would also run a script that does so.
    The two then undo each other’s work, which can leave two primaries or replace new data with an old copy.
    Preflight therefore stops. If the cluster does everything that the script is needed for, list its keyword under
    \`replaced-scripts\` of the instance in kp2pcm.yaml. The script then stays in keepalived.conf for a rollback.
    Otherwise remove the commands from the script. See docs/guide/database.md.`,
  weightMovesNoPrimary: `KP615 warning: a weight no longer causes a failover
    The VIPs follow a primary. A check whose weight alone causes a failover in Keepalived moves both to a current
    replica. That does not apply to weights that suffice only together, to the number in a tracked file, or to a resource
    whose replication kp2pcm does not know. With weight 0, a failure always takes the VIPs off the node.`,
  notFollowed: `KP601 error: no instance follows a replicated resource
    The cutover adopts the primary on the node that holds the VIPs of an instance, and the rollback gives both back
    together. So at least one instance must name the resource with \`follows\` under \`instances\` in kp2pcm.yaml.`,
  agentNotChecked: `KP602 warning: the replication of this agent is not checked
    migrate.sh and check.sh can inspect DRBD (ocf:linbit:drbd), PostgreSQL (ocf:heartbeat:pgsqlms) and Redis
    (ocf:heartbeat:redis). For another agent, they only check that Pacemaker finds the primary on the node that holds
    the VIPs. Nothing has been tested with that agent. Try the migration and a failover on test machines first.`,
  sameMonitorInterval: `KP603 error: both monitors of a replicated resource have the same interval
    Pacemaker identifies an operation by its name and its interval. It would run only one of the two monitors.`,
  secondManager: `KP604 warning: another program already chooses the primary
    The scripts name Patroni, repmgr, Redis Sentinel or MHA, and kp2pcm.yaml lets Pacemaker promote the same database.
    Two managers promote different nodes, and writes are lost. Keep only one of them. See docs/guide/database.md.`,
  replicatedWithoutFencing: `KP605 error: a replicated resource needs fencing
    Without fencing, nodes that lose contact each promote their own copy. Both accept writes,
    and the writes of one side are lost. Add fencing devices to kp2pcm.yaml, or use a watchdog (docs/guide/fencing.md).
    --fencing none turns this error off, and accepts that loss.`,
  serverAsUnit: `KP607 error: a check or a service treats a replicated server as a systemd unit
    The agent starts and stops the server without systemd. A check such as \`systemctl is-active postgresql\` then fails
    on a healthy node, and keeps the VIPs off it. Let the check ask the server, for example with pg_isready.
    A service with the server’s unit would be a second manager. Remove it, and do not use --manage-services for it.`,
  mayUseServerAsUnit: `KP608 warning: a check or a service may treat a followed database as a systemd unit
    kp2pcm does not know the agent of a clone that you create yourself. If that clone runs the server of this unit,
    the problems of KP607 apply: the check fails on a healthy node, or the service is a second manager.`,
  settingNeedsGuard: `KP610 error: max-lag and prefer apply only to PostgreSQL and Redis
    For these two, kp2pcm adds a clone that knows which copies are current. DRBD and other agents decide by themselves
    which copy may be promoted. DRBD never promotes an outdated disk unless you force it.`,
  scriptsLeftOut: `KP606 note: kp2pcm.yaml replaces notify scripts with a replicated resource
    The scripts are listed under \`replaced-scripts\`. The cluster does not run them, whatever else they do.
    Leave them on the nodes and in keepalived.conf, because a rollback needs them.`,
});
