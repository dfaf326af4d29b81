// Every release writes plan.json in the same format version, but earlier releases wrote fewer fields.

/** The agent profile of a plan without the field `agents`. Releases before 0.3.0 always used kp2pcm's own agents. */
export const profileOfEarlierPlans = 'fast';

/** Returns a copy of a stored plan with an empty list for each list field that earlier releases did not write. */
export function addMissingLists<StoredPlan extends object>(plan: StoredPlan): StoredPlan {
  return { secrets: [], colocations: [], orders: [], fencingLevels: [], alerts: [], ...plan };
}

/** True if the watcher process reported changes for this agent in earlier releases. Today the agent polls instead. */
export function wasReportedByWatcher(agent: string): boolean {
  return agent === 'ocf:kp2pcm:track-file' || agent === 'ocf:kp2pcm:track-process';
}
