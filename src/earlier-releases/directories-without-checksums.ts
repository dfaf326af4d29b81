// kp2pcm 0.1.0 wrote no kp2pcm.sha256 into its output directories.

/**
 * True if a directory that lacks kp2pcm.sha256 was written by kp2pcm 0.1.0. Commands that search a tree for output
 * directories report such a directory instead of silently skipping it.
 * @param hasFile This function tests whether the directory contains a file of the given name.
 * @param hasOwnPlan This function tests whether the directory contains a plan.json that kp2pcm wrote.
 */
export function isOutputDirectoryWithoutChecksums(
  hasFile: (name: string) => boolean,
  hasOwnPlan: () => boolean,
): boolean {
  return hasFile('migrate.sh') && hasOwnPlan();
}

/**
 * True if a generated file that has no recorded checksum must be assumed to be edited. That applies to every file but
 * plan.json, which nobody edits by hand.
 */
export function isAssumedEditedIfChecksumMissing(name: string): boolean {
  return name !== 'plan.json';
}
