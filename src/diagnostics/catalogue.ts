import { parserFindings, readerFindings } from '../../grammar/reader/findings.ts';
import { compareText, defineMessageTypes, type Finding } from '../../grammar/source/diagnostic.ts';
import { clusterFindings } from '../cluster/findings.ts';
import { collectFindings } from '../collect/findings.ts';
import { companionFindings } from '../companion/findings.ts';
import { keepalivedFindings } from '../keepalived/findings.ts';
import { mistakeFindings } from '../keepalived/mistakes/findings.ts';
import { factsFindings } from '../keepalived/node-facts.ts';
import { nodeRiskFindings } from '../keepalived/node-risk-findings.ts';
import { fencingScriptFindings } from '../mapping/cluster-settings/fencing-scripts.ts';
import { profileFindings } from '../mapping/cluster-settings/findings.ts';
import { quorumDeviceFindings } from '../mapping/cluster-settings/quorum-device-findings.ts';
import { watchdogFindings } from '../mapping/cluster-settings/watchdog-findings.ts';
import { pacemakerFindings } from '../mapping/findings.ts';
import { strictModeFindings } from '../mapping/network/strict-mode-warning.ts';
import { drbdFindings } from '../mapping/replication/drbd-node-names.ts';
import { replicationFindings } from '../mapping/replication/findings.ts';
import { serverFindings } from '../mapping/replication/server-findings.ts';
import { scriptFindings } from '../mapping/script-services/outcomes/script-findings.ts';
import { storageFindings } from '../mapping/script-services/outcomes/storage-findings.ts';
import { obstacleFindings } from '../obstacles/findings.ts';
import { rehearsalFindings } from '../rehearsal/findings.ts';
import { verifyFindings } from '../verify/findings.ts';
import { riskFindings } from './risk-findings.ts';
import { unusedInputFindings } from './unused-input-findings.ts';

/**
 * The messages about running the kp2pcm command, such as "the command line is not valid" or "the output cannot be
 * written".
 */
export const commandLineFindings = defineMessageTypes({
  wrongUse: `KP401 error: the command line is not valid
    An option or an argument is unknown or missing, or it cannot be combined with another one.
    Nothing was read or written. kp2pcm --help lists all options.`,
  sameNodeName: `KP402 error: two files are given for one node
    Each node has one configuration. kp2pcm takes the node name from NAME=FILE,
    or from the name of the file or its directory. Give each node its own name: kp2pcm lb1=FILE lb2=FILE.`,
  noNodeName: `KP403 error: the name of the node is not known
    If you give several files, kp2pcm takes each node name from the file name. If the file has a generic name such
    as keepalived.conf, kp2pcm uses the name of its directory. Here neither gives a node name. Write NAME=FILE.`,
  badNodeName: `KP404 error: the node name is not valid
    The name of a node is its host name. It may contain letters, digits, hyphens, dots and underscores,
    and must begin with a letter or a digit. It may have at most 63 characters between dots, and 255 in total.
    If a file name contains an equals sign, write ./FILE.`,
  standardInputTwice: `KP405 error: standard input is given more than once
    Standard input can be read only once.
    If several nodes share one configuration, give it once and name the nodes: kp2pcm --nodes lb1,lb2 -`,
  notWritten: `KP406 error: the output cannot be written
    Nothing was changed. kp2pcm first writes all files to a temporary directory.
    If it then cannot replace all files in the output directory, it restores the previous ones.`,
  foreignFile: `KP407 error: kp2pcm would overwrite a file that it did not write
    The directory contains a file with the name of a generated file, but no plan.json from kp2pcm.
    The file may be one of your own, so kp2pcm does not overwrite it. Choose another directory, or move the file.`,
  notComparable: `KP408 error: the arguments cannot be compared
    kp2pcm diff compares a cluster before and after a change.
    Each argument is one of these: a keepalived.conf, an output directory written with -o,
    a directory with one configuration per node (NODE.conf or NODE/keepalived.conf), or a list NODE=FILE,NODE=FILE.`,
  badPlan: `KP409 error: plan.json cannot be read
    The plan.json in this directory is not valid JSON, or has a format that this version of kp2pcm does not
    support. Write the directory again with -o, or compare the Keepalived configurations instead.`,
  unknownCode: `KP410 error: there is no message with this code
    A message code consists of KP and three digits. Run kp2pcm explain without a code to list all messages.`,
  unknownKeyword: `KP412 error: there is no keyword with this name
    kp2pcm explain accepts a message code or a keyword of keepalived.conf.
    If a keyword occurs in several blocks, you can name the block too: vrrp_instance/priority.
    Keywords are case-sensitive. docs/reference/keywords.md lists all keywords.`,
  notStrict: `KP411 warning: the translation is not exact
    With --strict, kp2pcm exits with 1 in three cases. First, the outcome of a directive is approximate,
    manual or unknown. Second, Keepalived ignores a value or does not use it as written, for example because it is
    out of range, misspelt or an undefined name. Third, an included file is missing or may belong to another node.
    The output is written anyway. MIGRATION.md (--emit report) lists the differences and the manual steps.`,
  editedFile: `KP456 error: a file in the output directory was edited
    You may edit the generated scripts. This file no longer matches its checksum in kp2pcm.sha256,
    so kp2pcm does not overwrite it. With --overwrite, kp2pcm replaces the file and keeps a copy.
    To make a change permanent, use kp2pcm.yaml or an option.`,
  copyKept: `KP457 note: a copy of a replaced file was kept
    The replaced file may contain your changes. Either it differs from the file that kp2pcm wrote,
    or its directory has no kp2pcm.sha256.`,
  notRemembered: `KP458 error: the input files of an output directory are not known
    The first line of kp2pcm.sha256 records the input files and options of an output directory.
    kp2pcm regenerate reads that line, and so does --check if you give no files. A stored directory may lack
    that file, and the line names no file if a configuration came through a pipe.
    Give the files and options on the command line, or write the directory again with -o. With --check,
    run kp2pcm in the same working directory as before, because the recorded paths are relative to it.`,
  bundleDiffers: `KP459 error: the output directory is out of date
    The files differ from those that kp2pcm would write now. There are three possible causes.
    A file was edited: the checksums in kp2pcm.sha256 show this. Another version of kp2pcm wrote the directory:
    the first two lines of kp2pcm.sha256 record the version and the checksum of its script code,
    and another version may write different scripts and a different plan for the same configuration.
    Otherwise, the configuration, kp2pcm.yaml or an option has changed.`,
  settingLost: `KP475 error: the output directory would lose a setting
    An output directory keeps its settings until you change them, because migrate.sh would also remove them from a
    running cluster. This one was written with a kp2pcm.yaml that is no longer found. Or its plan has a quorum device
    or a watchdog, and the record of its options in kp2pcm.sha256 is missing or damaged. Nothing was written.
    Restore the file or give the option again. To remove the setting, use --unset.`,
  keptOptionConflicts: `KP476 note: an option that the output directory keeps causes the error
    An output directory keeps the options of its last translation. One of them contradicts the new files, a new option
    or kp2pcm.yaml. For example, a quorum device does not fit three nodes. Remove the option with --unset.`,
  noPage: `KP460 error: the page cannot be written
    kp2pcm page prints the file kp2pcm.html, which is installed with the program,
    and embeds the given configurations in it.
    The configurations must translate without errors, and no line may be longer than 2000 characters.`,
  severalClusters: `KP470 warning: the hosts look like several clusters
    The given hosts form groups that share no virtual IP address. kp2pcm puts all given hosts into one Pacemaker
    cluster, so unrelated services would share one quorum and one configuration.
    Translate each group separately with the commands in the message.
    kp2pcm survey gives an overview of many hosts. If you do want one cluster, accept the warning in kp2pcm.yaml.`,
  noOutputDirectory: `KP471 error: no output directory was found
    kp2pcm regenerate and kp2pcm diff --recursive search the given directories for directories that were written
    with -o. They do not search hidden directories or node_modules, and do not follow symbolic links.`,
  noHosts: `KP472 error: no host was found for a survey
    kp2pcm survey searches the given directories for the configurations of hosts:
    HOST/etc/keepalived/keepalived.conf (the layout that ansible -m fetch creates), HOST/keepalived.conf,
    or HOST.conf. It found no such file with a vrrp_instance.`,
  idleNode: `KP453 error: a node’s file has no vrrp_instance
    The other nodes have instances, but this node has none, so it could never hold a VIP. Usually the file is
    wrong: it is empty or contains an error message because ssh failed, or it was copied without the files that
    it includes. Copy it again. If the node is meant to be a cluster node without VIPs, use --bystander.
    If the file is complete and at least two other nodes have every instance, kp2pcm only gives a warning (KP209).`,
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
  quorumDeviceFindings,
  watchdogFindings,
  storageFindings,
  replicationFindings,
  serverFindings,
  drbdFindings,
  fencingScriptFindings,
  factsFindings,
  collectFindings,
  strictModeFindings,
  scriptFindings,
  obstacleFindings,
  verifyFindings,
  rehearsalFindings,
  commandLineFindings,
  riskFindings,
  nodeRiskFindings,
  unusedInputFindings,
];

/** Every message that kp2pcm can report, sorted by code. KP336 and KP575 were in use, and must not be used again. */
export const catalogue: readonly Finding[] = stages
  .flatMap((findings) => Object.values<Finding>(findings))
  .sort((a, b) => compareText(a.code, b.code));
