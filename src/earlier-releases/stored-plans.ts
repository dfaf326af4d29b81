// This file helps to read a plan.json that an earlier kp2pcm release wrote. Such a file has the current format version,
// but lacks the fields that were added later.

/**
 * A plan.json from a release before 0.3.0 has no field `agents`. Such a plan is read as `--agents fast`, because those
 * releases always used kp2pcm's own resource agents.
 */
export const agentsOptionOfOldPlans = 'fast';

/** Returns a copy of a stored plan with an empty list for each list field that earlier releases did not write. */
export function fillMissingFieldsWithEmptyLists<StoredPlan extends object>(plan: StoredPlan): StoredPlan {
  return { secrets: [], colocations: [], orders: [], fencingLevels: [], alerts: [], ...plan };
}

/**
 * True for the resource agents that, in older kp2pcm releases, learned of changes from a background process (the
 * watcher). In the current release these agents poll instead.
 */
export function didAgentUseWatcherDaemonInOldReleases(agent: string): boolean {
  return agent === 'ocf:kp2pcm:track-file' || agent === 'ocf:kp2pcm:track-process';
}
