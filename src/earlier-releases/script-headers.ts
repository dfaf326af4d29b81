// This file tells apart the different kp2pcm builds that all have the version number 0.2.0. Those builds did not record
// a checksum of their code in kp2pcm.sha256, so the checksum is read from a comment in the scripts that they generated.

/**
 * True if two scripts come from different builds of kp2pcm 0.2.0: their header comments list the same files of
 * templates/scripts, but with different checksums.
 */
export function areFromDifferentBuilds(oneScript: string, otherScript: string): boolean {
  const [one, other] = [oneScript, otherScript].map(parseChecksumComment);
  return one !== undefined && one.parts === other?.parts && one.checksum !== other.checksum;
}

/**
 * Parses a comment in a script that kp2pcm 0.2.0 generated. The comment lists the files of templates/scripts from which
 * the script was assembled, and gives their checksum.
 */
function parseChecksumComment(
  script: string,
): { readonly checksum: string; readonly parts: string } | undefined {
  const [, checksum, parts] = /^# Below this line.* (\w{64}):\n([\s\S]*?)^# ---/m.exec(script) ?? [];
  return checksum === undefined || parts === undefined ? undefined : { checksum, parts };
}
