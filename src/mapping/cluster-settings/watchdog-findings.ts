import { defineMessageTypes } from '../../../grammar/source/diagnostic.ts';

/** The reasons for which kp2pcm refuses fencing by watchdog. */
export const watchdogFindings = defineMessageTypes({
  noThirdVote: `KP560 error: fencing by watchdog needs a third vote
    With fencing by watchdog, a node resets itself when it loses quorum, and the nodes that have quorum take over.
    Neither node of a pair can tell whether the other one has failed or is only cut off.
    sbd would therefore reset the remaining node whenever the other one fails.
    Add a quorum device with --quorum-device, or a third node. A fencing device in kp2pcm.yaml needs no third vote.`,
  quorumIgnored: `KP561 error: fencing by watchdog does not work with no-quorum-policy=ignore
    The cluster cannot see whether a lost node has been reset. It assumes so after a wait,
    because that node has no quorum. With no-quorum-policy=ignore, a node that boots without contact to the others
    would assume the same of them. It would start the VIPs and mount the disks that they still use.
    Leave out --quorum, and quorum in kp2pcm.yaml: the policy then defaults to stop, or to demote for Redis.`,
});
