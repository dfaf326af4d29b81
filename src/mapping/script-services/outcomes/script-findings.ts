import { defineMessageTypes } from '../../../../grammar/source/diagnostic.ts';

/** The warnings and notes about what kp2pcm has found in the user's script files, or could not find out. */
export const scriptFindings = defineMessageTypes({
  scriptUnreadable: `KP570 warning: a script file cannot be read
    The file is in the copy of the node’s files, but kp2pcm has no permission to read it, or it is a loop of symbolic links.
    The cluster still runs the script. But kp2pcm cannot warn about its commands, such as a mount without fencing
    or a command that stops Keepalived. Make the copy readable, and translate again.`,
  scriptNotUnderstood: `KP571 note: a script is not understood completely
    kp2pcm follows scripts for sh and bash without running them. It cannot follow another language, a syntax error,
    a sourced file that it does not have, a command whose name is computed, or a script that is too large.
    The cluster runs such a script unchanged, unless kp2pcm.yaml names a service that replaces it.
    Warnings about its commands may be missing, so read the script yourself. docs/reference/script-analysis.md lists the limits.`,
  scriptDependsOnKeepalived: `KP572 warning: a script may depend on Keepalived
    The script reads the pid file, the dump or the log of Keepalived, sends it a signal, or names it in a way that
    kp2pcm does not understand. After the migration, Keepalived no longer runs, and its files no longer change.
    A check that takes the state of the node from them may then always fail, or never test anything.
    Let the script look for the VIP instead, and try that with Keepalived first.`,
  stopBecomesStandby: `KP725 note: a script that stopped Keepalived puts its node on standby
    migrate.sh makes a copy of the script on each node, with that one command replaced. The original stays for a rollback.
    The node stays out until you run pcs node unstandby, or reboot it.`,
  stopIsFutile: `KP726 note: a stop of Keepalived has no effect
    The script lacks the right, its timeout kills it first, or Keepalived is already stopping. The cluster runs it unchanged.`,
  stopCannotRun: `KP734 warning today: a script that should stop Keepalived cannot run
    Its #! line is missing or damaged. Such a check has the same result whatever the service does.`,
  scriptPromotesDatabase: `KP573 note: a script promotes a database
    The cluster runs the script as Keepalived did, so each move of the VIPs promotes the database on another node.
    That includes pcs node standby and check.sh --drill. Nothing demotes the previous primary,
    unless your scripts do. If the VIPs return to it, there are two primaries with different data.
    docs/guide/database.md describes how the cluster can promote the database itself.`,
  scriptIsKept: `KP576 note: a line of a script keeps it from being replaced
    Resources replace a check or notify script only if they cover all of its conditions and commands.
    The message names the first line that they do not cover. The cluster runs the whole script, as Keepalived did.
    docs/reference/script-analysis.md lists what a replaced script may contain.`,
  declaredCheckDoesMore: `KP577 note: kp2pcm.yaml replaces a check that does more than test its service
    An entry under checks says that the script only tests whether a service runs, so the cluster does not run it.
    But the script has a condition or a command that the monitor of the service does not cover.
    Remove the entry if that line is still needed.`,
  declaredScriptLosesCommands: `KP578 warning: kp2pcm.yaml replaces a script whose commands no resource covers
    An entry under replaced-scripts or checks says that the cluster does the work of a script, so the script no longer runs.
    But no resource does what the named commands did. A service that they started is not started after a failover,
    and a failure that they detected is not noticed. Describe such a service under services, or remove the entry.
    If the commands are no longer needed, accept this warning.`,
  replacedCheckLosesCommands: `KP579 warning: a service replaces a check that has further commands
    The check only decides whether a service runs. It cannot stay, because it starts or stops that service or Keepalived.
    Its other commands, such as a mail or a write to a file, no longer run. Move them to a notify script or to a
    Pacemaker alert. If they are no longer needed, accept this warning. The cluster starts the systemd unit, so
    the arguments of a start without systemd, as in nginx -c FILE, must be in ExecStart of that unit.`,
  unitOfNodeStays: `KP720 note: a unit that the node itself needs does not become a resource
    Pacemaker stops its resources on a node in standby. So --manage-services leaves the units for ssh, the network,
    the firewall, the base system and the cluster itself to systemd. Their checks and notify scripts still run.`,
  unitOfNodeIsManaged: `KP721 warning: the cluster runs a unit that the node itself needs
    kp2pcm.yaml asks for this resource, or the earlier plan of the output directory has it. Pacemaker stops the unit
    on a node in standby, and systemd no longer starts it at boot. The node may then lose its logins,
    its network or its firewall. Leave the unit to systemd, and let a check test it.`,
  checkIsHeldBack: `KP574 note: an output directory of an earlier release keeps its check
    That release did not look for services in check scripts. An upgrade alone changes no resource,
    so the cluster goes on running the script. Add --upgrade-services once to let the cluster run the service,
    and review the difference with kp2pcm diff.`,
});
