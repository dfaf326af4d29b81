// Several builds have the version number 0.2.0 and record no checksum of their script code in kp2pcm.sha256. They can
// only be told apart by a comment in their scripts.

/**
 * True if two scripts come from different builds of kp2pcm 0.2.0: their header comments list the same files of
 * templates/scripts, but with different checksums.
 */
export function areFromDifferentBuilds(oneScript: string, otherScript: string): boolean {
  const [one, other] = [oneScript, otherScript].map(parseChecksumComment);
  return one !== undefined && one.parts === other?.parts && one.checksum !== other.checksum;
}

/** Parses the comment in which a script of kp2pcm 0.2.0 lists its files from templates/scripts and their checksum. */
function parseChecksumComment(
  script: string,
): { readonly checksum: string; readonly parts: string } | undefined {
  const [, checksum, parts] = /^# Below this line.* (\w{64}):\n([\s\S]*?)^# ---/m.exec(script) ?? [];
  return checksum === undefined || parts === undefined ? undefined : { checksum, parts };
}
