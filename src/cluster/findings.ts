import { findings } from '../../grammar/source/diagnostic.ts';

/** What can be said only with the configurations of several nodes side by side. */
export const clusterFindings = findings({
  nothingToMove: `KP201 error: there is no vrrp_instance
    kp2pcm moves virtual addresses from VRRP to Pacemaker. This configuration has no vrrp_instance that Keepalived runs: a pure LVS director, for example, can stay with Keepalived.`,
  peersUnknown: `KP202 warning: only one node’s configuration is known
    One file contains neither the names nor the priorities of the peers. migrate.sh takes the name of its own node from the machine, and asks for the peers or takes them from --peer NAME. The peer of a MASTER gets a score just below it; the peers of a BACKUP get the same score. For an exact translation give the files of all nodes: kp2pcm lb1=lb1.conf lb2=lb2.conf`,
  routerIdsDiffer: `KP203 warning today: nodes use different virtual_router_ids for the same addresses
    Nodes with different identifiers ignore each other’s adverts: each becomes master and has the addresses. Pacemaker runs them on one node only, which is almost certainly what was intended.`,
  addressesDiffer: `KP204 warning: nodes list different addresses for one instance
    Up to 2.3.2 a node ignores an advert with other addresses than its own, so that both become master. Later releases accept it, and the master has only the addresses of its own list. Pacemaker runs the addresses of all lists, on one node.`,
  equalPriorities: `KP205 warning: nodes have equal priorities
    With equal priorities the addresses stay where they are; if both nodes have them after a partition, the node with the higher source address keeps them. Pacemaker also leaves them, but chooses the first node itself: this can be another one than Keepalived’s. The priorities are compared with the weights that count while all checks succeed; a failure can still make them differ. A starting node takes the addresses only with state MASTER and priority 255 (up to 1.4 any priority); except with 2.0 to 2.3.2 it also needs the higher source address.`,
  severalMasters: `KP206 note: more than one node has state MASTER
    The state only says how a node starts; the priorities decide the election.`,
  masterNotHighest: `KP207 warning: the node with state MASTER does not have the highest priority
    The state only says how a node starts. The node with the highest priority takes the addresses, unless it has nopreempt and another node has them. The translation follows the priorities. They are compared with the weights that count while all checks succeed.`,
  intervalsDiffer: `KP208 warning today: nodes use different advert_int values in VRRP version 2
    A node with VRRP version 2 drops adverts with an interval other than its own, so that both become master. Pacemaker has one timing for the whole cluster, based on the shortest interval.`,
  missingOnNode: `KP209 warning: an instance is missing on a node
    Only nodes that configure an instance can have its addresses. The translation excludes the other nodes.`,
  partOfSyncGroup: `KP420 warning: a node has only some instances of a sync group
    With Keepalived a node runs only the instances that it configures: if two nodes have different parts of the group, both may be master. In Pacemaker the group is one unit: any node that has one of its instances can run all of its addresses.`,
  peerNotGiven: `KP210 warning: a unicast peer has no configuration here
    A node that takes part in the election is missing from the given files; the cluster would be set up without it.`,
  syncGroupsDiffer: `KP211 warning: nodes have different sync groups
    If only some nodes have a sync group, or its members differ, only those nodes move the instances together. Pacemaker keeps them together on all nodes.`,
  prefixesDiffer: `KP212 warning: nodes give one address different prefix lengths
    Pacemaker configures an address once for all nodes, with the prefix length of the first node. Only where the prefix length is the same can the cutover take over the address without removing it.`,
  authenticationDiffers: `KP213 warning today: nodes authenticate differently
    A node drops adverts with another authentication type or password than its own and logs it, so that both become master. Only the first eight bytes of a password are compared. Pacemaker runs the addresses on one node and does not use these passwords.`,
  versionsDiffer: `KP214 warning today: nodes use different VRRP versions
    A node drops adverts of another version than its own and logs \`wrong version\`, so that both become master. The version is that of the instance, else vrrp_version in global_defs, else 2; IPv6 uses 3.`,
  transportDiffers: `KP215 warning today: nodes do not receive each other’s adverts
    Adverts go to the unicast peers, if there are any, else to the multicast group. A node that is not listed as a peer, or that expects multicast, does not receive them and also becomes master.`,
  wrongSource: `KP222 warning today: a node cannot have the source address of its adverts
    Several nodes have the same unicast_src_ip or mcast_src_ip, or a virtual address as unicast_src_ip. A node with unicast_peer that lacks the address logs \`entering FAULT state (src address not configured)\` and never takes over (Keepalived 2.1 and later). With multicast, and up to 2.0, the node that has the address drops the adverts of the others, and several can be master. The cluster does not use these addresses: after the migration the virtual addresses can move to each of the nodes.`,
  peerIsOwnAddress: `KP223 warning today: a unicast peer is an address of the node itself
    One instance of a file sends its adverts from an address, or has it as a VIP, and another line of the same file lists that address in unicast_peer. Usually the instance was copied from the file of the other node. Adverts to such a peer do not reach the other node, and an instance whose unicast_src_ip belongs to the other node stays in FAULT (Keepalived 2.1 and later). kp2pcm takes the addresses of Corosync’s links from these lines, so correct them before the migration.`,
  interfaceWithoutLink: `KP224 warning: VRRP ran on an interface that has no Corosync link
    Keepalived holds a separate election on each interface, so a failed network does not disturb the instances on another one. Corosync decides for the whole node. If its links fail, the nodes lose contact for all VIPs: without fencing, VIPs on a network that still works become active on both nodes. kp2pcm creates a link on each interface for which the files have the addresses of all nodes (unicast_src_ip, mcast_src_ip, unicast_peer). For the other interfaces, list one address per interface for each node under \`nodes\` in kp2pcm.yaml.`,
  trackedOnSomeNodes: `KP216 warning today: a script is tracked on some nodes only
    A node that does not track a check takes and keeps the addresses whatever the result of the check is. The translation does the same: the rule applies only to the nodes that track it.`,
  nopreemptOnLowerNode: `KP218 note: nopreempt is only on the node that never preempts
    nopreempt prevents its node from taking the addresses from a node with a lower priority. On the node with the lowest priority it has no effect: the node with the higher priority still takes them back when it returns. To prevent that, write nopreempt there, with state BACKUP.`,
  nopreemptNotOnLowerNode: `KP219 note: nopreempt is missing on the node that never preempts
    nopreempt prevents its node from taking the addresses from a node with a lower priority. For the node with the lowest priority there is none, so the line makes no difference there until priorities or weights change.`,
  checkMovesNothing: `KP390 warning today: a check never moves the addresses
    A weight changes the priority of the node on which the check fails. The addresses move only if another node then has a higher priority and may preempt. So nothing moves if the weight is smaller than the difference of the priorities, if the other nodes have nopreempt, or if the node has priority 255, for which Keepalived ignores weights. The line is translated as it is. With weight 0 a node on which the check fails gives up the addresses.`,
  swappedFiles: `KP220 warning: a node has the file of another one
    The name of the file, or the router_id in it, is that of another node of the cluster. If the files are swapped, the wrong node is preferred, and checks and notify scripts are those of the other one.`,
  sameFile: `KP221 warning: two nodes have the same configuration
    One file was given for two nodes, or fetched twice from one of them: both have the same source address. If the nodes are meant to have one file, no node is preferred.`,
  namesDiffer: `KP217 note: one instance has different names on its nodes
    Nodes identify an instance by virtual_router_id, interface and address; each node can use its own name for it. Pacemaker has one name.`,
});
