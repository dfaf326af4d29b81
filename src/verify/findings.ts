import { findings } from '../../grammar/source/diagnostic.ts';

/** Messages of a verification, in addition to its result. */
export const verifyFindings = findings({
  toolMissing: `KP422 error: a program that verify needs is not installed
    verify checks the migration’s configuration with crm_verify, and simulates failures with crm_simulate. On Debian and Ubuntu: apt-get install pacemaker-cli-utils; on Fedora and RHEL: dnf install pacemaker-cli. It needs neither a running cluster nor root.`,
  toolFailed: `KP423 error: a program that verify runs has failed
    crm_verify refused the configuration that --emit cib prints, or crm_simulate failed. An agent or a unit that is not installed on this machine does not stop verify.`,
  // No longer reported; explain still answers for the logs that have it.
  agentMissing: `KP336 note: an agent is not installed here
    Only earlier versions report this, whose verify ran pcs. The nodes need the agent or systemd unit before the migration; migrate.sh checks this on each node.`,
  peersNotKnown: `KP424 error: verify needs the configurations of all nodes
    Without the priorities of all nodes, verify cannot predict Keepalived’s election. Give the files of all nodes: kp2pcm verify lb1=lb1.conf lb2=lb2.conf`,
});
