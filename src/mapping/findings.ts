import { findings } from '../../grammar/source/diagnostic.ts';

/** Messages of the translation into Pacemaker's terms. */
export const pacemakerFindings = findings({
  noAddresses: `KP301 error: no instance has an address
    There is nothing for Pacemaker to run: no vrrp_instance has a virtual_ipaddress entry that Keepalived uses, or scripts, routes or rules that follow its state.`,
  addressTwice: `KP302 warning: an address belongs to two instances
    In Keepalived, two instances can have one address, active on two nodes at a time. In the cluster one resource has it, on one node: the address moves with the first instance only.`,
  fencingOff: `KP303 warning: there is no fencing
    Keepalived has no fencing, and Pacemaker needs a device for it: without one, fencing is switched off. A node that hangs or is isolated may then still have the addresses when another node has taken them over, as with Keepalived. For anything with data on shared disks, fencing is required.`,
  nopreemptOnSomeNodes: `KP304 warning: nopreempt on some nodes only
    In Keepalived each node decides, for each instance, whether it takes the addresses back; in Pacemaker stickiness belongs to the resource and applies to all nodes. Example: a check lowers the priority of the active node below that of another node. Keepalived moves the addresses there unless that node has nopreempt; Pacemaker moves them unless the preferred node has it. The message also comes for a sync group in which only some instances have nopreempt: Keepalived then leaves the whole group where it is, and Pacemaker may move it back to the preferred node. kp2pcm verify shows the differences of a configuration.`,
  nopreemptAfterStart: `KP314 warning: nopreempt does not apply when Keepalived starts
    Up to 1.4, a node with state MASTER takes the addresses when Keepalived starts there, in spite of nopreempt; after FAULT or a failed check it leaves them where they are. In Pacemaker they stay in every case. From 2.0 on, Keepalived ignores nopreempt on such a node.`,
  preemptDelayInPart: `KP305 warning: preempt_delay does not apply to every failback
    A node waits after it has started or left FAULT. It does not wait after a weight alone, or a service that the cluster runs instead of its check, has lowered its score. With three or more nodes, another one takes over if the active node fails while the preferred node waits. If nopreempt on the preferred node keeps the addresses where they are, there is no delay.`,
  prioritiesDifferInSyncGroup: `KP306 warning: members of a sync group have different priorities
    The members move together; Pacemaker needs one score on each node for all of them and uses the priority of the first member.`,
  roleHasOneValue: `KP307 warning: the Ansible role has one value for all nodes
    If the interface has different names on the nodes, the plan sets nic of IPaddr2 for each node, with a rule. The role ha_cluster has no rules for parameters: without nic, IPaddr2 puts the address on the interface with a matching route, and the kp2pcm agents do not start.`,
  labelTooLong: `KP308 warning: the label does not fit
    A resource has one label for all nodes, interface:label, of at most 15 characters. IPaddr2 of the distribution splits a label with spaces or patterns into several words, and does not take over an address that is up with another one. So the label is left out, unless all nodes have exactly the one that the agent would make; the address works without it.`,
  fasterThanCorosync: `KP309 warning: failover becomes slower
    Corosync’s token is not set below 0.4 s: with a shorter one, nodes that only pause for a moment are considered failed. With it, an address moves about 1.1 s after an unexpected node failure. With a very short advert_int, Keepalived was faster.`,
  actsWithoutAddress: `KP347 warning: an instance without addresses has scripts, routes or rules
    They follow the election anyway, for example for an address that only a cloud knows. They become a group without an address. The scripts find the active node of a group by its addresses, so they cannot leave this one where it is: Pacemaker starts it on its preferred node.`,
  notifyByHand: `KP310 warning: notify scripts are not run by the migrated cluster
    All addresses of the instance are in other groups, so no group in Pacemaker moves with it and no agent can run its notify scripts. Replace scripts that start or stop something by a resource, and those that inform people by an alert.`,
  cloudAddressByScript: `KP391 warning: a notify script moves an address of a cloud
    In a cloud, an address gets traffic only on the node to which the cloud has assigned it. A notify script requests that once, and its result is not checked: if the call fails, the address stays with the previous node, which may have failed. Agents of resource-agents do the same with a monitor: awseip, awsvip, aws-vpc-move-ip, aws-vpc-route53, gcp-vpc-move-vip, gcp-vpc-move-route, aliyun-vpc-move-ip, ocivip, openstack-floating-ip and openstack-virtual-ip. For other calls, such as those of Azure and Hetzner, there is none, and the script stays. Only calls in keepalived.conf itself are recognised, not those in script files.`,
  checkDiffers: `KP311 note: a check differs between the nodes
    A vrrp_script, track_file or vrrp_track_process has one name but different definitions on two nodes. Each node keeps its own: the cluster runs one agent for each definition, on the nodes that have it.`,
  clampLost: `KP313 warning: weights can take a priority beyond what Keepalived allows
    Keepalived keeps priorities between 1 and 254: nodes that reach the same limit are equal, and an equal node does not take over. Scores have no such limits, so the difference between the nodes remains and decides. Example: a check takes the priority beyond the limit on the active node, then on the other node; Keepalived keeps the addresses there, Pacemaker moves them back.`,
  partialWeight: `KP421 warning: a weight applies to some members of a sync group only
    Keepalived moves a sync group only to a node that would win for all members: a weight on one member alone does not move an active group, but prevents its failback. In Pacemaker the group has one score, which the weight changes. Example: a check of one member fails on the active node; Keepalived keeps the addresses, Pacemaker moves them. Track the object in the vrrp_sync_group itself, or in every member with the same weight.`,
  bfdByPing: `KP350 warning: a BFD session becomes a ping
    BFD detects within fractions of a second that the path to a neighbour is broken. Pacemaker has no BFD: the agent ocf:pacemaker:ping pings the neighbour each second, on every node, with the same weights. It notices a failure in seconds, and does not test whether the neighbour forwards packets. If that is too slow, track a vrrp_script that asks a BFD daemon.`,
  serviceManaged: `KP351 note: a check becomes the service itself
    With --manage-services, a check that only asks whether a service runs becomes a clone of the service, and its weight a colocation of the addresses with it. Pacemaker then starts the service, restarts it after a failure and stops it; systemd must not do so too.`,
  unitGuessed: `KP352 warning: the name of a unit is a guess
    The check names a process (killall -0, pidof, pgrep, track_process). Its unit may have another name, which depends on the distribution: apache2 or httpd, mysql or mariadb. pcs refuses a unit that systemd does not know, before anything is changed.`,
  serviceFollows: `KP327 note: notify scripts become the service itself
    With --manage-services, a service that notify_master starts and that a script of BACKUP, FAULT or the end stops becomes a member of the group, after the addresses. Pacemaker monitors it and restarts it after a failure; three failures, or a failed start, move the group. On a move the addresses wait until the service has stopped; a failed stop does not delay them. Keepalived only ran the scripts. A service of kp2pcm.yaml that follows the instance replaces its notify scripts in the same way, with or without the option: those of MASTER that only start it, and those of other states that only stop it. It has the operations of that file, and a failed stop blocks the addresses.`,
  notifyStays: `KP328 note: a notify script of a service stays a script
    With --manage-services, notify scripts become a service only if on every node notify_master does nothing but start it, and notify_backup, notify_fault or notify_stop does nothing but stop it. No other instance, and no service of kp2pcm.yaml, may manage the same one. And no check with weight 0 may remain that might depend on the service: the group would never start. The agent ocf:kp2pcm:notify runs this script, as without the option.`,
  serviceStaysCheck: `KP353 note: a check of a service stays a check
    With --manage-services, a check becomes the service only if a colocation has the same effect as its weights: equal on all nodes, without reverse, one check for each service. It also stays a check if the service is in the plan already, or if a notify script stops the service.`,
  checkCovered: `KP354 note: a service replaces a check
    The check only asks whether a service runs that kp2pcm.yaml names, or that --manage-services has made of notify scripts. If the service is a clone, needed-by sets the score, and the check would count a second time. If it follows the instance, the check would fail on all other nodes and keep the addresses away from them. Pacemaker monitors the service, restarts it after a failure, and moves it if it continues to fail; if it can run on no node, a service that starts before the VIPs (nfs, filesystem) keeps them down, and any other service leaves them up. For other instances the check still applies.`,
  coveredNotTold: `KP355 warning: notify scripts are not notified of a failed service
    The agent that runs notify scripts and writes to FIFOs gets FAULT and the priority from the checks of each node, and from services that run on every node. A service that follows the instance runs on the active node only. If it fails, the scripts are notified only when the group moves.`,
  checkOfFollowing: `KP356 warning: a check fails on all nodes but one, where its service runs
    With kp2pcm.yaml, a service that follows an instance runs only where its addresses are. A check of it fails on all other nodes and keeps the instances that track it away from there: another instance can only move to the node with the service. If the instance itself tracks a check that does more than ask for its service, no other node can take its addresses over when the active node fails. The check worked while something else ran the service on every node.`,
  checkOfStopped: `KP358 warning today: notify scripts stop the service that a check asks for
    A node without the addresses then fails its check all the time. With weight 0 it stays in FAULT and never takes over. With another weight all nodes lose the same when the service fails, so that nothing moves. Let the service run on every node, or let the cluster run it with the addresses and remove the check.`,
  scriptAgainstService: `KP357 warning: a notify script conflicts with a service of kp2pcm.yaml
    Only the cluster may start and stop a service of kp2pcm.yaml. If a notify script stops it where it should run, or starts it where it should not, the cluster sees a failure. Scripts of the instance that the service follows are left out if they do the same as the cluster; this one does not.`,
  byHand: `KP312 warning: something must be carried over manually
    The directive works in Keepalived, and kp2pcm cannot translate it. The report lists what to do and what happens otherwise.`,
  nothingBalanced: `KP392 note: connections are synchronised where nothing is balanced
    lvs_sync_daemon and lvs_sync_daemon_interface let the kernels of the nodes exchange the connections of IPVS, the kernel’s load balancer. Without a virtual_server in any of the files there are none, unless another program configures IPVS.`,
  leftOutOfCheckerFile: `KP340 warning: a line is missing from the file for Keepalived’s checkers
    Keepalived continues as a health checker with a file that kp2pcm writes from the configuration. kp2pcm writes no password of Keepalived, and a few texts cannot be written in any file: add such a line manually on every node, before the cutover.`,
  unknownCheckers: `KP341 warning: the virtual servers of a node are not known
    The file of this node was not given, so kp2pcm cannot write the file for its checkers. If the node balances connections as the others do, nothing manages its virtual servers once Keepalived is stopped there.`,
  lostOnLdirectord: `KP342 warning: ldirectord does this differently
    ldirectord has one kind of check for all servers of a service, times in whole seconds, and no quorum, among other limits. The message says what it does instead. Keepalived as a health checker, which is the default, changes nothing.`,
  notForLdirectord: `KP343 error: ldirectord cannot serve this virtual server
    ldirectord balances TCP, UDP and firewall marks, with servers of the same address family as the service. This virtual server would be down after the migration, so nothing is translated. Keepalived as a health checker, which is the default, serves it as before.`,
  recipientCannotBeKept: `KP326 warning: a recipient of mail is not a plain address
    The alert has one plain address for each recipient and passes it to the mail server unchanged: no name next to the address, and not several addresses in one word. pcs 0.11.5 fails at an apostrophe, and Pacemaker’s tools change some texts that are not ASCII. The alert is created without this recipient.`,
  mailDiffersUnnamed: `KP333 warning: a mail setting is lost on a node whose name is assumed
    The alert that sends mail runs on every node and finds the settings of each node by its name. Where kp2pcm has only assumed the name, the node uses the settings of another one, and its own name in the subject. Give the name with the file (NAME=FILE).`,
  mailWithoutGroup: `KP334 warning: no mail is sent about an instance
    The alert sends mail when the first or the last address of a group starts or stops. An instance or a sync group without addresses of its own has none, so smtp_alert in it has no effect.`,
  addressRefused: `KP364 warning: the kernel refuses an address with its option
    Only a multicast address can have autojoin, and only an IPv6 address with a prefix of 64 bits mngtmpaddr. Keepalived logs \`Invalid argument\` and runs without the address, so no node has it, and the preflight of migrate.sh stops. kp2pcm adds the address without the option: decide whether you want the address or the option.`,
  vmacDropped: `KP321 warning: a virtual MAC address is not kept
    With use_vmac, the MAC address moved with the addresses, and clients did not notice a failover. With Pacemaker, the addresses have the MAC address of the active node. Clients learn it by gratuitous ARP; one that ignores it, or has a static entry, loses the connection. So migrate.sh requires --accept-new-mac. With --vmac macvlan, a kp2pcm agent keeps the interface with the virtual MAC address.`,
  vmacNotKept: `KP322 warning: an interface that Keepalived created is not kept
    Keepalived had the addresses on an interface that it created, and there is no resource for such an interface: the addresses move to its base interface. This concerns use_ipvlan, single addresses with a virtual MAC address of their own, and instances whose nodes have different ones.`,
  valueNotCarried: `KP329 error: a value does not fit into the cluster’s configuration
    Pacemaker’s tools lose or change some texts: control characters, and everything after a non-ASCII letter if it contains &, < or a double quote; pcs accepts no empty value. kp2pcm encodes the commands of keepalived.conf, but not the parameters of other agents. It writes nothing rather than a wrong value.`,
  noLink: `KP365 warning: the source addresses of an instance are not used for Corosync
    A link of Corosync needs an address of every node on the same network, each once, and there are eight links at most. The sources of an instance’s adverts become a link if every node sets its own, or all others have it among their peers. Otherwise the cluster uses its other links, or finds its nodes by their names. Set the addresses in \`nodes\` of kp2pcm.yaml.`,
  tokenWithoutRoom: `KP370 warning: Corosync’s token is too short for pauses of a healthy node
    Corosync looks at its links every 200 ms. With a token below 400 ms, a healthy node is considered failed after a pause of less than 0.2 s. Busy and virtual machines pause that long all the time (measured).`,
  lateAddresses: `KP366 warning: the addresses of a large instance come up one after the other
    Pacemaker starts the members of a group in order, which takes some tenths of a second for each address (0.5 s on the slow machines of the measurements). Keepalived adds all addresses at once. So the last of many addresses is up seconds after the first. They start in the order of the lists in keepalived.conf. Addresses without options share one resource, which starts them together, unless a plan that is in the directory already, or \`--addresses single\`, gives each its own.`,
  unitWithoutProcess: `KP380 warning: Pacemaker may not notice that a service has failed
    On Debian and Ubuntu, the units postgresql, postfix and openvpn run /bin/true and stay active; an instance such as postgresql@15-main does the work. Pacemaker would not notice that it has ended, and the check that did is gone. The preflight of migrate.sh refuses such a unit and names the running instances. On other distributions the unit of that name is the service itself.`,
  serviceInScript: `KP381 warning: a notify script may manage a service of kp2pcm.yaml
    Only the cluster may start and stop a service of kp2pcm.yaml, and mount its disk. A notify script that does so too works against it: on a node that becomes BACKUP it may remove what the cluster has just started elsewhere, or mount a disk twice. Only commands that do nothing but start or stop the service are left out automatically.`,
  scriptStopsKeepalived: `KP382 warning: a script stops Keepalived
    Keepalived gives up its addresses when it ends, and many scripts hand over in this way. After the migration Pacemaker has the addresses: the command moves nothing, and a check that then ends with 0 is successful. So the addresses stay on a node whose service has failed. Let the check end with exit 1 instead, without a weight, and try that with Keepalived first. The addresses then return by themselves when the check succeeds again, while a stopped Keepalived stays away; a database may not stand that, and nopreempt prevents it.`,
  scriptStartsKeepalived: `KP383 warning: a script starts Keepalived
    After the migration Keepalived is stopped on all nodes. A script that starts or restarts it lets it run beside Pacemaker: both have the addresses, on different nodes. The preflight of migrate.sh looks into the scripts on the nodes too, and stops at such a command.`,
  serverMayStopKeepalived: `KP384 warning: a notify_down may stop Keepalived
    Where each node has a virtual_server with itself as the only real server, notify_down usually stops Keepalived, so that the addresses leave a node whose service has failed. After the migration that moves nothing. Give kp2pcm a copy of each node’s files (kp2pcm lb1/ lb2/) to see what the script does, and track the service in a vrrp_script instead.`,
  followsResource: `KP387 note: an instance follows a promoted resource
    kp2pcm.yaml says so under \`instances\`. The addresses are where the cluster has promoted the resource, such as the primary of a database. The priorities of keepalived.conf do not decide; a failed link, or a failed check without a weight, still keeps the addresses off a node. \`kp2pcm verify\` cannot simulate it: what the resource does is not in the plan.`,
  followsWithoutFencing: `KP388 warning: two primaries are possible
    Without fencing each part of a divided cluster promotes its own copy of the database. Both accept writes, and one side’s are lost when the nodes are in contact again. Keepalived had the same danger. Fencing devices in kp2pcm.yaml prevent it.`,
  passwordInCommand: `KP385 warning: a command has a password
    A command needs its password, so it is in everything that has the command: the scripts, the plan and the report, which everybody can read who can read their repository, and the cluster’s configuration, which the group haclient can read. Put the password, or the whole command, into a file on the nodes that only the user of the script can read.`,
  scriptAsksForKeepalived: `KP386 warning: a check asks whether Keepalived runs
    Keepalived runs its checks itself, so such a check always succeeds there. The cutover stops Keepalived, and Pacemaker runs the check: it fails on all nodes, and with weight 0 none of them can have the addresses. Remove the check from keepalived.conf and translate again.`,
  targetCannotHold: `KP320 error: a value cannot be written in this format
    A parameter has characters that the output format, or the program that reads it, cannot keep: control characters in XML; for crmsh also a tab, a backslash at the end or before a double quote, and, in a value with non-ASCII letters, a backslash, a double quote, &, < or >. Nothing is written rather than a wrong value.`,
  notPlain: `KP520 error: --plain cannot migrate this
    The plain scripts leave out everything that needs a special handover: virtual MAC addresses, load balancers, notify FIFOs, other process names, vrrp_startup_delay, tracked files that are overwritten at the start, instances without a VIP, VIPs on lo or on several interfaces, VIPs that follow a resource of an existing cluster, and agents that contain Python. The full scripts migrate all of these. Translate without --plain. An output directory remembers --plain, and --no-plain replaces its scripts by the full ones.`,
  dataWithoutFencing: `KP360 error: data without fencing
    A service opens a disk, a file system or a database, and no fencing device is known. If a node stops responding, Pacemaker considers it failed and mounts the disk elsewhere; if the node only hung, both write, and the data is lost. Name fencing devices in kp2pcm.yaml. To accept the risk (the disk protects itself, or it is a test), write \`fencing: none\` there, or use --fencing none.`,
  nodeWithoutDevice: `KP361 error: no device fences a node
    With fencing on, Pacemaker waits until a lost node has been fenced. Without a device for it, Pacemaker waits forever: what ran there stays down, where Keepalived would have taken it over.`,
  deviceLacksParameter: `KP362 error: a fencing device lacks a parameter
    The agent of this kind does not work without it. docs/companion.md lists what each kind needs, and \`pcs stonith describe\` all parameters of an agent.`,
  ignoredWithFencing: `KP363 warning: no-quorum-policy=ignore together with fencing
    When the nodes lose contact, each partition fences the other, even without quorum: the faster one survives, and if both are equally fast, none does. With fencing, leave the policy at stop; two nodes keep quorum by themselves (two_node).`,
});
