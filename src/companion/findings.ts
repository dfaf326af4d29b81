import { defineMessageTypes } from '../../grammar/source/diagnostic.ts';

/** The messages about kp2pcm.yaml. docs/reference/companion.md describes the file. */
export const companionFindings = defineMessageTypes({
  unreadable: `KP430 error: kp2pcm.yaml cannot be read
    kp2pcm cannot read the file given with --companion, or the kp2pcm.yaml next to the configuration files.
    The file is missing, is a directory, is not readable by your user, is not text in a supported encoding,
    or is larger than 256 kB.`,
  notYaml: `KP431 error: kp2pcm.yaml is not valid YAML
    The text is not valid YAML 1.2.
    Common causes are a tab at the start of a line, wrong indentation, and an unclosed quote or bracket.
    A value needs quotes if it contains \`: \` or \` #\`, or if it begins with a character that is special in YAML.`,
  unknownKey: `KP432 error: kp2pcm.yaml contains an unknown key
    An unknown key is an error, because the setting would otherwise be ignored silently.
    docs/reference/companion.md and the JSON Schema list the valid keys.`,
  wrongValue: `KP433 error: a value in kp2pcm.yaml has the wrong type or format
    The key needs a different type of value (a string, a list or a mapping), or a string in a different format.
    Where a string is expected, put numbers and \`true\` in quotes, because YAML does not treat them as strings.
    Agent parameters do not need these quotes.`,
  keysDoNotFit: `KP434 error: a required key is missing, or two keys conflict
    Some keys are required, some need another key, and some cannot be used together.
    For example, a service either follows an instance or is a clone.`,
  keyTwice: `KP435 error: a key appears twice in one mapping
    YAML requires the keys of a mapping to be unique. Programs disagree about which of the two values applies.`,
  notRead: `KP436 error: kp2pcm.yaml uses an unsupported YAML feature
    kp2pcm does not support tags, merge keys (<<), several documents in one file, or keys that are not strings.
    It supports anchors and aliases, with two limits: an alias must not be inside the value that it refers to,
    and aliases must not expand to more than 20,000 values.`,
  secretWritten: `KP437 error: kp2pcm.yaml contains a secret
    Do not write passwords into this file. Instead, specify where the generated script reads the
    password at run time: \`{ file: /root/ipmi-lb1 }\` for the first line of a file, or \`{ environment:
    IPMI_PASSWORD }\` for an environment variable. Fence agents also accept password_script, a program on each node
    that prints the password. With password_script, the password is not stored in the cluster configuration either.`,
  foundByItself: `KP438 note: kp2pcm.yaml was found next to the configuration files
    Without --companion, kp2pcm reads kp2pcm.yaml from the directory that contains all of the given configuration
    files. Every generated file lists kp2pcm.yaml among its sources. To ignore the file, use --no-companion.`,
  unknownName: `KP439 error: kp2pcm.yaml contains an unknown name
    A node name must belong to a node of the cluster.
    An instance or a check must be defined in one of the configuration files.
    A device or a service must be defined in kp2pcm.yaml. A misspelt name could leave a node without fencing.`,
  nameTaken: `KP440 error: a name in kp2pcm.yaml is already used
    Services, devices and instances all become Pacemaker resources, so each needs a unique name.`,
  unitTwice: `KP442 error: two services use the same unit
    Two Pacemaker resources for one systemd unit would conflict, because one would stop the unit
    that the other has started. If several instances need the service, define it once as a clone,
    and list all of the instances under needed-by.`,
  needsPromotion: `KP443 error: the resource agent needs a promotable clone
    The agent is designed for a promotable clone, which runs on all nodes and is promoted on one.
    For some agents, this applies only with certain parameters. A service becomes a group member or an ordinary
    clone, which is never promoted. A disk would stay read-only, and a database would stay a replica.
    Put the resource under \`replicated\` instead.`,
  unitHasParameters: `KP444 error: a systemd resource cannot have parameters
    Resources of the classes systemd and service take no parameters.
    Put the settings into the unit file or a drop-in on every node.`,
  unknownOwnAgent: `KP700 error: kp2pcm has no such resource agent
    The provider kp2pcm has only the agents that migrate.sh installs. Most other agents have the provider heartbeat.`,
  neededTwice: `KP445 error: two instances of a sync group need a service with different scores
    The instances of a sync group become one Pacemaker group, which can have only one score for a service.`,
  noLink: `KP446 error: Corosync cannot use the addresses of the nodes
    pcs refuses an address that two nodes share, more than eight addresses for one node,
    and a link that mixes IPv4 and IPv6.`,
  impossibleAddress: `KP462 error: a node cannot have this address
    Corosync needs an address at which the other nodes can reach this node.
    An IPv4 address must not contain a number above 255 or a number with a leading zero: programs read 010 as 8,
    or treat the address as a host name. Loopback, multicast and broadcast addresses do not identify a single node.`,
  movingAddress: `KP463 error: the address of a node is a virtual IP address
    A VIP moves between the nodes. After a failover, Corosync would lose contact with one node and mistake another
    node for it. Give each node a fixed address of its own.`,
  addressOfOther: `KP464 warning: the address of a node belongs to another node
    According to keepalived.conf, another node sends its VRRP advertisements from this address.
    If the addresses in kp2pcm.yaml are swapped, commands that are meant for one node reach the other.`,
  linkUnused: `KP447 warning: Corosync does not use an address of a node
    A Corosync link needs one address from every node.
    The first addresses of all nodes form the first link, and the second addresses form the second link.
    An address is not used unless every other node has an address in the same position.`,
  usedTwice: `KP450 error: two services use the same disk, directory or server
    If two nodes mount one disk at the same time, they destroy its data.
    Two services that run on one node cannot share a directory, the NFS server or a web server configuration.
    Services that follow different instances may run on different nodes or on the same one.
    kp2pcm cannot detect that two different device names refer to the same disk.`,
  waitsInCircle: `KP451 error: services wait for each other
    If each of two services starts after the other, neither starts.
    The same is true for instances that each need a service of the other instance.`,
  fsidTwice: `KP452 error: two exports have the same fsid
    Clients identify an export by its fsid.
    If two directories have the same fsid, clients may see the files of the wrong directory.`,
  nearlyNamed: `KP454 warning: a file that looks like kp2pcm.yaml is not read
    Without --companion, kp2pcm reads only a file named exactly kp2pcm.yaml, in the directory that contains all of
    the given configuration files. It does not search the working directory or the directory tree of a node.
    The settings in the reported file have no effect.`,
  typographic: `KP455 error: kp2pcm.yaml contains typographic quotes or no-break spaces
    Word processors, chat programs and web pages often insert these characters.
    YAML treats them as ordinary letters, so they become part of the key or value.
    Use straight quotes and normal spaces. If the character is intended, put the whole value in straight quotes.`,
  shortFailureTimeout: `KP727 warning: the failure-timeout of a service is too short
    Pacemaker acts on a failure only after the starts and stops that are under way.
    If the failure has expired by then, the service can count as started, and nothing recovers it.`,
  acceptsNothing: `KP467 note: an entry of \`accepted\` matches no warning
    kp2pcm.yaml accepts a warning that does not occur, perhaps because its cause has been fixed.
    Errors cannot be accepted.`,
  overruled: `KP441 note: a command line option overrides kp2pcm.yaml
    The command line option takes precedence. The setting in kp2pcm.yaml has no effect in this run.`,
});
