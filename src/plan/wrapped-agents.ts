// Some agents of the distribution answer "not configured" for a cause on one node, and Pacemaker then stops their VIPs
// on all nodes. No parameter avoids that. on-fail=ignore would start the VIPs without their service or their data. So a
// plan runs these agents through templates/agents/local-errors, which is installed under the name of each agent.

/** For each wrapped agent, the causes on one node for which it answers "not configured". */
export const localCausesByAgent = {
  nginx: 'lacks the configuration file, or lacks both wget and curl',
  Filesystem: 'has another mount on or below the directory',
  exportfs: 'lacks the exported directory',
} as const;

/** Returns the distribution's agent that does the work, such as ocf:heartbeat:nginx for ocf:kp2pcm:nginx. */
export function unwrapAgent(agent: string): string {
  const name = agent.replace(/^ocf:kp2pcm:/, '');
  return name !== agent && Object.hasOwn(localCausesByAgent, name) ? `ocf:heartbeat:${name}` : agent;
}
