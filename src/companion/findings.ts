import { findings } from '../../grammar/source/diagnostic.ts';

/** Messages about kp2pcm.yaml. docs/companion.md is its reference. */
export const companionFindings = findings({
  unreadable: `KP430 error: kp2pcm.yaml cannot be read
    The file that --companion names, or the kp2pcm.yaml next to the configurations, is missing, a directory, not readable for you, not UTF-8, or larger than 256 kB.`,
  notYaml: `KP431 error: kp2pcm.yaml is not YAML
    The text is not valid YAML 1.2. Usual causes: a tab at the start of a line, wrong indentation, or a quote or bracket that is not closed. A value that contains \`: \` or \` #\`, or begins with a special character of YAML, needs quotes.`,
  unknownKey: `KP432 error: kp2pcm.yaml has no such key
    An unknown key would be ignored without notice, so it is an error. docs/companion.md and its JSON Schema list the keys.`,
  wrongValue: `KP433 error: a value in kp2pcm.yaml has the wrong form
    The key needs another type of value (a text, a list, keys with values), or a text in another format. Numbers and \`true\` need quotes where a text is expected, since YAML does not treat them as text; the parameters of agents do not.`,
  keysDoNotFit: `KP434 error: keys are missing, or exclude each other
    Some keys are required, some need another key, and some exclude each other: a service either follows an instance or is a clone.`,
  keyTwice: `KP435 error: a key appears twice in one place
    YAML requires unique keys; programs differ in which of the two values they use.`,
  notRead: `KP436 error: a feature of YAML that kp2pcm does not support
    Not supported are tags, merge keys (<<), several documents in one file, and keys that are not text. Anchors and aliases are supported, except an alias inside the value that it refers to, or aliases that expand to more than 20,000 values.`,
  secretWritten: `KP437 error: kp2pcm.yaml contains a secret
    Do not write passwords into this file. Write where the script reads them when it runs: \`{ file: /root/ipmi-lb1 }\` (first line) or \`{ environment: IPMI_PASSWORD }\`. Fence agents also accept password_script, a program on each node that prints the password; then the cluster configuration does not contain it either.`,
  foundByItself: `KP438 note: a settings file was found with the configurations
    Without --companion, kp2pcm reads kp2pcm.yaml from the common directory of all given configurations. Every generated file lists it among its sources. --no-companion ignores it.`,
  unknownName: `KP439 error: kp2pcm.yaml contains an unknown name
    A node must be in the cluster, an instance or a check in one of the configurations, a device or a service in this file. A misspelt name could leave a node without fencing.`,
  nameTaken: `KP440 error: a name in kp2pcm.yaml is already used
    Services, devices and instances all become Pacemaker resources, so each needs a unique name.`,
  unitTwice: `KP442 error: two services use the same unit
    Two Pacemaker resources for one systemd unit would conflict: one stops what the other has started. If several instances need the service, make it one clone with needed-by for all of them.`,
  needsPromotion: `KP443 error: the agent needs promotion
    The agent is made for promotable clones, which run on all nodes and are promoted on one; some agents are so only with certain parameters. kp2pcm creates only group members and plain clones, which are never promoted: a disk would stay read-only, a database a replica.`,
  unitHasParameters: `KP444 error: a systemd unit has no parameters
    Resources of the classes systemd and service take no parameters. Configure the unit itself, or a drop-in for it, on every node.`,
  neededTwice: `KP445 error: two instances of a sync group need a service with different scores
    The instances of a sync group become one Pacemaker group, which can have only one score for a service.`,
  noLink: `KP446 error: Corosync cannot use the addresses of the nodes
    pcs refuses an address that two nodes share, more than eight addresses for one node, and a link that mixes IPv4 and IPv6.`,
  impossibleAddress: `KP462 error: a node cannot have this address
    Corosync needs an address at which the other nodes reach this one. A number above 255 or with a leading zero is not part of an IPv4 address: programs read 010 as 8, or look up a host of that name. Loopback, multicast and broadcast addresses belong to no single node.`,
  movingAddress: `KP463 error: the address of a node is a virtual address
    It moves between the nodes, so Corosync would lose one node and take another for it. Give each node an address that stays on it.`,
  addressOfOther: `KP464 warning: the address of a node belongs to another one
    The configuration of another node has it as the source of its adverts. If the addresses in kp2pcm.yaml are swapped, commands for one node reach the other.`,
  linkUnused: `KP447 warning: Corosync does not use an address of a node
    A link needs an address of every node: the first addresses of all nodes are the first link, the second addresses the second link. An address without counterparts on all other nodes is not used.`,
  usedTwice: `KP450 error: two services use the same disk, directory or server
    Two nodes that mount one disk at the same time destroy its data. Two services that run on one node cannot share a directory, the NFS server or a web server configuration. Services that follow different instances may run on different nodes or on the same one. Two different names of one disk are not detected.`,
  waitsInCircle: `KP451 error: services wait for each other
    If each of two services starts after the other, neither starts. The same is true for instances that each need a service of the other one.`,
  fsidTwice: `KP452 error: two exports have one fsid
    Clients identify an export by its fsid. With the same fsid for two directories they would see the files of the wrong one.`,
  nearlyNamed: `KP454 warning: a file that looks like kp2pcm.yaml is not read
    Without --companion, kp2pcm reads only a file named kp2pcm.yaml in the common directory of all given configurations, not in the working directory or in the directory tree of a node. The settings in this file have no effect.`,
  typographic: `KP455 error: kp2pcm.yaml contains typographic quotes or no-break spaces
    Word processors, chats and web pages insert them. YAML treats them as letters, so they become part of the key or value. Write straight quotes and normal spaces. If the character is intended, put the whole value into straight quotes.`,
  acceptsNothing: `KP467 note: an entry of \`accepted\` accepts nothing
    kp2pcm.yaml accepts a warning that does not occur, perhaps because its cause is gone. Errors cannot be accepted.`,
  overruled: `KP441 note: the command line overrules kp2pcm.yaml
    The option on the command line applies; the setting in the file has no effect in this run.`,
});
