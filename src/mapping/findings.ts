import { defineMessageTypes } from '../../grammar/source/diagnostic.ts';

/** The codes and explanations of the messages that the translation to Pacemaker can report. */
export const pacemakerFindings = defineMessageTypes({
  noAddresses: `KP301 error: no instance has a VIP
    There is nothing for Pacemaker to run. No vrrp_instance has a virtual_ipaddress entry that Keepalived uses,
    and none has scripts, routes or rules that depend on its state.`,
  addressTwice: `KP302 warning: a VIP belongs to two instances
    In Keepalived, two instances can have the same VIP, which can then be active on two nodes at once.
    In the cluster, one resource holds the VIP on one node. The VIP moves only with the first instance.`,
  fencingOff: `KP303 warning: there is no fencing
    Keepalived has no fencing. Pacemaker needs a fencing device or a watchdog, so fencing is switched off if you
    configure neither. As with Keepalived, a node that hangs or is isolated may then still hold the VIPs after
    another node has taken them over (split brain).
    A quorum device (--quorum-device) needs a third machine, and protects the VIPs when the nodes lose contact.
    It is not fencing, because it does not stop a node that hangs. A watchdog (--fencing watchdog) resets
    such a node, and in a pair it needs a quorum device too. A fencing device in kp2pcm.yaml needs IPMI,
    a hypervisor or a cloud API. A service that has data on shared disks requires a watchdog or a fencing device.
    If you decide against fencing, accept this warning with your reason in kp2pcm.yaml. See docs/guide/fencing.md.`,
  nopreemptOnSomeNodes: `KP304 warning: nopreempt on some nodes only
    In Keepalived, each node decides for each instance whether it takes the VIPs back.
    In Pacemaker, stickiness belongs to the resource group and applies to all nodes.
    Example: a check lowers the priority of the active node below that of another node.
    Keepalived moves the VIPs unless that other node has nopreempt. Pacemaker moves them unless the preferred node
    has nopreempt. You also get this warning if only some instances of a sync group have nopreempt.
    Keepalived then leaves the whole sync group where it is, but Pacemaker may move it back to the preferred node.
    If a weight would no longer cause a failover, migrate.sh stops. Remove that weight, or nopreempt.
    Run kp2pcm verify to see the differences for your configuration.`,
  nopreemptAfterStart: `KP314 warning: nopreempt does not apply when Keepalived starts
    Up to Keepalived 1.4, a node with state MASTER takes the VIPs when Keepalived starts on it,
    even with nopreempt. It does not take them back after FAULT or a failed check. In Pacemaker, the VIPs stay on
    the active node in all of these cases. Keepalived 2.0 and later ignore nopreempt on a node with state MASTER.`,
  preemptDelayInPart: `KP305 warning: preempt_delay does not apply to every failback
    In the cluster, a node waits before a failback if it has just started or left FAULT. It does not wait if its
    score was lowered only by a weight, or by a failed service that the cluster runs in place of a check.
    With three or more nodes, a third node takes over if the active node fails while the preferred node is waiting.
    If the preferred node has nopreempt, there is no failback and therefore no delay.`,
  prioritiesDifferInSyncGroup: `KP306 warning: members of a sync group have different priorities
    The members of a sync group move together as one resource group.
    Pacemaker needs one score per node for that group, so kp2pcm uses the priority of the first member.`,
  roleHasOneValue: `KP307 warning: the Ansible role has one value for all nodes
    If the interface has different names on different nodes, the plan uses a rule to set the parameter
    nic for each node. The Ansible role ha_cluster does not support rules for parameters. Without nic,
    IPaddr2 adds the VIP to the interface that has a matching route, and the kp2pcm agents do not start.`,
  labelTooLong: `KP308 warning: the label of a VIP cannot be kept
    A resource has one label for all nodes. The label has the form interface:label and at most 15 characters.
    The distribution’s IPaddr2 splits a label that contains spaces or wildcards into several words,
    and it does not take over a VIP that is already up with another label. kp2pcm therefore keeps a label only if
    all nodes use exactly the label that the agent would create. The VIP works without a label.`,
  fasterThanCorosync: `KP309 warning: failover becomes slower
    kp2pcm does not set Corosync’s token timeout below 0.4 s, because a node that pauses briefly would then be
    considered failed. With this token, a VIP moves about 1.1 s after an unexpected node failure.
    Keepalived was faster if advert_int is very short.`,
  actsWithoutAddress: `KP347 warning: an instance without VIPs has scripts, routes or rules
    The scripts, routes and rules still depend on which node is MASTER, for example to move an address that exists
    only in a cloud. They become a resource group without a VIP. migrate.sh finds the active node of a group by its
    VIPs, so it cannot keep this group on the current MASTER. Pacemaker starts the group on its preferred node.`,
  notifyByHand: `KP310 warning: notify scripts are not run by the migrated cluster
    All VIPs of the instance are already in other resource groups. The instance therefore has no group of its own,
    and no agent can run its notify scripts. Replace a script that starts or stops something with a resource.
    Replace a script that informs people with a Pacemaker alert.`,
  cloudAddressByScript: `KP391 warning: a notify script moves a cloud address
    In a cloud, an address receives traffic only on the node to which the cloud has assigned it.
    A notify script requests the assignment once, and nothing checks the result. If the call fails,
    the address stays on the previous node, which may have failed. These agents from resource-agents make the
    same calls and also monitor the result: awseip, awsvip, aws-vpc-move-ip, aws-vpc-route53, gcp-vpc-move-vip,
    gcp-vpc-move-route, aliyun-vpc-move-ip, ocivip, openstack-floating-ip and openstack-virtual-ip.
    There is no agent for other calls, such as those of Azure and Hetzner, so the script stays in use.
    kp2pcm recognises only calls in keepalived.conf itself, not calls in script files.`,
  checkDiffers: `KP311 note: a check differs between the nodes
    A vrrp_script, track_file or vrrp_track_process has the same name but different definitions on two nodes.
    Each node keeps its own definition.
    The cluster runs one resource per definition, on the nodes that have that definition.`,
  clampLost: `KP313 warning: weights can take a priority beyond what Keepalived allows
    Keepalived limits priorities to the range 1 to 254.
    Nodes that reach the same limit have equal priorities, and a node with an equal priority does not take over.
    Pacemaker’s scores have no such limits, so the difference between the nodes remains and decides.
    Example: a check pushes the priority beyond the limit on the active node, and then on the other node.
    Keepalived leaves the VIPs where they are, but Pacemaker moves them to the node with the higher score.`,
  partialWeight: `KP421 warning: a weight applies to some members of a sync group only
    Keepalived moves a sync group only to a node that would win the election for all members.
    A weight on a single member therefore does not move an active sync group, although it prevents a failback.
    In Pacemaker, the resource group has one score, and the weight changes that score. Example: a check of one
    member fails on the active node. Keepalived leaves the VIPs where they are, but Pacemaker moves them.
    Track the object in the vrrp_sync_group itself, or in every member with the same weight.`,
  bfdByPing: `KP350 warning: a BFD session becomes a ping
    BFD detects within a fraction of a second that the path to a neighbour has failed.
    Pacemaker has no BFD. Instead, the agent ocf:pacemaker:ping pings the neighbour every second from every node,
    and the same weights apply. The agent needs seconds to detect a failure, and it does not test whether the
    neighbour forwards packets. If that is too slow, track a vrrp_script that queries a BFD daemon.`,
  serviceManaged: `KP351 note: the cluster runs the service of a check
    With --manage-services, the service that a check tests becomes a clone, which Pacemaker starts and restarts. The
    check still decides where the VIPs run. If its script only restarts the service or stops Keepalived, a test of the
    unit takes its place. migrate.sh disables the unit at boot without stopping it.`,
  serviceNotStarted: `KP715 warning: a meta attribute keeps Pacemaker from starting a service
    A service in kp2pcm.yaml has is-managed=false, maintenance=true or target-role=Stopped. After the migration, it
    does not start at boot either, so nothing starts it after a reboot. Remove the attribute.`,
  unitGuessed: `KP352 warning: the name of a unit is a guess
    The check names a process (killall -0, pidof, pgrep or track_process).
    The systemd unit of that process may have another name, depending on the distribution: apache2 or httpd,
    mysql or mariadb. The unit is also a guess if the check only sends a request, or starts the program without systemd.
    kp2pcm collect asks the nodes for the unit, and the message then disappears. For haproxy, nginx and squid, whose
    units have the same name everywhere, it is usually only a note. If the unit does not exist, preflight stops.`,
  serviceFollows: `KP327 note: notify scripts become the service itself
    With --manage-services, a service becomes a member of the resource group if notify_master starts it and
    notify_backup, notify_fault or notify_stop stops it. It starts after the VIPs.
    Keepalived only ran the scripts, but Pacemaker also monitors the service and restarts it after a failure.
    Three failures or one failed start move the group.
    During a move, the VIPs wait up to five seconds for the service to stop, and a failed stop does not block them.
    With fencing, they wait until the service has stopped.
    A service in kp2pcm.yaml that follows the instance also replaces notify scripts, even without the option.
    It replaces the MASTER scripts that only start it, and the scripts for other states that only stop it.
    Such a service uses the operations from kp2pcm.yaml, and a failed stop does block the VIPs.`,
  notifyStays: `KP328 note: a notify script of a service stays a script
    With --manage-services, notify scripts are replaced by a service only if three conditions are met.
    First, on every node, notify_master only starts the service, and notify_backup, notify_fault or notify_stop
    only stops it. Second, no other instance and no service in kp2pcm.yaml manages the same service. Third,
    no remaining check with weight 0 might depend on the service, because the group would then never start. This
    script does not meet the conditions, so the agent ocf:kp2pcm:notify runs it, as it would without the option.`,
  serviceStaysCheck: `KP353 note: a check of a service stays a check
    With --manage-services, the service of a check does not become a clone if the check has reverse,
    if the service is already in the plan, if a notify script stops the service,
    or if the facts show that a node does not run the service in that unit, or that systemd restarts it without end.`,
  checkCovered: `KP354 note: a service replaces a check
    The check only tests whether a service is running, and the cluster now runs that service.
    The service is either in kp2pcm.yaml, or --manage-services has created it from notify scripts. For a clone,
    needed-by sets the score. The check is removed, because otherwise one failure would lower the score twice.
    If the service follows the instance, the check would fail on all other nodes and keep the VIPs off them.
    Pacemaker monitors the service, restarts it after a failure, and moves it if it keeps failing.
    If the service cannot run on any node, the VIPs stay up, unless the service starts before them (nfs,
    filesystem). The check still applies to other instances.`,
  coveredNotTold: `KP355 warning: notify scripts are not notified of a failed service
    The agent that runs notify scripts and writes to FIFOs derives FAULT and the priority from the checks of each
    node, and from services that run on every node. A service that follows the instance runs only on the active
    node. If that service fails, the scripts are notified only when the resource group moves.`,
  checkOfFollowing: `KP356 warning: a check succeeds only on the one node that runs its service
    A service in kp2pcm.yaml that follows an instance runs only on the node that holds the VIPs of that instance.
    A check of this service fails on all other nodes.
    Another instance that tracks the check can therefore move only to the node that runs the service.
    If the instance itself tracks a check that does more than test its service, no other node can take over its
    VIPs when the active node fails. The check worked before because something else ran the service on every node.`,
  checkOfStopped: `KP358 warning today: notify scripts stop the service that a check tests
    The check always fails on a node that does not hold the VIPs. With weight 0, that node stays in FAULT and never
    takes over. With any other weight, a failure of the service leaves all nodes with the same penalty, so nothing
    moves. Run the service on every node, or let the cluster run it together with the VIPs and remove the check.`,
  scriptAgainstService: `KP357 warning: a notify script conflicts with a service of kp2pcm.yaml
    Only the cluster may start and stop a service in kp2pcm.yaml. If a notify script stops the service where it
    should run, or starts it where it should not, the cluster treats that as a failure. kp2pcm leaves out scripts
    of the followed instance that do the same as the cluster. This script does something else.`,
  byHand: `KP312 warning: something must be carried over manually
    The directive has an effect in Keepalived, but kp2pcm cannot translate it.
    MIGRATION.md explains what to do, and what happens if you do nothing.`,
  nothingBalanced: `KP392 note: connections are synchronised, but there is no virtual server
    lvs_sync_daemon and lvs_sync_daemon_interface make the nodes exchange the connections of IPVS,
    the kernel’s load balancer. None of the files has a virtual_server, so there are no such connections,
    unless another program configures IPVS.`,
  leftOutOfCheckerFile: `KP340 warning: a line is missing from the configuration of the health checker
    Keepalived keeps running as a health checker, with a configuration file that kp2pcm generates. kp2pcm does
    not write Keepalived’s passwords to that file, and a few other values cannot be written to any file.
    Add the missing line manually on every node before the cutover.`,
  unknownCheckers: `KP341 warning: the virtual servers of a node are not known
    You did not give kp2pcm the configuration of this node. If all given nodes have virtual servers,
    it gets the health checker of the first one, and otherwise none. Preflight stops if its keepalived.conf
    does not match that assumption.`,
  serversWithoutVip: `KP737 warning: no virtual server has the address of a VIP
    Keepalived's sample file has such blocks, and many configurations still contain them. The plan treats the nodes
    as load balancers all the same. If the addresses reach the nodes in another way, such as a route, accept the warning.`,
  lostOnLdirectord: `KP342 warning: ldirectord does this differently
    ldirectord has fewer features than Keepalived. For example, it uses one kind of check for all real servers of
    a service, it counts time in whole seconds, and it has no quorum of real servers. The message explains what
    ldirectord does instead. By default Keepalived stays as the health checker, and then nothing changes.`,
  notForLdirectord: `KP343 error: ldirectord cannot serve this virtual server
    ldirectord balances TCP, UDP and firewall marks, and the real servers must have the same address family as
    the service. This virtual server would be down after the migration, so kp2pcm writes no output.
    By default Keepalived stays as the health checker, and then the virtual server works as before.`,
  recipientCannotBeKept: `KP326 warning: a mail recipient is not a plain address
    The alert needs one plain mail address per recipient and passes it to the mail server unchanged. It supports
    neither a name next to the address nor several addresses in one word. In addition, pcs 0.11.5 fails on an
    apostrophe, and Pacemaker’s tools change some non-ASCII text. The alert is created without this recipient.`,
  mailDiffersUnnamed: `KP333 warning: a mail setting is lost on a node whose name is assumed
    The alert that sends mail runs on every node and looks up the node’s settings by its name.
    If kp2pcm has only assumed the name of a node, that node uses the settings of another node,
    with its own name in the subject. Give the node’s name together with its file (NAME=FILE).`,
  mailWithoutGroup: `KP334 warning: no mail is sent about an instance
    The alert sends mail when the first or the last VIP of a resource group starts or stops.
    This instance or sync group has no VIPs of its own, so its smtp_alert has no effect.`,
  addressRefused: `KP364 warning: the kernel rejects a VIP because of an option
    autojoin is valid only for a multicast address, and mngtmpaddr only for an IPv6 address with a 64-bit prefix.
    Keepalived logs \`Invalid argument\` and runs without the VIP. No node holds the VIP, so the preflight of
    migrate.sh stops. kp2pcm adds the VIP without the option. Decide whether to remove the option or the VIP.`,
  vmacDropped: `KP321 warning: a virtual MAC address is not kept
    With use_vmac, the MAC address moved with the VIPs, so clients did not notice a failover. With Pacemaker,
    the VIPs have the MAC address of the active node, and clients learn it by gratuitous ARP. A client that ignores
    gratuitous ARP or has a static ARP entry loses its connection. migrate.sh therefore requires --accept-new-mac.
    If you translate with --vmac macvlan, a kp2pcm agent keeps the interface with the virtual MAC address.`,
  vmacNotKept: `KP322 warning: an interface that Keepalived created is not kept
    Keepalived put the VIPs on an interface that it created. The cluster has no resource for that interface, so the
    VIPs move to the base interface. This applies to use_ipvlan, to single VIPs with their own virtual MAC address,
    and to instances whose virtual MAC address differs between the nodes.`,
  valueNotCarried: `KP329 error: a value cannot be stored in the cluster configuration
    Pacemaker’s tools lose or change control characters. They also damage a value that has &, < or a double quote
    after a non-ASCII letter, and pcs rejects an empty value. kp2pcm encodes the commands from keepalived.conf to
    avoid this, but it cannot encode the parameters of other agents. It writes no output rather than a wrong value.`,
  noLink: `KP365 warning: the source addresses of an instance are not used for Corosync
    A Corosync link needs a different address for every node, all on the same network. Corosync supports at most
    eight links. The source addresses of an instance’s adverts become a link if every node sets its own source
    address, or if all other nodes list that address as a peer. Otherwise the cluster uses its other links,
    or resolves the names of the nodes. To choose the addresses, list them under \`nodes\` in kp2pcm.yaml.`,
  tokenWithoutRoom: `KP370 warning: Corosync’s token is too short for pauses of a healthy node
    Corosync checks its links every 200 ms. With a token timeout below 400 ms, a healthy node is considered failed
    after a pause of less than 0.2 s. Measurements show that busy hosts and virtual machines often pause that long.`,
  lateAddresses: `KP366 warning: the VIPs of a large instance come up one after the other
    Keepalived adds all VIPs at once. Pacemaker starts the members of a resource group in order,
    and each VIP takes a few tenths of a second (0.5 s on the slow test machines).
    The last of many VIPs is therefore up seconds after the first. The VIPs start in the order of keepalived.conf.
    In the fast profile, VIPs without options share one resource and start together.`,
  unitWithoutProcess: `KP380 warning: Pacemaker may not notice that a service has failed
    On Debian and Ubuntu, the units postgresql, postfix and openvpn only run /bin/true and stay active.
    An instance such as postgresql@15-main does the work. Pacemaker would not notice that this instance has
    stopped, and the check that used to notice it has been removed. The preflight of migrate.sh rejects such a unit
    and lists the running instances. On other distributions, the unit with that name is the service itself.`,
  serviceInScript: `KP381 warning: a notify script may manage a service of kp2pcm.yaml
    Only the cluster may start and stop a service in kp2pcm.yaml, or mount its disk.
    A notify script that does the same works against the cluster. On a node that becomes BACKUP,
    it may remove something that the cluster has just started elsewhere, or it may mount a disk twice. kp2pcm drops
    a notify script only if it does nothing except start or stop the service. It never edits your scripts.`,
  scriptStopsKeepalived: `KP382 warning: a script stops Keepalived
    After the migration, stopping Keepalived moves nothing. The message says why no standby replaces the stop (KP725).
    If the check then exits with 0, it counts as successful, and the VIPs stay on a node whose service has failed.
    Make the check exit with 1 instead, track it without a weight, and test that with Keepalived first.
    One difference remains: a stopped Keepalived stayed stopped, but now the VIPs fail back as soon as the check
    succeeds again. That may be unsafe for a database. Use nopreempt to prevent it.`,
  scriptStartsKeepalived: `KP383 warning: a script starts Keepalived
    After the migration, Keepalived is stopped on all nodes.
    If a script starts or restarts it, Keepalived runs beside Pacemaker, and the VIPs can be active on two nodes.
    The preflight of migrate.sh also scans the scripts on the nodes, and stops if it finds such a command.`,
  serverMayStopKeepalived: `KP384 warning: a notify_down may stop Keepalived
    In some setups, each node has a virtual_server with itself as the only real server.
    notify_down then usually stops Keepalived, so that the VIPs leave a node whose service has failed.
    After the migration, stopping Keepalived moves nothing. Give kp2pcm a copy of each node’s files (kp2pcm lb1/
    lb2/), so that it can read the script. Track the service with a vrrp_script instead.`,
  followsResource: `KP387 note: an instance follows a promoted resource
    This is configured under \`instances\` in kp2pcm.yaml. The VIPs run on the node where the cluster has promoted
    the resource, such as the primary of a database. The priorities in keepalived.conf no longer decide.
    A failed link, or a failed check without a weight, still keeps the VIPs off a node.
    A failed service, or a check whose weight causes a failover in Keepalived, moves the primary and the VIPs to a
    current replica. Nothing fails back by itself.`,
  followsWithoutFencing: `KP388 warning: two primaries are possible
    Without fencing, each partition of a split cluster promotes its own copy of the database.
    Both copies accept writes, and the writes of one side are lost when the nodes are in contact again.
    Keepalived had the same risk. To prevent it, add fencing devices to kp2pcm.yaml.`,
  passwordInCommand: `KP385 note: a command contains a password
    The generated files and the cluster configuration have a placeholder instead. migrate.sh takes the password from
    the keepalived.conf of each node, and stores it there in /var/lib/kp2pcm/secrets, which only root can read.
    If kp2pcm has taken a harmless word for a password, the command works all the same.`,
  secretCannotBeInserted: `KP399 error: the cluster cannot insert a password here
    kp2pcm writes no password of a command into its output, and only migrate.sh stores passwords on the nodes.
    They can be arguments of checks, notify scripts and other commands, and parts of the URL of Keepalived’s health checker.
    They cannot be in the path of a program, in a tracked process, in the files of ldirectord, or in the output for other tools.`,
  scriptAsksForKeepalived: `KP386 warning: a check tests whether Keepalived is running
    Keepalived runs its checks itself, so such a check always succeeds under Keepalived.
    The cutover stops Keepalived, and Pacemaker then runs the check. The check fails on all nodes,
    and with weight 0 no node can hold the VIPs. Remove the check from keepalived.conf and translate again.`,
  targetCannotHold: `KP320 error: a value cannot be written in this format
    A parameter contains characters that the output format, or the program that reads it, cannot preserve.
    XML cannot hold control characters. crmsh also cannot hold a tab, or a backslash at the end of a value or
    before a double quote. In a value with non-ASCII letters, crmsh cannot hold a backslash, a double quote, &,
    < or >. kp2pcm writes no output rather than a wrong value.`,
  dataWithoutFencing: `KP360 error: a service holds data, but the cluster has no fencing
    A service uses a disk, a file system or a database, and no fencing is configured.
    If a node stops responding, Pacemaker considers it failed and mounts the disk on another node.
    If the first node was only hanging, both nodes write to the disk, and the data is destroyed.
    Add fencing devices to kp2pcm.yaml, or use --fencing watchdog. To accept the risk, for example in a test or if
    the disk has its own protection, write \`fencing: none\` in kp2pcm.yaml or use --fencing none.`,
  nodeWithoutDevice: `KP361 error: a node has no fencing device
    With fencing on, Pacemaker waits until a lost node has been fenced. If no device can fence that node,
    Pacemaker waits forever. The resources of the node then stay down, whereas Keepalived would have failed over.`,
  deviceLacksParameter: `KP362 error: a fencing device lacks a parameter
    The fence agent for this kind of device does not work without the parameter. docs/reference/companion.md lists the
    required parameters of each kind. \`pcs stonith describe\` shows all parameters of an agent.`,
  ignoredWithFencing: `KP363 warning: no-quorum-policy=ignore together with fencing
    When the nodes lose contact, each partition fences the other, even without quorum.
    The faster partition survives. If both are equally fast, neither survives. With fencing,
    leave the policy at stop. In a two-node cluster, the surviving node keeps quorum anyway (two_node).`,
});
