import { findings } from '../../grammar/source/diagnostic.ts';

/** What can be said about one node's configuration as Keepalived understands it. */
export const keepalivedFindings = findings({
  unknownKeyword: `KP101 warning: Keepalived does not know this keyword here
    From 1.2.20 on Keepalived logs an unknown keyword and ignores its line. A keyword is known only inside its own block. Nothing of the line is translated.`,
  blockClosesParent: `KP102 warning: a block that Keepalived does not open closes the block around it
    Keepalived skips a word that it does not know, but not its braces: it reads the content of the block as part of the surrounding block, and treats the } as the end of that one. The lines from there to the real end are lost, often including virtual addresses. In a list such as virtual_ipaddress every line is an entry: there, any keyword with a block has this effect.`,
  missingBrace: `KP103 warning: a block has no opening brace
    Keepalived reports the missing { and continues inside the block. Its other processes cannot skip the block and report each of its lines.`,
  missingWord: `KP104 error: a keyword lacks its value
    Keepalived prints \`Configuration line … is missing a parameter\` and exits. It cannot have run with this file.`,
  skippedBlock: `KP105 warning: a whole block is skipped
    Keepalived skips a vrrp_instance or vrrp_sync_group whose first line has no name, two names, or a name that was used before.`,
  fatalValue: `KP106 error: Keepalived refuses to run an instance like this
    An instance needs a virtual_router_id from 1 to 255 and an interface (in some releases not if it uses unicast with unicast_src_ip), and no two instances may have the same identifier, interface and address family. Otherwise Keepalived exits.`,
  valueNotUsed: `KP107 warning: a value is invalid or out of range
    Keepalived reports the value and, depending on the keyword, uses its default, ignores the line, or uses the invalid value anyway. The message says which.`,
  overridden: `KP108 note: another line is used instead of this one
    For most keywords Keepalived uses the last line, without logging it. For notify scripts, and for a name that is tracked twice, it uses the first one.`,
  nopreemptCleared: `KP109 warning: nopreempt has no effect here
    Keepalived clears nopreempt on a node with priority 255 or, from 2.0 on, with state MASTER, and logs a message. The node takes the addresses back from a node with a lower priority. To prevent this, give it state BACKUP and a priority below 255.`,
  entryDropped: `KP110 warning: an entry of a list is dropped
    Keepalived cannot use the entry and ignores it; the rest of the list is used.`,
  wrongFamily: `KP111 warning: an address of the other family is dropped
    The first address of an instance decides whether it is IPv4 or IPv6; virtual_ipaddress then accepts only this family. virtual_ipaddress_excluded accepts both.`,
  notTracked: `KP112 warning today: a tracked object is not known at this point
    Keepalived looks up tracked scripts, files and processes while it reads the file: the definition must come first. Otherwise it ignores the entry, and the instance runs without this check.`,
  scriptArguments: `KP113 warning: words after a script’s first one are dropped
    Keepalived uses only the first word after script as the command; a command with arguments must be in quotes. The other words are ignored without a log message.`,
  scriptRemoved: `KP114 warning today: a vrrp_script without a command is removed
    Keepalived removes the block and every track_script entry that names it.`,
  noAddresses: `KP115 warning: an instance has no address
    Keepalived runs such an instance with a warning (VRRP version 3 and strict mode refuse it). There is no address for Pacemaker to manage.`,
  surplusWords: `KP116 warning: several keywords or entries are on one line
    Inside a block Keepalived reads one keyword or one entry per line. Further words on the line are ignored, or make the entry invalid.`,
  syncWeightDropped: `KP117 warning today: a weight in a member of a sync group is ignored
    In a sync group Keepalived drops weighted track_script entries of the members, unless the group has sync_group_tracking_weight or the entry is in the group itself. Interfaces and processes keep their weight, although Keepalived logs that it ignores those of interfaces.`,
  unknownMember: `KP118 warning: a sync group names an instance that does not exist
    Keepalived warns and runs the group without that member.`,
  masterWithoutPriority: `KP120 warning: state MASTER without a priority means 255
    Since 1.2.20 a node with state MASTER and no priority has priority 255, without a log message: it is the owner of the addresses. Weights do not change an owner’s priority, and an owner always takes the addresses back. With another state the default is 100.`,
  vrrpNotStarted: `KP121 error: Keepalived does not start its VRRP process
    Keepalived’s parent process counts braces to skip the blocks that it does not read. If a } is missing, it treats the rest of the file as part of a block, finds no vrrp_instance, and starts no VRRP process, without logging it. With this file Keepalived never managed an address.`,
  keywordOfOtherRelease: `KP150 warning: this release of Keepalived does not know the keyword
    Keepalived treats a keyword of a later release, or one that was removed, as unknown: it ignores the line and, if the keyword has a block, treats the } of that block as the end of the surrounding one. Give the release of the host with --keepalived (see keepalived --version); the default is 2.2.`,
  symlinkedScript: `KP151 warning: the path of a script has a symbolic link
    From 2.3.0 on Keepalived does not follow symbolic links in the path of a script that runs as root: where /bin is a link to usr/bin it disables a script such as /bin/true, and the check has no effect. kp2pcm translates the script as if it ran. If the log of Keepalived says \`Wrong file type found in script path\`, the check has had no effect so far.`,
  initFail: `KP152 warning: init_fail delays the start
    Up to 1.4 a vrrp_script with init_fail is failed until it has succeeded rise times. From 2.0 on the line has no effect. The translated check needs one success in either case.`,
  missingWordIgnored: `KP153 warning: a keyword lacks its value
    From 1.3.0 on Keepalived exits at such a line. Earlier releases read past the end of their list of words: they use some default, or crash (1.2.24 does at a priority without a number). kp2pcm ignores the line.`,
  repeatedAddress: `KP154 warning: an instance has an address twice
    From 2.3.3 on Keepalived reports the second one and ignores it; earlier releases keep both without logging it.`,
  addressLimit: `KP155 warning: an instance has more addresses than Keepalived accepts
    Up to 1.2.19 Keepalived uses the first 20 addresses of virtual_ipaddress and drops the rest. In 1.2.20 and 1.2.21 the limit is 9, and it treats the others as virtual_ipaddress_excluded. Later releases have no limit.`,
  quotesAreWords: `KP156 warning: quotes do not quote in this release
    Up to 1.2.19 a double quote is a word by itself, except for scripts, paths and a few other values: Keepalived uses it as the value, and a password "x" is a single double quote.`,
  onlyMember: `KP157 warning: a sync group with one member is removed
    From 1.2.20 to 1.4.1 Keepalived removes a vrrp_sync_group that has only one instance, with a log message: its notify scripts never run. From 1.4.2 on it is kept.`,
  notRunToday: `KP158 warning today: Keepalived does not run this today
    Keepalived leaves out some checks, scripts and instances that look right, with a line in its log at most: so they may never have worked, and nobody may have noticed. kp2pcm translates what is written. The message says what happens now, what will happen after the migration, and what to do if that is not wanted.`,
  checkDisabled: `KP170 warning today: a check names a program that cannot exist
    The command of a vrrp_script or MISC_CHECK begins with a typographic quote, or its program has a no-break space or an invisible character in its name. From 2.0 on Keepalived looks the program up at its start, logs \`cannot be accessed\` or \`Cannot find script\`, and runs without the check. The translation leaves the check out too. A corrected check has never run, so try it with Keepalived before the migration.`,
  unassignableAddress: `KP171 warning: an entry never appears on an interface
    The kernel ignores the address 0.0.0.0, and refuses ::, ::1 outside lo, and IPv6 multicast addresses without autojoin. Keepalived still sends gratuitous ARP for such an entry and tracks its interface, and some configurations have it for this purpose: switches learn where the active node is. The entry does not become a resource. Its link is still monitored, but nothing is announced for it.`,
  linkNotWatched: `KP175 note: the interface of an address is not monitored
    Up to 1.4 Keepalived monitors the interface of an instance and those in track_interface, but not one that is named only by dev of an address: the address stays on a node where this interface has no link. The translation does the same. From 2.0 on the instance goes to FAULT.`,
  conditionWithoutNode: `KP119 warning: no node’s name matches an @ condition
    A line that starts with @id is read only on the host with this config-id (the host name up to the first dot, or the -i option). Name the nodes with --nodes or NAME=FILE.`,
  hostName: `KP140 note: only the host can resolve a name
    Routing tables, realms, types of service, protocols and groups of interfaces may have names. Keepalived looks them up in files of the host, most of them in /etc/iproute2, and drops a route or rule with a name that is not there.`,
  routeNotTracked: `KP141 note: a route without an interface is not tracked
    Up to 2.3.1 Keepalived tracks a virtual route through its interface. Without dev it does not notice when the route is lost, and logs this at every start. Add no_track if this is intended.`,
  countedPreference: `KP142 warning: a rule without a preference gets one that depends on its position
    Keepalived gives 16384 to the first such rule of a family and counts down. The numbers change when a rule is added above, and differ between nodes whose files differ.`,
  optionDropped: `KP143 warning: an option of an entry is not used
    Keepalived reports the option and ignores it; the rest of the entry is used.`,
  lostWord: `KP144 warning: the word after inet or inet6 is lost
    In routes and rules, keepalived 2.2 skips the word after a family (inet or inet6) without an address. The setting that this word belongs to is lost, and the next word is read by itself.`,
  definitionRemoved: `KP145 warning today: an incomplete tracked object is removed
    Keepalived removes a track_file without file, a vrrp_track_process without process and a bfd_instance without a usable neighbor_ip. It ignores entries that name them: the instance runs without this check.`,
  alwaysInFault: `KP146 warning today: an instance cannot leave FAULT
    Keepalived starts the instance in FAULT and keeps it there: this node never gets its addresses.`,
  withoutEffect: `KP147 warning: a setting has no effect together with the others
    Keepalived removes the setting, with a message in its log, because another one excludes it or a required one is missing.`,
  besidePeer: `KP137 warning: a prefix length or broadcast address next to a peer is not used
    An address with a peer is one end of a point-to-point link, not an address in a network. Keepalived reports a prefix length or broadcast address there and ignores it.`,
  serverSkipped: `KP130 warning: a virtual or real server is ignored
    Keepalived ignores a server and its whole block if its address or port is invalid, if its address family is not that of the virtual server (unless it is reached through a tunnel), if the same real server was listed before, or if a virtual server has no real server or no usable group.`,
  serverChanged: `KP131 warning: Keepalived changes a setting of a virtual server
    Some settings contradict each other. Keepalived logs it and uses another value: it lowers a quorum above the sum of the weights to that sum, gives a real server that is not reached by NAT the port of the virtual server, allows one-packet scheduling only for UDP, and so on. The message shows the value that it uses.`,
  serverDefault: `KP132 warning: a virtual server lacks a setting that it should have
    Keepalived logs it and uses these defaults: protocol UDP, scheduler wlc, forwarding method NAT, and 360 seconds of persistence for a service without a port. UDP is rarely intended.`,
  orderDependent: `KP133 warning: a keyword comes before the one that it needs
    The flags of a scheduler are used only after the line that names the scheduler, and those of the sorry server only after sorry_server. Keepalived reports the line and ignores it.`,
  checkerDropped: `KP134 warning today: a checker is ignored
    Keepalived ignores a checker that cannot work: an HTTP or SSL check without a url, a url without a path, a command check without a command, a file or BFD check whose object is not defined before, a link-local address without bind_if. The real server is then up without this check.`,
  serverCrash: `KP135 error: Keepalived crashes at this line
    virtual_server group and virtual_server fwmark need another word, and a first server with an invalid address needs an opening brace, so that its block can be skipped. If these are missing, Keepalived 2.2 ends with a segmentation fault.`,
  groupEntryDropped: `KP136 warning: an entry of a virtual server group, or the group, is ignored
    Keepalived ignores an entry that is not an address, a range or a firewall mark. It also ignores a group without entries, and a group with both address families and a firewall mark without a family.`,
});
