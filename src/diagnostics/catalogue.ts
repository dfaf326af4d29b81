import { parserFindings, readerFindings } from '../../grammar/reader/findings.ts';
import { compareText, type Finding, findings } from '../../grammar/source/diagnostic.ts';
import { clusterFindings } from '../cluster/findings.ts';
import { companionFindings } from '../companion/findings.ts';
import { keepalivedFindings } from '../keepalived/findings.ts';
import { mistakeFindings } from '../keepalived/mistakes/findings.ts';
import { profileFindings } from '../mapping/cluster-settings/findings.ts';
import { pacemakerFindings } from '../mapping/findings.ts';
import { storageFindings } from '../mapping/services/storage-findings.ts';
import { verifyFindings } from '../verify/findings.ts';

/** Messages about the command line, and about the files to write or compare. */
export const useFindings = findings({
  wrongUse: `KP401 error: the command line is not valid
    An option or an argument is unknown, is missing, or cannot be used with another one. Nothing was read or written. kp2pcm --help lists all options.`,
  sameNodeName: `KP402 error: two files are given for one node
    Each node has one configuration. kp2pcm takes the node name from NAME=FILE, or from the name of the file or its directory. Write the names: kp2pcm lb1=FILE lb2=FILE.`,
  noNodeName: `KP403 error: the name of the node is not known
    With several files, kp2pcm takes each node name from the file name, or from the directory if the file has a general name such as keepalived.conf. Here neither is a valid node name. Write NAME=FILE.`,
  badNodeName: `KP404 error: a cluster node cannot have this name
    The name of a node is its host name: letters, digits, hyphens, dots and underscores, with a letter or a digit first, at most 63 characters between dots and 255 in total. If the file name contains an equals sign, write ./FILE.`,
  standardInputTwice: `KP405 error: standard input is given more than once
    Standard input can be read only once. If one text configures several nodes, give it once with their names: kp2pcm --nodes lb1,lb2 -`,
  notWritten: `KP406 error: the output cannot be written
    Nothing was changed: kp2pcm writes all files to a temporary directory first, and restores the former files if it cannot replace them all.`,
  foreignFile: `KP407 error: kp2pcm would overwrite a file that it did not write
    The directory has a file with the name of a generated file, but no plan.json of kp2pcm. The file may be yours, so it is not overwritten. Choose another directory, or move the file.`,
  notComparable: `KP408 error: this cannot be compared
    diff compares the state of a cluster before a change with the one after it. Each of the two is a keepalived.conf, a directory written with -o, a directory with one configuration per node (NODE.conf, or NODE/keepalived.conf), or a list NODE=FILE,NODE=FILE.`,
  badPlan: `KP409 error: plan.json cannot be read
    The plan.json in this directory is not JSON, or has a format that this version of kp2pcm does not support. Write the directory again with -o, or compare the configurations.`,
  unknownCode: `KP410 error: there is no message with this code
    A code is KP and three digits. kp2pcm explain without a code lists all messages.`,
  unknownKeyword: `KP412 error: there is no keyword with this name
    kp2pcm explain accepts the code of a message, or a keyword of keepalived.conf, with its block if several blocks have it: vrrp_instance/priority. Keywords are case-sensitive. docs/keywords.md lists all.`,
  notStrict: `KP411 warning: the translation is not exact
    With --strict, kp2pcm exits with 1 if a directive is approximate, manual or unknown, if Keepalived ignores a value or reads it differently than written (out of range, misspelt, an undefined name), or if an included file is missing or may belong to another node. The output is written anyway; MIGRATION.md (--emit report) lists the differences and manual steps.`,
  editedFile: `KP456 error: a script of the bundle was edited
    You may edit the generated scripts, but this file no longer has its checksum in kp2pcm.sha256, so kp2pcm does not overwrite it. With --overwrite, it replaces the file and keeps a copy. For permanent changes, use kp2pcm.yaml or an option.`,
  copyKept: `KP457 note: a copy of a former file is kept
    The replaced file may contain your changes: it differs from what kp2pcm wrote, or was written by 0.1.0, which stored no checksums.`,
  notRemembered: `KP458 error: a bundle does not say from which files it was written
    kp2pcm regenerate, and --check without files, read the files, and the options, from the first line of kp2pcm.sha256. A bundle of 0.1.0 has no such line, nor one whose configuration came through a pipe. Name the files and options, or write the directory again with -o. Relative names start at the working directory, as at the last time.`,
  bundleDiffers: `KP459 error: a committed bundle is not up to date
    The checksums in kp2pcm.sha256 show whether files were edited, and its first two lines show which version of kp2pcm wrote them, with the checksum of its script code. Another version may write other scripts and another plan for the same configuration. Otherwise the configuration, kp2pcm.yaml or an option has changed.`,
  optionLeftOut: `KP461 warning: an option is missing with which the directory was written before
    kp2pcm.sha256 has the options of the last time. The files were written without this one, as told, and that changes the plan, which migrate.sh brings to a running cluster too. To keep the effect, write the directory again with the option.`,
  noPage: `KP460 error: the page cannot be written
    kp2pcm page prints kp2pcm.html, which is installed with the program, and puts the given configurations into it. They must be translatable, with lines of at most 2000 characters.`,
  severalClusters: `KP470 warning: the hosts look like several clusters
    The given hosts form groups that share no virtual IP address. kp2pcm makes one Pacemaker cluster of all hosts that it is given, so unrelated services would share one quorum and one configuration. Translate each group separately with the commands in the message. kp2pcm survey gives an overview of many hosts. If you do want one cluster, accept the warning in kp2pcm.yaml.`,
  noOutputDirectory: `KP471 error: no output directory was found
    kp2pcm regenerate and kp2pcm diff --recursive search the given directories for directories that were written with -o. They do not search hidden directories or node_modules, and do not follow symbolic links.`,
  noHosts: `KP472 error: no host was found for a survey
    kp2pcm survey searches the given directories for the configurations of hosts: HOST/etc/keepalived/keepalived.conf as ansible -m fetch leaves it, HOST/keepalived.conf, or HOST.conf. None of them has a vrrp_instance.`,
  idleNode: `KP453 error: a node’s file has no vrrp_instance
    The other nodes have instances, this one has none, so it could never run an address. Usually the file is wrong: empty after a failed ssh, an error message, or copied without its included files. Copy it again. For a cluster node without addresses, use --bystander. If the file is complete and at least two other nodes have every instance, this is only a warning (KP209).`,
});

const stages = [
  readerFindings,
  parserFindings,
  keepalivedFindings,
  mistakeFindings,
  clusterFindings,
  companionFindings,
  pacemakerFindings,
  profileFindings,
  storageFindings,
  verifyFindings,
  useFindings,
];

/** Every kind of finding that kp2pcm can report, by code. */
export const catalogue: readonly Finding[] = stages
  .flatMap((findings) => Object.values<Finding>(findings))
  .sort((a, b) => compareText(a.code, b.code));
