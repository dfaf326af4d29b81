import { defineMessageTypes } from '../../grammar/source/diagnostic.ts';

/** The messages about how Keepalived interprets the configuration of one node. */
export const keepalivedFindings = defineMessageTypes({
  unknownKeyword: `KP101 warning: Keepalived does not know this keyword here
    Keepalived ignores a line with an unknown keyword. Since 1.2.20, it also logs the keyword.
    Each keyword is valid only inside its own block. kp2pcm does not translate the line.`,
  blockClosesParent: `KP102 warning: an unknown block closes the surrounding block
    Keepalived skips an unknown keyword, but it does not skip the block after that keyword.
    It reads the content as part of the surrounding block, and treats the } as the end of the surrounding block.
    The remaining lines of the surrounding block are lost, and these often include virtual IP addresses.
    In a list such as virtual_ipaddress, every line is an entry, so any keyword with a block has this effect there.`,
  missingBrace: `KP103 warning: a block has no opening brace
    The Keepalived process that reads the block logs the missing { and continues inside the block.
    The other Keepalived processes cannot skip the block, and log an error for each of its lines.`,
  missingWord: `KP104 error: a keyword has no value
    Keepalived prints \`Configuration line … is missing a parameter\` and exits.
    Keepalived cannot have run with this file.`,
  skippedBlock: `KP105 warning: a whole block is skipped
    Keepalived skips a vrrp_instance or vrrp_sync_group whose first line has no name, two names,
    or a name that is already in use.`,
  fatalValue: `KP106 error: Keepalived refuses to run an instance with these settings
    An instance needs a virtual_router_id from 1 to 255. It also needs an interface, although some releases
    do not require one for unicast with unicast_src_ip. No two instances may have the same virtual_router_id,
    interface and address family. If one of these rules is broken, Keepalived exits.`,
  valueNotUsed: `KP107 warning: a value is invalid or out of range
    Keepalived logs the value. Depending on the keyword, it then uses the default, ignores the line,
    or uses the invalid value anyway. The message states which of these applies.`,
  overridden: `KP108 note: another line is used instead of this one
    If a keyword is repeated, Keepalived usually uses the last line and logs nothing.
    For notify scripts, and for a name that is tracked twice, it uses the first line.`,
  nopreemptCleared: `KP109 warning: nopreempt has no effect here
    Keepalived disables nopreempt on a node with priority 255. Since 2.0, it also does so on a node with state
    MASTER. It logs a message in both cases. Such a node takes the virtual IP addresses back from a node with a
    lower priority. To prevent this failback, give the node state BACKUP and a priority below 255.`,
  entryDropped: `KP110 warning: an entry of a list is dropped
    Keepalived cannot use the entry and ignores it. It uses the rest of the list.`,
  wrongFamily: `KP111 warning: an address of the other address family is dropped
    The first address of an instance decides whether the instance is IPv4 or IPv6.
    virtual_ipaddress then accepts only addresses of this family. virtual_ipaddress_excluded accepts both families.`,
  notTracked: `KP112 warning today: a tracked object is not defined at this point in the file
    Keepalived looks up tracked scripts, files and processes while it reads the file,
    so the definition must come before the entry that tracks it.
    Otherwise Keepalived ignores the entry, and the instance runs without this check.`,
  scriptArguments: `KP113 warning: the arguments of an unquoted command are dropped
    Keepalived uses only the first word after the keyword script as the command,
    and silently ignores the other words. A command with arguments must be in quotes.`,
  scriptRemoved: `KP114 warning today: a vrrp_script without a command is removed
    Keepalived removes the block and every track_script entry that names it.`,
  noAddresses: `KP115 warning: an instance has no virtual IP address
    Keepalived logs a warning and runs such an instance, except in VRRP version 3 and in strict mode,
    which refuse it. There is no virtual IP address for Pacemaker to manage.`,
  surplusWords: `KP116 warning: several keywords or entries are on one line
    Inside a block, Keepalived reads one keyword or one entry per line.
    Further words on the line are ignored, or they make the entry invalid.`,
  syncWeightDropped: `KP117 warning today: a weight in a member of a sync group is ignored
    Keepalived drops the weighted track_script entries of an instance that is a member of a sync group.
    To keep them, add sync_group_tracking_weight to the group, or move the entries into the group itself.
    Tracked interfaces and processes keep their weights, although Keepalived logs that it ignores the
    weights of interfaces.`,
  unknownMember: `KP118 warning: a sync group names an instance that does not exist
    Keepalived logs a warning and runs the group without that member.`,
  masterWithoutPriority: `KP120 warning: state MASTER without a priority means priority 255
    Since 1.2.20, Keepalived silently gives priority 255 to a node that has state MASTER and no priority.
    That makes the node the address owner. Weights do not change the priority of an address owner,
    and it always takes the virtual IP addresses back. With any other state, the default priority is 100.`,
  vrrpNotStarted: `KP121 error: Keepalived does not start its VRRP process
    The parent process of Keepalived counts braces to skip the blocks that it does not read. If a } is missing,
    the parent treats the rest of the file as part of one block. It then finds no vrrp_instance and starts no VRRP
    process, and it logs nothing about this. Keepalived has never managed a virtual IP address with this file.`,
  keywordOfOtherRelease: `KP150 warning: this release of Keepalived does not know the keyword
    Keepalived treats a keyword as unknown if it was added in a later release or removed in an earlier one,
    and ignores the line.
    If the keyword has a block, Keepalived treats the } of that block as the end of the surrounding block.
    Give the release that the host runs with --keepalived (see keepalived --version). The default is 2.2.`,
  symlinkedScript: `KP151 warning: the path of a script contains a symbolic link
    Since 2.3.0, Keepalived does not follow symbolic links in the path of a script that runs as root.
    For example, if /bin is a link to usr/bin, Keepalived disables the script /bin/true,
    and the check has no effect. kp2pcm translates the script as if it ran.
    If the log of Keepalived contains \`Wrong file type found in script path\`, the check has had no effect so far.
    Keepalived 2.2.7 runs the target of a link under the target’s name. On Debian and Ubuntu, /usr/bin/pg_isready
    and /usr/bin/psql are links to pg_wrapper, which then does not ask the server. On other systems, accept the warning.`,
  initFail: `KP152 warning: init_fail delays the start
    Up to 1.4, a vrrp_script with init_fail counts as failed until it has succeeded as many times as rise
    specifies. Since 2.0, init_fail has no effect. In both cases, the translated check needs only one success.`,
  missingWordIgnored: `KP153 warning: a keyword has no value
    Since 1.3.0, Keepalived exits at such a line. Earlier releases read past the end of the line, and then use some
    default or crash. For example, 1.2.24 crashes on a priority without a number. kp2pcm ignores the line.`,
  repeatedAddress: `KP154 warning: an instance has the same address twice
    Since 2.3.3, Keepalived logs the second entry and ignores it. Earlier releases silently keep both entries.`,
  addressLimit: `KP155 warning: an instance has more addresses than Keepalived accepts
    Up to 1.2.19, Keepalived uses the first 20 addresses of virtual_ipaddress and drops the rest.
    In 1.2.20 and 1.2.21, the limit is 9, and Keepalived treats the other addresses as if they were in
    virtual_ipaddress_excluded. Later releases have no limit.`,
  quotesAreWords: `KP156 warning: this release treats quotes as separate words
    Up to 1.2.19, a double quote is a separate word, except in scripts, paths and a few other values.
    Keepalived uses that word as the value. For example, the password "x" is read as one double quote character.`,
  onlyMember: `KP157 warning: a sync group with one member is removed
    From 1.2.20 to 1.4.1, Keepalived removes a vrrp_sync_group that has only one instance, and logs a message.
    The notify scripts of the group never run. Since 1.4.2, Keepalived keeps such a group.`,
  notRunToday: `KP158 warning today: Keepalived does not run this check, script or instance today
    Keepalived skips some checks, scripts and instances that look correct, and logs one line about it at most.
    They may therefore never have worked, without anybody noticing. kp2pcm translates them as they are written.
    The message explains what happens today, what will happen after the migration,
    and what to do if you do not want that change.`,
  checkDisabled: `KP170 warning today: a check names a program that cannot exist
    The command of a vrrp_script or MISC_CHECK begins with a typographic quote, or the name of its program contains
    a no-break space or an invisible character. Since 2.0, Keepalived searches for the program when it starts,
    logs \`cannot be accessed\` or \`Cannot find script\`, and runs without the check. The translation also leaves
    the check out. The check has never run, so after you correct it, test it with Keepalived before the migration.`,
  unassignableAddress: `KP171 warning: an address can never be assigned to an interface
    The kernel ignores the address 0.0.0.0. It refuses ::, ::1 on any interface but lo, and IPv6 multicast
    addresses without autojoin. Keepalived still sends gratuitous ARP for such an entry and tracks its interface.
    Some configurations use this on purpose, so that switches learn where the active node is.
    The entry does not become a resource. The cluster still monitors its link, but sends no announcements for it.`,
  linkNotWatched: `KP175 note: the interface of an address is not monitored
    Up to 1.4, Keepalived monitors only the interface of the instance and the interfaces in track_interface.
    It does not monitor an interface that appears only in the dev option of an address.
    The virtual IP address therefore stays on a node where this interface has no link.
    The translation does the same. Since 2.0, the instance goes to FAULT in this case.`,
  conditionWithoutNode: `KP119 warning: no node’s name matches an @ condition
    A line that starts with @id is read only on the host with this config-id. The config-id is the host name up to
    the first dot, or the value of Keepalived’s -i option. Give the names of the nodes with --nodes or NAME=FILE.`,
  hostName: `KP140 note: a name can be resolved only on the host
    Routing tables, realms, types of service, protocols and interface groups can be given by name.
    Keepalived looks up these names in files on the host, most of which are in /etc/iproute2.
    It drops a route or rule whose name it does not find there.`,
  routeNotTracked: `KP141 note: a route without an interface is not tracked
    Up to 2.3.1, Keepalived tracks a virtual route through its interface. Without dev, Keepalived does not notice
    when the route is lost, and it logs a warning about this at every start. Add no_track if this is intended.`,
  countedPreference: `KP142 warning: the preference of a rule depends on its position in the file
    Keepalived gives the preference 16384 to the first rule without a preference in each address family,
    and counts down for the following rules. The numbers change when you add a rule above them.
    They also differ between nodes whose files differ.`,
  optionDropped: `KP143 warning: an option of an entry is not used
    Keepalived logs the option and ignores it. It uses the rest of the entry.`,
  lostWord: `KP144 warning: the word after inet or inet6 is lost
    In routes and rules, Keepalived 2.2 skips the word after inet or inet6,
    unless the family belongs to an address, as in via inet6 ADDRESS.
    The setting that begins with the skipped word is lost, and Keepalived reads the next word as a new option.`,
  definitionRemoved: `KP145 warning today: an incomplete tracked object is removed
    Keepalived removes a track_file without file, a vrrp_track_process without process,
    and a bfd_instance without a usable neighbor_ip.
    It ignores the entries that track such an object, so the instance runs without this check.`,
  alwaysInFault: `KP146 warning today: an instance cannot leave FAULT
    Keepalived starts the instance in the FAULT state and keeps it there.
    This node never holds the virtual IP addresses of the instance.`,
  withoutEffect: `KP147 warning: a setting has no effect because of other settings
    Keepalived logs a message and ignores the setting, because another setting excludes it or because a required
    setting is missing.`,
  besidePeer: `KP137 warning: the prefix length or broadcast address of an address with a peer is not used
    An address with a peer is one end of a point-to-point link, not an address in a network.
    Keepalived logs a prefix length or broadcast address in such an entry, and ignores it.`,
  serverSkipped: `KP130 warning: a virtual or real server is ignored
    Keepalived ignores a server and its whole block in these cases: its address or port is invalid;
    its address family differs from that of the virtual server, and it is not reached through a tunnel; the same
    real server is already listed; or it is a virtual server without a real server or without a usable group.`,
  serverChanged: `KP131 warning: Keepalived changes a setting of a virtual server
    Some settings contradict each other. Keepalived logs the conflict and uses another value.
    For example, it lowers the quorum to the sum of the weights, it gives the port of the virtual server to a
    real server that is not reached by NAT, and it allows one-packet scheduling only for UDP.
    The message shows the value that Keepalived uses.`,
  serverDefault: `KP132 warning: a virtual server lacks an important setting
    Keepalived logs the missing setting and uses these defaults: protocol UDP, scheduler wlc,
    forwarding method NAT, and 360 seconds of persistence for a service without a port. UDP is rarely intended.`,
  orderDependent: `KP133 warning: a keyword comes before the keyword that it depends on
    The flags of a scheduler must come after the line that names the scheduler, and the settings of the sorry
    server must come after sorry_server. Otherwise Keepalived logs the line and ignores it.`,
  checkerDropped: `KP134 warning today: a health check of a real server is ignored
    Keepalived ignores a health check (checker) that cannot work: an HTTP or SSL check without a url, a url without
    a path, a MISC_CHECK without a command, a file or BFD check whose object is not defined earlier in the file,
    or a check of a link-local address without bind_if. The real server then counts as up without this check.`,
  serverCrash: `KP135 error: Keepalived crashes at this line
    virtual_server group needs a name, and virtual_server fwmark needs a number.
    If the first server has an invalid address, it needs an opening brace, so that Keepalived can skip its block.
    If one of these is missing, Keepalived 2.2 crashes with a segmentation fault.`,
  groupEntryDropped: `KP136 warning: a virtual server group or one of its entries is ignored
    Keepalived ignores an entry that is not an address, a range or a firewall mark. It ignores the whole group if
    the group has no entries, or if it has both address families together with a firewall mark without a family.`,
});
