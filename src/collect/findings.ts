import { defineMessageTypes } from '../../grammar/source/diagnostic.ts';

/** The messages of `kp2pcm collect` and `kp2pcm run`. */
export const collectFindings = defineMessageTypes({
  unreachable: `KP626 error: a host cannot be asked
    kp2pcm collect and kp2pcm run use \`ssh HOST bash\`. The account must be root, or may run bash with sudo.
    collect has not written the directory of this host, and run has not started the script.
    Set KP_SSH to use another command or other options than those of ssh.`,
  unusableAnswer: `KP627 error: the answer of a host cannot be used
    The host has no readable Keepalived configuration, or its answer is not valid or exceeds a limit.
    The directory of this host was not written. docs/reference/collect.md states the limits.`,
  editedCopy: `KP628 error: a copy of a node’s file was edited
    The file differs from the one on the node, and kp2pcm collect did not write it like this. So the directory of the
    node is left as it is. With --overwrite, kp2pcm replaces the file and keeps a copy.`,
  notCopied: `KP629 warning: a file of a node was not copied
    The configuration or a script names this file, but it is missing, is too large or contains a private key.
    Or a script computes its path, for example with a wildcard. A translation does not see what the file does.
    If the file has a key, you can put a copy without the key at its path in the node’s directory.`,
  copiedSecret: `KP630 note: copied files contain secrets
    The copies are exact, so they have the passwords of the originals. kp2pcm collect --no-mask-secrets lets only your account read them.
    Collect without that option before you commit or share them. kp2pcm recognises only the usual forms of a secret.`,
  uncertainFacts: `KP631 warning: a node could not tell everything
    kp2pcm collect asks the running processes for their files and settings. The message says what it has assumed instead.`,
  cannotMask: `KP681 error: a secret cannot be masked without changing the plan
    kp2pcm collect translates the masked copies, and compares the plan with that of the originals.
    The usual cause is a word in a script that only looks like a secret, such as the name of a unit in AUTH=radiusd.
    The directory of this host was not written. If the word is no secret, name it with --not-secret.`,
  maskedSecret: `KP682 note: secrets in copied files are masked
    The cluster runs the scripts that are on the nodes. Never replace those with the masked copies.`,
  remainingSecret: `KP689 note: a masked file may still hold a secret
    kp2pcm masks the usual forms of a secret, and names each file in which it cannot rule out another one.
    That is a script in another language, a line that passes a value to a program that may log in somewhere,
    or a comment or word that looks like a password. With --check, only such a word is named.`,
  connectionLost: `KP649 error: kp2pcm run has lost a connection
    The script was not killed, and the VIPs stay up. It stops at its next command on another node, but a script of
    the former --plain waits there. Run the same command again soon, because failover may not be possible until it has ended.`,
});
