// Some agents of the distribution answer "not configured" for a cause on one node, and Pacemaker then stops their VIPs
// on all nodes. No parameter avoids that. on-fail=ignore would start the VIPs without their service or their data. So a
// plan runs these agents through wrappers of the same name, which share templates/agents/parts/local-errors.sh.

/** For each wrapped agent, the causes on one node for which it answers "not configured". */
export const localCausesByAgent = {
  nginx: 'lacks the configuration file, or lacks both wget and curl',
  Filesystem: 'has another mount on or below the directory',
  exportfs: 'lacks the exported directory',
} as const;

/** For the distribution's agents of VIPs and routes, the wrapper that retries them in place (templates/agents/retry). */
export const retryWrappers: ReadonlyMap<string, string> = new Map([
  ['ocf:heartbeat:IPaddr2', 'ocf:kp2pcm:retry-IPaddr2'],
  ['ocf:heartbeat:Route', 'ocf:kp2pcm:retry-Route'],
]);

/** For the distribution's agents of databases, the wrapper that copes with overload and crashes. */
export const databaseWrappers: ReadonlyMap<string, string> = new Map([
  ['ocf:heartbeat:pgsqlms', 'ocf:kp2pcm:pgsqlms'],
  ['ocf:heartbeat:redis', 'ocf:kp2pcm:redis'],
]);

export function isDatabaseWrapper(agent: string): boolean {
  return [...databaseWrappers.values()].includes(agent);
}

export function isRetryWrapper(agent: string): boolean {
  return agent.startsWith('ocf:kp2pcm:retry-');
}

/** Returns the distribution's agent that does the work, such as ocf:heartbeat:nginx for ocf:kp2pcm:nginx. */
export function unwrapAgent(agent: string): string {
  if (isRetryWrapper(agent)) return agent.replace('kp2pcm:retry-', 'heartbeat:');
  const name = agent.replace(/^ocf:kp2pcm:/, '');
  const isWrapper = isDatabaseWrapper(agent) || (name !== agent && Object.hasOwn(localCausesByAgent, name));
  return isWrapper ? `ocf:heartbeat:${name}` : agent;
}
