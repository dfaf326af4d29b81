import { codesOf, findings } from '../source/diagnostic.ts';

/** What can be said while the text is read, before any keyword is understood. */
export const readerFindings = findings({
  unreadableFile: `KP001 error: the configuration file cannot be read
    The main file is missing, is a directory, is not text, has no read permission, or is too large for a configuration. Keepalived would not start with it either. Give the path of a keepalived.conf.`,
  notUtf8: `KP002 note: the file is not entirely UTF-8
    Keepalived accepts any bytes. kp2pcm reads bytes that are not UTF-8 as Latin-1. In this file they are only in comments.`,
  foreignValue: `KP063 warning: a value is not UTF-8
    Keepalived uses the bytes as they are, but the scripts are UTF-8. kp2pcm reads a byte that is not UTF-8 as Latin-1 and writes it differently into the scripts, so that a file of that name is not found. Convert the configuration to UTF-8, and rename the files that it names.`,
  byteOrderMark: `KP003 warning: the file starts with a byte order mark
    Keepalived does not skip a byte order mark: it becomes part of the first word, so the first keyword is unknown and, if it opens a block, the block is lost. kp2pcm reads it in the same way. Save the file without a byte order mark.`,
  includeNotRead: `KP010 warning: an included file cannot be read
    Keepalived logs a message and continues without the file. The translation then lacks the content that the file has on the production host. Copy the node’s whole /etc/keepalived to NODE/etc/keepalived, files from elsewhere to their paths below NODE, and give the directories: kp2pcm lb1/ lb2/. Absolute paths are then read from them. Or remove the line.`,
  includeMatchesNothing: `KP011 warning: an include pattern matches no file
    Keepalived logs nothing about a pattern without matches. If the files exist on the node, their addresses are missing from the translation. Copy the node’s whole /etc/keepalived to NODE/etc/keepalived and give that directory, or run kp2pcm on the node. --strict ends with exit code 1.`,
  includeFromThisMachine: `KP060 warning: an included file is read on the machine where kp2pcm runs
    An include with an absolute path, or a symbolic link to one, means a file of the node. kp2pcm got the configuration without its directory tree and read the path on this machine, where it may belong to another node. Copy the node’s whole /etc/keepalived to NODE/etc/keepalived and give that directory: absolute paths are then read from it. --strict ends with exit code 1.`,
  includeServesSeveral: `KP061 warning: several nodes include the same file
    The configurations of different nodes include the same file here. If each node has its own file under that path, only one of them was copied, and its priorities and addresses are now used for all. Give each node its own tree: NODE/etc/keepalived with all its files. --strict ends with exit code 1.`,
  includeForbidden: `KP062 error: an included file exists but cannot be read
    On its node Keepalived reads the file. Here the permissions forbid it, or the file is a symbolic link whose target was not copied, or it is not text: compressed, damaged, UTF-16 without a byte order mark. Without it addresses would be missing from the translation. The message says how to get a readable file.`,
  includeLoop: `KP012 error: a file includes itself
    Keepalived reads such a file again and again until it runs out of file descriptors. It cannot be translated.`,
  strictIncludeFails: `KP013 error: a strict include fails
    The letters after include (r, m, w, b, a) make a missing or unreadable file fatal: Keepalived exits with code 6.`,
  includeReadTwice: `KP014 warning: an included file is read twice
    From 2.2.0 on Keepalived’s processes share a copy of the text. An include after a brace (virtual_ipaddress { include x), an @id, a ~SEQ or a definition stays in that copy together with the lines of its file, so that the VRRP and LVS processes read the file twice; a named block is skipped the second time. kp2pcm does the same for 2.2. 2.3.3 and 2.3.4 never finish reading; 2.4 drops the second of two equal addresses: for these kp2pcm reads the file once. Put the include on its own line.`,
  filesInReverse: `KP015 warning: included files are read in reverse order
    If a ~SEQ or ~LST repeats an include, or a definition of several lines has includes, Keepalived opens all files before it reads them. It reads the last one first, and what one file defines is unknown in the file before it. Each path is relative to the directory of the file opened before: if the path has a directory, only the first file is found. kp2pcm does the same.`,
  definitionLoop: `KP020 error: a definition refers to itself
    Keepalived expands definitions when they are used. One that contains itself expands until Keepalived’s buffer is full and corrupts the line, or never ends.`,
  definitionNotSubstituted: `KP021 warning: a definition is used but not substituted
    Keepalived recognises $NAME only before a space, a comma, a closing parenthesis or the end of the line; $IP/24 is not replaced, and nothing is logged. \${NAME} works everywhere.`,
  undefinedDefinition: `KP022 warning: a definition is used that does not exist here
    Keepalived splits an undefined \${NAME} outside quotes at its braces, which breaks the block structure. A definition is known only from its own line on.`,
  randomValue: `KP023 warning: a random value cannot be translated
    Keepalived uses another number at each start. kp2pcm uses the lowest possible one, so that its output depends only on its input.`,
  badSequence: `KP024 warning: a ~SEQ or ~LST line cannot be expanded
    Keepalived reports the line and drops it.`,
  nestedTooDeep: `KP030 error: blocks are nested too deep
    keepalived.conf needs only a few levels of blocks. The text is not a keepalived.conf, or braces are missing.`,
  lineTooLong: `KP031 warning: a line is longer than Keepalived’s buffer
    Keepalived reads 1023 bytes at a time: the rest of a longer line becomes another line, and its first word a keyword. kp2pcm reads it in the same way.`,
  expansionTooLarge: `KP032 error: the text becomes too large when it is expanded
    Includes, definitions, ~SEQ and ~LST produce more text than any configuration needs, or are nested deeper. The message names the limit of kp2pcm that was reached.`,
  commentInsideWord: `KP035 warning: a comment sign inside a word cuts it
    From 1.3 on Keepalived starts a comment at every # and ! outside double quotes, also inside a word, and logs nothing: a password pa#ss is pa. If the sign belongs to the value, put the value in double quotes, on every node: both programs then read all of it.`,
  passwordCut: `KP056 warning: a comment sign cuts a password
    From 1.3 on Keepalived starts a comment at every # and ! outside double quotes, and logs nothing: the password ends there. Nodes agree only if the part before the sign is the same; a node with the password in quotes, or with a release before 1.3, has another one. If the password begins with the sign, it is empty, and Keepalived exits. Pacemaker does not need the password.`,
  nulByte: `KP039 warning: a line contains a NUL byte
    Up to 2.3 Keepalived ignores the rest of the line after a NUL byte, and logs nothing; from 2.4 on it reports and drops the line. kp2pcm reads it in the same way. Such a byte comes from a damaged disk or a wrong conversion.`,
  formNotKnown: `KP036 warning: this release of Keepalived does not know some syntax
    Definitions, sequences, conditions, strict includes and braces anywhere in a line were added in different releases. An older release reads such a line differently, usually as an unknown keyword. This is reported once for each kind. Give the release of the host with --keepalived (see keepalived --version); the default is 2.2.`,
  environmentValue: `KP037 warning: the value of an environment variable is not known here
    From 2.4 on \${_ENV NAME} is the variable’s value in the environment of Keepalived, or nothing if it is not set. kp2pcm uses an empty value, so that its output depends only on its input. Replace it by the real value before you translate.`,
  lineDropped: `KP038 warning: a line is too long and its beginning is dropped
    From 2.4 on Keepalived reports a line of more than 1022 bytes, drops the part that fits into its buffer, and reads the rest as another line. kp2pcm reads it in the same way.`,
});

/** With one of these a file is missing. */
export const missingIncludes = codesOf(readerFindings.includeNotRead, readerFindings.includeMatchesNothing);

/** With one of these it is uncertain whether all files were read, each for its own node. */
export const doubtfulIncludes: ReadonlySet<string> = new Set([
  ...missingIncludes,
  readerFindings.includeFromThisMachine.code,
  readerFindings.includeServesSeveral.code,
]);

/** What can be said about the structure of the text. */
export const parserFindings = findings({
  strayClose: `KP040 error: there is a } too many
    Keepalived ignores a } that closes nothing and continues. But an extra } has usually closed a block too early, so that the lines after it belong to another block or to none; kp2pcm does not guess which. Remove the } or add the missing {.`,
  unclosedBlock: `KP041 warning: a block is not closed
    Keepalived logs the missing } at the end of the file and uses the block as if it were complete. Everything after the opening brace was read as part of it.`,
  strayOpen: `KP042 warning: there is a { without a keyword
    Keepalived reports and ignores the {; the matching } then closes the surrounding block.`,
  unterminatedQuote: `KP043 warning: a quote is opened and not closed
    Keepalived uses the words before the quote and drops the rest of the line. If the keyword then lacks its value, Keepalived exits.`,
});
