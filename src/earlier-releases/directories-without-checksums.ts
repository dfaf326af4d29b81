// This file handles output directories that kp2pcm 0.1.0 wrote. They lack the checksum file kp2pcm.sha256.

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
 * Decides how to treat a generated file that has no recorded checksum. Returns true if kp2pcm must assume that the user
 * has edited the file. Only plan.json is assumed to be unedited, because nobody edits it by hand.
 */
export function mayHaveBeenEditedByHand(name: string): boolean {
  return name !== 'plan.json';
}
