/**
 * Recognises an output directory of kp2pcm 0.1.0, which did not write the checksum file kp2pcm.sha256. Without this
 * test, commands that search for output directories would silently skip those of 0.1.0.
 * @param hasFile A callback that tests whether the directory contains a file of the given name.
 * @param hasKp2pcmPlanJson A callback that tests whether the directory contains a plan.json that kp2pcm wrote.
 */
export function isOutputDirectoryWithoutChecksums(
  hasFile: (name: string) => boolean,
  hasKp2pcmPlanJson: () => boolean,
): boolean {
  return hasFile('migrate.sh') && hasKp2pcmPlanJson();
}

/**
 * True if the user may have edited a generated file that has no recorded checksum. This applies to every file except
 * plan.json, which nobody edits by hand.
 */
export function mayHaveBeenEditedByHand(name: string): boolean {
  return name !== 'plan.json';
}
