import { defineMessageTypes } from '../../../grammar/source/diagnostic.ts';

/** The messages about common mistakes, where Keepalived reads the text differently than its author intended. */
export const mistakeFindings = defineMessageTypes({
  mergeConflict: `KP050 warning: an unfinished merge was left in the file
    In a merge conflict, Git puts both versions of a text between the markers <<<<<<<, ======= and >>>>>>>.
    Keepalived logs the markers as unknown keywords and reads both versions.
    It usually uses the last line of a repeated keyword, it uses the list entries of both versions,
    and it opens a block twice if the block starts in both. Keep one version and delete the markers.`,
  typographicQuotes: `KP051 warning: a value is in typographic quotes
    Keepalived recognises only the straight double quote ("). It treats “ ” ‘ ’ as ordinary characters,
    so they become part of the word, and spaces between them still separate words.
    In a command, Keepalived then searches for a program that does not exist.
    Such quotes come from word processors and web pages. Replace them with straight quotes.`,
  hiddenCharacter: `KP052 warning: a word contains a character that looks like another one
    Only spaces and tabs separate words. Keepalived treats a no-break space or an ideographic space as an
    ordinary character, so the keyword and its value become one unknown word.
    A word that looks correct can also contain zero-width characters, full-width letters, colons or braces,
    or letters of another alphabet. Such characters come from web pages, chat programs and input methods.`,
  foreignPunctuation: `KP053 warning: the line has punctuation that Keepalived does not use
    A line of keepalived.conf consists of a keyword, spaces and the value. The syntax has no = or :
    before the value, no ; at the end of a line, no commas in lists, no // comments and no dash before an entry.
    Keepalived treats these characters as part of the word, and then usually cannot use the word.`,
  singleQuotes: `KP054 warning: a value is in single quotes
    Single quotes group words only inside the command of a script.
    Everywhere else, Keepalived treats them as part of the value. Use double quotes, or no quotes.`,
  template: `KP057 error: the file is a template that has not been rendered
    Tools such as Ansible (Jinja), Puppet and Chef (ERB), Helm, consul-template and confd (Go),
    and envsubst generate keepalived.conf from a template, with different values for each node.
    Keepalived would read the template syntax as keywords and values.
    Give the rendered file of each node, as it is in /etc/keepalived on that node.`,
  copiedText: `KP058 error: the lines have a prefix that was added by copying
    Text that is copied from a screen, an email or a diff often has line numbers, +, > or the file name before
    each line. Keepalived would read these prefixes as keywords and find no vrrp_instance.
    Copy the file itself from the node.`,
  secondNode: `KP160 warning: one file contains the configurations of two nodes
    The same vrrp_instance is defined twice, apparently once for the master and once for the backup. Keepalived
    uses the first block and skips the second, so every node with this file gets the settings of the first node.
    Each node needs its own file. Split the file, and give both parts to kp2pcm.`,
  passwordChanged: `KP161 note: Keepalived does not use the password as it is written
    A VRRP password has at most 8 bytes. Keepalived truncates a longer auth_pass and logs a message.
    It also ignores the text after a space, and it treats all quotes except " as part of the password.
    Nodes compare only the resulting password, so two long passwords match if their first 8 bytes are the same.
    Pacemaker does not need the password.`,
  shellSyntax: `KP162 warning: a command needs a shell, but Keepalived does not use one
    Keepalived splits the command of a script into words. It runs the first word as a program and passes all
    other words as arguments, including shell syntax such as |, &&, ;, > and $( ). If the program ignores these
    arguments, the check does not test what was intended. If the program rejects them, the check always fails.
    If the first word contains shell syntax or is a shell keyword such as if, Keepalived finds no such program and
    disables the script, so the check has no effect. Put the command into a script file, or write: /bin/sh -c '…'.`,
  trackedTooEarly: `KP163 warning today: an object is tracked before it is defined
    Keepalived looks up a tracked name while it reads the track block, so it does not find a definition further
    down in the file. It logs a message and ignores the entry, and the instance runs without this check.
    Move the definition above the instance.`,
  trackedNameMisspelt: `KP164 warning today: a tracked name is not defined, but a similar one is
    If Keepalived does not find a tracked name, it logs a message and ignores the entry.
    The instance then runs without this check. The name is probably misspelt.`,
  scriptSecurity: `KP165 note: scripts run without script security
    Without enable_script_security, Keepalived logs \`SECURITY VIOLATION - scripts are being executed but
    script_security not enabled\`. It still runs every script, even a script that users other than root can modify.
    The missing setting has no other effect. The cluster runs each script as the same user as Keepalived did,
    which is often root. Make sure that no other user can write to a script or to its directories.`,
  unicastWithoutPeers: `KP166 warning: unicast is configured, but there is no peer
    If unicast_peer has no entry, Keepalived logs a message and uses multicast.
    Nodes that do have unicast peers do not receive these adverts, and most clouds do not forward multicast.
    Each node then becomes master, which is a split brain.`,
  prefixNotMeant: `KP167 warning: an address probably has the wrong prefix length
    An address without /N gets the prefix length /32 for IPv4 or /128 for IPv6.
    Keepalived does not accept a netmask such as 255.255.255.0, either after the slash or as a separate word.
    It logs the netmask and uses /32. With /32 the address works, but the kernel adds no route to its network.`,
  withoutEffect: `KP168 note: a line has no effect
    Keepalived reads the line but does not use it, because of another setting. If Keepalived logs this,
    the message quotes the log line. You can delete the line, unless it was meant to have an effect.`,
  neverTracked: `KP169 warning today: a check is defined, but no instance tracks it
    Keepalived logs \`Warning - script … is not used\` when it starts, and never runs the script.
    A failure that the script would detect therefore causes no failover. An instance uses a vrrp_script only
    if the script is listed in the track_script block of the instance or of its sync group.
    Add the name there, or delete the vrrp_script.`,
});
