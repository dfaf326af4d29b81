/** Maps the names that kp2pcm's resource agents had in earlier builds to their current names. */
const renamedAgents: ReadonlyMap<string, string> = new Map([
  ['ocf:kp2pcm:IPaddr2', 'ocf:kp2pcm:vip'],
  ['ocf:kp2pcm:route', 'ocf:kp2pcm:ip-route'],
]);

/** Returns the current name of a resource agent. A plan.json from an earlier build may still have the old name. */
export function toCurrentAgentName(agent: string): string {
  return renamedAgents.get(agent) ?? agent;
}

/**
 * Returns the name with which an agent counts towards the plan ID. Up to 0.5.0, `track` ran the track scripts. A rollback
 * treats both agents alike, so a plan keeps its ID, and the rollback.sh of either release works with either agent.
 */
export function toAgentNameInPlanId(agent: string): string {
  return agent === 'ocf:kp2pcm:track-script' ? 'ocf:kp2pcm:track' : agent;
}
