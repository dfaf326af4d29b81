import { defineMessageTypes } from '../../grammar/source/diagnostic.ts';

/** The messages that result from comparing the configurations of several nodes. */
export const clusterFindings = defineMessageTypes({
  nothingToMove: `KP201 error: there is no vrrp_instance
    kp2pcm migrates virtual IP addresses (VIPs) from VRRP to Pacemaker.
    This configuration has no vrrp_instance that Keepalived runs, so there is nothing to migrate.
    A pure LVS director, for example, can keep using Keepalived.`,
  peersUnknown: `KP202 warning: only one node’s configuration is known
    The file of one node contains neither the names nor the priorities of its peers. migrate.sh takes the name of
    the local node from the machine. It asks for the names of the peers, or takes them from --peer NAME. If the
    given node is MASTER, its peers get a score just below its own. If it is a BACKUP without nopreempt, its only
    peer gets a score just above. Otherwise the scores are equal. An output directory keeps equal scores.
    For an exact translation, give the files of all nodes: kp2pcm lb1=lb1.conf lb2=lb2.conf`,
  routerIdsDiffer: `KP203 warning today: nodes use different virtual_router_ids for the same VIPs
    Nodes with different virtual_router_ids ignore each other’s adverts. Each node becomes master and holds the
    VIPs (split brain). Pacemaker runs the VIPs on one node only, which is almost certainly what was intended.`,
  addressesDiffer: `KP204 warning: nodes list different VIPs for one instance
    Up to Keepalived 2.3.2, a node ignores an advert whose VIPs differ from its own, so both nodes become master.
    Later releases accept the advert, and the master holds only the VIPs in its own list.
    Pacemaker runs the VIPs of all lists together on one node.`,
  equalPriorities: `KP205 warning: nodes have equal priorities
    With equal priorities, the VIPs stay on the active node. If both nodes hold them after a network partition,
    the node with the higher source address keeps them. Pacemaker also leaves the VIPs on the active node. However,
    when no node is active yet, Pacemaker may choose a different node than Keepalived would. kp2pcm compares the
    priorities including the weights that apply while all checks succeed, so a failed check can still make them
    differ. A node on which Keepalived starts takes over the VIPs only if it has state MASTER and priority 255 (up
    to Keepalived 1.4: any priority). Except in releases 2.0 to 2.3.2, it also needs the higher source address.`,
  severalMasters: `KP206 note: more than one node has state MASTER
    The state line only sets the state in which a node starts. The priorities decide which node becomes master.`,
  masterNotHighest: `KP207 warning: the node with state MASTER does not have the highest priority
    The state line only sets the state in which a node starts. The node with the highest priority takes over the
    VIPs, unless it has nopreempt and another node already holds them. The translation follows the priorities.
    kp2pcm compares them including the weights that apply while all checks succeed.`,
  intervalsDiffer: `KP208 warning today: nodes use different advert_int values in VRRP version 2
    With VRRP version 2, a node drops adverts whose interval differs from its own,
    so both nodes become master (split brain).
    Pacemaker uses one timing for the whole cluster, which kp2pcm derives from the shortest interval.`,
  missingOnNode: `KP209 warning: an instance is missing on a node
    Only the nodes that configure an instance can hold its VIPs. The translation keeps the VIPs off the other nodes.`,
  partOfSyncGroup: `KP420 warning: a node has only some instances of a sync group
    With Keepalived, a node runs only the instances that it configures.
    If two nodes have different parts of the sync group, both may be master. In Pacemaker,
    the resource group moves as one unit: any node that has one of its instances can run all of its VIPs.`,
  peerNotGiven: `KP210 warning: the configuration of a unicast peer is not given
    A node takes part in the VRRP election, but its file is not among the given files.
    The cluster would be set up without that node.`,
  syncGroupsDiffer: `KP211 warning: nodes have different sync groups
    If only some nodes have a sync group, or if its members differ between nodes, Keepalived moves the instances
    together only on the nodes that group them. Pacemaker keeps them together on all nodes.`,
  prefixesDiffer: `KP212 warning: nodes use different prefix lengths for one VIP
    Pacemaker configures a VIP once for all nodes, with the prefix length of the first node.
    The cutover can take over the VIP without removing it only on a node that uses this prefix length.`,
  authenticationDiffers: `KP213 warning today: nodes use different authentication
    A node drops and logs adverts whose authentication type or password differs from its own,
    so both nodes become master (split brain). Keepalived compares only the first eight bytes of a password.
    Pacemaker runs the VIPs on one node and does not use these passwords.`,
  versionsDiffer: `KP214 warning today: nodes use different VRRP versions
    A node drops adverts of a different VRRP version and logs \`wrong version\`, so both nodes become master
    (split brain). The version comes from the instance, or else from vrrp_version in global_defs.
    The default is 2, and IPv6 uses 3.`,
  transportDiffers: `KP215 warning today: nodes do not receive each other’s adverts
    A node sends its adverts to its unicast peers, or to the multicast group if it has none. A node that is not
    listed as a peer, or that expects multicast, does not receive them. That node becomes master too (split brain).`,
  wrongSource: `KP222 warning today: a node cannot use its source address for adverts
    Several nodes have the same unicast_src_ip or mcast_src_ip, or a node uses a VIP as unicast_src_ip.
    With unicast_peer and Keepalived 2.1 or later, a node that lacks the address logs \`entering FAULT
    state (src address not configured)\` and never takes over. With multicast, or up to Keepalived 2.0,
    the node that has the address drops the adverts of the other nodes, so several nodes can be master. The cluster
    does not use these source addresses. After the migration, the VIPs can fail over to each of the nodes.`,
  peerIsOwnAddress: `KP223 warning today: a unicast peer is an address of the node itself
    A file lists an address in unicast_peer, but the same file also uses that address as a source address or as
    a VIP. Usually an instance was copied from the file of the other node. Adverts to such a peer do not reach
    the other node. An instance whose unicast_src_ip belongs to the other node stays in FAULT (Keepalived 2.1 and
    later). kp2pcm takes the addresses of Corosync’s links from these lines, so correct them before the migration.`,
  interfaceWithoutLink: `KP224 warning: VRRP ran on an interface that has no Corosync link
    Keepalived holds a separate election on each interface, so a failed network does not disturb the instances
    on another one. Corosync decides for the whole node. If its links fail, the nodes lose contact for all VIPs:
    without fencing, VIPs on a network that still works become active on both nodes. kp2pcm creates a link on each
    interface for which the files have the addresses of all nodes (unicast_src_ip, mcast_src_ip, unicast_peer).
    For the other interfaces, list one address per interface for each node under \`nodes\` in kp2pcm.yaml.
    If a listed address is on the interface but outside the subnets of its VIPs, only \`kp2pcm collect\` can show that.`,
  trackedOnSomeNodes: `KP216 warning today: a script is tracked on some nodes only
    A node that does not track a check takes over and keeps the VIPs regardless of the result of that check.
    The translation does the same: the constraint applies only to the nodes that track the check.`,
  nopreemptOnLowerNode: `KP218 note: nopreempt is only on the node that never preempts
    nopreempt prevents a node from taking over the VIPs from a node with a lower priority. On the node with the
    lowest priority it has no effect, so the node with the higher priority still takes the VIPs back when it
    recovers. To prevent this failback, give that node nopreempt, state BACKUP and a priority below 255.`,
  nopreemptNotOnLowerNode: `KP219 note: nopreempt is missing on the node that never preempts
    nopreempt prevents a node from taking over the VIPs from a node with a lower priority.
    The node with the lowest priority never does that anyway.
    The missing line therefore has no effect until the priorities or weights change.`,
  checkMovesNothing: `KP390 warning today: a check never causes a failover
    A weight changes the priority of the node on which the check fails.
    The VIPs move only if another node then has a higher priority and is allowed to preempt.
    So there is no failover in three cases: the weight is smaller than the difference between the priorities,
    the other nodes have nopreempt, or the node has priority 255, for which Keepalived ignores weights.
    The translation keeps this behaviour. With weight 0, a node releases the VIPs when the check fails.`,
  serviceMovesNothing: `KP735 warning: the VIPs stay on a node whose service cannot run
    The weight under needed-by, or that of the service's check, counts as in Keepalived (see KP390).`,
  swappedFiles: `KP220 warning: a node was given the file of another node
    The name of the file, or the router_id in it, belongs to another node of the cluster. If the files are swapped,
    the cluster prefers the wrong node, and each node gets the checks and notify scripts of the other.`,
  sameFile: `KP221 warning: two nodes have the same configuration
    Either one file was given for two nodes, or the file was fetched twice from the same node, so that both copies
    have the same source address. If the nodes really use the same file, the cluster prefers neither node.`,
  namesDiffer: `KP217 note: one instance has different names on its nodes
    Nodes identify an instance by its virtual_router_id, interface and VIPs,
    so each node can use its own name for it. In Pacemaker, the resource group has one name on all nodes.`,
});
