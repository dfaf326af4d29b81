import { defineMessageTypes } from '../../grammar/source/diagnostic.ts';

/** The errors that prevent `kp2pcm verify` from running, such as a missing crm_simulate. */
export const verifyFindings = defineMessageTypes({
  toolMissing: `KP422 error: a program that verify needs is not installed
    kp2pcm verify checks the cluster configuration with crm_verify, and simulates failures with crm_simulate.
    It needs neither a running cluster nor root. To install both programs on Debian and Ubuntu,
    run apt-get install pacemaker-cli-utils. On Fedora and RHEL, run dnf install pacemaker-cli.`,
  toolFailed: `KP423 error: a program that verify runs has failed
    Either crm_verify rejected the cluster configuration, or crm_simulate failed.
    --emit cib prints that configuration. A resource agent or systemd unit that is not installed on this machine is
    not the cause, because verify does not need them.`,
  peersNotKnown: `KP424 error: verify needs the configurations of all nodes
    verify needs the priorities of all nodes to predict which node Keepalived elects.
    Give the files of all nodes: kp2pcm verify lb1=lb1.conf lb2=lb2.conf`,
});
