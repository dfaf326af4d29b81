import { collectMessageCodes, defineMessageTypes } from '../source/diagnostic.ts';

/** The errors, warnings and notes that kp2pcm can report while it reads and preprocesses keepalived.conf. */
export const readerFindings = defineMessageTypes({
  unreadableFile: `KP001 error: the configuration file cannot be read
    The main file is missing, is a directory, is not text, has no read permission, or is too large to be a
    configuration. Or a file has only carriage returns as line ends. Give the path of a keepalived.conf.`,
  notUtf8: `KP002 note: the file is not entirely UTF-8
    A comment has another encoding, such as Latin-1 or GBK. That does not affect the translation.`,
  foreignValue: `KP063 error: a value is not UTF-8
    Keepalived uses the bytes of a value unchanged, but the generated scripts are UTF-8, and kp2pcm does not guess
    an encoding. Convert the configuration to UTF-8, and rename the files that it refers to.`,
  byteOrderMark: `KP003 warning: the file starts with a byte order mark
    Keepalived does not skip a byte order mark. The mark becomes part of the first word,
    so the first keyword is unknown. If that keyword opens a block, the block is lost.
    kp2pcm reads the file in the same way. Save the file without a byte order mark.`,
  includeNotRead: `KP010 warning: an included file cannot be read
    Keepalived logs a message and continues without the file. If the file exists on the production host,
    its content is missing from the translation. Copy the node’s whole /etc/keepalived to NODE/etc/keepalived,
    and copy any other included file to its own path below NODE. Then give the directories: kp2pcm lb1/ lb2/.
    kp2pcm resolves absolute paths inside these directories. If the file is not needed, remove the include line.`,
  includeMatchesNothing: `KP011 warning: an include pattern matches no file
    Keepalived logs nothing about a pattern without matches.
    If the files exist on the node, the virtual IP addresses (VIPs) in them are missing from the translation.
    Copy the node’s whole /etc/keepalived to NODE/etc/keepalived and give that directory,
    or run kp2pcm on the node. With --strict, this warning causes exit code 1.`,
  includeAbsentOnNode: `KP680 warning today: a node lacks an included file
    kp2pcm collect did not find the file on the node. Keepalived logs a message and continues without it.
    If the file was deleted after Keepalived had read it, the running daemon still has settings that the plan lacks.`,
  includeFromThisMachine: `KP060 warning: an included file is read on the machine where kp2pcm runs
    An include with an absolute path, or a symbolic link to an absolute path, refers to a file on the node.
    kp2pcm was given the configuration without its directory tree, so it read that path on the local machine. The
    file there may belong to another node. Copy the node’s whole /etc/keepalived to NODE/etc/keepalived and give
    that directory. kp2pcm then resolves absolute paths inside it. With --strict, this warning causes exit code 1.`,
  includeServesSeveral: `KP061 warning: several nodes include the same file
    The configurations of different nodes include the same file. If each node really has its own file at that path,
    only one of these files was copied, and its priorities and virtual IP addresses are now used for all nodes.
    Give each node its own directory tree: NODE/etc/keepalived with all its files.
    With --strict, this warning causes exit code 1.`,
  includeForbidden: `KP062 error: an included file exists but cannot be read
    Keepalived can read the file on its node, but kp2pcm cannot read the copy. There are three possible causes:
    the permissions forbid it, the file is a symbolic link whose target was not copied,
    or the file is not text (it is compressed, damaged, or UTF-16 without a byte order mark). Without the file,
    virtual IP addresses could be missing from the translation. The message explains how to get a readable file.`,
  includeLoop: `KP012 error: a file includes itself
    Keepalived reads such a file again and again until it runs out of file descriptors.
    The configuration cannot be translated.`,
  strictIncludeFails: `KP013 error: a strict include fails
    With includer, includem, includew, includeb or includea, a missing or unreadable file is a fatal error.
    Keepalived exits with code 6.`,
  includeReadTwice: `KP014 warning: an included file is read twice
    Since 2.2.0, the parent process of Keepalived passes a copy of the configuration to its VRRP and LVS processes.
    An include that follows a brace (virtual_ipaddress { include x), an @id, a ~SEQ or a definition stays in that
    copy, together with the lines of the included file. The VRRP and LVS processes therefore read the file twice,
    although they skip a named block the second time. For release 2.2, kp2pcm also reads the file twice.
    For later releases it reads the file once: 2.3.3 and 2.3.4 never finish reading such a configuration,
    and 2.4 drops the second of two equal addresses. Put the include on its own line.`,
  filesInReverse: `KP015 warning: included files are read in reverse order
    If ~SEQ or ~LST repeats an include, or if a multi-line definition contains includes, Keepalived opens all the
    files before it reads any of them. It then reads the last file first, so a file cannot use the definitions of
    the files listed before it. Each path is relative to the directory of the previously opened file.
    If the path contains a directory, Keepalived therefore finds only the first file. kp2pcm does the same.`,
  definitionLoop: `KP020 error: a definition refers to itself
    Keepalived expands a definition where it is used. A definition that contains itself either expands forever,
    or expands until Keepalived’s buffer is full and the line is corrupted.`,
  definitionNotSubstituted: `KP021 warning: a definition is used but not substituted
    Keepalived recognises $NAME only before a space, a comma, a closing parenthesis or the end of the line. For
    example, it does not replace $IP in $IP/24, and it logs nothing about this. The form \${NAME} works everywhere.`,
  undefinedDefinition: `KP022 warning: a definition is used where it is not defined
    A definition applies only to the lines after it. Keepalived does not replace an undefined \${NAME}.
    Outside quotes, it reads the braces as a block, which breaks the block structure of the file.`,
  randomValue: `KP023 warning: a random value cannot be translated
    Keepalived chooses a new number at each start.
    kp2pcm uses the lowest possible number, so that its output depends only on its input.`,
  badSequence: `KP024 warning: a ~SEQ or ~LST line cannot be expanded
    Keepalived logs an error and ignores the line.`,
  nestedTooDeep: `KP030 error: blocks are nested too deeply
    keepalived.conf needs only a few levels of blocks.
    Either the file is not a keepalived.conf, or closing braces are missing.`,
  lineTooLong: `KP031 warning: a line is longer than Keepalived’s buffer
    Keepalived reads 1023 bytes at a time. It treats the rest of a longer line as a new line,
    whose first word is a keyword. kp2pcm reads the line in the same way.`,
  expansionTooLarge: `KP032 error: the text becomes too large when it is expanded
    Includes, definitions, ~SEQ and ~LST produce more text than any real configuration needs,
    or they are nested too deeply. The message names the limit of kp2pcm that was reached.`,
  commentInsideWord: `KP035 warning: a comment sign inside a word cuts off the rest of the line
    Since 1.3, Keepalived starts a comment at every # and ! outside double quotes, even inside a word,
    and logs nothing about it. For example, it reads pa#ss as pa. If the sign is part of the value,
    put the value in double quotes on every node. Keepalived and kp2pcm then read the whole value.`,
  passwordCut: `KP056 warning: a comment sign cuts off a password
    Since 1.3, Keepalived starts a comment at every # and ! outside double quotes, and logs nothing about it.
    The password ends at that sign, so nodes compare only the part before it. A node that has the password in
    quotes, or that runs a release before 1.3, uses the whole password and does not match.
    If the password begins with the sign, it is empty, and Keepalived exits. Pacemaker does not need the password.`,
  nulByte: `KP039 warning: a line contains a NUL byte
    Up to 2.3, Keepalived silently ignores the rest of a line after a NUL byte.
    Since 2.4, it logs an error and ignores the whole line. kp2pcm reads the line in the same way.
    A NUL byte usually comes from a damaged disk or a wrong conversion.`,
  formNotKnown: `KP036 warning: this release of Keepalived does not support some of the syntax
    Definitions, sequences, conditions, strict includes and braces in the middle of a line were added in different
    releases. An older release reads such a line differently, usually as an unknown keyword.
    kp2pcm reports each kind of syntax once.
    Give the release that the host runs with --keepalived (see keepalived --version). The default is 2.2.`,
  environmentValue: `KP037 warning: the value of an environment variable is not known to kp2pcm
    Since 2.4, \${_ENV NAME} is the value of that variable in the environment of Keepalived, or empty if the
    variable is not set. kp2pcm always uses an empty value, so that its output depends only on its input.
    Replace the expression with the real value before you translate the file.`,
  lineDropped: `KP038 warning: a line is too long and its beginning is dropped
    Since 2.4, Keepalived logs an error for a line of more than 1022 bytes. It drops the part that fits into its
    buffer, and reads the rest as a new line. kp2pcm reads the line in the same way.`,
});

/** The codes of the messages that report a missing included file. */
export const missingIncludes = collectMessageCodes(
  readerFindings.includeNotRead,
  readerFindings.includeMatchesNothing,
);

/**
 * The codes of the warnings that cast doubt on an included file. Either the file is missing, or the file that kp2pcm
 * read may belong to another node.
 */
export const doubtfulIncludes: ReadonlySet<string> = new Set([
  ...missingIncludes,
  readerFindings.includeFromThisMachine.code,
  readerFindings.includeServesSeveral.code,
]);

/** The messages of the parser, which are about unbalanced braces and quotes. */
export const parserFindings = defineMessageTypes({
  strayClose: `KP040 error: there is an extra }
    Keepalived ignores a } that closes nothing, and continues. However, an extra } usually means that a block
    was closed too early, so that the lines after it belong to another block or to no block.
    kp2pcm does not guess what was intended. Remove the } or add the missing {.`,
  unclosedBlock: `KP041 warning: a block is not closed
    Keepalived logs the missing } at the end of the file and uses the block as if it were complete.
    It reads everything after the opening brace as part of the block.`,
  strayOpen: `KP042 warning: there is a { without a keyword
    Keepalived logs an error and ignores the {. The matching } then closes the surrounding block.`,
  unterminatedQuote: `KP043 warning: a quote is opened and not closed
    Keepalived uses the words before the quote and drops the rest of the line.
    If the keyword then has no value, Keepalived exits.`,
});
