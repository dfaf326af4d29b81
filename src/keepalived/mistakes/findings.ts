import { findings } from '../../../grammar/source/diagnostic.ts';

/** What people really get wrong: text that Keepalived reads in another way than its author meant it. */
export const mistakeFindings = findings({
  mergeConflict: `KP050 warning: an unfinished merge was left in the file
    Git puts both versions of a text between <<<<<<<, ======= and >>>>>>>, so that a person can choose. Keepalived reports the marks as unknown words and reads both versions: the last line of a keyword is usually used, entries of lists add up, and a block that starts in both is opened twice. Keep one version and delete the marks.`,
  typographicQuotes: `KP051 warning: a value is in typographic quotes
    Keepalived knows only the straight double quote ("). It treats “ ” ‘ ’ as letters: they become part of the word, and spaces between them separate words. Keepalived then looks for a program that does not exist. Such quotes come from word processors and web pages: write straight quotes.`,
  hiddenCharacter: `KP052 warning: a word contains a character that looks like another one
    Only spaces and tabs separate words. Keepalived treats a no-break space or an ideographic space as a letter, so that keyword and value are one unknown word. Zero-width characters, full-width letters, colons and braces, and letters of another alphabet also change a word that looks correct. They come from web pages, chats and input methods.`,
  foreignPunctuation: `KP053 warning: the line has punctuation that Keepalived does not use
    A line of keepalived.conf has a keyword, spaces and the value. There is no = or : between them, no ; at the end, no comma in lists, no // comment and no dash before an entry: Keepalived treats such signs as part of the word, and then usually cannot use it.`,
  singleQuotes: `KP054 warning: a value is in single quotes
    Single quotes group words only inside script strings. Everywhere else Keepalived treats them as letters: they become part of the value. Use double quotes, or none.`,
  template: `KP057 error: the file is a template that has not been rendered
    Programs such as Ansible (Jinja), Puppet and Chef (ERB), Helm, consul-template and confd (Go) and envsubst make keepalived.conf from a template, with other values for each node. Keepalived would read their signs as keywords and values. Give the rendered file of each node, as it is in /etc/keepalived there.`,
  copiedText: `KP058 error: the lines begin with signs that are not in the file
    Screens, mails and comparisons put numbers, +, > or the name of the file before each line. Keepalived would read them as keywords and find no vrrp_instance. Copy the file itself from the node.`,
  secondNode: `KP160 warning: one file has the configurations of two nodes
    The same vrrp_instance is defined twice, as for a master and for its backup. Keepalived uses the first block and skips the second, so every node with this file is configured as the first. Each node needs its own file: split it, and give both files to kp2pcm.`,
  passwordChanged: `KP161 note: Keepalived uses another password than the one written
    VRRP passwords have at most 8 bytes: Keepalived cuts a longer auth_pass with a log message, and ignores what follows a space. Quotes other than " are part of the password. Nodes compare only what is left: two long passwords with the same first 8 bytes match. Pacemaker does not need the password.`,
  shellSyntax: `KP162 warning: a command needs a shell, but Keepalived uses none
    Keepalived splits a script string into words and runs the first one with the others as arguments, also |, &&, ;, >, $( ) and the like. If the program ignores them, the check tests something else than intended; if not, it always fails. If the first word contains them or is a shell keyword such as if, Keepalived finds no such program and disables the script: the check has no effect. Put the line into a script file, or write: /bin/sh -c '…'.`,
  trackedTooEarly: `KP163 warning today: something is tracked before it is defined
    Keepalived looks up a tracked name while it reads the track block. It does not see a definition further down: it ignores the entry with a log message, and the instance runs without this check. Move the definition above the instance.`,
  trackedNameMisspelt: `KP164 warning today: a tracked name is not defined, but a similar one is
    Keepalived ignores an entry whose name it does not find, with a log message, and the instance runs without this check. The name is probably misspelt.`,
  scriptSecurity: `KP165 note: scripts run without script security
    Without enable_script_security Keepalived logs \`SECURITY VIOLATION - scripts are being executed but script_security not enabled\` and runs every script, even one that users other than root can write to. Nothing else changes. Pacemaker runs the scripts as root: make sure that only root can write to them and to their directories.`,
  unicastWithoutPeers: `KP166 warning: unicast is configured, but there is no peer
    Without an entry in unicast_peer Keepalived logs that it uses multicast, and does so. Nodes that have peers do not receive these adverts, and most clouds do not forward multicast: each node then becomes master.`,
  prefixNotMeant: `KP167 warning: an address probably has the wrong prefix length
    An address without /N gets /32 for IPv4, /128 for IPv6. Keepalived does not accept a netmask such as 255.255.255.0, after the slash or as a word: it reports it and uses /32. With /32 the address works, but adds no route to its network.`,
  withoutEffect: `KP168 note: a line has no effect
    Keepalived reads the line but does not use it, because of another setting. Its log message, if there is one, is quoted. You can delete the line, unless something else was intended.`,
  neverTracked: `KP169 warning today: a check is defined, and no instance tracks it
    Keepalived logs \`Warning - script … is not used\` at its start and never runs the script: whatever it would find, the addresses stay. An instance uses a vrrp_script only if its track_script block, or that of its sync group, names it. Add the name there, or delete the vrrp_script.`,
});
