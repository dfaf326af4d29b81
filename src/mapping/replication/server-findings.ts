import { defineMessageTypes } from '../../../grammar/source/diagnostic.ts';

/** The messages that compare the replicated resources with the servers that the scripts and the facts show. */
export const serverFindings = defineMessageTypes({
  parametersFromFacts: `KP632 note: parameters of a replicated resource come from the facts of the nodes
    kp2pcm.yaml does not set these parameters, so the plan has the values that kp2pcm collect found in the running server.
    A value in kp2pcm.yaml takes precedence.`,
  factsDoNotFit: `KP633 warning: the facts do not give the parameters of a replicated resource
    No running server fits the resource, several do, or a value differs between the nodes. A resource has the same
    parameters on all nodes. The agent’s defaults apply to those that kp2pcm.yaml does not set.`,
  serverNotPromoted: `KP634 warning: nothing would promote a server any more
    A notify script promotes this server today, but no resource under \`replicated\` in kp2pcm.yaml describes it.
    The cluster does not run the script, or cannot run it because of KP600. After a failover, the server would stay a
    replica, and its clients could not write. Each server needs a resource of its own, and an instance that follows it.
    If kp2pcm cannot tell which server a command is about, kp2pcm collect finds out which servers there are.`,
  followsOtherServer: `KP635 warning: an instance follows another server than the one that its script promotes
    The cluster promotes both servers, but it may do so on different nodes. Clients that reach the promoted server of
    the script through the VIPs of this instance would then find a replica.`,
});
