import { defineMessageTypes } from '../../grammar/source/diagnostic.ts';

export const obstacleFindings = defineMessageTypes({
  managedByTool: `KP690 warning: a tool such as Ansible or Puppet manages Keepalived
    The header of a configuration file says so, or kp2pcm collect has found the agent of such a tool on a node.
    migrate.sh masks the unit of Keepalived where it can, so the next run of the tool fails, or starts Keepalived beside
    Pacemaker. Make the tool leave the unit alone. Do not let it stop Keepalived or remove the package: that would take
    the VIPs down before the cutover and after a rollback. The tool may still write keepalived.conf, but a change reaches
    the cluster only if you translate again and run the new migrate.sh. kp2pcm cannot see that you have changed the
    tool, so accept this warning afterwards.`,
  ownedByProduct: `KP691 warning: Keepalived is part of a product, or runs in a container
    Products such as Kolla, cephadm and VyOS generate keepalived.conf and start Keepalived themselves. migrate.sh takes
    over only from a systemd unit of the host, so the verdict is "stay with Keepalived". If you have only copied the file
    from such a product, and run Keepalived yourself, accept this warning.`,
  unsupportedSystem: `KP692 warning: the migration scripts do not work on the system of a node
    The scripts need systemd, pcs 0.10.8 or later, and a Corosync of their own, which Proxmox VE cannot give them.
    kp2pcm collect has recorded a system that lacks one of these. If you have installed them yourself, or do not use
    the scripts, accept this warning. See docs/reference/systems.md.`,
  missingScript: `KP693 warning today: a node lacks a script or a program
    kp2pcm collect did not find a file that the configuration or one of its scripts runs. If the program of a vrrp_script
    is missing when Keepalived starts, Keepalived disables that check, and the VIPs stay on a node whose service has
    failed. A file is not reported if the script first tests whether it exists.`,
  nodeWithoutFacts: `KP694 warning: only some nodes have facts
    kp2pcm collect writes kp2pcm-facts.json into the directory of each node. Corosync gets addresses from the facts only
    if all nodes have them. kp2pcm also knows neither the system of a node without facts, nor which scripts it lacks.`,
  refusedByPreflight: `KP695 warning: preflight will refuse a node
    kp2pcm collect has found something on a node at which migrate.sh stops, such as a VIP on lo. Remove the cause, and
    collect again. Accepting this warning changes only the verdict, because preflight checks the nodes itself.`,
  stoppedFromOutside: `KP730 warning: a job or another unit stops Keepalived
    That moves no VIP in the cluster. Use a check instead. The VIPs then fail back, unless you set nopreempt.
    For planned work, use pcs node standby.`,
  returnIsLost: `KP731 warning: a node no longer returns by itself
    Restart= or a job starts a stopped Keepalived again, but does not end a standby. Let the check fail instead.`,
  startedFromOutside: `KP732 warning: a job starts Keepalived
    After the migration, the job fails, or starts Keepalived beside Pacemaker.`,
  checkNeedsPeer: `KP733 warning today: a check needs the peer of DRBD
    The check fails on the surviving node, and so prevents the failover.`,
  stoppedOnRequest: `KP736 warning: a requested stop of another unit no longer moves the VIPs
    Requires= and PartOf= pass a stop or restart on to Keepalived, but not a crash.`,
});
