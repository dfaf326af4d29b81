/** Maps the names that kp2pcm's resource agents had in earlier builds to their current names. */
const renamedAgents: ReadonlyMap<string, string> = new Map([
  ['ocf:kp2pcm:IPaddr2', 'ocf:kp2pcm:vip'],
  ['ocf:kp2pcm:route', 'ocf:kp2pcm:ip-route'],
]);

/** Returns the current name of a resource agent. A plan.json from an earlier build may still have the old name. */
export function toCurrentAgentName(agent: string): string {
  return renamedAgents.get(agent) ?? agent;
}
